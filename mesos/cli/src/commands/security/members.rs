//! The commands that change the directory of a certificate authority.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Error, Result, bail, ensure};
use mesos_auth::Role;
use mesos_auth::authority::{Authority, Grants, Member, Rotation};
use serde_json::{Value, json};

use crate::args::security::{AddNode, AddPrincipal, Init, Issuer, Rotate};
use crate::output::{line, note, plain, print, table};

const UPDATED: &str = "updated the subdirectories; copy them to any other machines that use them";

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
    let mut authority = Authority::create(&args.issuer.directory.dir)?;
    let (grants, mut config) = (Grants { users: args.users, ..Grants::default() }, Default::default());
    for member in members {
        config = authority.add(member, &grants, args.issuer.days)?.join("config.toml");
    }
    authority.save()?;
    list(&authority, false)?;
    line("\nStart each daemon with --profile=secure and its DIRECTORY in --security_dir. Then run:")?;
    line(&format!("  export MESOS_CONFIG={}\n  mesos security check", config.display()))
}

pub(super) fn add_node(args: &AddNode) -> Result<()> {
    add(&args.issuer, Member::node(args.kind, &args.hosts), &Grants::default())
}

pub(super) fn add_principal(args: AddPrincipal) -> Result<()> {
    match args.kind {
        Role::Framework => ensure!(!args.read_only, "--read-only applies only to an operator"),
        _ => ensure!(
            args.roles.is_empty() && args.host.is_none(),
            "--role and --host apply only to a framework"
        ),
    }
    let mut member = Member::principal(args.kind, &args.name, args.host.as_deref());
    member.iter_mut().for_each(|member| member.serves_operators = args.job_server);
    let roles = if args.roles.is_empty() { vec!["*".to_owned(), args.name] } else { args.roles };
    add(&args.issuer, member, &Grants { users: args.users, roles, read_only: args.read_only })?;
    note(UPDATED);
    Ok(())
}

/// Adds a member and prints its directory.
fn add(issuer: &Issuer, member: Result<Member, String>, grants: &Grants) -> Result<()> {
    let mut authority = Authority::open(&issuer.directory.dir)?;
    let bundle = authority.add(member.map_err(Error::msg)?, grants, issuer.days)?;
    authority.save()?;
    line(&bundle.display().to_string())
}

pub(super) fn rotate(args: &Rotate) -> Result<()> {
    let mut authority = Authority::open(&args.issuer.directory.dir)?;
    let selected = select(&authority, &args.names)?;
    let rotation = Rotation { secret: args.secrets, jwt_key: args.jwt_key };
    let rotated = selected.into_iter().try_for_each(|index| {
        let rotated = authority.rotate(index, rotation, args.issuer.days);
        rotated.map(|()| note(&format!("rotated {}", full_name(&authority.members()[index]))))
    });
    // Record the certificates that were issued before a failure.
    save(&authority)?;
    note("the old certificates stay valid until you run 'mesos security revoke'");
    Ok(rotated?)
}

pub(super) fn revoke(directory: &Path, names: &[String]) -> Result<()> {
    let mut authority = Authority::open(directory)?;
    for index in select(&authority, names)? {
        let name = full_name(&authority.members()[index]);
        note(&match authority.revoke_earlier(index) {
            0 => format!(
                "{name}: nothing to revoke; its certificate stays valid until you rotate and revoke it"
            ),
            count => format!("{name}: earlier certificates revoked: {count}"),
        });
    }
    save(&authority)
}

/// Returns the indices of the named members, or of all if none is named.
fn select(authority: &Authority, names: &[String]) -> Result<BTreeSet<usize>> {
    if names.is_empty() {
        return Ok((0..authority.members().len()).collect());
    }
    names.iter().map(|name| find(authority, name)).collect()
}

pub(super) fn remove(directory: &Path, name: &str) -> Result<()> {
    let mut authority = Authority::open(directory)?;
    let index = find(&authority, name)?;
    note(&format!("removing {}", full_name(&authority.members()[index])));
    authority.remove(index)?;
    for role in [Role::Master, Role::Operator] {
        if authority.members().iter().all(|member| member.role != role) {
            note(&format!("warning: no {role} is left"));
        }
    }
    save(&authority)
}

fn full_name(member: &Member) -> String {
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

pub(super) fn save(authority: &Authority) -> Result<()> {
    authority.save()?;
    note(UPDATED);
    Ok(())
}

pub(super) fn list(authority: &Authority, as_json: bool) -> Result<()> {
    let members = authority.members().iter().map(|it| (it, authority.bundle(it).display().to_string()));
    if as_json {
        let objects = members.map(|(it, path)| {
            json!({ "role": it.role, "name": it.name, "hosts": it.hosts, "expires": it.expires, "directory": path })
        });
        return line(&Value::from_iter(objects).to_string());
    }
    let rows: Vec<_> =
        members.map(|(it, path)| [it.role.to_string(), it.name.clone(), it.expires.clone(), path]).collect();
    print(table(["ROLE", "NAME", "EXPIRES", "DIRECTORY"], &rows).as_bytes())
}
