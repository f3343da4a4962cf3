use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};

use super::*;
use crate::stack::{make_opaque, make_whiteout};

/// Two layers: the upper one removes a file, replaces a directory's content, and adds a file with two names.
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

/// Leaves nothing mounted, whatever becomes of the test.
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

/// Needs root; says so when it is not.
#[test]
fn backends_show_the_same_image_as_root() {
    if !nix::unistd::geteuid().is_root() {
        eprintln!("skipped: needs root");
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
        // Containers may write, and the layers stay.
        fs::write(rootfs.path.join("keep/f"), "changed").unwrap();
        assert_eq!(fs::read_to_string(layers[1].join("keep/f")).unwrap(), "x");
        mounts::unmount_all(&own).unwrap();
        assert_eq!(fs::read_dir(&rootfs.path).unwrap().count() == 0, backend == Backend::Overlay);
    }
}

/// Needs root; says so when it is not.
#[test]
fn bind_shows_one_layer_that_nobody_can_change_as_root() {
    if !nix::unistd::geteuid().is_root() {
        eprintln!("skipped: needs root");
        return;
    }
    let held = Mounts(tempfile::tempdir().unwrap());
    let directory = held.0.path();
    let layers = layers(directory);
    let rootfs = Rootfs::named(&directory.join("own"));
    let error = Backend::Bind.provision(&layers, &rootfs).unwrap_err().to_string();
    assert_eq!(error, "the image has 2 layers, and the backend bind shows one: use overlay");
    Backend::Bind.provision(&layers[1..], &rootfs).unwrap();
    assert!(rootfs.path.join("keep/f").exists());
    assert!(fs::write(rootfs.path.join("keep/f"), "changed").is_err());
    mounts::unmount_all(directory).unwrap();
}

#[test]
fn backends_have_names() {
    for (name, backend) in Backend::NAMES {
        assert_eq!((name.parse(), backend.to_string().as_str()), (Ok(backend), name));
    }
    assert!("aufs".parse::<Backend>().unwrap_err().contains("use overlay"));
    assert!("zfs".parse::<Backend>().is_err());
}

#[test]
fn what_works_is_found_out() {
    let directory = tempfile::tempdir().unwrap();
    let best = Backend::best(directory.path()).unwrap();
    assert!(best == Backend::Copy || nix::unistd::geteuid().is_root());
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
}
