use libprocess::bounded::{Bound, Refused};
use libprocess::supervision::{Backoff, Child, ChildSpec, Handle, Strategy, Supervisor};
use libprocess::{FutureError, Pid};

use super::*;

fn spec(name: &str) -> ChildSpec<Table> {
    ChildSpec::new(name, Table::default)
}

fn with_backoff(node: &Node) -> Pid<Supervisor> {
    node.spawn(Supervisor::new(Strategy::OneForOne).backoff(Backoff::exponential(SECOND, SECOND)))
}

async fn start<H: Handle<Table>>(supervisor: &Pid<Supervisor>, spec: ChildSpec<Table, H>) -> Child<Table, H> {
    let child = supervisor.ask(|supervisor, cx| supervisor.start_child(cx, spec)).await.unwrap();
    child.up().await.unwrap();
    child
}

#[tokio::test]
async fn name_is_reserved_during_a_restart_backoff() {
    let (clock, node) = paused().await;
    let supervisor = with_backoff(&node);
    let other = start(&supervisor, spec("other")).await.pid().unwrap();
    let first = start(&supervisor, spec("a")).await;
    first.tell(|_, cx| cx.fail("on purpose"));
    clock.settle().await;
    let duplicate = supervisor.ask_future(|supervisor, cx| supervisor.start_child(cx, spec("a")).up());
    assert_eq!(duplicate.await, Err(FutureError::Abandoned));
    clock.advance(60 * SECOND).await;
    assert!(first.pid().is_some());
    assert_eq!(supervisor.ask(|supervisor, _| supervisor.children().len()).await, Ok(2));
    assert!(other.is_alive());
}

#[tokio::test]
async fn kept_mailbox_delivers_queued_and_later_messages_to_the_next_instance() {
    let (clock, node) = paused().await;
    let table = start(&with_backoff(&node), spec("a").keep_mailbox()).await;
    table.tell_async(async |table, cx| {
        table.insert(cx, 0).await;
        panic!("on purpose");
    });
    assert!(table.tell(|table, _| table.0.push(1)));
    clock.advance(SECOND).await;
    assert!(table.pid().is_none() && table.tell(|table, _| table.0.push(2)));
    let rows = table.ask(Table::rows);
    clock.advance(SECOND).await;
    assert_eq!(rows.await, Ok(vec![1, 2]));
}

#[tokio::test]
async fn kept_mailbox_stays_bounded_during_the_backoff() {
    for (bound, third, expected) in
        [(Bound::refuse(2), Err(Refused::Full(())), [1, 2]), (Bound::drop_oldest(2), Ok(()), [2, 3])]
    {
        let (clock, node) = paused().await;
        let table = start(&with_backoff(&node), spec("a").keep_mailbox().bounded(bound)).await;
        table.send(|_, cx| cx.fail("on purpose")).await.unwrap();
        clock.settle().await;
        let push = |row| table.send(move |table, _| table.0.push(row));
        assert_eq!([push(1).await, push(2).await, push(3).await], [Ok(()), Ok(()), third]);
        clock.advance(SECOND).await;
        assert_eq!(table.ask(Table::rows).await.unwrap(), expected);
    }
}

#[tokio::test]
async fn messages_during_a_backoff_are_dead_letters() {
    let (sender, letters) = std::sync::mpsc::channel();
    let builder = Node::builder().clock(libprocess::Clock::paused(libprocess::Time::EPOCH));
    let node = builder
        .on_dead_letter(move |letter| drop(sender.send(letter.to.id().to_owned())))
        .start()
        .await
        .unwrap();
    let child = start(&with_backoff(&node), spec("a")).await;
    child.tell(|_, cx| cx.fail("on purpose"));
    node.clock().settle().await;
    assert!(!child.tell(|_, _| ()) && child.ask(Table::rows).await.is_err());
    assert_eq!(letters.try_iter().collect::<Vec<_>>(), ["a", "a"]);
}
