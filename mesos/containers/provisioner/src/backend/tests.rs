use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};

use super::*;
use crate::stack::{make_opaque, make_whiteout};

/// Creates two layers. The upper one removes a file, replaces a directory's contents and adds a hard-linked
/// file.
fn layers(directory: &Path) -> Vec<PathBuf> {
    let (lower, upper) = (directory.join("layer:1"), directory.join("layer,2"));
    for path in [lower.join("gone"), lower.join("d/old"), lower.join("keep/f"), upper.join("d/new")] {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, "x").unwrap();
    }
    make_whiteout(&upper.join("gone")).unwrap();
    make_opaque(&upper.join("d")).unwrap();
    fs::hard_link(upper.join("d/new"), upper.join("again")).unwrap();
    symlink("/keep/f", upper.join("link")).unwrap();
    fs::set_permissions(upper.join("d/new"), fs::Permissions::from_mode(0o4750)).unwrap();
    fs::set_permissions(&upper, fs::Permissions::from_mode(0o711)).unwrap();
    vec![upper, lower]
}

/// Unmounts everything on drop, even if the test fails.
struct Mounts(tempfile::TempDir);

impl Drop for Mounts {
    fn drop(&mut self) {
        let _ = mounts::unmount_all(self.0.path());
    }
}

fn files(directory: &Path) -> Vec<String> {
    let mut names = Vec::new();
    let mut waiting = vec![directory.to_owned()];
    while let Some(path) = waiting.pop() {
        for entry in fs::read_dir(path).unwrap() {
            let path = entry.unwrap().path();
            match path.symlink_metadata().unwrap().is_dir() {
                true => waiting.push(path),
                false => names.push(path.strip_prefix(directory).unwrap().display().to_string()),
            }
        }
    }
    names.sort();
    names
}

/// Skipped unless run as root.
#[test]
fn overlay_and_copy_produce_the_same_files_as_root() {
    if !nix::unistd::geteuid().is_root() {
        stout::testing::skip("requires root");
        return;
    }
    let held = Mounts(tempfile::tempdir().unwrap());
    let directory = held.0.path();
    let layers = layers(directory);
    for backend in [Backend::Overlay, Backend::Copy] {
        let own = directory.join(backend.to_string());
        let rootfs = Rootfs::named(&own.join("own"));
        backend.provision(&layers, &rootfs).unwrap();
        assert_eq!(files(&rootfs.path), ["again", "d/new", "keep/f", "link"], "{backend}");
        let new = rootfs.path.join("d/new").metadata().unwrap();
        assert_eq!((new.mode() & 0o7777, new.nlink()), (0o4750, 2), "{backend}");
        assert_eq!(rootfs.path.metadata().unwrap().mode() & 0o7777, 0o711, "{backend}");
        // Writes by a container do not modify the layers.
        fs::write(rootfs.path.join("keep/f"), "changed").unwrap();
        assert_eq!(fs::read_to_string(layers[1].join("keep/f")).unwrap(), "x");
        mounts::unmount_all(&own).unwrap();
        assert_eq!(fs::read_dir(&rootfs.path).unwrap().count() == 0, backend == Backend::Overlay);
    }
}

/// Skipped unless run as root.
#[test]
fn bind_mounts_a_single_layer_read_only_as_root() {
    if !nix::unistd::geteuid().is_root() {
        stout::testing::skip("requires root");
        return;
    }
    let held = Mounts(tempfile::tempdir().unwrap());
    let directory = held.0.path();
    let layers = layers(directory);
    let rootfs = Rootfs::named(&directory.join("own"));
    let error = Backend::Bind.provision(&layers, &rootfs).unwrap_err().to_string();
    assert_eq!(error, "the image has 2 layers, but the bind backend supports only one; use overlay");
    Backend::Bind.provision(&layers[1..], &rootfs).unwrap();
    assert!(rootfs.path.join("keep/f").exists());
    assert!(fs::write(rootfs.path.join("keep/f"), "changed").is_err());
    mounts::unmount_all(directory).unwrap();
}

#[test]
fn backend_names_round_trip() {
    for (name, backend) in Backend::NAMES {
        assert_eq!((name.parse(), backend.to_string().as_str()), (Ok(backend), name));
    }
    assert!("aufs".parse::<Backend>().unwrap_err().contains("use overlay"));
    assert!("zfs".parse::<Backend>().is_err());
}

#[test]
fn backend_detection_picks_a_usable_backend_and_cleans_up() {
    let directory = tempfile::tempdir().unwrap();
    let best = Backend::best(directory.path()).unwrap();
    assert!(best == Backend::Copy || nix::unistd::geteuid().is_root());
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
}
