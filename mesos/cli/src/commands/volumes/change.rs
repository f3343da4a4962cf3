//! `mesos volumes grow`, `shrink`, `snapshot` and `destroy`.

use std::time::SystemTime;

use anyhow::{Context as _, bail};
use mesos_api::ext::v1::storage_call::{CreateSnapshot, DestroySnapshot, DestroyVolume, GrowVolume};
use mesos_api::ext::v1::{StorageCall, StorageVolume};
use mesos_api::v1::Resource;
use stout::{Bytes, Time};

use super::completion::{call_provider, perform, until_master_shows};
use super::inventory::{Located, select};
use super::{lookup, persistent, report, resource};
use crate::api::Api;
use crate::args::volumes::{Destroy, NamedVolume, Resize, Snapshot};
use crate::commands::agent_name::agents;
use crate::output::{plain, size};

/// Maximum length of the part of a default snapshot name that comes from the volume.
const SNAPSHOT_PREFIX_MAX: usize = 100;

pub(super) async fn grow(args: &Resize) -> anyhow::Result<()> {
    resize(args, "grow", async |master, volume| {
        let current = volume.item.bytes();
        if args.size.0 <= current {
            bail!("--size is the new total, and must exceed the current size of {}", Bytes(current));
        }
        if volume.is_managed_by_master() {
            return persistent::grow(master, volume, args.size).await;
        }
        let id = csi_id(volume)?;
        let grow_volume = GrowVolume { volume_id: id.clone(), bytes: args.size.0 };
        let response = call_provider(master, volume, StorageCall::grow_volume(grow_volume)).await?;
        let is_grown = |it: &Resource| {
            let wanted = resource::megabytes(args.size.0);
            resource::id(it) == Some(&id) && it.scalar.is_some_and(|size| size.value >= wanted)
        };
        until_master_shows(master, volume.agent, |all| all.iter().any(is_grown)).await;
        response.volume.context("the agent returned no volume")
    })
    .await
}

pub(super) async fn shrink(args: &Resize) -> anyhow::Result<()> {
    resize(args, "shrink", async |master, volume| {
        if !volume.is_managed_by_master() {
            bail!("CSI volumes cannot shrink; copy the data to a smaller volume instead");
        }
        let current = volume.item.bytes();
        if args.size.0 >= current {
            bail!("--size is the new total, and must be less than the current size of {}", Bytes(current));
        }
        persistent::shrink(master, volume, args.size).await
    })
    .await
}

/// Finds a volume, applies `change` to it and prints the result.
async fn resize(
    args: &Resize,
    verb: &str,
    change: impl AsyncFnOnce(&Api, Located<'_, StorageVolume>) -> anyhow::Result<StorageVolume>,
) -> anyhow::Result<()> {
    let NamedVolume { name, scope } = &args.volume;
    let master = Api::master(&args.change.common.master).await?;
    let inventory = lookup::inventory_for(&master, name, scope).await?;
    let volume = lookup::volume(&inventory, name, scope)?;
    let resized = perform(&args.change, &format!("{verb} volume '{name}'"), change(&master, volume)).await?;
    let text = format!(
        "resized volume '{}' from {} to {}",
        volume.name(),
        size(volume.item.bytes()),
        size(resized.bytes())
    );
    report(&args.change.common, &volume.with(&resized).json(), &text)
}

pub(super) async fn snapshot(args: &Snapshot) -> anyhow::Result<()> {
    let NamedVolume { name, scope } = &args.volume;
    let master = Api::master(&args.change.common.master).await?;
    let inventory = lookup::inventory_for(&master, name, scope).await?;
    let volume = lookup::volume(&inventory, name, scope)?;
    let snapshot = perform(&args.change, &format!("take a snapshot of volume '{name}'"), async {
        let name =
            args.snapshot.clone().unwrap_or_else(|| snapshot_name(&volume.name(), SystemTime::now().into()));
        let create_snapshot = CreateSnapshot { volume_id: csi_id(volume)?, name };
        let call = StorageCall::create_snapshot(create_snapshot);
        call_provider(&master, volume, call).await?.snapshot.context("the agent returned no snapshot")
    })
    .await?;
    let text = format!("created snapshot '{}' of volume '{}'", plain(&snapshot.name), volume.name());
    report(&args.change.common, &volume.with(&snapshot).json(), &text)
}

/// Returns a valid snapshot name. Persistence IDs and CSI IDs allow more characters than snapshot names do.
fn snapshot_name(volume: &str, now: Time) -> String {
    let volume = volume.trim_start_matches(|c: char| !c.is_ascii_alphanumeric());
    let valid = volume.chars().map(|c| if c.is_ascii_alphanumeric() || ".-_".contains(c) { c } else { '_' });
    let prefix: String = valid.take(SNAPSHOT_PREFIX_MAX).collect();
    format!("{}-{}", if prefix.is_empty() { "snapshot" } else { &prefix }, now.as_secs())
}

pub(super) async fn destroy(args: &Destroy) -> anyhow::Result<()> {
    let master = Api::master(&args.change.common.master).await?;
    match (&args.name, &args.snapshot) {
        (Some(name), None) => destroy_volume(&master, name, args).await,
        (None, Some(name)) => destroy_snapshot(&master, name, args).await,
        _ => bail!("specify either a volume or --snapshot"),
    }
}

async fn destroy_volume(master: &Api, name: &str, args: &Destroy) -> anyhow::Result<()> {
    let inventory = lookup::inventory_for(master, name, &args.scope).await?;
    let volume = lookup::volume(&inventory, name, &args.scope)?;
    perform(&args.change, &format!("destroy volume '{name}'"), async {
        if volume.is_managed_by_master() {
            return persistent::destroy(master, volume).await;
        }
        let id = csi_id(volume)?;
        let destroy_volume = DestroyVolume { volume_id: id.clone() };
        call_provider(master, volume, StorageCall::destroy_volume(destroy_volume)).await?;
        let provider = volume.provider.and_then(|it| it.id.as_ref());
        let is_left = |it: &Resource| it.provider_id.as_ref() == provider && resource::id(it) == Some(&id);
        until_master_shows(master, volume.agent, |all| !all.iter().any(is_left)).await;
        Ok(())
    })
    .await?;
    let text = format!("destroyed volume '{}' on agent {}", volume.name(), volume.hostname());
    report(&args.change.common, &volume.json(), &text)
}

async fn destroy_snapshot(master: &Api, name: &str, args: &Destroy) -> anyhow::Result<()> {
    let inventory = lookup::collect_with_warnings(master, select(agents(master).await?, &args.scope)?).await;
    let snapshot = lookup::snapshot(&inventory, name, &args.scope)?;
    let destroy_snapshot = DestroySnapshot { name: snapshot.item.name.clone() };
    let call = StorageCall::destroy_snapshot(destroy_snapshot);
    perform(&args.change, &format!("destroy snapshot '{name}'"), call_provider(master, snapshot, call))
        .await?;
    let text =
        format!("destroyed snapshot '{}' on agent {}", plain(&snapshot.item.name), snapshot.hostname());
    report(&args.change.common, &snapshot.json(), &text)
}

/// Returns the ID by which a volume's storage provider knows it.
fn csi_id(volume: Located<'_, StorageVolume>) -> anyhow::Result<String> {
    if volume.external {
        bail!("it is an external volume, which is managed with the tools of its storage system");
    }
    let id = volume.item.id.clone().filter(|_| volume.provider.is_some());
    id.context("it is not a CSI volume, but a persistent volume on the agent's own disk")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_snapshot_name_is_valid_for_any_volume() {
        let name = |volume: &str| snapshot_name(volume, Time::from_secs_f64(17.5));
        assert_eq!(name("data"), "data-17");
        assert_eq!(name("/pool#a b"), "pool_a_b-17");
        assert_eq!(name("é"), "snapshot-17");
        assert!(name(&"a".repeat(128)).len() <= 128);
    }
}
