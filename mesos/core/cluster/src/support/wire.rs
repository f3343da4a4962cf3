//! Conventions of the v0 wire protocol.

/// The libprocess representation of an empty PID.
pub(crate) const NO_PID: &str = "@0.0.0.0:0";

/// Returns the value for a PID field. Agents expect it to be set even for a scheduler without a PID.
pub(crate) fn pid_or_none(pid: Option<&str>) -> String {
    pid.unwrap_or(NO_PID).to_owned()
}

/// Returns whether the bytes have the length of a UUID.
pub(crate) fn is_uuid(bytes: &[u8]) -> bool {
    bytes.len() == 16
}
