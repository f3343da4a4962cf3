//! `mesos security`.

mod can;
pub(super) mod check;
mod members;

use std::process::ExitCode;

use mesos_auth::authority::Authority;

use crate::args::security::Security;

pub(super) async fn security(command: Security) -> anyhow::Result<ExitCode> {
    let status = |passed| if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE };
    match command {
        Security::Check(args) => return check::check(&args).await.map(status),
        Security::Can(args) => return can::can(&args).await.map(status),
        Security::Init(args) => members::init(args)?,
        Security::AddNode(args) => members::add_node(&args)?,
        Security::AddPrincipal(args) => members::add_principal(args)?,
        Security::Rotate(args) => members::rotate(&args)?,
        Security::Revoke { names, directory } => members::revoke(&directory.dir, &names)?,
        Security::Remove { name, directory } => members::remove(&directory.dir, &name)?,
        Security::List { directory, json } => members::list(&Authority::open(&directory.dir)?, json)?,
        Security::Sync(directory) => members::save(&Authority::open(&directory.dir)?)?,
    }
    Ok(ExitCode::SUCCESS)
}
