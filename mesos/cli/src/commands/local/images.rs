//! Image support of the clusters that run in this process.

use std::fs::File;
use std::path::PathBuf;

use anyhow::{Context as _, bail};
use mesos_local::Options;

use super::LocalFlags;
use crate::os::{self, images};
use crate::output::note;

/// What this process can do with images.
pub(crate) enum Support {
    /// It has the privileges for them.
    #[cfg_attr(windows, expect(dead_code, reason = "Windows runs no images"))]
    Available,
    /// The text says why not, and how it could.
    Unavailable(String),
}

impl LocalFlags {
    /// Gets the privileges for images, unless the operator has turned them off or has chosen the isolators. Must be
    /// called before any thread starts.
    pub(crate) fn prepare_images(&self) -> anyhow::Result<()> {
        let is_off = self.image_providers.as_ref().is_some_and(|providers| providers.trim().is_empty());
        let has_images =
            |isolation: String| ["default", "images/auto"].iter().any(|it| isolation.contains(it));
        if is_off || !std::env::var("MESOS_ISOLATION").map_or(true, has_images) {
            return Ok(());
        }
        match images::prepare()? {
            Support::Unavailable(reason) if self.image_providers.is_some() => {
                bail!("cannot run images: {reason}")
            }
            Support::Unavailable(reason) if images::ARE_POSSIBLE => {
                note(&format!("note: jobs cannot have images, because {reason}"));
            }
            Support::Unavailable(_) | Support::Available => {}
        }
        Ok(())
    }
}

/// Applies the user's registry settings and image cache, and returns the lock of that cache. While another command
/// holds it, the image goes to the temporary directory.
pub(in crate::commands) fn enable_for_run(options: &mut Options) -> anyhow::Result<Option<File>> {
    let environment = super::agent_flags_from_environment()?;
    let home = std::env::var_os(os::HOME_VARIABLE).map(PathBuf::from);
    let login = home.as_ref().map(|home| home.join(".docker/config.json")).filter(|path| path.is_file());
    options.agent.docker_config = match login.filter(|_| std::env::var_os("MESOS_DOCKER_CONFIG").is_none()) {
        Some(path) => {
            let text = stout::fs::read_text(&path, 1 << 20)?;
            mesos_images::Credentials::parse(&text).with_context(|| format!("invalid {}", path.display()))?
        }
        None => environment.docker_config,
    };
    options.agent.docker_registry = environment.docker_registry;
    options.agent.docker_registries = environment.docker_registries;
    options.agent.docker_store_dir = environment.docker_store_dir;
    if !options.agent.docker_store_dir.is_empty() {
        return Ok(None);
    }

    let cache =
        std::env::var_os("XDG_CACHE_HOME").map(PathBuf::from).or(home.map(|home| home.join(".cache")));
    let cache = cache.filter(|path| path.is_absolute()).map(|path| path.join("mesos/images"));
    let locked = cache.and_then(|path| Some((crate::work_dir::lock(&path).ok()?, path)));
    let (lock, store) = locked.unzip();
    options.agent.docker_store_dir = store.unwrap_or_default();
    Ok(lock)
}
