//! The state store in a SQLite file.

mod file;
mod statements;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::Node;
use rusqlite::{Connection, ErrorCode};
use tokio::sync::Mutex;

use self::file::Lock;
use super::sql::{Meta, Sessions};
use super::{Due, Outcome, Sharing, StateError, StateFuture, StateStore, Write};

/// A state store in a SQLite file, for one process or for several on the same machine. It uses the
/// [common schema](super#schema).
///
/// Each commit is one transaction, which is on the disk before it is acknowledged. SQLite has one writer at a time,
/// so a process that is frozen during a commit blocks the others.
///
/// The directory must exist, and must not be on a network file system. The store creates the file, readable only by
/// its owner. Beside it are `PATH-wal` and `PATH-shm`, which belong to SQLite, and `PATH-lock`, which enforces
/// [`Sharing::Alone`] among nodes. Other programs can still read the database: back it up with
/// `sqlite3 PATH ".backup COPY"`, because a copy of the file alone lacks the latest commits.
#[derive(Clone)]
pub struct SqliteStore {
    path: PathBuf,
    sessions: Arc<Sessions<Session>>,
}

/// Callers wait for a connection before they take a thread.
type SharedConnection = Arc<Mutex<Connection>>;

struct Session {
    /// With a connection of its own, the search for reminders does not wait for commits.
    reader: SharedConnection,
    writer: SharedConnection,
    lock: Lock,
}

impl SqliteStore {
    /// Creates a store for the file at `path`. The file is opened or created when the node joins its cluster.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into(), sessions: Arc::new(Sessions::new()) }
    }

    /// Parses `sqlite:PATH` or `sqlite://PATH`.
    pub(super) fn from_url(url: &str) -> Result<Self, StateError> {
        let rest = url.trim().split_once(':').map_or("", |(_, rest)| rest);
        let path = rest.strip_prefix("//").unwrap_or(rest);
        if path.contains('?') {
            return Err(StateError::InvalidUrl("sqlite:PATH takes no parameters".to_owned()));
        }
        check_path(Path::new(path))?;
        Ok(Self::new(path))
    }

    async fn run<T: Send + 'static>(
        &self,
        node: &Node,
        connection: SharedConnection,
        work: impl FnOnce(&mut Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, StateError> {
        let mut connection = connection.lock_owned().await;
        let result = run_blocking(node, move || work(&mut connection)).await?;
        result.map_err(|error| classify(&self.path, &error))
    }
}

impl fmt::Debug for SqliteStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SqliteStore").field("path", &self.path).finish_non_exhaustive()
    }
}

impl StateStore for SqliteStore {
    fn open<'a>(&'a self, node: &'a Node, sharing: Sharing) -> StateFuture<'a, String> {
        Box::pin(async move {
            check_path(&self.path)?;
            self.close(node);
            let path = self.path.clone();
            let (id, session) = run_blocking(node, move || Session::open(&path, sharing)).await??;
            self.sessions.insert(node, session);
            Ok(id)
        })
    }

    fn commit<'a>(&'a self, node: &'a Node, writes: &'a [Write]) -> StateFuture<'a, Vec<Outcome>> {
        Box::pin(async move {
            let writer = self.sessions.get(node)?.writer.clone();
            let writes = writes.to_vec();
            self.run(node, writer, move |connection| statements::commit(connection, &writes)).await
        })
    }

    fn due<'a>(
        &'a self,
        node: &'a Node,
        after: Option<&'a Due>,
        until: i64,
        limit: usize,
    ) -> StateFuture<'a, Vec<Due>> {
        Box::pin(async move {
            let reader = self.sessions.get(node)?.reader.clone();
            let after = after.cloned();
            let list = move |connection: &mut _| statements::due(connection, after.as_ref(), until, limit);
            self.run(node, reader, list).await
        })
    }

    fn close(&self, node: &Node) {
        if let Some(session) = self.sessions.remove(node) {
            session.lock.release();
            // Closing the last connection copies the log into the file.
            drop(node.run_blocking(move || drop(session)));
        }
    }
}

impl Session {
    /// Also returns the ID of the database.
    fn open(path: &Path, sharing: Sharing) -> Result<(String, Self), StateError> {
        let path = file::create(path)?;
        let lock = Lock::acquire(&path, sharing)?;
        let failed = |error| classify(&path, &error);
        let mut writer = statements::connect(&path).map_err(failed)?;
        let id = Meta::check(path.display(), statements::read_or_create_meta(&mut writer).map_err(failed)?)?;
        statements::check_schema(&writer).map_err(failed)?;
        statements::enable_log(&writer).map_err(failed)?;
        let reader = statements::connect(&path).map_err(failed)?;
        Ok((id, Self { reader: Arc::new(Mutex::new(reader)), writer: Arc::new(Mutex::new(writer)), lock }))
    }
}

/// SQLite takes these names for databases that vanish when they are closed.
fn check_path(path: &Path) -> Result<(), StateError> {
    if path.as_os_str().is_empty() || path == Path::new(":memory:") {
        return Err(StateError::InvalidUrl("SQLite needs the path of a file, such as state.db".to_owned()));
    }
    Ok(())
}

async fn run_blocking<T: Send + 'static>(
    node: &Node,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, StateError> {
    node.run_blocking(work).await.map_err(|error| StateError::Unavailable(error.to_string()))
}

fn classify(path: &Path, error: &rusqlite::Error) -> StateError {
    let message = format!("{}: {error}", path.display());
    match error.sqlite_error_code() {
        Some(
            ErrorCode::DatabaseBusy
            | ErrorCode::DatabaseLocked
            | ErrorCode::DiskFull
            | ErrorCode::FileLockingProtocolFailed
            | ErrorCode::OutOfMemory
            | ErrorCode::ReadOnly
            | ErrorCode::SystemIoFailure,
        ) => StateError::Unavailable(message),
        _ => StateError::Rejected(message),
    }
}
