//! Builds the responses of the HTTP API from the scheduler's state.

mod drain;
mod explanation;
mod history;
mod instances;
mod render;
