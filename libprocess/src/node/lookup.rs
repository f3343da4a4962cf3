//! Typed lookup of actors by id.

use std::any::Any;
use std::sync::Arc;

use super::Node;
use crate::bounded::{Bounded, BoundedPid};
use crate::pid::ProcessCell;
use crate::{Pid, Process};

impl Node {
    /// Looks up a local actor by id. Returns `None` unless the actor exists, has type `P`, and was spawned
    /// without a [bounded mailbox](crate::bounded).
    ///
    /// ```
    /// use libprocess::{Node, Process};
    ///
    /// struct Printer;
    /// impl Process for Printer {}
    /// struct Scanner;
    /// impl Process for Scanner {}
    ///
    /// # fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// # let node = Node::builder().start().await?;
    /// let printer = node.spawn_as("office", Printer)?;
    /// assert_eq!(node.find::<Printer>("office"), Some(printer));
    /// assert_eq!(node.find::<Scanner>("office"), None);
    /// assert_eq!(node.find::<Printer>("basement"), None);
    /// # Ok(()) })
    /// # }
    /// ```
    #[doc(alias("registry", "lookup"))]
    pub fn find<P: Process>(&self, id: &str) -> Option<Pid<P>> {
        let shared: ProcessCell<P> = self.found(id)?;
        Some(Pid { shared })
    }

    /// Looks up a local actor by id. Returns `None` unless the actor exists, has type `P`, and was spawned
    /// with a bounded mailbox.
    pub fn find_bounded<P: Process>(&self, id: &str) -> Option<BoundedPid<P>> {
        Some(BoundedPid { bounded: self.found::<Bounded<P>>(id)? })
    }

    fn found<E: Any + Send + Sync>(&self, id: &str) -> Option<Arc<E>> {
        let process: Arc<dyn Any + Send + Sync> = self.process(id)?;
        process.downcast().ok()
    }
}
