//! Tests of revocable resources and preemption.

use mesos_api::v1::{Resource, TaskState::*, task_status::Reason};
use mesos_resources::Resources;

use super::world::*;
use crate::{Effect, Input};

fn revocable(text: &str) -> Vec<Resource> {
    let mut resources = Resources::parse(text, "*").unwrap().to_protos();
    resources.iter_mut().for_each(|resource| resource.revocable = Some(Default::default()));
    resources
}

fn estimate(text: &str) -> Input {
    Input::Oversubscribable(Resources::from_protos(revocable(text)).unwrap())
}

/// Returns the revocable CPUs reported to the master, and whether the message also includes operations.
fn reported(world: &World) -> Option<(f64, bool)> {
    let message = world.effects.iter().find_map(|effect| match effect {
        Effect::UpdateResources(message) => Some(message),
        _ => None,
    })?;
    assert_eq!(message.update_oversubscribed_resources, Some(true));
    let resources = Resources::from_protos(message.oversubscribed_resources.clone()).unwrap();
    assert_eq!(resources.revocable(), resources);
    Some((resources.cpus().unwrap_or_default(), message.operations.is_some()))
}

#[test]
fn revocable_total_is_reported_when_it_changes() {
    let mut world = registered();
    world.apply(estimate("cpus:2"));
    assert_eq!(reported(&world), Some((2.0, false)));
    world.apply(estimate("cpus:2"));
    assert_eq!(reported(&world), None, "the total is unchanged");
    let mut task = task("t", "e");
    task.resources = revocable("cpus:0.5");
    world.run(framework(false), task);
    world.apply(estimate("cpus:1.5"));
    assert_eq!(reported(&world), None, "the difference is now allocated");
    world.apply(estimate("cpus:1"));
    assert_eq!(reported(&world), Some((1.5, false)));
    // A new master needs the total again.
    world.apply(Input::Disconnected);
    world.apply(Input::Registered("S0".into()));
    assert_eq!(reported(&world), Some((1.5, false)));
}

#[test]
fn preempted_executor_terminates_with_the_preemption_reason() {
    let mut world = World::running(framework(false), task("t", "e"));
    world.send_update("e", "t", TaskRunning);
    let run = world.run_key("e");
    world.apply(Input::Preempt(run.container.clone()));
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Preempt(run.container.clone()));
    assert_eq!(world.summary(), [""; 0], "the executor is already terminating");
    world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
    let (task, state, reason, message) = world.updates().remove(0);
    assert_eq!((task.as_str(), reason), ("t", Some(Reason::ContainerPreempted)));
    let aware = world.workload.is_partition_aware(&framework_id());
    assert_eq!(state, if aware { TaskGone } else { TaskLost });
    assert!(message.contains("preempted"), "{message}");
}
