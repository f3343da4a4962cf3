//! Property tests over arbitrary sequences of inputs.

use std::collections::BTreeMap;

use mesos_api::v1::{TaskId, TaskState};
use mesos_resources::Resources;
use proptest::prelude::*;

use super::world::{World, executor_id, executor_update, framework, framework_id, registered, task, task_id};
use crate::{Effect, ExecutorState, Input, Link, RunKey, Subscription, Termination};

#[derive(Debug, Clone, Copy)]
enum Step {
    Run(u8, u8),
    Group(u8),
    Authorized(bool),
    Subscribe(u8),
    Prepared,
    Update(u8, u8, u8),
    Annotated,
    Acknowledged(u8),
    Kill(u8),
    Shutdown(u8),
    Terminated(u8),
    Timer,
    ShutdownFramework,
    Disconnect,
    Register,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => (0u8..5, 0u8..2).prop_map(|(task, executor)| Step::Run(task, executor)),
        1 => (0u8..5).prop_map(Step::Group),
        5 => prop::bool::weighted(0.9).prop_map(Step::Authorized),
        3 => (0u8..2).prop_map(Step::Subscribe),
        4 => Just(Step::Prepared),
        4 => (0u8..2, 0u8..5, 0u8..3).prop_map(|(executor, task, state)| Step::Update(executor, task, state)),
        4 => Just(Step::Annotated),
        3 => (0u8..5).prop_map(Step::Acknowledged),
        2 => (0u8..5).prop_map(Step::Kill),
        1 => (0u8..2).prop_map(Step::Shutdown),
        2 => (0u8..2).prop_map(Step::Terminated),
        2 => Just(Step::Timer),
        1 => Just(Step::ShutdownFramework),
        1 => Just(Step::Disconnect),
        2 => Just(Step::Register),
    ]
}

/// The effects that the agent's environment has yet to complete.
#[derive(Default)]
struct Environment {
    launches: Vec<u64>,
    prepares: Vec<(RunKey, Vec<TaskId>)>,
    annotations: Vec<Effect>,
    timers: Vec<Input>,
    containers: BTreeMap<String, RunKey>,
    numbers: u8,
}

impl Environment {
    fn record(&mut self, effects: &[Effect]) {
        for effect in effects {
            match effect {
                Effect::Authorize { launch, .. } => self.launches.push(*launch),
                Effect::Launch(launch) => {
                    self.containers.insert(launch.run.container.value.clone(), launch.run.clone());
                }
                Effect::Prepare { run, tasks, .. } => self.prepares.push((run.clone(), tasks.clone())),
                Effect::Annotate { .. } => self.annotations.push(effect.clone()),
                Effect::After(_, input) => self.timers.push((**input).clone()),
                _ => {}
            }
        }
    }

    fn input(&mut self, step: Step) -> Option<Input> {
        let name = |number: u8| format!("t{number}");
        Some(match step {
            Step::Run(number, executor) => Input::RunTask {
                framework: Box::new(framework(true)),
                pid: None,
                task: Box::new(task(&name(number), &format!("e{executor}"))),
                launch_executor: None,
                versions: Vec::new(),
            },
            Step::Group(number) => Input::RunTaskGroup {
                framework: Box::new(framework(true)),
                executor: Box::new(super::world::executor_info("e0")),
                tasks: [number, number + 10].map(|number| task(&name(number), "e0")).to_vec(),
                launch_executor: None,
                versions: Vec::new(),
            },
            Step::Authorized(yes) => {
                let launch = self.launches.pop()?;
                let outcome =
                    if yes { Ok(BTreeMap::new()) } else { Err(crate::Refusal::Denied("no".to_owned())) };
                Input::Authorized { framework: framework_id(), launch, outcome }
            }
            Step::Subscribe(executor) => Input::Subscribe {
                framework: framework_id(),
                executor: executor_id(&format!("e{executor}")),
                link: Link::Http(u64::from(self.numbers)),
                kind: Subscription::Subscribe { tasks: Vec::new(), updates: Vec::new() },
            },
            Step::Prepared => {
                let (run, tasks) = self.prepares.pop()?;
                Input::Prepared { run, tasks, outcome: Ok(()) }
            }
            Step::Update(executor, number, state) => {
                let states = [TaskState::TaskRunning, TaskState::TaskFinished, TaskState::TaskFailed];
                self.numbers = self.numbers.wrapping_add(1);
                let update = executor_update(&name(number), states[usize::from(state)], self.numbers);
                Input::Update { update: Box::new(update), executor: executor_id(&format!("e{executor}")) }
            }
            Step::Annotated => match self.annotations.pop()? {
                Effect::Annotate { update, executor, .. } => Input::Annotated { update, executor },
                _ => return None,
            },
            Step::Acknowledged(number) => Input::Acknowledged {
                framework: framework_id(),
                task: task_id(&name(number)),
                finished: true,
            },
            Step::Kill(number) => {
                Input::KillTask { framework: framework_id(), task: task_id(&name(number)), kill_policy: None }
            }
            Step::Shutdown(executor) => Input::ShutdownExecutor {
                framework: framework_id(),
                executor: executor_id(&format!("e{executor}")),
            },
            Step::Terminated(at) => {
                let key = self.containers.keys().nth(usize::from(at))?.clone();
                let run = self.containers.remove(&key)?;
                Input::Terminated { run, termination: Ok(Some(Termination::default())) }
            }
            Step::Timer => self.timers.pop()?,
            Step::ShutdownFramework => Input::ShutdownFramework(framework_id()),
            Step::Disconnect => Input::Disconnected,
            Step::Register => Input::Registered(mesos_api::v1::AgentId { value: "S0".into() }),
        })
    }
}

/// Checks the invariants: each task is in exactly one collection, and a framework's allocation includes those
/// of its executors.
fn check(world: &World) {
    for framework in world.workload.frameworks().values() {
        assert!(!framework.is_idle(), "an idle framework is kept");
        let mut sum = Resources::new();
        for executor in framework.executors.values() {
            let mut seen: Vec<&String> = executor.queued.iter().map(|task| &task.task_id.value).collect();
            seen.extend(executor.launched.keys().chain(executor.terminated.keys()));
            let all = seen.len();
            seen.sort_unstable();
            seen.dedup();
            assert_eq!(seen.len(), all, "a task is in two places");
            sum += executor.allocated();
            if executor.state == ExecutorState::Terminated {
                assert!(executor.has_incomplete_tasks(), "a terminated executor without tasks is kept");
                assert!(executor.queued.is_empty() && executor.launched.is_empty() || framework.terminating);
            }
        }
        assert!(framework.allocated().contains(&sum));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    /// For any sequence of inputs, the invariants hold and everything that is started is eventually removed.
    #[test]
    fn invariants_hold_for_any_input_sequence(steps in prop::collection::vec(step(), 0..80)) {
        let mut world = registered();
        let mut environment = Environment::default();
        for step in steps {
            let Some(input) = environment.input(step) else { continue };
            // The master never reuses the ID of a live task.
            if let Input::RunTask { task, .. } = &input
                && world.workload.framework(&framework_id()).is_some_and(|found| found.has_task(&task.task_id.value))
            {
                continue;
            }
            if let Input::RunTaskGroup { tasks, .. } = &input
                && world.workload.framework(&framework_id()).is_some_and(|found| {
                    tasks.iter().any(|task| found.has_task(&task.task_id.value))
                })
            {
                continue;
            }
            world.apply(input);
            environment.record(&world.effects);
            check(&world);
        }
        // Terminate all containers and acknowledge all updates.
        world.apply(Input::Registered(mesos_api::v1::AgentId { value: "S0".into() }));
        while let Some(launch) = environment.launches.pop() {
            world.allow(launch);
            environment.record(&world.effects);
        }
        while let Some((_, run)) = environment.containers.pop_first() {
            world.apply(Input::Terminated { run, termination: Ok(None) });
            environment.record(&world.effects);
        }
        let tasks: Vec<String> = (0..15).map(|number| format!("t{number}")).collect();
        for task in &tasks {
            world.acknowledge(task, true);
        }
        prop_assert!(world.workload.frameworks().is_empty(), "{:?}", world.workload.frameworks());
    }
}
