//! The memory of each daemon while it runs very many short tasks.

use std::path::{Path, PathBuf};
use std::time::Instant;

use bars::Limit;
use bench_support::client::{Client, Request};
use bench_support::cluster::{AGENT, Cluster};
use bench_support::host::{Host, User};
use bench_support::usage;

/// The number of tasks in one run of the batch job.
const RUN_SIZE: usize = 500;

/// The number of rows.
const PERIODS: usize = 10;

/// The limit on the memory in the last period, as a multiple of that in the middle one.
const GROWTH_MAX: f64 = 1.1;

pub(crate) fn measure(host: &Host, mesos: &Path, count: usize) -> Vec<String> {
    // The agent has room for 250 tasks, more than it can start between two allocations.
    let cluster = Cluster::start(host, mesos, User::Root, &["--resources=cpus:25;mem:1000000"]);
    let size = RUN_SIZE.min(count / PERIODS);
    cluster.apply(&format!(
        "name = 'short'\nkind = 'batch'\nmanual = true\ncount = {size}\nargs = ['/bin/true']"
    ));
    let daemons =
        [("master", &cluster.master), ("agent", &cluster.agent), ("job_server", &cluster.job_server)];
    println!(
        "{:>10}{:>12}{:>14}{:>14}{:>18}",
        "tasks", "per second", "master, MiB", "agent, MiB", "job server, MiB"
    );
    let runs = count / PERIODS / size;
    let mut rows = Vec::new();
    for period in 1..=PERIODS {
        let began = Instant::now();
        let run = |_| {
            cluster.job(&["restart", "short"]);
            daemons.map(|(_, daemon)| usage::memory(daemon.pid()).expect("a daemon has exited"))
        };
        let samples: Vec<[f64; 3]> = (0..runs).map(run).collect();
        let row = [0, 1, 2].map(|daemon| bars::median(samples.iter().map(|sample| sample[daemon])));
        let rate = (runs * size) as f64 / began.elapsed().as_secs_f64();
        println!("{:>10}{rate:>12.0}{:>14.1}{:>14.1}{:>18.1}", period * runs * size, row[0], row[1], row[2]);
        rows.push(row);
    }
    read_all_logs(&cluster.directory.join("agent/slaves"));
    let bars = daemons.iter().enumerate().map(|(daemon, (name, _))| {
        let growth = rows[PERIODS - 1][daemon] / rows[PERIODS / 2 - 1][daemon];
        Limit::AtMost(GROWTH_MAX).bar(&format!("scale/memory/{name}"), growth)
    });
    bars.collect()
}

/// Checks that the agent still serves every sandbox.
fn read_all_logs(agents: &Path) {
    let entries = |directory: PathBuf| {
        let entries = directory.read_dir().expect("failed to list the sandboxes");
        entries.map(|entry| entry.expect("failed to list the sandboxes").path())
    };
    let frameworks = entries(agents.to_owned())
        .filter(|it| !it.is_symlink())
        .flat_map(|it| entries(it.join("frameworks")));
    let mut client = Client::connect(AGENT);
    for executor in frameworks.flat_map(|framework| entries(framework.join("executors"))) {
        client
            .fetch_len(&Request::get(&format!("/files/read?path={}/runs/latest/stdout", executor.display())));
    }
}
