//! A slab allocator for mailbox nodes. Nodes are allocated sequentially from a page, and a page is reused
//! once all of its nodes are free.
//!
//! Queued messages are therefore laid out in send order, which the CPU can prefetch however long the program
//! has run. A free list of individual nodes would fragment over time, making every message of a long mailbox
//! a cache miss. The tradeoff is that a message that stays queued pins its whole page.
//!
//! Each thread has a current page and a few free pages, backed by a global depot. Nodes allocated on one
//! thread and freed on another return through the depot, at the cost of one lock per many messages. The depot
//! retains the pages of the earliest blocks and only a few others. The rest are returned to their block,
//! which is freed once all of its pages are back. (Retaining arbitrary pages up to a limit could pin one
//! block per page.)

#[cfg(not(libprocess_loom))]
pub(super) use cached::{release, take};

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
    use crate::mailbox::prefetch_for_write;

    /// The prefetch distance in nodes.
    const PREFETCH_NODES: u32 = 6;
    const PAGE_BYTES: usize = 4 << 10;
    /// The number of nodes per page. The first slot holds the page header.
    const PAGE_NODES: u32 = (PAGE_BYTES / NODE_BYTES) as u32 - 1;
    const BLOCK_PAGES: u32 = 16;
    const BLOCK_BYTES: usize = BLOCK_PAGES as usize * PAGE_BYTES;
    const BLOCK_LAYOUT: Layout = match Layout::from_size_align(BLOCK_BYTES, BLOCK_BYTES) {
        Ok(layout) => layout,
        Err(_) => panic!("the layout of a block is valid"),
    };
    /// The maximum number of free pages cached per thread.
    const KEPT_PAGES: usize = 8;
    /// The number of blocks that are never freed (64 MiB).
    const PERMANENT_BLOCKS: usize = 1 << 10;
    /// Below this size, the depot also retains pages of other blocks. That pins at most 16 MiB, if each page
    /// is from a different block.
    const DEPOT_PAGES_MIN: usize = 256;
    /// The number of pages for which a thread batches its frees. Several are needed because several threads
    /// may send to one actor.
    const TALLIES: usize = 8;
    /// The number of usable address bits. The mailbox stores a counter in the rest.
    const ADDRESS_BITS: u32 = 48;

    struct Header {
        /// The number of this page's nodes that have been freed, excluding unflushed tallies.
        free: AtomicU32,
        /// In a block's first page, the number of pages returned to the block. A returned page is never
        /// reused.
        returned: AtomicU32,
        /// Whether the block is never freed. Written once, before the page is shared.
        permanent: bool,
    }

    /// A pointer to a page, which is either entirely free or not known to be in use.
    type Page = NonNull<Header>;

    #[inline]
    fn page_of(node: NonNull<u8>) -> Page {
        // The page address is never 0, since a node always follows its page's header.
        let begin =
            |address: NonZero<usize>| NonZero::new(address.get() & !(PAGE_BYTES - 1)).unwrap_or(address);
        node.map_addr(begin).cast()
    }

    /// Adds `nodes` to a page's free count. Returns `true` if the whole page is now free.
    ///
    /// # Safety
    ///
    /// That many nodes of the page must have been freed and must not be used again.
    unsafe fn add_free(page: Page, nodes: u32) -> bool {
        // SAFETY: a page stays allocated while any of its nodes is not counted as free. Release/acquire makes
        // all accesses to the nodes visible to the thread that finds the page free.
        nodes == PAGE_NODES
            || unsafe { page.as_ref() }.free.fetch_add(nodes, Ordering::AcqRel) + nodes == PAGE_NODES
    }

    /// Returns a page to its block, and frees the block if that was the last page.
    fn return_to_block(page: Page) {
        let block = page.as_ptr().map_addr(|address| address & !(BLOCK_BYTES - 1));
        // SAFETY: a block starts with a page header and stays allocated until all of its pages are returned,
        // and this page has not been returned yet.
        if unsafe { (*block).returned.fetch_add(1, Ordering::AcqRel) } + 1 == BLOCK_PAGES {
            // SAFETY: the block was allocated with this layout, and only the thread that returns the last
            // page frees it.
            unsafe { dealloc(block.cast(), BLOCK_LAYOUT) };
        }
    }

    /// The unallocated remainder of a page.
    struct Cursor {
        next: *mut u8,
        nodes: u32,
    }

    impl Cursor {
        const NONE: Self = Self { next: ptr::null_mut(), nodes: 0 };

        /// Switches to a free page and returns its first node.
        fn refill(&mut self, page: Page) -> NonNull<u8> {
            // SAFETY: the page is free, so this thread owns it and all of its nodes. It is larger than two
            // nodes.
            unsafe {
                (*page.as_ptr()).free = AtomicU32::new(0);
                let first = page.cast::<u8>().add(NODE_BYTES);
                (1..=PREFETCH_NODES as usize + 1)
                    .for_each(|node| prefetch_for_write(first.addr().get() + node * NODE_BYTES));
                *self = Self { next: first.add(NODE_BYTES).as_ptr(), nodes: PAGE_NODES - 1 };
                first
            }
        }

        /// Allocates in ascending address order, which suits the hardware prefetcher.
        #[inline]
        fn take(&mut self) -> Option<NonNull<u8>> {
            self.nodes = self.nodes.checked_sub(1)?;
            let node = NonNull::new(self.next);
            self.next = self.next.wrapping_add(NODE_BYTES);
            if self.nodes > PREFETCH_NODES {
                prefetch_for_write(self.next.addr() + PREFETCH_NODES as usize * NODE_BYTES);
            }
            node
        }
    }

    /// The global pool of free pages.
    struct Depot {
        pages: Vec<Page>,
        /// The number of further blocks to mark as permanent.
        permanent_left: usize,
        /// The current page for threads whose cache has been destroyed.
        cursor: Cursor,
    }

    // SAFETY: the pointers refer to free memory that the depot owns.
    unsafe impl Send for Depot {}

    static DEPOT: Mutex<Depot> =
        Mutex::new(Depot { pages: Vec::new(), permanent_left: PERMANENT_BLOCKS, cursor: Cursor::NONE });

    impl Depot {
        fn page(&mut self) -> Page {
            if let Some(page) = self.pages.pop() {
                return page;
            }
            // SAFETY: the layout has a nonzero size.
            let Some(block) = NonNull::new(unsafe { alloc(BLOCK_LAYOUT) }) else {
                handle_alloc_error(BLOCK_LAYOUT)
            };
            assert!(
                (block.addr().get() + BLOCK_BYTES - 1) >> ADDRESS_BITS == 0,
                "the allocator returned an address above 2^{ADDRESS_BITS}"
            );
            let permanent = self.permanent_left > 0;
            self.permanent_left -= usize::from(permanent);
            for page in (0..BLOCK_PAGES as usize).rev() {
                // SAFETY: the page lies within the newly allocated block, is aligned, and is larger than the
                // header.
                let page = unsafe { block.add(page * PAGE_BYTES).cast::<Header>() };
                // SAFETY: as above.
                unsafe {
                    page.write(Header { free: AtomicU32::new(0), returned: AtomicU32::new(0), permanent })
                };
                self.pages.push(page);
            }
            self.pages.pop().expect("a block has pages")
        }

        fn take(&mut self) -> NonNull<u8> {
            match self.cursor.take() {
                Some(node) => node,
                None => {
                    let page = self.page();
                    self.cursor.refill(page)
                }
            }
        }

        fn keep(&mut self, page: Page) {
            // SAFETY: a page stays allocated until it is returned to its block.
            let permanent = unsafe { page.as_ref() }.permanent;
            if permanent || self.pages.len() < DEPOT_PAGES_MIN {
                self.pages.push(page)
            } else {
                return_to_block(page)
            }
        }
    }

    /// The number of a page's nodes that a thread has freed but not yet added to the page's count.
    #[derive(Clone, Copy)]
    struct Tally {
        page: Option<Page>,
        nodes: u32,
    }

    impl Tally {
        const NONE: Self = Self { page: None, nodes: 0 };

        /// Adds the tally to the page's count. Returns the page if it is now entirely free.
        fn flush(self) -> Option<Page> {
            // SAFETY: this thread freed that many nodes of the page.
            self.page.filter(|page| unsafe { add_free(*page, self.nodes) })
        }
    }

    /// The per-thread cache.
    struct Cache {
        cursor: Cursor,
        tallies: [Tally; TALLIES],
        kept: Vec<Page>,
    }

    impl Cache {
        #[cold]
        fn refill(&mut self) -> NonNull<u8> {
            let page = self.kept.pop().unwrap_or_else(|| DEPOT.lock().page());
            self.cursor.refill(page)
        }

        #[inline]
        fn release(&mut self, node: NonNull<u8>) {
            let page = page_of(node);
            let tally = &mut self.tallies[page.addr().get() / PAGE_BYTES % TALLIES];
            if tally.page == Some(page) {
                tally.nodes += 1;
                return;
            }
            let before = std::mem::replace(tally, Tally { page: Some(page), nodes: 1 });
            self.flush_tally(before);
        }

        /// Flushes a tally, and caches the page if it is now entirely free.
        #[cold]
        fn flush_tally(&mut self, tally: Tally) {
            let Some(page) = tally.flush() else { return };
            if self.kept.len() == KEPT_PAGES {
                let mut depot = DEPOT.lock();
                self.kept.drain(..).for_each(|page| depot.keep(page));
            }
            self.kept.push(page);
        }
    }

    impl Drop for Cache {
        /// Returns an exiting thread's pages to the depot.
        fn drop(&mut self) {
            let mut free: Vec<_> = self.tallies.iter().filter_map(|tally| tally.flush()).collect();
            free.append(&mut self.kept);
            while let Some(node) = self.cursor.take() {
                free.extend(Tally { page: Some(page_of(node)), nodes: 1 }.flush());
            }
            let mut depot = DEPOT.lock();
            free.into_iter().for_each(|page| depot.keep(page));
        }
    }

    thread_local! {
        static CACHE: UnsafeCell<Cache> =
            const { UnsafeCell::new(Cache { cursor: Cursor::NONE, tallies: [Tally::NONE; TALLIES], kept: Vec::new() }) };
    }

    /// Allocates memory for one node.
    #[inline]
    pub(in super::super) fn take() -> NonNull<u8> {
        let taken = CACHE.try_with(|cache| {
            // SAFETY: only the owning thread accesses the cell, here and in `release`, and neither is
            // reentered.
            let cache = unsafe { &mut *cache.get() };
            cache.cursor.take().unwrap_or_else(|| cache.refill())
        });
        // The fallback is for an exiting thread whose cache has been destroyed.
        taken.unwrap_or_else(|_| take_from_depot())
    }

    #[cold]
    fn take_from_depot() -> NonNull<u8> {
        DEPOT.lock().take()
    }

    /// Frees memory allocated by [`take`].
    ///
    /// # Safety
    ///
    /// `node` must come from `take` and must not be used afterward.
    #[inline]
    pub(in super::super) unsafe fn release(node: NonNull<u8>) {
        let kept = CACHE.try_with(|cache| {
            // SAFETY: as in `take`.
            unsafe { &mut *cache.get() }.release(node);
        });
        if kept.is_err() {
            release_to_depot(node);
        }
    }

    #[cold]
    fn release_to_depot(node: NonNull<u8>) {
        if let Some(page) = (Tally { page: Some(page_of(node)), nodes: 1 }).flush() {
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

        fn release_many(taken: impl IntoIterator<Item = usize>) {
            for address in taken {
                let node = NonNull::new(ptr::with_exposed_provenance_mut(address)).unwrap();
                // SAFETY: the node came from `take`, and the caller transferred ownership.
                unsafe { release(node) };
            }
        }

        #[test]
        fn nodes_freed_by_other_threads_are_reused_sequentially() {
            let mut known = HashSet::new();
            let mut fewest_new = usize::MAX;
            for _ in 0..20 {
                let taken = take_many(50_000);
                assert!(taken.iter().all(|address| address.is_multiple_of(NODE_BYTES)));
                assert_eq!(taken.iter().collect::<HashSet<_>>().len(), taken.len());
                let follow = taken.windows(2).filter(|pair| pair[1] == pair[0] + NODE_BYTES).count();
                assert!(
                    follow > taken.len() * 9 / 10,
                    "only {follow} nodes are adjacent to their predecessor"
                );
                let new = taken.iter().filter(|address| known.insert(**address)).count();
                fewest_new = fewest_new.min(new);
                let (even, odd): (Vec<_>, Vec<_>) =
                    taken.into_iter().partition(|address| (address / NODE_BYTES).is_multiple_of(2));
                let freeing = [even, odd].map(|part| std::thread::spawn(move || release_many(part)));
                freeing.into_iter().for_each(|thread| thread.join().unwrap());
            }
            // Concurrent tests also allocate nodes, but not in every round.
            assert!(fewest_new < 10_000, "every round allocated at least {fewest_new} new nodes");
        }

        #[test]
        fn few_blocks_are_retained_after_a_burst_in_any_free_order() {
            let mut depot = Depot { pages: Vec::new(), permanent_left: 10, cursor: Cursor::NONE };
            let mut pages: Vec<_> = (0..1000 * BLOCK_PAGES).map(|_| depot.page()).collect();
            pages.sort_by_key(|page| page.addr().get() % BLOCK_BYTES);
            pages.into_iter().for_each(|page| depot.keep(page));
            let blocks: HashSet<_> = depot.pages.iter().map(|page| page.addr().get() / BLOCK_BYTES).collect();
            assert!(blocks.len() <= 10 + DEPOT_PAGES_MIN, "{}", blocks.len());
            depot.pages.into_iter().for_each(return_to_block);
        }

        #[test]
        fn block_is_freed_when_all_its_pages_are_returned() {
            let mut depot = Depot { pages: Vec::new(), permanent_left: 0, cursor: Cursor::NONE };
            let pages: Vec<_> = (0..BLOCK_PAGES).map(|_| depot.page()).collect();
            assert!(depot.pages.is_empty());
            // A leak checker reports the block if this does not free it.
            pages.into_iter().for_each(return_to_block);
        }
    }
}

/// An allocator without caching, so that loom observes every free and reuse.
#[cfg(libprocess_loom)]
mod plain {
    use std::alloc::{Layout, alloc, dealloc};
    use std::ptr::NonNull;

    const LAYOUT: Layout = match Layout::from_size_align(super::NODE_BYTES, super::NODE_BYTES) {
        Ok(layout) => layout,
        Err(_) => panic!("the layout of a node is valid"),
    };

    pub(in super::super) fn take() -> NonNull<u8> {
        // SAFETY: the layout has a nonzero size.
        NonNull::new(unsafe { alloc(LAYOUT) }).expect("failed to allocate a node")
    }

    /// # Safety
    ///
    /// The memory must come from `take` and must not be used afterward.
    pub(in super::super) unsafe fn release(place: NonNull<u8>) {
        // SAFETY: guaranteed by the caller.
        unsafe { dealloc(place.as_ptr(), LAYOUT) };
    }
}

#[cfg(libprocess_loom)]
pub(super) use plain::{release, take};
