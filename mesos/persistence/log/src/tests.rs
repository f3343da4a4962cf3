use std::path::Path;
use std::time::Duration;

use libprocess::{Clock, Context, Node, Process, Promise, Time, Upid};
use mesos_api::internal::log as proto;

use crate::{Log, Network, Options, Writer, offline};

async fn node() -> Node {
    Node::builder().simplex().start().await.unwrap()
}

/// Starts a group of replicas, each on its own node and in its own subdirectory of `root`.
async fn group(root: &Path, size: usize, auto_initialize: bool) -> Vec<(Node, Log)> {
    let mut group = Vec::new();
    let networks: Vec<Network> = (0..size).map(|_| Network::default()).collect();
    for (number, network) in networks.iter().enumerate() {
        let node = node().await;
        let options = Options { quorum: size / 2 + 1, auto_initialize, ..Options::default() };
        let log = Log::start(&node, root.join(number.to_string()), network.clone(), options);
        group.push((node, log));
    }
    for network in networks {
        network.set(group.iter().map(|(_, log)| log.upid().clone()));
    }
    group
}

/// Retries the election until enough replicas are voting for the writer to win. Returns the last position.
async fn elect(writer: &Writer) -> u64 {
    loop {
        if let Some(last) = writer.start().await.unwrap() {
            return last;
        }
    }
}

#[tokio::test]
async fn entries_of_one_replica_survive_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let node = node().await;
    let start = || Log::start(&node, directory.path(), Network::default(), Options::default());
    let log = start();
    let writer = log.writer();
    assert_eq!(writer.start().await, Ok(Some(0)));
    for position in 1..=20 {
        assert_eq!(writer.append(format!("entry {position}")).await, Ok(Some(position)));
    }
    assert_eq!(writer.truncate(11).await, Ok(Some(21)));
    log.stop().await.unwrap();
    let log = start();
    let reader = log.reader();
    assert_eq!((reader.beginning().await, reader.ending().await), (Ok(11), Ok(21)));
    let entries = reader.read(11, 21).await.unwrap();
    assert_eq!(entries.len(), 10);
    assert_eq!(entries[9].data, "entry 20");
    assert!(reader.read(10, 12).await.unwrap_err().to_string().contains("has positions 11 to 21"));
    assert_eq!(log.writer().start().await, Ok(Some(21)));
    node.shutdown().await;
}

/// Covers all write paths: inline for small entries on a fast disk, on a thread for others, and without a
/// copy for large ones.
#[tokio::test]
async fn entries_of_all_sizes_keep_their_order_and_survive_a_restart() {
    let directory = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).unwrap();
    let node = node().await;
    let start = || Log::start(&node, directory.path(), Network::default(), Options::default());
    let log = start();
    let writer = log.writer();
    elect(&writer).await;
    let sizes = [0, 1, 100, 300_000, 100, 100, 20_000, 300_000, 300_000, 5];
    let written: Vec<_> = sizes.into_iter().zip(1..).map(|(size, byte)| vec![byte; size]).collect();
    let appends: Vec<_> = written.iter().map(|data| writer.append(data.clone())).collect();
    for (append, position) in appends.into_iter().zip(1..) {
        assert_eq!(append.await, Ok(Some(position)));
    }
    let has_all = async |log: &Log| {
        let entries = log.reader().read(1, written.len() as u64).await.unwrap();
        entries.iter().map(|entry| &entry.data).eq(&written)
    };
    assert!(has_all(&log).await);
    log.stop().await.unwrap();
    assert!(has_all(&start()).await);
    node.shutdown().await;
}

#[tokio::test]
async fn oversized_entry_is_rejected_and_writer_remains_usable() {
    let directory = tempfile::tempdir().unwrap();
    let node = node().await;
    let log = Log::start(&node, directory.path(), Network::default(), Options::default());
    let writer = log.writer();
    elect(&writer).await;
    let error = writer.append(vec![0; (1 << 30) + 1]).await.unwrap_err().to_string();
    assert!(error.contains("entry of 1073741825 bytes"), "{error}");
    assert_eq!(writer.append("next").await, Ok(Some(1)));
    node.shutdown().await;
}

#[tokio::test]
async fn directory_is_locked_by_one_replica() {
    let directory = tempfile::tempdir().unwrap();
    let node = node().await;
    let start = || Log::start(&node, directory.path(), Network::default(), Options::default());
    let first = start();
    first.recovered().await.unwrap();
    let second = start();
    for reason in [second.recovered().await.unwrap_err(), second.writer().start().await.unwrap_err()] {
        assert!(reason.to_string().contains("is in use"), "{reason}");
    }
    node.shutdown().await;
}

#[tokio::test]
async fn store_of_another_log_is_rejected_until_its_identity_is_removed() {
    let directory = tempfile::tempdir().unwrap();
    let node = node().await;
    let run = async |identity: &str| {
        let options = Options { identity: Some(identity.to_owned()), ..Options::default() };
        let log = Log::start(&node, directory.path(), Network::default(), options);
        let recovered = log.recovered().await;
        log.stop().await.unwrap();
        recovered
    };
    run("/one").await.unwrap();
    let refused = run("/other").await.unwrap_err().to_string();
    assert!(refused.contains("'/one', not to '/other'") && refused.contains("'identity'"), "{refused}");
    run("/one").await.unwrap();
    std::fs::remove_file(directory.path().join("identity")).unwrap();
    run("/other").await.unwrap();
    node.shutdown().await;
}

#[tokio::test]
async fn smaller_quorum_is_rejected_until_quorum_file_is_removed() {
    let directory = tempfile::tempdir().unwrap();
    crate::offline::initialize(directory.path()).unwrap();
    let node = node().await;
    let run = async |quorum| {
        let log =
            Log::start(&node, directory.path(), Network::default(), Options { quorum, ..Options::default() });
        let recovered = log.recovered().await;
        log.stop().await.unwrap();
        recovered
    };
    run(2).await.unwrap();
    let refused = run(1).await.unwrap_err().to_string();
    assert!(refused.contains("quorum from 2 to 1"), "{refused}");
    std::fs::remove_file(directory.path().join("quorum")).unwrap();
    run(1).await.unwrap();
    node.shutdown().await;
}

#[tokio::test]
async fn lost_tail_is_detected() {
    let directory = tempfile::tempdir().unwrap();
    let node = node().await;
    let log = Log::start(&node, directory.path(), Network::default(), Options::default());
    let writer = log.writer();
    elect(&writer).await;
    writer.append("the last").await.unwrap();
    log.stop().await.unwrap();
    let segment = directory.path().join(crate::storage::Storage::first_name());
    let whole = std::fs::read(&segment).unwrap();
    let last = whole.windows(8).position(|bytes| bytes == b"the last").unwrap();
    for corrupt in [whole[..last].to_vec(), [&whole[..last], &[0; 500]].concat(), vec![7; 500], Vec::new()] {
        std::fs::write(&segment, corrupt).unwrap();
        let error = crate::offline::summarize(directory.path()).unwrap_err().to_string();
        assert!(error.contains("is corrupt at byte"), "{error}");
    }
    node.shutdown().await;
}

#[tokio::test]
async fn second_writer_takes_over_from_the_first() {
    let root = tempfile::tempdir().unwrap();
    let group = group(root.path(), 3, true).await;
    let (first, second) = (group[0].1.writer(), group[1].1.writer());
    assert_eq!(elect(&first).await, 0);
    assert_eq!(first.append("one").await, Ok(Some(1)));
    assert_eq!(elect(&second).await, 1);
    assert_eq!(second.append("two").await, Ok(Some(2)));
    assert_eq!(first.append("late").await, Ok(None));
    assert_eq!(first.append("later").await, Ok(None));
    let entries = group[1].1.reader().read(1, 2).await.unwrap();
    assert_eq!(entries.iter().map(|entry| entry.data.clone()).collect::<Vec<_>>(), ["one", "two"]);
}

#[tokio::test]
async fn two_of_three_replicas_continue_and_third_recovers_from_disk_loss() {
    let root = tempfile::tempdir().unwrap();
    let mut group = group(root.path(), 3, true).await;
    let writer = group[0].1.writer();
    for (_, log) in &group {
        log.recovered().await.unwrap();
    }
    elect(&writer).await;
    writer.append("one").await.unwrap().unwrap();
    let (lost, log) = group.remove(2);
    let address = lost.address();
    log.stop().await.unwrap();
    lost.shutdown().await;
    std::fs::remove_dir_all(root.path().join("2")).unwrap();
    for _ in 0..50 {
        writer.append("more").await.unwrap().unwrap();
    }
    let node = Node::builder().simplex().bind(address).start().await.unwrap();
    let network = Network::default();
    network.set(group.iter().map(|(_, log)| log.upid().clone()));
    let options = Options { quorum: 2, ..Options::default() };
    let log = Log::start(&node, root.path().join("2"), network, options);
    log.recovered().await.unwrap();
    let entries = log.reader().read(1, 51).await.unwrap();
    assert_eq!((entries.len(), &entries[0].data[..]), (51, &b"one"[..]));
}

#[tokio::test]
async fn follower_catches_up_without_demoting_the_writer() {
    let root = tempfile::tempdir().unwrap();
    let group = group(root.path(), 3, true).await;
    let writer = group[0].1.writer();
    for (_, log) in &group {
        log.recovered().await.unwrap();
    }
    elect(&writer).await;
    let follower = group[1].1.reader();
    let nothing = follower.catchup().await.unwrap_err().to_string();
    assert!(nothing.contains("at most one position"), "{nothing}");
    for position in 1..=100 {
        let caught_up = follower.catchup();
        assert_eq!(writer.append("entry").await, Ok(Some(position)));
        if let Ok(end) = caught_up.await {
            follower.read(0, end).await.unwrap();
        }
    }
    assert_eq!(follower.catchup().await, Ok(99));
    assert_eq!(writer.truncate(60).await, Ok(Some(101)));
    assert_eq!(writer.append("last").await, Ok(Some(102)));
    assert_eq!(follower.catchup().await, Ok(101));
    assert_eq!(follower.beginning().await, Ok(60));
    assert_eq!(follower.read(60, 101).await.unwrap().len(), 41);
}

#[tokio::test]
async fn replicas_without_auto_initialize_wait_for_initialization() {
    let root = tempfile::tempdir().unwrap();
    let waiting = group(root.path(), 3, false).await;
    let recovered = waiting[0].1.recovered();
    // No replica recovers without explicit initialization.
    for (_, log) in &waiting {
        assert!(log.recovered().is_pending());
    }
    assert!(recovered.is_pending());
    let refused = waiting[0].1.reader().catchup().await.unwrap_err().to_string();
    assert!(refused.contains("is not voting"), "{refused}");
    for (node, log) in waiting {
        log.stop().await.unwrap();
        node.shutdown().await;
    }
    for number in ["0", "1", "2"] {
        assert!(offline::initialize(root.path().join(number)).unwrap());
        assert!(!offline::initialize(root.path().join(number)).unwrap());
    }
    let group = group(root.path(), 3, false).await;
    assert_eq!(elect(&group[0].1.writer()).await, 0);
    assert_eq!(offline::summarize(root.path().join("0")).unwrap().end, 0);
}

/// A non-member that requests a promise for the highest possible proposal, and then the replica's status.
struct NonMember {
    replica: Upid,
    responded: Option<Promise<()>>,
}

impl Process for NonMember {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|non_member: &mut Self, _cx, _from, _message: proto::RecoverResponse| {
            non_member.responded.take().into_iter().for_each(|responded| responded.set(()));
        });
        cx.send(&self.replica, &proto::PromiseRequest { proposal: u64::MAX, position: None });
        cx.send(&self.replica, &proto::RecoverRequest {});
    }
}

#[tokio::test]
async fn non_member_cannot_modify_the_log() {
    let directory = tempfile::tempdir().unwrap();
    let own = Node::builder().simplex().clock(Clock::paused(Time::EPOCH)).start().await.unwrap();
    let log = Log::start(&own, directory.path(), Network::default(), Options::default());
    log.recovered().await.unwrap();
    let other = node().await;
    let (responded, response) = Promise::pair();
    other.spawn(NonMember { replica: log.upid().clone(), responded: Some(responded) });
    response.await.unwrap();
    own.clock().advance(Duration::from_secs(10)).await;
    own.clock().settle().await;
    assert_eq!(log.writer().start().await, Ok(Some(0)));
    own.shutdown().await;
    other.shutdown().await;
}
