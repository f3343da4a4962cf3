//! Registers services with the service control manager. All of this needs an administrator.

use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use windows_service::service::{
    Service, ServiceAccess, ServiceAction, ServiceActionType, ServiceErrorControl, ServiceFailureActions,
    ServiceFailureResetPeriod, ServiceInfo, ServiceStartType, ServiceState, ServiceType,
};
use windows_service::service_manager::{ServiceManager, ServiceManagerAccess};
use windows_sys::Win32::Foundation::{ERROR_INVALID_LEVEL, ERROR_SERVICE_DOES_NOT_EXIST};

use super::{STOP_DURATION, to_io};

/// The delays before the first restarts. The last one repeats.
const RESTART_DELAYS_SECS: [u64; 3] = [5, 10, 30];
const FAILURE_COUNT_RESET: Duration = Duration::from_secs(3600);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A registered service.
pub struct Installed(Service);

/// Returns the virtual account that Windows provides for a service.
pub fn account(name: &str) -> String {
    format!(r"NT SERVICE\{name}")
}

fn manager() -> io::Result<ServiceManager> {
    let access = ServiceManagerAccess::CONNECT | ServiceManagerAccess::CREATE_SERVICE;
    ServiceManager::local_computer(None::<&str>, access).map_err(to_io)
}

impl Installed {
    /// Returns the service with this name, if there is one.
    pub fn find(name: &str) -> io::Result<Option<Self>> {
        match manager()?.open_service(name, ServiceAccess::ALL_ACCESS).map_err(to_io) {
            Err(error) if error.raw_os_error() == Some(ERROR_SERVICE_DOES_NOT_EXIST.cast_signed()) => {
                Ok(None)
            }
            opened => opened.map(|service| Some(Self(service))),
        }
    }

    /// Creates or replaces a service that starts with the system, and again after any failure.
    pub fn register(name: &str, program: &Path, arguments: &[String]) -> io::Result<Self> {
        let info = ServiceInfo {
            name: name.into(),
            display_name: name.into(),
            service_type: ServiceType::OWN_PROCESS,
            start_type: ServiceStartType::AutoStart,
            error_control: ServiceErrorControl::Normal,
            executable_path: program.to_owned(),
            launch_arguments: arguments.iter().map(Into::into).collect(),
            dependencies: Vec::new(),
            account_name: Some(account(name).into()),
            account_password: None,
        };
        let service = match Self::find(name)? {
            Some(Self(service)) => service.change_config(&info).map(|()| service),
            None => manager()?.create_service(&info, ServiceAccess::ALL_ACCESS),
        };
        let service = service.map_err(to_io)?;
        let restart = |secs| ServiceAction {
            action_type: ServiceActionType::Restart,
            delay: Duration::from_secs(secs),
        };
        let actions = ServiceFailureActions {
            reset_period: ServiceFailureResetPeriod::After(FAILURE_COUNT_RESET),
            reboot_msg: None,
            command: None,
            actions: Some(RESTART_DELAYS_SECS.map(restart).into()),
        };
        service.update_failure_actions(actions).map_err(to_io)?;
        // Otherwise the actions follow only a crash, and not a stop with an error.
        match service.set_failure_actions_on_non_crash_failures(true).map_err(to_io) {
            // Wine lacks this setting, which every supported Windows has.
            Err(error) if error.raw_os_error() == Some(ERROR_INVALID_LEVEL.cast_signed()) => {}
            result => result?,
        }
        Ok(Self(service))
    }

    /// Returns whether no process of the service is running.
    pub fn is_stopped(&self) -> io::Result<bool> {
        Ok(self.0.query_status().map_err(to_io)?.current_state == ServiceState::Stopped)
    }

    /// Stops the service if it runs, and removes it.
    pub fn remove(self) -> io::Result<()> {
        if self.0.query_status().map_err(to_io)?.current_state == ServiceState::Running {
            self.0.stop().map_err(to_io)?;
        }
        let started = Instant::now();
        while !self.is_stopped()? {
            if started.elapsed() > STOP_DURATION {
                return Err(io::Error::other("the service does not stop"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        self.0.delete().map_err(to_io)
    }
}
