//! Running this process as a Windows service.

pub mod installation;

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io::{self, BufRead, BufReader};
use std::os::windows::io::IntoRawHandle;
use std::process::ExitCode;
use std::ptr::{null, null_mut};
use std::sync::OnceLock;
use std::thread::JoinHandle;
use std::time::Duration;

use tokio::sync::Notify;
use windows_service::service::{
    ServiceControl, ServiceControlAccept, ServiceExitCode, ServiceState, ServiceStatus, ServiceType,
};
use windows_service::service_control_handler::{self, ServiceControlHandlerResult, ServiceStatusHandle};
use windows_service::{define_windows_service, service_dispatcher};
use windows_sys::Win32::System::Console::{STD_ERROR_HANDLE, SetStdHandle};
use windows_sys::Win32::System::EventLog::{
    DeregisterEventSource, EVENTLOG_ERROR_TYPE, RegisterEventSourceW, ReportEventW,
};

use crate::{check, wide};

/// The source of event log entries. The service itself can be installed under any name.
const NAME: &str = "mesos";

/// The number and length of the lines of standard error that a failed service reports.
const TAIL_LINES: usize = 10;
const LINE_LENGTH_MAX: usize = 2000;

/// How long the service control manager is asked to wait for a stop.
const STOP_DURATION: Duration = Duration::from_secs(60);

/// The line that ends the captured standard error.
const END: &str = "\0";

static MAIN: OnceLock<Box<dyn Fn() -> ExitCode + Send + Sync>> = OnceLock::new();
static CONTROL: OnceLock<ServiceStatusHandle> = OnceLock::new();
static STOP: Notify = Notify::const_new();

define_windows_service!(entry_point, service_main);

/// Runs `main` as a service. If it fails, the end of its standard error goes to the Application event log.
///
/// # Errors
///
/// Fails if the service control manager did not start this process.
pub fn run(main: impl Fn() -> ExitCode + Send + Sync + 'static) -> io::Result<()> {
    MAIN.set(Box::new(main)).map_err(|_| io::ErrorKind::AlreadyExists)?;
    service_dispatcher::start(NAME, entry_point).map_err(to_io)
}

fn to_io(error: windows_service::Error) -> io::Error {
    match error {
        windows_service::Error::Winapi(error) => error,
        error => io::Error::other(error),
    }
}

/// Waits until the service is stopped or the system shuts down. Never completes outside a service.
pub async fn stop_requested() {
    STOP.notified().await;
}

fn service_main(_arguments: Vec<OsString>) {
    let control = service_control_handler::register(NAME, |control| match control {
        ServiceControl::Stop | ServiceControl::Shutdown => {
            set_state(ServiceState::StopPending, ServiceExitCode::NO_ERROR);
            STOP.notify_one();
            ServiceControlHandlerResult::NoError
        }
        ServiceControl::Interrogate => ServiceControlHandlerResult::NoError,
        _ => ServiceControlHandlerResult::NotImplemented,
    });
    let (Ok(control), Some(main)) = (control, MAIN.get()) else { return };
    let _ = CONTROL.set(control);
    set_state(ServiceState::Running, ServiceExitCode::NO_ERROR);
    let tail = capture_stderr();
    if main() == ExitCode::SUCCESS {
        return set_state(ServiceState::Stopped, ServiceExitCode::NO_ERROR);
    }
    eprintln!("\n{END}");
    report(&tail.ok().and_then(|tail| tail.join().ok()).unwrap_or_default());
    set_state(ServiceState::Stopped, ServiceExitCode::ServiceSpecific(1));
}

fn set_state(state: ServiceState, exit_code: ServiceExitCode) {
    if let Some(control) = CONTROL.get() {
        let _ = control.set_service_status(status(state, exit_code));
    }
}

fn status(state: ServiceState, exit_code: ServiceExitCode) -> ServiceStatus {
    let is_pending = state == ServiceState::StopPending;
    ServiceStatus {
        service_type: ServiceType::OWN_PROCESS,
        current_state: state,
        controls_accepted: match state {
            ServiceState::Running => ServiceControlAccept::STOP | ServiceControlAccept::SHUTDOWN,
            _ => ServiceControlAccept::empty(),
        },
        exit_code,
        checkpoint: u32::from(is_pending),
        wait_hint: if is_pending { STOP_DURATION } else { Duration::ZERO },
        process_id: None,
    }
}

/// Redirects standard error to a thread that returns the last lines before [`END`].
fn capture_stderr() -> io::Result<JoinHandle<String>> {
    let (reader, writer) = io::pipe()?;
    // SAFETY: the handle is never closed.
    check(unsafe { SetStdHandle(STD_ERROR_HANDLE, writer.into_raw_handle()) })?;
    std::thread::Builder::new().spawn(move || {
        let mut tail = VecDeque::<String>::new();
        for line in BufReader::new(reader)
            .split(b'\n')
            .map_while(Result::ok)
            .take_while(|line| line != END.as_bytes())
        {
            if tail.len() == TAIL_LINES {
                tail.pop_front();
            }
            tail.push_back(String::from_utf8_lossy(&line).chars().take(LINE_LENGTH_MAX).collect());
        }
        tail.make_contiguous().join("\r\n")
    })
}

fn report(text: &str) {
    let (name, text) = (wide(NAME), wide(text));
    // SAFETY: both strings are NUL-terminated and outlive the calls, and the handle is used only while it is open.
    unsafe {
        let source = RegisterEventSourceW(null(), name.as_ptr());
        if !source.is_null() {
            ReportEventW(source, EVENTLOG_ERROR_TYPE, 0, 1, null_mut(), 1, 0, &text.as_ptr(), null());
            DeregisterEventSource(source);
        }
    }
}
