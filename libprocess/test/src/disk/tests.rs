//! Tests of which data survives a crash.

use super::*;

fn drive() -> Arc<Drive> {
    Drive::new(NodeId::new(0), Arc::new(Mutex::new(World::new(1))))
}

#[test]
fn crash_loses_exactly_the_unsynced_data() {
    let drive = drive();
    let disk = drive.handle();
    disk.append("log", b"one ").unwrap();
    disk.sync("log").unwrap();
    disk.sync_dir("").unwrap();
    disk.append("log", b"two ").unwrap();
    disk.write("nameless", b"contents are synced, the name is not").unwrap();
    disk.sync("nameless").unwrap();
    drive.crash();
    assert!(disk.read("log").is_err(), "the handle belongs to the previous incarnation");
    let disk = drive.handle();
    assert_eq!(disk.read("log").unwrap(), b"one ");
    assert_eq!(disk.list("").unwrap(), ["log"]);
}

#[test]
fn rewrite_is_durable_only_after_sync() {
    let drive = drive();
    let disk = drive.handle();
    disk.replace("a/state", b"first").unwrap();
    disk.write("a/state", b"second, which is longer").unwrap();
    disk.append("a/state", b"!").unwrap();
    drive.crash();
    assert_eq!(drive.handle().read("a/state").unwrap(), b"first");
    let disk = drive.handle();
    disk.write("a/state", b"third").unwrap();
    disk.sync("a/state").unwrap();
    drive.crash();
    assert_eq!(drive.handle().read("a/state").unwrap(), b"third");
}

#[test]
fn rename_and_removal_are_undone_until_their_directory_is_synced() {
    let drive = drive();
    let disk = drive.handle();
    for (name, contents) in [("d/old", b"old"), ("d/new", b"new")] {
        disk.write(name, contents).unwrap();
        disk.sync(name).unwrap();
    }
    disk.sync_dir("d").unwrap();
    disk.rename("d/new", "d/old").unwrap();
    assert_eq!(disk.read("d/old").unwrap(), b"new");
    drive.crash();
    let disk = drive.handle();
    assert_eq!(disk.read("d/old").unwrap(), b"old");
    assert_eq!(disk.read("d/new").unwrap(), b"new");
    disk.rename("d/new", "d/old").unwrap();
    disk.sync_dir("").unwrap(); // Another directory.
    drive.crash();
    assert_eq!(drive.handle().list("d").unwrap(), ["new", "old"]);
    let disk = drive.handle();
    disk.remove("d/new").unwrap();
    disk.sync_dir("d").unwrap();
    drive.crash();
    assert_eq!(drive.handle().list("d").unwrap(), ["old"]);
    assert_eq!(drive.handle().list("").unwrap(), ["d"]);
}

#[test]
fn failing_disk_returns_errors_until_it_recovers() {
    let drive = drive();
    let disk = drive.handle();
    drive.set_failing(true);
    assert!(disk.write("a", b"x").is_err());
    drive.set_failing(false);
    assert_eq!(disk.read("a").unwrap_err().kind(), io::ErrorKind::NotFound);
}

#[test]
fn rename_between_directories_is_atomically_durable() {
    for synced in ["a", "b"] {
        let drive = drive();
        let disk = drive.handle();
        disk.write("a/x", b"x").unwrap();
        disk.sync("a/x").unwrap();
        disk.rename("a/x", "b/y").unwrap();
        disk.rename("b/y", "c/z").unwrap();
        disk.sync_dir(synced).unwrap();
        drive.crash();
        let disk = drive.handle();
        let found: Vec<_> = ["a", "b", "c"].into_iter().flat_map(|name| disk.list(name).unwrap()).collect();
        assert_eq!(found, [if synced == "a" { "y" } else { "z" }], "{synced}");
    }
}

#[test]
fn random_loss_keeps_synced_data_and_a_prefix_of_unsynced_data() {
    let drive = drive();
    drive.set_loss(DiskLoss::Drawn);
    let mut lengths = std::collections::BTreeSet::new();
    for _ in 0..200 {
        let disk = drive.handle();
        disk.replace("log", b"0123").unwrap();
        disk.append("log", b"4567").unwrap();
        disk.replace("state", b"old").unwrap();
        disk.write("state", b"new").unwrap();
        drive.crash();
        let disk = drive.handle();
        let log = disk.read("log").unwrap();
        assert!(log.len() >= 4 && b"01234567".starts_with(&log), "{log:?}");
        lengths.insert(log.len());
        let state = disk.read("state").unwrap();
        assert!(state == b"old" || b"new".starts_with(&state), "{state:?}");
    }
    assert_eq!(lengths.into_iter().collect::<Vec<_>>(), [4, 5, 6, 7, 8]);
}

#[test]
fn replace_is_atomic_under_random_loss() {
    let drive = drive();
    drive.set_loss(DiskLoss::Drawn);
    drive.handle().replace("state", b"old").unwrap();
    for changes in 0..100 {
        drive.crash_after_changes(changes % 5);
        let replaced = drive.handle().replace("state", b"new");
        assert_eq!(replaced.is_err(), changes % 5 < 4);
        drive.crash();
        let state = drive.handle().read("state").unwrap();
        assert!(state == b"old" || state == b"new", "{state:?}");
        drive.handle().replace("state", b"old").unwrap();
    }
}

#[test]
fn writes_at_an_offset_are_undone_until_they_are_synced() {
    let drive = drive();
    let disk = drive.handle();
    assert_eq!(disk.write_at("log", 0, b"x").unwrap_err().kind(), io::ErrorKind::NotFound);
    disk.replace("log", b"0123").unwrap();
    assert_eq!(disk.write_at("log", u64::MAX, b"x").unwrap_err().kind(), io::ErrorKind::StorageFull);
    disk.write_at("log", 0, b"a").unwrap();
    disk.sync("log").unwrap();
    for rewrite in [false, true] {
        let disk = drive.handle();
        for (offset, contents) in [(1, "bb"), (2, "ccc"), (6, "d"), (99, "")] {
            disk.write_at("log", offset, contents.as_bytes()).unwrap();
        }
        assert_eq!(disk.read("log").unwrap(), b"abccc\0d");
        if rewrite {
            disk.write("log", b"e").unwrap();
            disk.write_at("log", 0, b"f").unwrap();
        }
        drive.crash();
        assert_eq!(drive.handle().read("log").unwrap(), b"a123");
    }
}

#[test]
fn random_loss_keeps_any_subset_of_overwritten_sectors() {
    let drive = drive();
    drive.set_loss(DiskLoss::Drawn);
    let mut seen = std::collections::BTreeSet::new();
    for _ in 0..200 {
        let disk = drive.handle();
        disk.replace("log", &[1; 2000]).unwrap();
        disk.write_at("log", 500, &[2; 600]).unwrap();
        drive.crash();
        let log = drive.handle().read("log").unwrap();
        let pieces = [(1, 500), (log[500], 12), (log[512], 512), (log[1024], 76), (1, 900)];
        assert_eq!(log, pieces.map(|(byte, count)| vec![byte; count]).concat());
        seen.insert(pieces);
    }
    assert_eq!(seen.len(), 8);
}
