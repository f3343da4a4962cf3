//! `mesos security catch-up`.

use anyhow::{Context, Result, bail};
use mesos_authority::SignedPolicy;
use mesos_authority::{CatchUpError, Member};

use super::members::full_name;
use super::{check, publish};
use crate::args::security::CatchUp;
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
    // A policy does not list the nodes, so they are asked for their certificates.
    let daemons = &args.daemons;
    let in_use =
        check::certificates(authority.directory(), &daemons.of(&args.master), &daemons.job_servers).await;
    let in_use = in_use.inspect_err(|error| note(&format!("warning: cannot ask the nodes: {error:#}")));
    let in_use = in_use.unwrap_or_default();
    let mut recorded = authority.record_certificates(&in_use)?;
    let before: Vec<_> = authority.members().iter().map(full_name).collect();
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
        note(&format!("caught up with revision {}", policy.contents()?.revision));
    }
    // A job server may have become a member only now.
    recorded.extend(authority.record_certificates(&in_use)?);
    publish::save_restriction(&authority, Some(&args.master)).await?;
    let names = |is_listed: &dyn Fn(&Member) -> bool| -> Vec<String> {
        authority.members().iter().filter(|member| is_listed(member)).map(full_name).collect()
    };
    let after = names(&|_| true);
    list("recorded the certificates of", recorded.into_iter().filter(|name| after.contains(name)));
    list(
        "removed these; a node among them that is only down returns if you run this again when it is up",
        before.into_iter().filter(|name| !after.contains(name)),
    );
    list(
        "warning: these may have certificates that this copy cannot revoke; run this again when the daemons among them are up",
        names(&|member| authority.is_unconfirmed(member)),
    );
    list(
        "these keep their files, but their subdirectories here have no key until you rotate them",
        names(&|member| !member.has_joined() && authority.certificate_status(member).is_err()),
    );
    Ok(())
}

fn list(text: &str, names: impl IntoIterator<Item = String>) {
    let names: Vec<_> = names.into_iter().collect();
    if !names.is_empty() {
        note(&format!("{text}: {}", plain(&names.join(", "))));
    }
}
