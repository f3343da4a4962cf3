//! Incremental rendering of large documents.
//!
//! Little of a large cluster changes between two requests. A [`DocumentBuilder`] therefore serializes
//! entities in fragments, and reuses fragments of the previous response from a [`FragmentCache`]. A fragment
//! is keyed by the identity of its entities, which are immutable while shared. A cached fragment thus matches
//! only a client that sees exactly those entities, and the function that serializes it has no other input, in
//! particular not the client's identity.
//!
//! The cache holds weak references, so modifying an entity moves it to a new address and no explicit
//! invalidation is needed. A fragment covers dozens of entities, because caching each one separately would
//! add hundreds of thousands of allocations.

mod fragment;
mod gzip;

use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use libprocess::http::header::{CONTENT_ENCODING, VARY};
use libprocess::http::{Body, Parts, Response};
use mesos_api::protobuf::put_head;
use mesos_daemon::background;

use fragment::{Fragment, Group, PendingFragment};
pub(crate) use fragment::{Item, ItemFormat};

/// Smaller documents are sent as a single buffer, which the HTTP server compresses itself.
const LARGE_DOCUMENT_BYTES: usize = 64 << 10;

/// A builder that collects the parts of a document before they are serialized.
#[derive(Default)]
pub(crate) struct DocumentBuilder<'a> {
    parts: Vec<Part<'a>>,
    /// The text that follows the last part.
    text: Vec<u8>,
}

enum Part<'a> {
    Text(Vec<u8>),
    /// Consecutive list items, and whether they start the list.
    Group(Box<dyn PendingFragment + 'a>, bool),
    /// The start of a nested protobuf message with this field number. It extends to the matching
    /// `MessageEnd`.
    MessageStart(u32),
    MessageEnd,
}

/// A serialized part.
enum Section {
    Text(Bytes),
    /// A fragment, and whether it starts its list.
    Fragment(Arc<Fragment>, bool),
}

impl Section {
    fn len(&self) -> usize {
        match self {
            Self::Text(text) => text.len(),
            Self::Fragment(fragment, first) => fragment.text(*first).len(),
        }
    }
}

impl<'a> DocumentBuilder<'a> {
    /// Returns the buffer for appending text to the document.
    pub(crate) fn text(&mut self) -> &mut Vec<u8> {
        &mut self.text
    }

    fn push(&mut self, part: Part<'a>) {
        if !self.text.is_empty() {
            self.parts.push(Part::Text(std::mem::take(&mut self.text)));
        }
        self.parts.push(part);
    }

    /// Appends list items, with separators if the format has them.
    pub(crate) fn items<I: Item + 'a>(&mut self, items: impl Iterator<Item = I>, format: ItemFormat<I>) {
        let mut first = self.text.last() == Some(&b'[');
        let mut group = Group::new(format);
        for item in items {
            if group.push(item) {
                let full = std::mem::replace(&mut group, Group::new(format));
                self.push(Part::Group(Box::new(full), first));
                first = false;
            }
        }
        if !group.is_empty() {
            self.push(Part::Group(Box::new(group), first));
        }
    }

    /// Appends a nested protobuf message whose contents are added by `fill`.
    pub(crate) fn message(&mut self, number: u32, fill: impl FnOnce(&mut Self)) {
        self.push(Part::MessageStart(number));
        fill(self);
        self.push(Part::MessageEnd);
    }

    /// Serializes the document, reusing fragments from `cache`, and returns it with the cache for the next
    /// document. A large document is gzip-compressed if `compressed` is set.
    pub(crate) fn write(mut self, cache: &FragmentCache, compressed: bool) -> (Document, FragmentCache) {
        if !self.text.is_empty() {
            self.parts.push(Part::Text(std::mem::take(&mut self.text)));
        }
        let groups = self.parts.iter().filter_map(|part| match part {
            Part::Group(group, _) => Some(&**group),
            _ => None,
        });
        let mut missing = Vec::new();
        let mut fragments: Vec<Option<Arc<Fragment>>> = Vec::new();
        for group in groups {
            let found = cache.find(group);
            if found.is_none() {
                missing.push(group);
            }
            fragments.push(found);
        }
        let mut written = background::each(&missing, |group| Arc::new(group.write())).into_iter();
        let fragments: Vec<Arc<Fragment>> =
            fragments.into_iter().filter_map(|found| found.or_else(|| written.next())).collect();
        let next = fragments.iter().cloned().collect();
        (Document::new(&assemble(self.parts, fragments), compressed), next)
    }
}

/// Assembles the parts into sections. Works backward, because a message's length precedes its contents.
fn assemble(parts: Vec<Part<'_>>, mut fragments: Vec<Arc<Fragment>>) -> Vec<Section> {
    let mut sections = Vec::with_capacity(parts.len());
    // The lengths so far of the messages whose start has not been reached, innermost last.
    let mut lengths = Vec::new();
    for part in parts.into_iter().rev() {
        let section = match part {
            Part::Text(text) => Section::Text(text.into()),
            Part::Group(_, first) => match fragments.pop() {
                Some(fragment) => Section::Fragment(fragment, first),
                None => continue, // Unreachable: every group has a fragment.
            },
            Part::MessageEnd => {
                lengths.push(0);
                continue;
            }
            Part::MessageStart(number) => {
                let mut head = Vec::new();
                put_head(&mut head, number, lengths.pop().unwrap_or_default());
                Section::Text(head.into())
            }
        };
        // A section counts toward the length of every enclosing message.
        lengths.iter_mut().for_each(|length| *length += section.len());
        sections.push(section);
    }
    sections.reverse();
    sections
}

/// The fragments of the most recent document of one kind.
#[derive(Default)]
pub(crate) struct FragmentCache {
    fragments: HashMap<u64, Arc<Fragment>>,
    bytes: usize,
}

impl FragmentCache {
    /// Returns the total size of the cached text in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    fn find(&self, group: &dyn PendingFragment) -> Option<Arc<Fragment>> {
        self.fragments.get(&group.key()).filter(|fragment| group.matches(fragment)).cloned()
    }
}

impl FromIterator<Arc<Fragment>> for FragmentCache {
    fn from_iter<I: IntoIterator<Item = Arc<Fragment>>>(fragments: I) -> Self {
        let mut cache = Self::default();
        for fragment in fragments {
            cache.bytes += fragment.text(false).len();
            cache.fragments.insert(fragment.key(), fragment);
        }
        cache
    }
}

/// A serialized document. Clones share its buffers.
#[derive(Clone, Debug)]
pub(crate) struct Document {
    parts: Arc<[Bytes]>,
    compressed: bool,
}

impl Document {
    fn new(sections: &[Section], compressed: bool) -> Self {
        let length: usize = sections.iter().map(Section::len).sum();
        if compressed && length >= LARGE_DOCUMENT_BYTES {
            return Self { parts: gzip::compress(sections).into(), compressed };
        }
        let texts = sections.iter().map(|section| match section {
            Section::Text(text) => text.clone(),
            Section::Fragment(fragment, first) => fragment.text(*first),
        });
        if length >= LARGE_DOCUMENT_BYTES {
            return Self { parts: texts.collect(), compressed: false };
        }
        let mut whole = Vec::with_capacity(length);
        texts.for_each(|text| whole.extend_from_slice(&text));
        Self { parts: [Bytes::from(whole)].into(), compressed: false }
    }

    /// Returns the document's bytes as consecutive buffers.
    pub(crate) fn parts(&self) -> &Arc<[Bytes]> {
        &self.parts
    }

    /// Returns a `200 OK` response with the document as its body.
    pub(crate) fn response(&self, content_type: &str) -> Response {
        if let [whole] = &*self.parts {
            return Response::ok().with_body(content_type, whole.clone());
        }
        let mut response = Response::ok().with_body(content_type, Bytes::new());
        response.body = Body::Parts(Parts::from(Arc::clone(&self.parts)));
        // Other clients may receive a different encoding.
        response = response.with_header(VARY, "Accept-Encoding");
        if self.compressed { response.with_header(CONTENT_ENCODING, "gzip") } else { response }
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    fn write_text(text: &Arc<String>, _number: u32, out: &mut Vec<u8>) {
        out.extend_from_slice(text.as_bytes());
    }

    fn document_of(texts: &[Arc<String>]) -> DocumentBuilder<'_> {
        let mut builder = DocumentBuilder::default();
        builder.text().extend_from_slice(b"{\"texts\":[");
        builder.items(texts.iter(), ItemFormat::json(write_text));
        builder.text().extend_from_slice(b"]}");
        builder
    }

    fn texts(count: usize) -> Vec<Arc<String>> {
        (0..count).map(|number| Arc::new(format!("\"text {number} {}\"", "x".repeat(100)))).collect()
    }

    fn expected(texts: &[Arc<String>]) -> String {
        let texts: Vec<&str> = texts.iter().map(|text| text.as_str()).collect();
        format!("{{\"texts\":[{}]}}", texts.join(","))
    }

    fn whole(document: &Document) -> Vec<u8> {
        document.parts().concat()
    }

    #[test]
    fn any_number_of_fragments_forms_one_list() {
        for count in [0, 1, 2, 1000] {
            let texts = texts(count);
            let (document, _) = document_of(&texts).write(&FragmentCache::default(), false);
            assert_eq!(String::from_utf8(whole(&document)).unwrap(), expected(&texts), "{count}");
        }
    }

    #[test]
    fn only_changed_fragments_are_serialized_again() {
        let mut texts = texts(5000);
        let (_, cache) = document_of(&texts).write(&FragmentCache::default(), false);
        *Arc::make_mut(&mut texts[2500]) = "\"another\"".to_owned();
        let (document, next) = document_of(&texts).write(&cache, false);
        assert_eq!(String::from_utf8(whole(&document)).unwrap(), expected(&texts));
        let kept = next.fragments.values().filter(|fragment| {
            cache.fragments.get(&fragment.key()).is_some_and(|before| Arc::ptr_eq(before, fragment))
        });
        let (kept, all) = (kept.count(), next.fragments.len());
        // Fragment boundaries near the changed item may have moved.
        assert!(kept < all && kept > all / 2, "{kept} of {all}");
    }

    /// A client with restricted visibility must not receive fragments cached for a client that sees more.
    #[test]
    fn cached_fragment_with_extra_items_is_not_reused() {
        let texts = texts(1000);
        let (_, cache) = document_of(&texts).write(&FragmentCache::default(), false);
        let fewer: Vec<Arc<String>> = texts.iter().step_by(2).cloned().collect();
        let (document, _) = document_of(&fewer).write(&cache, false);
        assert_eq!(String::from_utf8(whole(&document)).unwrap(), expected(&fewer));
    }

    #[test]
    fn compressed_document_decompresses_to_the_original() {
        let texts = texts(2000);
        let (_, cache) = document_of(&texts).write(&FragmentCache::default(), false);
        let (document, _) = document_of(&texts).write(&cache, true);
        let compressed = whole(&document);
        let mut decompressed = String::new();
        // The output must be a single gzip member, because many clients read only the first.
        flate2::read::GzDecoder::new(&compressed[..]).read_to_string(&mut decompressed).unwrap();
        assert_eq!(decompressed, expected(&texts));
        assert!(compressed.len() < decompressed.len() / 4, "{} of {}", compressed.len(), decompressed.len());
        let response = document.response("application/json");
        assert_eq!(response.headers[CONTENT_ENCODING], "gzip");
    }

    #[test]
    fn nested_messages_have_correct_length_prefixes() {
        fn write_field(text: &Arc<String>, number: u32, out: &mut Vec<u8>) {
            put_head(out, number, text.len());
            out.extend_from_slice(text.as_bytes());
        }
        let texts = texts(3);
        let mut builder = DocumentBuilder::default();
        builder.text().extend_from_slice(&[0x08, 1]);
        builder.message(2, |builder| {
            builder.message(3, |builder| builder.items(texts.iter(), ItemFormat::protobuf(20, write_field)));
            builder.message(4, |_| {});
        });
        let (document, _) = builder.write(&FragmentCache::default(), false);
        let bytes = whole(&document);
        let message = |bytes: &[u8], number: u32| {
            let found = mesos_api::protobuf::fields(bytes).find(|field| field.number == number);
            match found.map(|field| field.value) {
                Some(mesos_api::protobuf::Value::Bytes(message)) => message.to_vec(),
                other => panic!("{number}: {other:?}"),
            }
        };
        let outer = message(&bytes, 2);
        assert_eq!(message(&outer, 4), b"");
        let inner = message(&outer, 3);
        assert_eq!(mesos_api::protobuf::fields(&inner).count(), 3);
        assert_eq!(message(&inner, 20), texts[0].as_bytes());
    }
}
