//! Variables in a local LevelDB database.

mod durable_env;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::mpsc;
use std::{fs, io, thread};

use durable_env::DurableEnv;
use libprocess::{Future, Promise};
use mesos_state::{Storage, Variable, Version};
use rusty_leveldb::{DB, LdbIterator, Options};

use crate::entry;

type Outcome<T> = Result<T, Box<dyn std::error::Error>>;
type Job = Box<dyn FnOnce(&mut Result<DB, String>) + Send>;

/// The number of queued operations at which callers block.
const QUEUED_MAX: usize = 4096;

/// A storage in a LevelDB database, whose writes are synced to disk. Dropping it waits until it has closed.
#[derive(Debug)]
pub struct LevelDbStorage {
    /// The database cannot leave the thread that opened it.
    worker: Option<(mpsc::SyncSender<Job>, thread::JoinHandle<()>)>,
}

impl LevelDbStorage {
    /// Opens or creates a database. If it is corrupt or in use, each operation fails with the reason.
    ///
    /// # Errors
    ///
    /// Fails if no thread can be started.
    pub fn open(directory: impl Into<PathBuf>) -> io::Result<Self> {
        let (directory, (jobs, queued)) = (directory.into(), mpsc::sync_channel::<Job>(QUEUED_MAX));
        let thread = thread::Builder::new().name("leveldb".to_owned()).spawn(move || {
            let mut database = open(&directory)
                .map_err(|error| format!("cannot open LevelDB in {}: {error}", directory.display()));
            queued.into_iter().for_each(|job| job(&mut database));
        })?;
        Ok(Self { worker: Some((jobs, thread)) })
    }

    fn run<T: Send + 'static>(&self, work: impl FnOnce(&mut DB) -> Outcome<T> + Send + 'static) -> Future<T> {
        let (promise, done) = Promise::pair();
        let job: Job = Box::new(|database| match database.as_mut().map(work) {
            Ok(Ok(value)) => promise.set(value),
            Ok(Err(error)) => promise.fail(error.to_string()),
            Err(error) => promise.fail(error.clone()),
        });
        // If the thread has ended, the future is abandoned.
        drop(self.worker.as_ref().map(|(jobs, _)| jobs.send(job)));
        done
    }
}

impl Drop for LevelDbStorage {
    fn drop(&mut self) {
        if let Some((jobs, worker)) = self.worker.take() {
            drop(jobs);
            // A continuation of a future can hold the last reference.
            if worker.thread().id() != thread::current().id() {
                let _ = worker.join();
            }
        }
    }
}

fn open(directory: &Path) -> Outcome<DB> {
    stout::fs::create_dir_durable(directory)?;
    for file in fs::read_dir(directory)? {
        // LevelDB before 1.14 has another extension for tables.
        let path = file?.path();
        if path.extension().is_some_and(|it| it == "sst") && !path.with_extension("ldb").exists() {
            fs::hard_link(&path, path.with_extension("ldb"))?;
        }
    }
    mesos_log::check_leveldb(directory)?;
    // A reused log could end in a torn record, which would hide all later ones.
    let options = Options {
        env: Rc::new(Box::new(DurableEnv::default())),
        reuse_logs: false,
        reuse_manifest: false,
        ..Options::default()
    };
    Ok(DB::open(directory, options)?)
}

fn read(database: &mut DB, name: &str) -> Outcome<Option<Variable>> {
    // `DB::get` would report a read error as an absent key.
    let snapshot = database.get_snapshot();
    Ok(database.get_at(&snapshot, name.as_bytes())?.map(|bytes| entry::decode(name, &bytes)).transpose()?)
}

impl Storage for LevelDbStorage {
    fn get(&self, name: &str) -> Future<Option<Variable>> {
        let name = name.to_owned();
        self.run(move |database| read(database, &name))
    }

    fn set(&self, variable: Variable, replaced: Version) -> Future<bool> {
        self.run(move |database| {
            let is_current = read(database, variable.name())?.is_none_or(|it| it.version() == replaced);
            if is_current {
                database.put(variable.name().as_bytes(), &entry::encode(&variable))?;
                database.flush()?;
            }
            Ok(is_current)
        })
    }

    fn expunge(&self, variable: Variable) -> Future<bool> {
        self.run(move |database| {
            let is_current =
                read(database, variable.name())?.is_some_and(|it| it.version() == variable.version());
            if is_current {
                database.delete(variable.name().as_bytes())?;
                database.flush()?;
            }
            Ok(is_current)
        })
    }

    fn names(&self) -> Future<BTreeSet<String>> {
        self.run(|database| {
            let mut entries = database.new_iter()?;
            Ok(std::iter::from_fn(|| entries.next())
                .map(|(key, _)| String::from_utf8_lossy(&key).into_owned())
                .collect())
        })
    }
}
