//! Reads and writes the logs of a backup.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, anyhow, ensure};
use libprocess::Node;
use mesos_log::{Log, Network, Options, Status, offline};
use mesos_registry::Registry;
use mesos_state::{LogStorage, State};

use crate::args::backup::Part;

/// The variable in which masters store the registry.
const REGISTRY_VARIABLE: &str = "registry";

/// The files that tie a replica to its peers.
const MEMBERSHIP_FILES: [&str; 3] = ["identity", "quorum", "cluster_id"];

/// What a log says.
pub(super) enum Contents {
    Registry(Box<Registry>),
    Jobs(Box<mesos_jobs::State>),
}

/// Reads a replica without changing it. It may be in use.
pub(super) async fn read_log(directory: &Path, part: Part) -> Result<Contents> {
    let copy = tempfile::tempdir()?;
    mesos_os::set_mode(copy.path(), 0o700)?;
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        if entry.path().is_file() && MEMBERSHIP_FILES.iter().all(|name| entry.file_name() != *name) {
            fs::write(copy.path().join(entry.file_name()), fs::read(entry.path())?)?;
        }
    }
    ensure_complete(copy.path())?;
    let node = start_node().await?;
    let log = Log::start(&node, copy.path(), Network::default(), Options::default());
    let contents = match part {
        Part::Registry => fetch_registry(&node, &log).await,
        Part::Jobs => replay_jobs(&log).await,
    };
    let stopped = log.stop().await;
    node.shutdown().await;
    stopped?;
    contents
}

/// A lone replica would take its gaps for positions that were never written.
fn ensure_complete(replica: &Path) -> Result<()> {
    let summary = offline::summarize(replica)?;
    ensure!(summary.status == Status::Voting, "the replica has not joined a log");
    let mut written = 0;
    offline::visit(replica, Some(summary.begin.max(1)), Some(summary.end), |action| {
        written += u64::from(action.performed.is_some());
        true
    })?;
    ensure!(
        written + summary.begin.max(1) > summary.end,
        "the replica has missed entries; use that of the last leader"
    );
    Ok(())
}

async fn fetch_registry(node: &Node, log: &Log) -> Result<Contents> {
    let variable = State::new(LogStorage::new(node, log)).fetch(REGISTRY_VARIABLE).await?;
    Ok(Contents::Registry(Box::new(Registry::decode(variable.value()).map_err(anyhow::Error::msg)?)))
}

async fn replay_jobs(log: &Log) -> Result<Contents> {
    let end = start_writing(&log.writer()).await?;
    let reader = log.reader();
    let mut state = Box::<mesos_jobs::State>::default();
    for entry in reader.read(reader.beginning().await?, end).await? {
        state.replay(&entry.data).context("this command is older than the job server that wrote it")?;
    }
    Ok(Contents::Jobs(state))
}

async fn start_node() -> Result<Node> {
    Ok(Node::builder().bind(([127, 0, 0, 1], 0).into()).start().await?)
}

/// Returns the last position.
async fn start_writing(writer: &mesos_log::Writer) -> Result<u64> {
    loop {
        if let Some(end) = writer.start().await? {
            return Ok(end);
        }
    }
}

/// Creates a replica whose only content is `content`.
pub(super) async fn write_log(directory: &Path, part: Part, content: Vec<u8>) -> Result<()> {
    let node = start_node().await?;
    let log = Log::start(&node, directory, Network::default(), Options::default());
    let written = match part {
        Part::Registry => store_registry(&node, &log, content).await,
        Part::Jobs => append(&log, content).await,
    };
    let stopped = log.stop().await;
    node.shutdown().await;
    written?;
    Ok(stopped?)
}

async fn store_registry(node: &Node, log: &Log, registry: Vec<u8>) -> Result<()> {
    let state = State::new(LogStorage::new(node, log));
    let variable = state.fetch(REGISTRY_VARIABLE).await?;
    state.store(variable.with(registry)).await?.map(drop).ok_or_else(|| anyhow!("the log has another writer"))
}

async fn append(log: &Log, entry: Vec<u8>) -> Result<()> {
    let writer = log.writer();
    start_writing(&writer).await?;
    writer.append(entry).await?.map(drop).ok_or_else(|| anyhow!("the log has another writer"))
}
