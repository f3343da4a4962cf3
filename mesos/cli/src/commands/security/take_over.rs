//! `mesos security take-over`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use mesos_auth::Role;
use mesos_authority::{Authority, Standby};
use mesos_daemon::security::gate;

use crate::args::security::tokens::TakeOver;
use crate::local_master::LocalMaster;
use crate::output::{note, plain};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) async fn take_over(args: &TakeOver) -> Result<()> {
    let work_dir = work_dir(args).await?;
    let directory = Authority::held_in(&work_dir);
    ensure!(!directory.exists(), "this master already holds the authority, in {}", directory.display());
    let bundle = args.security_dir.clone().unwrap_or_else(|| gate::directory(&work_dir, Role::Master));
    if !args.force {
        require_loss(&bundle).await?;
    }
    Authority::take_over(&bundle, &directory)?;
    note("this master now holds the authority; remove the lost one with 'mesos security remove NAME'");
    Ok(())
}

async fn work_dir(args: &TakeOver) -> Result<PathBuf> {
    if let Some(work_dir) = &args.work_dir {
        return Ok(work_dir.clone());
    }
    let masters = LocalMaster::all(args.master.as_ref()).await;
    match &masters.context("cannot find this machine's master (--master, --work-dir)")?[..] {
        [only] => Ok(only.work_dir.clone()),
        _ => bail!("several masters run on this machine; name one in --master"),
    }
}

/// Two holders would issue policies that conflict.
async fn require_loss(bundle: &Path) -> Result<()> {
    let Some(holder) = Standby::read(bundle)?.map(|it| it.holder) else { return Ok(()) };
    let connected = tokio::time::timeout(CONNECT_TIMEOUT, tokio::net::TcpStream::connect(&holder)).await;
    ensure!(
        !matches!(connected, Ok(Ok(_))),
        "the master at {} had the authority, and still responds; stop it for good, or pass --force",
        plain(&holder)
    );
    Ok(())
}
