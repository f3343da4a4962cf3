//! Time to take a snapshot of the allocator actor's metrics.

use libprocess::Node;
use mesos_allocator::{Allocator, HierarchicalAllocator, Input, Options, Quota};

use crate::Plan;
use crate::cluster::{AGENT, Cluster, Roles, resources};
use crate::timing::{cpu, median};

pub(crate) fn measure(plan: Plan) {
    let (agents, roles) = (plan.scaled(10_000), plan.scaled(1_000));
    let runtime = tokio::runtime::Runtime::new().expect("failed to start the runtime");
    let node = runtime.block_on(Node::builder().start()).expect("failed to start a node on loopback");
    let allocator = HierarchicalAllocator::start(&node, Options::default(), Box::new(drop));
    for number in 0..roles {
        let (role, quota) =
            (Roles::Each.name(number), Quota::from(resources("cpus:120;mem:20480").quantities()));
        allocator.apply(Cluster::framework(number, &role));
        allocator.apply(Input::SetQuota { role, quota });
    }
    (0..agents).for_each(|agent| allocator.apply(Cluster::agent(agent, resources(AGENT))));
    runtime.block_on(allocator.read(|_| ())).expect("the allocator has terminated");
    let read = || cpu(|| runtime.block_on(node.metrics().snapshot(None)).len());
    let (count, seconds) = median(read, |(_, seconds)| *seconds);
    println!("Reading the {count} metrics of {roles} roles with quota takes {:.2} ms.", seconds * 1e3);
    runtime.block_on(node.shutdown());
}
