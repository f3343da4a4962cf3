//! `mesos login`, and its form that joins a cluster with a token.

pub(super) mod job_servers;
mod propagation;
pub(super) mod renewal;
mod ui;

use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use mesos_authority::{Applicant, Joined, Kind, Token};
use serde_json::json;

use crate::args::Master;
use crate::args::join::Login;
use crate::config::Config;
use crate::output::{line, note, plain};

const TOKEN_BYTES_MAX: u64 = 64 << 10;
const TIMEOUT: Duration = Duration::from_secs(30);
const FRAMEWORK_DIRECTORY: &str = "mesos-framework";

pub(super) async fn login(args: Login) -> Result<()> {
    match args.token.as_deref().map(read_token).transpose()? {
        None if args.renew => return renewal::renew_now(args.dir.as_deref()).await,
        None if !args.ui => return super::login::login(args.provider).await,
        None => {}
        Some(token) => match token.kind() {
            Kind::Operator => {
                ensure!(args.dir.is_none(), "--dir applies only to a framework's token; set MESOS_CONFIG");
                join_as_operator(&token, args.force).await?;
            }
            Kind::Framework => {
                ensure!(!args.ui, "--ui needs an operator's token, and this is a framework's");
                join_as_framework(&token, args.dir.as_deref().unwrap_or(Path::new(FRAMEWORK_DIRECTORY)))
                    .await?;
            }
            kind => bail!(
                "this token is for a daemon ({kind}), which takes it in --join; for 'mesos login', run 'mesos security \
                 token operator NAME'"
            ),
        },
    }
    if args.ui {
        renewal::renew_if_due().await;
        ui::serve(configured_master()?, args.port.unwrap_or(0)).await?;
    }
    Ok(())
}

fn read_token(argument: &str) -> Result<Token> {
    if argument != "-" {
        return Ok(Token::read(argument)?);
    }
    let mut text = String::new();
    std::io::stdin().take(TOKEN_BYTES_MAX).read_to_string(&mut text).context("cannot read standard input")?;
    let text = text.trim_start_matches('\u{feff}').trim();
    ensure!(Token::looks_like(text), "standard input has no token from 'mesos security token'");
    Ok(Token::read(text)?)
}

/// Returns the masters of the user's configuration, which must have a certificate.
fn configured_master() -> Result<Master> {
    const NO_LOGIN: &str =
        "you are not logged in; run 'mesos login TOKEN' with a token from 'mesos security token operator'";
    let config = Config::load().map_err(anyhow::Error::msg)?;
    ensure!(config.login_dir.is_some() || config.certificate().is_some(), NO_LOGIN);
    let master = config.master().context("the configuration names no master")?;
    Ok(Master {
        master: master.parse().map_err(anyhow::Error::msg)?,
        timeout: TIMEOUT,
        login: Default::default(),
    })
}

/// A token works only once, so whatever can fail is checked before it is used.
async fn join_as_operator(token: &Token, may_replace: bool) -> Result<()> {
    let (path, _) = Config::path().context("there is no home directory; set MESOS_CONFIG")?;
    let path = mesos_os::canonicalize(&path).or_else(|_| std::path::absolute(&path))?;
    let directory = path.with_extension("keys");
    let (parent, name) =
        directory.parent().zip(directory.file_name()).context("MESOS_CONFIG names no file")?;
    ensure!(
        path.is_file() || !path.exists(),
        "{} is not a regular file; set MESOS_CONFIG to one",
        path.display()
    );
    let has_settings = stout::fs::read_if_exists(&path)?.is_some_and(|text| !text.trim_ascii().is_empty());
    if let Some(existing) = has_settings.then_some(&path).or(directory.exists().then_some(&directory)) {
        ensure!(
            may_replace,
            "{} exists; pass --force to replace it, or set MESOS_CONFIG to a new file",
            existing.display()
        );
    }
    let cannot_write = || format!("cannot write to {}", parent.display());
    stout::fs::create_dir_durable(parent).with_context(cannot_write)?;
    let staging = tempfile::Builder::new().prefix(".login-").tempdir_in(parent).with_context(cannot_write)?;
    mesos_os::make_private(staging.path()).with_context(cannot_write)?;

    let joined = Applicant::principal(staging.path(), Kind::Operator).join(token).await?;
    let settings = settings(&joined, &name.to_string_lossy());
    if has_settings {
        note(&format!("the previous configuration is now {}", keep_as_old(&path)?.display()));
    }
    if directory.exists() {
        keep_as_old(&directory)?;
    }
    std::fs::rename(staging.path(), &directory).with_context(cannot_write)?;
    stout::fs::write_atomic(&path, settings.as_bytes())?;
    propagation::wait(&configured_master()?, joined.revision).await;
    note(&format!("logged in as '{}'; the configuration is in {}", plain(&joined.name), path.display()));
    Ok(())
}

/// Returns the text of the configuration file for a new login.
fn settings(joined: &Joined, login_dir: &str) -> String {
    let settings = [
        ("login_dir", Some(login_dir)),
        ("principal", Some(&joined.name)),
        ("user", joined.user.as_deref()),
        ("role", joined.role.as_deref()),
    ];
    let lines =
        settings.into_iter().filter_map(|(name, value)| Some(format!("{name} = {}\n", json!(value?))));
    format!("# Unless 'master' is set, the masters are those in login_dir.\n{}", String::from_iter(lines))
}

fn keep_as_old(path: &Path) -> Result<PathBuf> {
    let old = path.with_added_extension("old");
    if old.is_dir() {
        stout::fs::remove_dir(&old)?;
    }
    std::fs::rename(path, &old).with_context(|| format!("cannot rename {}", path.display()))?;
    Ok(old)
}

async fn join_as_framework(token: &Token, directory: &Path) -> Result<()> {
    let directory = std::path::absolute(directory)?;
    let is_used = std::fs::read_dir(&directory).is_ok_and(|mut entries| entries.next().is_some());
    ensure!(!is_used, "{} is not empty; name another directory in --dir", directory.display());
    stout::fs::create_dir_durable(&directory)?;
    let joined = Applicant::principal(&directory, Kind::Framework).join(token).await.inspect_err(|_| {
        // It has only what this command has written, which would block the next attempt.
        let _ = stout::fs::remove_dir(&directory);
    })?;
    propagation::wait_one_round().await;
    note(&format!(
        "joined as '{}'; run '. ./env' in this directory before the scheduler:",
        plain(&joined.name)
    ));
    line(&directory.display().to_string())
}
