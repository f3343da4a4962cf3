//! Daemons with no access flag: who gets in, joining, and closing an upgraded cluster.

mod closing;
mod executors;
mod joining;
mod login;
mod owners;
mod walk;
