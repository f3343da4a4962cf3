//! Updates to the resource limits of a running container.

use std::sync::Arc;

use tokio::sync::{Mutex, watch};

use crate::engine::{Engine, EngineError, found};
use crate::translate::Limits;

/// The desired limits of a container. Updates are serialized, and each applies the most recently requested
/// limits.
pub(super) struct Resizer {
    wanted: watch::Sender<Limits>,
    turn: Arc<Mutex<watch::Receiver<Limits>>>,
}

impl Resizer {
    pub(super) fn new(limits: Limits) -> Self {
        let (wanted, latest) = watch::channel(limits);
        Self { wanted, turn: Arc::new(Mutex::new(latest)) }
    }

    /// Sets the desired limits. Returns `true` if they exceed the previous ones.
    pub(super) fn want(&self, limits: Limits) -> bool {
        limits.exceeds(self.wanted.send_replace(limits))
    }

    /// Applies the desired limits to the container if it is running.
    pub(super) fn apply(
        &self,
        engine: Engine,
        name: String,
    ) -> impl Future<Output = Result<(), EngineError>> + use<> {
        let turn = Arc::clone(&self.turn);
        async move {
            let latest = turn.lock().await;
            let Some(inspected) = found(engine.inspect(&name).await)? else { return Ok(()) };
            let runs = inspected["State"]["Running"] == true;
            let change = latest.borrow().change(&inspected["HostConfig"]);
            match change {
                Some(change) if runs => engine.update(&name, change).await,
                _ => Ok(()),
            }
        }
    }
}
