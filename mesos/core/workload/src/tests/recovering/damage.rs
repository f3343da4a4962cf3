//! Tests that recovery distinguishes the effects of a crash from corruption.

use std::path::Path;

use mesos_api::v1::TaskState::{TaskRunning, TaskStarting};
use mesos_updates::record;

use super::Kept;

/// Returns an agent whose task has two acknowledged updates, the content of the updates file, and the record
/// offsets.
fn updated() -> (Kept, Vec<u8>, Vec<usize>) {
    let mut kept = Kept::running();
    kept.update(TaskStarting, 1, true);
    kept.update(TaskRunning, 2, true);
    let (mut records, _) = record::decode_updates(&kept.disk.files[&kept.updates_path()]).unwrap();
    // Make the record large enough for a multi-byte length.
    records[2].update.as_mut().unwrap().status.data = Some(vec![7; 200]);
    let (mut bytes, mut starts) = (Vec::new(), Vec::new());
    for one in &records {
        starts.push(bytes.len());
        bytes.extend(record::encode(one));
    }
    (kept, bytes, starts)
}

#[track_caller]
fn assert_refused(kept: &Kept, path: &Path) {
    let error = kept.read(true).unwrap_err().to_string();
    assert!(error.contains(path.to_str().unwrap()) && error.contains("--no-strict"), "{error}");
    assert_eq!(kept.read(false).unwrap().errors, 1);
}

fn assert_refused_until_reboot(mut kept: Kept, path: &Path) {
    assert_refused(&kept, path);
    kept.disk.files.insert("/w/meta/boot_id".into(), b"another".to_vec());
    assert_eq!(kept.read(true).unwrap().errors, 0);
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
        let (mut kept, ..) = updated();
        let path = kept.path(end);
        kept.disk.files.insert(path.clone(), Vec::new());
        assert_refused_until_reboot(kept, &path);
    }
}

#[test]
fn trailing_zeros_are_corrupt_unless_the_host_rebooted() {
    let (mut kept, bytes, _) = updated();
    let path = kept.updates_path();
    kept.disk.files.insert(path.clone(), [bytes, vec![0; 24]].concat());
    assert_refused_until_reboot(kept, &path);
}

#[test]
fn length_beyond_the_end_of_the_file_is_not_mistaken_for_a_partial_write() {
    let (mut kept, bytes, starts) = updated();
    let path = kept.updates_path();
    for start in starts {
        let mut bytes = bytes.clone();
        bytes[start + 2] = 1;
        kept.disk.files.insert(path.clone(), bytes);
        assert_refused(&kept, &path);
    }
}

#[test]
fn partial_write_is_tolerated_in_any_record_but_the_first() {
    let (mut kept, bytes, starts) = updated();
    let path = kept.updates_path();
    for length in 0..bytes.len() {
        kept.disk.files.insert(path.clone(), bytes[..length].to_vec());
        if length < starts[1] {
            assert_refused(&kept, &path);
        } else {
            let notes = kept.read(true).unwrap().notes;
            assert_eq!(notes.is_empty(), starts.contains(&length), "{length}: {notes:?}");
        }
    }
}
