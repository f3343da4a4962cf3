//! Groups of entities that are serialized and cached together.

use std::cell::RefCell;
use std::sync::{Arc, OnceLock, Weak};

use bytes::Bytes;

use super::gzip::Compressed;

/// The maximum number of items in a fragment. The average is about half of this.
const ITEMS_MAX: usize = 128;

thread_local! {
    /// Holds a fragment until its size is known. A buffer of its own would be copied each time it grows, and
    /// keep its spare capacity.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// A list item whose serialization depends only on an immutable entity, and is therefore the same for every
/// client that may view it.
pub(crate) trait Item: Copy + Send + Sync {
    /// The type of the entity.
    type Entity: Send + Sync + 'static;

    /// Returns the entity, which must be unique within the list.
    fn entity(&self) -> &Arc<Self::Entity>;
}

impl<T: Send + Sync + 'static> Item for &Arc<T> {
    type Entity = T;

    fn entity(&self) -> &Arc<T> {
        self
    }
}

/// An entity with its key.
impl<K: Sync, T: Send + Sync + 'static> Item for (&K, &Arc<T>) {
    type Entity = T;

    fn entity(&self) -> &Arc<T> {
        self.1
    }
}

/// The serialization format of list items. Within one kind of document, an entity in a given field must
/// always use the same format.
pub(crate) struct ItemFormat<I> {
    separator: &'static [u8],
    /// The protobuf field number of the items.
    number: u32,
    /// A function pointer rather than a closure, so that the output cannot depend on the client.
    write: fn(I, u32, &mut Vec<u8>),
}

impl<I> ItemFormat<I> {
    /// Returns a format that separates items with commas.
    pub(crate) fn json(write: fn(I, u32, &mut Vec<u8>)) -> Self {
        Self { separator: b",", number: 0, write }
    }

    /// Returns a format that writes each item as field `number`.
    pub(crate) fn protobuf(number: u32, write: fn(I, u32, &mut Vec<u8>)) -> Self {
        Self { separator: b"", number, write }
    }
}

impl<I> Clone for ItemFormat<I> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<I> Copy for ItemFormat<I> {}

/// Consecutive list items.
pub(super) struct Group<I> {
    format: ItemFormat<I>,
    items: Vec<I>,
    addresses: Vec<usize>,
}

impl<I: Item> Group<I> {
    pub(super) fn new(format: ItemFormat<I>) -> Self {
        Self { format, items: Vec::new(), addresses: Vec::new() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Adds an item and returns whether it ends the group. Boundaries depend on the items rather than on
    /// their positions, so inserting or removing an item changes only the group around it.
    pub(super) fn push(&mut self, item: I) -> bool {
        let address = Arc::as_ptr(item.entity()).addr();
        self.items.push(item);
        self.addresses.push(address);
        let ends = (address as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 58 == 0;
        ends || self.items.len() == ITEMS_MAX
    }
}

/// A type-erased group of items that has not been serialized yet.
pub(super) trait PendingFragment: Send + Sync {
    /// Returns the cache key of the fragment for these items.
    fn key(&self) -> u64;

    /// Returns whether `fragment` contains exactly these items.
    fn matches(&self, fragment: &Fragment) -> bool;

    fn write(&self) -> Fragment;
}

impl<I: Item> PendingFragment for Group<I> {
    fn key(&self) -> u64 {
        let mix = |key: u64, address: &usize| {
            (key.rotate_left(5) ^ *address as u64).wrapping_mul(0x517c_c1b7_2722_0a95)
        };
        self.addresses.iter().fold(u64::from(self.format.number), mix)
    }

    fn matches(&self, fragment: &Fragment) -> bool {
        fragment.number == self.format.number && fragment.entities.are_at(&self.addresses)
    }

    fn write(&self) -> Fragment {
        let ItemFormat { separator, number, write } = self.format;
        let text = BUFFER.with_borrow_mut(|buffer| {
            buffer.clear();
            for item in &self.items {
                buffer.extend_from_slice(separator);
                write(*item, number, buffer);
            }
            Bytes::copy_from_slice(buffer)
        });
        let entities: Vec<Weak<I::Entity>> =
            self.items.iter().map(|item| Arc::downgrade(item.entity())).collect();
        Fragment {
            key: self.key(),
            number,
            entities: Box::new(entities),
            text,
            separator: separator.len(),
            compressed: OnceLock::new(),
        }
    }
}

/// Weak references that pin the addresses of entities. While they are held, no other entity can reuse an
/// address, and modifying an entity moves it to a new one.
trait EntityAddresses: Send + Sync {
    fn are_at(&self, addresses: &[usize]) -> bool;
}

impl<T: Send + Sync> EntityAddresses for Vec<Weak<T>> {
    fn are_at(&self, addresses: &[usize]) -> bool {
        let mut both = self.iter().zip(addresses);
        self.len() == addresses.len() && both.all(|(entity, address)| entity.as_ptr().addr() == *address)
    }
}

/// A serialized group of items.
pub(super) struct Fragment {
    key: u64,
    number: u32,
    entities: Box<dyn EntityAddresses>,
    /// The serialized items, each preceded by a separator.
    text: Bytes,
    separator: usize,
    compressed: OnceLock<Compressed>,
}

impl Fragment {
    pub(super) fn key(&self) -> u64 {
        self.key
    }

    /// Returns the text, without the leading separator if the fragment is the `first` of its list.
    pub(super) fn text(&self, first: bool) -> Bytes {
        let begin = if first { self.separator } else { 0 };
        self.text.slice(begin..)
    }

    /// Returns the separator between this fragment and the previous one.
    pub(super) fn separator(&self) -> &[u8] {
        &self.text[..self.separator]
    }

    /// Returns the compressed text without the leading separator. The result is cached.
    pub(super) fn compressed(&self) -> &Compressed {
        self.compressed.get_or_init(|| Compressed::new(&self.text[self.separator..]))
    }
}
