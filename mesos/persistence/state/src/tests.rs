use libprocess::Node;
use mesos_log::{Log, Network, Options};

use crate::{InMemoryStorage, LogStorage, State};

/// Checks the behavior that all storages share.
async fn check(state: State) {
    let new = state.fetch("a").await.unwrap();
    assert_eq!((new.name(), new.value().len()), ("a", 0));
    let first = state.store(new.with("1")).await.unwrap().unwrap();
    assert_eq!(state.store(new.with("2")).await, Ok(None), "the version is stale");
    let second = state.store(first.with("2")).await.unwrap().unwrap();
    assert_eq!(state.fetch("a").await, Ok(second.clone()));
    state.store(state.fetch("b").await.unwrap().with("3")).await.unwrap().unwrap();
    assert_eq!(state.names().await.unwrap().into_iter().collect::<Vec<_>>(), ["a", "b"]);
    assert_eq!(state.expunge(first).await, Ok(false));
    assert_eq!(state.expunge(second.clone()).await, Ok(true));
    assert_eq!(state.expunge(second).await, Ok(false));
    assert_eq!(state.names().await.unwrap().len(), 1);
}

fn log(node: &Node, directory: &tempfile::TempDir) -> Log {
    Log::start(node, directory.path(), Network::default(), Options::default())
}

#[tokio::test]
async fn only_the_current_version_can_be_replaced() {
    let node = Node::builder().start().await.unwrap();
    check(State::new(InMemoryStorage::default())).await;
    let directory = tempfile::tempdir().unwrap();
    check(State::new(LogStorage::new(&node, &log(&node, &directory)))).await;
    node.shutdown().await;
}

#[tokio::test]
async fn log_persists_variables_and_truncates_obsolete_entries() {
    let node = Node::builder().start().await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let first = log(&node, &directory);
    let state = State::new(LogStorage::new(&node, &first));
    let mut variable = state.fetch("registry").await.unwrap();
    for number in 0..50_u8 {
        variable = state.store(variable.with(vec![number; 10_000])).await.unwrap().unwrap();
    }
    first.stop().await.unwrap();
    let second = log(&node, &directory);
    let state = State::new(LogStorage::new(&node, &second));
    assert_eq!(state.fetch("registry").await, Ok(variable));
    assert!(second.reader().beginning().await.unwrap() > 30);
    node.shutdown().await;
}

#[tokio::test]
async fn demoted_writer_is_notified_and_does_not_write() {
    let node = Node::builder().start().await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let log = log(&node, &directory);
    let (old, new) = (State::new(LogStorage::new(&node, &log)), State::new(LogStorage::new(&node, &log)));
    let variable = old.fetch("registry").await.unwrap();
    let variable = old.store(variable.with("old")).await.unwrap().unwrap();
    let taken_over = new.fetch("registry").await.unwrap();
    assert_eq!(taken_over, variable);
    assert_eq!(old.store(variable.with("too late")).await, Ok(None));
    let stored = new.store(taken_over.with("new")).await.unwrap().unwrap();
    assert_eq!(old.fetch("registry").await, Ok(stored));
    node.shutdown().await;
}
