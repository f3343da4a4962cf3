use std::sync::Arc;

use libprocess::disk::{Directory, Disk};
use mesos_paxos::{Action, Actions, Change, Performed, Status, Value};

use super::{Storage, StorageError, frame, name};
use crate::Options;
use crate::location::{Engine, Location};

fn entry(position: u64, learned: bool) -> Change {
    let value = Value::Append(format!("entry {position}").into());
    Change::Action(Action {
        position,
        promised: 1,
        performed: Some(Performed { proposal: 1, value, learned }),
    })
}

struct Scratch {
    directory: tempfile::TempDir,
}

impl Scratch {
    fn new() -> Self {
        Self { directory: tempfile::tempdir().unwrap() }
    }

    fn disk(&self) -> Directory {
        Directory::new(self.directory.path())
    }

    /// Opens the store with tiny segments, so that it has many.
    fn open(&self) -> Result<(Storage, mesos_paxos::Replica), StorageError> {
        Storage::open_with(Arc::new(self.disk()), 300)
    }

    fn segments(&self) -> Vec<String> {
        self.disk().list("").unwrap()
    }
}

fn store(storage: &mut Storage, changes: &[Change]) {
    storage.store(changes).unwrap();
    storage.sync().unwrap();
}

#[test]
#[cfg(target_os = "linux")]
fn no_segment_begins_while_the_reserve_is_in_use() {
    use stout::fs::reserve::{Reserve, retry};

    let (scratch, spares) = (Scratch::new(), tempfile::tempdir().unwrap());
    let reserve = Reserve::open(scratch.directory.path(), spares.path());
    let (mut storage, _) = scratch.open().unwrap();
    storage.use_reserve(scratch.directory.path());
    retry(scratch.directory.path(), 0, || Err::<(), _>(std::io::ErrorKind::StorageFull.into())).unwrap_err();
    (0..20).for_each(|position| store(&mut storage, &[entry(position, true)]));
    assert_eq!(scratch.segments(), [name(1)]);

    reserve.refill().unwrap();
    store(&mut storage, &[entry(20, true)]);
    assert_eq!(scratch.segments(), [name(1), name(2)]);
    assert!(scratch.open().unwrap().1.missing(0..=20).is_empty());
}

#[test]
fn stored_changes_survive_each_restart() {
    let scratch = Scratch::new();
    let mut metadata = mesos_paxos::Replica::default();
    for position in 0..100 {
        let (mut storage, replica) = scratch.open().unwrap();
        assert_eq!(replica.end(), position.max(1) - 1);
        store(&mut storage, &[metadata.update(Status::Voting, position), entry(position, false)]);
        storage.store(&[Change::Learned { position }]).unwrap();
    }
    let (storage, replica) = scratch.open().unwrap();
    assert_eq!((replica.promised(), replica.status()), (99, Status::Voting));
    assert!(replica.missing(0..=99).is_empty());
    assert_eq!(Change::Action(storage.read(42).unwrap()), entry(42, true));
}

#[test]
fn obsolete_segments_are_deleted() {
    let scratch = Scratch::new();
    let (mut storage, _) = scratch.open().unwrap();
    for position in 0..200 {
        store(&mut storage, &[entry(position, true)]);
        storage.store(&[Change::Truncated { to: position.saturating_sub(10) }]).unwrap();
    }
    assert!(scratch.segments().len() < 10, "{:?}", scratch.segments());
    drop(storage);
    let (storage, replica) = scratch.open().unwrap();
    assert_eq!((replica.begin(), replica.end()), (189, 199));
    assert_eq!(storage.positions(0, u64::MAX).len(), 11);
}

/// A crash preserves synced data and an arbitrary part of the unsynced data.
#[test]
fn torn_write_is_discarded() {
    let scratch = Scratch::new();
    let (mut storage, _) = Storage::open(Arc::new(scratch.disk())).unwrap();
    store(&mut storage, &[entry(0, true), entry(1, true)]);
    let segment = name(1);
    let synced = scratch.disk().read(&segment).unwrap().len();
    storage.store(&[entry(2, false), entry(3, false)]).unwrap();
    let whole = scratch.disk().read(&segment).unwrap();
    for kept in synced..=whole.len() {
        scratch.disk().write(&segment, &whole[..kept]).unwrap();
        let (_, replica) = scratch.open().unwrap();
        assert!(replica.missing(0..=1).is_empty() && replica.end() < 4, "{kept} bytes");
        // The first of two pages may be lost while the second survives.
        let mut torn = whole.clone();
        torn[synced..kept].fill(0);
        scratch.disk().write(&segment, &torn).unwrap();
        let (mut storage, replica) = scratch.open().unwrap();
        assert!(replica.missing(0..=1).is_empty(), "{kept} bytes");
        store(&mut storage, &[entry(2, true)]);
        drop(storage);
        let (storage, _) = scratch.open().unwrap();
        assert_eq!(Change::Action(storage.read(2).unwrap()), entry(2, true));
        scratch.disk().remove(&name(2)).unwrap_or_default();
    }
}

#[test]
fn promise_survives_a_crash_during_segment_creation() {
    let scratch = Scratch::new();
    let (mut storage, mut replica) = scratch.open().unwrap();
    store(&mut storage, &[replica.update(Status::Voting, 7), Change::Truncated { to: 5 }]);
    let old = scratch.disk().read(&name(1)).unwrap();
    storage.begin_segment().unwrap();
    let new = scratch.disk().read(&name(2)).unwrap();
    scratch.disk().write(&name(1), &old).unwrap();
    for kept in 0..=new.len() {
        scratch.disk().write(&name(2), &new[..kept]).unwrap();
        let (_, replica) = scratch.open().unwrap();
        let found = (replica.status(), replica.promised(), replica.begin());
        assert_eq!(found, (Status::Voting, 7, 5), "{kept} bytes");
    }
}

#[test]
fn corruption_of_synced_records_is_detected() {
    let scratch = Scratch::new();
    let (mut storage, _) = Storage::open(Arc::new(scratch.disk())).unwrap();
    for position in 0..5 {
        store(&mut storage, &[entry(position, false)]);
    }
    // Any record written after a sync states the durable length.
    storage.store(&[Change::Learned { position: 4 }]).unwrap();
    drop(storage);
    let whole = scratch.disk().read(&name(1)).unwrap();
    let end = whole.len() - 29;
    for at in (0..end).step_by(7) {
        let mut corrupt = whole.clone();
        corrupt[at] ^= 0x10;
        scratch.disk().write(&name(1), &corrupt).unwrap();
        let Err(error) = scratch.open() else { panic!("corruption of byte {at} was not detected") };
        assert!(matches!(error, StorageError::Damaged { .. }), "{error}");
    }
}

#[test]
fn deleted_segment_is_reported_as_missing() {
    let scratch = Scratch::new();
    let (mut storage, _) = scratch.open().unwrap();
    (0..30).for_each(|position| store(&mut storage, &[entry(position, true)]));
    drop(storage);
    scratch.disk().remove(&name(2)).unwrap();
    let Err(error) = scratch.open() else { panic!() };
    assert_eq!(error.to_string(), format!("log file '{}' is missing; the store is incomplete", name(2)));
}

#[test]
fn store_of_newer_version_is_rejected_and_not_treated_as_corrupt() {
    let scratch = Scratch::new();
    store(&mut scratch.open().unwrap().0, &[entry(0, true)]);
    let mut contents = scratch.disk().read(&name(1)).unwrap();
    frame::put_unknown(&mut contents, 1);
    scratch.disk().write(&name(1), &contents).unwrap();
    let options = Options { quorum: 2, ..Options::default() };
    let Err(error) = Engine::open(&Location::from(scratch.directory.path()), Some(&options)) else {
        panic!()
    };
    assert!(matches!(error, StorageError::Unknown { .. }), "{error}");
    assert_eq!(scratch.disk().read(&name(1)).unwrap(), contents);
}

#[test]
fn staged_changes_are_readable_before_they_are_written() {
    let scratch = Scratch::new();
    let (mut storage, _) = scratch.open().unwrap();
    for position in 0..40 {
        storage.stage(&[entry(position, true)]).unwrap();
        assert!(scratch.open().unwrap().0.read(position).is_err());
        for position in 0..=position {
            assert_eq!(Change::Action(storage.read(position).unwrap()), entry(position, true));
        }
        if position % 4 == 3 {
            storage.flush().unwrap();
        }
    }
    assert!(scratch.open().unwrap().1.missing(0..=39).is_empty());
}
