//! Tests of `mesos log`.

use serde_json::Value;

use libprocess::Node;
use mesos_log::{Log, Network, Options, offline};
use mesos_testing::ZooKeeper;
use nix::sys::signal::Signal;

use super::call;
use crate::harness::{Daemon, Scratch, until};

#[test]
fn log_can_be_written_read_and_verified() {
    let scratch = Scratch::new();
    let path = format!("--path={}", scratch.join("log"));
    let made = call(&scratch, &["log", "initialize", &path]);
    assert_eq!((made.code, made.stderr.as_str()), (Some(0), ""), "{}", made.stdout);
    let input = format!("--input={}", scratch.file("sizes", "100B\n2KB\n\n1MB\n"));
    let output = scratch.join("times");
    let benchmark =
        ["log", "benchmark", &path, "--quorum=1", &input, "--output", &output, "--initialize=false"];
    let measured = call(&scratch, &benchmark);
    assert_eq!(measured.code, Some(0), "{}", measured.stderr);
    let times = std::fs::read_to_string(output).unwrap();
    let sizes: Vec<_> = times.lines().map(|line| line.split(' ').next().unwrap()).collect();
    assert_eq!(sizes, ["100B", "2KB", "1MB"]);

    let text = call(&scratch, &["log", "read", &path, "--from=1"]).stdout;
    assert_eq!(text, "1 append 100B\n2 append 2KB\n3 append 1MB\n");
    let entry = call(&scratch, &["log", "read", &path, "--to=0", "--json"]).stdout;
    assert_eq!(entry, "{\"position\":0,\"learned\":true,\"type\":\"nop\"}\n");
    let status = call(&scratch, &["log", "status", &path, "--json"]).stdout;
    let status: Value = serde_json::from_str(&status).unwrap();
    assert_eq!((&status["status"], &status["end"]), (&"voting".into(), &3.into()), "{status}");
    let whole = call(&scratch, &["log", "verify", &path]);
    assert_eq!((whole.code, whole.stdout.as_str()), (Some(0), "4 positions, all intact\n"));

    let segment = std::path::Path::new(&scratch.join("log")).join(format!("{:020}.segment", 1));
    let mut bytes = std::fs::read(&segment).unwrap();
    bytes[300] ^= 1;
    std::fs::write(&segment, bytes).unwrap();
    let corrupt = call(&scratch, &["log", "verify", &path]);
    assert_eq!(corrupt.code, Some(1));
    assert!(corrupt.stderr.contains("is corrupt at byte"), "{}", corrupt.stderr);
}

#[test]
fn benchmark_truncates_to_the_keep_count() {
    let scratch = Scratch::new();
    let path = format!("--path={}", scratch.join("log"));
    let input = format!("--input={}", scratch.file("sizes", "1B\n2B\n3B\n4B\n5B\n"));
    let written = call(&scratch, &["log", "benchmark", &path, "--quorum=1", &input, "--keep=2"]);
    assert_eq!(written.code, Some(0), "{}", written.stderr);
    let text = call(&scratch, &["log", "read", &path]).stdout;
    assert_eq!(text, "4 append 3B\n5 append 4B\n6 truncate to 4\n7 append 5B\n");
}

#[test]
fn missing_or_empty_directory_is_not_a_log() {
    let scratch = Scratch::new();
    let path = format!("--path={}", scratch.join("typo"));
    for command in ["read", "status", "verify"] {
        let result = call(&scratch, &["log", command, &path]);
        assert_eq!((result.code, result.stdout.as_str()), (Some(1), ""), "{command}");
        assert!(result.stderr.contains("does not exist"), "{}", result.stderr);
    }
    assert!(!std::path::Path::new(&scratch.join("typo")).exists());
    let result = call(&scratch, &["log", "verify", "--path", &scratch.join("")]);
    assert!(result.code == Some(1) && result.stderr.contains("no log found"), "{}", result.stderr);
}

#[test]
fn replicas_find_each_other_in_zookeeper() {
    let Some(zookeeper) = ZooKeeper::shared() else { return };
    let scratch = Scratch::new();
    let servers = zookeeper.url("");
    let servers = format!("--servers={}", servers.trim_start_matches("zk://"));
    let options = |path: &str| {
        let path = format!("--path={path}");
        ["--quorum=2", "--znode=/tests/replicas", "--timeout=60secs", &servers, &path].map(str::to_owned)
    };
    let paths = ["one", "two", "three"].map(|name| scratch.join(name));
    let mut replicas = paths.clone().map(|path| {
        let arguments = [vec!["log".to_owned(), "replica".to_owned()], options(&path).to_vec()].concat();
        Daemon::start(&scratch, path.rsplit('/').next().expect("a name"), &arguments)
    });
    // Empty replicas need all three to initialize; after that any two form a quorum.
    for replica in &mut replicas {
        replica.until_printed("the replica to be ready", |output| output.contains("ready").then_some(()));
    }
    let [one, two, mut three] = replicas;
    three.signal(Signal::SIGINT);
    assert!(three.wait().success());
    // Write through the third replica.
    let input = format!("--input={}", scratch.file("sizes", "100B\n2KB\n"));
    let written = options(&paths[2]);
    let mut arguments = vec!["log", "benchmark", &input];
    arguments.extend(written.iter().map(String::as_str));
    let written = call(&scratch, &arguments);
    assert_eq!(written.code, Some(0), "{}", written.stderr);
    for (path, mut replica) in paths.iter().zip([one, two]) {
        until("the third replica's entries", || {
            let status = call(&scratch, &["log", "status", "--path", path, "--json"]).stdout;
            let status: Value = serde_json::from_str(&status).ok()?; // Fails during a write.
            (status["end"] == 2 && status["missing"] == 0).then_some(())
        });
        replica.signal(Signal::SIGINT);
        assert!(replica.wait().success());
        let read = call(&scratch, &["log", "read", "--path", path, "--from=1"]);
        assert_eq!(read.stdout, "1 append 100B\n2 append 2KB\n", "{}", read.stderr);
    }
}

#[test]
fn replica_times_out_waiting_for_a_quorum() {
    let scratch = Scratch::new();
    let path = format!("--path={}", scratch.join("log"));
    let late = call(&scratch, &["log", "replica", &path, "--quorum=2", "--timeout=50ms"]);
    assert_eq!((late.code, late.stdout.as_str()), (Some(1), ""));
    assert!(late.stderr.contains("the replica did not recover within 50ms"), "{}", late.stderr);
}

#[test]
fn commands_time_out_on_an_unresponsive_disk() {
    let scratch = Scratch::new();
    let path = scratch.join("log");
    std::fs::create_dir(&path).unwrap();
    nix::unistd::mkfifo(format!("{path}/{:020}.segment", 1).as_str(), nix::sys::stat::Mode::S_IRWXU).unwrap();
    for command in ["initialize", "read"] {
        let late = call(&scratch, &["log", command, "--path", &path, "--timeout=50ms"]);
        assert_eq!(late.code, Some(1));
        assert!(late.stderr.contains("after 50ms"), "{}", late.stderr);
    }
}

#[test]
fn more_replicas_than_the_quorum_allows_are_reported() {
    let scratch = Scratch::new();
    let path = format!("--path={}", scratch.join("log"));
    for others in [2, 3] {
        let replicas: Vec<_> = (1..=others).map(|port| format!("log-replica(1)@127.0.0.1:{port}")).collect();
        let replicas = format!("--replicas={}", replicas.join(","));
        let result =
            call(&scratch, &["log", "replica", &path, "--quorum=2", "--timeout=50ms", &replicas]).stderr;
        assert_eq!(result.contains("too many for a quorum of 2"), others == 3, "{result}");
    }
}

#[test]
fn standby_master_exits_when_its_replica_fails() {
    let scratch = Scratch::new();
    offline::initialize(scratch.join("master/replicated_log")).unwrap();
    scratch.file("master/replicated_log/identity", "/other/log_replicas");
    let directory = format!("--work_dir={}", scratch.join("master"));
    let arguments =
        ["master", "--ip=127.0.0.1", "--port=0", "--zk=zk://127.0.0.1:1/mesos", "--quorum=2", &directory];
    let mut master = Daemon::start(&scratch, "candidate", &arguments.map(str::to_owned));
    assert_eq!(master.wait().code(), Some(1));
    let result = master.log();
    assert!(
        result.contains("registry storage failed") && result.contains("not to '/mesos/log_replicas'"),
        "{result}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn follower_prints_missed_and_new_entries_across_truncations() {
    let scratch = Scratch::new();
    let (network, mut replicas) = (Network::default(), Vec::new());
    for name in ["one", "two"] {
        offline::initialize(scratch.join(name)).unwrap();
        let node = Node::builder().start().await.unwrap();
        let options = Options { quorum: 2, ..Options::default() };
        replicas.push((Log::start(&node, scratch.join(name), network.clone(), options), node));
    }
    network.set(replicas.iter().map(|(log, _)| log.upid().clone()));
    let writer = replicas[0].0.writer();
    while writer.start().await.unwrap().is_none() {}
    // Each entry's length equals its position.
    let append = async |positions: &[u64]| {
        for &position in positions {
            assert_eq!(writer.append(vec![0; position as usize]).await, Ok(Some(position)));
        }
    };
    append(&[1, 2, 3, 4]).await;
    assert_eq!(writer.truncate(3).await, Ok(Some(5)));
    append(&[6, 7]).await;

    let path = scratch.join("three");
    assert_eq!(call(&scratch, &["log", "initialize", "--path", &path, "--timeout=10mins"]).code, Some(0));
    let others = format!("--replicas={},{}", replicas[0].0.upid(), replicas[1].0.upid());
    let arguments = ["log", "replica", "--follow", "--quorum=2", "--path", &path, &others];
    let mut follower = Daemon::start(&scratch, "follower", &arguments.map(str::to_owned));
    follower.until_printed("the replica to be ready", |output| output.contains("ready").then_some(()));
    let pid = follower.log().lines().find_map(|line| line.split_once("replica ")?.1.parse().ok()).unwrap();
    network.set(network.members().into_iter().chain([pid]));
    follower.until_printed("the missed entries", |output| output.contains("6B\n").then_some(()));
    assert_eq!(writer.truncate(7).await, Ok(Some(8)));
    append(&[9, 10]).await;
    follower.until_printed("the new entries", |output| output.contains("9B\n").then_some(()));
    let entries = [3, 4, 6, 7, 9].map(|position| format!("{position} append {position}B\n")).concat();
    assert_eq!(follower.output(), format!("ready\n1 to 2 truncated\n{entries}"));
    for (_, node) in replicas {
        node.shutdown().await;
    }
}
