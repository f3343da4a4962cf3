//! While the server's disk is full, it spends its reserved space on stopping work.

use mesos_job_api::Change;
use mesos_jobs::Error;

use crate::harness::Harness;

fn set_full(harness: &mut Harness, is_full: bool) {
    let now = harness.now();
    assert!(harness.scheduler.set_full_disk(is_full.then(|| "/work".to_owned()), now));
    harness.wake();
}

#[test]
fn only_changes_that_add_no_work_are_accepted() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'one'; count = 2").run(20);
    set_full(&mut harness, true);
    let full = Error::DiskFull("/work".to_owned());
    assert_eq!(harness.refusal("other", "command = 'two'"), full);
    assert_eq!(harness.try_change("job", Change::Scale { count: 3 }), Err(full.clone()));
    assert_eq!(harness.try_change("job", Change::Restart { pull: false }), Err(full.clone()));

    harness.change(Change::Scale { count: 1 }).run(20);
    assert_eq!(harness.tasks().len(), 1);
    harness.change(Change::Stop { purge: false }).run(20);
    assert_eq!(harness.tasks().len(), 0);
    assert_eq!(harness.try_change("job", Change::Scale { count: 1 }), Err(full));

    set_full(&mut harness, false);
    harness.change(Change::Scale { count: 1 }).run(20);
    assert_eq!(harness.tasks().len(), 1);
}

#[test]
fn crash_loop_pauses_until_the_disk_has_room() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'crash'; update.healthy_for = 1").run(5);
    set_full(&mut harness, true);
    harness.run(60);
    assert_eq!(harness.launches().len(), 3);
    harness.run(400);
    assert_eq!(harness.launches().len(), 3);
    assert!(harness.reason().contains("disk is full"), "{}", harness.reason());

    set_full(&mut harness, false);
    harness.run(3);
    assert_eq!(harness.launches().len(), 4);
}
