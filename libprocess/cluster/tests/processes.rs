//! The bank example as several processes on real engines.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use libprocess_cluster::store::from_url;
use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use crate::contract::first_grant;
use crate::engines::Engine;

const ACCOUNTS: usize = 12;
const LIMIT: Duration = Duration::from_secs(90);

/// The responses so far.
#[derive(Default)]
struct Ledger {
    /// The balances that were reported for each account. Each deposit is one cent.
    balances: BTreeMap<String, Vec<u64>>,
    failures: Vec<String>,
}

/// A process that makes deposits until it is told to end.
struct Teller {
    pid: u32,
    stop: oneshot::Sender<()>,
    done: JoinHandle<bool>,
}

struct Bank {
    directory: tempfile::TempDir,
    url: String,
    ledger: Arc<Mutex<Ledger>>,
}

/// `cargo test` builds the examples too.
pub(crate) fn example(name: &str) -> PathBuf {
    let tests = std::env::current_exe().unwrap();
    let build = tests.ancestors().find(|directory| directory.ends_with("build")).unwrap();
    build.with_file_name("examples").join(name)
}

async fn launch(directory: &Path, url: Option<&str>) -> (Child, Lines<BufReader<ChildStdout>>) {
    let mut command = Command::new(example("bank"));
    command.env("BANK_DIRECTORY", directory).envs(url.map(|url| ("LEASE_STORE", url)));
    let mut child =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("the example");
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    assert!(timeout(LIMIT, lines.next_line()).await.unwrap().unwrap().unwrap().contains("has joined"));
    (child, lines)
}

impl Teller {
    async fn signal(&self, signal: &str) {
        assert!(Command::new("kill").args([signal, &self.pid.to_string()]).status().await.unwrap().success());
    }

    /// Returns whether the process has left cleanly.
    async fn end(self) -> bool {
        drop(self.stop);
        timeout(LIMIT, self.done).await.unwrap().unwrap()
    }
}

impl Bank {
    async fn teller(&self) -> Teller {
        let (mut child, mut lines) = launch(self.directory.path(), Some(&self.url)).await;
        let (pid, ledger, (stop, mut stopped)) =
            (child.id().unwrap(), Arc::clone(&self.ledger), oneshot::channel());
        let done = tokio::spawn(async move {
            let mut input = child.stdin.take().unwrap();
            for account in (0..ACCOUNTS).cycle() {
                let is_stopped = stopped.try_recv() != Err(oneshot::error::TryRecvError::Empty);
                if is_stopped || input.write_all(format!("a{account} 1\n").as_bytes()).await.is_err() {
                    break;
                }
                let Ok(Some(line)) = lines.next_line().await else { break };
                match line.split([' ', ',']).collect::<Vec<_>>()[..] {
                    [name, "has", balance, ..] => ledger
                        .lock()
                        .balances
                        .entry(name.to_owned())
                        .or_default()
                        .push(balance.parse().unwrap()),
                    _ => ledger.lock().failures.push(line),
                }
                sleep(Duration::from_millis(5)).await;
            }
            drop(input);
            child.wait().await.unwrap().success()
        });
        Teller { pid, stop, done }
    }

    /// Waits until each account has had some more deposits.
    async fn progress(&self) {
        let counts = || {
            Vec::from_iter(
                (0..ACCOUNTS)
                    .map(|it| self.ledger.lock().balances.get(&format!("a{it}")).map_or(0, Vec::len)),
            )
        };
        let before = counts();
        let progressing = async {
            while counts().iter().zip(&before).any(|(now, before)| *now < before + 4) {
                sleep(Duration::from_millis(20)).await;
            }
        };
        timeout(LIMIT, progressing)
            .await
            .unwrap_or_else(|_| panic!("no progress: {:?}", self.ledger.lock().failures));
    }

    fn check_balances(&self) {
        for (name, balances) in &mut self.ledger.lock().balances {
            balances.sort_unstable();
            assert!(
                balances.is_sorted_by(|one, next| one < next),
                "{name}: a deposit has overwritten another"
            );
            let row: serde_json::Value =
                serde_json::from_slice(&std::fs::read(self.directory.path().join(name)).unwrap()).unwrap();
            assert!(row["balance"].as_u64() >= balances.last().copied(), "{name}: a deposit is lost");
        }
    }
}

async fn run_bank(engine: &Engine) {
    let bank =
        Bank { directory: tempfile::tempdir().unwrap(), url: engine.url("/bank"), ledger: Arc::default() };
    first_grant(&from_url(&bank.url).unwrap(), &Node::builder().start().await.unwrap()).await.unwrap();
    let mut tellers = vec![bank.teller().await, bank.teller().await, bank.teller().await];
    for _ in 0..3 {
        bank.progress().await;
        assert!(tellers.remove(0).end().await);
        tellers.push(bank.teller().await);
    }
    bank.progress().await;
    assert_eq!(bank.ledger.lock().failures, [""; 0], "a rolling restart has failed a request");

    let killed = tellers.remove(0);
    killed.signal("-KILL").await;
    assert!(!killed.end().await);
    tellers.push(bank.teller().await);
    bank.progress().await;

    // The process may hold the lock of an account, so the others are not required to progress meanwhile.
    tellers[0].signal("-STOP").await;
    sleep(Duration::from_secs(7)).await;
    tellers[0].signal("-CONT").await;
    bank.progress().await;
    for teller in tellers {
        teller.end().await;
    }
    bank.check_balances();
}

#[tokio::test]
async fn bank_survives_restarts_kills_and_stops_on_etcd() {
    let Some(etcd) = Engine::etcd() else { return };
    run_bank(&etcd).await;
}

#[tokio::test]
async fn bank_survives_restarts_kills_and_stops_on_zookeeper() {
    let Some(zookeeper) = Engine::zookeeper() else { return };
    run_bank(&zookeeper).await;
}

#[tokio::test]
async fn bank_runs_alone_and_keeps_its_accounts_across_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    for expected in ["alice has 70,", "alice has 140,"] {
        let (mut child, mut lines) = launch(directory.path(), None).await;
        child.stdin.take().unwrap().write_all(b"alice -500\nalice 70\n").await.unwrap();
        assert!(lines.next_line().await.unwrap().unwrap().starts_with("refused"));
        assert!(lines.next_line().await.unwrap().unwrap().starts_with(expected));
        assert!(child.wait().await.unwrap().success());
    }
    assert!(include_str!("../examples/bank.rs").lines().count() < 150);
}
