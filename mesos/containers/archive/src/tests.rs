//! Archives that no installed tool writes. The fetcher's tests compare the others with GNU tar.

use std::io::{self, Read, Seek, Write};
use std::time::{Duration, SystemTime};

use proptest::prelude::*;

use crate::{Decompressor, Entry, EntryKind, TarReader};

/// Returns an entry whose header has `fields` at the given offsets, and is otherwise empty.
fn entry(flag: u8, name: &str, content: &[u8], fields: &[(usize, &[u8])]) -> Vec<u8> {
    let mut header = tar::Header::new_old();
    header.set_size(content.len() as u64);
    for (at, value) in [(0, name.as_bytes()), (156, &[flag])].iter().chain(fields) {
        header.as_mut_bytes()[*at..][..value.len()].copy_from_slice(value);
    }
    header.set_cksum();
    [header.as_bytes(), content, &vec![0; content.len().wrapping_neg() % 512]].concat()
}

fn pax(records: &[(&str, &str)]) -> Vec<u8> {
    let record = |(key, value): &(&str, &str)| format!("{:04} {key}={value}\n", key.len() + value.len() + 7);
    entry(b'x', "PaxHeader", records.iter().map(record).collect::<String>().as_bytes(), &[])
}

fn read(archive: &[u8]) -> Result<Vec<(Entry, Vec<u8>)>, String> {
    let mut reader = TarReader::new(archive);
    let mut entries = Vec::new();
    while let Some(entry) = reader.next_entry().map_err(|error| error.to_string())? {
        let (mut file, mut content) = (tempfile::tempfile().unwrap(), Vec::new());
        reader.copy_to(&mut file).map_err(|error| format!("{error:?}"))?;
        file.rewind().unwrap();
        file.take(10_000).read_to_end(&mut content).unwrap();
        entries.push((entry, content));
    }
    Ok(entries)
}

#[test]
fn unusual_archives_have_the_same_file() {
    let file = entry(b'0', "d/f", b"text", &[]);
    let mut signed_checksum = entry(b'0', "d/f", b"text", &[(265, &[0xff])]);
    let sum = u32::from_str_radix(str::from_utf8(&signed_checksum[148..155]).unwrap(), 8).unwrap() - 256;
    signed_checksum[148..155].copy_from_slice(format!("{sum:07o}").as_bytes());
    let star: &[(usize, &[u8])] = &[(257, b"ustar\x0000"), (345, b"d"), (476, b"1"), (508, b"tar\0")];
    for (form, archive) in [
        ("no end marker", file.clone()),
        ("no padding", file[..516].to_vec()),
        ("partial padding", file[..600].to_vec()),
        ("partial end marker", [&file[..], &[0; 100]].concat()),
        ("data after the end", [&file[..], &[0; 1024], b"signature"].concat()),
        (
            "blank numbers",
            entry(b'0', "d/f", b"text", &[(100, b"        "), (108, b" \0"), (124, b"   4 \0")]),
        ),
        ("binary size", entry(b'0', "d/f", b"text", &[(124, b"\x80\0\0\0\0\0\0\0\0\0\0\x04")])),
        ("signed checksum", signed_checksum),
        ("V7 type", entry(0, "d/f", b"text", &[])),
        ("contiguous type", entry(b'7', "d/f", b"text", &[])),
        ("unknown type", entry(b'Z', "d/f", b"text", &[])),
        ("star prefix", entry(b'0', "f", b"text", star)),
        ("global header", [entry(b'g', "g", b"13 comment=x\n", &[]), file.clone()].concat()),
        ("volume label", [entry(b'V', "label", b"", &[]), file.clone()].concat()),
        ("empty PAX path", [pax(&[("path", "")]), file.clone()].concat()),
        ("PAX size", [pax(&[("size", "4")]), entry(b'0', "d/f", b"text", &[(124, b"0\0")])].concat()),
    ] {
        let entries = read(&archive).unwrap_or_else(|error| panic!("{form}: {error}"));
        let [(entry, content)] = &entries[..] else { panic!("{form}: {entries:?}") };
        let found = (entry.kind, &entry.path[..], &content[..]);
        assert_eq!(found, (EntryKind::File, &b"d/f"[..], &b"text"[..]), "{form}");
    }
}

#[test]
fn size_of_a_link_or_directory_is_ignored() {
    let sized = |flag, name| entry(flag, name, b"", &[(124, b"1000\0")]);
    let archive = [sized(b'5', "a"), sized(b'1', "b"), sized(b'2', "c"), entry(0, "d/", b"", &[])].concat();
    let kinds: Vec<_> = read(&archive).unwrap().iter().map(|(entry, _)| entry.kind).collect();
    assert_eq!(kinds, [EntryKind::Directory, EntryKind::HardLink, EntryKind::Symlink, EntryKind::Directory]);
}

#[test]
fn pax_records_override_the_header_and_can_contain_newlines() {
    let records =
        [("path", "a\nb"), ("SCHILY.xattr.user.x", "1\n=2"), ("uid", "4000000000"), ("mtime", "-1.5")];
    let (entry, _) = read(&[pax(&records), entry(b'0', "f", b"", &[])].concat()).unwrap().remove(0);
    assert_eq!((entry.path, entry.uid), (b"a\nb".to_vec(), 4_000_000_000));
    assert_eq!(entry.extended_attributes, [("user.x".to_owned(), b"1\n=2".to_vec())]);
    assert_eq!(entry.modified, SystemTime::UNIX_EPOCH - Duration::from_millis(1500));
}

#[test]
fn invalid_archives_are_rejected_with_the_reason() {
    let file = entry(b'0', "f", b"text", &[]);
    let sparse = |map| [pax(&[("GNU.sparse.size", "10"), ("GNU.sparse.map", map)]), file.clone()].concat();
    let version_1 = pax(&[("GNU.sparse.major", "1"), ("GNU.sparse.realsize", "1")]);
    assert_eq!(read(&sparse("1,2,5,2")).unwrap()[0].1, b"\0te\0\0xt\0\0\0");
    for (archive, reason) in [
        (file[..514].to_vec(), "truncated"),
        (file[..300].to_vec(), "truncated"),
        ([b"g", &file[1..]].concat(), "wrong checksum"),
        (entry(b'0', "f", b"", &[(124, b"9")]), "invalid number"),
        (entry(b'0', "f", b"", &[(124, &[0xff; 12])]), "negative number"),
        (entry(b'x', "f", b"99 a=b\n", &[]), "malformed PAX record"),
        (entry(b'L', "f", b"", &[(124, b"7777777777\0")]), "headers exceed"),
        (entry(b'g', "f", b"", &[]).repeat(10_000), "headers exceed"),
        (entry(b'M', "f", b"", &[]), "another volume"),
        (sparse("5,2,1,2"), "map of a sparse file"),
        (sparse("8,4"), "map of a sparse file"),
        (sparse("0,3"), "map of a sparse file"),
        (sparse("0,4,5"), "map of a sparse file"),
        ([version_1, entry(b'0', "f", &b"99999999\n".repeat(100), &[])].concat(), "segments"),
    ] {
        let error = read(&archive).unwrap_err();
        assert!(error.contains(reason), "{reason}: {error}");
    }
}

#[test]
fn zstd_skippable_frames_and_long_windows_are_read() {
    let mut long = zstd::Encoder::new(Vec::new(), 1).unwrap();
    long.window_log(29).unwrap();
    long.write_all(b"text").unwrap();
    let frame = |text: &[u8]| zstd::encode_all(text, 1).unwrap();
    let skippable = b"\x50\x2a\x4d\x18\x02\0\0\0ab".to_vec();
    let framed = [skippable.clone(), frame(b"te"), skippable.clone(), frame(b"xt"), skippable].concat();
    for compressed in [long.finish().unwrap(), framed] {
        assert_eq!(io::read_to_string(Decompressor::new(&compressed[..]).unwrap()).unwrap(), "text");
    }
}

proptest! {
    /// Whatever a header holds, the reader does not panic and yields no more entries than there are blocks.
    #[test]
    fn arbitrary_headers_are_read_or_rejected(
        flag in prop::sample::select(&b"0125SxLK"[..]),
        fields in prop::collection::vec(
            (prop::sample::select(&[100_usize, 124, 136, 386, 398, 482, 483][..]), "[0-7 \\x00\\xff]{1,6}"),
            0..6,
        ),
        content in "([0-9]{1,2} [a-z.]{0,5}=[0-9.,-]{0,5}\n){0,3}",
    ) {
        let fields: Vec<_> = fields.iter().map(|(at, text)| (*at, text.as_bytes())).collect();
        let archive = entry(flag, "f", content.as_bytes(), &fields).repeat(2);
        prop_assert!(read(&archive).unwrap_or_default().len() <= archive.len() / 512);
    }
}
