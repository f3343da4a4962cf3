//! A fake agent that tests control.

// The tests of the command executor use these helpers with a Unix shell.
#![cfg_attr(windows, allow(unused))]

mod fixture;

use std::time::Duration;

use libprocess::http::{Reply, Request, Response, Writer, pipe};
use libprocess::{Context, Node, Pid, Process, Promise};
use mesos_api::v1::executor::{Call, Event, call, event};
use mesos_api::v1::framework_info::{Capability, capability};
use mesos_api::v1::{ContainerId, TaskGroupInfo, TaskInfo, TaskState, TaskStatus, agent};
use mesos_api::{ContentType, json, recordio};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

pub(crate) use fixture::{Fixture, health_check, shell, task};

use crate::{Executor, Options, RunError, run};

/// Timeout for any step of a test.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The duration of a launch that waits for a slow module.
pub(crate) const SLOW_LAUNCH: Duration = Duration::from_millis(3500);

struct FakeAgentProcess {
    calls: mpsc::UnboundedSender<Call>,
    stream: Option<(Writer, ContentType)>,
    /// Error responses for the next subscriptions, in order.
    refusals: Vec<Response>,
    nested: Vec<Nested>,
    /// The number of the next sessions that fail to launch.
    refused_sessions: usize,
    /// The number of the next waits that get status 500 for a failed module.
    failing_waits: usize,
}

/// A fake nested container.
struct Nested {
    id: ContainerId,
    command: String,
    signals: Vec<i32>,
    exit_status: Option<i32>,
    waiting: Vec<Promise<Response>>,
    /// The output of a session.
    session: Option<Writer>,
    removed: bool,
}

impl Nested {
    fn wait_response(&self, exit_status: i32) -> Response {
        let ended =
            agent::response::WaitNestedContainer { exit_status: Some(exit_status), ..Default::default() };
        let response = agent::Response { wait_nested_container: Some(ended), ..agent::Response::default() };
        Response::json(json::to_vec(&response))
    }

    fn end(&mut self, exit_status: i32) {
        self.session = None;
        self.exit_status = Some(exit_status);
        let wait_responses: Vec<Response> =
            self.waiting.iter().map(|_| self.wait_response(exit_status)).collect();
        self.waiting
            .drain(..)
            .zip(wait_responses)
            .for_each(|(promise, wait_response)| promise.set(wait_response));
    }
}

impl Process for FakeAgentProcess {
    const ID_PREFIX: &'static str = "slave";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route("/api/v1/executor", "the executor API", |p, _, request| p.call(&request));
        cx.route("/api/v1", "the operator API", |p, cx, request| p.operate(cx, &request));
    }
}

impl FakeAgentProcess {
    fn call(&mut self, request: &Request) -> Reply {
        let content_type = ContentType::from_name(request.header("content-type").unwrap()).unwrap();
        let call: Call = content_type.decode(&request.body).unwrap();
        let subscribes = call.r#type() == call::Type::Subscribe;
        self.calls.send(call).unwrap();
        if !subscribes {
            return Response::accepted().into();
        }
        if !self.refusals.is_empty() {
            return self.refusals.remove(0).into();
        }
        let (writer, reader) = pipe(1 << 20);
        self.stream = Some((writer, content_type));
        Response::stream(content_type.name(), reader).into()
    }

    /// Starts a session. It exits immediately if its command is a number, and otherwise when its connection
    /// closes. The output of `slow-cleanup` ends at once, but its container only when a test ends it. The launch
    /// of `slow-launch` takes [`SLOW_LAUNCH`].
    fn session(
        &mut self,
        cx: &mut Context<Self>,
        launch: agent::call::LaunchNestedContainerSession,
    ) -> Reply {
        if self.refused_sessions > 0 {
            self.refused_sessions -= 1;
            return Response::bad_request("a module has failed").into();
        }
        let command = launch.command.unwrap().value.unwrap();
        let (writer, reader) = pipe(1 << 20);
        let (id, exit_status) = (launch.container_id, command.parse().ok());
        let closed = id.clone();
        cx.run(writer.closed(), move |p, _, ()| {
            let nested = p.nested.iter_mut().find(|nested| nested.id == closed).unwrap();
            if nested.exit_status.is_none() && nested.session.is_some() {
                nested.end(9);
            }
        });
        let is_running = exit_status.is_none() && command != "slow-cleanup";
        let session = is_running.then_some(writer);
        let (signals, waiting) = (Vec::new(), Vec::new());
        let delay = if command == "slow-launch" { SLOW_LAUNCH } else { Duration::ZERO };
        self.nested.push(Nested { id, command, signals, exit_status, waiting, session, removed: false });
        let launched = cx.node().clock().sleep(delay);
        Reply::later(async move {
            let _ = launched.await;
            Response::stream("application/recordio", reader)
        })
    }

    /// Handles an operator call. A container's command selects its behavior: a number exits immediately with
    /// that wait status, `refuse` fails to launch, `stubborn` exits only on SIGKILL, `unwaitable` fails each
    /// wait, and any other exits on any signal.
    fn operate(&mut self, cx: &mut Context<Self>, request: &Request) -> Reply {
        let call: agent::Call = json::from_slice(&request.body).unwrap();
        if let Some(launch) = call.launch_nested_container_session {
            assert_eq!(request.header("accept"), Some("application/recordio"));
            return self.session(cx, launch);
        }
        if let Some(launch) = call.launch_nested_container {
            let command = launch.command.unwrap().value.unwrap();
            if command == "refuse" {
                return Response::bad_request("no such thing").into();
            }
            let exit_status = command.parse().ok();
            let (signals, mut waiting) = (Vec::new(), Vec::new());
            let mut reply = Response::ok().into();
            if command == "pulling" {
                let (promise, ended) = Promise::pair();
                waiting.push(promise);
                reply = Reply::later(async move {
                    let _ = ended.await;
                    Response::bad_request("destroyed")
                });
            }
            let id = launch.container_id;
            let (session, removed) = (None, false);
            self.nested.push(Nested { id, command, signals, exit_status, waiting, session, removed });
            return reply;
        }
        let of = |id: &ContainerId| self.nested.iter().position(|nested| nested.id == *id);
        if let Some(wait) = call.wait_nested_container {
            if self.failing_waits > 0 {
                self.failing_waits -= 1;
                return Response::internal_server_error("a module has failed").into();
            }
            let Some(index) = of(&wait.container_id) else { return Response::not_found().into() };
            let nested = &mut self.nested[index];
            if nested.command == "unwaitable" {
                let response = Response::internal_server_error("the container is broken");
                return response.with_header(mesos_task_options::CONTAINER_FAILURE_HEADER, "true").into();
            }
            if let Some(exit_status) = nested.exit_status {
                return nested.wait_response(exit_status).into();
            }
            let promise = Promise::new();
            let wait_response = promise.future();
            nested.waiting.push(promise);
            return Reply::later(
                async move { wait_response.await.unwrap_or_else(|_| Response::not_found()) },
            );
        }
        if let Some(kill) = call.kill_nested_container {
            let Some(index) = of(&kill.container_id) else { return Response::not_found().into() };
            let nested = &mut self.nested[index];
            nested.signals.push(kill.signal());
            if nested.command != "stubborn" || kill.signal() == 9 {
                nested.end(kill.signal());
            }
            return Response::ok().into();
        }
        let remove = call.remove_nested_container.unwrap();
        if let Some(index) = of(&remove.container_id) {
            self.nested[index].removed = true;
        }
        Response::ok().into()
    }
}

/// An agent with one executor.
pub(crate) struct FakeAgent {
    pub(crate) node: Node,
    process: Pid<FakeAgentProcess>,
    calls: mpsc::UnboundedReceiver<Call>,
    pub(crate) options: Options,
    pub(crate) capabilities: Vec<capability::Type>,
}

impl FakeAgent {
    pub(crate) async fn start() -> Self {
        Self::refusing(Vec::new()).await
    }

    pub(crate) async fn refusing(refusals: Vec<Response>) -> Self {
        let node = Node::builder().start().await.unwrap();
        let (sender, calls) = mpsc::unbounded_channel();
        let process = node
            .spawn_as(
                "slave(1)",
                FakeAgentProcess {
                    calls: sender,
                    stream: None,
                    refusals,
                    nested: Vec::new(),
                    refused_sessions: 0,
                    failing_waits: 0,
                },
            )
            .unwrap();
        let options = Options {
            framework_id: "framework".into(),
            executor_id: "executor".into(),
            agent_url: format!("http://{}/slave(1)", node.address()),
            sandbox: std::env::temp_dir(),
            checkpoint: true,
            recovery_timeout: Duration::from_secs(60),
            subscription_backoff_max: Duration::from_millis(20),
            shutdown_grace_period: Duration::from_secs(20),
            first_subscription_timeout: Duration::from_secs(20),
            authentication_token: None,
            content_type: ContentType::Json,
            exits_process: false,
        };
        Self { node, process, calls, options, capabilities: Vec::new() }
    }

    pub(crate) fn run<E: Executor>(&self, executor: E) -> JoinHandle<Result<(), RunError>> {
        tokio::spawn(run(executor, self.options.clone()))
    }

    pub(crate) async fn next_call(&mut self) -> Call {
        tokio::time::timeout(TIMEOUT, self.calls.recv()).await.expect("a call arrives in time").unwrap()
    }

    /// Receives the subscription and confirms it.
    pub(crate) async fn subscribe(&mut self) -> call::Subscribe {
        let call = self.next_call().await;
        assert_eq!(
            (call.framework_id.value.as_str(), call.executor_id.value.as_str()),
            ("framework", "executor")
        );
        let mut subscribed =
            event::Subscribed { container_id: Some(ContainerId::from("root")), ..Default::default() };
        subscribed.framework_info.capabilities =
            self.capabilities.iter().map(|kind| Capability { r#type: Some(*kind as i32) }).collect();
        subscribed.agent_info.hostname = "host".into();
        let kind = event::Type::Subscribed;
        self.event(kind, Event { subscribed: Some(subscribed), ..Default::default() }).await;
        call.subscribe.expect("a subscription")
    }

    pub(crate) async fn event(&self, kind: event::Type, event: Event) {
        let event = Event { r#type: Some(kind as i32), ..event };
        let written = self.process.ask(move |p, _| {
            let (writer, content_type) = p.stream.as_ref().expect("a subscription");
            writer.write(recordio::encode(&content_type.encode(&event)))
        });
        assert_eq!(written.await, Ok(true));
    }

    pub(crate) async fn fail_waits(&self, count: usize) {
        self.process.ask(move |p, _| p.failing_waits = count).await.unwrap();
    }

    pub(crate) async fn refuse_sessions(&self, count: usize) {
        self.process.ask(move |p, _| p.refused_sessions = count).await.unwrap();
    }

    pub(crate) async fn launch(&self, task: TaskInfo) {
        let launch = Some(event::Launch { task });
        self.event(event::Type::Launch, Event { launch, ..Default::default() }).await;
    }

    pub(crate) async fn launch_group(&self, tasks: Vec<TaskInfo>) {
        let launch_group = Some(event::LaunchGroup { task_group: TaskGroupInfo { tasks } });
        self.event(event::Type::LaunchGroup, Event { launch_group, ..Default::default() }).await;
    }

    /// Returns, for each container with this command, the signals that it received and whether it was
    /// removed.
    pub(crate) async fn nested(&self, command: &'static str) -> Vec<(Vec<i32>, bool)> {
        let found = self.process.ask(move |p, _| {
            let mine = p.nested.iter().filter(|nested| nested.command == command);
            mine.map(|nested| (nested.signals.clone(), nested.removed)).collect()
        });
        found.await.unwrap()
    }

    /// Terminates the newest container with this command.
    pub(crate) async fn end(&self, command: &'static str, exit_status: i32) {
        let ended = self.process.ask(move |p, _| {
            let mut mine = p.nested.iter_mut().filter(|nested| nested.command == command);
            mine.next_back().expect("such a container").end(exit_status);
        });
        ended.await.unwrap();
    }

    pub(crate) async fn kill(&self, task: &str, grace: Option<Duration>) {
        let nanoseconds = grace.map(|grace| grace.as_nanos() as i64);
        let grace_period = nanoseconds.map(|nanoseconds| mesos_api::v1::DurationInfo { nanoseconds });
        let kill_policy = Some(mesos_api::v1::KillPolicy { grace_period });
        let kill = Some(event::Kill { task_id: task.into(), kill_policy });
        self.event(event::Type::Kill, Event { kill, ..Default::default() }).await;
    }

    pub(crate) async fn shut_down(&self) {
        self.event(event::Type::Shutdown, Event::default()).await;
    }

    pub(crate) async fn acknowledge(&self, status: &TaskStatus) {
        let (task_id, uuid) = (status.task_id.clone(), status.uuid().to_vec());
        let acknowledged = Some(event::Acknowledged { task_id, uuid });
        self.event(event::Type::Acknowledged, Event { acknowledged, ..Default::default() }).await;
    }

    /// Returns the next update, asserting that it has this state.
    pub(crate) async fn update(&mut self, state: TaskState) -> TaskStatus {
        let call = self.next_call().await;
        let status = call.update.unwrap_or_else(|| panic!("an update, not {:?}", call.r#type)).status;
        assert_eq!(status.state(), state, "{status:?}");
        assert_eq!(status.uuid().len(), 16);
        status
    }

    /// Acknowledges and returns the next update, asserting that it has this state.
    pub(crate) async fn expect(&mut self, state: TaskState) -> TaskStatus {
        let status = self.update(state).await;
        self.acknowledge(&status).await;
        status
    }

    /// Breaks the event stream.
    pub(crate) async fn disconnect(&self) {
        self.process.ask(|p, _| p.stream.take().map(|(writer, _)| writer.fail("gone"))).await.unwrap();
    }
}

/// Waits for an executor to exit.
pub(crate) async fn ended(running: JoinHandle<Result<(), RunError>>) -> Result<(), RunError> {
    tokio::time::timeout(TIMEOUT, running).await.expect("the executor exits in time").unwrap()
}
