//! Changing the limits of a container that runs.

use std::sync::Arc;

use tokio::sync::{Mutex, watch};

use crate::engine::{Engine, EngineError, found};
use crate::translate::Limits;

/// The limits that a container is to have. Changes take turns, and each makes what was asked for last.
pub(super) struct Resizer {
    wanted: watch::Sender<Limits>,
    turn: Arc<Mutex<watch::Receiver<Limits>>>,
}

impl Resizer {
    pub(super) fn new(limits: Limits) -> Self {
        let (wanted, latest) = watch::channel(limits);
        Self { wanted, turn: Arc::new(Mutex::new(latest)) }
    }

    /// Asks for other limits; true if they are higher than those of before.
    pub(super) fn want(&self, limits: Limits) -> bool {
        limits.exceeds(self.wanted.send_replace(limits))
    }

    /// Gives the container the limits that are wanted, if it runs.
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
