//! Time to pull a 500 MB image from a local registry.
//!
//! The limit is relative to skopeo copying into `containers-storage`. Like the agent, that unpacks the
//! layers, verifies both of their digests and leaves the image ready to run. A plain skopeo copy of the
//! compressed layers is shown for reference.

use std::fs;
use std::process::Command;
use std::time::Instant;

use anyhow::{Result, ensure};
use bars::{Limit, median};
use mesos_testing::{Registry, TestImage};
use serde_json::json;

use crate::agent::Agent;
use crate::workspace::Workspace;
use crate::{run_checked, scaled};

const ROUNDS: usize = 3;
const LAYERS: usize = 5;
const FILES: usize = 1000;
const FILE_BYTES: usize = 100_000;

pub(crate) async fn measure(
    workspace: &Workspace,
    agent: &Agent,
    registry: &Registry,
    image: &TestImage,
) -> Result<String> {
    eprintln!("building a large image");
    enlarge(image)?;
    registry.push(image, "large:1", "oci");
    let name = format!("{}/large:1", registry.host());
    let mut rounds = Vec::new();
    for round in 1..=ROUNDS {
        eprintln!("pull: round {round} of {ROUNDS}");
        agent.call("prune_images", json!({})).await?;
        ensure!(
            fs::read_dir(workspace.0.join("store/layers"))?.next().is_none(),
            "layers remain after pruning"
        );
        let unpacked = skopeo(&name, |to| format!("containers-storage:[overlay@{to}/root+{to}/run]large"))?;
        let compressed = skopeo(&name, |to| format!("dir:{to}"))?;
        nix::unistd::sync();
        let mut ours = [0.0; 2];
        for seconds in &mut ours {
            let started = Instant::now();
            agent.run("large", &name).await?;
            *seconds = started.elapsed().as_secs_f64();
        }
        rounds.push([ours[0], ours[1], unpacked, compressed]);
    }
    let [cold, warm, unpacked, compressed] =
        [0, 1, 2, 3].map(|variant| median(rounds.iter().map(|round| round[variant])));
    println!(
        "\nImage of {} MB: seconds, median of {ROUNDS} rounds",
        LAYERS * scaled(FILES) * FILE_BYTES / 1_000_000
    );
    println!("{cold:>10.3} agent: pull, unpack, sync, and run a container");
    println!("{warm:>10.3} agent: run another one");
    println!("{unpacked:>10.3} skopeo: copy and unpack");
    println!("{compressed:>10.3} skopeo: copy only");
    Ok(Limit::AtMost(1.5).bar("containers/pull_to_skopeo", cold / unpacked))
}

/// Adds layers whose files are chunks of an executable, so that they compress like those of real images.
fn enlarge(image: &TestImage) -> Result<()> {
    let (program, directory) = (fs::read("/bin/busybox")?, tempfile::tempdir()?);
    let (chunks, _) = program.as_chunks::<FILE_BYTES>();
    for (number, chunk) in chunks.iter().cycle().take(scaled(FILES)).enumerate() {
        fs::write(directory.path().join(number.to_string()), chunk)?;
    }
    (0..LAYERS).for_each(|layer| image.add_layer(directory.path(), &format!("/layer-{layer}")));
    Ok(())
}

/// Returns the seconds that skopeo takes to copy `image` into an empty directory.
fn skopeo(image: &str, destination: impl Fn(&str) -> String) -> Result<f64> {
    let directory = tempfile::tempdir()?;
    let path = directory.path().display().to_string();
    nix::unistd::sync();
    let started = Instant::now();
    let (from, to) = (format!("docker://{image}"), destination(&path));
    run_checked(Command::new("skopeo").args(["copy", "-q", "--src-tls-verify=false", &from, &to]))?;
    Ok(started.elapsed().as_secs_f64())
}
