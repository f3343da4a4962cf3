//! The workload of each row, with checks of its results.

use std::time::{Duration, Instant};

use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::library::{Actor, Gate, Library, TIMERS, Tell, Worker};
use crate::measure::{Sample, Stopwatch};

/// Number of actors in the ring, fan-out and timer workloads.
pub(crate) const ACTOR_COUNT: usize = 1000;
/// Number of messages in flight per pair.
const BALLS: usize = 1000;
const PAIRS: usize = 2;

/// Measures producers that send to one actor continuously.
pub(crate) async fn tell<L: Library>(library: L, producers: u64, count: u64) -> Sample {
    let each = count / producers;
    let gate = Gate::new(1);
    let actor = library.spawn(1, Worker::awaiting(each * producers, gate)).await;
    let watch = Stopwatch::start();
    for producer in 0..producers {
        let actor = actor.clone();
        library.client(producer as usize, async move {
            for _ in 0..each {
                actor.tell(Tell::Add(1)).await;
            }
        });
    }
    gate.wait().await;
    let sample = watch.stop(each * producers);
    assert_eq!(actor.bump().await, each * producers + 1, "the actor received every message exactly once");
    sample
}

/// Measures clients that ask one actor, each with one request in flight.
pub(crate) async fn ask<L: Library>(library: L, clients: u64, count: u64, timed: bool) -> Sample {
    let each = count / clients;
    let actor = library.spawn(1, Worker::new(Gate::new(1))).await;
    let (done, mut results) = mpsc::unbounded_channel();
    let watch = Stopwatch::start();
    for client in 0..clients {
        let (actor, done) = (actor.clone(), done.clone());
        library.client(client as usize, async move {
            let latencies =
                if timed { asks_timed(&actor, each).await } else { asks(&actor, each, clients == 1).await };
            // The receiver outlives the clients.
            let _ = done.send(latencies);
        });
    }
    let mut latencies = Vec::new();
    for _ in 0..clients {
        latencies.extend(results.recv().await.expect("a client exited early"));
    }
    let sample = watch.stop(each * clients);
    assert_eq!(actor.bump().await, each * clients + 1, "the actor replied to every request exactly once");
    if timed { Sample::default().with_latencies(latencies) } else { sample }
}

/// Like [`ask`], with tokio tasks as the clients of every library. `awaits` selects the async handler.
pub(crate) async fn tokio_ask<L: Library>(
    library: L,
    tokio: &Handle,
    clients: u64,
    count: u64,
    awaits: bool,
) -> Sample {
    let each = count / clients;
    let actor = library.spawn(1, Worker::new(Gate::new(1))).await;
    let (mut tasks, watch) = (JoinSet::new(), Stopwatch::start());
    for _ in 0..clients {
        let actor = actor.clone();
        let client = async move {
            for sent in 0..each {
                let seen = if awaits { actor.bump_async().await } else { actor.bump().await };
                assert!(seen > sent, "unexpected count {seen} after {sent} requests");
            }
        };
        tasks.spawn_on(client, tokio);
    }
    tasks.join_all().await;
    let sample = watch.stop(each * clients);
    assert_eq!(actor.bump().await, each * clients + 1, "the actor replied to every request exactly once");
    sample
}

/// Measures one tokio task that asks an actor over loopback.
pub(crate) async fn remote_ask<L: Library>(library: L, tokio: &Handle, count: u64) -> Sample {
    let actor = library.spawn(1, Worker::new(Gate::new(1))).await;
    tokio.spawn(L::remote_asks(actor, count)).await.expect("the client panicked")
}

/// Measures how long after its deadline the handler of a timer runs.
pub(crate) async fn timer_lateness<L: Library>(library: L, count: u64) -> Sample {
    let mut lateness = Vec::new();
    for round in 0..count.div_ceil(TIMERS as u64) {
        let gate = Gate::timed(TIMERS);
        let actor = library.spawn(1, Worker::new(gate)).await;
        ready(std::slice::from_ref(&actor)).await;
        // The deadlines fall on different parts of a millisecond.
        let (armed, first) = (Instant::now(), Duration::from_micros(5000 + 250 * round));
        actor.tell(Tell::Arm(first)).await;
        gate.wait().await;
        for (fired, delay) in gate.arrivals().into_iter().zip(crate::library::timers(first)) {
            lateness.push(u32::try_from((fired - (armed + delay)).as_nanos()).unwrap_or(u32::MAX));
        }
    }
    Sample::default().with_latencies(lateness)
}

async fn asks<A: Actor>(actor: &A, count: u64, alone: bool) -> Vec<u32> {
    let mut last = 0;
    for _ in 0..count {
        let seen = actor.bump().await;
        assert!(if alone { seen == last + 1 } else { seen > last }, "unexpected count {seen} after {last}");
        last = seen;
    }
    Vec::new()
}

async fn asks_timed<A: Actor>(actor: &A, count: u64) -> Vec<u32> {
    // Touch the memory first, or page faults would show up as the highest latencies.
    let mut latencies = vec![u32::MAX; count as usize];
    for latency in &mut latencies {
        let asked = Instant::now();
        actor.bump().await;
        *latency = u32::try_from(asked.elapsed().as_nanos()).unwrap_or(u32::MAX);
    }
    latencies
}

/// Measures two pairs of actors, each with many messages in flight.
pub(crate) async fn pairs<L: Library>(library: L, hops: u64) -> Sample {
    let each = hops / (PAIRS * BALLS) as u64;
    let gate = Gate::new(PAIRS * BALLS);
    let mut pairs = Vec::new();
    for place in 0..PAIRS {
        pairs.push(ring(&library, place, 2, gate).await);
    }
    let watch = Stopwatch::start();
    for _ in 0..BALLS {
        for pair in &pairs {
            pair[0].tell(Tell::Ball(each - 1)).await;
        }
    }
    gate.wait().await;
    let sample = watch.stop(each * (PAIRS * BALLS) as u64);
    for pair in &pairs {
        check(pair, each * BALLS as u64).await;
    }
    sample
}

/// Measures one message passed around a ring of actors. With two actors this is ping-pong.
pub(crate) async fn ring_pass<L: Library>(library: L, actors: usize, hops: u64) -> Sample {
    let gate = Gate::new(1);
    let actors = ring(&library, 0, actors, gate).await;
    let watch = Stopwatch::start();
    actors[0].tell(Tell::Ball(hops - 1)).await;
    gate.wait().await;
    let sample = watch.stop(hops);
    check(&actors, hops).await;
    sample
}

/// Measures a sender that sends to many actors and waits for all of them before each next round.
pub(crate) async fn fan_out<L: Library>(library: L, messages: u64) -> Sample {
    let rounds = messages / ACTOR_COUNT as u64;
    let gate = Gate::new(0);
    let mut actors = Vec::new();
    for place in 0..ACTOR_COUNT {
        actors.push(library.spawn(place, Worker::new(gate)).await);
    }
    ready(&actors).await;
    let watch = Stopwatch::start();
    for _ in 0..rounds {
        gate.close(ACTOR_COUNT);
        for actor in &actors {
            actor.tell(Tell::Touch).await;
        }
        gate.wait().await;
    }
    let sample = watch.stop(rounds * ACTOR_COUNT as u64);
    check(&actors, rounds * ACTOR_COUNT as u64).await;
    sample
}

/// Measures the actor life cycle: spawns the actors, sends each a message, then stops them all.
pub(crate) async fn life_cycle<L: Library>(library: L, actors: u64) -> Sample {
    let gate = Gate::new(actors as usize);
    let watch = Stopwatch::start();
    let mut alive = Vec::with_capacity(actors as usize);
    for place in 0..actors {
        let actor = library.spawn(place as usize, Worker::new(gate)).await;
        actor.tell(Tell::Add(1)).await;
        alive.push(actor);
    }
    for actor in alive {
        actor.tell(Tell::Finish).await;
    }
    gate.wait().await;
    watch.stop(actors)
}

/// Measures actors that set timers, each of which fires as a message.
pub(crate) async fn timers<L: Library>(library: L, timers: u64) -> Sample {
    let count = (timers as usize / TIMERS).clamp(1, ACTOR_COUNT);
    let gate = Gate::new(count * TIMERS);
    let mut actors = Vec::new();
    for place in 0..count {
        actors.push(library.spawn(place, Worker::new(gate)).await);
    }
    ready(&actors).await;
    let watch = Stopwatch::start();
    for (n, actor) in actors.iter().enumerate() {
        actor.tell(Tell::Arm(Duration::from_millis(50) + Duration::from_micros(n as u64))).await;
    }
    gate.wait().await;
    let sample = watch.stop((count * TIMERS) as u64);
    check(&actors, (count * TIMERS) as u64).await;
    // Wall time only reflects the configured delays.
    Sample { wall: f64::NAN, ..sample }
}

/// Spawns a ring of actors, each with the next as its neighbor.
async fn ring<L: Library>(library: &L, place: usize, count: usize, gate: &'static Gate) -> Vec<L::Actor> {
    let mut actors = Vec::new();
    for _ in 0..count {
        actors.push(library.spawn(place, Worker::new(gate)).await);
    }
    for (n, actor) in actors.iter().enumerate() {
        actor.tell(Tell::Meet(actors[(n + 1) % count].clone())).await;
    }
    ready(&actors).await;
    actors
}

/// Waits until all actors have started.
pub(crate) async fn ready<A: Actor>(actors: &[A]) {
    for actor in actors {
        assert_eq!(actor.bump().await, 1, "an actor's count starts at zero");
    }
}

/// Asserts that the actors received `messages` messages, excluding those sent by [`ready`] and this function.
async fn check<A: Actor>(actors: &[A], messages: u64) {
    let mut seen = 0;
    for actor in actors {
        seen += actor.bump().await - 2;
    }
    assert_eq!(seen, messages, "the actors received every message exactly once");
}
