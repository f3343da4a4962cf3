//! Framework and connection settings.

use std::time::Duration;

use mesos_api::media::ContentType;
use mesos_api::v1::FrameworkInfo;
use mesos_api::v1::scheduler::OfferConstraints;
use mesos_auth::Credential;

use crate::Token;

/// The configuration of a framework and its connection to the master.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Config {
    /// The master's address, in one of these forms:
    ///
    /// * `host:port`, optionally prefixed with `http://` or `https://`. Without a scheme, the
    ///   `LIBPROCESS_SSL_*` variables determine whether TLS is used. A master that is not the leader
    ///   redirects the framework to the leader.
    /// * Several of those, separated by commas, which are tried in turn.
    /// * `zk://host:port,host:port/path`, optionally with `user:password@` before the hosts, to detect the
    ///   leader through ZooKeeper at startup and after each failover.
    /// * `file:///path`, a file that contains one address or a ZooKeeper URL.
    pub master: String,
    /// The framework's description. If it has an ID, this scheduler takes over the existing framework with
    /// that ID (failover).
    pub framework: FrameworkInfo,
    /// The credential for authenticating with the master. Its principal is also the framework's, unless the
    /// framework sets its own.
    pub credential: Option<Credential>,
    /// A bearer token, which is sent instead of the credential.
    pub token: Option<Token>,
    /// The roles for which offers are initially suppressed.
    pub suppressed_roles: Vec<String>,
    /// The agents to receive offers from, by role.
    pub offer_constraints: Option<OfferConstraints>,
    /// The encoding of calls and events.
    pub content_type: ContentType,
    /// Whether the scheduler acknowledges status updates itself, with
    /// [`Driver::acknowledge`](crate::Driver::acknowledge) and
    /// [`Driver::acknowledge_operation`](crate::Driver::acknowledge_operation). Otherwise the library
    /// acknowledges each one when [`Scheduler::update`](crate::Scheduler::update) or
    /// [`Scheduler::operation_update`](crate::Scheduler::operation_update) returns.
    pub explicit_acknowledgements: bool,
    /// The timeout for the master's response to a call. A call that times out is abandoned; a subscription is
    /// retried.
    pub answer_wait_max: Duration,
    /// The initial delay before reconnecting. It doubles after each failed attempt (exponential backoff), up
    /// to [`retry_wait_max`](Self::retry_wait_max).
    pub retry_wait_min: Duration,
    /// The maximum delay between connection attempts.
    pub retry_wait_max: Duration,
    /// The ZooKeeper session timeout. If ZooKeeper is unreachable for this long, the library assumes that
    /// there is no leader.
    pub zk_session_timeout: Duration,
}

impl Config {
    /// Creates a configuration with the defaults: protobuf, implicit acknowledgments, a 30-second response
    /// timeout, and a reconnection backoff from 0.5 to 15 seconds.
    pub fn new(master: impl Into<String>, framework: FrameworkInfo) -> Self {
        Self {
            master: master.into(),
            framework,
            credential: None,
            token: None,
            suppressed_roles: Vec::new(),
            offer_constraints: None,
            content_type: ContentType::Protobuf,
            explicit_acknowledgements: false,
            answer_wait_max: Duration::from_secs(30),
            retry_wait_min: Duration::from_millis(500),
            retry_wait_max: Duration::from_secs(15),
            zk_session_timeout: Duration::from_secs(10),
        }
    }
}
