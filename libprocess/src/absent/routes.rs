//! Stub route table for builds in which a process cannot have routes.

#[derive(Default)]
pub(crate) struct Routes;

impl Routes {
    pub(crate) fn clear(&self) {}
}
