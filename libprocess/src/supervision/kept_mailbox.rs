//! A queue of messages that outlives the instances of a child.
//!
//! The jobs stay here, and the mailbox of the current instance holds a token for each. When an instance exits,
//! only its tokens are lost, and the next instance receives new ones.

use std::sync::Arc;

use parking_lot::Mutex;

use crate::bounded::{Backlog, Bound, Entry, Permit, Permits};
use crate::pid::push_token;
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{DeadLetterReason, Node, Pid, Process, trace};

pub(super) struct KeptMailbox<P> {
    pub(super) permits: Option<Permits>,
    state: Mutex<State<P>>,
}

struct State<P> {
    backlog: Backlog<P>,
    /// The node of the supervisor, while there is one.
    node: Option<Node>,
    /// The latest instance, which may have terminated.
    instance: Option<Pid<P>>,
    closed: bool,
}

impl<P> State<P> {
    fn hold_shutdown(&mut self) {
        if let Some(node) = &self.node {
            self.backlog.hold_shutdown(node);
        }
    }
}

impl<P: Process> KeptMailbox<P> {
    pub(super) fn new(bound: Option<Bound>) -> Arc<Self> {
        let state = State { backlog: Backlog::new(bound), node: None, instance: None, closed: false };
        Arc::new(Self { permits: bound.and_then(Permits::new), state: Mutex::new(state) })
    }

    /// Records that a supervisor on `node` is going to start the child.
    pub(super) fn adopt(&self, node: &Node) {
        let mut state = self.state.lock();
        state.node = Some(node.clone());
        state.hold_shutdown();
    }

    /// Queues a job. Returns `false` if there will be no further instance.
    pub(super) fn push(self: &Arc<Self>, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        let job = trace::job(job);
        let mut state = self.state.lock();
        if state.closed {
            return false;
        }
        let evicted = state.backlog.push(Entry { job, permit, ticket: None });
        state.hold_shutdown();
        let instance = state.instance.clone();
        drop(state);
        match (instance, evicted) {
            (Some(instance), None) => self.send_token(&instance, wakeup),
            (Some(instance), Some(_)) => instance.shared.dead_letter(DeadLetterReason::MailboxFull),
            (None, _) => {}
        }
        true
    }

    /// Hands the queued jobs to a new instance.
    pub(super) fn attach(self: &Arc<Self>, instance: &Pid<P>) {
        let mut state = self.state.lock();
        state.closed = false;
        let _previous = state.instance.replace(instance.clone());
        let queued = state.backlog.len();
        drop(state);
        (0..queued).for_each(|_| self.send_token(instance, Wakeup::Pool));
    }

    fn send_token(self: &Arc<Self>, instance: &Pid<P>, wakeup: Wakeup) {
        let this = Arc::clone(self);
        push_token::<false, P>(&instance.shared, wakeup, move || {
            let next = this.state.lock().backlog.pop();
            next.map(Entry::start)
        });
    }

    /// Drops the queued jobs and rejects further ones. Returns whether there were any.
    pub(super) fn close(&self) -> bool {
        let mut state = self.state.lock();
        state.closed = true;
        let node = state.node.take();
        let instance = state.instance.take();
        let lost = state.backlog.take();
        drop(state);
        if let Some(node) = node.filter(|_| !lost.entries.is_empty()) {
            node.note_abandoned_work(&"the kept mailbox of a supervised actor");
        }
        if let Some(instance) = instance {
            lost.entries.iter().for_each(|_| instance.shared.dead_letter(DeadLetterReason::Terminated));
        }
        !lost.entries.is_empty()
    }
}
