//! Memory for nodes, in pages: nodes are taken from a page one after the other, and a page is used again when all
//! of its nodes are free.
//!
//! So the messages that wait for an actor lie in memory as they were sent, and the processor fetches them
//! ahead, however long the program runs. Lists of single free nodes get out of order with time, and then each message
//! of a long mailbox is a miss. The price is that a message which waits for long keeps its page.
//!
//! Each thread has a page that it takes nodes from, and a few free ones. Behind them is a depot, so that nodes which one
//! thread takes and another one frees find their way back at the price of one lock for many messages. The depot keeps the
//! pages of the blocks that came first, and few others: the rest go home to their block, which is freed once all its pages
//! are back. (To keep any pages up to a number would keep a block for each.)

#[cfg(not(libprocess_loom))]
pub(super) use cached::{give_back, take};

/// The size and alignment of a node.
pub(super) const NODE_BYTES: usize = 64;

#[cfg(not(libprocess_loom))]
mod cached {
    use std::alloc::{Layout, alloc, dealloc, handle_alloc_error};
    use std::cell::UnsafeCell;
    use std::num::NonZero;
    use std::ptr::{self, NonNull};
    use std::sync::atomic::{AtomicU32, Ordering};

    use parking_lot::Mutex;

    use super::NODE_BYTES;
    use crate::mailbox::will_write;

    /// So many nodes are on their way into the cache before they are taken.
    const FETCHED_AHEAD: u32 = 6;
    const PAGE_BYTES: usize = 4 << 10;
    /// The first place of a page is its header.
    const PAGE_NODES: u32 = (PAGE_BYTES / NODE_BYTES) as u32 - 1;
    const BLOCK_PAGES: u32 = 16;
    const BLOCK_BYTES: usize = BLOCK_PAGES as usize * PAGE_BYTES;
    const BLOCK_LAYOUT: Layout = match Layout::from_size_align(BLOCK_BYTES, BLOCK_BYTES) {
        Ok(layout) => layout,
        Err(_) => panic!("the layout of a block is valid"),
    };
    /// So many free pages stay with a thread.
    const KEPT_PAGES: usize = 8;
    /// So many blocks are never freed: 64 MiB.
    const LASTING_BLOCKS: usize = 1 << 10;
    /// A depot that has fewer pages keeps those of other blocks, too: 16 MiB, if each is of another one.
    const DEPOT_PAGES_MIN: usize = 256;
    /// Of so many pages a thread counts what it frees before it tells the page: several threads send to one actor.
    const TALLIES: usize = 8;
    /// A mailbox keeps a count where addresses have no bits.
    const ADDRESS_BITS: u32 = 48;

    struct Header {
        /// How many nodes of the page were taken and are free again, as far as it was told.
        free: AtomicU32,
        /// In the first page of a block: how many of its pages have come home. One that has is not used again.
        home: AtomicU32,
        /// Whether its block is never freed. Written once, before anybody has the page.
        lasts: bool,
    }

    /// A page whose nodes are all free, or one that is not known to be used.
    type Page = NonNull<Header>;

    #[inline]
    fn page_of(node: NonNull<u8>) -> Page {
        // No page is at address 0, since a node comes after its header.
        let begin =
            |address: NonZero<usize>| NonZero::new(address.get() & !(PAGE_BYTES - 1)).unwrap_or(address);
        node.map_addr(begin).cast()
    }

    /// Says that so many more nodes of a page are free, and whether that is all of them.
    ///
    /// # Safety
    ///
    /// They are nodes of the page, and are not used any more.
    unsafe fn add_free(page: Page, nodes: u32) -> bool {
        // SAFETY: a page lives as long as some of its nodes are not free. Release hands what was done with them to
        // who finds the page free, and acquire is the other end of that.
        nodes == PAGE_NODES
            || unsafe { page.as_ref() }.free.fetch_add(nodes, Ordering::AcqRel) + nodes == PAGE_NODES
    }

    /// Gives a page back to its block.
    fn go_home(page: Page) {
        let block = page.as_ptr().map_addr(|address| address & !(BLOCK_BYTES - 1));
        // SAFETY: a block begins with a page, and lives until all its pages are home; this one is not yet.
        if unsafe { (*block).home.fetch_add(1, Ordering::AcqRel) } + 1 == BLOCK_PAGES {
            // SAFETY: it was allocated with this layout, and who comes home last frees it.
            unsafe { dealloc(block.cast(), BLOCK_LAYOUT) };
        }
    }

    /// The part of a page that was not taken yet.
    struct Rest {
        next: *mut u8,
        nodes: u32,
    }

    impl Rest {
        const NONE: Self = Self { next: ptr::null_mut(), nodes: 0 };

        /// Goes on with a free page: gives its first node.
        fn refill(&mut self, page: Page) -> NonNull<u8> {
            // SAFETY: the page is free, so that it is ours with all its nodes; it is larger than two of them.
            unsafe {
                (*page.as_ptr()).free = AtomicU32::new(0);
                let first = page.cast::<u8>().add(NODE_BYTES);
                (1..=FETCHED_AHEAD as usize + 1)
                    .for_each(|node| will_write(first.addr().get() + node * NODE_BYTES));
                *self = Self { next: first.add(NODE_BYTES).as_ptr(), nodes: PAGE_NODES - 1 };
                first
            }
        }

        /// Upwards, as the processor fetches ahead.
        #[inline]
        fn take(&mut self) -> Option<NonNull<u8>> {
            self.nodes = self.nodes.checked_sub(1)?;
            let node = NonNull::new(self.next);
            self.next = self.next.wrapping_add(NODE_BYTES);
            if self.nodes > FETCHED_AHEAD {
                will_write(self.next.addr() + FETCHED_AHEAD as usize * NODE_BYTES);
            }
            node
        }
    }

    /// Free pages that no thread has.
    struct Depot {
        pages: Vec<Page>,
        /// How many more blocks are to last.
        lasting: usize,
        /// For threads whose cache is gone.
        rest: Rest,
    }

    // SAFETY: all of it is free memory that belongs to the depot.
    unsafe impl Send for Depot {}

    static DEPOT: Mutex<Depot> =
        Mutex::new(Depot { pages: Vec::new(), lasting: LASTING_BLOCKS, rest: Rest::NONE });

    impl Depot {
        fn page(&mut self) -> Page {
            if let Some(page) = self.pages.pop() {
                return page;
            }
            // SAFETY: the layout is not empty.
            let Some(block) = NonNull::new(unsafe { alloc(BLOCK_LAYOUT) }) else {
                handle_alloc_error(BLOCK_LAYOUT)
            };
            assert!(
                (block.addr().get() + BLOCK_BYTES - 1) >> ADDRESS_BITS == 0,
                "memory above 2^{ADDRESS_BITS}"
            );
            let lasts = self.lasting > 0;
            self.lasting -= usize::from(lasts);
            for page in (0..BLOCK_PAGES as usize).rev() {
                // SAFETY: the page lies in the block, which is new, and is aligned and larger than the header.
                let page = unsafe { block.add(page * PAGE_BYTES).cast::<Header>() };
                // SAFETY: as above.
                unsafe { page.write(Header { free: AtomicU32::new(0), home: AtomicU32::new(0), lasts }) };
                self.pages.push(page);
            }
            self.pages.pop().expect("a block has pages")
        }

        fn take(&mut self) -> NonNull<u8> {
            match self.rest.take() {
                Some(node) => node,
                None => {
                    let page = self.page();
                    self.rest.refill(page)
                }
            }
        }

        fn keep(&mut self, page: Page) {
            // SAFETY: a page lives until it has gone home.
            let lasts = unsafe { page.as_ref() }.lasts;
            if lasts || self.pages.len() < DEPOT_PAGES_MIN { self.pages.push(page) } else { go_home(page) }
        }
    }

    /// How many nodes of a page a thread has freed and not told the page.
    #[derive(Clone, Copy)]
    struct Tally {
        page: Option<Page>,
        nodes: u32,
    }

    impl Tally {
        const NONE: Self = Self { page: None, nodes: 0 };

        /// Tells the page; gives it back if it is free.
        fn tell(self) -> Option<Page> {
            // SAFETY: so many nodes of the page were given back to this thread.
            self.page.filter(|page| unsafe { add_free(*page, self.nodes) })
        }
    }

    /// What one thread has.
    struct Cache {
        rest: Rest,
        tallies: [Tally; TALLIES],
        kept: Vec<Page>,
    }

    impl Cache {
        #[cold]
        fn refill(&mut self) -> NonNull<u8> {
            let page = self.kept.pop().unwrap_or_else(|| DEPOT.lock().page());
            self.rest.refill(page)
        }

        #[inline]
        fn give_back(&mut self, node: NonNull<u8>) {
            let page = page_of(node);
            let tally = &mut self.tallies[page.addr().get() / PAGE_BYTES % TALLIES];
            if tally.page == Some(page) {
                tally.nodes += 1;
                return;
            }
            let before = std::mem::replace(tally, Tally { page: Some(page), nodes: 1 });
            self.settle(before);
        }

        /// Tells a page what was freed of it, and keeps it if that is all.
        #[cold]
        fn settle(&mut self, tally: Tally) {
            let Some(page) = tally.tell() else { return };
            if self.kept.len() == KEPT_PAGES {
                let mut depot = DEPOT.lock();
                self.kept.drain(..).for_each(|page| depot.keep(page));
            }
            self.kept.push(page);
        }
    }

    impl Drop for Cache {
        /// A thread that ends leaves what it has to the others.
        fn drop(&mut self) {
            let mut free: Vec<_> = self.tallies.iter().filter_map(|tally| tally.tell()).collect();
            free.append(&mut self.kept);
            while let Some(node) = self.rest.take() {
                free.extend(Tally { page: Some(page_of(node)), nodes: 1 }.tell());
            }
            let mut depot = DEPOT.lock();
            free.into_iter().for_each(|page| depot.keep(page));
        }
    }

    thread_local! {
        static CACHE: UnsafeCell<Cache> =
            const { UnsafeCell::new(Cache { rest: Rest::NONE, tallies: [Tally::NONE; TALLIES], kept: Vec::new() }) };
    }

    /// Memory for one node.
    #[inline]
    pub(in super::super) fn take() -> NonNull<u8> {
        let taken = CACHE.try_with(|cache| {
            // SAFETY: the cell is only reached here and in `give_back`, by its own thread, and
            // nothing that runs meanwhile calls either of them.
            let cache = unsafe { &mut *cache.get() };
            cache.rest.take().unwrap_or_else(|| cache.refill())
        });
        // The thread is ending, and its cache is gone.
        taken.unwrap_or_else(|_| take_from_depot())
    }

    #[cold]
    fn take_from_depot() -> NonNull<u8> {
        DEPOT.lock().take()
    }

    /// Takes memory back that came from [`take`].
    ///
    /// # Safety
    ///
    /// It comes from `take`, and is not used any more.
    #[inline]
    pub(in super::super) unsafe fn give_back(node: NonNull<u8>) {
        let kept = CACHE.try_with(|cache| {
            // SAFETY: as in `take`.
            unsafe { &mut *cache.get() }.give_back(node);
        });
        if kept.is_err() {
            give_to_depot(node);
        }
    }

    #[cold]
    fn give_to_depot(node: NonNull<u8>) {
        if let Some(page) = (Tally { page: Some(page_of(node)), nodes: 1 }).tell() {
            DEPOT.lock().keep(page);
        }
    }

    #[cfg(test)]
    mod tests {
        use std::collections::HashSet;

        use super::*;

        fn take_many(count: usize) -> Vec<usize> {
            (0..count).map(|_| take().as_ptr().expose_provenance()).collect()
        }

        fn give_many_back(taken: impl IntoIterator<Item = usize>) {
            for address in taken {
                let node = NonNull::new(ptr::with_exposed_provenance_mut(address)).unwrap();
                // SAFETY: it was taken, and handed over.
                unsafe { give_back(node) };
            }
        }

        #[test]
        fn nodes_that_other_threads_free_are_used_again_in_order() {
            let mut known = HashSet::new();
            let mut fewest_new = usize::MAX;
            for _ in 0..20 {
                let taken = take_many(50_000);
                assert!(taken.iter().all(|address| address.is_multiple_of(NODE_BYTES)));
                assert_eq!(taken.iter().collect::<HashSet<_>>().len(), taken.len());
                let follow = taken.windows(2).filter(|pair| pair[1] == pair[0] + NODE_BYTES).count();
                assert!(follow > taken.len() * 9 / 10, "{follow} are where the processor expects them");
                let new = taken.iter().filter(|address| known.insert(**address)).count();
                fewest_new = fewest_new.min(new);
                let (even, odd): (Vec<_>, Vec<_>) =
                    taken.into_iter().partition(|address| (address / NODE_BYTES).is_multiple_of(2));
                let freeing = [even, odd].map(|part| std::thread::spawn(move || give_many_back(part)));
                freeing.into_iter().for_each(|thread| thread.join().unwrap());
            }
            // Other tests take nodes, too, but not in every round.
            assert!(fewest_new < 10_000, "{fewest_new} nodes and more are new in each round");
        }

        #[test]
        fn few_blocks_stay_after_a_burst_in_whatever_order_its_pages_are_freed() {
            let mut depot = Depot { pages: Vec::new(), lasting: 10, rest: Rest::NONE };
            let mut pages: Vec<_> = (0..1000 * BLOCK_PAGES).map(|_| depot.page()).collect();
            pages.sort_by_key(|page| page.addr().get() % BLOCK_BYTES);
            pages.into_iter().for_each(|page| depot.keep(page));
            let blocks: HashSet<_> = depot.pages.iter().map(|page| page.addr().get() / BLOCK_BYTES).collect();
            assert!(blocks.len() <= 10 + DEPOT_PAGES_MIN, "{}", blocks.len());
            depot.pages.into_iter().for_each(go_home);
        }

        #[test]
        fn block_whose_pages_are_all_home_is_freed() {
            let mut depot = Depot { pages: Vec::new(), lasting: 0, rest: Rest::NONE };
            let pages: Vec<_> = (0..BLOCK_PAGES).map(|_| depot.page()).collect();
            assert!(depot.pages.is_empty());
            // A leak checker sees it otherwise.
            pages.into_iter().for_each(go_home);
        }
    }
}

/// Without a cache, so that loom sees what is freed and used again.
#[cfg(libprocess_loom)]
mod plain {
    use std::alloc::{Layout, alloc, dealloc};
    use std::ptr::NonNull;

    const LAYOUT: Layout = match Layout::from_size_align(super::NODE_BYTES, super::NODE_BYTES) {
        Ok(layout) => layout,
        Err(_) => panic!("the layout of a node is valid"),
    };

    pub(in super::super) fn take() -> NonNull<u8> {
        // SAFETY: the layout is not empty.
        NonNull::new(unsafe { alloc(LAYOUT) }).expect("memory for a model")
    }

    /// # Safety
    ///
    /// The memory comes from `take`, and is not used any more.
    pub(in super::super) unsafe fn give_back(place: NonNull<u8>) {
        // SAFETY: as the caller says.
        unsafe { dealloc(place.as_ptr(), LAYOUT) };
    }
}

#[cfg(libprocess_loom)]
pub(super) use plain::{give_back, take};
