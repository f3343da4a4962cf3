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
pub(crate) struct Reviewed {
    allocator: HierarchicalAllocator,
    review: Pid<Review>,
}

impl Reviewed {
    pub(crate) fn start(node: &Node, options: Options, sink: Sink, module: Module) -> Self {
        let (frameworks, agents, questions) = Default::default();
        let review =
            node.spawn(Review { module, sink, allocator: None, frameworks, agents, questions, asked: 0 });
        let pid = review.clone();
        let decided = move |output| pid.tell(move |review, cx| review.decided(cx, output));
        let allocator = HierarchicalAllocator::start(node, options, Box::new(decided));
        let started = Some(allocator.clone());
        review.tell(move |review, _cx| review.allocator = started);
        Self { allocator, review }
    }
}

impl Allocator for Reviewed {
    fn apply(&self, input: Input) {
        self.review.tell(move |review, _cx| review.note(input));
    }

    fn explain(&self, role: &str, frameworks: BTreeSet<FrameworkId>) -> Option<Future<Explanation>> {
        self.allocator.explain(role, frameworks)
    }
}

impl Drop for Reviewed {
    fn drop(&mut self) {
        self.review.terminate();
        self.allocator.terminate();
    }
}

/// The actor between the master and its allocator.
struct Review {
    module: Module,
    sink: Sink,
    /// Set before the first input arrives.
    allocator: Option<HierarchicalAllocator>,
    frameworks: BTreeMap<FrameworkId, FrameworkInfo>,
    agents: BTreeMap<AgentId, AgentInfo>,
    /// The reviews in flight, by request number.
    questions: BTreeMap<u64, (FrameworkId, Vec<Held>)>,
    asked: u64,
}

/// An offer awaiting the module's review.
struct Held {
    place: u32,
    role: String,
    agent: AgentId,
    resources: Resources,
}

impl Process for Review {
    const ID_PREFIX: &'static str = "offer-review";
}

impl Review {
    fn note(&mut self, input: Input) {
        match &input {
            Input::AddFramework { id, info, .. } | Input::UpdateFramework { id, info, .. } => {
                self.frameworks.insert(id.clone(), info.clone());
                self.take_back(|framework, _| framework == id);
            }
            Input::RemoveFramework(id) => {
                self.frameworks.remove(id);
                self.take_back(|framework, _| framework == id);
            }
            Input::AddAgent { id, info, .. } => drop(self.agents.insert(id.clone(), info.clone())),
            Input::UpdateAgent { id, info, .. } => {
                self.agents.insert(id.clone(), info.clone());
                self.take_back(|_, agent| agent == id);
            }
            Input::RemoveAgent(id) => {
                self.agents.remove(id);
                self.take_back(|_, agent| agent == id);
            }
            Input::UpdateAvailable { agent: id, .. } => self.take_back(|_, agent| agent == id),
            _ => {}
        }
        self.tell_allocator(input);
    }

    fn tell_allocator(&self, input: Input) {
        if let Some(allocator) = &self.allocator {
            allocator.apply(input);
        }
    }

    /// Returns stale offers under review to the allocator. The master cannot rescind offers that it has not
    /// yet received.
    fn take_back(&mut self, is_stale: impl Fn(&FrameworkId, &AgentId) -> bool) {
        let mut questions = std::mem::take(&mut self.questions);
        for (framework, held) in questions.values_mut() {
            let stale = held.extract_if(.., |offer| is_stale(framework, &offer.agent)).collect();
            self.give_back(framework, stale, None);
        }
        self.questions = questions;
    }

    fn give_back(&self, framework: &FrameworkId, offers: Vec<Held>, filters: Option<Filters>) {
        if !offers.is_empty() {
            let resources = offers.into_iter().map(|offer| (offer.agent, offer.resources)).collect();
            self.tell_allocator(Input::RecoverResources { framework: framework.clone(), resources, filters });
        }
    }

    fn decided(&mut self, cx: &mut Context<Self>, output: Output) {
        let Output::Offers { framework, offers } = output else { return (self.sink)(output) };
        for (role, offers) in offers {
            for some in offers.chunks(OFFERS_MAX) {
                let hold = |(place, (agent, resources))| Held { place, role: role.clone(), agent, resources };
                self.ask(cx, &framework, (0..).zip(some.iter().cloned()).map(hold).collect());
            }
        }
    }

    fn ask(&mut self, cx: &mut Context<Self>, framework: &FrameworkId, held: Vec<Held>) {
        let proposed = |offer: &Held| ProposedOffer {
            agent: self.agents.get(&offer.agent).cloned(),
            role: offer.role.clone(),
            resources: offer.resources.to_protos(),
        };
        let offers = held.iter().map(proposed).collect();
        let question = ReviewOffersRequest { framework: self.frameworks.get(framework).cloned(), offers };
        self.asked += 1;
        let (number, module) = (self.asked, self.module.clone());
        self.questions.insert(number, (framework.clone(), held));
        let answer = async move { module.settle(module.service.review_offers(Request::new(question)).await) };
        cx.run(answer, move |review, _cx, answer| review.answered(number, answer));
    }

    fn answered(&mut self, number: u64, answer: Result<ReviewOffersResponse, String>) {
        let Some((framework, mut held)) = self.questions.remove(&number) else { return };
        let answer = match answer {
            Ok(answer) => answer,
            Err(reason) => {
                warn!(%framework, reason, "offer review failed; withholding the offers");
                return self.give_back(&framework, held, Some(Filters::default()));
            }
        };
        let places: BTreeSet<u32> = answer.withheld.into_iter().collect();
        let withheld = held.extract_if(.., |offer| places.contains(&offer.place)).collect();
        self.give_back(&framework, withheld, Some(answer.filters.unwrap_or_default()));
        let mut offers: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for offer in held {
            offers.entry(offer.role).or_default().push((offer.agent, offer.resources));
        }
        if !offers.is_empty() {
            (self.sink)(Output::Offers { framework, offers });
        }
    }
}
