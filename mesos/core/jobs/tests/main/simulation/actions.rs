//! What operators and faults do to the cluster.

use mesos_api::v1::TaskState;
use mesos_api::v1::task_status::Reason;
use mesos_job_api::Change;
use rand::RngExt;
use rand::seq::IndexedRandom;

use super::{AGENTS, JOBS, Simulation};
use crate::harness::{Condition, named_spec};

/// The ways in which a file can be wrong.
const MISTAKES: [&str; 7] = [
    "command = 'fail'",
    "command = 'hang'",
    "command = 'crash'",
    "command = 'unpullable'",
    "command = 'serve'; placement.attributes.zone = 'typo'",
    "command = 'serve'; resources.cpus = 0.5",
    "command = 'serve'; resources.cpus = 0.3",
];

/// The actions, each equally likely.
const ACTIONS: [fn(&mut Simulation); 22] = [
    Simulation::update,
    Simulation::update,
    Simulation::make_mistake,
    Simulation::make_mistake,
    Simulation::rename_volume,
    Simulation::scale,
    Simulation::purge,
    Simulation::release,
    Simulation::drain,
    Simulation::partition_agent,
    Simulation::partition_all_agents,
    Simulation::fill_disk,
    Simulation::kill_task,
    Simulation::fail_server,
    Simulation::fail_master,
    Simulation::lose_registry,
    Simulation::lose_log,
    Simulation::save_or_restore,
    Simulation::save_or_restore,
    Simulation::return_agent,
    Simulation::repair,
    Simulation::repair,
];

/// The actions under a master that refuses the inventory, without which a lost log cannot be recovered.
const ACTIONS_WITHOUT_INVENTORY: [fn(&mut Simulation); 14] = [
    Simulation::update,
    Simulation::make_mistake,
    Simulation::scale,
    Simulation::purge,
    Simulation::replace_host,
    Simulation::replace_host,
    Simulation::drain,
    Simulation::partition_agent,
    Simulation::partition_all_agents,
    Simulation::kill_task,
    Simulation::fail_server,
    Simulation::fail_master,
    Simulation::return_agent,
    Simulation::repair,
];

impl Simulation {
    pub(super) fn act(&mut self) {
        let actions: &[_] =
            if self.harness.cluster.lacks_inventory { &ACTIONS_WITHOUT_INVENTORY } else { &ACTIONS };
        let action = *actions.choose(&mut self.random).unwrap();
        action(self);
        let pause = if self.random.random_bool(0.15) { 100..400 } else { 1..30 };
        let seconds = self.random.random_range(pause);
        self.run(seconds);
    }

    pub(super) fn note(&mut self, text: &str) {
        self.history.push(format!("{:>5}: {text}", self.harness.now().as_secs()));
        self.rules.disturb();
        if let Some(updates) = &mut self.updates {
            updates.disturb(&self.harness, None);
        }
    }

    pub(super) fn agent(&mut self) -> &'static str {
        AGENTS.choose(&mut self.random).unwrap()
    }

    fn service(&mut self) -> &'static str {
        JOBS[..3].choose(&mut self.random).unwrap().0
    }

    fn set(&mut self, agent: &str, condition: Condition) {
        self.note(&format!("agent {agent} is {condition:?}"));
        self.harness.set(agent, condition);
    }

    /// Returns whether the change was accepted.
    fn change(&mut self, job: &str, change: Change, text: &str) -> bool {
        let outcome = self.harness.try_change(job, change);
        self.note(&format!("{job}: {text}: {outcome:?}"));
        self.run(1);
        outcome.is_ok()
    }

    fn apply(&mut self, job: &str, lines: &str, path: &str) {
        let (_, fixed) = JOBS.iter().find(|(name, _)| *name == job).unwrap();
        let own = match job {
            "web" => "count = 3".to_owned(),
            "db" => format!("count = 2; volumes = [{{ path = '{path}', size = 10 }}]"),
            _ => "count = 1".to_owned(),
        };
        self.change(
            job,
            Change::apply(named_spec(job, &format!("{fixed}; {own}; {lines}"))),
            &format!("{lines}; {own}"),
        );
    }

    pub(super) fn apply_good_files(&mut self) {
        for (job, _) in JOBS {
            self.apply(job, if job == "tick" { "command = 'work'" } else { "command = 'serve'" }, "data");
        }
    }

    fn update(&mut self) {
        let (job, _) = *JOBS.choose(&mut self.random).unwrap();
        let command =
            if job == "tick" { *["work", "fail"].choose(&mut self.random).unwrap() } else { "serve" };
        let delay = if self.random.random_bool(0.3) { "; restart.unreachable_delay = '2m'" } else { "" };
        self.apply(
            job,
            &format!("command = '{command}'; env.CHANGE = '{}'{delay}", self.history.len()),
            "data",
        );
    }

    fn make_mistake(&mut self) {
        let job = self.service();
        let mistake = *MISTAKES.choose(&mut self.random).unwrap();
        self.apply(job, mistake, "data");
    }

    fn rename_volume(&mut self) {
        self.apply("db", "command = 'serve'", "typo");
    }

    fn scale(&mut self) {
        let count = self.random.random_range(1..6);
        self.change("web", Change::Scale { count }, &format!("scale to {count}"));
    }

    fn purge(&mut self) {
        let job = self.service();
        if self.harness.scheduler.status(job, &|_| true, self.harness.now()).is_ok() {
            self.rules.allow_stop_of_job(&self.harness, job);
        }
        self.change(job, Change::Stop { purge: true }, "purge");
    }

    /// Releases an instance whose agent is unreachable.
    pub(super) fn release(&mut self) {
        let instance = self.random.random_range(0..2);
        let is_cut_off = self
            .rules
            .home_of(instance)
            .is_some_and(|agent| self.harness.cluster.condition(agent) == Condition::Unreachable);
        if is_cut_off && self.harness.try_change("db", Change::Release { instance }).is_ok() {
            self.note(&format!("release db {instance}"));
            self.rules.allow_new_data(&self.harness, instance);
            // A backup from before would bring back the released volume until the instance has a new one.
            self.run(20);
            if self.rules.home_of(instance).is_none() {
                self.backup = None;
            }
        }
    }

    /// Releases an instance. Its agent may return at once, and a rejected launch there may go unreported.
    fn replace_host(&mut self) {
        // An instance needs an agent on which it has released no volume.
        if self.rules.released_volumes() == 2 {
            return;
        }
        let instance = self.random.random_range(0..2);
        let Some(agent) = self.rules.home_of(instance).map(str::to_owned) else { return };
        self.set(&agent, Condition::Unreachable);
        self.run(2);
        if self.harness.try_change("db", Change::Release { instance }).is_err() {
            return;
        }
        self.note(&format!("release db {instance}"));
        self.rules.allow_new_data(&self.harness, instance);
        self.harness.cluster.loses_rejections = self.random.random_bool(0.5);
        if self.random.random_bool(0.5) {
            self.set(&agent, Condition::Normal);
        }
    }

    /// Answers the question of each instance that has several volumes.
    pub(super) fn select_volumes(&mut self) {
        let Ok(status) = self.harness.scheduler.status("db", &|_| true, self.harness.now()) else { return };
        for row in
            status.instances.iter().filter(|it| it.problem.as_ref().is_some_and(|it| it.contains("job pin")))
        {
            let change = match self.rules.home_of(row.index) {
                Some(agent) => Change::Pin { instance: row.index, agent: agent.to_owned() },
                None => Change::Release { instance: row.index },
            };
            self.change("db", change, "select a volume");
        }
    }

    /// Does what `mesos maintenance drain --migrate` does.
    pub(super) fn drain(&mut self) {
        let agent = self.agent();
        if !self.harness.cluster.condition(agent).is_registered() {
            return;
        }
        self.set(agent, Condition::Deactivated);
        for job in ["web", "front"] {
            self.change(job, Change::Migrate { agents: vec![agent.to_owned()] }, "migrate");
        }
        self.run(30);
        self.note("drain");
        for task in self.harness.cluster.tasks_on(agent) {
            self.harness.cluster.end_task(&task, TaskState::TaskKilled, Some(Reason::AgentDraining));
        }
    }

    pub(super) fn partition_agent(&mut self) {
        let agent = self.agent();
        self.set(agent, Condition::Unreachable);
    }

    fn partition_all_agents(&mut self) {
        for agent in AGENTS {
            self.set(agent, Condition::Unreachable);
        }
        let seconds = self.random.random_range(10..500);
        self.run(seconds);
        self.return_agents();
    }

    fn return_agents(&mut self) {
        for agent in AGENTS {
            self.set(agent, Condition::Normal);
            let seconds = self.random.random_range(0..4);
            self.run(seconds);
        }
    }

    pub(super) fn fill_disk(&mut self) {
        let agent = self.agent();
        self.set(agent, Condition::DiskFull);
    }

    pub(super) fn kill_task(&mut self) {
        if let Some(task) = self.harness.tasks().choose(&mut self.random).cloned() {
            self.note(&format!("{task} fails"));
            self.harness.end_task(&task, TaskState::TaskFailed);
        }
    }

    pub(super) fn fail_server(&mut self) {
        self.note("the job server fails over");
        let downtime = self.random.random_range(0..30);
        self.harness.fail_over(downtime);
        self.rules.restart_clock(&self.harness);
    }

    /// Replaces the master after an outage. An agent may die with it.
    pub(super) fn fail_master(&mut self) {
        self.note("the master fails");
        self.harness.cluster.is_down = true;
        self.harness.cluster.fail_over();
        if self.random.random_bool(0.5) {
            let agent = self.agent();
            self.harness.cluster.destroy_tasks(agent);
            self.set(agent, Condition::Absent);
        }
        let seconds = self.random.random_range(1..40);
        self.run(seconds);
        self.note("a master is elected");
        self.harness.cluster.is_down = false;
    }

    fn lose_registry(&mut self) {
        self.note("the registry is lost");
        self.rules.forget_absent_agents();
        self.harness.cluster.fail_over();
        for agent in AGENTS {
            self.set(agent, Condition::Unknown);
        }
        self.run(3);
        self.return_agents();
    }

    fn lose_log(&mut self) {
        if !self.rules.have_all_instances_data() {
            return;
        }
        // A master that knows no task of the framework cannot show that a log has existed.
        self.repair();
        self.delay_agents(&AGENTS[1..]);
        self.note("the job log is lost");
        self.rules.forget_run_numbers();
        self.backup = None;
        self.harness.log.clear();
        self.fail_server();
        self.rules.await_absent_agents(&self.harness);
        let seconds = self.random.random_range(0..5);
        self.run(seconds);
        self.apply_good_files();
    }

    fn save_or_restore(&mut self) {
        let Some(backup) = self.backup.take() else {
            self.note("backup");
            self.backup = Some(self.harness.backup());
            return;
        };
        if self.random.random_bool(0.5) {
            self.repair();
        }
        self.delay_agents(&AGENTS);
        self.note("restore");
        self.harness.log = backup;
        self.fail_server();
        self.rules.await_absent_agents(&self.harness);
    }

    /// Often elects a new master, with which some of the agents do not register for now.
    fn delay_agents(&mut self, candidates: &[&str]) {
        if self.random.random_bool(0.3) {
            return;
        }
        self.harness.cluster.fail_over();
        for agent in candidates {
            if self.random.random_bool(0.4) {
                self.set(agent, Condition::Absent);
            }
        }
    }

    pub(super) fn return_agent(&mut self) {
        let agent = self.agent();
        self.set(agent, Condition::Normal);
    }

    pub(super) fn repair(&mut self) {
        for agent in AGENTS {
            if self.harness.cluster.condition(agent) != Condition::Normal {
                self.set(agent, Condition::Normal);
            }
        }
    }
}
