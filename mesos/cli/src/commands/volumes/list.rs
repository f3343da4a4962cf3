//! `mesos volumes list`.

use std::io::IsTerminal as _;

use mesos_api::ext::v1::{StorageError, StorageProvider, StorageVolume, VolumeSnapshot};
use serde_json::Value;

use super::inventory::{Inventory, Located, describe_error, describe_users, select, volume_name};
use super::{cell, owners};
use crate::api::Api;
use crate::args::Watched;
use crate::args::volumes::{ListVolumes, Scope};
use crate::commands::agent_name::agents;
use crate::output::{ago, note, plain, size, table};

pub(super) async fn list(watched: &Watched<ListVolumes>) -> anyhow::Result<Vec<u8>> {
    let args = &watched.what;
    let master = Api::master(&args.common.master).await?;
    if args.owners {
        return Ok(owners::list(&master, args).await?.into_bytes());
    }
    let inventory = Inventory::collect(&master, select(agents(&master).await?, &args.scope)?).await;
    let render = match (args.pools, args.snapshots) {
        (true, _) => pools,
        (_, true) => snapshots,
        _ => volumes,
    };
    let mut text = render(&inventory, &args.scope, args.common.json);
    // Redrawing the screen would erase standard error.
    let is_redrawn = watched.watch.is_some() && std::io::stdout().is_terminal();
    for warning in inventory.warnings() {
        if is_redrawn { text.push_str(&format!("{warning}\n")) } else { note(&warning) }
    }
    Ok(text.into_bytes())
}

/// Formats a JSON array on one line.
pub(super) fn array(items: impl Iterator<Item = Value>) -> String {
    format!("{}\n", items.collect::<Value>())
}

fn volumes(inventory: &Inventory, scope: &Scope, json: bool) -> String {
    let mut all: Vec<_> = inventory.volumes(scope).collect();
    all.sort_by_cached_key(|it| it.name());
    if json {
        return array(all.into_iter().map(Located::json));
    }
    let row = |it: Located<'_, StorageVolume>| {
        let source = it.provider_name().map(|name| provider_label(name, it.external));
        [
            it.name(),
            it.hostname(),
            cell(it.item.role.as_deref()),
            cell(source.as_deref()),
            cell(it.item.profile.as_deref()),
            size_cell(it.item.bytes),
            cell(Some(&describe_users(&it.item.users))),
            error_cell(it.item.last_error.as_ref()),
        ]
    };
    let header = ["NAME", "AGENT", "ROLE", "PROVIDER", "PROFILE", "SIZE", "USERS", "LAST ERROR"];
    table(header, &all.into_iter().map(row).collect::<Vec<_>>())
}

fn pools(inventory: &Inventory, scope: &Scope, json: bool) -> String {
    if json {
        return array(inventory.providers(scope).map(|it| {
            let summary = StorageProvider { volumes: Vec::new(), snapshots: Vec::new(), ..it.item.clone() };
            it.with(&summary).json()
        }));
    }
    let (mut rows, mut notes) = (Vec::new(), String::new());
    for it in inventory.providers(scope) {
        let provider = it.item;
        let label = provider_label(&provider.name, it.external);
        let row = |profile: Option<&str>, available: Option<u64>, error: Option<&StorageError>| {
            [
                it.hostname(),
                label.clone(),
                if provider.ready() { "yes" } else { "no" }.to_owned(),
                cell(profile),
                size_cell(available),
                error_cell(error.or(provider.last_error.as_ref())),
            ]
        };
        let pools = provider.pools.iter();
        rows.extend(
            pools.map(|pool| row(Some(&pool.profile), pool.available_bytes, pool.last_error.as_ref())),
        );
        if provider.pools.is_empty() {
            rows.push(row(None, None, None));
        }
        notes.extend(
            provider.notes.iter().map(|text| format!("{label} on {}: {}\n", it.hostname(), plain(text))),
        );
    }
    let text = table(["AGENT", "PROVIDER", "READY", "PROFILE", "AVAILABLE", "LAST ERROR"], &rows);
    if notes.is_empty() { text } else { format!("{text}\nNotes:\n{notes}") }
}

fn snapshots(inventory: &Inventory, scope: &Scope, json: bool) -> String {
    let mut all: Vec<_> = inventory.snapshots(scope).collect();
    all.sort_by_key(|it| &it.item.name);
    if json {
        return array(all.into_iter().map(Located::json));
    }
    let row = |it: Located<'_, VolumeSnapshot>| {
        let source = it.item.source.clone().unwrap_or_default();
        [
            plain(&it.item.name),
            cell(Some(&volume_name(&source))),
            it.hostname(),
            cell(source.role.as_deref()),
            cell(it.provider_name()),
            size_cell(source.bytes),
            cell(it.item.created_secs.map(ago).as_deref()),
        ]
    };
    let header = ["NAME", "VOLUME", "AGENT", "ROLE", "PROVIDER", "SIZE", "CREATED"];
    table(header, &all.into_iter().map(row).collect::<Vec<_>>())
}

/// Formats the name of a storage provider or of a plugin for external volumes.
pub(super) fn provider_label(name: &str, external: bool) -> String {
    plain(name) + if external { " (external)" } else { "" }
}

fn size_cell(bytes: Option<u64>) -> String {
    cell(bytes.map(size).as_deref())
}

fn error_cell(error: Option<&StorageError>) -> String {
    cell(error.map(describe_error).as_deref())
}
