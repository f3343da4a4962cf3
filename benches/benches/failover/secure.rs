//! Failover with and without the secure profile. Each agent has its own address, port, certificate and connections.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bars::Limit;
use bench_support::agents::Agents;
use futures::StreamExt;
use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method};
use libprocess::tls::Tls;
use mesos_auth::Role;
use mesos_authority::{Authority, Grants, Member};
use mesos_daemon::security::transport;
use mesos_master::Flags;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use stout::flags::{Parsed, Parser};

use crate::bare_tls;
use crate::master::{Master, new_directory};
use bench_support::shape::Shape;

/// All agents share one process, which polls the files of each.
pub(crate) const SHAPE: Shape = Shape::new(1_000, 5, 2);
/// The argument that selects [`largest_shape`].
pub(crate) const LARGEST: &str = "secure-largest";
/// An agent has three for its port, one for its connection, and one for the master's probe.
const DESCRIPTORS_PER_AGENT: u64 = 5;
const OTHER_DESCRIPTORS: u64 = 500;
const HOST: &str = "127.0.0.1";
/// The number of agents that connect at once. Real ones spread over `--registration_backoff_factor`.
const CONCURRENCY: usize = 100;

/// Raises the open file limit, and returns the shape with the most agents that it allows, up to 20,000.
pub(crate) fn largest_shape() -> Shape {
    let (_, most) = getrlimit(Resource::RLIMIT_NOFILE).expect("failed to read the open file limit");
    setrlimit(Resource::RLIMIT_NOFILE, most, most).expect("failed to raise the open file limit");
    let agents = (most.saturating_sub(OTHER_DESCRIPTORS) / DESCRIPTORS_PER_AGENT).min(20_000);
    Shape { agents: agents as usize, ..SHAPE }
}

/// Returns the profile's flags if a master's directory has a certificate authority.
pub(crate) fn flags(directory: &Path) -> Option<Flags> {
    let security = directory.join("security").canonicalize().ok()?.display().to_string();
    let arguments = ["--profile=secure", "--security_dir", &security, "--ip", HOST, "--port=0"];
    match Parser::new("master", "").presets(Flags::presets).parse(arguments).expect("invalid flags") {
        Parsed::Flags { flags, .. } => Some(flags),
        Parsed::Help(_) | Parsed::Version => None,
    }
}

/// Linux routes all of 127.0.0.0/8 to the loopback interface.
fn address(agent: usize) -> Ipv4Addr {
    Ipv4Addr::from_bits(
        Ipv4Addr::new(127, 1, 0, 1).to_bits() + u32::try_from(agent).expect("too many agents"),
    )
}

/// Creates an authority, and returns the directories of its master and its agents.
fn issue(directory: &Path, agents: usize) -> std::io::Result<(PathBuf, Vec<PathBuf>)> {
    let mut authority = Authority::create(&directory.join("security"))?;
    let mut add = |role, hosts: &str| {
        authority.add(Member::node(role, hosts).expect("a valid name"), &Grants::default(), 365)
    };
    let master = add(Role::Master, HOST)?;
    let agents = (0..agents).map(|agent| add(Role::Agent, &format!("host-{agent},{}", address(agent))));
    let agents = agents.collect::<Result<_, _>>()?;
    // The master's process waits for its election as this operator.
    let operator = Member::principal(Role::Operator, "admin", None).expect("a valid name");
    authority.add(operator, &Grants::default(), 365)?;
    authority.save()?;
    Ok((master, agents))
}

fn start_secure_master(bundle: &Path) -> Master {
    let directory = new_directory();
    std::os::unix::fs::symlink(bundle, directory.path().join("security"))
        .expect("failed to link the directory");
    Master::start_with(directory, &[])
}

/// Returns the time until all agents have reregistered, and the master's CPU time. Without bundles, they use no TLS.
async fn fail_over(mut master: Master, shape: Shape, bundles: &[PathBuf]) -> (Duration, Duration) {
    let pid = format!("master@{}", master.line()).parse().expect("invalid master address");
    let mut all = Vec::new();
    for agent in 0..shape.agents {
        let mut node = Node::builder().simplex().bind(SocketAddr::new(address(agent).into(), 0));
        if let Some(bundle) = bundles.get(agent) {
            let (tls, policy) = transport(Some(bundle), Role::Agent).expect("an invalid bundle");
            node = node.tls(tls.expect("a bundle enables TLS")).access_policy(Arc::new(policy)).duplex();
        }
        let node = node.start().await.expect("failed to start a node; raise the open file limit");
        all.push((Agents::start(&node, &pid, std::iter::once(shape.message(agent))), node));
    }
    let before = master.cpu();
    let started = Instant::now();
    let reregistrations =
        futures::stream::iter(&all).for_each_concurrent(CONCURRENCY, async |(agents, _)| {
            agents.reregister().await;
        });
    reregistrations.await;
    let elapsed = started.elapsed();
    let cpu = master.cpu() - before;
    drop(master);
    futures::future::join_all(all.iter().map(|(_, node)| node.shutdown())).await;
    (elapsed, cpu)
}

/// Opens a connection for each of `count` requests.
async fn connect(address: &str, tls: &Tls, count: usize) {
    let url = format!("https://{address}/health");
    for _ in 0..count {
        let client = Client::builder().tls(tls).build();
        client.request(Method::GET, &url, HeaderMap::new(), "").await.expect("no response");
    }
}

/// Returns the CPU time in milliseconds for a mutual TLS connection with one request: the master's, and that of
/// OpenSSL alone.
async fn handshakes(master_bundle: &Path, agent_bundle: &Path, count: usize) -> (f64, f64) {
    let tls = transport(Some(agent_bundle), Role::Agent)
        .expect("an invalid bundle")
        .0
        .expect("a bundle enables TLS");
    let mut master = start_secure_master(master_bundle);
    let address = master.line();
    let each = |cpu: Duration| cpu.as_secs_f64() * 1e3 / count as f64;
    let (mut own, mut bare) = (Vec::new(), Vec::new());
    for _ in 0..crate::ROUNDS {
        let before = master.cpu();
        connect(&address, &tls, count).await;
        own.push(each(master.cpu() - before));
        let (address, server) = bare_tls::serve(master_bundle, count);
        connect(&address.to_string(), &tls, count).await;
        bare.push(each(server.join().expect("the server has failed")));
    }
    (bars::median(own), bars::median(bare))
}

pub(crate) async fn measure(shape: Shape) -> String {
    let directory = new_directory();
    let (master, agents) = issue(directory.path(), shape.agents).expect("failed to set up the profile");
    let (own, bare) = handshakes(&master, &agents[0], shape.agents.min(SHAPE.agents) / 2).await;
    println!(
        "\nCPU time of a handshake with one request: {own:.2} ms in the master, {bare:.2} ms in OpenSSL alone"
    );
    for (name, master, bundles) in
        [("default", Master::start(), &[][..]), ("secure", start_secure_master(&master), &agents)]
    {
        let (elapsed, cpu) = fail_over(master, shape, bundles).await;
        println!(
            "{shape}, {name} profile: {:.2} s, of which the master's CPU time is {:.2} s",
            elapsed.as_secs_f64(),
            cpu.as_secs_f64()
        );
    }
    Limit::AtMost(1.5).bar("failover/secure/handshake_times_openssl", own / bare)
}
