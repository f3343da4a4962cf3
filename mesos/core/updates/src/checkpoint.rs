//! A file whose content lives in memory, and which follows that content as well as the disk allows.
//!
//! While writes to the file fail or stall, the content goes to a *fallback* in another place, which a restart
//! reads instead of the file. When the disk works again, the file is rewritten whole and the fallback is removed.

/// One of the two places that store a checkpoint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Place {
    /// The file itself.
    File,
    /// The copy that takes precedence while it exists.
    Fallback,
}

/// A change of a checkpoint's content, or of the copy in one [`Place`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    /// Adds these bytes at the end.
    Append(Vec<u8>),
    /// Replaces the content atomically.
    Replace(Vec<u8>),
    /// Leaves no file.
    Remove,
}

/// A write for the caller to perform. Each place has at most one at a time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Write {
    /// Where to write.
    pub place: Place,
    /// What to write.
    pub change: Change,
}

/// How far the latest content has got.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// It is being written, which is worth waiting for.
    Writing,
    /// A restart would read it.
    Durable,
    /// Neither place takes it at present.
    InMemory,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum Writer {
    #[default]
    Idle,
    /// A write is in progress. If it succeeds, the place has this version.
    Busy { version: Option<u64>, is_overdue: bool },
    /// The last write failed, and the next waits for [`Checkpoint::retry`].
    Failed,
}

impl Writer {
    fn is_stuck(self) -> bool {
        matches!(self, Writer::Busy { is_overdue: true, .. } | Writer::Failed)
    }
}

#[derive(Debug, Default)]
struct Replica {
    /// The version that a restart would find there, or `None` if there is no copy.
    version: Option<u64>,
    writer: Writer,
}

/// The content of a checkpoint, and the state of its two copies.
///
/// After each call that changes it, perform every [`next_write`](Self::next_write).
#[derive(Debug, Default)]
pub struct Checkpoint {
    /// `None` if there should be no file.
    content: Option<Vec<u8>>,
    /// Counts the changes of the content.
    version: u64,
    /// The offset from which the file lacks the content, or `None` if appending would not bring it up to date.
    unwritten: Option<usize>,
    /// Whether a write to the file has failed or stalled since the file was last up to date.
    is_behind: bool,
    file: Replica,
    fallback: Replica,
}

impl Checkpoint {
    /// Continues a file that holds `content`, or something equivalent that can be appended to.
    pub fn stored(content: Vec<u8>) -> Self {
        Checkpoint {
            unwritten: Some(content.len()),
            content: Some(content),
            file: Replica { version: Some(0), writer: Writer::Idle },
            ..Checkpoint::default()
        }
    }

    /// Continues from a fallback that holds `content`.
    pub fn from_fallback(content: Vec<u8>) -> Self {
        Checkpoint {
            content: Some(content),
            is_behind: true,
            fallback: Replica { version: Some(0), writer: Writer::Idle },
            ..Checkpoint::default()
        }
    }

    /// Changes the content.
    pub fn change(&mut self, change: Change) {
        self.version += 1;
        self.content = match change {
            Change::Append(bytes) => return self.content.get_or_insert_default().extend(bytes),
            Change::Replace(bytes) => Some(bytes),
            Change::Remove => None,
        };
        self.unwritten = None;
    }

    /// Begins a write, if one is needed and its place is free.
    pub fn next_write(&mut self) -> Option<Write> {
        let latest = Some(self.version);
        if self.file.writer == Writer::Idle && self.file.version != latest {
            let tail = self.content.as_ref().zip(self.unwritten).and_then(|(all, start)| all.get(start..));
            let change = tail.map_or_else(|| self.whole(), |tail| Change::Append(tail.to_vec()));
            self.unwritten = self.content.as_ref().map(Vec::len);
            self.file.writer = Writer::Busy { version: latest, is_overdue: false };
            return Some(Write { place: Place::File, change });
        }
        let wanted = latest.filter(|_| self.is_behind);
        if self.fallback.writer != Writer::Idle || self.fallback.version == wanted {
            return None;
        }
        // Even a write that reports a failure can leave a fallback, which must then be removed.
        self.fallback.version = self.fallback.version.or(Some(self.file.version.unwrap_or(0)));
        self.fallback.writer = Writer::Busy { version: wanted, is_overdue: false };
        let change = if self.is_behind { self.whole() } else { Change::Remove };
        Some(Write { place: Place::Fallback, change })
    }

    /// Records that the write to `place` has succeeded.
    pub fn written(&mut self, place: Place) {
        let replica = self.replica(place);
        if let Writer::Busy { version, .. } = std::mem::take(&mut replica.writer) {
            replica.version = version;
        }
        self.is_behind &= self.file.version != Some(self.version);
    }

    /// Records that the write to `place` has failed. Call [`retry`](Self::retry) after a while.
    pub fn failed(&mut self, place: Place) {
        self.replica(place).writer = Writer::Failed;
        if place == Place::File {
            self.is_behind = true;
            self.unwritten = None;
        }
    }

    /// Stops waiting for the write to `place`. It can still succeed or fail.
    pub fn overdue(&mut self, place: Place) {
        if let Writer::Busy { is_overdue, .. } = &mut self.replica(place).writer {
            *is_overdue = true;
            self.is_behind |= place == Place::File;
        }
    }

    /// Allows another write to a place after a failure.
    pub fn retry(&mut self, place: Place) {
        let replica = self.replica(place);
        if replica.writer == Writer::Failed {
            replica.writer = Writer::Idle;
        }
    }

    /// Returns how far the latest content has got.
    pub fn progress(&self) -> Progress {
        if self.fallback.version.or(self.file.version) == Some(self.version) {
            Progress::Durable
        } else if self.fallback.writer.is_stuck() {
            Progress::InMemory
        } else {
            Progress::Writing
        }
    }

    /// Returns whether a write to the file has failed or stalled, and the file has not caught up.
    pub fn is_behind(&self) -> bool {
        self.is_behind
    }

    /// Returns whether the file is up to date, and nothing remains to be done.
    pub fn is_settled(&self) -> bool {
        self.file.version == Some(self.version) && self.fallback.version.is_none()
    }

    fn whole(&self) -> Change {
        self.content.clone().map_or(Change::Remove, Change::Replace)
    }

    fn replica(&mut self, place: Place) -> &mut Replica {
        match place {
            Place::File => &mut self.file,
            Place::Fallback => &mut self.fallback,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::Place::{Fallback, File};
    use super::*;

    fn append(text: &str) -> Change {
        Change::Append(text.into())
    }

    fn replace(text: &str) -> Change {
        Change::Replace(text.into())
    }

    fn writes(checkpoint: &mut Checkpoint) -> Vec<(Place, Change)> {
        std::iter::from_fn(|| checkpoint.next_write()).map(|write| (write.place, write.change)).collect()
    }

    #[test]
    fn file_is_created_whole_and_then_appended_to() {
        let mut checkpoint = Checkpoint::default();
        checkpoint.change(append("a"));
        assert_eq!(writes(&mut checkpoint), [(File, replace("a"))]);
        checkpoint.change(append("b"));
        checkpoint.written(File);
        assert_eq!(checkpoint.progress(), Progress::Writing);
        assert_eq!(writes(&mut checkpoint), [(File, append("b"))]);
        checkpoint.written(File);
        assert!(checkpoint.is_settled());
    }

    #[test]
    fn fallback_stands_in_until_the_file_is_rewritten() {
        let mut checkpoint = Checkpoint::stored("a".into());
        checkpoint.change(append("b"));
        assert_eq!(writes(&mut checkpoint), [(File, append("b"))]);
        checkpoint.failed(File);
        assert_eq!(writes(&mut checkpoint), [(Fallback, replace("ab"))]);
        checkpoint.written(Fallback);
        assert_eq!(checkpoint.progress(), Progress::Durable);

        checkpoint.retry(File);
        assert_eq!(writes(&mut checkpoint), [(File, replace("ab"))]);
        checkpoint.written(File);
        assert_eq!(writes(&mut checkpoint), [(Fallback, Change::Remove)]);
        checkpoint.written(Fallback);
        assert!(checkpoint.is_settled());
    }

    #[test]
    fn nobody_waits_once_both_places_have_stalled() {
        let mut checkpoint = Checkpoint::stored("a".into());
        checkpoint.change(append("b"));
        for place in [File, Fallback] {
            assert_eq!(checkpoint.progress(), Progress::Writing);
            assert_eq!(checkpoint.next_write().unwrap().place, place);
            checkpoint.overdue(place);
        }
        checkpoint.change(append("c"));
        assert_eq!(writes(&mut checkpoint), []);
        assert_eq!(checkpoint.progress(), Progress::InMemory);
    }

    /// A checkpoint with its two places.
    #[derive(Default)]
    struct World {
        checkpoint: Checkpoint,
        content: Vec<u8>,
        stored: [Option<Vec<u8>>; 2],
        in_flight: [Option<Change>; 2],
    }

    impl World {
        fn begin_writes(&mut self) {
            for (place, change) in writes(&mut self.checkpoint) {
                assert_eq!(self.in_flight[place as usize].replace(change), None);
            }
        }

        fn end_write(&mut self, place: Place, takes_effect: bool, succeeds: bool) {
            let Some(change) = self.in_flight[place as usize].take() else { return };
            let stored = &mut self.stored[place as usize];
            match change {
                _ if !takes_effect => {}
                Change::Append(bytes) => stored.get_or_insert_default().extend(bytes),
                Change::Replace(bytes) => *stored = Some(bytes),
                Change::Remove => *stored = None,
            }
            if succeeds { self.checkpoint.written(place) } else { self.checkpoint.failed(place) }
        }
    }

    proptest! {
        #[test]
        fn durable_content_survives_a_restart_and_the_file_catches_up(
            steps in prop::collection::vec((0u8..8, any::<bool>()), 0..60),
        ) {
            let mut world = World::default();
            for (step, is_file) in [(0, true)].into_iter().chain(steps) {
                let place = if is_file { File } else { Fallback };
                match step {
                    0 | 1 => {
                        let byte = world.content.len() as u8;
                        world.content.push(byte);
                        world.checkpoint.change(Change::Append(vec![byte]));
                    }
                    2 | 3 => world.end_write(place, true, true),
                    4 | 5 => world.end_write(place, step == 4, false),
                    6 => world.checkpoint.overdue(place),
                    _ => world.checkpoint.retry(place),
                }
                world.begin_writes();
                let [file, fallback] = &world.stored;
                match world.checkpoint.progress() {
                    Progress::Durable => prop_assert_eq!(fallback.as_ref().or(file.as_ref()), Some(&world.content)),
                    Progress::Writing => prop_assert!(world.in_flight != [None, None]),
                    Progress::InMemory => {}
                }
            }
            for place in [File, Fallback].repeat(4) {
                world.checkpoint.retry(place);
                world.begin_writes();
                world.end_write(place, true, true);
            }
            prop_assert!(world.checkpoint.is_settled());
            prop_assert_eq!(world.stored, [Some(world.content), None]);
        }
    }
}
