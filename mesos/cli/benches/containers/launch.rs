//! Time to launch a container, run a command that exits immediately, and destroy the container.

use std::io::Read;
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Result, ensure};
use bars::{Limit, median};

use crate::agent::{Agent, for_each_id};
use crate::{CONCURRENCY, bare, crun, scaled};

/// The three variants are interleaved, so that other load affects them equally. All rounds total over 1,000
/// containers.
const ROUNDS: usize = 15;
const EACH_IN_A_ROUND: usize = 9;

pub(crate) async fn measure(agent: &Agent, image: &str) -> Result<[String; 2]> {
    println!("Launch, run and destroy: milliseconds per container, median of {ROUNDS} rounds");
    println!(
        "{:>8}{:>12}{:>8}{:>8}{:>8}{:>14}{:>14}",
        "at once", "containers", "agent", "kernel", "crun", "agent/kernel", "agent/crun"
    );
    row(agent, image, 1).await?;
    let [kernel, crun] = row(agent, image, CONCURRENCY).await?;
    Ok([
        Limit::AtMost(3.0).bar("containers/launch_to_kernel", kernel),
        Limit::AtMost(1.1).bar("containers/launch_to_crun", crun),
    ])
}

/// Prints a row, and returns the ratios to the kernel and to crun.
async fn row(agent: &Agent, image: &str, concurrency: usize) -> Result<[f64; 2]> {
    let (each, mut rounds) = (scaled(EACH_IN_A_ROUND), Vec::new());
    let count = each * concurrency;
    for _ in 0..ROUNDS {
        let started = Instant::now();
        for_each_id(count, concurrency, async |id| agent.run(&id, image).await).await?;
        let ours = started.elapsed().as_secs_f64();
        rounds.push([ours, loops(bare::LOOP, concurrency, each)?, loops(crun::LOOP, concurrency, each)?]);
    }
    let [ours, kernel, crun] =
        [0, 1, 2].map(|variant| median(rounds.iter().map(|round| round[variant] * 1e3 / count as f64)));
    let [to_kernel, to_crun] =
        [1, 2].map(|variant| median(rounds.iter().map(|round| round[0] / round[variant])));
    println!(
        "{concurrency:>8}{:>12}{ours:>8.2}{kernel:>8.2}{crun:>8.2}{to_kernel:>14.2}{to_crun:>14.2}",
        count * ROUNDS
    );
    Ok([to_kernel, to_crun])
}

/// Returns the seconds that `processes` processes take to run `each` containers apiece.
fn loops(kind: &str, processes: usize, each: usize) -> Result<f64> {
    let mut command = Command::new(std::env::current_exe()?);
    command.arg(kind).arg(each.to_string()).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut children = (0..processes).map(|_| command.spawn()).collect::<Result<Vec<_>, _>>()?;
    // Exclude process startup from the measurement.
    for ready in children.iter_mut().filter_map(|child| child.stdout.as_mut()) {
        ready.read_exact(&mut [0])?;
    }
    let started = Instant::now();
    children.iter_mut().for_each(|child| child.stdin = None);
    for mut child in children {
        ensure!(child.wait()?.success(), "a {kind} failed");
    }
    Ok(started.elapsed().as_secs_f64())
}
