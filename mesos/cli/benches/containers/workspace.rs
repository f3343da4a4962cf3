//! The benchmark's work directory, and the container specification that all variants share.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use mesos_linux::cgroups::{Cgroup, Hierarchy};
use mesos_linux::mounts;
use mesos_testing::TestImage;
use nix::mount::{MsFlags, mount};

/// The environment variable that passes the work directory to child processes.
pub(crate) const VARIABLE: &str = "MESOS_BENCH_DIRECTORY";

pub(crate) const COMMAND: &str = "/bin/true";
pub(crate) const MEMORY_BYTES: u64 = 64 << 20;

/// The virtual file systems that an agent mounts in a container: type, mount point and options.
pub(crate) const VIRTUAL: [(&str, &str, &str); 5] = [
    ("proc", "proc", ""),
    ("sysfs", "sys", "ro"),
    ("tmpfs", "dev", "mode=755"),
    ("devpts", "dev/pts", "dev,newinstance,ptmxmode=0666,mode=0620"),
    ("tmpfs", "dev/shm", "mode=1777"),
];

/// Host files that are bind-mounted into the container, and container paths that are read-only.
pub(crate) const DEVICES: [&str; 6] =
    ["dev/null", "dev/zero", "dev/full", "dev/random", "dev/urandom", "dev/tty"];
pub(crate) const FILES: [&str; 3] = ["etc/hosts", "etc/hostname", "etc/resolv.conf"];
pub(crate) const READ_ONLY: [&str; 2] = ["proc/sys", "proc/sysrq-trigger"];
pub(crate) const SANDBOX: &str = "mnt/mesos/sandbox";

/// The on-disk work directory.
pub(crate) struct Workspace(pub(crate) PathBuf);

impl Workspace {
    pub(crate) fn from_env() -> Option<Self> {
        std::env::var_os(VARIABLE).map(|path| Self(path.into()))
    }

    /// Returns the directory in which the agent and crun keep container state. Like `/run`, it is in memory.
    pub(crate) fn run(&self) -> PathBuf {
        self.0.join("run")
    }

    /// Returns the name of the parent cgroup of all containers.
    pub(crate) fn cgroups_root(&self) -> String {
        self.0.file_name().unwrap_or_default().to_string_lossy().into_owned()
    }

    pub(crate) fn cgroup(&self, hierarchy: &Hierarchy) -> Cgroup {
        Cgroup::new(hierarchy, self.cgroups_root())
    }

    /// Prepares the runtime directory, and an unpacked image for the baselines, which cannot pull one.
    pub(crate) fn prepare(&self, image: &TestImage) -> Result<()> {
        // crun rejects hosts with controllers in both cgroup versions. The unmount only affects this
        // namespace.
        let second = Path::new("/sys/fs/cgroup/unified");
        if second.join("cgroup.controllers").exists() {
            mounts::unmount(second)?;
        }
        fs::create_dir(self.run())?;
        mounts::virtual_file_system("tmpfs", &self.run(), "")?;
        let image = format!("{}:test", image.layout().display());
        crate::run_checked(
            Command::new("umoci").args(["raw", "unpack", "--image", &image]).arg(self.0.join("lower")),
        )
    }

    /// Runs `count` containers sequentially. Each gets a name and a bundle directory that contains `sandbox`
    /// and `rootfs`, an overlay on the image. Prints `ready` first, and starts when standard input is closed.
    pub(crate) fn for_each_bundle(
        &self,
        count: usize,
        run: impl Fn(&str, &Path) -> Result<()>,
    ) -> Result<()> {
        println!("ready");
        std::io::stdin().read_line(&mut String::new())?;
        for number in 0..count {
            let name = format!("{}-{number}", std::process::id());
            let bundle = self.0.join(&name);
            for directory in ["", "upper", "work", "rootfs", "sandbox"] {
                fs::create_dir(bundle.join(directory))?;
            }
            let (workspace, own, rootfs) = (self.0.display(), bundle.display(), bundle.join("rootfs"));
            let options =
                format!("lowerdir={workspace}/lower,upperdir={own}/upper,workdir={own}/work,volatile");
            mount(Some("overlay"), &rootfs, Some("overlay"), MsFlags::empty(), Some(options.as_str()))?;
            run(&name, &bundle)?;
            mounts::unmount(&rootfs)?;
            fs::remove_dir_all(&bundle)?;
        }
        Ok(())
    }
}
