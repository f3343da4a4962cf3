//! The v1 executor API: `POST /api/v1/executor`.

use std::time::Duration;

use libprocess::http::{Principal, Request, Response};
use libprocess::{Future, Pid};
use mesos_api::media::ContentType;
use mesos_api::v1::executor::Event;
use mesos_api::v1::{TaskState, check_info, executor::Call, executor::call::Type, task_status::Source};
use mesos_daemon::media::{acceptable, decode_call};
use mesos_daemon::stream::EventStream;
use mesos_updates::checkpoint::Progress;
use mesos_workload::{ExecutorState, Input, Link, Phase, Subscription};

use super::{ErrorResponse, common};
use crate::process::AgentProcess;

/// The maximum number of bytes buffered for a slow executor before it is disconnected.
const STREAM_BYTES_MAX: usize = 64 * 1024 * 1024;

/// Heartbeats keep firewalls from dropping an idle stream.
const HEARTBEAT_INTERVAL: Duration = Duration::from_mins(30);

/// Handles an executor call.
pub(super) async fn call(pid: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    common::is_post(&request)?;
    let call: Call = decode_call(&request)?;
    validate(&call)
        .map_err(|error| Response::bad_request(format!("Failed to validate Executor::Call: {error}")))?;
    let principal = request.principal.clone();
    if call.r#type() == Type::Subscribe {
        let media = acceptable(&request)?;
        return subscribe(pid, call, principal, media).await;
    }
    let response = common::ask(&pid, move |agent, cx| {
        if agent.workload.phase() == Phase::Recovering {
            return Response::service_unavailable("Agent has not finished recovery");
        }
        match agent.known_executor(&call, principal.as_ref()) {
            Err(error) => error,
            Ok(ExecutorState::Registering) => Response::forbidden("Executor is not subscribed"),
            Ok(_) => agent.handle_call(cx, call),
        }
    });
    response.await
}

/// Handles `SUBSCRIBE` by opening the executor's event stream.
async fn subscribe(
    pid: Pid<AgentProcess>,
    call: Call,
    principal: Option<Principal>,
    media: ContentType,
) -> Result<Response, Response> {
    let ids = (call.framework_id.clone(), call.executor_id.clone());
    let first = common::ask(&pid, {
        let call = call.clone();
        move |agent, _cx| agent.prepare_stream(&call, principal.as_ref())
    });
    let (number, checkpoint) = first.await??;
    if let Some(checkpoint) = checkpoint {
        // After a restart, the agent waits only for executors that are known to have subscribed.
        checkpoint.await.map_err(|_| Response::service_unavailable("Agent is shutting down"))?;
    }
    let (stream, response) = EventStream::open(media, STREAM_BYTES_MAX);
    let subscribe = call.subscribe.unwrap_or_default();
    let closed = stream.closed();
    let done = common::ask(&pid, move |agent, cx| {
        let (framework, executor) = ids;
        let link = Link::Http(number);
        agent.connections.insert(number, stream);
        schedule_heartbeat(cx, number);
        cx.spawn(closed, {
            let (framework, executor, link) = (framework.clone(), executor.clone(), link.clone());
            move |agent, cx, ()| {
                agent.connections.remove(&number);
                agent.step(cx, Input::Unsubscribed { framework, executor, link });
            }
        });
        let updates = subscribe.unacknowledged_updates.into_iter().map(|update| update.status).collect();
        let kind = Subscription::Subscribe { tasks: subscribe.unacknowledged_tasks, updates };
        agent.step(cx, Input::Subscribe { framework, executor, link, kind });
    });
    done.await?;
    Ok(response)
}

/// Sends heartbeats until the stream closes.
fn schedule_heartbeat(cx: &mut libprocess::Context<AgentProcess>, connection: u64) {
    cx.delay(HEARTBEAT_INTERVAL, move |agent, cx| {
        let heartbeat = Event::heartbeat();
        if agent.connections.get(&connection).is_some_and(|stream| stream.send(&heartbeat)) {
            schedule_heartbeat(cx, connection);
        }
    });
}

impl AgentProcess {
    fn prepare_stream(
        &mut self,
        call: &Call,
        principal: Option<&Principal>,
    ) -> Result<(u64, Option<Future<Progress>>), Response> {
        self.known_executor(call, principal)?;
        self.next_connection += 1;
        let link = Link::Http(self.next_connection);
        let file = self.workload.subscription_file(&call.framework_id, &call.executor_id, &link);
        Ok((self.next_connection, file.map(|file| self.checkpoints.store(file))))
    }

    /// Returns the state of the calling executor, after checking that it exists and that the principal's
    /// claims match it.
    fn known_executor(&self, call: &Call, principal: Option<&Principal>) -> Result<ExecutorState, Response> {
        if self.workload.framework(&call.framework_id).is_none() {
            return Err(Response::bad_request("Framework cannot be found"));
        }
        let Some(executor) = self.workload.executor(&call.framework_id, &call.executor_id) else {
            return Err(Response::bad_request("Executor cannot be found"));
        };
        let claims = [
            ("fid", &call.framework_id.value),
            ("eid", &call.executor_id.value),
            ("cid", &executor.container_id.value),
        ];
        if let Some(principal) = principal {
            for (claim, expected) in claims {
                if principal.claims.get(claim) != Some(expected) {
                    let text =
                        format!("Principal '{principal}' does not have the claim '{claim}' of the executor");
                    return Err(Response::forbidden(text));
                }
            }
        }
        Ok(executor.state)
    }

    fn handle_call(&mut self, cx: &mut libprocess::Context<Self>, call: Call) -> Response {
        let kind = call.r#type();
        let (framework, executor) = (call.framework_id, call.executor_id);
        match (kind, call.update, call.message) {
            (Type::Update, Some(update), _) => {
                let update = Box::new(self.workload.wrap_status(&framework, update.status, cx.now()));
                self.step(cx, Input::Update { update, executor });
            }
            (Type::Message, _, Some(message)) => {
                self.step(cx, Input::ExecutorMessage { framework, executor, data: message.data });
            }
            (Type::Heartbeat, ..) => {}
            _ => return Response::not_implemented("unknown call type"),
        }
        Response::accepted()
    }
}

/// Validates an executor call.
fn validate(call: &Call) -> Result<(), String> {
    let expect = |present: bool, part: &str| {
        if present { Ok(()) } else { Err(format!("Expecting '{part}' to be present")) }
    };
    expect(call.r#type.is_some(), "type")?;
    match call.r#type() {
        Type::Unknown | Type::Heartbeat => Ok(()),
        Type::Subscribe => expect(call.subscribe.is_some(), "subscribe"),
        Type::Message => expect(call.message.is_some(), "message"),
        Type::Update => {
            let Some(update) = &call.update else { return expect(false, "update") };
            let status = &update.status;
            let uuid = status.uuid.as_deref().ok_or("Expecting 'uuid' to be present")?;
            mesos_updates::Uuid::from_slice(uuid)
                .map_err(|error| format!("invalid 'update.status.uuid': {error}"))?;
            if status.executor_id.as_ref().is_some_and(|id| *id != call.executor_id) {
                return Err("ExecutorID in Call does not match the one in TaskStatus".to_owned());
            }
            if status.source() != Source::Executor || status.source.is_none() {
                return Err(
                    "Received Call from an executor with a source that is not SOURCE_EXECUTOR".to_owned()
                );
            }
            if status.state() == TaskState::TaskStaging {
                return Err("Received TASK_STAGING from an executor, which is not allowed".to_owned());
            }
            check_status(status)
        }
    }
}

/// Checks that a check status sets exactly the field that matches its type.
fn check_status(status: &mesos_api::v1::TaskStatus) -> Result<(), String> {
    let Some(check) = &status.check_status else { return Ok(()) };
    let parts = (check.command.is_some(), check.http.is_some(), check.tcp.is_some());
    match (check.r#type(), parts) {
        (check_info::Type::Command, (true, false, false))
        | (check_info::Type::Http, (false, true, false))
        | (check_info::Type::Tcp, (false, false, true)) => Ok(()),
        (check_info::Type::Unknown, _) => Err("'CheckStatusInfo' must specify 'type'".to_owned()),
        (kind, _) => Err(format!(
            "'CheckStatusInfo' of type {} must set only the field for that type",
            kind.as_str_name()
        )),
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{TaskStatus, executor::call};

    use super::*;

    #[test]
    fn error_names_the_invalid_field() {
        let status = TaskStatus { uuid: Some(vec![1, 2, 3]), ..TaskStatus::default() };
        let update = call::Update { status };
        let call = Call::update(update);
        let expected = "invalid 'update.status.uuid': expected a 16-byte UUID, got 3 bytes";
        assert_eq!(validate(&call), Err(expected.to_owned()));
    }
}
