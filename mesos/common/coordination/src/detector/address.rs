//! Leader detection through any address of any master.
//!
//! A master sends its messages under the address that it advertises, which need not be the configured one.
//! The detector therefore asks the configured master for the leader's PID, and asks again when the connection
//! to that leader breaks.

use std::time::Duration;

use libprocess::{Context, Node, Pid, Process, TaskHandle, Upid};
use stout::{Backoff, Time};
use tracing::{info, warn};

use super::lookup::{Found, Lookup, LookupError};
use super::{DetectorError, Leader, LeaderCallback, MasterDetector};

const RETRY_DELAY_MIN: Duration = Duration::from_millis(100);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(2);

/// How often a standby is asked. A leader that is cut off is replaced before its connections break.
const STANDBY_INTERVAL: Duration = Duration::from_secs(3);

/// The longest delay before a master without a report is asked again. It may have been starting.
const UNIDENTIFIED_DELAY_MAX: Duration = Duration::from_secs(60);

/// A detector for the leader of the master at `host:port`.
#[derive(Debug)]
pub struct AddressDetector(Pid<DetectorProcess>);

impl AddressDetector {
    /// Creates a detector, which starts its lookups when it is first watched.
    ///
    /// # Errors
    ///
    /// Fails if `master` is malformed or does not resolve.
    pub async fn start(node: &Node, master: &str) -> Result<Self, DetectorError> {
        let lookup = Lookup::new(node, master);
        if let Err(error) = lookup.resolve().await {
            return Err(DetectorError { master: master.to_owned(), reason: describe(&error) });
        }
        Ok(Self(node.spawn(DetectorProcess {
            lookup,
            leader: None,
            linked_at: node.now(),
            watchers: Vec::new(),
            next: None,
            retry: Backoff::new(RETRY_DELAY_MIN, RETRY_DELAY_MAX),
            unidentified: Backoff::new(RETRY_DELAY_MIN, UNIDENTIFIED_DELAY_MAX),
            logged_problem: None,
        })))
    }
}

impl MasterDetector for AddressDetector {
    fn watch(&self, notify: LeaderCallback) {
        self.0.tell(|detector, cx| detector.add_watcher(cx, notify));
    }
}

impl Drop for AddressDetector {
    fn drop(&mut self) {
        self.0.terminate();
    }
}

struct DetectorProcess {
    lookup: Lookup,
    /// The last known leader. It is kept while lookups fail, because only the configured master may be down.
    leader: Option<Upid>,
    linked_at: Time,
    watchers: Vec<LeaderCallback>,
    /// The lookup that is scheduled or in flight.
    next: Option<TaskHandle>,
    retry: Backoff,
    unidentified: Backoff,
    logged_problem: Option<String>,
}

impl Process for DetectorProcess {
    const ID_PREFIX: &'static str = "master-detector";

    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        if self.leader.as_ref() != Some(pid) {
            return;
        }
        // A connection that fails at once continues the backoff.
        if cx.now() > self.linked_at + RETRY_DELAY_MAX {
            self.retry.reset();
        }
        self.unidentified.reset();
        self.retry(cx);
    }
}

impl DetectorProcess {
    fn add_watcher(&mut self, cx: &mut Context<Self>, mut notify: LeaderCallback) {
        if let Some(pid) = self.leader.clone() {
            notify(Ok(Some(Leader { pid, info: None })));
        }
        self.watchers.push(notify);
        if self.watchers.len() == 1 {
            self.look_up(cx);
        }
    }

    fn look_up(&mut self, cx: &mut Context<Self>) {
        self.next = Some(cx.spawn(self.lookup.clone().find(), Self::found));
    }

    fn look_up_after(&mut self, cx: &mut Context<Self>, delay: Duration) {
        if let Some(earlier) = self.next.replace(cx.spawn_timer(delay, Self::look_up)) {
            earlier.cancel();
        }
    }

    fn retry(&mut self, cx: &mut Context<Self>) {
        let delay = self.retry.advance();
        self.look_up_after(cx, delay);
    }

    fn found(&mut self, cx: &mut Context<Self>, found: Result<Found, LookupError>) {
        let found = match found {
            Ok(found) => found,
            Err(error) => {
                self.log_problem(describe(&error));
                return self.retry(cx);
            }
        };
        self.logged_problem = None;
        match found {
            Found::Leader { pid, via } => {
                if let Some(via) = via {
                    info!(master = %pid, %via, "the master's advertised address does not work from here; using the configured one");
                }
                cx.node().set_route(pid.address(), via);
                self.follow(cx, pid);
            }
            Found::Standby { leader } => {
                self.follow(cx, leader);
                self.look_up_after(cx, STANDBY_INTERVAL);
            }
            Found::Unidentified(address) => {
                let pid = self.leader.clone().unwrap_or_else(|| Upid::new("master", address));
                self.follow(cx, pid);
                let delay = self.unidentified.advance();
                self.look_up_after(cx, delay);
            }
        }
    }

    /// Watches the connection to the leader, and reports the leader if it is new.
    fn follow(&mut self, cx: &mut Context<Self>, pid: Upid) {
        cx.link(&pid);
        self.linked_at = cx.now();
        if self.leader.replace(pid.clone()).is_some_and(|previous| previous == pid) {
            return;
        }
        for notify in &mut self.watchers {
            notify(Ok(Some(Leader { pid: pid.clone(), info: None })));
        }
    }

    fn log_problem(&mut self, problem: String) {
        if self.logged_problem.as_ref() != Some(&problem) {
            let master = &self.lookup.master;
            warn!(
                master,
                problem, "cannot find the leading master; check the address, and that a master runs there"
            );
            self.logged_problem = Some(problem);
        }
    }
}

fn describe(error: &LookupError) -> String {
    match error {
        LookupError::Resolve(_) | LookupError::Connect { .. } => {
            format!("{error}: {}", stout::error::root_cause(error))
        }
        LookupError::NoAddress | LookupError::NoLeader(_) => error.to_string(),
    }
}
