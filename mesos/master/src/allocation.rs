//! The master's side of its allocator.

use std::collections::BTreeSet;
use std::sync::Arc;

use libprocess::{Context, Future, Pid};
use mesos_allocation::Explanation;
use mesos_allocator::{Allocator, Input, Output};
use mesos_api::v1::FrameworkId;

use crate::components::StartAllocator;
use crate::flags::Flags;
use crate::maintenance::Statuses;
use crate::process::MasterProcess;
use crate::replies::Replies;
use crate::whitelist::Whitelist;

/// The allocator is started by the master actor, which receives its output.
pub(crate) struct Allocation {
    start: Option<StartAllocator>,
    seed: u64,
    allocator: Option<Arc<dyn Allocator>>,
    /// The actor that reloads the whitelist, if one is configured.
    whitelist: Option<Pid<Whitelist>>,
    status_requests: Replies<Statuses>,
}

impl Allocation {
    pub(crate) fn new(start: StartAllocator, seed: u64) -> Self {
        Self {
            start: Some(start),
            seed,
            allocator: None,
            whitelist: None,
            status_requests: Replies::default(),
        }
    }

    pub(crate) fn start(&mut self, cx: &Context<MasterProcess>, flags: &Flags) {
        let Some(start) = self.start.take() else { return };
        let master = cx.pid();
        let sink = Box::new(move |output| {
            master.tell(move |master: &mut MasterProcess, cx| handle_output(master, cx, output));
        });
        let allocator = start(cx.node(), flags.allocation(self.seed), sink);
        if let Some(path) = &flags.whitelist {
            let whitelist = Whitelist::new(path.clone(), Arc::clone(&allocator));
            self.whitelist = Some(cx.node().spawn(whitelist));
        }
        self.allocator = Some(allocator);
    }

    pub(crate) fn apply(&self, input: Input) {
        if let Some(allocator) = &self.allocator {
            allocator.apply(input);
        }
    }

    /// Returns `None` if the allocator cannot explain its decisions.
    pub(crate) fn explain(
        &self,
        role: &str,
        frameworks: BTreeSet<FrameworkId>,
    ) -> Option<Future<Explanation>> {
        self.allocator.as_ref()?.explain(role, frameworks)
    }

    pub(crate) fn inverse_offer_statuses(&mut self) -> Future<Statuses> {
        self.status_requests.forget_canceled();
        let (token, statuses) = self.status_requests.add();
        self.apply(Input::GetInverseOfferStatuses { token });
        statuses
    }

    pub(crate) fn terminate_whitelist(&self) {
        if let Some(whitelist) = &self.whitelist {
            whitelist.terminate();
        }
    }
}

/// Passes offers and the allocator's other decisions to the model, and replies to their requesters.
fn handle_output(master: &mut MasterProcess, cx: &mut Context<MasterProcess>, output: Output) {
    match output {
        Output::InverseOfferStatuses { token, statuses } => {
            master.allocation.status_requests.complete(token, statuses);
        }
        decision => master.step(cx, mesos_cluster::Input::Allocation(decision)),
    }
}
