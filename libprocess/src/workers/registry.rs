//! The keyed actors and pools of a node, for its metrics and its graceful shutdown.

use std::collections::HashSet;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use crate::Node;
#[cfg(feature = "metrics")]
use crate::metrics::{Counter, PullGauge};
use crate::pid::RunningStops;

pub(crate) trait AnyManaged: Send + Sync {
    fn is_keyed(&self) -> bool;
    /// Returns the number of workers that are starting, running or stopping.
    fn active(&self) -> usize;
    #[cfg_attr(not(feature = "metrics"), allow(dead_code))]
    fn queued(&self) -> usize;
    /// Returns the identity of the manager if it runs and has no supervisor.
    fn unsupervised_manager(&self) -> Option<usize>;
}

#[derive(Clone, Default)]
struct List(Arc<Mutex<Vec<Weak<dyn AnyManaged>>>>);

impl List {
    fn of_kind(&self, is_keyed: bool) -> Vec<Arc<dyn AnyManaged>> {
        let all: Vec<_> = self.0.lock().iter().filter_map(Weak::upgrade).collect();
        all.into_iter().filter(|managed| managed.is_keyed() == is_keyed).collect()
    }
}

#[derive(Default)]
pub(crate) struct Managers {
    list: List,
    pub(super) running_stops: Arc<RunningStops>,
    /// Registered with the first manager.
    #[cfg(feature = "metrics")]
    totals: std::sync::OnceLock<Totals>,
}

#[cfg(feature = "metrics")]
struct Totals {
    _gauges: Vec<PullGauge>,
    evictions: Option<Counter>,
    unclean_exits: Option<Counter>,
}

#[cfg(feature = "metrics")]
impl Totals {
    fn new(node: &Node, list: &List) -> Self {
        let gauge = |name: &str, is_keyed, value: fn(&dyn AnyManaged) -> usize| {
            let list = list.clone();
            let total =
                move || list.of_kind(is_keyed).iter().map(|managed| value(&**managed)).sum::<usize>() as f64;
            node.metrics().pull(name, total).ok()
        };
        let gauges = [
            gauge("libprocess/keyed/active", true, |managed| managed.active()),
            gauge("libprocess/keyed/queued", true, |managed| managed.queued()),
            gauge("libprocess/pools/workers", false, |managed| managed.active()),
            gauge("libprocess/pools/queued", false, |managed| managed.queued()),
        ];
        Self {
            _gauges: gauges.into_iter().flatten().collect(),
            evictions: node.metrics().counter("libprocess/keyed/evictions").ok(),
            unclean_exits: node.metrics().counter("libprocess/keyed/unclean_exits").ok(),
        }
    }
}

impl Managers {
    #[cfg_attr(not(feature = "metrics"), allow(unused_variables))]
    pub(super) fn add(&self, node: &Node, managed: Weak<dyn AnyManaged>) {
        let mut list = self.list.0.lock();
        // The cost is amortized, like that of the growth that this may avoid.
        if list.len() == list.capacity() {
            list.retain(|managed| managed.strong_count() > 0);
        }
        list.push(managed);
        drop(list);
        #[cfg(feature = "metrics")]
        self.totals.get_or_init(|| Totals::new(node, &self.list));
    }

    pub(super) fn count_eviction(&self) {
        #[cfg(feature = "metrics")]
        self.totals.get().and_then(|totals| totals.evictions.as_ref()).inspect(|counter| counter.inc());
    }

    pub(super) fn count_unclean_exit(&self) {
        #[cfg(feature = "metrics")]
        self.totals.get().and_then(|totals| totals.unclean_exits.as_ref()).inspect(|counter| counter.inc());
    }

    /// Returns the identities of the managers without a supervisor that have keyed actors.
    pub(crate) fn unsupervised_keyed_with_actors(&self) -> HashSet<usize> {
        let active = self.list.of_kind(true).into_iter().filter(|managed| managed.active() > 0);
        active.filter_map(|managed| managed.unsupervised_manager()).collect()
    }

    /// Returns the identities of the managers of pools without a supervisor.
    pub(crate) fn unsupervised_pools(&self) -> HashSet<usize> {
        self.list.of_kind(false).iter().filter_map(|managed| managed.unsupervised_manager()).collect()
    }
}
