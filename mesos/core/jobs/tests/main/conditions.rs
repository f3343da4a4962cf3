//! Placement and updates on agents that report a condition.

use mesos_job_api::RolloutState;

use crate::harness::{Condition, Harness};
use crate::services::outcome;

const STALLED: &str = "tasks cannot start (disk stalled)";

#[test]
fn update_stops_no_task_on_an_agent_that_cannot_start_its_successor() {
    for definition in
        ["update = { stop_first = true }", "volumes = [{ path = 'data', size = 10 }]; role = 'db'"]
    {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("command = 'one'; {definition}")).run(20);
        let before = harness.tasks();
        harness.set("a", Condition::Unhealthy);
        harness.apply(&format!("command = 'two'; {definition}")).run(60);
        assert_eq!(harness.tasks(), before, "{definition}");
        assert!(harness.reason().starts_with(STALLED), "{definition}: {}", harness.reason());

        harness.set("a", Condition::Normal).run(60);
        assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1), "{definition}");
    }
}

#[test]
fn waiting_instance_names_the_condition_until_it_ends() {
    let mut harness = Harness::new(&["a"]);
    harness.apply_named("other", "command = 'one'").run(20);
    harness.set("a", Condition::Unhealthy);
    harness.apply("command = 'one'").run(6);
    assert_eq!(harness.reason(), format!("{STALLED} on 1 agent"));

    harness.set("a", Condition::Deactivated).run(31);
    assert!(harness.reason().starts_with("waiting for an offer"), "{}", harness.reason());

    harness.set("a", Condition::Normal).run(30);
    assert_eq!(outcome(&harness).0, RolloutState::Succeeded);
}

#[test]
fn agent_under_disk_pressure_is_the_last_choice() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply("command = 'one'; count = 0").run(100);
    harness.set("a", Condition::UnderPressure);
    harness.apply("command = 'one'; count = 2").run(20);
    assert_eq!(harness.placement(), "b b");

    harness.set("b", Condition::Unhealthy);
    harness.apply("command = 'one'; count = 3").run(20);
    assert_eq!(harness.placement(), "b b a");
}
