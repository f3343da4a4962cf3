//! A custom executor that prints each task it receives, waits briefly and reports the task as finished. Do
//! not run it directly: an agent starts it in the sandbox when its first task is launched.
//! `framework --executor` launches tasks that use it.
//!
//! ```text
//! cargo build --examples --package mesos-examples
//! cargo run --example framework -- --executor $PWD/target/debug/examples/executor
//! ```

use std::error::Error;
use std::time::Duration;

use mesos_api::v1::{KillPolicy, TaskId, TaskInfo, TaskState, TaskStatus};
use mesos_executor::{Driver, Executor, Options};

struct Greeter {
    /// Tasks that have started and are not yet terminal.
    live: Vec<TaskId>,
}

impl Executor for Greeter {
    fn launch(&mut self, driver: &Driver<Self>, task: TaskInfo) {
        println!("got {}", task.task_id);
        self.live.push(task.task_id.clone());
        driver.update(status(&task.task_id, TaskState::TaskRunning, ""));
        // Callbacks must not block: schedule a closure, which runs later with the executor's state.
        driver.after(Duration::from_millis(100), move |greeter, driver| {
            greeter.end(driver, &task.task_id, TaskState::TaskFinished, "greeted");
        });
    }

    fn kill(&mut self, driver: &Driver<Self>, task_id: TaskId, _kill_policy: Option<KillPolicy>) {
        self.end(driver, &task_id, TaskState::TaskKilled, "killed on request");
    }

    fn shutdown(&mut self, driver: &Driver<Self>) {
        for task_id in std::mem::take(&mut self.live) {
            driver.update(status(&task_id, TaskState::TaskKilled, "the executor was shut down"));
        }
        driver.stop();
    }
}

impl Greeter {
    /// Sends a terminal update unless the task is already terminal: completion can race with a kill.
    fn end(&mut self, driver: &Driver<Self>, task_id: &TaskId, state: TaskState, message: &str) {
        let Some(at) = self.live.iter().position(|live| live == task_id) else { return };
        self.live.swap_remove(at);
        driver.update(status(task_id, state, message));
    }
}

fn status(task_id: &TaskId, state: TaskState, message: &str) -> TaskStatus {
    let mut status =
        TaskStatus { task_id: task_id.clone(), message: Some(message.to_owned()), ..TaskStatus::default() };
    status.set_state(state);
    status
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    // The agent passes its address and the executor's identity in environment variables.
    let options = Options::from_env()?;
    mesos_executor::run(Greeter { live: Vec::new() }, options).await?;
    Ok(())
}
