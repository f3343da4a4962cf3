//! Performs the effects of each task's [`Lifecycle`], for both bundled executors.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::executor::event;
use mesos_api::v1::framework_info::capability;
use mesos_api::v1::{ExecutorId, KillPolicy, TaskId, TaskInfo, TaskState, TaskStatus};
use mesos_checks::{Checked, Checks, Health};
use mesos_task_options::lifecycle::{self, Effect, Input, Lifecycle, Signal};
use stout::Time;
use tokio::time::Instant;

use crate::stderr::log_line;
use crate::{Driver, Executor, Options};

/// How long a connected executor waits for acknowledgements after its tasks have terminated.
const ACKNOWLEDGEMENT_WAIT_MAX: Duration = Duration::from_secs(60);

/// The same during shutdown, when no acknowledgement may ever arrive.
const LAST_ACKNOWLEDGEMENT_WAIT_MAX: Duration = Duration::from_secs(1);

/// The tasks of an executor. `P` is what the executor knows about a task's process.
pub(crate) struct Supervisor<P> {
    pub(crate) executor_id: ExecutorId,
    /// The tasks that have not ended. They are boxed, because a node of the map has room for many.
    pub(crate) tasks: BTreeMap<TaskId, Box<Task<P>>>,
    pub(crate) connected: bool,
    pub(crate) shutting_down: bool,
    pub(crate) acknowledgement_wait_max: Duration,
    wants_killing: bool,
    /// The UUIDs of the terminal updates that the agent has not acknowledged.
    unacknowledged: BTreeSet<Vec<u8>>,
    /// The origin of the tasks' time, which does not follow the system clock.
    epoch: Instant,
}

pub(crate) struct Task<P> {
    pub(crate) info: TaskInfo,
    pub(crate) life: Lifecycle,
    pub(crate) process: P,
    checks: Option<Checks>,
}

impl<P> Supervisor<P> {
    pub(crate) fn new(options: &Options) -> Self {
        Self {
            executor_id: options.executor_id.clone(),
            tasks: BTreeMap::new(),
            connected: false,
            shutting_down: false,
            acknowledgement_wait_max: ACKNOWLEDGEMENT_WAIT_MAX,
            wants_killing: false,
            unacknowledged: BTreeSet::new(),
            epoch: Instant::now(),
        }
    }

    pub(crate) fn new_task(
        &self,
        info: TaskInfo,
        default_grace_period: Duration,
        process: P,
    ) -> Box<Task<P>> {
        let life = Lifecycle::new(&info, &self.executor_id, self.wants_killing, default_grace_period);
        Box::new(Task { info, life, process, checks: None })
    }

    /// Adds a task and reports it as starting.
    pub(crate) fn admit<E: Executor>(&mut self, driver: &Driver<E>, task: Box<Task<P>>) {
        driver.update(task.life.status(TaskState::TaskStarting));
        self.tasks.insert(task.info.task_id.clone(), task);
    }

    /// Sends a terminal update, for whose acknowledgement the executor waits before it exits.
    pub(crate) fn send_terminal<E: Executor>(&mut self, driver: &Driver<E>, status: TaskStatus) {
        self.unacknowledged.insert(driver.update(status));
    }

    pub(crate) fn subscribed(&mut self, subscribed: &event::Subscribed) {
        let mut capabilities = subscribed.framework_info.capabilities.iter();
        self.wants_killing = capabilities.any(|it| it.r#type() == capability::Type::TaskKillingState);
        self.connected = true;
        self.checks().for_each(Checks::resume);
    }

    /// Checks pause, because they may depend on the agent, and their updates would pile up.
    pub(crate) fn disconnected(&mut self) {
        self.connected = false;
        self.checks().for_each(Checks::pause);
    }

    fn checks(&self) -> impl Iterator<Item = &Checks> {
        self.tasks.values().filter_map(|task| task.checks.as_ref())
    }
}

/// An executor with a [`Supervisor`]. It starts and signals processes, and leaves all decisions to their tasks.
pub(crate) trait Supervised: Executor {
    type Process;

    fn supervisor(&mut self) -> &mut Supervisor<Self::Process>;

    /// Signals a task's process, or cancels its start.
    fn signal(&mut self, driver: &Driver<Self>, task_id: &TaskId, signal: Signal);

    /// Sends the terminal status of a task that has been removed, at once or later.
    fn ended(&mut self, driver: &Driver<Self>, task: &Task<Self::Process>, status: TaskStatus);

    /// Starts a task's process again. Only an executor that enables restarts needs this.
    fn restart(&mut self, _driver: &Driver<Self>, _task_id: &TaskId) {}

    /// Called when a task's health check has passed.
    fn became_healthy(&mut self, _driver: &Driver<Self>, _task_id: &TaskId) {}

    /// Applies an input to a task, unless that has ended.
    fn step(&mut self, driver: &Driver<Self>, task_id: &TaskId, input: Input) {
        let supervisor = self.supervisor();
        let now = Time::EPOCH + supervisor.epoch.elapsed();
        let Some(task) = supervisor.tasks.get_mut(task_id) else { return };
        for effect in task.life.apply(input, now) {
            let supervisor = self.supervisor();
            let Some(task) = supervisor.tasks.get_mut(task_id) else { return };
            match effect {
                Effect::Update(status) => _ = driver.update(status),
                Effect::StartChecks => {
                    if let Some(checks) = &task.checks {
                        watch(driver, task_id, checks, supervisor.connected);
                    }
                }
                Effect::StopChecks => task.checks.take().iter().for_each(Checks::stop),
                Effect::Signal(signal) => self.signal(driver, task_id, signal),
                Effect::Restart => self.restart(driver, task_id),
                Effect::WakeAt(time) => {
                    let id = task_id.clone();
                    let wait = time.checked_duration_since(now).unwrap_or_default();
                    driver.after(wait, move |executor, driver| executor.step(driver, &id, Input::Wake));
                }
                Effect::Log(line) => log_line(&line),
                Effect::End(status) => {
                    if let Some(task) = supervisor.tasks.remove(task_id) {
                        self.ended(driver, &task, status);
                    }
                    self.stop_if_done(driver);
                }
            }
        }
    }

    /// Records that a task's process runs. `data` is for its first `TASK_RUNNING` update.
    fn started(&mut self, driver: &Driver<Self>, task_id: &TaskId, checks: Checks, data: Option<Vec<u8>>) {
        let Some(task) = self.supervisor().tasks.get_mut(task_id) else { return };
        let check_status = task.checks.insert(checks).first_check_status();
        self.step(driver, task_id, Input::Started { data, check_status });
    }

    fn kill_requested(&mut self, driver: &Driver<Self>, task_id: &TaskId, policy: Option<&KillPolicy>) {
        let supervisor = self.supervisor();
        // A kill can cross the last task's terminal update.
        if !supervisor.tasks.is_empty() && !supervisor.tasks.contains_key(task_id) {
            log_line(&format!("Ignoring kill request for unknown task {task_id}"));
        }
        self.step(driver, task_id, Input::Kill(lifecycle::grace_period(policy)));
    }

    fn update_acknowledged(&mut self, driver: &Driver<Self>, uuid: &[u8]) {
        let unacknowledged = &mut self.supervisor().unacknowledged;
        if unacknowledged.remove(uuid) && unacknowledged.is_empty() {
            self.stop_if_done(driver);
        }
    }

    /// Kills all tasks, with this grace period or else their own, and then stops.
    fn shut_down(&mut self, driver: &Driver<Self>, grace_period: Option<Duration>) {
        let supervisor = self.supervisor();
        supervisor.shutting_down = true;
        for task_id in supervisor.tasks.keys().cloned().collect::<Vec<_>>() {
            self.step(driver, &task_id, Input::Kill(grace_period));
        }
        self.stop_if_done(driver);
    }

    /// Stops once no task is left and the terminal updates are acknowledged, or that has taken too long.
    fn stop_if_done(&mut self, driver: &Driver<Self>) {
        let supervisor = self.supervisor();
        if !supervisor.tasks.is_empty() {
            return;
        }
        if supervisor.unacknowledged.is_empty() {
            return driver.stop();
        }
        let wait_max = match supervisor.shutting_down {
            true => LAST_ACKNOWLEDGEMENT_WAIT_MAX,
            false => supervisor.acknowledgement_wait_max,
        };
        driver.after(wait_max, |executor, driver| {
            let supervisor = executor.supervisor();
            // While disconnected, the updates are undelivered, so keep waiting until the recovery timeout.
            if supervisor.tasks.is_empty() && (supervisor.connected || supervisor.shutting_down) {
                driver.stop();
            } else {
                executor.stop_if_done(driver);
            }
        });
    }
}

fn watch<E: Supervised>(driver: &Driver<E>, task_id: &TaskId, checks: &Checks, is_connected: bool) {
    if !is_connected {
        checks.pause();
    }
    let (reporter, task_id) = (driver.clone(), task_id.clone());
    let report = move |checked| {
        let input = match checked {
            Checked::Check(status) => Input::Checked(status),
            Checked::Health(Health { healthy: true, .. }) => Input::Healthy,
            Checked::Health(Health { kill, message, .. }) => Input::Unhealthy { message, is_fatal: kill },
        };
        let task_id = task_id.clone();
        reporter.tell(move |executor, driver| {
            let is_healthy = input == Input::Healthy;
            executor.step(driver, &task_id, input);
            if is_healthy {
                executor.became_healthy(driver, &task_id);
            }
        });
    };
    driver.run(checks.watch(report), |_, _, ()| ());
}
