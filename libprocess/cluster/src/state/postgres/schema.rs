//! Creates the tables, and locks them against other nodes.

use std::time::Instant;

use tokio_postgres::{Client, Error};

use super::address::Address;
use super::connection::classify;
use crate::state::sql::{FORMAT_VERSION, Meta, RELEASE_POLL, RELEASE_WAIT};
use crate::state::{Sharing, StateError};

/// The first key of all advisory locks. The second is 0 for creating tables, and otherwise the OID of a table.
const LOCK_SPACE: i32 = i32::from_be_bytes(*b"lprc");

const HAS_TABLES: &str = "
    SELECT count(*) > 0 FROM pg_class
    WHERE relname IN ('libprocess_actors', 'libprocess_meta') AND pg_table_is_visible(oid)";

/// The free space in each page lets a save that keeps `due` put its row there, without touching an index.
/// The primary key begins with `key`, because the planner may search a list of removals by the first column alone.
const SCHEMA: &str = r#"
    CREATE TABLE IF NOT EXISTS libprocess_actors (
        kind bytea NOT NULL,
        key bytea NOT NULL,
        token text COLLATE "C" NOT NULL,
        serial bigint NOT NULL,
        due bigint,
        record bytea,
        PRIMARY KEY (key, kind)
    ) WITH (fillfactor = 70);
    CREATE INDEX IF NOT EXISTS libprocess_actors_due ON libprocess_actors (due, kind, key) WHERE due IS NOT NULL;
    CREATE TABLE IF NOT EXISTS libprocess_meta (id text NOT NULL, version integer NOT NULL);"#;

/// Creates the tables if neither exists. Even `IF NOT EXISTS` needs the privilege to create them.
pub(super) async fn create_if_missing(client: &Client) -> Result<(), Error> {
    if client.query_typed_one(HAS_TABLES, &[]).await?.try_get(0)? {
        return Ok(());
    }
    // The statements of one message form one transaction.
    let statements = format!(
        "SELECT pg_advisory_xact_lock({LOCK_SPACE}, 0);
        {SCHEMA}
        INSERT INTO libprocess_meta SELECT replace(gen_random_uuid()::text, '-', ''), {FORMAT_VERSION}
        WHERE NOT EXISTS (SELECT FROM libprocess_meta)"
    );
    client.batch_execute(&statements).await
}

pub(super) async fn read_id(client: &Client, address: &Address) -> Result<String, StateError> {
    let reading = async {
        let rows = client.query_typed("SELECT id, version::bigint FROM libprocess_meta", &[]).await?;
        rows.iter()
            .map(|row| Ok(Meta { id: row.try_get(0)?, version: row.try_get(1)? }))
            .collect::<Result<Vec<_>, Error>>()
    };
    Meta::check(address, reading.await.map_err(|error| classify(address, &error))?)
}

/// Returns whether the connection has got the lock, which it then keeps until it closes.
pub(super) async fn lock(client: &Client, sharing: Sharing) -> Result<bool, Error> {
    let function = match sharing {
        Sharing::Alone => "pg_try_advisory_lock",
        Sharing::Members => "pg_try_advisory_lock_shared",
    };
    let statement = format!("SELECT {function}({LOCK_SPACE}, 'libprocess_meta'::regclass::oid::integer)");
    let deadline = Instant::now() + RELEASE_WAIT;
    loop {
        let is_locked = client.query_typed_one(&statement, &[]).await?.try_get(0)?;
        if is_locked || Instant::now() >= deadline {
            return Ok(is_locked);
        }
        tokio::time::sleep(RELEASE_POLL).await;
    }
}
