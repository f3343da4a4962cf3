//! The SQL of the SQLite store. Every function blocks.

use std::path::Path;
use std::time::{Duration, Instant};

use bytes::Bytes;
use rusqlite::{Connection, ErrorCode, OpenFlags, OptionalExtension, Result, TransactionBehavior, params};
use tracing::warn;

use crate::state::sql::{FORMAT_VERSION, Meta, PageStart, decode_due};
use crate::state::{Action, Due, Outcome, Write};

/// How long to wait for the transaction of another process.
const BUSY_WAIT: Duration = Duration::from_secs(5);
const BUSY_POLL: Duration = Duration::from_millis(10);

/// Only `fullfsync` flushes the disk's cache on macOS.
const SETTINGS: &str = "
    PRAGMA synchronous = FULL;
    PRAGMA fullfsync = ON;
    PRAGMA journal_size_limit = 67108864;";

/// The record comes last, so that reading another column does not read a large record.
const SCHEMA: &str = "
    CREATE TABLE libprocess_actors (
        kind BLOB NOT NULL,
        key BLOB NOT NULL,
        token TEXT NOT NULL,
        serial INTEGER NOT NULL,
        due INTEGER,
        record BLOB,
        PRIMARY KEY (kind, key)
    ) STRICT;
    CREATE INDEX libprocess_actors_due ON libprocess_actors (due, kind, key) WHERE due IS NOT NULL;
    CREATE TABLE libprocess_meta (id TEXT NOT NULL, version INTEGER NOT NULL) STRICT;";

const HAS_TABLES: &str =
    "SELECT count(*) > 0 FROM sqlite_schema WHERE name IN ('libprocess_actors', 'libprocess_meta')";

const CLAIM: &str = "
    INSERT INTO libprocess_actors (kind, key, token, serial) VALUES (?1, ?2, ?3, 0)
    ON CONFLICT (kind, key) DO UPDATE SET token = ?3, serial = 0 WHERE token < ?3";

const RECORD: &str = "SELECT record FROM libprocess_actors WHERE kind = ?1 AND key = ?2";

const TOKEN: &str = "SELECT token FROM libprocess_actors WHERE kind = ?1 AND key = ?2";

/// SQLite rewrites the index entry for each column that a statement assigns, even if the value stays the same.
const SAVE_WITH_SAME_DUE: &str = "
    UPDATE libprocess_actors SET serial = ?4, record = ?5
    WHERE kind = ?1 AND key = ?2 AND token = ?3 AND serial <= ?4 AND due IS ?6";

const SAVE: &str = "
    UPDATE libprocess_actors SET serial = ?4, record = ?5, due = ?6
    WHERE kind = ?1 AND key = ?2 AND token = ?3 AND serial <= ?4";

const REMOVE: &str = "DELETE FROM libprocess_actors WHERE kind = ?1 AND key = ?2 AND token = ?3";

const DUE: &str = "
    SELECT due, kind, key FROM libprocess_actors INDEXED BY libprocess_actors_due
    WHERE (due, kind, key) >= (?1, ?2, ?3) AND due <= ?4
    ORDER BY due, kind, key LIMIT ?5";

pub(super) fn connect(path: &Path) -> Result<Connection> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(path, flags)?;
    connection.busy_timeout(BUSY_WAIT)?;
    connection.execute_batch(SETTINGS)?;
    Ok(connection)
}

/// Creates the tables if neither exists.
pub(super) fn read_or_create_meta(connection: &mut Connection) -> Result<Vec<Meta>> {
    let transaction = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    if !transaction.query_one(HAS_TABLES, [], |row| row.get::<_, bool>(0))? {
        transaction.execute_batch(SCHEMA)?;
        transaction.execute(
            "INSERT INTO libprocess_meta VALUES (lower(hex(randomblob(16))), ?1)",
            [FORMAT_VERSION],
        )?;
    }
    let rows = transaction
        .prepare("SELECT id, version FROM libprocess_meta")?
        .query_map([], |row| Ok(Meta { id: row.get(0)?, version: row.get(1)? }))?
        .collect::<Result<_>>()?;
    transaction.commit()?;
    Ok(rows)
}

/// Fails if a table, column or index is missing.
pub(super) fn check_schema(connection: &Connection) -> Result<()> {
    [CLAIM, SAVE, DUE].into_iter().try_for_each(|statement| connection.prepare(statement).map(drop))
}

/// Switches the file to write-ahead logging. SQLite does not wait by itself for the lock that this takes.
pub(super) fn enable_log(connection: &Connection) -> Result<()> {
    let deadline = Instant::now() + BUSY_WAIT;
    loop {
        let result = connection.query_one("PRAGMA journal_mode = WAL", [], |_| Ok(()));
        if !has_code(&result, ErrorCode::DatabaseBusy) || Instant::now() >= deadline {
            return result;
        }
        std::thread::sleep(BUSY_POLL);
    }
}

pub(super) fn commit(connection: &mut Connection, writes: &[Write]) -> Result<Vec<Outcome>> {
    let transaction = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    let mut outcomes = Vec::with_capacity(writes.len());
    for write in writes {
        let result = apply(&transaction, write);
        // A constraint undoes only its statement, unless it has asked for a rollback.
        let is_refused = has_code(&result, ErrorCode::ConstraintViolation) && !transaction.is_autocommit();
        outcomes.push(match result {
            Err(error) if is_refused => {
                warn!(kind = write.row.kind, %error, "SQLite has refused the write of an actor");
                Outcome::Refused
            }
            result => result?,
        });
    }
    transaction.commit()?;
    Ok(outcomes)
}

fn apply(connection: &Connection, write: &Write) -> Result<Outcome> {
    if !write.is_within_limits() {
        return Ok(Outcome::Refused);
    }
    let kind = write.row.kind.as_bytes();
    let key = write.row.key.as_bytes();
    let token = write.token.to_string();
    let changes = |statement, values: &[&dyn rusqlite::ToSql]| -> Result<bool> {
        Ok(connection.prepare_cached(statement)?.execute(values)? > 0)
    };
    let holder = || -> Result<Option<String>> {
        connection.prepare_cached(TOKEN)?.query_row((kind, key), |row| row.get(0)).optional()
    };
    let is_done = match &write.action {
        Action::Claim if changes(CLAIM, params![kind, key, token])? => {
            let record: Option<Vec<u8>> =
                connection.prepare_cached(RECORD)?.query_row((kind, key), |row| row.get(0))?;
            return Ok(Outcome::Claimed(record.map(Bytes::from)));
        }
        Action::Claim => return Ok(Outcome::Fenced(holder()?.and_then(|token| token.parse().ok()))),
        Action::Save { serial, record, due } => {
            let record: &[u8] = record;
            let values = params![kind, key, token, serial, record, due];
            changes(SAVE_WITH_SAME_DUE, values)? || changes(SAVE, values)?
        }
        Action::Remove => changes(REMOVE, params![kind, key, token])? || holder()?.is_none(),
    };
    Ok(if is_done { Outcome::Done } else { Outcome::Fenced(None) })
}

pub(super) fn due(
    connection: &Connection,
    after: Option<&Due>,
    until: i64,
    limit: usize,
) -> Result<Vec<Due>> {
    let start = PageStart::after(after);
    let limit = i64::try_from(limit).unwrap_or(i64::MAX);
    connection
        .prepare_cached(DUE)?
        .query_map((start.at, start.kind, start.key, until, limit), |row| {
            Ok(decode_due(row.get(0)?, row.get(1)?, row.get(2)?))
        })?
        .filter_map(Result::transpose)
        .collect()
}

fn has_code<T>(result: &Result<T>, code: ErrorCode) -> bool {
    result.as_ref().is_err_and(|error| error.sqlite_error_code() == Some(code))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statements_search_the_right_index_without_sorting() {
        let mut connection = Connection::open_in_memory().unwrap();
        read_or_create_meta(&mut connection).unwrap();
        let plan = |statement: &str| -> Vec<String> {
            let mut explain = connection.prepare(&format!("EXPLAIN QUERY PLAN {statement}")).unwrap();
            explain.raw_query().mapped(|row| row.get(3)).collect::<Result<_>>().unwrap()
        };
        let page = plan(DUE);
        assert!(matches!(&page[..], [step] if step.contains("(due,kind,key)>(?,?,?) AND due<?")), "{page:?}");
        let save = plan(SAVE_WITH_SAME_DUE);
        assert!(matches!(&save[..], [step] if step.ends_with("(kind=? AND key=?)")), "{save:?}");
    }
}
