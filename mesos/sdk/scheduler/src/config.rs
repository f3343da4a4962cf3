//! What a framework says of itself and of its connection.

use std::time::Duration;

use mesos_api::media::ContentType;
use mesos_api::v1::FrameworkInfo;
use mesos_auth::Credential;

/// How a framework connects.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Config {
    /// Where a master listens: `host:port`, maybe with `http://` or `https://` before it; else it is reached as the
    /// `LIBPROCESS_SSL_*` variables say. One that does not lead
    /// sends the framework on to the one that does. Or where to find out who leads, now and after each failover:
    /// `zk://host:port,host:port/path`, with `user:password@` before the hosts if need be. Or `file:///path` of a file
    /// that holds one of these.
    pub master: String,
    /// The framework. With an id it takes the place of the one that had this id.
    pub framework: FrameworkInfo,
    /// What is shown to a master that asks who this is. The framework's principal is the one of it, unless the framework
    /// names one.
    pub credential: Option<Credential>,
    /// Roles of the framework in which it wants no offers for now.
    pub suppressed_roles: Vec<String>,
    /// The form of calls and events.
    pub content_type: ContentType,
    /// Whether the scheduler acknowledges updates itself, by [`Driver::acknowledge`](crate::Driver::acknowledge) and
    /// [`Driver::acknowledge_operation`](crate::Driver::acknowledge_operation), instead of the library once
    /// [`Scheduler::update`](crate::Scheduler::update) or
    /// [`Scheduler::operation_update`](crate::Scheduler::operation_update) has returned.
    pub explicit_acknowledgements: bool,
    /// How long the master may take to answer a call. It is given up then, and a subscription is tried
    /// again.
    pub answer_wait_max: Duration,
    /// How long to wait after a failed connection before the next try; each further try waits
    /// twice as long, up to [`retry_wait_max`](Self::retry_wait_max).
    pub retry_wait_min: Duration,
    /// The longest wait between two tries to connect.
    pub retry_wait_max: Duration,
    /// How long ZooKeeper may be silent before it is taken that no master leads.
    pub zk_session_timeout: Duration,
}

impl Config {
    /// The usual: protobuf, implicit acknowledgements, thirty seconds for an answer, tries half a second to
    /// fifteen seconds apart.
    pub fn new(master: impl Into<String>, framework: FrameworkInfo) -> Self {
        Self {
            master: master.into(),
            framework,
            credential: None,
            suppressed_roles: Vec::new(),
            content_type: ContentType::Protobuf,
            explicit_acknowledgements: false,
            answer_wait_max: Duration::from_secs(30),
            retry_wait_min: Duration::from_millis(500),
            retry_wait_max: Duration::from_secs(15),
            zk_session_timeout: Duration::from_secs(10),
        }
    }
}
