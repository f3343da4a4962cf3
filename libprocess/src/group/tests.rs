//! Tests of group membership and dispatch.

use super::*;
use crate::{Clock, Time};

#[derive(Default)]
struct Worker {
    jobs: Vec<u32>,
}

impl Process for Worker {}

struct Other;

impl Process for Other {}

async fn paused_node() -> (Clock, Node) {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await.unwrap();
    (clock, node)
}

#[tokio::test]
async fn terminated_members_leave_automatically() {
    let (clock, node) = paused_node().await;
    let group = node.group("workers");
    let workers: Vec<_> = (0..3).map(|_| node.spawn(Worker::default())).collect();
    assert!(workers.iter().all(|worker| group.join(worker)));
    assert!(!group.join(&workers[0]), "it is already a member");
    workers[1].tell(|_worker, _cx| panic!("on purpose"));
    clock.settle().await;
    assert_eq!(group.members(), [workers[0].clone(), workers[2].clone()]);
    assert!(group.leave(&workers[0]));
    assert!(!group.leave(&workers[0]));
    assert_eq!(workers[0].shared.hooks(), 0, "leaving removes the exit hook");
    assert!(group.join(&workers[1]), "a terminated process joins and leaves immediately");
    assert_eq!(group.members(), [workers[2].clone()]);
}

#[tokio::test]
async fn address_methods_select_members_round_robin() {
    let (_clock, node) = paused_node().await;
    let group = node.group::<Worker>("workers");
    assert_eq!(group.try_tell(|_worker, _cx| {}), Err(crate::bounded::Refused::Ended));
    let workers: Vec<_> = (0..3).map(|_| node.spawn(Worker::default())).collect();
    workers.iter().for_each(|worker| _ = group.join(worker));
    for worker in workers.iter().cycle().take(6) {
        let asked = group.ask_timeout(std::time::Duration::MAX, |_worker, cx| cx.pid());
        assert_eq!(asked.await.as_ref(), Ok(worker));
    }
}

#[tokio::test]
async fn members_are_selected_round_robin() {
    let (_clock, node) = paused_node().await;
    let group = node.group("workers");
    assert!(group.try_tell(|_worker, _cx| {}).is_err());
    assert!(group.ask_timeout(std::time::Duration::MAX, |_worker, _cx| ()).await.is_err());
    let workers: Vec<_> = (0..3).map(|_| node.spawn(Worker::default())).collect();
    workers.iter().for_each(|worker| _ = group.join(worker));
    for job in 0..7 {
        assert_eq!(group.try_tell(move |worker, _cx| worker.jobs.push(job)), Ok(()));
    }
    assert_eq!(group.broadcast(|worker, _cx| worker.jobs.push(100)), 3);
    let mut all = Vec::new();
    for worker in &workers {
        all.push(worker.ask(|worker, _cx| worker.jobs.len()).await.unwrap());
    }
    all.sort_unstable();
    assert_eq!(all, [3, 3, 4]);
    let last = group.ask_timeout(std::time::Duration::MAX, |worker, _cx| worker.jobs.last().copied());
    assert_eq!(last.await, Ok(Some(100)));
}

#[tokio::test]
async fn group_exists_only_while_it_has_members() {
    let (clock, node) = paused_node().await;
    let worker = node.spawn(Worker::default());
    node.group("workers").join(&worker);
    assert_eq!(
        node.group("workers").members(),
        std::slice::from_ref(&worker),
        "the group outlives its handles"
    );
    assert_eq!(node.group::<Worker>("others").members(), []);
    assert_eq!(node.group::<Other>("workers").members(), []);
    assert_eq!(node.groups().0.lock().len(), 1);
    worker.terminate();
    clock.settle().await;
    assert_eq!(node.groups().0.lock().len(), 0);
}

#[tokio::test]
async fn members_on_different_nodes_are_distinct() {
    let ((clock, node), (other_clock, other)) = (paused_node().await, paused_node().await);
    let group = node.group("workers");
    // Both nodes generate the same sequence of numbers.
    let pairs: Vec<_> =
        (0..10).map(|_| (node.spawn(Worker::default()), other.spawn(Worker::default()))).collect();
    for (one, another) in &pairs {
        assert!(group.join(another) && group.join(one));
    }
    pairs.iter().for_each(|(one, _)| one.terminate());
    clock.settle().await;
    other_clock.settle().await;
    assert_eq!(group.members(), pairs.into_iter().map(|(_, another)| another).collect::<Vec<_>>());
}
