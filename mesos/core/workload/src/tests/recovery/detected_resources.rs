//! Tests of a restart on a host whose resources have changed.

use mesos_api::v1::resource::{ReservationInfo, reservation_info};

use super::*;

fn parse(text: &str) -> Resources {
    text.parse().unwrap()
}

/// Restarts an agent that had `cpus:4;mem:1024;disk:1000`.
fn restart(fixture: &Fixture, policy: Policy, given: &str, detected: &str) -> Result<World, RecoveryError> {
    let mut world = fresh();
    world.workload.info.resources = (parse(given) + parse(detected)).to_protos();
    world.workload.options.detected_resources = parse(detected);
    world.workload.recover(fixture.read(true)?, policy, &mut world.effects)?;
    Ok(world)
}

#[test]
fn detected_amounts_may_shrink_but_given_ones_only_grow() {
    let fixture = Fixture::running();
    for (given, detected, expected) in [
        ("cpus:4", "mem:1024;disk:1000", [true, true, true, true]),
        ("cpus:4", "mem:1024;disk:2000", [false, true, true, true]),
        ("cpus:4", "mem:32;disk:2000", [false, false, true, true]),
        ("cpus:8", "mem:32;disk:1000", [false, false, true, true]),
        ("cpus:2", "mem:1024;disk:1000", [false, false, false, true]),
    ] {
        let keeps_task = |policy| {
            restart(&fixture, policy, given, detected).is_ok_and(|it| !it.workload.used().is_empty())
        };
        assert_eq!(Policy::ALL.map(keeps_task), expected, "{given} and {detected}");
    }
}

#[test]
fn detected_amount_never_falls_below_the_reservations() {
    let reservation = ReservationInfo {
        r#type: Some(reservation_info::Type::Dynamic.into()),
        role: Some("web".into()),
        ..Default::default()
    };
    let reserved = parse("mem:100;disk:600").push_reservation(&reservation);
    let mut fixture = Fixture::running();
    fixture.disk.files.insert("/w/meta/resources/resources.target".into(), records::resources(&reserved));
    let world = restart(&fixture, Policy::Auto, "cpus:4", "mem:500;disk:400").unwrap();
    assert_eq!(world.workload.configured(), parse("cpus:4;mem:500;disk:600"));
    assert_eq!(*world.workload.total(), parse("cpus:4;mem:400") + reserved);
    let given = restart(&fixture, Policy::Any, "cpus:4;disk:400", "mem:500");
    assert!(matches!(given, Err(RecoveryError::Resources { .. })));
}

#[test]
fn master_without_agent_updates_gets_the_previous_detected_amounts() {
    let fixture = Fixture::running();
    let mut workload = restart(&fixture, Policy::Auto, "cpus:4", "mem:512;disk:2000").unwrap().workload;
    assert!(workload.is_reconfigured());
    workload.undo_reconfiguration().unwrap();
    assert_eq!(workload.info(), fixture.world.workload.info());
    assert_eq!(workload.total(), fixture.world.workload.total());
    let mut workload = restart(&fixture, Policy::Auto, "cpus:8", "mem:1024;disk:1000").unwrap().workload;
    assert!(workload.undo_reconfiguration().unwrap_err().0.contains("AGENT_UPDATE"));
}
