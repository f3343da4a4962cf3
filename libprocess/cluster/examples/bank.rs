//! A bank with an actor for each account. Type lines such as `alice 100` or `alice -30`, and end with Ctrl-D.
//!
//! `cargo run -p libprocess-cluster --example bank` runs one node. For a cluster, start several with the same
//! `LEASE_STORE=etcd://127.0.0.1:2379/bank` or `zk://127.0.0.1:2181/bank`. The accounts are files in `BANK_DIRECTORY`,
//! which stands in for a database that all nodes share.

use std::env;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess::prelude::*;
use libprocess::remote::{Json, Request};
use libprocess_cluster::{Cluster, FencingToken, store};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, BufReader};

#[derive(Serialize, Deserialize)]
struct Deposit(i64);

impl Request for Deposit {
    const NAME: &'static str = "bank.Deposit";
    /// The new balance, or the reason for a refusal.
    type Reply = Result<i64, String>;
    type Codec = Json;
}

#[derive(Serialize, Deserialize, Default)]
struct Row {
    token: FencingToken,
    balance: i64,
}

/// One transaction: rejects an outdated token, stores this one and the balance, if any, and returns the balance.
fn update(file: &Path, token: FencingToken, balance: Option<i64>) -> io::Result<i64> {
    let lock = File::create(file.with_extension("lock"))?;
    lock.lock()?;
    let row: Row = match fs::read(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Row::default(),
        read => serde_json::from_slice(&read?)?,
    };
    if token < row.token {
        return Err(io::Error::other("the account has a newer owner"));
    }
    let row = Row { token, balance: balance.unwrap_or(row.balance) };
    fs::write(file.with_extension("new"), serde_json::to_vec(&row)?)?;
    fs::rename(file.with_extension("new"), file)?;
    Ok(row.balance)
}

struct Account {
    file: PathBuf,
    token: FencingToken,
    balance: i64,
}

impl Account {
    async fn sync(&mut self, node: &Node, balance: Option<i64>) -> Result<(), Failure> {
        let (file, token) = (self.file.clone(), self.token);
        self.balance = node.run_blocking(move || update(&file, token, balance)).await??;
        Ok(())
    }

    async fn deposit(&mut self, cx: &mut Context<Self>, Deposit(cents): Deposit) -> Result<i64, String> {
        let balance = self.balance.checked_add(cents).filter(|balance| *balance >= 0);
        let saved = self.sync(cx.node(), Some(balance.ok_or("the balance would be out of range")?)).await;
        if saved.is_err() {
            cx.terminate(); // The next actor loads what is really stored.
        }
        saved.map(|()| self.balance).map_err(|error| error.to_string())
    }
}

impl Process for Account {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request_async(Self::deposit);
    }

    async fn on_start(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        self.sync(cx.node(), None).await
    }
}

fn parse(line: &str) -> Option<(&str, i64)> {
    let (name, cents) = line.trim().split_once(' ')?;
    name.chars().all(char::is_alphanumeric).then_some((name, cents.trim().parse().ok()?))
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let directory = env::var_os("BANK_DIRECTORY").map_or_else(|| env::temp_dir().join("bank"), PathBuf::from);
    fs::create_dir_all(&directory)?;
    let node = Node::builder().start().await?;
    let mut builder = Cluster::builder().lease_ttl(Duration::from_secs(4));
    if let Ok(url) = env::var("LEASE_STORE") {
        builder = builder.store(store::from_url(&url)?);
    }
    let cluster = builder.spawn(&node)?;
    let accounts = cluster.keyed("accounts", Duration::from_secs(60), move |activation| Account {
        file: directory.join(activation.key()),
        token: activation.token(),
        balance: 0,
    })?;
    cluster.join().await?;
    println!("{} has joined; type an account and an amount, such as: alice 100", node.address());

    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        let Some((name, cents)) = parse(&line) else {
            println!("expected a name of letters and digits, and a whole number");
            continue;
        };
        match accounts.get(name).ask(&Deposit(cents)).await {
            Ok(Ok(balance)) => println!("{name} has {balance}, on {:?}", cluster.owner(name)),
            Ok(Err(reason)) => println!("refused: {reason}"),
            Err(error) if error.handler_may_have_run() => println!("outcome unknown: {error}"),
            Err(error) => println!("not booked: {error}"),
        }
    }
    cluster.leave().await?;
    node.shutdown().await;
    Ok(())
}
