//! `linux/nnp`: sets `no_new_privs`, so that a container cannot gain privileges by executing a program,
//! regardless of its owner.

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

struct NoNewPrivileges;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(NoNewPrivileges))
}

impl Isolator for NoNewPrivileges {
    fn prepare(&self, _: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        info.no_new_privileges = true;
        Ok(())
    }
}
