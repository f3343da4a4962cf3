//! `mesos volumes`.
//!
//! Agents report their storage and change CSI volumes. The master knows the volumes as resources, changes
//! the other persistent volumes, and records the owners of CSI volumes.

mod archive;
mod change;
mod completion;
mod create;
mod inspect;
mod inventory;
mod list;
mod lookup;
mod owners;
mod persistent;
pub(super) mod resource;

pub(super) use inventory::{describe_agent, describe_users};

use serde_json::Value;

use crate::args::volumes::{Common, VolumeCommand, Volumes};
use crate::output::line;

pub(super) async fn volumes(args: Volumes) -> anyhow::Result<()> {
    match args.command.unwrap_or(VolumeCommand::List(args.list)) {
        VolumeCommand::List(args) => super::show(args.watch, || list::list(&args)).await,
        VolumeCommand::Create(args) => create::create(&args).await,
        VolumeCommand::Inspect(args) => inspect::inspect(&args).await,
        VolumeCommand::Grow(args) => change::grow(&args).await,
        VolumeCommand::Shrink(args) => change::shrink(&args).await,
        VolumeCommand::Snapshot(args) => change::snapshot(&args).await,
        VolumeCommand::Export(args) => archive::export(&args).await,
        VolumeCommand::Import(args) => archive::import(&args).await,
        VolumeCommand::Restore(args) => archive::restore(&args).await,
        VolumeCommand::Destroy(args) => change::destroy(&args).await,
        VolumeCommand::Release(args) => owners::release(&args).await,
    }
}

/// Prints the result of a command in the requested format.
fn report(args: &Common, json: &Value, text: &str) -> anyhow::Result<()> {
    if args.json { line(&json.to_string()) } else { line(text) }
}

/// Formats an optional, untrusted value as a table cell.
fn cell(text: Option<&str>) -> String {
    text.filter(|text| !text.is_empty()).map_or_else(|| "-".to_owned(), crate::output::plain)
}
