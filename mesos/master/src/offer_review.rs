//! An allocator whose offers are reviewed by a module before they are sent.
//!
//! The module can only withhold offers that the built-in allocator has chosen, so no response can cause
//! resources to be offered twice.

use std::collections::{BTreeMap, BTreeSet};

use libprocess::{Context, Future, Node, Pid, Process};
use mesos_allocator::{Allocator, Explanation, HierarchicalAllocator, Input, Options, Output, Sink};
use mesos_api::v1::{AgentId, AgentInfo, Filters, FrameworkId, FrameworkInfo};
use mesos_modules::wire::{ProposedOffer, ReviewOffersRequest, ReviewOffersResponse};
use mesos_modules::{Extension, Request};
use mesos_resources::Resources;
use tracing::warn;

/// The maximum number of offers per request. gRPC servers accept messages of only a few megabytes.
const OFFERS_MAX: usize = 256;

type Module = Extension<dyn mesos_modules::Allocator>;

/// The reviewed allocator. Dropping it terminates its actors.
pub(crate) struct ReviewedAllocator {
    allocator: HierarchicalAllocator,
    review: Pid<OfferReviewer>,
}

impl ReviewedAllocator {
    pub(crate) fn start(node: &Node, options: Options, sink: Sink, module: Module) -> Self {
        let (frameworks, agents, reviews) = Default::default();
        let review = node.spawn(OfferReviewer {
            module,
            sink,
            allocator: None,
            frameworks,
            agents,
            reviews,
            last_review: 0,
        });
        let pid = review.clone();
        let handle_output = move |output| pid.tell(move |review, cx| review.handle_output(cx, output));
        let allocator = HierarchicalAllocator::start(node, options, Box::new(handle_output));
        let started = Some(allocator.clone());
        review.tell(move |review, _cx| review.allocator = started);
        Self { allocator, review }
    }
}

impl Allocator for ReviewedAllocator {
    fn apply(&self, input: Input) {
        self.review.tell(move |review, _cx| review.handle_input(input));
    }

    fn explain(&self, role: &str, frameworks: BTreeSet<FrameworkId>) -> Option<Future<Explanation>> {
        self.allocator.explain(role, frameworks)
    }
}

impl Drop for ReviewedAllocator {
    fn drop(&mut self) {
        self.review.terminate();
        self.allocator.terminate();
    }
}

/// The actor between the master and its allocator.
struct OfferReviewer {
    module: Module,
    sink: Sink,
    /// Set before the first input arrives.
    allocator: Option<HierarchicalAllocator>,
    frameworks: BTreeMap<FrameworkId, FrameworkInfo>,
    agents: BTreeMap<AgentId, AgentInfo>,
    /// The reviews in flight, by request number.
    reviews: BTreeMap<u64, (FrameworkId, Vec<PendingOffer>)>,
    last_review: u64,
}

/// An offer awaiting the module's review.
struct PendingOffer {
    index: u32,
    role: String,
    agent: AgentId,
    resources: Resources,
}

impl Process for OfferReviewer {
    const ID_PREFIX: &'static str = "offer-review";
}

impl OfferReviewer {
    fn handle_input(&mut self, input: Input) {
        match &input {
            Input::AddFramework { id, info, .. } | Input::UpdateFramework { id, info, .. } => {
                self.frameworks.insert(id.clone(), info.clone());
                self.cancel_stale_offers(|framework, _| framework == id);
            }
            Input::RemoveFramework(id) => {
                self.frameworks.remove(id);
                self.cancel_stale_offers(|framework, _| framework == id);
            }
            Input::AddAgent { id, info, .. } => drop(self.agents.insert(id.clone(), info.clone())),
            Input::UpdateAgent { id, info, .. } => {
                self.agents.insert(id.clone(), info.clone());
                self.cancel_stale_offers(|_, agent| agent == id);
            }
            Input::RemoveAgent(id) => {
                self.agents.remove(id);
                self.cancel_stale_offers(|_, agent| agent == id);
            }
            Input::UpdateAvailable { agent: id, .. } => self.cancel_stale_offers(|_, agent| agent == id),
            _ => {}
        }
        self.send_to_allocator(input);
    }

    fn send_to_allocator(&self, input: Input) {
        if let Some(allocator) = &self.allocator {
            allocator.apply(input);
        }
    }

    /// Returns stale offers under review to the allocator. The master cannot rescind offers that it has not
    /// yet received.
    fn cancel_stale_offers(&mut self, is_stale: impl Fn(&FrameworkId, &AgentId) -> bool) {
        let mut reviews = std::mem::take(&mut self.reviews);
        for (framework, held) in reviews.values_mut() {
            let stale = held.extract_if(.., |offer| is_stale(framework, &offer.agent)).collect();
            self.recover_offers(framework, stale, None);
        }
        self.reviews = reviews;
    }

    fn recover_offers(&self, framework: &FrameworkId, offers: Vec<PendingOffer>, filters: Option<Filters>) {
        if !offers.is_empty() {
            let resources = offers.into_iter().map(|offer| (offer.agent, offer.resources)).collect();
            self.send_to_allocator(Input::RecoverResources {
                framework: framework.clone(),
                resources,
                filters,
            });
        }
    }

    fn handle_output(&mut self, cx: &mut Context<Self>, output: Output) {
        let Output::Offers { framework, offers } = output else { return (self.sink)(output) };
        for (role, offers) in offers {
            for some in offers.chunks(OFFERS_MAX) {
                let hold = |(index, (agent, resources))| PendingOffer {
                    index,
                    role: role.clone(),
                    agent,
                    resources,
                };
                self.ask(cx, &framework, (0..).zip(some.iter().cloned()).map(hold).collect());
            }
        }
    }

    fn ask(&mut self, cx: &mut Context<Self>, framework: &FrameworkId, held: Vec<PendingOffer>) {
        let proposed = |offer: &PendingOffer| ProposedOffer {
            agent: self.agents.get(&offer.agent).cloned(),
            role: offer.role.clone(),
            resources: offer.resources.to_protos(),
        };
        let offers = held.iter().map(proposed).collect();
        let request = ReviewOffersRequest { framework: self.frameworks.get(framework).cloned(), offers };
        self.last_review += 1;
        let (number, module) = (self.last_review, self.module.clone());
        self.reviews.insert(number, (framework.clone(), held));
        let response = async move {
            module.apply_failure_policy(module.service.review_offers(Request::new(request)).await)
        };
        cx.spawn(response, move |review, _cx, response| review.handle_review(number, response));
    }

    fn handle_review(&mut self, number: u64, response: Result<ReviewOffersResponse, String>) {
        let Some((framework, mut held)) = self.reviews.remove(&number) else { return };
        let response = match response {
            Ok(response) => response,
            Err(reason) => {
                warn!(%framework, reason, "offer review failed; withholding the offers");
                return self.recover_offers(&framework, held, Some(Filters::default()));
            }
        };
        let indexes: BTreeSet<u32> = response.withheld.into_iter().collect();
        let withheld = held.extract_if(.., |offer| indexes.contains(&offer.index)).collect();
        self.recover_offers(&framework, withheld, Some(response.filters.unwrap_or_default()));
        let mut offers: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for offer in held {
            offers.entry(offer.role).or_default().push((offer.agent, offer.resources));
        }
        if !offers.is_empty() {
            (self.sink)(Output::Offers { framework, offers });
        }
    }
}
