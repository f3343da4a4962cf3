//! What a program needs to work with C++ libprocess or Apache Mesos. Other programs can skip this page.
//!
//! | Subject | Items | In a new program |
//! |---|---|---|
//! | One-way messages in the C++ wire format | [`WireMessage`], [`Context::install`], [`Context::send`], [`Node::send`] and their `_raw` forms | [remote asks](crate::remote::RemotePid) |
//! | Links | [`Context::link`], [`Context::relink`], [`Process::exited`](crate::Process::exited) | [`Context::monitor`] |
//! | HTTP routes under an actor's id | [`Context::route`], [`Context::serve`], [`NodeBuilder::delegate`] | an axum router with [`Node::mount`] |
//! | Authentication realms | [`NodeBuilder::authenticator`], [`NodeBuilder::settings_realm`], [`Node::in_pages_realm`], [`Node::authorize`] | the router's middleware |
//! | The firewall | [`NodeBuilder::disable_endpoints`] | |
//! | Routes on a Unix socket | `Node::serve_unix` | |
//! | The page `/logging/toggle` | [`Logging`] | |
//! | Record framing | [`recordio`](crate::http::recordio) | [server-sent events](crate::http::events) |
//!
//! [`WireMessage`] and [`Logging`] can also be imported from the root of the crate.

#[doc(inline)]
pub use libprocess_stout::WireMessage;

#[cfg(feature = "http")]
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
pub use crate::logging::Logging;
#[cfg(doc)]
use crate::{Context, Node, NodeBuilder};
