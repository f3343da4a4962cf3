//! Schedulers that decline every offer.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use libprocess::Node;
use mesos_api::ContentType;
use mesos_api::v1::framework_info::{Capability, capability};
use mesos_api::v1::{Filters, FrameworkInfo, Offer};
use mesos_scheduler::{Config, Driver, Running, Scheduler};

/// How the offers of one event are declined.
#[derive(Clone, Copy)]
pub(crate) enum DeclineMode {
    AllAtOnce,
    OneByOne,
}

pub(crate) struct Schedulers {
    node: Node,
    running: Vec<Running>,
    /// Total number of offers received.
    offers: Arc<AtomicU64>,
}

impl Schedulers {
    /// Subscribes `count` schedulers. Every second one lacks the multi-role and reservation refinement
    /// capabilities.
    pub(crate) async fn start(
        master: &str,
        count: usize,
        content_type: ContentType,
        decline_mode: DeclineMode,
    ) -> Self {
        let node = Node::builder().start().await.expect("failed to start a node on loopback");
        let offers = Arc::new(AtomicU64::new(0));
        let start = |number: usize| {
            let mut config = Config::new(master, framework(number));
            config.content_type = content_type;
            mesos_scheduler::start(&node, config, Decliner { decline_mode, offers: Arc::clone(&offers) })
        };
        let running = (0..count).map(start).collect();
        Self { node, running, offers }
    }

    /// Waits for the next burst of offers and returns the number of offers received before it.
    pub(crate) async fn allocation(&self) -> u64 {
        const PAUSE: Duration = Duration::from_millis(40);
        let offers = || self.offers.load(Ordering::Relaxed);
        let mut before = offers();
        loop {
            tokio::time::sleep(PAUSE).await;
            let now = offers();
            if now == before {
                break;
            }
            before = now;
        }
        while offers() == before {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        before
    }

    pub(crate) async fn stop(self) {
        for running in self.running {
            running.driver().teardown();
            running.wait().await.expect("the node has shut down");
        }
        self.node.shutdown().await;
    }
}

fn framework(number: usize) -> FrameworkInfo {
    let mut framework =
        FrameworkInfo { user: "nobody".into(), name: format!("decliner-{number}"), ..Default::default() };
    if number.is_multiple_of(2) {
        framework.roles = vec!["*".into()];
        framework.capabilities = [capability::Type::MultiRole, capability::Type::ReservationRefinement]
            .map(|r#type| Capability { r#type: Some(r#type as i32) })
            .to_vec();
    }
    framework
}

struct Decliner {
    decline_mode: DeclineMode,
    offers: Arc<AtomicU64>,
}

impl Scheduler for Decliner {
    fn offers(&mut self, driver: &Driver, offers: Vec<Offer>) {
        self.offers.fetch_add(offers.len() as u64, Ordering::Relaxed);
        let at_once = Some(Filters { refuse_seconds: Some(0.0) });
        let ids = offers.into_iter().map(|offer| offer.id);
        match self.decline_mode {
            DeclineMode::AllAtOnce => driver.decline(ids, at_once),
            DeclineMode::OneByOne => ids.for_each(|id| driver.decline([id], at_once)),
        }
    }
}
