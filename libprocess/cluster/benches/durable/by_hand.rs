//! The baseline: an actor that commits each save by itself, with a prepared statement that checks its token.

use std::sync::Arc;

use libprocess::{Context, Failure, Process};
use libprocess_cluster::Activation;
use tokio::sync::{Mutex, Semaphore};
use tokio_postgres::{Client, NoTls, Statement};

use crate::Result;
use crate::asks::{Balance, Deposit};

const DROP: &str = "DROP TABLE IF EXISTS accounts";
const CREATE: &str = "CREATE TABLE accounts (key text PRIMARY KEY, token text NOT NULL, state text NOT NULL)";
/// Each measurement has a new table, so there is never a state to load.
const INSERT: &str = "INSERT INTO accounts (state, key, token) VALUES ($1, $2, $3)";
const UPDATE: &str = "UPDATE accounts SET state = $1 WHERE key = $2 AND token = $3";

#[derive(Clone, Copy)]
enum Change {
    Insert,
    Update,
}

pub(crate) enum Database {
    Postgres {
        idle: parking_lot::Mutex<Vec<Connection>>,
        permits: Semaphore,
    },
    /// SQLite has one writer at a time.
    Sqlite(Arc<Mutex<rusqlite::Connection>>),
}

pub(crate) struct Connection {
    client: Client,
    insert: Statement,
    update: Statement,
}

impl Database {
    pub(crate) async fn create(url: &str, connections: usize) -> Result<Self> {
        if let Some(path) = url.strip_prefix("sqlite:") {
            let connection = rusqlite::Connection::open(path)?;
            connection.query_one("PRAGMA journal_mode = WAL", [], |_| Ok(()))?;
            connection.execute_batch(&format!(
                "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; {DROP}; {CREATE}"
            ))?;
            return Ok(Self::Sqlite(Arc::new(Mutex::new(connection))));
        }
        connect(url).await?.batch_execute(&format!("{DROP}; {CREATE} WITH (fillfactor = 70)")).await?;
        let mut idle = Vec::new();
        for _ in 0..connections {
            let client = connect(url).await?;
            let insert = client.prepare(INSERT).await?;
            let update = client.prepare(UPDATE).await?;
            idle.push(Connection { client, insert, update });
        }
        Ok(Self::Postgres { idle: idle.into(), permits: Semaphore::new(connections) })
    }

    /// Returns the number of changed rows.
    async fn execute(&self, change: Change, values: [String; 3]) -> Result<u64> {
        match self {
            Self::Postgres { idle, permits } => {
                let _permit = permits.acquire().await?;
                let connection = idle.lock().pop().expect("each permit has a connection");
                let statement = match change {
                    Change::Insert => &connection.insert,
                    Change::Update => &connection.update,
                };
                let rows = connection.client.execute_raw(statement, values).await;
                idle.lock().push(connection);
                Ok(rows?)
            }
            Self::Sqlite(connection) => {
                let connection = connection.clone().lock_owned().await;
                let statement = match change {
                    Change::Insert => INSERT,
                    Change::Update => UPDATE,
                };
                let work = move || connection.prepare_cached(statement)?.execute(values);
                Ok(libprocess::run_blocking(work).await?? as u64)
            }
        }
    }
}

async fn connect(url: &str) -> Result<Client> {
    let (client, socket) = tokio_postgres::connect(url, NoTls).await?;
    tokio::spawn(socket);
    Ok(client)
}

pub(crate) struct Account {
    database: Arc<Database>,
    key: String,
    token: String,
    balance: Balance,
}

impl Account {
    pub(crate) fn new(database: Arc<Database>, activation: &Activation) -> Self {
        let key = activation.key().to_owned();
        Self { database, key, token: activation.token().to_string(), balance: Balance::default() }
    }

    async fn store(&self, change: Change) {
        let values = [serde_json::to_string(&self.balance).unwrap(), self.key.clone(), self.token.clone()];
        assert_eq!(self.database.execute(change, values).await.unwrap(), 1);
    }

    async fn deposit(&mut self, _cx: &mut Context<Self>, _: Deposit) -> u64 {
        self.balance.cents += 1;
        self.store(Change::Update).await;
        self.balance.cents
    }
}

impl Process for Account {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request_async(Self::deposit);
    }

    async fn on_start(&mut self, _cx: &mut Context<Self>) -> std::result::Result<(), Failure> {
        self.store(Change::Insert).await;
        Ok(())
    }
}
