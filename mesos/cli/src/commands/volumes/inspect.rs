//! `mesos volumes inspect`.

use mesos_api::ext::v1::VolumeSnapshot;
use mesos_api::json;

use super::inventory::{describe_agent, describe_error, describe_users};
use super::list::provider_label;
use super::{lookup, report};
use crate::api::Api;
use crate::args::volumes::{Inspect, NamedVolume};
use crate::output::{NONE, plain, size};

pub(super) async fn inspect(args: &Inspect) -> anyhow::Result<()> {
    let NamedVolume { name, scope } = &args.volume;
    let master = Api::master(&args.common.master).await?;
    let inventory = lookup::inventory_for(&master, name, scope).await?;
    let found = lookup::volume(&inventory, name, scope)?;
    let volume = found.item;
    let is_of_volume = |it: &&VolumeSnapshot| it.source.as_ref().is_some_and(|source| source.id == volume.id);
    let snapshots: Vec<_> = found.provider.iter().flat_map(|it| &it.snapshots).filter(is_of_volume).collect();
    let snapshot_names: Vec<_> = snapshots.iter().map(|it| it.name.as_str()).collect();
    let or_none = |text: String| Some(if text.is_empty() { NONE.to_owned() } else { text });
    let facts = [
        ("Name", volume.name.clone()),
        ("CSI ID", volume.id.clone()),
        ("Agent", Some(describe_agent(found.agent))),
        ("Provider", found.provider_name().map(|name| provider_label(name, found.external))),
        ("Plugin", found.provider.and_then(|it| it.plugin.clone())),
        ("Profile", volume.profile.clone()),
        ("Disk type", volume.r#type.map(|_| volume.r#type().as_str_name().to_owned())),
        ("Size", volume.bytes.map(size)),
        ("Role", volume.role.clone()),
        ("Created by", volume.principal.clone()),
        ("Users", or_none(describe_users(&volume.users))),
        ("Snapshots", or_none(snapshot_names.join(", "))),
        ("Operation", volume.busy().then(|| "in progress".to_owned())),
        ("Last error", volume.last_error.as_ref().map(describe_error)),
    ];
    let lines = facts.into_iter().filter_map(|(label, value)| Some(format!("{label:12}{}", plain(&value?))));
    let mut value = found.json();
    value["snapshots"] = snapshots.into_iter().map(json::to_value).collect();
    report(&args.common, &value, &lines.collect::<Vec<_>>().join("\n"))
}
