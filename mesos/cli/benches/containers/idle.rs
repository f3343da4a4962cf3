//! The overhead of idle containers, and the latency of collecting their statistics.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use bars::{Limit, median};
use nix::time::clock_getcpuclockid;
use nix::unistd::Pid;
use serde_json::{Value, json};
use stout::proc;

use crate::agent::{Agent, for_each_id};
use crate::{CONCURRENCY, scaled};

/// Covers the agent's longest polling interval for a container.
const MEASUREMENT_PERIOD: Duration = Duration::from_secs(10);

pub(crate) async fn measure(agent: &Agent, image: &str) -> Result<String> {
    let (count, before) = (scaled(500), kilobytes(&[agent.pid()])?);
    let started = Instant::now();
    for_each_id(count, CONCURRENCY, async |id| agent.launch(&id, image, &["/bin/sleep", "3600"]).await)
        .await?;
    let (launched, each) = (started.elapsed(), |sum: f64| sum / count as f64);

    let is_helper =
        |pid: &u32| std::fs::read(format!("/proc/{pid}/comm")).is_ok_and(|name| name != b"sleep\n");
    let helpers: Vec<u32> =
        proc::process_tree(&proc::snapshot()?, agent.pid(), &[]).into_iter().filter(is_helper).collect();
    let all = [helpers.as_slice(), &[agent.pid()]].concat();
    let used = cpu_time(&all)?;
    tokio::time::sleep(MEASUREMENT_PERIOD).await;
    let share = (cpu_time(&all)? - used).div_duration_f64(MEASUREMENT_PERIOD);
    println!("\nPer container, with {count} idle containers");
    println!("{:>10.1} us of CPU time per second, agent and helpers", each(share * 1e6));
    println!("{:>10.0} kB in the agent", each(kilobytes(&[agent.pid()])? - before));
    println!("{:>10.0} kB in its helpers", each(kilobytes(&helpers)?));

    let statistics = statistics(agent, count).await?;
    let started = Instant::now();
    for_each_id(count, CONCURRENCY, async |id| {
        agent.call("kill_container", json!({ "container_id": { "value": id } })).await?;
        agent.reap(&id, 9).await
    })
    .await?;
    let [launched, destroyed] = [launched, started.elapsed()].map(|time| each(time.as_secs_f64() * 1e3));
    println!("{launched:>10.2} ms to launch, {destroyed:.2} ms to kill and destroy");
    println!("{statistics:>10.1} ms to collect the statistics of all containers");
    Ok(Limit::AtMost(75.0).bar("containers/statistics_milliseconds", statistics))
}

/// Returns the median latency in milliseconds of GET_CONTAINERS, which is `/containers` plus the containers
/// without an executor.
async fn statistics(agent: &Agent, count: usize) -> Result<f64> {
    let mut times = Vec::new();
    for _ in 0..21 {
        let started = Instant::now();
        let response = agent.call("get_containers", json!({ "show_standalone": true })).await?;
        times.push(started.elapsed().as_secs_f64() * 1e3);
        let response: Value = serde_json::from_slice(&response)?;
        let all = response["get_containers"]["containers"].as_array().into_iter().flatten();
        let measured = all.filter(|one| !one["resource_statistics"]["mem_total_bytes"].is_null()).count();
        ensure!(measured == count, "{measured} of {count} containers have statistics");
    }
    Ok(median(times))
}

fn cpu_time(pids: &[u32]) -> Result<Duration> {
    let of = |pid: &u32| Ok(Duration::from(clock_getcpuclockid(Pid::from_raw(*pid as i32))?.now()?));
    pids.iter().map(of).sum()
}

/// Returns the processes' anonymous memory, counting shared pages once.
fn kilobytes(pids: &[u32]) -> Result<f64> {
    let of = |pid| {
        let text = std::fs::read_to_string(format!("/proc/{pid}/smaps_rollup"))?;
        let line = text
            .lines()
            .find_map(|line| line.strip_prefix("Pss_Anon:"))
            .context("smaps_rollup has no Pss_Anon")?;
        Ok(line.trim_end_matches("kB").trim().parse::<f64>()?)
    };
    pids.iter().map(of).sum()
}
