//! The idle timeout of a connection.

use std::task::{Context, Poll};
use std::time::Duration;

use super::{Deadline, Peer, Phase, Transport};

pub(super) enum IdlePolicy {
    Unlimited,
    /// The connection may be a link that has not sent a message yet.
    LimitedAfterRequest(Duration),
    Limited(Box<Deadline>),
}

impl IdlePolicy {
    pub(super) fn new(timeout: Option<Duration>, transport: &dyn Transport) -> Self {
        match timeout {
            None => Self::Unlimited,
            Some(timeout) if transport.certificate().is_some() => Self::LimitedAfterRequest(timeout),
            Some(timeout) => Self::Limited(Box::new(Deadline::new(timeout))),
        }
    }

    pub(super) fn begin_request(&mut self) {
        match self {
            Self::Unlimited => {}
            Self::LimitedAfterRequest(timeout) => *self = Self::Limited(Box::new(Deadline::new(*timeout))),
            Self::Limited(timer) => timer.stop(),
        }
    }
}

impl Peer {
    /// Exempts the connection from the idle timeout.
    pub(in crate::http) fn keep_open(&self) {
        self.0.lock().idle = IdlePolicy::Unlimited;
    }

    /// Returns `Ready` once the connection has been idle for too long. Its task must call this after each step.
    pub(in crate::http) fn poll_idle(&self, context: &mut Context<'_>) -> Poll<()> {
        let state = &mut *self.0.lock();
        let IdlePolicy::Limited(timer) = &mut state.idle else { return Poll::Pending };
        let is_writing = state.write_timer.at.is_some();
        if !matches!(state.phase, Phase::Idle) || state.upgrade.is_some() || is_writing {
            timer.stop();
            return Poll::Pending;
        }
        timer.start();
        timer.poll_passed(context)
    }
}
