//! `filesystem/posix`: a container sees the files of the machine, and volumes as links in its sandbox.

use crate::isolation::IsolationOptions;
use crate::isolator::{Isolator, Launch, Problem};
use crate::launch_info::LaunchInfo;

struct Posix;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    Ok(Box::new(Posix))
}

impl Isolator for Posix {
    fn prepare(&self, launch: &Launch<'_>, _: &mut LaunchInfo) -> Result<(), Problem> {
        match launch.config.rootfs {
            Some(_) => Err("a container with a root of its own needs --isolation=filesystem/linux".into()),
            None => Ok(()),
        }
    }
}
