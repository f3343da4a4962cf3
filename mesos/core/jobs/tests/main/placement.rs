//! The choice of agents.

use mesos_job_api::Change;

use crate::harness::{Condition, Harness};

#[test]
fn instances_follow_the_placement_or_say_why_they_wait() {
    for (line, agents, reason) in [
        ("", "a1 a2 b1 a1", ""),
        ("placement.spread = 'zone'", "a1 b1 a2 b1", ""),
        ("placement.attributes.zone = 'b'", "b1 b1 b1 b1", ""),
        ("placement.attributes.rack = '1'", "", "attribute 'rack' is missing or different on 3 agents"),
        ("placement.max_per_agent = 1", "a1 a2 b1", "max_per_agent is reached on 3 agents"),
        (
            "ports = { a = 0, b = 1000 }",
            "a1 a2 b1",
            "port 1000 is not available on 3 agents; agents offer only the ports in their --resources, by default 31000 to \
             32000, and 0 selects a free one",
        ),
        ("resources.gpus = 1", "", "not enough gpus on 3 agents"),
    ] {
        let mut harness = Harness::new(&["a1", "a2", "b1"]);
        harness.apply(&format!("command = 'one'; count = 4; {line}")).run(3);
        assert_eq!(harness.placement(), agents, "{line}");
        assert_eq!(harness.reason(), reason, "{line}");
    }
}

#[test]
fn reason_counts_agents_that_are_offered_at_different_times() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.set("b", Condition::Deactivated).apply("command = 'one'; resources.cpus = 1").run(5);
    harness.set("b", Condition::Normal).run(1);
    assert_eq!(harness.reason(), "not enough cpus on 2 agents");
}

#[test]
fn instance_waits_briefly_for_an_agent_that_is_offered_elsewhere() {
    for (seconds, expected) in [(1, "a b"), (3, "a a")] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply("command = 'one'").run(1);
        harness.set("b", Condition::Deactivated).change(Change::Scale { count: 2 }).run(seconds);
        harness.set("b", Condition::Normal).run(1);
        assert_eq!(harness.placement(), expected);
    }
}
