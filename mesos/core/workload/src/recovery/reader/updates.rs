//! Reads a task and its status updates. These are the only append-only checkpoint, so a crash may leave a partial
//! record at their end.

use std::path::{Path, PathBuf};

use mesos_api::internal::StatusUpdateRecord;
use mesos_api::internal::status_update_record::Type;
use mesos_api::protobuf;
use mesos_api::v1::Task;
use mesos_updates::checkpoint::Change;
use mesos_updates::{Stream, record};

use super::{OnDamage, Reader, RecoveryError, corrupt, readable, undecodable};
use crate::paths::RunId;
use crate::recovery::CheckpointedTask;

const INFO: &str = "task info";
const WHAT: &str = "status updates";

impl Reader<'_> {
    pub(super) fn task(&mut self, run: RunId<'_>, id: String) -> Result<CheckpointedTask, RecoveryError> {
        let (info_path, updates_path) = (self.layout.task_info(run, &id), self.layout.task_updates(run, &id));
        let left_out = CheckpointedTask { id, ..CheckpointedTask::default() };
        let info = match self.upgraded::<Task>(INFO, &info_path) {
            Ok(Some(info)) => info,
            // The executor runs on, but this task has ended.
            Err(RecoveryError::Read { what, path, source })
                if self.on_damage == OnDamage::SetAside
                    && self.peek(&updates_path).is_some_and(|stream| stream.has_ended()) =>
            {
                self.set_aside(what, path, &source);
                return Ok(left_out);
            }
            Err(error) => return Err(error),
            Ok(None) => {
                if self.peek(&updates_path).is_some_and(|stream| !stream.has_ended()) {
                    self.require_if_running(INFO, &info_path)?;
                }
                return Ok(left_out);
            }
        };
        let set_aside = self.found.set_aside.len();
        let (records, is_whole) = self.updates(&updates_path)?;
        // With only a part of its updates, a task that has finished would be reported as failed.
        if self.found.set_aside.len() > set_aside {
            return Ok(left_out);
        }
        let records = self.tidy(updates_path, of_latest_task(records), is_whole);
        Ok(CheckpointedTask { info: Some(info), records, ..left_out })
    }

    /// Returns the stream that the readable records of a file describe, if there are any.
    fn peek(&self, path: &Path) -> Option<Stream> {
        let (records, ..) = readable(&self.disk.read(path).ok()??);
        (!records.is_empty()).then(|| Stream::replay(&of_latest_task(records)))
    }

    /// Returns the records of a file, and whether they are all of its content.
    fn updates(&mut self, path: &Path) -> Result<(Vec<StatusUpdateRecord>, bool), RecoveryError> {
        let Some(bytes) = self.bytes(WHAT, path)? else { return Ok((Vec::new(), true)) };
        let (records, complete, error) = readable(&bytes);
        let Some(rest) = bytes.get(complete..).filter(|rest| !rest.is_empty()) else {
            return Ok((records, true));
        };
        let corruption = match error {
            // After a power failure, a file's new length may be on disk without its new content.
            _ if self.found.rebooted && rest.iter().all(|byte| *byte == 0) => None,
            Some(error) => Some(undecodable(&error)),
            None if rest.get(4..).and_then(leading_record).is_some() => Some(corrupt(&format!(
                "the record at byte {complete} is complete, but its length prefix is wrong"
            ))),
            None if complete == 0 && self.found.written_atomically => {
                Some(corrupt("the file is truncated in its first record"))
            }
            None => None,
        };
        if let Some(error) = corruption {
            self.tolerate::<()>(WHAT, path, error)?;
        }
        self.found.warnings.push(format!("ignoring the last {} bytes of '{}'", rest.len(), path.display()));
        Ok((records, false))
    }

    /// Has a file rewritten if it is too long, or if records appended to it could never be read. Returns its records.
    fn tidy(
        &mut self,
        path: PathBuf,
        records: Vec<StatusUpdateRecord>,
        is_whole: bool,
    ) -> Vec<StatusUpdateRecord> {
        let records = match Stream::replay(&records).compact() {
            Some(compacted) => compacted,
            None if is_whole => return records,
            None => records,
        };
        let content = record::encode_updates(&records);
        self.found
            .repairs
            .push((path, if content.is_empty() { Change::Remove } else { Change::Replace(content) }));
        records
    }
}

/// Returns the records of the latest task with an ID. A framework can reuse an ID on one executor once it has
/// acknowledged the terminal update, and an agent before release 0.1.3 kept the updates of both tasks in one file.
fn of_latest_task(mut records: Vec<StatusUpdateRecord>) -> Vec<StatusUpdateRecord> {
    let mut start = 0;
    let mut terminal_uuid = None;
    let mut has_completed = false;
    for (position, record) in records.iter().enumerate() {
        match (record.r#type(), &record.update) {
            (Type::Update, Some(update)) => {
                if std::mem::take(&mut has_completed) {
                    start = position;
                    terminal_uuid = None;
                }
                if update.status.state().is_terminal() {
                    terminal_uuid = terminal_uuid.or(update.uuid.as_ref());
                }
            }
            (Type::Ack, _) => {
                has_completed |= terminal_uuid.is_some() && terminal_uuid == record.uuid.as_ref()
            }
            _ => {}
        }
    }
    records.split_off(start)
}

/// Returns the record at the start of `bytes`, if it is complete.
///
/// The format has no checksum, but each length is stored twice: a record consists of its type and one field,
/// which has its own length prefix.
fn leading_record(bytes: &[u8]) -> Option<StatusUpdateRecord> {
    let [_tag_of_type, _type, _tag_of_field, field @ ..] = bytes else { return None };
    let digits = 1 + field.iter().take(4).position(|byte| byte & 0x80 == 0)?;
    let length = field.iter().take(digits).rfold(0, |sum, byte| (sum << 7) | usize::from(byte & 0x7f));
    protobuf::decode(bytes.get(..3 + digits + length)?).ok()
}
