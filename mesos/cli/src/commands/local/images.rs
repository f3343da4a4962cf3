//! Image support of the clusters that run in this process.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, bail};
use mesos_local::Options;

use super::LocalFlags;
use crate::os::{self, images};
use crate::output::note;

/// A task's executor registers only after the pull.
const PULL_TIMEOUT: Duration = Duration::from_secs(3600);

/// What this process can do with images.
pub(crate) enum Support {
    /// It runs them. The text says why it cannot enforce their limits, and how it could.
    #[cfg_attr(windows, expect(dead_code, reason = "Windows runs no images"))]
    Available { unenforced: Option<&'static str> },
    /// The text says why not, and how it could.
    Unavailable(String),
}

impl LocalFlags {
    /// Returns whether images need more than the flags give. Otherwise the operator has turned them off, or has chosen
    /// the isolators for them.
    fn wants_automatic_images(&self) -> bool {
        let is_off = self.image_providers.as_ref().is_some_and(|providers| providers.trim().is_empty());
        !is_off
            && !std::env::var("MESOS_ISOLATION").is_ok_and(|isolation| isolation.contains("docker/runtime"))
    }

    /// Must be called before any thread starts.
    pub(crate) fn prepare_images(&self) -> anyhow::Result<Option<Support>> {
        self.wants_automatic_images().then(images::prepare).transpose()
    }
}

fn is_set(variable: &str) -> bool {
    std::env::var_os(variable).is_some()
}

fn enable(options: &mut Options, store: &Path, unenforced: Option<&str>) {
    let agent = &mut options.agent;
    if agent.image_providers.trim().is_empty() {
        "docker".clone_into(&mut agent.image_providers);
    }
    agent.isolation = format!("{},{}", agent.isolation, images::ISOLATOR);
    if !is_set("MESOS_DOCKER_STORE_DIR") {
        store.clone_into(&mut agent.docker_store_dir);
    }
    if !is_set("MESOS_EXECUTOR_REGISTRATION_TIMEOUT") {
        agent.executor_registration_timeout = PULL_TIMEOUT;
    }
    if let Some(reason) = unenforced {
        note(&format!("note: the CPU and memory of images are not limited, because {reason}"));
    }
}

pub(super) fn enable_for_local(
    options: &mut Options,
    flags: &LocalFlags,
    support: Option<Support>,
) -> anyhow::Result<()> {
    if let Some(providers) = &flags.image_providers {
        options.agent.image_providers.clone_from(providers);
    }
    match support {
        Some(Support::Available { unenforced }) => {
            enable(options, &options.work_dir.join("images"), unenforced)
        }
        Some(Support::Unavailable(reason)) if flags.image_providers.is_some() => {
            bail!("cannot run images: {reason}")
        }
        Some(Support::Unavailable(reason)) if images::ARE_POSSIBLE => {
            note(&format!("note: jobs cannot have images, because {reason}"))
        }
        Some(Support::Unavailable(_)) | None => {}
    }
    Ok(())
}

/// Returns the lock of the user's image cache. While another command holds it, the image goes to the temporary
/// directory.
pub(in crate::commands) fn enable_for_run(options: &mut Options) -> anyhow::Result<Option<File>> {
    let unenforced = match images::prepare()? {
        Support::Available { unenforced } => unenforced,
        Support::Unavailable(reason) => bail!("cannot run an image: {reason}"),
    };
    let environment = super::agent_flags_from_environment()?;
    let home = std::env::var_os(os::HOME_VARIABLE).map(PathBuf::from);
    let login = home.as_ref().map(|home| home.join(".docker/config.json")).filter(|path| path.is_file());
    options.agent.docker_config = match login.filter(|_| !is_set("MESOS_DOCKER_CONFIG")) {
        Some(path) => {
            let text = stout::fs::read_text(&path, 1 << 20)?;
            mesos_images::Credentials::parse(&text).with_context(|| format!("invalid {}", path.display()))?
        }
        None => environment.docker_config,
    };
    options.agent.docker_registry = environment.docker_registry;
    options.agent.docker_registries = environment.docker_registries;
    options.agent.docker_store_dir = environment.docker_store_dir;
    options.agent.cgroups_root = environment.cgroups_root;

    let cache =
        std::env::var_os("XDG_CACHE_HOME").map(PathBuf::from).or(home.map(|home| home.join(".cache")));
    let cache = cache.filter(|path| path.is_absolute()).map(|path| path.join("mesos/images"));
    let locked = cache.and_then(|path| Some((crate::work_dir::lock(&path).ok()?, path)));
    let (lock, store) = locked.unzip();
    enable(options, &store.unwrap_or_else(|| options.work_dir.join("images")), unenforced);
    Ok(lock)
}
