use std::os::unix::fs::{MetadataExt, symlink};
use std::thread::{self, JoinHandle};

use tempfile::TempDir;

use super::*;

fn cache(size_max: u64) -> (Cache, TempDir) {
    let directory = TempDir::new().unwrap();
    (Cache { directory: directory.path().to_owned(), size_max }, directory)
}

fn claim(cache: &Cache, key: &str) -> Claim {
    let Found::Missing(claim) = cache.find(key).unwrap() else { panic!("{key} is not missing") };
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

/// Two who look for what is claimed, once the kernel says that both wait.
fn waiting(cache: &Cache, claim: &Claim) -> [JoinHandle<Found>; 2] {
    let threads = [(); 2].map(|()| {
        let (cache, key) = (cache.clone(), claim.key.clone());
        thread::spawn(move || cache.find(&key).unwrap())
    });
    let inode = format!(":{} ", claim.file.metadata().unwrap().ino());
    let waits = |line: &&str| line.contains("->") && line.contains(&inode);
    while fs::read_to_string("/proc/locks").unwrap().lines().filter(waits).count() < 2 {
        assert!(!threads.iter().any(JoinHandle::is_finished), "one has not waited");
        thread::yield_now();
    }
    threads
}

#[test]
fn least_recently_used_go_first_and_no_more_than_must() {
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
fn what_is_read_or_written_stays_and_nothing_goes_in_vain() {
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

#[test]
fn file_that_is_under_way_is_waited_for_and_holds_up_no_other() {
    let (cache, _directory) = cache(9);
    let first = claim(&cache, "a");
    let others = waiting(&cache, &first);
    fill(claim(&cache, "b"), 1);
    fill(first, 3);
    for other in others {
        let Found::Present(file) = other.join().unwrap() else { panic!("it is fetched again") };
        assert_eq!(io::read_to_string(&*file).unwrap(), "xxx");
    }
}

#[test]
fn those_who_waited_in_vain_do_not_wait_for_each_other() {
    let (cache, _directory) = cache(9);
    let first = claim(&cache, "a");
    let others = waiting(&cache, &first);
    assert!(first.reserve(5).unwrap());
    assert_eq!(first.fill(&b"half"[..], 0o644).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
    let found = others.map(|other| other.join().unwrap());
    assert!(matches!(found, [Found::Missing(_), Found::Contended] | [Found::Contended, Found::Missing(_)]));
}

#[test]
fn what_a_killed_process_left_is_never_served_and_goes_first() {
    let (cache, directory) = cache(9);
    fill(claim(&cache, "old"), 1);
    for name in ["cached/a.partial", "cached/b.partial"] {
        fs::write(directory.path().join(name), "half").unwrap();
    }
    fill(claim(&cache, "a"), 8);
    assert_eq!(names(&cache), ["a", "old"]);
}

#[test]
fn clearing_leaves_what_is_under_way_and_what_is_not_of_the_cache() {
    let (cache, directory) = cache(9);
    fs::write(directory.path().join("other"), "").unwrap();
    fill(claim(&cache, "a"), 1);
    let under_way = claim(&cache, "b");
    cache.clear().unwrap();
    fill(under_way, 1);
    assert_eq!(names(&cache), ["b"]);
    assert!(directory.path().join("other").exists());
}

#[test]
fn directory_that_another_user_may_have_prepared_is_refused() {
    let (cache, directory) = cache(9);
    let (cached, other) = (directory.path().join("cached"), directory.path().join("other"));
    cache.clear().unwrap();
    fs::rename(&cached, &other).unwrap();
    symlink(&other, &cached).unwrap();
    assert!(cache.clear().is_err());
    fs::remove_file(&cached).unwrap();
    fs::rename(&other, &cached).unwrap();
    fs::set_permissions(&cached, Permissions::from_mode(0o777)).unwrap();
    assert!(cache.clear().unwrap_err().to_string().ends_with("is open to another user"));
}
