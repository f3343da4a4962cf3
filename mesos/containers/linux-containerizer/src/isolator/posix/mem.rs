//! `posix/mem`: measures the memory usage of a container's processes without limiting it.

use super::Measuring;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator};
use crate::usage::Measured;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Measuring(Measured::add_memory)))
}
