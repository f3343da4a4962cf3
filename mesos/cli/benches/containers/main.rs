//! Benchmark of container launch, idle overhead and image pulls.
//!
//! Run with `cargo bench --bench containers [launch|idle|pull]`, as root, with Debian's crun, skopeo, umoci,
//! docker-registry and busybox-static installed. It drives a real agent through its API. Everything runs in
//! private namespaces, so mounts and processes are cleaned up even after Ctrl-C.

mod agent;
mod bare;
mod crun;
mod idle;
mod launch;
mod pull;
mod workspace;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use mesos_linux::cgroups::Hierarchies;
use mesos_testing::{Access, Registry, TestImage};

use agent::Agent;
use workspace::Workspace;

/// Number of concurrent launches.
const CONCURRENCY: usize = 16;

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let runtime = || tokio::runtime::Builder::new_current_thread().enable_all().build();
    match (Workspace::from_env(), words.as_slice()) {
        (None, _) => runtime()?.block_on(in_namespaces()),
        (Some(workspace), [bare::LOOP, count]) => bare::run(&workspace, count.parse()?),
        (Some(workspace), [crun::LOOP, count]) => crun::run(&workspace, count.parse()?),
        (Some(workspace), parts) => runtime()?.block_on(measure(&workspace, parts)),
    }
}

/// Re-executes this program in new namespaces, then cleans up anything that outlives them.
async fn in_namespaces() -> Result<()> {
    ensure!(nix::unistd::geteuid().is_root(), "this benchmark requires root");
    let directory =
        tempfile::Builder::new().prefix("mesos-bench-").tempdir_in(env!("CARGO_TARGET_TMPDIR"))?;
    let mut inner = tokio::process::Command::new("unshare")
        .args(["--mount", "--pid", "--kill-child", "--mount-proc"])
        .arg(std::env::current_exe()?)
        .args(std::env::args().skip(1))
        .envs([(workspace::VARIABLE, directory.path()), ("TMPDIR", directory.path())])
        .spawn()
        .context("failed to start unshare")?;
    tokio::select! {
        _ = inner.wait() => {}
        _ = tokio::signal::ctrl_c() => inner.start_kill()?,
    }
    let status = inner.wait().await?;
    // crun makes its cgroups in every hierarchy.
    for hierarchy in Hierarchies::mounted()?.all() {
        Workspace(directory.path().to_owned()).cgroup(&hierarchy).destroy(Duration::from_secs(30))?;
    }
    ensure!(status.success(), "the benchmark did not complete");
    Ok(())
}

async fn measure(workspace: &Workspace, parts: &[&str]) -> Result<()> {
    let wants = |part| parts.is_empty() || parts.contains(&part);
    let image = TestImage::new().context("failed to build the test image")?;
    let registry = Registry::start(Access::default()).context("failed to start the registry")?;
    registry.push(&image, "small:1", "oci");
    let small = format!("{}/small:1", registry.host());
    workspace.prepare(&image)?;
    let agent = Agent::start(workspace).await?;
    agent.run("first", &small).await?;
    let mut bars = Vec::new();
    if wants("launch") {
        bars.extend(launch::measure(&agent, &small).await?);
    }
    if wants("idle") {
        bars.push(idle::measure(&agent, &small).await?);
    }
    if wants("pull") {
        bars.push(pull::measure(workspace, &agent, &registry, &image).await?);
    }
    println!();
    bars::print_bars(&bars);
    Ok(())
}

/// Returns `count`, scaled down in a smoke test.
fn scaled(count: usize) -> usize {
    if bars::is_quick() { count.div_ceil(20) } else { count }
}

/// Runs a command and fails unless it exits successfully.
fn run_checked(command: &mut std::process::Command) -> Result<()> {
    let status = command.status().with_context(|| format!("failed to start {command:?}"))?;
    ensure!(status.success(), "{command:?} exited with {status}");
    Ok(())
}
