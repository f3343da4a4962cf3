//! Images in a local directory: `docker save` archives, and OCI layouts as archives or directories.

use std::io;
use std::path::Path;

use mesos_images::digest::Hasher;
use mesos_images::layers::stack;
use mesos_images::manifest::{Blob, Configuration, Document, IndexEntry, archive, for_platform};
use mesos_images::{Digest, ImageName, Platform, RuntimeConfig};

use super::files::{Files, LocalError, Section};
use super::{Image, has_digest};

/// Maximum nesting depth of indexes.
const DEPTH_MAX: usize = 4;

/// Finds an image in a directory: `<name>:<tag>.tar`, or the directory `<name>`.
pub(super) fn find(
    directory: &Path,
    name: &ImageName,
    machine: &Platform,
) -> Result<(Image, Vec<Section>), LocalError> {
    let archive = directory.join(format!("{name}.tar"));
    let layout = match name.registry() {
        "" => directory.join(name.repository()),
        registry => directory.join(registry).join(name.repository()),
    };
    let files = if archive.is_file() {
        Files::archive(&archive)?
    } else if layout.join("index.json").is_file() {
        Files::Directory(layout)
    } else {
        return Err(LocalError::NotFound { archive, layout });
    };
    if files.has("manifest.json") {
        load_docker_archive(&files, name, machine)
    } else if files.has("index.json") {
        oci(&files, name, machine)
    } else {
        load_legacy_archive(&files, name)
    }
}

fn load_docker_archive(
    files: &Files,
    name: &ImageName,
    machine: &Platform,
) -> Result<(Image, Vec<Section>), LocalError> {
    let image = archive::image(&files.read("manifest.json")?, name)?;
    let config = Configuration::parse(&files.read(&image.config)?, machine)?;
    // The archive lists only the digests of the layers' uncompressed content, not of the saved files.
    let blobs = config.contents.iter().map(|digest| Blob { digest: digest.clone(), size: None }).collect();
    if image.layers.len() != config.contents.len() {
        return Err(LocalError::Invalid(
            "the archive and the image configuration have different numbers of layers".to_owned(),
        ));
    }
    let sections: Result<_, _> = image.layers.iter().map(|layer| files.section(layer)).collect();
    let layers = stack(blobs, Some(&config.contents)).map_err(LocalError::Invalid)?;
    Ok((Image { digest: None, name_digest: None, layers, runtime: config.runtime }, sections?))
}

fn oci(files: &Files, name: &ImageName, machine: &Platform) -> Result<(Image, Vec<Section>), LocalError> {
    let Document::Index(entries) = Document::parse(&files.read("index.json")?)? else {
        return Err(LocalError::Invalid("index.json is not an image index".to_owned()));
    };
    // Entries that share a tag are for different platforms.
    let named = archive::tagged(&entries, name)?;
    let alike: Vec<IndexEntry> = entries
        .iter()
        .filter(|entry| entry.reference == named.reference && entry.platform.is_some())
        .cloned()
        .collect();
    let mut entry = match alike.len() > 1 && named.reference.is_some() {
        true => for_platform(&alike, machine)?.clone(),
        false => named.clone(),
    };
    for _ in 0..DEPTH_MAX {
        match Document::parse(&read(files, &entry.blob)?)? {
            Document::Index(entries) => entry = for_platform(&entries, machine)?.clone(),
            Document::Legacy(_) => {
                return Err(LocalError::Invalid(
                    "schema 1 manifests are not supported in an OCI layout".to_owned(),
                ));
            }
            Document::Image(image) => {
                let config = Configuration::parse(&read(files, &image.config)?, machine)?;
                let sections: Result<_, _> =
                    image.layers.iter().map(|layer| files.section(&path(&layer.digest))).collect();
                let layers = stack(image.layers, Some(&config.contents)).map_err(LocalError::Invalid)?;
                let digest = Some(entry.blob.digest);
                return Ok((Image { digest, name_digest: None, layers, runtime: config.runtime }, sections?));
            }
        }
    }
    Err(LocalError::Invalid("the image's indexes are nested too deeply".to_owned()))
}

fn path(digest: &Digest) -> String {
    format!("blobs/{}", digest.as_str().replace(':', "/"))
}

fn read(files: &Files, blob: &Blob) -> Result<Vec<u8>, LocalError> {
    let bytes = files.read(&path(&blob.digest))?;
    match has_digest(&bytes, &blob.digest) {
        true => Ok(bytes),
        false => Err(LocalError::Invalid(format!(
            "the file {} is corrupt: expected digest {}",
            path(&blob.digest),
            blob.digest
        ))),
    }
}

/// Loads an archive in the pre-2016 format, which Mesos also supports.
fn load_legacy_archive(files: &Files, name: &ImageName) -> Result<(Image, Vec<Section>), LocalError> {
    let mut next = Some(archive::top_layer(&files.read("repositories")?, name)?);
    let (mut blobs, mut sections, mut runtime) = (Vec::new(), Vec::new(), None::<RuntimeConfig>);
    while let Some(id) = next {
        if blobs.len() > mesos_images::manifest::LAYERS_MAX {
            return Err(LocalError::Invalid("the image has too many layers".to_owned()));
        }
        let (parent, config) = archive::layer(&files.read(&format!("{id}/json"))?)?;
        // The top layer's configuration is the image's.
        runtime.get_or_insert(config);
        let section = files.section(&format!("{id}/layer.tar"))?;
        let digest = digest(&section).map_err(LocalError::Layer)?;
        blobs.insert(0, Blob { digest, size: None });
        sections.insert(0, section);
        next = parent;
    }
    let layers = stack(blobs, None).map_err(LocalError::Invalid)?;
    Ok((Image { digest: None, name_digest: None, layers, runtime: runtime.unwrap_or_default() }, sections))
}

/// Computes the digest of a layer whose archive does not list one.
fn digest(section: &Section) -> io::Result<Digest> {
    let mut hasher = Hasher::default();
    io::copy(&mut section.open()?, &mut hasher)?;
    Ok(hasher.finish())
}
