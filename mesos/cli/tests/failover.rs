//! Tests of leader election and failover with several masters.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::Node;
use mesos_api::json;
use mesos_api::v1::scheduler::event::Subscribed;
use mesos_api::v1::{Filters, Offer, TaskState, TaskStatus};
use mesos_master::Master;
use mesos_scheduler::{Config, Driver, Scheduler};
use mesos_testing::{ZooKeeper, free_port};
use nix::sys::signal::Signal;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::Value;
use tokio::sync::mpsc;

use crate::harness::{
    Daemon, Response, Scratch, TIMEOUT, command_task, finish, framework_info, get, get_json, interpreter,
    mesos, python, request, transcript, until,
};

/// Three masters and some agents that discover each other through ZooKeeper.
struct Masters {
    /// The masters, then the agents.
    daemons: Vec<Daemon>,
    /// The command line of each daemon.
    arguments: Vec<Vec<String>>,
    agents: usize,
    addresses: Vec<String>,
    /// The ZooKeeper URL used for leader election.
    url: String,
    scratch: Scratch,
    _zookeeper: Arc<ZooKeeper>,
}

impl Masters {
    /// Starts with one agent and a session timeout long enough for a busy machine.
    fn start(path: &str) -> Option<Self> {
        Self::start_with(path, 1, "6secs")
    }

    fn start_with(path: &str, agents: usize, session_timeout: &str) -> Option<Self> {
        let zookeeper = ZooKeeper::shared()?;
        let scratch = Scratch::new();
        let url = zookeeper.url(path);
        let secret = scratch.file("zk", &url.replace("zk://", "zk://ops:secret@"));
        let addresses: Vec<_> = (0..3).map(|_| format!("127.0.0.1:{}", free_port())).collect();
        let timeout = format!("--zk_session_timeout={session_timeout}");
        let mut arguments = Vec::new();
        for (number, address) in addresses.iter().enumerate() {
            let (_, port) = address.split_once(':').expect("an address with a port");
            arguments.push(vec![
                "master".to_owned(),
                "--ip=127.0.0.1".to_owned(),
                format!("--port={port}"),
                format!("--zk=file://{secret}"),
                timeout.clone(),
                "--quorum=2".to_owned(),
                format!("--work_dir={}", scratch.join(&format!("master-{number}"))),
            ]);
        }
        for number in 0..agents {
            arguments.push(vec![
                "agent".to_owned(),
                "--ip=127.0.0.1".to_owned(),
                format!("--port={}", free_port()),
                format!("--master={url}"),
                timeout.clone(),
                "--registration_backoff_factor=10ms".to_owned(),
                "--resources=cpus:2;mem:2048;disk:2048;ports:[31000-32000]".to_owned(),
                format!("--work_dir={}", scratch.join(&format!("agent-{number}"))),
                format!("--runtime_dir={}", scratch.join(&format!("runtime-{number}"))),
            ]);
        }
        let daemons = arguments.iter().enumerate();
        let daemons = daemons.map(|(number, arguments)| Daemon::start(&scratch, &log(number), arguments));
        let daemons = daemons.collect();
        let masters = Self { daemons, arguments, agents, addresses, url, scratch, _zookeeper: zookeeper };
        masters.until_leader();
        // Two replicas are enough to lead, but the third must have joined before one of them can fail.
        for address in &masters.addresses {
            until("a master to listen", || std::net::TcpStream::connect(address).ok());
            let is_recovered = || get_json(address, "/metrics/snapshot")["registrar/log/recovered"] == 1.0;
            until("a replica to vote", || is_recovered().then_some(()));
        }
        Some(masters)
    }

    /// Waits for a leader with all agents registered and returns its index.
    fn until_leader(&self) -> usize {
        let agents = self.agents as f64;
        until("a leader with all agents registered", || {
            self.leader(|response| response.json()["activated_slaves"] == agents)
        })
    }

    /// Returns the index of the leader, if its state satisfies `fits`.
    fn leader(&self, fits: impl Fn(&Response) -> bool) -> Option<usize> {
        let leads = |address: &String| {
            std::net::TcpStream::connect(address).ok()?;
            let response = get(address, "/master/state");
            (response.status == 200 && fits(&response)).then_some(())
        };
        self.addresses.iter().position(|address| leads(address).is_some())
    }

    /// Restarts the daemons that have exited.
    fn restart_exited(&mut self) {
        for (number, daemon) in self.daemons.iter_mut().enumerate() {
            if !daemon.is_running() {
                *daemon = Daemon::start(&self.scratch, &log(number), &self.arguments[number]);
            }
        }
    }
}

/// Returns the name of a daemon's log.
fn log(number: usize) -> String {
    format!("daemon-{number}")
}

/// A scheduler that runs one task until a file appears, and forwards its events.
struct WaitingScheduler {
    command: String,
    launched: bool,
    events: mpsc::UnboundedSender<Event>,
}

#[derive(Debug)]
enum Event {
    Subscribed(String),
    Update(Box<TaskStatus>),
}

impl Scheduler for WaitingScheduler {
    fn subscribed(&mut self, _driver: &Driver, subscribed: Subscribed) {
        let _ = self.events.send(Event::Subscribed(subscribed.framework_id.value));
    }

    fn offers(&mut self, driver: &Driver, offers: Vec<Offer>) {
        for offer in offers {
            if std::mem::replace(&mut self.launched, true) {
                driver.decline([offer.id], Some(Filters { refuse_seconds: Some(1000.0) }));
                continue;
            }
            let agent = serde_json::json!({ "agent_id": { "value": offer.agent_id.value } });
            let task = command_task("waiting", &agent, &self.command).to_string();
            driver.launch([offer.id], vec![json::from_str(&task).expect("a task")]);
        }
    }

    fn update(&mut self, _driver: &Driver, status: TaskStatus) {
        let _ = self.events.send(Event::Update(Box::new(status)));
    }
}

async fn next_event(received: &mut mpsc::UnboundedReceiver<Event>) -> Event {
    tokio::time::timeout(TIMEOUT, received.recv())
        .await
        .expect("timed out waiting for an event")
        .expect("the framework stopped early")
}

#[test]
fn task_survives_leader_failover_and_reports_its_terminal_state_once() {
    let Some(mut masters) = Masters::start("/failover/task") else { return };
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let node = Node::builder().start().await.expect("failed to start a node on loopback");
        let mut info = framework_info("waiting");
        info["checkpoint"] = true.into();
        let info = json::from_str(&info.to_string()).expect("a framework");
        let go = masters.scratch.join("go");
        let command = format!("while [ ! -e {go} ]; do sleep 0.05; done");
        let (sender, mut received) = mpsc::unbounded_channel();
        let running = mesos_scheduler::start(
            &node,
            Config::new(&masters.url, info),
            WaitingScheduler { command, launched: false, events: sender },
        );
        let Event::Subscribed(id) = next_event(&mut received).await else {
            panic!("expected SUBSCRIBED first")
        };
        let mut states = Vec::new();
        while states.last() != Some(&TaskState::TaskRunning) {
            let Event::Update(status) = next_event(&mut received).await else {
                panic!("unexpected second subscription")
            };
            states.push(status.state());
        }
        let first = masters.until_leader();
        masters.daemons[first].kill();
        loop {
            match next_event(&mut received).await {
                Event::Subscribed(again) => break assert_eq!(again, id),
                // The agent may resend an update that was still unacknowledged when the master died.
                Event::Update(status) => assert_eq!(status.state(), TaskState::TaskRunning),
            }
        }
        assert_ne!(masters.until_leader(), first);
        masters.scratch.file("go", "");
        let mut terminal_updates = 0;
        while terminal_updates == 0 {
            if let Event::Update(status) = next_event(&mut received).await
                && status.state() != TaskState::TaskRunning
            {
                assert_eq!(status.state(), TaskState::TaskFinished, "{status:?}");
                terminal_updates += 1;
            }
        }
        running.driver().teardown();
        running.wait().await.expect("the framework failed to stop");
        if let Ok(Event::Update(status)) = received.try_recv() {
            panic!("unexpected update after the terminal one: {status:?}");
        }
        node.shutdown().await;
    });
}

#[test]
fn quotas_survive_leader_failover() {
    let Some(mut masters) = Masters::start("/failover/quotas") else { return };
    let quota = |masters: &Masters, arguments: &[&str]| {
        let done =
            finish(mesos(&masters.scratch).arg("quota").args(arguments).args(["--master", &masters.url]));
        assert_eq!(done.code, Some(0), "{}", done.stderr);
        done.stdout
    };
    let limits = ["set", "web", "--guarantee", "cpus:1;mem:64", "--limit", "cpus:2"];
    let before = quota(&masters, &limits);
    assert!(before.contains("cpus:1;mem:64"), "{before}");
    let leader = masters.until_leader();
    masters.daemons[leader].kill();
    assert_ne!(masters.until_leader(), leader);
    assert_eq!(quota(&masters, &["list"]), before);
}

#[test]
fn standby_masters_redirect_to_the_leader() {
    let Some(masters) = Masters::start("/failover/redirect") else { return };
    let leader = masters.until_leader();
    let address = &masters.addresses[leader];
    let other = &masters.addresses[(leader + 1) % 3];
    let location = |method: &str, path: &str| {
        let response = request(other, method, path, &[("Content-Type", "application/json")], b"{}");
        assert_eq!(response.status, 307, "{path}");
        response.header("location").expect("a location").to_owned()
    };
    let port = address.rsplit(':').next().expect("a port");
    for (method, path, rest) in [
        ("GET", "/master/tasks?limit=1", "/master/tasks?limit=1"),
        ("GET", "/redirect", ""),
        ("POST", "/api/v1", "/master/api/v1"),
        ("POST", "/master/api/v1/scheduler", "/master/api/v1/scheduler"),
    ] {
        let location = location(method, path);
        assert!(location.starts_with("//") && location.ends_with(&format!(":{port}{rest}")), "{location}");
    }
    for path in ["/health", "/version", "/flags", "/metrics/snapshot"] {
        assert_eq!(get(other, path).status, 200, "{path}");
    }
    let elected = |address: &str| get_json(address, "/metrics/snapshot")["master/elected"].clone();
    assert_eq!((elected(address), elected(other)), (1.0.into(), 0.0.into()));
    let flags = get_json(other, "/flags").to_string();
    assert!(flags.contains("zk://ops:***@") && !flags.contains("secret"), "{flags}");
    for daemon in &masters.daemons {
        assert!(!daemon.log().contains("secret"), "{}", daemon.log());
    }
    let command = ["agents", "--master", &masters.url, "--json"];
    let listed = finish(mesos(&masters.scratch).args(command));
    let agents: Value = serde_json::from_str(&listed.stdout).unwrap_or_else(|_| panic!("{listed:?}"));
    assert_eq!(agents["get_agents"]["agents"].as_array().map(Vec::len), Some(1));
}

#[test]
fn master_without_a_leader_returns_503() {
    let (scratch, port) = (Scratch::new(), free_port());
    let listen = format!("--port={port}");
    let arguments =
        ["master", "--ip=127.0.0.1", &listen, "--zk=zk://127.0.0.1:1/mesos", "--registry=in_memory"];
    let master = Daemon::start(&scratch, "master", &arguments.map(str::to_owned));
    until("the master to start", || master.log().contains("mesos master at").then_some(()));
    for (method, path) in [("GET", "/state"), ("GET", "/redirect"), ("POST", "/api/v1/scheduler")] {
        let response = request(&format!("127.0.0.1:{port}"), method, path, &[], b"");
        assert_eq!((response.status, response.text().as_str()), (503, "No leader elected"), "{path}");
    }
}

/// Frameworks retry immediately when their stream closes, and pymesos gives up permanently on a 404.
#[tokio::test(flavor = "multi_thread")]
async fn master_that_is_starting_or_stopping_is_unavailable() {
    let node = Master::prepare(Node::builder()).start().await.expect("failed to start a node on loopback");
    let status = |path| request(&node.address().to_string(), "POST", path, &[], b"").status;
    assert_eq!(status("/api/v1/scheduler"), 503);
    let master = Master::start(&node, mesos_master::Flags::default()).expect("a master");
    assert_eq!(status("/nothing"), 404);
    master.stop().await;
    assert_eq!(["/api/v1/scheduler", "/master/api/v1/scheduler"].map(status), [503, 503]);
    node.shutdown().await;
}

#[test]
fn leader_suspended_past_its_session_exits_on_resume() {
    let Some(mut masters) = Masters::start("/failover/asleep") else { return };
    let first = masters.until_leader();
    masters.daemons[first].signal(Signal::SIGSTOP);
    // A suspended master accepts connections but never responds.
    let asleep = std::mem::take(&mut masters.addresses[first]);
    let second = masters.until_leader();
    assert_ne!(first, second);
    masters.daemons[first].signal(Signal::SIGCONT);
    assert_eq!(masters.daemons[first].wait().code(), Some(1), "the master at {asleep}");
    let log = masters.daemons[first].log();
    assert!(log.contains("the master stopped with a fatal error: lost leadership"), "{log}");
}

#[test]
fn pymesos_framework_finds_the_leader_in_zookeeper() {
    let Some(interpreter) = interpreter() else { return };
    let Some(masters) = Masters::start("/failover/pymesos") else { return };
    let seen = transcript(&masters.scratch, &interpreter, "pymesos_leader.py", &[&masters.url]);
    assert_eq!(seen, serde_json::json!({ "states": ["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"] }));
}

/// Limit on the time without a leader after the leader is killed, with two-second sessions.
const GAP_MAX: Duration = Duration::from_secs(3);

/// Reads a number from an environment variable.
fn env_number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|number| number.parse().expect(variable))
}

#[test]
fn command_waits_for_the_successor_of_a_killed_leader() {
    let Some(mut masters) = Masters::start_with("/failover/command", 0, "6secs") else { return };
    let leader = masters.until_leader();
    masters.daemons[leader].kill();
    let listed =
        finish(mesos(&masters.scratch).args(["agents", "--master", &masters.url, "--timeout", "50secs"]));
    assert_eq!(listed.code, Some(0), "{listed:?}");
}

/// `.ci/kill-leaders` runs this with more kills and checks the failover time.
#[test]
fn tasks_finish_exactly_once_while_leaders_are_killed() {
    let kills = env_number("MESOS_TEST_LEADERS_KILLED");
    let mut gaps = Vec::new();
    tasks_finish_exactly_once("/failover/killed", kills.unwrap_or(3), |masters, leader, _draws| {
        masters.daemons[leader].kill();
        let killed = Instant::now();
        until("another leader", || masters.leader(|_| true));
        gaps.push(killed.elapsed());
    });
    let longest = gaps.iter().max().copied().unwrap_or_default();
    println!("{} leaders killed; the longest time without a leader was {longest:?}", gaps.len());
    // Concurrent tests slow this one down, so check the time only in a dedicated run, which sets the kill
    // count.
    assert!(kills.is_none() || longest < GAP_MAX, "{gaps:?}");
}

#[test]
#[ignore = "takes minutes: .ci/kill-leaders --stop"]
fn tasks_finish_exactly_once_while_leaders_are_stopped() {
    let stops = env_number("MESOS_TEST_LEADERS_KILLED").unwrap_or(50);
    tasks_finish_exactly_once("/failover/stopped", stops, |masters, leader, rng| {
        // The leader resumes before its session expires, around the expiry, or after another master is
        // elected.
        let pause = Duration::from_millis(rng.random_range(0..4000));
        masters.daemons[leader].signal(Signal::SIGSTOP);
        std::thread::sleep(pause);
        masters.daemons[leader].signal(Signal::SIGCONT);
        // Give a deposed leader time to exit, or a request to it would get no response.
        std::thread::sleep(GAP_MAX);
        println!("stopped for {pause:?}; still running: {}", masters.daemons[leader].is_running());
    });
}

#[test]
#[ignore = "takes minutes: .ci/kill-leaders --others"]
fn tasks_finish_exactly_once_while_leaders_are_spared() {
    let faults = env_number("MESOS_TEST_LEADERS_KILLED").unwrap_or(50);
    tasks_finish_exactly_once("/failover/spared", faults, |masters, leader, rng| {
        // An agent or a standby master.
        let count = masters.daemons.len();
        let victim = &mut masters.daemons[(leader + rng.random_range(1..count)) % count];
        if rng.random_ratio(2, 3) {
            return victim.kill();
        }
        victim.signal(Signal::SIGSTOP);
        std::thread::sleep(Duration::from_millis(rng.random_range(0..4000)));
        victim.signal(Signal::SIGCONT);
    });
}

/// Runs tasks while injecting `fault` `rounds` times, at points determined by a seed.
fn tasks_finish_exactly_once(
    path: &str,
    rounds: u64,
    mut fault: impl FnMut(&mut Masters, usize, &mut Xoshiro256PlusPlus),
) {
    let Some(interpreter) = interpreter() else { return };
    let Some(mut masters) = Masters::start_with(path, 3, "2secs") else { return };
    let seed = env_number("MESOS_TEST_SEED").unwrap_or(0);
    println!("MESOS_TEST_SEED={seed}");
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let scratch = Scratch::new();
    let directory = scratch.path().display().to_string();
    let script = python(&scratch, &interpreter, "pymesos_busy.py", &[&masters.url, &directory]);
    let mut framework = Daemon::spawn(&scratch, "pymesos_busy", script);
    let ran = || std::fs::read_to_string(scratch.path().join("ran")).unwrap_or_default();
    for round in 0..rounds {
        // Usually inject the fault while tasks are running. Otherwise inject it while the agents and the
        // framework reconnect and the previous victim catches up.
        let wait_max = if round == 0 || rng.random_ratio(2, 3) {
            masters.until_leader();
            let before = ran().len();
            until("tasks to run", || (ran().len() > before).then_some(()));
            1000
        } else {
            100
        };
        std::thread::sleep(Duration::from_millis(rng.random_range(0..wait_max)));
        let leader = until("a leader", || masters.leader(|_| true));
        fault(&mut masters, leader, &mut rng);
        masters.restart_exited();
    }
    masters.until_leader();
    scratch.file("enough", "");
    framework.wait();
    let output = framework.output();
    let summary: Value = serde_json::from_str(output.lines().last().unwrap_or_default())
        .unwrap_or_else(|_| panic!("{output}\n{}", framework.log()));
    let jobs = summary["jobs"].as_u64().expect("a number of jobs");
    assert_eq!(summary["odd"], serde_json::json!({}), "jobs that did not finish exactly once");
    let mut times: BTreeMap<u64, usize> = (0..jobs).map(|job| (job, 0)).collect();
    for job in ran().lines() {
        *times.entry(job.parse().expect("the number of a job")).or_default() += 1;
    }
    times.retain(|_, times| *times != 1);
    assert!(times.is_empty(), "jobs that did not run exactly once, with their run counts: {times:?}");
    println!("{jobs} tasks finished");
}

#[test]
fn master_with_the_log_of_another_cluster_exits_before_joining() {
    let Some(mut masters) = Masters::start_with("/foreign", 0, "6secs") else { return };
    let files =
        [0, 1, 2].map(|number| masters.scratch.join(&format!("master-{number}/replicated_log/cluster_id")));
    let ids =
        files.each_ref().map(|file| until("the id of the cluster", || std::fs::read_to_string(file).ok()));
    assert!(ids[0] == ids[1] && ids[1] == ids[2], "{ids:?}");
    let other = (masters.until_leader() + 1) % 3;
    masters.daemons[other].kill();
    std::fs::write(&files[other], "elsewhere").unwrap();
    masters.restart_exited();
    assert_eq!(masters.daemons[other].wait().code(), Some(1));
    let log = masters.daemons[other].log();
    assert!(log.contains(&format!("cluster elsewhere, but --zk points to cluster {}", ids[0])), "{log}");
}
