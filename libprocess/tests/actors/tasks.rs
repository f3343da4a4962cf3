use std::future::pending;

use futures::StreamExt;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Exit, FutureState, Promise};

use super::*;

#[tokio::test]
async fn exit_drops_tasks_and_timers_before_it_is_reported() {
    let (clock, node) = paused().await;
    let table = node.spawn(Table::default());
    let ((timer, by_timer), (task, by_task)) = (Promise::pair(), Promise::pair());
    table.tell(|_, cx| {
        cx.spawn_timer(SECOND, |_, _| timer.set(()));
        cx.spawn(pending(), |_, _, ()| task.set(()));
        cx.spawn_interval(SECOND, |_, _| ());
        panic!("on purpose");
    });
    table.wait().await.unwrap();
    assert_eq!([by_timer.state(), by_task.state()], [FutureState::Abandoned; 2]);
    assert_eq!(clock.next_timer(), None);
}

#[tokio::test]
async fn work_of_an_instance_never_lands_after_that_of_its_successor() {
    let (clock, node) = paused().await;
    let (spec, writes) = (ChildSpec::new("table", Table::default), Events::default());
    let child = spec.handle();
    node.spawn(Supervisor::new(Strategy::OneForOne).child(spec));
    for (value, seconds) in [("old", 10), ("new", 1)] {
        let (pid, writes, slept) = (child.up().await.unwrap(), writes.clone(), clock.sleep(seconds * SECOND));
        pid.tell(move |_, cx| {
            drop(cx.spawn(async move { slept.await.map(|()| writes.push(value)) }, |_, _, _| ()))
        });
        clock.advance(SECOND).await;
        pid.terminate();
        clock.settle().await;
    }
    clock.advance(60 * SECOND).await;
    assert_eq!(writes.take(), ["new"]);
}

#[tokio::test]
async fn panic_in_any_task_fails_the_actor_even_while_a_handler_waits() {
    let (_, node) = paused().await;
    let spawns: [fn(&mut Context<Table>) -> libprocess::TaskHandle; 3] = [
        |cx| cx.spawn(async { panic!("driver") }, |_, _, ()| ()),
        |cx| cx.spawn_blocking(|| panic!("driver"), |_, _, ()| ()),
        |cx| cx.spawn_stream(futures::stream::repeat_with(|| -> u8 { panic!("driver") }), |_, _, _| ()),
    ];
    for spawn in spawns {
        let table = node.spawn(Table::default());
        table.tell_async(async move |_, cx| {
            spawn(cx);
            pending().await
        });
        assert_eq!(table.exit().await, Ok(Exit::Panicked("driver".into())));
    }
}

#[tokio::test]
async fn cancel_suppresses_a_result_that_is_already_queued() {
    let (clock, node) = paused().await;
    let table = node.spawn(Table::default());
    table.tell_async(async |table, cx| {
        let task = cx.spawn(async { 7 }, |table, _, row| table.0.push(row));
        cx.spawn(async { 8 }, |table, _, row| table.0.push(row));
        table.insert(cx, 1).await;
        task.cancel();
    });
    clock.advance(SECOND).await;
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 8]));
}

#[tokio::test]
async fn interval_skips_missed_ticks_and_keeps_its_phase_until_canceled() {
    let (clock, node) = paused().await;
    let table = node.spawn(Table::default());
    let tick =
        |table: &mut Table, cx: &mut Context<Table>| table.0.push((cx.now() - Time::EPOCH).as_secs() as u32);
    let interval = table.ask(move |_, cx| cx.spawn_interval(10 * SECOND, tick)).await.unwrap();
    table.tell_async(async |_, cx| cx.node().clock().sleep(35 * SECOND).await.unwrap());
    clock.advance(55 * SECOND).await;
    interval.cancel();
    clock.settle().await;
    assert_eq!((table.ask(Table::rows).await, clock.next_timer()), (Ok(vec![35, 40, 50]), None));
}

#[tokio::test]
async fn stream_is_read_at_the_pace_of_the_actor() {
    let (clock, node) = paused().await;
    let (table, reads) = (node.spawn(Table::default()), Events::default());
    let counted = reads.clone();
    let stream = futures::stream::iter(1..=4).inspect(move |_| counted.push("read"));
    table.tell(|_, cx| {
        cx.spawn_stream(stream, |_, cx, row| {
            cx.continue_async(async move |table, cx| table.insert(cx, row.unwrap_or(0)).await);
        });
    });
    clock.settle().await;
    assert_eq!(reads.take().len(), 2);
    clock.advance(5 * SECOND).await;
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 2, 3, 4, 0]));
}

#[tokio::test]
async fn task_whose_awaits_are_always_ready_does_not_prevent_the_exit() {
    let table = Node::builder().start().await.unwrap().spawn(Table::default());
    let (running, is_running) = Promise::pair();
    let busy = async {
        running.set(());
        tokio::io::copy(&mut tokio::io::repeat(0), &mut tokio::io::sink()).await
    };
    table.tell(|_, cx| drop(cx.spawn(busy, |_, _, _| ())));
    is_running.await.unwrap();
    table.terminate();
    assert_eq!(tokio::time::timeout(60 * SECOND, table.wait()).await, Ok(Ok(())));
}
