//! An instance starts on the data that it had, unless the operator says otherwise.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_api::v1::{Resource, TaskInfo, TaskState};
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState, Volumes};
use mesos_jobs::Error;

use crate::harness::{Condition, Harness, spec};

pub(crate) fn database(count: u32, volume: &str) -> String {
    format!("command = 'one'; role = 'db'; count = {count}; volumes = [{{ {volume}, size = 10 }}]")
}

pub(crate) fn started(agents: &[&str], count: u32) -> Harness {
    let mut harness = Harness::new(agents);
    harness.apply(&database(count, "path = 'data'")).run(15);
    assert_eq!(harness.state(), JobState::Running);
    harness
}

/// Returns a cluster on which instance 0 has released a volume on `a`, and runs on `b`.
pub(crate) fn moved() -> Harness {
    let mut harness = started(&["a", "b"], 1);
    harness.set("a", Condition::Unreachable).run(2);
    harness.change(Change::Release { instance: 0 }).run(15);
    harness.set("a", Condition::Normal).run(2);
    assert_eq!(harness.placement(), "b");
    harness
}

fn with_path(path: &str) -> Change {
    Change::Apply {
        spec: spec(&database(1, &format!("path = '{path}'"))).into(),
        volumes: Volumes::MayChange,
    }
}

/// Ends an agent's tasks, and brings its volumes back under another ID.
fn register_with_new_id(harness: &mut Harness, old: &str, new: &str) {
    harness.set(old, Condition::Unreachable).run(1);
    harness.cluster.destroy_tasks(old);
    let resources = harness.cluster.agents[old].clone();
    harness.cluster.agents.insert(new.to_owned(), resources);
    harness.set(new, Condition::Normal).run(100);
}

#[test]
fn instance_waits_for_its_volume_until_it_is_released() {
    let mut harness = started(&["a", "b"], 2);
    let volumes = harness.volumes();
    harness.change(Change::Stop { purge: false }).run(10);
    harness.change(Change::Restart { pull: false }).run(10);
    assert_eq!(harness.placement(), "a b");
    assert_eq!(harness.volumes(), volumes);

    harness.set("a", Condition::Unreachable).run(1);
    harness.cluster.destroy_tasks("a");
    harness.fail_over(0).run(100);
    assert_eq!(harness.placement(), "b");
    let reason = harness.reason();
    assert!(
        reason.starts_with("waiting for volume 'job.0.data' on a; the agent is drained, unreachable"),
        "{reason}"
    );
    harness.change(Change::Release { instance: 0 }).run(3);
    assert_eq!(harness.placement(), "b b");
}

#[test]
fn instance_never_returns_to_a_released_volume() {
    let mut harness = Harness::new(&["a", "a+"]);
    harness.set("a+", Condition::Unknown).apply(&database(2, "path = 'data'")).run(15);
    harness.change(Change::Stop { purge: false }).run(10);
    harness.change(Change::Release { instance: 0 }).run(10);
    harness.fail_over(0).change(Change::Restart { pull: false }).run(10);
    assert_eq!(harness.placement(), "a");
    assert!(harness.reason().contains("the released volume still exists"), "{}", harness.reason());

    harness.set("a+", Condition::Normal).run(3);
    assert_eq!(harness.placement(), "a+ a");
    harness.set("a+", Condition::Unreachable).run(1);
    harness.cluster.destroy_tasks("a+");
    harness.run(100);
    assert_eq!(harness.placement(), "a");
}

#[test]
fn instance_does_not_return_to_a_released_volume_that_its_old_task_still_uses() {
    let mut harness = started(&["a"], 1);
    harness.cluster.kill_delay = Duration::from_secs(50);
    harness.set("a", Condition::Unreachable).run(10);
    harness.change(Change::Release { instance: 0 }).run(10);
    harness.cluster.inventory_requests.clear();
    harness.set("a", Condition::Normal).run(60);
    assert_eq!((harness.launches().len(), harness.tasks().len()), (1, 0));
    let requests = harness.cluster.inventory_requests.len();
    assert!(requests <= 30, "{requests} requests in a minute");
    assert!(harness.reason().contains("the released volume still exists"), "{}", harness.reason());
}

/// Returns a cluster without an inventory, on whose unreachable agent a the task of a released volume still runs.
fn released_without_inventory() -> Harness {
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness
        .set("b", Condition::Unknown)
        .set("c", Condition::Unknown)
        .apply(&database(1, "path = 'data'"))
        .run(15);
    harness.cluster.lacks_inventory = true;
    harness.fail_over(1).run(10);
    harness.cluster.kill_delay = Duration::from_secs(50);
    harness.set("a", Condition::Unreachable).run(10);
    harness.change(Change::Release { instance: 0 }).run(10);
    harness
}

#[test]
fn instance_does_not_return_to_a_released_volume_if_the_master_has_no_inventory() {
    for (loses_rejections, fails_over, is_cut_off) in
        [(false, false, false), (true, false, false), (true, true, false), (true, true, true)]
    {
        let mut harness = released_without_inventory();
        harness.cluster.loses_rejections = loses_rejections;
        harness.set("a", Condition::Normal).run(3);
        if is_cut_off {
            harness.set("a", Condition::Unreachable);
        }
        if fails_over {
            harness.fail_over(1).run(100);
        }
        harness.set("a", Condition::Normal).run(300);
        let case = (loses_rejections, fails_over, is_cut_off);
        assert_eq!((harness.launches().len(), harness.tasks().len()), (1, 0), "{case:?}");
        assert!(harness.reason().contains("the released volume still exists"), "{}", harness.reason());
        harness.set("b", Condition::Normal).run(10);
        assert_eq!(harness.placement(), "b", "{case:?}");
    }
}

#[test]
fn instance_stays_with_its_new_volume_if_the_master_has_no_inventory() {
    for first in [Condition::Normal, Condition::DiskFull] {
        let mut harness = released_without_inventory();
        harness.set("b", first).run(10);
        harness.set("b", Condition::Normal).fail_over(1).run(120);
        let task = harness.cluster.tasks_on("b").remove(0);
        harness.end_task(&task, TaskState::TaskKilled).run(60);
        assert_eq!(harness.cluster.tasks_on("b").len(), 1, "{first:?}");
    }
}

#[test]
fn instance_waits_for_a_new_volume_whose_task_it_has_never_seen() {
    let mut harness = released_without_inventory();
    // The task starts on b, and the server ends before it receives an update.
    harness.cluster.loses_updates = true;
    harness.set("b", Condition::Normal).run(3);
    assert_eq!(harness.cluster.tasks_on("b").len(), 1);
    harness.cluster.loses_updates = false;
    harness.set("b", Condition::Unreachable).fail_over(1).run(10);
    harness.change(Change::Stop { purge: false }).run(10);
    harness.change(Change::Restart { pull: false }).set("c", Condition::Normal).run(120);
    assert_eq!(harness.cluster.tasks_on("c").len(), 0);
    harness.set("b", Condition::Normal).run(120);
    assert_eq!((harness.cluster.tasks_on("b").len(), harness.summary().healthy), (1, 1));
}

#[test]
fn purged_job_keeps_a_new_volume_whose_task_is_reported_after_the_purge() {
    let mut harness = released_without_inventory();
    harness.cluster.loses_updates = true;
    harness.set("b", Condition::Normal).run(3);
    harness.cluster.loses_updates = false;
    harness.set("b", Condition::Unreachable).fail_over(1).run(10);
    harness.change(Change::Stop { purge: true }).run(10);
    // The server stays subscribed only while it has a job.
    harness.apply_named("other", "command = 'one'; count = 0");
    harness.set("b", Condition::Normal).set("c", Condition::Normal).run(120);
    assert_eq!(harness.cluster.tasks_on("b").len(), 0);
    harness.fail_over(1).run(10);
    harness.apply(&database(1, "path = 'data'")).run(60);
    assert_eq!((harness.cluster.tasks_on("b").len(), harness.summary().healthy), (1, 1));
}

#[test]
fn operator_decides_if_the_outcome_of_a_launch_beside_a_released_volume_stays_unknown() {
    let mut harness = released_without_inventory();
    harness.cluster.loses_rejections = true;
    harness.set("a", Condition::Normal).run(3);
    harness.set("a", Condition::Unreachable).fail_over(1).run(10);
    harness.change(Change::Stop { purge: false }).run(10);
    harness
        .change(Change::Restart { pull: false })
        .set("a", Condition::Normal)
        .set("b", Condition::Normal)
        .run(300);
    assert_eq!(harness.tasks().len(), 0);
    assert!(harness.reason().contains("may be the released one"), "{}", harness.reason());
    harness.change(Change::Release { instance: 0 }).run(10);
    assert_eq!(harness.placement(), "b");
}

#[test]
fn instance_does_not_return_to_a_released_volume_on_a_renamed_host() {
    for case @ (lacks_inventory, loses_rejections) in [(false, false), (true, false), (true, true)] {
        let mut harness = started(&["a"], 1);
        harness.cluster.lacks_inventory = lacks_inventory;
        harness.cluster.loses_rejections = loses_rejections;
        harness.cluster.kill_delay = Duration::from_secs(50);
        harness.set("a", Condition::Unreachable).run(10);
        harness.change(Change::Release { instance: 0 }).run(10);
        harness.cluster.hostname_suffix = ".example";
        harness.set("a", Condition::Normal).run(300);
        assert_eq!((harness.launches().len(), harness.tasks().len()), (1, 0), "{case:?}");
    }
}

#[test]
fn instance_does_not_return_to_a_released_volume_on_a_renamed_host_after_an_unreported_launch() {
    for stops in [false, true] {
        let mut harness = released_without_inventory();
        harness.cluster.loses_rejections = true;
        harness.cluster.hostname_suffix = ".example";
        harness.set("a", Condition::Normal).run(3);
        harness.set("a", Condition::Unreachable).fail_over(1).run(100);
        if stops {
            harness.change(Change::Stop { purge: false }).run(10);
            harness.change(Change::Restart { pull: false });
        }
        harness.set("a", Condition::Normal).run(300);
        assert_eq!((harness.launches().len(), harness.tasks().len()), (1, 0), "stop: {stops}");
    }
}

#[test]
fn instance_does_not_return_to_a_released_volume_whose_host_has_taken_the_name_of_the_current_one() {
    for lacks_inventory in [false, true] {
        let mut harness = moved();
        harness.cluster.lacks_inventory = lacks_inventory;
        harness.set("a", Condition::Unreachable).set("b", Condition::Unreachable).run(1);
        harness.cluster.destroy_tasks("b");
        register_with_new_id(&mut harness, "a", "b+");
        assert_eq!(harness.tasks().len(), 0, "{lacks_inventory}");
        assert!(harness.reason().contains("'mesos job pin job 0 AGENT'"), "{}", harness.reason());
        harness.set("b", Condition::Normal).run(100);
        assert_eq!(harness.placement(), "b", "{lacks_inventory}");
    }
}

#[test]
fn selecting_a_new_id_of_the_current_agent_does_not_undo_the_release_on_a_host_with_its_name() {
    let mut harness = Harness::new(&["a", "a+"]);
    harness.set("a+", Condition::Unknown).apply(&database(1, "path = 'data'")).run(15);
    harness.set("a", Condition::Unreachable).run(2);
    harness.change(Change::Release { instance: 0 }).set("a+", Condition::Normal).run(15);
    register_with_new_id(&mut harness, "a+", "a++");
    harness.change(Change::Pin { instance: 0, agent: "a++".to_owned() }).run(15);
    assert_eq!(harness.placement(), "a a++");
    harness.set("a++", Condition::Unreachable).run(2);
    register_with_new_id(&mut harness, "a", "a+++");
    assert_eq!(harness.cluster.tasks_on("a+++").len(), 0);
}

#[test]
fn selecting_a_new_id_does_not_undo_the_release_of_a_volume_with_another_path() {
    let mut harness = released_without_inventory();
    harness.change(with_path("other")).set("a", Condition::Normal).run(90);
    register_with_new_id(&mut harness, "a", "a+");
    harness.change(Change::Pin { instance: 0, agent: "a+".to_owned() }).run(30);
    assert_eq!(harness.summary().healthy, 1);
    let before = harness.tasks();
    harness.change(with_path("data")).run(90);
    assert_eq!(harness.tasks(), before);
    harness.change(Change::Stop { purge: false }).run(90);
    harness.change(with_path("data")).run(90);
    assert_eq!(harness.tasks().len(), 0);
    assert!(harness.reason().contains("'mesos job pin job 0 AGENT' uses its data"), "{}", harness.reason());
    harness.change(Change::Pin { instance: 0, agent: "a+".to_owned() }).run(30);
    assert_eq!(harness.summary().healthy, 1);
    harness.change(with_path("other")).run(90);
    assert_eq!((harness.summary().rollout.state, harness.summary().healthy), (RolloutState::Succeeded, 1));
}

#[test]
fn undoing_a_second_release_does_not_undo_the_first() {
    let mut harness = released_without_inventory();
    harness.change(with_path("other")).set("a", Condition::Normal).run(90);
    harness.change(Change::Stop { purge: false }).run(90);
    harness.change(Change::Release { instance: 0 }).run(2);
    harness.change(Change::Pin { instance: 0, agent: "a".to_owned() }).run(2);
    harness.change(with_path("other")).run(30);
    assert_eq!(harness.summary().healthy, 1);
    let before = harness.tasks();
    harness.change(with_path("data")).run(90);
    assert_eq!(harness.tasks(), before);
}

const TWO_VOLUMES: &str =
    "command = 'one'; role = 'db'; volumes = [{ path = 'data', size = 10 }, { path = 'x', size = 10 }]";

#[test]
fn selected_agent_gets_a_volume_that_the_version_has_just_added() {
    for lacks_inventory in [false, true] {
        let mut harness = moved();
        harness.cluster.lacks_inventory = lacks_inventory;
        register_with_new_id(&mut harness, "b", "b+");
        harness.apply(TWO_VOLUMES).run(10);
        assert_eq!(harness.tasks().len(), 0);
        harness.change(Change::Pin { instance: 0, agent: "b+".to_owned() }).run(30);
        assert_eq!(harness.placement(), "b+", "{lacks_inventory}");
        assert!(harness.volumes().contains("b+/job.0.x"), "{:?}", harness.volumes());
    }
}

#[test]
fn selected_agent_gets_an_added_volume_that_exists_only_as_a_released_one() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(TWO_VOLUMES).run(15);
    harness.change(with_path("data")).run(30);
    harness.set("a", Condition::Unreachable).run(2);
    harness.change(Change::Release { instance: 0 }).run(15);
    harness.set("a", Condition::Normal).run(2);
    register_with_new_id(&mut harness, "b", "b+");
    harness.apply(TWO_VOLUMES).run(10);
    harness.change(Change::Pin { instance: 0, agent: "b+".to_owned() }).run(30);
    assert_eq!(harness.placement(), "b+");
}

#[test]
fn undoing_a_release_creates_an_added_volume_if_the_master_has_no_inventory() {
    let mut harness = released_without_inventory();
    harness.apply(TWO_VOLUMES).run(10);
    harness.set("a", Condition::Normal).run(120);
    harness.change(Change::Pin { instance: 0, agent: "a".to_owned() }).run(30);
    assert_eq!((harness.placement().as_str(), harness.summary().healthy), ("a", 1));
}

#[test]
fn empty_log_does_not_choose_between_offered_volumes_if_the_master_has_no_inventory() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.agents = moved().cluster.agents;
    harness.cluster.lacks_inventory = true;
    harness.apply(&database(1, "path = 'data'")).run(60);
    harness.set("b", Condition::Unreachable).fail_over(1).run(60);
    assert_eq!(harness.tasks().len(), 0);
    assert!(harness.reason().contains("exists on a and b; select"), "{}", harness.reason());
    harness.set("b", Condition::Normal).change(Change::Pin { instance: 0, agent: "b".to_owned() }).run(30);
    assert_eq!(harness.placement(), "b");
}

#[test]
fn selected_agent_does_not_get_an_empty_copy_of_a_used_volume() {
    let mut harness = moved();
    harness.apply(TWO_VOLUMES).run(30);
    harness.change(Change::Stop { purge: false }).run(10);
    harness.change(Change::Pin { instance: 0, agent: "a".to_owned() });
    harness.change(Change::Restart { pull: false }).run(30);
    assert_eq!(harness.tasks().len(), 0);
    assert!(harness.reason().starts_with("waiting for volume 'job.0.x' on a;"), "{}", harness.reason());
}

#[test]
fn undoing_a_release_does_not_undo_it_for_a_volume_of_another_version() {
    for fills_the_agent in ["", "; resources.cpus = 0.4; resources.mem = 4096"] {
        let both = format!("{TWO_VOLUMES}{fills_the_agent}");
        let one = spec(&format!("{}{fills_the_agent}", database(1, "path = 'data'")));
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply(&both).run(15);
        harness.set("a", Condition::Unreachable).run(2);
        harness.change(Change::Release { instance: 0 }).run(15);
        harness.set("a", Condition::Normal).run(2);
        harness.change(Change::Apply { spec: one.into(), volumes: Volumes::MayChange }).run(30);
        harness.change(Change::Stop { purge: false }).run(10);
        harness.change(Change::Pin { instance: 0, agent: "a".to_owned() });
        harness.change(Change::Restart { pull: false }).run(30);
        assert_eq!(harness.placement(), "a");
        let before = harness.tasks();
        harness.apply(&both).run(60);
        assert_eq!(harness.tasks(), before);
        let reason = harness.reason();
        assert!(reason.starts_with("volume 'job.0.x' may be a released one on a;"), "{reason}");
    }
}

#[test]
fn release_in_one_role_does_not_abandon_the_volume_of_another() {
    let original = database(1, "path = 'data'");
    let revive = |harness: &mut Harness, file: &str| {
        harness.change(Change::Apply { spec: spec(file).into(), volumes: Volumes::MayChange }).run(60);
    };
    let mut harness = started(&["a", "b", "c"], 1);
    harness.change(Change::Stop { purge: true }).run(10);
    harness.set("a", Condition::Unreachable).run(2);
    revive(&mut harness, &original.replace("'db'", "'other'"));
    harness.set("b", Condition::Unreachable).run(2);
    harness.change(Change::Release { instance: 0 }).run(15);
    assert_eq!(harness.cluster.tasks_on("c").len(), 1);
    harness.change(Change::Stop { purge: true }).run(10);
    harness.set("a", Condition::Normal);
    revive(&mut harness, &original);
    assert_eq!(harness.cluster.tasks_on("c").len(), 0);
    let reason = harness.reason();
    assert!(reason.contains("also on a, whose data may be newer"), "{reason}");
    harness.change(Change::Pin { instance: 0, agent: "a".to_owned() }).run(30);
    assert_eq!((harness.cluster.tasks_on("a").len(), harness.summary().healthy), (1, 1));
}

#[test]
fn release_outlasts_a_purge_under_another_role() {
    let mut harness = moved();
    harness
        .change(Change::Apply { spec: spec("command = 'one'").into(), volumes: Volumes::MayChange })
        .run(30);
    harness.change(Change::Stop { purge: true }).run(60);
    harness.set("b", Condition::Unreachable).run(10);
    let refusal = harness.refusal("job", &database(1, "path = 'data'"));
    assert!(matches!(refusal, Error::VolumeChange(_)), "{refusal}");
    harness.change(with_path("data")).run(60);
    assert_eq!(harness.tasks().len(), 0);
    harness.set("b", Condition::Normal).run(30);
    assert_eq!(harness.placement(), "b");
}

#[test]
fn purged_job_does_not_abandon_the_volume_that_it_got_after_a_release() {
    let mut harness = moved();
    harness.change(Change::Stop { purge: true }).run(10);
    // Another machine has the name for a while.
    harness.set("b", Condition::Unknown);
    let empty = Harness::new(&["b"]).cluster.agents["b"].clone();
    harness.cluster.agents.insert("b+".to_owned(), empty);
    harness.set("b+", Condition::Normal).run(60);
    harness.apply(&database(1, "path = 'data'")).run(60);
    assert_eq!(harness.tasks().len(), 0);
    harness.set("b", Condition::Normal).run(30);
    assert_eq!(harness.placement(), "b");
}

#[test]
fn version_that_names_a_released_volume_again_does_not_get_it() {
    let original = database(1, "path = 'data'");
    let other_path = database(1, "path = 'other'");
    let changes = [other_path.replace("'db'", "'other'"), other_path];
    for (lacks_inventory, changed) in
        [false, true].into_iter().flat_map(|it| changes.iter().map(move |file| (it, file)))
    {
        let mut harness = started(&["a"], 1);
        harness.cluster.lacks_inventory = lacks_inventory;
        harness.cluster.kill_delay = Duration::from_secs(20);
        harness.fail_over(1).run(10);
        harness.set("a", Condition::Unreachable).run(10);
        harness.change(Change::Release { instance: 0 }).run(10);
        harness.change(Change::Apply { spec: spec(changed).into(), volumes: Volumes::MayChange }).run(10);
        harness.set("a", Condition::Normal).run(60);
        harness.change(Change::Apply { spec: spec(&original).into(), volumes: Volumes::MayChange }).run(120);
        let has_original_volume = |task: &&&TaskInfo| {
            let is_original = |it: &Resource| {
                let persistence = it.disk.as_ref().and_then(|disk| disk.persistence.as_ref());
                persistence.is_some_and(|volume| volume.id == "job.0.data")
                    && it.reservations[0].role() == "db"
            };
            task.resources.iter().any(is_original)
        };
        assert_eq!(
            harness.launches().iter().filter(has_original_volume).count(),
            1,
            "{lacks_inventory}, {changed}"
        );
    }
}

#[test]
fn instance_gets_further_volumes_after_a_release_if_the_master_has_no_inventory() {
    let mut harness = released_without_inventory();
    harness.set("b", Condition::Normal).run(20);
    for path in ["other", "data"] {
        harness.change(with_path(path)).run(90);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded, "{path}");
        harness.fail_over(1).run(10);
    }
    assert_eq!(harness.volumes().iter().filter(|volume| volume.starts_with("b/")).count(), 2);
}

#[test]
fn changed_path_is_rejected_unless_the_file_keeps_the_data_or_the_operator_allows_it() {
    for is_purged in [false, true] {
        let mut harness = started(&["a"], 1);
        if is_purged {
            harness.change(Change::Stop { purge: true }).run(10);
        }
        let renamed = spec(&database(1, "path = 'files'"));
        let error = harness.try_change("job", Change::apply(renamed.clone())).unwrap_err();
        assert!(matches!(&error, Error::VolumeChange(text) if text.contains("set id = \"data\"")), "{error}");

        harness.apply(&database(1, "path = 'files', id = 'data'")).run(20);
        assert_eq!(harness.state(), JobState::Running);
        assert_eq!(harness.volumes(), BTreeSet::from(["a/job.0.data".to_owned()]));

        harness.change(Change::Apply { spec: renamed.into(), volumes: Volumes::MayChange }).run(20);
        assert_eq!(harness.volumes().len(), 2);
        let rollback = Change::Rollback { version: None, volumes: Volumes::MustStay };
        assert!(matches!(harness.try_change("job", rollback), Err(Error::VolumeChange(_))));
    }
}

#[test]
fn purged_job_finds_its_current_volume_again() {
    let mut harness = moved();
    harness.change(Change::Stop { purge: true }).run(10);
    assert!(harness.fail_over(0).scheduler.list(&|_| true).is_empty());
    harness.set("b", Condition::Unreachable).apply(&database(1, "path = 'data'")).run(30);
    assert_eq!(harness.placement(), "");
    harness.set("b", Condition::Normal).run(5);
    assert_eq!(harness.placement(), "b");
}

#[test]
fn purged_job_keeps_no_secret_and_gets_a_new_volume_if_the_old_one_was_destroyed() {
    let mut harness = Harness::new(&["a"]);
    let empty_agents = harness.cluster.agents.clone();
    let file = format!("{}; secrets.KEY.value = 'sesame'", database(1, "path = 'data'"));
    harness.apply(&file).run(15);
    harness.change(Change::Stop { purge: true }).run(10);
    assert!(!String::from_utf8(harness.scheduler.snapshot().encode()).unwrap().contains("sesame"));
    harness.cluster.agents = empty_agents;
    harness.apply(&file).run(15);
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn absolute_path_in_an_image_is_mounted_from_the_volume_in_the_sandbox() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("image = 'redis'; {}", database(1, "path = '/srv/data'"))).run(3);
    let task = harness.launches()[0];
    let in_sandbox = task.resources.iter().find_map(|it| it.disk.clone()?.volume).unwrap();
    assert_eq!(in_sandbox.container_path, "srv.data");
    let in_image = &task.container.as_ref().unwrap().volumes[0];
    assert_eq!(in_image.container_path, "/srv/data");
    assert_eq!(in_image.source.clone().unwrap().sandbox_path.unwrap().path, "srv.data");
}

#[test]
fn relative_path_with_an_image_gets_a_warning() {
    let warnings = |lines: &str, path: &str| spec(&format!("{lines}; {}", database(1, path))).warnings();
    assert!(warnings("image = 'redis'", "path = 'data'")[0].contains("$MESOS_SANDBOX/data"));
    assert!(warnings("image = 'redis'", "path = '/data'").is_empty());
    assert!(warnings("image = 'redis'; env.DIR = '/mnt/mesos/sandbox/data'", "path = 'data'").is_empty());
    assert!(warnings("user = 'db'", "path = 'data'").is_empty());
}
