use std::sync::Arc;

use mesos_api::v1::resource::disk_info::Persistence;
use mesos_api::v1::resource::reservation_info::Type as ReservationType;
use mesos_api::v1::resource::{DiskInfo, ReservationInfo};
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{FrameworkInfo, Resource as Proto, Volume};

use super::*;
use crate::testing::{agent, framework, resources};

const ALL: AgentCapabilities = AgentCapabilities {
    multi_role: true,
    hierarchical_role: true,
    reservation_refinement: true,
    resource_provider: false,
    resize_volume: true,
    agent_draining: true,
    task_resource_limits: true,
    agent_operation_feedback: false,
};

fn reservation(role: &str, principal: Option<&str>) -> ReservationInfo {
    ReservationInfo {
        r#type: Some(ReservationType::Dynamic as i32),
        role: Some(role.into()),
        principal: principal.map(Into::into),
        labels: None,
    }
}

/// Returns CPUs allocated to "web" and reserved for a role.
fn reserved(role: &str, principal: Option<&str>) -> Vec<Proto> {
    resources("cpus:1").push_reservation(&reservation(role, principal)).to_protos()
}

fn volume(id: &str, principal: Option<&str>) -> Proto {
    let mut proto =
        resources("disk:10").push_reservation(&reservation("web", Some("p"))).to_protos().remove(0);
    proto.disk = Some(DiskInfo {
        persistence: Some(Persistence { id: id.into(), principal: principal.map(Into::into) }),
        volume: Some(Volume { mode: Mode::Rw as i32, container_path: "v".into(), ..Volume::default() }),
        source: None,
    });
    proto
}

fn of_p() -> Framework {
    let mut framework = framework("f");
    framework.info = Arc::new(FrameworkInfo { principal: Some("p".into()), ..(*framework.info).clone() });
    framework
}

fn expect(validated: ValidationResult, error: Option<&str>) {
    match (validated, error) {
        (Ok(()), None) => {}
        (Err(found), Some(expected)) if found.contains(expected) => {}
        (found, expected) => panic!("{found:?} instead of {expected:?}"),
    }
}

#[test]
fn reserve_is_validated() {
    let framework = of_p();
    let check = |resources: Vec<Proto>, error: Option<&str>| {
        expect(
            reserve(&Reserve { resources, ..Default::default() }, Requester::Framework(&framework), ALL),
            error,
        );
    };
    check(reserved("web", Some("p")), None);
    check(resources("cpus:1").to_protos(), Some("is not dynamically reserved"));
    check(vec![], Some("Invalid resources"));
    check(reserved("web", None), Some("with no principal set"));
    check(reserved("web", Some("q")), Some("does not match a reserved resource"));
    check(reserved("ops", Some("p")), Some("but the resource was allocated to role 'web'"));
    check(vec![volume("v", Some("p"))], Some("must already be reserved"));
    let mut unallocated = reserved("web", Some("p"));
    unallocated[0].allocation_info = None;
    check(unallocated, Some("on unallocated resource"));
}

#[test]
fn framework_without_principal_may_reserve_with_or_without_one() {
    let framework = framework("f");
    let validated = |principal| {
        let reserve = Reserve { resources: reserved("web", principal), ..Default::default() };
        super::reserve(&reserve, Requester::Framework(&framework), ALL)
    };
    expect(validated(None), None);
    expect(validated(Some("p")), None);
}

#[test]
fn reserve_for_an_unsubscribed_role_is_rejected() {
    let mut framework = of_p();
    framework.roles = BTreeSet::from(["ops".to_owned()]);
    let reserve = Reserve { resources: reserved("web", Some("p")), ..Default::default() };
    expect(
        super::reserve(&reserve, Requester::Framework(&framework), ALL),
        Some("but the framework only has roles '{ ops }'"),
    );
}

#[test]
fn hierarchical_and_refined_reservations_require_agent_capabilities() {
    let mut nested = resources("cpus:1");
    nested.allocate("web/a");
    let once = nested.push_reservation(&reservation("web/a", Some("p")));
    let twice = nested
        .push_reservation(&reservation("web", Some("p")))
        .push_reservation(&reservation("web/a", Some("p")));
    let check = |resources: &Resources, agent: AgentCapabilities, error: Option<&str>| {
        let mut unallocated = resources.clone();
        unallocated.unallocate();
        let reserve = Reserve { resources: unallocated.to_protos(), ..Default::default() };
        expect(super::reserve(&reserve, Requester::Operator(Some("p")), agent), error);
    };
    check(&once, ALL, None);
    check(&twice, ALL, None);
    let flat = AgentCapabilities { hierarchical_role: false, ..ALL };
    check(&once, flat, Some("without HIERARCHICAL_ROLE"));
    let simple = AgentCapabilities { reservation_refinement: false, ..ALL };
    check(&twice, simple, Some("without RESERVATION_REFINEMENT"));
}

#[test]
fn operator_cannot_reserve_allocated_resources() {
    let allocated = Reserve { resources: reserved("web", Some("p")), ..Default::default() };
    expect(reserve(&allocated, Requester::Operator(Some("p")), ALL), Some("with an allocated resource"));
}

#[test]
fn unreserve_is_validated() {
    let check = |resources: Vec<Proto>, error: Option<&str>| {
        expect(unreserve(&Unreserve { resources }), error);
    };
    check(reserved("web", Some("p")), None);
    check(resources("cpus:1").to_protos(), Some("is not dynamically reserved"));
    check(vec![volume("v", None)], Some("cannot be unreserved directly"));
}

#[test]
fn create_is_validated() {
    let framework = of_p();
    let agent = agent("a");
    let check = |volumes: Vec<Proto>, error: Option<&str>| {
        expect(create(&Create { volumes }, Requester::Framework(&framework), &agent), error);
    };
    check(vec![volume("v", Some("p"))], None);
    check(reserved("web", Some("p")), Some("Not a persistent volume"));
    check(vec![volume("v", Some("p")), volume("v", Some("p"))], Some("is not unique"));
    check(vec![volume("v", None)], Some("no principal set in 'disk.persistence'"));
    check(vec![volume("v", Some("q"))], Some("does not match a volume"));
    let mut shared = volume("v", Some("p"));
    shared.shared = Some(Default::default());
    check(vec![shared], Some("with no SHARED_RESOURCES capability"));
    let mut read_only = volume("v", Some("p"));
    read_only.disk.as_mut().unwrap().volume.as_mut().unwrap().mode = Mode::Ro as i32;
    check(vec![read_only], Some("Read-only persistent volume"));
}

#[test]
fn persistence_ids_are_unique_per_agent() {
    let mut agent = agent("a");
    let mut existing = Resources::from_protos([volume("v", Some("p"))]).unwrap();
    existing.unallocate();
    agent.checkpointed = existing;
    let create = Create { volumes: vec![volume("v", Some("p"))] };
    expect(super::create(&create, Requester::Framework(&of_p()), &agent), Some("is not unique"));
}

#[test]
fn destroy_is_validated() {
    let mut agent = agent("a");
    let destroy = Destroy { volumes: vec![volume("v", Some("p"))] };
    expect(super::destroy(&destroy, &agent), Some("Persistent volumes not found"));

    let mut existing = Resources::from_protos([volume("v", Some("p"))]).unwrap();
    existing.unallocate();
    agent.checkpointed = existing;
    expect(super::destroy(&destroy, &agent), None);
}
