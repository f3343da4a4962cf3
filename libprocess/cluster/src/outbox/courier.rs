//! The task that delivers the tells of one key, for as long as there are any.
//!
//! It has one batch in flight. Otherwise tells that must be sent again could be overtaken.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use libprocess::Time;
use libprocess::remote::AskError;
use tracing::warn;

use super::Fate;
use super::queues::{Rest, Tell};
use crate::Member;
use crate::envelope::batch::{self, BATCH, BatchId, INQUIRY, Progress, Report, Stop, TELLS_MAX};
use crate::envelope::{Header, TELL_TIMEOUT};
use crate::handle::{KeyId, Obstacle, Search, reply_of};
use crate::routes::{Route, Routes};
use crate::shared::Shared;

/// How long a tell that its owner cannot handle waits while the members stay the same.
const UPGRADE_PATIENCE: Duration = Duration::from_secs(15 * 60);

pub(super) struct Courier<'a> {
    shared: &'a Shared,
    id: &'a KeyId,
    search: Search<'a>,
    /// The limit on the tells of the next batch. It follows how many the owner has taken of the last.
    batch_size: usize,
    /// Present once an owner could not handle a tell.
    members: Option<SeenMembers>,
}

struct SeenMembers {
    list: Vec<Member>,
    since: Time,
}

/// What has become of a batch.
enum Outcome {
    Reported(Progress),
    NotRun(Obstacle),
    /// Any of its tells may have run.
    Unknown(AskError),
}

/// What becomes of a tell that its owner cannot handle.
enum Verdict {
    SendAgain,
    GiveUp,
}

impl<'a> Courier<'a> {
    pub(super) fn new(shared: &'a Shared, id: &'a KeyId) -> Self {
        Self { shared, id, search: Search::new(shared, id), batch_size: TELLS_MAX, members: None }
    }

    pub(super) async fn run(mut self) {
        while self.step().await == Rest::Tells {}
    }

    async fn step(&mut self) -> Rest {
        let owner = match self.search.owner() {
            Ok(owner) => owner,
            Err(obstacle @ Obstacle::HasLeft) => {
                return self.fail(&self.shared.outbox.batch(self.id, usize::MAX).0, &obstacle);
            }
            Err(obstacle) => return self.back_off(obstacle).await,
        };
        let (tells, urgency) = self.shared.outbox.batch(self.id, self.batch_size);
        let header = Header { lease: owner.lease, urgency, kind: &self.id.kind, key: &self.id.key };
        match self.send(&owner, &header, &tells).await {
            Outcome::Reported(progress) => self.advance(&owner, &tells, progress).await,
            Outcome::NotRun(obstacle) => {
                self.batch_size = 1;
                self.shared.metrics.resends.inc();
                self.back_off(obstacle).await
            }
            Outcome::Unknown(error) => {
                self.batch_size = 1;
                self.fail(&tells, &error)
            }
        }
    }

    async fn send(&mut self, owner: &Route, header: &Header<'_>, tells: &[Tell]) -> Outcome {
        let id = self.shared.outbox.next_batch_id();
        let batch = batch::encode(id, header, tells.iter().map(|tell| (tell.name, &*tell.payload)));
        let sent_at = self.shared.node.clock().now_counting_suspends();
        let reply = owner.router.with_timeout(TELL_TIMEOUT).run_to_completion().ask_raw(BATCH, batch);
        let reply = match reply_of(owner, reply).await {
            Ok(reply) => Ok(reply),
            Err(AskError::ConnectionLost) => Box::pin(self.inquire(owner, id)).await,
            Err(error) => return self.outcome_of(error, owner),
        };
        match reply.map(|reply| Report::decode(&reply)) {
            Ok(Some(Report::Ended(progress))) if progress.fits(tells.len()) => Outcome::Reported(progress),
            Ok(Some(Report::NotSeenFor(time))) => {
                let now = self.shared.node.clock().now_counting_suspends();
                let age = now.checked_duration_since(sent_at).unwrap_or(Duration::MAX);
                // The margin is for clocks that run at different rates.
                if age < time / 4 * 3 {
                    let cause = "the connection broke".to_owned();
                    return Outcome::NotRun(Obstacle::Unreachable { owner: owner.router.clone(), cause });
                }
                Outcome::Unknown(AskError::ConnectionLost)
            }
            Ok(_) => {
                Outcome::Unknown(AskError::InvalidReply("the report of a batch is malformed".to_owned()))
            }
            Err(error) => Outcome::Unknown(error),
        }
    }

    /// Interprets an error that concerns a batch as a whole.
    fn outcome_of(&self, error: AskError, owner: &Route) -> Outcome {
        let stop = match self.search.obstacle_in(&error, owner) {
            Some(obstacle) => return Outcome::NotRun(obstacle),
            None if error.handler_may_have_run() => return Outcome::Unknown(error),
            None if error == AskError::Overloaded => Stop::Overloaded,
            // A tell that is too large for a message is alone in its batch.
            None => Stop::Failed(error.to_string()),
        };
        Outcome::Reported(Progress { handled: 0, stop: Some(stop) })
    }

    /// Asks for the report of a batch whose connection has broken, until the batch can no longer be running.
    async fn inquire(&mut self, owner: &Route, id: BatchId) -> Result<Bytes, AskError> {
        let router = owner.router.with_timeout(self.shared.settings.lease_ttl);
        while !owner.is_lost.read(|is_lost| *is_lost) {
            let error = match reply_of(owner, router.ask_raw(INQUIRY, id.encode())).await {
                Ok(report) => return Ok(report),
                Err(AskError::NoSuchProcess) => break,
                Err(error) => error,
            };
            match self.search.owner() {
                Ok(current) if current.lease != owner.lease => break,
                Err(Obstacle::HasLeft) => break,
                _ => {}
            }
            let obstacle = Obstacle::Unreachable { owner: owner.router.clone(), cause: error.to_string() };
            self.back_off(obstacle).await;
        }
        Err(AskError::ConnectionLost)
    }

    async fn advance(&mut self, owner: &Route, tells: &[Tell], progress: Progress) -> Rest {
        let Progress { handled, stop } = progress;
        let size = if handled == tells.len() { 2 * self.batch_size } else { handled + 1 };
        self.batch_size = size.min(TELLS_MAX);
        let mut rest = Rest::Tells;
        if handled > 0 {
            self.search.note_progress();
            rest = self.shared.outbox.finish(self.id, handled, Fate::Handled);
        }
        let (Some(stop), Some(stopped)) = (stop, tells.get(handled..=handled)) else { return rest };
        let obstacle = match stop {
            Stop::NotServing => self.search.not_served_by(owner),
            Stop::Overloaded => Obstacle::Overloaded { owner: owner.router.clone() },
            Stop::Failed(cause) => return self.fail(stopped, &cause),
            Stop::CannotHandle(cause) => {
                return match Box::pin(self.wait_for_upgrade(owner, &stopped[0], &cause)).await {
                    Verdict::GiveUp => self.fail(stopped, &cause),
                    Verdict::SendAgain => {
                        self.shared.metrics.resends.inc();
                        Rest::Tells
                    }
                };
            }
        };
        self.shared.metrics.resends.inc();
        self.back_off(obstacle).await
    }

    /// Waits for another owner, which may have a newer program. This node's own program will not change.
    async fn wait_for_upgrade(&mut self, owner: &Route, tell: &Tell, cause: &str) -> Verdict {
        let node = &self.shared.node;
        let KeyId { kind, key } = self.id;
        let is_local = owner.router.resolve().await.is_ok_and(|pid| pid.address() == node.address());
        if is_local || self.patience_left(tell).is_zero() {
            return Verdict::GiveUp;
        }
        let obstacle =
            Obstacle::CannotHandle { owner: owner.router.clone(), name: tell.name, cause: cause.to_owned() };
        if self.shared.outbox.may_warn(node.now()) {
            warn!(kind = &**kind, key = &**key, %obstacle, "the requests to a key are held up");
        }
        self.shared.outbox.set_obstacle(self.id, obstacle);
        let is_same =
            |current: Arc<Route>| current.lease == owner.lease && current.revision == owner.revision;
        while self.search.owner().is_ok_and(is_same) {
            let left = self.patience_left(tell);
            if left.is_zero() {
                return Verdict::GiveUp;
            }
            self.search.wait_for_change(left).await;
        }
        Verdict::SendAgain
    }

    /// The time counts from when the tell was queued, so that many such tells do not wait one after another.
    fn patience_left(&mut self, tell: &Tell) -> Duration {
        let now = self.shared.node.now();
        let list = self.shared.routes.read(Routes::members);
        self.members.take_if(|seen| seen.list != list);
        let seen = self.members.get_or_insert(SeenMembers { list, since: now });
        (seen.since.max(tell.queued_at) + UPGRADE_PATIENCE).checked_duration_since(now).unwrap_or_default()
    }

    async fn back_off(&mut self, obstacle: Obstacle) -> Rest {
        self.shared.outbox.set_obstacle(self.id, obstacle.clone());
        self.search.back_off(&obstacle, Duration::MAX).await;
        Rest::Tells
    }

    /// Gives up the first tells of the queue.
    fn fail(&self, tells: &[Tell], error: &dyn Display) -> Rest {
        let KeyId { kind, key } = self.id;
        let count = tells.len();
        let first = tells.first().map(|tell| tell.name);
        warn!(kind = &**kind, key = &**key, first, count, %error, "tells to a key have failed");
        self.shared.metrics.tells_failed.add(count);
        self.shared.outbox.finish(self.id, count, Fate::Failed)
    }
}
