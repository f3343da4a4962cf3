//! The job framework with 1,000 synthetic agents: the time to place a service, the takeover by a standby,
//! [`discovery`], and the web UI's [`pages`].
//!
//! The master, three servers and the agents share one process, and communicate over loopback. The benchmark
//! appoints the leader itself, so ZooKeeper's session timeout is not included.
//!
//! `cargo bench --bench jobs -- --nomad PATH`, as root, compares real daemons and tasks with [`nomad`] instead.

mod discovery;
mod nomad;
mod pages;
mod reads;

use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bars::Limit;
use bench_support::arguments::Syntax;
use bench_support::host::Host;
use bench_support::synthetic::Agents;
use libprocess::Node;
use mesos_api::v1::MasterInfo;
use mesos_coordination::{StandaloneContender, StandaloneDetector};
use mesos_job_api::{Change, Spec};
use mesos_job_server::{Election, Flags, Parts, Server};
use mesos_log::{Log, Network, Options};
use mesos_master::Master;

const AGENTS: u32 = 1_000;
const POLL_INTERVAL: Duration = Duration::from_millis(20);
const TIMEOUT: Duration = Duration::from_secs(120);

#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

struct Replica {
    node: Node,
    server: Server,
    detector: Arc<StandaloneDetector>,
    info: MasterInfo,
}

impl Replica {
    async fn start(master: &Node, directory: &Path, network: &Network) -> Self {
        let node = Node::builder().start().await.expect("failed to start a node");
        let log = Log::start(
            &node,
            directory.join("log"),
            network.clone(),
            Options { quorum: 2, ..Options::default() },
        );
        network.set(network.members().into_iter().chain([log.upid().clone()]));
        let flags =
            Flags { master: master.address().into(), work_dir: directory.to_owned(), ..Flags::default() };
        let parts = flags.parts(&node).expect("invalid flags");
        let info =
            MasterInfo { id: parts.id.clone(), pid: Some(log.upid().to_string()), ..MasterInfo::default() };
        let (detector, contender) =
            (Arc::<StandaloneDetector>::default(), Arc::new(StandaloneContender::new(Arc::default())));
        let election = Election { contender, detector: detector.clone() };
        let server = Server::start_with(&node, Parts { log, election, ..parts });
        Self { node, server, detector, info }
    }

    /// Waits until it is the leader and has this many healthy instances.
    async fn wait(&self, count: u32) {
        let began = Instant::now();
        while self.server.read(|jobs, _| Ok(jobs.list(&|_| true).first().map_or(0, |job| job.healthy))).await
            != Ok(count as usize)
        {
            assert!(began.elapsed() < TIMEOUT, "timed out waiting for {count} instances");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn elect(&self, count: u32) {
        self.detector.appoint(Some(self.info.clone()));
        self.wait(count).await;
    }

    async fn run(&self, count: u32) {
        let spec = Spec::parse(&format!("name = 'web'\ncommand = 'serve'\nports.http = 0\ncount = {count}"))
            .expect("invalid job");
        self.server
            .change(spec.name.clone(), Change::apply(spec), |_| true)
            .await
            .expect("failed to apply the job");
        self.wait(count).await;
    }
}

/// Returns the seconds until all instances run, until a standby leads, and until it has started one more.
async fn measure(agent_count: u32, count: u32) -> [f64; 3] {
    let directory = tempfile::tempdir().expect("failed to create a directory");
    let master = Master::prepare(Node::builder()).start().await.expect("failed to start a node");
    let _master = Master::start(&master, mesos_master::Flags::default()).expect("failed to start the master");
    let mut agents = Agents::start(&master.address().to_string()).await;
    agents.grow(agent_count as usize, Duration::ZERO).await;
    let (network, mut replicas) = (Network::default(), Vec::new());
    for name in ["a", "b", "c"] {
        replicas.push(Replica::start(&master, &directory.path().join(name), &network).await);
    }
    replicas[0].elect(0).await;

    let began = Instant::now();
    replicas[0].run(count).await;
    let placed = began.elapsed();
    // A second change is acknowledged only after all earlier updates are stored.
    replicas[0].run(count).await;
    replicas.remove(0).node.shutdown().await;
    let began = Instant::now();
    replicas[0].elect(count).await;
    let leads = began.elapsed();
    replicas[0].run(count + 1).await;
    let times = [placed, leads, began.elapsed()].map(|time| time.as_secs_f64());

    for node in replicas.iter().map(|replica| &replica.node).chain([&master]) {
        node.shutdown().await;
    }
    agents.stop().await;
    times
}

async fn measure_discovery(agents: u32) -> Vec<String> {
    println!(
        "\n{:>10}{:>12}{:>14}{:>12}{:>20}{:>16}",
        "instances", "unrelated", "in DNS, s", "in file, s", "after the first, s", "CPU/change, ms"
    );
    let changes = if bars::is_quick() { 4 } else { 40 };
    let mut rows = Vec::new();
    for (count, unrelated_instances) in [(3, 0), (3, 10 * agents), (10 * agents, 0), (agents, 0)] {
        let row = discovery::measure(discovery::Shape { agents, count, unrelated_instances, changes }).await;
        let dns = row.dns.map_or_else(|| "-".to_owned(), |seconds| format!("{seconds:.3}"));
        println!(
            "{count:>10}{unrelated_instances:>12}{dns:>14}{:>12.3}{:>20.3}{:>16.2}",
            row.file,
            row.later_file,
            row.cpu * 1e3
        );
        rows.push(row);
    }
    let mut bars = vec![
        Limit::AtMost(2.0)
            .bar("jobs/discovery/dns_seconds", rows.iter().filter_map(|row| row.dns).fold(0.0, f64::max)),
        Limit::AtMost(2.0)
            .bar("jobs/discovery/file_seconds", rows.iter().map(|row| row.file).fold(0.0, f64::max)),
        Limit::AtMost(1.2)
            .bar("jobs/discovery/growth_of_cost_with_unrelated_jobs", rows[1].cpu / rows[0].cpu),
    ];
    let (few, many) = (&rows[3], &rows[2]);
    println!("\n{:<16}{agents:>10}{:>10}{:>8}", "CPU, ms", 10 * agents, "ratio");
    let reads =
        reads::REQUESTS.iter().enumerate().map(|(at, (name, _))| (*name, few.reads[at], many.reads[at]));
    for (name, few, many) in reads.chain([("health_change", few.cpu, many.cpu)]) {
        println!("{name:<16}{:>10.2}{:>10.2}{:>8.1}", few * 1e3, many * 1e3, many / few);
        bars.push(Limit::AtMost(12.0).bar(&format!("jobs/growth/{name}"), many / few));
    }
    bars
}

fn main() -> ExitCode {
    let arguments =
        Syntax { program_flag: Some("--nomad"), parts: &["cluster", "pages"], ..Syntax::default() }.read();
    let bars = match (&arguments.program, Host::current()) {
        (Some(nomad), Some(host)) => nomad::measure(&host, nomad),
        (Some(_), None) => return Host::run_inside(),
        (None, _) => {
            let cluster = arguments.selects("cluster", true).then(measure_synthetic);
            let pages = arguments.selects("pages", true).then(pages::measure);
            cluster.into_iter().chain(pages).flatten().collect()
        }
    };
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}

#[tokio::main]
async fn measure_synthetic() -> Vec<String> {
    let agents = if bars::is_quick() { AGENTS / 100 } else { AGENTS };
    println!(
        "{:>10}{:>12}{:>14}{:>12}{:>16}",
        "instances", "placed, s", "us/instance", "leads, s", "next task, s"
    );
    let mut rows = Vec::new();
    for count in [agents, 3 * agents, 10 * agents] {
        let [placed, leads, launches] = measure(agents, count).await;
        let each = placed * 1e6 / f64::from(count);
        println!("{count:>10}{placed:>12.2}{each:>14.0}{leads:>12.2}{launches:>16.2}");
        rows.push((placed, each, leads));
    }
    let (placed, each, leads) = rows[2];
    let mut bars = vec![
        Limit::AtMost(10.0).bar("jobs/placement/seconds", placed),
        Limit::AtMost(1.2).bar("jobs/placement/growth_of_cost_per_instance", each / rows[0].1),
        Limit::AtMost(1.0).bar("jobs/takeover/seconds", leads),
    ];
    bars.extend(measure_discovery(agents).await);
    bars
}
