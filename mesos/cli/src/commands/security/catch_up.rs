//! `mesos security catch-up`.

use anyhow::{Context, Result, bail};
use mesos_auth::SignedPolicy;
use mesos_auth::authority::{Authority, CatchUpError, Member};

use super::{check, publish};
use crate::args::security::CatchUp;
use crate::leader::Leader;
use crate::output::{note, plain};

pub(super) async fn catch_up(args: &CatchUp) -> Result<()> {
    let mut authority = publish::open(&args.directory.dir)?;
    let mut policies = Vec::new();
    for response in publish::policies(&authority, Some(&args.master)).await? {
        // The master that is missing may be the only one with the latest policy.
        policies.extend(
            response.context("cannot read the policy of a master; name only the others in --master")?,
        );
    }
    policies.sort_by_cached_key(|signed| signed.contents().map_or(0, |policy| policy.revision));
    let own = SignedPolicy::read(authority.directory())?;
    for policy in policies {
        if own.as_ref().map(|own| own.follows(&policy)).transpose()? == Some(true) {
            continue;
        }
        match authority.catch_up(&policy, args.force) {
            Err(error @ CatchUpError::NoSource) => {
                bail!(
                    "{error}; repeat the later changes of teams and ACLs in this copy with --no-publish, then pass --force"
                )
            }
            outcome => outcome?,
        }
        note(&format!("took the members, teams and ACLs of revision {}", policy.contents()?.revision));
    }
    if let Err(error) = record_nodes(&mut authority, &args.master, args).await {
        note(&format!(
            "warning: the nodes that were added or rotated since are unknown: {error:#}; run this again"
        ));
    }
    publish::save_restriction(&authority, Some(&args.master)).await?;
    let lacks_files = |member: &&Member| authority.certificate_status(member).is_err();
    let names: Vec<_> =
        authority.members().iter().filter(lacks_files).map(|member| member.name.as_str()).collect();
    if !names.is_empty() {
        let names = plain(&check::abbreviate(&names));
        note(&format!(
            "these keep their files, but their subdirectories here have no key until you rotate them: {names}"
        ));
    }
    Ok(())
}

/// A policy does not list the nodes, so they are asked for their certificates.
async fn record_nodes(authority: &mut Authority, master: &Leader, args: &CatchUp) -> Result<()> {
    for (role, status) in check::statuses(&args.daemons.of(master), &args.daemons.job_servers).await? {
        let Some(serial) = status.serial.filter(|_| role.is_daemon()) else { continue };
        let hosts = format!("{},{}", status.name, status.hosts.join(","));
        if authority.record_node(Member::node(role, &hosts).map_err(anyhow::Error::msg)?, &serial)? {
            note(&format!("recorded the certificate of {role}/{}", plain(&status.name)));
        }
    }
    Ok(())
}
