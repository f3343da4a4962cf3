//! Looks for faults every few seconds.
//!
//! The probe has two threads of its own: one writes, and the other notices if that one does not return. The blocking
//! pool would not do, because a stalled disk fills it, and a shortage of processes keeps it from growing. Both
//! threads measure real time, so a paused clock neither causes writes nor makes one look slow.

use std::io;
use std::path::PathBuf;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, SyncSender, TryRecvError};
use std::thread;
use std::time::Duration;

use super::faults::{self, Fault};

const TICK: Duration = Duration::from_secs(1);

/// The ticks between two probes of a healthy agent, and of one that has a fault.
const HEALTHY_TICKS: u32 = 5;
const FAULTY_TICKS: u32 = 2;

/// The ticks after which a write has stalled. However long the agent is suspended, that counts as one tick.
const STALL_TICKS: u32 = 15;

/// The handle of a probe, which ends when this is dropped.
pub(super) struct Probe(SyncSender<()>);

impl Probe {
    /// Starts probing, and calls `publish` with all faults whenever they change.
    pub(super) fn start(
        work_dir: PathBuf,
        publish: impl Fn(Vec<Fault>) + Send + 'static,
    ) -> io::Result<Self> {
        let stalled = Fault::stalled(&work_dir);
        Self::start_with(TICK, move || faults::of_disk(&work_dir), stalled, publish)
    }

    fn start_with(
        tick: Duration,
        try_disk: impl Fn() -> Option<Fault> + Send + 'static,
        stalled: Fault,
        publish: impl Fn(Vec<Fault>) + Send + 'static,
    ) -> io::Result<Self> {
        let (write, requests) = mpsc::sync_channel(1);
        let (respond, written) = mpsc::sync_channel(1);
        let (hurry, hurried) = mpsc::sync_channel(1);
        let writer = move || while requests.recv().is_ok() && respond.send(try_disk()).is_ok() {};
        thread::Builder::new().name("health-write".to_owned()).spawn(writer)?;
        let publish = Box::new(publish);
        let mut watcher = Watcher { tick, write, written, hurried, stalled, publish, faults: Vec::new() };
        thread::Builder::new().name("health-watch".to_owned()).spawn(move || while watcher.round() {})?;
        Ok(Self(hurry))
    }

    /// Ends the wait for the next probe.
    pub(super) fn hurry(&self) {
        // A full queue already has this request.
        let _ = self.0.try_send(());
    }
}

struct Watcher {
    tick: Duration,
    write: SyncSender<()>,
    written: Receiver<Option<Fault>>,
    hurried: Receiver<()>,
    stalled: Fault,
    publish: Box<dyn Fn(Vec<Fault>) + Send>,
    /// What has been published last.
    faults: Vec<Fault>,
}

impl Watcher {
    /// Probes once, waits until the next probe is due, and returns whether to go on.
    fn round(&mut self) -> bool {
        if self.write.send(()).is_err() {
            return false;
        }
        for ticks in 1.. {
            match self.written.recv_timeout(self.tick) {
                Ok(of_disk) => {
                    self.update(of_disk);
                    break;
                }
                Err(RecvTimeoutError::Disconnected) => return false,
                Err(_) if self.hurried.try_recv() == Err(TryRecvError::Disconnected) => return false,
                Err(_) if ticks >= STALL_TICKS => self.update(Some(self.stalled.clone())),
                Err(_) => {}
            }
        }
        let ticks = if self.faults.is_empty() { HEALTHY_TICKS } else { FAULTY_TICKS };
        self.hurried.recv_timeout(self.tick * ticks) != Err(RecvTimeoutError::Disconnected)
    }

    fn update(&mut self, of_disk: Option<Fault>) {
        let faults: Vec<_> =
            [of_disk, faults::of_processes(), faults::of_descriptors()].into_iter().flatten().collect();
        if faults != self.faults {
            self.faults.clone_from(&faults);
            (self.publish)(faults);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    /// A probe whose writes last until the test ends them.
    struct Fixture {
        probe: Probe,
        /// Has one sender for each write that has begun.
        writes: Receiver<mpsc::Sender<Option<Fault>>>,
        published: Receiver<Vec<Fault>>,
    }

    fn stalled() -> Fault {
        Fault::stalled(Path::new("/work"))
    }

    fn start(tick: Duration) -> Fixture {
        let (begin, writes) = mpsc::channel();
        let (publish, published) = mpsc::channel();
        let try_disk = move || {
            let (end, ended) = mpsc::channel();
            begin.send(end).ok()?;
            ended.recv().ok()?
        };
        let probe = Probe::start_with(tick, try_disk, stalled(), move |faults| drop(publish.send(faults)));
        Fixture { probe: probe.unwrap(), writes, published }
    }

    #[test]
    fn stalled_write_is_reported_once_is_not_repeated_and_clears() {
        let Fixture { probe: _probe, writes, published } = start(Duration::from_millis(1));
        let write = writes.recv().unwrap();
        assert_eq!(published.recv().unwrap(), [stalled()]);
        assert!(writes.try_recv().is_err(), "a second write has begun");
        write.send(None).unwrap();
        assert_eq!(published.recv().unwrap(), []);
    }

    #[test]
    fn hurried_probe_runs_at_once_and_a_dropped_one_ends() {
        let Fixture { probe, writes, published } = start(Duration::from_hours(1));
        writes.recv().unwrap().send(None).unwrap();
        probe.hurry();
        writes.recv().unwrap().send(Some(stalled())).unwrap();
        assert_eq!(published.recv().unwrap(), [stalled()]);
        drop(probe);
        assert!(published.recv().is_err());
        assert!(writes.recv().is_err());
    }
}
