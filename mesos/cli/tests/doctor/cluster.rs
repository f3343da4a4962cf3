//! The findings about real masters and agents.

use std::collections::BTreeSet;
use std::net::TcpStream;
use std::process::Command;

use mesos_testing::{Lan, SmallDisk, free_port};
use serde_json::Value;

use super::sandbox::Sandbox;
use crate::harness::{Daemon, finish, get, get_json, mesos, until};

/// A daemon with enough open files, and a disk of its own.
pub(super) struct Node {
    pub(super) daemon: Daemon,
    pub(super) address: String,
}

/// Mounts the disk for the work directories. Its size is only a limit, and takes no memory.
pub(super) fn disk(sandbox: &Sandbox, megabytes: u32) -> SmallDisk {
    SmallDisk::mount(&sandbox.scratch.path().join("disk"), megabytes).expect("a tmpfs")
}

/// Sets the soft open file limit of a running daemon.
pub(crate) fn limit_open_files(daemon: &Daemon, limit: u32) {
    let arguments = [format!("--pid={}", daemon.pid()), format!("--nofile={limit}:8192")];
    let finished = finish(Command::new("prlimit").args(arguments));
    assert_eq!(finished.code, Some(0), "{finished:?}");
}

impl Node {
    /// Starts `mesos` with `words`, and waits until it responds.
    pub(super) fn start(sandbox: &Sandbox, address: &str, words: &str) -> Self {
        let (ip, port) = address.split_once(':').unwrap();
        let mut arguments: Vec<String> = words.split(' ').map(str::to_owned).collect();
        let work_dir = sandbox.scratch.join(&format!("disk/{ip}-{port}"));
        arguments.extend([format!("--ip={ip}"), format!("--port={port}"), format!("--work_dir={work_dir}")]);
        arguments.push("--no-hostname_lookup".to_owned());
        let daemon = Daemon::start(&sandbox.scratch, &format!("{ip}-{port}"), &arguments);
        limit_open_files(&daemon, 8192);
        let node = Self { daemon, address: address.to_owned() };
        node.until_metric("process/work_dir_total_bytes", |_| true);
        node
    }

    fn master(sandbox: &Sandbox, address: &str, words: &str) -> Self {
        let master = Self::start(sandbox, address, words);
        until("the master to lead", || (get(address, "/weights").status == 200).then_some(()));
        master
    }

    fn agent(sandbox: &Sandbox, master: &str) -> Self {
        let runtime = sandbox.scratch.join("runtime");
        let flags = "--launcher=posix --isolation=posix --registration_backoff_factor=10ms \
                     --resources=cpus:1;mem:64;disk:64";
        Self::start(sandbox, &loopback(), &format!("agent --master={master} --runtime_dir={runtime} {flags}"))
    }

    #[track_caller]
    pub(super) fn until_metric(&self, name: &str, fits: impl Fn(f64) -> bool) -> f64 {
        until(name, || {
            TcpStream::connect(&self.address).ok()?;
            get_json(&self.address, "/metrics/snapshot")[name].as_f64().filter(|value| fits(*value))
        })
    }
}

fn loopback() -> String {
    format!("127.0.0.1:{}", free_port())
}

/// Starts a master and an agent, and waits for the registration.
fn master_and_agent(sandbox: &Sandbox) -> (Node, Node) {
    let master = Node::master(sandbox, &loopback(), "master");
    let agent = Node::agent(sandbox, &master.address);
    agent.until_metric("slave/registered", |it| it == 1.0);
    (master, agent)
}

#[test]
fn closed_cluster_passes_with_a_single_master_and_the_findings_of_security_check() {
    let Some(sandbox) = Sandbox::new() else { return };
    let _disk = disk(&sandbox, 4096);
    let (master, agent) = master_and_agent(&sandbox);
    let diagnosis = sandbox.check_cluster(&master.address);
    diagnosis.assert_codes(&[]);
    diagnosis.assert_reports("single-master", "the cluster: it has one master");
    diagnosis.assert_reports("security-owner-tasks", &format!("agent {}", agent.address));
    let is_about_master =
        |it: &&Value| it["subjects"].to_string().contains(&format!("master {}", master.address));
    assert_eq!(diagnosis.report["findings"].as_array().unwrap().iter().find(is_about_master), None);

    let checked =
        finish(mesos(&sandbox.scratch).args(["security", "check", "--json", "--master", &master.address]));
    let checked: Value = serde_json::from_str(&checked.stdout).unwrap();
    let ids = checked["findings"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap());
    let mut expected: BTreeSet<String> = ids.map(|id| format!("warning security-{id}")).collect();
    expected.insert("warning single-master".to_owned());
    assert_eq!(BTreeSet::from_iter(diagnosis.all_codes()), expected);
}

#[test]
fn daemons_report_their_file_limit_and_disk_space() {
    let Some(sandbox) = Sandbox::new() else { return };
    let _disk = disk(&sandbox, 64);
    let (master, agent) = master_and_agent(&sandbox);
    limit_open_files(&agent.daemon, 1024);
    let diagnosis = sandbox.check_cluster(&master.address);
    diagnosis.assert_codes(&["error disk-full", "error disk-full", "error file-limit"]);
    diagnosis.assert_reports("disk-full", &format!("master {}: ", master.address));
    diagnosis.assert_reports("disk-full", "free of 64.0 MB");
    let expected = format!("agent {} (127.0.0.1): its open file limit is 1024", agent.address);
    diagnosis.assert_reports("file-limit", &expected);
}

#[test]
fn killed_agent_is_unreachable_and_disconnected_and_missed_by_the_next_leader() {
    let Some(sandbox) = Sandbox::new() else { return };
    let _disk = disk(&sandbox, 4096);
    let (mut master, mut agent) = master_and_agent(&sandbox);
    agent.daemon.kill();
    master.until_metric("master/slaves_disconnected", |it| it == 1.0);
    let diagnosis = sandbox.check_cluster(&master.address);
    diagnosis.assert_reports("address-unreachable", &format!("agent {}", agent.address));
    diagnosis.assert_reports("agent-disconnected", &format!("agent {}", agent.address));
    assert_eq!(diagnosis.status, 1);

    master.daemon.kill();
    let master = Node::master(&sandbox, &master.address, "master");
    sandbox.check_cluster(&master.address).assert_codes(&["error agent-not-reregistered"]);
}

#[test]
fn named_agent_that_cannot_reach_its_master_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let _disk = disk(&sandbox, 4096);
    let master = Node::master(&sandbox, &loopback(), "master");
    let wrong = loopback();
    let agent = Node::agent(&sandbox, &wrong);
    let diagnosis = sandbox.doctor("", &format!("--master {} --agent {}", master.address, agent.address));
    diagnosis.assert_codes(&["error agent-not-registered"]);
    diagnosis.assert_reports("agent-not-registered", &format!("it is not registered with {wrong}"));
}

#[test]
fn master_that_advertises_a_wrong_or_loopback_address_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let Some(lan) = Lan::new(1) else { return };
    let _disk = disk(&sandbox, 4096);
    for (port, advertised, code) in [
        (5050, Lan::ip(lan.hub()).to_string(), "address-unreachable"),
        (5060, "127.0.0.1".to_owned(), "address-loopback"),
    ] {
        let address = format!("{}:{port}", Lan::ip(0));
        let words = format!("master --advertise_ip={advertised} --trusted_networks={}", Lan::ip(lan.hub()));
        let _master = lan.on(0, || Node::master(&sandbox, &address, &words));
        let diagnosis = sandbox.check_cluster(&address);
        diagnosis.assert_codes(&[&format!("error {code}")]);
        diagnosis.assert_reports(code, &format!("master {advertised}:{port}: "));
    }
}

#[test]
fn stopped_master_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let diagnosis = sandbox.check_cluster(&loopback());
    diagnosis.assert_codes(&["error address-unreachable", "error leader-unavailable", "unchecked unchecked"]);
}

#[test]
fn missing_credentials_leave_the_cluster_unchecked() {
    let Some(sandbox) = Sandbox::new() else { return };
    let credentials = r#"{"credentials": [{"principal": "ann", "secret": "s3cret"}]}"#;
    let credentials = sandbox.scratch.file("credentials", credentials);
    let address = loopback();
    let words = format!(
        "master --ip=127.0.0.1 --port={} --registry=in_memory --credentials={credentials} \
         --authenticate_http_readonly --authenticate_http_readwrite",
        address.split_once(':').unwrap().1
    );
    let master =
        Daemon::start(&sandbox.scratch, "master", &Vec::from_iter(words.split(' ').map(str::to_owned)));
    limit_open_files(&master, 8192);
    until("the master to start", || master.log().contains("mesos master at").then_some(()));
    sandbox.doctor("", &format!("--master {address} --principal ann --secret s3cret")).assert_codes(&[]);
    let anonymous = sandbox.check_cluster(&address);
    assert!(anonymous.codes().iter().all(|code| code == "unchecked unchecked"), "{anonymous:#?}");
    anonymous.assert_reports("unchecked", "cannot check the leader and its agents");
    assert_eq!(anonymous.status, 1);
}
