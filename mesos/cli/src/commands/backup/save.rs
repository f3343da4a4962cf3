//! `mesos backup save`.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::SystemTime;

use anyhow::{Context, Result, ensure};
use mesos_api::ContentType;
use serde_json::json;

use super::logs::write_log;
use super::{FORMAT, MANIFEST, Manifest, access, authority, entry_bytes};
use crate::api::Api;
use crate::args::Master;
use crate::args::backup::{Part, Save};
use crate::args::job::Server;
use crate::commands::job::Client;
use crate::commands::security::location;
use crate::output::line;

pub(super) async fn save(args: &Save) -> Result<()> {
    let target = &args.directory;
    ensure!(!target.exists(), "{} exists; a backup needs a new directory", target.display());
    let parts = args.only.map_or(vec![Part::Registry, Part::Jobs], |part| vec![part]);
    let cannot_copy = "cannot copy the authority";
    let held = match args.with_authority {
        true => Some(location::default_directory(&args.server.master.master).await.context(cannot_copy)?),
        false => None,
    };
    let mut contents = Vec::new();
    for &part in &parts {
        let read = match part {
            Part::Registry => read_registry(&args.server.master).await,
            Part::Jobs => read_jobs(&args.server).await,
        };
        let hint = if args.only.is_none() && part == Part::Jobs { " (--only registry skips it)" } else { "" };
        contents.push(read.with_context(|| format!("cannot copy {}{hint}", part.describe()))?);
    }

    // A backup that was interrupted must not look complete.
    let parent = target.parent().filter(|parent| !parent.is_empty()).unwrap_or(Path::new("."));
    let cannot_create = || format!("cannot create {}", target.display());
    stout::fs::create_dir_durable(parent).with_context(cannot_create)?;
    let staging =
        tempfile::Builder::new().prefix(".backup-").tempdir_in(parent).with_context(cannot_create)?;
    mesos_os::set_mode(staging.path(), 0o700).with_context(cannot_create)?;
    let mut logs = BTreeMap::new();
    for (part, content) in parts.iter().zip(contents) {
        let log = staging.path().join(part.directory());
        write_log(&log, *part, content).await.with_context(|| format!("cannot write {}", part.describe()))?;
        logs.insert(part.directory().to_owned(), entry_bytes(&log)?);
    }
    if let Some(held) = &held {
        authority::save(held, staging.path()).context(cannot_copy)?;
    }
    let closed = !access::is_open(&args.server.master).await;
    let created = httpdate::fmt_http_date(SystemTime::now());
    let manifest =
        Manifest { format: FORMAT, created, version: env!("CARGO_PKG_VERSION").to_owned(), logs, closed };
    stout::fs::write_atomic(staging.path().join(MANIFEST), format!("{:#}\n", json!(manifest)).as_bytes())?;
    std::fs::rename(staging.path(), target).with_context(cannot_create)?;
    stout::fs::sync_dir(parent).with_context(cannot_create)?;

    if args.server.json {
        return line(&json!(manifest).to_string());
    }
    let saved: Vec<_> =
        parts.iter().map(|part| part.describe()).chain(held.map(|_| "the authority")).collect();
    line(&format!("saved {} to {}", saved.join(" and "), target.display()))
}

async fn read_registry(master: &Master) -> Result<Vec<u8>> {
    let leader = Api::master(master).await?.leader().await?;
    let response = leader.get("/registrar(1)/registry?format=stored").await?;
    let is_stored_form = response.header("content-type") == Some(ContentType::Protobuf.name());
    ensure!(
        is_stored_form,
        "this master does not support a backup while it runs; copy its log directory instead"
    );
    leader.read(response).await
}

async fn read_jobs(server: &Server) -> Result<Vec<u8>> {
    let entry = Client::new(server).await?.backup().await?;
    mesos_jobs::State::default().replay(&entry).context("this command is older than the job server")?;
    Ok(entry)
}
