//! The jobs in the replicated log: a standby follows it, and the leader appends to it.

use std::pin::pin;
use std::time::Duration;

use futures::future::select;
use libprocess::{Clock, Future};
use mesos_jobs::{Entry, Scheduler, State};
use mesos_log::{Log, Reader, Writer};
use tracing::debug;

const CATCHUP_INTERVAL: Duration = Duration::from_secs(1);
/// The time without a quorum after which the leader gives way.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(20);
/// The cost of an entry besides its data, and the least cost for which a snapshot is written, in bytes.
const ENTRY_OVERHEAD: usize = 1 << 10;
const COMPACTION_MIN: usize = 64 << 10;

/// The leader's end of the log.
pub(crate) struct Journal {
    writer: Writer,
    clock: Clock,
    /// The bytes that may be appended before the next snapshot.
    budget: usize,
}

/// Replays the log until `elected` completes, then becomes its writer and reads the rest.
pub(crate) async fn take_over(
    log: Log,
    clock: Clock,
    elected: Future<()>,
) -> Result<(State, Journal), String> {
    let mut replay = Replay { reader: log.reader(), state: State::default(), next: 0 };
    select(elected, pin!(replay.follow(&clock))).await;
    let writer = log.writer();
    let end = loop {
        if let Some(end) = with_quorum(&clock, writer.start()).await? {
            break end;
        }
    };
    replay.read_to(end).await.map_err(|error| format!("failed to read the log: {error}"))?;
    Ok((replay.state, Journal { writer, clock, budget: COMPACTION_MIN }))
}

async fn with_quorum(clock: &Clock, operation: Future<Option<u64>>) -> Result<Option<u64>, String> {
    let outcome =
        clock.timeout(QUORUM_TIMEOUT, operation).await.ok_or("timed out waiting for a quorum of servers")?;
    outcome.map_err(|error| format!("failed to write the log: {error}"))
}

struct Replay {
    reader: Reader,
    state: State,
    next: u64,
}

impl Replay {
    async fn follow(&mut self, clock: &Clock) {
        while clock.sleep(CATCHUP_INTERVAL).await.is_ok() {
            if let Ok(end) = self.reader.catchup().await
                && let Err(error) = self.read_to(end).await
            {
                debug!(%error, "failed to follow the log; retrying");
            }
        }
    }

    async fn read_to(&mut self, end: u64) -> Result<(), libprocess::Failure> {
        // A truncated log begins with a snapshot.
        let start = self.reader.beginning().await?.max(self.next);
        if start <= end {
            for entry in self.reader.read(start, end).await? {
                self.state.replay(&entry.data)?;
            }
            self.next = end + 1;
        }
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
    ) -> impl std::future::Future<Output = Result<Option<u64>, String>> + use<> {
        let is_snapshot = self.budget == 0;
        let data = if is_snapshot { scheduler.snapshot().encode() } else { entry.encode() };
        self.budget = if is_snapshot {
            3 * data.len() + COMPACTION_MIN
        } else {
            self.budget.saturating_sub(data.len() + ENTRY_OVERHEAD)
        };
        let (appended, clock) = (self.writer.append(data), self.clock.clone());
        async move {
            let position =
                with_quorum(&clock, appended).await?.ok_or("another server has taken over the log")?;
            Ok(is_snapshot.then_some(position))
        }
    }

    /// Drops the entries before a snapshot. The next append reports any failure.
    pub(crate) fn truncate(&self, snapshot: u64) {
        drop(self.writer.truncate(snapshot));
    }
}
