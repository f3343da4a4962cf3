//! Keeps the certificate, the CAs and the masters of a login current.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};
use mesos_auth::Bundle;
use mesos_authority::{Applicant, Kind};

use crate::config::Config;
use crate::output::{note, plain};

/// A file in the login's directory that is written at each attempt.
const ATTEMPT: &str = "renewal-attempt";
const INTERVAL: Duration = Duration::from_hours(24);
const RETRY_INTERVAL: Duration = Duration::from_hours(1);
const EARLY_RETRY_INTERVAL: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(3);
const WARNING_PERIOD_SECONDS: i64 = 30 * 24 * 3600;

/// Renews the user's login, if it has one that is a day old. The command goes on if that fails.
pub(crate) async fn renew_if_due() {
    let Some(directory) = Config::load().ok().and_then(|config| config.login_dir) else { return };
    let (certificate, attempt) = (directory.join(Bundle::CERTIFICATE), directory.join(ATTEMPT));
    if is_newer_than(&certificate, INTERVAL) || is_newer_than(&attempt, RETRY_INTERVAL) {
        return;
    }
    let applicant = Applicant::principal(&directory, Kind::Operator);
    if let Err(error) = renew(&applicant, &attempt).await
        && applicant.seconds_left().is_some_and(|left| left < WARNING_PERIOD_SECONDS)
    {
        note(&format!(
            "warning: your certificate expires soon or has expired, and cannot be renewed: {error:#}"
        ));
    }
}

/// Renews a login whose daemons do not respond, unless that was just tried.
pub(super) async fn renew_early(directory: &Path) {
    let attempt = directory.join(ATTEMPT);
    if !is_newer_than(&attempt, EARLY_RETRY_INTERVAL) {
        // The command reports the daemon that it cannot reach.
        let _ = renew(&Applicant::principal(directory, Kind::Operator), &attempt).await;
    }
}

/// Renews the certificate in a framework's directory, or else that of the user's login.
pub(super) async fn renew_now(framework: Option<&Path>) -> Result<()> {
    let applicant = match framework {
        Some(directory) => Applicant::principal(directory, Kind::Framework),
        None => {
            let directory = Config::load().map_err(anyhow::Error::msg)?.login_dir;
            Applicant::principal(&directory.context("you have not logged in with a token")?, Kind::Operator)
        }
    };
    note(&format!("renewed the certificate of '{}'", plain(&applicant.refresh().await?.name)));
    Ok(())
}

fn is_newer_than(file: &Path, age: Duration) -> bool {
    file.metadata().and_then(|it| it.modified()).is_ok_and(|time| time.elapsed().is_ok_and(|it| it < age))
}

async fn renew(applicant: &Applicant, attempt: &Path) -> Result<()> {
    stout::fs::write_atomic(attempt, b"")?;
    tokio::time::timeout(TIMEOUT, applicant.refresh()).await.ok().context("no master responds")??;
    Ok(())
}
