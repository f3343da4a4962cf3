//! The state store in a SQLite file.

use std::os::unix::fs::{PermissionsExt, symlink};

use libprocess_cluster::state::SqliteStore;
use rusqlite::Connection;

use super::*;

#[tokio::test]
async fn sqlite_keeps_the_contract_in_private_files() {
    let directory = tempfile::tempdir().unwrap();
    let store = from_url(&format!("sqlite:{}/one.db", directory.path().display())).unwrap();
    let neighbor = from_url(&format!("SQLITE://{}/other.db", directory.path().display())).unwrap();
    assert_eq!(directory.path().read_dir().unwrap().count(), 0);
    check_contract(&store, &neighbor).await;

    let user = User::member(&store).await;
    assert_eq!(user.write(claim("b3", 9)).await, claimed("three"));
    for name in ["one.db", "one.db-wal", "one.db-shm", "one.db-lock"] {
        let mode = directory.path().join(name).metadata().unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "{name}");
    }
}

#[tokio::test]
async fn a_lone_node_excludes_others_under_any_name_of_the_file() {
    let directory = tempfile::tempdir().unwrap();
    let [path, link] = ["state.db", "link.db"].map(|name| directory.path().join(name));
    symlink(&path, &link).unwrap();
    check_exclusion(&SqliteStore::new(path), &SqliteStore::new(link)).await;
}

#[tokio::test]
async fn a_path_that_is_not_a_sound_database_is_rejected_and_left_alone() {
    let directory = tempfile::tempdir().unwrap();
    let missing = SqliteStore::new(directory.path().join("missing/state.db"));
    assert_rejected(refusal(&missing, Sharing::Alone).await, "directory does not exist");
    assert_rejected(refusal(&SqliteStore::new(directory.path()), Sharing::Alone).await, "not a regular file");

    let path = directory.path().join("notes.txt");
    std::fs::write(&path, noise(5000, 1)).unwrap();
    assert_rejected(refusal(&SqliteStore::new(&path), Sharing::Alone).await, "not a database");
    assert_eq!(std::fs::read_to_string(&path).unwrap(), noise(5000, 1));

    let path = directory.path().join("cut.db");
    Connection::open(&path).unwrap().execute_batch("CREATE TABLE t AS SELECT zeroblob(50000)").unwrap();
    std::fs::File::options().write(true).open(&path).unwrap().set_len(6000).unwrap();
    assert_rejected(refusal(&SqliteStore::new(&path), Sharing::Alone).await, "malformed");
}

#[tokio::test]
async fn other_tables_are_kept_and_other_formats_are_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("shop.db");
    let admin = Connection::open(&path).unwrap();
    admin.execute_batch("PRAGMA encoding = 'UTF-16le'; CREATE TABLE orders AS SELECT 7 AS number").unwrap();
    let store = SqliteStore::new(&path);
    let user = User::member(&store).await;
    check_names(&user).await;
    check_reminders(&user).await;
    assert_eq!(admin.query_one("SELECT number FROM orders", [], |row| row.get(0)), Ok(7));

    for (change, reason) in [
        ("DROP TABLE libprocess_actors", "no such table: libprocess_actors"),
        ("UPDATE libprocess_meta SET version = 2", "format version 2"),
        ("DELETE FROM libprocess_meta", "damaged"),
    ] {
        admin.execute_batch(change).unwrap();
        assert_rejected(refusal(&store, Sharing::Members).await, reason);
    }
}

#[tokio::test]
async fn a_refused_write_does_not_fail_its_batch() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("state.db");
    let store = SqliteStore::new(&path);
    let user = User::member(&store).await;
    let trigger = "CREATE TRIGGER veto BEFORE INSERT ON libprocess_actors WHEN new.key = CAST('bad' AS BLOB)
        BEGIN SELECT raise(ABORT, 'no'); END";
    Connection::open(&path).unwrap().execute_batch(trigger).unwrap();
    assert_eq!(
        user.commit(&[claim("a", 1), claim("bad", 1), claim("c", 1)]).await,
        [BLANK, Outcome::Refused, BLANK]
    );
    assert_eq!(
        user.commit(&[save("a", 1, 1, ""), save("c", 1, 1, "")]).await,
        [Outcome::Done, Outcome::Done]
    );
}
