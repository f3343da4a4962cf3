//! Loom models that check the mailbox and the slot under all interleavings. See `CONTRIBUTING.md` for how to
//! run them.
//!
//! The messages and the body keep their data in loom cells, which fail the test if a thread reads another
//! thread's write without acquiring it.

use loom::cell::UnsafeCell as Tracked;
use loom::model::Builder;
use loom::thread;

use super::*;

/// An actor body that records the messages it receives, in order.
struct Seen(Tracked<Vec<(usize, usize)>>);

type Model = Arc<Cell<(), Seen>>;

fn check(f: impl Fn() + Sync + Send + 'static) {
    let mut builder = Builder::new();
    builder.preemption_bound = Some(3);
    builder.check(f);
}

fn idle() -> Model {
    let mut turn = Cell::with_turn(());
    turn.init_body(|_| Seen(Tracked::new(Vec::new())));
    let cell = Arc::clone(turn.cell());
    assert!(turn.park().is_ok());
    cell
}

/// Writes a value and sends it, then runs the actor if this thread receives the turn.
fn send(cell: &Model, from: usize, number: usize) {
    let value = Tracked::new(0);
    // SAFETY: only this thread can access the value.
    value.with_mut(|value| unsafe { *value = number });
    let pushed = cell.push(Envelope::new::<true, _>(move |seen: &mut Seen| {
        // SAFETY: only this closure can access the value.
        let number = value.with(|value| unsafe { *value });
        // SAFETY: only the thread running the actor can access the body.
        seen.0.with_mut(|seen| unsafe { (*seen).push((from, number)) });
    }));
    if let Ok(Some(turn)) = pushed {
        run(turn);
    }
}

fn run(mut turn: Turn<(), Seen>) {
    loop {
        let (mut inbox, mut place) = turn.parts();
        let Some(body) = place.body() else { return };
        while let Some(message) = inbox.next() {
            message.call(body);
        }
        match turn.park() {
            Ok(()) => return,
            Err(again) => turn = again,
        }
    }
}

fn seen(cell: &Model) -> Vec<(usize, usize)> {
    let (sender, receiver) = std::sync::mpsc::channel();
    let pushed = cell.push(Envelope::new::<true, _>(move |seen: &mut Seen| {
        // SAFETY: as in `send`.
        let seen = seen.0.with_mut(|seen| unsafe { std::mem::take(&mut *seen) });
        sender.send(seen).unwrap();
    }));
    run(pushed.ok().flatten().expect("the actor should be idle"));
    receiver.recv().unwrap()
}

#[test]
fn models_each_message_is_handled_once_and_each_sender_keeps_its_order() {
    check(|| {
        let cell = idle();
        let senders: Vec<_> = (0..2)
            .map(|from| {
                let cell = Arc::clone(&cell);
                thread::spawn(move || (0..2).for_each(|number| send(&cell, from, number)))
            })
            .collect();
        senders.into_iter().for_each(|sender| sender.join().unwrap());
        let seen = seen(&cell);
        assert_eq!(seen.len(), 4);
        for from in 0..2 {
            assert!(seen.iter().filter(|(sender, _)| *sender == from).map(|(_, n)| *n).eq(0..2));
        }
        assert_eq!(cell.depth(), 0);
    });
}

#[test]
fn models_closed_mailbox_drops_or_rejects_each_message_once() {
    check(|| {
        let cell = idle();
        let held = Arc::new(());
        let Ok(Some(mut turn)) = cell.push(Envelope::new::<true, _>(|_: &mut Seen| {})) else {
            panic!("the actor was idle")
        };
        let sender = {
            let (cell, held) = (Arc::clone(&cell), Arc::clone(&held));
            thread::spawn(move || {
                for _ in 0..2 {
                    let held = Arc::clone(&held);
                    assert!(!matches!(
                        cell.push(Envelope::new::<true, _>(move |_: &mut Seen| drop(held))),
                        Ok(Some(_))
                    ));
                }
            })
        };
        let (mut inbox, mut place) = turn.parts();
        inbox.next().unwrap().call(place.body().unwrap());
        let dropped = turn.close(|_| panic!("no destructor should panic"));
        assert!(dropped <= 2);
        drop(turn);
        sender.join().unwrap();
        assert_eq!(Arc::strong_count(&held), 1);
        assert_eq!(Arc::strong_count(&cell), 1);
    });
}

#[test]
fn models_slot_value_is_taken_exactly_once() {
    check(|| {
        let (owner, thief) = slot::slot::<(Box<Tracked<usize>>, usize)>();
        let owning = thread::spawn(move || {
            let mut taken = Vec::new();
            for n in 1..3 {
                match owner.put((Box::new(Tracked::new(n)), n)) {
                    Ok(()) => taken.extend(owner.take()),
                    Err(back) => taken.push(back),
                }
            }
            read(taken)
        });
        let stolen = read(thief.steal().into_iter().collect());
        let mut all = owning.join().unwrap();
        all.extend(stolen);
        all.sort_unstable();
        all.dedup();
        assert_eq!(all, [1, 2]);
    });
}

fn read(values: Vec<(Box<Tracked<usize>>, usize)>) -> Vec<usize> {
    // SAFETY: the vector is the sole owner of each cell.
    let value = |cell: &Tracked<usize>| cell.with(|value| unsafe { *value });
    values
        .iter()
        .map(|(cell, n)| (value(cell), n))
        .inspect(|(value, n)| assert_eq!(value, *n))
        .map(|(v, _)| v)
        .collect()
}

/// Polls like an async handler that waits for `ready`, then handles the queued messages.
fn poll_handler(mut turn: Turn<(), Seen>, ready: &AtomicBool) {
    loop {
        turn.cell().clear_wakeup();
        let done = ready.load(Ordering::Relaxed);
        // SAFETY: as in `send`.
        turn.parts().1.body().unwrap().0.with_mut(|seen| unsafe { (*seen).extend(done.then_some((0, 0))) });
        if done {
            return run(turn);
        }
        match turn.suspend() {
            Ok(()) => return,
            Err(woken) => turn = woken,
        }
        thread::yield_now();
    }
}

#[test]
fn models_suspended_handler_resumes_once_and_before_queued_messages() {
    check(|| {
        let (cell, ready) = (idle(), Arc::new(AtomicBool::new(false)));
        let Ok(Some(turn)) = cell.push(Envelope::new::<true, _>(|_: &mut Seen| {})) else {
            panic!("the actor was idle")
        };
        let wakers = [true, false].map(|completes| {
            let (cell, ready) = (Arc::clone(&cell), Arc::clone(&ready));
            thread::spawn(move || {
                if completes {
                    ready.store(true, Ordering::Relaxed)
                } else {
                    send(&cell, 1, 0)
                }
                if let Some(turn) = cell.resume() {
                    poll_handler(turn, &ready);
                }
            })
        });
        poll_handler(turn, &ready);
        wakers.into_iter().for_each(|waker| waker.join().unwrap());
        assert_eq!(seen(&cell), [(0, 0), (1, 0)]);
        assert_eq!(Arc::strong_count(&cell), 2);
    });
}
