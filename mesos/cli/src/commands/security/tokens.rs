//! `mesos security token` and `mesos security tokens`.

use std::io::IsTerminal as _;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result, ensure};
use mesos_authority::{Grants, Invitation, Kind};
use serde_json::{Value, json};

use super::{location, publish};
use crate::args::security::tokens::{Token, Tokens};
use crate::output::{line, note, plain, print, table};

const FIRST_OPERATOR: &str = "admin";

pub(super) fn token(args: &Token) -> Result<()> {
    check_options(args)?;
    let directory = &args.location.directory.dir;
    if args.team.is_some() {
        location::require_teams(directory)?;
    }
    let token = publish::open(directory)?.invite(invitation(args))?.reveal();
    let argument = match &args.output {
        Some(path) => {
            stout::fs::write_atomic(path, format!("{token}\n").as_bytes())
                .with_context(|| format!("cannot write {}", path.display()))?;
            "FILE"
        }
        None => line(&token).map(|()| "TOKEN")?,
    };
    if std::io::stderr().is_terminal() {
        let usage = match args.kind {
            Kind::Agent => format!("mesos agent --join={argument} --work_dir=DIR"),
            Kind::Master => format!("mesos master --join={argument} --work_dir=DIR --zk=URL --quorum=N"),
            Kind::JobServer => format!("mesos job serve --join={argument} --work_dir=DIR"),
            Kind::Operator | Kind::Framework => format!("mesos login {argument}"),
        };
        note(&format!("Within {}, run: {usage}", stout::duration::format(args.valid_for)));
    }
    Ok(())
}

fn check_options(args: &Token) -> Result<()> {
    let is_principal = matches!(args.kind, Kind::Operator | Kind::Framework);
    ensure!(!args.read_only || args.kind == Kind::Operator, "--read-only applies only to an operator");
    ensure!(
        args.roles.is_empty() && args.host.is_none() || args.kind == Kind::Framework,
        "--role and --host apply only to a framework"
    );
    ensure!(
        args.users.is_empty() && !args.any_user && args.team.is_none() || is_principal,
        "--user, --any-user and --team apply only to an operator or a framework"
    );
    ensure!(args.uses.is_none() || !is_principal, "--uses applies only to a daemon");
    ensure!(
        args.name.is_none() || !matches!(args.kind, Kind::Master | Kind::Agent),
        "a master or an agent is named after its address, so its token takes no name"
    );
    ensure!(args.name.is_some() || args.kind != Kind::Framework, "a framework's token needs its NAME");
    Ok(())
}

fn invitation(args: &Token) -> Invitation {
    let mut invitation = Invitation::new(args.kind);
    let default_name = (args.kind == Kind::Operator).then(|| FIRST_OPERATOR.to_owned());
    invitation.name = args.name.clone().or(default_name).or(invitation.name);
    invitation.hosts.clone_from(&args.host);
    invitation.team.clone_from(&args.team);
    invitation.validity = args.valid_for;
    invitation.uses = args.uses.or(invitation.uses);
    invitation.address = args.address.as_ref().map(|address| address.authority().to_owned());
    invitation.grants = Grants {
        users: args.users.clone(),
        any_user: args.any_user,
        roles: args.roles.clone(),
        read_only: args.read_only,
    };
    invitation
}

pub(super) fn tokens(args: &Tokens) -> Result<()> {
    let mut authority = publish::open(&args.location.directory.dir)?;
    if let Some(id) = &args.withdraw {
        ensure!(authority.withdraw(id)?, "no valid token has that ID; see 'mesos security tokens'");
        note("withdrew the token; the members that have joined with it stay");
        return Ok(());
    }
    let pending = authority.invitations()?;
    if args.json {
        let objects = pending.iter().map(
            |it| json!({ "id": it.id, "kind": it.kind.name(), "name": it.name, "expires": it.expires, "uses": it.uses }),
        );
        return line(&Value::from_iter(objects).to_string());
    }
    let rows = pending.iter().map(|it| {
        let expires = SystemTime::UNIX_EPOCH + Duration::from_secs(it.expires.try_into().unwrap_or_default());
        [
            plain(&it.id),
            it.kind.to_string(),
            plain(it.name.as_deref().unwrap_or_default()),
            it.uses.map_or("any".to_owned(), |uses| uses.to_string()),
            httpdate::fmt_http_date(expires),
        ]
    });
    print(table(["ID", "KIND", "NAME", "USES", "EXPIRES"], &Vec::from_iter(rows)).as_bytes())
}
