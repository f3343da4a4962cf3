//! A framework that the benchmark drives step by step.

use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::resource::disk_info::Source;
use mesos_api::v1::{FrameworkInfo, Offer, OperationState, OperationStatus, Resource};
use mesos_scheduler::{Config, Driver, Scheduler};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::Result;

const TIMEOUT: Duration = Duration::from_mins(1);

pub(crate) struct Framework {
    pub(crate) driver: Driver,
    offers: UnboundedReceiver<Box<Offer>>,
    statuses: UnboundedReceiver<OperationStatus>,
}

struct Relay(UnboundedSender<Box<Offer>>, UnboundedSender<OperationStatus>);

impl Scheduler for Relay {
    fn offers(&mut self, _: &Driver, offers: Vec<Offer>) {
        offers.into_iter().for_each(|offer| drop(self.0.send(Box::new(offer))));
    }

    fn operation_update(&mut self, driver: &Driver, status: OperationStatus) {
        driver.acknowledge_operation(&status);
        let _ = self.1.send(status);
    }
}

async fn next<T>(what: &str, from: &mut UnboundedReceiver<T>) -> Result<T> {
    let next = tokio::time::timeout(TIMEOUT, from.recv()).await;
    Ok(next.ok().flatten().ok_or_else(|| format!("timed out waiting for {what}"))?)
}

impl Framework {
    pub(crate) fn start(node: &Node, master: String) -> Self {
        let ((to_offers, offers), (to_statuses, statuses)) = (unbounded_channel(), unbounded_channel());
        let info = FrameworkInfo { user: "root".into(), name: "bench".into(), ..Default::default() };
        let mut config = Config::new(master, info);
        config.explicit_acknowledgements = true;
        let driver = mesos_scheduler::start(node, config, Relay(to_offers, to_statuses)).driver();
        Self { driver, offers, statuses }
    }

    pub(crate) async fn offer(&mut self) -> Result<Box<Offer>> {
        next("an offer", &mut self.offers).await
    }

    /// Returns the next offer that has a matching disk, and that disk. Other offers are held until the master
    /// rescinds them.
    pub(crate) async fn disk(&mut self, is: impl Fn(&Source) -> bool) -> Result<(Box<Offer>, Resource)> {
        let is_it = |it: &&Resource| it.disk.as_ref().and_then(|disk| disk.source.as_ref()).is_some_and(&is);
        loop {
            let offer = self.offer().await?;
            if let Some(disk) = offer.resources.iter().find(is_it).cloned() {
                return Ok((offer, disk));
            }
        }
    }

    /// Returns the next operation status update, which must be in `state`.
    pub(crate) async fn expect(&mut self, state: OperationState) -> Result<OperationStatus> {
        let status = next(state.as_str_name(), &mut self.statuses).await?;
        if status.state() == state {
            Ok(status)
        } else {
            Err(format!("expected {state:?}, got {status:?}").into())
        }
    }
}
