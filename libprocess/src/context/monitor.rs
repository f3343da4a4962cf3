//! Monitors, which report the exit reason of another process.

use std::any::Any;
use std::net::SocketAddr;
use std::sync::Weak;

use super::Context;
use crate::pid::{AnyProcess, Hook};
use crate::{Exit, Node, Process, Upid};

/// A handle to a monitor created by [`Context::monitor`].
///
/// Dropping the handle does not remove the monitor; use [`Context::demonitor`] for that.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Monitor {
    pid: Upid,
    number: u64,
}

impl Monitor {
    /// Returns the address of the monitored process.
    pub fn pid(&self) -> &Upid {
        &self.pid
    }
}

/// An active monitor, as stored by the monitoring actor.
pub(super) struct Monitored {
    watch: Option<Watch>,
    /// A [`Callback`]. Its type is erased so that all actor types share the code of one map.
    call: Box<dyn Any + Send>,
}

type Callback<P> = Box<dyn FnOnce(&mut P, &mut Context<P>, Exit) + Send>;

/// The registration of an exit hook, needed to remove it.
pub(crate) struct Watch {
    number: u64,
    target: Target,
}

enum Target {
    /// A specific local process, as opposed to a later one with the same id.
    Local(Weak<dyn AnyProcess>),
    Remote(SocketAddr),
}

impl<P: Process> Context<P> {
    /// Monitors `pid`: when it exits, calls `f` once on this actor with the exit reason.
    ///
    /// Like a [link](Context::link), a monitor is one-way: the exit does not terminate this actor, and the
    /// monitored process is unaware of the monitor. Unlike links, monitors are independent of each other: two
    /// monitors on one process both fire, and each is [removed](Context::demonitor) separately. An actor's
    /// monitors are removed when it terminates.
    ///
    /// The [`Exit`] reports normal termination, a failure, a panic message, or that no process has this id.
    /// For a remote process it can also be [`Exit::ConnectionLost`], if its node shuts down or the connection
    /// breaks or cannot be established. Like a link, a monitor keeps the connection open. A C++ libprocess
    /// node does not report the exit of an individual process while the node keeps running.
    ///
    /// ```
    /// use libprocess::{Context, Exit, Node, Process, Promise, Upid};
    ///
    /// struct Clumsy;
    /// impl Process for Clumsy {}
    ///
    /// struct Doctor;
    /// impl Process for Doctor {}
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// let clumsy = node.spawn(Clumsy);
    /// let doctor = node.spawn(Doctor);
    /// let (promise, diagnosis) = Promise::pair();
    /// let patient = clumsy.upid().clone();
    /// doctor.ask(move |_doctor, cx| {
    ///     cx.monitor(&patient, move |_doctor, _cx, exit| promise.set(exit));
    /// }).await?;
    ///
    /// clumsy.tell(|_clumsy, _cx| panic!("I fell"));
    /// assert_eq!(diagnosis.await?, Exit::Panicked("I fell".into()));
    /// # Ok::<(), libprocess::FutureError>(())
    /// # }).unwrap();
    /// ```
    pub fn monitor(
        &mut self,
        pid: &Upid,
        f: impl FnOnce(&mut P, &mut Context<P>, Exit) + Send + 'static,
    ) -> Monitor {
        let number = self.node().next_number();
        let hook = self.hook(move |process, cx, exit| cx.down(process, number, exit));
        let watch = self.node().watch(pid, number, hook);
        let call: Callback<P> = Box::new(f);
        self.extra().monitors.insert(number, Monitored { watch, call: Box::new(call) });
        Monitor { pid: pid.clone(), number }
    }

    /// Returns an exit hook that runs `f` on this actor, unless the actor has terminated.
    pub(crate) fn hook(&self, f: impl FnOnce(&mut P, &mut Context<P>, Exit) + Send + 'static) -> Hook {
        let own = self.weak_pid();
        Box::new(move |exit| {
            if let Some(own) = own.upgrade() {
                own.notify(move |process, cx| f(process, cx, exit));
            }
        })
    }

    /// Removes a monitor. Returns `false` if it has already fired or been removed. Its callback is never
    /// called afterward, even if the monitored process has already exited.
    pub fn demonitor(&mut self, monitor: &Monitor) -> bool {
        let monitored = self.extra.as_mut().and_then(|extra| extra.monitors.remove(&monitor.number));
        let Some(monitored) = monitored else { return false };
        self.node().unwatch(monitored.watch);
        true
    }

    fn down(&mut self, process: &mut P, number: u64, exit: Exit) {
        // The monitor may have been removed in the meantime.
        let monitored = self.extra.as_mut().and_then(|extra| extra.monitors.remove(&number));
        if let Some(monitored) = monitored {
            let call = monitored.call.downcast::<Callback<P>>().expect("this context stored the callback");
            call(process, self, exit);
        }
    }
}

impl Monitored {
    pub(super) fn cancel(self, node: &Node) {
        node.unwatch(self.watch);
    }
}

impl Node {
    /// Registers a hook to call when a process exits, or calls it immediately if there is no such process.
    /// `number` must come from [`Node::next_number`].
    fn watch(&self, pid: &Upid, number: u64, hook: Hook) -> Option<Watch> {
        let target = if pid.address() != self.address() {
            self.network().monitor(self, pid, number, hook).then(|| Target::Remote(pid.address()))
        } else if let Some(process) = self.process(pid.id()) {
            process.shared().watch(number, hook).then(|| Target::Local(std::sync::Arc::downgrade(&process)))
        } else {
            hook(Exit::NoSuchProcess);
            None
        };
        target.map(|target| Watch { number, target })
    }

    fn unwatch(&self, watch: Option<Watch>) {
        match watch {
            Some(Watch { number, target: Target::Local(process) }) => {
                if let Some(process) = process.upgrade() {
                    process.shared().unwatch(number);
                }
            }
            Some(Watch { number, target: Target::Remote(address) }) => {
                self.network().demonitor(self, address, number)
            }
            None => {}
        }
    }
}

#[cfg(test)]
mod tests;
