//! Reading a task's updates: the one file that grows, so that a crash may leave a part of a record at its end.

use std::path::PathBuf;

use mesos_api::internal::StatusUpdateRecord;
use mesos_api::protobuf;

use super::{Reader, RecoveryError, damaged, not_understood, readable};

const WHAT: &str = "status updates";

impl Reader<'_> {
    pub(super) fn updates(&mut self, path: PathBuf) -> Result<Vec<StatusUpdateRecord>, RecoveryError> {
        let Some(bytes) = self.bytes(WHAT, &path)? else { return Ok(Vec::new()) };
        let (records, complete, error) = readable(&bytes);
        let Some(rest) = bytes.get(complete..).filter(|rest| !rest.is_empty()) else { return Ok(records) };
        let damage = match error {
            // When the power fails, the new length of a file may be on disk without its new content.
            _ if self.found.rebooted && rest.iter().all(|byte| *byte == 0) => None,
            Some(error) => Some(not_understood(&error)),
            None if rest.get(4..).and_then(leading_record).is_some() => {
                Some(damaged(&format!("the record at byte {complete} is whole, but its length is wrong")))
            }
            None if complete == 0 && self.found.written_whole => {
                Some(damaged("it ends inside its first record"))
            }
            None => None,
        };
        if let Some(reason) = damage {
            self.tolerate::<()>(WHAT, &path, reason)?;
        }
        self.found.notes.push(format!("cutting the last {} bytes off '{}'", rest.len(), path.display()));
        // What is appended behind the rest could never be read.
        self.found.truncate.push((path, complete as u64));
        Ok(records)
    }
}

/// The record that `bytes` begin with, if it is all there.
///
/// The format has no checksum, but it says each length twice: a record is its type and one field, which has a length, too.
fn leading_record(bytes: &[u8]) -> Option<StatusUpdateRecord> {
    let [_tag_of_type, _type, _tag_of_field, field @ ..] = bytes else { return None };
    let digits = 1 + field.iter().take(4).position(|byte| byte & 0x80 == 0)?;
    let length = field.iter().take(digits).rfold(0, |sum, byte| (sum << 7) | usize::from(byte & 0x7f));
    protobuf::decode(bytes.get(..3 + digits + length)?).ok()
}
