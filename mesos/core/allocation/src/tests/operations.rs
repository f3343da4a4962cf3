//! Tests of operations on offered and free resources.

use crate::{Input, Output};
use mesos_api::v1::offer::{Operation, operation};
use mesos_resources::{Conversion, Resources};

use crate::tests::support::{Cluster, agent_id, allocated, framework_id, resources};

const RESERVED: &str = "cpus(reservations: [(DYNAMIC,r)]):1";

pub(crate) fn reserve(what: &Resources) -> Operation {
    Operation::reserve(operation::Reserve { resources: what.to_protos(), ..Default::default() })
}

#[test]
fn accepted_operation_changes_the_allocation_and_the_agent_total() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a1", "cpus:2;mem:64");
    cluster.offers();
    cluster.apply(Input::UpdateAllocation {
        framework: framework_id("f"),
        agent: agent_id("a1"),
        offered: allocated("cpus:2;mem:64", "r"),
        conversions: vec![Conversion::new(allocated("cpus:1", "r"), allocated(RESERVED, "r"))],
    });
    cluster.tick().expect(&[]);
    assert_eq!(cluster.allocation.allocated().to_string(), "cpus:2; mem:64");
    let left = format!("cpus:1;mem:64;{RESERVED}");
    cluster.recover("f", "r", "a1", &resources(&left), None).tick().expect(&[("f", "r", "a1", &left)]);
    cluster.recover("f", "r", "a1", &resources(&left), None);
    cluster.apply(Input::RemoveFramework(framework_id("f"))).framework("g", &["s"]);
    cluster.expect(&[("g", "s", "a1", "cpus:1;mem:64")]);
}

#[test]
fn operator_operations_apply_to_free_resources() {
    let mut cluster = Cluster::new();
    cluster.agent("a1", "cpus:2;mem:64");
    let available = |operations| Input::UpdateAvailable { agent: agent_id("a1"), token: 3, operations };
    cluster.apply(available(vec![reserve(&allocated(RESERVED, "r"))]));
    assert_eq!(cluster.out.pop(), Some(Output::Available { token: 3, result: Ok(()) }));
    cluster.framework("f", &["s"]).expect(&[("f", "s", "a1", "cpus:1;mem:64")]);

    // Nothing unreserved is left.
    cluster.apply(available(vec![reserve(&resources(RESERVED))]));
    let Some(Output::Available { token: 3, result: Err(error) }) = cluster.out.pop() else { panic!() };
    assert_eq!(error.to_string(), "cpus(reservations: [(DYNAMIC,r)]):1 does not contain cpus:1");
    cluster.apply(Input::UpdateAvailable { agent: agent_id("a2"), token: 4, operations: vec![] });
    assert!(matches!(cluster.out.pop(), Some(Output::Available { token: 4, result: Err(_) })));
}

#[test]
fn resource_provider_adds_to_its_agents_total() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a1", "cpus:1;mem:64");
    cluster.offers();
    cluster.apply(Input::AddResourceProvider {
        agent: agent_id("a1"),
        total: resources("cpus:3;mem:128"),
        used: [(framework_id("f"), allocated("cpus:1", "r"))].into(),
    });
    cluster.expect(&[]).tick().expect(&[("f", "r", "a1", "cpus:2;mem:128")]);
}

#[test]
fn agent_resources_reported_with_an_allocation_role_are_not_offered_twice() {
    let mut cluster = Cluster::new();
    cluster.apply(Input::AddAgent {
        id: agent_id("odd"),
        info: Default::default(),
        capabilities: crate::tests::support::agent_capabilities(&crate::tests::support::MODERN),
        unavailability: None,
        total: allocated("cpus:8", "x"),
        used: Default::default(),
    });
    assert_eq!(cluster.agent("sound", "cpus:8").framework("f", &["r"]).offers().len(), 2);
    for agent in ["odd", "sound"] {
        cluster.recover("f", "r", agent, &resources("cpus:8"), None).tick().offers();
        cluster.recover("f", "r", agent, &resources("cpus:3"), None).tick();
        cluster.expect(&[("f", "r", agent, "cpus:3")]).tick().expect(&[]);
    }
}

fn with_cpu(disk: &str) -> String {
    disk.replacen('[', r#"[{"name":"cpus","type":"SCALAR","scalar":{"value":1}},"#, 1)
}

/// Returns a provider's 100 MB disk that has an ID, with extra `DiskInfo` fields.
fn provided(source: &str, more: &str) -> String {
    format!(
        r#"[{{"name":"disk","type":"SCALAR","scalar":{{"value":100}},"provider_id":{{"value":"p"}},
        "disk":{{{more}"source":{{"type":"{source}","id":"v"}}}}}}]"#
    )
}

#[test]
fn destroyed_raw_disk_leaves_the_total_and_the_quota_headroom() {
    let mut cluster = Cluster::new();
    let raw = provided("RAW", "");
    let total = with_cpu(&raw);
    cluster.framework("f", &["r"]).agent("a1", &total).expect(&[("f", "r", "a1", &total)]);
    cluster.recover("f", "r", "a1", &resources("cpus:1"), Some(60.0));
    cluster.quota("r", "disk:100").quota("q", "disk:60");
    cluster.apply(Input::UpdateAllocation {
        framework: framework_id("f"),
        agent: agent_id("a1"),
        offered: allocated(&raw, "r"),
        conversions: vec![Conversion::new(allocated(&raw, "r"), Resources::new())],
    });
    assert!(
        *cluster.allocation.total() == crate::tests::support::quantities("cpus:1")
            && cluster.allocation.allocated().is_empty()
    );
    assert!(cluster.allocation.quota("r").unwrap().1.is_empty());
    cluster.apply(Input::RemoveFramework(framework_id("f"))).framework("g", &["s"]);
    // Both guarantees are now unmet, so only the remaining 40 MB are offered.
    cluster.agent("a2", "cpus:1;disk:160").agent("a3", "cpus:1;disk:40").tick();
    let offered: Resources = cluster.offers().into_iter().map(|offer| offer.3).sum();
    assert_eq!(offered.disk(), Some(40.0));
}

#[test]
fn device_path_of_a_finished_task_is_not_offered() {
    let mut cluster = Cluster::new();
    let block = provided("BLOCK", "");
    cluster.framework("f", &["r"]).agent("a1", &with_cpu(&with_cpu(&block))).offers();
    let used = provided("BLOCK", r#""volume":{"container_path":"dev","mode":"RW"},"#);
    let offers = cluster.recover("f", "r", "a1", &resources(&with_cpu(&used)), None).tick().offers();
    assert_eq!(offers[0].3.filter(|it| it.disk().is_some()).to_protos(), resources(&block).to_protos());
}
