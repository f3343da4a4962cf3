//! `mesos security`.

mod authority;
mod can;
mod catch_up;
pub(crate) mod check;
mod close;
pub(super) mod location;
mod members;
mod publish;
mod revoke;
mod take_over;
mod teams;
mod tokens;

use std::process::ExitCode;

use mesos_authority::Authority;

use crate::args::security::Security;

pub(super) async fn security(mut command: Security) -> anyhow::Result<ExitCode> {
    location::complete(&mut command).await?;
    let status = |passed| if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE };
    match command {
        Security::Check(args) => return check::check(&args).await.map(status),
        Security::Can(args) => return can::can(&args).await.map(status),
        Security::Close(args) => return close::close(args).await,
        Security::Token(args) => tokens::token(&args)?,
        Security::Tokens(args) => tokens::tokens(&args)?,
        Security::TakeOver(args) => take_over::take_over(&args).await?,
        Security::Init(args) => members::init(args)?,
        Security::AddNode(args) => members::add_node(&args).await?,
        Security::AddPrincipal(args) => members::add_principal(args).await?,
        Security::Rotate(args) => members::rotate(&args).await?,
        Security::Revoke(args) => revoke::revoke(&args).await?,
        Security::CatchUp(args) => catch_up::catch_up(&args).await?,
        Security::Remove { name, change, daemons } => members::remove(&name, &change, &daemons).await?,
        Security::List { location, json } => members::list(&Authority::open(&location.directory.dir)?, json)?,
        Security::Sync(change) => publish::change(&change, |_| Ok(())).await?,
        Security::Publish { directory, master } => publish::publish(&directory.dir, master.as_ref()).await?,
        Security::AddTeam(args) => teams::add(&args).await?,
        Security::RemoveTeam { name, change } => teams::remove(&name, &change).await?,
        Security::Join(args) => teams::join(&args).await?,
        Security::Leave(args) => teams::leave(&args).await?,
        Security::Teams { location, json } => teams::list(&Authority::open(&location.directory.dir)?, json)?,
        Security::Delegate(args) => authority::delegate(&args).await?,
        Security::ReplaceCa(step) => authority::replace(step).await?,
    }
    Ok(ExitCode::SUCCESS)
}
