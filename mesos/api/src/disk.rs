//! The place of a disk in its task's sandbox.

use crate::v1::resource::disk_info::source::Type;
use crate::v1::volume::Mode;
use crate::v1::{Resource, Volume};

/// The number of characters of a volume ID that name its device.
const DEVICE_NAME_MAX: usize = 200;

impl Resource {
    /// Returns the path and mode with which this disk appears in a sandbox, if it does.
    ///
    /// That is `disk.volume` if it is set. Otherwise, a BLOCK disk is at `devices/ID`, where every character of
    /// the ID other than a letter, digit or hyphen is replaced by an underscore.
    #[must_use]
    pub fn sandbox_volume(&self) -> Option<Volume> {
        let disk = self.disk.as_ref()?;
        disk.volume.clone().or_else(|| {
            let id = disk.source.as_ref().filter(|source| source.r#type() == Type::Block)?.id.as_ref()?;
            let safe =
                |letter: char| if letter.is_ascii_alphanumeric() || letter == '-' { letter } else { '_' };
            // Long IDs are usually paths, which differ at the end.
            let name: String =
                id.chars().skip(id.chars().count().saturating_sub(DEVICE_NAME_MAX)).map(safe).collect();
            Some(Volume {
                mode: Mode::Rw.into(),
                container_path: format!("devices/{name}"),
                ..Volume::default()
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_block_disk_has_a_default_path() {
        let path = |disk: &str| {
            let resource = format!(r#"{{"name":"disk","type":"SCALAR","disk":{{{disk}}}}}"#);
            crate::json::from_str::<Resource>(&resource).unwrap().sandbox_volume().map(|it| it.container_path)
        };
        let block = r#""source":{"type":"BLOCK","id":"../vg-1/a"}"#;
        assert_eq!(path(block).unwrap(), "devices/___vg-1_a");
        assert_eq!(path(&format!(r#"{block},"volume":{{"mode":"RO","container_path":"d"}}"#)).unwrap(), "d");
        assert_eq!(path(&block.replace("BLOCK", "MOUNT")), None);
    }
}
