//! Heterogeneous clusters: mixed agent sizes, quotas, labeled reservations and shared volumes.

use mesos_resources::Resources;

use crate::cluster::{AGENT, Cluster, Roles, resources};
use crate::cycles::{MICROS_PER_AGENT_MAX, bare};
use crate::timing::median;
use crate::{Bars, Plan};

pub(crate) fn measure(plan: Plan, bars: &mut Bars) {
    let (agents, frameworks) = (plan.scaled(10_000), plan.scaled(1_000));
    println!(
        "Heterogeneous clusters of {agents} agents and {frameworks} frameworks, in microseconds per agent."
    );
    println!("{:<36} {:>8} {:>8} {:>7}", "", "cycle", "again", "ratio");
    let bare = bare(agents);
    let mut report = |name: &str, roles: Roles, quotas: usize, total: &dyn Fn(usize) -> Resources| {
        let measure = || {
            let mut cluster = Cluster::new();
            cluster.frameworks(frameworks, roles);
            (0..quotas).for_each(|number| cluster.quota(roles.name(2 * number), "cpus:120;mem:20480"));
            cluster.agents(agents, total);
            let cycle = cluster.run();
            let offers = cluster.offers();
            cluster.decline(offers, 0.0);
            [cycle, cluster.tick()]
        };
        let seconds = median(measure, |[cycle, again]| cycle.max(*again));
        let [cycle, again] = seconds.map(|seconds| seconds * 1e6 / agents as f64);
        println!("{name:<36} {cycle:>8.2} {again:>8.2} {:>7.1}", seconds[0] / bare);
        let name = format!("{}/us_per_agent", name.replace(',', "").replace(' ', "_"));
        bars.at_most(&name, MICROS_PER_AGENT_MAX, cycle.max(again));
    };
    for roles in [Roles::One, Roles::Each] {
        report(&format!("agents all different, {}", roles.label()), roles, 0, &uneven);
    }
    report("quota on half of the roles", Roles::Each, frameworks / 2, &|_| resources(AGENT));
    let labels: String = (0..200).map(|n| format!("{{key{n}: value{n}}}")).collect::<Vec<_>>().join(",");
    let reserved: Vec<Resources> = (0..frameworks).map(|framework| labeled(framework, &labels)).collect();
    report("200 labels on reservations", Roles::Each, 0, &|agent| reserved[agent % frameworks].clone());
    report("shared volumes", Roles::Each, 0, &|agent| resources(AGENT) + shared(agent % frameworks, agent));
}

/// Returns resources that differ from agent to agent.
fn uneven(agent: usize) -> Resources {
    let (cpus, mem, disk) = (8 + agent % 57, 4096 + agent * 37 % 9001, 1000 + agent * 101 % 7919);
    resources(&format!("cpus:{cpus};mem:{mem};disk:{disk};ports:[31000-32000]"))
}

fn labeled(framework: usize, labels: &str) -> Resources {
    let json = |name: &str, amount: u32| {
        let labels = labels.replace('{', "{\"key\":\"").replace(": ", "\",\"value\":\"").replace('}', "\"}");
        format!(
            r#"{{"name":"{name}","type":"SCALAR","scalar":{{"value":{amount}}},"reservations":[{{"type":"DYNAMIC",
            "role":"{}","labels":{{"labels":[{labels}]}}}}]}}"#,
            Roles::Each.name(framework)
        )
    };
    from_json(&[json("cpus", 24), json("mem", 4096), json("disk", 4096)])
}

fn shared(framework: usize, agent: usize) -> Resources {
    from_json(&[format!(
        r#"{{"name":"disk","type":"SCALAR","scalar":{{"value":100}},"shared":{{}},
        "reservations":[{{"type":"DYNAMIC","role":"{}"}}],"disk":{{"persistence":{{"id":"volume-{agent}"}}}}}}"#,
        Roles::Each.name(framework)
    )])
}

fn from_json(texts: &[String]) -> Resources {
    let protos = texts.iter().map(|text| mesos_api::json::from_str(text).expect("invalid resource JSON"));
    Resources::from_protos(protos).expect("invalid resources")
}
