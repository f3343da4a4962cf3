//! The jobs in the replicated log: a standby follows it, and the leader appends to it.

use std::pin::pin;
use std::time::Duration;

use futures::future::select;
use libprocess::{Clock, Future, FutureError};
use mesos_jobs::{Entry, Scheduler, State};
use mesos_log::{Log, Reader, Stall, Writer};
use tracing::{debug, warn};

const CATCHUP_INTERVAL: Duration = Duration::from_secs(1);
/// The time without a quorum after which the leader gives way.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(20);
/// The cost of an entry besides its data, and the least cost for which a snapshot is written, in bytes.
const ENTRY_OVERHEAD: usize = 1 << 10;
const COMPACTION_MIN: usize = 64 << 10;

#[derive(Debug, thiserror::Error)]
pub(crate) enum JournalError {
    #[error("failed to open the log")]
    Open(#[source] FutureError),
    #[error("failed to read the log")]
    Read(#[source] FutureError),
    #[error(
        "cannot replay entry {position} of the log, which a newer version has probably written: upgrade this server"
    )]
    Replay { position: u64, source: serde_json::Error },
    #[error("failed to write the log")]
    Write(#[source] FutureError),
    #[error("timed out waiting for a quorum of servers")]
    NoQuorum,
    #[error("timed out writing the log: {0}")]
    Stalled(Stall),
    #[error("another server has taken over the log")]
    Deposed,
}

/// Whether a standby understands all entries that it has seen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Readability {
    Readable,
    Unreadable(String),
}

/// The leader's end of the log.
pub(crate) struct Journal {
    log: Log,
    writer: Writer,
    clock: Clock,
    /// The bytes that may be appended before the next snapshot.
    budget: usize,
}

/// Replays the log until `elected` completes, then becomes its writer and reads the rest. Calls `report` after the
/// local replica is read, and whenever the result changes.
pub(crate) async fn take_over(
    log: Log,
    clock: Clock,
    elected: Future<()>,
    report: Box<dyn FnMut(Readability) + Send>,
) -> Result<(State, Journal), JournalError> {
    // A server without a usable replica must not win.
    log.recovered().await.map_err(JournalError::Open)?;
    let mut replay =
        Replay { reader: log.reader(), state: State::default(), next: 0, report, reported: None };
    replay.read_replica().await;
    select(elected, pin!(replay.follow(&clock))).await;
    let writer = log.writer();
    let end = loop {
        if let Some(end) = with_quorum(&log, &clock, writer.start()).await? {
            break end;
        }
    };
    replay.read_to(end).await?;
    Ok((replay.state, Journal { log, writer, clock, budget: COMPACTION_MIN }))
}

/// Gives up after [`QUORUM_TIMEOUT`], so that another server can lead. The only server waits for its stalled disk.
async fn with_quorum(
    log: &Log,
    clock: &Clock,
    mut operation: Future<Option<u64>>,
) -> Result<Option<u64>, JournalError> {
    loop {
        if let Some(outcome) = clock.timeout(QUORUM_TIMEOUT, &mut operation).await {
            return outcome.map_err(JournalError::Write);
        }
        match log.stall_within(QUORUM_TIMEOUT) {
            Some(stall) if stall.is_only_replica => warn!("the log is unavailable: {stall}; waiting"),
            Some(stall) => return Err(JournalError::Stalled(stall)),
            None => return Err(JournalError::NoQuorum),
        }
    }
}

struct Replay {
    reader: Reader,
    state: State,
    /// The first position that is not replayed.
    next: u64,
    report: Box<dyn FnMut(Readability) + Send>,
    reported: Option<Readability>,
}

impl Replay {
    async fn follow(&mut self, clock: &Clock) {
        while clock.sleep(CATCHUP_INTERVAL).await.is_ok() {
            if let Ok(end) = self.reader.catchup().await {
                let outcome = self.read_to(end).await;
                if outcome.is_err() {
                    self.judge(outcome);
                    continue;
                }
            }
            // A catch-up omits the last entry, which the replica has usually learned.
            self.read_replica().await;
        }
    }

    async fn read_replica(&mut self) {
        let outcome = match self.reader.ending().await {
            Ok(end) => self.read_to(end).await,
            Err(error) => Err(JournalError::Read(error)),
        };
        self.judge(outcome);
    }

    fn judge(&mut self, outcome: Result<(), JournalError>) {
        let readability = match outcome {
            Ok(()) => Readability::Readable,
            Err(error @ JournalError::Replay { .. }) => Readability::Unreadable(stout::error::chain(&error)),
            Err(error) => {
                // The replica has gaps, which says nothing about the entries.
                debug!(error = stout::error::chain(&error), "failed to follow the log; retrying");
                self.reported.clone().unwrap_or(Readability::Readable)
            }
        };
        if self.reported.as_ref() != Some(&readability) {
            self.reported = Some(readability.clone());
            (self.report)(readability);
        }
    }

    async fn read_to(&mut self, end: u64) -> Result<(), JournalError> {
        // A truncated log begins with a snapshot.
        let start = self.reader.beginning().await.map_err(JournalError::Read)?.max(self.next);
        if start > end {
            return Ok(());
        }
        for mesos_log::Entry { position, data } in
            self.reader.read(start, end).await.map_err(JournalError::Read)?
        {
            self.state.replay(&data).map_err(|source| JournalError::Replay { position, source })?;
            self.next = position + 1;
        }
        self.next = end + 1;
        Ok(())
    }
}

impl Journal {
    /// Appends the scheduler's latest entry, or a snapshot if the log has grown to several times its size. Returns
    /// the position of a snapshot.
    pub(crate) fn append(
        &mut self,
        entry: &Entry,
        scheduler: &Scheduler,
    ) -> impl std::future::Future<Output = Result<Option<u64>, JournalError>> + use<> {
        // On a full disk, a snapshot would use up reserved space and free none.
        let is_snapshot = self.budget == 0 && self.log.full_disk().is_none();
        let data = if is_snapshot { scheduler.snapshot().encode() } else { entry.encode() };
        self.budget = if is_snapshot {
            3 * data.len() + COMPACTION_MIN
        } else {
            self.budget.saturating_sub(data.len() + ENTRY_OVERHEAD)
        };
        let appended = self.writer.append(data);
        let (log, clock) = (self.log.clone(), self.clock.clone());
        async move {
            let position = with_quorum(&log, &clock, appended).await?.ok_or(JournalError::Deposed)?;
            Ok(is_snapshot.then_some(position))
        }
    }

    /// Drops the entries before a snapshot. The next append reports any failure.
    pub(crate) fn truncate(&self, snapshot: u64) {
        drop(self.writer.truncate(snapshot));
    }
}
