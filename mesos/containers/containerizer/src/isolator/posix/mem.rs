//! `posix/mem`: measures the memory of processes. Nothing is bounded.

use super::Measuring;
use crate::isolation::IsolationOptions;
use crate::isolator::{Isolator, Problem};
use crate::usage::Measured;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    Ok(Box::new(Measuring(Measured::add_memory)))
}
