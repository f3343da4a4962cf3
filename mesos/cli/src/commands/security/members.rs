//! The commands that change the directory of a certificate authority.

use std::collections::BTreeSet;

use anyhow::{Error, Result, bail, ensure};
use libprocess::http::Certificate;
use mesos_auth::Role;
use mesos_authority::{Authority, Grants, Member, Rotation};
use serde_json::{Value, json};

use super::{check, location, publish};
use crate::args::security::{AddNode, AddPrincipal, Change, Daemons, Init, Publication, Rotate};
use crate::output::{line, note, plain, print, table};

/// Returns the hosts under which this machine reaches itself.
fn this_machine() -> String {
    let own = mesos_os::hostname().and_then(|name| Member::node(Role::Master, &name).ok());
    let mut hosts = vec!["localhost".to_owned(), "127.0.0.1".to_owned()];
    hosts.extend(own.into_iter().flat_map(|it| it.hosts));
    hosts.extend(mesos_daemon::network::default_route_address().map(|ip| ip.to_string()));
    hosts.join(",")
}

pub(super) fn init(mut args: Init) -> Result<()> {
    if args.masters.is_empty() {
        args.masters.push(this_machine());
        args.agents.extend(args.agents.is_empty().then(this_machine));
    }
    let masters = args.masters.iter().map(|hosts| Member::node(Role::Master, hosts));
    let nodes = masters.chain(args.agents.iter().map(|hosts| Member::node(Role::Agent, hosts)));
    let members: Result<Vec<_>, _> =
        nodes.chain([Member::principal(Role::Operator, &args.operator, None)]).collect();
    let members = members.map_err(Error::msg)?;
    for (index, member) in members.iter().enumerate() {
        ensure!(
            !members.iter().take(index).any(|it| it.conflicts_with(member)),
            "'{}' is listed twice",
            member.name
        );
    }
    let mut authority = Authority::create_with(&args.issuer.directory.dir, &args.ca.load()?)?;
    let (grants, mut config) = (Grants { users: args.users, ..Grants::default() }, Default::default());
    for member in members {
        config = authority.add(member, &grants, args.issuer.days)?.join("config.toml");
    }
    authority.save()?;
    list(&authority, false)?;
    line("\nStart each daemon with --profile=secure and its DIRECTORY in --security_dir. Then run:")?;
    line(&format!("  export MESOS_CONFIG={}\n  mesos security check", config.display()))
}

pub(super) async fn add_node(args: &AddNode) -> Result<()> {
    // An invalid MESOS_MASTER must not fail a command that needs no master.
    let master = args.master.as_deref().and_then(|text| text.parse().ok());
    if master.is_none() && args.master.as_ref().is_some_and(|text| !text.is_empty()) {
        note("warning: --master is invalid, so this directory is not compared with the cluster");
    }
    let publication = Publication { master, no_publish: false };
    let mut authority = publish::open_current(&args.issuer.directory.dir, &publication).await?;
    let member = Member::node(args.kind, &args.hosts).map_err(Error::msg)?;
    let bundle = authority.add(member, &Grants::default(), args.issuer.days)?;
    authority.save()?;
    line(&bundle.display().to_string())
}

pub(super) async fn add_principal(args: AddPrincipal) -> Result<()> {
    match args.kind {
        Role::Framework => ensure!(!args.read_only, "--read-only applies only to an operator"),
        _ => ensure!(
            args.roles.is_empty() && args.host.is_none(),
            "--role and --host apply only to a framework"
        ),
    }
    if args.team.is_some() {
        location::require_teams(&args.issuer.directory.dir)?;
    }
    let mut authority = publish::open_current(&args.issuer.directory.dir, &args.publication).await?;
    let mut member = Member::principal(args.kind, &args.name, args.host.as_deref()).map_err(Error::msg)?;
    member.serves_operators = args.job_server;
    let roles = if args.roles.is_empty() { vec!["*".to_owned(), args.name] } else { args.roles };
    let grants = Grants { users: args.users, roles, any_user: false, read_only: args.read_only };
    let bundle = match &args.team {
        Some(team) => authority.add_to_team(member, team, args.issuer.days)?,
        None => authority.add(member, &grants, args.issuer.days)?,
    };
    publish::save(&authority, args.publication.target()).await?;
    line(&bundle.display().to_string())
}

pub(super) async fn rotate(args: &Rotate) -> Result<()> {
    let mut authority = publish::open_current(&args.issuer.directory.dir, &args.publication).await?;
    let mut selected = select(&authority, &args.names)?;
    if args.names.is_empty() {
        selected.retain(|index| !authority.members()[*index].has_joined());
    }
    ensure!(
        !selected.is_empty(),
        "nothing to rotate: all members have their own keys, and renew their certificates"
    );
    ensure!(args.host.is_none() || selected.len() == 1, "--host applies to one member");
    let rotation = Rotation { secret: args.secrets, jwt_key: args.jwt_key };
    let rotated = selected.into_iter().try_for_each(|index| {
        if authority.lacks_jwt_key(&authority.members()[index]) {
            note(match args.jwt_key {
                true => "warning: rename this agent's jwt.key to jwt.key.previous before you copy, or its tasks fail",
                false => "this agent must keep its own jwt.key, so copy over its directory without deleting it",
            });
        }
        if let Some(hosts) = &args.host {
            authority.set_hosts(index, hosts)?;
        }
        let rotated = authority.rotate(index, rotation, args.issuer.days);
        rotated.map(|()| note(&format!("rotated {}", full_name(&authority.members()[index]))))
    });
    // Record the certificates that were issued before a failure.
    publish::save(&authority, args.publication.target()).await?;
    note("copy the new certificates to the machines that use them");
    note("the old certificates stay valid until you run 'mesos security revoke'");
    Ok(rotated?)
}

/// Returns the indices of the named members, or of all if none is named.
pub(super) fn select(authority: &Authority, names: &[String]) -> Result<BTreeSet<usize>> {
    if names.is_empty() {
        return Ok((0..authority.members().len()).collect());
    }
    names.iter().map(|name| find(authority, name)).collect()
}

pub(super) async fn remove(name: &str, change: &Change, daemons: &Daemons) -> Result<()> {
    let in_use = certificates_in_use(name, change, daemons).await.unwrap_or_default();
    let mut is_unconfirmed = false;
    let edit = |authority: &mut Authority| {
        if let Ok(index) = find(authority, name) {
            // Another copy of the directory may have rotated it without telling the masters.
            let is_seen = authority.record_certificates_of(index, &in_use);
            is_unconfirmed = !is_seen && authority.is_unconfirmed(&authority.members()[index]);
        }
        remove_from(authority, name)
    };
    publish::restrict(change, edit).await?;
    ensure!(
        !is_unconfirmed,
        "removed it, but another copy of this directory may have given it a certificate that is still valid; if a node \
         registers again, run 'mesos security catch-up' and remove it again; otherwise only 'mesos security replace-ca' \
         revokes such a certificate"
    );
    Ok(())
}

/// Returns the certificates that the daemons on a member's hosts present, if the cluster can be asked.
async fn certificates_in_use(name: &str, change: &Change, daemons: &Daemons) -> Option<Vec<Certificate>> {
    let master = daemons.of(change.publication.target()?);
    let authority = Authority::open(&change.directory.dir).ok()?;
    let member = authority.members()[find(&authority, name).ok()?].clone();
    drop(authority);
    if member.hosts.is_empty() {
        return None;
    }
    check::certificates_of(&member, &change.directory.dir, &master, &daemons.job_servers).await.ok()
}

fn remove_from(authority: &mut Authority, name: &str) -> Result<()> {
    let is_external = name.contains(':') && find(authority, name).is_err();
    if is_external && authority.remove_external(name) {
        note(&format!("removing {} from all teams and ACLs; its groups keep their permissions", plain(name)));
        return Ok(());
    }
    let index = find(authority, name)?;
    note(&format!("removing {}", full_name(&authority.members()[index])));
    authority.remove(index)?;
    for role in [Role::Master, Role::Operator] {
        if authority.members().iter().all(|member| member.role != role) {
            note(&format!("warning: no {role} is left"));
        }
    }
    Ok(())
}

pub(super) fn full_name(member: &Member) -> String {
    format!("{}/{}", member.role, member.name)
}

fn find(authority: &Authority, name: &str) -> Result<usize> {
    let matches = |it: &Member| it.name == name || full_name(it) == name;
    let mut found = authority.members().iter().enumerate().filter(|(_, member)| matches(member));
    match (found.next(), found.next()) {
        (Some((index, _)), None) => Ok(index),
        (None, _) => bail!("no node or principal is named '{}'; see 'mesos security list'", plain(name)),
        _ => bail!("'{name}' is ambiguous: specify master/{name} or agent/{name}"),
    }
}

pub(super) fn list(authority: &Authority, as_json: bool) -> Result<()> {
    // A member that has joined has its files on its own machine.
    let directory = |it: &Member| (!it.has_joined()).then(|| authority.bundle(it).display().to_string());
    let members = authority.members().iter().map(|it| (it, directory(it)));
    let is_renewed = |it: &Member| match it.is_daemon() {
        true => authority.delegated_validity().is_some(),
        false => it.has_joined() && it.role == Role::Operator,
    };
    if as_json {
        let objects = members.map(|(it, path)| {
            json!({ "role": it.role, "name": it.name, "hosts": it.hosts, "expires": it.expires, "renewed": is_renewed(it), "directory": path })
        });
        return line(&Value::from_iter(objects).to_string());
    }
    let expiry =
        |it: &Member| if is_renewed(it) { "renewed automatically".to_owned() } else { it.expires.clone() };
    let rows: Vec<_> = members
        .map(|(it, path)| [it.role.to_string(), it.name.clone(), expiry(it), path.unwrap_or_default()])
        .collect();
    print(table(["ROLE", "NAME", "EXPIRES", "DIRECTORY"], &rows).as_bytes())
}
