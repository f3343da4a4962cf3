//! Memory usage of an idle actor that has handled one message.
//!
//! Each library is measured in its own process, which counts allocations. The result is the requested bytes,
//! 40 of which are the actor's state.

use std::process::ExitCode;

use bars::Limit;

use crate::bare::Tokio;
use crate::child::Program;
use crate::library::{Gate, Library, Worker};
use crate::ours::Libprocess;
use crate::peers::actix::Actix;
use crate::peers::kameo::Kameo;
use crate::peers::ractor::Ractor;
use crate::peers::xtra::Xtra;
use crate::report::{BASELINE, CRATE_RATIO_MAX, OURS, baseline_bar};
use crate::{Plan, counting_allocator, local, work};

const ACTORS: usize = 20_000;
/// Actors spawned before the measurement, to exclude one-time allocations.
const ACTORS_BEFORE: usize = 1000;

const BYTES_MAX: f64 = 375.0;

type Measure = fn() -> f64;

const COMPETITORS: [(&str, Measure); 6] = [
    ("tokio", bytes::<Tokio>),
    (OURS, bytes::<Libprocess>),
    ("actix", bytes::<Actix<1>>),
    ("ractor", bytes::<Ractor>),
    ("kameo", bytes::<Kameo>),
    ("xtra", bytes::<Xtra>),
];

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    if !plan.wants("idle_bytes") {
        return Vec::new();
    }
    println!("\nBytes per idle actor");
    let mut ours = f64::NAN;
    let mut crates = f64::NAN;
    for (name, _) in COMPETITORS {
        let bytes = Program::current().figures(&["--idle", name])[0];
        println!("{name:12}{bytes:>14.0}");
        match name {
            OURS => ours = bytes,
            "tokio" => {}
            _ => crates = crates.min(bytes),
        }
    }
    let mut bars = vec![
        Limit::AtMost(BYTES_MAX).bar("actors/idle_bytes", ours),
        Limit::AtMost(CRATE_RATIO_MAX).bar("actors/idle_bytes/ahead", ours / crates),
    ];
    if let Some(baseline) = &plan.baseline {
        let bytes = baseline.figures(&["--idle", OURS])[0];
        println!("{BASELINE:12}{bytes:>14.0}");
        bars.push(baseline_bar("idle_bytes", ours / bytes));
    }
    bars
}

/// Prints the result for one library.
pub(crate) fn child(name: &str) -> ExitCode {
    let Some((_, measure)) = COMPETITORS.iter().find(|(other, _)| *other == name) else {
        eprintln!("unknown library '{name}'");
        return ExitCode::FAILURE;
    };
    counting_allocator::start();
    println!("{}", measure());
    ExitCode::SUCCESS
}

fn bytes<L: Library>() -> f64 {
    local::on_client(|library: L, _tokio| async move {
        let before = spawn_actors(&library, ACTORS_BEFORE).await;
        let empty: Vec<L::Actor> = Vec::with_capacity(ACTORS);
        let bytes = counting_allocator::bytes();
        // This vector has the same capacity as `actors`, so freeing it cancels out the handles.
        drop(empty);
        let actors = spawn_actors(&library, ACTORS).await;
        let bytes = counting_allocator::bytes() - bytes;
        drop((before, actors));
        bytes as f64 / ACTORS as f64
    })
}

async fn spawn_actors<L: Library>(library: &L, count: usize) -> Vec<L::Actor> {
    let gate = Gate::new(1);
    let mut actors = Vec::with_capacity(count);
    for place in 0..count {
        actors.push(library.spawn(place, Worker::new(gate)).await);
    }
    work::ready(&actors).await;
    actors
}
