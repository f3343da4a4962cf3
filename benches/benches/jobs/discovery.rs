//! The way of a health change from an agent into DNS and into a rendered file.
//!
//! The master, the job server and the DNS server are the real ones. The executor is a stand-in that renders the file
//! with the same template engine.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bench_support::synthetic::{Agents, Executor};
use futures::future::join_all;
use libprocess::Node;
use mesos_job_api::{Change, Spec};
use mesos_job_server::{Flags, Server};
use mesos_master::Master;
use mesos_task_options::messages::{Report, Service};
use mesos_task_options::template::{Inputs, Template};
use nix::time::{ClockId, clock_gettime};
use simple_dns::{CLASS, Name, Packet, Question, TYPE};
use tokio::net::UdpSocket;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::{POLL_INTERVAL, TIMEOUT, reads};

const TEMPLATE: &str =
    "{% for task in endpoints('web', 'http') %}{{ task.task_id }} {{ task }}\n{% endfor %}";
/// The number of instances of each unrelated job.
const UNRELATED_COUNT: u32 = 10;
/// The most instances whose SRV records fit into one datagram.
const DNS_COUNT_MAX: u32 = 3;
/// Long enough for each change to be handled alone.
const PAUSE: Duration = Duration::from_millis(150);

/// The cluster of one measurement.
#[derive(Clone, Copy)]
pub(crate) struct Shape {
    pub(crate) agents: u32,
    /// The instances of the job whose health changes.
    pub(crate) count: u32,
    pub(crate) unrelated_instances: u32,
    pub(crate) changes: usize,
}

/// In seconds: the longest delays, and the median CPU time of all daemons for one change.
pub(crate) struct Figures {
    /// `None` if a response cannot show all instances.
    pub(crate) dns: Option<f64>,
    pub(crate) file: f64,
    /// Without the first change, which follows the deployment immediately.
    pub(crate) later_file: f64,
    pub(crate) cpu: f64,
    /// The CPU time of each of the [`reads::REQUESTS`].
    pub(crate) reads: [f64; 3],
}

/// Renders the file, and publishes its number of lines.
fn executor(path: PathBuf, lines: watch::Sender<usize>) -> Executor {
    let template = Template::parse(TEMPLATE).expect("invalid template");
    Box::new(move |data| {
        let service = Service::decode(data).expect("invalid message");
        let report = Report { hashes: [(service.job.clone(), service.hash)].into(), ..Report::default() };
        let inputs = Inputs { services: [(service.job.clone(), service)].into(), ..Inputs::default() };
        let content = template.render(&inputs).expect("failed to render the file");
        std::fs::write(&path, &content).expect("failed to write the file");
        lines.send_replace(content.split(|byte| *byte == b'\n').count() - 1);
        report.encode()
    })
}

/// Starts an agent's DNS server, and returns a socket that is connected to it.
async fn start_dns(node: &Node, master: SocketAddr, directory: &Path) -> UdpSocket {
    let bind = || async { UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("failed to bind a socket") };
    let address = bind().await.local_addr().expect("a socket has an address");
    let options = mesos_dns::Options {
        listeners: vec![mesos_dns::Listener { address, is_container: Arc::new(|_| false) }],
        copy: directory.join("dns.json"),
        resolver_file: directory.join("no-upstream"),
        master: watch::channel(Some(master)).1,
        client: libprocess::http::Client::builder().build(),
        credentials: Default::default(),
        agent_id: watch::channel(None).1,
        broken_mappings: watch::channel(Default::default()).1,
        standby: None,
    };
    mesos_dns::start(node, options).await.expect("failed to start the DNS server");
    let socket = bind().await;
    socket.connect(address).await.expect("failed to connect");
    socket
}

async fn until_records(socket: &UdpSocket, count: usize) {
    let mut query = Packet::new_query(1);
    let name = Name::new_unchecked("_http._tcp.web.jobs.mesos");
    query.questions.push(Question::new(name, TYPE::SRV.into(), CLASS::IN.into(), false));
    let query = query.build_bytes_vec().expect("invalid query");
    let mut response = [0; 512];
    loop {
        socket.send(&query).await.expect("failed to send a query");
        let length = socket.recv(&mut response).await.expect("failed to receive a response");
        if Packet::parse(&response[..length]).is_ok_and(|packet| packet.answers.len() == count) {
            return;
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Starts all jobs, and returns a task of `web`.
async fn deploy(server: &Server, shape: Shape) -> String {
    let apply = |name: String, more: String| async move {
        let text =
            format!("name = '{name}'\ncommand = 'serve'\nports.http = 0\nupdate.healthy_for = 0\n{more}");
        let change = Change::apply(Spec::parse(&text).expect("invalid job"));
        server.change(name, change, |_| true).await.expect("failed to apply a job");
    };
    while server.read(|_, _| Ok(())).await.is_err() {
        sleep(POLL_INTERVAL).await;
    }
    apply("web".to_owned(), format!("count = {}", shape.count)).await;
    let file = format!("files = [{{ path = 'servers', on_change = 'SIGHUP', template = {TEMPLATE:?} }}]");
    apply("proxy".to_owned(), file).await;
    let unrelated = 0..shape.unrelated_instances / UNRELATED_COUNT;
    join_all(unrelated.map(|number| apply(format!("other-{number}"), format!("count = {UNRELATED_COUNT}"))))
        .await;
    let is_running = || {
        server.read(|jobs, _| Ok(jobs.list(&|_| true).iter().all(|job| job.healthy == job.count as usize)))
    };
    while is_running().await != Ok(true) {
        sleep(POLL_INTERVAL * 10).await;
    }
    let endpoints = server.read(|jobs, _| jobs.endpoints(Some("web"), None, &|_| true)).await;
    endpoints.expect("the job exists").swap_remove(0).task_id
}

fn cpu_time() -> Duration {
    clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID).expect("failed to read the clock").into()
}

pub(crate) async fn measure(shape: Shape) -> Figures {
    tokio::time::timeout(TIMEOUT * 3, run(shape)).await.expect("timed out")
}

async fn run(shape: Shape) -> Figures {
    let directory = tempfile::tempdir().expect("failed to create a directory");
    let master = Master::prepare(Node::builder()).start().await.expect("failed to start a node");
    let _master = Master::start(&master, mesos_master::Flags::default()).expect("failed to start the master");
    let mut agents = Agents::start(&master.address().to_string()).await;
    agents.grow(shape.agents as usize, Duration::ZERO).await;
    let (sender, mut lines) = watch::channel(0);
    agents.set_executor(executor(directory.path().join("servers"), sender));
    let node = Node::builder().start().await.expect("failed to start a node");
    let flags =
        Flags { master: master.address().into(), work_dir: directory.path().to_owned(), ..Flags::default() };
    let server = Server::start(&node, &flags).expect("failed to start the job server");
    let socket = start_dns(&node, master.address(), directory.path()).await;
    let task = deploy(&server, shape).await;

    let has_dns = shape.count <= DNS_COUNT_MAX;
    let mut samples = Vec::new();
    // The first round only waits until the copies are complete.
    for round in 0..=shape.changes {
        let is_healthy = round % 2 == 0;
        let expected = shape.count as usize - usize::from(!is_healthy);
        let cpu_before = cpu_time();
        let began = Instant::now();
        agents.set_health(&task, is_healthy);
        let in_dns = async {
            if has_dns {
                until_records(&socket, expected).await;
            }
            began.elapsed()
        };
        let in_file = async {
            lines.wait_for(|lines| *lines == expected).await.expect("the agents have stopped");
            began.elapsed()
        };
        let (dns, file) = tokio::join!(in_dns, in_file);
        sleep(PAUSE).await;
        samples.push([dns, file, cpu_time() - cpu_before]);
    }
    let reads = tokio::task::block_in_place(|| reads::measure(node.address()));
    node.shutdown().await;
    master.shutdown().await;
    agents.stop().await;

    let sorted = |column: usize| {
        let mut values: Vec<_> = samples[1..].iter().map(|sample| sample[column].as_secs_f64()).collect();
        values.sort_by(f64::total_cmp);
        values
    };
    let last = shape.changes - 1;
    Figures {
        dns: has_dns.then(|| sorted(0)[last]),
        file: sorted(1)[last],
        later_file: samples[2..].iter().map(|sample| sample[1].as_secs_f64()).fold(0.0, f64::max),
        cpu: sorted(2)[shape.changes / 2],
        reads,
    }
}
