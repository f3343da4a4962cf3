//! Updates to the resource limits of a running container.

use std::sync::Arc;

use tokio::sync::{Mutex, watch};

use crate::engine::{Engine, EngineError, found};
use crate::translate::Limits;

/// The desired limits of a container. Updates are serialized, and each applies the most recently requested
/// limits.
pub(super) struct Resizer {
    desired: watch::Sender<Limits>,
    update_lock: Arc<Mutex<watch::Receiver<Limits>>>,
}

impl Resizer {
    pub(super) fn new(limits: Limits) -> Self {
        let (desired, latest) = watch::channel(limits);
        Self { desired, update_lock: Arc::new(Mutex::new(latest)) }
    }

    /// Sets the desired limits. Returns `true` if they exceed the previous ones.
    pub(super) fn set_desired(&self, limits: Limits) -> bool {
        limits.exceeds(self.desired.send_replace(limits))
    }

    /// Applies the desired limits to the container if it is running.
    pub(super) fn apply(
        &self,
        engine: Engine,
        name: String,
    ) -> impl Future<Output = Result<(), EngineError>> + use<> {
        let update_lock = Arc::clone(&self.update_lock);
        async move {
            let latest = update_lock.lock().await;
            let Some(inspected) = found(engine.inspect(&name).await)? else { return Ok(()) };
            let is_running = inspected["State"]["Running"] == true;
            let change = latest.borrow().change(&inspected);
            match change {
                Some(change) if is_running => engine.update(&name, change).await,
                _ => Ok(()),
            }
        }
    }
}
