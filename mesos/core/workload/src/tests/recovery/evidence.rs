//! Tests that, by default, a damaged checkpoint neither kills a container nor keeps an agent from starting needlessly.

use mesos_api::v1::TaskState::{TaskFinished, TaskRunning};
use mesos_updates::checkpoint::Change;

use super::Fixture;
use crate::Layout;
use crate::compatible::Policy;
use crate::recovery::{CheckpointedState, Host, Liveness, OnDamage, Recovered, RecoveryError, read};
use crate::tests::world::fresh;

const RUNNING: Liveness = Liveness::Running { pid: 77 };

const RUN_FILES: [&str; 6] =
    ["framework.info", "framework.pid", "executor.info", "forked.pid", "task.info", "task.updates"];

const DAMAGE: [&[u8]; 2] = [b"", b"\x05\0\0\0\xffamaged"];

fn updated() -> Fixture {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, true);
    fixture
}

fn find(fixture: &Fixture, liveness: Liveness) -> Result<CheckpointedState, RecoveryError> {
    let host = Host { boot_id: Some("boot"), liveness: &|_| liveness };
    read(&fixture.disk, &Layout::new("/w"), host, OnDamage::SetAside)
}

fn recover(found: CheckpointedState) -> Recovered {
    fresh().workload.recover(found, Policy::Equal, &mut Vec::new()).unwrap()
}

#[test]
fn damaged_checkpoint_of_an_ended_run_is_set_aside() {
    for (end, content) in RUN_FILES.into_iter().flat_map(|end| DAMAGE.map(|content| (end, content))) {
        let mut fixture = updated();
        let (path, run) = (fixture.path(end), fixture.path("http.marker"));
        fixture.disk.files.insert(path.clone(), content.to_vec());
        assert!(find(&fixture, Liveness::Unknown).is_err(), "{end}");
        let gone = find(&fixture, Liveness::Ended).unwrap();
        fixture.disk.files.insert(run.with_file_name("executor.sentinel"), Vec::new());
        for found in [gone, find(&fixture, Liveness::Unknown).unwrap()] {
            let [damage] = &found.set_aside[..] else { panic!("{end}: {:?}", found.set_aside) };
            assert_eq!(damage.path, path);
            assert!(!damage.finding.contains("--no-strict"), "{}", damage.finding);
            assert_eq!(found.repairs, []);
        }
        assert!(fixture.read(true).is_err(), "--strict tolerates nothing");
    }
}

#[test]
fn running_container_is_recovered_or_the_file_is_named() {
    for end in RUN_FILES.into_iter().chain(["slave.info"]) {
        for content in DAMAGE.map(Some).into_iter().chain([None]) {
            let mut fixture = updated();
            let path = fixture.path(end);
            fixture.disk.files.remove(&path);
            fixture.disk.files.extend(content.map(|content| (path.clone(), content.to_vec())));
            let is_dispensable = end.ends_with(".pid") || (end == "task.updates" && content.is_none());
            match find(&fixture, RUNNING) {
                Ok(found) if is_dispensable => assert_eq!(recover(found).containers.len(), 1, "{end}"),
                Err(RecoveryError::Read { path: named, .. }) if !is_dispensable => assert_eq!(named, path),
                other => panic!("{end} with {content:?}: {other:?}"),
            }
        }
    }
    let mut fixture = updated();
    fixture.disk.links.retain(|link, _| !link.ends_with("runs/latest"));
    assert!(find(&fixture, RUNNING).is_err());
    assert!(find(&fixture, Liveness::Ended).is_ok());
}

#[test]
fn finished_task_of_a_running_executor_is_set_aside() {
    let mut fixture = updated();
    fixture.update(TaskFinished, 2, true);
    fixture.disk.files.insert(fixture.path("task.info"), Vec::new());
    let found = find(&fixture, RUNNING).unwrap();
    assert_eq!(found.set_aside.len(), 1);
    assert_eq!(recover(found).containers.len(), 1);
}

#[test]
fn reboot_needs_another_boot_id_and_no_running_container() {
    let cases: [(&[u8], _, _); 6] = [
        (b"another", Liveness::Ended, true),
        (b"another", Liveness::Unknown, true),
        (b"another", RUNNING, false),
        (b"bo", Liveness::Unknown, false),
        (b"", Liveness::Unknown, false),
        (b"\xff", Liveness::Unknown, false),
    ];
    for (written, liveness, rebooted) in cases {
        let mut fixture = updated();
        fixture.disk.files.insert("/w/meta/boot_id".into(), written.to_vec());
        assert_eq!(find(&fixture, liveness).unwrap().rebooted, rebooted, "{written:?} {liveness:?}");
    }
}

#[test]
fn long_file_of_updates_is_compacted_once() {
    let mut fixture = updated();
    (0..1000).for_each(|_| fixture.update(TaskRunning, 1, true));
    let [(path, Change::Replace(content))] = &find(&fixture, RUNNING).unwrap().repairs[..] else {
        panic!("expected one replacement")
    };
    assert_eq!(*content, updated().disk.files[path]);
    fixture.disk.files.insert(path.clone(), content.clone());
    assert_eq!(find(&fixture, RUNNING).unwrap().repairs, []);
}
