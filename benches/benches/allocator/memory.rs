//! Memory usage of the allocator.

use mesos_resources::Resources;

use crate::cluster::{AGENT, Cluster, Roles, resources};
use crate::{Plan, counting_allocator};

pub(crate) fn measure(plan: Plan) {
    let (agents, frameworks) = (plan.scaled(10_000), plan.scaled(1_000));
    counting_allocator::start();
    let mut cluster = Cluster::new();
    let total: Resources = resources(AGENT);
    let before = counting_allocator::bytes();
    cluster.frameworks(frameworks, Roles::Each);
    let with_frameworks = counting_allocator::bytes();
    cluster.agents(agents, |_| total.clone());
    let with_agents = counting_allocator::bytes();
    cluster.run();
    let offers = cluster.offers();
    drop(offers);
    let offered = counting_allocator::bytes();
    let each = |bytes: isize, count: usize| bytes as f64 / count as f64;
    println!("Memory in bytes:");
    println!("{:>9.0} per framework with its own role", each(with_frameworks - before, frameworks));
    println!("{:>9.0} per agent", each(with_agents - with_frameworks, agents));
    println!("{:>9.0} extra per offered agent", each(offered - with_agents, agents));
}
