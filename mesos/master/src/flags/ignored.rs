//! The flags of an Apache Mesos master that have no effect here.

use stout::flags::IgnoredFlag;

const DRF: &str = "the allocator always uses Dominant Resource Fairness";
const ELECTION: &str = "leader election uses ZooKeeper, not a module";
const CONSTRAINTS: &str = "regular expressions have a fixed limit of 16 KiB";

/// The flags of Mesos 1.5 and 1.11 that are not among the master's [`Flags`](super::Flags).
pub const IGNORED_FLAGS: &[IgnoredFlag] = &[
    IgnoredFlag::new("webui_dir", "the web UI is built in"),
    IgnoredFlag::boolean("memory_profiling", "there are no memory profiling endpoints"),
    IgnoredFlag::new(
        "max_operator_event_stream_subscribers",
        "the number of event subscribers is not configurable",
    ),
    IgnoredFlag::new("offer_constraints_re2_max_mem", CONSTRAINTS),
    IgnoredFlag::new("offer_constraints_re2_max_program_size", CONSTRAINTS),
    IgnoredFlag::new("framework_sorter", DRF).only(&["drf"]),
    IgnoredFlag::new("role_sorter", DRF).only(&["drf"]),
    IgnoredFlag::new("user_sorter", DRF).only(&["drf"]),
    IgnoredFlag::boolean("registry_strict", "Mesos also no longer has a strict registry").only(&["false"]),
    IgnoredFlag::new("hooks", "only agents run hook modules").only(&[]),
    IgnoredFlag::new("master_contender", ELECTION).only(&[]),
    IgnoredFlag::new("master_detector", ELECTION).only(&[]),
];
