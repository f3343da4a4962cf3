//! An update stops no healthy task while launches are known not to work, and still repairs a broken version.

use mesos_job_api::{Change, RolloutState};

use crate::harness::{Condition, Harness};
use crate::services::outcome;

const DATABASE: &str = "role = 'db'; volumes = [{ path = 'data', size = 10 }]";
const IN_PAIRS: &str = "update = { stop_first = true, parallel = 2, min_healthy = 0 }";

#[derive(Clone, Copy, Debug)]
enum Outage {
    MasterDenies,
    Agent(Condition),
}

impl Outage {
    fn begin(self, harness: &mut Harness) {
        match self {
            Self::MasterDenies => harness.cluster.denies_launches = true,
            Self::Agent(condition) => harness.cluster.set_condition("a", condition),
        }
    }

    fn end(harness: &mut Harness) {
        harness.cluster.denies_launches = false;
        harness.set("a", Condition::Normal);
    }
}

#[test]
fn update_stops_no_task_while_launches_of_the_job_fail() {
    for (outage, cause) in [
        (Outage::MasterDenies, "launches as this user are denied"),
        (Outage::Agent(Condition::Denying), "launches as this user are denied"),
        (Outage::Agent(Condition::DiskFull), "launches fail"),
    ] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("command = 'one'; count = 2; {IN_PAIRS}")).run(20);
        let before = harness.tasks();
        outage.begin(&mut harness);
        harness.change(Change::Scale { count: 3 }).run(5);

        let update = format!("command = 'two'; count = 3; {IN_PAIRS}");
        harness.apply(&update).run(1);
        assert!(harness.reason().starts_with(cause), "{outage:?}: {}", harness.reason());
        harness.run(1000);
        assert_eq!(harness.tasks(), before, "{outage:?}");

        Outage::end(&mut harness);
        harness.apply(&update).run(60);
        assert_eq!(outcome(&harness).0, RolloutState::Succeeded, "{outage:?}");
    }
}

#[test]
fn update_waits_while_another_job_of_the_user_is_denied() {
    for outage in [Outage::MasterDenies, Outage::Agent(Condition::Denying)] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("command = 'one'; {DATABASE}")).run(20);
        let before = harness.tasks();
        outage.begin(&mut harness);
        harness.apply_named("other", "command = 'one'").run(5);

        harness.apply(&format!("command = 'two'; {DATABASE}")).run(100);
        assert_eq!(harness.tasks(), before, "{outage:?}");

        Outage::end(&mut harness);
        harness.run(120);
        assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1), "{outage:?}");
    }
}

#[test]
fn earlier_denial_of_one_job_does_not_hide_the_denial_of_its_user() {
    for steps in [&["start"][..], &["start", "purge"], &["purge", "start"]] {
        let mut harness = Harness::new(&["a"]);
        harness.apply_named("other", "command = 'denied'").run(5);
        for step in steps {
            match *step {
                "start" => _ = harness.apply(&format!("command = 'one'; {DATABASE}")),
                _ => harness.try_change("other", Change::Stop { purge: true }).unwrap(),
            }
            harness.run(20);
        }
        let before = harness.tasks();
        Outage::MasterDenies.begin(&mut harness);
        harness.apply_named("other", "command = 'one'").run(5);

        harness.apply(&format!("command = 'two'; {DATABASE}")).run(100);
        assert_eq!(harness.tasks(), before, "{steps:?}");
    }
}

#[test]
fn start_on_one_agent_does_not_end_the_outage_of_another() {
    let mut harness = Harness::new(&["a", "b"]);
    let file = |command| format!("command = '{command}'; count = 3; update.parallel = 2; {DATABASE}");
    harness.apply(&file("one")).run(20);
    assert_eq!(harness.placement(), "a b a");
    harness.change(Change::Scale { count: 2 }).run(20);
    let before = harness.cluster.tasks_on("a");
    harness.set("a", Condition::DiskFull).change(Change::Scale { count: 3 }).run(5);

    harness.apply(&file("two").replace("count = 3", "count = 2")).run(100);
    assert_eq!(harness.commands(), "one two");
    assert_eq!(harness.cluster.tasks_on("a"), before);
}

#[test]
fn problems_of_another_job_alone_do_not_delay_an_update() {
    for other in ["command = 'unpullable'", "command = 'denied'; user = 'games'", "command = 'denied'"] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("command = 'one'; {DATABASE}")).run(20);
        harness.apply_named("other", other).run(5);
        if other == "command = 'denied'" {
            harness.apply_named("third", "command = 'one'").run(30);
        }
        harness.apply(&format!("command = 'two'; {DATABASE}")).run(30);
        assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1), "{other}");
    }
}

#[test]
fn denial_by_one_agent_does_not_delay_an_update_on_another() {
    let mut harness = Harness::new(&["a", "b"]);
    let file = format!("placement.attributes.zone = 'b'; {DATABASE}");
    harness.apply(&format!("command = 'one'; {file}")).run(20);
    harness.set("a", Condition::Denying);
    harness.apply_named("other", "command = 'one'; placement.attributes.zone = 'a'").run(5);
    harness.apply(&format!("command = 'two'; {file}")).run(30);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1));
}

#[test]
fn update_repairs_a_version_that_can_no_longer_be_launched() {
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.apply(&format!("command = 'one'; count = 3; {IN_PAIRS}")).run(20);
    harness.cluster.unpullable_commands.insert("one".to_owned());
    harness.change(Change::Scale { count: 4 }).run(60);
    harness.apply(&format!("command = 'two'; count = 4; {IN_PAIRS}")).run(60);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 4));
}

#[test]
fn version_that_never_started_does_not_delay_the_next() {
    for broken in ["command = 'unpullable'", "command = 'denied'; user = 'games'"] {
        let mut harness = Harness::new(&["a"]);
        harness.apply("command = 'one'").run(20);
        harness.apply(broken).run(60);
        assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 1), "{broken}");
        harness.apply("command = 'two'; update.stop_first = true").run(30);
        assert_eq!(outcome(&harness), (RolloutState::Succeeded, 3, 1), "{broken}");
    }
}

#[test]
fn failure_that_is_not_repeated_delays_updates_for_ten_minutes() {
    let mut harness = Harness::new(&["a"]);
    let file = "update = { stop_first = true, timeout = '1h' }";
    harness.apply(&format!("command = 'one'; {file}")).run(20);
    let before = harness.tasks();
    harness.set("a", Condition::DiskFull).change(Change::Scale { count: 2 }).run(5);
    harness.change(Change::Scale { count: 1 }).set("a", Condition::Normal);

    harness.apply(&format!("command = 'two'; {file}")).run(590);
    assert_eq!(harness.tasks(), before);
    harness.run(40);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1));
}

#[test]
fn rollout_does_not_time_out_during_a_download() {
    for (command, expected) in [("download", RolloutState::InProgress), ("hang", RolloutState::Failed)] {
        let mut harness = Harness::new(&["a"]);
        harness
            .apply(&format!("command = '{command}'; uris = ['http://h/f']; update.timeout = '20s'"))
            .run(60);
        assert_eq!(outcome(&harness).0, expected, "{command}");
    }
}
