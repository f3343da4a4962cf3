//! The state store in PostgreSQL.

use std::time::{Duration, Instant};

use libprocess_cluster::state::PostgresStore;
use tokio::time::{sleep, timeout};
use tokio_postgres::{Client, NoTls};

use super::*;
use crate::certificates::Authority;
use crate::postgres::Postgres;

const LONG: Duration = Duration::from_secs(60);

async fn admin(url: &str) -> Client {
    let (client, connection) = tokio_postgres::connect(url, NoTls).await.unwrap();
    tokio::spawn(connection);
    client
}

/// Runs each statement in a transaction of its own.
async fn execute(admin: &Client, statements: &[&str]) {
    for statement in statements {
        admin.batch_execute(statement).await.unwrap();
    }
}

async fn wait_until(admin: &Client, condition: &str) {
    let deadline = Instant::now() + LONG;
    while !admin.query_one(condition, &[]).await.unwrap().get::<_, bool>(0) {
        assert!(Instant::now() < deadline, "{condition}");
        sleep(Duration::from_millis(20)).await;
    }
}

/// The first attempt may still find a connection that the server has closed.
async fn write_again(user: &User<'_>, write: Write) -> Result<Vec<Outcome>, StateError> {
    let _ = user.try_commit(&[]).await;
    user.try_commit(&[write]).await
}

#[tokio::test]
async fn postgres_keeps_the_contract_whatever_the_defaults_of_the_database() {
    let Some(server) = Postgres::start() else { return };
    let statements = [
        "CREATE DATABASE odd TEMPLATE template0 ENCODING 'LATIN1' LOCALE_PROVIDER icu ICU_LOCALE 'da'",
        "ALTER DATABASE odd SET default_transaction_isolation = serializable",
        r#"CREATE SCHEMA "next door""#,
    ];
    let admin = admin(&server.url()).await;
    execute(&admin, &statements).await;
    let store = from_url(&format!("{}?dbname=odd", server.url())).unwrap();
    let socket = format!("host={}&port={}", server.directory().display(), server.port());
    let neighbor = format!("postgresql://postgres@/postgres?{socket}&search_path=%22next%20door%22");
    check_contract(&store, &from_url(&neighbor).unwrap()).await;
    execute(&admin, &[r#"SELECT FROM "next door".libprocess_actors"#]).await;

    // Each schema has a lock of its own.
    let neighbor = from_url(&neighbor).unwrap();
    let _stranger = User::open(&neighbor, Sharing::Alone).await.unwrap();
    check_exclusion(&from_url(&server.url()).unwrap(), &from_url(&server.url()).unwrap()).await;
}

#[tokio::test]
async fn commits_survive_a_crash_and_a_lone_node_takes_its_lock_again() {
    let settings = "fsync = off\nsynchronous_commit = off\nwal_writer_delay = 10s";
    let Some(mut server) = Postgres::start_with(settings) else { return };
    let store = from_url(&server.url()).unwrap();
    let user = User::open(&store, Sharing::Alone).await.unwrap();
    user.write(claim("a", 1)).await;
    user.write(save("a", 1, 1, "kept")).await;
    server.stop();
    assert_unavailable(user.try_commit(&[]).await, "127.0.0.1");
    assert_unavailable(Err::<(), _>(refusal(&store, Sharing::Alone).await), "refused");

    server.start_again();
    let usurper = User::open(&store, Sharing::Alone).await.unwrap();
    assert_unavailable(user.try_commit(&[claim("a", 2)]).await, "no lease store");
    drop(usurper);
    assert_eq!(user.write(claim("a", 2)).await, claimed("kept"));
    assert_rejected(refusal(&store, Sharing::Members).await, "no lease store");

    execute(&admin(&server.url()).await, &["UPDATE libprocess_meta SET id = 'other'", "CHECKPOINT"]).await;
    server.start_again();
    assert_rejected(write_again(&user, claim("a", 3)).await.unwrap_err(), "no longer the database");
}

#[tokio::test]
async fn hung_refused_and_read_only_commits_leave_the_store_usable() {
    let Some(server) = Postgres::start() else { return };
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let hosts = format!("{},localhost:{}", silent.local_addr().unwrap(), server.port());
    let store = from_url(&format!("postgres://postgres@{hosts}/postgres?connect_timeout=3")).unwrap();
    let user = User::member(&store).await;
    let admin = admin(&server.url()).await;

    // More commits hang than the pool has connections.
    user.write(claim("stuck", 1)).await;
    execute(&admin, &["BEGIN", "SELECT FROM libprocess_actors FOR UPDATE"]).await;
    let hang = || timeout(Duration::from_secs(1), user.write(save("stuck", 1, 1, "")));
    assert!(join_all((0..8).map(|_| hang())).await.iter().all(Result::is_err));
    assert_eq!(user.write(claim("free", 1)).await, BLANK);
    wait_until(&admin, "SELECT count(*) = 0 FROM pg_locks WHERE NOT granted").await;
    execute(&admin, &["ROLLBACK", "ALTER TABLE libprocess_actors ADD CHECK (key <> 'bad')"]).await;

    let keys = ["c", "a", "bad", "b", "d"];
    assert_eq!(
        user.commit(&keys.map(|key| claim(key, 1))).await,
        [BLANK, BLANK, Outcome::Refused, BLANK, BLANK]
    );

    let full = "CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
        CREATE TRIGGER fill BEFORE INSERT ON libprocess_actors EXECUTE FUNCTION fill()";
    execute(&admin, &[full]).await;
    assert_unavailable(user.try_commit(&[claim("e", 1)]).await, "53100");
    execute(&admin, &["DROP TRIGGER fill ON libprocess_actors"]).await;

    execute(&admin, &["ALTER DATABASE postgres SET default_transaction_read_only = on"]).await;
    drop(silent);
    assert_unavailable(user.try_commit(&[claim("e", 1)]).await, "read-only");
    execute(&admin, &["ALTER DATABASE postgres RESET ALL"]).await;
    assert_eq!(user.write(claim("e", 1)).await, BLANK);
}

#[tokio::test]
async fn statements_planned_for_an_empty_table_read_only_their_rows() {
    let Some(server) = Postgres::start_with("fsync = off\nautovacuum = off") else { return };
    let admin = admin(&server.url()).await;
    let store = from_url(&server.url()).unwrap();
    let user = User::member(&store).await;
    execute(&admin, &["VACUUM ANALYZE libprocess_actors"]).await;
    user.commit(&[claim("a", 1), claim("b", 1)]).await;
    user.due(None, 5, 1).await;
    let fill = "INSERT INTO libprocess_actors
        SELECT 'lots', number::text::bytea, '', 1, 5, NULL FROM generate_series(1, 5000) AS number";
    execute(&admin, &[fill]).await;

    // Saves that keep the time of the reminder add nothing to an index.
    for _ in 0..10 {
        user.write(remind("a", 1, 5)).await;
    }
    user.commit(&[remove("b", 1), claim("7", 1), claim("c", 1)]).await;
    assert_eq!(user.due(Some(&Due { at: 5, row: row("8") }), 5, 10).await.len(), 10);
    drop(user);
    let statistics = "FROM pg_stat_user_tables WHERE relname = 'libprocess_actors'";
    wait_until(&admin, "SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'libprocess'")
        .await;
    wait_until(&admin, &format!("SELECT n_tup_del = 1 AND n_tup_hot_upd >= 8 {statistics}")).await;
    let rows_read = admin.query_one(&format!("SELECT seq_tup_read + idx_tup_fetch {statistics}"), &[]).await;
    let rows_read: i64 = rows_read.unwrap().get(0);
    assert!(rows_read < 200, "{rows_read}");
}

#[tokio::test]
async fn logins_need_the_right_password_certificate_privileges_and_format() {
    let Some(mut server) = Postgres::start() else { return };
    let port = server.port();
    let open = async |login: &str, query: &str| {
        let url = format!("postgres://{login}:{port}/postgres?hostaddr=127.0.0.1&{query}");
        let store = PostgresStore::new(url).unwrap();
        let result = User::open(&store, Sharing::Members).await.map(drop);
        assert!(!format!("{store:?} {result:?}").contains("sesame"));
        result
    };
    assert_rejected(open("postgres@db.test", "sslmode=require").await.unwrap_err(), "does not support TLS");
    assert_rejected(open("postgres@db.test", "dbname=missing").await.unwrap_err(), "does not exist");

    let authority = Authority::new();
    authority.issue_for_server("db.test");
    authority.issue_for_client("bob");
    for name in ["ca.pem", "db.test.pem", "db.test.key"] {
        server.write(name, std::fs::read(authority.file(name)).unwrap());
    }
    let tls = "ssl = on\nssl_cert_file = 'db.test.pem'\nssl_key_file = 'db.test.key'\nssl_ca_file = 'ca.pem'";
    server.write("postgresql.auto.conf", tls);
    let rules = "host all postgres all trust\nhostssl all ann all scram-sha-256\nhostssl all bob all cert\n";
    server.write("pg_hba.conf", rules);
    server.start_again();
    let admin = admin(&server.url()).await;
    execute(&admin, &["CREATE USER ann PASSWORD 'open/sesame'", "CREATE USER bob SUPERUSER"]).await;

    let ann = "ann:open%2Fsesame@db.test";
    assert_rejected(open(ann, "").await.unwrap_err(), "permission denied for schema");
    let identity = format!("sslcert={}&sslkey={}", authority.file("bob.pem"), authority.file("bob.key"));
    open("bob@db.test", &identity).await.unwrap();
    execute(&admin, &["GRANT SELECT ON libprocess_meta, libprocess_actors TO ann"]).await;
    assert_rejected(open(ann, "").await.unwrap_err(), "permission denied for table");
    execute(&admin, &["GRANT INSERT, UPDATE, DELETE ON libprocess_actors TO ann"]).await;

    let right = format!("sslrootcert={}", authority.file("ca.pem"));
    let stranger = Authority::new();
    let wrong = format!("sslrootcert={}", stranger.file("ca.pem"));
    let elsewhere = "ann:open%2Fsesame@elsewhere.test";
    open(ann, "sslmode=require&channel_binding=require").await.unwrap();
    open(ann, &format!("sslmode=verify-full&{right}")).await.unwrap();
    open("ann:open%2Fsesame@127.0.0.1", &format!("sslmode=verify-full&{right}")).await.unwrap();
    open(elsewhere, &format!("sslmode=verify-ca&{right}")).await.unwrap();
    for (login, query, reason) in [
        ("ann:sesame@db.test", "", "password authentication failed"),
        ("bob@db.test", "", "client certificate"),
        (ann, "sslmode=disable", "no pg_hba.conf entry"),
        (elsewhere, &format!("sslmode=verify-full&{right}"), "hostname mismatch"),
        (ann, &format!("sslmode=verify-full&{wrong}"), "certificate verify failed"),
        (ann, &format!("sslmode=require&{wrong}"), "certificate verify failed"),
        (ann, "sslrootcert=system", "certificate verify failed"),
        (ann, &format!("sslmode=verify-full&{right}.missing"), "ca.pem.missing"),
    ] {
        assert_rejected(open(login, query).await.unwrap_err(), reason);
    }

    execute(&admin, &["UPDATE libprocess_meta SET version = 2"]).await;
    assert_rejected(open(ann, "").await.unwrap_err(), "format version 2");
}
