use libprocess::bounded::{Bound, Refused};
use libprocess::supervision::{Backoff, ChildSpec, Restart, Strategy, Supervisor};
use libprocess::{FutureError, Pid};

use super::*;

fn spec(name: &str) -> ChildSpec<Table> {
    ChildSpec::new(name, Table::default)
}

fn with_backoff(node: &Node) -> Pid<Supervisor> {
    node.spawn(Supervisor::new(Strategy::OneForOne).backoff(Backoff::exponential(SECOND, SECOND)))
}

#[tokio::test]
async fn name_is_reserved_during_a_restart_backoff() {
    let (clock, node) = paused().await;
    let supervisor = with_backoff(&node);
    let other = supervisor.get_or_start(spec("other")).await.unwrap().pid().unwrap();
    let first = supervisor.get_or_start(spec("a")).await.unwrap();
    first.tell(|_, cx| cx.fail("on purpose"));
    clock.settle().await;
    let second = supervisor.get_or_start(spec("a"));
    let duplicate = supervisor.ask_future(|supervisor, cx| supervisor.start_child(cx, spec("a")).up());
    assert_eq!(duplicate.await, Err(FutureError::Abandoned));
    clock.advance(60 * SECOND).await;
    assert_eq!(second.await.unwrap().pid().unwrap(), first.pid().unwrap());
    assert_eq!(supervisor.ask(|supervisor, _| supervisor.children().len()).await, Ok(2));
    assert!(other.is_alive());
}

#[tokio::test]
async fn crash_loop_of_one_key_removes_only_that_child() {
    let (_, node) = paused().await;
    let supervisor = node.spawn(Supervisor::keyed());
    let other = supervisor.get_or_start(spec("other")).await.unwrap().pid().unwrap();
    let looping = supervisor.get_or_start(spec("a").keep_mailbox()).await.unwrap();
    for _ in 0..4 {
        looping.tell(|_, cx| cx.fail("on purpose"));
    }
    assert_eq!(looping.ask(Table::rows).await, Err(FutureError::Abandoned));
    assert_eq!(supervisor.get_or_start(spec("a")).await.unwrap().ask(Table::rows).await, Ok(vec![]));
    assert!(other.is_alive());
}

#[tokio::test]
async fn stopping_child_is_replaced_after_its_exit() {
    let (clock, node) = paused().await;
    let (supervisor, session) = (node.spawn(Supervisor::keyed()), Session::default());
    let get = || {
        let session = session.clone();
        supervisor.get_or_start(ChildSpec::new("a", move || session.clone()).restart(Restart::Transient))
    };
    let first = get();
    clock.advance(SECOND).await;
    first.await.unwrap().tell(|_, cx| cx.terminate());
    clock.settle().await;
    let (second, third) = (get(), get());
    clock.advance(2 * SECOND).await;
    assert_eq!(second.await.unwrap().pid().unwrap(), third.await.unwrap().pid().unwrap());
    assert_eq!(session.events.take(), ["start", "stop", "finalize", "start"]);
}

#[tokio::test]
async fn conflicting_names_are_errors() {
    let (_, node) = paused().await;
    let supervisor = node.spawn(Supervisor::keyed());
    let _starting = supervisor.get_or_start(ChildSpec::new("a", Session::default));
    node.spawn_as("b", Table::default()).unwrap();
    for (name, cause) in [("a", "another type"), ("b", "id is in use")] {
        let error = supervisor.get_or_start(spec(name)).await.unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}

#[tokio::test]
async fn kept_mailbox_delivers_queued_and_later_messages_to_the_next_instance() {
    let (clock, node) = paused().await;
    let table = with_backoff(&node).get_or_start(spec("a").keep_mailbox()).await.unwrap();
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
        let table = with_backoff(&node).get_or_start(spec("a").keep_mailbox().bounded(bound)).await.unwrap();
        table.send(|_, cx| cx.fail("on purpose")).await.unwrap();
        clock.settle().await;
        let push = |row| table.send(move |table, _| table.0.push(row));
        assert_eq!([push(1).await, push(2).await, push(3).await], [Ok(()), Ok(()), third]);
        clock.advance(SECOND).await;
        assert_eq!(table.ask(Table::rows).await.unwrap(), expected);
    }
}

#[tokio::test]
async fn failed_start_is_the_error_of_the_lookup() {
    struct Broken;
    impl libprocess::Process for Broken {
        fn initialize(&mut self, cx: &mut libprocess::Context<Self>) {
            cx.fail("no database");
        }
    }
    let (_, node) = paused().await;
    let error =
        with_backoff(&node).get_or_start(ChildSpec::new("a", || Broken)).await.unwrap_err().to_string();
    assert!(error.contains("no database"), "{error}");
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
    let child = with_backoff(&node).get_or_start(spec("a")).await.unwrap();
    child.tell(|_, cx| cx.fail("on purpose"));
    node.clock().settle().await;
    assert!(!child.tell(|_, _| ()) && child.ask(Table::rows).await.is_err());
    assert_eq!(letters.try_iter().collect::<Vec<_>>(), ["a", "a"]);
}
