//! Crash tests on a disk that keeps an arbitrary subset of the unsynced sectors.

use std::sync::Arc;

use libprocess::disk::Disk;
use libprocess_test::{DiskLoss, NodeId, Simulation, check};
use mesos_paxos::{Action, Actions, Change, Value};

use super::{COPIED_BYTES_MAX, Storage, StorageError, name};

/// Returns an entry whose length is independent of `life`, so that it fits exactly into a hole left by an
/// earlier run.
fn entry(position: u64, life: u8) -> Change {
    let length = match position % 50 {
        24 => COPIED_BYTES_MAX + 1,
        49 => 40_000,
        _ => 100 + position as usize % 3 * 300,
    };
    Change::Action(Action::learned(position, 1, Value::Append(vec![life; length].into())))
}

fn machine(sim: &mut Simulation) -> NodeId {
    sim.node("machine", |_| {})
}

fn open(sim: &Simulation, id: NodeId) -> Result<Storage, StorageError> {
    let (mut storage, _) = Storage::open_with(Arc::new(sim.disk(id).unwrap()), 64 << 10)?;
    storage.claim()?;
    Ok(storage)
}

fn entries(storage: &Storage) -> Vec<Change> {
    let read = |position| Change::Action(storage.read(position).unwrap());
    storage.positions(0, u64::MAX).into_iter().map(read).collect()
}

/// Returns a store with ten entries followed by preallocated zeros.
fn preallocated_store(sim: &Simulation, id: NodeId) -> Storage {
    let mut storage = open(sim, id).unwrap();
    for position in 0..10 {
        storage.store(&[entry(position, 1)]).unwrap();
        storage.sync().unwrap();
    }
    assert!(storage.bytes() > storage.length + 2000);
    storage
}

#[test]
fn crash_preserves_synced_records_and_a_prefix_of_the_rest() {
    check(0..60, |sim| {
        let id = machine(sim);
        sim.set_disk_loss(id, DiskLoss::Drawn);
        let (mut written, mut safe) = (Vec::new(), 0);
        for life in 0..12 {
            let mut storage = open(sim, id).unwrap();
            let found = entries(&storage);
            assert!(found.len() >= safe && written.starts_with(&found), "in life {life}");
            (safe, written) = (found.len(), found);
            let changes = sim.random_range(0..40);
            sim.crash_at_change(id, changes);
            loop {
                written.push(entry(written.len() as u64, life));
                if storage.store(&written[written.len() - 1..]).is_err() {
                    break;
                }
                if sim.random_range(0..3) == 0 && storage.sync().is_ok() {
                    safe = written.len();
                }
            }
            sim.restart(id);
        }
    });
}

#[test]
fn segment_that_ends_in_zeros_is_continued() {
    let mut sim = Simulation::new(1);
    let id = machine(&mut sim);
    let bytes = preallocated_store(&sim, id).bytes();
    sim.restart(id);
    open(&sim, id).unwrap().store(&[entry(10, 2)]).unwrap();
    let storage = open(&sim, id).unwrap();
    assert_eq!((storage.last(), storage.bytes(), entries(&storage).len()), (1, bytes, 11));
}

#[test]
fn record_after_a_hole_is_never_revived() {
    let mut sim = Simulation::new(1);
    let id = machine(&mut sim);
    let mut storage = preallocated_store(&sim, id);
    storage.store(&[entry(10, 1), entry(11, 1)]).unwrap();
    let hole = storage.index[&10];
    storage.disk.write_at(&name(1), hole.offset, &vec![0; hole.length]).unwrap();
    open(&sim, id).unwrap().store(&[entry(10, 2)]).unwrap();
    assert_eq!(entries(&open(&sim, id).unwrap())[10..], [entry(10, 2)]);
}

#[test]
fn zeroed_synced_record_is_corruption() {
    let mut sim = Simulation::new(1);
    let id = machine(&mut sim);
    let hole = preallocated_store(&sim, id).index[&8];
    sim.disk(id).unwrap().write_at(&name(1), hole.offset, &vec![0; hole.length]).unwrap();
    assert!(matches!(open(&sim, id), Err(StorageError::Damaged { offset, .. }) if offset == hole.offset));
}

#[test]
fn segment_created_by_killed_process_survives_power_loss() {
    let mut sim = Simulation::new(1);
    let id = machine(&mut sim);
    let killed = preallocated_store(&sim, id);
    killed.disk.write(&name(2), &super::beginning(2, 1, killed.length, killed.metadata, 0)).unwrap();
    let mut storage = open(&sim, id).unwrap();
    storage.store(&[entry(10, 2)]).unwrap();
    storage.sync().unwrap();
    sim.restart(id);
    assert_eq!(entries(&open(&sim, id).unwrap()).len(), 11);
}
