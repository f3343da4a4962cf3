//! Keeps the tasks of a command alive when its token expires.
//!
//! The master then ends the subscription, and removes the framework after its failover timeout. That timeout is short,
//! so that a killed command leaves no task behind. It is raised when a token is about to expire without a successor.

use std::time::Duration;

use mesos_api::v1::FrameworkInfo;
use mesos_api::v1::scheduler::call::UpdateFramework;
use mesos_scheduler::{Config, Driver, Token};
use tokio::task::JoinHandle;

use crate::output::note;
use crate::stored_login::lifetime::Lifetime;

/// Time that the master waits for the framework to reconnect before it kills the tasks.
pub(crate) const FAILOVER_TIMEOUT: Duration = Duration::from_secs(10);
/// The same for a framework whose token expires.
const UNATTENDED_TIMEOUT: Duration = Duration::from_hours(365 * 24);
/// A token is about to expire this long before it does, or else in the last quarter of its lifetime. A login is
/// refreshed earlier than that.
const MARGIN: Duration = Duration::from_secs(30);
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The interval at which the change is repeated, because a call can be lost.
const REPEAT_INTERVAL: Duration = Duration::from_secs(10);

/// A framework that authenticates with a token.
pub(crate) struct Expiry {
    token: Token,
    info: FrameworkInfo,
}

/// Adjusts the failover timeout until it is dropped.
pub(crate) struct Watch {
    token: Token,
    task: JoinHandle<()>,
}

impl Expiry {
    /// Sets the first failover timeout of a framework with a token, and warns if that token cannot be renewed.
    pub(crate) fn prepare(config: &mut Config) -> Option<Self> {
        let token = config.token.clone()?;
        if let (Token::Text(_), Some(Lifetime { left, .. })) = (&token, Lifetime::of(&token)) {
            note(&format!(
                "warning: the token expires in {} and cannot be refreshed. A task that runs longer is left running, and \
                 this command fails; use 'mesos login' or MESOS_TOKEN_FILE to follow it",
                stout::duration::format_approximate(left)
            ));
        }
        config.framework.failover_timeout = Some(failover_timeout(&token).as_secs_f64());
        Some(Self { token, info: config.framework.clone() })
    }

    pub(crate) fn watch(mut self, driver: Driver) -> Watch {
        let token = self.token.clone();
        let task = tokio::spawn(async move {
            loop {
                let timeout = failover_timeout(&self.token);
                let before = self.info.failover_timeout.replace(timeout.as_secs_f64());
                let is_unattended = timeout == UNATTENDED_TIMEOUT;
                if is_unattended || before != self.info.failover_timeout {
                    driver.update_framework(UpdateFramework {
                        framework_info: self.info.clone(),
                        ..Default::default()
                    });
                }
                tokio::time::sleep(if is_unattended { REPEAT_INTERVAL } else { CHECK_INTERVAL }).await;
            }
        });
        Watch { token, task }
    }
}

impl Watch {
    /// Explains what becomes of the tasks of a command that has failed.
    pub(crate) fn explain_failure(&self) {
        if Lifetime::of(&self.token).is_some_and(|lifetime| lifetime.left.is_zero()) {
            note("the token has expired, so a task that has started is left running; see 'mesos tasks'");
        }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.task.abort();
    }
}

fn failover_timeout(token: &Token) -> Duration {
    let is_ending = Lifetime::of(token).is_some_and(|it| it.left <= MARGIN.min(it.total / 4));
    if is_ending { UNATTENDED_TIMEOUT } else { FAILOVER_TIMEOUT }
}
