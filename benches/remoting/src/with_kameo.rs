//! kameo over libp2p. It uses TCP with Noise and Yamux, as its own `bootstrap` does, but no multicast discovery.

use futures::StreamExt;
use kameo::actor::{RemoteActorRef, Spawn};
use kameo::message::{Context, Message};
use kameo::remote::{Behaviour, messaging};
use libp2p::swarm::SwarmEvent;
use libp2p::{Multiaddr, Swarm, SwarmBuilder, noise, tcp, yamux};
use serde::{Deserialize, Serialize};

#[derive(kameo::Actor, kameo::RemoteActor)]
struct Counter(u64);

#[derive(Serialize, Deserialize)]
struct Bump;

#[kameo::remote_message]
impl Message<Bump> for Counter {
    type Reply = u64;

    async fn handle(&mut self, _bump: Bump, _context: &mut Context<Self, u64>) -> u64 {
        self.0 += 1;
        self.0
    }
}

fn swarm() -> Swarm<Behaviour> {
    let builder = SwarmBuilder::with_new_identity().with_tokio();
    let builder =
        builder.with_tcp(tcp::Config::default().nodelay(true), noise::Config::new, yamux::Config::default);
    let behaviour = |key: &libp2p::identity::Keypair| {
        Behaviour::new(key.public().to_peer_id(), messaging::Config::default())
    };
    let swarm = builder.expect("no transport").with_behaviour(behaviour).expect("no behaviour").build();
    swarm.behaviour().init_global();
    swarm
}

pub(crate) async fn serve() -> String {
    let mut swarm = swarm();
    swarm.listen_on("/ip4/127.0.0.1/tcp/0".parse().expect("an invalid address")).expect("failed to listen");
    let address = loop {
        if let SwarmEvent::NewListenAddr { address, .. } = swarm.select_next_some().await {
            break address;
        }
    };
    tokio::spawn(swarm.for_each(async |_| ()));
    let counter = Counter::spawn(Counter(0));
    let remote = counter.into_remote_ref().await;
    // The actor stops with its last local reference.
    std::mem::forget(counter);
    // The reference needs a format that has byte strings.
    let encoded = rmp_serde::to_vec(&remote).expect("failed to encode the reference");
    serde_json::to_string(&(address, encoded)).expect("failed to encode the address")
}

pub(crate) async fn measure(server: &str) -> f64 {
    let mut swarm = swarm();
    let (address, encoded): (Multiaddr, Vec<u8>) = serde_json::from_str(server).expect("an invalid address");
    let counter: RemoteActorRef<Counter> = rmp_serde::from_slice(&encoded).expect("an invalid reference");
    swarm.dial(address).expect("failed to connect");
    while !matches!(swarm.select_next_some().await, SwarmEvent::ConnectionEstablished { .. }) {}
    tokio::spawn(swarm.for_each(async |_| ()));
    crate::time(async move || counter.ask(&Bump).await.expect("no reply")).await
}
