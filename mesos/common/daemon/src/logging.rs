//! Daemon logging, with temporary level changes at runtime.
//!
//! [`init`] initializes logging once per process. [`serve`] handles `/logging/toggle`, which lets an operator
//! raise the level for a limited time. Level 0 is the level set by the flags, 1 adds debug messages, and 2 or
//! more adds trace messages. [`levels`] does the same for individual modules.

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

/// The process-wide logging state, set by [`init`].
static LOG: OnceLock<Log> = OnceLock::new();

struct Log {
    filter: Mutex<Filter>,
    handle: reload::Handle<EnvFilter, Registry>,
    file: Option<LogFile>,
}

impl Log {
    fn filter(&self) -> MutexGuard<'_, Filter> {
        self.filter.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Modifies the filter and applies it.
    fn change<T>(&self, change: impl FnOnce(&mut Filter) -> T) -> T {
        let mut filter = self.filter();
        let changed = change(&mut filter);
        // Reloading fails only if the subscriber has been dropped.
        let _ = self.handle.reload(EnvFilter::new(filter.text()));
        changed
    }
}

/// An error initializing logging.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LoggingError {
    /// The log directory or file cannot be created.
    #[error("failed to open the log file {}", path.display())]
    Open {
        /// The path of the log file.
        path: PathBuf,
        /// The underlying error.
        source: std::io::Error,
    },
}

/// A handle for setting the log verbosity. The default controls the logger installed by [`init`], if any.
#[derive(Clone, Default)]
pub struct Verbosity {
    set: Option<Arc<dyn Fn(u32) + Send + Sync>>,
}

impl Verbosity {
    /// Creates a handle that calls `set` with each new level.
    pub fn new(set: impl Fn(u32) + Send + Sync + 'static) -> Verbosity {
        Verbosity { set: Some(Arc::new(set)) }
    }

    /// Sets the verbosity level: 0, 1, 2 or higher.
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

/// Serves `/logging/toggle` on the node, subject to authorization.
///
/// # Errors
///
/// Fails if the node already serves it or is shutting down.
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
    let is_forged = level.is_some() && may_be_cross_site(request);
    let allowed = endpoint::authorize(&**authorizer, request, TOGGLE);
    async move {
        let text = "possible cross-site request: use POST to set the level from a browser";
        let allowed = if is_forged { Err(Response::forbidden(text)) } else { allowed.await };
        match (audit, allowed) {
            (Some(audit), Ok(())) => {
                // The node sends the actual response, including any validation error. This one is only for
                // the audit log.
                let response = if is_valid { Ok(()) } else { Err(Response::bad_request("")) };
                let _ = audit.of(std::future::ready(response)).await;
                Ok(())
            }
            (Some(audit), refused) => audit.of(std::future::ready(refused)).await,
            (None, allowed) => allowed,
        }
    }
}

/// Detects possible cross-site request forgery. Mesos sets the level with GET, which any web page can
/// trigger, for example with an image tag. Without TLS, browsers do not send `Sec-Fetch-Site`. The server
/// already checks the other methods.
fn may_be_cross_site(request: &Request) -> bool {
    let is_browser = request.header("user-agent").is_some_and(|agent| agent.starts_with("Mozilla/"));
    let site = request.header("sec-fetch-site");
    matches!(request.method, Method::GET | Method::HEAD | Method::OPTIONS)
        && site.map_or(is_browser, |site| site != "same-origin" && site != "none")
}

/// Returns the prefix that gives a line on standard error the priority of an error, if that is the journal.
#[must_use]
pub fn error_prefix() -> &'static str {
    if crate::os::logs_to_journal() { "<3>" } else { "" }
}

/// Logs a daemon's address, for when standard error must contain only log lines.
pub fn listening(program: &str, address: std::net::SocketAddr) {
    tracing::info!(program, %address, "listening");
}

/// Returns the path of the log file that [`files`](crate::files) should serve.
#[must_use]
pub fn log_file_path(flags: &LoggingFlags, program: &str) -> Option<PathBuf> {
    let own = || Some(flags.log_dir.as_ref()?.join(format!("{program}.INFO")));
    flags.external_log_file.clone().or_else(own)
}

/// Initializes process-wide logging from the flags.
///
/// Has no effect if logging is already initialized, whether by another daemon in this process or by other
/// code. The `RUST_LOG` environment variable overrides `--logging_level`.
///
/// # Errors
///
/// Fails if the log file cannot be opened.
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
    let (json, color) = (flags.is_json(), std::io::stderr().is_terminal());
    let terminal = (!flags.quiet).then(|| match !json && crate::os::logs_to_journal() {
        true => format::journal_layer(std::io::stderr),
        false => format::layer(json, color, std::io::stderr),
    });
    let layers: Vec<_> =
        terminal.into_iter().chain(file.clone().map(|file| format::layer(json, false, file))).collect();
    // This fails if other code has already installed a global subscriber.
    if tracing_subscriber::registry().with(layer).with(layers).try_init().is_ok() {
        LOG.get_or_init(|| Log { filter: Mutex::new(filter), handle, file });
    }
    Ok(Verbosity::default())
}

/// Waits briefly until the log file has all lines so far. Call it before the process exits.
pub fn flush() {
    if let Some(file) = LOG.get().and_then(|log| log.file.as_ref()) {
        file.wait();
    }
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

    /// This must be the only test that initializes global logging.
    #[test]
    fn log_is_written_to_file_and_verbosity_can_be_raised() {
        let dir = tempfile::tempdir().unwrap();
        let log_dir = Some(dir.path().join("logs"));
        let flags = LoggingFlags { log_dir, quiet: true, ..LoggingFlags::default() };
        let verbosity = init(&flags, "test").unwrap();
        let emit = |level| {
            verbosity.set(level);
            tracing::info!("important at {level}");
            tracing::debug!("detail at {level}");
        };
        [0, 1, 0].into_iter().for_each(emit);
        let read = || std::fs::read_to_string(log_file_path(&flags, "test").unwrap()).unwrap();
        tracing::info!("the end");
        while !read().contains("the end") {
            flush();
        }
        let log = read();
        let count = |text: &str| log.matches(text).count();
        assert_eq!((count("important at 0"), count("detail at 0"), count("detail at 1")), (2, 0, 1), "{log}");
        init(&LoggingFlags::default(), "again").unwrap();
    }

    #[test]
    fn external_log_file_overrides_own_log_file() {
        let mut flags = LoggingFlags::default();
        assert_eq!(log_file_path(&flags, "mesos-master"), None);
        flags.log_dir = Some(PathBuf::from("/logs"));
        assert_eq!(log_file_path(&flags, "mesos-master"), Some(PathBuf::from("/logs/mesos-master.INFO")));
        flags.external_log_file = Some(PathBuf::from("/var/log/syslog"));
        assert_eq!(log_file_path(&flags, "mesos-master"), Some(PathBuf::from("/var/log/syslog")));
    }
}
