//! Servers that are unresponsive or do not speak the ZooKeeper protocol.

use libprocess::Node;
use mesos_coordination::{Group, GroupState, find};
use mesos_testing::ZooKeeper;

use crate::fixture::{Notifications, SESSION_TIMEOUT};
use crate::proxy::{Mode, Proxy};

/// Checks that the error names the faulty server's address, and that the group recovers once the server does.
async fn check(mode: Mode) {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let proxy = Proxy::start(&zookeeper.url("")).await;
    proxy.set(mode);
    let url = proxy.url("/bad");
    let node = Node::builder().start().await.unwrap();
    let problem = find(&node, &url.parse().unwrap(), SESSION_TIMEOUT).await.unwrap_err().to_string();
    assert!(problem.contains(&url) && problem.contains("no leader found within 6secs: "), "{problem}");
    let group = Group::start(&node, url.parse().unwrap(), SESSION_TIMEOUT);
    let (mut states, notify) = Notifications::new();
    group.watch(notify);
    let named = |state: &GroupState| match state {
        GroupState::Unknown(reason) if reason.contains("ZooKeeper") => Some(()),
        _ => None,
    };
    states.until(named).await;
    proxy.set(Mode::Forward);
    states.until(|state| matches!(state, GroupState::Known(_)).then_some(())).await;
    // Repeat the failure during an open session.
    proxy.set(mode);
    states.until(named).await;
    proxy.set(Mode::Forward);
    states.until(|state| matches!(state, GroupState::Known(_)).then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_server_is_reported_and_group_recovers() {
    check(Mode::Silent).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn server_sending_garbage_is_reported_and_group_recovers() {
    check(Mode::Garbage).await;
}
