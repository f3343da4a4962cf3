//! Fuzz targets, one for each parser of untrusted input. Each accepts arbitrary bytes, and panics if the
//! parser panics or violates an invariant.
//!
//! `cargo test` runs them on the corpus in `tests/corpus` and on random mutations of it; `.ci/fuzz` searches
//! for new inputs.

use libprocess_stout::recordio::{Decoder, encode};

use crate::Upid;
use crate::http::fuzz as http;
use crate::sync::Rate;
use crate::trace::TraceContext;

/// A fuzz target: runs one parser on the given bytes.
pub type Feed = fn(&[u8]);

/// The fuzz targets, keyed by the name of their corpus directory.
pub const TARGETS: [(&str, Feed); 11] = [
    ("upid", upid),
    ("rate", rate),
    ("traceparent", traceparent),
    ("recordio", recordio),
    ("url", http::url),
    ("head", http::head),
    ("connection", http::connection),
    ("range", http::range),
    ("gzip", http::gzip),
    ("accept", http::accept),
    ("credentials", http::credentials),
];

/// A parsed PID round-trips through its text form.
fn upid(bytes: &[u8]) {
    if let Ok(upid) = String::from_utf8_lossy(bytes).parse::<Upid>() {
        assert_eq!(upid.to_string().parse(), Ok(upid));
    }
}

/// Every parsed rate has a computable interval.
fn rate(bytes: &[u8]) {
    if let Ok(rate) = String::from_utf8_lossy(bytes).parse::<Rate>() {
        let _ = rate.interval();
    }
}

/// A parsed trace context round-trips, as far as the fields of version 0 are concerned.
fn traceparent(bytes: &[u8]) {
    if let Some(context) = TraceContext::from_bytes(bytes) {
        assert_ne!((context.trace_id(), context.span_id()), (0, 0));
        let text = context.to_string();
        assert_eq!(bytes.get(2..53), text.as_bytes().get(2..53));
        assert_eq!(text.parse(), Ok(context));
    }
}

/// A stream decodes to the same records however it is split, and the records encode to the same stream except
/// for leading zeros in lengths. The first byte sets the chunk size.
fn recordio(bytes: &[u8]) {
    let Some((&size, stream)) = bytes.split_first() else { return };
    let mut whole = Decoder::new(1 << 10);
    let records = whole.push(stream);
    let (mut pieces, mut got) = (Decoder::new(1 << 10), Vec::new());
    let ended = stream.chunks(usize::from(size).max(1)).try_for_each(|piece| {
        got.extend(pieces.push(piece)?);
        Ok(())
    });
    match records {
        Ok(records) => {
            assert_eq!((&got, ended), (&records, Ok(())));
            assert_eq!(pieces.finish(), whole.finish());
            let again = records.iter().flat_map(|record| encode(record)).collect::<Vec<_>>();
            assert!(again.len() <= stream.len());
            assert_eq!(Decoder::new(1 << 10).push(&again), Ok(records));
        }
        Err(error) => assert_eq!(ended, Err(error)),
    }
}

#[cfg(test)]
mod tests {
    use std::path::{Path, PathBuf};

    use proptest::prelude::*;

    use super::*;

    /// Returns the corpus of a target, sorted by file name.
    fn corpus(target: &str) -> Vec<(PathBuf, Vec<u8>)> {
        let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/corpus").join(target);
        let entries =
            std::fs::read_dir(&directory).unwrap_or_else(|error| panic!("{}: {error}", directory.display()));
        let mut files: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
        files.sort();
        files.into_iter().map(|path| (path.clone(), std::fs::read(path).unwrap())).collect()
    }

    #[test]
    fn every_parser_handles_its_corpus() {
        for (target, feed) in TARGETS {
            for (path, bytes) in corpus(target) {
                let fed = std::panic::catch_unwind(|| feed(&bytes));
                assert!(fed.is_ok(), "{}", path.display());
            }
        }
    }

    /// A mutation: its position, its kind and a byte operand.
    type Edit = (prop::sample::Index, u8, u8);

    fn edited(mut bytes: Vec<u8>, edits: &[Edit]) -> Vec<u8> {
        for (place, kind, byte) in edits {
            if bytes.is_empty() {
                bytes.push(*byte);
                continue;
            }
            let at = place.index(bytes.len());
            match kind % 5 {
                0 => bytes[at] = *byte,
                1 => bytes.insert(at, *byte),
                2 => drop(bytes.remove(at)),
                3 => bytes.truncate(at),
                _ => {
                    let again = bytes[at..].to_vec();
                    bytes.extend_from_slice(&again[..again.len().min(usize::from(*byte))]);
                }
            }
        }
        bytes
    }

    proptest! {
        #[test]
        fn parser_invariants_hold_for_mutated_corpus_entries(
            entry in any::<prop::sample::Index>(),
            edits in prop::collection::vec(any::<Edit>(), 0..8),
        ) {
            for (target, feed) in TARGETS {
                let mut corpus = corpus(target);
                let (_, bytes) = corpus.swap_remove(entry.index(corpus.len()));
                feed(&edited(bytes, &edits));
            }
        }

        #[test]
        fn parser_invariants_hold_for_arbitrary_bytes(bytes in prop::collection::vec(any::<u8>(), 0..64)) {
            TARGETS.iter().for_each(|(_, feed)| feed(&bytes));
        }
    }
}
