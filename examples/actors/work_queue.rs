//! Composing actor futures: joining several (`collect`), racing them (`select`), timeouts and cancellation.
//!
//! ```text
//! cargo run --example work_queue
//! ```

use std::collections::VecDeque;
use std::error::Error;
use std::time::Duration;

use libprocess::{Clock, Context, Future, Node, Pid, Process, Promise, Time, collect, select};

/// Assigns one job at a time to each worker, and queues jobs while all workers are busy.
struct Dispatcher {
    idle: Vec<Pid<Worker>>,
    waiting: VecDeque<(u32, Promise<String>)>,
}

impl Process for Dispatcher {}

impl Dispatcher {
    /// Queues a job and immediately returns a future for its result.
    fn submit(&mut self, cx: &mut Context<Self>, job: u32) -> Future<String> {
        let (promise, result) = Promise::pair();
        self.waiting.push_back((job, promise));
        self.assign(cx);
        result
    }

    fn assign(&mut self, cx: &mut Context<Self>) {
        while let Some((job, promise)) = self.waiting.pop_front() {
            if !promise.is_wanted() {
                println!("job {job}: canceled");
                promise.discard();
                continue;
            }
            let Some(worker) = self.idle.pop() else { return self.waiting.push_front((job, promise)) };
            // An actor never blocks: the worker's result comes back through the mailbox as another closure.
            let done = worker.ask_future(move |worker, cx| worker.work(cx, job));
            cx.spawn(done, move |dispatcher, cx, done| {
                promise.complete(done);
                dispatcher.idle.push(worker);
                dispatcher.assign(cx);
            });
        }
    }
}

struct Worker {
    name: &'static str,
    takes: Duration,
}

impl Process for Worker {}

impl Worker {
    /// Simulates a job by sleeping on the node's clock.
    fn work(&mut self, cx: &mut Context<Self>, job: u32) -> Future<String> {
        let name = self.name;
        cx.node().clock().sleep(self.takes).then(move |()| format!("job {job} by {name}"))
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    // A paused clock makes the output deterministic.
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await?;
    let worker = |name, seconds| node.spawn(Worker { name, takes: Duration::from_secs(seconds) });
    let idle = vec![worker("snail", 60), worker("hare", 2)];
    let dispatcher = node.spawn(Dispatcher { idle, waiting: VecDeque::new() });
    let submit = |job| dispatcher.ask_future(move |dispatcher, cx| dispatcher.submit(cx, job));
    let pass = async |seconds| {
        // Let the actors set their timers before the clock advances.
        clock.settle().await;
        clock.advance(Duration::from_secs(seconds)).await;
    };

    // Wait for all results, in submission order.
    let all = collect([submit(1), submit(2), submit(3)]);
    pass(60).await;
    for result in all.await? {
        println!("{result}");
    }

    // Wait for the first result; the other futures are canceled.
    let first = select([submit(4), submit(5)]);
    pass(2).await;
    let (place, result) = first.await?;
    println!("first: {result}, number {place} of the two");

    // Apply a timeout. This job is queued behind others, and never reaches a worker once it is discarded.
    let (busy, late) = (collect([submit(6), submit(7)]), submit(8));
    let late = late.after(&clock, Duration::from_secs(1), |late| {
        late.discard();
        Future::failed("job 8: timed out after one second")
    });
    pass(1).await;
    println!("{}", late.await.err().ok_or("job 8 should have timed out")?);
    pass(59).await;
    println!("{}", busy.await?.join(", "));

    node.shutdown().await;
    Ok(())
}
