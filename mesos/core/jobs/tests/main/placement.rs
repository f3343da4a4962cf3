//! The choice of agents.

use mesos_api::v1::TaskState;
use mesos_jobs::Change;

use crate::harness::Harness;

#[test]
fn instances_follow_the_placement_or_say_why_they_wait() {
    for (line, agents, reason) in [
        ("", "a1 a2 b1 a1", ""),
        ("placement.spread = 'zone'", "a1 b1 a2 b1", ""),
        ("placement.attributes.zone = 'b'", "b1 b1 b1 b1", ""),
        ("placement.attributes.rack = '1'", "", "attribute 'rack' is missing or different on 3 agents"),
        ("placement.max_per_agent = 1", "a1 a2 b1", "max_per_agent is reached on 3 agents"),
        ("ports = { a = 0, b = 1000 }", "a1 a2 b1", "port 1000 is not available on 3 agents"),
        ("resources.gpus = 1", "", "not enough gpus on 3 agents"),
    ] {
        let mut harness = Harness::new(&["a1", "a2", "b1"]);
        harness.apply(&format!("command = 'one'; count = 4; {line}")).run(3);
        assert_eq!((&*harness.placement(), &*harness.reason()), (agents, reason), "{line}");
    }
}

#[test]
fn instance_waits_for_its_volume_until_it_is_released() {
    let mut harness = Harness::new(&["a", "b"]);
    harness
        .apply("command = 'one'; role = 'db'; count = 2; volumes = [{ path = 'data', size = 10 }]")
        .run(10);
    let volumes = harness.agents.clone();
    harness.change(Change::Stop { purge: false }).run(10);
    harness.change(Change::Restart {}).run(10);
    assert_eq!((&*harness.placement(), &harness.agents), ("a b", &volumes));

    harness.agents.remove("a");
    harness.report("job.0.3", TaskState::TaskUnreachable);
    harness.run(1);
    harness.fail_over(0).run(100);
    assert_eq!((&*harness.placement(), &*harness.reason()), ("b", "waiting for volume 'job.0.data' on a"));
    harness.change(Change::Release { instance: 0 }).run(3);
    assert_eq!(harness.placement(), "b b");
}

#[test]
fn instance_waits_briefly_for_an_agent_that_is_offered_elsewhere() {
    for (seconds, expected) in [(1, "a b"), (3, "a a")] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply("command = 'one'").run(1);
        let absent = harness.agents.pop_last();
        harness.change(Change::Scale { count: 2 }).run(seconds);
        harness.agents.extend(absent);
        harness.run(1);
        assert_eq!(harness.placement(), expected);
    }
}

#[test]
fn instance_never_returns_to_a_released_volume() {
    let mut harness = Harness::new(&["a", "a+"]);
    let spare = harness.agents.pop_last();
    harness
        .apply("command = 'one'; role = 'db'; count = 2; volumes = [{ path = 'data', size = 10 }]")
        .run(10);
    harness.change(Change::Stop { purge: false }).run(10);
    harness.change(Change::Release { instance: 0 }).run(10);
    harness.fail_over(0).change(Change::Restart {}).run(10);
    assert_eq!(harness.placement(), "a");
    assert!(harness.reason().contains("the released volume still exists"), "{}", harness.reason());

    harness.agents.extend(spare);
    harness.run(3);
    assert_eq!(harness.placement(), "a+ a");
    harness.agents.pop_last();
    harness.report("job.0.4", TaskState::TaskUnreachable);
    harness.run(100);
    assert_eq!(harness.placement(), "a");
}
