//! The cost of offer constraints in a cycle that offers every agent.

use mesos_allocation::{Constraints, Input};
use serde_json::json;

use crate::cluster::{AGENT, Cluster, Roles, framework_id, resources};
use crate::timing::median;
use crate::{Bars, Plan};

/// Returns the hostname pattern of a framework.
type Pattern = fn(usize) -> String;

/// The fraction of the agents that each framework accepts.
const PATTERNS: [(&str, Pattern); 4] = [
    ("90%", |framework| format!(".*[^{}]", framework % 10)),
    ("50%", |framework| format!(".*[{}]", &"01234567890123"[framework % 10..][..5])),
    ("10%", |framework| format!(".*{}", framework % 10)),
    ("0.1%", |framework| format!(".*{framework:03}")),
];

pub(crate) fn measure(plan: Plan, bars: &mut Bars) {
    println!("\nOffer constraints, {} agents and {} frameworks", plan.scaled(10_000), plan.scaled(1000));
    let mut worst: f64 = 0.0;
    for roles in [Roles::One, Roles::Each] {
        let plain = cycle(plan, roles, None);
        for (fraction, pattern) in PATTERNS {
            let ratio = cycle(plan, roles, Some(pattern)) / plain;
            println!(
                "  {:12} {fraction:>4} of the agents each: {ratio:.2} x {:.1} ms",
                roles.label(),
                plain * 1e3
            );
            worst = worst.max(ratio);
        }
    }
    bars.at_most("constrained-over-unconstrained", 3.0, worst);
}

fn cycle(plan: Plan, roles: Roles, pattern: Option<Pattern>) -> f64 {
    let mut cluster = Cluster::new();
    cluster.frameworks(plan.scaled(1000), roles);
    if let Some(pattern) = pattern {
        for framework in 0..plan.scaled(1000) {
            let constraints = on_hostname(&roles.name(framework), &pattern(framework));
            cluster.accept(Input::SetConstraints { framework: framework_id(framework), constraints });
        }
    }
    cluster.agents(plan.scaled(10_000), |_| resources(AGENT));
    let measure = || {
        let time = cluster.tick();
        let offers = cluster.offers();
        cluster.decline(offers, 0.0);
        time
    };
    median(measure, |time| *time)
}

fn on_hostname(role: &str, regex: &str) -> Constraints {
    let constraint = json!({
        "selector": { "pseudoattribute_type": "HOSTNAME" },
        "predicate": { "text_matches": { "regex": regex } },
    });
    let all =
        json!({ "role_constraints": { role: { "groups": [{ "attribute_constraints": [constraint] }] } } });
    Constraints::new(&mesos_api::json::from_value(&all).expect("valid JSON")).expect("valid constraints")
}
