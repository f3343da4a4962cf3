//! Preexisting RAW disks, and tasks on BLOCK disks.

use mesos_access::Action;
use mesos_api::v1::agent_info::capability::Type as Capability;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{CreateDisk, DestroyDisk, Type};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::scheduler::call;
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{OperationState, Resource, TaskState, Volume};
use mesos_cluster::{OperatorAction, ToAgent};

use crate::conversion::volume;
use crate::feedback::{named, sent};
use crate::harness::*;
use crate::storage::{Storage, pool};

/// Returns a 40 MB disk with an ID.
fn disk(r#type: SourceType, profile: Option<&str>) -> Resource {
    let mut disk = pool(40.0);
    let source = disk.disk.as_mut().unwrap().source.as_mut().unwrap();
    source.set_type(r#type);
    (source.id, source.profile) = (Some("v".into()), profile.map(Into::into));
    disk
}

fn raw() -> Resource {
    disk(SourceType::Raw, None)
}

fn with_disk(disk: Resource) -> Storage {
    let mut storage = Storage::new();
    storage.provide(vec![pool(100.0), disk], Vec::new());
    storage
}

fn import(source: Resource, profile: &str) -> Operation {
    let create =
        CreateDisk { source, target_type: SourceType::Mount.into(), target_profile: Some(profile.into()) };
    Operation::create_disk(create)
}

fn destroy(source: Resource) -> Operation {
    Operation::destroy_disk(DestroyDisk { source })
}

#[track_caller]
fn assert_rejected(storage: &mut Storage, operation: Operation, expected: &str) {
    assert_eq!(storage.accept(named("o", operation)), None);
    let status = sent(&storage.world, storage.scheduler).pop().unwrap();
    assert!(status.message().contains(expected), "{status:?}");
}

fn at(path: &str, mut disk: Resource) -> Resource {
    let volume = Volume { container_path: path.into(), mode: Mode::Rw.into(), ..Volume::default() };
    disk.disk.as_mut().unwrap().volume = Some(volume);
    disk
}

#[test]
fn target_profile_reaches_the_provider() {
    let mut storage = with_disk(raw());
    for source in [pool(40.0), disk(SourceType::Raw, Some("fs"))] {
        assert_rejected(&mut storage, import(source, "fs"), "has an ID and no profile");
    }
    assert_rejected(&mut storage, import(raw(), ""), "must not be empty");
    let apply = storage.accept(import(raw(), "fs")).unwrap();
    assert_eq!(apply.operation_info.r#type(), Type::CreateDisk);
    assert_eq!(apply.operation_info.create_disk.as_ref().unwrap().target_profile(), "fs");
    storage.end(&apply, OperationState::OperationFinished, vec![disk(SourceType::Mount, Some("fs"))]);
    assert_eq!(storage.offered(), [(SourceType::Mount, 40.0), (SourceType::Raw, 100.0)]);
}

#[test]
fn destroyed_raw_disk_leaves_the_total() {
    for is_orphaned in [false, true] {
        let mut storage = with_disk(raw());
        let apply = storage.accept(destroy(raw())).unwrap();
        assert_eq!(apply.operation_info.r#type(), Type::DestroyDisk);
        if is_orphaned {
            storage.world.call(storage.scheduler, &storage.framework, typed(call::Type::Teardown));
            (storage.framework, storage.scheduler) = storage.world.framework(plain());
        }
        storage.end(&apply, OperationState::OperationFinished, Vec::new());
        storage.world.check();
        assert_eq!(storage.world.cluster.state().agent(&storage.agent).unwrap().total.disk(), Some(100.0));
        assert_eq!(storage.offered(), [(SourceType::Raw, 100.0)]);
        check_allocated(&storage.world.cluster, &storage.world.allocator);
    }
}

#[test]
fn destroying_a_raw_disk_requires_an_id_and_authorization() {
    let mut storage = with_disk(raw());
    assert_rejected(&mut storage, destroy(pool(40.0)), "is a storage pool");
    storage.world.authorizer = Authorizer::Rules(|_, action, object| {
        action != Action::DestroyRawDisk || object.value.as_deref() != Some("*")
    });
    assert_rejected(&mut storage, destroy(raw()), "Not authorized to destroy RAW disks");
    assert!(storage.accept(import(raw(), "fs")).is_some());
}

#[test]
fn older_agent_is_not_sent_operations_that_it_does_not_know() {
    let mut storage = Storage::with(&[Capability::ResourceProvider, Capability::AgentOperationFeedback]);
    storage.provide(vec![raw()], Vec::new());
    for operation in [import(raw(), "fs"), destroy(raw())] {
        assert_rejected(&mut storage, operation, "upgrade the agent");
    }
}

fn launch_with(storage: &mut Storage, disk: Resource) {
    let mut user = task("t", &storage.agent);
    user.resources.push(disk);
    storage.accept(launch(vec![user]));
    storage.world.check();
}

#[test]
fn task_sets_the_device_path_of_a_block_disk() {
    let block = disk(SourceType::Block, None);
    let mut storage = with_disk(block.clone());
    assert_rejected(&mut storage, destroy(at("dev", block.clone())), "must not have 'disk.volume'");
    launch_with(&mut storage, at("dev/a", block));
    let Some(ToAgent::RunTask(run)) = storage.world.messages(storage.link).pop() else { panic!() };
    let paths: Vec<_> =
        run.task.resources.into_iter().filter_map(|it| Some(it.disk?.volume?.container_path)).collect();
    assert_eq!(paths, ["dev/a"]);
    assert_eq!(storage.offered(), [(SourceType::Raw, 100.0)]);
    storage.world.update(storage.link, &storage.framework, &storage.agent, "t", TaskState::TaskFinished);
    assert_eq!(storage.offered(), [(SourceType::Block, 40.0)]);
    check_allocated(&storage.world.cluster, &storage.world.allocator);
}

#[test]
fn device_path_must_be_in_the_sandbox() {
    let block = disk(SourceType::Block, None);
    let mut storage = with_disk(block.clone());
    let mut on_host = at("dev", block.clone());
    on_host.disk.as_mut().unwrap().volume.as_mut().unwrap().host_path = Some("/dev/a".into());
    let paths =
        ["", ".", "/dev/a", "../a", "a/../b", "a/"].map(|path| (at(path, block.clone()), "container_path"));
    for (disk, expected) in
        paths.into_iter().chain([(on_host, "host_path"), (at("dev", raw()), "Non-persistent")])
    {
        launch_with(&mut storage, disk);
        let status = storage.world.last_status(storage.scheduler);
        assert!(status.state() == TaskState::TaskError && status.message().contains(expected), "{status:?}");
    }
}

#[test]
fn persistent_volume_requires_a_filesystem() {
    for r#type in [SourceType::Block, SourceType::Raw] {
        let mut storage = Storage::new();
        let mut wanted = volume("v");
        wanted.disk.as_mut().unwrap().source = disk(r#type, None).disk.unwrap().source;
        let create = OperatorAction::CreateVolumes { agent: storage.agent.clone(), volumes: vec![wanted] };
        let request = storage.world.operate(create);
        let error = storage.world.reply(request).unwrap().unwrap_err().to_string();
        assert!(error.ends_with("disk, which has no filesystem"), "{error}");
    }
}
