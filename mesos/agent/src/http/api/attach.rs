//! Streaming calls that attach to the input and output of a container.

use std::sync::Arc;
use std::time::Duration;

use libprocess::http::Response;
use libprocess::{Clock, FutureError};
use mesos_access::Action;
use mesos_api::ContentType;
use mesos_api::v1::agent::call::{Type, attach_container_input};
use mesos_api::v1::agent::process_io::{self, Control, Data, control, data};
use mesos_api::v1::agent::{Call, ProcessIo};
use mesos_api::v1::{ContainerId, DurationInfo};
use mesos_containerizer_api::{
    AttachError, Attachment, ContainerClass, ContainerConfig, ContainerError, ContainerInput,
    ContainerOutput, Containerizer, Output, WindowSize,
};
use mesos_daemon::security::permission;
use mesos_daemon::stream::EventStream;
use mesos_daemon::streaming::Records;
use stout::error::chain;
use tokio::sync::oneshot;
use tracing::{info, warn};

use super::nested::{
    authorize, authorize_launch, config, container_of, launched, not_found, permission_test, prepare,
};
use super::{Incoming, common};
use crate::http::ErrorResponse;

/// The maximum amount of output buffered for a client. Beyond it, a slow client applies backpressure.
const PENDING_BYTES_MAX: usize = 1 << 20;

/// How long to wait for the container to release the input of a rejected client.
const DETACH_TIMEOUT: Duration = Duration::from_secs(1);

/// Attaches to the I/O of the requested container.
async fn attachment(incoming: &Incoming, id: &ContainerId) -> Result<Attachment, ErrorResponse> {
    incoming.view.containerizer.attach(id).await.map_err(|error| match ContainerError::of(&error) {
        // Mesos returns 404 only if the executor is unknown, and otherwise fails with an internal error.
        Some(ContainerError::Unknown { .. }) if incoming.view.owner(id).is_none() => not_found(id),
        _ => common::failed(&error),
    })
}

/// Converts an attach error into an error response.
fn attach_error_response(error: AttachError) -> ErrorResponse {
    let text = chain(&error);
    match error {
        AttachError::Busy => Response::conflict(text),
        AttachError::Refused(_) => Response::bad_request(text),
        _ => Response::internal_server_error(text),
    }
}

/// Handles `ATTACH_CONTAINER_OUTPUT`: streams the container's output from now on.
pub(super) async fn output(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    let id = container_of(&call)?;
    authorize(&incoming, Action::AttachContainerOutput, &id).await?;
    let output = attachment(&incoming, &id).await?.output().await.map_err(attach_error_response)?;
    let relay = Relay::of(&incoming);
    let (stream, response) = relay.open();
    // The task exits when the stream closes.
    let _running = incoming.agent.node().run(relay.run(output, stream));
    Ok(watched(&incoming, &id, response))
}

/// Returns a response with a container's output, which ends if the client may not attach any more.
fn watched(incoming: &Incoming, id: &ContainerId, response: Response) -> Response {
    if let Some(test) = permission_test(incoming, Action::AttachContainerOutput, id) {
        permission::watch(incoming.agent.node(), &response, test);
    }
    incoming.media.response.label(response)
}

/// Handles `LAUNCH_NESTED_CONTAINER_SESSION`: launches a container that is destroyed when the response stream
/// closes.
pub(super) async fn session(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    let id = container_of(&call)?;
    let launch = call.launch_nested_container_session.unwrap_or_default();
    let command = launch.command.unwrap_or_default();
    authorize_launch(
        &incoming,
        Action::LaunchNestedContainerSession,
        &id,
        &command,
        launch.container.as_ref(),
    )
    .await?;
    authorize(&incoming, Action::AttachContainerOutput, &id).await?;
    let mut config = ContainerConfig {
        session: true,
        class: ContainerClass::Debug,
        ..config(&incoming, &id, command, launch.container)
    };
    prepare(&incoming, &id, &mut config).await?;
    let (sender, receiver) = oneshot::channel();
    let session = Session {
        containerizer: Arc::clone(&incoming.view.containerizer),
        id: id.clone(),
        relay: Relay::of(&incoming),
    };
    // Run in a separate task, because the client may disconnect at any time, even during the launch.
    let _running = incoming.agent.node().run(session.run(config, sender));
    let response = receiver.await.map_err(|_| common::failed(&FutureError::Abandoned))??;
    Ok(watched(&incoming, &id, response))
}

/// Replaces the error of a session with 503 if the agent is exhausted, so that it does not count as a failed check.
fn unless_exhausted(error: ErrorResponse) -> ErrorResponse {
    match mesos_os::shortage::is_exhausted() {
        true => Response::service_unavailable("the agent is short of processes or file descriptors"),
        false => error,
    }
}

/// A nested container session in progress.
struct Session {
    containerizer: Arc<dyn Containerizer>,
    id: ContainerId,
    relay: Relay,
}

impl Session {
    async fn run(self, config: ContainerConfig, sender: oneshot::Sender<Result<Response, ErrorResponse>>) {
        match launched(self.containerizer.launch(&self.id, config).await) {
            Ok(true) => {}
            Ok(false) => {
                let _ = sender.send(Ok(Response::accepted()));
                return;
            }
            Err(error) => {
                let _ = sender.send(Err(unless_exhausted(error)));
                return;
            }
        }
        let attached = async {
            let attachment =
                self.containerizer.attach(&self.id).await.map_err(|error| common::failed(&error))?;
            attachment.output().await.map_err(attach_error_response)
        };
        match attached.await.map_err(unless_exhausted) {
            Ok(output) => {
                let (stream, response) = self.relay.open();
                // If the client is gone, dropping the response closes the stream.
                let _ = sender.send(Ok(response));
                self.relay.run(output, stream).await;
            }
            Err(error) => {
                let _ = sender.send(Err(error));
            }
        }
        info!(container = ?self.id.value, "nested container session finished");
        if let Err(error) = self.containerizer.destroy(&self.id).await {
            warn!(container = ?self.id.value, error = %chain(&error), "failed to destroy the session's container");
        }
    }
}

/// Relays a container's output to a client.
struct Relay {
    content_type: ContentType,
    clock: Clock,
    heartbeat_interval: Duration,
}

impl Relay {
    fn of(incoming: &Incoming) -> Self {
        Self {
            content_type: incoming.media.response.message(),
            clock: incoming.agent.node().clock().clone(),
            heartbeat_interval: incoming.view.setup.flags.http_heartbeat_interval,
        }
    }

    fn open(&self) -> (EventStream, Response) {
        EventStream::open(self.content_type, PENDING_BYTES_MAX)
    }

    /// Relays output until the container exits or the client disconnects.
    async fn run(self, mut output: ContainerOutput, stream: EventStream) {
        let mut closed = std::pin::pin!(stream.closed());
        let mut heartbeat = self.clock.sleep(self.heartbeat_interval);
        loop {
            tokio::select! {
                () = &mut closed => return,
                _ = &mut heartbeat => {
                    stream.send(&self.heartbeat());
                    heartbeat = self.clock.sleep(self.heartbeat_interval);
                }
                next = output.next() => match next {
                    Ok(Some(output)) => {
                        stream.send(&record(output));
                    }
                    Ok(None) => return stream.close(),
                    Err(error) => return stream.fail(&chain(&error)),
                },
            }
            stream.drained().await;
        }
    }

    fn heartbeat(&self) -> ProcessIo {
        let nanoseconds = i64::try_from(self.heartbeat_interval.as_nanos()).unwrap_or(i64::MAX);
        let control = Control::heartbeat(control::Heartbeat { interval: Some(DurationInfo { nanoseconds }) });
        ProcessIo::control(control)
    }
}

fn record(output: Output) -> ProcessIo {
    let (kind, bytes) = match output {
        Output::Stdout(bytes) => (data::Type::Stdout, bytes),
        Output::Stderr(bytes) => (data::Type::Stderr, bytes),
    };
    let data = Data { r#type: Some(kind as i32), data: Some(bytes) };
    ProcessIo::data(data)
}

/// Handles `ATTACH_CONTAINER_INPUT`. The first record identifies the container, and the others carry its
/// input. Responds once all input is written or the container exits.
pub(super) async fn input(
    incoming: Incoming,
    call: Call,
    records: Records,
) -> Result<Response, ErrorResponse> {
    let attach = call.attach_container_input.clone().unwrap_or_default();
    if attach.r#type() != attach_container_input::Type::ContainerId {
        return Err(Response::bad_request("Expecting 'attach_container_input.type' to be CONTAINER_ID"));
    }
    let id = container_of(&call)?;
    authorize(&incoming, Action::AttachContainerInput, &id).await?;
    let mut input = attachment(&incoming, &id).await?.input().await.map_err(attach_error_response)?;
    let written = match permission_test(&incoming, Action::AttachContainerInput, &id) {
        None => write_all(&mut input, records).await,
        Some(test) => tokio::select! {
            written = write_all(&mut input, records) => written,
            () = permission::lost(incoming.agent.node().clock().clone(), test) => Err(Response::forbidden(permission::REASON)),
        },
    };
    if written.is_err() {
        // Release the input so that the next client can attach.
        let leave = async { input.finish().await.is_ok() && input.response().await.is_ok() };
        let _ = tokio::time::timeout(DETACH_TIMEOUT, leave).await;
    }
    written.map(|()| Response::ok())
}

async fn write_all(input: &mut ContainerInput, mut records: Records) -> Result<(), ErrorResponse> {
    loop {
        let record = tokio::select! {
            // The container has already responded, so any remaining input is discarded.
            result = input.response() => return result.map_err(attach_error_response),
            record = records.next::<Call>() => record?,
        };
        let written = match record {
            None => break,
            Some(call) => match parse_input_record(&call).map_err(Response::bad_request)? {
                InputRecord::Data(data) if data.is_empty() => input.close().await,
                InputRecord::Data(data) => input.write(&data).await,
                InputRecord::Size(size) => input.resize(size).await,
                InputRecord::Heartbeat => Ok(()),
            },
        };
        if written.is_err() {
            return input.response().await.map_err(attach_error_response);
        }
    }
    // If the container has exited in the meantime, its response is already available.
    let _ = input.finish().await;
    input.response().await.map_err(attach_error_response)
}

/// The content of one input record.
#[derive(Debug, PartialEq)]
enum InputRecord {
    /// Bytes for stdin. Empty data means EOF.
    Data(Vec<u8>),
    Size(WindowSize),
    /// A heartbeat from the client.
    Heartbeat,
}

fn parse_input_record(call: &Call) -> Result<InputRecord, String> {
    let missing = |what: &str| format!("Expecting '{what}' to be present");
    if call.r#type() != Type::AttachContainerInput {
        return Err("Expecting 'type' to be ATTACH_CONTAINER_INPUT".to_owned());
    }
    let attach = call.attach_container_input.as_ref().ok_or_else(|| missing("attach_container_input"))?;
    if attach.r#type() != attach_container_input::Type::ProcessIo {
        return Err(format!(
            "Expecting 'attach_container_input.type' to be 'PROCESS_IO' instead of: '{}'",
            attach.r#type().as_str_name()
        ));
    }
    let process_io = attach.process_io.as_ref();
    let process_io = process_io.ok_or_else(|| missing("attach_container_input.process_io"))?;
    match process_io.r#type.map(|_| process_io.r#type()) {
        None => Err(missing("process_io.type")),
        Some(process_io::Type::Unknown) => Err("'process_io.type' is unknown".to_owned()),
        Some(process_io::Type::Data) => {
            let data = process_io.data.as_ref().ok_or_else(|| missing("process_io.data"))?;
            if data.r#type.is_none() {
                return Err(missing("process_io.data.type"));
            }
            if data.r#type() != data::Type::Stdin {
                return Err("Expecting 'process_io.data.type' to be 'STDIN'".to_owned());
            }
            data.data.clone().map(InputRecord::Data).ok_or_else(|| missing("process_io.data.data"))
        }
        Some(process_io::Type::Control) => {
            let control = process_io.control.as_ref().ok_or_else(|| missing("process_io.control"))?;
            match control.r#type.map(|_| control.r#type()) {
                None => Err(missing("process_io.control.type")),
                Some(control::Type::Unknown) => Err("'process_io.control.type' is unknown".to_owned()),
                Some(control::Type::Heartbeat) if control.heartbeat.is_none() => {
                    Err(missing("process_io.control.heartbeat"))
                }
                Some(control::Type::Heartbeat) => Ok(InputRecord::Heartbeat),
                Some(control::Type::TtyInfo) => {
                    let info = control.tty_info.as_ref();
                    let info = info.ok_or_else(|| missing("process_io.control.tty_info"))?;
                    WindowSize::of(info).map(InputRecord::Size).ok_or_else(|| missing("tty_info.window_size"))
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(process_io: &str) -> Result<InputRecord, String> {
        let json = format!(
            r#"{{"type":"ATTACH_CONTAINER_INPUT","attach_container_input":{{"type":"PROCESS_IO","process_io":{process_io}}}}}"#
        );
        parse_input_record(&mesos_api::json::from_str(&json).unwrap())
    }

    #[test]
    fn parses_data_window_size_and_heartbeat_records() {
        let data = r#"{"type":"DATA","data":{"type":"STDIN","data":"aGk="}}"#;
        assert_eq!(read(data), Ok(InputRecord::Data(b"hi".to_vec())));
        assert_eq!(
            read(r#"{"type":"DATA","data":{"type":"STDIN","data":""}}"#),
            Ok(InputRecord::Data(Vec::new()))
        );
        let size = r#"{"type":"CONTROL","control":{"type":"TTY_INFO","tty_info":{"window_size":{"rows":2,"columns":3}}}}"#;
        assert_eq!(read(size), Ok(InputRecord::Size(WindowSize { rows: 2, columns: 3 })));
        let heartbeat =
            r#"{"type":"CONTROL","control":{"type":"HEARTBEAT","heartbeat":{"interval":{"nanoseconds":1}}}}"#;
        assert_eq!(read(heartbeat), Ok(InputRecord::Heartbeat));
    }

    #[test]
    fn error_names_the_missing_record_field() {
        for (process_io, named) in [
            ("{}", "'process_io.type'"),
            (r#"{"type":"DATA"}"#, "'process_io.data'"),
            (r#"{"type":"DATA","data":{}}"#, "'process_io.data.type'"),
            (r#"{"type":"DATA","data":{"type":"STDOUT","data":""}}"#, "to be 'STDIN'"),
            (r#"{"type":"DATA","data":{"type":"STDIN"}}"#, "'process_io.data.data'"),
            (r#"{"type":"CONTROL","control":{"type":"TTY_INFO","tty_info":{}}}"#, "'tty_info.window_size'"),
            (r#"{"type":"CONTROL","control":{"type":"HEARTBEAT"}}"#, "'process_io.control.heartbeat'"),
        ] {
            let problem = read(process_io).unwrap_err();
            assert!(problem.contains(named), "{process_io}: {problem}");
        }
        let first = r#"{"type":"ATTACH_CONTAINER_INPUT","attach_container_input":{"type":"CONTAINER_ID","container_id":{"value":"a"}}}"#;
        let problem = parse_input_record(&mesos_api::json::from_str(first).unwrap()).unwrap_err();
        assert!(problem.contains("instead of: 'CONTAINER_ID'"), "{problem}");
    }
}
