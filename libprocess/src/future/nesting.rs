//! A trampoline that limits the stack depth of nested callbacks.
//!
//! A callback may complete a promise, which runs the callback of that promise's future, and so on. Up to a
//! fixed depth callbacks run inline, so a promise's callback has finished by the time the completing call
//! returns. Deeper callbacks go into a thread-local queue, which is drained when the callback at the depth
//! limit returns.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;

use tracing::error;

use crate::panic;

/// The maximum nesting depth of callbacks.
const NESTED_MAX: usize = 16;

thread_local! {
    static NESTED: Cell<usize> = const { Cell::new(0) };
    static QUEUED: RefCell<VecDeque<Box<dyn FnOnce()>>> = const { RefCell::new(VecDeque::new()) };
}

/// Runs `f` now or, at the depth limit, after the enclosing callback returns.
pub(crate) fn run(f: impl FnOnce() + 'static) {
    // This function is compiled once for each callback type, so the logic is in the non-generic ones below.
    if NESTED.get() >= NESTED_MAX {
        return defer(Box::new(f));
    }
    let mut f = Some(f);
    nest(&mut || {
        if let Some(f) = f.take() {
            f();
        }
    });
}

fn defer(f: Box<dyn FnOnce()>) {
    let mut f = Some(f);
    // The queue is already destroyed on an exiting thread, so nesting deeper is the only option.
    let _ = QUEUED.try_with(|queued| queued.borrow_mut().extend(f.take()));
    if let Some(f) = f {
        contain(f);
    }
}

fn nest(f: &mut dyn FnMut()) {
    let depth = NESTED.get();
    NESTED.set(depth + 1);
    contain(f);
    if depth + 1 == NESTED_MAX {
        while let Ok(Some(next)) = QUEUED.try_with(|queued| queued.borrow_mut().pop_front()) {
            contain(next);
        }
    }
    NESTED.set(depth);
}

/// Runs a callback, catching and logging any panic so that it does not reach the other side of the future.
fn contain(f: impl FnOnce()) {
    if let Err(panic) = panic::catch(f) {
        error!("future callback panicked: {}", panic.text());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::rc::Rc;

    fn nest(left: usize, order: Rc<RefCell<Vec<usize>>>) {
        run(move || {
            order.borrow_mut().push(left);
            if left > 0 {
                nest(left - 1, order);
            }
        });
    }

    #[test]
    fn nested_callbacks_run_in_order_before_the_outermost_returns() {
        let order = Rc::default();
        nest(100_000, Rc::clone(&order));
        assert!(order.borrow().iter().rev().copied().eq(0..=100_000));
    }

    #[test]
    fn panic_affects_only_its_own_callback() {
        let ran = Rc::new(Cell::new(0));
        for _ in 0..2 * NESTED_MAX {
            let ran = Rc::clone(&ran);
            run(move || {
                run(|| panic!("on purpose"));
                ran.set(ran.get() + 1);
            });
        }
        assert_eq!((ran.get(), NESTED.get()), (2 * NESTED_MAX, 0));
    }
}
