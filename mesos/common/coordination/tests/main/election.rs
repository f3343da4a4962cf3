//! Leader election and detection.

use mesos_coordination::{Candidacy, MasterAddress, MasterContender, find};
use mesos_testing::ZooKeeper;
use zookeeper_client::Client;

use crate::fixture::{Candidate, Notifications, SESSION_TIMEOUT, port, watch};
use crate::proxy::{Mode, Proxy};

#[tokio::test(flavor = "multi_thread")]
async fn oldest_candidate_leads_and_next_takes_over_on_withdrawal() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let url = zookeeper.url("/election/oldest");
    let first = Candidate::enter(&url, 1).await;
    let second = Candidate::enter(&url, 2).await;
    let mut leader = watch(&second.node, &url);
    assert_eq!(leader.until(port).await, 1);
    first.contender.withdraw().await.unwrap();
    assert_eq!(leader.until(port).await, 2);
    let found = find(&first.node, &url.parse().unwrap(), SESSION_TIMEOUT).await.unwrap();
    assert_eq!(found.info.unwrap().id, "master-2");
    second.contender.withdraw().await.unwrap();
    assert_eq!(leader.next().await, Ok(None));
}

#[tokio::test(flavor = "multi_thread")]
async fn zookeeper_nodes_match_mesos() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let url = zookeeper.url("/election/nodes");
    let _master = Candidate::enter(&url, 5050).await;
    let client = Client::connect(url.trim_start_matches("zk://")).await.unwrap();
    assert_eq!(client.list_children("/").await.unwrap(), ["json.info_0000000000"]);
    let (data, stat) = client.get_data("/json.info_0000000000").await.unwrap();
    assert_ne!(stat.ephemeral_owner, 0);
    let json = String::from_utf8(data).unwrap();
    for part in
        [r#""id":"master-5050""#, r#""ip":16777343"#, r#""pid":"master@127.0.0.1:5050""#, r#""port":5050"#]
    {
        assert!(json.contains(part), "{json}");
    }
}

/// A leader must learn that it has lost leadership before a new leader is detected.
#[tokio::test(flavor = "multi_thread")]
async fn partitioned_leader_loses_candidacy_before_failover() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let path = "/election/cut";
    let proxy = Proxy::start(&zookeeper.url("")).await;
    let mut first = Candidate::enter(&proxy.url(path), 1).await;
    let second = Candidate::enter(&zookeeper.url(path), 2).await;
    let mut leader = watch(&second.node, &zookeeper.url(path));
    assert_eq!(leader.until(port).await, 1);
    proxy.set(Mode::Silent);
    let lost = async {
        let Candidacy::Lost(reason) = first.notifications.next().await else {
            panic!("expected the candidacy to be lost")
        };
        assert!(reason.contains("timed out reconnecting"), "{reason}");
        std::time::Instant::now()
    };
    let followed = async {
        leader.until(|detected| port(detected).filter(|port| *port == 2)).await;
        std::time::Instant::now()
    };
    let (lost, followed) = tokio::join!(lost, followed);
    assert!(lost < followed, "there were two leaders for {:?}", lost - followed);
    // After reconnecting, it is the youngest candidate.
    proxy.set(Mode::Forward);
    assert_eq!(first.notifications.next().await, Candidacy::Entered);
    second.contender.withdraw().await.unwrap();
    assert_eq!(leader.until(port).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_candidates_need_credentials() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let url = zookeeper.url("/secret/election");
    let master = Candidate::enter(&url.replace("zk://", "zk://ops:secret@"), 1).await;
    assert_eq!(watch(&master.node, &url).until(port).await, 1);
    let wrong = url.replace("zk://", "zk://ops:wrong@");
    let group = mesos_coordination::Group::start(&master.node, wrong.parse().unwrap(), SESSION_TIMEOUT);
    let (mut notifications, notify) = Notifications::new();
    mesos_coordination::ZooKeeperContender::new(group).contend(crate::fixture::info(2), Box::new(notify));
    let Candidacy::Failed(reason) = notifications.next().await else {
        panic!("expected the candidate to be rejected")
    };
    assert!(reason.contains("/secret/election") && reason.contains("not authorized"), "{reason}");
    assert!(!reason.contains("wrong"), "{reason}");
}

#[tokio::test(flavor = "multi_thread")]
async fn find_reports_that_no_master_is_elected() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let node = libprocess::Node::builder().start().await.unwrap();
    let MasterAddress::ZooKeeper(url) = zookeeper.url("/election/nobody").parse().unwrap() else { panic!() };
    let problem = find(&node, &url, SESSION_TIMEOUT).await.unwrap_err().to_string();
    assert!(problem.ends_with("no leader found within 6secs: no master is elected"), "{problem}");
}
