//! The output of `prost-build`, in the module tree that its relative paths expect.
//!
//! The public modules of the crate re-export these under shorter names.

#![allow(missing_docs, unreachable_pub, rustdoc::all, clippy::all)]

macro_rules! package {
    ($name:literal) => {
        include!(concat!("../generated/", $name, ".rs"));
    };
}

pub mod mesos {
    /// Types that exist only in the unversioned package `mesos`: ACLs, module lists and URIs.
    ///
    /// All other messages of that package use the Rust type of their [`v1`](crate::v1) counterpart.
    pub mod v0 {
        package!("mesos");

        /// A more readable name for [`AcLs`].
        pub type Acls = AcLs;
    }

    /// Package `mesos.v1`, the core Mesos types. Also used for the unversioned package `mesos`.
    pub mod v1 {
        package!("mesos.v1");

        /// The agent's operator API.
        pub mod agent {
            package!("mesos.v1.agent");
        }
        /// The inverse offer status that the allocator reports.
        pub mod allocator {
            package!("mesos.v1.allocator");
        }
        /// The executor API.
        pub mod executor {
            package!("mesos.v1.executor");
        }
        /// Maintenance schedules and status.
        pub mod maintenance {
            package!("mesos.v1.maintenance");
        }
        /// The master's operator API.
        pub mod master {
            package!("mesos.v1.master");
        }
        /// Resources that are guaranteed to a role.
        pub mod quota {
            package!("mesos.v1.quota");
        }
        /// The resource provider API.
        pub mod resource_provider {
            package!("mesos.v1.resource_provider");
        }
        /// The scheduler API.
        pub mod scheduler {
            package!("mesos.v1.scheduler");
        }
    }

    /// API extensions that Apache Mesos does not have.
    pub mod ext {
        /// Calls to the master.
        pub mod v1 {
            package!("mesos.ext.v1");
        }
    }

    /// Package `mesos.internal`: messages between master, agents and drivers, and the registry.
    pub mod internal {
        package!("mesos.internal");

        /// Messages and on-disk records of the replicated log.
        pub mod log {
            package!("mesos.internal.log");
        }
        /// State that agent components checkpoint.
        pub mod slave {
            package!("mesos.internal.slave");

            /// CNI plugins.
            pub mod cni {
                /// The JSON input and output of CNI plugins.
                pub mod spec {
                    package!("mesos.internal.slave.cni.spec");
                }
            }
            /// The Docker images that an agent has pulled.
            pub mod docker {
                package!("mesos.internal.slave.docker");
            }
        }
        /// Versioned variables, and the replicated log entries that store them.
        pub mod state {
            package!("mesos.internal.state");
        }
    }

    pub mod csi {
        /// The volume state that a storage resource provider checkpoints.
        pub mod state {
            package!("mesos.csi.state");
        }
    }

    /// The state that a storage resource provider checkpoints.
    pub mod resource_provider {
        package!("mesos.resource_provider");

        /// The resource providers known to an agent.
        pub mod registry {
            package!("mesos.resource_provider.registry");
        }
    }
}

pub mod csi {
    /// Container Storage Interface 0.1.
    pub mod v0_1 {
        package!("csi");
    }
    /// Container Storage Interface 0.2.
    pub mod v0 {
        package!("csi.v0");
    }
    /// Container Storage Interface 1.1, with additions from later versions.
    pub mod v1 {
        package!("csi.v1");
    }
}

/// Docker images.
pub mod docker {
    /// References to images, and the credentials to pull them.
    pub mod spec {
        package!("docker.spec");
    }
}

include!("../generated/constructors.rs");
include!("../generated/hash.rs");
