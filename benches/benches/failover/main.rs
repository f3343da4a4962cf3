//! Benchmark of master failover: the time until all agents have reregistered.
//!
//! Run with `cargo bench --bench failover [-- --quick] [SHAPE...]`. Simulated agents all reregister at once
//! with a newly elected master, and the benchmark measures the time until the last one is admitted. The
//! master's on-disk registry starts empty, so it must write every agent; its successor finds them already
//! there.
//!
//! The agents first run in the master's process, then in a separate one. In the second case the master's CPU
//! time is compared with one thread that only decodes and stores the same bytes. A full run takes several
//! minutes; select shapes, such as `2000x5x20`, for a shorter one. `secure-largest` adds a secure failover with as many
//! agents as the open file limit allows.

mod bare_tls;
mod baseline;
mod master;
mod secure;

use std::process::ExitCode;

use bars::Limit;
use bench_support::agents::Agents;
use bench_support::shape::Shape;
use libprocess::Node;
use master::Master;

/// Cluster shape, limit in seconds for in-process reregistration, and the memory in MiB that a Mesos 1.5.2
/// master uses for that shape, where measured.
const SHAPES: [(Shape, Option<f64>, Option<f64>); 14] = [
    (Shape::new(2_000, 5, 10).with_completed(5, 10), None, Some(677.0)),
    (Shape::new(2_000, 5, 20), None, Some(803.0)),
    (Shape::new(20_000, 1, 5), None, Some(914.0)),
    (Shape::new(1_000, 5, 2), None, None),
    (Shape::new(5_000, 5, 2), None, None),
    (Shape::new(10_000, 5, 2), None, Some(764.0)),
    (Shape::new(20_000, 5, 2), None, None),
    (Shape::new(40_000, 5, 2), Some(3.0), Some(2_926.0)),
    (Shape::new(100_000, 5, 2), None, None),
    (Shape::new(1_000, 5, 2).with_completed(5, 20), None, None),
    (Shape::new(5_000, 5, 2).with_completed(5, 20), None, None),
    (Shape::new(10_000, 5, 2).with_completed(5, 20), None, Some(3_490.0)),
    (Shape::new(20_000, 5, 2).with_completed(5, 20), None, None),
    (Shape::new(40_000, 5, 2).with_completed(5, 20), Some(18.0), None),
];

/// Number of rounds whose median is compared with a time limit.
const ROUNDS: usize = 3;

/// Limit on CPU time, as a multiple of the decode-and-store baseline.
const BASELINE_RATIO_MAX: f64 = 6.0;

/// Limit on memory, as a fraction of Mesos 1.5.2's usage.
const SHARE_OF_MEMORY_MAX: f64 = 0.5;

/// The same allocator as `mesos master`.
#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments.iter().any(|argument| argument == master::FLAG) {
        return master::child(&arguments);
    }
    let quick = bars::is_quick();
    let scaled = |shape: Shape| if quick { Shape { agents: shape.agents / 100, ..shape } } else { shape };
    let named: Vec<&String> = arguments.iter().filter(|argument| !argument.starts_with("--")).collect();
    let wanted = |shape: Shape| named.is_empty() || named.iter().any(|name| **name == shape.to_string());
    println!(
        "Shapes are agents x frameworks x tasks per framework and agent, + completed frameworks x tasks.\n"
    );
    let shapes = || SHAPES.into_iter().filter(|(shape, ..)| wanted(*shape));
    let mut bars = measure_in_process(shapes().map(|(shape, seconds_max, _)| (scaled(shape), seconds_max)));
    println!();
    let runtime = tokio::runtime::Runtime::new().expect("failed to start the runtime");
    bars.extend(
        runtime.block_on(measure_over_network(shapes().map(|(shape, _, memory)| (scaled(shape), memory)))),
    );
    if wanted(secure::SHAPE) {
        bars.push(runtime.block_on(secure::measure(scaled(secure::SHAPE))));
    }
    if named.iter().any(|name| *name == secure::LARGEST) {
        bars.push(runtime.block_on(secure::measure(scaled(secure::largest_shape()))));
    }
    println!();
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}

fn measure_in_process(shapes: impl Iterator<Item = (Shape, Option<f64>)>) -> Vec<String> {
    let mut bars = Vec::new();
    println!(
        "{:<22}{:>10}{:>14}{:>10}{:>20}",
        "in one process", "seconds", "tasks/second", "MiB", "seconds if known"
    );
    for (shape, seconds_max) in shapes {
        // Completed tasks are slow to generate, and those shapes are well within their limit.
        let rounds = if seconds_max.is_some() && !shape.has_completed() { ROUNDS } else { 1 };
        let mut samples: Vec<f64> = (1..rounds).map(|_| Master::start_with_agents(shape).seconds()).collect();
        let mut master = Master::start_with_agents(shape);
        samples.push(master.seconds());
        let seconds = bars::median(samples);
        let rate = shape.live_tasks() as f64 / seconds;
        print!("{shape:<22}{seconds:>10.2}{rate:>14.0}{:>10.0}", master.peak_memory());
        // Completed tasks do not affect the registry and are slow to generate.
        if !shape.has_completed() {
            print!("{:>20.2}", master.successor(shape).seconds());
        }
        println!();
        if let Some(max) = seconds_max {
            bars.push(Limit::AtMost(max).bar(&format!("failover/together/{shape}/seconds"), seconds));
        }
    }
    bars
}

async fn measure_over_network(shapes: impl Iterator<Item = (Shape, Option<f64>)>) -> Vec<String> {
    let mut bars = Vec::new();
    let columns =
        ["seconds", "CPU", "limit", "CPU/limit", "MiB", "KiB/task"].map(|column| format!("{column:>10}"));
    println!("{:<22}{}", "over the wire", columns.concat());
    for (shape, memory_of_mesos) in shapes {
        let limit = baseline::decode_and_insert(shape).as_secs_f64();
        let mut master = Master::start();
        let pid = format!("master@{}", master.line()).parse().expect("invalid master address");
        let node = Node::builder().simplex().start().await.expect("failed to start a node on loopback");
        let agents = Agents::start(&node, &pid, shape.messages());
        let before = master.cpu();
        let seconds = agents.reregister().await.as_secs_f64();
        let cpu = (master.cpu() - before).as_secs_f64();
        let (times, memory) = (cpu / limit, master.peak_memory());
        node.shutdown().await;
        let each = memory * 1024.0 / shape.live_tasks() as f64;
        println!("{shape:<22}{seconds:>10.2}{cpu:>10.2}{limit:>10.2}{times:>10.1}{memory:>10.0}{each:>10.1}");
        let bar = |limit: f64, name: &str, figure| {
            Limit::AtMost(limit).bar(&format!("failover/apart/{shape}/{name}"), figure)
        };
        bars.push(bar(BASELINE_RATIO_MAX, "times_the_limit", times));
        bars.extend(memory_of_mesos.map(|theirs| bar(theirs * SHARE_OF_MEMORY_MAX, "mib", memory)));
    }
    bars
}
