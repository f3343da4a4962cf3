//! The commands that change teams.

use anyhow::{Error, Result};
use mesos_auth::Role;
use mesos_authority::{Authority, Member};

use super::{location, publish};
use crate::args::security::{AddTeam, Change, Membership};
use crate::output::{line, note, plain, print, table};

pub(super) async fn add(args: &AddTeam) -> Result<()> {
    location::require_teams(&args.issuer.directory.dir)?;
    let mut authority = publish::open_current(&args.issuer.directory.dir, &args.publication).await?;
    let user = args.user.as_ref().unwrap_or(&args.name);
    authority.add_team(&args.name, user)?;
    // Nothing is written until all names are known to be valid.
    let mut new: Vec<Member> = Vec::new();
    for name in &args.members {
        if name.contains(':') || authority.members().iter().any(|member| member.name == *name) {
            authority.join(&args.name, name)?;
        } else if new.iter().all(|member| member.name != *name) {
            new.push(Member::principal(Role::Operator, name, None).map_err(Error::msg)?);
        }
    }
    for member in new {
        line(&authority.add_to_team(member, &args.name, args.issuer.days)?.display().to_string())?;
    }
    note(&format!(
        "the team's tasks run in role '{}' as the user '{user}', who must exist on each agent",
        args.name
    ));
    publish::save(&authority, args.publication.target()).await
}

pub(super) async fn remove(name: &str, change: &Change) -> Result<()> {
    publish::restrict(change, |authority| Ok(authority.remove_team(name)?)).await?;
    note(
        "its jobs, tasks, volumes and secrets still exist, and an operator with all permissions can remove them",
    );
    Ok(())
}

pub(super) async fn join(args: &Membership) -> Result<()> {
    location::require_teams(&args.change.directory.dir)?;
    let join_all =
        |it: &mut Authority| Ok(args.principals.iter().try_for_each(|name| it.join(&args.team, name))?);
    publish::change(&args.change, join_all).await
}

pub(super) async fn leave(args: &Membership) -> Result<()> {
    let leave_all =
        |it: &mut Authority| Ok(args.principals.iter().try_for_each(|name| it.leave(&args.team, name))?);
    publish::restrict(&args.change, leave_all).await
}

pub(super) fn list(authority: &Authority, as_json: bool) -> Result<()> {
    if as_json {
        return line(&serde_json::to_string(authority.teams())?);
    }
    let rows = authority
        .teams()
        .iter()
        .map(|team| [plain(&team.name), plain(&team.user), plain(&team.members.join(", "))]);
    print(table(["TEAM", "USER", "MEMBERS"], &Vec::from_iter(rows)).as_bytes())
}
