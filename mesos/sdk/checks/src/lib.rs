//! Periodic command, HTTP and TCP checks and health checks.
//!
//! [`Checks`] runs probes on each check's schedule and reports the results that require a status update: each
//! change in a check's result, and a health check's verdicts, including that the task must be killed. The
//! crate does not manage tasks itself, and delegates commands to a [`CommandRunner`].
//!
//! ```
//! use std::time::Duration;
//!
//! use futures::future::BoxFuture;
//! use mesos_api::v1::{CheckInfo, CommandInfo, check_info};
//! use mesos_checks::{Checked, Checks, CommandRunner, Outcome};
//!
//! /// A runner whose commands all succeed.
//! struct AlwaysSucceeds;
//!
//! impl CommandRunner for AlwaysSucceeds {
//!     fn run<'a>(&'a self, _: &'a CommandInfo, _: Option<Duration>) -> BoxFuture<'a, Outcome> {
//!         Box::pin(async { Outcome::Exited(0) })
//!     }
//! }
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! let check = CheckInfo {
//!     r#type: Some(check_info::Type::Command as i32),
//!     command: Some(check_info::Command { command: CommandInfo::default() }),
//!     delay_seconds: Some(0.0),
//!     ..CheckInfo::default()
//! };
//! let checks = Checks::new(Some(&check), None, AlwaysSucceeds);
//! let (sender, mut results) = tokio::sync::mpsc::unbounded_channel();
//! let watch = tokio::spawn(checks.watch(move |checked| drop(sender.send(checked))));
//! let Some(Checked::Check(status)) = results.recv().await else { panic!("expected a check result") };
//! assert_eq!(status.command.and_then(|command| command.exit_code), Some(0));
//! watch.abort();
//! # });
//! ```

#![forbid(unsafe_code)]

mod outcome;
mod probe;
mod schedule;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::future::{BoxFuture, join_all};
use mesos_api::v1::{CheckInfo, CheckStatusInfo, CommandInfo, HealthCheck};

pub use outcome::Health;
use outcome::{CheckState, HealthState};
use probe::Probe;
pub use probe::{HttpRequest, Outcome, with_timeout, within};
use schedule::Schedule;
use tokio::sync::watch;

/// The environment in which probes run.
pub trait CommandRunner: Send + Sync + 'static {
    /// Runs a command to completion. On timeout, kills its remaining processes and returns
    /// [`Outcome::TimedOut`].
    fn run<'a>(&'a self, command: &'a CommandInfo, timeout: Option<Duration>) -> BoxFuture<'a, Outcome>;

    /// Runs an HTTP or TCP probe in the network whose loopback address reaches the checked task. The default
    /// runs it in the current network. The probe enforces its own timeout.
    fn in_network(&self, probe: BoxFuture<'static, Outcome>) -> BoxFuture<'_, Outcome> {
        probe
    }
}

/// A result that requires a status update.
#[derive(Debug, Clone, PartialEq)]
pub enum Checked {
    /// A check's result has changed.
    Check(CheckStatusInfo),
    /// A health check's verdict.
    Health(Health),
}

/// The check and the health check of one task.
pub struct Checks {
    checks: Vec<Check>,
    runner: Arc<dyn CommandRunner>,
    stopped: Arc<AtomicBool>,
    paused: watch::Sender<bool>,
}

/// One check: its probe, its schedule and the state that evaluates its results.
#[derive(Clone)]
struct Check {
    probe: Probe,
    schedule: Schedule,
    state: State,
}

#[derive(Clone)]
enum State {
    Check(CheckState),
    Health(HealthState),
}

impl State {
    fn observe(&mut self, outcome: &Outcome, since_start: Duration) -> Option<Checked> {
        match self {
            Self::Check(state) => state.observe(outcome).map(Checked::Check),
            Self::Health(state) => state.observe(outcome, since_start).map(Checked::Health),
        }
    }
}

impl Checks {
    /// Creates the checks that a task specifies. A check that defines no probe is ignored.
    pub fn new(
        check: Option<&CheckInfo>,
        health_check: Option<&HealthCheck>,
        runner: impl CommandRunner,
    ) -> Self {
        let check = check.and_then(|info| {
            Some(Check {
                probe: Probe::of_check(info)?,
                schedule: Schedule::new(info.delay_seconds, info.interval_seconds, info.timeout_seconds),
                state: State::Check(CheckState::new(info)),
            })
        });
        let health_check = health_check.and_then(|info| {
            Some(Check {
                probe: Probe::of_health_check(info)?,
                schedule: Schedule::new(info.delay_seconds, info.interval_seconds, info.timeout_seconds),
                state: State::Health(HealthState::new(info)),
            })
        });
        let checks = check.into_iter().chain(health_check).collect();
        let paused = watch::Sender::new(false);
        Self { checks, runner: Arc::new(runner), stopped: Arc::default(), paused }
    }

    /// Changes the requests of the check and of the health check, where they are HTTP checks.
    #[must_use]
    pub fn with_requests(mut self, check: &HttpRequest, health_check: &HttpRequest) -> Self {
        for Check { probe, state, .. } in &mut self.checks {
            match state {
                State::Check(_) => probe.customize(check.clone()),
                State::Health(_) => probe.customize(health_check.clone()),
            }
        }
        self
    }

    /// Returns the check status for a task's first update, which has the check's type but no result.
    pub fn first_check_status(&self) -> Option<CheckStatusInfo> {
        self.checks.iter().find_map(|check| match &check.state {
            State::Check(state) => Some(state.empty()),
            State::Health(_) => None,
        })
    }

    /// Runs the checks until they are [stopped](Checks::stop), and invokes the callback with each result that
    /// requires a status update. Run only one such future.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future stops the checks. A running command is left to its runner.
    pub fn watch<T>(&self, notify: T) -> impl Future<Output = ()> + Send + use<T>
    where
        T: Fn(Checked) + Clone + Send + 'static,
    {
        let loops: Vec<_> = self
            .checks
            .iter()
            .map(|check| {
                let (runner, stopped) = (Arc::clone(&self.runner), Arc::clone(&self.stopped));
                run_check(check.clone(), runner, stopped, self.paused.subscribe(), notify.clone())
            })
            .collect();
        async move {
            join_all(loops).await;
        }
    }

    /// Suspends probing until the checks are [resumed](Checks::resume), and discards the results of probes in
    /// flight. Use this while results cannot be reported or something that the probes depend on is
    /// unavailable.
    pub fn pause(&self) {
        self.paused.send_replace(true);
    }

    /// Resumes the checks with an immediate probe.
    pub fn resume(&self) {
        self.paused.send_replace(false);
    }

    /// Stops the checks and discards the results of probes in flight.
    pub fn stop(&self) {
        self.stopped.store(true, Ordering::Relaxed);
    }
}

async fn run_check(
    mut check: Check,
    runner: Arc<dyn CommandRunner>,
    stopped: Arc<AtomicBool>,
    mut paused: watch::Receiver<bool>,
    notify: impl Fn(Checked),
) {
    let started = tokio::time::Instant::now();
    tokio::time::sleep(check.schedule.delay).await;
    // The wait fails if `Checks` was dropped while paused.
    while paused.wait_for(|paused| !paused).await.is_ok() && !stopped.load(Ordering::Relaxed) {
        let outcome = check.probe.run(&*runner, check.schedule.timeout).await;
        if stopped.load(Ordering::Relaxed) {
            return;
        }
        // A pause during the probe may have affected its result, even if the pause is already over. An error
        // means that `Checks` was dropped, which does not count as a pause.
        if paused.has_changed().unwrap_or(false) {
            continue;
        }
        if let Some(checked) = check.state.observe(&outcome, started.elapsed()) {
            notify(checked);
        }
        tokio::select! {
            () = tokio::time::sleep(check.schedule.interval) => {}
            Ok(()) = paused.changed() => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{check_info, check_status_info, health_check};

    use super::*;

    /// A runner that uses the command's text as the exit code.
    struct ExitCodeRunner;

    impl CommandRunner for ExitCodeRunner {
        fn run<'a>(&'a self, command: &'a CommandInfo, _: Option<Duration>) -> BoxFuture<'a, Outcome> {
            let number = command.value.as_deref().unwrap_or_default().parse();
            Box::pin(async { number.map_or(Outcome::TimedOut, Outcome::Exited) })
        }
    }

    #[tokio::test]
    async fn both_checks_report_until_stopped() {
        let command = |number: &str| CommandInfo { value: Some(number.into()), ..CommandInfo::default() };
        let check = CheckInfo {
            r#type: Some(check_info::Type::Command as i32),
            command: Some(check_info::Command { command: command("1") }),
            delay_seconds: Some(0.0),
            interval_seconds: Some(0.0),
            ..CheckInfo::default()
        };
        let health = HealthCheck {
            r#type: Some(health_check::Type::Command as i32),
            command: Some(command("0")),
            delay_seconds: Some(0.0),
            interval_seconds: Some(0.0),
            ..HealthCheck::default()
        };
        let checks = Checks::new(Some(&check), Some(&health), ExitCodeRunner);
        let (notify, mut reported) = tokio::sync::mpsc::unbounded_channel();
        let watch = tokio::spawn(checks.watch(move |checked| drop(notify.send(checked))));
        let two = [reported.recv().await.unwrap(), reported.recv().await.unwrap()];
        let mut status = checks.first_check_status().unwrap();
        status.command = Some(check_status_info::Command { exit_code: Some(1) });
        assert!(two.contains(&Checked::Check(status)), "{two:?}");
        let healthy = Health { healthy: true, kill: false, message: None };
        assert!(two.contains(&Checked::Health(healthy)), "{two:?}");
        checks.stop();
        watch.await.unwrap();
        assert_eq!(reported.recv().await, None, "an unchanged result is reported only once");
    }

    /// A runner that passes the test a sender for each command, and exits with the code that the test sends.
    struct Slow(tokio::sync::mpsc::UnboundedSender<tokio::sync::oneshot::Sender<i32>>);

    impl CommandRunner for Slow {
        fn run<'a>(&'a self, _: &'a CommandInfo, _: Option<Duration>) -> BoxFuture<'a, Outcome> {
            let (find, found) = tokio::sync::oneshot::channel();
            self.0.send(find).unwrap();
            Box::pin(async { Outcome::Exited(found.await.unwrap()) })
        }
    }

    #[tokio::test(start_paused = true)]
    async fn probes_run_after_delay_after_each_interval_and_on_resume() {
        let check = HealthCheck {
            command: Some(CommandInfo { value: Some("1".into()), ..CommandInfo::default() }),
            grace_period_seconds: Some(20.0),
            ..HealthCheck::default()
        };
        let checks = Checks::new(None, Some(&check), ExitCodeRunner);
        let (notify, mut reported) = tokio::sync::mpsc::unbounded_channel();
        let start = tokio::time::Instant::now();
        tokio::spawn(checks.watch(move |_| notify.send(start.elapsed().as_secs()).unwrap()));
        // The failure after 15 seconds is within the grace period.
        assert_eq!([reported.recv().await, reported.recv().await], [Some(25), Some(35)]);
        for (pause, next) in [(2, 37), (100, 137)] {
            checks.pause();
            tokio::time::sleep(Duration::from_secs(pause)).await;
            checks.resume();
            assert_eq!(reported.recv().await, Some(next));
        }
    }

    #[tokio::test]
    async fn result_of_probe_that_spans_a_pause_is_discarded() {
        let check = HealthCheck {
            command: Some(CommandInfo::default()),
            delay_seconds: Some(0.0),
            interval_seconds: Some(0.0),
            grace_period_seconds: Some(0.0),
            consecutive_failures: Some(1),
            ..HealthCheck::default()
        };
        let (begin, mut begun) = tokio::sync::mpsc::unbounded_channel();
        let checks = Checks::new(None, Some(&check), Slow(begin));
        let (notify, mut reported) = tokio::sync::mpsc::unbounded_channel();
        let watch = tokio::spawn(checks.watch(move |checked| drop(notify.send(checked))));
        let healthy = |healthy, kill| matches!(healthy, Some(Checked::Health(ref it)) if it.healthy != kill);
        begun.recv().await.unwrap().send(0).unwrap();
        assert!(healthy(reported.recv().await, false));
        // Pause and resume while a command runs, so that its result is discarded.
        let find = begun.recv().await.unwrap();
        checks.pause();
        checks.resume();
        find.send(1).unwrap();
        let find = begun.recv().await.unwrap();
        assert!(reported.try_recv().is_err());
        find.send(2).unwrap();
        assert!(healthy(reported.recv().await, true));
        drop(checks);
        begun.recv().await.unwrap().send(0).unwrap();
        assert!(healthy(reported.recv().await, false), "results are reported after the handle is dropped");
        watch.abort();
    }
}
