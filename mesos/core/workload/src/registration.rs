//! Registration with the master: authentication, retries, the checkpoint of the agent ID, pings and leaving.
//!
//! In each state the agent waits for at most one thing of its own: a timer or an authentication. An effect that
//! starts one cancels the previous one, so the machine never receives the result of an earlier attempt.

mod message;
#[cfg(test)]
mod tests;

use std::time::Duration;

use mesos_api::internal::{MasterSlaveConnection, ReconcileTasksMessage};
use mesos_api::v1::AgentId;
pub use message::RegistrationMessage;
use stout::Backoff;

/// The maximum number of the master's messages that can wait for a checkpoint.
pub const QUEUED_MESSAGES_MAX: usize = 100_000;

/// The maximum delay between attempts.
const RETRY_DELAY_MAX: Duration = Duration::from_secs(60);

/// The minimum of the initial backoff limit, so that a small backoff factor cannot flood the master.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(500);

/// The ping timeout to use if the master does not specify one.
const PING_TIMEOUT: Duration = Duration::from_secs(75);

/// How long a leaving agent waits for the response to a request in flight.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(5);

/// The settings of registration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Options {
    /// `--registration_backoff_factor`.
    pub backoff_factor: Duration,
    /// The limits of the first attempt to authenticate, if the agent has a credential.
    pub authentication: Option<AuthenticationBackoff>,
}

/// The limits of an attempt to authenticate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AuthenticationBackoff {
    /// Grows only when an attempt times out: a refused connection does not show that the master is slow.
    timeout: Backoff,
    /// The upper limit of the random delay after any failure.
    delay: Backoff,
}

impl AuthenticationBackoff {
    /// Takes the values of `--authentication_timeout_min`, `_timeout_max` and `_backoff_factor`.
    pub fn new(timeout_min: Duration, timeout_max: Duration, backoff_factor: Duration) -> Self {
        Self {
            timeout: Backoff::new(timeout_min, timeout_max.max(timeout_min)),
            delay: Backoff::new(backoff_factor, RETRY_DELAY_MAX),
        }
    }
}

/// A master's confirmation that the agent is registered.
#[derive(Debug, Clone, PartialEq)]
pub struct Confirmation {
    id: AgentId,
    ping_timeout: Duration,
    reconciliations: Vec<ReconcileTasksMessage>,
}

impl Confirmation {
    /// Takes the fields of the master's message.
    pub fn new(
        id: AgentId,
        connection: Option<MasterSlaveConnection>,
        reconciliations: Vec<ReconcileTasksMessage>,
    ) -> Self {
        let seconds = connection.and_then(|connection| connection.total_ping_timeout_seconds);
        let timeout = seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
        Self { id, ping_timeout: timeout.unwrap_or(PING_TIMEOUT), reconciliations }
    }
}

/// An input to the machine. Messages must come from the leading master.
#[derive(Debug, Clone, PartialEq)]
pub enum Input {
    /// A master has become the leader.
    LeaderElected,
    /// No master is the leader.
    LeaderLost,
    /// The agent must register with the same leader again.
    Restart,
    /// The delay of [`Effect::Wait`] has elapsed.
    Elapsed,
    /// [`Effect::Authenticate`] has succeeded.
    Authenticated,
    /// [`Effect::Authenticate`] has received no response in time.
    AuthenticationTimedOut,
    /// [`Effect::Authenticate`] has failed without a verdict on the credential.
    AuthenticationFailed,
    /// The master has registered the agent.
    Confirmed(Confirmation),
    /// [`Effect::Checkpoint`] has succeeded for this ID.
    Checkpointed(AgentId),
    /// [`Effect::Checkpoint`] has failed, and can be repeated.
    CheckpointFailed,
    /// The master has sent a ping.
    Ping {
        /// Whether it considers the agent connected.
        connected: bool,
    },
    /// The master has sent a message for the workload.
    Message(Box<crate::Input>),
    /// The link to the master has broken.
    LinkBroken,
    /// The operator asks the agent to leave the cluster permanently.
    Leave,
    /// The master asks the agent to shut down.
    Shutdown,
}

/// An action for the caller to execute. Effects must be executed in order.
#[derive(Debug, Clone, PartialEq)]
pub enum Effect {
    /// Cancel the timer or authentication in progress, and apply [`Input::Elapsed`] after the delay.
    Wait(Delay),
    /// Cancel the timer or authentication in progress, and authenticate within this timeout.
    Authenticate(Duration),
    /// Cancel the timer or authentication in progress.
    Cancel,
    /// Replace the connection to the master, which a partition may have stalled.
    Relink,
    /// Link to the master, and send the [`RegistrationMessage`].
    Request,
    /// Checkpoint the agent info with this ID.
    Checkpoint(AgentId),
    /// Begin to act as a registered agent with this ID.
    Connect(AgentId),
    /// Stop acting as a registered agent.
    Disconnect,
    /// Start to watch the network from now, because registration begins or the master has responded.
    WatchNetwork,
    /// Apply an input to the workload, after those that were delivered earlier.
    Deliver(Box<crate::Input>),
    /// Notify the master that the agent with this ID is gone.
    Unregister(AgentId),
    /// Shut down the workload.
    Shutdown,
    /// Log a warning.
    Log(&'static str),
}

/// The delay of a timer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Delay {
    /// This long.
    Exactly(Duration),
    /// A random time up to this limit, so that agents do not all contact the master at once.
    UpTo(Duration),
}

#[derive(Debug, Clone, PartialEq)]
enum State {
    /// The detector has not reported yet.
    Detecting,
    NoLeader,
    /// Waiting for the first attempt with this leader.
    Starting(Connection),
    /// An authentication is in flight, or waits for its retry.
    Authenticating(AuthenticationBackoff),
    /// A request has been sent, and is repeated with this backoff.
    Requesting(Backoff),
    /// The agent does not act under its ID before that is checkpointed. The master already considers it
    /// registered, so its messages are queued.
    Confirmed {
        confirmation: Confirmation,
        queued: Vec<crate::Input>,
    },
    Registered {
        ping_timeout: Duration,
    },
    /// Waiting for the response to a request. A master that is still registering the agent would ignore its
    /// departure, and then wait for an agent that is gone.
    Leaving,
    Stopped,
}

/// The connection that the first attempt uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Connection {
    First,
    Replacement,
}

/// The checkpoint of the agent info. A write outlasts a change of the leader.
#[derive(Debug, Clone, PartialEq)]
enum Checkpoint {
    Outdated,
    Writing,
    Written(AgentId),
}

/// The link to the master since the latest request. A master may confirm a request and then exit, and the
/// confirmation can arrive last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Link {
    Intact,
    Broken,
}

/// The agent's registration with the leading master.
#[derive(Debug, Clone, PartialEq)]
pub struct Registration {
    options: Options,
    state: State,
    /// The ID that the agent has acted under.
    id: Option<AgentId>,
    checkpoint: Checkpoint,
    link: Link,
    /// Whether a ping may end the backoff. It does so once for each registration, so that a slow master still
    /// benefits from the backoff.
    may_skip_backoff: bool,
}

impl Registration {
    /// Creates the machine for an agent that has recovered `workload`.
    pub fn new(options: Options, workload: &crate::Workload) -> Self {
        let id = workload.info().id.clone();
        let written = id.clone().filter(|_| !workload.is_reconfigured());
        Self {
            options,
            state: State::Detecting,
            id,
            checkpoint: written.map_or(Checkpoint::Outdated, Checkpoint::Written),
            link: Link::Intact,
            may_skip_backoff: true,
        }
    }

    /// Returns the maximum time between the master's pings, while the agent is registered.
    pub fn ping_timeout(&self) -> Option<Duration> {
        match self.state {
            State::Registered { ping_timeout } => Some(ping_timeout),
            _ => None,
        }
    }

    /// Applies one input, and appends the resulting effects to `out`.
    pub fn apply(&mut self, input: Input, out: &mut Vec<Effect>) {
        match input {
            Input::LeaderElected => self.start(out),
            Input::LeaderLost => {
                self.disconnect(out);
                if !self.is_ending() {
                    self.state = State::NoLeader;
                }
            }
            Input::Restart if matches!(self.state, State::Detecting | State::NoLeader) => {}
            Input::Restart => self.start(out),
            Input::Elapsed => self.elapsed(out),
            Input::Authenticated => {
                if let State::Authenticating(_) = self.state {
                    self.request(self.first_backoff(), out);
                }
            }
            Input::AuthenticationTimedOut | Input::AuthenticationFailed => {
                let State::Authenticating(backoff) = &mut self.state else { return };
                if input == Input::AuthenticationTimedOut {
                    backoff.timeout.advance();
                }
                out.push(Effect::Wait(Delay::UpTo(backoff.delay.advance())));
            }
            Input::Confirmed(confirmation) => self.confirmed(confirmation, out),
            Input::Checkpointed(id) => {
                self.checkpoint = Checkpoint::Written(id);
                self.connect_once_checkpointed(out);
            }
            Input::CheckpointFailed => {
                self.checkpoint = Checkpoint::Outdated;
                self.connect_once_checkpointed(out);
            }
            Input::Ping { connected } => self.pinged(connected, out),
            Input::Message(message) => match &mut self.state {
                State::Confirmed { queued, .. } if queued.len() < QUEUED_MESSAGES_MAX => {
                    queued.push(*message)
                }
                State::Confirmed { .. } => {
                    self.restart("too many messages wait for a checkpoint; reregistering", out);
                }
                _ => out.push(Effect::Deliver(message)),
            },
            Input::LinkBroken => {
                self.link = Link::Broken;
                self.restart_if_link_broken(out);
            }
            Input::Leave => self.leave(out),
            Input::Shutdown => self.stop(None, out),
        }
    }

    fn is_ending(&self) -> bool {
        matches!(self.state, State::Leaving | State::Stopped)
    }

    fn disconnect(&self, out: &mut Vec<Effect>) {
        if !self.is_ending() {
            out.push(Effect::Cancel);
        }
        out.push(Effect::Disconnect);
    }

    fn start(&mut self, out: &mut Vec<Effect>) {
        self.disconnect(out);
        self.state = match self.state {
            State::Leaving | State::Stopped => return,
            State::Detecting => State::Starting(Connection::First),
            _ => State::Starting(Connection::Replacement),
        };
        out.extend([Effect::Wait(Delay::UpTo(self.options.backoff_factor)), Effect::WatchNetwork]);
    }

    fn restart(&mut self, reason: &'static str, out: &mut Vec<Effect>) {
        out.push(Effect::Log(reason));
        self.start(out);
    }

    /// An unregistered agent is already retrying with backoff.
    fn restart_if_link_broken(&mut self, out: &mut Vec<Effect>) {
        if self.link == Link::Broken && matches!(self.state, State::Registered { .. }) {
            self.restart("lost the connection to the master", out);
        }
    }

    fn elapsed(&mut self, out: &mut Vec<Effect>) {
        match self.state {
            State::Starting(connection) => {
                if connection == Connection::Replacement {
                    out.push(Effect::Relink);
                }
                match self.options.authentication {
                    Some(backoff) => self.authenticate(backoff, out),
                    None => self.request(self.first_backoff(), out),
                }
            }
            State::Authenticating(backoff) => self.authenticate(backoff, out),
            State::Requesting(backoff) => self.request(backoff, out),
            State::Registered { .. } => {
                self.restart("no ping from the master within the timeout; reregistering", out);
            }
            State::Leaving => self.stop(self.id.clone(), out),
            State::Detecting | State::NoLeader | State::Confirmed { .. } | State::Stopped => {}
        }
    }

    fn authenticate(&mut self, backoff: AuthenticationBackoff, out: &mut Vec<Effect>) {
        self.state = State::Authenticating(backoff);
        out.push(Effect::Authenticate(backoff.timeout.current()));
    }

    fn first_backoff(&self) -> Backoff {
        Backoff::new(self.options.backoff_factor.saturating_mul(2).max(RETRY_DELAY_MIN), RETRY_DELAY_MAX)
    }

    fn request(&mut self, mut backoff: Backoff, out: &mut Vec<Effect>) {
        out.extend([Effect::Request, Effect::Wait(Delay::UpTo(backoff.advance()))]);
        self.link = Link::Intact;
        self.state = State::Requesting(backoff);
    }

    fn confirmed(&mut self, confirmation: Confirmation, out: &mut Vec<Effect>) {
        match &self.state {
            State::Detecting | State::NoLeader | State::Stopped => {}
            State::Leaving => self.stop(Some(confirmation.id), out),
            // The workload exits with an error that names both IDs.
            _ if self.id.as_ref().is_some_and(|id| *id != confirmation.id) => {
                self.state = State::Stopped;
                out.extend([Effect::Cancel, deliver(crate::Input::Registered(confirmation.id))]);
            }
            State::Registered { .. } => {
                self.expect_ping(confirmation.ping_timeout, out);
                out.push(deliver(crate::Input::Reconcile(confirmation.reconciliations)));
            }
            // The master may have sent the queued messages after its first confirmation.
            State::Confirmed { confirmation: earlier, .. } if earlier.id == confirmation.id => {}
            State::Starting(_)
            | State::Authenticating(_)
            | State::Requesting(_)
            | State::Confirmed { .. } => {
                self.state = State::Confirmed { confirmation, queued: Vec::new() };
                out.push(Effect::Cancel);
                self.connect_once_checkpointed(out);
            }
        }
    }

    fn connect_once_checkpointed(&mut self, out: &mut Vec<Effect>) {
        let State::Confirmed { confirmation, queued } = &mut self.state else { return };
        let id = confirmation.id.clone();
        match &self.checkpoint {
            Checkpoint::Writing => {}
            Checkpoint::Written(written) if *written == id => {
                let reconcile = crate::Input::Reconcile(std::mem::take(&mut confirmation.reconciliations));
                let (ping_timeout, queued) = (confirmation.ping_timeout, std::mem::take(queued));
                self.id = Some(id.clone());
                self.may_skip_backoff = true;
                self.expect_ping(ping_timeout, out);
                out.push(Effect::Connect(id));
                out.extend([reconcile].into_iter().chain(queued).map(deliver));
                self.restart_if_link_broken(out);
            }
            // A previous leader may have assigned a different ID.
            Checkpoint::Written(_) | Checkpoint::Outdated => {
                self.checkpoint = Checkpoint::Writing;
                out.push(Effect::Checkpoint(id));
            }
        }
    }

    fn expect_ping(&mut self, ping_timeout: Duration, out: &mut Vec<Effect>) {
        self.state = State::Registered { ping_timeout };
        out.extend([Effect::Wait(Delay::Exactly(ping_timeout)), Effect::WatchNetwork]);
    }

    fn pinged(&mut self, connected: bool, out: &mut Vec<Effect>) {
        match self.state {
            State::Registered { ping_timeout } if connected => self.expect_ping(ping_timeout, out),
            State::Registered { .. } => {
                self.restart("the master considers this agent disconnected; reregistering", out);
            }
            // The master has shown that it can reach the agent.
            State::Starting(_) | State::Authenticating(_) | State::Requesting(_)
                if !connected && self.may_skip_backoff =>
            {
                self.may_skip_backoff = false;
                self.start(out);
            }
            _ => {}
        }
    }

    fn leave(&mut self, out: &mut Vec<Effect>) {
        match &self.state {
            State::Stopped => {}
            State::Requesting(_) => {
                self.state = State::Leaving;
                out.push(Effect::Log("waiting for the master's registration response before leaving"));
                out.push(Effect::Wait(Delay::Exactly(LEAVE_TIMEOUT)));
            }
            State::Confirmed { confirmation, .. } => self.stop(Some(confirmation.id.clone()), out),
            _ => self.stop(self.id.clone(), out),
        }
    }

    /// Shuts down, after unregistering the agent with the ID `leaving`.
    fn stop(&mut self, leaving: Option<AgentId>, out: &mut Vec<Effect>) {
        self.state = State::Stopped;
        out.push(Effect::Cancel);
        out.extend(leaving.map(Effect::Unregister));
        out.push(Effect::Shutdown);
    }
}

fn deliver(input: crate::Input) -> Effect {
    Effect::Deliver(Box::new(input))
}
