//! The connection to the master, through the scheduler library.

use std::sync::Arc;

use futures::future::join;
use libprocess::{Future, FutureError, Node};
use mesos_api::v1::scheduler::{Call, call, event};
use mesos_api::v1::{AgentId, ExecutorId, FrameworkInfo, InverseOffer, Offer, OfferId, TaskStatus};
use mesos_coordination::Leader;
use mesos_jobs::{ClusterView, Event, InventoryError, Scope};
use mesos_scheduler::{Config, Driver, Scheduler, inventory};
use parking_lot::Mutex;
use tracing::warn;

/// Receives the events of one connection.
pub type Events = Box<dyn Fn(Event) + Send>;

/// Opens a connection for a framework.
pub type Connector = Box<dyn FnMut(FrameworkInfo, Events) -> Box<dyn Connection> + Send>;

/// Reads the master's inventory.
pub type InventoryReader = Box<dyn FnMut(Scope) -> Future<Result<ClusterView, InventoryError>> + Send>;

/// A subscription that follows the leading master until it is dropped.
pub trait Connection: Send {
    /// Sends a call with the framework's ID.
    fn call(&self, call: Call);
}

/// What the server does if the master refuses the inventory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OnRefusal {
    /// It runs jobs with what the offers show.
    Continue,
    /// It waits, as during an outage of the master.
    Wait,
}

/// The driver of the latest subscription, which a master that hides its state accepts in place of a credential.
type Subscriber = Arc<Mutex<Option<Driver>>>;

pub(crate) fn over_http(node: &Node, config: Config, on_refusal: OnRefusal) -> (Connector, InventoryReader) {
    let subscriber = Subscriber::default();
    let reader = inventory_reader(node, config.clone(), Arc::clone(&subscriber), on_refusal);
    (connector(node, config, subscriber), reader)
}

fn connector(node: &Node, mut config: Config, subscriber: Subscriber) -> Connector {
    let node = node.clone();
    // An update is acknowledged only when it is in the log.
    config.explicit_acknowledgements = true;
    Box::new(move |framework, events| {
        config.framework = framework;
        let driver = mesos_scheduler::start(&node, config.clone(), Forwarder(events)).driver();
        *subscriber.lock() = Some(driver.clone());
        Box::new(Http(driver))
    })
}

fn inventory_reader(
    node: &Node,
    config: Config,
    subscriber: Subscriber,
    on_refusal: OnRefusal,
) -> InventoryReader {
    let node = node.clone();
    Box::new(move |scope| {
        let scope = match scope {
            Scope::Agents => inventory::Scope::Agents,
            Scope::TaskIds => inventory::Scope::AgentsAndTaskIds,
            Scope::Everything => inventory::Scope::AgentsAndTasks,
        };
        let mut reader = inventory::Reader::new(&node, &config);
        if let Some(driver) = subscriber.lock().clone() {
            reader = reader.with_subscription(driver);
        }
        let both = join(reader.read(scope), reader.directory());
        node.run(async move {
            let (state, directory) = both.await;
            let directory = match outcome(directory) {
                Err(InventoryError::Unsupported(_)) => None,
                directory => Some(directory?),
            };
            match outcome(state) {
                Err(InventoryError::Unsupported(cause)) if on_refusal == OnRefusal::Wait => {
                    Err(InventoryError::Unavailable(format!(
                        "the master refuses its inventory; upgrade the master, or start the job server with \
                         --no-require_inventory: {cause}"
                    )))
                }
                state => Ok(ClusterView { state: state?, directory }),
            }
        })
    })
}

fn outcome<T>(response: Result<Result<T, inventory::Error>, FutureError>) -> Result<T, InventoryError> {
    match response {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(inventory::Error::Refused(cause))) => Err(InventoryError::Unsupported(cause)),
        Ok(Err(inventory::Error::NeedsSubscription(_))) => Err(InventoryError::NeedsSubscription),
        Ok(Err(error)) => Err(InventoryError::Unavailable(error.to_string())),
        Err(error) => Err(InventoryError::Unavailable(error.to_string())),
    }
}

struct Http(Driver);

impl Connection for Http {
    fn call(&self, call: Call) {
        self.0.call(call);
    }
}

impl Drop for Http {
    fn drop(&mut self) {
        self.0.stop();
    }
}

struct Forwarder(Events);

impl Scheduler for Forwarder {
    fn subscribed(&mut self, _: &Driver, subscribed: event::Subscribed) {
        if let Some(master) = subscribed.master_info.and_then(|info| Leader::new(info).ok()) {
            self.0(Event::MasterLocated(master.pid.address().to_string()));
        }
        self.0(Event::Subscribed(subscribed.framework_id));
    }

    fn disconnected(&mut self, _: &Driver) {
        self.0(Event::Disconnected("the subscription ended".to_owned()));
    }

    fn unavailable(&mut self, _: &Driver, reason: String) {
        self.0(Event::Disconnected(reason));
    }

    fn offers(&mut self, _: &Driver, offers: Vec<Offer>) {
        self.0(Event::Offers(offers));
    }

    fn rescinded(&mut self, _: &Driver, offer: OfferId) {
        self.0(Event::Rescinded(offer));
    }

    fn inverse_offers(&mut self, _: &Driver, offers: Vec<InverseOffer>) {
        self.0(Event::InverseOffers(offers));
    }

    fn update(&mut self, _: &Driver, status: TaskStatus) {
        self.0(Event::Update(Box::new(status)));
    }

    fn message(&mut self, _: &Driver, _: AgentId, executor: ExecutorId, data: Vec<u8>) {
        self.0(Event::Message(executor, data));
    }

    fn refused(&mut self, _: &Driver, kind: call::Type, error: String) {
        warn!(call = kind.as_str_name(), error, "a call to the master failed; subscribing again");
        self.0(Event::CallFailed(error));
    }

    fn error(&mut self, _: &Driver, error: String) {
        warn!(error, "the master rejected the subscription");
        self.0(Event::Error(error));
    }
}
