//! A test harness that drives an allocator.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::{Allocation, Input, Options, Output};
use mesos_api::v1::domain_info::{FaultDomain, fault_domain};
use mesos_api::v1::framework_info::{self, capability::Type as FrameworkCapability};
use mesos_api::v1::{
    AgentId, AgentInfo, DomainInfo, Filters, FrameworkId, FrameworkInfo, Unavailability, WeightInfo,
    agent_info,
};
use mesos_resources::{Quantities, Resources};
use stout::Time;

pub(crate) use mesos_api::v1::agent_info::capability::Type as AgentCapability;

/// An offer, as (framework, role, agent, resources).
pub(crate) type Offer = (String, String, String, Resources);

pub(crate) struct Cluster {
    pub(crate) allocation: Allocation,
    pub(crate) now: Time,
    pub(crate) out: Vec<Output>,
}

pub(crate) fn framework_id(id: &str) -> FrameworkId {
    FrameworkId { value: id.to_owned() }
}

pub(crate) fn agent_id(id: &str) -> AgentId {
    AgentId { value: id.to_owned() }
}

/// Parses resources from JSON, operator syntax or `Display` output.
pub(crate) fn resources(text: &str) -> Resources {
    if text.starts_with('[') {
        let array: Vec<serde_json::Value> = serde_json::from_str(text).unwrap();
        let protos = array.iter().map(|value| mesos_api::json::from_value(value).unwrap());
        return Resources::from_protos(protos).unwrap();
    }
    text.parse().unwrap()
}

pub(crate) fn allocated(text: &str, role: &str) -> Resources {
    let mut all = resources(text);
    all.allocate(role);
    all
}

pub(crate) fn quantities(text: &str) -> Quantities {
    resources(text).quantities()
}

pub(crate) fn domain(region: &str) -> DomainInfo {
    DomainInfo {
        fault_domain: Some(FaultDomain {
            region: fault_domain::RegionInfo { name: region.to_owned() },
            zone: fault_domain::ZoneInfo { name: "z".to_owned() },
        }),
    }
}

pub(crate) fn framework_info(roles: &[&str], capabilities: &[FrameworkCapability]) -> FrameworkInfo {
    let all = [FrameworkCapability::MultiRole, FrameworkCapability::ReservationRefinement];
    let capability = |kind: &FrameworkCapability| framework_info::Capability { r#type: Some(*kind as i32) };
    FrameworkInfo {
        roles: roles.iter().map(|role| (*role).to_owned()).collect(),
        capabilities: all.iter().chain(capabilities).map(capability).collect(),
        ..Default::default()
    }
}

pub(crate) fn agent_capabilities(capabilities: &[AgentCapability]) -> Vec<agent_info::Capability> {
    capabilities.iter().map(|kind| agent_info::Capability { r#type: Some(*kind as i32) }).collect()
}

pub(crate) const MODERN: [AgentCapability; 3] =
    [AgentCapability::MultiRole, AgentCapability::HierarchicalRole, AgentCapability::ReservationRefinement];

impl Cluster {
    pub(crate) fn new() -> Self {
        Self::with(Options { seed: 42, ..Default::default() })
    }

    pub(crate) fn with(options: Options) -> Self {
        Self { allocation: Allocation::new(options), now: Time::from_secs_f64(1000.0), out: Vec::new() }
    }

    pub(crate) fn apply(&mut self, input: Input) -> &mut Self {
        self.allocation.apply(input, self.now, &mut self.out);
        self
    }

    /// Adds a framework with the `MULTI_ROLE` and `RESERVATION_REFINEMENT` capabilities.
    pub(crate) fn framework(&mut self, id: &str, roles: &[&str]) -> &mut Self {
        self.framework_with(id, framework_info(roles, &[]))
    }

    pub(crate) fn framework_with(&mut self, id: &str, info: FrameworkInfo) -> &mut Self {
        self.apply(Input::AddFramework {
            id: framework_id(id),
            info,
            used: BTreeMap::new(),
            active: true,
            suppressed_roles: BTreeSet::new(),
        })
    }

    /// Adds an agent with all capabilities, using its ID as its hostname.
    pub(crate) fn agent(&mut self, id: &str, total: &str) -> &mut Self {
        self.agent_with(id, total, &MODERN, None)
    }

    pub(crate) fn agent_with(
        &mut self,
        id: &str,
        total: &str,
        capabilities: &[AgentCapability],
        unavailability: Option<Unavailability>,
    ) -> &mut Self {
        self.apply(Input::AddAgent {
            id: agent_id(id),
            info: AgentInfo { hostname: id.to_owned(), ..Default::default() },
            capabilities: agent_capabilities(capabilities),
            unavailability,
            total: resources(total),
            used: BTreeMap::new(),
        })
    }

    pub(crate) fn quota(&mut self, role: &str, guarantee: &str) -> &mut Self {
        self.apply(Input::SetQuota { role: role.to_owned(), quota: quantities(guarantee).into() })
    }

    pub(crate) fn weight(&mut self, role: &str, weight: f64) -> &mut Self {
        self.apply(Input::UpdateWeights(vec![WeightInfo { weight, role: Some(role.to_owned()) }]))
    }

    /// Advances time by one allocation interval and triggers a periodic run.
    pub(crate) fn tick(&mut self) -> &mut Self {
        self.now += Duration::from_secs(1);
        self.apply(Input::Tick)
    }

    /// Recovers resources allocated to `role`, with a filter that lasts `seconds`.
    pub(crate) fn decline(
        &mut self,
        framework: &str,
        role: &str,
        agent: &str,
        offered: &Resources,
        seconds: f64,
    ) -> &mut Self {
        self.recover(framework, role, agent, offered, Some(seconds))
    }

    pub(crate) fn recover(
        &mut self,
        framework: &str,
        role: &str,
        agent: &str,
        offered: &Resources,
        refuse_seconds: Option<f64>,
    ) -> &mut Self {
        let mut offered = offered.clone();
        offered.allocate(role);
        self.apply(Input::RecoverResources {
            framework: framework_id(framework),
            resources: vec![(agent_id(agent), offered)],
            filters: refuse_seconds.map(|seconds| Filters { refuse_seconds: Some(seconds) }),
        })
    }

    /// Declines all of these offers.
    pub(crate) fn decline_all(&mut self, offers: &[Offer], seconds: f64) -> &mut Self {
        for (framework, role, agent, offered) in offers {
            self.decline(framework, role, agent, offered, seconds);
        }
        self
    }

    /// Returns the offers since the last call, sorted and with their allocation roles removed.
    pub(crate) fn offers(&mut self) -> Vec<Offer> {
        let mut all = Vec::new();
        for output in std::mem::take(&mut self.out) {
            let Output::Offers { framework, offers } = output else {
                self.out.push(output);
                continue;
            };
            for (role, agents) in offers {
                for (agent, mut offered) in agents {
                    assert!(offered.iter().all(|resource| resource.allocation_role() == Some(&role)));
                    offered.unallocate();
                    all.push((framework.value.clone(), role.clone(), agent.value, offered));
                }
            }
        }
        all.sort_by(|a, b| (&a.0, &a.1, &a.2).cmp(&(&b.0, &b.1, &b.2)));
        all
    }

    /// Checks the offers since the last check: framework, role, agent, resources.
    #[track_caller]
    pub(crate) fn expect(&mut self, expected: &[(&str, &str, &str, &str)]) -> &mut Self {
        let found = self.offers();
        let expected: Vec<Offer> = expected
            .iter()
            .map(|(framework, role, agent, offered)| {
                ((*framework).to_owned(), (*role).to_owned(), (*agent).to_owned(), resources(offered))
            })
            .collect();
        assert_eq!(show(&found), show(&expected));
        assert_eq!(found, expected);
        self
    }

    /// Returns the number of agents offered to each role since the last check.
    pub(crate) fn agents_by_role(&mut self) -> BTreeMap<String, usize> {
        let mut all = BTreeMap::new();
        for (_, role, _, _) in self.offers() {
            *all.entry(role).or_default() += 1;
        }
        all
    }
}

fn show(offers: &[Offer]) -> Vec<String> {
    let line = |(framework, role, agent, offered): &Offer| {
        let mut parts: Vec<_> = offered.iter().map(ToString::to_string).collect();
        parts.sort();
        format!("{framework} {role} {agent} {}", parts.join("; "))
    };
    offers.iter().map(line).collect()
}
