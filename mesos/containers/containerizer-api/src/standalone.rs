//! The retention of standalone container sandboxes.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use stout::path::Style;

use crate::Id;

/// The location and retention period of standalone container sandboxes.
#[derive(Clone)]
pub struct StandaloneSandboxes {
    /// Contains one sandbox per container ID and nothing else.
    pub directory: PathBuf,
    /// Returns the current delay between a container's termination and its removal. May block.
    pub age_max: Arc<dyn Fn() -> Duration + Send + Sync>,
}

impl fmt::Debug for StandaloneSandboxes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "StandaloneSandboxes({})", self.directory.display())
    }
}

impl StandaloneSandboxes {
    /// Returns the containers whose sandboxes have expired. Sandboxes of live containers are touched, so that
    /// they do not look old after a reboot, which terminates containers without a record.
    pub fn expired(&self, live: &[Id]) -> Vec<Id> {
        let Ok(entries) = std::fs::read_dir(&self.directory) else { return Vec::new() };
        let age_max = (self.age_max)();
        let expired = entries.flatten().filter_map(|entry| {
            let id = Id::from_names(vec![Style::NATIVE.unescape(entry.file_name().to_str()?).into_owned()])?;
            if live.contains(&id) {
                let _ = mesos_os::set_modified(&entry.path(), SystemTime::now());
                return None;
            }
            let used = entry.metadata().ok().filter(|found| found.is_dir())?.modified().ok()?;
            (used.elapsed().ok()? >= age_max).then_some(id)
        });
        expired.collect()
    }
}
