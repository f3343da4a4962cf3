//! The parties that a future notifies when it completes. Nothing here is generic over the future's value.

use std::mem;
use std::task::Waker;

use super::discard::Discard;
use super::nesting;

/// The number that distinguishes the futures of one promise.
pub(super) type Handle = u32;

/// Reports to a callback that another one has received the outcome.
type Abandon = Box<dyn FnOnce() + Send>;

/// The tasks that await a future, and all of its callbacks but the first.
pub(super) enum Waiters {
    None,
    Task(Handle, Waker),
    Several(Box<Several>),
}

/// The waiters of a promise that has several futures.
#[derive(Default)]
pub(super) struct Several {
    callbacks: Vec<Abandon>,
    tasks: Vec<(Handle, Waker)>,
}

impl Waiters {
    /// Registers the waker of a handle. Returns the one that it replaces, for the caller to drop outside the lock.
    #[inline]
    pub(super) fn set_waker(&mut self, handle: Handle, waker: &Waker) -> Option<Waker> {
        match self {
            Self::None => *self = Self::Task(handle, waker.clone()),
            Self::Task(known, earlier) if *known == handle => return replace_waker(earlier, waker),
            _ => {
                let tasks = &mut self.several().tasks;
                if let Some((_, earlier)) = tasks.iter_mut().find(|(known, _)| *known == handle) {
                    return replace_waker(earlier, waker);
                }
                tasks.push((handle, waker.clone()));
            }
        }
        None
    }

    /// Removes the task of a handle if it is the only waiter. The caller drops the result outside the lock.
    pub(super) fn remove_only_task(&mut self, handle: Handle) -> Self {
        match self {
            Self::Task(known, _) if *known == handle => mem::replace(self, Self::None),
            _ => Self::None,
        }
    }

    pub(super) fn tasks(&self) -> Vec<Waker> {
        match self {
            Self::None => Vec::new(),
            Self::Task(_, waker) => vec![waker.clone()],
            Self::Several(several) => several.tasks.iter().map(|(_, waker)| waker.clone()).collect(),
        }
    }

    pub(super) fn add_callback(&mut self, abandon: Abandon) {
        self.several().callbacks.push(abandon);
    }

    /// Converts the waiters to a list so that another one can be added.
    #[cold]
    fn several(&mut self) -> &mut Several {
        *self = Self::Several(match mem::replace(self, Self::None) {
            Self::None => Box::default(),
            Self::Task(handle, waker) => {
                Box::new(Several { callbacks: Vec::new(), tasks: vec![(handle, waker)] })
            }
            Self::Several(several) => several,
        });
        let Self::Several(several) = self else { unreachable!("set above") };
        several
    }
}

#[inline]
fn replace_waker(earlier: &mut Waker, waker: &Waker) -> Option<Waker> {
    (!earlier.will_wake(waker)).then(|| mem::replace(earlier, waker.clone()))
}

impl Several {
    #[cold]
    fn notify(self) {
        for abandon in self.callbacks {
            nesting::run(abandon);
        }
        for (_, waker) in self.tasks {
            waker.wake();
        }
    }
}

/// The work that remains outside the lock once a future has completed.
pub(super) struct Completion {
    waiters: Waiters,
    hooks: Option<Discard>,
}

impl Completion {
    #[inline]
    pub(super) fn take(waiters: &mut Waiters, discard: &mut Discard) -> Self {
        Self { waiters: mem::replace(waiters, Waiters::None), hooks: discard.take_hooks() }
    }

    /// Notifies the waiters, and drops the discard hooks.
    #[inline]
    pub(super) fn finish(self) {
        match self.waiters {
            Waiters::None => {}
            Waiters::Task(_, waker) => crate::runtime::wake_consumer(waker),
            Waiters::Several(several) => several.notify(),
        }
        if let Some(hooks) = self.hooks {
            hooks.dispose();
        }
    }
}
