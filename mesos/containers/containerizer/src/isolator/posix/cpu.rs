//! `posix/cpu`: measures the CPU usage of a container's processes without limiting it.

use super::Measuring;
use crate::isolation::IsolationOptions;
use crate::isolator::{Isolator, Problem};
use crate::usage::Measured;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    Ok(Box::new(Measuring(Measured::add_cpu)))
}
