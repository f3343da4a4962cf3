//! GROW_VOLUME and SHRINK_VOLUME, and the errors for volumes that are in use.

use mesos_access::Action;
use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::agent_info::capability::Type as Capability;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{GrowVolume, ShrinkVolume, Type};
use mesos_api::v1::{OperationState, Resource, TaskInfo, TaskState, value};
use mesos_cluster::{Input, OperatorAction, OperatorError, ToAgent};
use mesos_resources::Resources;

use crate::conversion::{create, destroy, reserve, reserved, volume, web};
use crate::feedback::{named, sent};
use crate::harness::*;
use crate::storage::Storage;

const CHECKPOINTING: &[Capability] = &[Capability::ResizeVolume];
const APPLYING: &[Capability] =
    &[Capability::ResizeVolume, Capability::ResourceProvider, Capability::AgentOperationFeedback];

fn sized(megabytes: f64) -> Resource {
    Resource { scalar: Some(value::Scalar { value: megabytes }), ..volume("v") }
}

fn growth(size: f64, by: f64) -> GrowVolume {
    GrowVolume { volume: sized(size), addition: Resource { disk: None, ..sized(by) } }
}

fn reduction(size: f64, by: f64) -> ShrinkVolume {
    ShrinkVolume { volume: sized(size), subtract: value::Scalar { value: by } }
}

fn grow(size: f64, by: f64) -> Operation {
    Operation::grow_volume(growth(size, by))
}

fn shrink(size: f64, by: f64) -> Operation {
    Operation::shrink_volume(reduction(size, by))
}

/// Returns a cluster whose agent has 100 MB reserved for "web", half of it as the volume "v".
fn with_volume(capabilities: &[Capability]) -> Storage {
    let mut storage = Storage::with_resources(capabilities, "cpus:4;mem:1024;disk:100");
    (storage.framework, storage.scheduler) = storage.world.framework(web());
    storage.apply(vec![reserve(reserved("disk:100").to_protos()), create(vec![volume("v")])]);
    storage
}

impl Storage {
    fn apply(&mut self, operations: Vec<Operation>) {
        let offer = self.world.offer(&self.framework, "web").pop().unwrap();
        self.world.accept(self.scheduler, &self.framework, &[offer.id], operations);
        self.world.check();
    }

    fn operate(&mut self, action: OperatorAction) -> Result<(), OperatorError> {
        let request = self.world.operate(action);
        self.world.check();
        self.world.reply(request).unwrap()
    }

    fn growing(&self, size: f64, by: f64) -> OperatorAction {
        OperatorAction::GrowVolume { agent: self.agent.clone(), grow: Box::new(growth(size, by)) }
    }

    fn shrinking(&self, size: f64, by: f64) -> OperatorAction {
        OperatorAction::ShrinkVolume { agent: self.agent.clone(), shrink: Box::new(reduction(size, by)) }
    }

    fn destroying(&self) -> OperatorAction {
        OperatorAction::DestroyVolumes { agent: self.agent.clone(), volumes: vec![volume("v")] }
    }

    fn size(&self) -> Option<f64> {
        self.world.cluster.state().agent(&self.agent).unwrap().total.persistent_volumes().disk()
    }

    /// Returns the volume's size in each set of resources that the agent was sent.
    fn checkpointed_sizes(&self) -> Vec<Option<f64>> {
        let size = |message| match message {
            ToAgent::CheckpointResources(it) => {
                Some(Resources::from_protos(it.resources).unwrap().persistent_volumes().disk())
            }
            _ => None,
        };
        self.world.messages(self.link).into_iter().filter_map(size).collect()
    }

    /// Runs a task on the volume, which gives it data.
    fn run_task(&mut self) {
        self.apply(vec![launch(vec![self.user(50.0)])]);
        let uuid = self.world.update(self.link, &self.framework, &self.agent, "t", TaskState::TaskFinished);
        self.world.acknowledge(self.scheduler, &self.framework, &self.agent, "t", &uuid);
    }

    /// Reregisters the agent, and returns the operations that it is sent.
    fn repeated(&mut self, mut report: ReregisterSlaveMessage) -> Vec<Type> {
        report.resource_version_uuid = Some([7; 16].into());
        self.world.effects.clear();
        self.world.reregister(peer(self.link), report);
        self.world.check();
        let kind = |message| match message {
            ToAgent::ApplyOperation(it) => Some(it.operation_info.r#type()),
            _ => None,
        };
        self.world.messages(self.link).into_iter().filter_map(kind).collect()
    }

    fn user(&self, size: f64) -> TaskInfo {
        let mut user = task("t", &self.agent);
        user.resources.push(sized(size));
        user
    }
}

#[test]
fn framework_resizes_a_volume_and_uses_it_in_one_call() {
    for capabilities in [CHECKPOINTING, APPLYING] {
        let mut storage = with_volume(capabilities);
        storage.world.effects.clear();
        storage.apply(vec![grow(50.0, 30.0), shrink(80.0, 60.0), launch(vec![storage.user(20.0)])]);
        assert_eq!(storage.size(), Some(20.0));
        check_allocated(&storage.world.cluster, &storage.world.allocator);
        match &storage.world.messages(storage.link)[..] {
            [ToAgent::ApplyOperation(a), ToAgent::ApplyOperation(b), ToAgent::RunTask(_)]
                if capabilities == APPLYING =>
            {
                assert_eq!(
                    [a, b].map(|it| it.operation_info.r#type()),
                    [Type::GrowVolume, Type::ShrinkVolume]
                );
            }
            [_, _, ToAgent::RunTask(_)] => assert_eq!(storage.checkpointed_sizes(), [Some(80.0), Some(20.0)]),
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn framework_receives_the_outcome_of_a_resize() {
    let mut storage = with_volume(APPLYING);
    storage.apply(vec![
        named("a", grow(50.0, 51.0)),
        named("b", shrink(50.0, 50.0)),
        named("c", grow(50.0, 1.0)),
    ]);
    let Some(ToAgent::ApplyOperation(apply)) = storage.world.messages(storage.link).pop() else { panic!() };
    storage.end(&apply, OperationState::OperationFinished, Vec::new());
    let states: Vec<_> = sent(&storage.world, storage.scheduler).iter().map(|it| it.state()).collect();
    let error = OperationState::OperationError;
    assert_eq!((states, storage.size()), (vec![error, error, OperationState::OperationFinished], Some(51.0)));
}

#[test]
fn operator_resizes_an_offered_volume() {
    let mut storage = with_volume(CHECKPOINTING);
    storage.world.offer(&storage.framework, "web");
    assert_eq!(storage.operate(storage.growing(50.0, 50.0)), Ok(()));
    assert!(storage.world.cluster.state().offers.is_empty());
    assert!(matches!(storage.operate(storage.growing(100.0, 1.0)), Err(OperatorError::Conflict(_))));
    assert!(storage.operate(storage.shrinking(50.0, 1.0)).unwrap_err().to_string().ends_with("not found"));
    assert_eq!(storage.operate(storage.shrinking(100.0, 99.0)), Ok(()));
    assert_eq!(storage.size(), Some(1.0));
}

#[test]
fn agent_without_the_capability_is_not_asked_to_resize() {
    let mut storage = with_volume(&[]);
    storage.apply(vec![grow(50.0, 1.0), shrink(50.0, 1.0)]);
    let error = storage.operate(storage.growing(50.0, 1.0)).unwrap_err().to_string();
    assert!(error.ends_with("without RESIZE_VOLUME capability"), "{error}");
    assert_eq!(storage.size(), Some(50.0));
}

#[test]
fn resizing_is_authorized_by_the_volumes_role() {
    let mut storage = with_volume(APPLYING);
    storage.world.authorizer = Authorizer::Rules(|_, action, object| {
        action != Action::ResizeVolume || object.value.as_deref() != Some("web")
    });
    storage.apply(vec![grow(50.0, 1.0), shrink(50.0, 1.0)]);
    assert_eq!(storage.operate(storage.shrinking(50.0, 1.0)), Err(OperatorError::Forbidden));
    assert_eq!(storage.size(), Some(50.0));
}

#[test]
fn error_names_the_task_that_uses_the_volume() {
    let mut storage = with_volume(APPLYING);
    storage.apply(vec![launch(vec![storage.user(50.0)]), named("a", destroy(vec![volume("v")]))]);
    storage.apply(vec![named("b", grow(50.0, 1.0))]);
    let expected =
        format!("Persistent volumes in use: 'v' is used by task 't' of framework {}", storage.framework);
    let statuses = sent(&storage.world, storage.scheduler);
    assert_eq!(statuses.iter().map(|it| it.message()).collect::<Vec<_>>(), [&expected, &expected]);
    for action in [storage.destroying(), storage.growing(50.0, 1.0), storage.shrinking(50.0, 1.0)] {
        let result = storage.operate(action);
        assert!(matches!(&result, Err(OperatorError::Invalid(it)) if it.ends_with(&expected)), "{result:?}");
    }
    // An unauthorized operator does not learn the name.
    storage.world.authorizer = Authorizer::Rules(|_, _, _| false);
    assert_eq!(storage.operate(storage.destroying()), Err(OperatorError::Forbidden));
}

#[test]
fn error_names_a_pending_task_and_then_its_executor() {
    let mut storage = with_volume(CHECKPOINTING);
    let mut user = executor_task("t", &storage.agent, "e");
    user.executor.as_mut().unwrap().resources.push(volume("v"));
    storage.world.authorizer = Authorizer::Waiting;
    storage.apply(vec![launch(vec![user])]);
    storage.world.authorizer = Authorizer::Permissive;
    let error = storage.operate(storage.destroying()).unwrap_err().to_string();
    assert!(error.contains("Persistent volume in pending tasks: 'v' is requested by task 't'"), "{error}");
    storage.world.flush_authorizer(true);
    let error = storage.operate(storage.destroying()).unwrap_err().to_string();
    assert!(error.contains("Persistent volumes in use: 'v' is used by executor 'e'"), "{error}");
}

#[test]
fn conflict_in_the_allocator_names_the_task_that_took_the_volume() {
    let mut storage = with_volume(CHECKPOINTING);
    storage.world.authorizer = Authorizer::Waiting;
    let request = storage.world.operate(storage.destroying());
    // Hold back the request to the allocator while a task takes the volume.
    let Some(mesos_cluster::Effect::Authorize { token, .. }) = storage.world.effects.pop() else { panic!() };
    let mut held = Vec::new();
    storage.world.cluster.apply(
        Input::Authorized { token, allowed: vec![true] },
        storage.world.now,
        &mut held,
    );
    storage.world.authorizer = Authorizer::Permissive;
    storage.apply(vec![launch(vec![storage.user(50.0)])]);
    let [mesos_cluster::Effect::Allocate(input)] = &held[..] else { panic!("{held:?}") };
    let output = storage.world.allocator.apply(input).into_iter().next().unwrap();
    storage.world.input(Input::Allocation(output));
    let result = storage.world.reply(request).unwrap();
    assert!(matches!(&result, Err(OperatorError::Conflict(it)) if it.contains("task 't'")), "{result:?}");
}

#[test]
fn agent_that_missed_a_recreation_removes_the_old_volume_first() {
    let mut storage = with_volume(CHECKPOINTING);
    let report = storage.world.reregistration_of(&storage.agent);
    storage.apply(vec![destroy(vec![volume("v")]), create(vec![sized(70.0)])]);
    // The second report is a duplicate.
    for expected in [&[None, Some(70.0)][..], &[Some(70.0)]] {
        storage.world.effects.clear();
        storage.world.reregister(peer(storage.link), report.clone());
        assert_eq!(storage.checkpointed_sizes(), expected);
    }
}

#[test]
fn agent_that_missed_a_resize_keeps_the_volume() {
    let mut storage = with_volume(CHECKPOINTING);
    // The new volume comes to have the size of the destroyed one.
    storage.apply(vec![destroy(vec![volume("v")]), create(vec![sized(70.0)]), shrink(70.0, 20.0)]);
    storage.run_task();
    let report = storage.world.reregistration_of(&storage.agent);
    storage.apply(vec![grow(50.0, 10.0)]);
    storage.world.effects.clear();
    storage.world.reregister(peer(storage.link), report);
    assert_eq!(storage.checkpointed_sizes(), [Some(60.0)]);
}

#[test]
fn missed_destroy_is_repeated_even_if_the_agent_was_unreachable() {
    for (is_recreated, was_unreachable) in [(false, false), (true, false), (false, true), (true, true)] {
        let mut storage = with_volume(APPLYING);
        let report = storage.world.reregistration_of(&storage.agent);
        let mut operations = vec![destroy(vec![volume("v")])];
        operations.extend(is_recreated.then(|| create(vec![volume("v")])));
        let kinds: Vec<_> = operations.iter().map(Operation::r#type).collect();
        storage.apply(operations);
        if was_unreachable {
            storage.world.input(Input::PingsTimedOut(storage.agent.clone()));
            assert!(storage.world.cluster.state().agent(&storage.agent).is_none());
        }
        assert_eq!(storage.repeated(report), kinds);
        assert_eq!(storage.size(), is_recreated.then_some(50.0));
    }
}

#[test]
fn destroy_is_not_repeated_once_a_task_may_have_used_the_new_volume() {
    for is_only_reported in [false, true] {
        let mut storage = with_volume(APPLYING);
        storage.apply(vec![destroy(vec![volume("v")]), create(vec![volume("v")])]);
        match is_only_reported {
            true => storage.apply(vec![launch(vec![storage.user(50.0)])]),
            false => storage.run_task(),
        }
        assert_eq!(storage.repeated(storage.world.reregistration_of(&storage.agent)), []);
    }
}

/// Returns a cluster whose agent has announced `[1; 16]` and was then sent a DESTROY and a CREATE, with the agent's
/// report from before and the UUID of the DESTROY.
fn recreated_before_a_failover() -> (Storage, ReregisterSlaveMessage, Vec<u8>) {
    let mut storage = with_volume(APPLYING);
    let mut report = storage.world.reregistration_of(&storage.agent);
    report.resource_version_uuid = Some([7; 16].into());
    storage.world.reregister_announcing(peer(storage.link), &report, &[1; 16]);
    storage.world.effects.clear();
    storage.apply(vec![destroy(vec![volume("v")]), create(vec![volume("v")])]);
    let [ToAgent::ApplyOperation(sent), ..] = &storage.world.messages(storage.link)[..] else { panic!() };
    let uuid = sent.operation_uuid.value.clone();
    storage.world.fail_over();
    (storage, report, uuid)
}

#[test]
fn next_master_repeats_a_destroy_only_if_the_agent_shows_that_it_has_missed_it() {
    let uuid = recreated_before_a_failover().2;
    let both = [Type::Destroy, Type::Create];
    for (latest, expected) in
        [(Some(&[1; 16][..]), &both[..]), (Some(&uuid), &[]), (Some(&[2; 16]), &[]), (None, &[])]
    {
        let (mut storage, report, _) = recreated_before_a_failover();
        match latest {
            Some(latest) => storage.world.reregister_announcing(peer(storage.link), &report, latest),
            None => storage.world.reregister(peer(storage.link), report),
        }
        let sent = storage.world.messages(storage.link).into_iter().filter_map(|message| match message {
            ToAgent::ApplyOperation(it) => Some(it.operation_info.r#type()),
            _ => None,
        });
        assert_eq!(sent.collect::<Vec<_>>(), expected, "{latest:?}");
        assert_eq!(storage.world.registry.unconfirmed_destroys().count(), usize::from(!expected.is_empty()));
    }
}

#[test]
fn operator_learns_of_a_destroy_only_once_it_is_stored() {
    let mut storage = with_volume(APPLYING);
    let mut report = storage.world.reregistration_of(&storage.agent);
    report.resource_version_uuid = Some([7; 16].into());
    storage.world.reregister_announcing(peer(storage.link), &report, &[1; 16]);
    storage.world.registrar_responds = false;
    let request = storage.world.operate(storage.destroying());
    assert_eq!(storage.world.reply(request), None);
    storage.world.flush_registrar();
    assert_eq!(storage.world.reply(request), Some(Ok(())));
    assert_eq!(storage.world.registry.unconfirmed_destroys().count(), 1);
}
