//! A thread that writes a generation number to several files, always in the same order.

use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Sender, TryRecvError, channel};
use std::thread::JoinHandle;

const FILES: usize = 20;

pub(crate) struct Writer(Option<(Sender<()>, JoinHandle<()>)>);

impl Writer {
    pub(crate) fn start(directory: PathBuf) -> Self {
        let create = |number: usize| std::fs::File::create(directory.join(number.to_string())).unwrap();
        let files: Vec<_> = (0..FILES).map(create).collect();
        let write = move |generation: u64| {
            files.iter().for_each(|file| file.write_all_at(&generation.to_be_bytes(), 0).unwrap());
        };
        write(0);
        let (stop, stopped) = channel();
        let is_running = move |_: &u64| stopped.try_recv() == Err(TryRecvError::Empty);
        Self(Some((stop, std::thread::spawn(move || (1..).take_while(is_running).for_each(write)))))
    }

    /// Checks that a copy of the files is from one moment.
    pub(crate) fn assert_whole(directory: &Path) {
        let read = |number: usize| std::fs::read(directory.join(number.to_string())).unwrap();
        let all: Vec<u64> =
            (0..FILES).map(|number| u64::from_be_bytes(read(number).try_into().unwrap())).collect();
        assert!(all.is_sorted_by(|a, b| a >= b) && all[0] - all[FILES - 1] <= 1, "{all:?}");
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        let (stop, thread) = self.0.take().unwrap();
        drop(stop);
        thread.join().unwrap();
    }
}
