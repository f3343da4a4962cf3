//! Handlers that block: tokio's rule, and the move of a slow type.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Barrier, mpsc};

use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Address, Exit, FutureError};
use tokio::runtime::{Builder, Handle, Runtime};

use super::*;

const ADVICE: &str = "set `const RUN_ON_CALLER_THREAD: bool = false;`";

/// The calls that tokio refuses in its context.
const BLOCKING_CALLS: [fn(); 4] = [
    || Handle::current().block_on(async {}),
    || Builder::new_current_thread().build().unwrap().block_on(async {}),
    || drop(tokio::sync::Mutex::new(()).blocking_lock()),
    // This uses more than one cooperative budget.
    || {
        let (sender, _receiver) = tokio::sync::mpsc::channel(300);
        (0..300).for_each(|number| sender.blocking_send(number).unwrap());
    },
];

/// Defines an actor type that no other test makes slow.
macro_rules! actor {
    ($name:ident) => {
        struct $name;
        impl Process for $name {}
    };
}

fn runtimes() -> [Runtime; 3] {
    [
        Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap(),
        Builder::new_current_thread().enable_all().build().unwrap(),
        Builder::new_current_thread().enable_all().start_paused(true).build().unwrap(),
    ]
}

fn in_task<F: Future<Output = ()> + Send>(runtime: &Runtime, test: impl FnOnce(Node) -> F + Send + 'static) {
    let task = runtime.spawn(async { test(Node::builder().local_only().start().await.unwrap()).await });
    runtime.block_on(task).unwrap();
}

fn thread_name() -> String {
    std::thread::current().name().unwrap().to_owned()
}

/// Blocks the actor until its type has moved.
async fn move_type<P: Process>(pid: &Pid<P>) {
    while pid.ask(|_, _| thread_name()).await.unwrap() != "blocking" {
        pid.ask(|_, _| std::thread::sleep(Duration::from_millis(20))).await.unwrap();
    }
}

async fn assert_panics_with_advice<P: Process>(pid: Pid<P>) {
    let exit = pid.exit().await.unwrap();
    assert!(matches!(&exit, Exit::Panicked(text) if text.contains(ADVICE)), "{exit:?}");
}

#[test]
fn blocking_calls_panic_on_every_thread_and_name_the_fix() {
    actor!(Plain);
    for (runtime, call) in runtimes().iter().flat_map(|runtime| BLOCKING_CALLS.map(|call| (runtime, call))) {
        in_task(runtime, move |node| async move {
            let (told, asked) = (node.spawn(Plain), node.spawn(Plain).started().await.unwrap());
            told.tell(move |_, _| call());
            assert_eq!(asked.ask_async(async move |_, _| call()).await, Err(FutureError::Abandoned));
            assert_eq!(node.run(async move { call() }).await, Err(FutureError::Abandoned));
            assert_panics_with_advice(told).await;
            assert_panics_with_advice(asked).await;
        });
    }
}

#[test]
fn blocking_calls_panic_after_a_move() {
    actor!(Moved);
    in_task(&runtimes()[0], |node| async move {
        let pid = node.spawn(Moved);
        move_type(&pid).await;
        pid.tell(|_, _| BLOCKING_CALLS[0]());
        assert_panics_with_advice(pid).await;
    });
}

#[test]
fn blocking_calls_work_wherever_the_rule_is_waived() {
    actor!(Plain);
    struct Synchronous;
    impl Process for Synchronous {
        const RUN_ON_CALLER_THREAD: bool = false;
    }

    for (runtime, call) in runtimes().iter().flat_map(|runtime| BLOCKING_CALLS.map(|call| (runtime, call))) {
        in_task(runtime, move |node| async move {
            let dedicated = Node::builder().local_only().dedicated_workers().start().await.unwrap();
            let pool = Pool::builder(2, || Plain).blocking().spawn(&node);
            let (synchronous, plain) = (node.spawn(Synchronous), dedicated.spawn(Plain));
            for _ in 0..3 {
                synchronous.ask(move |_, _| call()).await.unwrap();
                synchronous.ask_async(async move |_, _| call()).await.unwrap();
                Address::ask(&pool, move |_, _| call()).await.unwrap();
                plain.ask(move |_, _| call()).await.unwrap();
                dedicated.run(async move { call() }).await.unwrap();
            }
        });
    }
}

#[test]
fn constructor_of_an_actor_that_may_block_may_block_too() {
    struct Client;
    impl Process for Client {
        const RUN_ON_CALLER_THREAD: bool = false;
    }

    let connect = || {
        BLOCKING_CALLS[1]();
        Client
    };
    for runtime in runtimes() {
        in_task(&runtime, move |node| async move {
            let keys = Keyed::builder(SECOND, move |(): &()| connect()).spawn(&node);
            keys.get(()).ask(|_, _| ()).await.unwrap();
            Pool::builder(2, connect).spawn(&node).started().await.unwrap();
        });
    }
    in_task(&runtimes()[0], move |node| async move {
        let supervisor = Supervisor::new(Strategy::OneForOne).child(ChildSpec::new("client", connect));
        node.spawn(supervisor).started().await.unwrap();
    });
}

#[test]
fn moved_type_gets_a_thread_for_each_actor_and_can_wait_for_its_tasks() {
    actor!(Database);
    in_task(&runtimes()[0], |node| async move {
        move_type(&node.spawn(Database)).await;
        let barrier = Arc::new(Barrier::new(100));
        let queries = (0..100).map(|number| {
            let barrier = Arc::clone(&barrier);
            node.spawn(Database).ask(move |_, _| {
                barrier.wait();
                let (sender, receiver) = mpsc::channel();
                tokio::spawn(async move { sender.send(number) });
                receiver.recv().unwrap()
            })
        });
        assert_eq!(libprocess::collect(queries).await, Ok((0..100).collect()));
    });
}

#[test]
fn stuck_handler_of_a_moved_type_does_not_keep_the_runtime_from_shutting_down() {
    actor!(Stuck);
    let (_release, held) = mpsc::channel::<()>();
    in_task(&runtimes()[0], |node| async move {
        let (pid, (begin, begun)) = (node.spawn(Stuck), tokio::sync::oneshot::channel());
        move_type(&pid).await;
        drop(pid.ask(move |_, _| begin.send(()).map(|()| held.recv())));
        begun.await.unwrap();
    });
}

#[test]
fn timers_do_not_wait_behind_actors_that_compute() {
    actor!(Miner);
    actor!(Alarm);
    in_task(&runtimes()[0], move |node| async move {
        let is_over = Arc::new(AtomicBool::new(false));
        let compute = |is_over: Arc<AtomicBool>| {
            move |_: &mut Miner, _: &mut Context<Miner>| {
                while !is_over.load(Ordering::Relaxed) {
                    std::hint::spin_loop();
                }
            }
        };
        // They outnumber the workers, with all that the monitor could add.
        let miners = (0..std::thread::available_parallelism().unwrap().get() + 64).map(|_| node.spawn(Miner));
        let results: Vec<_> = miners.map(|miner| miner.ask(compute(Arc::clone(&is_over)))).collect();
        node.spawn(Alarm).tell(|_, cx| {
            cx.spawn_timer(Duration::from_millis(1), move |_, _| is_over.store(true, Ordering::Relaxed));
        });
        libprocess::collect(results).await.unwrap();
    });
}

#[test]
fn type_that_has_computed_gets_more_threads_when_it_blocks() {
    actor!(Mixed);
    in_task(&runtimes()[0], move |node| async move {
        let pid = node.spawn(Mixed);
        let compute = |_: &mut Mixed, _: &mut Context<Mixed>| {
            let began = std::time::Instant::now();
            while began.elapsed() < Duration::from_millis(50) {}
            thread_name()
        };
        while pid.ask(compute).await.unwrap() != "blocking" {}
        let barrier = Arc::new(Barrier::new(200));
        let waits = (0..200).map(|_| {
            let barrier = Arc::clone(&barrier);
            node.spawn(Mixed).ask(move |_, _| barrier.wait())
        });
        libprocess::collect(waits).await.unwrap();
    });
}
