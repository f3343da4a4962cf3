//! A ZooKeeper ensemble that is slow or has lost a server.

use std::time::Duration;

use mesos_coordination::{Candidacy, MasterContender};
use mesos_testing::ZooKeeper;
use zookeeper_client::{Acls, Client, CreateMode};

use crate::fixture::{Candidate, SESSION_TIMEOUT, port, watch};
use crate::proxy::{Mode, Proxy};

/// A session timeout long enough that the session does not expire on a busy machine.
const LONG: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
async fn leader_and_elections_survive_a_rolling_restart_and_loss_of_a_server() {
    let Some(mut zookeeper) = ZooKeeper::start(3) else { return };
    // A name with an empty label fails to resolve without a query.
    let url = zookeeper.url("/weak/killed").replace("zk://", "zk://unresolvable..invalid:2181,");
    let mut first = Candidate::enter_with(&url, 1, LONG).await;
    let mut second = Candidate::enter_with(&url, 2, LONG).await;
    let mut leader = watch(&second.node, &url);
    assert_eq!(leader.until(port).await, 1);
    tokio::task::block_in_place(|| {
        zookeeper.restart_each();
        zookeeper.kill_leader();
    });
    // The URL still lists the killed server.
    let third = Candidate::enter_with(&url, 3, LONG).await;
    assert_eq!(watch(&third.node, &url).until(port).await, 1);
    assert_eq!(first.notifications.drain(), []);
    first.contender.withdraw().await.unwrap();
    assert_eq!(leader.until(|detected| port(detected).filter(|port| *port != 1)).await, 2);
    assert_eq!(second.notifications.drain(), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_responses_do_not_cause_loss_of_candidacy() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let proxy = Proxy::start(&zookeeper.url("")).await;
    proxy.set(Mode::Slow(Duration::from_millis(300)));
    let url = proxy.url("/weak/slow");
    let first = Candidate::enter_with(&url, 1, LONG).await;
    let mut second = Candidate::enter_with(&url, 2, LONG).await;
    let mut leader = watch(&second.node, &url);
    assert_eq!(leader.until(port).await, 1);
    first.contender.withdraw().await.unwrap();
    assert_eq!(leader.until(|detected| port(detected).filter(|port| *port != 1)).await, 2);
    assert_eq!(second.notifications.drain(), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn leader_whose_responses_time_out_loses_leadership_and_rejoins() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let path = "/weak/late";
    let proxy = Proxy::start(&zookeeper.url("")).await;
    let mut first = Candidate::enter(&proxy.url(path), 1).await;
    let second = Candidate::enter_with(&zookeeper.url(path), 2, LONG).await;
    let mut leader = watch(&second.node, &zookeeper.url(path));
    proxy.set(Mode::Slow(SESSION_TIMEOUT * 2));
    assert!(matches!(first.notifications.next().await, Candidacy::Lost(_)));
    leader.until(|detected| port(detected).filter(|port| *port == 2)).await;
    proxy.set(Mode::Forward);
    assert_eq!(first.notifications.next().await, Candidacy::Entered);
}

#[tokio::test(flavor = "multi_thread")]
async fn candidacy_survives_an_outage_of_more_than_half_the_session_timeout() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let proxy = Proxy::start(&zookeeper.url("")).await;
    let timeout = Duration::from_secs(20);
    let mut first = Candidate::enter_with(&proxy.url("/weak/outage"), 1, timeout).await;
    proxy.set(Mode::Closed);
    tokio::time::sleep(timeout * 6 / 10).await;
    proxy.set(Mode::Forward);
    tokio::time::sleep(timeout * 4 / 10).await;
    assert_eq!(first.notifications.drain(), []);
    assert_eq!(watch(&first.node, &zookeeper.url("/weak/outage")).until(port).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn existing_node_under_a_read_only_parent_is_used() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let connector = Client::connector().with_session_timeout(LONG);
    let client = connector.connect(zookeeper.url("").trim_start_matches("zk://")).await.unwrap();
    client.mkdir("/locked/mesos", &CreateMode::Persistent.with_acls(Acls::anyone_all())).await.unwrap();
    client.set_acl("/locked", &Acls::anyone_read(), None).await.unwrap();
    let master = Candidate::enter_with(&zookeeper.url("/locked/mesos"), 1, LONG).await;
    assert_eq!(watch(&master.node, &zookeeper.url("/locked/mesos")).until(port).await, 1);
}
