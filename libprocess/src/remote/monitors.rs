//! Monitors on processes of other nodes.
//!
//! A connection does not reveal that a process has exited on a node that is still running. Each node
//! therefore spawns, on demand, a process that monitors local processes for other nodes and reports how they
//! exit. It communicates through ordinary messages; a C++ libprocess node has no such process and drops them.
//!
//! The sender of a message is not authenticated. To keep third parties from forging an exit or canceling a
//! monitor, each monitor is identified by a [`Token`] that only the two nodes know.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use bytes::Bytes;
use tracing::debug;

use super::Owner;
use super::token::Token;
use crate::pid::Hook;
use crate::{Context, Exit, Monitor, Node, Process, Upid};

const ID: &str = "__monitors__";

/// `<token> <id>`: requests a notification, under this token, when the process exits.
const SET: &str = "libprocess.Monitor";
/// `<token>`: cancels that request.
const CANCEL: &str = "libprocess.Demonitor";
/// `<token> <how> <text>`: reports the exit.
const EXITED: &str = "libprocess.Exited";

/// The maximum number of monitors held for other nodes. Further requests are immediately reported as lost.
const MONITORS_MAX: usize = 1 << 18;

/// The maximum length of a reported failure message.
const TEXT_CHARS_MAX: usize = 16 << 10;

/// The process that monitors local processes for other nodes.
#[derive(Default)]
struct Monitors {
    /// Ordered, like each watcher's monitors, so that events are deterministic.
    watchers: BTreeMap<SocketAddr, Watcher>,
    count: usize,
}

/// A node that has set monitors here.
struct Watcher {
    /// The number of the hook that watches the connection to that node.
    connection: u64,
    monitors: BTreeMap<Token, Monitor>,
}

impl Process for Monitors {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        // It reports exits until the end of a graceful shutdown.
        cx.shared().set_managed();
        cx.install_raw(SET, |monitors, cx, from, body| {
            if let Some((token, id)) = read(body) {
                monitors.set(cx, from.address(), token, id);
            }
        });
        cx.install_raw(CANCEL, |monitors, cx, from, body| {
            if let Some((token, _)) = read(body) {
                monitors.cancel(cx, from.address(), token);
            }
        });
        cx.install_raw(EXITED, |_monitors, cx, from, body| {
            if let Some((token, exit)) = read(body)
                && let Some(exit) = decode_exit(exit)
                && let Some(number) = cx.node().remote().tokens.number_of(token)
                && let Some(hook) = cx.node().remote().unwatch(from.address(), number)
            {
                hook(exit);
            }
        });
    }
}

impl Monitors {
    fn set(&mut self, cx: &mut Context<Self>, by: SocketAddr, token: Token, id: &str) {
        self.cancel(cx, by, token); // The message may be a duplicate.
        if self.count >= MONITORS_MAX {
            debug!(%by, id, "rejecting remote monitor: monitor limit reached");
            return cx.node().send_to_monitors(by, EXITED, lost(token));
        }
        let target = Upid::new(id, cx.node().address());
        let monitor = cx.monitor(&target, move |monitors, cx, exit| {
            // A node shutdown is reported by the connection closing instead, because the process might be
            // restarted at the same address.
            if !cx.node().is_closing() {
                cx.node().send_to_monitors(by, EXITED, format!("{token} {}", encode_exit(&exit)));
            }
            monitors.cancel(cx, by, token);
        });
        let watcher = self.watchers.entry(by).or_insert_with(|| {
            let connection = cx.node().next_number();
            let gone = cx.hook(move |monitors: &mut Self, cx, _exit| monitors.gone(cx, by, connection));
            cx.node().remote().watch(by, connection, Owner::Remote, gone);
            Watcher { connection, monitors: BTreeMap::new() }
        });
        watcher.monitors.insert(token, monitor);
        self.count += 1;
    }

    fn cancel(&mut self, cx: &mut Context<Self>, by: SocketAddr, token: Token) {
        let Some(watcher) = self.watchers.get_mut(&by) else { return };
        let Some(monitor) = watcher.monitors.remove(&token) else { return };
        self.count -= 1;
        cx.demonitor(&monitor);
        if watcher.monitors.is_empty() {
            drop(cx.node().remote().unwatch(by, watcher.connection));
            self.watchers.remove(&by);
        }
    }

    /// Handles the loss of the connection to a node that has set monitors. In case only this connection was
    /// lost, notifies the node that its monitors are gone.
    fn gone(&mut self, cx: &mut Context<Self>, by: SocketAddr, connection: u64) {
        if self.watchers.get(&by).is_none_or(|watcher| watcher.connection != connection) {
            return;
        }
        for (token, monitor) in self.watchers.remove(&by).into_iter().flat_map(|watcher| watcher.monitors) {
            self.count -= 1;
            cx.demonitor(&monitor);
            cx.node().send_to_monitors(by, EXITED, lost(token));
        }
    }
}

/// Splits a message into its leading token and the rest.
fn read(body: &Bytes) -> Option<(Token, &str)> {
    let text = std::str::from_utf8(body).ok()?;
    let (token, rest) = text.split_once(' ').unwrap_or((text, ""));
    Some((token.parse().ok()?, rest))
}

fn encode_exit(exit: &Exit) -> String {
    let (how, text) = match exit {
        Exit::Normal => ("terminated", String::new()),
        Exit::Failed(failure) => ("failed", failure.to_string()),
        Exit::Panicked(text) => ("panicked", text.to_string()),
        Exit::NoSuchProcess => ("absent", String::new()),
        Exit::ConnectionLost => ("lost", String::new()),
    };
    let text: String = text.chars().take(TEXT_CHARS_MAX).collect();
    format!("{how} {text}")
}

fn lost(token: Token) -> String {
    format!("{token} {}", encode_exit(&Exit::ConnectionLost))
}

fn decode_exit(exit: &str) -> Option<Exit> {
    let (how, text) = exit.split_once(' ')?;
    Some(match how {
        "terminated" => Exit::Normal,
        "failed" => Exit::Failed(text.into()),
        "panicked" => Exit::Panicked(text.into()),
        "absent" => Exit::NoSuchProcess,
        "lost" => Exit::ConnectionLost,
        _ => {
            debug!(how, "ignoring unknown exit reason from remote node");
            return None;
        }
    })
}

impl Node {
    /// Registers a hook to be called when a remote process exits or the connection to its node closes, or
    /// calls it immediately if no connection is possible. Returns whether it was registered.
    pub(super) fn watch_remote(&self, pid: &Upid, number: u64, hook: Hook) -> bool {
        let waits = self.remote().watch(pid.address(), number, Owner::Local, hook);
        if waits {
            self.send_to_monitors(
                pid.address(),
                SET,
                format!("{} {}", self.remote().tokens.token(number), pid.id()),
            );
        }
        waits
    }

    pub(super) fn unwatch_remote(&self, address: SocketAddr, number: u64) {
        let hook = self.remote().unwatch(address, number);
        if hook.is_some() {
            self.send_to_monitors(address, CANCEL, self.remote().tokens.token(number).to_string());
        }
    }

    fn send_to_monitors(&self, address: SocketAddr, name: &str, body: String) {
        let (from, to) = (Upid::new(ID, self.address()), Upid::new(ID, address));
        self.send_raw(&from, &to, name, body.into_bytes());
    }

    /// Spawns the monitor process when the first message for it arrives.
    #[inline]
    pub(super) fn prepare_monitors(&self, id: &str) {
        if id == ID && self.process(ID).is_none() {
            // This fails only if another thread won the race or the node is shutting down.
            let _ = self.spawn_as(ID, Monitors::default());
        }
    }
}
