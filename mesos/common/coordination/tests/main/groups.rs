//! Groups whose members are not masters.

use std::sync::Arc;

use libprocess::Node;
use mesos_coordination::{Group, GroupState, Member, MembershipState};
use mesos_testing::ZooKeeper;
use zookeeper_client::Client;

use crate::fixture::{Notifications, SESSION_TIMEOUT};

fn known(state: &GroupState) -> Option<Arc<[Member]>> {
    match state {
        GroupState::Known(members) => Some(Arc::clone(members)),
        _ => None,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn members_see_each_other_and_their_data() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let url = zookeeper.url("/groups/replicas");
    let node = Node::builder().start().await.unwrap();
    let groups = [(); 2].map(|()| Group::start(&node, url.parse().unwrap(), SESSION_TIMEOUT));
    let (mut states, notify) = Notifications::new();
    groups[0].watch(notify);
    assert_eq!(states.until(known).await.len(), 0);
    for (group, pid) in groups.iter().zip(["a@1", "b@2"]) {
        let (mut state, notify) = Notifications::new();
        group.join(None, pid.as_bytes().to_vec(), notify);
        assert!(matches!(state.next().await, MembershipState::Member(_)));
    }
    let members = states.until(|state| known(state).filter(|members| members.len() == 2)).await;
    let data: Vec<_> = members.iter().map(|member| (member.label.as_deref(), &member.data[..])).collect();
    assert_eq!(data, [(None, &b"a@1"[..]), (None, b"b@2")]);
    groups[0].leave().await.unwrap();
    let (mut states, notify) = Notifications::new();
    groups[1].watch(notify);
    let left = states.until(|state| known(state).filter(|members| members.len() == 1)).await;
    assert_eq!(left[0].data, b"b@2");
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_member_is_notified_and_rejoins() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let url = zookeeper.url("/groups/removed");
    let node = Node::builder().start().await.unwrap();
    let group = Group::start(&node, url.parse().unwrap(), SESSION_TIMEOUT);
    let (mut state, notify) = Notifications::new();
    group.join(Some("x"), Vec::new(), notify);
    assert_eq!(state.next().await, MembershipState::Member(0));
    let client = Client::connect(url.trim_start_matches("zk://")).await.unwrap();
    client.delete("/x_0000000000", None).await.unwrap();
    let reason = "node /groups/removed/x_0000000000 was deleted".to_owned();
    assert_eq!(state.next().await, MembershipState::Lost(reason));
    assert_eq!(state.next().await, MembershipState::Member(1));
}
