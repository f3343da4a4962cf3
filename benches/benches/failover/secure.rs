//! Failover with and without the secure profile. The agents share one connection, so TLS handshakes are
//! measured separately.

use std::path::Path;
use std::sync::Arc;

use bars::Limit;
use bench_support::agents::Agents;
use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method};
use libprocess::tls::Tls;
use mesos_auth::Role;
use mesos_auth::authority::{Authority, Grants, Member};
use mesos_daemon::security::transport;
use mesos_master::Flags;
use stout::flags::{Parsed, Parser};

use crate::master::{Master, new_directory};
use crate::shape::Shape;

pub(crate) const SHAPE: Shape = Shape::new(10_000, 5, 2);
const HOST: &str = "127.0.0.1";

/// Returns the profile's flags if a master's directory has a certificate authority.
pub(crate) fn flags(directory: &Path) -> Option<Flags> {
    let security = directory.join("security").canonicalize().ok()?.display().to_string();
    let arguments = ["--profile=secure", "--security_dir", &security, "--ip", HOST, "--port=0"];
    match Parser::new("master", "").presets(Flags::presets).parse(arguments).expect("invalid flags") {
        Parsed::Flags { flags, .. } => Some(flags),
        Parsed::Help(_) | Parsed::Version => None,
    }
}

async fn start_secure() -> std::io::Result<(Master, Node)> {
    let directory = new_directory();
    let mut authority = Authority::create(&directory.path().join("security"))?;
    let mut add =
        |member: Result<Member, String>| authority.add(member.expect("a valid name"), &Grants::default(), 1);
    add(Member::node(Role::Master, HOST))?;
    add(Member::principal(Role::Operator, "admin", None))?;
    let bundle = add(Member::node(Role::Agent, HOST))?;
    authority.save()?;
    let (tls, policy) = transport(Some(&bundle), Role::Agent)?;
    let node = Node::builder().tls(tls.expect("a bundle enables TLS")).access_policy(Arc::new(policy));
    Ok((Master::start_with(directory, &[]), node.start().await?))
}

async fn seconds((mut master, node): (Master, Node), shape: Shape) -> f64 {
    let pid = format!("master@{}", master.line()).parse().expect("invalid master address");
    let elapsed = Agents::start(&node, &pid, shape.messages()).reregister().await;
    node.shutdown().await;
    elapsed.as_secs_f64()
}

/// Returns the master's CPU time in seconds for a new mutual TLS connection with one request.
async fn handshake(mut master: Master, tls: &Tls, count: usize) -> f64 {
    let url = format!("https://{}/health", master.line());
    let before = master.cpu().await;
    for _ in 0..count {
        Client::builder()
            .tls(tls)
            .build()
            .request(Method::GET, &url, HeaderMap::new(), "")
            .await
            .expect("no response");
    }
    (master.cpu().await - before).as_secs_f64() / count as f64
}

pub(crate) async fn measure(shape: Shape) -> String {
    let secure_cluster = async || start_secure().await.expect("failed to set up the profile");
    let (mut default, mut secure) = (Vec::new(), Vec::new());
    for _ in 0..crate::ROUNDS {
        default.push(
            seconds((Master::start(), Node::builder().start().await.expect("failed to start a node")), shape)
                .await,
        );
        secure.push(seconds(secure_cluster().await, shape).await);
    }
    let (default, secure) = (bars::median(default), bars::median(secure));
    let (master, node) = secure_cluster().await;
    let handshake = handshake(master, node.tls().expect("a secure node"), shape.agents / 10).await * 1e3;
    println!(
        "\n{shape}: {default:.2} s by default, {secure:.2} s with the secure profile, {handshake:.2} ms per handshake"
    );
    Limit::AtMost(2.0).bar("failover/secure/times_the_default", secure / default)
}
