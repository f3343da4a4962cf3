//! Tests of corrupt checkpoints of reservations and volumes.

use std::path::{Path, PathBuf};

use mesos_resources::Resources;

use super::reservations::volume;
use crate::recovery::{CheckpointedState, Host, MemoryDisk, OnDamage, RecoveryError, read};
use crate::{File, Layout, records};

const INFO: &str = "/w/meta/resources/resources.info";
const TARGET: &str = "/w/meta/resources/resources.target";

fn volumes(ids: &[&str]) -> Resources {
    let named = |id: &&str| {
        let mut volume = volume().remove(0);
        volume.disk.as_mut().unwrap().persistence.as_mut().unwrap().id = (*id).to_owned();
        volume
    };
    Resources::from_protos(ids.iter().map(named)).unwrap()
}

/// Creates resource files with these volumes: with backup copies, or without them as Apache Mesos does.
fn disk(files: &[(&str, &[&str])], copies: bool) -> MemoryDisk {
    let mut disk = MemoryDisk::default();
    for (path, ids) in files {
        let file = File { path: PathBuf::from(path), content: records::resources(&volumes(ids)) };
        let all = copies.then(|| records::copy(&file)).into_iter().chain([file]);
        disk.files.extend(all.map(|file| (file.path, file.content)));
    }
    disk
}

fn bytes<'a>(disk: &'a mut MemoryDisk, path: &str) -> &'a mut Vec<u8> {
    disk.files.get_mut(Path::new(path)).unwrap()
}

fn find(disk: &MemoryDisk, strict: bool) -> Result<CheckpointedState, RecoveryError> {
    read(disk, &Layout::new("/w"), Host::UNKNOWN, OnDamage::of_strict_flag(Some(strict)))
}

/// Asserts that strict recovery fails on this file, and returns the result of non-strict recovery.
fn read_despite_corruption(disk: &MemoryDisk, path: &str) -> CheckpointedState {
    let error = find(disk, true).unwrap_err().to_string();
    assert!(error.replace('\\', "/").contains(path), "{error}");
    let found = find(disk, false).unwrap();
    assert_eq!(found.errors, 1);
    found
}

#[test]
fn truncated_target_is_never_committed() {
    for copies in [true, false] {
        let mut disk = disk(&[(INFO, &["a", "c"]), (TARGET, &["a", "b", "c"])], copies);
        assert_eq!(find(&disk, true).unwrap().resources.target, Some(volumes(&["a", "b", "c"])));
        while bytes(&mut disk, TARGET).pop().is_some() {
            let found = read_despite_corruption(&disk, TARGET).resources;
            assert_eq!((found.info, found.target), (volumes(&["a", "c"]), None));
        }
    }
}

#[test]
fn flipped_bit_is_detected_at_any_offset() {
    for path in [INFO, TARGET] {
        let mut disk = disk(&[(path, &["a", "b"])], true);
        for place in 0..bytes(&mut disk, path).len() {
            bytes(&mut disk, path)[place] ^= 1;
            let found = read_despite_corruption(&disk, path).resources;
            assert!(found.target.is_none() && volumes(&["a", "b"]).contains(&found.info));
            bytes(&mut disk, path)[place] ^= 1;
        }
    }
}

#[test]
fn volume_is_deleted_only_by_a_target_with_an_intact_copy() {
    let mut disk = disk(&[(INFO, &["a"]), (TARGET, &[])], true);
    assert_eq!(find(&disk, true).unwrap().resources.target, Some(Resources::new()));
    while bytes(&mut disk, &format!("{TARGET}.copy")).pop().is_some() {
        assert_eq!(read_despite_corruption(&disk, TARGET).resources.target, None);
    }
}

#[test]
fn truncated_resources_are_reported_and_restored_from_the_copy() {
    let mut disk = disk(&[(INFO, &["a", "b"])], true);
    while bytes(&mut disk, INFO).pop().is_some() {
        assert_eq!(read_despite_corruption(&disk, INFO).resources.info, volumes(&["a", "b"]));
    }
}

#[test]
fn without_a_copy_records_before_the_truncation_are_kept() {
    let mut disk = disk(&[(INFO, &["a", "b"])], false);
    bytes(&mut disk, INFO).pop();
    assert_eq!(read_despite_corruption(&disk, INFO).resources.info, volumes(&["a"]));
}
