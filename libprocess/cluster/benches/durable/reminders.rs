//! What the pending reminders of inactive keys cost a node.

use std::time::{Duration, Instant};

use libprocess::{Node, request};
use libprocess_cluster::state::{self, Action, Outcome, RowId, Sharing, Write};
use libprocess_cluster::{Cluster, Durable, FencingToken, Turn, TypedKeys, kind};
use tokio::process::Command;
use tokio::sync::mpsc;

use crate::{Result, stop};

/// Makes the program run [`probe`] on the store at this URL. A new process has no memory from earlier work.
pub(crate) const PROBE_VARIABLE: &str = "BENCH_PROBE";

const BATCH: usize = 1024;
const MONTH: Duration = Duration::from_secs(30 * 24 * 3600);
const SHORT: Duration = Duration::from_secs(2);
/// Long enough for the key to go idle, and for the node to learn of the reminder only from the store.
const LONG: Duration = Duration::from_secs(4);

request!(struct Set { delay: Duration } -> ());
request!(struct Ring -> ());

struct Alarm {
    rings: mpsc::Sender<Instant>,
    sets: u64,
}

kind!(durable Alarm as "alarms" { Set => set, Ring => ring });

impl Durable for Alarm {
    type State = u64;

    fn state(&mut self) -> &mut u64 {
        &mut self.sets
    }
}

impl Alarm {
    async fn set(&mut self, cx: &mut Turn<Self>, Set { delay }: Set) {
        self.sets += 1;
        cx.remind("ring", delay, &Ring);
    }

    async fn ring(&mut self, _cx: &mut Turn<Self>, _: Ring) {
        let _ = self.rings.try_send(Instant::now());
    }
}

struct Service {
    node: Node,
    cluster: Cluster,
    alarms: TypedKeys<Alarm>,
    rings: mpsc::Receiver<Instant>,
}

impl Service {
    async fn start(url: &str) -> Result<Self> {
        let node = Node::builder().start().await?;
        let cluster = Cluster::builder().state_store(state::from_url(url)?).spawn(&node)?;
        let (sender, rings) = mpsc::channel(1);
        let create = move |_activation| Alarm { rings: sender.clone(), sets: 0 };
        let alarms = cluster.register(Duration::from_millis(200), create)?;
        cluster.join().await?;
        Ok(Self { node, cluster, alarms, rings })
    }

    async fn set_and_stop(self, key: &str, delay: Duration) -> Result {
        self.alarms.get(key).ask(&Set { delay }).await?;
        stop(self.cluster, self.node).await
    }

    async fn next_ring(&mut self) -> Result<Instant> {
        let ring = tokio::time::timeout(Duration::from_secs(60), self.rings.recv()).await;
        Ok(ring.ok().flatten().ok_or("the reminder has not fired")?)
    }
}

pub(crate) async fn compare(url: &str, count: u32) -> Result {
    println!("  pending reminders: 0");
    run_probe(url).await?;
    println!("  pending reminders: {count}");
    Service::start(url).await?.set_and_stop("model", MONTH).await?;
    copy_model(url, count).await?;
    run_probe(url).await
}

async fn run_probe(url: &str) -> Result {
    Service::start(url).await?.set_and_stop("overdue", SHORT).await?;
    tokio::time::sleep(SHORT).await;
    let status = Command::new(std::env::current_exe()?).env(PROBE_VARIABLE, url).status().await?;
    if status.success() { Ok(()) } else { Err("the probe has failed".into()) }
}

pub(crate) async fn probe(url: &str) -> Result {
    let start = Instant::now();
    let mut service = Service::start(url).await?;
    println!(
        "    an overdue one fires {:.0?} after the start of the node",
        service.next_ring().await? - start
    );
    let due = Instant::now() + LONG;
    service.alarms.get("punctual").ask(&Set { delay: LONG }).await?;
    println!("    that of an idle key fires {:.0?} late", service.next_ring().await? - due);
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let resident = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    println!("    resident memory: {}", resident.unwrap_or("unknown").trim());
    stop(service.cluster, service.node).await
}

/// Copies the row of the key `model` to `count` others, and then lists them all as if they were due.
async fn copy_model(url: &str, count: u32) -> Result {
    let node = Node::builder().start().await?;
    let store = state::from_url(url)?;
    store.open(&node, Sharing::Alone).await?;
    let model = store.due(&node, None, i64::MAX, BATCH).await?.pop().ok_or("the model has no reminder")?;
    let claim = Write { row: model.row.clone(), token: "ffffffff-0-0".parse()?, action: Action::Claim };
    let Some(Outcome::Claimed(Some(record))) = store.commit(&node, &[claim]).await?.pop() else {
        return Err("the model has no record".into());
    };

    let start = Instant::now();
    let save = Action::Save { serial: 1, record, due: Some(model.at) };
    for first in (0..count).step_by(BATCH) {
        for action in [&Action::Claim, &save] {
            let write = |number| Write {
                row: RowId { kind: model.row.kind.clone(), key: format!("key-{number}") },
                token: FencingToken::default(),
                action: action.clone(),
            };
            let writes: Vec<_> = (first..count).take(BATCH).map(write).collect();
            store.commit(&node, &writes).await?;
        }
    }
    println!("    written in {:.1?}", start.elapsed());

    let start = Instant::now();
    let mut listed = 0;
    let mut after = None;
    loop {
        let mut page = store.due(&node, after.as_ref(), i64::MAX, BATCH).await?;
        listed += page.len();
        let Some(last) = page.pop() else { break };
        after = Some(last);
    }
    assert_eq!(listed, count as usize + 1);
    println!("    listed in {:.1?}, in pages of {BATCH}", start.elapsed());
    store.close(&node);
    node.shutdown().await;
    Ok(())
}
