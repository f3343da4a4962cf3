//! A queue of messages that outlives the instances of a child.
//!
//! The jobs stay here, and the mailbox of the current instance holds a token for each. When an instance exits,
//! only its tokens are lost, and the next instance receives new ones.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::bounded::{Bound, Permit, Permits};
use crate::pid::push_token;
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{DeadLetterReason, Pid, Process, trace};

pub(super) struct KeptMailbox<P> {
    pub(super) permits: Option<Permits>,
    /// The length at which a new job evicts the oldest, if that is the policy.
    evicts_at: Option<usize>,
    state: Mutex<State<P>>,
}

struct State<P> {
    jobs: VecDeque<(Job<P>, Option<Permit>)>,
    /// The latest instance, which may have terminated.
    instance: Option<Pid<P>>,
    closed: bool,
}

impl<P: Process> KeptMailbox<P> {
    pub(super) fn new(bound: Option<Bound>) -> Arc<Self> {
        let permits = bound.and_then(Permits::new);
        let evicts_at = bound.filter(|_| permits.is_none()).map(|bound| bound.waiting_max());
        let state = Mutex::new(State { jobs: VecDeque::new(), instance: None, closed: false });
        Arc::new(Self { permits, evicts_at, state })
    }

    /// Queues a job. Returns `false` if there will be no further instance.
    pub(super) fn push(self: &Arc<Self>, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        let job = trace::job(job);
        let mut state = self.state.lock();
        if state.closed {
            return false;
        }
        let evicted = if self.evicts_at == Some(state.jobs.len()) { state.jobs.pop_front() } else { None };
        state.jobs.push_back((job, permit));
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
        let (_previous, queued) = (state.instance.replace(instance.clone()), state.jobs.len());
        drop(state);
        (0..queued).for_each(|_| self.send_token(instance, Wakeup::Pool));
    }

    fn send_token(self: &Arc<Self>, instance: &Pid<P>, wakeup: Wakeup) {
        let this = Arc::clone(self);
        push_token::<false, P>(&instance.shared, wakeup, move || {
            let next = this.state.lock().jobs.pop_front();
            next.map(|(job, _permit)| job)
        });
    }

    /// Drops the queued jobs and rejects further ones.
    pub(super) fn close(&self) {
        let mut state = self.state.lock();
        state.closed = true;
        let (instance, lost) = (state.instance.take(), std::mem::take(&mut state.jobs));
        drop(state);
        if let Some(instance) = instance {
            lost.iter().for_each(|_| instance.shared.dead_letter(DeadLetterReason::Terminated));
        }
    }
}
