//! Follows a growing sandbox file across log rotations.
//!
//! The agent limits task output by rotating full files: `stdout` is renamed to `stdout.1`, replacing the
//! previous one. Two reads by name may therefore hit different files, and a reader that is slower than the
//! task can miss older files entirely. To handle this:
//!
//! * a [`Watch`] polls for rotations and immediately opens a download of each rotated file, which keeps it
//!   readable after it is unlinked;
//! * data read by name is accepted only after a later poll confirms that no rotation happened in between;
//! * any data that could not be read is reported, with its size;
//! * at the end, the agent's count of rotated bytes shows whether everything was read.

#[cfg(test)]
mod tests;
mod watch;

use std::time::Duration;

use libprocess::http::ClientResponse;
use mesos_containerizer_api::Log;
use tokio::sync::watch as signal;
use tokio::time::Instant;

use crate::api::{NotFound, Refused, RequestError};
use crate::sandbox::Sandbox;
use watch::{View, Watch};

/// Interval between reads while the file is not growing.
const READ_INTERVAL: Duration = Duration::from_millis(50);

/// Maximum number of bytes read before checking that the file has not been rotated.
const READ_BYTES_MAX: u64 = 4 << 20;

/// Number of recently read bytes that are read again from a rotated file to verify its identity.
const OVERLAP_BYTES_MAX: usize = 256;

/// The next item from a [`Follower`].
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Piece {
    Data(Vec<u8>),
    /// Data was lost at this point.
    Lost(Loss),
}

/// The amount of data lost, as far as it is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Loss {
    bytes: u64,
    /// Whether an unknown amount was lost in addition to `bytes`.
    more: bool,
}

impl Loss {
    fn and(self, other: Self) -> Self {
        Self { bytes: self.bytes.saturating_add(other.bytes), more: self.more || other.more }
    }

    /// Returns the warning to print in place of the missing data.
    pub(crate) fn warning(self, name: &str) -> String {
        let bytes = match self {
            Self { bytes: 0, .. } => "an unknown number of".to_owned(),
            Self { bytes, more: false } => bytes.to_string(),
            Self { bytes, more: true } => format!("at least {bytes}"),
        };
        format!(
            "warning: {bytes} bytes of {name} were lost here: the file was rotated before they could be \
             read"
        )
    }
}

/// Whether a [`Follower`] has returned all of a file.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Completeness {
    Complete,
    /// At least this many bytes are missing; 0 if the amount is unknown.
    Missing(u64),
    /// The file was removed, or its task never started.
    Absent,
    /// A whole file may have been rotated away between two polls, and the agent keeps no count.
    Unknown,
}

/// A reader that follows a file until it is signaled that writing has finished.
pub(crate) struct Follower {
    sandbox: Sandbox,
    name: String,
    renamed: String,
    watch: Watch,
    /// The generation being read (the number of rotations since the first file) and the offset within it.
    generation: u64,
    offset: u64,
    /// The most recently read bytes before `offset`.
    overlap: Vec<u8>,
    view: View,
    /// The download of a rotated file, while it is being read.
    copy: Option<Copy>,
    /// Set once nothing more will be written.
    over: signal::Receiver<bool>,
    /// The start of the current run of failed reads.
    failing: Option<Instant>,
    /// Whether failed reads are retried for as long as more may be written.
    is_persistent: bool,
    /// The number of bytes returned, and the sum of the reported losses.
    returned: u64,
    losses: Option<Loss>,
    /// A loss to report before the next data.
    lost: Option<Loss>,
    /// Data to return after the loss that was just reported.
    ready: Option<Vec<u8>>,
}

/// A loss of unknown size: files were rotated away between polls.
const UNKNOWN: Loss = Loss { bytes: 0, more: true };

struct Copy {
    response: ClientResponse,
    position: u64,
    size: u64,
}

impl Follower {
    /// Starts following the file `name` until `over` is set. With `from_beginning`, an existing rotated file
    /// is read first.
    pub(crate) async fn start(
        sandbox: Sandbox,
        name: &str,
        from_beginning: bool,
        over: signal::Receiver<bool>,
    ) -> anyhow::Result<Self> {
        let (watch, view) = Watch::start(sandbox.clone(), name, from_beginning).await?;
        Ok(Self {
            sandbox,
            name: name.to_owned(),
            renamed: format!("{name}.1"),
            watch,
            generation: 0,
            offset: 0,
            overlap: Vec::new(),
            view,
            copy: None,
            over,
            failing: None,
            is_persistent: false,
            returned: 0,
            losses: None,
            lost: None,
            ready: None,
        })
    }

    /// Makes the follower outlast any absence of the agent while more may be written, and the agent's timeout
    /// after that.
    pub(crate) fn persistent(self) -> Self {
        Self { is_persistent: true, ..self }
    }

    /// Returns whether everything was read, for a follower that has gone from the beginning to the end of a
    /// container's log.
    pub(crate) async fn completeness(&self) -> anyhow::Result<Completeness> {
        if self.sandbox.read(&self.name, self.offset).await.is_err_and(|error| error.is::<NotFound>()) {
            return Ok(Completeness::Absent);
        }
        let rotated = match self.sandbox.read(&Log::count_name(&self.name), 0).await {
            Ok((text, _)) => String::from_utf8_lossy(&text).parse::<u64>().ok(),
            Err(error) if error.is::<NotFound>() => None,
            Err(error) => return Err(error),
        };
        let returned_from_rotated = self.returned.saturating_sub(self.offset);
        let missing = rotated.map(|rotated| rotated.saturating_sub(returned_from_rotated));
        Ok(match (missing, self.losses) {
            (Some(bytes @ 1..), _) | (_, Some(Loss { bytes, .. })) => Completeness::Missing(bytes),
            (None, None) if self.view.has_unverified_rotation => Completeness::Unknown,
            (Some(0) | None, None) => Completeness::Complete,
        })
    }

    /// Continues reading at `offset`.
    pub(crate) fn seek(&mut self, offset: u64) {
        self.offset = offset;
        self.overlap.clear();
    }

    /// Returns the next piece, or `None` once writing has finished and everything has been read.
    ///
    /// # Errors
    ///
    /// Fails if reads keep failing for the agent's timeout, or on the first failure after writing has
    /// finished. A [persistent](Self::persistent) follower retries for longer.
    pub(crate) async fn next(&mut self) -> anyhow::Result<Option<Piece>> {
        if let Some(data) = self.ready.take() {
            return Ok(Some(Piece::Data(data)));
        }
        loop {
            // Check before reading, so that the read sees everything written before the end was signaled.
            let over = *self.over.borrow_and_update();
            let step = match self.step(over).await {
                Ok(step) => step,
                Err(error) => {
                    if !self.may_retry(&error, over) {
                        return Err(error);
                    }
                    self.pause().await;
                    continue;
                }
            };
            self.failing = None;
            match step {
                Step::Again => {}
                // Merge consecutive losses into one report.
                Step::Lost(loss) => {
                    for sum in [&mut self.lost, &mut self.losses] {
                        *sum = Some(sum.map_or(loss, |sum| sum.and(loss)));
                    }
                }
                Step::Data(data) => {
                    let Some(loss) = self.lost.take() else { return Ok(Some(Piece::Data(data))) };
                    self.ready = Some(data);
                    return Ok(Some(Piece::Lost(loss)));
                }
                Step::End => match self.lost.take() {
                    Some(loss) => return Ok(Some(Piece::Lost(loss))),
                    None if over => return Ok(None),
                    None => self.pause().await,
                },
            }
        }
    }

    fn may_retry(&mut self, error: &anyhow::Error, over: bool) -> bool {
        let since = *self.failing.get_or_insert_with(Instant::now);
        let has_time = since.elapsed() < self.sandbox.agent().response_timeout();
        if !self.is_persistent {
            return has_time && !over;
        }
        let is_denied =
            error.is::<Refused>() || matches!(error.downcast_ref(), Some(RequestError::Unauthorized(_)));
        has_time || !(over || is_denied)
    }

    async fn pause(&mut self) {
        // If the sender has been dropped, the end is never signaled.
        let signaled = async {
            if self.over.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        };
        let _ = tokio::time::timeout(READ_INTERVAL, signaled).await;
    }

    async fn step(&mut self, over: bool) -> anyhow::Result<Step> {
        if self.copy.is_some() {
            return self.step_copy().await;
        }
        match self.view.generation.saturating_sub(self.generation) {
            0 => self.step_named(over).await,
            // The file is still available under its rotated name, so the remainder can be read without
            // starting over.
            1 if self.offset > 0 => self.step_renamed().await,
            _ => self.open_copy().await,
        }
    }

    async fn step_named(&mut self, over: bool) -> anyhow::Result<Step> {
        let (data, size) = match self.sandbox.read_ahead(&self.name, self.offset, READ_BYTES_MAX).await {
            // The file was removed, or the task terminated before it started.
            Err(error) if error.is::<NotFound>() && over => (Vec::new(), 0),
            // The file does not exist yet or is being rotated.
            Err(error) if error.is::<NotFound>() => (Vec::new(), self.offset),
            read => read?,
        };
        let shrunk = size < self.offset;
        if data.is_empty() && !over && !shrunk {
            self.view = self.watch.latest();
            return Ok(if self.view.generation == self.generation { Step::End } else { Step::Again });
        }
        self.view = self.watch.poll().await?;
        if self.view.generation != self.generation {
            return Ok(Step::Again);
        }
        if shrunk {
            // There was no rotation, so the file was truncated or replaced.
            self.seek(0);
            return Ok(Step::Lost(UNKNOWN));
        }
        Ok(if data.is_empty() { Step::End } else { self.take(data) })
    }

    async fn step_renamed(&mut self) -> anyhow::Result<Step> {
        let begin = self.offset - self.overlap.len() as u64;
        let read = self.sandbox.read_ahead(&self.renamed, begin, READ_BYTES_MAX).await;
        self.view = self.watch.poll().await?;
        if self.view.generation != self.generation + 1 {
            return Ok(Step::Again);
        }
        match read {
            Ok((data, _)) => match data.strip_prefix(self.overlap.as_slice()) {
                Some([]) => Ok(self.advance()),
                Some(rest) => Ok(self.take(rest.to_vec())),
                None => Ok(self.other_file()),
            },
            // The rotated file was removed.
            Err(error) if error.is::<NotFound>() => self.open_copy().await,
            Err(error) => Err(error),
        }
    }

    /// Starts reading the download of a rotated file, or reports a loss if there is none.
    async fn open_copy(&mut self) -> anyhow::Result<Step> {
        let Some(rotated) = self.watch.take(self.generation).await? else { return Ok(self.lose(UNKNOWN)) };
        if rotated.missed {
            // This is a later file, none of which has been read.
            self.seek(0);
        }
        let rest = Loss { bytes: rotated.size.saturating_sub(self.offset), more: rotated.missed };
        let Some(response) = rotated.copy else { return Ok(self.lose(rest)) };
        self.copy = Some(Copy { response, position: 0, size: rotated.size });
        Ok(if rotated.missed { Step::Lost(UNKNOWN) } else { Step::Again })
    }

    async fn step_copy(&mut self) -> anyhow::Result<Step> {
        let Some(copy) = &mut self.copy else { return Ok(Step::Again) };
        let chunk = self.sandbox.agent().chunk(&mut copy.response).await;
        let Ok(Some(chunk)) = chunk else {
            let missing = copy.size.saturating_sub(copy.position.max(self.offset));
            if missing > 0 && self.offset > 0 && self.view.generation == self.generation + 1 {
                // The download broke, as it does when the agent restarts, but the file may still have its name.
                self.copy = None;
                return Ok(Step::Again);
            }
            return Ok(self.lose(Loss { bytes: missing, more: false }));
        };
        let begin = copy.position;
        copy.position += chunk.len() as u64;
        let known = self.offset - self.overlap.len() as u64;
        if copy.position <= known {
            return Ok(Step::Again);
        }
        // The rest of the chunk starts within the overlap, unless all of that has already been compared.
        let chunk = chunk.get(known.saturating_sub(begin) as usize..).unwrap_or_default();
        let seen = (begin.max(known) - known) as usize;
        let expected = self.overlap.get(seen..).unwrap_or_default();
        let length = expected.len().min(chunk.len());
        if chunk.get(..length) != expected.get(..length) {
            return Ok(self.other_file());
        }
        let rest = chunk.get(length..).unwrap_or_default();
        Ok(if rest.is_empty() { Step::Again } else { self.take(rest.to_vec()) })
    }

    /// Handles a rotated file that turns out to be newer than the one being read.
    fn other_file(&mut self) -> Step {
        if self.copy.take().is_some() {
            // A partially consumed download cannot be rewound.
            return self.lose(UNKNOWN);
        }
        self.seek(0);
        Step::Lost(UNKNOWN)
    }

    fn take(&mut self, data: Vec<u8>) -> Step {
        self.offset += data.len() as u64;
        self.returned += data.len() as u64;
        self.overlap
            .extend_from_slice(data.get(data.len().saturating_sub(OVERLAP_BYTES_MAX)..).unwrap_or(&data));
        self.overlap.drain(..self.overlap.len().saturating_sub(OVERLAP_BYTES_MAX));
        Step::Data(data)
    }

    fn lose(&mut self, loss: Loss) -> Step {
        self.advance();
        if loss == (Loss { bytes: 0, more: false }) { Step::Again } else { Step::Lost(loss) }
    }

    fn advance(&mut self) -> Step {
        self.copy = None;
        self.generation += 1;
        self.watch.read_through(self.generation);
        self.seek(0);
        Step::Again
    }
}

enum Step {
    Data(Vec<u8>),
    Lost(Loss),
    /// No data was produced; take another step immediately.
    Again,
    /// No more data is available for now.
    End,
}
