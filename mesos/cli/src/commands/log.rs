//! `mesos log`.

use std::io::Write;
use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use base64::Engine as _;
use libprocess::Node;
use mesos_auth::Role;
use mesos_coordination::ZooKeeperUrl;
use mesos_daemon::flags::LoggingFlags;
use mesos_daemon::security::gate::Storage;
use mesos_log::offline::{self, Action, Summary, Value};
use mesos_log::{Log, Network, Options, Reader, Status};
use serde_json::json;
use stout::{Bytes, duration};

use crate::args::log::{self, Benchmark, Contents, Group, Read, Replica, ReplicaFiles};
use crate::os::Interrupts;
use crate::output::{line, note, table};

pub(super) async fn log(command: log::Log) -> anyhow::Result<()> {
    match command {
        log::Log::Initialize(args) => with_timeout(args.timeout, move || initialize(&args.stored)).await,
        log::Log::Read(args) => with_timeout(args.timeout, move || read(&args)).await,
        log::Log::Status(args) => {
            must_exist(&args.path)?;
            show(&args, offline::summarize(&args.path)?)
        }
        log::Log::Verify(args) => verify(&args),
        log::Log::Replica(args) => replica(args).await,
        log::Log::Benchmark(args) => benchmark(args).await,
    }
}

/// Runs `work` with a timeout. It runs on a detached thread, because disk I/O can block forever.
async fn with_timeout(
    timeout: Option<Duration>,
    work: impl FnOnce() -> anyhow::Result<()> + Send + 'static,
) -> anyhow::Result<()> {
    let Some(timeout) = timeout else { return work() };
    let (done, outcome) = tokio::sync::oneshot::channel();
    std::thread::Builder::new().spawn(move || done.send(work())).context("cannot start a thread")?;
    let timed_out =
        || format!("the operation on the replica timed out after {} (--timeout)", duration::format(timeout));
    tokio::time::timeout(timeout, outcome).await.with_context(timed_out)??
}

/// Checks that the directory exists, so that a typo does not create a new log.
fn must_exist(path: &Path) -> anyhow::Result<()> {
    anyhow::ensure!(path.is_dir(), "directory '{}' does not exist", path.display());
    Ok(())
}

/// Records whether the daemon is closed whose log may be created at `path`. It would take a new log for inherited.
fn settle_stage(path: &Path) -> anyhow::Result<()> {
    let path = std::path::absolute(path)?;
    let logs = [("replicated_log", Role::Master), (mesos_job_server::LOG_DIRECTORY, Role::Framework)];
    let log = logs.into_iter().find(|(name, _)| path.ends_with(name));
    let Some(((state, role), work_dir)) = log.zip(path.parent()) else { return Ok(()) };
    let settled = Storage { work_dir: work_dir.to_owned(), state }.settle(role);
    settled
        .map(drop)
        .with_context(|| format!("cannot record in '{}' that its daemon is closed", work_dir.display()))
}

fn initialize(args: &ReplicaFiles) -> anyhow::Result<()> {
    settle_stage(&args.path)?;
    let changed = offline::initialize(&args.path)?;
    if args.json {
        return line(&json!({ "initialized": changed }).to_string());
    }
    line(if changed { "the replica is now initialized" } else { "the replica is already initialized" })
}

fn status_name(status: Status) -> &'static str {
    match status {
        Status::Empty => "empty",
        Status::Starting => "starting",
        Status::Recovering => "recovering",
        Status::Voting => "voting",
    }
}

fn show(args: &ReplicaFiles, summary: Summary) -> anyhow::Result<()> {
    let Summary { status, promised, begin, end, missing, bytes, .. } = summary;
    let status = status_name(status);
    if args.json {
        let object = json!({
            "status": status, "promised": promised, "begin": begin, "end": end, "missing": missing, "bytes": bytes,
        });
        return line(&object.to_string());
    }
    let row = [status.to_owned(), begin.to_string(), end.to_string(), missing.to_string(), size(bytes)];
    let text = table(["STATUS", "BEGIN", "END", "MISSING", "SIZE"], &[row]);
    crate::output::print(text.as_bytes())
}

fn size(bytes: u64) -> String {
    Bytes(bytes).to_string()
}

fn verify(args: &ReplicaFiles) -> anyhow::Result<()> {
    must_exist(&args.path)?;
    let mut positions = 0_u64;
    offline::visit(&args.path, None, None, |_action| {
        positions += 1;
        true
    })?;
    let Summary { bytes, missing, .. } = offline::summarize(&args.path)?;
    anyhow::ensure!(bytes > 0, "no log found in '{}'", args.path.display());
    if args.json {
        return line(&json!({ "whole": true, "positions": positions, "missing": missing }).to_string());
    }
    match missing {
        0 => line(&format!("{positions} positions, all intact")),
        _ => line(&format!(
            "{positions} positions, all intact; this replica has not learned {missing} positions of the log"
        )),
    }
}

fn read(args: &Read) -> anyhow::Result<()> {
    must_exist(&args.stored.path)?;
    anyhow::ensure!(
        args.from.zip(args.to).is_none_or(|(from, to)| from <= to),
        "--from must not be greater than --to"
    );
    let mut failed = None;
    offline::visit(&args.stored.path, args.from, args.to, |action| {
        let text = if args.stored.json { as_json(&action) } else { as_text(&action) };
        failed = line(&text).err();
        failed.is_none()
    })?;
    failed.map_or(Ok(()), Err)
}

fn as_text(action: &Action) -> String {
    let value = match action.performed.as_ref().map(|performed| &performed.value) {
        None => "promised".to_owned(),
        Some(Value::Nop { .. }) => "nop".to_owned(),
        Some(Value::Append(data)) => format!("append {}", size(data.len() as u64)),
        Some(Value::Truncate { to }) => format!("truncate to {to}"),
    };
    let unsure = if action.is_learned() { "" } else { " (not learned)" };
    format!("{} {value}{unsure}", action.position)
}

fn as_json(action: &Action) -> String {
    let mut object = json!({ "position": action.position, "learned": action.is_learned() });
    match action.performed.as_ref().map(|performed| &performed.value) {
        None => object["type"] = "promised".into(),
        Some(Value::Nop { .. }) => object["type"] = "nop".into(),
        Some(Value::Append(data)) => {
            object["type"] = "append".into();
            object["data"] = base64::engine::general_purpose::STANDARD.encode(data).into();
        }
        Some(Value::Truncate { to }) => {
            object["type"] = "truncate".into();
            object["to"] = (*to).into();
        }
    }
    object.to_string()
}

/// ZooKeeper session timeout, after which the other replicas consider a silent replica gone.
const SESSION_TIMEOUT: Duration = Duration::from_secs(10);

/// Waits for the replica to recover, up to `--timeout`.
async fn until_recovered(group: &Group, log: &Log) -> anyhow::Result<()> {
    let recovered = async { log.recovered().await.context("the replica failed to recover") };
    let Some(timeout) = group.timeout else { return recovered.await.map(drop) };
    let outcome = tokio::time::timeout(timeout, recovered).await;
    let timed_out = || format!("the replica did not recover within {}", duration::format(timeout));
    outcome.with_context(timed_out)?.map(drop)
}

/// Starts a replica and connects it to its peers.
async fn start(group: &Group) -> anyhow::Result<(Node, Log)> {
    // Non-fatal problems, such as corruption that the replica recovers from, are reported only in the log.
    let logging = LoggingFlags { logging_level: "WARNING".to_owned(), ..LoggingFlags::default() };
    mesos_daemon::logging::init(&logging, "mesos-log")?;
    settle_stage(&group.path)?;
    let address = SocketAddr::new(group.ip, group.port);
    let node = Node::builder().simplex().bind(address).open_to_anyone().start().await;
    let node = node.with_context(|| format!("cannot listen on {address}"))?;
    let network = Network::default();
    network.set(group.replicas.iter().cloned());
    let zookeeper = match (&group.servers, &group.znode) {
        (Some(servers), Some(znode)) => Some(format!("zk://{servers}{znode}").parse::<ZooKeeperUrl>()?),
        _ => None,
    };
    let options = Options {
        quorum: group.quorum as usize,
        auto_initialize: group.initialize,
        identity: zookeeper.as_ref().map(|url| url.path().to_owned()),
        ..Options::default()
    };
    let log = Log::start(&node, &group.path, network.clone(), options);
    if let Some(url) = zookeeper {
        let others = mesos_coordination::Group::start(&node, url, SESSION_TIMEOUT);
        others.discover_peers(log.upid(), move |replicas| network.set(replicas));
    }
    note(&format!("replica {}", log.upid()));
    Ok((node, log))
}

/// Stops a replica after everything it has learned is on disk.
async fn stop(node: Node, log: &Log) {
    // An error means that the replica has already stopped.
    let _ = log.stop().await;
    node.shutdown().await;
}

async fn replica(args: Replica) -> anyhow::Result<()> {
    let mut interrupts = Interrupts::listen()?;
    let (node, log) = start(&args.group).await?;
    tokio::select! {
        () = interrupts.next() => {}
        result = participate(&args, &log) => result?,
    }
    stop(node, &log).await;
    Ok(())
}

async fn participate(args: &Replica, log: &Log) -> anyhow::Result<()> {
    until_recovered(&args.group, log).await?;
    line("ready")?;
    tokio::select! {
        reason = log.failed() => Err(anyhow::Error::msg(reason?)),
        result = follow(log.reader()), if args.follow => result,
    }
}

/// Interval at which `--follow` polls the other replicas for new entries.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(100);

async fn follow(reader: Reader) -> anyhow::Result<()> {
    // Position 0 never has an entry.
    let mut next = 1;
    loop {
        // These calls fail if there are no new entries, or if the range is truncated concurrently.
        if let Ok(end) = reader.catchup().await
            && let Ok(begin) = reader.beginning().await
            && let Ok(entries) = reader.read(begin.max(next), end).await
        {
            if begin > next {
                line(&format!("{next} to {} truncated", begin - 1))?;
            }
            for entry in entries {
                line(&format!("{} append {}", entry.position, size(entry.data.len() as u64)))?;
            }
            next = end + 1;
        }
        tokio::time::sleep(FOLLOW_INTERVAL).await;
    }
}

async fn benchmark(args: Benchmark) -> anyhow::Result<()> {
    let input = std::fs::read_to_string(&args.input);
    let input = input.with_context(|| format!("cannot read '{}'", args.input.display()))?;
    let sizes: Vec<Bytes> = input
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .map(|line| {
            line.parse()
                .with_context(|| format!("invalid size '{line}' in the input: expected a size such as 100B"))
        })
        .collect::<Result<_, _>>()?;
    let mut output: Box<dyn Write> = match &args.output {
        Some(path) => Box::new(
            std::fs::File::create(path).with_context(|| format!("cannot write '{}'", path.display()))?,
        ),
        None => Box::new(std::io::stdout()),
    };
    let (node, log) = start(&args.group).await?;
    until_recovered(&args.group, &log).await?;
    let writer = log.writer();
    while writer.start().await.context("failed to start the log writer")?.is_none() {}
    let mut total = Duration::ZERO;
    // The entries since the last truncation.
    let mut newest = Vec::new();
    for size in &sizes {
        let data = contents(args.r#type, usize::try_from(size.bytes())?);
        let started = Instant::now();
        let appended = writer.append(data).await.context("failed to append to the log")?;
        let took = started.elapsed();
        let position = appended.context("another writer has taken over")?;
        total += took;
        writeln!(output, "{size} {}", duration::format(took)).context("cannot write the output")?;
        newest.push(position);
        if args.keep.is_some_and(|keep| newest.len() == keep.get()) {
            let truncated = writer.truncate(newest[0]).await.context("failed to truncate the log")?;
            truncated.context("another writer has taken over")?;
            newest.clear();
        }
    }
    note(&format!("{} appends in {}", sizes.len(), duration::format(total)));
    stop(node, &log).await;
    Ok(())
}

fn contents(kind: Contents, length: usize) -> Vec<u8> {
    match kind {
        Contents::Zero => vec![0; length],
        Contents::One => vec![0xff; length],
        Contents::Random => {
            let mut data = Vec::with_capacity(length + 16);
            while data.len() < length {
                data.extend_from_slice(uuid::Uuid::new_v4().as_bytes());
            }
            data.truncate(length);
            data
        }
    }
}
