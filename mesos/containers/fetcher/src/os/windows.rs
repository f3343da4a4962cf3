//! Windows. The items are documented in `unix.rs`.

use std::fs::{self, File};
use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use openssl::ssl::SslContextBuilder;
use stout::path::Style;

use crate::FetchOptions;
use crate::archive::ArchiveError;
use crate::error::ItemError;

/// The longest chain of links to links.
const LINK_DEPTH_MAX: usize = 8;

/// One end of a connection to the cache.
#[derive(Debug)]
pub struct Channel(PipeReader, PipeWriter);

impl Channel {
    pub(crate) fn pair() -> io::Result<(Self, Self)> {
        let (one, other) = (io::pipe()?, io::pipe()?);
        Ok((Self(one.0, other.1), Self(other.0, one.1)))
    }
}

impl Read for &Channel {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        (&self.0).read(buffer)
    }
}

impl Write for &Channel {
    fn write(&mut self, buffer: &[u8]) -> io::Result<usize> {
        (&self.1).write(buffer)
    }

    fn flush(&mut self) -> io::Result<()> {
        (&self.1).flush()
    }
}

/// The pipes have no other handles.
pub(crate) fn disconnect(_: &Channel) {}

pub(crate) fn open_cache_directory(path: &Path) -> io::Result<(PathBuf, File)> {
    fs::create_dir_all(path)?;
    let lock = File::options()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(path.with_extension("lock"))?;
    Ok((path.to_owned(), lock))
}

pub(crate) fn trust_system(tls: &mut SslContextBuilder) {
    for der in stout::certificates::trusted_roots() {
        let _ = openssl::x509::X509::from_der(&der).and_then(|root| tls.cert_store_mut().add_cert(root));
    }
}

pub(crate) async fn copy_with_hadoop(_url: &str, _path: &Path, _: &FetchOptions) -> Result<(), ItemError> {
    let problem = "this scheme requires the Hadoop client, which is not supported on Windows".to_owned();
    Err(ItemError::Invalid(problem))
}

pub(crate) fn entry_path(name: &[u8]) -> Result<PathBuf, &'static str> {
    let name = str::from_utf8(name).map_err(|_| "the path is not valid UTF-8")?;
    let check = |part| match part == ".." || Style::Windows.is_valid_name(part) {
        true => Ok(part),
        false => Err(
            "the path has a drive, a device name, an alternate data stream or a character that Windows forbids",
        ),
    };
    name.split(['/', '\\']).filter(|part| !matches!(*part, "" | ".")).map(check).collect()
}

pub(crate) fn fold_case(name: &[u8]) -> Vec<u8> {
    name.to_ascii_lowercase()
}

/// A deleted file may keep its name until it is closed, as the container's `stdout` would.
pub(crate) fn remove_file(path: &Path) -> io::Result<()> {
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
    let aside = path.with_file_name(format!(".removed-{}", now.as_nanos()));
    match path.symlink_metadata()?.is_file() && fs::rename(path, &aside).is_ok() {
        true => fs::remove_file(aside),
        false => fs::remove_file(path),
    }
}

/// Files have no numeric owners.
pub(crate) fn set_owner(_: &Path, _: (u32, u32)) -> io::Result<()> {
    Ok(())
}

pub(crate) fn create_fifo(_: &Path) -> io::Result<()> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "FIFOs are not supported on Windows"))
}

/// The targets and paths of links. They are created last, because the kind of a link depends on its target.
pub(crate) struct Links(Vec<(PathBuf, PathBuf)>);

impl Links {
    pub(crate) fn new() -> Self {
        Self(Vec::new())
    }

    pub(crate) fn create(&mut self, target: &[u8], path: &Path, _: Option<SystemTime>) -> io::Result<()> {
        // Merely inspecting a network path would send the agent's credentials there.
        if matches!(target, [b'/' | b'\\', ..]) {
            return Err(io::Error::other("the target of a link must be relative on Windows"));
        }
        self.0.push((entry_path(target).map_err(io::Error::other)?, path.to_owned()));
        Ok(())
    }

    pub(crate) fn finish(&mut self, root: &Path) -> Result<(), ArchiveError> {
        for remaining in (0..LINK_DEPTH_MAX).rev() {
            for (target, path) in
                self.0.extract_if(.., |(target, path)| remaining == 0 || path.with_file_name(target).exists())
            {
                link(root, &target, &path).map_err(|source| ArchiveError::Write { path, source })?;
            }
        }
        Ok(())
    }
}

/// Without the privilege for symbolic links, a file inside `root` gets a hard link.
fn link(root: &Path, target: &Path, path: &Path) -> io::Result<()> {
    let root = mesos_os::canonicalize(root)?;
    let is_inside = |path: &Path| mesos_os::canonicalize(path).is_ok_and(|path| path.starts_with(&root));
    if !path.parent().is_some_and(is_inside) {
        return Err(io::Error::other("the link is outside the destination"));
    }
    let file = path.with_file_name(target);
    match mesos_os::symlink(target, path) {
        Err(_) if file.is_file() && is_inside(&file) => fs::hard_link(file, path),
        linked => linked,
    }
}
