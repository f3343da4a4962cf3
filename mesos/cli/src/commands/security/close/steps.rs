//! The changes. Until the last one, every daemon still admits everyone.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use futures::{StreamExt, TryStreamExt};
use mesos_auth::Role;
use mesos_authority::{Authority, Invitation, Kind, SignedPolicy};
use mesos_daemon::security::closing::{
    Access, CLOSE_PATH, DETAILS_PATH, ENROL_PATH, Enrolment, FOUND_PATH, MOVE_PATH, Move, REOPEN_PATH,
    TRUST_PATH,
};
use tokio::time::sleep;

use super::obstacles;
use super::remote::{Remote, Target};
use super::survey::{CONCURRENCY, Cluster, Daemon};
use crate::args::security::close::Close;
use crate::output::{line, note};

/// Masters are last, so an open master shows that the cluster is not closed yet.
const ORDER: [(Role, Kind); 3] =
    [(Role::Agent, Kind::Agent), (Role::Framework, Kind::JobServer), (Role::Master, Kind::Master)];

/// A token travels without encryption, so it has no spare uses, and does not outlive an interrupted run for long.
const TOKEN_VALIDITY: Duration = Duration::from_secs(30 * 60);
/// The agents of a large cluster ask for the policy once a minute.
const POLICY_TIMEOUT: Duration = Duration::from_secs(150);
/// The time until a daemon uses a file that has changed.
const RELOAD_TIME: Duration = Duration::from_millis(1100);
const MOVE_TIMEOUT: Duration = Duration::from_secs(8);
const MOVE_ATTEMPTS: usize = 3;
const POLL_INTERVAL: Duration = Duration::from_millis(500);

pub(super) async fn close(remote: &mut Remote, cluster: &mut Cluster, args: &Close) -> Result<()> {
    if cluster.open().next().is_some() {
        enrol(remote, cluster).await?;
    }
    if let Some(networks) = &args.trusted_networks {
        each(&cluster.daemons, async |it| remote.tell(&it.target(), TRUST_PATH, networks).await).await?;
        cluster.daemons.iter_mut().for_each(|daemon| daemon.access.stored_networks = networks.clone());
    }
    if cluster.open().next().is_none() {
        return Ok(());
    }
    move_connections(remote, cluster, args.force).await?;
    for (role, _) in ORDER {
        let close = async |daemon: &Daemon| {
            remote.tell(&daemon.target(), CLOSE_PATH, &()).await?;
            line(&format!("closed {}", daemon.name()))
        };
        each(cluster.open().filter(|daemon| daemon.role == role), close).await?;
    }
    Ok(())
}

pub(super) async fn reopen(remote: &Remote, cluster: &Cluster) -> Result<()> {
    super::report(&cluster.unusable);
    for (role, _) in ORDER.into_iter().rev() {
        let reopen = async |daemon: &Daemon| {
            remote.tell(&daemon.target(), REOPEN_PATH, &()).await?;
            line(&format!("opened {}", daemon.name()))
        };
        each(cluster.with_role(role).filter(|daemon| !daemon.is_open()), reopen).await?;
    }
    Ok(())
}

/// Returns the results in order, or the first error.
async fn each<'a, T>(
    daemons: impl IntoIterator<Item = &'a Daemon>,
    work: impl AsyncFn(&Daemon) -> Result<T>,
) -> Result<Vec<T>> {
    let work = &work;
    let results = futures::stream::iter(daemons).map(|daemon| async move {
        work(daemon)
            .await
            .with_context(|| format!("stopped at {}; fix that and repeat this command", daemon.name()))
    });
    results.buffered(CONCURRENCY).try_collect().await
}

/// Gives each open daemon a certificate, and waits until all of them know each other.
async fn enrol(remote: &mut Remote, cluster: &mut Cluster) -> Result<()> {
    let is_new = |daemon: &Daemon| daemon.is_open() && !daemon.access.has_joined;
    if !cluster.daemons.iter().any(is_new) {
        return until_all_have_policy(remote, cluster, None).await;
    }
    let authority = found(remote, cluster).await?;
    for (role, kind) in ORDER.into_iter().rev() {
        let count = cluster.with_role(role).filter(|it| is_new(it)).count();
        if count == 0 {
            continue;
        }
        let invitation =
            Invitation { validity: TOKEN_VALIDITY, uses: u32::try_from(count).ok(), ..Invitation::new(kind) };
        let enrolment = Enrolment { token: Authority::open(&authority)?.invite(invitation)?.reveal() };
        let enrol =
            async |daemon: &Daemon| remote.post::<Access>(&daemon.target(), ENROL_PATH, &enrolment).await;
        let joined = each(cluster.with_role(role).filter(|it| is_new(it)), enrol).await?;
        for (daemon, access) in
            cluster.daemons.iter_mut().filter(|it| it.role == role && is_new(it)).zip(joined)
        {
            daemon.access = access;
        }
    }
    until_all_have_policy(remote, cluster, Some(&authority)).await
}

/// Returns the directory of the authority, which the master on this machine creates unless the cluster has one.
async fn found(remote: &mut Remote, cluster: &mut Cluster) -> Result<PathBuf> {
    let member = cluster.daemons.iter().find(|daemon| daemon.access.has_joined).map(Daemon::name);
    let own = cluster.daemons.first_mut().context("found no master")?;
    if let Some(member) = member.filter(|_| !own.access.has_joined) {
        bail!("{member} has joined an authority; run this command on the master that holds it");
    }
    let directory =
        own.details.directory.clone().context("the master needs --work_dir to hold the authority")?;
    let authority: PathBuf = remote
        .post(&Target::plain(&own.access.address), FOUND_PATH, &())
        .await
        .with_context(|| format!("{} cannot hold the authority", own.name()))?;
    if !std::mem::replace(&mut own.access.has_joined, true) {
        note(&format!("created the cluster's authority in {}", authority.display()));
    }
    remote.act_as_master(&directory)?;
    Ok(authority)
}

async fn refresh(remote: &Remote, cluster: &mut Cluster) -> Result<()> {
    let details =
        each(cluster.open(), async |daemon| remote.get(&daemon.target(), DETAILS_PATH).await).await?;
    for (daemon, details) in cluster.daemons.iter_mut().filter(|daemon| daemon.is_open()).zip(details) {
        (daemon.details, daemon.queried_at) = (details, Instant::now());
    }
    Ok(())
}

/// The policy tells a daemon which frameworks are job servers.
async fn until_all_have_policy(
    remote: &Remote,
    cluster: &mut Cluster,
    authority: Option<&Path>,
) -> Result<()> {
    ensure!(remote.is_member(), "the master on this machine has no certificate; restart it with --join");
    let issued = authority.map(SignedPolicy::read).transpose()?.flatten();
    let issued = issued.map(|policy| policy.contents()).transpose()?.map(|policy| policy.revision);
    let latest =
        cluster.daemons.iter().map(|daemon| daemon.details.policy_revision).max().flatten().max(issued);
    let began = Instant::now();
    loop {
        refresh(remote, cluster).await?;
        match cluster.open().find(|daemon| daemon.details.policy_revision < latest) {
            None => break,
            Some(daemon) if began.elapsed() > POLICY_TIMEOUT => {
                bail!(
                    "{} has not received the cluster's policy; see its log. No daemon was closed",
                    daemon.name()
                )
            }
            Some(_) => sleep(POLL_INTERVAL).await,
        }
    }
    sleep(RELOAD_TIME).await;
    Ok(())
}

/// Has the members replace their connections, until no open daemon has one that closing it would break.
async fn move_connections(remote: &Remote, cluster: &mut Cluster, is_forced: bool) -> Result<()> {
    for _ in 0..MOVE_ATTEMPTS {
        request_moves(remote, cluster).await?;
        let began = Instant::now();
        while began.elapsed() < MOVE_TIMEOUT {
            sleep(POLL_INTERVAL).await;
            refresh(remote, cluster).await?;
            if obstacles::plain_connections(cluster, is_forced).is_empty() {
                return Ok(());
            }
        }
    }
    super::report(&obstacles::plain_connections(cluster, is_forced));
    bail!(
        "no daemon was closed, because these connections would break; repeat this command when they are gone"
    )
}

async fn request_moves(remote: &Remote, cluster: &Cluster) -> Result<()> {
    let members = |role| cluster.with_role(role).filter(|daemon| daemon.access.has_joined);
    let addresses = |role| members(role).map(|daemon| daemon.access.address);
    for (role, _) in ORDER {
        let mut request = Move { servers: addresses(Role::Master).collect(), agents: Vec::new() };
        match role {
            Role::Master => request.agents.extend(addresses(Role::Agent)),
            Role::Framework => request.servers.extend(addresses(Role::Framework)),
            Role::Agent | Role::Operator => {}
        }
        each(members(role), async |daemon| remote.tell(&daemon.target(), MOVE_PATH, &request).await).await?;
    }
    Ok(())
}
