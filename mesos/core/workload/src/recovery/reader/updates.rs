//! Reads a task's status updates. This is the only append-only checkpoint, so a crash may leave a partial
//! record at its end.

use std::path::PathBuf;

use mesos_api::internal::StatusUpdateRecord;
use mesos_api::internal::status_update_record::Type;
use mesos_api::protobuf;

use super::{Reader, RecoveryError, corrupt, decode_error_message, invalid_data, readable};

const WHAT: &str = "status updates";

impl Reader<'_> {
    pub(super) fn updates(&mut self, path: PathBuf) -> Result<Vec<StatusUpdateRecord>, RecoveryError> {
        let Some(bytes) = self.bytes(WHAT, &path)? else { return Ok(Vec::new()) };
        let (records, complete, error) = readable(&bytes);
        let Some(rest) = bytes.get(complete..).filter(|rest| !rest.is_empty()) else { return Ok(records) };
        let corruption = match error {
            // After a power failure, a file's new length may be on disk without its new content.
            _ if self.found.rebooted && rest.iter().all(|byte| *byte == 0) => None,
            Some(error) => Some(invalid_data(decode_error_message(&error))),
            None if rest.get(4..).and_then(leading_record).is_some() => Some(corrupt(&format!(
                "the record at byte {complete} is complete, but its length prefix is wrong"
            ))),
            None if complete == 0 && self.found.written_atomically => {
                Some(corrupt("the file is truncated in its first record"))
            }
            None => None,
        };
        if let Some(error) = corruption {
            self.tolerate::<()>(WHAT, &path, error)?;
        }
        self.found.warnings.push(format!("truncating the last {} bytes of '{}'", rest.len(), path.display()));
        // Records appended after the partial one could never be read.
        self.found.truncate.push((path, complete as u64));
        Ok(records)
    }
}

/// Returns the records of the latest task with an ID. A framework can reuse an ID on one executor once it has
/// acknowledged the terminal update, and an agent before release 0.1.3 kept the updates of both tasks in one file.
pub(super) fn of_latest_task(mut records: Vec<StatusUpdateRecord>) -> Vec<StatusUpdateRecord> {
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
