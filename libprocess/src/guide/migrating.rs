//! Equivalents in kameo, ractor, actix and C++ libprocess.
//!
//! # Coming from kameo, ractor or actix
//!
//! | kameo | ractor | actix | libprocess |
//! |---|---|---|---|
//! | `Actor` | `Actor` and its `State` | `Actor` | [`Process`](crate::Process) |
//! | `Message<M>` | a `Msg` enum | `Handler<M>` | a closure |
//! | `ActorRef` | `ActorRef` | `Addr` | [`Pid`](crate::Pid) |
//! | `tell` | `cast` | `do_send`, `try_send` | [`tell`](crate::Pid::tell), [`try_tell`](crate::Pid::try_tell) |
//! | `ask` | `call` | `send` | [`ask`](crate::Pid::ask) |
//! | `reply_timeout` | `call_t` | `timeout` | [`ask_timeout`](crate::Address::ask_timeout) |
//! | `async fn handle` | `async fn handle` | `AtomicResponse`, `wait` | [`ask_async`](crate::Pid::ask_async), [`continue_async`](crate::Context::continue_async) |
//! | `DelegatedReply` | `RpcReplyPort` | `ResponseFuture` | [`ask_future`](crate::Pid::ask_future), [`Promise`](crate::Promise) |
//! | `on_start` | `pre_start` | `started` | [`initialize`](crate::Process::initialize), [`on_start`](crate::Process::on_start) |
//! | `on_stop` | `post_stop` | `stopped` | [`on_stop`](crate::Process::on_stop), [`finalize`](crate::Process::finalize) |
//! | `stop_gracefully`, `kill` | `drain`, `kill` | `stop`, `terminate` | [`shutdown`](crate::Pid::shutdown), [`terminate`](crate::Pid::terminate) |
//! | `attach_stream` | | `spawn`, `add_stream` | [`spawn`](crate::Context::spawn), [`spawn_stream`](crate::Context::spawn_stream) |
//! | `send_after` | `send_after`, `send_interval` | `run_later`, `run_interval` | [`spawn_timer`](crate::Context::spawn_timer), [`spawn_interval`](crate::Context::spawn_interval) |
//! | `on_link_died` | `handle_supervisor_evt` | `Supervised` | [`monitor`](crate::Context::monitor), [`supervision`](crate::supervision) |
//! | `mailbox::bounded` | | `set_mailbox_capacity` | [`bounded`](crate::bounded) |
//! | `WeakActorRef` | | `WeakAddr` | [`WeakPid`](crate::WeakPid) |
//! | `Recipient` | `DerivedActorRef` | `Recipient` | [`Recipient`](crate::Recipient) |
//! | `PubSub` | `OutputPort`, `pg` | | [`Topic`](crate::Topic), [`Group`](crate::Group) |
//! | `ActorPool` | `Factory` | `SyncArbiter` | [`Pool`](crate::pool), [`Keyed`](crate::keyed) |
//! | `register`, `lookup` | `where_is` | `Registry` | [`spawn_as`](crate::Node::spawn_as), [`find`](crate::Node::find) |
//! | `RemoteActorRef` | `ractor_cluster` | | [`RemotePid`](crate::remote::RemotePid) |
//!
//! Unlike in kameo and actix, mailboxes are unbounded by default, and an actor keeps running when its last handle
//! is dropped.
//!
//! # Coming from C++ libprocess
//!
//! | C++ | Rust |
//! |---|---|
//! | `PID<T>`, `UPID` | [`Pid`](crate::Pid), [`Upid`](crate::Upid) |
//! | `dispatch`, `defer` | [`tell`](crate::Pid::tell) and [`ask`](crate::Pid::ask), [`defer`](crate::Pid::defer) |
//! | `initialize`, `exited`, `finalize` | the same methods of [`Process`](crate::Process) |
//! | `install`, `send`, `link`, `route`, `delay` | the same methods of [`Context`](crate::Context) |
//! | `Clock::pause`, `advance`, `settle` | the same methods, on a [`Clock`](crate::Clock) owned by the test |
//!
//! There are three main differences from C++ libprocess. A process belongs to a node, so there is no global
//! state and a test can run several nodes. A future has a single consumer, which takes ownership of the
//! value. And there is no blocking `Future::get` or `process::wait`; you await both instead.
