//! Tests of deadlock detection.

use super::*;
use crate::Future;

#[cfg(feature = "http")]
mod endpoint;

use crate::{Clock, Pid, Process, Promise, Time};

const TIMEOUT: Duration = Duration::from_secs(10);

/// An actor that forwards each ask to the next one and relays the reply.
#[derive(Default)]
struct Link {
    next: Option<Pid<Link>>,
    kept: Vec<Promise<u32>>,
}

impl Process for Link {}

impl Link {
    fn question(&mut self) -> Future<u32> {
        match &self.next {
            Some(next) => next.ask_future(|link, _cx| link.question()),
            None => {
                let (promise, future) = Promise::pair();
                self.kept.push(promise);
                future
            }
        }
    }
}

async fn chain(length: usize) -> (Clock, Node, Vec<Pid<Link>>) {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).watch_asks(TIMEOUT).start().await.unwrap();
    let links: Vec<_> = (0..length).map(|_| node.spawn(Link::default())).collect();
    for (link, next) in links.iter().zip(&links[1..]) {
        let next = next.clone();
        link.tell(move |link, _cx| link.next = Some(next));
    }
    (clock, node, links)
}

fn report(node: &Node, pid: &Pid<Link>) -> (Vec<String>, Option<Vec<String>>) {
    node.asks().unwrap().report(&*pid.shared)
}

#[tokio::test]
async fn chain_is_not_a_cycle_and_is_pruned_after_the_reply() {
    let (clock, node, links) = chain(3).await;
    let answer = links[0].ask_future(|link, _cx| link.question());
    clock.settle().await;
    assert_eq!(report(&node, &links[0]), (vec!["process(2)".to_owned()], None));
    assert_eq!(report(&node, &links[2]), (vec![], None));
    let kept = links[2].ask(|link, _cx| link.kept.pop().unwrap()).await.unwrap();
    kept.set(7);
    assert_eq!(answer.await, Ok(7));
    clock.advance(TIMEOUT).await;
    assert_eq!(report(&node, &links[0]), (vec![], None));
    assert!(node.asks().unwrap().state.lock().waits.is_empty());
}

#[tokio::test]
async fn step_of_a_loop_on_another_actor_is_an_ask() {
    let (clock, node, links) = chain(2).await;
    let second = links[1].clone();
    let _result = links[0].ask_future(move |_link, _cx| {
        crate::repeat_on(
            &second,
            |link, _cx| link.question(),
            |_link, _cx, value| std::ops::ControlFlow::Break(value),
        )
    });
    clock.settle().await;
    assert_eq!(report(&node, &links[0]), (vec!["process(2)".to_owned()], None));
}

/// Closes a cycle: the last of four actors asks the second, and never receives a reply.
fn close(links: &[Pid<Link>]) {
    let (second, last) = (links[1].clone(), &links[3]);
    last.tell(move |_link, _cx| {
        let answer = second.ask_future(|link, _cx| {
            let (promise, future) = Promise::pair();
            link.kept.push(promise);
            future
        });
        let (promise, _) = Promise::pair();
        promise.associate(answer);
    });
}

#[tokio::test]
async fn cycle_is_reported_for_each_of_its_processes() {
    let (clock, node, links) = chain(4).await;
    close(&links);
    let answer = links[0].ask_future(|link, _cx| link.question());
    clock.settle().await;
    assert_eq!(
        report(&node, &links[0]).1,
        None,
        "the first process leads into the cycle but is not part of it"
    );
    for (link, expected) in [(1, [2, 3, 4]), (2, [3, 4, 2]), (3, [4, 2, 3])] {
        let ring = report(&node, &links[link]).1.unwrap();
        assert_eq!(ring, expected.map(|number| format!("process({number})")));
    }
    let asks = node.asks().unwrap();
    let all: Vec<_> = {
        let state = asks.state.lock();
        let waits = state.waits.iter();
        waits.flat_map(|(waiter, waits)| waits.iter().map(|wait| (*waiter, wait.number))).collect()
    };
    assert_eq!(all.len(), 4);
    let reported: Vec<_> =
        all.into_iter().filter_map(|(waiter, number)| asks.cycle_closed_by(waiter, number)).collect();
    assert_eq!(reported.len(), 1, "the cycle is reported exactly once");
    clock.advance(TIMEOUT).await;
    assert!(answer.is_pending());
}

#[tokio::test]
async fn dropped_ask_does_not_count_as_waiting() {
    let (clock, node, links) = chain(2).await;
    let other = links[1].clone();
    links[0].ask(move |_link, _cx| drop(other.ask_future(|link, _cx| link.question()))).await.unwrap();
    clock.settle().await;
    assert_eq!(report(&node, &links[0]), (vec![], None));
}

#[tokio::test]
async fn ask_through_a_bounded_mailbox_is_recorded() {
    let (clock, node, _) = chain(1).await;
    let link = node.spawn_bounded(Link::default(), crate::bounded::Bound::wait(1));
    let own = link.clone();
    link.send_async(async move |_, _| drop(own.ask(|_, _| ()).await)).await.unwrap();
    clock.settle().await;
    assert!(report(&node, &link.unbounded()).1.is_some());
}
