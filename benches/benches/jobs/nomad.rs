//! A service on one machine, beside Nomad: start, stop, memory and idle CPU time.
//!
//! Both sides store their state on disk, and run the same program without a container image. They are measured from
//! outside, by the processes on a private host. Nomad uses cgroups whenever it is root, so both sides run once as
//! `nobody` and once as root.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use bars::Limit;
use bench_support::cluster::Cluster;
use bench_support::daemon::{Daemon, until};
use bench_support::host::{Host, TASK, User};
use bench_support::{binary, usage};

const INSTANCES: usize = 100;

/// The pause between the start and the measurements of idle tasks, and the duration of those.
const IDLE_PERIOD: Duration = Duration::from_secs(10);

/// The limit on our start time and memory, as a fraction of Nomad's.
const SHARE_MAX: f64 = 0.1;

/// The names of the figures, and whether each has a limit.
const FIGURES: [(&str, bool); 4] = [
    ("start_seconds", true),
    ("stop_seconds", false),
    ("mib_per_instance", true),
    ("idle_cpu_percent", false),
];

const CONFIGURATION: &str = r#"
bind_addr = "127.0.0.1"
disable_update_check = true
advertise {
  http = "127.0.0.1"
  rpc = "127.0.0.1"
  serf = "127.0.0.1"
}
server {
  enabled = true
  bootstrap_expect = 1
}
client {
  enabled = true
  servers = ["127.0.0.1"]
  network_interface = "lo"
  cpu_total_compute = 1000000
  memory_total_mb = 1000000
  options = {
    "driver.allowlist" = "raw_exec"
    "fingerprint.denylist" = "env_aws,env_azure,env_digitalocean,env_gce"
  }
}
consul {
  auto_advertise = false
  client_auto_join = false
  server_auto_join = false
}
plugin "raw_exec" {
  config {
    enabled = true
  }
}
"#;

/// A Nomad server and client in one process.
struct Nomad {
    program: PathBuf,
    directory: PathBuf,
    _daemon: Daemon,
}

impl Nomad {
    fn start(host: &Host, program: &Path, user: User) -> Self {
        let directory = host.reset(user);
        let configuration = directory.join("nomad.hcl");
        std::fs::write(&configuration, CONFIGURATION).expect("failed to write Nomad's configuration");
        let mut command = host.daemon(program, user);
        command.args(["agent", "-config"]).arg(configuration).arg("-data-dir").arg(directory.join("nomad"));
        let daemon = Daemon::start(&mut command, &directory.join("nomad.log"));
        let nomad = Self { program: program.to_owned(), directory, _daemon: daemon };
        let status = ["node", "status", "-t", "{{range .}}{{.Status}}{{end}}"];
        until("Nomad's client", || nomad.command(&status).stdout.starts_with(b"ready"));
        nomad
    }

    fn command(&self, arguments: &[&str]) -> Output {
        let mut command = Command::new(&self.program);
        command.args(arguments).env_clear().current_dir(&self.directory);
        command.output().expect("failed to start nomad")
    }

    fn job(&self, verb: &str, argument: &str) {
        let output = self.command(&["job", verb, "-detach", argument]);
        assert!(output.status.success(), "nomad job {verb}: {}", String::from_utf8_lossy(&output.stderr));
    }

    fn run(&self, count: usize) {
        let task = serde_json::json!({
            "driver": "raw_exec",
            "config": { "command": TASK[0], "args": [TASK[1]] },
            "resources": { "cpu": 100, "memory": 128 },
        });
        let group = serde_json::json!({ "count": count, "task": { "web": task } });
        let job = serde_json::json!({ "job": { "web": { "group": { "web": group } } } });
        std::fs::write(self.directory.join("web.json"), job.to_string()).expect("failed to write the job");
        self.job("run", "web.json");
    }
}

/// Returns the [`FIGURES`] of a service that `start` and `stop` control.
fn observe(host: &Host, user: User, count: usize, start: impl Fn(), stop: impl Fn()) -> [f64; 4] {
    let time = |action: &dyn Fn(), tasks| {
        let began = Instant::now();
        action();
        until("the tasks", || host.tasks().len() == tasks);
        began.elapsed().as_secs_f64()
    };
    let empty = host.memory();
    let started = time(&start, count);
    let cgroups = |pid: u32| std::fs::read(format!("/proc/{pid}/cgroup")).expect("a task has exited");
    let tasks = host.tasks();
    assert_eq!(
        cgroups(tasks[0]) != cgroups(tasks[1]),
        user == User::Root,
        "the isolation is not as expected"
    );

    let period = if bars::is_quick() { IDLE_PERIOD / 10 } else { IDLE_PERIOD };
    std::thread::sleep(period);
    let overhead = host.overhead();
    let cpu = || overhead.iter().filter_map(|pid| usage::cpu(*pid)).sum::<Duration>();
    let before = cpu();
    std::thread::sleep(period);
    let idle = cpu().saturating_sub(before).div_duration_f64(period);
    let memory = (host.memory() - empty) / count as f64;
    [started, time(&stop, 0), memory, idle * 100.0]
}

fn ours(host: &Host, mesos: &Path, user: User, count: usize) -> [f64; 4] {
    let cluster = Cluster::start(host, mesos, user, &["--resources=cpus:1000;mem:1000000"]);
    let file = cluster.directory.join("web.toml");
    std::fs::write(&file, format!("name = 'web'\ncount = {count}\nargs = {TASK:?}"))
        .expect("failed to write the job");
    let start = || cluster.job(&["apply", "--detach", &file.to_string_lossy()]);
    observe(host, user, count, start, || cluster.job(&["stop", "--detach", "web"]))
}

fn theirs(host: &Host, program: &Path, user: User, count: usize) -> [f64; 4] {
    let nomad = Nomad::start(host, program, user);
    observe(host, user, count, || nomad.run(count), || nomad.job("stop", "web"))
}

pub(crate) fn measure(host: &Host, nomad: &Path) -> Vec<String> {
    let (mesos, nomad) = (host.install(&binary::mesos()), host.install(nomad));
    let count = if bars::is_quick() { INSTANCES / 20 } else { INSTANCES };
    let mut bars = Vec::new();
    for (isolation, user) in [("without_cgroups", User::Nobody), ("with_cgroups", User::Root)] {
        let figures = ours(host, &mesos, user, count).into_iter().zip(theirs(host, &nomad, user, count));
        println!("{isolation:<20}{:>10}{:>10}{:>8}", "this", "Nomad", "ratio");
        for ((name, has_limit), (ours, theirs)) in FIGURES.into_iter().zip(figures) {
            println!("{name:<20}{ours:>10.2}{theirs:>10.2}{:>8.3}", ours / theirs);
            if has_limit {
                bars.push(
                    Limit::AtMost(SHARE_MAX).bar(&format!("jobs/nomad/{isolation}/{name}"), ours / theirs),
                );
            }
        }
    }
    bars
}
