//! Children that are started on demand, one for each key.

use std::any::Any;

use super::Supervisor;
use crate::supervision::plan::State;
use crate::supervision::spec::AnyChild;
use crate::supervision::{Child, ChildSpec, Handle, Strategy};
use crate::{Context, Future, FutureError, Pid, Process, Promise};

pub(super) type Lookup = Box<dyn FnOnce(&mut Supervisor, &mut Context<Supervisor>) + Send>;

impl Supervisor {
    /// Creates a one-for-one supervisor for many unrelated children, which are
    /// [added at run time](Supervisor::start_child). To start actors on demand, see [`keyed`](crate::keyed).
    ///
    /// The [restart intensity](Supervisor::intensity) applies to each child separately. A child that exceeds it
    /// is removed, without affecting the others. The children [stop concurrently](Supervisor::parallel_shutdown).
    #[must_use]
    #[doc(alias("DynamicSupervisor", "simple_one_for_one"))]
    pub fn keyed() -> Self {
        let mut supervisor = Self::new(Strategy::OneForOne).parallel_shutdown();
        supervisor.plan.intensity_per_child = true;
        supervisor
    }

    /// Like [`Pid::get_or_start`], from within the supervisor.
    #[deprecated(note = "use `libprocess::keyed::Keyed`, which loses no message that races with an exit")]
    pub fn get_or_start<P: Process, H: Handle<P>>(
        &mut self,
        cx: &mut Context<Self>,
        spec: ChildSpec<P, H>,
    ) -> Future<Child<P, H>> {
        self.find_or_start(cx, spec)
    }

    fn find_or_start<P: Process, H: Handle<P>>(
        &mut self,
        cx: &mut Context<Self>,
        spec: ChildSpec<P, H>,
    ) -> Future<Child<P, H>> {
        let name = spec.name();
        if !self.plan.is_running() {
            return Future::failed(format!("cannot start child '{name}': its supervisor is stopping"));
        }
        let key = self.keys_of(name).next_back();
        let Some((key, entry)) = key.and_then(|key| Some((key, self.children.get_mut(&key)?))) else {
            // Wait before starting, or an instance that fails at once would be missed.
            spec.handle().slot.reopen();
            let child = once_up(spec.handle());
            self.start_child(cx, spec);
            return child;
        };
        let is_stopping =
            matches!(self.plan.state(key), Some(State::StopQueued { .. } | State::Ending { .. }));
        if is_stopping
            || entry.instance.as_ref().is_some_and(|instance| instance.shared().lifecycle.is_ending())
        {
            let (promise, child) = Promise::pair();
            entry
                .lookups
                .push(Box::new(|supervisor, cx| promise.associate(supervisor.find_or_start(cx, spec))));
            return child;
        }
        match (&*entry.child as &dyn Any).downcast_ref::<ChildSpec<P, H>>() {
            Some(existing) => once_up(existing.handle()),
            None => {
                Future::failed(format!("cannot start child '{name}': a child of another type has this name"))
            }
        }
    }
}

fn once_up<P: Process, H: Handle<P>>(child: Child<P, H>) -> Future<Child<P, H>> {
    let name = child.name().to_owned();
    child.up().and_then(|instance| instance.pid().started()).then(|_| child).recover(move |error| match error
    {
        FutureError::Abandoned => Future::failed(format!(
            "cannot start child '{name}': its id is in use, or its supervisor has removed it; see the log"
        )),
        other => Future::from(Err(other)),
    })
}

impl Pid<Supervisor> {
    /// Returns the child with the name of `spec`, starting it from `spec` if there is none. Concurrent callers
    /// get the same child.
    ///
    /// The future completes when an instance has [started](Pid::started). It waits out a restart backoff, and if the child is
    /// stopping, it waits for the exit and starts a new one. It fails if the supervisor is stopping, the name
    /// belongs to another actor or type, or the child cannot be created or fails to start.
    #[deprecated(note = "use `libprocess::keyed::Keyed`, which loses no message that races with an exit")]
    pub fn get_or_start<P: Process, H: Handle<P>>(&self, spec: ChildSpec<P, H>) -> Future<Child<P, H>> {
        self.ask_future(|supervisor, cx| supervisor.find_or_start(cx, spec))
    }
}
