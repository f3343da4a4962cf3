//! The first failure of an actor that nothing restarts.

use std::error::Error;
use std::fmt;

use super::Node;
use crate::{Exit, Upid};

/// The end of an [essential](crate::Process::IS_ESSENTIAL) actor by a failure or a panic.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct ActorFailure {
    /// The actor.
    pub pid: Upid,
    /// Its exit reason.
    pub exit: Exit,
}

impl fmt::Display for ActorFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the essential actor '{}' has ended", self.pid.id())
    }
}

impl Error for ActorFailure {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        Some(&self.exit)
    }
}

impl Node {
    /// Waits until an [essential](crate::Process::IS_ESSENTIAL) actor without a supervisor has failed or
    /// panicked, and returns the first one. A server exits then, instead of running on without that actor.
    ///
    /// ```
    /// use libprocess::{Node, Process};
    ///
    /// struct Store;
    /// impl Process for Store {}
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// node.spawn_as("store", Store).unwrap().tell(|_store, cx| cx.fail("the disk is gone"));
    /// assert_eq!(node.essential_failure().await.pid.id(), "store");
    /// # }).unwrap();
    /// ```
    pub async fn essential_failure(&self) -> ActorFailure {
        self.inner.essential_failure.wait().await.clone()
    }

    #[cold]
    pub(crate) fn note_essential_failure(&self, pid: &Upid, exit: &Exit) {
        // Later failures are often consequences of the first.
        let _ = self.inner.essential_failure.set(ActorFailure { pid: pid.clone(), exit: exit.clone() });
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;
    use crate::Process;

    struct Store;
    impl Process for Store {}

    struct Session;
    impl Process for Session {
        const IS_ESSENTIAL: bool = false;
    }

    #[tokio::test]
    async fn only_the_first_failure_of_an_essential_actor_is_reported() {
        let node = Node::builder().local_only().start().await.unwrap();
        let session = node.spawn(Session);
        session.tell(|_session, cx| cx.fail("the client is gone"));
        session.exit().await.unwrap();
        let finished = node.spawn(Store);
        finished.terminate();
        finished.exit().await.unwrap();
        assert_eq!(node.essential_failure().now_or_never(), None);

        for id in ["first", "second"] {
            let store = node.spawn_as(id, Store).unwrap();
            store.tell(|_store, _cx| panic!("on purpose"));
            store.exit().await.unwrap();
        }
        let failure = node.essential_failure().await;
        assert_eq!(failure.to_string(), "the essential actor 'first' has ended");
        assert_eq!(failure.exit, Exit::Panicked("on purpose".into()));
    }
}
