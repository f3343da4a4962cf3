//! The cost of each stage in the life of a service, with few and with ten times as many tasks on one agent.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use bars::Limit;
use bench_support::client::{Client, Request};
use bench_support::cluster::{AGENT, Cluster};
use bench_support::daemon::{get, until, until_metric};
use bench_support::host::{Host, TASK, User};
use bench_support::usage::cpu_when_idle;

/// The limit on the cost of ten times the work.
const GROWTH_MAX: f64 = 12.0;

/// How often the statistics and each log are read.
const READS: usize = 20;

const HEALTH_CHECK: &str = "health = { command = 'true', interval = '5s', timeout = '1m' }";

/// Covers two checks of each task.
const HEALTH_PERIOD: Duration = Duration::from_secs(10);

/// The cost of one stage.
struct Cost {
    name: &'static str,
    /// CPU seconds of all daemons, helpers and tasks, or MiB.
    amount: f64,
    seconds: f64,
}

pub(crate) fn measure(host: &Host, mesos: &Path, launcher: &str, count: usize) -> Vec<String> {
    let [few, many] = [count / 10, count].map(|count| costs(host, mesos, launcher, count));
    println!(
        "{:<24}{:>10}{count:>10}{:>8}{:>12}",
        format!("{launcher}: CPU seconds"),
        count / 10,
        "ratio",
        "elapsed, s"
    );
    let rows = few.iter().zip(many).map(|(few, Cost { name, amount, seconds })| {
        let growth = amount / few.amount;
        println!("{name:<24}{:>10.2}{amount:>10.2}{growth:>8.1}{seconds:>12.1}", few.amount);
        Limit::AtMost(GROWTH_MAX).bar(&format!("scale/{launcher}/{name}"), growth)
    });
    rows.collect()
}

fn costs(host: &Host, mesos: &Path, launcher: &str, count: usize) -> Vec<Cost> {
    let flags = [&format!("--launcher={launcher}"), "--resources=cpus:1000;mem:1000000"];
    let mut cluster = Cluster::start(host, mesos, User::Root, &flags);
    let stage = |name, work: &mut dyn FnMut()| {
        let (before, began) = (host.cpu(), Instant::now());
        work();
        let seconds = began.elapsed().as_secs_f64();
        Cost { name, amount: (cpu_when_idle(|| host.cpu()) - before).as_secs_f64(), seconds }
    };
    // The shell stays as the parent of the program, so a kill has a descendant to find.
    let command = format!("echo started; {}; exit", TASK.join(" "));
    let job = format!("name = 'web'\ncount = {count}\ncommand = '{command}'\nupdate.healthy_for = 0\n");
    let empty = host.memory();

    let mut costs = vec![stage("launch", &mut || cluster.apply(&job))];
    until("the tasks", || host.tasks().len() == count);
    let tasks = host.tasks();
    costs.push(Cost { name: "memory_mib", amount: host.memory() - empty, seconds: 0.0 });
    costs.push(stage("statistics", &mut read_statistics));
    let sandboxes = sandboxes();
    assert_eq!(sandboxes.len(), count, "the agent lists other executors than those of the job");
    costs.push(stage("log_following", &mut || read_logs(&sandboxes)));
    costs.push(stage("agent_recovery", &mut || {
        cluster.restart_agent(&[]);
        until_metric(AGENT, "slave/executors_running", count as f64);
    }));
    assert!(host.tasks() == tasks, "the tasks did not survive the agent's restart");
    costs.push(stage("kill", &mut || {
        cluster.job(&["stop", "web"]);
        until_metric(AGENT, "slave/executors_terminated", count as f64);
    }));
    assert_eq!(host.tasks(), [0; 0], "tasks survived the stop");
    costs.push(stage("sandbox_collection", &mut || {
        cluster.restart_agent(&["--gc_delay=0secs"]);
        sandboxes.iter().for_each(|sandbox| until("the sandbox's removal", || !sandbox.exists()));
    }));

    // Checks cost CPU time continuously, which would count toward the other stages.
    cluster.apply(&format!("{job}{HEALTH_CHECK}"));
    let before = host.cpu();
    std::thread::sleep(HEALTH_PERIOD);
    let amount = (host.cpu() - before).as_secs_f64();
    costs.push(Cost { name: "health_checks", amount, seconds: HEALTH_PERIOD.as_secs_f64() });
    costs
}

fn read_statistics() {
    let mut client = Client::connect(AGENT);
    for _ in 0..READS {
        client.fetch_len(&Request::get("/monitor/statistics"));
        client.fetch_len(&Request::get("/containers"));
    }
}

fn sandboxes() -> Vec<PathBuf> {
    let state = get(AGENT, "/state");
    let executors = state["frameworks"][0]["executors"].as_array().into_iter().flatten();
    executors.filter_map(|executor| executor["directory"].as_str().map(PathBuf::from)).collect()
}

/// Polls each task's output, as `mesos tail --follow` and the web UI do.
fn read_logs(sandboxes: &[PathBuf]) {
    let mut client = Client::connect(AGENT);
    for sandbox in sandboxes.iter().cycle().take(READS * sandboxes.len()) {
        client.fetch_len(&Request::get(&format!("/files/read?offset=0&path={}/stdout", sandbox.display())));
    }
}
