//! Message throughput between two nodes over loopback.
//!
//! Both nodes run in this process, so the CPU time per message covers sender and receiver. There are two
//! baselines. One sends the same bytes, pre-encoded, in large chunks to a reader that only counts them. The
//! other uses hyper on both ends with one message in flight, because hyper waits for a response before
//! reusing a connection and messages must stay in order.

pub(crate) mod hyper;
mod stream;

use std::sync::Arc;

use bars::Limit;
use libprocess::{Context, Node, Process};
use tokio::sync::Notify;

use crate::Plan;
use crate::local::runtime;
use crate::measure::{Sample, Stopwatch};
use crate::report::number;

const COUNT: u64 = 200_000;
const BODY_BYTES: usize = 64;
const NAME: &str = "bench.Numbered";

/// Ten times the throughput of C++ libprocess on a comparable machine (26,000 to 40,000 per second), at a
/// tenth of its CPU time (22 to 35 µs per message).
const PER_SECOND_MIN: f64 = 200_000.0;
const CPU_MICROSECONDS_MAX: f64 = 3.3;

type Measure = fn(u64) -> Sample;

const OURS: usize = 0;
/// Name, divisor of the message count, and benchmark function.
const COMPETITORS: [(&str, u64, Measure); 3] =
    [("libprocess", 1, ours), ("bytes", 1, stream::measure), ("hyper", 50, hyper::measure)];

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    if !plan.wants("remote") {
        return Vec::new();
    }
    let rounds = plan.rounds;
    let mut best = [Sample::default(); COMPETITORS.len()];
    for round in 0..rounds {
        eprintln!("remote: round {} of {rounds}", round + 1);
        for ((_, part, measure), best) in COMPETITORS.iter().zip(&mut best) {
            *best = best.best(measure(plan.scaled(COUNT) / part));
        }
    }
    println!("\nMessages to another node over loopback, best of {rounds} rounds");
    println!("{:12}{:>14}{:>14}{:>14}", "", "per second", "wall ns", "cpu ns");
    for ((name, ..), sample) in COMPETITORS.iter().zip(&best) {
        let (wall, cpu) = (number(sample.wall), number(sample.cpu));
        println!("{name:12}{:>14.0}{wall:>14}{cpu:>14}", 1e9 / sample.wall);
    }
    vec![
        Limit::AtLeast(PER_SECOND_MIN).bar("actors/remote_per_second", 1e9 / best[OURS].wall),
        Limit::AtMost(CPU_MICROSECONDS_MAX).bar("actors/remote_cpu_microseconds", best[OURS].cpu / 1e3),
    ]
}

/// Returns a message body: the sequence number followed by padding.
fn body(number: u64) -> Vec<u8> {
    let mut body = Vec::with_capacity(BODY_BYTES);
    body.extend(number.to_le_bytes());
    body.resize(BODY_BYTES, b'.');
    body
}

fn number_of(body: &[u8]) -> Option<u64> {
    let number = body.first_chunk().copied().map(u64::from_le_bytes);
    number.filter(|_| body.len() == BODY_BYTES)
}

struct Receiver {
    seen: u64,
    awaited: u64,
    done: Arc<Notify>,
}

impl Process for Receiver {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw(NAME, |receiver, _cx, _from, body| {
            assert_eq!(number_of(body), Some(receiver.seen), "a message was lost or reordered");
            receiver.seen += 1;
            if receiver.seen == receiver.awaited {
                receiver.done.notify_one();
            }
        });
    }
}

struct Source;

impl Process for Source {}

fn ours(count: u64) -> Sample {
    let runtime = runtime();
    runtime.block_on(async {
        let start = || async { Node::builder().start().await.expect("failed to start a node on loopback") };
        let (near, far) = (start().await, start().await);
        let done = Arc::new(Notify::new());
        let receiver = far.spawn(Receiver { seen: 0, awaited: count, done: Arc::clone(&done) });
        let source = near.spawn(Source);
        // Wait until the receiver has installed its handlers.
        receiver.ask(|_, _| ()).await.expect("the receiver has terminated");

        let watch = Stopwatch::start();
        let (from, to, node) = (source.upid().clone(), receiver.upid().clone(), near.clone());
        let sending = near.run(async move {
            for number in 0..count {
                node.send_raw(&from, &to, NAME, body(number));
                // Apply backpressure, as any sender that outpaces the network must.
                if number % 1000 == 0 {
                    node.wait_for_capacity(&to).await;
                }
            }
        });
        done.notified().await;
        let sample = watch.stop(count);
        sending.await.expect("the sender failed");
        near.shutdown().await;
        far.shutdown().await;
        sample
    })
}
