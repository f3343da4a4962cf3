//! Handling of Ctrl-C and equivalent signals.

use anyhow::Context as _;
use procfs_core::FromRead;
use procfs_core::process::Stat;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// A listener for SIGINT, SIGTERM and SIGHUP. Once it is created, these signals no longer terminate the
/// process.
pub(crate) struct Interrupts {
    interrupt: Signal,
    terminate: Signal,
    /// SIGHUP, sent when the terminal closes. `None` if the signal is ignored, as under `nohup`.
    hangup: Option<Signal>,
}

impl Interrupts {
    pub(crate) fn listen() -> anyhow::Result<Self> {
        let listen = |kind| signal(kind).context("cannot listen for signals");
        let hangup = (!hangup_is_ignored()).then(|| listen(SignalKind::hangup())).transpose()?;
        let (interrupt, terminate) = (listen(SignalKind::interrupt())?, listen(SignalKind::terminate())?);
        Ok(Self { interrupt, terminate, hangup })
    }

    /// Waits for the next signal.
    pub(crate) async fn next(&mut self) {
        let hangup = async {
            match &mut self.hangup {
                Some(hangup) => hangup.recv().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
            _ = hangup => {}
        }
    }
}

/// Returns whether the process was started with SIGHUP ignored.
fn hangup_is_ignored() -> bool {
    let ignored = Stat::from_file("/proc/self/stat").map_or(0, |stat| stat.sigignore);
    ignored & (1 << (nix::sys::signal::Signal::SIGHUP as u32 - 1)) != 0
}
