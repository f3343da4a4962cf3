use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use libprocess::http::{Client, HeaderMap, Method};
use libprocess::{Clock, Future, Node, Promise};
use mesos_api::v1::{AgentId, AgentInfo, MasterInfo};
use mesos_registry::{Operation, OperationError, Registry};
use stout::Time;

use crate::{InMemoryStorage, Options, Registrar, Stall, Storage, Stored};

fn id(name: &str) -> AgentId {
    AgentId { value: name.to_owned() }
}

fn admit(name: &str) -> Operation {
    let info = AgentInfo { hostname: "host".to_owned(), id: Some(id(name)), ..Default::default() };
    Operation::AdmitAgent(info.into())
}

fn master() -> MasterInfo {
    MasterInfo { id: "master-1".to_owned(), ..Default::default() }
}

async fn node() -> Node {
    Node::builder().clock(Clock::paused(Time::EPOCH)).start().await.unwrap()
}

/// A storage whose results are supplied by the test.
#[derive(Clone, Default)]
struct Scripted {
    fetches: Arc<Mutex<VecDeque<Promise<Bytes>>>>,
    stores: Arc<Mutex<VecDeque<Store>>>,
    stall: Arc<Mutex<Option<Stall>>>,
}

/// The contents of a pending write, and the promise for its result.
type Store = (Bytes, Promise<Stored>);

impl Scripted {
    /// Completes the oldest write and returns the registry that it contained.
    fn complete_store(&self, outcome: Result<Stored, &str>) -> Registry {
        let (contents, promise) = self.stores.lock().unwrap().pop_front().expect("a write is in flight");
        match outcome {
            Ok(stored) => promise.set(stored),
            Err(reason) => promise.fail(reason.to_owned()),
        }
        Registry::decode(&contents).unwrap()
    }

    fn complete_fetch(&self, contents: &'static [u8]) {
        self.fetches
            .lock()
            .unwrap()
            .pop_front()
            .expect("a read is in flight")
            .set(Bytes::from_static(contents));
    }

    fn in_flight(&self) -> usize {
        self.stores.lock().unwrap().len()
    }
}

impl Storage for Scripted {
    fn stall_within(&self, _timeout: Duration) -> Option<Stall> {
        self.stall.lock().unwrap().clone()
    }

    fn fetch(&self) -> Future<Bytes> {
        let promise = Promise::new();
        let future = promise.future();
        self.fetches.lock().unwrap().push_back(promise);
        future
    }

    fn store(&self, contents: Bytes) -> Future<Stored> {
        let promise = Promise::new();
        let future = promise.future();
        self.stores.lock().unwrap().push_back((contents, promise));
        future
    }
}

/// Returns a registrar that has recovered from a scripted storage.
async fn recovered(node: &Node) -> (Registrar, Scripted) {
    let storage = Scripted::default();
    let registrar = Registrar::start(node, storage.clone(), Options::default());
    let registry = registrar.recover(master());
    node.clock().settle().await;
    storage.complete_fetch(b"");
    node.clock().settle().await;
    assert_eq!(storage.complete_store(Ok(Stored::Written)).master(), Some(&master()));
    assert_eq!(registry.await.unwrap().master(), Some(&master()));
    (registrar, storage)
}

#[tokio::test]
async fn next_master_recovers_the_stored_registry() {
    let node = node().await;
    let storage = InMemoryStorage::default();
    let first = Registrar::start(&node, storage.clone(), Options::default());
    first.recover(master()).await.unwrap();
    assert_eq!(first.apply(admit("a")).await, Ok(Ok(true)));
    assert_eq!(first.apply(admit("a")).await, Ok(Err(OperationError::AlreadyAdmitted(id("a")))));
    first.terminate();

    let second = Registrar::start(&node, storage, Options::default());
    let next = MasterInfo { id: "master-2".to_owned(), ..Default::default() };
    let registry = second.recover(next.clone()).await.unwrap();
    assert_eq!((registry.agent_count(), registry.master()), (1, Some(&next)));
    node.shutdown().await;
}

#[tokio::test]
async fn large_registry_has_a_write_cooldown_only_while_operations_keep_arriving() {
    let node = node().await;
    let (registrar, storage) = recovered(&node).await;
    let large = registrar.apply(admit(&"a".repeat(1 << 20)));
    let during_the_write = registrar.apply(admit("b"));
    node.clock().settle().await;
    storage.complete_store(Ok(Stored::Written));
    assert_eq!(large.await, Ok(Ok(true)));
    let during_the_cooldown = registrar.apply(admit("c"));
    node.clock().settle().await;
    assert_eq!(storage.in_flight(), 0);
    node.clock().advance(Duration::from_millis(12)).await;
    node.clock().settle().await;
    assert_eq!(storage.complete_store(Ok(Stored::Written)).agent_count(), 3);
    assert_eq!((during_the_write.await, during_the_cooldown.await), (Ok(Ok(true)), Ok(Ok(true))));
    // The last write batched two operations, so the cooldown applies again.
    let after_several = registrar.apply(admit("d"));
    node.clock().settle().await;
    assert_eq!(storage.in_flight(), 0);
    node.clock().advance(Duration::from_millis(12)).await;
    node.clock().settle().await;
    storage.complete_store(Ok(Stored::Written));
    assert_eq!(after_several.await, Ok(Ok(true)));
    let _after_one = registrar.apply(admit("e"));
    node.clock().settle().await;
    assert_eq!(storage.in_flight(), 1);
    node.shutdown().await;
}

/// The second master reads the first master's writes, after which the first can no longer write.
#[tokio::test]
async fn only_the_latest_master_can_write_a_log_backed_registry() {
    let node = Node::builder().start().await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let log = mesos_log::Log::start(
        &node,
        directory.path(),
        mesos_log::Network::default(),
        mesos_log::Options::default(),
    );
    let start = || {
        let state = mesos_state::State::new(mesos_state::LogStorage::new(&node, &log));
        Registrar::start(&node, crate::StateStorage::new(state), Options::default())
    };
    let (first, second) = (start(), start());
    first.recover(master()).await.unwrap();
    assert_eq!(first.apply(admit("a")).await, Ok(Ok(true)));
    let next = MasterInfo { id: "master-2".to_owned(), ..Default::default() };
    let registry = second.recover(next).await.unwrap();
    assert_eq!(registry.agent_count(), 1);
    let reason = first.apply(admit("b")).await.unwrap_err().to_string();
    assert!(reason.contains("modified by another master"), "{reason}");
    assert_eq!(second.apply(admit("b")).await, Ok(Ok(true)));
    node.shutdown().await;
}

#[tokio::test]
async fn operations_that_arrive_during_a_write_are_batched() {
    let node = node().await;
    let (registrar, storage) = recovered(&node).await;
    let names: Vec<String> = (0..100).map(|number| format!("agent-{number}")).collect();
    let results: Vec<_> = names.iter().map(|name| registrar.apply(admit(name))).collect();
    node.clock().settle().await;
    assert_eq!(storage.in_flight(), 1);
    assert_eq!(storage.complete_store(Ok(Stored::Written)).agent_count(), 1);
    node.clock().settle().await;
    let metrics = node.metrics().snapshot(None).await;
    assert_eq!(metrics["registrar/queued_operations"], 0.0);
    assert!(metrics["registrar/registry_size_bytes"] > 0.0);
    assert_eq!(storage.complete_store(Ok(Stored::Written)).agent_count(), 100);
    for result in results {
        assert_eq!(result.await, Ok(Ok(true)));
    }
    assert_eq!(storage.in_flight(), 0);
    node.shutdown().await;
}

#[tokio::test]
async fn operation_completes_only_after_it_is_stored() {
    let node = node().await;
    let (registrar, storage) = recovered(&node).await;
    let result = registrar.apply(admit("a"));
    node.clock().settle().await;
    assert!(result.is_pending());
    storage.complete_store(Ok(Stored::Written));
    assert_eq!(result.await, Ok(Ok(true)));
    node.shutdown().await;
}

#[tokio::test]
async fn operations_without_changes_are_not_written() {
    let node = node().await;
    let (registrar, storage) = recovered(&node).await;
    let refused = registrar.apply(Operation::RemoveAgent(id("a"))).await;
    assert_eq!(refused, Ok(Err(OperationError::NotAdmitted(id("a")))));
    assert_eq!(registrar.apply(Operation::RemoveQuota("r".to_owned())).await, Ok(Ok(false)));
    assert_eq!(storage.in_flight(), 0);
    node.shutdown().await;
}

#[tokio::test]
async fn operations_wait_during_recovery_and_fail_before_it() {
    let node = node().await;
    let storage = Scripted::default();
    let registrar = Registrar::start(&node, storage.clone(), Options::default());
    assert!(registrar.apply(admit("a")).await.is_err());
    let (first, second) = (registrar.recover(master()), registrar.recover(MasterInfo::default()));
    let result = registrar.apply(admit("a"));
    node.clock().settle().await;
    storage.complete_fetch(b"");
    node.clock().settle().await;
    storage.complete_store(Ok(Stored::Written));
    for recovered in [first, second] {
        assert_eq!(recovered.await.unwrap().master(), Some(&master()));
    }
    node.clock().settle().await;
    storage.complete_store(Ok(Stored::Written));
    assert_eq!(result.await, Ok(Ok(true)));
    node.shutdown().await;
}

#[tokio::test]
async fn failed_write_fails_all_later_operations() {
    for outcome in [Ok(Stored::Outdated), Err("the disk is full")] {
        let node = node().await;
        let (registrar, storage) = recovered(&node).await;
        let (written, queued) = (registrar.apply(admit("a")), registrar.apply(admit("b")));
        node.clock().settle().await;
        storage.complete_store(outcome);
        for result in [written, queued, registrar.apply(admit("c"))] {
            let reason = result.await.unwrap_err().to_string();
            assert!(reason.contains("failed to write the registry"), "{reason}");
        }
        assert!(registrar.recover(master()).await.is_err());
        assert_eq!(storage.in_flight(), 0);
        node.shutdown().await;
    }
}

#[tokio::test]
async fn stalled_disk_is_awaited_by_the_only_master_and_named_by_one_of_several() {
    let node = node().await;
    let (registrar, storage) = recovered(&node).await;
    *storage.stall.lock().unwrap() = Some(Stall::OfOnlyCopy("the disk has stalled".to_owned()));
    let awaited = registrar.apply(admit("a"));
    node.clock().settle().await;
    node.clock().advance(Duration::from_secs(100)).await;
    storage.complete_store(Ok(Stored::Written));
    assert_eq!(awaited.await, Ok(Ok(true)));

    *storage.stall.lock().unwrap() = Some(Stall::OfReplica("the disk has stalled".to_owned()));
    let failed = registrar.apply(admit("b"));
    node.clock().settle().await;
    node.clock().advance(Duration::from_secs(20)).await;
    let reason = failed.await.unwrap_err().to_string();
    assert!(reason.contains("timed out after 20secs: the disk has stalled"), "{reason}");
    node.shutdown().await;
}

#[tokio::test]
async fn unresponsive_storage_times_out() {
    let node = node().await;
    let storage = Scripted::default();
    let registrar = Registrar::start(&node, storage.clone(), Options::default());
    let registry = registrar.recover(master());
    node.clock().settle().await;
    node.clock().advance(Duration::from_secs(60)).await;
    let reason = registry.await.unwrap_err().to_string();
    assert!(reason.contains("timed out after 1mins"), "{reason}");
    assert!(storage.fetches.lock().unwrap()[0].discard_requested());

    let (registrar, storage) = recovered(&node).await;
    let result = registrar.apply(admit("a"));
    node.clock().settle().await;
    node.clock().advance(Duration::from_secs(20)).await;
    assert!(result.await.unwrap_err().to_string().contains("timed out after 20secs"));
    assert!(storage.stores.lock().unwrap()[0].1.discard_requested());
    node.shutdown().await;
}

#[tokio::test]
async fn corrupt_registry_is_not_overwritten() {
    let node = node().await;
    let storage = Scripted::default();
    let registrar = Registrar::start(&node, storage.clone(), Options::default());
    let registry = registrar.recover(master());
    node.clock().settle().await;
    storage.complete_fetch(b"\xff garbage");
    assert!(registry.await.unwrap_err().to_string().contains("failed to read the registry"));
    assert_eq!(storage.in_flight(), 0);
    node.shutdown().await;
}

#[tokio::test]
async fn endpoint_serves_the_stored_registry_as_json() {
    let node = node().await;
    let (registrar, storage) = recovered(&node).await;
    let _pending = registrar.apply(admit("a"));
    node.clock().settle().await;
    let show = async || {
        let url = format!("http://{}/{}/registry?jsonp=f", node.address(), registrar.upid().id());
        let response =
            Client::new().request(Method::GET, &url, HeaderMap::new(), Bytes::new()).await.unwrap();
        String::from_utf8(response.bytes(1 << 20).await.unwrap().to_vec()).unwrap()
    };
    let before = show().await;
    assert!(before.contains(r#""id":"master-1""#) && !before.contains("host"), "{before}");
    storage.complete_store(Ok(Stored::Written));
    node.clock().settle().await;
    let after = show().await;
    assert!(after.starts_with("f({") && after.contains(r#""hostname":"host""#), "{after}");
    node.shutdown().await;
}
