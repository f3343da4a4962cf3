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
use crate::site::Site;
use crate::{scaled, succeed};

const ROUNDS: usize = 3;
const LAYERS: usize = 5;
const FILES: usize = 1000;
const FILE_BYTES: usize = 100_000;

pub(crate) async fn measure(
    site: &Site,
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
        ensure!(fs::read_dir(site.0.join("store/layers"))?.next().is_none(), "layers remain after pruning");
        let unpacked = skopeo(&name, |to| format!("containers-storage:[overlay@{to}/root+{to}/run]large"))?;
        let packed = skopeo(&name, |to| format!("dir:{to}"))?;
        nix::unistd::sync();
        let mut ours = [0.0; 2];
        for seconds in &mut ours {
            let begun = Instant::now();
            agent.run("large", &name).await?;
            *seconds = begun.elapsed().as_secs_f64();
        }
        rounds.push([ours[0], ours[1], unpacked, packed]);
    }
    let [cold, warm, unpacked, packed] =
        [0, 1, 2, 3].map(|who| median(rounds.iter().map(|round| round[who])));
    println!(
        "\nImage of {} MB: seconds, median of {ROUNDS} rounds",
        LAYERS * scaled(FILES) * FILE_BYTES / 1_000_000
    );
    println!("{cold:>10.3} agent: pull, unpack, sync, and run a container");
    println!("{warm:>10.3} agent: run another one");
    println!("{unpacked:>10.3} skopeo: copy and unpack");
    println!("{packed:>10.3} skopeo: copy only");
    Ok(Limit::AtMost(1.5).bar("containers/pull_to_skopeo", cold / unpacked))
}

/// Adds layers whose files are chunks of an executable, so that they compress like those of real images.
fn enlarge(image: &TestImage) -> Result<()> {
    let (program, directory) = (fs::read("/bin/busybox")?, tempfile::tempdir()?);
    for (number, piece) in program.chunks_exact(FILE_BYTES).cycle().take(scaled(FILES)).enumerate() {
        fs::write(directory.path().join(number.to_string()), piece)?;
    }
    (0..LAYERS).for_each(|layer| image.add_layer(directory.path(), &format!("/layer-{layer}")));
    Ok(())
}

/// Returns the seconds that skopeo takes to copy `image` into an empty directory.
fn skopeo(image: &str, destination: impl Fn(&str) -> String) -> Result<f64> {
    let directory = tempfile::tempdir()?;
    let path = directory.path().display().to_string();
    nix::unistd::sync();
    let begun = Instant::now();
    let (from, to) = (format!("docker://{image}"), destination(&path));
    succeed(Command::new("skopeo").args(["copy", "-q", "--src-tls-verify=false", &from, &to]))?;
    Ok(begun.elapsed().as_secs_f64())
}
