//! The trait that all messages of this crate implement.

use std::fmt::Debug;

use crate::json::{ReadJson, WriteJson};
use crate::protobuf::Table;

/// A message defined in one of this crate's `.proto` files.
///
/// [`json`](crate::json) and [`protobuf`](crate::protobuf) read and write any of them.
pub trait Message:
    prost::Message + ReadJson + WriteJson + Clone + Debug + Default + PartialEq + Send + Sync + 'static
{
    /// The full protobuf name, such as `mesos.v1.scheduler.Call`.
    const FULL_NAME: &'static str;

    #[doc(hidden)]
    fn table() -> &'static Table;

    /// Calls prost's `merge`. Generated for each message so that each decoder is compiled only once, in this
    /// crate.
    #[doc(hidden)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError>;

    /// Calls prost's `encode_raw`. Generated for the same reason as `merge_slice`.
    #[doc(hidden)]
    fn encode_into(&self, bytes: &mut Vec<u8>);
}
