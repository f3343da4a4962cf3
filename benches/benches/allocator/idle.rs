//! Cycles with little or nothing to do.

use std::collections::BTreeSet;

use mesos_allocation::Input;

use crate::cluster::{AGENT, Cluster, Roles, framework_id, resources};
use crate::cycles::bare;
use crate::{Bars, Plan};

/// Limit on an idle cycle, in milliseconds.
const IDLE_MS_MAX: f64 = 7.5;

pub(crate) fn measure(plan: Plan, bars: &mut Bars) {
    let agents = plan.scaled(50_000);
    println!(
        "Idle cycles over {agents} agents, in milliseconds; a bare pass takes {:.3}.",
        bare(agents) * 1e3
    );

    let frameworks = plan.scaled(5_000);
    let mut cluster = Cluster::new();
    cluster.frameworks(frameworks, Roles::Each);
    for framework in 0..frameworks {
        let framework = framework_id(framework);
        cluster.accept(Input::Suppress { framework, roles: BTreeSet::new() });
    }
    cluster.agents(agents, |_| resources(AGENT));
    report(&mut cluster, bars, "all suppressed", frameworks);

    // There is one filter per framework and agent, so only one of the two counts can be large.
    let frameworks = plan.scaled(100);
    report(&mut filtered(plan.scaled(1_000), frameworks), bars, "1000 agents filtered", frameworks);
    let frameworks = plan.scaled(500).min(10);
    let mut cluster = filtered(agents, frameworks);
    report(&mut cluster, bars, "all filtered", frameworks);
    curve(&mut cluster, agents);
    // The changed agents have all been processed, so no offers remain.
    let offers = cluster.offers();
    assert!(offers.is_empty(), "all resources are filtered");

    let mut cluster = Cluster::new();
    cluster.frameworks(frameworks, Roles::Each);
    cluster.quota("hungry".to_owned(), "cpus:1000000000;mem:1000000000;disk:1000000000");
    cluster.agents(agents, |_| resources("cpus:24;mem:4096;disk:4096"));
    report(&mut cluster, bars, "all held for a quota", frameworks);
}

/// Returns a cluster in which every framework has declined every agent.
fn filtered(agents: usize, frameworks: usize) -> Cluster {
    let mut cluster = Cluster::new();
    cluster.frameworks(frameworks, Roles::One);
    cluster.agents(agents, |_| resources(AGENT));
    for _ in 0..frameworks {
        cluster.tick();
        let offers = cluster.offers();
        assert!(!offers.is_empty(), "some framework has not declined yet");
        cluster.decline(offers, 1e6);
    }
    cluster
}

/// Times the first cycle, which must scan every agent, and then later cycles, which need not.
fn report(cluster: &mut Cluster, bars: &mut Bars, name: &str, frameworks: usize) {
    let first = cluster.tick();
    assert!(cluster.offers().is_empty(), "nothing is offered");
    let later = (0..3).map(|_| cluster.tick()).fold(0.0, f64::max);
    println!("{name:<24} {frameworks:>5} frameworks: first {:>9.3}, then {:>9.3}", first * 1e3, later * 1e3);
    bars.at_most(&format!("idle/{}/ms", name.replace(' ', "_")), IDLE_MS_MAX, later * 1e3);
}

/// Measures cycle time as a function of the number of changed agents.
fn curve(cluster: &mut Cluster, agents: usize) {
    println!("Cycle time by number of changed agents:");
    let bare = bare(agents);
    for changed in [0, 1, 10, 100, 1_000, 10_000, 50_000] {
        let changed = changed.min(agents);
        for agent in 0..changed {
            // Add a small resource that no filter covers.
            let total = resources("cpus:24;mem:4096;disk:4096;ports:[31000-32000]") + resources("spare:1");
            cluster.accept(Input::UpdateAgent {
                id: crate::cluster::agent_id(agent),
                info: mesos_api::v1::AgentInfo { hostname: format!("agent-{agent}"), ..Default::default() },
                capabilities: None,
                total: Some(total),
            });
        }
        let took = cluster.tick();
        let offers = cluster.offers();
        assert_eq!(offers.len(), changed, "every changed agent is offered");
        cluster.decline(offers, 0.0);
        for agent in 0..changed {
            cluster.accept(Input::UpdateAgent {
                id: crate::cluster::agent_id(agent),
                info: mesos_api::v1::AgentInfo { hostname: format!("agent-{agent}"), ..Default::default() },
                capabilities: None,
                total: Some(resources(AGENT)),
            });
        }
        cluster.tick();
        println!("{changed:>7} agents {:>9.3} ms, {:.3} times a bare pass over all", took * 1e3, took / bare);
    }
}
