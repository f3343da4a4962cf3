//! Checks of modules that serve the gRPC health checking protocol.

use std::time::Duration;

use libprocess::Clock;
use libprocess_grpc::{CallOptions, Channel, Runtime};
use tonic::Code;
use tracing::{info, warn};

use crate::program::{Health, MISSES_MAX};

/// The interval between checks while a module starts.
const STARTUP_INTERVAL: Duration = Duration::from_millis(100);

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Serving {
    Yes,
    No(String),
    /// The module has no health service.
    Unknown,
}

#[derive(Clone)]
pub(crate) struct HealthChecker {
    pub(crate) module: String,
    pub(crate) runtime: Runtime,
    pub(crate) clock: Clock,
    pub(crate) channel: Channel,
    /// The timeout of a check, and the interval between checks.
    pub(crate) deadline: Duration,
}

impl HealthChecker {
    async fn check(&self) -> Serving {
        match self.runtime.healthy(&self.channel, "", CallOptions::default().deadline(self.deadline)).await {
            Ok(Ok(true)) => Serving::Yes,
            Ok(Ok(false)) => Serving::No("its health service reports NOT_SERVING".to_owned()),
            // A server that has a status only for named services does not know the empty name.
            Ok(Err(status)) if matches!(status.code(), Code::Unimplemented | Code::NotFound) => {
                Serving::Unknown
            }
            Ok(Err(status)) => Serving::No(format!("its health check failed: {}", status.message())),
            Err(error) => Serving::No(error.to_string()),
        }
    }

    /// Checks a new module until it is serving or the time is up, and returns the last result.
    pub(crate) async fn wait_until_serving(&self, timeout: Duration) -> Serving {
        let started = self.clock.now();
        loop {
            let serving = self.check().await;
            let is_final = !matches!(serving, Serving::No(_)) || self.clock.now() - started > timeout;
            if is_final || self.clock.sleep(STARTUP_INTERVAL).await.is_err() {
                return serving;
            }
        }
    }

    /// Checks a module for as long as it has a health service. A program that keeps failing is restarted.
    pub(crate) async fn watch(&self, program: Option<&Health>) {
        let (module, mut failures) = (&self.module, 0_u32);
        while self.clock.sleep(self.deadline).await.is_ok() {
            match self.check().await {
                Serving::Unknown => return,
                Serving::Yes => {
                    if std::mem::take(&mut failures) > 0 {
                        info!(module, "module is healthy again");
                    }
                }
                Serving::No(reason) => {
                    failures = failures.saturating_add(1);
                    if failures == 1 {
                        warn!(module, reason, "module is unhealthy");
                    }
                    if let Some(program) = program.filter(|_| failures.is_multiple_of(MISSES_MAX)) {
                        program.record_unhealthy();
                    }
                }
            }
        }
    }
}
