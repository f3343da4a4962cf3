use std::fs::{self, File};
use std::io::Write;
#[cfg(unix)]
use std::os::unix::fs::{MetadataExt, symlink};

use proptest::prelude::*;
use tempfile::TempDir;
use zip::write::SimpleFileOptions;

use super::*;

/// A destination directory inside an outer directory that must not be modified.
struct TestDirectory {
    outer: TempDir,
    directory: PathBuf,
}

impl TestDirectory {
    fn new() -> Self {
        let outer = TempDir::new().unwrap();
        let directory = outer.path().join("sandbox");
        fs::create_dir(&directory).unwrap();
        Self { outer, directory }
    }

    fn extract(&self, name: &str, content: &[u8]) -> Result<(), ArchiveError> {
        let archive = self.outer.path().join(name);
        fs::write(&archive, content).unwrap();
        let kind = Kind::of(&archive).unwrap();
        let result = extract(kind, &archive, &self.directory, ArchiveLimits::default());
        fs::remove_file(archive).unwrap();
        result
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.directory.join(name)).unwrap()
    }

    /// Returns the entries of the outer directory other than the destination.
    fn strays(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.outer.path()).unwrap();
        entries.map(|entry| entry.unwrap().path()).filter(|path| *path != self.directory).collect()
    }
}

#[derive(Debug, Clone)]
enum Entry {
    File(Vec<u8>, &'static str),
    Directory(Vec<u8>),
    Symlink(Vec<u8>, Vec<u8>),
    HardLink(Vec<u8>, Vec<u8>),
    #[cfg_attr(windows, allow(dead_code))]
    Device(Vec<u8>),
}

/// Builds a tar archive with exactly these entry names, even invalid ones.
fn tarball(entries: &[Entry]) -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    for entry in entries {
        let (kind, name, target, content) = match entry {
            Entry::File(name, content) => (tar::EntryType::Regular, name, None, *content),
            Entry::Directory(name) => (tar::EntryType::Directory, name, None, ""),
            Entry::Symlink(name, target) => (tar::EntryType::Symlink, name, Some(target), ""),
            Entry::HardLink(name, target) => (tar::EntryType::Link, name, Some(target), ""),
            Entry::Device(name) => (tar::EntryType::Char, name, None, ""),
        };
        let mut header = tar::Header::new_gnu();
        header.as_gnu_mut().unwrap().name[..name.len()].copy_from_slice(name);
        if let Some(target) = target {
            header.as_gnu_mut().unwrap().linkname[..target.len()].copy_from_slice(target);
        }
        header.set_entry_type(kind);
        header.set_size(content.len() as u64);
        header.set_mode(0o4755);
        header.set_mtime(1_000_000_000);
        header.set_cksum();
        builder.append(&header, content.as_bytes()).unwrap();
    }
    builder.into_inner().unwrap()
}

fn sample() -> Vec<u8> {
    tarball(&[
        Entry::Directory(b"bin/".into()),
        Entry::File(b"./bin/run".into(), "#!/bin/sh\n"),
        Entry::File(b"deep/er/file".into(), "deep"),
        Entry::Symlink(b"link".into(), b"bin/run".into()),
        Entry::HardLink(b"hard".into(), b"deep/er/file".into()),
        #[cfg(unix)]
        Entry::Symlink(b"python".into(), b"/usr/bin/python3".into()),
    ])
}

fn check_sample(place: &TestDirectory) {
    assert_eq!(place.read("bin/run"), "#!/bin/sh\n");
    assert_eq!(place.read("link"), "#!/bin/sh\n");
    assert_eq!(place.read("hard"), "deep");
    let mode = mesos_os::mode(&place.directory.join("bin/run").metadata().unwrap());
    assert!(cfg!(windows) || mode & 0o7777 == 0o755, "{mode:o}");
    #[cfg(unix)]
    assert!(place.directory.join("python").symlink_metadata().unwrap().is_symlink());
    assert!(place.strays().is_empty());
}

#[test]
fn format_is_detected_from_the_suffix() {
    for (name, expected) in [
        ("a.tar", Some(Kind::Tar)),
        ("a.tar.gz", Some(Kind::Tar)),
        ("a.tgz", Some(Kind::Tar)),
        ("a.tbz2", Some(Kind::Tar)),
        ("a.tar.xz", Some(Kind::Tar)),
        ("a.gz", Some(Kind::Single)),
        ("a.zip", Some(Kind::Zip)),
        ("a.TAR", cfg!(windows).then_some(Kind::Tar)),
        ("a.jar", None),
        ("tar", None),
    ] {
        assert_eq!(Kind::of(Path::new(name)), expected, "{name}");
    }
}

/// Returns `plain` compressed in each format, with that format's suffix.
fn compressed(plain: &[u8]) -> [(&'static str, Vec<u8>); 4] {
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(plain).unwrap();
    let mut bzip2 = bzip2::write::BzEncoder::new(Vec::new(), bzip2::Compression::fast());
    bzip2.write_all(plain).unwrap();
    [
        ("gz", gzip.finish().unwrap()),
        ("bz2", bzip2.finish().unwrap()),
        ("xz", liblzma::encode_all(plain, 1).unwrap()),
        ("zst", zstd::encode_all(plain, 1).unwrap()),
    ]
}

#[test]
fn compression_is_detected_from_the_content() {
    for (_, content) in compressed(&sample()).into_iter().chain([("", sample())]) {
        for name in ["a.tar", "a.tgz", "a.tar.xz"] {
            let place = TestDirectory::new();
            place.extract(name, &content).unwrap();
            check_sample(&place);
        }
    }
    let place = TestDirectory::new();
    place.extract("a.tar", &tarball(&[Entry::File(b"BZh".into(), "plain")])).unwrap();
    assert_eq!(place.read("BZh"), "plain");
}

#[cfg(unix)]
#[test]
fn checksum_after_the_last_entry_is_verified_as_gzip_does() {
    let plain = sample();
    let gzip = |part: &[u8]| compressed(part)[0].1.clone();
    let whole = gzip(&plain);
    let mut wrong_checksum = whole.clone();
    wrong_checksum[whole.len() - 8] ^= 1;
    for (content, is_valid) in [
        ([gzip(&plain[..700]), gzip(&plain[700..])].concat(), true),
        ([whole.clone(), vec![0; 512]].concat(), true),
        (whole[..whole.len() - 4].to_vec(), false),
        (wrong_checksum, false),
    ] {
        let place = TestDirectory::new();
        assert_eq!(place.extract("a.tgz", &content).is_ok(), is_valid);
        let file = place.outer.path().join("a.tgz");
        fs::write(&file, content).unwrap();
        let checked = std::process::Command::new("gzip").arg("-t").arg(file).output().unwrap();
        assert_eq!(checked.status.success(), is_valid);
    }
}

#[test]
fn tarballs_are_extracted_in_every_compression_format() {
    let check = |name: &str, content: &[u8]| {
        let place = TestDirectory::new();
        place.extract(name, content).unwrap();
        check_sample(&place);
    };
    check("a.tar", &sample());
    for (suffix, content) in compressed(&sample()) {
        check(&format!("a.tar.{suffix}"), &content);
        check(&format!("a.t{suffix}"), &content);
    }
}

#[test]
fn compressed_file_yields_one_file_and_fails_if_truncated() {
    for (suffix, content) in compressed(b"text") {
        let (place, name) = (TestDirectory::new(), format!("notes.txt.{suffix}"));
        place.extract(&name, &content).unwrap();
        assert_eq!(place.read("notes.txt"), "text");
        assert!(place.extract(&name, &content[..content.len() - 2]).is_err(), "{name}");
    }
}

#[cfg(unix)]
#[test]
fn zip_names_are_decoded_as_utf_8_with_a_dos_code_page_fallback() {
    let mut content = zip_of(&[("語", "said"), ("AAAA", "unsaid"), ("BBBB", "old")]);
    for (from, to) in [(b"AAAA", "öß".as_bytes()), (b"BBBB", b"caf\x82")] {
        while let Some(at) = content.windows(4).position(|bytes| bytes == from) {
            content[at..at + 4].copy_from_slice(to);
        }
    }
    let place = TestDirectory::new();
    place.extract("a.zip", &content).unwrap();
    let raw = <std::ffi::OsStr as std::os::unix::ffi::OsStrExt>::from_bytes(b"caf\x82");
    assert!(place.directory.join(raw).exists(), "a name from Unix keeps its bytes");
    // Mark each entry of the central directory as made on MS-DOS.
    for at in 0..content.len() {
        if content[at..].starts_with(b"PK\x01\x02") {
            content[at + 5] = 0;
        }
    }
    place.extract("a.zip", &content).unwrap();
    assert_eq!(["語", "öß", "café"].map(|name| place.read(name)), ["said", "unsaid", "old"]);
}

fn zip_of(entries: &[(&str, &str)]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, content) in entries {
        writer.start_file(*name, SimpleFileOptions::default().unix_permissions(0o755)).unwrap();
        writer.write_all(content.as_bytes()).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

#[test]
fn zip_is_extracted() {
    let place = TestDirectory::new();
    place.extract("a.zip", &zip_of(&[("run", "#!"), ("d/e/f", "deep")])).unwrap();
    assert_eq!((place.read("run").as_str(), place.read("d/e/f").as_str()), ("#!", "deep"));
    let mode = mesos_os::mode(&place.directory.join("run").metadata().unwrap());
    assert!(cfg!(windows) || mode & 0o7777 == 0o755, "{mode:o}");
}

#[test]
fn extracting_again_replaces_files() {
    let place = TestDirectory::new();
    place.extract("a.tar", &sample()).unwrap();
    place.extract("a.tar", &sample()).unwrap();
    check_sample(&place);
}

#[cfg(unix)]
#[test]
fn unsafe_entries_are_rejected_by_name() {
    for (entries, problem) in [
        (vec![Entry::File(b"../x".into(), "x")], "contains '..'"),
        (vec![Entry::File(b"a/../../x".into(), "x")], "contains '..'"),
        (vec![Entry::Symlink(b"d".into(), b"..".into()), Entry::File(b"d/x".into(), "x")], "symbolic link"),
        (vec![Entry::Symlink(b"d".into(), b"/tmp".into()), Entry::Directory(b"d/x".into())], "symbolic link"),
        (vec![Entry::HardLink(b"x".into(), b"../secret".into())], "contains '..'"),
        (vec![Entry::HardLink(b"x".into(), b"missing".into())], "not a file in the archive"),
        (vec![Entry::Device(b"null".into())], "device node"),
    ] {
        let place = TestDirectory::new();
        let error = place.extract("a.tar", &tarball(&entries)).unwrap_err().to_string();
        assert!(error.starts_with("rejected entry '") && error.contains(problem), "{entries:?}: {error}");
        assert!(place.strays().is_empty());
    }
    let place = TestDirectory::new();
    let error = place.extract("a.zip", &zip_of(&[("../x", "x")])).unwrap_err().to_string();
    assert!(error.contains("contains '..'"), "{error}");
}

#[test]
fn leading_slash_is_removed() {
    let place = TestDirectory::new();
    place
        .extract(
            "a.tar",
            &tarball(&[Entry::File(b"/a/x".into(), "1"), Entry::HardLink(b"y".into(), b"/a/x".into())]),
        )
        .unwrap();
    place.extract("a.zip", &zip_of(&[("/z", "2")])).unwrap();
    assert_eq!(["a/x", "y", "z"].map(|name| place.read(name)), ["1", "1", "2"]);
}

#[cfg(unix)]
#[test]
fn directory_attributes_do_not_follow_a_replaced_symlink() {
    let place = TestDirectory::new();
    let victim = place.outer.path().join("victim");
    fs::create_dir(&victim).unwrap();
    let link = |target: &[u8]| Entry::Symlink(b"l".into(), target.into());
    place
        .extract("a.tar", &tarball(&[link(b"."), Entry::Directory(b"l/victim".into()), link(b"..")]))
        .unwrap();
    assert_ne!(victim.metadata().unwrap().mtime(), 1_000_000_000);
}

#[cfg(unix)]
#[test]
fn extracted_symlink_is_replaced_not_followed() {
    let place = TestDirectory::new();
    let victim = place.outer.path().join("victim");
    fs::write(&victim, "precious").unwrap();
    let target = victim.as_os_str().as_encoded_bytes().to_vec();
    let entries = [Entry::Symlink(b"x".into(), target), Entry::File(b"x".into(), "evil")];
    place.extract("a.tar", &tarball(&entries)).unwrap();
    assert_eq!(fs::read_to_string(victim).unwrap(), "precious");
    assert_eq!(place.read("x"), "evil");
}

#[cfg(unix)]
#[test]
fn symlink_within_the_destination_is_followed() {
    let place = TestDirectory::new();
    fs::create_dir(place.directory.join("lib64")).unwrap();
    symlink("lib64", place.directory.join("lib")).unwrap();
    place.extract("a.tar", &tarball(&[Entry::File(b"lib/x".into(), "x")])).unwrap();
    assert_eq!(place.read("lib64/x"), "x");
}

#[test]
fn corrupt_archives_are_errors() {
    for name in ["a.tar", "a.tgz", "a.tbz2", "a.txz", "a.gz", "a.zip"] {
        let place = TestDirectory::new();
        let error = place.extract(name, &[b'x'; 2000]).unwrap_err();
        assert!(matches!(error, ArchiveError::Corrupt(_)), "{name}: {error}");
    }
}

#[test]
fn archive_over_the_limits_is_an_error() {
    let place = TestDirectory::new();
    let archive = place.outer.path().join("a.tar");
    File::create(&archive).unwrap().write_all(&sample()).unwrap();
    let check = |entries_max, bytes_max, text: &str| {
        let limits = ArchiveLimits { entries_max, bytes_max };
        let error = extract(Kind::Tar, &archive, &place.directory, limits).unwrap_err().to_string();
        assert_eq!(error, format!("the archive exceeds the limit of {text}"));
    };
    check(3, 1000, "3 entries");
    check(100, 12, "12 bytes");
}

fn name() -> impl Strategy<Value = Vec<u8>> {
    let part = prop_oneof![Just(".."), Just("."), Just("a"), Just("b"), Just("link"), Just(""), Just("/")];
    prop::collection::vec(part, 1..5).prop_map(|parts| parts.join("/").into_bytes())
}

fn entry() -> impl Strategy<Value = Entry> {
    prop_oneof![
        name().prop_map(|name| Entry::File(name, "content")),
        name().prop_map(Entry::Directory),
        (name(), name()).prop_map(|(name, target)| Entry::Symlink(name, target)),
        (name(), name()).prop_map(|(name, target)| Entry::HardLink(name, target)),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    /// No archive creates or modifies anything outside the destination.
    #[test]
    fn no_archive_escapes_the_destination(entries in prop::collection::vec(entry(), 1..8)) {
        let place = TestDirectory::new();
        let neighbor = place.outer.path().join("a");
        fs::create_dir(&neighbor).unwrap();
        fs::write(neighbor.join("b"), "precious").unwrap();
        // The assertions hold whether or not the archive is rejected.
        let _ = place.extract("x.tar", &tarball(&entries));
        prop_assert_eq!(place.strays(), vec![neighbor.clone()]);
        let inside: Vec<_> = fs::read_dir(&neighbor).unwrap().map(|e| e.unwrap().file_name()).collect();
        prop_assert_eq!(inside, vec![std::ffi::OsString::from("b")]);
        prop_assert_eq!(fs::read_to_string(neighbor.join("b")).unwrap(), "precious");
        prop_assert_eq!(mesos_os::mode(&fs::metadata(neighbor.join("b")).unwrap()) & 0o7000, 0);
    }
}
