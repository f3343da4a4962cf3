//! Duplex connections whose address a certificate proves.

use std::net::SocketAddr;
use std::sync::Arc;

use libprocess::http::{AccessPolicy, Certificate};
use libprocess::tls::Tls;
use libprocess::{Node, NodeBuilder, Pid};
use tempfile::TempDir;

use super::authority::{Authority, LOCALHOST, Subject};
use super::verifying;
use crate::remote::relay::{Relayed, behind_nat, eventually};
use crate::remote::support::{Recorder, bodies, until};

#[derive(Debug)]
struct ByAddress;

impl AccessPolicy for ByAddress {
    fn proves_address(&self, _own: SocketAddr, claimed: SocketAddr, certificate: &Certificate) -> bool {
        certificate.addresses.contains(&claimed.ip())
    }
}

struct Cluster {
    authority: Authority,
    _directory: TempDir,
}

impl Cluster {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let authority = Authority::new(directory.path(), "authority");
        std::fs::write(authority.path("revoked"), "").unwrap();
        Self { authority, _directory: directory }
    }

    fn secure(&self, builder: NodeBuilder, subject: Subject) -> NodeBuilder {
        self.authority.issue(subject.dns, subject);
        let mut settings = verifying(self.authority.settings(subject.dns));
        settings.revoked_file = Some(self.authority.path("revoked"));
        builder.tls(Tls::new(settings).unwrap())
    }

    async fn server(&self) -> Relayed {
        let builder = Node::builder().access_policy(Arc::new(ByAddress));
        Relayed::start(self.secure(builder, Subject { dns: "server", serial: 1, ..LOCALHOST })).await
    }
}

const CLIENT: Subject = Subject { dns: "client", serial: 2, ..LOCALHOST };

/// Starts a node that links to the server, and has the server link back.
async fn connect(builder: NodeBuilder, server: &Relayed) -> Pid<Recorder> {
    let client = builder.start().await.unwrap().spawn_as("recorder", Recorder::default()).unwrap();
    let (to, back) = (server.recorder.upid().clone(), client.upid().clone());
    client.ask(move |_, cx| (cx.link(&to), cx.send_raw(&to, "note", Vec::new()))).await.unwrap();
    until(&server.recorder, |recorder| recorder.notes.drain(..).count() == 1).await;
    server
        .recorder
        .ask(move |_, cx| (cx.link(&back), cx.send_raw(&back, "note", b"welcome".to_vec())))
        .await
        .unwrap();
    client
}

#[tokio::test]
async fn certificate_lets_a_node_without_a_reachable_port_receive_messages_until_it_is_revoked() {
    let cluster = Cluster::new();
    let (server, (_socket, builder)) = (cluster.server().await, behind_nat());
    let client = connect(cluster.secure(builder, CLIENT), &server).await;
    until(&client, |recorder| recorder.notes.len() == 1).await;
    assert!(server.node.uses_incoming_connection(client.upid().address()));
    std::fs::write(cluster.authority.path("revoked"), "02").unwrap();
    until(&server.recorder, |recorder| recorder.exits.len() == 1).await;
    assert!(!server.node.uses_incoming_connection(client.upid().address()));
}

#[tokio::test]
async fn certificate_for_another_address_proves_nothing() {
    let cluster = Cluster::new();
    let (server, (_socket, builder)) = (cluster.server().await, behind_nat());
    let subject = Subject { ip: Some("127.0.0.9"), ..CLIENT };
    let client = connect(cluster.secure(builder, subject), &server).await;
    until(&server.recorder, |recorder| recorder.exits.len() == 1).await;
    assert_eq!(bodies(&client).await.len(), 0);
}

#[tokio::test]
async fn owner_of_a_port_displaces_a_neighbor_that_claims_it() {
    for builder in [Node::builder().simplex(), Node::builder()] {
        let cluster = Cluster::new();
        let (server, owner) = (cluster.server().await, Relayed::start(cluster.secure(builder, CLIENT)).await);
        let claiming = Node::builder().advertise_port(owner.node.address().port());
        let subject = Subject { dns: "neighbor", serial: 3, ..LOCALHOST };
        let neighbor = connect(cluster.secure(claiming, subject), &server).await;
        until(&neighbor, |recorder| recorder.notes.len() == 1).await;

        owner.send(&server, "here");
        until(&server.recorder, |recorder| recorder.notes.len() == 1 && recorder.exits.len() == 1).await;
        server.send(&owner, "secret");
        until(&owner.recorder, |recorder| recorder.notes.len() == 1).await;
        assert_eq!(bodies(&neighbor).await, [b"welcome"]);
    }
}

#[tokio::test]
async fn renewal_and_revocation_of_either_certificate_break_no_link() {
    for renewed in [CLIENT, Subject { dns: "server", serial: 1, ..LOCALHOST }] {
        let cluster = Cluster::new();
        let server = cluster.server().await;
        let client = Relayed::start(cluster.secure(Node::builder(), CLIENT)).await;
        for (from, to) in [(&client, &server), (&server, &client)] {
            from.link(to).await;
            from.send(to, "before");
            until(&to.recorder, |recorder| recorder.notes.len() == 1).await;
        }
        assert_eq!(client.connections(), 0);
        cluster.authority.issue(renewed.dns, Subject { serial: 9, ..renewed });
        eventually(|| !server.node.uses_incoming_connection(client.node.address())).await;
        std::fs::write(cluster.authority.path("revoked"), format!("{:02x}", renewed.serial)).unwrap();
        tokio::time::sleep(std::time::Duration::from_secs(3)).await;
        for (from, to) in [(&client, &server), (&server, &client)] {
            from.send(to, "after");
            until(&to.recorder, |recorder| recorder.notes.len() == 2).await;
            assert_eq!(from.exits().await, 0);
        }
        eventually(|| client.connections() + server.connections() == 1).await;
    }
}
