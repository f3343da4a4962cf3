//! The baseline: the minimum work of a master, which is to decode and store the agents' messages.

use std::collections::HashMap;
use std::hint::black_box;
use std::time::Duration;

use mesos_api::internal::ReregisterSlaveMessage;
use nix::time::ClockId;
use prost::Message;

use bench_support::shape::Shape;

/// Returns the CPU time for one thread to decode every agent's message with prost and insert the agents and
/// tasks into maps.
pub(crate) fn decode_and_insert(shape: Shape) -> Duration {
    let messages: Vec<Vec<u8>> = (0..shape.agents).map(|agent| shape.message(agent)).collect();
    let started = now();
    let mut agents = HashMap::new();
    let mut tasks = HashMap::new();
    for message in &messages {
        let message = ReregisterSlaveMessage::decode(&message[..]).expect("failed to decode the message");
        for task in message.tasks {
            tasks.insert((task.framework_id.value.clone(), task.task_id.value.clone()), task);
        }
        agents.insert(message.slave.id.clone().expect("the agent has no ID").value, message.slave);
    }
    let elapsed = now() - started;
    black_box((agents, tasks));
    elapsed
}

fn now() -> Duration {
    ClockId::CLOCK_THREAD_CPUTIME_ID.now().expect("failed to read the thread CPU clock").into()
}
