//! Declared disk sizes.

use mesos_api::footprint::{DiskUsage, Footprint, VolumeUsage};
use mesos_api::v1::{
    ContainerId, ContainerStatus, Resource, ResourceProviderInfo, Task, TaskStatus, executor_info,
};
use mesos_resources::Resources;

use super::world::{World, executor_id, framework, framework_id, registered, resources, task, task_id};
use crate::sizes::{Enforcement, InheritedVolumes, Sizes, Verdict, occupant};
use crate::{Executor, Input, ProviderState};

fn used(megabytes: u64) -> Footprint {
    Footprint { bytes: megabytes << 20, inodes: 1 }
}

fn nested(executor: &Executor, name: &str) -> ContainerId {
    ContainerId { value: name.into(), parent: Some(Box::new(executor.container_id.clone())) }
}

/// Returns an executor with tasks that declare these sizes. Those of a group have containers of their own.
fn executor(is_group: bool, sizes: &[(&str, u64)]) -> Executor {
    let world = World::running(framework(false), task("t", "e"));
    let mut executor = Executor::clone(world.workload.executor(&framework_id(), &executor_id("e")).unwrap());
    executor.launched.clear();
    if is_group {
        executor.info.set_type(executor_info::Type::Default);
    }
    for (name, size) in sizes {
        let container_id =
            Some(if is_group { nested(&executor, name) } else { executor.container_id.clone() });
        let container_status = Some(ContainerStatus { container_id, ..ContainerStatus::default() });
        let task = Task {
            task_id: task_id(name),
            resources: resources(&format!("cpus:1;disk:{size}")),
            statuses: vec![TaskStatus { container_status, ..TaskStatus::default() }],
            ..Task::default()
        };
        executor.launched.insert((*name).to_owned(), task);
    }
    executor
}

fn sandbox(size: u64, megabytes: u64) -> DiskUsage {
    DiskUsage { resources: resources(&format!("disk:{size}")), own: used(megabytes), ..DiskUsage::default() }
}

fn verdicts(enforcement: Enforcement, executor: &Executor, usage: &DiskUsage) -> Vec<Verdict> {
    let found =
        Sizes::new(enforcement).judge(&executor.container_id, Some(executor), usage, &Default::default());
    found.into_iter().map(|excess| excess.verdict).collect()
}

fn volume(id: &str, megabytes: u64) -> Resource {
    let json = serde_json::json!({
        "name": "disk", "type": "SCALAR", "scalar": { "value": megabytes },
        "reservations": [{ "type": "DYNAMIC", "role": "db" }],
        "disk": { "persistence": { "id": id }, "volume": { "container_path": "data", "mode": "RW" } },
    });
    mesos_api::json::from_value(&json).unwrap()
}

fn provide(world: &mut World, volumes: &[Resource]) {
    let info =
        ResourceProviderInfo { id: Some(Default::default()), name: "local".into(), ..Default::default() };
    let total = Resources::from_protos(volumes.iter().cloned()).unwrap();
    let state = ProviderState { info, version: Default::default(), total, operations: Default::default() };
    world.apply(Input::Provider(Box::new(state)));
}

#[test]
fn task_above_its_size_is_stopped_unless_it_is_inherited() {
    let executor = executor(false, &[("a", 10)]);
    let stop = [Verdict::Stop(executor.container_id.clone())];
    assert_eq!(verdicts(Enforcement::Declared, &executor, &sandbox(10, 10)), []);
    assert_eq!(verdicts(Enforcement::Declared, &executor, &sandbox(10, 11)), stop);
    assert_eq!(verdicts(Enforcement::Off, &executor, &sandbox(10, 11)), []);
    let inherited = DiskUsage { is_inherited: true, ..sandbox(10, 11) };
    assert_eq!(verdicts(Enforcement::Declared, &executor, &inherited), [Verdict::Inherited]);
    assert_eq!(verdicts(Enforcement::Resources, &executor, &inherited), stop);
}

#[test]
fn size_of_an_executor_or_another_task_does_not_bind_a_task_without_one() {
    for executor in [executor(true, &[("a", 0)]), executor(false, &[("a", 0), ("b", 10)])] {
        assert_eq!(verdicts(Enforcement::Declared, &executor, &sandbox(100, 500)), []);
    }
    assert_eq!(occupant(&executor(true, &[("a", 0)]), &sandbox(100, 500)).share_bytes, 0);
}

#[test]
fn member_of_a_group_is_measured_by_itself() {
    let executor = executor(true, &[("sized", 10), ("free", 0)]);
    let usage = |sized, shared| DiskUsage {
        nested: vec![(nested(&executor, "sized"), used(sized)), (nested(&executor, "free"), used(900))],
        ..sandbox(110, shared)
    };
    let judge = |usage| verdicts(Enforcement::Declared, &executor, &usage);
    assert_eq!(judge(usage(10, 100)), []);
    assert_eq!(judge(usage(11, 0)), [Verdict::Stop(nested(&executor, "sized"))]);
    assert_eq!(judge(usage(10, 101)), [Verdict::Stop(executor.container_id.clone())]);
}

#[test]
fn overfull_volume_stops_only_a_task_that_adds_to_it() {
    let mut sizes = Sizes::new(Enforcement::Declared);
    let (stop, stays) = (|user: &str| Verdict::Stop(user.into()), Verdict::NotGrowing);
    let if_written = |user: &str| Verdict::StopIfWritten(user.into());
    for (user, megabytes, expected) in [
        ("a", 16, None),
        ("a", 30, Some(if_written("a"))),
        ("b", 35, Some(stays.clone())),
        ("b", 20, Some(stays.clone())),
        ("b", 21, Some(stays)),
        ("b", 22, Some(stop("b"))),
        ("c", 1, None),
        ("c", 17, Some(if_written("c"))),
    ] {
        let volume = VolumeUsage { resource: volume("v", 16), directory: "/v".into(), used: used(megabytes) };
        let usage = DiskUsage { volumes: vec![volume], ..DiskUsage::default() };
        let excess = sizes.judge(&user.into(), None, &usage, &InheritedVolumes::default()).pop();
        assert_eq!(excess.map(|excess| excess.verdict), expected, "{user} with {megabytes}");
    }
}

#[test]
fn size_of_an_ended_task_still_counts_for_the_shared_sandbox() {
    let mut executor = executor(true, &[("init", 200), ("main", 10)]);
    let init = executor.launched.remove("init").unwrap();
    executor.completed.push_back(init);
    assert_eq!(verdicts(Enforcement::Declared, &executor, &sandbox(110, 310)), []);
    assert_eq!(verdicts(Enforcement::Declared, &executor, &sandbox(110, 311)).len(), 1);
}

#[test]
fn volume_is_inherited_until_its_size_changes() {
    let (mut world, mut inherited) = (registered(), InheritedVolumes::default());
    provide(&mut world, &[volume("old", 16), volume("resized", 16)]);
    assert!(inherited.add_new_sources(&world.workload));

    provide(&mut world, &[]);
    assert!(!inherited.forget_changed(&world.workload), "a disconnected provider says nothing");
    provide(&mut world, &[volume("old", 16), volume("resized", 32), volume("new", 16)]);
    assert!(!inherited.add_new_sources(&world.workload));
    assert!(inherited.forget_changed(&world.workload));
    let volumes = [volume("old", 16), volume("resized", 16), volume("resized", 32), volume("new", 16)];
    assert_eq!(volumes.map(|volume| inherited.contains(&volume)), [true, false, false, false]);

    assert!(inherited.adopt(&world.workload, &volume("new", 16)));
    assert!(inherited.contains(&volume("new", 16)) && !inherited.forget_changed(&world.workload));
}
