//! How long does a new master take until all agents are back?
//!
//! `cargo bench --bench failover [-- --quick] [SHAPE...]`. Agents, which are made up, tell a master that was just
//! elected what runs on them, all at once; measured is the time until the last one has been taken in. The master keeps
//! its registry on disk and knows none of them, so that it has to write down each; its successor finds them there.
//! First the agents are in the process
//! of the master, then in another one; what the master's process needs then is held against one thread that only
//! decodes the same bytes and keeps them. A run takes some minutes; one of single shapes, such as `2000x5x20`, less.

mod limit;
mod master;
mod shape;

use std::process::ExitCode;

use bars::Limit;
use bench_support::returning::Agents;
use libprocess::Node;

use master::Master;
use shape::Shape;

/// Clusters; the seconds that their agents may take to come back in the process of the master; and the memory in MiB that a
/// master of Mesos 1.5.2 takes for them, where that was measured.
const SHAPES: [(Shape, Option<f64>, Option<f64>); 14] = [
    (Shape::new(2_000, 5, 10).after(5, 10), None, Some(677.0)),
    (Shape::new(2_000, 5, 20), None, Some(803.0)),
    (Shape::new(20_000, 1, 5), None, Some(914.0)),
    (Shape::new(1_000, 5, 2), None, None),
    (Shape::new(5_000, 5, 2), None, None),
    (Shape::new(10_000, 5, 2), None, Some(764.0)),
    (Shape::new(20_000, 5, 2), None, None),
    (Shape::new(40_000, 5, 2), Some(3.0), Some(2_926.0)),
    (Shape::new(100_000, 5, 2), None, None),
    (Shape::new(1_000, 5, 2).after(5, 20), None, None),
    (Shape::new(5_000, 5, 2).after(5, 20), None, None),
    (Shape::new(10_000, 5, 2).after(5, 20), None, Some(3_490.0)),
    (Shape::new(20_000, 5, 2).after(5, 20), None, None),
    (Shape::new(40_000, 5, 2).after(5, 20), Some(18.0), None),
];

/// The median of so many is held against a limit in seconds.
const ROUNDS: usize = 3;

/// How many times the processor time of one thread that only decodes and keeps.
const TIMES_THE_LIMIT_MAX: f64 = 6.0;

/// What part of the memory of Mesos 1.5.2.
const SHARE_OF_MEMORY_MAX: f64 = 0.5;

/// As in `mesos master`.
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
    println!("Agents x frameworks x tasks of each on an agent, and the same of what is over there.\n");
    let shapes = || SHAPES.into_iter().filter(|(shape, ..)| wanted(*shape));
    let mut bars = measure_together(shapes().map(|(shape, seconds_max, _)| (scaled(shape), seconds_max)));
    println!();
    let runtime = tokio::runtime::Runtime::new().expect("threads can be started");
    bars.extend(runtime.block_on(measure_apart(shapes().map(|(shape, _, memory)| (scaled(shape), memory)))));
    println!();
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}

fn measure_together(shapes: impl Iterator<Item = (Shape, Option<f64>)>) -> Vec<String> {
    let mut bars = Vec::new();
    println!(
        "{:<22}{:>10}{:>14}{:>10}{:>20}",
        "in one process", "seconds", "tasks/second", "MiB", "seconds if known"
    );
    for (shape, seconds_max) in shapes {
        // What is over takes long to make up, and its limit is far.
        let rounds = if seconds_max.is_some() && !shape.has_completed() { ROUNDS } else { 1 };
        let mut samples: Vec<f64> = (1..rounds).map(|_| Master::start_with_agents(shape).seconds()).collect();
        let mut master = Master::start_with_agents(shape);
        samples.push(master.seconds());
        let seconds = bars::median(samples);
        let rate = shape.live_tasks() as f64 / seconds;
        print!("{shape:<22}{seconds:>10.2}{rate:>14.0}{:>10.0}", master.memory_max());
        // The registry has nothing to do with what is over, which takes long to make up.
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

async fn measure_apart(shapes: impl Iterator<Item = (Shape, Option<f64>)>) -> Vec<String> {
    let mut bars = Vec::new();
    let columns =
        ["seconds", "CPU", "limit", "CPU/limit", "MiB", "KiB/task"].map(|column| format!("{column:>10}"));
    println!("{:<22}{}", "over the wire", columns.concat());
    for (shape, memory_of_mesos) in shapes {
        let limit = limit::decode_and_insert(shape).as_secs_f64();
        let mut master = Master::start();
        let pid = format!("master@{}", master.line()).parse().expect("the master has an address");
        let node = Node::builder().start().await.expect("loopback has a free port");
        let agents = Agents::start(&node, &pid, shape.messages());
        let before = master.cpu().await;
        let seconds = agents.reregister().await.as_secs_f64();
        let cpu = (master.cpu().await - before).as_secs_f64();
        let (times, memory) = (cpu / limit, master.memory_max());
        node.shutdown().await;
        let each = memory * 1024.0 / shape.live_tasks() as f64;
        println!("{shape:<22}{seconds:>10.2}{cpu:>10.2}{limit:>10.2}{times:>10.1}{memory:>10.0}{each:>10.1}");
        let bar = |limit: f64, name: &str, figure| {
            Limit::AtMost(limit).bar(&format!("failover/apart/{shape}/{name}"), figure)
        };
        bars.push(bar(TIMES_THE_LIMIT_MAX, "times_the_limit", times));
        bars.extend(memory_of_mesos.map(|theirs| bar(theirs * SHARE_OF_MEMORY_MAX, "mib", memory)));
    }
    bars
}
