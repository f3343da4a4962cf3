//! An upgraded cluster stays open until `mesos security close`.
