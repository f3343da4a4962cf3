//! Keeps the files of a group current, and notifies its main task.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::TaskId;
use mesos_os::Signal;
use mesos_task_options::lifecycle::Input;
use mesos_task_options::messages::{Edit, Report, Service};
use mesos_task_options::template::Inputs;
use mesos_task_options::{File, OnChange, SECRET_PREFIX};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};

use super::DefaultExecutor;
use crate::default::renderer::{Outcome, Renderer};
use crate::stderr::log_line;
use crate::supervisor::Supervised;
use crate::{Driver, tasks};

/// How long a group waits for endpoints with which its templates can be rendered.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The time between reports while a file is missing, and between attempts while one is outdated.
const REQUEST_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// How long a task without a health check gets to install its signal handlers.
const SIGNAL_DELAY: Duration = Duration::from_secs(2);
/// The time after which a signal is sent again if the agent has not taken it.
const RESEND_DELAY: Duration = Duration::from_secs(1);
/// The number of messages that wait for the renderer. The scheduler repeats those that are dropped.
const QUEUED_MESSAGES_MAX: usize = 256;

/// The address at which a container on the agent's bridge reaches its host.
const HOST_VARIABLE: &str = "MESOS_HOST_IP";

/// A message from the scheduler.
enum Message {
    Service(Service),
    Edit(Edit),
}

impl Message {
    fn decode(data: &[u8]) -> Option<Self> {
        Service::decode(data).map(Self::Service).or_else(|| Edit::decode(data).map(Self::Edit))
    }

    fn apply_to(self, renderer: &mut Renderer) {
        match self {
            Self::Service(service) => renderer.receive(service),
            Self::Edit(edit) => renderer.edit(edit),
        }
    }
}

pub(super) struct Files {
    messages: mpsc::Sender<Message>,
    phase: Phase,
    /// The hash of the files that ask for a restart.
    restart_hash: u64,
    error: Option<String>,
    /// The signals that wait until the main task can handle them.
    pending_signals: BTreeSet<i32>,
}

#[derive(Clone, Copy)]
enum Phase {
    /// Some file does not exist yet.
    Preparing { deadline: Instant },
    /// The init steps run.
    Prepared,
    /// The main task has started with the files that have this hash.
    InUse { restart_hash: u64, handles_signals: bool },
}

impl Files {
    pub(super) fn record_start(&mut self) {
        self.phase = Phase::InUse { restart_hash: self.restart_hash, handles_signals: false };
    }

    fn needs_restart(&self) -> bool {
        matches!(self.phase, Phase::InUse { restart_hash, .. } if restart_hash != self.restart_hash)
    }
}

fn secrets() -> BTreeMap<String, String> {
    let variables = std::env::vars_os().filter_map(|(name, value)| {
        Some((name.to_str()?.strip_prefix(SECRET_PREFIX)?.to_owned(), value.into_string().ok()?))
    });
    variables.collect()
}

/// Renders the files at once, and again after each message.
async fn keep_current(
    mut renderer: Renderer,
    mut messages: mpsc::Receiver<Message>,
    driver: Driver<DefaultExecutor>,
) {
    loop {
        let refresh = move || {
            let outcome = renderer.refresh();
            (renderer, outcome)
        };
        let Ok((returned, outcome)) = libprocess::run_blocking(refresh).await else { return };
        renderer = returned;
        let wait = match &outcome {
            Outcome { is_complete: false, .. } => REQUEST_INTERVAL,
            Outcome { error: Some(_), .. } => RETRY_INTERVAL,
            Outcome { .. } => Duration::MAX,
        };
        driver.tell(|executor, driver| executor.files_refreshed(driver, outcome));
        match timeout(wait, messages.recv()).await {
            Ok(Some(message)) => message.apply_to(&mut renderer),
            Ok(None) => return,
            Err(_) => {}
        }
        while let Ok(message) = messages.try_recv() {
            message.apply_to(&mut renderer);
        }
    }
}

impl DefaultExecutor {
    /// Starts to create a group's files and directories. Its first task is launched once they exist.
    pub(super) fn prepare_files(
        &self,
        driver: &Driver<Self>,
        main: &TaskId,
        files: Vec<File>,
        directories: usize,
    ) -> Files {
        let command = self.supervisor.tasks.get(main).and_then(|task| task.info.command.as_ref());
        let env = command.map(tasks::environment).unwrap_or_default();
        let inputs = Inputs { env, secrets: secrets(), services: BTreeMap::new() };
        let host = std::env::var(HOST_VARIABLE).ok();
        let renderer = Renderer::new(self.sandbox.clone(), files, directories, inputs, host);
        let (messages, received) = mpsc::channel(QUEUED_MESSAGES_MAX);
        driver.run(keep_current(renderer, received, driver.clone()), |_, _, ()| ());
        Files {
            messages,
            phase: Phase::Preparing { deadline: Instant::now() + START_TIMEOUT },
            restart_hash: 0,
            error: None,
            pending_signals: BTreeSet::new(),
        }
    }

    pub(super) fn receive_message(&self, data: &[u8]) {
        if let (Some(order), Some(message)) = (&self.order, Message::decode(data)) {
            let _ = order.files.messages.try_send(message);
        }
    }

    fn files_refreshed(&mut self, driver: &Driver<Self>, outcome: Outcome) {
        let Some(order) = self.order.as_mut().filter(|order| self.supervisor.tasks.contains_key(&order.main))
        else {
            return;
        };
        let main = order.main.clone();
        let files = &mut order.files;
        let Outcome {
            is_complete,
            has_dependencies,
            is_editable,
            has_edited,
            changes,
            restart_hash,
            hashes,
            error,
        } = outcome;
        if let Some(error) = error.as_ref().filter(|_| error != files.error) {
            log_line(error);
        }
        files.error.clone_from(&error);
        if has_edited
            && !files.needs_restart()
            && let Phase::InUse { restart_hash: in_use, .. } = &mut files.phase
        {
            // An edit has its own reaction.
            *in_use = restart_hash;
        }
        files.restart_hash = restart_hash;
        if (has_dependencies || is_editable) && self.supervisor.connected {
            driver.message(
                Report { hashes, needs_restart: files.needs_restart(), error: error.clone() }.encode(),
            );
        }
        match files.phase {
            Phase::Preparing { .. } if is_complete => {
                files.phase = Phase::Prepared;
                self.launch_next(driver);
            }
            Phase::Preparing { deadline } if has_dependencies && Instant::now() < deadline => {}
            Phase::Preparing { .. } => {
                let problem = error.unwrap_or_else(|| "The scheduler has not sent the endpoints".to_owned());
                self.step(driver, &main, Input::Abandon(problem));
            }
            Phase::Prepared => {}
            Phase::InUse { .. } => {
                for change in changes {
                    if let OnChange::Signal(number) = change {
                        files.pending_signals.insert(number);
                    }
                }
                self.send_pending_signals(driver);
            }
        }
    }

    /// A signal that arrives before its handler is installed would kill the task.
    pub(super) fn allow_signals_after_start(&self, driver: &Driver<Self>, task_id: &TaskId) {
        let is_main = self.order.as_ref().is_some_and(|order| order.main == *task_id);
        if is_main && self.supervisor.tasks.get(task_id).is_some_and(|task| task.info.health_check.is_none())
        {
            let task_id = task_id.clone();
            driver.after(SIGNAL_DELAY, move |executor, driver| executor.allow_signals(driver, &task_id));
        }
    }

    pub(super) fn allow_signals(&mut self, driver: &Driver<Self>, task_id: &TaskId) {
        if let Some(order) = self.order.as_mut().filter(|order| order.main == *task_id)
            && let Phase::InUse { handles_signals, .. } = &mut order.files.phase
        {
            *handles_signals = true;
            self.send_pending_signals(driver);
        }
    }

    fn send_pending_signals(&mut self, driver: &Driver<Self>) {
        let Some(order) = &mut self.order else { return };
        let is_running = self.supervisor.tasks.get(&order.main).is_some_and(|main| main.life.is_running());
        if is_running && matches!(order.files.phase, Phase::InUse { handles_signals: true, .. }) {
            let main = order.main.clone();
            for signal in std::mem::take(&mut order.files.pending_signals).into_iter().filter_map(Signal::new)
            {
                self.send_signal(driver, &main, signal, move |executor, driver, _| {
                    if let Some(order) = &mut executor.order {
                        order.files.pending_signals.insert(signal.number());
                    }
                    driver.after(RESEND_DELAY, Self::send_pending_signals);
                });
            }
        }
    }
}
