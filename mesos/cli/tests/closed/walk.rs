//! Every route and message of the three daemons, for each kind of client that is no owner and no member.

use std::collections::BTreeSet;
use std::os::unix::process::CommandExt;
use std::process::Command;

use libprocess::http::{Client, HeaderMap, Method};
use mesos_testing::{Lan, free_port};
use tokio::runtime::{Builder, Runtime};

use super::executors::framework_of;
use super::executors::relay::{Relay, network};
use crate::harness::{Cluster, Connection, Daemon, command_task, finish, get, get_json, mesos, until};

const MESSAGES: &str = include_str!("../../../api/tests/wire/v0-messages.tsv");

/// The messages that Mesos 1.5 does not have.
const LATER_MESSAGES: [&str; 7] = [
    "mesos.internal.DrainSlaveMessage",
    "mesos.ext.v1.VolumesClaimedMessage",
    "mesos.ext.v1.ClaimVolumesMessage",
    "mesos.ext.v1.VolumeAdmittedMessage",
    "mesos.ext.v1.AdmitVolumeMessage",
    "mesos.ext.v1.AgentConditionsMessage",
    "UnknownMessage",
];

/// The routes that answer anyone.
const PUBLIC: [&str; 4] = ["/master/health", "/slave(1)/health", "/jobs/health", "/security/join"];

/// The routes that read the calls of a task, because it shares a container with its executor.
const OF_EXECUTORS: [&str; 2] = ["/slave(1)/api/v1", "/slave(1)/api/v1/executor"];

/// A daemon, and the process that takes its messages.
struct Target {
    address: String,
    process: &'static str,
    routes: Vec<String>,
}

impl Target {
    fn new(address: &str, process: &'static str) -> Self {
        let help = get_json(address, "/help?format=json");
        let routes = help["processes"].as_array().unwrap().iter().flat_map(|process| {
            let endpoints = process["endpoints"].as_array().unwrap().iter();
            endpoints
                .map(|it| format!("/{}{}", process["id"].as_str().unwrap(), it["name"].as_str().unwrap()))
        });
        let routes = routes.map(|path| path.trim_end_matches('/').replace(['{', '}'], ""));
        Self { address: address.to_owned(), process, routes: routes.collect() }
    }
}

/// A client that shows no credential.
struct Visitor {
    runtime: Runtime,
    client: Client,
    is_task: bool,
}

impl Visitor {
    /// Its connections start in the network namespace of the thread that uses it.
    fn new(is_task: bool) -> Self {
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        Self { runtime, client: Client::builder().trust_anyone().build(), is_task }
    }

    /// Returns the status of the response.
    fn send(&self, method: Method, url: &str, headers: &[(&str, &str)]) -> u16 {
        let headers = HeaderMap::from_iter(
            headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap())),
        );
        self.runtime.block_on(async {
            let response = self.client.request(method, url, headers, "").await;
            let response = response.unwrap_or_else(|error| panic!("{url}: {error:?}"));
            let status = response.status.as_u16();
            // The daemon may close the connection first.
            let _ = response.bytes(1 << 24).await;
            status
        })
    }

    /// Returns the requests to `origin`, which leads to the target, that have had an unexpected response.
    fn walk(&self, origin: &str, target: &Target, master: &str) -> Vec<String> {
        let mut unexpected = Vec::new();
        for path in &target.routes {
            let url = format!("{origin}{path}");
            let statuses = [Method::GET, Method::POST]
                .map(|it| self.send(it, &url, &[("content-type", "application/json")]));
            let is_expected = match path.as_str() {
                path if PUBLIC.contains(&path) => !matches!(statuses[0], 401 | 403),
                path if self.is_task && OF_EXECUTORS.contains(&path) => statuses == [405, 400],
                _ => statuses.iter().all(|status| matches!(status, 401 | 403)),
            };
            unexpected.extend((!is_expected).then(|| format!("{url}: {statuses:?}")));
        }
        let rows = MESSAGES.lines().filter(|row| !row.starts_with('#')).skip(1);
        let names = BTreeSet::from_iter(rows.filter_map(|row| row.split('\t').nth(2)).chain(LATER_MESSAGES));
        for name in names {
            let url = format!("{origin}/{}/{name}", target.process);
            // A refusal closes the connection, so it must not be used again.
            let from = format!("master@{master}");
            let headers = [("libprocess-from", from.as_str()), ("connection", "close")];
            let status = self.send(Method::POST, &url, &headers);
            unexpected.extend((status != 403).then(|| format!("{url}: {status}")));
        }
        unexpected
    }
}

/// Returns the flag with which a daemon gets a certificate, so that it accepts TLS.
pub(super) fn join_flag(cluster: &Cluster, kind: &str) -> String {
    format!("--join={}", token_file(cluster, kind))
}

pub(super) fn token_file(cluster: &Cluster, kind: &str) -> String {
    let (authority, file) = (cluster.scratch.join("master/security/authority"), cluster.scratch.join(kind));
    until("the authority", || {
        let arguments =
            ["security", "token", kind, "--dir", &authority, "--address", cluster.master(), "-o", &file];
        (finish(mesos(&cluster.scratch).args(arguments)).code == Some(0)).then_some(())
    });
    file
}

/// Starts a job server on all addresses, and returns it with its address on loopback.
fn start_job_server(cluster: &Cluster) -> (Daemon, String) {
    let (port, work) = (free_port(), cluster.scratch.join("jobs"));
    let line = format!(
        "job serve {} --ip=0.0.0.0 --port={port} --work_dir={work}",
        join_flag(cluster, "job-server")
    );
    let server = Daemon::start(&cluster.scratch, "jobs", &Vec::from_iter(line.split(' ').map(str::to_owned)));
    let address = format!("127.0.0.1:{port}");
    until("the job server", || {
        (Connection::try_open(&address).is_ok() && get(&address, "/jobs/v1/jobs").status == 200).then_some(())
    });
    (server, address)
}

#[test]
fn only_health_and_joining_answer_those_who_are_no_owners() {
    let Some(lan) = network() else { return };
    let mut cluster = Cluster::separate(0, &["--ip=0.0.0.0"], &[]);
    cluster.add_agent(&["--ip=0.0.0.0", "--launcher=linux", &join_flag(&cluster, "agent")]);
    cluster.until_agents(1);
    let (_server, jobs) = start_job_server(&cluster);
    let targets = [(cluster.master(), "master"), (cluster.agent(0), "slave(1)"), (&jobs, "jobs")];
    let targets = targets.map(|(address, process)| Target::new(address, process));
    let relay =
        || Relay::new(&cluster.scratch, "127.0.0.1", &targets.each_ref().map(|it| it.address.as_str()));
    let mut unexpected = Vec::new();
    let mut walk = |who: &str, is_task, origins: Vec<String>| {
        for (origin, target) in origins.iter().zip(&targets) {
            let found = Visitor::new(is_task).walk(origin, target, cluster.master());
            unexpected.extend(found.into_iter().map(|request| format!("{who}: {request}")));
        }
    };
    let through = |relay: &Relay| {
        relay.wait();
        relay.addresses.iter().map(|address| format!("http://{address}")).collect()
    };

    let on_hub = |target: &Target| target.address.replace("127.0.0.1", &Lan::ip(lan.hub()).to_string());
    lan.on(0, || {
        walk("stranger", false, targets.iter().map(|it| format!("http://{}", on_hub(it))).collect())
    });
    lan.on(0, || {
        walk("stranger with TLS", false, targets.iter().map(|it| format!("https://{}", on_hub(it))).collect())
    });

    let (of_user, mut command) = (relay(), Command::new("sh"));
    command.args(["-c", &of_user.command]).uid(4001).gid(4001).current_dir(cluster.scratch.path());
    let _user = Daemon::spawn(&cluster.scratch, "user", command);
    walk("other user", false, through(&of_user));

    for user in ["nobody", "root"] {
        let (of_task, mut framework) = (relay(), framework_of(&cluster, user));
        framework.run(|offer| command_task("task", offer, &of_task.command));
        walk(&format!("task of {user}"), true, through(&of_task));
        framework.teardown();
    }
    assert!(unexpected.is_empty(), "{}", unexpected.join("\n"));
}
