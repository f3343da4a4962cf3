//! Finds the authority that this machine's master holds, for a command without `--dir`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use mesos_auth::Role;
use mesos_authority::Authority;
use mesos_daemon::security::{DEFAULT_DIRECTORY, gate};

use crate::args::security::tokens::Location;
use crate::args::security::{Change, Directory, ReplaceCa, Security};
use crate::leader::Leader;
use crate::local_master::LocalMaster;

/// Where a command looks for the master.
enum Masters<'a> {
    /// The local master becomes the default.
    Optional(&'a mut Option<Leader>),
    Given(Option<Leader>),
}

/// Replaces the default of a command's `--dir` and `--master`, unless that directory exists.
pub(super) async fn complete(command: &mut Security) -> Result<()> {
    let Some((directory, masters)) = targets(command) else { return Ok(()) };
    if directory.dir != Path::new(DEFAULT_DIRECTORY) || directory.dir.exists() {
        return Ok(());
    }
    let named = match &masters {
        Masters::Optional(named) => named.as_ref(),
        Masters::Given(named) => named.as_ref(),
    };
    let holder = holder(named).await.with_context(|| {
        format!(
            "{DEFAULT_DIRECTORY} does not exist, and no other authority was found (run this on the first master's \
             machine as its user, or pass --master or --dir)"
        )
    })?;
    directory.dir = Authority::held_in(&holder.work_dir);
    if let Masters::Optional(named @ None) = masters {
        *named = holder.address.to_string().parse().ok();
    }
    Ok(())
}

/// Returns the directory that a command without `--dir` would use.
pub(crate) async fn default_directory(named: &Leader) -> Result<PathBuf> {
    match Path::new(DEFAULT_DIRECTORY).exists() {
        true => Ok(DEFAULT_DIRECTORY.into()),
        false => Ok(Authority::held_in(&holder(Some(named)).await?.work_dir)),
    }
}

async fn holder(named: Option<&Leader>) -> Result<LocalMaster> {
    // Opening a directory that this user cannot see reports that.
    let holds = |master: &LocalMaster| Authority::held_in(&master.work_dir).try_exists().unwrap_or(true);
    LocalMaster::all(named).await?.into_iter().find(holds).context(
        "this machine's master does not hold one; if the first master is lost, run 'mesos security take-over', and in an \
         open cluster 'mesos security close'",
    )
}

/// Fails for an authority whose master does not have the secure profile.
pub(super) fn require_teams(directory: &Path) -> Result<()> {
    let directory = mesos_os::canonicalize(directory).unwrap_or_else(|_| directory.to_owned());
    let work_dir = directory.ancestors().nth(2).filter(|it| Authority::held_in(it) == directory);
    ensure!(
        !work_dir.is_some_and(|it| gate::directory(it, Role::Master).join("access").exists()),
        "teams are enforced only under --profile=secure, which this authority's master does not have"
    );
    Ok(())
}

fn targets(command: &mut Security) -> Option<(&mut Directory, Masters<'_>)> {
    fn of_change(change: &mut Change) -> (&mut Directory, Masters<'_>) {
        (&mut change.directory, Masters::Optional(&mut change.publication.master))
    }
    fn of_location(location: &mut Location) -> (&mut Directory, Masters<'_>) {
        (&mut location.directory, Masters::Optional(&mut location.master))
    }
    Some(match command {
        Security::Init(_)
        | Security::TakeOver(_)
        | Security::Check(_)
        | Security::Close(_)
        | Security::Can(_) => {
            return None;
        }
        Security::Token(args) => of_location(&mut args.location),
        Security::Tokens(args) => of_location(&mut args.location),
        Security::Teams { location, .. } | Security::List { location, .. } => of_location(location),
        Security::Remove { change, .. }
        | Security::RemoveTeam { change, .. }
        | Security::Sync(change)
        | Security::ReplaceCa(ReplaceCa::Start { change, .. }) => of_change(change),
        Security::Revoke(args) => of_change(&mut args.change),
        Security::Join(args) | Security::Leave(args) => of_change(&mut args.change),
        Security::Delegate(args) => of_change(&mut args.change),
        Security::AddPrincipal(args) => {
            (&mut args.issuer.directory, Masters::Optional(&mut args.publication.master))
        }
        Security::Rotate(args) => {
            (&mut args.issuer.directory, Masters::Optional(&mut args.publication.master))
        }
        Security::AddTeam(args) => {
            (&mut args.issuer.directory, Masters::Optional(&mut args.publication.master))
        }
        Security::Publish { directory, master } => (directory, Masters::Optional(master)),
        Security::AddNode(args) => {
            (&mut args.issuer.directory, Masters::Given(args.master.as_ref().and_then(|it| it.parse().ok())))
        }
        Security::CatchUp(args) => (&mut args.directory, Masters::Given(Some(args.master.clone()))),
        Security::ReplaceCa(ReplaceCa::Switch { issuer, step }) => {
            (&mut issuer.directory, Masters::Given(Some(step.master.master.clone())))
        }
        Security::ReplaceCa(ReplaceCa::Finish { directory, step }) => {
            (directory, Masters::Given(Some(step.master.master.clone())))
        }
    })
}
