use std::fs;
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt};
use std::panic::{AssertUnwindSafe, catch_unwind};

use proptest::prelude::*;
use tar::{Builder, Header};
use tempfile::TempDir;

use super::*;
use crate::backend::{Backend, Rootfs};
use crate::stack::{find, is_opaque, is_whiteout};

/// Appends an entry without validating its name.
pub(crate) fn entry(archive: &mut Builder<Vec<u8>>, kind: EntryKind, name: &str, content: &str) {
    let mut header = Header::new_ustar();
    header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
    header.set_mode(match kind {
        EntryKind::Directory => 0o1777,
        _ => 0o4755,
    });
    header.set_uid(0);
    header.set_gid(0);
    header.set_mtime(1_000_000);
    let (kind, size) = match kind {
        EntryKind::File => (tar::EntryType::Regular, content.len()),
        EntryKind::Directory => (tar::EntryType::Directory, 0),
        EntryKind::Link => (tar::EntryType::Symlink, 0),
        EntryKind::HardLink => (tar::EntryType::Link, 0),
        EntryKind::Device => (tar::EntryType::Char, 0),
    };
    if size == 0 {
        header.as_old_mut().linkname[..content.len()].copy_from_slice(content.as_bytes());
    }
    header.set_entry_type(kind);
    header.set_size(size as u64);
    header.set_cksum();
    archive.append(&header, &content.as_bytes()[..size]).unwrap();
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EntryKind {
    File,
    Directory,
    Link,
    HardLink,
    Device,
}

use EntryKind::{Device, Directory, File, HardLink, Link};

fn tarball(entries: &[(EntryKind, &str, &str)]) -> Vec<u8> {
    let mut archive = Builder::new(Vec::new());
    for (kind, name, content) in entries {
        entry(&mut archive, *kind, name, content);
    }
    archive.into_inner().unwrap()
}

/// A stack of layers, in a directory that also contains an unrelated file.
struct Layers {
    outer: TempDir,
    paths: Vec<PathBuf>,
}

impl Layers {
    fn new() -> Self {
        let outer = tempfile::tempdir().unwrap();
        fs::write(outer.path().join("precious"), "precious").unwrap();
        Self { outer, paths: Vec::new() }
    }

    fn add_archive(&mut self, compressed: &[u8], budget: Budget) -> Result<u64, UnpackError> {
        let path = self.outer.path().join(format!("layer{}", self.paths.len()));
        fs::create_dir(&path).unwrap();
        let unpacked = unpack(compressed, &path, &self.paths, None, &mut { budget });
        self.paths.insert(0, path);
        unpacked
    }

    fn add(&mut self, entries: &[(EntryKind, &str, &str)]) -> Result<u64, UnpackError> {
        self.add_archive(&tarball(entries), Budget::new(100, 10_000))
    }

    fn top(&self, path: &str) -> PathBuf {
        self.paths[0].join(path)
    }

    /// Returns the content that a container would see at `path`.
    fn seen(&self, path: &str) -> Option<String> {
        let (path, metadata) = find(&self.paths, Path::new(path)).unwrap()?;
        Some(if metadata.is_file() { fs::read_to_string(path).unwrap() } else { String::new() })
    }

    /// Asserts that nothing outside the layers has changed.
    fn check(&self) {
        let names = fs::read_dir(self.outer.path()).unwrap().map(|entry| entry.unwrap().file_name());
        let strays: Vec<_> = names.filter(|name| !name.to_string_lossy().starts_with("layer")).collect();
        assert_eq!(strays, ["precious"]);
        let precious = self.outer.path().join("precious");
        assert_eq!(fs::read_to_string(&precious).unwrap(), "precious");
        assert_eq!(precious.metadata().unwrap().nlink(), 1);
        assert_eq!(precious.metadata().unwrap().permissions().mode() & 0o7000, 0);
    }
}

fn is_root() -> bool {
    let root = nix::unistd::geteuid().is_root();
    if !root {
        stout::testing::skip("requires root");
    }
    root
}

#[test]
fn modes_times_and_links_are_preserved() {
    let mut layers = Layers::new();
    let entries =
        [(Directory, "tmp/", ""), (File, "tmp/f", "text"), (Link, "l", "/tmp/f"), (HardLink, "h", "tmp/f")];
    assert_eq!(layers.add(&entries).unwrap(), 4);
    let (tmp, file) = (layers.top("tmp").metadata().unwrap(), layers.top("tmp/f").metadata().unwrap());
    assert_eq!((tmp.mode() & 0o7777, file.mode() & 0o7777), (0o1777, 0o4755));
    assert_eq!((tmp.mtime(), file.mtime()), (1_000_000, 1_000_000));
    assert_eq!(layers.top("h").metadata().unwrap().ino(), file.ino());
    assert_eq!(fs::read_link(layers.top("l")).unwrap(), Path::new("/tmp/f"));
}

#[test]
fn compressed_layers_are_detected() {
    let plain = tarball(&[(File, "f", "text")]);
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    std::io::Write::write_all(&mut gzip, &plain).unwrap();
    let zstd = zstd::encode_all(plain.as_slice(), 1).unwrap();
    for compressed in [gzip.finish().unwrap(), zstd, plain] {
        let mut layers = Layers::new();
        layers.add_archive(&compressed, Budget::new(10, 100_000)).unwrap();
        assert_eq!(layers.seen("f").as_deref(), Some("text"));
    }
}

#[test]
fn parent_components_are_rejected_and_absolute_paths_stay_in_the_image() {
    for name in ["../precious", "a/../../precious", ".."] {
        let mut layers = Layers::new();
        assert!(matches!(layers.add(&[(File, name, "evil")]), Err(UnpackError::Rejected { .. })), "{name}");
        layers.check();
    }
    let mut layers = Layers::new();
    let absolute = layers.outer.path().join("precious");
    let absolute = absolute.to_str().unwrap();
    layers.add(&[(File, absolute, "evil")]).unwrap();
    assert_eq!(layers.seen(&absolute[1..]).as_deref(), Some("evil"));
    layers.check();
}

#[test]
fn symlinks_cannot_escape_the_image_root() {
    let mut layers = Layers::new();
    let outside = layers.outer.path().to_str().unwrap().to_owned();
    layers.add(&[(Link, "up", "../../.."), (Link, "out", &outside), (Directory, "real", "")]).unwrap();
    layers.check();
    for name in ["up/precious", "out/precious"] {
        layers.add(&[(File, name, "evil")]).unwrap();
        layers.check();
    }
    // The same attack within a single layer.
    layers.add(&[(Link, "x", &outside), (File, "x/precious", "evil")]).unwrap();
    layers.check();
    let error = layers.add(&[(Link, "loop", "loop"), (File, "loop/f", "")]).unwrap_err().to_string();
    assert!(error.contains("too many symbolic links"), "{error}");
}

#[test]
fn hard_links_cannot_reach_host_files() {
    let mut layers = Layers::new();
    let precious = layers.outer.path().join("precious");
    let outside = layers.outer.path().to_str().unwrap();
    let entries = [(Link, "out", outside), (HardLink, "h", "out/precious")];
    for entries in [&[(HardLink, "h", precious.to_str().unwrap())][..], &entries] {
        let mut layers = Layers::new();
        assert!(matches!(layers.add(entries), Err(UnpackError::Rejected { .. })));
    }
    assert!(matches!(layers.add(&[(HardLink, "h", "../precious")]), Err(UnpackError::Rejected { .. })));
    layers.check();
}

#[test]
fn devices_are_skipped() {
    let mut layers = Layers::new();
    layers.add(&[(Device, "dev/null", ""), (File, "f", "")]).unwrap();
    assert!(layers.seen("f").is_some() && layers.seen("dev/null").is_none());
}

#[test]
fn decompression_bombs_hit_the_limits() {
    let zeros = "0".repeat(5000);
    let big = tarball(&[(File, "a", &zeros), (File, "b", &zeros)]);
    let error = Layers::new().add_archive(&big, Budget::new(10, 9_000)).unwrap_err().to_string();
    assert_eq!(error, "the unpacked image exceeds the limit of 9000 bytes");
    let error = Layers::new().add_archive(&big, Budget::new(1, 100_000)).unwrap_err().to_string();
    assert_eq!(error, "the unpacked image exceeds the limit of 1 files");
    // Data after the end of the archive also counts.
    let rest = [tarball(&[(File, "a", "")]), vec![0; 1_000_000]].concat();
    let compressed = zstd::encode_all(rest.as_slice(), 1).unwrap();
    assert!(matches!(
        Layers::new().add_archive(&compressed, Budget::new(10, 100_000)),
        Err(UnpackError::TooLarge(_))
    ));
}

#[test]
fn layer_with_a_digest_mismatch_is_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let compressed = tarball(&[(File, "a", "")]);
    let unpack = |digest: &Digest| {
        unpack(compressed.as_slice(), directory.path(), &[], Some(digest), &mut Budget::new(10, 100_000))
    };
    assert!(matches!(unpack(&Digest::of(b"other")), Err(UnpackError::Digest { .. })));
    assert_eq!(unpack(&Digest::of(&compressed)).unwrap(), 0);
}

#[test]
fn whiteouts_hide_lower_files_as_root() {
    if !is_root() {
        return;
    }
    let mut layers = Layers::new();
    layers.add(&[(File, "d/a", "1"), (File, "d/b", "1"), (File, "e/a", "1"), (File, "f/a", "1")]).unwrap();
    let second = [
        (File, "d/.wh.a", ""),
        (File, "e/.wh..wh..opq", ""),
        (File, "e/new", "2"),
        // Removed, then recreated.
        (File, ".wh.f", ""),
        (File, "f/b", "2"),
        // These hide nothing, so no whiteout is stored.
        (File, ".wh.none", ""),
        (File, ".wh..wh.plnk", ""),
    ];
    layers.add(&second).unwrap();
    let seen = |path| layers.seen(path);
    assert_eq!([seen("d/a"), seen("d/b"), seen("e/a")], [None, Some("1".into()), None]);
    assert_eq!([seen("e/new"), seen("f/a"), seen("f/b")], [Some("2".into()), None, Some("2".into())]);
    assert!(is_whiteout(&layers.top("d/a").symlink_metadata().unwrap()));
    assert!(is_opaque(&layers.top("e")) && is_opaque(&layers.top("f")));
    assert!(!layers.top("none").exists() && !layers.top(".wh..wh.plnk").exists());
    assert!(!layers.top("none").symlink_metadata().is_ok_and(|found| found.file_type().is_char_device()));
}

#[test]
fn layer_is_unpacked_on_top_of_lower_layers() {
    let mut layers = Layers::new();
    let first =
        [(Directory, "usr/lib/", ""), (Link, "lib", "usr/lib"), (File, "usr/f", "1"), (Directory, "tmp", "")];
    layers.add(&first).unwrap();
    // Write through a lower symlink, write into a directory without an entry, and hard-link a lower file.
    layers.add(&[(File, "lib/x", "2"), (File, "tmp/y", "2"), (HardLink, "g", "usr/f")]).unwrap();
    assert_eq!(layers.seen("usr/lib/x").as_deref(), Some("2"));
    assert!(layers.top("lib").symlink_metadata().is_err());
    assert_eq!(layers.top("tmp").metadata().unwrap().mode() & 0o7777, 0o1777);
    assert_eq!(layers.seen("g").as_deref(), Some("1"));
    assert_eq!(layers.top("g").metadata().unwrap().nlink(), 2);
}

/// Lists what a container sees, as `path` for directories, `path=content` and `path->target`.
fn listing(root: &Path, directory: &Path, entries: &mut Vec<String>) {
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        let (name, metadata) = (path.strip_prefix(root).unwrap().display(), path.symlink_metadata());
        match metadata.unwrap_or_else(|error| panic!("{name}: {error}")).file_type() {
            kind if kind.is_dir() => {
                entries.push(name.to_string());
                listing(root, &path, entries);
            }
            kind if kind.is_symlink() => {
                entries.push(format!("{name}->{}", path.read_link().unwrap().display()))
            }
            _ => entries.push(format!("{name}={}", fs::read_to_string(&path).unwrap())),
        }
    }
}

fn assert_rootfs(layers: &Layers, expected: &str) {
    for backend in [Backend::Overlay, Backend::Copy] {
        let (directory, mut entries) = (tempfile::tempdir().unwrap(), Vec::new());
        let rootfs = Rootfs::named(&directory.path().join("own"));
        backend.provision(&layers.paths, &rootfs).unwrap();
        let listed = catch_unwind(AssertUnwindSafe(|| listing(&rootfs.path, &rootfs.path, &mut entries)));
        crate::mounts::unmount_all(directory.path()).unwrap();
        entries.sort();
        assert_eq!((entries.join(" ").as_str(), listed.is_ok()), (expected, true), "{backend}");
    }
}

#[test]
fn rare_layer_forms_give_the_same_files_in_each_backend_as_root() {
    if !is_root() {
        return;
    }
    let opaque = (File, "d/.wh..wh..opq", "");
    let forms: [(&[_], &str); 12] = [
        (&[(File, ".wh..wh..opq", ""), (File, "d/n", "2")], "d d/n=2"),
        (&[(File, "d/.wh.a", ""), opaque], "d l->d"),
        (&[opaque, (File, "d/.wh.a", "")], "d l->d"),
        (&[(File, "d/n", "2"), opaque], "d d/n=2 l->d"),
        (&[(File, "d/.wh.a", ""), (File, ".wh.d", "")], "d l->d"),
        (&[(File, "d/a", "2"), (File, "d/.wh.a", "")], "d d/a=2 l->d"),
        (&[(File, "d", "2"), (Directory, "d", "")], "d l->d"),
        (&[(Device, "d/a", ""), (HardLink, "l", "d/a")], "d"),
        (&[(HardLink, "h", "l")], "d d/a=1 h->d l->d"),
        (&[(File, "o/", ""), (File, "o/x", "2")], "d d/a=1 l->d o o/x=2"),
        (&[(File, "x/../d/a", "2")], "d d/a=2 l->d"),
        (&[(File, ".wh..wh.plnk/1", "2"), (HardLink, "d/a", ".wh..wh.plnk/1")], "d d/a=2 l->d"),
    ];
    for (entries, expected) in forms {
        let mut layers = Layers::new();
        for entries in [&[(File, "d/a", "1"), (Link, "l", "d")], entries, &[]] {
            layers.add(entries).unwrap();
        }
        assert_rootfs(&layers, expected);
    }
}

#[test]
fn maximum_number_of_layers_can_be_mounted_as_root() {
    if !is_root() {
        return;
    }
    let mut layers = Layers::new();
    for number in 1..=256 {
        layers.add(&[(File, if number == 1 { "base" } else { "top" }, &number.to_string())]).unwrap();
    }
    assert_rootfs(&layers, "base=1 top=256");
}

fn any_entry() -> impl Strategy<Value = (EntryKind, String, String)> {
    let kind = prop_oneof![Just(File), Just(Directory), Just(Link), Just(HardLink)];
    let part = || {
        prop_oneof![Just("a"), Just("b"), Just(".."), Just("."), Just(""), Just(".wh.a"), Just("precious")]
    };
    let path = || prop::collection::vec(part(), 1..5).prop_map(|parts| parts.join("/"));
    (kind, path(), path())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    /// No layer creates or modifies anything outside the layer directories.
    #[test]
    fn no_layer_escapes_its_directory(entries in prop::collection::vec(prop::collection::vec(any_entry(), 1..8), 1..4)) {
        let mut layers = Layers::new();
        for entries in &entries {
            let entries: Vec<_> =
                entries.iter().map(|(kind, name, content)| (*kind, name.as_str(), content.as_str())).collect();
            // The assertions hold whether or not the layer is rejected.
            let _ = layers.add(&entries);
            layers.check();
        }
    }
}
