//! `mesos security revoke`.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use libprocess::http::Certificate;
use mesos_auth::Role;
use mesos_authority::{Authority, Member};
use tokio::time::{Instant, sleep};

use super::members::{full_name, select};
use super::{check, publish};
use crate::args::security::Revoke;
use crate::output::note;

/// How long a daemon may take to notice a new copy of its directory.
const RELOAD_TIME: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

pub(super) async fn revoke(args: &Revoke) -> Result<()> {
    let mut authority = publish::open_current(&args.change.directory.dir, &args.change.publication).await?;
    let is_told = args.force || !args.names.is_empty();
    let kept = if is_told { BTreeSet::new() } else { daemons_at_risk(&authority, args).await };
    for index in select(&authority, &args.names)? {
        let name = full_name(&authority.members()[index]);
        if kept.contains(&index) {
            note(&format!("warning: {name}: not revoked, because it may still use an earlier certificate"));
            continue;
        }
        note(&match authority.revoke_earlier(index) {
            0 => format!(
                "{name}: nothing to revoke; its certificate stays valid until you rotate and revoke it"
            ),
            count => format!("{name}: earlier certificates revoked: {count}"),
        });
    }
    if !kept.is_empty() {
        note(
            "copy their directories, and name all masters in --master and job servers in --job-server; or pass --force",
        );
    }
    publish::save_restriction(&authority, args.change.publication.target()).await
}

/// Returns the indices of the daemons that are not known to use their latest certificates.
async fn daemons_at_risk(authority: &Authority, args: &Revoke) -> BTreeSet<usize> {
    let has_earlier =
        |member: &Member| member.is_daemon() && member.serials().is_some_and(|(_, it)| !it.is_empty());
    let mut at_risk: BTreeSet<_> =
        (0..authority.members().len()).filter(|index| has_earlier(&authority.members()[*index])).collect();
    let Some(master) = args.change.publication.target() else {
        // Without delegation, the operator copies the certificates, and so knows which are in use.
        return if authority.delegated_validity().is_some() { at_risk } else { BTreeSet::new() };
    };
    let deadline = Instant::now() + RELOAD_TIME;
    while !at_risk.is_empty() {
        let (directory, daemons) = (authority.directory(), &args.daemons);
        let in_use = check::certificates(directory, &daemons.of(master), &daemons.job_servers)
            .await
            .unwrap_or_default();
        at_risk.retain(|index| !uses_latest(&authority.members()[*index], &in_use));
        // A daemon's outgoing connections use a new certificate up to this much later.
        sleep(RETRY_INTERVAL).await;
        if Instant::now() > deadline {
            break;
        }
    }
    at_risk
}

fn uses_latest(member: &Member, in_use: &[Certificate]) -> bool {
    let latest = member.serials().map(|(latest, _)| latest);
    let mut own = in_use.iter().filter(|it| Role::of(it) == Some((member.role, &member.name))).peekable();
    own.peek().is_some() && own.all(|it| Some(it.subject_serial.as_ref().unwrap_or(&it.serial)) == latest)
}
