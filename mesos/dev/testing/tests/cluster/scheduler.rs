//! A v0 protocol scheduler. It launches tasks, occasionally kills one, reconciles their state and checks
//! every update that it receives.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Process, Upid};
use mesos_api::internal::{
    FrameworkErrorMessage, FrameworkRegisteredMessage, FrameworkReregisteredMessage, KillTaskMessage,
    LaunchTasksMessage, ReconcileTasksMessage, RegisterFrameworkMessage, ReregisterFrameworkMessage,
    ResourceOffersMessage, StatusUpdateAcknowledgementMessage, StatusUpdateMessage,
};
use mesos_api::v1::framework_info::{Capability, capability};
use mesos_api::v1::{
    AgentId, CommandInfo, Filters, FrameworkId, FrameworkInfo, TaskInfo, TaskState, TaskStatus,
};
use mesos_coordination::{Leader, MasterDetector};
use mesos_resources::Resources;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::election::Election;
use crate::executor::Plan;
use crate::ledger::{Entry, SharedLedger};

const REGISTRATION_INTERVAL: Duration = Duration::from_secs(2);
const RECONCILIATION_INTERVAL: Duration = Duration::from_secs(30);

/// The filter duration for resources that the scheduler may need later.
const REFUSE_SECONDS: f64 = 3.0;

/// Resources per task.
const TASK: &str = "cpus:1;mem:64";

/// Longer than any run.
const FOREVER_SECONDS: f64 = 604_800.0;

/// A scheduler's demand.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Demand {
    /// The scheduler's name and role.
    pub(crate) role: &'static str,
    /// Number of concurrent tasks.
    pub(crate) tasks: usize,
    /// The probability that a task runs until it is killed.
    pub(crate) services: f64,
    pub(crate) partition_aware: bool,
}

pub(crate) struct Scheduler {
    demand: Demand,
    election: Election,
    ledger: SharedLedger,
    rng: Xoshiro256PlusPlus,
    /// Resources per task.
    needed: Resources,
    /// The restart count, which keeps task IDs unique across restarts.
    restarts: u32,
    launched: u32,
    leader: Option<Leader>,
    registered: bool,
    /// Whether the scheduler has registered since its last restart.
    known: bool,
}

impl Scheduler {
    pub(crate) fn new(
        demand: Demand,
        election: Election,
        ledger: SharedLedger,
        seed: u64,
        restarts: u32,
    ) -> Self {
        let rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        Self {
            demand,
            election,
            ledger,
            rng,
            needed: Resources::parse(TASK, "*").expect("invalid resource string"),
            restarts,
            launched: 0,
            leader: None,
            registered: false,
            known: false,
        }
    }

    fn id(&self) -> Option<FrameworkId> {
        self.ledger.lock().frameworks.get(self.demand.role).cloned()
    }

    fn is_leader(&self, pid: &Upid) -> bool {
        self.leader.as_ref().is_some_and(|leader| leader.pid == *pid)
    }

    fn follow(&mut self, cx: &mut Context<Self>, leader: Option<Leader>) {
        self.leader = leader;
        self.registered = false;
        self.register(cx);
    }

    /// Sends a registration, which is retried until the master replies.
    fn register(&mut self, cx: &mut Context<Self>) {
        let Some(leader) = self.leader.as_ref().filter(|_| !self.registered) else { return };
        cx.link(&leader.pid);
        let mut capabilities = vec![capability::Type::MultiRole];
        capabilities.extend(self.demand.partition_aware.then_some(capability::Type::PartitionAware));
        let capabilities = capabilities.into_iter().map(|one| Capability { r#type: Some(one as i32) });
        let framework = FrameworkInfo {
            user: "nobody".to_owned(),
            name: self.demand.role.to_owned(),
            id: self.id(),
            roles: vec![self.demand.role.to_owned()],
            failover_timeout: Some(FOREVER_SECONDS),
            checkpoint: Some(true),
            capabilities: capabilities.collect(),
            ..FrameworkInfo::default()
        };
        if framework.id.is_some() {
            cx.send(&leader.pid, &ReregisterFrameworkMessage { framework, failover: !self.known });
        } else {
            cx.send(&leader.pid, &RegisterFrameworkMessage { framework });
        }
    }

    fn keep_registering(&mut self, cx: &mut Context<Self>) {
        self.register(cx);
        cx.delay(REGISTRATION_INTERVAL, Self::keep_registering);
    }

    fn registered(&mut self, cx: &mut Context<Self>, from: &Upid, id: FrameworkId) {
        if !self.is_leader(from) {
            return;
        }
        (self.registered, self.known) = (true, true);
        let before = self.ledger.lock().frameworks.insert(self.demand.role.to_owned(), id.clone());
        assert!(before.is_none_or(|before| before == id), "the framework ID of {} changed", self.demand.role);
        self.reconcile(cx);
    }

    fn offered(&mut self, cx: &mut Context<Self>, from: &Upid, message: ResourceOffersMessage) {
        if !self.is_leader(from) {
            return;
        }
        for offer in message.offers {
            let mut left = Resources::from_protos(offer.resources).expect("invalid offered resources");
            left.unallocate();
            let tasks = self.tasks_for(&offer.agent_id, &mut left);
            // Declined resources are offered again as soon as they grow.
            let of_use = left.contains(&self.needed) && !self.ledger.lock().closed;
            let refuse_seconds = if of_use { REFUSE_SECONDS } else { FOREVER_SECONDS };
            let reply = LaunchTasksMessage {
                framework_id: offer.framework_id,
                tasks,
                filters: Filters { refuse_seconds: Some(refuse_seconds) },
                offer_ids: vec![offer.id],
            };
            cx.send(from, &reply);
        }
    }

    /// Returns as many tasks as are needed and fit into `left`.
    fn tasks_for(&mut self, agent: &AgentId, left: &mut Resources) -> Vec<TaskInfo> {
        let needed = self.needed.clone();
        let ledger = Arc::clone(&self.ledger);
        let ledger = &mut *ledger.lock();
        let mut wanted = match ledger.closed || !left.contains(&needed) {
            true => 0,
            false => self.demand.tasks.saturating_sub(ledger.live(self.demand.role).count()),
        };
        let mut tasks = Vec::new();
        while wanted > 0 && left.contains(&needed) {
            *left -= &needed;
            wanted -= 1;
            self.launched += 1;
            let id = format!("{}-{}-{}", self.demand.role, self.restarts, self.launched);
            let seconds = (!self.rng.random_bool(self.demand.services)).then(|| self.rng.random_range(1..40));
            ledger.launch(&id, self.demand.role, agent.clone(), seconds.is_none());
            let plan = Plan { seconds, fails: self.rng.random_bool(0.1) };
            tasks.push(TaskInfo {
                name: id.clone(),
                task_id: id.into(),
                agent_id: agent.clone(),
                resources: needed.to_protos(),
                command: Some(CommandInfo { value: Some("model".to_owned()), ..CommandInfo::default() }),
                data: Some(plan.to_data()),
                ..TaskInfo::default()
            });
        }
        tasks
    }

    fn updated(&mut self, cx: &mut Context<Self>, from: &Upid, message: StatusUpdateMessage) {
        // A deposed master cannot forward the acknowledgement. The next leader will resend the update.
        if !self.is_leader(from) {
            return;
        }
        let StatusUpdateMessage { update, pid } = message;
        let by_agent = pid.is_some_and(|pid| pid.parse::<Upid>().is_ok_and(|pid| !pid.is_nobody()));
        self.ledger.lock().record_delivery(&update, by_agent);
        if let (true, Some(slave_id), Some(uuid)) = (by_agent, update.slave_id, update.uuid) {
            let (framework_id, task_id) = (update.framework_id, update.status.task_id);
            cx.send(from, &StatusUpdateAcknowledgementMessage { slave_id, framework_id, task_id, uuid });
        }
    }

    /// Requests the state of all tasks that may be live.
    fn reconcile(&mut self, cx: &mut Context<Self>) {
        let (Some(leader), Some(framework_id)) = (&self.leader, self.id()) else { return };
        let status = |(task, entry): (&String, &Entry)| TaskStatus {
            task_id: task.as_str().into(),
            state: entry.state as i32,
            agent_id: Some(entry.agent.clone()),
            ..TaskStatus::default()
        };
        let statuses: Vec<_> = self.ledger.lock().open(self.demand.role).map(status).collect();
        // An empty list would request implicit reconciliation.
        if !statuses.is_empty() {
            cx.send(&leader.pid, &ReconcileTasksMessage { framework_id, statuses, framework: None });
        }
    }

    fn keep_reconciling(&mut self, cx: &mut Context<Self>) {
        if self.registered {
            self.reconcile(cx);
            self.kill_one(cx);
        }
        cx.delay(RECONCILIATION_INTERVAL, Self::keep_reconciling);
    }

    fn kill_one(&mut self, cx: &mut Context<Self>) {
        let (Some(leader), Some(framework_id)) = (&self.leader, self.id()) else { return };
        let ledger = self.ledger.lock();
        let running =
            ledger.live(self.demand.role).filter(|(_, entry)| entry.state == TaskState::TaskRunning);
        let running: Vec<&String> = running.map(|(task, _)| task).collect();
        if running.is_empty() || ledger.closed {
            return;
        }
        let task_id = running[self.rng.random_range(0..running.len())].as_str().into();
        cx.send(&leader.pid, &KillTaskMessage { framework_id, task_id, kill_policy: None });
    }
}

impl Process for Scheduler {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|scheduler, cx, from, message: FrameworkRegisteredMessage| {
            scheduler.registered(cx, from, message.framework_id);
        });
        cx.install(|scheduler, cx, from, message: FrameworkReregisteredMessage| {
            scheduler.registered(cx, from, message.framework_id);
        });
        cx.install(|scheduler, cx, from, message| scheduler.offered(cx, from, message));
        cx.install(|scheduler, cx, from, message| scheduler.updated(cx, from, message));
        cx.install(|scheduler: &mut Self, cx, from, message: FrameworkErrorMessage| {
            let role = scheduler.demand.role;
            assert_eq!(message.message, "Framework disconnected", "{from} rejected {role}");
            // Only the master's side of the connection broke. A real driver would exit, and the framework
            // would start a new one.
            scheduler.exited(cx, from);
        });
        let scheduler = cx.pid();
        self.election.watch(Box::new(move |detected| {
            let leader = detected.expect("the election model never fails");
            scheduler.tell(move |scheduler, cx| scheduler.follow(cx, leader));
        }));
        cx.delay(REGISTRATION_INTERVAL, Self::keep_registering);
        cx.delay(RECONCILIATION_INTERVAL, Self::keep_reconciling);
    }

    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        if self.is_leader(pid) {
            self.registered = false;
            // Delay the retry, since the master may be down.
            cx.delay(REGISTRATION_INTERVAL / 2, Self::register);
        }
    }
}
