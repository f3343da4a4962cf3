//! The commands that change the CA: `delegate` and `replace-ca`.

use std::time::Duration;

use anyhow::{Result, bail};
use mesos_authority::SignedPolicy;
use mesos_authority::{Authority, Ca, Replacement};
use mesos_daemon::security::sync::Status;
use tokio::time::{Instant, sleep};

use super::{check, publish};
use crate::args::security::{Delegate, OwnCa, ReplaceCa, Step};
use crate::output::{note, plain};

/// A status describes a daemon's files, which its connections use up to this much later.
const TLS_RELOAD_TIME: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

impl OwnCa {
    pub(super) fn load(&self) -> Result<Ca> {
        Ok(match self.ca_cert.as_ref().zip(self.ca_key.as_ref()) {
            Some((certificate, key)) => Ca::import(certificate, key)?,
            None => Ca::generate()?,
        })
    }
}

pub(super) async fn delegate(args: &Delegate) -> Result<()> {
    let edit = |authority: &mut Authority| {
        if !args.off {
            return Ok(authority.delegate(args.valid_for)?);
        }
        authority.stop_delegating();
        note("before the renewed certificates expire, run 'mesos security rotate' and copy the directories");
        Ok(())
    };
    publish::change(&args.change, edit).await
}

pub(super) async fn replace(step: ReplaceCa) -> Result<()> {
    match step {
        ReplaceCa::Start { ca, change } => {
            let ca = ca.load()?;
            publish::change(&change, |authority| Ok(authority.start_replacement(ca)?)).await?;
            note(
                "give each operator and framework its new ca.pem, or let it run 'mesos login --renew'; then run 'mesos security replace-ca switch'",
            );
        }
        ReplaceCa::Switch { issuer, step } => {
            let mut authority = publish::open(&issuer.directory.dir)?;
            if authority.replacement() == Some(Replacement::Started) {
                let digest =
                    SignedPolicy::read(authority.directory())?.map(|it| it.digest()).unwrap_or_default();
                let problem = "do not trust the new CA yet; run 'mesos security publish'";
                await_daemons(&authority, &step, problem, |status| status.policy.digest == digest).await?;
            }
            authority.switch_replacement(issuer.days)?;
            publish::save(&authority, Some(&step.master.master)).await?;
            let who =
                if authority.delegated_validity().is_some() { "operator and framework" } else { "member" };
            note(&format!(
                "give each {who} its new directory, or let it run 'mesos login --renew'; then run 'mesos security replace-ca finish'"
            ));
        }
        ReplaceCa::Finish { directory, step } => {
            let mut authority = publish::open(&directory.dir)?;
            if authority.replacement() == Some(Replacement::Switched) {
                let new = Some(authority.fingerprint()?);
                let problem = "have no certificate from the new CA yet";
                await_daemons(&authority, &step, problem, |status| status.certificate.authority == new)
                    .await?;
            }
            authority.finish_replacement()?;
            publish::save_restriction(&authority, Some(&step.master.master)).await?;
        }
    }
    Ok(())
}

/// Waits until each daemon of the authority reports a status that is ready.
async fn await_daemons(
    authority: &Authority,
    step: &Step,
    problem: &str,
    is_ready: impl Fn(&Status) -> bool,
) -> Result<()> {
    if step.force {
        return Ok(());
    }
    let deadline = Instant::now() + step.master.timeout;
    loop {
        let reports = check::statuses(&step.master, &step.job_servers).await?;
        // Job servers that have joined are members of their own, and report their principal's name.
        let daemons = authority
            .members()
            .iter()
            .filter(|it| it.is_daemon() && !(it.has_joined() && it.serves_operators));
        let waiting = daemons.filter(|member| {
            let mut own = reports
                .iter()
                .filter(|(role, it)| {
                    *role == member.role && it.name == member.serves().unwrap_or(&member.name)
                })
                .peekable();
            own.peek().is_none() || !own.all(|(_, status)| is_ready(status))
        });
        let names: Vec<String> = waiting.map(|member| format!("{}/{}", member.role, member.name)).collect();
        if names.is_empty() {
            sleep(TLS_RELOAD_TIME).await;
            return Ok(());
        }
        if Instant::now() + RETRY_INTERVAL > deadline {
            let names = check::abbreviate(&Vec::from_iter(names.iter().map(String::as_str)));
            bail!(
                "these daemons cannot be reached or {problem}: {}\nName all masters in --master and all job servers in \
                 --job-server, or pass --force",
                plain(&names)
            );
        }
        sleep(RETRY_INTERVAL).await;
    }
}
