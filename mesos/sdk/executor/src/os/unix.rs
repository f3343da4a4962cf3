//! Linux.

mod child;

pub(crate) use child::Child;
pub use nix::sys::signal::Signal;

/// Keeps other processes of this user from reading this one's memory and environment.
pub(crate) fn hide_memory() -> std::io::Result<()> {
    Ok(nix::sys::prctl::set_dumpable(false)?)
}
