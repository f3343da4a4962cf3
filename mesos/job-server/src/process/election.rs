//! The server's part in the election: when it contends, takes over, and gives way.

use std::time::Duration;

use libprocess::{Context, Promise};
use mesos_api::v1::MasterInfo;
use mesos_coordination::{Candidacy, Detected};
use mesos_jobs::{Scheduler, State};
use tracing::{error, info, warn};

use super::{Role, ServerProcess};
use crate::journal::{self, Journal, Readability};
use crate::leader::Leader;

/// How long a leader may be cut off from the masters before a standby gets to try.
const DISCONNECTION_MAX: Duration = Duration::from_secs(60);

impl ServerProcess {
    /// Replays the log as a standby. The server contends once it has read what its replica has.
    pub(super) fn stand_by(&mut self, cx: &mut Context<Self>) {
        let (promise, elected) = Promise::pair();
        self.role = Role::Standby { elected: promise, is_candidate: false };
        let report = Box::new(cx.pid().defer(Self::log_read));
        let taken_over =
            journal::take_over(self.parts.log.clone(), cx.node().clock().clone(), elected, report);
        cx.spawn(taken_over, |server, cx, taken| match taken {
            Ok((state, journal)) => server.lead(cx, state, journal),
            Err(error) => server.fail(cx, stout::error::chain(&error)),
        });
    }

    pub(super) fn watch_election(&self, cx: &Context<Self>) {
        let term = self.term;
        let notify = cx.pid().defer(move |server: &mut Self, cx, detected| {
            if server.term == term {
                server.detected(cx, detected);
            }
        });
        self.parts.election.detector.watch(Box::new(notify));
    }

    fn log_read(&mut self, cx: &mut Context<Self>, readability: Readability) {
        let Role::Standby { is_candidate, .. } = &mut self.role else { return };
        let was_candidate = std::mem::replace(is_candidate, readability == Readability::Readable);
        self.is_log_unreadable = readability != Readability::Readable;
        match readability {
            Readability::Readable if was_candidate => {}
            Readability::Readable => self.contend(cx),
            Readability::Unreadable(cause) if self.parts.rejoin.is_none() => self.fail(cx, cause),
            Readability::Unreadable(cause) => {
                // Exiting would take the replica out of the leader's quorum.
                error!(cause, "this server cannot lead; it stays a replica of the log");
                if was_candidate {
                    self.leave_election(cx);
                }
            }
        }
    }

    fn contend(&self, cx: &Context<Self>) {
        let info =
            MasterInfo { id: self.candidate_id(), pid: Some(cx.upid().to_string()), ..MasterInfo::default() };
        let term = self.term;
        let notify = cx.pid().defer(move |server: &mut Self, cx, candidacy| {
            if server.term == term {
                server.candidacy(cx, candidacy);
            }
        });
        self.parts.election.contender.contend(info, Box::new(notify));
    }

    /// ZooKeeper can list a withdrawn candidacy for a while, which must not count as a new one.
    fn candidate_id(&self) -> String {
        match self.term {
            0 => self.parts.id.clone(),
            term => format!("{}-{term}", self.parts.id),
        }
    }

    /// Withdraws the candidacy, and keeps following the election.
    fn leave_election(&mut self, cx: &Context<Self>) {
        let Some(rejoin) = &mut self.parts.rejoin else { return };
        let previous = std::mem::replace(&mut self.parts.election, rejoin());
        previous.contender.withdraw().on_any(drop);
        self.term += 1;
        self.watch_election(cx);
    }

    fn candidacy(&mut self, cx: &mut Context<Self>, candidacy: Candidacy) {
        match (candidacy, &self.role) {
            (Candidacy::Entered, _) | (Candidacy::Lost(_), Role::Standby { .. }) => {}
            (Candidacy::Lost(cause), _) => self.fail(cx, format!("lost leadership: {cause}")),
            (Candidacy::Failed(cause), _) => self.fail(cx, format!("failed to join the election: {cause}")),
        }
    }

    fn detected(&mut self, cx: &mut Context<Self>, detected: Detected) {
        let winner = match detected {
            Ok(winner) => winner,
            Err(error) => return self.fail(cx, format!("failed to follow the election: {}", error.reason)),
        };
        // ZooKeeper lists an earlier run at this address until its session expires.
        self.other_leader =
            winner.as_ref().map(|it| it.pid.address()).filter(|it| *it != cx.node().address());
        let has_won =
            winner.and_then(|winner| winner.info).is_some_and(|info| info.id == self.candidate_id());
        match &self.role {
            Role::Standby { .. } if has_won => {
                if let Role::Standby { elected, .. } = std::mem::replace(&mut self.role, Role::TakingOver) {
                    elected.set(());
                }
            }
            Role::TakingOver | Role::Leader(_) if !has_won => self.fail(cx, "lost leadership".to_owned()),
            _ => {}
        }
    }

    fn lead(&mut self, cx: &mut Context<Self>, state: State, journal: Journal) {
        info!("elected as the leading job server");
        let mut scheduler = Scheduler::new(state, self.parts.framework.clone(), cx.now());
        if std::mem::take(&mut self.parts.has_own_agents) {
            scheduler.end_all_tasks("the cluster was restarted", cx.now());
        }
        self.role = Role::Leader(Box::new(Leader::new(scheduler, journal)));
        self.step(cx);
    }

    /// Lets a standby lead if this server cannot reach a master. The standby may be on the right side of a partition.
    pub(super) fn resign_if_cut_off(&mut self, cx: &mut Context<Self>) {
        let Role::Leader(leader) = &self.role else { return };
        let is_cut_off =
            leader.scheduler.disconnected_since().is_some_and(|since| since + DISCONNECTION_MAX <= cx.now());
        let is_idle = !leader.is_writing && leader.waiting.is_empty();
        if is_cut_off && is_idle && self.parts.rejoin.is_some() {
            warn!("no contact with a master for a minute; giving up the leadership");
            self.leave_election(cx);
            self.stand_by(cx);
        }
    }
}
