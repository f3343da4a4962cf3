//! Asynchronous loops.

use std::ops::ControlFlow;

use super::{Future, FutureError, Outcome, Promise, nesting};

/// Runs an asynchronous loop: gets a value from `next` and passes it to `body` until `body` returns
/// [`ControlFlow::Break`]. The break value becomes the result. `body` returns either a [`ControlFlow`] or a
/// future of one.
///
/// If a future completes with an error, the loop stops with that error. A discard request is forwarded to the
/// pending future, and no further iteration starts. The loop uses constant stack and memory, however many
/// iterations it runs.
///
/// If you do not need a [`Future`], an `async` block with a `loop` is easier to read.
///
/// ```
/// use std::ops::ControlFlow;
/// use libprocess::{Future, repeat};
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let mut dice = [2, 5, 6, 1].into_iter();
/// let mut thrown = 0;
/// let until_six = repeat(
///     move || dice.next().map_or(Future::failed("out of dice"), Future::ready),
///     move |eyes| {
///         thrown += 1;
///         if eyes == 6 { ControlFlow::Break(thrown) } else { ControlFlow::Continue(()) }
///     },
/// );
/// assert_eq!(until_six.await, Ok(3));
/// # });
/// ```
pub fn repeat<T, B, R>(
    next: impl FnMut() -> Future<T> + Send + 'static,
    body: impl FnMut(T) -> R + Send + 'static,
) -> Future<B>
where
    T: Send + 'static,
    B: Send + 'static,
    R: Into<Future<ControlFlow<B>>>,
{
    let (promise, future) = Promise::pair();
    let turns = Box::new(Loop { next, body, promise });
    nesting::run(move || turns.resume());
    future
}

impl<B> From<ControlFlow<B>> for Future<ControlFlow<B>> {
    fn from(flow: ControlFlow<B>) -> Self {
        Future::ready(flow)
    }
}

/// The state of a loop between steps.
struct Loop<N, F, B> {
    next: N,
    body: F,
    promise: Promise<B>,
}

impl<N, F, B, T, R> Loop<N, F, B>
where
    N: FnMut() -> Future<T> + Send + 'static,
    F: FnMut(T) -> R + Send + 'static,
    B: Send + 'static,
    T: Send + 'static,
    R: Into<Future<ControlFlow<B>>>,
{
    /// Iterates until a future is pending or the loop finishes.
    fn resume(mut self: Box<Self>) {
        loop {
            if self.promise.discard_requested() {
                return self.end(Err(FutureError::Discarded));
            }
            let value = match (self.next)().outcome() {
                Ok(Ok(value)) => value,
                Ok(Err(error)) => return self.end(Err(error)),
                Err(pending) => return self.wait(pending, Self::resume_with),
            };
            match self.turn(value) {
                Some(turns) => self = turns,
                None => return,
            }
        }
    }

    fn resume_with(self: Box<Self>, value: T) {
        if self.promise.discard_requested() {
            self.end(Err(FutureError::Discarded));
        } else if let Some(turns) = self.turn(value) {
            turns.resume();
        }
    }

    /// Runs the body once. Returns the loop if it can continue immediately.
    fn turn(mut self: Box<Self>, value: T) -> Option<Box<Self>> {
        match (self.body)(value).into().outcome() {
            Ok(Ok(ControlFlow::Continue(()))) => return Some(self),
            Ok(Ok(ControlFlow::Break(value))) => self.end(Ok(value)),
            Ok(Err(error)) => self.end(Err(error)),
            Err(pending) => self.wait(pending, |turns, flow| match flow {
                ControlFlow::Continue(()) => turns.resume(),
                ControlFlow::Break(value) => turns.end(Ok(value)),
            }),
        }
        None
    }

    fn wait<V: Send + 'static>(self: Box<Self>, pending: Future<V>, then: fn(Box<Self>, V)) {
        self.promise.follow_only(pending.upstream());
        pending.on_any(move |outcome| match outcome {
            Ok(value) => then(self, value),
            Err(error) => self.end(Err(error)),
        });
    }

    fn end(self, outcome: Outcome<B>) {
        self.promise.complete(outcome);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sync::Queue;

    const MANY: usize = 1_000_000;

    fn count_to(max: usize) -> impl FnMut(usize) -> ControlFlow<usize> {
        let mut turns = 0;
        move |_| {
            turns += 1;
            if turns == max { ControlFlow::Break(turns) } else { ControlFlow::Continue(()) }
        }
    }

    #[tokio::test]
    async fn million_ready_iterations_do_not_grow_the_stack() {
        assert_eq!(repeat(|| Future::ready(0), count_to(MANY)).await, Ok(MANY));
    }

    #[tokio::test]
    async fn pending_iterations_do_not_accumulate() {
        let queue = Queue::new();
        let source = queue.clone();
        let end = repeat(move || source.get(), count_to(10_000));
        for n in 0..10_000 {
            assert!(end.is_pending());
            queue.put(n);
        }
        assert_eq!(end.await, Ok(10_000));
    }

    #[tokio::test]
    async fn body_can_be_asynchronous() {
        let (promise, flow) = Promise::pair();
        let mut flow = Some(flow);
        let end = repeat(
            || Future::ready(1),
            move |n| flow.take().unwrap_or_else(|| Future::ready(ControlFlow::Break(n + 1))),
        );
        assert!(end.is_pending());
        promise.set(ControlFlow::Continue(()));
        assert_eq!(end.await, Ok(2));
    }

    #[tokio::test]
    async fn failure_of_next_or_body_stops_the_loop() {
        let end = repeat(|| Future::<u8>::failed("boom"), |_| ControlFlow::<()>::Continue(()));
        assert_eq!(end.await, Err(FutureError::Failed("boom".into())));
        let end = repeat(|| Future::ready(1), |_| Future::<ControlFlow<()>>::failed("boom"));
        assert_eq!(end.await, Err(FutureError::Failed("boom".into())));
        let end = repeat(|| Future::ready(1), |_| -> ControlFlow<()> { panic!("on purpose") });
        assert_eq!(end.await, Err(FutureError::Abandoned));
    }

    #[tokio::test]
    async fn discard_reaches_the_pending_future_and_stops_the_loop() {
        let (first, value) = Promise::<u8>::pair();
        let mut value = Some(value);
        let end = repeat(
            move || value.take().expect("only one iteration should run"),
            |_| -> ControlFlow<()> { panic!("must not run") },
        );
        end.discard();
        assert!(first.discard_requested());
        first.set(1);
        assert_eq!(end.await, Err(FutureError::Discarded));
    }
}
