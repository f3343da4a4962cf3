use std::collections::BTreeMap;

use mesos_paxos::Value;

use super::*;
use crate::offline;

fn contents(directory: &Path) -> BTreeMap<String, Vec<u8>> {
    let disk = Directory::new(directory);
    disk.list("")
        .unwrap()
        .into_iter()
        .map(|name| (name.clone(), disk.read(&name).unwrap_or_default()))
        .collect()
}

/// Copies the LevelDB written by `tests/leveldb.py` into `directory`.
fn run_mesos(directory: &Path) {
    for (name, bytes) in contents(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/leveldb")) {
        fs::write(directory.join(name), bytes).unwrap();
    }
}

fn mesos() -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    run_mesos(directory.path());
    directory
}

#[track_caller]
fn assert_whole(directory: &Path) {
    let mut actions = Vec::new();
    offline::visit(directory, None, None, |action| {
        actions.push(action);
        true
    })
    .unwrap();
    assert_eq!(actions.pop(), Some(Action::learned(30, 3, Value::Truncate { to: 5 })));
    let entry = |position| Action::learned(position, 3, Value::Append(format!("entry {position}").into()));
    assert_eq!(actions, (5..30).map(entry).collect::<Vec<_>>());
    let summary = offline::summarize(directory).unwrap();
    assert_eq!((summary.status, summary.promised), (Status::Voting, 7));
    assert_eq!((summary.begin, summary.end, summary.missing), (5, 30, 0));
}

#[test]
fn import_preserves_all_records() {
    let directory = mesos();
    let before = contents(directory.path());
    import_leveldb(directory.path()).unwrap();
    assert_whole(directory.path());
    assert!(!directory.path().join(CURRENT).exists());
    assert_eq!(contents(&directory.path().join(KEPT)), before);
}

#[test]
fn inspecting_a_leveldb_does_not_modify_it() {
    let directory = mesos();
    let before = contents(directory.path());
    assert_whole(directory.path());
    assert_eq!(contents(directory.path()), before);
}

#[test]
fn import_resumes_after_a_crash() {
    for committed in [false, true] {
        let directory = mesos();
        let path = directory.path();
        convert(path, &path.join(WORK)).unwrap();
        if committed {
            commit(path).unwrap();
        }
        assert_whole(path);
        import_leveldb(path).unwrap();
        assert_eq!(contents(path).into_keys().collect::<Vec<_>>(), [&Storage::first_name(), KEPT]);
        assert_whole(path);
    }
}

#[test]
fn segments_are_rejected_if_mesos_ran_after_the_import() {
    let directory = mesos();
    let path = directory.path();
    import_leveldb(path).unwrap();
    run_mesos(path);
    for error in [import_leveldb(path).unwrap_err(), offline::summarize(path).unwrap_err()] {
        assert!(error.to_string().contains("Mesos has run here since"), "{error}");
    }
    fs::remove_file(path.join(Storage::first_name())).unwrap();
    import_leveldb(path).unwrap();
    assert_whole(path);
}

#[test]
fn corruption_of_any_leveldb_file_is_detected() {
    let directory = mesos();
    for (name, whole) in contents(directory.path()) {
        let file = directory.path().join(&name);
        // The footer of a table contains padding that is not checked.
        let counts = |at: &usize| !name.ends_with(".ldb") || !(9..=42).contains(&(whole.len() - at));
        for at in (0..whole.len()).filter(counts) {
            let mut corrupt = whole.clone();
            corrupt[at] ^= 0x10;
            fs::write(&file, corrupt).unwrap();
            assert!(leveldb::read(&Directory::new(directory.path())).is_err(), "byte {at} of {name}");
        }
        let corrupt = import_leveldb(directory.path()).unwrap_err();
        fs::remove_file(&file).unwrap();
        for error in [corrupt, import_leveldb(directory.path()).unwrap_err()] {
            assert!(error.to_string().contains(&format!("'{name}' is corrupt")), "{error}");
        }
        fs::write(&file, whole).unwrap();
    }
}

#[test]
fn torn_journal_write_is_not_corruption() {
    let directory = mesos();
    let (name, whole) =
        contents(directory.path()).into_iter().find(|(name, _)| name.ends_with(".log")).unwrap();
    for rest in [&whole[..3], &whole[..7], &whole[..20], &[0; 100]] {
        fs::write(directory.path().join(&name), [&whole, rest].concat()).unwrap();
        assert_whole(directory.path());
    }
}

#[cfg(unix)]
#[test]
fn failed_import_leaves_the_leveldb_in_place() {
    let directory = mesos();
    let mut database = rusty_leveldb::DB::open(directory.path(), rusty_leveldb::Options::default()).unwrap();
    // Long enough to span several journal blocks.
    database.put(b"0000000040", &b"something else".repeat(6000)).unwrap();
    database.close().unwrap();
    drop(database);
    let before = files(directory.path()).unwrap().len();
    let error = import_leveldb(directory.path()).unwrap_err().to_string();
    assert!(error.contains("0000000040"), "{error}");
    assert_eq!(files(directory.path()).unwrap().len(), before);
    assert!(directory.path().join(CURRENT).exists());
}
