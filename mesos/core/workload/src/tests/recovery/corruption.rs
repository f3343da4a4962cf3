//! Tests that recovery distinguishes the effects of a crash from corruption.

use std::path::Path;

use mesos_api::v1::TaskState::{TaskRunning, TaskStarting};
use mesos_updates::record;

use super::Fixture;

/// Returns an agent whose task has two acknowledged updates, the content of the updates file, and the record
/// offsets.
fn updated() -> (Fixture, Vec<u8>, Vec<usize>) {
    let mut fixture = Fixture::running();
    fixture.update(TaskStarting, 1, true);
    fixture.update(TaskRunning, 2, true);
    let (mut records, _) = record::decode_updates(&fixture.disk.files[&fixture.updates_path()]).unwrap();
    // Make the record large enough for a multi-byte length.
    records[2].update.as_mut().unwrap().status.data = Some(vec![7; 200]);
    let (mut bytes, mut starts) = (Vec::new(), Vec::new());
    for one in &records {
        starts.push(bytes.len());
        bytes.extend(record::encode(one));
    }
    (fixture, bytes, starts)
}

#[track_caller]
fn assert_rejected(fixture: &Fixture, path: &Path) {
    let error = fixture.read_error().replace('\\', "/");
    assert!(
        error.contains(&path.to_str().unwrap().replace('\\', "/")) && error.contains("--no-strict"),
        "{error}"
    );
    assert_eq!(fixture.read(false).unwrap().errors, 1);
}

fn assert_rejected_until_reboot(mut fixture: Fixture, path: &Path) {
    assert_rejected(&fixture, path);
    fixture.disk.files.insert("/w/meta/boot_id".into(), b"another".to_vec());
    assert_eq!(fixture.read(true).unwrap().errors, 0);
}

#[test]
fn empty_file_is_corrupt_unless_the_host_rebooted() {
    for end in [
        "slave.info",
        "framework.info",
        "framework.pid",
        "executor.info",
        "forked.pid",
        "task.info",
        "task.updates",
    ] {
        let (mut fixture, ..) = updated();
        let path = fixture.path(end);
        fixture.disk.files.insert(path.clone(), Vec::new());
        assert_rejected_until_reboot(fixture, &path);
    }
}

#[test]
fn trailing_zeros_are_corrupt_unless_the_host_rebooted() {
    let (mut fixture, bytes, _) = updated();
    let path = fixture.updates_path();
    fixture.disk.files.insert(path.clone(), [bytes, vec![0; 24]].concat());
    assert_rejected_until_reboot(fixture, &path);
}

#[test]
fn length_beyond_the_end_of_the_file_is_not_mistaken_for_a_partial_write() {
    let (mut fixture, bytes, starts) = updated();
    let path = fixture.updates_path();
    for start in starts {
        let mut bytes = bytes.clone();
        bytes[start + 2] = 1;
        fixture.disk.files.insert(path.clone(), bytes);
        assert_rejected(&fixture, &path);
    }
}

#[test]
fn partial_write_is_tolerated_in_any_record_but_the_first() {
    let (mut fixture, bytes, starts) = updated();
    let path = fixture.updates_path();
    for length in 0..bytes.len() {
        fixture.disk.files.insert(path.clone(), bytes[..length].to_vec());
        if length < starts[1] {
            assert_rejected(&fixture, &path);
        } else {
            let warnings = fixture.read(true).unwrap().warnings;
            assert_eq!(warnings.is_empty(), starts.contains(&length), "{length}: {warnings:?}");
        }
    }
}
