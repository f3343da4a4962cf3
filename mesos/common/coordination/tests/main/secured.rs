//! A server that requires SASL, reached through the TLS tunnel of the manual.

use std::net::Ipv4Addr;
use std::process::{Child, Command};

use libprocess::Node;
use mesos_coordination::Candidacy;
use mesos_testing::{ZooKeeper, free_port, skip};

use crate::fixture::{Candidate, port, watch};

const MANUAL: &str = include_str!("../../../../docs/high-availability.md");
const CERTIFICATE: &str = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=zk1.example -keyout key.pem -out ca.pem \
                           2>/dev/null && cat key.pem ca.pem >server.pem";

struct Tunnel(Child);

impl Drop for Tunnel {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn election_works_with_sasl_through_a_tls_tunnel() {
    if Command::new("haproxy").arg("-v").output().is_err() {
        return skip("HAProxy is missing; install Debian's 'haproxy'");
    }
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name).display().to_string();
    assert!(Command::new("sh").args(["-c", CERTIFICATE]).current_dir(&directory).status().unwrap().success());
    let (secure_port, tunnel_port) = (free_port(), free_port());
    let settings = format!(
        "secureClientPort={secure_port}\nsecureClientPortAddress=127.0.0.1\nssl.clientAuth=none\nssl.keyStore.location={}\n\
         serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory\nsessionRequireClientSASLAuth=true\n\
         authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n",
        path("server.pem")
    );
    let Some(_zookeeper) = ZooKeeper::start_with(Ipv4Addr::LOCALHOST, 1, &settings) else { return };
    let (_, example) = MANUAL.split_once("```haproxy\n").unwrap();
    let config = example.split_once("```").unwrap().0.replace("/etc/mesos/zookeeper-ca.pem", &path("ca.pem"));
    let config = config.replace("zk1.example:2281", &format!("127.0.0.1:{secure_port}"));
    std::fs::write(path("haproxy.cfg"), config.replace(":12181", &format!(":{tunnel_port}"))).unwrap();
    let _tunnel = Tunnel(Command::new("haproxy").args(["-db", "-f", &path("haproxy.cfg")]).spawn().unwrap());

    let url = |password: &str| format!("zk://mesos:{password}@127.0.0.1:{tunnel_port}/mesos?sasl=digest-md5");
    let mut candidate = Candidate::enter(&url("sesame"), 5050).await;
    let node = Node::builder().start().await.unwrap();
    assert_eq!(watch(&node, &url("sesame")).until(port).await, 5050);
    let error =
        watch(&node, &url("wrong")).until(|detected| detected.as_ref().err().map(ToString::to_string)).await;
    assert!(error.contains("authentication failed"), "{error}");
    assert_eq!(candidate.notifications.drain(), Vec::<Candidacy>::new());
}
