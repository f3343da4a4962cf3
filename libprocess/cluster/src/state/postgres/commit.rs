//! Applies a batch of writes in one statement.

use bytes::Bytes;
use futures::future::try_join;
use tokio_postgres::error::SqlState;
use tokio_postgres::{Client, Error, Row, Statement};
use tracing::warn;

use super::connection::{class, describe};
use crate::state::{Action, Outcome, Write};

/// The limit on the records in the result of [`COMMIT`]. The server commits only after it has written the result to
/// its socket, so a larger one would keep the rows locked for as long as the client is frozen.
const RESULT_RECORD_BYTES_MAX: usize = 32 << 10;

/// Takes the sorted writes as arrays, in which the serial number of a claim is 0 and that of a removal is null.
///
/// `writes` locks each row that exists and decides whether its write is allowed. The other parts consume it row by
/// row, so all commits lock and insert in the same order, and do not deadlock. A claim of a missing row can still lose
/// to a concurrent insertion, which the last column of the result reveals.
///
/// No part joins with the table, so the plan is good whatever its size and statistics. `IS TRUE` keeps the
/// planner from making a join of `IN`.
const COMMIT: &str = "
    WITH writes AS MATERIALIZED (
        SELECT write.*, old.token AS old_token, old.record AS old_record, CASE
            WHEN write.serial = 0 THEN old.token IS NULL OR old.token < write.token
            WHEN write.serial > 0 THEN (old.token = write.token AND old.serial <= write.serial) IS TRUE
            ELSE old.token IS NULL OR old.token = write.token
        END AS is_allowed
        FROM unnest($1::bytea[], $2::bytea[], $3::text[], $4::bigint[], $5::bigint[], $6::bytea[])
            WITH ORDINALITY AS write (kind, key, token, serial, due, record, position)
        LEFT JOIN LATERAL (
            SELECT token, serial, CASE WHEN write.serial = 0 THEN record END AS record
            FROM libprocess_actors WHERE kind = write.kind AND key = write.key FOR UPDATE
        ) AS old ON true
    ), removals AS (
        SELECT kind, key FROM writes WHERE serial IS NULL AND old_token = token
    ), removed AS (
        DELETE FROM libprocess_actors
        WHERE key = ANY (ARRAY(SELECT key FROM removals))
            AND ((kind, key) IN (SELECT kind, key FROM removals)) IS TRUE
    ), written AS (
        INSERT INTO libprocess_actors AS old (kind, key, token, serial, due, record)
        SELECT kind, key, token, serial, due, record FROM writes WHERE is_allowed AND serial IS NOT NULL
        ON CONFLICT (key, kind) DO UPDATE SET
            token = excluded.token,
            serial = excluded.serial,
            due = CASE WHEN excluded.serial = 0 THEN old.due ELSE excluded.due END,
            record = CASE WHEN excluded.serial = 0 THEN old.record ELSE excluded.record END
        WHERE excluded.serial > 0 OR old.token < excluded.token
        RETURNING kind, key, record IS NULL AS is_blank
    )
    SELECT position, is_allowed,
        CASE WHEN serial = 0 AND NOT is_allowed THEN old_token END,
        CASE WHEN is_allowed AND octet_length(old_record) <= $7 THEN old_record END,
        CASE WHEN serial = 0 THEN (kind, key) IN (SELECT kind, key FROM written WHERE is_blank) ELSE false END
    FROM writes WHERE serial = 0 OR NOT is_allowed";

/// Reads the rows of the claims that [`COMMIT`] has not answered. It locks nothing.
const READ: &str = "
    SELECT position, found.token, CASE WHEN found.token = claim.token THEN found.record END
    FROM unnest($1::bytea[], $2::bytea[], $3::text[]) WITH ORDINALITY AS claim (kind, key, token, position),
    LATERAL (SELECT token, record FROM libprocess_actors WHERE kind = claim.kind AND key = claim.key LIMIT 1) AS found";

/// The prepared statements of a connection.
pub(super) struct Committer {
    commit: Statement,
    read: Statement,
}

/// A write, and the place for its outcome.
struct Pending<'a> {
    write: &'a Write,
    outcome: &'a mut Outcome,
}

impl Committer {
    pub(super) async fn prepare(client: &Client) -> Result<Self, Error> {
        let (commit, read) = try_join(client.prepare(COMMIT), client.prepare(READ)).await?;
        Ok(Self { commit, read })
    }

    /// If the server refuses a write, for example for a constraint, the batch is halved until that write is alone.
    pub(super) async fn commit(&self, client: &Client, writes: &[Write]) -> Result<Vec<Outcome>, Error> {
        let mut outcomes = vec![Outcome::Refused; writes.len()];
        let mut pending: Vec<_> = (writes.iter().zip(&mut outcomes))
            .filter(|(write, _)| write.is_within_limits())
            .map(|(write, outcome)| Pending { write, outcome })
            .collect();
        pending.sort_by_key(|pending| &pending.write.row);
        let mut batches = vec![&mut pending[..]];
        while let Some(batch) = batches.pop() {
            match self.execute(client, batch).await {
                Ok(rows) => self.settle(client, batch, &rows).await?,
                Err(error) if batch.is_empty() || !is_caused_by_a_write(&error) => return Err(error),
                Err(error) if batch.len() == 1 => {
                    let kind = &batch[0].write.row.kind;
                    warn!(kind, error = describe(&error), "PostgreSQL has refused the write of an actor");
                }
                Err(_) => {
                    let (first, second) = batch.split_at_mut(batch.len() / 2);
                    batches.extend([second, first]);
                }
            }
        }
        Ok(outcomes)
    }

    async fn execute(&self, client: &Client, batch: &[Pending<'_>]) -> Result<Vec<Row>, Error> {
        let mut columns = Columns::default();
        for pending in batch {
            columns.push(pending.write);
        }
        let Columns { kinds, keys, tokens, serials, dues, records } = &columns;
        let claims = serials.iter().filter(|serial| **serial == Some(0)).count();
        let record_bytes_max = (RESULT_RECORD_BYTES_MAX / claims.max(1)) as i32;
        client.query(&self.commit, &[kinds, keys, tokens, serials, dues, records, &record_bytes_max]).await
    }

    /// Sets the outcomes from the result of [`COMMIT`], which omits the saves and removals that are done.
    async fn settle(&self, client: &Client, batch: &mut [Pending<'_>], rows: &[Row]) -> Result<(), Error> {
        for pending in &mut *batch {
            *pending.outcome = Outcome::Done;
        }
        let mut unanswered = Vec::new();
        for row in rows {
            let index = index(row)?;
            let is_allowed: bool = row.try_get(1)?;
            let holder: Option<&str> = row.try_get(2)?;
            let record: Option<&[u8]> = row.try_get(3)?;
            let is_blank: bool = row.try_get(4)?;
            *batch[index].outcome = if !is_allowed {
                Outcome::Fenced(holder.and_then(|token| token.parse().ok()))
            } else if is_blank || record.is_some() {
                Outcome::Claimed(record.map(Bytes::copy_from_slice))
            } else {
                unanswered.push(index);
                Outcome::Fenced(None)
            };
        }
        if unanswered.is_empty() {
            return Ok(());
        }

        let mut claims = Columns::default();
        for index in &unanswered {
            claims.push(batch[*index].write);
        }
        for row in client.query(&self.read, &[&claims.kinds, &claims.keys, &claims.tokens]).await? {
            let claim = &mut batch[unanswered[index(&row)?]];
            let holder = row.try_get::<_, &str>(1)?.parse().ok();
            *claim.outcome = if holder == Some(claim.write.token) {
                Outcome::Claimed(row.try_get::<_, Option<&[u8]>>(2)?.map(Bytes::copy_from_slice))
            } else {
                Outcome::Fenced(holder)
            };
        }
        Ok(())
    }
}

/// Writes as the arrays that the statements take.
#[derive(Default)]
struct Columns<'a> {
    kinds: Vec<&'a [u8]>,
    keys: Vec<&'a [u8]>,
    tokens: Vec<String>,
    serials: Vec<Option<i64>>,
    dues: Vec<Option<i64>>,
    records: Vec<Option<&'a [u8]>>,
}

impl<'a> Columns<'a> {
    fn push(&mut self, write: &'a Write) {
        let (serial, due, record) = match &write.action {
            Action::Claim => (Some(0), None, None),
            Action::Save { serial, record, due } => (Some(*serial), *due, Some(&record[..])),
            Action::Remove => (None, None, None),
        };
        self.kinds.push(write.row.kind.as_bytes());
        self.keys.push(write.row.key.as_bytes());
        self.tokens.push(write.token.to_string());
        self.serials.push(serial);
        self.dues.push(due);
        self.records.push(record);
    }
}

/// Returns the index into the arrays to which a row of a result belongs.
fn index(row: &Row) -> Result<usize, Error> {
    Ok(row.try_get::<_, i64>(0)? as usize - 1)
}

/// The causes are a row that occurs twice, a value, a constraint, a trigger and a damaged row.
fn is_caused_by_a_write(error: &Error) -> bool {
    matches!(class(error), Some("21" | "22" | "23" | "P0")) || error.code() == Some(&SqlState::DATA_CORRUPTED)
}
