//! Entities that are written together.

use std::sync::{Arc, OnceLock, Weak};

use bytes::Bytes;

use super::gzip::Packed;

/// How many things are in a piece at most; on average it is half of it.
const ITEMS_MAX: usize = 128;

/// A thing in a list that is the same for everybody who may see it, because an entity that never changes says all of it.
pub(crate) trait Item: Copy + Send + Sync {
    /// What that is.
    type Entity: Send + Sync + 'static;

    /// The entity, which no other thing of the list has.
    fn entity(&self) -> &Arc<Self::Entity>;
}

impl<T: Send + Sync + 'static> Item for &Arc<T> {
    type Entity = T;

    fn entity(&self) -> &Arc<T> {
        self
    }
}

/// An entity and where it is.
impl<K: Sync, T: Send + Sync + 'static> Item for (&K, &Arc<T>) {
    type Entity = T;

    fn entity(&self) -> &Arc<T> {
        self.1
    }
}

/// How the things of a list are written. In one kind of document there is one way to write an entity in a field.
pub(crate) struct Form<I> {
    separator: &'static [u8],
    /// The field of protobuf that they are in.
    number: u32,
    /// A function alone: it cannot know who reads.
    write: fn(I, u32, &mut Vec<u8>),
}

impl<I> Form<I> {
    /// With commas between them.
    pub(crate) fn json(write: fn(I, u32, &mut Vec<u8>)) -> Self {
        Self { separator: b",", number: 0, write }
    }

    /// Each as this field.
    pub(crate) fn protobuf(number: u32, write: fn(I, u32, &mut Vec<u8>)) -> Self {
        Self { separator: b"", number, write }
    }
}

impl<I> Clone for Form<I> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<I> Copy for Form<I> {}

/// Neighbours in a list.
pub(super) struct Group<I> {
    form: Form<I>,
    items: Vec<I>,
    addresses: Vec<usize>,
}

impl<I: Item> Group<I> {
    pub(super) fn new(form: Form<I>) -> Self {
        Self { form, items: Vec::new(), addresses: Vec::new() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Adds the next one; says whether it is the last of this group. Where groups end depends on what is in them, not on
    /// how many things come before: so a thing that comes or goes changes the group around it, and no other.
    pub(super) fn push(&mut self, item: I) -> bool {
        let address = Arc::as_ptr(item.entity()).addr();
        self.items.push(item);
        self.addresses.push(address);
        let ends = (address as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 58 == 0;
        ends || self.items.len() == ITEMS_MAX
    }
}

/// A group of things, whatever they are.
pub(super) trait Unwritten: Send + Sync {
    /// Where a piece with these things would be on a shelf.
    fn key(&self) -> u64;

    /// Whether a piece has just these things in it.
    fn is_written_in(&self, piece: &Piece) -> bool;

    fn write(&self) -> Piece;
}

impl<I: Item> Unwritten for Group<I> {
    fn key(&self) -> u64 {
        let mix = |key: u64, address: &usize| {
            (key.rotate_left(5) ^ *address as u64).wrapping_mul(0x517c_c1b7_2722_0a95)
        };
        self.addresses.iter().fold(u64::from(self.form.number), mix)
    }

    fn is_written_in(&self, piece: &Piece) -> bool {
        piece.number == self.form.number && piece.entities.are_at(&self.addresses)
    }

    fn write(&self) -> Piece {
        let Form { separator, number, write } = self.form;
        let mut text = Vec::new();
        for item in &self.items {
            text.extend_from_slice(separator);
            write(*item, number, &mut text);
        }
        text.shrink_to_fit();
        let entities: Vec<Weak<I::Entity>> =
            self.items.iter().map(|item| Arc::downgrade(item.entity())).collect();
        Piece {
            key: self.key(),
            number,
            entities: Box::new(entities),
            text: text.into(),
            separator: separator.len(),
            packed: OnceLock::new(),
        }
    }
}

/// The places of entities. As long as these are held nothing else can be there, and who changes such an entity has to
/// move it.
trait Places: Send + Sync {
    fn are_at(&self, addresses: &[usize]) -> bool;
}

impl<T: Send + Sync> Places for Vec<Weak<T>> {
    fn are_at(&self, addresses: &[usize]) -> bool {
        let mut both = self.iter().zip(addresses);
        self.len() == addresses.len() && both.all(|(place, address)| place.as_ptr().addr() == *address)
    }
}

/// Things that are written.
pub(super) struct Piece {
    key: u64,
    number: u32,
    entities: Box<dyn Places>,
    /// With a separator before each.
    text: Bytes,
    separator: usize,
    packed: OnceLock<Packed>,
}

impl Piece {
    pub(super) fn key(&self) -> u64 {
        self.key
    }

    /// The text. Before the first thing of a list there is no separator.
    pub(super) fn text(&self, first: bool) -> Bytes {
        let begin = if first { self.separator } else { 0 };
        self.text.slice(begin..)
    }

    /// What stands between this and the piece before it.
    pub(super) fn separator(&self) -> &[u8] {
        &self.text[..self.separator]
    }

    /// The text without the separator before it, packed; worked out once.
    pub(super) fn packed(&self) -> &Packed {
        self.packed.get_or_init(|| Packed::new(&self.text[self.separator..]))
    }
}
