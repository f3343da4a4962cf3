//! The queue of inputs for the cluster model.

use std::collections::VecDeque;

use mesos_cluster::{Effect, Input};

/// The capacity of the effect buffer that is retained between steps.
const EFFECTS_KEPT: usize = 256;

/// Ensures that the model gets no input while the effects of an earlier one are being performed.
pub(crate) struct Steps {
    inputs: VecDeque<Input>,
    /// An empty buffer, which the running step borrows.
    effects: Option<Vec<Effect>>,
}

impl Default for Steps {
    fn default() -> Self {
        Self { inputs: VecDeque::new(), effects: Some(Vec::new()) }
    }
}

impl Steps {
    /// Queues an input. Unless a step is already running, starts one and returns its buffer for effects.
    pub(crate) fn begin(&mut self, input: Input) -> Option<Vec<Effect>> {
        self.inputs.push_back(input);
        self.effects.take()
    }

    pub(crate) fn next_input(&mut self) -> Option<Input> {
        self.inputs.pop_front()
    }

    pub(crate) fn end(&mut self, mut effects: Vec<Effect>) {
        effects.shrink_to(EFFECTS_KEPT);
        self.effects = Some(effects);
    }

    pub(crate) fn is_running(&self) -> bool {
        self.effects.is_none()
    }
}
