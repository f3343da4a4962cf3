//! Checkpoints, log storage and archives. Targets repair checksums, so that mutations reach the records.

use std::fs;
use std::path::Path;

use mesos_api::v1::command_info::Uri;
use mesos_fetcher::{ArchiveLimits, FetchPlan};
use mesos_log::offline;
use mesos_workload::Layout;
use mesos_workload::recovery::{self, Host, MemoryDisk, OnDamage};
use tempfile::TempDir;

use crate::RUNTIME;

const SEPARATOR: &[u8] = b"\n====\n";

/// Splits an input into the contents of several files.
fn split(mut bytes: &[u8]) -> impl Iterator<Item = Vec<u8>> {
    std::iter::from_fn(move || {
        let end = bytes.windows(SEPARATOR.len()).position(|it| it == SEPARATOR).unwrap_or(bytes.len());
        let file = bytes.split_off(..end)?.to_vec();
        (bytes.split_off(..SEPARATOR.len()).is_some() || !file.is_empty()).then_some(file)
    })
}

fn directory_with<'a>(files: impl IntoIterator<Item = (&'a str, Vec<u8>)>) -> TempDir {
    let directory = TempDir::new().expect("a directory");
    for (name, contents) in files {
        fs::write(directory.path().join(name), contents).expect("a file");
    }
    directory
}

/// Checkpoints that strict recovery accepts are also accepted without it.
pub(crate) fn checkpoints(bytes: &[u8]) {
    let agent = Path::new("/work/meta/slaves/a");
    let framework = agent.join("frameworks/f");
    let executor = framework.join("executors/writer");
    let run = executor.join("runs/r");
    let paths = [
        agent.join("slave.info"),
        framework.join("framework.info"),
        framework.join("framework.pid"),
        executor.join("executor.info"),
        run.join("pids/forked.pid"),
        run.join("http.marker"),
        run.join("tasks/writer/task.info"),
        run.join("tasks/writer/task.updates"),
        "/work/meta/resources/resources.info".into(),
        "/work/meta/resources/resources.info.copy".into(),
    ];
    let links = [agent, &run].map(|target| (target.with_file_name("latest"), target.to_owned())).into();
    let disk = MemoryDisk { files: paths.into_iter().zip(split(bytes)).collect(), links };
    let accepted = [OnDamage::Fail, OnDamage::SetAside, OnDamage::Skip]
        .map(|on_damage| recovery::read(&disk, &Layout::new("/work"), Host::UNKNOWN, on_damage).is_ok());
    assert!(accepted.is_sorted());
}

/// A log that opens can be read to its end.
fn read_log(directory: &TempDir) {
    if offline::summarize(directory).is_ok() {
        offline::visit(directory, None, None, |_| true).expect("readable entries");
    }
}

pub(crate) fn log_store(bytes: &[u8]) {
    let (mut segment, mut offset) = (bytes.to_vec(), 0);
    // A frame has a magic number, a checksum, a length, a sync mark and a body.
    while let Some(length) =
        segment.get(offset + 8..).and_then(|it| it.first_chunk()).map(|it| u32::from_le_bytes(*it) as usize)
        && let Some(frame) = segment.get_mut(offset..offset + 20 + length)
    {
        let checksum =
            crc32fast::hash(&[&1_u64.to_le_bytes(), &(offset as u64).to_le_bytes(), &frame[8..]].concat());
        frame[4..8].copy_from_slice(&checksum.to_le_bytes());
        offset += frame.len();
    }
    read_log(&directory_with([("00000000000000000001.segment", segment)]));
}

pub(crate) fn leveldb(bytes: &[u8]) {
    let mut files: Vec<_> = split(bytes).collect();
    for mut journal in files.iter_mut().take(2).map(Vec::as_mut_slice) {
        // A fragment has a checksum, a length, a type and data.
        while let [_, _, _, _, low, high, ..] = *journal
            && let Some(fragment) = journal.split_off_mut(..7 + usize::from(u16::from_le_bytes([low, high])))
        {
            let checksum = crc32c::crc32c(&fragment[6..]).rotate_right(15).wrapping_add(0xa282_ead8);
            fragment[..4].copy_from_slice(&checksum.to_le_bytes());
        }
    }
    let named = ["MANIFEST-000002", "000004.log", "000005.ldb"].into_iter().zip(files);
    read_log(&directory_with(named.chain([("CURRENT", b"MANIFEST-000002\n".to_vec())])));
}

/// Extraction creates nothing beside the sandbox.
pub(crate) fn archives(bytes: &[u8]) {
    let (name, mut archive) = (if bytes.starts_with(b"PK") { "a.zip" } else { "a.tar" }, bytes.to_vec());
    let (blocks, _) = archive.as_chunks_mut::<512>();
    for header in blocks.iter_mut().filter(|block| block[257..].starts_with(b"ustar")) {
        header[148..156].fill(b' ');
        let checksum: u32 = header.iter().copied().map(u32::from).sum();
        header[148..155].copy_from_slice(format!("{checksum:06o}\0").as_bytes());
    }
    let directory = directory_with([(name, archive)]);
    let uri = Uri { value: directory.path().join(name).display().to_string(), ..Uri::default() };
    let mut plan = FetchPlan::new(vec![uri], directory.path().join("sandbox"));
    plan.limits = ArchiveLimits { entries_max: 100, bytes_max: 1 << 20 };
    fs::create_dir(&plan.sandbox).expect("a directory");
    drop(RUNTIME.block_on(mesos_fetcher::fetch(&plan, None, |_| {})));
    assert_eq!(fs::read_dir(&directory).map(Iterator::count).ok(), Some(2));
}
