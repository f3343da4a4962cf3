#[cfg(unix)]
use std::os::unix::fs::{MetadataExt, symlink};
#[cfg(unix)]
use std::thread::{self, JoinHandle};

use tempfile::TempDir;

use super::*;

fn cache(size_max: u64) -> (Cache, TempDir) {
    let directory = TempDir::new().unwrap();
    (Cache { directory: directory.path().to_owned(), size_max }, directory)
}

fn claim(cache: &Cache, key: &str) -> Claim {
    let Lookup::Missing(claim) = cache.find(key).unwrap() else { panic!("{key} is not missing") };
    claim
}

fn fill(claim: Claim, size: u64) {
    assert!(claim.reserve(size).unwrap());
    claim.fill(io::repeat(b'x'), 0o644).unwrap();
}

fn names(cache: &Cache) -> Vec<String> {
    let entries = fs::read_dir(cache.directory.join("cached")).unwrap();
    let mut names: Vec<_> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

/// Spawns two threads that look up the claimed key, and returns once `/proc/locks` shows that both are
/// blocked.
#[cfg(unix)]
fn waiting(cache: &Cache, claim: &Claim) -> [JoinHandle<Lookup>; 2] {
    let threads = [(); 2].map(|()| {
        let (cache, key) = (cache.clone(), claim.key.clone());
        thread::spawn(move || cache.find(&key).unwrap())
    });
    let inode = format!(":{} ", claim.file.metadata().unwrap().ino());
    let waits = |line: &&str| line.contains("->") && line.contains(&inode);
    while fs::read_to_string("/proc/locks").unwrap().lines().filter(waits).count() < 2 {
        assert!(!threads.iter().any(JoinHandle::is_finished), "a lookup finished without waiting");
        thread::yield_now();
    }
    threads
}

#[test]
fn least_recently_used_files_are_evicted_first_and_only_as_needed() {
    let (cache, _directory) = cache(12);
    for key in ["a", "b", "c", "d"] {
        fill(claim(&cache, key), 3);
    }
    cache.find("a").unwrap();
    fill(claim(&cache, "e"), 5);
    assert_eq!(names(&cache), ["a", "d", "e"]);
    assert_eq!(cache.size().unwrap(), 11);
}

#[test]
fn files_in_use_are_kept_and_failed_reservations_evict_nothing() {
    let (cache, _directory) = cache(9);
    fill(claim(&cache, "read"), 3);
    let _read = cache.find("read").unwrap();
    let written = claim(&cache, "written");
    assert!(written.reserve(3).unwrap());
    fill(claim(&cache, "idle"), 3);
    for size in [4, 10, u64::MAX] {
        assert!(!claim(&cache, "new").reserve(size).unwrap(), "{size}");
    }
    assert_eq!(names(&cache), ["idle", "read", "written.partial"]);
    fill(claim(&cache, "new"), 3);
    assert_eq!(names(&cache), ["new", "read", "written.partial"]);
}

#[cfg(unix)]
#[test]
fn lookup_waits_for_a_fetch_in_flight_without_blocking_other_keys() {
    let (cache, _directory) = cache(9);
    let first = claim(&cache, "a");
    let others = waiting(&cache, &first);
    fill(claim(&cache, "b"), 1);
    fill(first, 3);
    for other in others {
        let Lookup::Present(file) = other.join().unwrap() else {
            panic!("the file was not served from the cache")
        };
        assert_eq!(io::read_to_string(&*file).unwrap(), "xxx");
    }
}

#[cfg(unix)]
#[test]
fn waiters_do_not_wait_for_each_other_after_a_failed_fetch() {
    let (cache, _directory) = cache(9);
    let first = claim(&cache, "a");
    let others = waiting(&cache, &first);
    assert!(first.reserve(5).unwrap());
    assert_eq!(first.fill(&b"half"[..], 0o644).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
    let found = others.map(|other| other.join().unwrap());
    assert!(matches!(
        found,
        [Lookup::Missing(_), Lookup::Contended] | [Lookup::Contended, Lookup::Missing(_)]
    ));
}

#[test]
fn partial_file_of_a_killed_process_is_never_served_and_is_evicted_first() {
    let (cache, directory) = cache(9);
    fill(claim(&cache, "old"), 1);
    for name in ["cached/a.partial", "cached/b.partial"] {
        fs::write(directory.path().join(name), "half").unwrap();
    }
    fill(claim(&cache, "a"), 8);
    assert_eq!(names(&cache), ["a", "old"]);
}

#[test]
fn clear_keeps_fetches_in_flight_and_unrelated_files() {
    let (cache, directory) = cache(9);
    fs::write(directory.path().join("other"), "").unwrap();
    fill(claim(&cache, "a"), 1);
    let in_flight = claim(&cache, "b");
    cache.clear().unwrap();
    fill(in_flight, 1);
    assert_eq!(names(&cache), ["b"]);
    assert!(directory.path().join("other").exists());
}

#[cfg(unix)]
#[test]
fn directory_that_another_user_may_have_prepared_is_rejected() {
    let (cache, directory) = cache(9);
    let (cached, other) = (directory.path().join("cached"), directory.path().join("other"));
    cache.clear().unwrap();
    fs::rename(&cached, &other).unwrap();
    symlink(&other, &cached).unwrap();
    assert!(cache.clear().is_err());
    fs::remove_file(&cached).unwrap();
    fs::rename(&other, &cached).unwrap();
    mesos_os::set_mode(&cached, 0o777).unwrap();
    assert!(cache.clear().unwrap_err().to_string().ends_with("is accessible to another user"));
}
