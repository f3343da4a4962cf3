//! Tests of recovery after a restart.

mod corruption;
mod detected_resources;
mod evidence;
mod late_executors;

use std::path::PathBuf;

use mesos_api::v1::{AgentInfo, OperationState, TaskState::*, task_status::Reason};
use mesos_resources::Resources;
use mesos_updates::checkpoint::Change;
use mesos_updates::record;

use super::operations;
use super::world::{World, aware, executor_id, framework, framework_id, fresh, registered, task};
use crate::compatible::Policy;
use crate::recovery::{CheckpointedState, Host, MemoryDisk, OnDamage, Recovered, RecoveryError, read};
use crate::{
    Effect, ExecutorState, Input, LateExecutors, Layout, Link, Phase, RegistrationMessage, Termination,
    records,
};

/// A model together with an in-memory disk that receives its checkpoints.
struct Fixture {
    world: World,
    disk: MemoryDisk,
}

impl Fixture {
    /// Returns an agent with a launched task, and the corresponding checkpoints.
    fn running() -> Self {
        let mut fixture = Fixture { world: registered(), disk: MemoryDisk::default() };
        fixture.write_agent();
        fixture.launch("t", "e");
        fixture
    }

    fn launch(&mut self, task_id: &str, executor: &str) {
        self.world.run(framework(true), task(task_id, executor));
        self.write_files();
        self.started(executor);
        self.world.subscribe(executor);
        self.write_files();
        self.world.prepared();
    }

    fn write_agent(&mut self) {
        let layout = self.world.workload.layout().clone();
        let file = records::agent(&layout, self.world.workload.info()).unwrap();
        self.disk.files.insert(file.path, file.content);
        let file = records::agent_ip(&layout, "S0", self.world.workload.options());
        self.disk.files.insert(file.path, file.content);
        self.disk.links.insert(layout.latest_agent(), layout.agent_meta("S0"));
    }

    /// Writes the files in the current effects to the disk.
    fn write_files(&mut self) {
        for effect in self.world.effects.clone() {
            let files = match effect {
                Effect::Launch(launch) => {
                    self.disk.links.extend(launch.links);
                    launch.files
                }
                Effect::Prepare { files, .. } | Effect::Checkpoint { files, .. } => files,
                Effect::MarkCompleted(path) => vec![crate::File { path, content: b"x".to_vec() }],
                _ => continue,
            };
            self.disk.files.extend(files.into_iter().map(|file| (file.path, file.content)));
        }
    }

    /// Writes the checkpoints of a running container whose executor has subscribed over HTTP.
    fn started(&mut self, executor: &str) {
        let run = self.world.run_key(executor);
        let runs = runs_directory().parent().unwrap().with_file_name(executor).join("runs");
        self.disk.files.insert(runs.join(run.container.value).join("pids/forked.pid"), b"123".to_vec());
        let link = Link::Http(1);
        let file =
            self.world.workload.subscription_file(&framework_id(), &executor_id(executor), &link).unwrap();
        self.disk.files.insert(file.path, b"x".to_vec());
    }

    fn path(&self, end: &str) -> PathBuf {
        let all: Vec<&PathBuf> = self.disk.files.keys().filter(|path| path.ends_with(end)).collect();
        let [path] = all[..] else { panic!("{end}: {all:?}") };
        path.clone()
    }

    fn updates_path(&self) -> PathBuf {
        self.path("task.info").with_file_name("task.updates")
    }

    /// Appends the records that the status update manager would write.
    fn update(&mut self, state: mesos_api::v1::TaskState, number: u8, acknowledged: bool) {
        use mesos_api::internal::{StatusUpdateRecord, status_update_record::Type};
        let update = Some(super::world::executor_update("t", state, number));
        let mut bytes =
            record::encode(&StatusUpdateRecord { r#type: Type::Update as i32, update, uuid: None });
        if acknowledged {
            let uuid = Some(vec![number; 16]);
            bytes.extend(record::encode(&StatusUpdateRecord {
                r#type: Type::Ack as i32,
                update: None,
                uuid,
            }));
        }
        let path = self.updates_path();
        self.disk.files.entry(path).or_default().extend(bytes);
    }

    /// Returns the text of the error in strict mode, including its cause.
    fn read_error(&self) -> String {
        let error = self.read(true).unwrap_err();
        format!("{error}: {}", stout::error::root_cause(&error))
    }

    fn read(&self, strict: bool) -> Result<CheckpointedState, RecoveryError> {
        let host = Host { boot_id: Some("boot"), ..Host::UNKNOWN };
        read(&self.disk, &Layout::new("/w"), host, OnDamage::of_strict_flag(Some(strict)))
    }

    /// Starts a new agent that recovers from this disk.
    fn restart(&self, info: impl FnOnce(&mut AgentInfo)) -> Result<(World, Recovered), RecoveryError> {
        self.restart_with(info, true)
    }

    fn restart_with(
        &self,
        info: impl FnOnce(&mut AgentInfo),
        strict: bool,
    ) -> Result<(World, Recovered), RecoveryError> {
        let mut world = fresh();
        info(&mut world.workload.info);
        let found = self.read(strict)?;
        let recovered = world.workload.recover(found, Policy::Equal, &mut world.effects)?;
        Ok((world, recovered))
    }
}

fn runs_directory() -> PathBuf {
    Layout::new("/w").executor_meta("S0", "F", "e").join("runs")
}

#[test]
fn task_that_reuses_the_id_of_a_completed_one_is_recovered() {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, true);
    fixture.update(mesos_api::v1::TaskState::TaskFinished, 2, true);
    fixture.update(TaskRunning, 3, false);
    let (world, recovered) = fixture.restart(|_| {}).unwrap();
    assert_eq!(recovered.streams[0].1.pending(), 1);
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!(executor.launched["t"].state(), TaskRunning);
}

#[test]
fn running_task_is_recovered() {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, false);
    let (mut world, recovered) = fixture.restart(|_| {}).unwrap();
    assert!(!world.workload.is_reconfigured());
    assert_eq!(recovered.containers.len(), 1);
    assert_eq!(recovered.containers[0].pid, 123);
    assert_eq!(recovered.streams.len(), 1);
    assert_eq!(recovered.streams[0].1.pending(), 1);
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!((executor.state, &executor.link), (ExecutorState::Registering, &Link::AwaitingHttp));
    assert_eq!(executor.launched["t"].state(), TaskRunning);
    assert_eq!(world.workload.used(), fixture.world.workload.used());

    world.effects.clear();
    assert!(world.workload.reconnect(&mut world.effects), "it waits for the executor");
    assert_eq!(world.summary(), ["watch", "after 2"]);
    world.apply(Input::Subscribe {
        framework: framework_id(),
        executor: executor_id("e"),
        link: Link::Http(5),
        kind: crate::Subscription::Subscribe { tasks: Vec::new(), updates: Vec::new() },
    });
    assert_eq!(world.summary(), ["send SUBSCRIBED", "prepare "]);
    assert_eq!(world.workload.phase(), Phase::Disconnected, "no other executor is expected");
    world.apply(Input::ReregistrationTimeout);
    assert_eq!(world.summary(), [""; 0]);
    let RegistrationMessage::Reregister(message) = world.workload.registration("1.5.3") else {
        panic!("expected a reregistration")
    };
    assert_eq!((message.tasks.len(), message.executor_infos.len(), message.frameworks.len()), (1, 1, 1));
}

#[test]
fn explicit_timeout_destroys_an_executor_that_does_not_reregister() {
    for (aware_of_partitions, state) in [(false, TaskLost), (true, TaskGone)] {
        let mut fixture = Fixture::running();
        if aware_of_partitions {
            let path = fixture.path("framework.info");
            fixture.disk.files.insert(path, record::encode(&aware(framework(true))));
        }
        let (mut world, _) = fixture.restart(|_| {}).unwrap();
        world.workload.options.late_executors = LateExecutors::Kill;
        world.workload.reconnect(&mut world.effects);
        let run = world.run_key("e");
        world.apply(Input::ReregistrationTimeout);
        assert_eq!(world.summary(), ["destroy"]);
        world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
        let message = "Executor did not re-register within 2secs";
        let reason = Some(Reason::ExecutorReregistrationTimeout);
        assert_eq!(world.updates(), [("t".into(), state, reason, message.into())]);
    }
}

#[test]
fn slow_authentication_extends_the_wait_for_executors() {
    let (mut world, _) = Fixture::running().restart(|_| {}).unwrap();
    world.workload.options.late_executors = LateExecutors::Kill;
    world.workload.options.authentication_delay_max = std::time::Duration::from_secs(30);
    world.effects.clear();
    world.workload.reconnect(&mut world.effects);
    assert_eq!(world.summary(), ["watch", "after 32"]);
}

#[test]
fn agent_keeps_waiting_while_executors_reregister() {
    let mut fixture = Fixture::running();
    fixture.launch("u", "slow");
    let (mut world, _) = fixture.restart(|_| {}).unwrap();
    world.workload.reconnect(&mut world.effects);
    world.subscribe("e");
    world.apply(Input::ReregistrationTimeout);
    assert_eq!(world.summary(), ["after 2"]);
    assert_eq!(world.workload.phase(), Phase::Recovering);
    world.apply(Input::ReregistrationTimeout);
    assert_eq!(world.workload.phase(), Phase::Disconnected);
}

/// Returns the terminal status of a task whose launch was interrupted by a crash. `change` sets how far the
/// launch got.
fn interrupted_launch(
    change: impl Fn(&mut Fixture, PathBuf),
    partitions: bool,
    termination: Option<Termination>,
) -> (mesos_api::v1::TaskState, Option<Reason>, String) {
    let mut fixture = Fixture { world: registered(), disk: MemoryDisk::default() };
    fixture.write_agent();
    let info = framework(true);
    fixture.world.run(if partitions { aware(info) } else { info }, task("t", "e"));
    fixture.write_files();
    let info = fixture.path("task.info");
    let run = info.ancestors().nth(3).unwrap();
    change(&mut fixture, run.join("pids/forked.pid"));
    let (mut world, _) = fixture.restart(|_| {}).unwrap();
    world.workload.reconnect(&mut world.effects);
    let run = world.run_key("e");
    world.apply(Input::Terminated { run, termination: Ok(termination) });
    let [(_, state, reason, message)] = &world.updates()[..] else { panic!("{:?}", world.summary()) };
    (*state, *reason, message.clone())
}

#[test]
fn task_interrupted_before_start_is_reported_as_never_run() {
    let not_forked = |_: &mut Fixture, _| ();
    let forked = |fixture: &mut Fixture, path| drop(fixture.disk.files.insert(path, b"123".to_vec()));
    let stopped = || Some(Termination { never_ran: true, message: Some("x".into()), ..Default::default() });
    for (partitions, state) in [(false, TaskLost), (true, TaskDropped)] {
        let expected = (state, Some(Reason::AgentRestarted), crate::terminal_status::NEVER_RAN.to_owned());
        assert_eq!(interrupted_launch(not_forked, partitions, None), expected);
        assert_eq!(interrupted_launch(not_forked, partitions, stopped()), expected);
        assert_eq!(interrupted_launch(forked, partitions, stopped()), expected);
    }
}

#[test]
fn task_that_may_have_run_is_not_reported_as_never_run() {
    let failed = |message: &str| (TaskFailed, Some(Reason::ExecutorTerminated), message.to_owned());
    let unknown = failed("Abnormal executor termination: unknown container");
    let forked = |fixture: &mut Fixture, path| drop(fixture.disk.files.insert(path, b"123".to_vec()));
    assert_eq!(interrupted_launch(forked, true, None), unknown);
    let killed = || Some(Termination { status: Some(9), ..Termination::default() });
    assert_eq!(interrupted_launch(|_, _| (), true, killed()), failed("Executor terminated"));
    // After a reboot, a missing PID file proves nothing.
    let rebooted = |fixture: &mut Fixture, _| {
        drop(fixture.disk.files.insert("/w/meta/boot_id".into(), b"another".to_vec()))
    };
    assert_eq!(interrupted_launch(rebooted, true, None), unknown);
}

#[test]
fn terminal_update_is_pending_until_acknowledged() {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, true);
    fixture.update(TaskFinished, 2, false);
    let (world, recovered) = fixture.restart(|_| {}).unwrap();
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert!(executor.terminated.contains_key("t"));
    assert_eq!(recovered.streams[0].1.pending(), 1);
    // Once the update is acknowledged, the task is completed.
    let mut fixture = Fixture::running();
    fixture.update(TaskFinished, 2, true);
    let (world, recovered) = fixture.restart(|_| {}).unwrap();
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!(executor.completed.len(), 1);
    assert!(recovered.streams[0].1.finished());
}

#[test]
fn cleanup_shuts_down_executors_and_then_the_agent() {
    let fixture = Fixture::running();
    let mut world = fresh();
    world.workload.options.cleanup = true;
    let found = fixture.read(true).unwrap();
    world.workload.recover(found, Policy::Equal, &mut world.effects).unwrap();
    world.effects.clear();
    assert!(!world.workload.reconnect(&mut world.effects));
    assert_eq!(world.summary(), ["watch", "send SHUTDOWN", "after 5"]);
    let run = world.run_key("e");
    world.apply(Input::Terminated { run, termination: Ok(None) });
    assert_eq!(world.summary().last().map(String::as_str), Some("finished"));
}

#[test]
fn unknown_task_is_dropped_only_if_it_never_started() {
    for (known, reported) in [(TaskStaging, TaskDropped), (TaskStarting, TaskGone), (TaskRunning, TaskGone)] {
        let mut world = registered();
        world.apply(Input::Reconcile(vec![mesos_api::internal::ReconcileTasksMessage {
            framework_id: framework_id(),
            statuses: vec![super::world::executor_update("t", known, 1).status],
            framework: Some(aware(framework(true))),
        }]));
        assert_eq!(world.updates()[0].1, reported);
    }
}

#[test]
fn changed_ip_address_is_rejected_unless_the_host_rebooted() {
    let mut fixture = Fixture::running();
    fixture.disk.files.insert(fixture.path("slave.ip"), b"10.0.0.2".to_vec());
    for policy in Policy::ALL {
        let refused = fresh().workload.recover(fixture.read(true).unwrap(), policy, &mut Vec::new());
        let text = refused.unwrap_err().to_string();
        assert!(text.contains("from 10.0.0.2 to 10.0.0.1") && text.contains("--ip=10.0.0.2"), "{text}");
    }
    fixture.disk.files.insert("/w/meta/boot_id".into(), b"another".to_vec());
    assert!(fixture.restart(|_| {}).unwrap().1.forget_agent);
}

#[test]
fn changed_agent_info_is_rejected_unless_the_host_rebooted() {
    let more = |info: &mut AgentInfo| info.resources = Resources::parse("cpus:8", "*").unwrap().to_protos();
    let mut fixture = Fixture::running();
    let Err(RecoveryError::Incompatible(text)) = fixture.restart(more) else {
        panic!("expected an incompatibility error")
    };
    assert!(text.starts_with("Incompatible agent info detected"), "{text}");
    fixture.disk.files.insert("/w/meta/boot_id".into(), b"another\n".to_vec());
    let (world, recovered) = fixture.restart(more).unwrap();
    assert!(recovered.forget_agent && world.workload.info().id.is_none());
    assert!(world.workload.frameworks().is_empty());
    // An unchanged agent keeps its ID across a reboot, but its containers are gone.
    let (world, recovered) = fixture.restart(|_| {}).unwrap();
    assert_eq!(world.workload.info().id.as_ref().unwrap().value, "S0");
    assert!(recovered.containers.is_empty());
}

#[test]
fn missing_files_and_empty_files_from_apache_mesos_are_tolerated() {
    let check = |end: &str, executors: usize| {
        for empty in [true, false] {
            let mut fixture = Fixture::running();
            let path = fixture.path(end);
            if empty {
                fixture.disk.files.remove(&fixture.path("slave.ip"));
                fixture.disk.files.insert(path, Vec::new());
            } else {
                fixture.disk.files.remove(&path);
            }
            let (world, _) = fixture.restart(|_| {}).unwrap_or_else(|error| panic!("{end}: {error}"));
            let framework = world.workload.framework(&framework_id());
            assert_eq!(framework.map_or(0, |framework| framework.executors.len()), executors, "{end}");
        }
    };
    check("slave.info", 0);
    check("framework.info", 0);
    check("framework.pid", 0);
    check("executor.info", 0);
    check("task.info", 1);
    check("forked.pid", 1);
}

#[test]
fn corruption_fails_strict_recovery_and_is_counted_otherwise() {
    for end in ["slave.info", "framework.info", "executor.info", "task.info", "forked.pid"] {
        let mut fixture = Fixture::running();
        let path = fixture.path(end);
        fixture.disk.files.insert(path.clone(), b"\x05\0\0\0damaged".to_vec());
        let error = fixture.restart(|_| {}).err().unwrap_or_else(|| panic!("{end}")).to_string();
        assert!(error.replace('\\', "/").contains(&path.display().to_string().replace('\\', "/")), "{error}");
        let (world, _) = fixture.restart_with(|_| {}, false).unwrap();
        let counted = world.effects.iter().any(
            |effect| matches!(effect, Effect::Count(crate::Count::RecoveryErrors(errors)) if *errors >= 1),
        );
        assert!(counted, "{end}");
    }
}

#[test]
fn partial_update_record_is_truncated() {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, false);
    let path = fixture.updates_path();
    let whole = fixture.disk.files[&path].len();
    fixture.disk.files.get_mut(&path).unwrap().extend([9, 0, 0, 0, 1, 2]);
    let found = fixture.read(true).unwrap();
    let intact = Change::Replace(fixture.disk.files[&path][..whole].to_vec());
    assert_eq!(found.repairs, [(path, intact)]);
    assert_eq!(found.agent.unwrap().frameworks[0].executors[0].runs[0].tasks[0].records.len(), 1);
}

#[test]
fn updates_before_a_corrupt_record_are_kept_and_the_file_is_truncated() {
    let (malformed, too_long) = (record::frame(b"\xff\xff\xff"), vec![0xff; 4]);
    for corruption in [malformed.clone(), too_long.clone(), [malformed, too_long].concat()] {
        let mut fixture = Fixture::running();
        fixture.update(TaskRunning, 1, true);
        let path = fixture.updates_path();
        let whole = fixture.disk.files[&path].len();
        fixture.disk.files.get_mut(&path).unwrap().extend(corruption);
        fixture.update(TaskFinished, 2, false);
        let error = fixture.read_error();
        assert!(error.contains(&format!("the record at byte {whole} ")), "{error}");
        let found = fixture.read(false).unwrap();
        let intact = Change::Replace(fixture.disk.files[&path][..whole].to_vec());
        assert_eq!((found.errors, found.repairs), (1, vec![(path, intact)]));
        assert_eq!(found.agent.unwrap().frameworks[0].executors[0].runs[0].tasks[0].records.len(), 2);
    }
}

#[test]
fn fields_and_files_of_a_newer_version_are_ignored() {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, false);
    let before = fixture.read(true).unwrap();
    let field_1000 = b"\xc2\x3e\x03new";
    for end in ["slave.info", "framework.info", "executor.info", "task.info", "task.updates"] {
        let path = fixture.path(end);
        let newer = record::frame(&[&fixture.disk.files[&path][4..], &field_1000[..]].concat());
        fixture.disk.files.insert(path.with_extension("newer"), b"x".to_vec());
        fixture.disk.files.insert(path, newer);
    }
    assert_eq!(fixture.read(true).unwrap(), before);
}

#[test]
fn unknown_task_state_of_a_newer_version_is_an_error() {
    let mut fixture = Fixture::running();
    let path = fixture.path("task.info");
    let task: mesos_api::v1::Task = record::decode_one(&fixture.disk.files[&path]).unwrap().unwrap();
    fixture.disk.files.insert(path, record::encode(&mesos_api::v1::Task { state: 99, ..task }));
    let error = fixture.read_error();
    for part in ["task.info", "state", "newer version", "--no-strict"] {
        assert!(error.contains(part), "{error}");
    }
    assert_eq!(fixture.read(false).unwrap().errors, 1);
}

#[test]
fn interrupted_reservation_change_is_completed() {
    let reserved = |amount: &str| -> Resources { format!("cpus(web):{amount}").parse().unwrap() };
    let mut fixture = Fixture::running();
    fixture.disk.files.insert("/w/meta/resources/resources.info".into(), Vec::new());
    let (world, recovered) = fixture.restart(|_| {}).unwrap();
    assert!(recovered.sync.is_none() && world.workload.checkpointed_resources().is_empty());
    let made = mesos_api::v1::resource::ReservationInfo {
        r#type: Some(mesos_api::v1::resource::reservation_info::Type::Dynamic as i32),
        role: Some("web".into()),
        ..Default::default()
    };
    let target = Resources::parse("cpus:1", "*").unwrap().push_reservation(&made);
    fixture.disk.files.insert("/w/meta/resources/resources.target".into(), records::resources(&target));
    let (mut world, recovered) = fixture.restart(|_| {}).unwrap();
    assert_eq!(recovered.sync, Some(target.clone()));
    assert_eq!(world.workload.total().reserved_to("web").cpus(), Some(1.0));
    // If the disk refuses the change, it is repeated later.
    world.workload.resources_not_recovered(target.clone(), &mut world.effects);
    world.apply(Input::RetrySync);
    assert!(matches!(&world.effects[..], [Effect::SyncResources { resources, .. }] if *resources == target));
    let volume: Resources = reserved("1");
    fixture.disk.files.insert("/w/meta/resources/resources.target".into(), records::resources(&volume));
    // A static reservation cannot be created at run time.
    assert!(matches!(fixture.restart(|_| {}), Err(RecoveryError::Resources { .. })));
}

/// A checkpointed operation is recovered only if its resulting resources were committed.
#[test]
fn terminal_operations_are_resent_after_a_restart() {
    let mut fixture = Fixture { world: operations::capable(), disk: MemoryDisk::default() };
    fixture.write_agent();
    let message = operations::reserve(&fixture.world, 1);
    fixture.world.apply(Input::ApplyOperation(Box::new(message)));
    let [Effect::SyncResources { operations: Some(file), content: Some(target), .. }] =
        &fixture.world.effects[..]
    else {
        panic!("{:?}", fixture.world.effects)
    };
    fixture.disk.files.insert(file.path.clone(), file.content.clone());
    let target = target.clone();
    let restart = |fixture: &Fixture| {
        let mut world = fresh();
        world.workload.options.resource_providers = true;
        world.workload.recover(fixture.read(true).unwrap(), Policy::Equal, &mut world.effects).unwrap();
        world
    };
    // The agent was killed between the two writes, so the master is informed that the operation never
    // arrived.
    assert!(operations::states(&restart(&fixture)).is_empty());
    fixture.disk.files.insert("/w/meta/resources/resources.target".into(), target);
    let mut world = restart(&fixture);
    assert_eq!(operations::states(&world), [OperationState::OperationFinished]);
    assert!(!world.workload.reconnect(&mut world.effects));
    world.apply(Input::Registered("S0".into()));
    assert_eq!(world.summary(), ["update resources", "operation OPERATION_FINISHED", "after 10"]);
}

#[test]
fn completed_and_older_runs_are_garbage_collected() {
    let mut fixture = Fixture::running();
    let run = fixture.world.run_key("e").container.value;
    let runs = runs_directory();
    fixture.disk.files.insert(runs.join("older/executor.sentinel"), b"x".to_vec());
    let (world, _) = fixture.restart(|_| {}).unwrap();
    assert_eq!(world.summary(), ["collect 2"]);
    fixture.disk.files.insert(runs.join(run).join("executor.sentinel"), b"x".to_vec());
    let (world, _) = fixture.restart(|_| {}).unwrap();
    assert!(world.workload.frameworks().is_empty());
    assert_eq!(world.workload.completed_frameworks().len(), 1);
}
