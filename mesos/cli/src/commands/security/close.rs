//! `mesos security close`. [`survey`] finds the daemons, [`obstacles`] says what closing them would cut off, and [`steps`]
//! closes them. Each step can be repeated, so an interrupted run is simply run again.

mod obstacles;
mod remote;
mod steps;
mod survey;

use std::process::ExitCode;

use anyhow::{Result, bail};
use mesos_auth::Role;

use crate::args::security::close::Close;
use crate::output::{line, note, plain};
use obstacles::Obstacle;
use remote::Remote;
use survey::Cluster;

pub(super) async fn close(args: Close) -> Result<ExitCode> {
    let mut remote = Remote::new(args.master.timeout);
    let mut cluster = Cluster::survey(&mut remote, &args).await?;
    if args.undo {
        steps::reopen(&remote, &cluster).await?;
        return conclude(
            &cluster.unusable,
            "the cluster is open to everyone; 'mesos security close' closes it again",
        );
    }
    let obstacles = obstacles::before_closing(&cluster, args.trusted_networks.as_ref());
    report(&obstacles);
    if !obstacles.is_empty() && !args.force {
        bail!("nothing was changed; remove these obstacles, or accept them with --force");
    }
    if args.dry_run {
        for daemon in cluster.open() {
            line(&format!("would close {}", daemon.name()))?;
        }
        return conclude(&cluster.unusable, "nothing was changed");
    }
    steps::close(&mut remote, &mut cluster, &args).await?;
    let count = |role| cluster.with_role(role).count();
    let summary = format!(
        "the cluster is closed (masters: {}, job servers: {}, agents: {}); 'mesos security token' lets others in",
        count(Role::Master),
        count(Role::Framework),
        count(Role::Agent),
    );
    conclude(&cluster.unusable, &summary)
}

fn report(obstacles: &[Obstacle]) {
    for Obstacle { subject, problem, fix } in obstacles {
        note(&plain(&format!("{subject}: {problem}; fix: {fix}")));
    }
}

/// Succeeds only if no daemon was left out.
fn conclude(left_out: &[Obstacle], summary: &str) -> Result<ExitCode> {
    if !left_out.is_empty() {
        let subjects = Vec::from_iter(left_out.iter().map(|it| it.subject.as_str()));
        bail!("these were left as they are: {}", plain(&super::check::abbreviate(&subjects)));
    }
    line(summary).map(|()| ExitCode::SUCCESS)
}
