//! Robustness tests with bad requests, connections and tasks, and with crashes. The offending client gets an
//! error, and other clients are unaffected.

mod connections;
mod crashes;
mod disk;
mod identifiers;
mod messages;
mod mutations;
mod pressure;
mod requests;
mod restarts;
mod subscribers;
