//! The proxy process of a Docker container. For a command task, it is also the executor.

mod checks;
mod container;
mod gpus;
mod image;
mod output;
mod process;

use std::error::Error;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};
use mesos_api::v1::TaskInfo;
use mesos_api::v1::task_status::Reason;
use mesos_checks::Checks;
use mesos_executor::command::{Runtime, Started};
use mesos_linux_containerizer::ProxyProcess;
use stout::error::chain;

use crate::translate::{Plan, command, responses};
use checks::ContainerCheckRunner;
use container::Container;

/// An error whose message is reported to the framework.
type BoxError = Box<dyn Error + Send + Sync>;

/// Entry point of the program named by [`Options::executor`](crate::Options::executor). Reads all of its
/// inputs from the environment.
pub fn executor_main() -> ExitCode {
    let Some(stand_in) = ProxyProcess::from_env() else {
        eprintln!("The Docker executor must be started by an agent");
        return ExitCode::FAILURE;
    };
    run(stand_in.clone()).unwrap_or_else(|error| {
        let problem = chain(&*error);
        eprintln!("{problem}");
        // If this fails, the error is still in the sandbox's stderr.
        let _ = stand_in.report_launch_failure(&problem);
        ExitCode::FAILURE
    })
}

fn run(stand_in: ProxyProcess) -> Result<ExitCode, BoxError> {
    let plan: Arc<Plan> = Arc::new(serde_json::from_str(&stand_in.instructions()?)?);
    if plan.for_task {
        return Ok(mesos_executor::command::main_with(|options| {
            let grace_period = options.shutdown_grace_period.max(plan.stop_timeout);
            DockerRuntime { plan, stand_in, grace_period }
        }));
    }
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(run_executor(plan, stand_in))
}

/// Runs the container of a custom executor and returns its exit code.
async fn run_executor(plan: Arc<Plan>, stand_in: ProxyProcess) -> Result<ExitCode, BoxError> {
    image::ensure_present(&plan).await?;
    let (container, output) = Container::start(&plan, plan.body.clone(), stand_in).await?;
    let ended = container.wait(output).await.inspect_err(|problem| eprintln!("{problem}"));
    Ok(ended.map_or(ExitCode::FAILURE, ExitCode::from))
}

/// The command executor's runtime for running a task as a Docker container.
#[derive(Clone)]
struct DockerRuntime {
    plan: Arc<Plan>,
    stand_in: ProxyProcess,
    grace_period: Duration,
}

impl DockerRuntime {
    async fn run_task(self, task: TaskInfo, killed: BoxFuture<'static, ()>) -> Result<Started, BoxError> {
        let mut body = self.plan.body.clone();
        command::set(&mut body, &task.command.unwrap_or_default())?;
        tokio::select! {
            pulled = image::ensure_present(&self.plan) => pulled?,
            () = killed => return Err("the task was killed while its image was being pulled".into()),
        }
        let (container, output) = Container::start(&self.plan, body, self.stand_in).await?;
        Ok(Started {
            name: format!("container {}", container.name),
            data: responses::data(container.inspected.clone()),
            checks: Checks::new(
                task.check.as_ref(),
                task.health_check.as_ref(),
                ContainerCheckRunner(Arc::clone(&container)),
            ),
            ended: Arc::clone(&container).wait(output).map_ok(|code| i32::from(code) << 8).boxed(),
            signal: Box::new(move |signal| Arc::clone(&container).signal(signal).boxed()),
        })
    }
}

impl Runtime for DockerRuntime {
    fn start(
        &self,
        task: &TaskInfo,
        killed: BoxFuture<'static, ()>,
    ) -> BoxFuture<'static, Result<Started, String>> {
        let started = self.clone().run_task(task.clone(), killed);
        started.map_err(|error| format!("Failed to launch container: {}", chain(&*error))).boxed()
    }

    fn subject(&self) -> &'static str {
        "Container"
    }

    fn failure_reason(&self) -> Option<Reason> {
        Some(Reason::ContainerLaunchFailed)
    }

    fn grace_period(&self) -> Duration {
        self.grace_period
    }
}
