//! The log of a daemon, and turning it up for a while.
//!
//! [`init`] sets the log up once for the whole program. [`serve`] answers `/logging/toggle`: an operator
//! raises the level for some time, after which it goes back by itself. Level 0 is what the flags say, 1
//! adds what helps to find out, 2 and more add everything. [`levels`] does so for single modules.

mod file;
mod filter;
pub(crate) mod format;
pub mod levels;

use std::io::IsTerminal;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use libprocess::http::{Method, Request, Response};
use libprocess::{Logging, Node, SpawnError};
use mesos_auth::Authorizer;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Registry, reload};

use crate::endpoint;
use crate::flags::LoggingFlags;
use crate::requests::{self, Audit};
use file::LogFile;
use filter::Filter;

const TOGGLE: &str = "/logging/toggle";

/// The log of this program, once [`init`] has set it up.
static LOG: OnceLock<Log> = OnceLock::new();

struct Log {
    filter: Mutex<Filter>,
    handle: reload::Handle<EnvFilter, Registry>,
}

impl Log {
    fn filter(&self) -> MutexGuard<'_, Filter> {
        self.filter.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes what gets into it.
    fn change<T>(&self, change: impl FnOnce(&mut Filter) -> T) -> T {
        let mut filter = self.filter();
        let changed = change(&mut filter);
        // It fails only when the program's log is gone.
        let _ = self.handle.reload(EnvFilter::new(filter.text()));
        changed
    }
}

/// Why the log cannot be set up.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LoggingError {
    /// The directory or file cannot be made.
    #[error("failed to open the log file {}", path.display())]
    Open {
        /// The file.
        path: PathBuf,
        /// Why.
        source: std::io::Error,
    },
}

/// Sets how much is logged; by default in the log that [`init`] has set up, if it has.
#[derive(Clone, Default)]
pub struct Verbosity {
    set: Option<Arc<dyn Fn(u32) + Send + Sync>>,
}

impl Verbosity {
    /// Something that is told each new level.
    pub fn new(set: impl Fn(u32) + Send + Sync + 'static) -> Verbosity {
        Verbosity { set: Some(Arc::new(set)) }
    }

    /// Logs as much as level 0, 1, 2 and so on says.
    pub fn set(&self, level: u32) {
        if let Some(set) = &self.set {
            set(level);
        } else if let Some(log) = LOG.get() {
            log.change(|filter| filter.level = level);
        }
    }
}

impl std::fmt::Debug for Verbosity {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Verbosity").finish_non_exhaustive()
    }
}

/// Answers `/logging/toggle` on the node, to those who may read it.
///
/// # Errors
///
/// The node answers it already, or is shutting down.
pub fn serve(
    node: &Node,
    verbosity: Verbosity,
    authorizer: Arc<dyn Authorizer>,
) -> Result<Logging, SpawnError> {
    let logging = Logging::start(node, move |level| verbosity.set(level))?;
    node.authorize(TOGGLE, move |request| requests::checked(request, may_toggle(&authorizer, request)));
    Ok(logging)
}

fn may_toggle(
    authorizer: &Arc<dyn Authorizer>,
    request: &Request,
) -> impl Future<Output = Result<(), Response>> + Send + use<> {
    let level = request.query.get("level");
    let audit = level.map(|level| Audit::new(request, "SET_LOGGING_LEVEL", format!("level {level}")));
    let duration = request.query.get("duration").map(stout::duration::parse);
    let is_valid = level.is_some_and(|level| level.parse::<u32>().is_ok()) && matches!(duration, Some(Ok(_)));
    let is_forged = level.is_some() && may_be_of_another_site(request);
    let allowed = endpoint::authorize(&**authorizer, request, TOGGLE);
    async move {
        let text =
            "a page of another site may be behind this request: from a browser the level is set by POST";
        let allowed = if is_forged { Err(Response::forbidden(text)) } else { allowed.await };
        match (audit, allowed) {
            (Some(audit), Ok(())) => {
                // The node answers by itself, and says what is wrong.
                let answer = if is_valid { Ok(()) } else { Err(Response::bad_request("")) };
                let _ = audit.of(std::future::ready(answer)).await;
                Ok(())
            }
            (Some(audit), refused) => audit.of(std::future::ready(refused)).await,
            (None, allowed) => allowed,
        }
    }
}

/// Mesos has the level set by GET, which any page can make a browser send, as for a picture. Without TLS a browser does
/// not say whose page that is. Other methods the server has looked at.
fn may_be_of_another_site(request: &Request) -> bool {
    let is_browser = request.header("user-agent").is_some_and(|agent| agent.starts_with("Mozilla/"));
    let site = request.header("sec-fetch-site");
    matches!(request.method, Method::GET | Method::HEAD | Method::OPTIONS)
        && site.map_or(is_browser, |site| site != "same-origin" && site != "none")
}

/// Logs where a daemon listens, for a log in which no other lines may be.
pub fn listening(program: &str, address: std::net::SocketAddr) {
    tracing::info!(program, %address, "listening");
}

/// The file that the log of the program goes to, for [`files`](crate::files) to show.
#[must_use]
pub fn file_of(flags: &LoggingFlags, program: &str) -> Option<PathBuf> {
    let own = || Some(flags.log_dir.as_ref()?.join(format!("{program}.INFO")));
    flags.external_log_file.clone().or_else(own)
}

/// Sets up the log of this program as the flags say.
///
/// That can be done once: for a second daemon in the same program, and where something else set
/// the log up, nothing changes. `RUST_LOG` in the environment replaces `--logging_level`.
///
/// # Errors
///
/// The log file cannot be opened.
pub fn init(flags: &LoggingFlags, program: &str) -> Result<Verbosity, LoggingError> {
    if LOG.get().is_some() {
        return Ok(Verbosity::default());
    }
    let file = match &flags.log_dir {
        Some(dir) => {
            let path = dir.join(format!("{program}.INFO"));
            let opened = LogFile::open(path.clone());
            Some(opened.map_err(|source| LoggingError::Open { path, source })?)
        }
        None => None,
    };
    let base = std::env::var("RUST_LOG").unwrap_or_else(|_| base_filter(&flags.logging_level).to_owned());
    let filter = Filter::new(base, flags.log_requests);
    let (layer, handle) = reload::Layer::<EnvFilter, Registry>::new(EnvFilter::new(filter.text()));
    let (json, colour) = (flags.is_json(), std::io::stderr().is_terminal());
    let terminal = (!flags.quiet).then(|| format::layer(json, colour, std::io::stderr));
    let file = file.map(|file| format::layer(json, false, file));
    let layers: Vec<_> = terminal.into_iter().chain(file).collect();
    // Else it is somebody else's log.
    if tracing_subscriber::registry().with(layer).with(layers).try_init().is_ok() {
        LOG.get_or_init(|| Log { filter: Mutex::new(filter), handle });
    }
    Ok(Verbosity::default())
}

fn base_filter(level: &str) -> &'static str {
    match level {
        "ERROR" => "error",
        "WARNING" => "warn",
        _ => "info",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The only test that sets up the log of this program.
    #[test]
    fn log_goes_to_the_file_and_can_be_turned_up() {
        let dir = tempfile::tempdir().unwrap();
        let log_dir = Some(dir.path().join("logs"));
        let flags = LoggingFlags { log_dir, quiet: true, ..LoggingFlags::default() };
        let verbosity = init(&flags, "test").unwrap();
        let say = |level| {
            verbosity.set(level);
            tracing::info!("important at {level}");
            tracing::debug!("detail at {level}");
        };
        [0, 1, 0].into_iter().for_each(say);
        let log = std::fs::read_to_string(file_of(&flags, "test").unwrap()).unwrap();
        let count = |text: &str| log.matches(text).count();
        assert_eq!((count("important at 0"), count("detail at 0"), count("detail at 1")), (2, 0, 1), "{log}");
        init(&LoggingFlags::default(), "again").unwrap();
    }

    #[test]
    fn external_log_file_is_shown_in_the_place_of_our_own() {
        let mut flags = LoggingFlags::default();
        assert_eq!(file_of(&flags, "mesos-master"), None);
        flags.log_dir = Some(PathBuf::from("/logs"));
        assert_eq!(file_of(&flags, "mesos-master"), Some(PathBuf::from("/logs/mesos-master.INFO")));
        flags.external_log_file = Some(PathBuf::from("/var/log/syslog"));
        assert_eq!(file_of(&flags, "mesos-master"), Some(PathBuf::from("/var/log/syslog")));
    }
}
