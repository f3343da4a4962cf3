use futures::{FutureExt, poll};
use libprocess::bounded::{Bound, MailboxFull, Refused};
use libprocess::{DeadLetterReason, FutureError, Recipient, Topic, Upid};
use tower::{Service, ServiceExt};

use super::*;

#[tokio::test]
async fn handles_report_a_terminated_actor() {
    let table = paused().await.1.spawn(Table::default());
    let weak = table.downgrade();
    let mut service = Recipient::new_async(&table, Table::insert).into_service();
    assert_eq!(
        (table.try_tell(|_, cx| assert!(cx.pid().is_alive())), weak.upgrade()),
        (Ok(()), Some(table.clone()))
    );
    table.shutdown();
    table.wait().await.unwrap();
    assert_eq!((table.try_tell(|_, _| ()), weak.upgrade()), (Err(Refused::Ended), None));
    assert_eq!(Recipient::new_async(&table, Table::insert).try_tell(1), Err(Refused::Ended));
    assert_eq!(service.ready().await.err(), Some(FutureError::Abandoned));
}

#[tokio::test]
async fn dead_letters_are_exactly_the_lost_messages() {
    use DeadLetterReason::{MailboxFull, NoHandler, NoSuchProcess, Terminated};
    let (clock, (sender, letters)) = (Clock::paused(Time::EPOCH), std::sync::mpsc::channel());
    let builder = Node::builder()
        .clock(clock.clone())
        .on_dead_letter(move |letter| sender.send(letter.reason).unwrap());
    let node = builder.start().await.unwrap();
    let table = node.spawn_bounded(Table::default(), Bound::drop_oldest(2));
    node.send_raw(table.upid(), &Upid::new("absent", node.address()), "Hello", vec![]);
    node.send_raw(table.upid(), table.upid(), "Hello", vec![]);
    let stuck = table.send_async(async |_, cx| {
        cx.delay(Duration::ZERO, |_, _| ());
        cx.spawn(async {}, |_, _, ()| ());
        std::future::pending().await
    });
    stuck.await.unwrap();
    clock.settle().await;
    (0..3).for_each(|_| table.try_tell(|_, _| ()).unwrap());
    table.shutdown();
    table.terminate();
    table.wait().await.unwrap();
    table.try_tell(|_, _| ()).unwrap_err();
    let expected = [NoSuchProcess, NoHandler, MailboxFull, Terminated, Terminated, Terminated];
    assert_eq!(letters.try_iter().collect::<Vec<_>>(), expected);
    #[cfg(feature = "metrics")]
    assert_eq!(node.metrics().snapshot(None).await["libprocess/dead_letters"], 6.0);
}

#[tokio::test]
async fn topic_respects_the_limit_of_each_subscriber() {
    let (clock, node) = paused().await;
    let waiting = node.spawn_bounded(Session::default(), Bound::wait(1));
    let refusing = node.spawn_bounded(Session::default(), Bound::refuse(1));
    let (table, topic) = (node.spawn(Table::default()), Topic::new());
    let subscription = topic.subscribe(Recipient::new(&waiting, |_, _, _| ()));
    topic.subscribe(Recipient::new(&refusing, |_, _, _| ()));
    topic.subscribe(Recipient::new(&table, |table, _, row| table.0.push(row)));
    assert_eq!([topic.try_publish(1).missed, topic.try_publish(2).missed], [0, 2]);
    let mut publishing = Box::pin(topic.publish(3));
    assert!(poll!(&mut publishing).is_pending());
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 2, 3]));
    clock.advance(SECOND).await;
    let published = publishing.await;
    assert_eq!((published.delivered, published.missed), (2, 1));
    refusing.terminate();
    clock.settle().await;
    assert!(topic.unsubscribe(subscription));
    assert_eq!(topic.subscribers().len(), 1);
}

#[tokio::test]
async fn service_is_ready_only_with_capacity_and_finishes_dropped_calls() {
    let (clock, node) = paused().await;
    let table = node.spawn_bounded(Table::default(), Bound::wait(1));
    let mut service = Recipient::new_async(&table, Table::insert).into_service();
    let first = service.ready().await.unwrap().call(1);
    let second = service.ready().await.unwrap().call(2);
    assert!(service.clone().ready().now_or_never().is_none());
    let unreserved = service.call(3).await;
    assert!(matches!(unreserved, Err(FutureError::Failed(failure)) if failure.error().is::<MailboxFull>()));
    clock.settle().await;
    drop(first);
    clock.advance(2 * SECOND).await;
    assert_eq!((second.await, table.ask(Table::rows).await), (Ok(()), Ok(vec![1, 2])));
}
