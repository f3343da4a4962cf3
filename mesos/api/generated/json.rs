impl EnumNames for crate::v1::machine_info::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "UP",
            2 => "DRAINING",
            3 => "DOWN",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UP" => 1,
            "DRAINING" => 2,
            "DOWN" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::framework_info::capability::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "REVOCABLE_RESOURCES",
            2 => "TASK_KILLING_STATE",
            3 => "GPU_RESOURCES",
            4 => "SHARED_RESOURCES",
            5 => "PARTITION_AWARE",
            6 => "MULTI_ROLE",
            7 => "RESERVATION_REFINEMENT",
            8 => "REGION_AWARE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "REVOCABLE_RESOURCES" => 1,
            "TASK_KILLING_STATE" => 2,
            "GPU_RESOURCES" => 3,
            "SHARED_RESOURCES" => 4,
            "PARTITION_AWARE" => 5,
            "MULTI_ROLE" => 6,
            "RESERVATION_REFINEMENT" => 7,
            "REGION_AWARE" => 8,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::check_info::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "COMMAND",
            2 => "HTTP",
            3 => "TCP",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "COMMAND" => 1,
            "HTTP" => 2,
            "TCP" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::health_check::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "COMMAND",
            2 => "HTTP",
            3 => "TCP",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "COMMAND" => 1,
            "HTTP" => 2,
            "TCP" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::executor_info::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "DEFAULT",
            2 => "CUSTOM",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "DEFAULT" => 1,
            "CUSTOM" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::master_info::capability::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "AGENT_UPDATE",
            2 => "AGENT_DRAINING",
            3 => "QUOTA_V2",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "AGENT_UPDATE" => 1,
            "AGENT_DRAINING" => 2,
            "QUOTA_V2" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent_info::capability::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "MULTI_ROLE",
            2 => "HIERARCHICAL_ROLE",
            3 => "RESERVATION_REFINEMENT",
            4 => "RESOURCE_PROVIDER",
            5 => "RESIZE_VOLUME",
            6 => "AGENT_OPERATION_FEEDBACK",
            7 => "AGENT_DRAINING",
            8 => "TASK_RESOURCE_LIMITS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "MULTI_ROLE" => 1,
            "HIERARCHICAL_ROLE" => 2,
            "RESERVATION_REFINEMENT" => 3,
            "RESOURCE_PROVIDER" => 4,
            "RESIZE_VOLUME" => 5,
            "AGENT_OPERATION_FEEDBACK" => 6,
            "AGENT_DRAINING" => 7,
            "TASK_RESOURCE_LIMITS" => 8,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::csi_plugin_container_info::Service {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CONTROLLER_SERVICE",
            2 => "NODE_SERVICE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CONTROLLER_SERVICE" => 1,
            "NODE_SERVICE" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::value::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "SCALAR",
            1 => "RANGES",
            2 => "SET",
            3 => "TEXT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "SCALAR" => 0,
            "RANGES" => 1,
            "SET" => 2,
            "TEXT" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::resource::reservation_info::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "STATIC",
            2 => "DYNAMIC",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "STATIC" => 1,
            "DYNAMIC" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::resource::disk_info::source::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "PATH",
            2 => "MOUNT",
            3 => "BLOCK",
            4 => "RAW",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "PATH" => 1,
            "MOUNT" => 2,
            "BLOCK" => 3,
            "RAW" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::offer::operation::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "LAUNCH",
            6 => "LAUNCH_GROUP",
            2 => "RESERVE",
            3 => "UNRESERVE",
            4 => "CREATE",
            5 => "DESTROY",
            7 => "CREATE_VOLUME",
            8 => "DESTROY_VOLUME",
            9 => "CREATE_BLOCK",
            10 => "DESTROY_BLOCK",
            11 => "GROW_VOLUME",
            12 => "SHRINK_VOLUME",
            13 => "CREATE_DISK",
            14 => "DESTROY_DISK",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "LAUNCH" => 1,
            "LAUNCH_GROUP" => 6,
            "RESERVE" => 2,
            "UNRESERVE" => 3,
            "CREATE" => 4,
            "DESTROY" => 5,
            "CREATE_VOLUME" => 7,
            "DESTROY_VOLUME" => 8,
            "CREATE_BLOCK" => 9,
            "DESTROY_BLOCK" => 10,
            "GROW_VOLUME" => 11,
            "SHRINK_VOLUME" => 12,
            "CREATE_DISK" => 13,
            "DESTROY_DISK" => 14,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::task_status::Source {
    fn name_of(number: i32, dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "SOURCE_MASTER",
            1 if dialect == Dialect::V0 => "SOURCE_SLAVE",
            1 if !(dialect == Dialect::V0) => "SOURCE_AGENT",
            2 => "SOURCE_EXECUTOR",
            _ => return None,
        })
    }
    fn number_of(name: &str, dialect: Dialect) -> Option<i32> {
        Some(match name {
            "SOURCE_MASTER" => 0,
            "SOURCE_SLAVE" if dialect == Dialect::V0 => 1,
            "SOURCE_AGENT" if !(dialect == Dialect::V0) => 1,
            "SOURCE_EXECUTOR" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::task_status::Reason {
    fn name_of(number: i32, dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "REASON_COMMAND_EXECUTOR_FAILED",
            21 => "REASON_CONTAINER_LAUNCH_FAILED",
            19 => "REASON_CONTAINER_LIMITATION",
            20 => "REASON_CONTAINER_LIMITATION_DISK",
            8 => "REASON_CONTAINER_LIMITATION_MEMORY",
            17 => "REASON_CONTAINER_PREEMPTED",
            22 => "REASON_CONTAINER_UPDATE_FAILED",
            23 => "REASON_EXECUTOR_REGISTRATION_TIMEOUT",
            24 => "REASON_EXECUTOR_REREGISTRATION_TIMEOUT",
            1 => "REASON_EXECUTOR_TERMINATED",
            2 => "REASON_EXECUTOR_UNREGISTERED",
            3 => "REASON_FRAMEWORK_REMOVED",
            4 => "REASON_GC_ERROR",
            5 => "REASON_INVALID_FRAMEWORKID",
            6 => "REASON_INVALID_OFFERS",
            27 => "REASON_IO_SWITCHBOARD_EXITED",
            7 => "REASON_MASTER_DISCONNECTED",
            9 => "REASON_RECONCILIATION",
            18 => "REASON_RESOURCES_UNKNOWN",
            10 if dialect == Dialect::V0 => "REASON_SLAVE_DISCONNECTED",
            10 if !(dialect == Dialect::V0) => "REASON_AGENT_DISCONNECTED",
            11 if dialect == Dialect::V0 => "REASON_SLAVE_REMOVED",
            11 if !(dialect == Dialect::V0) => "REASON_AGENT_REMOVED",
            31 if dialect == Dialect::V0 => "REASON_SLAVE_REMOVED_BY_OPERATOR",
            31 if !(dialect == Dialect::V0) => "REASON_AGENT_REMOVED_BY_OPERATOR",
            32 if dialect == Dialect::V0 => "REASON_SLAVE_REREGISTERED",
            32 if !(dialect == Dialect::V0) => "REASON_AGENT_REREGISTERED",
            12 if dialect == Dialect::V0 => "REASON_SLAVE_RESTARTED",
            12 if !(dialect == Dialect::V0) => "REASON_AGENT_RESTARTED",
            13 if dialect == Dialect::V0 => "REASON_SLAVE_UNKNOWN",
            13 if !(dialect == Dialect::V0) => "REASON_AGENT_UNKNOWN",
            30 => "REASON_TASK_KILLED_DURING_LAUNCH",
            28 => "REASON_TASK_CHECK_STATUS_UPDATED",
            29 => "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED",
            25 => "REASON_TASK_GROUP_INVALID",
            26 => "REASON_TASK_GROUP_UNAUTHORIZED",
            14 => "REASON_TASK_INVALID",
            15 => "REASON_TASK_UNAUTHORIZED",
            16 => "REASON_TASK_UNKNOWN",
            33 => "REASON_MAX_COMPLETION_TIME_REACHED",
            34 if dialect == Dialect::V0 => "REASON_SLAVE_DRAINING",
            34 if !(dialect == Dialect::V0) => "REASON_AGENT_DRAINING",
            _ => return None,
        })
    }
    fn number_of(name: &str, dialect: Dialect) -> Option<i32> {
        Some(match name {
            "REASON_COMMAND_EXECUTOR_FAILED" => 0,
            "REASON_CONTAINER_LAUNCH_FAILED" => 21,
            "REASON_CONTAINER_LIMITATION" => 19,
            "REASON_CONTAINER_LIMITATION_DISK" => 20,
            "REASON_CONTAINER_LIMITATION_MEMORY" => 8,
            "REASON_CONTAINER_PREEMPTED" => 17,
            "REASON_CONTAINER_UPDATE_FAILED" => 22,
            "REASON_EXECUTOR_REGISTRATION_TIMEOUT" => 23,
            "REASON_EXECUTOR_REREGISTRATION_TIMEOUT" => 24,
            "REASON_EXECUTOR_TERMINATED" => 1,
            "REASON_EXECUTOR_UNREGISTERED" => 2,
            "REASON_FRAMEWORK_REMOVED" => 3,
            "REASON_GC_ERROR" => 4,
            "REASON_INVALID_FRAMEWORKID" => 5,
            "REASON_INVALID_OFFERS" => 6,
            "REASON_IO_SWITCHBOARD_EXITED" => 27,
            "REASON_MASTER_DISCONNECTED" => 7,
            "REASON_RECONCILIATION" => 9,
            "REASON_RESOURCES_UNKNOWN" => 18,
            "REASON_SLAVE_DISCONNECTED" if dialect == Dialect::V0 => 10,
            "REASON_AGENT_DISCONNECTED" if !(dialect == Dialect::V0) => 10,
            "REASON_SLAVE_REMOVED" if dialect == Dialect::V0 => 11,
            "REASON_AGENT_REMOVED" if !(dialect == Dialect::V0) => 11,
            "REASON_SLAVE_REMOVED_BY_OPERATOR" if dialect == Dialect::V0 => 31,
            "REASON_AGENT_REMOVED_BY_OPERATOR" if !(dialect == Dialect::V0) => 31,
            "REASON_SLAVE_REREGISTERED" if dialect == Dialect::V0 => 32,
            "REASON_AGENT_REREGISTERED" if !(dialect == Dialect::V0) => 32,
            "REASON_SLAVE_RESTARTED" if dialect == Dialect::V0 => 12,
            "REASON_AGENT_RESTARTED" if !(dialect == Dialect::V0) => 12,
            "REASON_SLAVE_UNKNOWN" if dialect == Dialect::V0 => 13,
            "REASON_AGENT_UNKNOWN" if !(dialect == Dialect::V0) => 13,
            "REASON_TASK_KILLED_DURING_LAUNCH" => 30,
            "REASON_TASK_CHECK_STATUS_UPDATED" => 28,
            "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED" => 29,
            "REASON_TASK_GROUP_INVALID" => 25,
            "REASON_TASK_GROUP_UNAUTHORIZED" => 26,
            "REASON_TASK_INVALID" => 14,
            "REASON_TASK_UNAUTHORIZED" => 15,
            "REASON_TASK_UNKNOWN" => 16,
            "REASON_MAX_COMPLETION_TIME_REACHED" => 33,
            "REASON_SLAVE_DRAINING" if dialect == Dialect::V0 => 34,
            "REASON_AGENT_DRAINING" if !(dialect == Dialect::V0) => 34,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::environment::variable::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "VALUE",
            2 => "SECRET",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "VALUE" => 1,
            "SECRET" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::secret::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "REFERENCE",
            2 => "VALUE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "REFERENCE" => 1,
            "VALUE" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::image::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "APPC",
            2 => "DOCKER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "APPC" => 1,
            "DOCKER" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::mount_propagation::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "HOST_TO_CONTAINER",
            2 => "BIDIRECTIONAL",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "HOST_TO_CONTAINER" => 1,
            "BIDIRECTIONAL" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::volume::source::sandbox_path::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SELF",
            2 => "PARENT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SELF" => 1,
            "PARENT" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::volume::source::csi_volume::volume_capability::access_mode::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SINGLE_NODE_WRITER",
            2 => "SINGLE_NODE_READER_ONLY",
            3 => "MULTI_NODE_READER_ONLY",
            4 => "MULTI_NODE_SINGLE_WRITER",
            5 => "MULTI_NODE_MULTI_WRITER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SINGLE_NODE_WRITER" => 1,
            "SINGLE_NODE_READER_ONLY" => 2,
            "MULTI_NODE_READER_ONLY" => 3,
            "MULTI_NODE_SINGLE_WRITER" => 4,
            "MULTI_NODE_MULTI_WRITER" => 5,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::volume::source::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "DOCKER_VOLUME",
            4 => "HOST_PATH",
            2 => "SANDBOX_PATH",
            3 => "SECRET",
            5 => "CSI_VOLUME",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "DOCKER_VOLUME" => 1,
            "HOST_PATH" => 4,
            "SANDBOX_PATH" => 2,
            "SECRET" => 3,
            "CSI_VOLUME" => 5,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::volume::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "RW",
            2 => "RO",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "RW" => 1,
            "RO" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::network_info::Protocol {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "IPv4",
            2 => "IPv6",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "IPv4" => 1,
            "IPv6" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::capability_info::Capability {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1000 => "CHOWN",
            1001 => "DAC_OVERRIDE",
            1002 => "DAC_READ_SEARCH",
            1003 => "FOWNER",
            1004 => "FSETID",
            1005 => "KILL",
            1006 => "SETGID",
            1007 => "SETUID",
            1008 => "SETPCAP",
            1009 => "LINUX_IMMUTABLE",
            1010 => "NET_BIND_SERVICE",
            1011 => "NET_BROADCAST",
            1012 => "NET_ADMIN",
            1013 => "NET_RAW",
            1014 => "IPC_LOCK",
            1015 => "IPC_OWNER",
            1016 => "SYS_MODULE",
            1017 => "SYS_RAWIO",
            1018 => "SYS_CHROOT",
            1019 => "SYS_PTRACE",
            1020 => "SYS_PACCT",
            1021 => "SYS_ADMIN",
            1022 => "SYS_BOOT",
            1023 => "SYS_NICE",
            1024 => "SYS_RESOURCE",
            1025 => "SYS_TIME",
            1026 => "SYS_TTY_CONFIG",
            1027 => "MKNOD",
            1028 => "LEASE",
            1029 => "AUDIT_WRITE",
            1030 => "AUDIT_CONTROL",
            1031 => "SETFCAP",
            1032 => "MAC_OVERRIDE",
            1033 => "MAC_ADMIN",
            1034 => "SYSLOG",
            1035 => "WAKE_ALARM",
            1036 => "BLOCK_SUSPEND",
            1037 => "AUDIT_READ",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CHOWN" => 1000,
            "DAC_OVERRIDE" => 1001,
            "DAC_READ_SEARCH" => 1002,
            "FOWNER" => 1003,
            "FSETID" => 1004,
            "KILL" => 1005,
            "SETGID" => 1006,
            "SETUID" => 1007,
            "SETPCAP" => 1008,
            "LINUX_IMMUTABLE" => 1009,
            "NET_BIND_SERVICE" => 1010,
            "NET_BROADCAST" => 1011,
            "NET_ADMIN" => 1012,
            "NET_RAW" => 1013,
            "IPC_LOCK" => 1014,
            "IPC_OWNER" => 1015,
            "SYS_MODULE" => 1016,
            "SYS_RAWIO" => 1017,
            "SYS_CHROOT" => 1018,
            "SYS_PTRACE" => 1019,
            "SYS_PACCT" => 1020,
            "SYS_ADMIN" => 1021,
            "SYS_BOOT" => 1022,
            "SYS_NICE" => 1023,
            "SYS_RESOURCE" => 1024,
            "SYS_TIME" => 1025,
            "SYS_TTY_CONFIG" => 1026,
            "MKNOD" => 1027,
            "LEASE" => 1028,
            "AUDIT_WRITE" => 1029,
            "AUDIT_CONTROL" => 1030,
            "SETFCAP" => 1031,
            "MAC_OVERRIDE" => 1032,
            "MAC_ADMIN" => 1033,
            "SYSLOG" => 1034,
            "WAKE_ALARM" => 1035,
            "BLOCK_SUSPEND" => 1036,
            "AUDIT_READ" => 1037,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::linux_info::IpcMode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "PRIVATE",
            2 => "SHARE_PARENT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "PRIVATE" => 1,
            "SHARE_PARENT" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::r_limit_info::r_limit::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "RLMT_AS",
            2 => "RLMT_CORE",
            3 => "RLMT_CPU",
            4 => "RLMT_DATA",
            5 => "RLMT_FSIZE",
            6 => "RLMT_LOCKS",
            7 => "RLMT_MEMLOCK",
            8 => "RLMT_MSGQUEUE",
            9 => "RLMT_NICE",
            10 => "RLMT_NOFILE",
            11 => "RLMT_NPROC",
            12 => "RLMT_RSS",
            13 => "RLMT_RTPRIO",
            14 => "RLMT_RTTIME",
            15 => "RLMT_SIGPENDING",
            16 => "RLMT_STACK",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "RLMT_AS" => 1,
            "RLMT_CORE" => 2,
            "RLMT_CPU" => 3,
            "RLMT_DATA" => 4,
            "RLMT_FSIZE" => 5,
            "RLMT_LOCKS" => 6,
            "RLMT_MEMLOCK" => 7,
            "RLMT_MSGQUEUE" => 8,
            "RLMT_NICE" => 9,
            "RLMT_NOFILE" => 10,
            "RLMT_NPROC" => 11,
            "RLMT_RSS" => 12,
            "RLMT_RTPRIO" => 13,
            "RLMT_RTTIME" => 14,
            "RLMT_SIGPENDING" => 15,
            "RLMT_STACK" => 16,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::container_info::docker_info::Network {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "HOST",
            2 => "BRIDGE",
            3 => "NONE",
            4 => "USER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "HOST" => 1,
            "BRIDGE" => 2,
            "NONE" => 3,
            "USER" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::container_info::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "DOCKER",
            2 => "MESOS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "DOCKER" => 1,
            "MESOS" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::cgroup_info::blkio::Operation {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "TOTAL",
            2 => "READ",
            3 => "WRITE",
            4 => "SYNC",
            5 => "ASYNC",
            6 => "DISCARD",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "TOTAL" => 1,
            "READ" => 2,
            "WRITE" => 3,
            "SYNC" => 4,
            "ASYNC" => 5,
            "DISCARD" => 6,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::discovery_info::Visibility {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "FRAMEWORK",
            1 => "CLUSTER",
            2 => "EXTERNAL",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "FRAMEWORK" => 0,
            "CLUSTER" => 1,
            "EXTERNAL" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::Status {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "DRIVER_NOT_STARTED",
            2 => "DRIVER_RUNNING",
            3 => "DRIVER_ABORTED",
            4 => "DRIVER_STOPPED",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "DRIVER_NOT_STARTED" => 1,
            "DRIVER_RUNNING" => 2,
            "DRIVER_ABORTED" => 3,
            "DRIVER_STOPPED" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::TaskState {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            6 => "TASK_STAGING",
            0 => "TASK_STARTING",
            1 => "TASK_RUNNING",
            8 => "TASK_KILLING",
            2 => "TASK_FINISHED",
            3 => "TASK_FAILED",
            4 => "TASK_KILLED",
            7 => "TASK_ERROR",
            5 => "TASK_LOST",
            9 => "TASK_DROPPED",
            10 => "TASK_UNREACHABLE",
            11 => "TASK_GONE",
            12 => "TASK_GONE_BY_OPERATOR",
            13 => "TASK_UNKNOWN",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "TASK_STAGING" => 6,
            "TASK_STARTING" => 0,
            "TASK_RUNNING" => 1,
            "TASK_KILLING" => 8,
            "TASK_FINISHED" => 2,
            "TASK_FAILED" => 3,
            "TASK_KILLED" => 4,
            "TASK_ERROR" => 7,
            "TASK_LOST" => 5,
            "TASK_DROPPED" => 9,
            "TASK_UNREACHABLE" => 10,
            "TASK_GONE" => 11,
            "TASK_GONE_BY_OPERATOR" => 12,
            "TASK_UNKNOWN" => 13,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::OperationState {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "OPERATION_UNSUPPORTED",
            1 => "OPERATION_PENDING",
            2 => "OPERATION_FINISHED",
            3 => "OPERATION_FAILED",
            4 => "OPERATION_ERROR",
            5 => "OPERATION_DROPPED",
            6 => "OPERATION_UNREACHABLE",
            7 => "OPERATION_GONE_BY_OPERATOR",
            8 => "OPERATION_RECOVERING",
            9 => "OPERATION_UNKNOWN",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "OPERATION_UNSUPPORTED" => 0,
            "OPERATION_PENDING" => 1,
            "OPERATION_FINISHED" => 2,
            "OPERATION_FAILED" => 3,
            "OPERATION_ERROR" => 4,
            "OPERATION_DROPPED" => 5,
            "OPERATION_UNREACHABLE" => 6,
            "OPERATION_GONE_BY_OPERATOR" => 7,
            "OPERATION_RECOVERING" => 8,
            "OPERATION_UNKNOWN" => 9,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::DrainState {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "DRAINING",
            2 => "DRAINED",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "DRAINING" => 1,
            "DRAINED" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent::call::attach_container_input::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CONTAINER_ID",
            2 => "PROCESS_IO",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CONTAINER_ID" => 1,
            "PROCESS_IO" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent::call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "GET_HEALTH",
            2 => "GET_FLAGS",
            3 => "GET_VERSION",
            4 => "GET_METRICS",
            5 => "GET_LOGGING_LEVEL",
            6 => "SET_LOGGING_LEVEL",
            7 => "LIST_FILES",
            8 => "READ_FILE",
            9 => "GET_STATE",
            10 => "GET_CONTAINERS",
            11 => "GET_FRAMEWORKS",
            12 => "GET_EXECUTORS",
            13 => "GET_TASKS",
            20 => "GET_AGENT",
            26 => "GET_RESOURCE_PROVIDERS",
            14 => "LAUNCH_NESTED_CONTAINER",
            15 => "WAIT_NESTED_CONTAINER",
            16 => "KILL_NESTED_CONTAINER",
            21 => "REMOVE_NESTED_CONTAINER",
            17 => "LAUNCH_NESTED_CONTAINER_SESSION",
            18 => "ATTACH_CONTAINER_INPUT",
            19 => "ATTACH_CONTAINER_OUTPUT",
            22 => "LAUNCH_CONTAINER",
            23 => "WAIT_CONTAINER",
            24 => "KILL_CONTAINER",
            25 => "REMOVE_CONTAINER",
            27 => "ADD_RESOURCE_PROVIDER_CONFIG",
            28 => "UPDATE_RESOURCE_PROVIDER_CONFIG",
            29 => "REMOVE_RESOURCE_PROVIDER_CONFIG",
            30 => "PRUNE_IMAGES",
            31 => "GET_OPERATIONS",
            32 => "MARK_RESOURCE_PROVIDER_GONE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "GET_HEALTH" => 1,
            "GET_FLAGS" => 2,
            "GET_VERSION" => 3,
            "GET_METRICS" => 4,
            "GET_LOGGING_LEVEL" => 5,
            "SET_LOGGING_LEVEL" => 6,
            "LIST_FILES" => 7,
            "READ_FILE" => 8,
            "GET_STATE" => 9,
            "GET_CONTAINERS" => 10,
            "GET_FRAMEWORKS" => 11,
            "GET_EXECUTORS" => 12,
            "GET_TASKS" => 13,
            "GET_AGENT" => 20,
            "GET_RESOURCE_PROVIDERS" => 26,
            "LAUNCH_NESTED_CONTAINER" => 14,
            "WAIT_NESTED_CONTAINER" => 15,
            "KILL_NESTED_CONTAINER" => 16,
            "REMOVE_NESTED_CONTAINER" => 21,
            "LAUNCH_NESTED_CONTAINER_SESSION" => 17,
            "ATTACH_CONTAINER_INPUT" => 18,
            "ATTACH_CONTAINER_OUTPUT" => 19,
            "LAUNCH_CONTAINER" => 22,
            "WAIT_CONTAINER" => 23,
            "KILL_CONTAINER" => 24,
            "REMOVE_CONTAINER" => 25,
            "ADD_RESOURCE_PROVIDER_CONFIG" => 27,
            "UPDATE_RESOURCE_PROVIDER_CONFIG" => 28,
            "REMOVE_RESOURCE_PROVIDER_CONFIG" => 29,
            "PRUNE_IMAGES" => 30,
            "GET_OPERATIONS" => 31,
            "MARK_RESOURCE_PROVIDER_GONE" => 32,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent::response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "GET_HEALTH",
            2 => "GET_FLAGS",
            3 => "GET_VERSION",
            4 => "GET_METRICS",
            5 => "GET_LOGGING_LEVEL",
            6 => "LIST_FILES",
            7 => "READ_FILE",
            8 => "GET_STATE",
            9 => "GET_CONTAINERS",
            10 => "GET_FRAMEWORKS",
            11 => "GET_EXECUTORS",
            12 => "GET_TASKS",
            14 => "GET_AGENT",
            16 => "GET_RESOURCE_PROVIDERS",
            17 => "GET_OPERATIONS",
            13 => "WAIT_NESTED_CONTAINER",
            15 => "WAIT_CONTAINER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "GET_HEALTH" => 1,
            "GET_FLAGS" => 2,
            "GET_VERSION" => 3,
            "GET_METRICS" => 4,
            "GET_LOGGING_LEVEL" => 5,
            "LIST_FILES" => 6,
            "READ_FILE" => 7,
            "GET_STATE" => 8,
            "GET_CONTAINERS" => 9,
            "GET_FRAMEWORKS" => 10,
            "GET_EXECUTORS" => 11,
            "GET_TASKS" => 12,
            "GET_AGENT" => 14,
            "GET_RESOURCE_PROVIDERS" => 16,
            "GET_OPERATIONS" => 17,
            "WAIT_NESTED_CONTAINER" => 13,
            "WAIT_CONTAINER" => 15,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent::process_io::data::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "STDIN",
            2 => "STDOUT",
            3 => "STDERR",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "STDIN" => 1,
            "STDOUT" => 2,
            "STDERR" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent::process_io::control::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "TTY_INFO",
            2 => "HEARTBEAT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "TTY_INFO" => 1,
            "HEARTBEAT" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::agent::process_io::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "DATA",
            2 => "CONTROL",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "DATA" => 1,
            "CONTROL" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::allocator::inverse_offer_status::Status {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "UNKNOWN",
            2 => "ACCEPT",
            3 => "DECLINE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 1,
            "ACCEPT" => 2,
            "DECLINE" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::executor::event::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBED",
            2 => "LAUNCH",
            8 => "LAUNCH_GROUP",
            3 => "KILL",
            4 => "ACKNOWLEDGED",
            5 => "MESSAGE",
            6 => "ERROR",
            7 => "SHUTDOWN",
            9 => "HEARTBEAT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBED" => 1,
            "LAUNCH" => 2,
            "LAUNCH_GROUP" => 8,
            "KILL" => 3,
            "ACKNOWLEDGED" => 4,
            "MESSAGE" => 5,
            "ERROR" => 6,
            "SHUTDOWN" => 7,
            "HEARTBEAT" => 9,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::executor::call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBE",
            2 => "UPDATE",
            3 => "MESSAGE",
            4 => "HEARTBEAT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBE" => 1,
            "UPDATE" => 2,
            "MESSAGE" => 3,
            "HEARTBEAT" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::scheduler::event::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBED",
            2 => "OFFERS",
            9 => "INVERSE_OFFERS",
            3 => "RESCIND",
            10 => "RESCIND_INVERSE_OFFER",
            4 => "UPDATE",
            11 => "UPDATE_OPERATION_STATUS",
            5 => "MESSAGE",
            6 => "FAILURE",
            7 => "ERROR",
            8 => "HEARTBEAT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBED" => 1,
            "OFFERS" => 2,
            "INVERSE_OFFERS" => 9,
            "RESCIND" => 3,
            "RESCIND_INVERSE_OFFER" => 10,
            "UPDATE" => 4,
            "UPDATE_OPERATION_STATUS" => 11,
            "MESSAGE" => 5,
            "FAILURE" => 6,
            "ERROR" => 7,
            "HEARTBEAT" => 8,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::scheduler::response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "RECONCILE_OPERATIONS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "RECONCILE_OPERATIONS" => 1,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::scheduler::call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBE",
            2 => "TEARDOWN",
            3 => "ACCEPT",
            4 => "DECLINE",
            13 => "ACCEPT_INVERSE_OFFERS",
            14 => "DECLINE_INVERSE_OFFERS",
            5 => "REVIVE",
            6 => "KILL",
            7 => "SHUTDOWN",
            8 => "ACKNOWLEDGE",
            15 => "ACKNOWLEDGE_OPERATION_STATUS",
            9 => "RECONCILE",
            16 => "RECONCILE_OPERATIONS",
            10 => "MESSAGE",
            11 => "REQUEST",
            12 => "SUPPRESS",
            17 => "UPDATE_FRAMEWORK",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBE" => 1,
            "TEARDOWN" => 2,
            "ACCEPT" => 3,
            "DECLINE" => 4,
            "ACCEPT_INVERSE_OFFERS" => 13,
            "DECLINE_INVERSE_OFFERS" => 14,
            "REVIVE" => 5,
            "KILL" => 6,
            "SHUTDOWN" => 7,
            "ACKNOWLEDGE" => 8,
            "ACKNOWLEDGE_OPERATION_STATUS" => 15,
            "RECONCILE" => 9,
            "RECONCILE_OPERATIONS" => 16,
            "MESSAGE" => 10,
            "REQUEST" => 11,
            "SUPPRESS" => 12,
            "UPDATE_FRAMEWORK" => 17,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::scheduler::attribute_constraint::selector::PseudoattributeType {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "HOSTNAME",
            2 => "REGION",
            3 => "ZONE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "HOSTNAME" => 1,
            "REGION" => 2,
            "ZONE" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::master::call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "GET_HEALTH",
            2 => "GET_FLAGS",
            3 => "GET_VERSION",
            4 => "GET_METRICS",
            5 => "GET_LOGGING_LEVEL",
            6 => "SET_LOGGING_LEVEL",
            7 => "LIST_FILES",
            8 => "READ_FILE",
            9 => "GET_STATE",
            10 => "GET_AGENTS",
            11 => "GET_FRAMEWORKS",
            12 => "GET_EXECUTORS",
            13 => "GET_TASKS",
            14 => "GET_ROLES",
            15 => "GET_WEIGHTS",
            16 => "UPDATE_WEIGHTS",
            17 => "GET_MASTER",
            18 => "SUBSCRIBE",
            19 => "RESERVE_RESOURCES",
            20 => "UNRESERVE_RESOURCES",
            21 => "CREATE_VOLUMES",
            22 => "DESTROY_VOLUMES",
            23 => "GET_MAINTENANCE_STATUS",
            24 => "GET_MAINTENANCE_SCHEDULE",
            25 => "UPDATE_MAINTENANCE_SCHEDULE",
            26 => "START_MAINTENANCE",
            27 => "STOP_MAINTENANCE",
            28 => "GET_QUOTA",
            29 => "SET_QUOTA",
            30 => "REMOVE_QUOTA",
            31 => "TEARDOWN",
            32 => "MARK_AGENT_GONE",
            33 => "GET_OPERATIONS",
            34 => "GROW_VOLUME",
            35 => "SHRINK_VOLUME",
            37 => "DRAIN_AGENT",
            38 => "DEACTIVATE_AGENT",
            39 => "REACTIVATE_AGENT",
            36 => "UPDATE_QUOTA",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "GET_HEALTH" => 1,
            "GET_FLAGS" => 2,
            "GET_VERSION" => 3,
            "GET_METRICS" => 4,
            "GET_LOGGING_LEVEL" => 5,
            "SET_LOGGING_LEVEL" => 6,
            "LIST_FILES" => 7,
            "READ_FILE" => 8,
            "GET_STATE" => 9,
            "GET_AGENTS" => 10,
            "GET_FRAMEWORKS" => 11,
            "GET_EXECUTORS" => 12,
            "GET_TASKS" => 13,
            "GET_ROLES" => 14,
            "GET_WEIGHTS" => 15,
            "UPDATE_WEIGHTS" => 16,
            "GET_MASTER" => 17,
            "SUBSCRIBE" => 18,
            "RESERVE_RESOURCES" => 19,
            "UNRESERVE_RESOURCES" => 20,
            "CREATE_VOLUMES" => 21,
            "DESTROY_VOLUMES" => 22,
            "GET_MAINTENANCE_STATUS" => 23,
            "GET_MAINTENANCE_SCHEDULE" => 24,
            "UPDATE_MAINTENANCE_SCHEDULE" => 25,
            "START_MAINTENANCE" => 26,
            "STOP_MAINTENANCE" => 27,
            "GET_QUOTA" => 28,
            "SET_QUOTA" => 29,
            "REMOVE_QUOTA" => 30,
            "TEARDOWN" => 31,
            "MARK_AGENT_GONE" => 32,
            "GET_OPERATIONS" => 33,
            "GROW_VOLUME" => 34,
            "SHRINK_VOLUME" => 35,
            "DRAIN_AGENT" => 37,
            "DEACTIVATE_AGENT" => 38,
            "REACTIVATE_AGENT" => 39,
            "UPDATE_QUOTA" => 36,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::master::response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "GET_HEALTH",
            2 => "GET_FLAGS",
            3 => "GET_VERSION",
            4 => "GET_METRICS",
            5 => "GET_LOGGING_LEVEL",
            6 => "LIST_FILES",
            7 => "READ_FILE",
            8 => "GET_STATE",
            9 => "GET_AGENTS",
            10 => "GET_FRAMEWORKS",
            11 => "GET_EXECUTORS",
            12 => "GET_TASKS",
            13 => "GET_ROLES",
            14 => "GET_WEIGHTS",
            15 => "GET_MASTER",
            16 => "GET_MAINTENANCE_STATUS",
            17 => "GET_MAINTENANCE_SCHEDULE",
            18 => "GET_QUOTA",
            19 => "GET_OPERATIONS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "GET_HEALTH" => 1,
            "GET_FLAGS" => 2,
            "GET_VERSION" => 3,
            "GET_METRICS" => 4,
            "GET_LOGGING_LEVEL" => 5,
            "LIST_FILES" => 6,
            "READ_FILE" => 7,
            "GET_STATE" => 8,
            "GET_AGENTS" => 9,
            "GET_FRAMEWORKS" => 10,
            "GET_EXECUTORS" => 11,
            "GET_TASKS" => 12,
            "GET_ROLES" => 13,
            "GET_WEIGHTS" => 14,
            "GET_MASTER" => 15,
            "GET_MAINTENANCE_STATUS" => 16,
            "GET_MAINTENANCE_SCHEDULE" => 17,
            "GET_QUOTA" => 18,
            "GET_OPERATIONS" => 19,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::master::event::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBED",
            2 => "TASK_ADDED",
            3 => "TASK_UPDATED",
            4 => "AGENT_ADDED",
            5 => "AGENT_REMOVED",
            6 => "FRAMEWORK_ADDED",
            7 => "FRAMEWORK_UPDATED",
            8 => "FRAMEWORK_REMOVED",
            9 => "HEARTBEAT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBED" => 1,
            "TASK_ADDED" => 2,
            "TASK_UPDATED" => 3,
            "AGENT_ADDED" => 4,
            "AGENT_REMOVED" => 5,
            "FRAMEWORK_ADDED" => 6,
            "FRAMEWORK_UPDATED" => 7,
            "FRAMEWORK_REMOVED" => 8,
            "HEARTBEAT" => 9,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::resource_provider::event::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBED",
            2 => "APPLY_OPERATION",
            3 => "PUBLISH_RESOURCES",
            4 => "ACKNOWLEDGE_OPERATION_STATUS",
            5 => "RECONCILE_OPERATIONS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBED" => 1,
            "APPLY_OPERATION" => 2,
            "PUBLISH_RESOURCES" => 3,
            "ACKNOWLEDGE_OPERATION_STATUS" => 4,
            "RECONCILE_OPERATIONS" => 5,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::resource_provider::call::update_publish_resources_status::Status {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "OK",
            2 => "FAILED",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "OK" => 1,
            "FAILED" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v1::resource_provider::call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SUBSCRIBE",
            2 => "UPDATE_OPERATION_STATUS",
            3 => "UPDATE_STATE",
            4 => "UPDATE_PUBLISH_RESOURCES_STATUS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SUBSCRIBE" => 1,
            "UPDATE_OPERATION_STATUS" => 2,
            "UPDATE_STATE" => 3,
            "UPDATE_PUBLISH_RESOURCES_STATUS" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v1::plugin_capability::service::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CONTROLLER_SERVICE",
            2 => "VOLUME_ACCESSIBILITY_CONSTRAINTS",
            3 => "GROUP_CONTROLLER_SERVICE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CONTROLLER_SERVICE" => 1,
            "VOLUME_ACCESSIBILITY_CONSTRAINTS" => 2,
            "GROUP_CONTROLLER_SERVICE" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v1::plugin_capability::volume_expansion::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "ONLINE",
            2 => "OFFLINE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "ONLINE" => 1,
            "OFFLINE" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v1::volume_capability::access_mode::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SINGLE_NODE_WRITER",
            2 => "SINGLE_NODE_READER_ONLY",
            3 => "MULTI_NODE_READER_ONLY",
            4 => "MULTI_NODE_SINGLE_WRITER",
            5 => "MULTI_NODE_MULTI_WRITER",
            6 => "SINGLE_NODE_SINGLE_WRITER",
            7 => "SINGLE_NODE_MULTI_WRITER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SINGLE_NODE_WRITER" => 1,
            "SINGLE_NODE_READER_ONLY" => 2,
            "MULTI_NODE_READER_ONLY" => 3,
            "MULTI_NODE_SINGLE_WRITER" => 4,
            "MULTI_NODE_MULTI_WRITER" => 5,
            "SINGLE_NODE_SINGLE_WRITER" => 6,
            "SINGLE_NODE_MULTI_WRITER" => 7,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v1::controller_service_capability::rpc::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CREATE_DELETE_VOLUME",
            2 => "PUBLISH_UNPUBLISH_VOLUME",
            3 => "LIST_VOLUMES",
            4 => "GET_CAPACITY",
            5 => "CREATE_DELETE_SNAPSHOT",
            6 => "LIST_SNAPSHOTS",
            7 => "CLONE_VOLUME",
            8 => "PUBLISH_READONLY",
            9 => "EXPAND_VOLUME",
            10 => "LIST_VOLUMES_PUBLISHED_NODES",
            11 => "VOLUME_CONDITION",
            12 => "GET_VOLUME",
            13 => "SINGLE_NODE_MULTI_WRITER",
            14 => "MODIFY_VOLUME",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CREATE_DELETE_VOLUME" => 1,
            "PUBLISH_UNPUBLISH_VOLUME" => 2,
            "LIST_VOLUMES" => 3,
            "GET_CAPACITY" => 4,
            "CREATE_DELETE_SNAPSHOT" => 5,
            "LIST_SNAPSHOTS" => 6,
            "CLONE_VOLUME" => 7,
            "PUBLISH_READONLY" => 8,
            "EXPAND_VOLUME" => 9,
            "LIST_VOLUMES_PUBLISHED_NODES" => 10,
            "VOLUME_CONDITION" => 11,
            "GET_VOLUME" => 12,
            "SINGLE_NODE_MULTI_WRITER" => 13,
            "MODIFY_VOLUME" => 14,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v1::volume_usage::Unit {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "BYTES",
            2 => "INODES",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "BYTES" => 1,
            "INODES" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v1::node_service_capability::rpc::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "STAGE_UNSTAGE_VOLUME",
            2 => "GET_VOLUME_STATS",
            3 => "EXPAND_VOLUME",
            4 => "VOLUME_CONDITION",
            5 => "SINGLE_NODE_MULTI_WRITER",
            6 => "VOLUME_MOUNT_GROUP",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "STAGE_UNSTAGE_VOLUME" => 1,
            "GET_VOLUME_STATS" => 2,
            "EXPAND_VOLUME" => 3,
            "VOLUME_CONDITION" => 4,
            "SINGLE_NODE_MULTI_WRITER" => 5,
            "VOLUME_MOUNT_GROUP" => 6,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_1::volume_capability::access_mode::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SINGLE_NODE_WRITER",
            2 => "SINGLE_NODE_READER_ONLY",
            3 => "MULTI_NODE_READER_ONLY",
            4 => "MULTI_NODE_SINGLE_WRITER",
            5 => "MULTI_NODE_MULTI_WRITER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SINGLE_NODE_WRITER" => 1,
            "SINGLE_NODE_READER_ONLY" => 2,
            "MULTI_NODE_READER_ONLY" => 3,
            "MULTI_NODE_SINGLE_WRITER" => 4,
            "MULTI_NODE_MULTI_WRITER" => 5,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_1::controller_service_capability::rpc::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CREATE_DELETE_VOLUME",
            2 => "PUBLISH_UNPUBLISH_VOLUME",
            3 => "LIST_VOLUMES",
            4 => "GET_CAPACITY",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CREATE_DELETE_VOLUME" => 1,
            "PUBLISH_UNPUBLISH_VOLUME" => 2,
            "LIST_VOLUMES" => 3,
            "GET_CAPACITY" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_1::node_service_capability::rpc::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_2::plugin_capability::service::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CONTROLLER_SERVICE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CONTROLLER_SERVICE" => 1,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_2::volume_capability::access_mode::Mode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "SINGLE_NODE_WRITER",
            2 => "SINGLE_NODE_READER_ONLY",
            3 => "MULTI_NODE_READER_ONLY",
            4 => "MULTI_NODE_SINGLE_WRITER",
            5 => "MULTI_NODE_MULTI_WRITER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "SINGLE_NODE_WRITER" => 1,
            "SINGLE_NODE_READER_ONLY" => 2,
            "MULTI_NODE_READER_ONLY" => 3,
            "MULTI_NODE_SINGLE_WRITER" => 4,
            "MULTI_NODE_MULTI_WRITER" => 5,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_2::controller_service_capability::rpc::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CREATE_DELETE_VOLUME",
            2 => "PUBLISH_UNPUBLISH_VOLUME",
            3 => "LIST_VOLUMES",
            4 => "GET_CAPACITY",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CREATE_DELETE_VOLUME" => 1,
            "PUBLISH_UNPUBLISH_VOLUME" => 2,
            "LIST_VOLUMES" => 3,
            "GET_CAPACITY" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::v0_2::node_service_capability::rpc::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "STAGE_UNSTAGE_VOLUME",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "STAGE_UNSTAGE_VOLUME" => 1,
            _ => return None,
        })
    }
}
impl EnumNames for crate::v0::acl::entity::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "SOME",
            1 => "ANY",
            2 => "NONE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "SOME" => 0,
            "ANY" => 1,
            "NONE" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::csi::state::volume_state::State {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "CREATED",
            2 => "NODE_READY",
            3 => "PUBLISHED",
            4 => "CONTROLLER_PUBLISH",
            5 => "CONTROLLER_UNPUBLISH",
            6 => "NODE_PUBLISH",
            7 => "NODE_UNPUBLISH",
            8 => "VOL_READY",
            9 => "NODE_STAGE",
            10 => "NODE_UNSTAGE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "CREATED" => 1,
            "NODE_READY" => 2,
            "PUBLISHED" => 3,
            "CONTROLLER_PUBLISH" => 4,
            "CONTROLLER_UNPUBLISH" => 5,
            "NODE_PUBLISH" => 6,
            "NODE_UNPUBLISH" => 7,
            "VOL_READY" => 8,
            "NODE_STAGE" => 9,
            "NODE_UNSTAGE" => 10,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::agent_condition::Kind {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "DISK_PRESSURE",
            2 => "DISK_FULL",
            3 => "DISK_FAILED",
            4 => "DISK_STALLED",
            5 => "NO_PROCESSES",
            6 => "NO_DESCRIPTORS",
            7 => "OVERSIZE",
            8 => "DAMAGED_RECORD",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "DISK_PRESSURE" => 1,
            "DISK_FULL" => 2,
            "DISK_FAILED" => 3,
            "DISK_STALLED" => 4,
            "NO_PROCESSES" => 5,
            "NO_DESCRIPTORS" => 6,
            "OVERSIZE" => 7,
            "DAMAGED_RECORD" => 8,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::agent_directory::agent::State {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "REGISTERED",
            2 => "EXPECTED",
            3 => "UNREACHABLE",
            4 => "GONE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "REGISTERED" => 1,
            "EXPECTED" => 2,
            "UNREACHABLE" => 3,
            "GONE" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::agent_directory::agent::FeatureSource {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "NONE",
            1 => "ANNOUNCED",
            2 => "INFERRED",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "NONE" => 0,
            "ANNOUNCED" => 1,
            "INFERRED" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::agent_call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "LIST_IMAGES",
            2 => "PRUNE_IMAGES",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "LIST_IMAGES" => 1,
            "PRUNE_IMAGES" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::agent_response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "LIST_IMAGES",
            2 => "PRUNE_IMAGES",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "LIST_IMAGES" => 1,
            "PRUNE_IMAGES" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "EXPLAIN_ROLE",
            2 => "GET_QUOTA",
            3 => "UPDATE_QUOTA",
            4 => "PLAN_MAINTENANCE",
            5 => "KILL_TASK",
            10 => "LIST_TASKS",
            11 => "LIST_OFFERS",
            12 => "LIST_ABSENT_AGENTS",
            13 => "GET_HISTORY",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "EXPLAIN_ROLE" => 1,
            "GET_QUOTA" => 2,
            "UPDATE_QUOTA" => 3,
            "PLAN_MAINTENANCE" => 4,
            "KILL_TASK" => 5,
            "LIST_TASKS" => 10,
            "LIST_OFFERS" => 11,
            "LIST_ABSENT_AGENTS" => 12,
            "GET_HISTORY" => 13,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::response::list_absent_agents::agent::State {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "EXPECTED",
            2 => "UNREACHABLE",
            3 => "GONE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "EXPECTED" => 1,
            "UNREACHABLE" => 2,
            "GONE" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "EXPLAIN_ROLE",
            2 => "GET_QUOTA",
            10 => "LIST_TASKS",
            11 => "LIST_OFFERS",
            12 => "LIST_ABSENT_AGENTS",
            13 => "GET_HISTORY",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "EXPLAIN_ROLE" => 1,
            "GET_QUOTA" => 2,
            "LIST_TASKS" => 10,
            "LIST_OFFERS" => 11,
            "LIST_ABSENT_AGENTS" => 12,
            "GET_HISTORY" => 13,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::role_explanation::framework::State {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "ACTIVE",
            2 => "SUPPRESSED",
            3 => "INACTIVE",
            4 => "LEFT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "ACTIVE" => 1,
            "SUPPRESSED" => 2,
            "INACTIVE" => 3,
            "LEFT" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::scheduler_response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "RECONCILE_OPERATIONS",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "RECONCILE_OPERATIONS" => 1,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::drain_agent_call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            37 => "DRAIN_AGENT",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "DRAIN_AGENT" => 37,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::volume_claim::Access {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "IDLE",
            2 => "EXCLUSIVE",
            3 => "SHARED",
            4 => "SINGLE_WRITER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "IDLE" => 1,
            "EXCLUSIVE" => 2,
            "SHARED" => 3,
            "SINGLE_WRITER" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::storage_call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "GET_STORAGE",
            2 => "CREATE_VOLUME",
            3 => "GROW_VOLUME",
            4 => "DESTROY_VOLUME",
            5 => "CREATE_SNAPSHOT",
            6 => "DESTROY_SNAPSHOT",
            10 => "LIST_OWNERS",
            11 => "RELEASE_OWNER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "GET_STORAGE" => 1,
            "CREATE_VOLUME" => 2,
            "GROW_VOLUME" => 3,
            "DESTROY_VOLUME" => 4,
            "CREATE_SNAPSHOT" => 5,
            "DESTROY_SNAPSHOT" => 6,
            "LIST_OWNERS" => 10,
            "RELEASE_OWNER" => 11,
            _ => return None,
        })
    }
}
impl EnumNames for crate::ext::v1::secret_call::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "LIST_SECRETS",
            2 => "SET_SECRET",
            3 => "REMOVE_SECRET",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "LIST_SECRETS" => 1,
            "SET_SECRET" => 2,
            "REMOVE_SECRET" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::container_dns_info::mesos_info::NetworkMode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "HOST",
            2 => "CNI",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "HOST" => 1,
            "CNI" => 2,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::container_dns_info::docker_info::NetworkMode {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UNKNOWN",
            1 => "HOST",
            2 => "BRIDGE",
            3 => "USER",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UNKNOWN" => 0,
            "HOST" => 1,
            "BRIDGE" => 2,
            "USER" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::log::action::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "NOP",
            2 => "APPEND",
            3 => "TRUNCATE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "NOP" => 1,
            "APPEND" => 2,
            "TRUNCATE" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::log::metadata::Status {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "VOTING",
            2 => "RECOVERING",
            3 => "STARTING",
            4 => "EMPTY",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "VOTING" => 1,
            "RECOVERING" => 2,
            "STARTING" => 3,
            "EMPTY" => 4,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::log::record::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "PROMISE",
            2 => "ACTION",
            3 => "METADATA",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "PROMISE" => 1,
            "ACTION" => 2,
            "METADATA" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::log::promise_response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "ACCEPT",
            2 => "REJECT",
            3 => "IGNORED",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "ACCEPT" => 1,
            "REJECT" => 2,
            "IGNORED" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::log::write_response::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "ACCEPT",
            2 => "REJECT",
            3 => "IGNORED",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "ACCEPT" => 1,
            "REJECT" => 2,
            "IGNORED" => 3,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::status_update_record::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UPDATE",
            1 => "ACK",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UPDATE" => 0,
            "ACK" => 1,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::update_operation_status_record::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            0 => "UPDATE",
            1 => "ACK",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "UPDATE" => 0,
            "ACK" => 1,
            _ => return None,
        })
    }
}
impl EnumNames for crate::internal::state::operation::Type {
    fn name_of(number: i32, _dialect: Dialect) -> Option<&'static str> {
        Some(match number {
            1 => "SNAPSHOT",
            3 => "DIFF",
            2 => "EXPUNGE",
            _ => return None,
        })
    }
    fn number_of(name: &str, _dialect: Dialect) -> Option<i32> {
        Some(match name {
            "SNAPSHOT" => 1,
            "DIFF" => 3,
            "EXPUNGE" => 2,
            _ => return None,
        })
    }
}
impl WriteJson for crate::v1::FrameworkId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::FrameworkId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::OfferId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::OfferId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::AgentId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::AgentId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::TaskId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::TaskId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::ExecutorId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::ExecutorId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::ContainerId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.optional("\"parent\":", &self.parent);
        writer.close();
    }
}
impl ReadJson for crate::v1::ContainerId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            "parent" => reader.optional(&mut self.parent),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::ResourceProviderId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::ResourceProviderId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::OperationId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::OperationId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::TimeInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"nanoseconds\":", &self.nanoseconds);
        writer.close();
    }
}
impl ReadJson for crate::v1::TimeInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "nanoseconds" => reader.required(&mut self.nanoseconds, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("nanoseconds", "nanoseconds"), ])) }
    }
}
impl WriteJson for crate::v1::DurationInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"nanoseconds\":", &self.nanoseconds);
        writer.close();
    }
}
impl ReadJson for crate::v1::DurationInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "nanoseconds" => reader.required(&mut self.nanoseconds, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("nanoseconds", "nanoseconds"), ])) }
    }
}
impl WriteJson for crate::v1::Address {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"hostname\":", &self.hostname);
        writer.optional("\"ip\":", &self.ip);
        writer.member("\"port\":", &self.port);
        writer.close();
    }
}
impl ReadJson for crate::v1::Address {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "hostname" => reader.optional(&mut self.hostname),
            "ip" => reader.optional(&mut self.ip),
            "port" => reader.required(&mut self.port, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("port", "port"), ])) }
    }
}
impl WriteJson for crate::v1::Url {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"scheme\":", &self.scheme);
        writer.member("\"address\":", &self.address);
        writer.optional("\"path\":", &self.path);
        writer.list("\"query\":", &self.query);
        writer.optional("\"fragment\":", &self.fragment);
        writer.close();
    }
}
impl ReadJson for crate::v1::Url {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "scheme" => reader.required(&mut self.scheme, &mut seen, 1),
            "address" => reader.required(&mut self.address, &mut seen, 2),
            "path" => reader.optional(&mut self.path),
            "query" => reader.list(&mut self.query),
            "fragment" => reader.optional(&mut self.fragment),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("scheme", "scheme"), ("address", "address"), ])) }
    }
}
impl WriteJson for crate::v1::Unavailability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"start\":", &self.start);
        writer.optional("\"duration\":", &self.duration);
        writer.close();
    }
}
impl ReadJson for crate::v1::Unavailability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "start" => reader.required(&mut self.start, &mut seen, 1),
            "duration" => reader.optional(&mut self.duration),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("start", "start"), ])) }
    }
}
impl WriteJson for crate::v1::MachineId {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"hostname\":", &self.hostname);
        writer.optional("\"ip\":", &self.ip);
        writer.close();
    }
}
impl ReadJson for crate::v1::MachineId {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "hostname" => reader.optional(&mut self.hostname),
            "ip" => reader.optional(&mut self.ip),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::MachineInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.optional_name::<crate::v1::machine_info::Mode>("\"mode\":", self.mode);
        writer.optional("\"unavailability\":", &self.unavailability);
        writer.close();
    }
}
impl ReadJson for crate::v1::MachineInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "mode" => reader.optional_name::<crate::v1::machine_info::Mode>(&mut self.mode),
            "unavailability" => reader.optional(&mut self.unavailability),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ])) }
    }
}
impl WriteJson for crate::v1::DrainConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"max_grace_period\":", &self.max_grace_period);
        writer.member("\"mark_gone\":", &self.mark_gone.unwrap_or(false));
        writer.close();
    }
}
impl ReadJson for crate::v1::DrainConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "max_grace_period" => reader.optional(&mut self.max_grace_period),
            "mark_gone" => reader.optional(&mut self.mark_gone),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::DrainInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::DrainState>("\"state\":", self.state);
        writer.member("\"config\":", &self.config);
        writer.close();
    }
}
impl ReadJson for crate::v1::DrainInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "state" => reader.required_name::<crate::v1::DrainState>(&mut self.state, &mut seen, 1),
            "config" => reader.required(&mut self.config, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("state", "state"), ("config", "config"), ])) }
    }
}
impl WriteJson for crate::v1::FrameworkInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"user\":", &self.user);
        writer.member("\"name\":", &self.name);
        writer.optional("\"id\":", &self.id);
        writer.member("\"failover_timeout\":", &self.failover_timeout.unwrap_or(0_f64));
        writer.member("\"checkpoint\":", &self.checkpoint.unwrap_or(false));
        writer.optional("\"role\":", &self.role);
        writer.list("\"roles\":", &self.roles);
        writer.optional("\"hostname\":", &self.hostname);
        writer.optional("\"principal\":", &self.principal);
        writer.optional("\"webui_url\":", &self.webui_url);
        writer.list("\"capabilities\":", &self.capabilities);
        writer.optional("\"labels\":", &self.labels);
        writer.object("\"offer_filters\":", &self.offer_filters);
        writer.close();
    }
}
impl ReadJson for crate::v1::FrameworkInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "user" => reader.required(&mut self.user, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            "id" => reader.optional(&mut self.id),
            "failover_timeout" => reader.optional(&mut self.failover_timeout),
            "checkpoint" => reader.optional(&mut self.checkpoint),
            "role" => reader.optional(&mut self.role),
            "roles" => reader.list(&mut self.roles),
            "hostname" => reader.optional(&mut self.hostname),
            "principal" => reader.optional(&mut self.principal),
            "webui_url" => reader.optional(&mut self.webui_url),
            "capabilities" => reader.list(&mut self.capabilities),
            "labels" => reader.optional(&mut self.labels),
            "offer_filters" => reader.map(&mut self.offer_filters),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("user", "user"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::framework_info::Capability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::framework_info::capability::Type>("\"type\":", self.r#type);
        writer.close();
    }
}
impl ReadJson for crate::v1::framework_info::Capability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::framework_info::capability::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::CheckInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::check_info::Type>("\"type\":", self.r#type);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"http\":", &self.http);
        writer.optional("\"tcp\":", &self.tcp);
        writer.member("\"delay_seconds\":", &self.delay_seconds.unwrap_or(15_f64));
        writer.member("\"interval_seconds\":", &self.interval_seconds.unwrap_or(10_f64));
        writer.member("\"timeout_seconds\":", &self.timeout_seconds.unwrap_or(20_f64));
        writer.close();
    }
}
impl ReadJson for crate::v1::CheckInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::check_info::Type>(&mut self.r#type),
            "command" => reader.optional(&mut self.command),
            "http" => reader.optional(&mut self.http),
            "tcp" => reader.optional(&mut self.tcp),
            "delay_seconds" => reader.optional(&mut self.delay_seconds),
            "interval_seconds" => reader.optional(&mut self.interval_seconds),
            "timeout_seconds" => reader.optional(&mut self.timeout_seconds),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::check_info::Command {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"command\":", &self.command);
        writer.close();
    }
}
impl ReadJson for crate::v1::check_info::Command {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "command" => reader.required(&mut self.command, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("command", "command"), ])) }
    }
}
impl WriteJson for crate::v1::check_info::Http {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"port\":", &self.port);
        writer.optional("\"path\":", &self.path);
        writer.close();
    }
}
impl ReadJson for crate::v1::check_info::Http {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "port" => reader.required(&mut self.port, &mut seen, 1),
            "path" => reader.optional(&mut self.path),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("port", "port"), ])) }
    }
}
impl WriteJson for crate::v1::check_info::Tcp {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"port\":", &self.port);
        writer.close();
    }
}
impl ReadJson for crate::v1::check_info::Tcp {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "port" => reader.required(&mut self.port, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("port", "port"), ])) }
    }
}
impl WriteJson for crate::v1::HealthCheck {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"delay_seconds\":", &self.delay_seconds.unwrap_or(15_f64));
        writer.member("\"interval_seconds\":", &self.interval_seconds.unwrap_or(10_f64));
        writer.member("\"timeout_seconds\":", &self.timeout_seconds.unwrap_or(20_f64));
        writer.member("\"consecutive_failures\":", &self.consecutive_failures.unwrap_or(3));
        writer.member("\"grace_period_seconds\":", &self.grace_period_seconds.unwrap_or(10_f64));
        writer.optional_name::<crate::v1::health_check::Type>("\"type\":", self.r#type);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"http\":", &self.http);
        writer.optional("\"tcp\":", &self.tcp);
        writer.close();
    }
}
impl ReadJson for crate::v1::HealthCheck {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "delay_seconds" => reader.optional(&mut self.delay_seconds),
            "interval_seconds" => reader.optional(&mut self.interval_seconds),
            "timeout_seconds" => reader.optional(&mut self.timeout_seconds),
            "consecutive_failures" => reader.optional(&mut self.consecutive_failures),
            "grace_period_seconds" => reader.optional(&mut self.grace_period_seconds),
            "type" => reader.optional_name::<crate::v1::health_check::Type>(&mut self.r#type),
            "command" => reader.optional(&mut self.command),
            "http" => reader.optional(&mut self.http),
            "tcp" => reader.optional(&mut self.tcp),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::health_check::HttpCheckInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::network_info::Protocol>("\"protocol\":", self.protocol.unwrap_or_else(|| crate::v1::network_info::Protocol::from_str_name("IPv4").map_or(0, i32::from)));
        writer.optional("\"scheme\":", &self.scheme);
        writer.member("\"port\":", &self.port);
        writer.optional("\"path\":", &self.path);
        writer.list("\"statuses\":", &self.statuses);
        writer.close();
    }
}
impl ReadJson for crate::v1::health_check::HttpCheckInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "protocol" => reader.optional_name::<crate::v1::network_info::Protocol>(&mut self.protocol),
            "scheme" => reader.optional(&mut self.scheme),
            "port" => reader.required(&mut self.port, &mut seen, 1),
            "path" => reader.optional(&mut self.path),
            "statuses" => reader.list(&mut self.statuses),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("port", "port"), ])) }
    }
}
impl WriteJson for crate::v1::health_check::TcpCheckInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::network_info::Protocol>("\"protocol\":", self.protocol.unwrap_or_else(|| crate::v1::network_info::Protocol::from_str_name("IPv4").map_or(0, i32::from)));
        writer.member("\"port\":", &self.port);
        writer.close();
    }
}
impl ReadJson for crate::v1::health_check::TcpCheckInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "protocol" => reader.optional_name::<crate::v1::network_info::Protocol>(&mut self.protocol),
            "port" => reader.required(&mut self.port, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("port", "port"), ])) }
    }
}
impl WriteJson for crate::v1::KillPolicy {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"grace_period\":", &self.grace_period);
        writer.close();
    }
}
impl ReadJson for crate::v1::KillPolicy {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "grace_period" => reader.optional(&mut self.grace_period),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::CommandInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"uris\":", &self.uris);
        writer.optional("\"environment\":", &self.environment);
        writer.member("\"shell\":", &self.shell.unwrap_or(true));
        writer.optional("\"value\":", &self.value);
        writer.list("\"arguments\":", &self.arguments);
        writer.optional("\"user\":", &self.user);
        writer.close();
    }
}
impl ReadJson for crate::v1::CommandInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "uris" => reader.list(&mut self.uris),
            "environment" => reader.optional(&mut self.environment),
            "shell" => reader.optional(&mut self.shell),
            "value" => reader.optional(&mut self.value),
            "arguments" => reader.list(&mut self.arguments),
            "user" => reader.optional(&mut self.user),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::command_info::Uri {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.optional("\"executable\":", &self.executable);
        writer.member("\"extract\":", &self.extract.unwrap_or(true));
        writer.optional("\"cache\":", &self.cache);
        writer.optional("\"output_file\":", &self.output_file);
        writer.close();
    }
}
impl ReadJson for crate::v1::command_info::Uri {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            "executable" => reader.optional(&mut self.executable),
            "extract" => reader.optional(&mut self.extract),
            "cache" => reader.optional(&mut self.cache),
            "output_file" => reader.optional(&mut self.output_file),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::ExecutorInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::executor_info::Type>("\"type\":", self.r#type);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"container\":", &self.container);
        writer.list("\"resources\":", &self.resources);
        writer.optional("\"name\":", &self.name);
        writer.optional("\"source\":", &self.source);
        writer.optional("\"data\":", &self.data);
        writer.optional("\"discovery\":", &self.discovery);
        writer.optional("\"shutdown_grace_period\":", &self.shutdown_grace_period);
        writer.optional("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::ExecutorInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::executor_info::Type>(&mut self.r#type),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 1),
            "framework_id" => reader.optional(&mut self.framework_id),
            "command" => reader.optional(&mut self.command),
            "container" => reader.optional(&mut self.container),
            "resources" => reader.list(&mut self.resources),
            "name" => reader.optional(&mut self.name),
            "source" => reader.optional(&mut self.source),
            "data" => reader.optional(&mut self.data),
            "discovery" => reader.optional(&mut self.discovery),
            "shutdown_grace_period" => reader.optional(&mut self.shutdown_grace_period),
            "labels" => reader.optional(&mut self.labels),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("executor_id", "executor_id"), ])) }
    }
}
impl WriteJson for crate::v1::DomainInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"fault_domain\":", &self.fault_domain);
        writer.close();
    }
}
impl ReadJson for crate::v1::DomainInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "fault_domain" => reader.optional(&mut self.fault_domain),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::domain_info::FaultDomain {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"region\":", &self.region);
        writer.member("\"zone\":", &self.zone);
        writer.close();
    }
}
impl ReadJson for crate::v1::domain_info::FaultDomain {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "region" => reader.required(&mut self.region, &mut seen, 1),
            "zone" => reader.required(&mut self.zone, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("region", "region"), ("zone", "zone"), ])) }
    }
}
impl WriteJson for crate::v1::domain_info::fault_domain::RegionInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::v1::domain_info::fault_domain::RegionInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::domain_info::fault_domain::ZoneInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::v1::domain_info::fault_domain::ZoneInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::MasterInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.member("\"ip\":", &self.ip);
        writer.member("\"port\":", &self.port);
        writer.optional("\"pid\":", &self.pid);
        writer.optional("\"hostname\":", &self.hostname);
        writer.optional("\"version\":", &self.version);
        writer.optional("\"address\":", &self.address);
        writer.optional("\"domain\":", &self.domain);
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::v1::MasterInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "ip" => reader.required(&mut self.ip, &mut seen, 2),
            "port" => reader.required(&mut self.port, &mut seen, 4),
            "pid" => reader.optional(&mut self.pid),
            "hostname" => reader.optional(&mut self.hostname),
            "version" => reader.optional(&mut self.version),
            "address" => reader.optional(&mut self.address),
            "domain" => reader.optional(&mut self.domain),
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("ip", "ip"), ("port", "port"), ])) }
    }
}
impl WriteJson for crate::v1::master_info::Capability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::master_info::capability::Type>("\"type\":", self.r#type);
        writer.close();
    }
}
impl ReadJson for crate::v1::master_info::Capability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::master_info::capability::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::AgentInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"hostname\":", &self.hostname);
        writer.member("\"port\":", &self.port.unwrap_or(5051));
        writer.list("\"resources\":", &self.resources);
        writer.list("\"attributes\":", &self.attributes);
        writer.optional("\"id\":", &self.id);
        writer.optional("\"domain\":", &self.domain);
        if writer.is_v0() { writer.member("\"checkpoint\":", &self.checkpoint.unwrap_or(false)); }
        writer.close();
    }
}
impl ReadJson for crate::v1::AgentInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "hostname" => reader.required(&mut self.hostname, &mut seen, 1),
            "port" => reader.optional(&mut self.port),
            "resources" => reader.list(&mut self.resources),
            "attributes" => reader.list(&mut self.attributes),
            "id" => reader.optional(&mut self.id),
            "domain" => reader.optional(&mut self.domain),
            "checkpoint" if reader.is_v0() => reader.optional(&mut self.checkpoint),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("hostname", "hostname"), ])) }
    }
}
impl WriteJson for crate::v1::agent_info::Capability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent_info::capability::Type>("\"type\":", self.r#type);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent_info::Capability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent_info::capability::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::CsiPluginContainerInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.names::<crate::v1::csi_plugin_container_info::Service>("\"services\":", &self.services);
        writer.optional("\"command\":", &self.command);
        writer.list("\"resources\":", &self.resources);
        writer.optional("\"container\":", &self.container);
        writer.close();
    }
}
impl ReadJson for crate::v1::CsiPluginContainerInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "services" => reader.names::<crate::v1::csi_plugin_container_info::Service>(&mut self.services),
            "command" => reader.optional(&mut self.command),
            "resources" => reader.list(&mut self.resources),
            "container" => reader.optional(&mut self.container),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::CsiPluginInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"type\":", &self.r#type);
        writer.member("\"name\":", &self.name);
        writer.list("\"containers\":", &self.containers);
        writer.list("\"endpoints\":", &self.endpoints);
        writer.optional("\"target_path_root\":", &self.target_path_root);
        writer.optional("\"target_path_exists\":", &self.target_path_exists);
        writer.close();
    }
}
impl ReadJson for crate::v1::CsiPluginInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required(&mut self.r#type, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            "containers" => reader.list(&mut self.containers),
            "endpoints" => reader.list(&mut self.endpoints),
            "target_path_root" => reader.optional(&mut self.target_path_root),
            "target_path_exists" => reader.optional(&mut self.target_path_exists),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::ResourceProviderInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"id\":", &self.id);
        writer.list("\"attributes\":", &self.attributes);
        writer.member("\"type\":", &self.r#type);
        writer.member("\"name\":", &self.name);
        writer.list("\"default_reservations\":", &self.default_reservations);
        writer.optional("\"storage\":", &self.storage);
        writer.close();
    }
}
impl ReadJson for crate::v1::ResourceProviderInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.optional(&mut self.id),
            "attributes" => reader.list(&mut self.attributes),
            "type" => reader.required(&mut self.r#type, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            "default_reservations" => reader.list(&mut self.default_reservations),
            "storage" => reader.optional(&mut self.storage),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider_info::Storage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"plugin\":", &self.plugin);
        writer.optional("\"reconciliation_interval_seconds\":", &self.reconciliation_interval_seconds);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider_info::Storage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "plugin" => reader.required(&mut self.plugin, &mut seen, 1),
            "reconciliation_interval_seconds" => reader.optional(&mut self.reconciliation_interval_seconds),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("plugin", "plugin"), ])) }
    }
}
impl WriteJson for crate::v1::Value {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::value::Type>("\"type\":", self.r#type);
        writer.optional("\"scalar\":", &self.scalar);
        writer.optional("\"ranges\":", &self.ranges);
        writer.optional("\"set\":", &self.set);
        writer.optional("\"text\":", &self.text);
        writer.close();
    }
}
impl ReadJson for crate::v1::Value {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::v1::value::Type>(&mut self.r#type, &mut seen, 1),
            "scalar" => reader.optional(&mut self.scalar),
            "ranges" => reader.optional(&mut self.ranges),
            "set" => reader.optional(&mut self.set),
            "text" => reader.optional(&mut self.text),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::v1::value::Scalar {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::value::Scalar {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::value::Range {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"begin\":", &self.begin);
        writer.member("\"end\":", &self.end);
        writer.close();
    }
}
impl ReadJson for crate::v1::value::Range {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "begin" => reader.required(&mut self.begin, &mut seen, 1),
            "end" => reader.required(&mut self.end, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("begin", "begin"), ("end", "end"), ])) }
    }
}
impl WriteJson for crate::v1::value::Ranges {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"range\":", &self.range);
        writer.close();
    }
}
impl ReadJson for crate::v1::value::Ranges {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "range" => reader.list(&mut self.range),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::value::Set {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"item\":", &self.item);
        writer.close();
    }
}
impl ReadJson for crate::v1::value::Set {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "item" => reader.list(&mut self.item),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::value::Text {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::value::Text {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::Attribute {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.name::<crate::v1::value::Type>("\"type\":", self.r#type);
        writer.optional("\"scalar\":", &self.scalar);
        writer.optional("\"ranges\":", &self.ranges);
        writer.optional("\"set\":", &self.set);
        writer.optional("\"text\":", &self.text);
        writer.close();
    }
}
impl ReadJson for crate::v1::Attribute {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "type" => reader.required_name::<crate::v1::value::Type>(&mut self.r#type, &mut seen, 2),
            "scalar" => reader.optional(&mut self.scalar),
            "ranges" => reader.optional(&mut self.ranges),
            "set" => reader.optional(&mut self.set),
            "text" => reader.optional(&mut self.text),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("type", "type"), ])) }
    }
}
impl WriteJson for crate::v1::Resource {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"provider_id\":", &self.provider_id);
        writer.member("\"name\":", &self.name);
        writer.name::<crate::v1::value::Type>("\"type\":", self.r#type);
        writer.optional("\"scalar\":", &self.scalar);
        writer.optional("\"ranges\":", &self.ranges);
        writer.optional("\"set\":", &self.set);
        writer.optional("\"role\":", &self.role);
        writer.optional("\"allocation_info\":", &self.allocation_info);
        writer.optional("\"reservation\":", &self.reservation);
        writer.list("\"reservations\":", &self.reservations);
        writer.optional("\"disk\":", &self.disk);
        writer.optional("\"revocable\":", &self.revocable);
        writer.optional("\"shared\":", &self.shared);
        writer.close();
    }
}
impl ReadJson for crate::v1::Resource {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "provider_id" => reader.optional(&mut self.provider_id),
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "type" => reader.required_name::<crate::v1::value::Type>(&mut self.r#type, &mut seen, 2),
            "scalar" => reader.optional(&mut self.scalar),
            "ranges" => reader.optional(&mut self.ranges),
            "set" => reader.optional(&mut self.set),
            "role" => reader.optional(&mut self.role),
            "allocation_info" => reader.optional(&mut self.allocation_info),
            "reservation" => reader.optional(&mut self.reservation),
            "reservations" => reader.list(&mut self.reservations),
            "disk" => reader.optional(&mut self.disk),
            "revocable" => reader.optional(&mut self.revocable),
            "shared" => reader.optional(&mut self.shared),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("type", "type"), ])) }
    }
}
impl WriteJson for crate::v1::resource::AllocationInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"role\":", &self.role);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::AllocationInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "role" => reader.optional(&mut self.role),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource::ReservationInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::resource::reservation_info::Type>("\"type\":", self.r#type);
        writer.optional("\"role\":", &self.role);
        writer.optional("\"principal\":", &self.principal);
        writer.optional("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::ReservationInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::resource::reservation_info::Type>(&mut self.r#type),
            "role" => reader.optional(&mut self.role),
            "principal" => reader.optional(&mut self.principal),
            "labels" => reader.optional(&mut self.labels),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource::DiskInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"persistence\":", &self.persistence);
        writer.optional("\"volume\":", &self.volume);
        writer.optional("\"source\":", &self.source);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::DiskInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "persistence" => reader.optional(&mut self.persistence),
            "volume" => reader.optional(&mut self.volume),
            "source" => reader.optional(&mut self.source),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource::disk_info::Persistence {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.optional("\"principal\":", &self.principal);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::disk_info::Persistence {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "principal" => reader.optional(&mut self.principal),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ])) }
    }
}
impl WriteJson for crate::v1::resource::disk_info::Source {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::resource::disk_info::source::Type>("\"type\":", self.r#type);
        writer.optional("\"path\":", &self.path);
        writer.optional("\"mount\":", &self.mount);
        writer.optional("\"id\":", &self.id);
        writer.optional("\"metadata\":", &self.metadata);
        writer.optional("\"profile\":", &self.profile);
        writer.optional("\"vendor\":", &self.vendor);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::disk_info::Source {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::v1::resource::disk_info::source::Type>(&mut self.r#type, &mut seen, 1),
            "path" => reader.optional(&mut self.path),
            "mount" => reader.optional(&mut self.mount),
            "id" => reader.optional(&mut self.id),
            "metadata" => reader.optional(&mut self.metadata),
            "profile" => reader.optional(&mut self.profile),
            "vendor" => reader.optional(&mut self.vendor),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::v1::resource::disk_info::source::Path {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"root\":", &self.root);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::disk_info::source::Path {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "root" => reader.optional(&mut self.root),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource::disk_info::source::Mount {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"root\":", &self.root);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::disk_info::source::Mount {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "root" => reader.optional(&mut self.root),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource::RevocableInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::RevocableInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource::SharedInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::resource::SharedInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::TrafficControlStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.optional("\"backlog\":", &self.backlog);
        writer.optional("\"bytes\":", &self.bytes);
        writer.optional("\"drops\":", &self.drops);
        writer.optional("\"overlimits\":", &self.overlimits);
        writer.optional("\"packets\":", &self.packets);
        writer.optional("\"qlen\":", &self.qlen);
        writer.optional("\"ratebps\":", &self.ratebps);
        writer.optional("\"ratepps\":", &self.ratepps);
        writer.optional("\"requeues\":", &self.requeues);
        writer.close();
    }
}
impl ReadJson for crate::v1::TrafficControlStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "backlog" => reader.optional(&mut self.backlog),
            "bytes" => reader.optional(&mut self.bytes),
            "drops" => reader.optional(&mut self.drops),
            "overlimits" => reader.optional(&mut self.overlimits),
            "packets" => reader.optional(&mut self.packets),
            "qlen" => reader.optional(&mut self.qlen),
            "ratebps" => reader.optional(&mut self.ratebps),
            "ratepps" => reader.optional(&mut self.ratepps),
            "requeues" => reader.optional(&mut self.requeues),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ])) }
    }
}
impl WriteJson for crate::v1::IpStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"Forwarding\":", &self.forwarding);
        writer.optional("\"DefaultTTL\":", &self.default_ttl);
        writer.optional("\"InReceives\":", &self.in_receives);
        writer.optional("\"InHdrErrors\":", &self.in_hdr_errors);
        writer.optional("\"InAddrErrors\":", &self.in_addr_errors);
        writer.optional("\"ForwDatagrams\":", &self.forw_datagrams);
        writer.optional("\"InUnknownProtos\":", &self.in_unknown_protos);
        writer.optional("\"InDiscards\":", &self.in_discards);
        writer.optional("\"InDelivers\":", &self.in_delivers);
        writer.optional("\"OutRequests\":", &self.out_requests);
        writer.optional("\"OutDiscards\":", &self.out_discards);
        writer.optional("\"OutNoRoutes\":", &self.out_no_routes);
        writer.optional("\"ReasmTimeout\":", &self.reasm_timeout);
        writer.optional("\"ReasmReqds\":", &self.reasm_reqds);
        writer.optional("\"ReasmOKs\":", &self.reasm_o_ks);
        writer.optional("\"ReasmFails\":", &self.reasm_fails);
        writer.optional("\"FragOKs\":", &self.frag_o_ks);
        writer.optional("\"FragFails\":", &self.frag_fails);
        writer.optional("\"FragCreates\":", &self.frag_creates);
        writer.close();
    }
}
impl ReadJson for crate::v1::IpStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "Forwarding" => reader.optional(&mut self.forwarding),
            "DefaultTTL" => reader.optional(&mut self.default_ttl),
            "InReceives" => reader.optional(&mut self.in_receives),
            "InHdrErrors" => reader.optional(&mut self.in_hdr_errors),
            "InAddrErrors" => reader.optional(&mut self.in_addr_errors),
            "ForwDatagrams" => reader.optional(&mut self.forw_datagrams),
            "InUnknownProtos" => reader.optional(&mut self.in_unknown_protos),
            "InDiscards" => reader.optional(&mut self.in_discards),
            "InDelivers" => reader.optional(&mut self.in_delivers),
            "OutRequests" => reader.optional(&mut self.out_requests),
            "OutDiscards" => reader.optional(&mut self.out_discards),
            "OutNoRoutes" => reader.optional(&mut self.out_no_routes),
            "ReasmTimeout" => reader.optional(&mut self.reasm_timeout),
            "ReasmReqds" => reader.optional(&mut self.reasm_reqds),
            "ReasmOKs" => reader.optional(&mut self.reasm_o_ks),
            "ReasmFails" => reader.optional(&mut self.reasm_fails),
            "FragOKs" => reader.optional(&mut self.frag_o_ks),
            "FragFails" => reader.optional(&mut self.frag_fails),
            "FragCreates" => reader.optional(&mut self.frag_creates),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::IcmpStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"InMsgs\":", &self.in_msgs);
        writer.optional("\"InErrors\":", &self.in_errors);
        writer.optional("\"InCsumErrors\":", &self.in_csum_errors);
        writer.optional("\"InDestUnreachs\":", &self.in_dest_unreachs);
        writer.optional("\"InTimeExcds\":", &self.in_time_excds);
        writer.optional("\"InParmProbs\":", &self.in_parm_probs);
        writer.optional("\"InSrcQuenchs\":", &self.in_src_quenchs);
        writer.optional("\"InRedirects\":", &self.in_redirects);
        writer.optional("\"InEchos\":", &self.in_echos);
        writer.optional("\"InEchoReps\":", &self.in_echo_reps);
        writer.optional("\"InTimestamps\":", &self.in_timestamps);
        writer.optional("\"InTimestampReps\":", &self.in_timestamp_reps);
        writer.optional("\"InAddrMasks\":", &self.in_addr_masks);
        writer.optional("\"InAddrMaskReps\":", &self.in_addr_mask_reps);
        writer.optional("\"OutMsgs\":", &self.out_msgs);
        writer.optional("\"OutErrors\":", &self.out_errors);
        writer.optional("\"OutDestUnreachs\":", &self.out_dest_unreachs);
        writer.optional("\"OutTimeExcds\":", &self.out_time_excds);
        writer.optional("\"OutParmProbs\":", &self.out_parm_probs);
        writer.optional("\"OutSrcQuenchs\":", &self.out_src_quenchs);
        writer.optional("\"OutRedirects\":", &self.out_redirects);
        writer.optional("\"OutEchos\":", &self.out_echos);
        writer.optional("\"OutEchoReps\":", &self.out_echo_reps);
        writer.optional("\"OutTimestamps\":", &self.out_timestamps);
        writer.optional("\"OutTimestampReps\":", &self.out_timestamp_reps);
        writer.optional("\"OutAddrMasks\":", &self.out_addr_masks);
        writer.optional("\"OutAddrMaskReps\":", &self.out_addr_mask_reps);
        writer.close();
    }
}
impl ReadJson for crate::v1::IcmpStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "InMsgs" => reader.optional(&mut self.in_msgs),
            "InErrors" => reader.optional(&mut self.in_errors),
            "InCsumErrors" => reader.optional(&mut self.in_csum_errors),
            "InDestUnreachs" => reader.optional(&mut self.in_dest_unreachs),
            "InTimeExcds" => reader.optional(&mut self.in_time_excds),
            "InParmProbs" => reader.optional(&mut self.in_parm_probs),
            "InSrcQuenchs" => reader.optional(&mut self.in_src_quenchs),
            "InRedirects" => reader.optional(&mut self.in_redirects),
            "InEchos" => reader.optional(&mut self.in_echos),
            "InEchoReps" => reader.optional(&mut self.in_echo_reps),
            "InTimestamps" => reader.optional(&mut self.in_timestamps),
            "InTimestampReps" => reader.optional(&mut self.in_timestamp_reps),
            "InAddrMasks" => reader.optional(&mut self.in_addr_masks),
            "InAddrMaskReps" => reader.optional(&mut self.in_addr_mask_reps),
            "OutMsgs" => reader.optional(&mut self.out_msgs),
            "OutErrors" => reader.optional(&mut self.out_errors),
            "OutDestUnreachs" => reader.optional(&mut self.out_dest_unreachs),
            "OutTimeExcds" => reader.optional(&mut self.out_time_excds),
            "OutParmProbs" => reader.optional(&mut self.out_parm_probs),
            "OutSrcQuenchs" => reader.optional(&mut self.out_src_quenchs),
            "OutRedirects" => reader.optional(&mut self.out_redirects),
            "OutEchos" => reader.optional(&mut self.out_echos),
            "OutEchoReps" => reader.optional(&mut self.out_echo_reps),
            "OutTimestamps" => reader.optional(&mut self.out_timestamps),
            "OutTimestampReps" => reader.optional(&mut self.out_timestamp_reps),
            "OutAddrMasks" => reader.optional(&mut self.out_addr_masks),
            "OutAddrMaskReps" => reader.optional(&mut self.out_addr_mask_reps),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::TcpStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"RtoAlgorithm\":", &self.rto_algorithm);
        writer.optional("\"RtoMin\":", &self.rto_min);
        writer.optional("\"RtoMax\":", &self.rto_max);
        writer.optional("\"MaxConn\":", &self.max_conn);
        writer.optional("\"ActiveOpens\":", &self.active_opens);
        writer.optional("\"PassiveOpens\":", &self.passive_opens);
        writer.optional("\"AttemptFails\":", &self.attempt_fails);
        writer.optional("\"EstabResets\":", &self.estab_resets);
        writer.optional("\"CurrEstab\":", &self.curr_estab);
        writer.optional("\"InSegs\":", &self.in_segs);
        writer.optional("\"OutSegs\":", &self.out_segs);
        writer.optional("\"RetransSegs\":", &self.retrans_segs);
        writer.optional("\"InErrs\":", &self.in_errs);
        writer.optional("\"OutRsts\":", &self.out_rsts);
        writer.optional("\"InCsumErrors\":", &self.in_csum_errors);
        writer.close();
    }
}
impl ReadJson for crate::v1::TcpStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "RtoAlgorithm" => reader.optional(&mut self.rto_algorithm),
            "RtoMin" => reader.optional(&mut self.rto_min),
            "RtoMax" => reader.optional(&mut self.rto_max),
            "MaxConn" => reader.optional(&mut self.max_conn),
            "ActiveOpens" => reader.optional(&mut self.active_opens),
            "PassiveOpens" => reader.optional(&mut self.passive_opens),
            "AttemptFails" => reader.optional(&mut self.attempt_fails),
            "EstabResets" => reader.optional(&mut self.estab_resets),
            "CurrEstab" => reader.optional(&mut self.curr_estab),
            "InSegs" => reader.optional(&mut self.in_segs),
            "OutSegs" => reader.optional(&mut self.out_segs),
            "RetransSegs" => reader.optional(&mut self.retrans_segs),
            "InErrs" => reader.optional(&mut self.in_errs),
            "OutRsts" => reader.optional(&mut self.out_rsts),
            "InCsumErrors" => reader.optional(&mut self.in_csum_errors),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::UdpStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"InDatagrams\":", &self.in_datagrams);
        writer.optional("\"NoPorts\":", &self.no_ports);
        writer.optional("\"InErrors\":", &self.in_errors);
        writer.optional("\"OutDatagrams\":", &self.out_datagrams);
        writer.optional("\"RcvbufErrors\":", &self.rcvbuf_errors);
        writer.optional("\"SndbufErrors\":", &self.sndbuf_errors);
        writer.optional("\"InCsumErrors\":", &self.in_csum_errors);
        writer.optional("\"IgnoredMulti\":", &self.ignored_multi);
        writer.close();
    }
}
impl ReadJson for crate::v1::UdpStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "InDatagrams" => reader.optional(&mut self.in_datagrams),
            "NoPorts" => reader.optional(&mut self.no_ports),
            "InErrors" => reader.optional(&mut self.in_errors),
            "OutDatagrams" => reader.optional(&mut self.out_datagrams),
            "RcvbufErrors" => reader.optional(&mut self.rcvbuf_errors),
            "SndbufErrors" => reader.optional(&mut self.sndbuf_errors),
            "InCsumErrors" => reader.optional(&mut self.in_csum_errors),
            "IgnoredMulti" => reader.optional(&mut self.ignored_multi),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::SnmpStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"ip_stats\":", &self.ip_stats);
        writer.optional("\"icmp_stats\":", &self.icmp_stats);
        writer.optional("\"tcp_stats\":", &self.tcp_stats);
        writer.optional("\"udp_stats\":", &self.udp_stats);
        writer.close();
    }
}
impl ReadJson for crate::v1::SnmpStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "ip_stats" => reader.optional(&mut self.ip_stats),
            "icmp_stats" => reader.optional(&mut self.icmp_stats),
            "tcp_stats" => reader.optional(&mut self.tcp_stats),
            "udp_stats" => reader.optional(&mut self.udp_stats),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::DiskStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"source\":", &self.source);
        writer.optional("\"persistence\":", &self.persistence);
        writer.optional("\"limit_bytes\":", &self.limit_bytes);
        writer.optional("\"used_bytes\":", &self.used_bytes);
        writer.close();
    }
}
impl ReadJson for crate::v1::DiskStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "source" => reader.optional(&mut self.source),
            "persistence" => reader.optional(&mut self.persistence),
            "limit_bytes" => reader.optional(&mut self.limit_bytes),
            "used_bytes" => reader.optional(&mut self.used_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::ResourceStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"timestamp\":", &self.timestamp);
        writer.optional("\"processes\":", &self.processes);
        writer.optional("\"threads\":", &self.threads);
        writer.optional("\"cpus_user_time_secs\":", &self.cpus_user_time_secs);
        writer.optional("\"cpus_system_time_secs\":", &self.cpus_system_time_secs);
        writer.optional("\"cpus_limit\":", &self.cpus_limit);
        writer.optional("\"cpus_nr_periods\":", &self.cpus_nr_periods);
        writer.optional("\"cpus_nr_throttled\":", &self.cpus_nr_throttled);
        writer.optional("\"cpus_throttled_time_secs\":", &self.cpus_throttled_time_secs);
        writer.optional("\"mem_total_bytes\":", &self.mem_total_bytes);
        writer.optional("\"mem_total_memsw_bytes\":", &self.mem_total_memsw_bytes);
        writer.optional("\"mem_limit_bytes\":", &self.mem_limit_bytes);
        writer.optional("\"mem_soft_limit_bytes\":", &self.mem_soft_limit_bytes);
        writer.optional("\"mem_file_bytes\":", &self.mem_file_bytes);
        writer.optional("\"mem_anon_bytes\":", &self.mem_anon_bytes);
        writer.optional("\"mem_cache_bytes\":", &self.mem_cache_bytes);
        writer.optional("\"mem_rss_bytes\":", &self.mem_rss_bytes);
        writer.optional("\"mem_mapped_file_bytes\":", &self.mem_mapped_file_bytes);
        writer.optional("\"mem_swap_bytes\":", &self.mem_swap_bytes);
        writer.optional("\"mem_unevictable_bytes\":", &self.mem_unevictable_bytes);
        writer.optional("\"mem_low_pressure_counter\":", &self.mem_low_pressure_counter);
        writer.optional("\"mem_medium_pressure_counter\":", &self.mem_medium_pressure_counter);
        writer.optional("\"mem_critical_pressure_counter\":", &self.mem_critical_pressure_counter);
        writer.optional("\"disk_limit_bytes\":", &self.disk_limit_bytes);
        writer.optional("\"disk_used_bytes\":", &self.disk_used_bytes);
        writer.list("\"disk_statistics\":", &self.disk_statistics);
        writer.optional("\"blkio_statistics\":", &self.blkio_statistics);
        writer.optional("\"perf\":", &self.perf);
        writer.optional("\"net_rx_packets\":", &self.net_rx_packets);
        writer.optional("\"net_rx_bytes\":", &self.net_rx_bytes);
        writer.optional("\"net_rx_errors\":", &self.net_rx_errors);
        writer.optional("\"net_rx_dropped\":", &self.net_rx_dropped);
        writer.optional("\"net_tx_packets\":", &self.net_tx_packets);
        writer.optional("\"net_tx_bytes\":", &self.net_tx_bytes);
        writer.optional("\"net_tx_errors\":", &self.net_tx_errors);
        writer.optional("\"net_tx_dropped\":", &self.net_tx_dropped);
        writer.optional("\"net_tcp_rtt_microsecs_p50\":", &self.net_tcp_rtt_microsecs_p50);
        writer.optional("\"net_tcp_rtt_microsecs_p90\":", &self.net_tcp_rtt_microsecs_p90);
        writer.optional("\"net_tcp_rtt_microsecs_p95\":", &self.net_tcp_rtt_microsecs_p95);
        writer.optional("\"net_tcp_rtt_microsecs_p99\":", &self.net_tcp_rtt_microsecs_p99);
        writer.optional("\"net_tcp_active_connections\":", &self.net_tcp_active_connections);
        writer.optional("\"net_tcp_time_wait_connections\":", &self.net_tcp_time_wait_connections);
        writer.list("\"net_traffic_control_statistics\":", &self.net_traffic_control_statistics);
        writer.optional("\"net_snmp_statistics\":", &self.net_snmp_statistics);
        writer.optional("\"cpus_soft_limit\":", &self.cpus_soft_limit);
        writer.close();
    }
}
impl ReadJson for crate::v1::ResourceStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "timestamp" => reader.required(&mut self.timestamp, &mut seen, 1),
            "processes" => reader.optional(&mut self.processes),
            "threads" => reader.optional(&mut self.threads),
            "cpus_user_time_secs" => reader.optional(&mut self.cpus_user_time_secs),
            "cpus_system_time_secs" => reader.optional(&mut self.cpus_system_time_secs),
            "cpus_limit" => reader.optional(&mut self.cpus_limit),
            "cpus_nr_periods" => reader.optional(&mut self.cpus_nr_periods),
            "cpus_nr_throttled" => reader.optional(&mut self.cpus_nr_throttled),
            "cpus_throttled_time_secs" => reader.optional(&mut self.cpus_throttled_time_secs),
            "mem_total_bytes" => reader.optional(&mut self.mem_total_bytes),
            "mem_total_memsw_bytes" => reader.optional(&mut self.mem_total_memsw_bytes),
            "mem_limit_bytes" => reader.optional(&mut self.mem_limit_bytes),
            "mem_soft_limit_bytes" => reader.optional(&mut self.mem_soft_limit_bytes),
            "mem_file_bytes" => reader.optional(&mut self.mem_file_bytes),
            "mem_anon_bytes" => reader.optional(&mut self.mem_anon_bytes),
            "mem_cache_bytes" => reader.optional(&mut self.mem_cache_bytes),
            "mem_rss_bytes" => reader.optional(&mut self.mem_rss_bytes),
            "mem_mapped_file_bytes" => reader.optional(&mut self.mem_mapped_file_bytes),
            "mem_swap_bytes" => reader.optional(&mut self.mem_swap_bytes),
            "mem_unevictable_bytes" => reader.optional(&mut self.mem_unevictable_bytes),
            "mem_low_pressure_counter" => reader.optional(&mut self.mem_low_pressure_counter),
            "mem_medium_pressure_counter" => reader.optional(&mut self.mem_medium_pressure_counter),
            "mem_critical_pressure_counter" => reader.optional(&mut self.mem_critical_pressure_counter),
            "disk_limit_bytes" => reader.optional(&mut self.disk_limit_bytes),
            "disk_used_bytes" => reader.optional(&mut self.disk_used_bytes),
            "disk_statistics" => reader.list(&mut self.disk_statistics),
            "blkio_statistics" => reader.optional(&mut self.blkio_statistics),
            "perf" => reader.optional(&mut self.perf),
            "net_rx_packets" => reader.optional(&mut self.net_rx_packets),
            "net_rx_bytes" => reader.optional(&mut self.net_rx_bytes),
            "net_rx_errors" => reader.optional(&mut self.net_rx_errors),
            "net_rx_dropped" => reader.optional(&mut self.net_rx_dropped),
            "net_tx_packets" => reader.optional(&mut self.net_tx_packets),
            "net_tx_bytes" => reader.optional(&mut self.net_tx_bytes),
            "net_tx_errors" => reader.optional(&mut self.net_tx_errors),
            "net_tx_dropped" => reader.optional(&mut self.net_tx_dropped),
            "net_tcp_rtt_microsecs_p50" => reader.optional(&mut self.net_tcp_rtt_microsecs_p50),
            "net_tcp_rtt_microsecs_p90" => reader.optional(&mut self.net_tcp_rtt_microsecs_p90),
            "net_tcp_rtt_microsecs_p95" => reader.optional(&mut self.net_tcp_rtt_microsecs_p95),
            "net_tcp_rtt_microsecs_p99" => reader.optional(&mut self.net_tcp_rtt_microsecs_p99),
            "net_tcp_active_connections" => reader.optional(&mut self.net_tcp_active_connections),
            "net_tcp_time_wait_connections" => reader.optional(&mut self.net_tcp_time_wait_connections),
            "net_traffic_control_statistics" => reader.list(&mut self.net_traffic_control_statistics),
            "net_snmp_statistics" => reader.optional(&mut self.net_snmp_statistics),
            "cpus_soft_limit" => reader.optional(&mut self.cpus_soft_limit),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("timestamp", "timestamp"), ])) }
    }
}
impl WriteJson for crate::v1::ResourceUsage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"executors\":", &self.executors);
        writer.list("\"total\":", &self.total);
        writer.close();
    }
}
impl ReadJson for crate::v1::ResourceUsage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "executors" => reader.list(&mut self.executors),
            "total" => reader.list(&mut self.total),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource_usage::Executor {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_info\":", &self.executor_info);
        writer.list("\"allocated\":", &self.allocated);
        writer.optional("\"statistics\":", &self.statistics);
        writer.member("\"container_id\":", &self.container_id);
        writer.list("\"tasks\":", &self.tasks);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_usage::Executor {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_info" => reader.required(&mut self.executor_info, &mut seen, 1),
            "allocated" => reader.list(&mut self.allocated),
            "statistics" => reader.optional(&mut self.statistics),
            "container_id" => reader.required(&mut self.container_id, &mut seen, 2),
            "tasks" => reader.list(&mut self.tasks),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("executor_info", "executor_info"), ("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::resource_usage::executor::Task {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"id\":", &self.id);
        writer.list("\"resources\":", &self.resources);
        writer.optional("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_usage::executor::Task {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "id" => reader.required(&mut self.id, &mut seen, 2),
            "resources" => reader.list(&mut self.resources),
            "labels" => reader.optional(&mut self.labels),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("id", "id"), ])) }
    }
}
impl WriteJson for crate::v1::PerfStatistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"timestamp\":", &self.timestamp);
        writer.member("\"duration\":", &self.duration);
        writer.optional("\"cycles\":", &self.cycles);
        writer.optional("\"stalled_cycles_frontend\":", &self.stalled_cycles_frontend);
        writer.optional("\"stalled_cycles_backend\":", &self.stalled_cycles_backend);
        writer.optional("\"instructions\":", &self.instructions);
        writer.optional("\"cache_references\":", &self.cache_references);
        writer.optional("\"cache_misses\":", &self.cache_misses);
        writer.optional("\"branches\":", &self.branches);
        writer.optional("\"branch_misses\":", &self.branch_misses);
        writer.optional("\"bus_cycles\":", &self.bus_cycles);
        writer.optional("\"ref_cycles\":", &self.ref_cycles);
        writer.optional("\"cpu_clock\":", &self.cpu_clock);
        writer.optional("\"task_clock\":", &self.task_clock);
        writer.optional("\"page_faults\":", &self.page_faults);
        writer.optional("\"minor_faults\":", &self.minor_faults);
        writer.optional("\"major_faults\":", &self.major_faults);
        writer.optional("\"context_switches\":", &self.context_switches);
        writer.optional("\"cpu_migrations\":", &self.cpu_migrations);
        writer.optional("\"alignment_faults\":", &self.alignment_faults);
        writer.optional("\"emulation_faults\":", &self.emulation_faults);
        writer.optional("\"l1_dcache_loads\":", &self.l1_dcache_loads);
        writer.optional("\"l1_dcache_load_misses\":", &self.l1_dcache_load_misses);
        writer.optional("\"l1_dcache_stores\":", &self.l1_dcache_stores);
        writer.optional("\"l1_dcache_store_misses\":", &self.l1_dcache_store_misses);
        writer.optional("\"l1_dcache_prefetches\":", &self.l1_dcache_prefetches);
        writer.optional("\"l1_dcache_prefetch_misses\":", &self.l1_dcache_prefetch_misses);
        writer.optional("\"l1_icache_loads\":", &self.l1_icache_loads);
        writer.optional("\"l1_icache_load_misses\":", &self.l1_icache_load_misses);
        writer.optional("\"l1_icache_prefetches\":", &self.l1_icache_prefetches);
        writer.optional("\"l1_icache_prefetch_misses\":", &self.l1_icache_prefetch_misses);
        writer.optional("\"llc_loads\":", &self.llc_loads);
        writer.optional("\"llc_load_misses\":", &self.llc_load_misses);
        writer.optional("\"llc_stores\":", &self.llc_stores);
        writer.optional("\"llc_store_misses\":", &self.llc_store_misses);
        writer.optional("\"llc_prefetches\":", &self.llc_prefetches);
        writer.optional("\"llc_prefetch_misses\":", &self.llc_prefetch_misses);
        writer.optional("\"dtlb_loads\":", &self.dtlb_loads);
        writer.optional("\"dtlb_load_misses\":", &self.dtlb_load_misses);
        writer.optional("\"dtlb_stores\":", &self.dtlb_stores);
        writer.optional("\"dtlb_store_misses\":", &self.dtlb_store_misses);
        writer.optional("\"dtlb_prefetches\":", &self.dtlb_prefetches);
        writer.optional("\"dtlb_prefetch_misses\":", &self.dtlb_prefetch_misses);
        writer.optional("\"itlb_loads\":", &self.itlb_loads);
        writer.optional("\"itlb_load_misses\":", &self.itlb_load_misses);
        writer.optional("\"branch_loads\":", &self.branch_loads);
        writer.optional("\"branch_load_misses\":", &self.branch_load_misses);
        writer.optional("\"node_loads\":", &self.node_loads);
        writer.optional("\"node_load_misses\":", &self.node_load_misses);
        writer.optional("\"node_stores\":", &self.node_stores);
        writer.optional("\"node_store_misses\":", &self.node_store_misses);
        writer.optional("\"node_prefetches\":", &self.node_prefetches);
        writer.optional("\"node_prefetch_misses\":", &self.node_prefetch_misses);
        writer.close();
    }
}
impl ReadJson for crate::v1::PerfStatistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "timestamp" => reader.required(&mut self.timestamp, &mut seen, 1),
            "duration" => reader.required(&mut self.duration, &mut seen, 2),
            "cycles" => reader.optional(&mut self.cycles),
            "stalled_cycles_frontend" => reader.optional(&mut self.stalled_cycles_frontend),
            "stalled_cycles_backend" => reader.optional(&mut self.stalled_cycles_backend),
            "instructions" => reader.optional(&mut self.instructions),
            "cache_references" => reader.optional(&mut self.cache_references),
            "cache_misses" => reader.optional(&mut self.cache_misses),
            "branches" => reader.optional(&mut self.branches),
            "branch_misses" => reader.optional(&mut self.branch_misses),
            "bus_cycles" => reader.optional(&mut self.bus_cycles),
            "ref_cycles" => reader.optional(&mut self.ref_cycles),
            "cpu_clock" => reader.optional(&mut self.cpu_clock),
            "task_clock" => reader.optional(&mut self.task_clock),
            "page_faults" => reader.optional(&mut self.page_faults),
            "minor_faults" => reader.optional(&mut self.minor_faults),
            "major_faults" => reader.optional(&mut self.major_faults),
            "context_switches" => reader.optional(&mut self.context_switches),
            "cpu_migrations" => reader.optional(&mut self.cpu_migrations),
            "alignment_faults" => reader.optional(&mut self.alignment_faults),
            "emulation_faults" => reader.optional(&mut self.emulation_faults),
            "l1_dcache_loads" => reader.optional(&mut self.l1_dcache_loads),
            "l1_dcache_load_misses" => reader.optional(&mut self.l1_dcache_load_misses),
            "l1_dcache_stores" => reader.optional(&mut self.l1_dcache_stores),
            "l1_dcache_store_misses" => reader.optional(&mut self.l1_dcache_store_misses),
            "l1_dcache_prefetches" => reader.optional(&mut self.l1_dcache_prefetches),
            "l1_dcache_prefetch_misses" => reader.optional(&mut self.l1_dcache_prefetch_misses),
            "l1_icache_loads" => reader.optional(&mut self.l1_icache_loads),
            "l1_icache_load_misses" => reader.optional(&mut self.l1_icache_load_misses),
            "l1_icache_prefetches" => reader.optional(&mut self.l1_icache_prefetches),
            "l1_icache_prefetch_misses" => reader.optional(&mut self.l1_icache_prefetch_misses),
            "llc_loads" => reader.optional(&mut self.llc_loads),
            "llc_load_misses" => reader.optional(&mut self.llc_load_misses),
            "llc_stores" => reader.optional(&mut self.llc_stores),
            "llc_store_misses" => reader.optional(&mut self.llc_store_misses),
            "llc_prefetches" => reader.optional(&mut self.llc_prefetches),
            "llc_prefetch_misses" => reader.optional(&mut self.llc_prefetch_misses),
            "dtlb_loads" => reader.optional(&mut self.dtlb_loads),
            "dtlb_load_misses" => reader.optional(&mut self.dtlb_load_misses),
            "dtlb_stores" => reader.optional(&mut self.dtlb_stores),
            "dtlb_store_misses" => reader.optional(&mut self.dtlb_store_misses),
            "dtlb_prefetches" => reader.optional(&mut self.dtlb_prefetches),
            "dtlb_prefetch_misses" => reader.optional(&mut self.dtlb_prefetch_misses),
            "itlb_loads" => reader.optional(&mut self.itlb_loads),
            "itlb_load_misses" => reader.optional(&mut self.itlb_load_misses),
            "branch_loads" => reader.optional(&mut self.branch_loads),
            "branch_load_misses" => reader.optional(&mut self.branch_load_misses),
            "node_loads" => reader.optional(&mut self.node_loads),
            "node_load_misses" => reader.optional(&mut self.node_load_misses),
            "node_stores" => reader.optional(&mut self.node_stores),
            "node_store_misses" => reader.optional(&mut self.node_store_misses),
            "node_prefetches" => reader.optional(&mut self.node_prefetches),
            "node_prefetch_misses" => reader.optional(&mut self.node_prefetch_misses),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("timestamp", "timestamp"), ("duration", "duration"), ])) }
    }
}
impl WriteJson for crate::v1::Request {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::Request {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Offer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"hostname\":", &self.hostname);
        writer.optional("\"url\":", &self.url);
        writer.optional("\"domain\":", &self.domain);
        writer.list("\"resources\":", &self.resources);
        writer.list("\"attributes\":", &self.attributes);
        writer.list("\"executor_ids\":", &self.executor_ids);
        writer.optional("\"unavailability\":", &self.unavailability);
        writer.optional("\"allocation_info\":", &self.allocation_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::Offer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 4),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 4),
            "hostname" => reader.required(&mut self.hostname, &mut seen, 8),
            "url" => reader.optional(&mut self.url),
            "domain" => reader.optional(&mut self.domain),
            "resources" => reader.list(&mut self.resources),
            "attributes" => reader.list(&mut self.attributes),
            "executor_ids" => reader.list(&mut self.executor_ids),
            "unavailability" => reader.optional(&mut self.unavailability),
            "allocation_info" => reader.optional(&mut self.allocation_info),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("framework_id", "framework_id"), ("agent_id", "slave_id"), ("hostname", "hostname"), ])) }
    }
}
impl WriteJson for crate::v1::offer::Operation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::offer::operation::Type>("\"type\":", self.r#type);
        writer.optional("\"id\":", &self.id);
        writer.optional("\"launch\":", &self.launch);
        writer.optional("\"launch_group\":", &self.launch_group);
        writer.optional("\"reserve\":", &self.reserve);
        writer.optional("\"unreserve\":", &self.unreserve);
        writer.optional("\"create\":", &self.create);
        writer.optional("\"destroy\":", &self.destroy);
        writer.optional("\"create_volume\":", &self.create_volume);
        writer.optional("\"destroy_volume\":", &self.destroy_volume);
        writer.optional("\"create_block\":", &self.create_block);
        writer.optional("\"destroy_block\":", &self.destroy_block);
        writer.optional("\"grow_volume\":", &self.grow_volume);
        writer.optional("\"shrink_volume\":", &self.shrink_volume);
        writer.optional("\"create_disk\":", &self.create_disk);
        writer.optional("\"destroy_disk\":", &self.destroy_disk);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::Operation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::offer::operation::Type>(&mut self.r#type),
            "id" => reader.optional(&mut self.id),
            "launch" => reader.optional(&mut self.launch),
            "launch_group" => reader.optional(&mut self.launch_group),
            "reserve" => reader.optional(&mut self.reserve),
            "unreserve" => reader.optional(&mut self.unreserve),
            "create" => reader.optional(&mut self.create),
            "destroy" => reader.optional(&mut self.destroy),
            "create_volume" => reader.optional(&mut self.create_volume),
            "destroy_volume" => reader.optional(&mut self.destroy_volume),
            "create_block" => reader.optional(&mut self.create_block),
            "destroy_block" => reader.optional(&mut self.destroy_block),
            "grow_volume" => reader.optional(&mut self.grow_volume),
            "shrink_volume" => reader.optional(&mut self.shrink_volume),
            "create_disk" => reader.optional(&mut self.create_disk),
            "destroy_disk" => reader.optional(&mut self.destroy_disk),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer::operation::Launch {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"task_infos\":", &self.task_infos);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::Launch {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "task_infos" => reader.list(&mut self.task_infos),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer::operation::LaunchGroup {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor\":", &self.executor);
        writer.member("\"task_group\":", &self.task_group);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::LaunchGroup {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor" => reader.required(&mut self.executor, &mut seen, 1),
            "task_group" => reader.required(&mut self.task_group, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("executor", "executor"), ("task_group", "task_group"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::Reserve {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"resources\":", &self.resources);
        writer.list("\"source\":", &self.source);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::Reserve {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resources" => reader.list(&mut self.resources),
            "source" => reader.list(&mut self.source),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer::operation::Unreserve {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::Unreserve {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer::operation::Create {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volumes\":", &self.volumes);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::Create {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volumes" => reader.list(&mut self.volumes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer::operation::Destroy {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volumes\":", &self.volumes);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::Destroy {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volumes" => reader.list(&mut self.volumes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer::operation::CreateVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"source\":", &self.source);
        writer.name::<crate::v1::resource::disk_info::source::Type>("\"target_type\":", self.target_type);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::CreateVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "source" => reader.required(&mut self.source, &mut seen, 1),
            "target_type" => reader.required_name::<crate::v1::resource::disk_info::source::Type>(&mut self.target_type, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("source", "source"), ("target_type", "target_type"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::DestroyVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume\":", &self.volume);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::DestroyVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume" => reader.required(&mut self.volume, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("volume", "volume"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::CreateBlock {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"source\":", &self.source);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::CreateBlock {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "source" => reader.required(&mut self.source, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("source", "source"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::DestroyBlock {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"block\":", &self.block);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::DestroyBlock {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "block" => reader.required(&mut self.block, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("block", "block"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::GrowVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume\":", &self.volume);
        writer.member("\"addition\":", &self.addition);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::GrowVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume" => reader.required(&mut self.volume, &mut seen, 1),
            "addition" => reader.required(&mut self.addition, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume", "volume"), ("addition", "addition"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::ShrinkVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume\":", &self.volume);
        writer.member("\"subtract\":", &self.subtract);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::ShrinkVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume" => reader.required(&mut self.volume, &mut seen, 1),
            "subtract" => reader.required(&mut self.subtract, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume", "volume"), ("subtract", "subtract"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::CreateDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"source\":", &self.source);
        writer.name::<crate::v1::resource::disk_info::source::Type>("\"target_type\":", self.target_type);
        writer.optional("\"target_profile\":", &self.target_profile);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::CreateDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "source" => reader.required(&mut self.source, &mut seen, 1),
            "target_type" => reader.required_name::<crate::v1::resource::disk_info::source::Type>(&mut self.target_type, &mut seen, 2),
            "target_profile" => reader.optional(&mut self.target_profile),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("source", "source"), ("target_type", "target_type"), ])) }
    }
}
impl WriteJson for crate::v1::offer::operation::DestroyDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"source\":", &self.source);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer::operation::DestroyDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "source" => reader.required(&mut self.source, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("source", "source"), ])) }
    }
}
impl WriteJson for crate::v1::InverseOffer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.optional("\"url\":", &self.url);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"unavailability\":", &self.unavailability);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::InverseOffer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "url" => reader.optional(&mut self.url),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "unavailability" => reader.required(&mut self.unavailability, &mut seen, 4),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("framework_id", "framework_id"), ("unavailability", "unavailability"), ])) }
    }
}
impl WriteJson for crate::v1::TaskInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"task_id\":", &self.task_id);
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.list("\"resources\":", &self.resources);
        writer.optional("\"executor\":", &self.executor);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"container\":", &self.container);
        writer.optional("\"health_check\":", &self.health_check);
        writer.optional("\"check\":", &self.check);
        writer.optional("\"kill_policy\":", &self.kill_policy);
        writer.optional("\"data\":", &self.data);
        writer.optional("\"labels\":", &self.labels);
        writer.optional("\"discovery\":", &self.discovery);
        writer.optional("\"max_completion_time\":", &self.max_completion_time);
        writer.object("\"limits\":", &self.limits);
        writer.close();
    }
}
impl ReadJson for crate::v1::TaskInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "task_id" => reader.required(&mut self.task_id, &mut seen, 2),
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 4),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 4),
            "resources" => reader.list(&mut self.resources),
            "executor" => reader.optional(&mut self.executor),
            "command" => reader.optional(&mut self.command),
            "container" => reader.optional(&mut self.container),
            "health_check" => reader.optional(&mut self.health_check),
            "check" => reader.optional(&mut self.check),
            "kill_policy" => reader.optional(&mut self.kill_policy),
            "data" => reader.optional(&mut self.data),
            "labels" => reader.optional(&mut self.labels),
            "discovery" => reader.optional(&mut self.discovery),
            "max_completion_time" => reader.optional(&mut self.max_completion_time),
            "limits" => reader.map(&mut self.limits),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("task_id", "task_id"), ("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::TaskGroupInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"tasks\":", &self.tasks);
        writer.close();
    }
}
impl ReadJson for crate::v1::TaskGroupInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "tasks" => reader.list(&mut self.tasks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Task {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"task_id\":", &self.task_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.name::<crate::v1::TaskState>("\"state\":", self.state);
        writer.list("\"resources\":", &self.resources);
        writer.list("\"statuses\":", &self.statuses);
        writer.optional_name::<crate::v1::TaskState>("\"status_update_state\":", self.status_update_state);
        writer.optional("\"status_update_uuid\":", &self.status_update_uuid);
        writer.optional("\"labels\":", &self.labels);
        writer.optional("\"discovery\":", &self.discovery);
        writer.optional("\"container\":", &self.container);
        writer.optional("\"user\":", &self.user);
        writer.optional("\"health_check\":", &self.health_check);
        writer.optional("\"kill_policy\":", &self.kill_policy);
        writer.object("\"limits\":", &self.limits);
        writer.close();
    }
}
impl ReadJson for crate::v1::Task {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "task_id" => reader.required(&mut self.task_id, &mut seen, 2),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 4),
            "executor_id" => reader.optional(&mut self.executor_id),
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 8),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 8),
            "state" => reader.required_name::<crate::v1::TaskState>(&mut self.state, &mut seen, 16),
            "resources" => reader.list(&mut self.resources),
            "statuses" => reader.list(&mut self.statuses),
            "status_update_state" => reader.optional_name::<crate::v1::TaskState>(&mut self.status_update_state),
            "status_update_uuid" => reader.optional(&mut self.status_update_uuid),
            "labels" => reader.optional(&mut self.labels),
            "discovery" => reader.optional(&mut self.discovery),
            "container" => reader.optional(&mut self.container),
            "user" => reader.optional(&mut self.user),
            "health_check" => reader.optional(&mut self.health_check),
            "kill_policy" => reader.optional(&mut self.kill_policy),
            "limits" => reader.map(&mut self.limits),
            _ => reader.skip(),
        })?;
        if seen == 31 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("task_id", "task_id"), ("framework_id", "framework_id"), ("agent_id", "slave_id"), ("state", "state"), ])) }
    }
}
impl WriteJson for crate::v1::TaskResourceLimitation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::TaskResourceLimitation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Uuid {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::Uuid {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::Operation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"info\":", &self.info);
        writer.member("\"latest_status\":", &self.latest_status);
        writer.list("\"statuses\":", &self.statuses);
        writer.member("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::Operation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "info" => reader.required(&mut self.info, &mut seen, 1),
            "latest_status" => reader.required(&mut self.latest_status, &mut seen, 2),
            "statuses" => reader.list(&mut self.statuses),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ("latest_status", "latest_status"), ("uuid", "uuid"), ])) }
    }
}
impl WriteJson for crate::v1::OperationStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"operation_id\":", &self.operation_id);
        writer.name::<crate::v1::OperationState>("\"state\":", self.state);
        writer.optional("\"message\":", &self.message);
        writer.list("\"converted_resources\":", &self.converted_resources);
        writer.optional("\"uuid\":", &self.uuid);
        writer.optional("\"agent_id\":", &self.agent_id);
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::OperationStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "operation_id" => reader.optional(&mut self.operation_id),
            "state" => reader.required_name::<crate::v1::OperationState>(&mut self.state, &mut seen, 1),
            "message" => reader.optional(&mut self.message),
            "converted_resources" => reader.list(&mut self.converted_resources),
            "uuid" => reader.optional(&mut self.uuid),
            "agent_id" => reader.optional(&mut self.agent_id),
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("state", "state"), ])) }
    }
}
impl WriteJson for crate::v1::CheckStatusInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::check_info::Type>("\"type\":", self.r#type);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"http\":", &self.http);
        writer.optional("\"tcp\":", &self.tcp);
        writer.close();
    }
}
impl ReadJson for crate::v1::CheckStatusInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::check_info::Type>(&mut self.r#type),
            "command" => reader.optional(&mut self.command),
            "http" => reader.optional(&mut self.http),
            "tcp" => reader.optional(&mut self.tcp),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::check_status_info::Command {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"exit_code\":", &self.exit_code);
        writer.close();
    }
}
impl ReadJson for crate::v1::check_status_info::Command {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "exit_code" => reader.optional(&mut self.exit_code),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::check_status_info::Http {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"status_code\":", &self.status_code);
        writer.close();
    }
}
impl ReadJson for crate::v1::check_status_info::Http {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "status_code" => reader.optional(&mut self.status_code),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::check_status_info::Tcp {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"succeeded\":", &self.succeeded);
        writer.close();
    }
}
impl ReadJson for crate::v1::check_status_info::Tcp {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "succeeded" => reader.optional(&mut self.succeeded),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::TaskStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_id\":", &self.task_id);
        writer.name::<crate::v1::TaskState>("\"state\":", self.state);
        writer.optional("\"message\":", &self.message);
        writer.optional_name::<crate::v1::task_status::Source>("\"source\":", self.source);
        writer.optional_name::<crate::v1::task_status::Reason>("\"reason\":", self.reason);
        writer.optional("\"data\":", &self.data);
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.optional("\"timestamp\":", &self.timestamp);
        writer.optional("\"uuid\":", &self.uuid);
        writer.optional("\"healthy\":", &self.healthy);
        writer.optional("\"check_status\":", &self.check_status);
        writer.optional("\"labels\":", &self.labels);
        writer.optional("\"container_status\":", &self.container_status);
        writer.optional("\"unreachable_time\":", &self.unreachable_time);
        writer.optional("\"limitation\":", &self.limitation);
        writer.close();
    }
}
impl ReadJson for crate::v1::TaskStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_id" => reader.required(&mut self.task_id, &mut seen, 1),
            "state" => reader.required_name::<crate::v1::TaskState>(&mut self.state, &mut seen, 2),
            "message" => reader.optional(&mut self.message),
            "source" => reader.optional_name::<crate::v1::task_status::Source>(&mut self.source),
            "reason" => reader.optional_name::<crate::v1::task_status::Reason>(&mut self.reason),
            "data" => reader.optional(&mut self.data),
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "executor_id" => reader.optional(&mut self.executor_id),
            "timestamp" => reader.optional(&mut self.timestamp),
            "uuid" => reader.optional(&mut self.uuid),
            "healthy" => reader.optional(&mut self.healthy),
            "check_status" => reader.optional(&mut self.check_status),
            "labels" => reader.optional(&mut self.labels),
            "container_status" => reader.optional(&mut self.container_status),
            "unreachable_time" => reader.optional(&mut self.unreachable_time),
            "limitation" => reader.optional(&mut self.limitation),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("task_id", "task_id"), ("state", "state"), ])) }
    }
}
impl WriteJson for crate::v1::Filters {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"refuse_seconds\":", &self.refuse_seconds.unwrap_or(5_f64));
        writer.close();
    }
}
impl ReadJson for crate::v1::Filters {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "refuse_seconds" => reader.optional(&mut self.refuse_seconds),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Environment {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"variables\":", &self.variables);
        writer.close();
    }
}
impl ReadJson for crate::v1::Environment {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "variables" => reader.list(&mut self.variables),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::environment::Variable {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.name::<crate::v1::environment::variable::Type>("\"type\":", self.r#type.unwrap_or_else(|| crate::v1::environment::variable::Type::from_str_name("VALUE").map_or(0, i32::from)));
        writer.optional("\"value\":", &self.value);
        writer.optional("\"secret\":", &self.secret);
        writer.close();
    }
}
impl ReadJson for crate::v1::environment::Variable {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "type" => reader.optional_name::<crate::v1::environment::variable::Type>(&mut self.r#type),
            "value" => reader.optional(&mut self.value),
            "secret" => reader.optional(&mut self.secret),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::Parameter {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"key\":", &self.key);
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::Parameter {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "key" => reader.required(&mut self.key, &mut seen, 1),
            "value" => reader.required(&mut self.value, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("key", "key"), ("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::Parameters {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"parameter\":", &self.parameter);
        writer.close();
    }
}
impl ReadJson for crate::v1::Parameters {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "parameter" => reader.list(&mut self.parameter),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Credential {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principal\":", &self.principal);
        writer.optional("\"secret\":", &self.secret);
        writer.close();
    }
}
impl ReadJson for crate::v1::Credential {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principal" => reader.required(&mut self.principal, &mut seen, 1),
            "secret" => reader.optional(&mut self.secret),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("principal", "principal"), ])) }
    }
}
impl WriteJson for crate::v1::Credentials {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"credentials\":", &self.credentials);
        writer.close();
    }
}
impl ReadJson for crate::v1::Credentials {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "credentials" => reader.list(&mut self.credentials),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Secret {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::secret::Type>("\"type\":", self.r#type);
        writer.optional("\"reference\":", &self.reference);
        writer.optional("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::Secret {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::secret::Type>(&mut self.r#type),
            "reference" => reader.optional(&mut self.reference),
            "value" => reader.optional(&mut self.value),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::secret::Reference {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"key\":", &self.key);
        writer.close();
    }
}
impl ReadJson for crate::v1::secret::Reference {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "key" => reader.optional(&mut self.key),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::secret::Value {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::secret::Value {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "data" => reader.required(&mut self.data, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::RateLimit {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"qps\":", &self.qps);
        writer.member("\"principal\":", &self.principal);
        writer.optional("\"capacity\":", &self.capacity);
        writer.close();
    }
}
impl ReadJson for crate::v1::RateLimit {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "qps" => reader.optional(&mut self.qps),
            "principal" => reader.required(&mut self.principal, &mut seen, 1),
            "capacity" => reader.optional(&mut self.capacity),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("principal", "principal"), ])) }
    }
}
impl WriteJson for crate::v1::RateLimits {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"limits\":", &self.limits);
        writer.optional("\"aggregate_default_qps\":", &self.aggregate_default_qps);
        writer.optional("\"aggregate_default_capacity\":", &self.aggregate_default_capacity);
        writer.close();
    }
}
impl ReadJson for crate::v1::RateLimits {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "limits" => reader.list(&mut self.limits),
            "aggregate_default_qps" => reader.optional(&mut self.aggregate_default_qps),
            "aggregate_default_capacity" => reader.optional(&mut self.aggregate_default_capacity),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Image {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::image::Type>("\"type\":", self.r#type);
        writer.optional("\"appc\":", &self.appc);
        writer.optional("\"docker\":", &self.docker);
        writer.member("\"cached\":", &self.cached.unwrap_or(true));
        writer.close();
    }
}
impl ReadJson for crate::v1::Image {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::v1::image::Type>(&mut self.r#type, &mut seen, 1),
            "appc" => reader.optional(&mut self.appc),
            "docker" => reader.optional(&mut self.docker),
            "cached" => reader.optional(&mut self.cached),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::v1::image::Appc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"id\":", &self.id);
        writer.optional("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::image::Appc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "id" => reader.optional(&mut self.id),
            "labels" => reader.optional(&mut self.labels),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::image::Docker {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"credential\":", &self.credential);
        writer.optional("\"config\":", &self.config);
        writer.close();
    }
}
impl ReadJson for crate::v1::image::Docker {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "credential" => reader.optional(&mut self.credential),
            "config" => reader.optional(&mut self.config),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::MountPropagation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::mount_propagation::Mode>("\"mode\":", self.mode);
        writer.close();
    }
}
impl ReadJson for crate::v1::MountPropagation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "mode" => reader.optional_name::<crate::v1::mount_propagation::Mode>(&mut self.mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Volume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::volume::Mode>("\"mode\":", self.mode);
        writer.member("\"container_path\":", &self.container_path);
        writer.optional("\"host_path\":", &self.host_path);
        writer.optional("\"image\":", &self.image);
        writer.optional("\"source\":", &self.source);
        writer.close();
    }
}
impl ReadJson for crate::v1::Volume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "mode" => reader.required_name::<crate::v1::volume::Mode>(&mut self.mode, &mut seen, 1),
            "container_path" => reader.required(&mut self.container_path, &mut seen, 2),
            "host_path" => reader.optional(&mut self.host_path),
            "image" => reader.optional(&mut self.image),
            "source" => reader.optional(&mut self.source),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("mode", "mode"), ("container_path", "container_path"), ])) }
    }
}
impl WriteJson for crate::v1::volume::Source {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::volume::source::Type>("\"type\":", self.r#type);
        writer.optional("\"docker_volume\":", &self.docker_volume);
        writer.optional("\"host_path\":", &self.host_path);
        writer.optional("\"sandbox_path\":", &self.sandbox_path);
        writer.optional("\"secret\":", &self.secret);
        writer.optional("\"csi_volume\":", &self.csi_volume);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::Source {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::volume::source::Type>(&mut self.r#type),
            "docker_volume" => reader.optional(&mut self.docker_volume),
            "host_path" => reader.optional(&mut self.host_path),
            "sandbox_path" => reader.optional(&mut self.sandbox_path),
            "secret" => reader.optional(&mut self.secret),
            "csi_volume" => reader.optional(&mut self.csi_volume),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::volume::source::DockerVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"driver\":", &self.driver);
        writer.member("\"name\":", &self.name);
        writer.optional("\"driver_options\":", &self.driver_options);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::DockerVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "driver" => reader.optional(&mut self.driver),
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "driver_options" => reader.optional(&mut self.driver_options),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::volume::source::HostPath {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"path\":", &self.path);
        writer.optional("\"mount_propagation\":", &self.mount_propagation);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::HostPath {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "path" => reader.required(&mut self.path, &mut seen, 1),
            "mount_propagation" => reader.optional(&mut self.mount_propagation),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ])) }
    }
}
impl WriteJson for crate::v1::volume::source::SandboxPath {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::volume::source::sandbox_path::Type>("\"type\":", self.r#type);
        writer.member("\"path\":", &self.path);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::SandboxPath {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::volume::source::sandbox_path::Type>(&mut self.r#type),
            "path" => reader.required(&mut self.path, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ])) }
    }
}
impl WriteJson for crate::v1::volume::source::CsiVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"plugin_name\":", &self.plugin_name);
        writer.optional("\"static_provisioning\":", &self.static_provisioning);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::CsiVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "plugin_name" => reader.required(&mut self.plugin_name, &mut seen, 1),
            "static_provisioning" => reader.optional(&mut self.static_provisioning),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("plugin_name", "plugin_name"), ])) }
    }
}
impl WriteJson for crate::v1::volume::source::csi_volume::VolumeCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::v1::volume::source::csi_volume::volume_capability::AccessType::Block(value)) = &self.access_type { writer.member("\"block\":", value) };
        if let Some(crate::v1::volume::source::csi_volume::volume_capability::AccessType::Mount(value)) = &self.access_type { writer.member("\"mount\":", value) };
        writer.member("\"access_mode\":", &self.access_mode);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::csi_volume::VolumeCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "block" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::v1::volume::source::csi_volume::volume_capability::AccessType::Block)) },
            "mount" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::v1::volume::source::csi_volume::volume_capability::AccessType::Mount)) },
            "access_mode" => reader.required(&mut self.access_mode, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("access_mode", "access_mode"), ])) }
    }
}
impl WriteJson for crate::v1::volume::source::csi_volume::volume_capability::BlockVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::csi_volume::volume_capability::BlockVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::volume::source::csi_volume::volume_capability::MountVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"fs_type\":", &self.fs_type);
        writer.list("\"mount_flags\":", &self.mount_flags);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::csi_volume::volume_capability::MountVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "fs_type" => reader.optional(&mut self.fs_type),
            "mount_flags" => reader.list(&mut self.mount_flags),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::volume::source::csi_volume::volume_capability::AccessMode {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::volume::source::csi_volume::volume_capability::access_mode::Mode>("\"mode\":", self.mode);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::csi_volume::volume_capability::AccessMode {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "mode" => reader.required_name::<crate::v1::volume::source::csi_volume::volume_capability::access_mode::Mode>(&mut self.mode, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("mode", "mode"), ])) }
    }
}
impl WriteJson for crate::v1::volume::source::csi_volume::StaticProvisioning {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume_id\":", &self.volume_id);
        writer.member("\"volume_capability\":", &self.volume_capability);
        writer.object("\"node_stage_secrets\":", &self.node_stage_secrets);
        writer.object("\"node_publish_secrets\":", &self.node_publish_secrets);
        writer.object("\"volume_context\":", &self.volume_context);
        writer.close();
    }
}
impl ReadJson for crate::v1::volume::source::csi_volume::StaticProvisioning {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.required(&mut self.volume_id, &mut seen, 1),
            "volume_capability" => reader.required(&mut self.volume_capability, &mut seen, 2),
            "node_stage_secrets" => reader.map(&mut self.node_stage_secrets),
            "node_publish_secrets" => reader.map(&mut self.node_publish_secrets),
            "volume_context" => reader.map(&mut self.volume_context),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume_id", "volume_id"), ("volume_capability", "volume_capability"), ])) }
    }
}
impl WriteJson for crate::v1::NetworkInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"ip_addresses\":", &self.ip_addresses);
        writer.optional("\"name\":", &self.name);
        writer.list("\"groups\":", &self.groups);
        writer.optional("\"labels\":", &self.labels);
        writer.list("\"port_mappings\":", &self.port_mappings);
        writer.close();
    }
}
impl ReadJson for crate::v1::NetworkInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "ip_addresses" => reader.list(&mut self.ip_addresses),
            "name" => reader.optional(&mut self.name),
            "groups" => reader.list(&mut self.groups),
            "labels" => reader.optional(&mut self.labels),
            "port_mappings" => reader.list(&mut self.port_mappings),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::network_info::IpAddress {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::network_info::Protocol>("\"protocol\":", self.protocol.unwrap_or_else(|| crate::v1::network_info::Protocol::from_str_name("IPv4").map_or(0, i32::from)));
        writer.optional("\"ip_address\":", &self.ip_address);
        writer.close();
    }
}
impl ReadJson for crate::v1::network_info::IpAddress {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "protocol" => reader.optional_name::<crate::v1::network_info::Protocol>(&mut self.protocol),
            "ip_address" => reader.optional(&mut self.ip_address),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::network_info::PortMapping {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"host_port\":", &self.host_port);
        writer.member("\"container_port\":", &self.container_port);
        writer.optional("\"protocol\":", &self.protocol);
        writer.close();
    }
}
impl ReadJson for crate::v1::network_info::PortMapping {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "host_port" => reader.required(&mut self.host_port, &mut seen, 1),
            "container_port" => reader.required(&mut self.container_port, &mut seen, 2),
            "protocol" => reader.optional(&mut self.protocol),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("host_port", "host_port"), ("container_port", "container_port"), ])) }
    }
}
impl WriteJson for crate::v1::CapabilityInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.names::<crate::v1::capability_info::Capability>("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::v1::CapabilityInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.names::<crate::v1::capability_info::Capability>(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::LinuxInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"capability_info\":", &self.capability_info);
        writer.optional("\"bounding_capabilities\":", &self.bounding_capabilities);
        writer.optional("\"effective_capabilities\":", &self.effective_capabilities);
        writer.optional("\"share_pid_namespace\":", &self.share_pid_namespace);
        writer.optional("\"share_cgroups\":", &self.share_cgroups);
        writer.optional("\"seccomp\":", &self.seccomp);
        writer.optional_name::<crate::v1::linux_info::IpcMode>("\"ipc_mode\":", self.ipc_mode);
        writer.optional("\"shm_size\":", &self.shm_size);
        writer.close();
    }
}
impl ReadJson for crate::v1::LinuxInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capability_info" => reader.optional(&mut self.capability_info),
            "bounding_capabilities" => reader.optional(&mut self.bounding_capabilities),
            "effective_capabilities" => reader.optional(&mut self.effective_capabilities),
            "share_pid_namespace" => reader.optional(&mut self.share_pid_namespace),
            "share_cgroups" => reader.optional(&mut self.share_cgroups),
            "seccomp" => reader.optional(&mut self.seccomp),
            "ipc_mode" => reader.optional_name::<crate::v1::linux_info::IpcMode>(&mut self.ipc_mode),
            "shm_size" => reader.optional(&mut self.shm_size),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::RLimitInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"rlimits\":", &self.rlimits);
        writer.close();
    }
}
impl ReadJson for crate::v1::RLimitInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rlimits" => reader.list(&mut self.rlimits),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::r_limit_info::RLimit {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::r_limit_info::r_limit::Type>("\"type\":", self.r#type);
        writer.optional("\"hard\":", &self.hard);
        writer.optional("\"soft\":", &self.soft);
        writer.close();
    }
}
impl ReadJson for crate::v1::r_limit_info::RLimit {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::r_limit_info::r_limit::Type>(&mut self.r#type),
            "hard" => reader.optional(&mut self.hard),
            "soft" => reader.optional(&mut self.soft),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::TtyInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"window_size\":", &self.window_size);
        writer.close();
    }
}
impl ReadJson for crate::v1::TtyInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "window_size" => reader.optional(&mut self.window_size),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::tty_info::WindowSize {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"rows\":", &self.rows);
        writer.member("\"columns\":", &self.columns);
        writer.close();
    }
}
impl ReadJson for crate::v1::tty_info::WindowSize {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "rows" => reader.required(&mut self.rows, &mut seen, 1),
            "columns" => reader.required(&mut self.columns, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("rows", "rows"), ("columns", "columns"), ])) }
    }
}
impl WriteJson for crate::v1::ContainerInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::container_info::Type>("\"type\":", self.r#type);
        writer.list("\"volumes\":", &self.volumes);
        writer.optional("\"hostname\":", &self.hostname);
        writer.optional("\"docker\":", &self.docker);
        writer.optional("\"mesos\":", &self.mesos);
        writer.list("\"network_infos\":", &self.network_infos);
        writer.optional("\"linux_info\":", &self.linux_info);
        writer.optional("\"rlimit_info\":", &self.rlimit_info);
        writer.optional("\"tty_info\":", &self.tty_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::ContainerInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::v1::container_info::Type>(&mut self.r#type, &mut seen, 1),
            "volumes" => reader.list(&mut self.volumes),
            "hostname" => reader.optional(&mut self.hostname),
            "docker" => reader.optional(&mut self.docker),
            "mesos" => reader.optional(&mut self.mesos),
            "network_infos" => reader.list(&mut self.network_infos),
            "linux_info" => reader.optional(&mut self.linux_info),
            "rlimit_info" => reader.optional(&mut self.rlimit_info),
            "tty_info" => reader.optional(&mut self.tty_info),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::v1::container_info::DockerInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"image\":", &self.image);
        writer.name::<crate::v1::container_info::docker_info::Network>("\"network\":", self.network.unwrap_or_else(|| crate::v1::container_info::docker_info::Network::from_str_name("HOST").map_or(0, i32::from)));
        writer.list("\"port_mappings\":", &self.port_mappings);
        writer.member("\"privileged\":", &self.privileged.unwrap_or(false));
        writer.list("\"parameters\":", &self.parameters);
        writer.optional("\"force_pull_image\":", &self.force_pull_image);
        writer.optional("\"volume_driver\":", &self.volume_driver);
        writer.close();
    }
}
impl ReadJson for crate::v1::container_info::DockerInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "image" => reader.required(&mut self.image, &mut seen, 1),
            "network" => reader.optional_name::<crate::v1::container_info::docker_info::Network>(&mut self.network),
            "port_mappings" => reader.list(&mut self.port_mappings),
            "privileged" => reader.optional(&mut self.privileged),
            "parameters" => reader.list(&mut self.parameters),
            "force_pull_image" => reader.optional(&mut self.force_pull_image),
            "volume_driver" => reader.optional(&mut self.volume_driver),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("image", "image"), ])) }
    }
}
impl WriteJson for crate::v1::container_info::docker_info::PortMapping {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"host_port\":", &self.host_port);
        writer.member("\"container_port\":", &self.container_port);
        writer.optional("\"protocol\":", &self.protocol);
        writer.close();
    }
}
impl ReadJson for crate::v1::container_info::docker_info::PortMapping {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "host_port" => reader.required(&mut self.host_port, &mut seen, 1),
            "container_port" => reader.required(&mut self.container_port, &mut seen, 2),
            "protocol" => reader.optional(&mut self.protocol),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("host_port", "host_port"), ("container_port", "container_port"), ])) }
    }
}
impl WriteJson for crate::v1::container_info::MesosInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"image\":", &self.image);
        writer.close();
    }
}
impl ReadJson for crate::v1::container_info::MesosInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "image" => reader.optional(&mut self.image),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::ContainerStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"container_id\":", &self.container_id);
        writer.list("\"network_infos\":", &self.network_infos);
        writer.optional("\"cgroup_info\":", &self.cgroup_info);
        writer.optional("\"executor_pid\":", &self.executor_pid);
        writer.close();
    }
}
impl ReadJson for crate::v1::ContainerStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.optional(&mut self.container_id),
            "network_infos" => reader.list(&mut self.network_infos),
            "cgroup_info" => reader.optional(&mut self.cgroup_info),
            "executor_pid" => reader.optional(&mut self.executor_pid),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::CgroupInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"net_cls\":", &self.net_cls);
        writer.close();
    }
}
impl ReadJson for crate::v1::CgroupInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "net_cls" => reader.optional(&mut self.net_cls),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::Blkio {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::Blkio {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::blkio::Value {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::cgroup_info::blkio::Operation>("\"op\":", self.op);
        writer.optional("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::blkio::Value {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "op" => reader.optional_name::<crate::v1::cgroup_info::blkio::Operation>(&mut self.op),
            "value" => reader.optional(&mut self.value),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::blkio::Cfq {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::blkio::Cfq {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::blkio::cfq::Statistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"device\":", &self.device);
        writer.optional("\"sectors\":", &self.sectors);
        writer.optional("\"time\":", &self.time);
        writer.list("\"io_serviced\":", &self.io_serviced);
        writer.list("\"io_service_bytes\":", &self.io_service_bytes);
        writer.list("\"io_service_time\":", &self.io_service_time);
        writer.list("\"io_wait_time\":", &self.io_wait_time);
        writer.list("\"io_merged\":", &self.io_merged);
        writer.list("\"io_queued\":", &self.io_queued);
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::blkio::cfq::Statistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "device" => reader.optional(&mut self.device),
            "sectors" => reader.optional(&mut self.sectors),
            "time" => reader.optional(&mut self.time),
            "io_serviced" => reader.list(&mut self.io_serviced),
            "io_service_bytes" => reader.list(&mut self.io_service_bytes),
            "io_service_time" => reader.list(&mut self.io_service_time),
            "io_wait_time" => reader.list(&mut self.io_wait_time),
            "io_merged" => reader.list(&mut self.io_merged),
            "io_queued" => reader.list(&mut self.io_queued),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::blkio::Throttling {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::blkio::Throttling {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::blkio::throttling::Statistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"device\":", &self.device);
        writer.list("\"io_serviced\":", &self.io_serviced);
        writer.list("\"io_service_bytes\":", &self.io_service_bytes);
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::blkio::throttling::Statistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "device" => reader.optional(&mut self.device),
            "io_serviced" => reader.list(&mut self.io_serviced),
            "io_service_bytes" => reader.list(&mut self.io_service_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::blkio::Statistics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"cfq\":", &self.cfq);
        writer.list("\"cfq_recursive\":", &self.cfq_recursive);
        writer.list("\"throttling\":", &self.throttling);
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::blkio::Statistics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "cfq" => reader.list(&mut self.cfq),
            "cfq_recursive" => reader.list(&mut self.cfq_recursive),
            "throttling" => reader.list(&mut self.throttling),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::cgroup_info::NetCls {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"classid\":", &self.classid);
        writer.close();
    }
}
impl ReadJson for crate::v1::cgroup_info::NetCls {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "classid" => reader.optional(&mut self.classid),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Labels {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::Labels {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "labels" => reader.list(&mut self.labels),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::Label {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"key\":", &self.key);
        writer.optional("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::Label {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "key" => reader.required(&mut self.key, &mut seen, 1),
            "value" => reader.optional(&mut self.value),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("key", "key"), ])) }
    }
}
impl WriteJson for crate::v1::Port {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"number\":", &self.number);
        writer.optional("\"name\":", &self.name);
        writer.optional("\"protocol\":", &self.protocol);
        writer.optional_name::<crate::v1::discovery_info::Visibility>("\"visibility\":", self.visibility);
        writer.optional("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::Port {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "number" => reader.required(&mut self.number, &mut seen, 1),
            "name" => reader.optional(&mut self.name),
            "protocol" => reader.optional(&mut self.protocol),
            "visibility" => reader.optional_name::<crate::v1::discovery_info::Visibility>(&mut self.visibility),
            "labels" => reader.optional(&mut self.labels),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("number", "number"), ])) }
    }
}
impl WriteJson for crate::v1::Ports {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"ports\":", &self.ports);
        writer.close();
    }
}
impl ReadJson for crate::v1::Ports {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "ports" => reader.list(&mut self.ports),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::DiscoveryInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::discovery_info::Visibility>("\"visibility\":", self.visibility);
        writer.optional("\"name\":", &self.name);
        writer.optional("\"environment\":", &self.environment);
        writer.optional("\"location\":", &self.location);
        writer.optional("\"version\":", &self.version);
        writer.optional("\"ports\":", &self.ports);
        writer.optional("\"labels\":", &self.labels);
        writer.close();
    }
}
impl ReadJson for crate::v1::DiscoveryInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "visibility" => reader.required_name::<crate::v1::discovery_info::Visibility>(&mut self.visibility, &mut seen, 1),
            "name" => reader.optional(&mut self.name),
            "environment" => reader.optional(&mut self.environment),
            "location" => reader.optional(&mut self.location),
            "version" => reader.optional(&mut self.version),
            "ports" => reader.optional(&mut self.ports),
            "labels" => reader.optional(&mut self.labels),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("visibility", "visibility"), ])) }
    }
}
impl WriteJson for crate::v1::WeightInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"weight\":", &self.weight);
        writer.optional("\"role\":", &self.role);
        writer.close();
    }
}
impl ReadJson for crate::v1::WeightInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "weight" => reader.required(&mut self.weight, &mut seen, 1),
            "role" => reader.optional(&mut self.role),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("weight", "weight"), ])) }
    }
}
impl WriteJson for crate::v1::VersionInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"version\":", &self.version);
        writer.optional("\"build_date\":", &self.build_date);
        writer.optional("\"build_time\":", &self.build_time);
        writer.optional("\"build_user\":", &self.build_user);
        writer.optional("\"git_sha\":", &self.git_sha);
        writer.optional("\"git_branch\":", &self.git_branch);
        writer.optional("\"git_tag\":", &self.git_tag);
        writer.close();
    }
}
impl ReadJson for crate::v1::VersionInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "version" => reader.required(&mut self.version, &mut seen, 1),
            "build_date" => reader.optional(&mut self.build_date),
            "build_time" => reader.optional(&mut self.build_time),
            "build_user" => reader.optional(&mut self.build_user),
            "git_sha" => reader.optional(&mut self.git_sha),
            "git_branch" => reader.optional(&mut self.git_branch),
            "git_tag" => reader.optional(&mut self.git_tag),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("version", "version"), ])) }
    }
}
impl WriteJson for crate::v1::Flag {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::Flag {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "value" => reader.optional(&mut self.value),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::Role {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"weight\":", &self.weight);
        writer.list("\"frameworks\":", &self.frameworks);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::Role {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "weight" => reader.required(&mut self.weight, &mut seen, 2),
            "frameworks" => reader.list(&mut self.frameworks),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("weight", "weight"), ])) }
    }
}
impl WriteJson for crate::v1::Metric {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::Metric {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "value" => reader.optional(&mut self.value),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::FileInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"path\":", &self.path);
        writer.optional("\"nlink\":", &self.nlink);
        writer.optional("\"size\":", &self.size);
        writer.optional("\"mtime\":", &self.mtime);
        writer.optional("\"mode\":", &self.mode);
        writer.optional("\"uid\":", &self.uid);
        writer.optional("\"gid\":", &self.gid);
        writer.close();
    }
}
impl ReadJson for crate::v1::FileInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "path" => reader.required(&mut self.path, &mut seen, 1),
            "nlink" => reader.optional(&mut self.nlink),
            "size" => reader.optional(&mut self.size),
            "mtime" => reader.optional(&mut self.mtime),
            "mode" => reader.optional(&mut self.mode),
            "uid" => reader.optional(&mut self.uid),
            "gid" => reader.optional(&mut self.gid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ])) }
    }
}
impl WriteJson for crate::v1::Device {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"path\":", &self.path);
        writer.optional("\"number\":", &self.number);
        writer.close();
    }
}
impl ReadJson for crate::v1::Device {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "path" => reader.optional(&mut self.path),
            "number" => reader.optional(&mut self.number),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::device::Number {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"major_number\":", &self.major_number);
        writer.member("\"minor_number\":", &self.minor_number);
        writer.close();
    }
}
impl ReadJson for crate::v1::device::Number {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "major_number" => reader.required(&mut self.major_number, &mut seen, 1),
            "minor_number" => reader.required(&mut self.minor_number, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("major_number", "major_number"), ("minor_number", "minor_number"), ])) }
    }
}
impl WriteJson for crate::v1::DeviceAccess {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"device\":", &self.device);
        writer.member("\"access\":", &self.access);
        writer.close();
    }
}
impl ReadJson for crate::v1::DeviceAccess {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "device" => reader.required(&mut self.device, &mut seen, 1),
            "access" => reader.required(&mut self.access, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("device", "device"), ("access", "access"), ])) }
    }
}
impl WriteJson for crate::v1::device_access::Access {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"read\":", &self.read);
        writer.optional("\"write\":", &self.write);
        writer.optional("\"mknod\":", &self.mknod);
        writer.close();
    }
}
impl ReadJson for crate::v1::device_access::Access {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "read" => reader.optional(&mut self.read),
            "write" => reader.optional(&mut self.write),
            "mknod" => reader.optional(&mut self.mknod),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::DeviceWhitelist {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"allowed_devices\":", &self.allowed_devices);
        writer.close();
    }
}
impl ReadJson for crate::v1::DeviceWhitelist {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "allowed_devices" => reader.list(&mut self.allowed_devices),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::SeccompInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"profile_name\":", &self.profile_name);
        writer.optional("\"unconfined\":", &self.unconfined);
        writer.close();
    }
}
impl ReadJson for crate::v1::SeccompInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "profile_name" => reader.optional(&mut self.profile_name),
            "unconfined" => reader.optional(&mut self.unconfined),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::OfferFilters {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"min_allocatable_resources\":", &self.min_allocatable_resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::OfferFilters {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "min_allocatable_resources" => reader.optional(&mut self.min_allocatable_resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer_filters::ResourceQuantities {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.object("\"quantities\":", &self.quantities);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer_filters::ResourceQuantities {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "quantities" => reader.map(&mut self.quantities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::offer_filters::MinAllocatableResources {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"quantities\":", &self.quantities);
        writer.close();
    }
}
impl ReadJson for crate::v1::offer_filters::MinAllocatableResources {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "quantities" => reader.list(&mut self.quantities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::CsiPluginEndpoint {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::csi_plugin_container_info::Service>("\"csi_service\":", self.csi_service);
        writer.member("\"endpoint\":", &self.endpoint);
        writer.close();
    }
}
impl ReadJson for crate::v1::CsiPluginEndpoint {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "csi_service" => reader.required_name::<crate::v1::csi_plugin_container_info::Service>(&mut self.csi_service, &mut seen, 1),
            "endpoint" => reader.required(&mut self.endpoint, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("csi_service", "csi_service"), ("endpoint", "endpoint"), ])) }
    }
}
impl WriteJson for crate::v1::agent::Call {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent::call::Type>("\"type\":", self.r#type);
        writer.optional("\"get_metrics\":", &self.get_metrics);
        writer.optional("\"set_logging_level\":", &self.set_logging_level);
        writer.optional("\"list_files\":", &self.list_files);
        writer.optional("\"read_file\":", &self.read_file);
        writer.optional("\"get_containers\":", &self.get_containers);
        writer.optional("\"launch_nested_container\":", &self.launch_nested_container);
        writer.optional("\"wait_nested_container\":", &self.wait_nested_container);
        writer.optional("\"kill_nested_container\":", &self.kill_nested_container);
        writer.optional("\"remove_nested_container\":", &self.remove_nested_container);
        writer.optional("\"launch_nested_container_session\":", &self.launch_nested_container_session);
        writer.optional("\"attach_container_input\":", &self.attach_container_input);
        writer.optional("\"attach_container_output\":", &self.attach_container_output);
        writer.optional("\"launch_container\":", &self.launch_container);
        writer.optional("\"wait_container\":", &self.wait_container);
        writer.optional("\"kill_container\":", &self.kill_container);
        writer.optional("\"remove_container\":", &self.remove_container);
        writer.optional("\"add_resource_provider_config\":", &self.add_resource_provider_config);
        writer.optional("\"update_resource_provider_config\":", &self.update_resource_provider_config);
        writer.optional("\"remove_resource_provider_config\":", &self.remove_resource_provider_config);
        writer.optional("\"prune_images\":", &self.prune_images);
        writer.optional("\"mark_resource_provider_gone\":", &self.mark_resource_provider_gone);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::Call {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent::call::Type>(&mut self.r#type),
            "get_metrics" => reader.optional(&mut self.get_metrics),
            "set_logging_level" => reader.optional(&mut self.set_logging_level),
            "list_files" => reader.optional(&mut self.list_files),
            "read_file" => reader.optional(&mut self.read_file),
            "get_containers" => reader.optional(&mut self.get_containers),
            "launch_nested_container" => reader.optional(&mut self.launch_nested_container),
            "wait_nested_container" => reader.optional(&mut self.wait_nested_container),
            "kill_nested_container" => reader.optional(&mut self.kill_nested_container),
            "remove_nested_container" => reader.optional(&mut self.remove_nested_container),
            "launch_nested_container_session" => reader.optional(&mut self.launch_nested_container_session),
            "attach_container_input" => reader.optional(&mut self.attach_container_input),
            "attach_container_output" => reader.optional(&mut self.attach_container_output),
            "launch_container" => reader.optional(&mut self.launch_container),
            "wait_container" => reader.optional(&mut self.wait_container),
            "kill_container" => reader.optional(&mut self.kill_container),
            "remove_container" => reader.optional(&mut self.remove_container),
            "add_resource_provider_config" => reader.optional(&mut self.add_resource_provider_config),
            "update_resource_provider_config" => reader.optional(&mut self.update_resource_provider_config),
            "remove_resource_provider_config" => reader.optional(&mut self.remove_resource_provider_config),
            "prune_images" => reader.optional(&mut self.prune_images),
            "mark_resource_provider_gone" => reader.optional(&mut self.mark_resource_provider_gone),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::call::GetMetrics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"timeout\":", &self.timeout);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::GetMetrics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "timeout" => reader.optional(&mut self.timeout),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::call::SetLoggingLevel {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"level\":", &self.level);
        writer.member("\"duration\":", &self.duration);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::SetLoggingLevel {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "level" => reader.required(&mut self.level, &mut seen, 1),
            "duration" => reader.required(&mut self.duration, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("level", "level"), ("duration", "duration"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::ListFiles {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"path\":", &self.path);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::ListFiles {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "path" => reader.required(&mut self.path, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::ReadFile {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"path\":", &self.path);
        writer.member("\"offset\":", &self.offset);
        writer.optional("\"length\":", &self.length);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::ReadFile {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "path" => reader.required(&mut self.path, &mut seen, 1),
            "offset" => reader.required(&mut self.offset, &mut seen, 2),
            "length" => reader.optional(&mut self.length),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ("offset", "offset"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::GetContainers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"show_nested\":", &self.show_nested);
        writer.optional("\"show_standalone\":", &self.show_standalone);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::GetContainers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "show_nested" => reader.optional(&mut self.show_nested),
            "show_standalone" => reader.optional(&mut self.show_standalone),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::call::LaunchNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"container\":", &self.container);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::LaunchNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            "command" => reader.optional(&mut self.command),
            "container" => reader.optional(&mut self.container),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::WaitNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::WaitNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::KillNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.optional("\"signal\":", &self.signal);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::KillNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            "signal" => reader.optional(&mut self.signal),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::RemoveNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::RemoveNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::LaunchNestedContainerSession {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.optional("\"command\":", &self.command);
        writer.optional("\"container\":", &self.container);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::LaunchNestedContainerSession {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            "command" => reader.optional(&mut self.command),
            "container" => reader.optional(&mut self.container),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::AttachContainerInput {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent::call::attach_container_input::Type>("\"type\":", self.r#type);
        writer.optional("\"container_id\":", &self.container_id);
        writer.optional("\"process_io\":", &self.process_io);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::AttachContainerInput {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent::call::attach_container_input::Type>(&mut self.r#type),
            "container_id" => reader.optional(&mut self.container_id),
            "process_io" => reader.optional(&mut self.process_io),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::call::AttachContainerOutput {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::AttachContainerOutput {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::LaunchContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.optional("\"command\":", &self.command);
        writer.list("\"resources\":", &self.resources);
        writer.optional("\"container\":", &self.container);
        writer.object("\"limits\":", &self.limits);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::LaunchContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            "command" => reader.optional(&mut self.command),
            "resources" => reader.list(&mut self.resources),
            "container" => reader.optional(&mut self.container),
            "limits" => reader.map(&mut self.limits),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::WaitContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::WaitContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::KillContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.optional("\"signal\":", &self.signal);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::KillContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            "signal" => reader.optional(&mut self.signal),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::RemoveContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::RemoveContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::AddResourceProviderConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::AddResourceProviderConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::UpdateResourceProviderConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::UpdateResourceProviderConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::RemoveResourceProviderConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"type\":", &self.r#type);
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::RemoveResourceProviderConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required(&mut self.r#type, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::MarkResourceProviderGone {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"resource_provider_id\":", &self.resource_provider_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::MarkResourceProviderGone {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "resource_provider_id" => reader.required(&mut self.resource_provider_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("resource_provider_id", "resource_provider_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::call::PruneImages {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"excluded_images\":", &self.excluded_images);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::call::PruneImages {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "excluded_images" => reader.list(&mut self.excluded_images),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::Response {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent::response::Type>("\"type\":", self.r#type);
        writer.optional("\"get_health\":", &self.get_health);
        writer.optional("\"get_flags\":", &self.get_flags);
        writer.optional("\"get_version\":", &self.get_version);
        writer.optional("\"get_metrics\":", &self.get_metrics);
        writer.optional("\"get_logging_level\":", &self.get_logging_level);
        writer.optional("\"list_files\":", &self.list_files);
        writer.optional("\"read_file\":", &self.read_file);
        writer.optional("\"get_state\":", &self.get_state);
        writer.optional("\"get_containers\":", &self.get_containers);
        writer.optional("\"get_frameworks\":", &self.get_frameworks);
        writer.optional("\"get_executors\":", &self.get_executors);
        writer.optional("\"get_tasks\":", &self.get_tasks);
        writer.optional("\"get_agent\":", &self.get_agent);
        writer.optional("\"get_resource_providers\":", &self.get_resource_providers);
        writer.optional("\"wait_nested_container\":", &self.wait_nested_container);
        writer.optional("\"wait_container\":", &self.wait_container);
        writer.optional("\"get_operations\":", &self.get_operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::Response {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent::response::Type>(&mut self.r#type),
            "get_health" => reader.optional(&mut self.get_health),
            "get_flags" => reader.optional(&mut self.get_flags),
            "get_version" => reader.optional(&mut self.get_version),
            "get_metrics" => reader.optional(&mut self.get_metrics),
            "get_logging_level" => reader.optional(&mut self.get_logging_level),
            "list_files" => reader.optional(&mut self.list_files),
            "read_file" => reader.optional(&mut self.read_file),
            "get_state" => reader.optional(&mut self.get_state),
            "get_containers" => reader.optional(&mut self.get_containers),
            "get_frameworks" => reader.optional(&mut self.get_frameworks),
            "get_executors" => reader.optional(&mut self.get_executors),
            "get_tasks" => reader.optional(&mut self.get_tasks),
            "get_agent" => reader.optional(&mut self.get_agent),
            "get_resource_providers" => reader.optional(&mut self.get_resource_providers),
            "wait_nested_container" => reader.optional(&mut self.wait_nested_container),
            "wait_container" => reader.optional(&mut self.wait_container),
            "get_operations" => reader.optional(&mut self.get_operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::GetHealth {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"healthy\":", &self.healthy);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetHealth {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "healthy" => reader.required(&mut self.healthy, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("healthy", "healthy"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetFlags {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"flags\":", &self.flags);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetFlags {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "flags" => reader.list(&mut self.flags),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::GetVersion {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"version_info\":", &self.version_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetVersion {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "version_info" => reader.required(&mut self.version_info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("version_info", "version_info"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetMetrics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"metrics\":", &self.metrics);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetMetrics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "metrics" => reader.list(&mut self.metrics),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::GetLoggingLevel {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"level\":", &self.level);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetLoggingLevel {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "level" => reader.required(&mut self.level, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("level", "level"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::ListFiles {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"file_infos\":", &self.file_infos);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::ListFiles {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "file_infos" => reader.list(&mut self.file_infos),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::ReadFile {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"size\":", &self.size);
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::ReadFile {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "size" => reader.required(&mut self.size, &mut seen, 1),
            "data" => reader.required(&mut self.data, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("size", "size"), ("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetState {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"get_tasks\":", &self.get_tasks);
        writer.optional("\"get_executors\":", &self.get_executors);
        writer.optional("\"get_frameworks\":", &self.get_frameworks);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetState {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "get_tasks" => reader.optional(&mut self.get_tasks),
            "get_executors" => reader.optional(&mut self.get_executors),
            "get_frameworks" => reader.optional(&mut self.get_frameworks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::GetContainers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"containers\":", &self.containers);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetContainers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "containers" => reader.list(&mut self.containers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::get_containers::Container {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.optional("\"executor_name\":", &self.executor_name);
        writer.member("\"container_id\":", &self.container_id);
        writer.optional("\"container_status\":", &self.container_status);
        writer.optional("\"resource_statistics\":", &self.resource_statistics);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::get_containers::Container {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "executor_id" => reader.optional(&mut self.executor_id),
            "executor_name" => reader.optional(&mut self.executor_name),
            "container_id" => reader.required(&mut self.container_id, &mut seen, 1),
            "container_status" => reader.optional(&mut self.container_status),
            "resource_statistics" => reader.optional(&mut self.resource_statistics),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("container_id", "container_id"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetFrameworks {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"frameworks\":", &self.frameworks);
        writer.list("\"completed_frameworks\":", &self.completed_frameworks);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetFrameworks {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "frameworks" => reader.list(&mut self.frameworks),
            "completed_frameworks" => reader.list(&mut self.completed_frameworks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::get_frameworks::Framework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_info\":", &self.framework_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::get_frameworks::Framework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_info", "framework_info"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetExecutors {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"executors\":", &self.executors);
        writer.list("\"completed_executors\":", &self.completed_executors);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetExecutors {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "executors" => reader.list(&mut self.executors),
            "completed_executors" => reader.list(&mut self.completed_executors),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::get_executors::Executor {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_info\":", &self.executor_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::get_executors::Executor {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_info" => reader.required(&mut self.executor_info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("executor_info", "executor_info"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetTasks {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"pending_tasks\":", &self.pending_tasks);
        writer.list("\"queued_tasks\":", &self.queued_tasks);
        writer.list("\"launched_tasks\":", &self.launched_tasks);
        writer.list("\"terminated_tasks\":", &self.terminated_tasks);
        writer.list("\"completed_tasks\":", &self.completed_tasks);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetTasks {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "pending_tasks" => reader.list(&mut self.pending_tasks),
            "queued_tasks" => reader.list(&mut self.queued_tasks),
            "launched_tasks" => reader.list(&mut self.launched_tasks),
            "terminated_tasks" => reader.list(&mut self.terminated_tasks),
            "completed_tasks" => reader.list(&mut self.completed_tasks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::GetAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional(writer.pick("\"agent_info\":", "\"slave_info\":"), &self.agent_info);
        writer.optional("\"drain_config\":", &self.drain_config);
        writer.optional("\"estimated_drain_start_time\":", &self.estimated_drain_start_time);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "slave_info" if reader.is_v0() => reader.optional(&mut self.agent_info),
            "agent_info" if !(reader.is_v0()) => reader.optional(&mut self.agent_info),
            "drain_config" => reader.optional(&mut self.drain_config),
            "estimated_drain_start_time" => reader.optional(&mut self.estimated_drain_start_time),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::GetResourceProviders {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"resource_providers\":", &self.resource_providers);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetResourceProviders {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resource_providers" => reader.list(&mut self.resource_providers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::get_resource_providers::ResourceProvider {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"resource_provider_info\":", &self.resource_provider_info);
        writer.list("\"total_resources\":", &self.total_resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::get_resource_providers::ResourceProvider {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "resource_provider_info" => reader.required(&mut self.resource_provider_info, &mut seen, 1),
            "total_resources" => reader.list(&mut self.total_resources),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("resource_provider_info", "resource_provider_info"), ])) }
    }
}
impl WriteJson for crate::v1::agent::response::GetOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::GetOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::WaitNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"exit_status\":", &self.exit_status);
        writer.optional_name::<crate::v1::TaskState>("\"state\":", self.state);
        writer.optional_name::<crate::v1::task_status::Reason>("\"reason\":", self.reason);
        writer.optional("\"limitation\":", &self.limitation);
        writer.optional("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::WaitNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "exit_status" => reader.optional(&mut self.exit_status),
            "state" => reader.optional_name::<crate::v1::TaskState>(&mut self.state),
            "reason" => reader.optional_name::<crate::v1::task_status::Reason>(&mut self.reason),
            "limitation" => reader.optional(&mut self.limitation),
            "message" => reader.optional(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::response::WaitContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"exit_status\":", &self.exit_status);
        writer.optional_name::<crate::v1::TaskState>("\"state\":", self.state);
        writer.optional_name::<crate::v1::task_status::Reason>("\"reason\":", self.reason);
        writer.optional("\"limitation\":", &self.limitation);
        writer.optional("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::response::WaitContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "exit_status" => reader.optional(&mut self.exit_status),
            "state" => reader.optional_name::<crate::v1::TaskState>(&mut self.state),
            "reason" => reader.optional_name::<crate::v1::task_status::Reason>(&mut self.reason),
            "limitation" => reader.optional(&mut self.limitation),
            "message" => reader.optional(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::ProcessIo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent::process_io::Type>("\"type\":", self.r#type);
        writer.optional("\"data\":", &self.data);
        writer.optional("\"control\":", &self.control);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::ProcessIo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent::process_io::Type>(&mut self.r#type),
            "data" => reader.optional(&mut self.data),
            "control" => reader.optional(&mut self.control),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::process_io::Data {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent::process_io::data::Type>("\"type\":", self.r#type);
        writer.optional("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::process_io::Data {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent::process_io::data::Type>(&mut self.r#type),
            "data" => reader.optional(&mut self.data),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::process_io::Control {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::agent::process_io::control::Type>("\"type\":", self.r#type);
        writer.optional("\"tty_info\":", &self.tty_info);
        writer.optional("\"heartbeat\":", &self.heartbeat);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::process_io::Control {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::agent::process_io::control::Type>(&mut self.r#type),
            "tty_info" => reader.optional(&mut self.tty_info),
            "heartbeat" => reader.optional(&mut self.heartbeat),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::agent::process_io::control::Heartbeat {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"interval\":", &self.interval);
        writer.close();
    }
}
impl ReadJson for crate::v1::agent::process_io::control::Heartbeat {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "interval" => reader.optional(&mut self.interval),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::allocator::InverseOfferStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::allocator::inverse_offer_status::Status>("\"status\":", self.status);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"timestamp\":", &self.timestamp);
        writer.close();
    }
}
impl ReadJson for crate::v1::allocator::InverseOfferStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required_name::<crate::v1::allocator::inverse_offer_status::Status>(&mut self.status, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "timestamp" => reader.required(&mut self.timestamp, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ("framework_id", "framework_id"), ("timestamp", "timestamp"), ])) }
    }
}
impl WriteJson for crate::v1::executor::Event {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::executor::event::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribed\":", &self.subscribed);
        writer.optional("\"acknowledged\":", &self.acknowledged);
        writer.optional("\"launch\":", &self.launch);
        writer.optional("\"launch_group\":", &self.launch_group);
        writer.optional("\"kill\":", &self.kill);
        writer.optional("\"message\":", &self.message);
        writer.optional("\"error\":", &self.error);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::Event {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::executor::event::Type>(&mut self.r#type),
            "subscribed" => reader.optional(&mut self.subscribed),
            "acknowledged" => reader.optional(&mut self.acknowledged),
            "launch" => reader.optional(&mut self.launch),
            "launch_group" => reader.optional(&mut self.launch_group),
            "kill" => reader.optional(&mut self.kill),
            "message" => reader.optional(&mut self.message),
            "error" => reader.optional(&mut self.error),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::executor::event::Subscribed {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_info\":", &self.executor_info);
        writer.member("\"framework_info\":", &self.framework_info);
        writer.member(writer.pick("\"agent_info\":", "\"slave_info\":"), &self.agent_info);
        writer.optional("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::Subscribed {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_info" => reader.required(&mut self.executor_info, &mut seen, 1),
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 2),
            "slave_info" if reader.is_v0() => reader.required(&mut self.agent_info, &mut seen, 4),
            "agent_info" if !(reader.is_v0()) => reader.required(&mut self.agent_info, &mut seen, 4),
            "container_id" => reader.optional(&mut self.container_id),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("executor_info", "executor_info"), ("framework_info", "framework_info"), ("agent_info", "slave_info"), ])) }
    }
}
impl WriteJson for crate::v1::executor::event::Launch {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task\":", &self.task);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::Launch {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task" => reader.required(&mut self.task, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("task", "task"), ])) }
    }
}
impl WriteJson for crate::v1::executor::event::LaunchGroup {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_group\":", &self.task_group);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::LaunchGroup {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_group" => reader.required(&mut self.task_group, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("task_group", "task_group"), ])) }
    }
}
impl WriteJson for crate::v1::executor::event::Kill {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_id\":", &self.task_id);
        writer.optional("\"kill_policy\":", &self.kill_policy);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::Kill {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_id" => reader.required(&mut self.task_id, &mut seen, 1),
            "kill_policy" => reader.optional(&mut self.kill_policy),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("task_id", "task_id"), ])) }
    }
}
impl WriteJson for crate::v1::executor::event::Acknowledged {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_id\":", &self.task_id);
        writer.member("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::Acknowledged {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_id" => reader.required(&mut self.task_id, &mut seen, 1),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("task_id", "task_id"), ("uuid", "uuid"), ])) }
    }
}
impl WriteJson for crate::v1::executor::event::Message {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::Message {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "data" => reader.required(&mut self.data, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::executor::event::Error {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::event::Error {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "message" => reader.required(&mut self.message, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("message", "message"), ])) }
    }
}
impl WriteJson for crate::v1::executor::Call {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.optional_name::<crate::v1::executor::call::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribe\":", &self.subscribe);
        writer.optional("\"update\":", &self.update);
        writer.optional("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::Call {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "type" => reader.optional_name::<crate::v1::executor::call::Type>(&mut self.r#type),
            "subscribe" => reader.optional(&mut self.subscribe),
            "update" => reader.optional(&mut self.update),
            "message" => reader.optional(&mut self.message),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("executor_id", "executor_id"), ("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::v1::executor::call::Subscribe {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"unacknowledged_tasks\":", &self.unacknowledged_tasks);
        writer.list("\"unacknowledged_updates\":", &self.unacknowledged_updates);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::call::Subscribe {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "unacknowledged_tasks" => reader.list(&mut self.unacknowledged_tasks),
            "unacknowledged_updates" => reader.list(&mut self.unacknowledged_updates),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::executor::call::Update {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::call::Update {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required(&mut self.status, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ])) }
    }
}
impl WriteJson for crate::v1::executor::call::Message {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::executor::call::Message {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "data" => reader.required(&mut self.data, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::maintenance::Window {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"machine_ids\":", &self.machine_ids);
        writer.member("\"unavailability\":", &self.unavailability);
        writer.close();
    }
}
impl ReadJson for crate::v1::maintenance::Window {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "machine_ids" => reader.list(&mut self.machine_ids),
            "unavailability" => reader.required(&mut self.unavailability, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("unavailability", "unavailability"), ])) }
    }
}
impl WriteJson for crate::v1::maintenance::Schedule {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"windows\":", &self.windows);
        writer.close();
    }
}
impl ReadJson for crate::v1::maintenance::Schedule {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "windows" => reader.list(&mut self.windows),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::maintenance::ClusterStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"draining_machines\":", &self.draining_machines);
        writer.list("\"down_machines\":", &self.down_machines);
        writer.close();
    }
}
impl ReadJson for crate::v1::maintenance::ClusterStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "draining_machines" => reader.list(&mut self.draining_machines),
            "down_machines" => reader.list(&mut self.down_machines),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::maintenance::cluster_status::DrainingMachine {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.list("\"statuses\":", &self.statuses);
        writer.close();
    }
}
impl ReadJson for crate::v1::maintenance::cluster_status::DrainingMachine {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "statuses" => reader.list(&mut self.statuses),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ])) }
    }
}
impl WriteJson for crate::v1::quota::QuotaInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"role\":", &self.role);
        writer.optional("\"principal\":", &self.principal);
        writer.list("\"guarantee\":", &self.guarantee);
        writer.close();
    }
}
impl ReadJson for crate::v1::quota::QuotaInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "role" => reader.optional(&mut self.role),
            "principal" => reader.optional(&mut self.principal),
            "guarantee" => reader.list(&mut self.guarantee),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::quota::QuotaRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"force\":", &self.force.unwrap_or(false));
        writer.optional("\"role\":", &self.role);
        writer.list("\"guarantee\":", &self.guarantee);
        writer.close();
    }
}
impl ReadJson for crate::v1::quota::QuotaRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "force" => reader.optional(&mut self.force),
            "role" => reader.optional(&mut self.role),
            "guarantee" => reader.list(&mut self.guarantee),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::quota::QuotaStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"infos\":", &self.infos);
        writer.list("\"configs\":", &self.configs);
        writer.close();
    }
}
impl ReadJson for crate::v1::quota::QuotaStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "infos" => reader.list(&mut self.infos),
            "configs" => reader.list(&mut self.configs),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::quota::QuotaConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.object("\"guarantees\":", &self.guarantees);
        writer.object("\"limits\":", &self.limits);
        writer.close();
    }
}
impl ReadJson for crate::v1::quota::QuotaConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "guarantees" => reader.map(&mut self.guarantees),
            "limits" => reader.map(&mut self.limits),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::Event {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::scheduler::event::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribed\":", &self.subscribed);
        writer.optional("\"offers\":", &self.offers);
        writer.optional("\"inverse_offers\":", &self.inverse_offers);
        writer.optional("\"rescind\":", &self.rescind);
        writer.optional("\"rescind_inverse_offer\":", &self.rescind_inverse_offer);
        writer.optional("\"update\":", &self.update);
        writer.optional("\"update_operation_status\":", &self.update_operation_status);
        writer.optional("\"message\":", &self.message);
        writer.optional("\"failure\":", &self.failure);
        writer.optional("\"error\":", &self.error);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::Event {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::scheduler::event::Type>(&mut self.r#type),
            "subscribed" => reader.optional(&mut self.subscribed),
            "offers" => reader.optional(&mut self.offers),
            "inverse_offers" => reader.optional(&mut self.inverse_offers),
            "rescind" => reader.optional(&mut self.rescind),
            "rescind_inverse_offer" => reader.optional(&mut self.rescind_inverse_offer),
            "update" => reader.optional(&mut self.update),
            "update_operation_status" => reader.optional(&mut self.update_operation_status),
            "message" => reader.optional(&mut self.message),
            "failure" => reader.optional(&mut self.failure),
            "error" => reader.optional(&mut self.error),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::event::Subscribed {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.optional("\"heartbeat_interval_seconds\":", &self.heartbeat_interval_seconds);
        writer.optional("\"master_info\":", &self.master_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Subscribed {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "heartbeat_interval_seconds" => reader.optional(&mut self.heartbeat_interval_seconds),
            "master_info" => reader.optional(&mut self.master_info),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::event::Offers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"offers\":", &self.offers);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Offers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "offers" => reader.list(&mut self.offers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::event::InverseOffers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"inverse_offers\":", &self.inverse_offers);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::InverseOffers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "inverse_offers" => reader.list(&mut self.inverse_offers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::event::Rescind {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"offer_id\":", &self.offer_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Rescind {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "offer_id" => reader.required(&mut self.offer_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("offer_id", "offer_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::event::RescindInverseOffer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"inverse_offer_id\":", &self.inverse_offer_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::RescindInverseOffer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "inverse_offer_id" => reader.required(&mut self.inverse_offer_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("inverse_offer_id", "inverse_offer_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::event::Update {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Update {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required(&mut self.status, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::event::UpdateOperationStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::UpdateOperationStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required(&mut self.status, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::event::Message {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Message {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 2),
            "data" => reader.required(&mut self.data, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ("executor_id", "executor_id"), ("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::event::Failure {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.optional("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Failure {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "executor_id" => reader.optional(&mut self.executor_id),
            "status" => reader.optional(&mut self.status),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::event::Error {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::event::Error {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "message" => reader.required(&mut self.message, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("message", "message"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::Response {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"reconcile_operations\":", &self.reconcile_operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::Response {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "reconcile_operations" => reader.optional(&mut self.reconcile_operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::response::ReconcileOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operation_statuses\":", &self.operation_statuses);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::response::ReconcileOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operation_statuses" => reader.list(&mut self.operation_statuses),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::Call {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional_name::<crate::v1::scheduler::call::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribe\":", &self.subscribe);
        writer.optional("\"accept\":", &self.accept);
        writer.optional("\"decline\":", &self.decline);
        writer.optional("\"accept_inverse_offers\":", &self.accept_inverse_offers);
        writer.optional("\"decline_inverse_offers\":", &self.decline_inverse_offers);
        writer.optional("\"revive\":", &self.revive);
        writer.optional("\"kill\":", &self.kill);
        writer.optional("\"shutdown\":", &self.shutdown);
        writer.optional("\"acknowledge\":", &self.acknowledge);
        writer.optional("\"acknowledge_operation_status\":", &self.acknowledge_operation_status);
        writer.optional("\"reconcile\":", &self.reconcile);
        writer.optional("\"reconcile_operations\":", &self.reconcile_operations);
        writer.optional("\"message\":", &self.message);
        writer.optional("\"request\":", &self.request);
        writer.optional("\"suppress\":", &self.suppress);
        writer.optional("\"update_framework\":", &self.update_framework);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::Call {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "type" => reader.optional_name::<crate::v1::scheduler::call::Type>(&mut self.r#type),
            "subscribe" => reader.optional(&mut self.subscribe),
            "accept" => reader.optional(&mut self.accept),
            "decline" => reader.optional(&mut self.decline),
            "accept_inverse_offers" => reader.optional(&mut self.accept_inverse_offers),
            "decline_inverse_offers" => reader.optional(&mut self.decline_inverse_offers),
            "revive" => reader.optional(&mut self.revive),
            "kill" => reader.optional(&mut self.kill),
            "shutdown" => reader.optional(&mut self.shutdown),
            "acknowledge" => reader.optional(&mut self.acknowledge),
            "acknowledge_operation_status" => reader.optional(&mut self.acknowledge_operation_status),
            "reconcile" => reader.optional(&mut self.reconcile),
            "reconcile_operations" => reader.optional(&mut self.reconcile_operations),
            "message" => reader.optional(&mut self.message),
            "request" => reader.optional(&mut self.request),
            "suppress" => reader.optional(&mut self.suppress),
            "update_framework" => reader.optional(&mut self.update_framework),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::Subscribe {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_info\":", &self.framework_info);
        if writer.is_v0() { writer.optional("\"force\":", &self.force); }
        writer.list("\"suppressed_roles\":", &self.suppressed_roles);
        writer.optional("\"offer_constraints\":", &self.offer_constraints);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Subscribe {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 1),
            "force" if reader.is_v0() => reader.optional(&mut self.force),
            "suppressed_roles" => reader.list(&mut self.suppressed_roles),
            "offer_constraints" => reader.optional(&mut self.offer_constraints),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_info", "framework_info"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::Accept {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"offer_ids\":", &self.offer_ids);
        writer.list("\"operations\":", &self.operations);
        writer.optional("\"filters\":", &self.filters);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Accept {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "offer_ids" => reader.list(&mut self.offer_ids),
            "operations" => reader.list(&mut self.operations),
            "filters" => reader.optional(&mut self.filters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::Decline {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"offer_ids\":", &self.offer_ids);
        writer.optional("\"filters\":", &self.filters);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Decline {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "offer_ids" => reader.list(&mut self.offer_ids),
            "filters" => reader.optional(&mut self.filters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::AcceptInverseOffers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"inverse_offer_ids\":", &self.inverse_offer_ids);
        writer.optional("\"filters\":", &self.filters);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::AcceptInverseOffers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "inverse_offer_ids" => reader.list(&mut self.inverse_offer_ids),
            "filters" => reader.optional(&mut self.filters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::DeclineInverseOffers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"inverse_offer_ids\":", &self.inverse_offer_ids);
        writer.optional("\"filters\":", &self.filters);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::DeclineInverseOffers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "inverse_offer_ids" => reader.list(&mut self.inverse_offer_ids),
            "filters" => reader.optional(&mut self.filters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::Revive {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Revive {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "roles" => reader.list(&mut self.roles),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::Kill {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_id\":", &self.task_id);
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.optional("\"kill_policy\":", &self.kill_policy);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Kill {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_id" => reader.required(&mut self.task_id, &mut seen, 1),
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "kill_policy" => reader.optional(&mut self.kill_policy),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("task_id", "task_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::Shutdown {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Shutdown {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 1),
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 2),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("executor_id", "executor_id"), ("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::Acknowledge {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"task_id\":", &self.task_id);
        writer.member("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Acknowledge {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "task_id" => reader.required(&mut self.task_id, &mut seen, 2),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ("task_id", "task_id"), ("uuid", "uuid"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::AcknowledgeOperationStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.member("\"uuid\":", &self.uuid);
        writer.member("\"operation_id\":", &self.operation_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::AcknowledgeOperationStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 1),
            "operation_id" => reader.required(&mut self.operation_id, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("uuid", "uuid"), ("operation_id", "operation_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::Reconcile {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"tasks\":", &self.tasks);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Reconcile {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "tasks" => reader.list(&mut self.tasks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::reconcile::Task {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_id\":", &self.task_id);
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::reconcile::Task {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_id" => reader.required(&mut self.task_id, &mut seen, 1),
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("task_id", "task_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::ReconcileOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::ReconcileOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::reconcile_operations::Operation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"operation_id\":", &self.operation_id);
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::reconcile_operations::Operation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "operation_id" => reader.required(&mut self.operation_id, &mut seen, 1),
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("operation_id", "operation_id"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::Message {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Message {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 2),
            "data" => reader.required(&mut self.data, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ("executor_id", "executor_id"), ("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::call::Request {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"requests\":", &self.requests);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Request {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "requests" => reader.list(&mut self.requests),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::Suppress {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::Suppress {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "roles" => reader.list(&mut self.roles),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::call::UpdateFramework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_info\":", &self.framework_info);
        writer.list("\"suppressed_roles\":", &self.suppressed_roles);
        writer.optional("\"offer_constraints\":", &self.offer_constraints);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::call::UpdateFramework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 1),
            "suppressed_roles" => reader.list(&mut self.suppressed_roles),
            "offer_constraints" => reader.optional(&mut self.offer_constraints),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_info", "framework_info"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::AttributeConstraint {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"selector\":", &self.selector);
        writer.member("\"predicate\":", &self.predicate);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::AttributeConstraint {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "selector" => reader.required(&mut self.selector, &mut seen, 1),
            "predicate" => reader.required(&mut self.predicate, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("selector", "selector"), ("predicate", "predicate"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::Selector {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::v1::scheduler::attribute_constraint::selector::Selector::PseudoattributeType(value)) = &self.selector { writer.name::<crate::v1::scheduler::attribute_constraint::selector::PseudoattributeType>("\"pseudoattribute_type\":", *value) };
        if let Some(crate::v1::scheduler::attribute_constraint::selector::Selector::AttributeName(value)) = &self.selector { writer.member("\"attribute_name\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::Selector {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "pseudoattribute_type" => { let mut value = None; reader.optional_name::<crate::v1::scheduler::attribute_constraint::selector::PseudoattributeType>(&mut value)?; super::read::set_oneof(&mut self.selector, value.map(crate::v1::scheduler::attribute_constraint::selector::Selector::PseudoattributeType)) },
            "attribute_name" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.selector, value.map(crate::v1::scheduler::attribute_constraint::selector::Selector::AttributeName)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::Predicate {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::v1::scheduler::attribute_constraint::predicate::Predicate::Exists(value)) = &self.predicate { writer.member("\"exists\":", value) };
        if let Some(crate::v1::scheduler::attribute_constraint::predicate::Predicate::NotExists(value)) = &self.predicate { writer.member("\"not_exists\":", value) };
        if let Some(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextEquals(value)) = &self.predicate { writer.member("\"text_equals\":", value) };
        if let Some(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextNotEquals(value)) = &self.predicate { writer.member("\"text_not_equals\":", value) };
        if let Some(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextMatches(value)) = &self.predicate { writer.member("\"text_matches\":", value) };
        if let Some(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextNotMatches(value)) = &self.predicate { writer.member("\"text_not_matches\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::Predicate {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "exists" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.predicate, value.map(crate::v1::scheduler::attribute_constraint::predicate::Predicate::Exists)) },
            "not_exists" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.predicate, value.map(crate::v1::scheduler::attribute_constraint::predicate::Predicate::NotExists)) },
            "text_equals" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.predicate, value.map(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextEquals)) },
            "text_not_equals" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.predicate, value.map(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextNotEquals)) },
            "text_matches" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.predicate, value.map(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextMatches)) },
            "text_not_matches" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.predicate, value.map(crate::v1::scheduler::attribute_constraint::predicate::Predicate::TextNotMatches)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::predicate::Exists {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::predicate::Exists {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::predicate::NotExists {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::predicate::NotExists {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::predicate::TextEquals {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::predicate::TextEquals {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::predicate::TextNotEquals {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::predicate::TextNotEquals {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "value" => reader.required(&mut self.value, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("value", "value"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::predicate::TextMatches {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"regex\":", &self.regex);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::predicate::TextMatches {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "regex" => reader.required(&mut self.regex, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("regex", "regex"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::attribute_constraint::predicate::TextNotMatches {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"regex\":", &self.regex);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::attribute_constraint::predicate::TextNotMatches {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "regex" => reader.required(&mut self.regex, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("regex", "regex"), ])) }
    }
}
impl WriteJson for crate::v1::scheduler::OfferConstraints {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.object("\"role_constraints\":", &self.role_constraints);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::OfferConstraints {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "role_constraints" => reader.map(&mut self.role_constraints),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::offer_constraints::RoleConstraints {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"groups\":", &self.groups);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::offer_constraints::RoleConstraints {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "groups" => reader.list(&mut self.groups),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::scheduler::offer_constraints::role_constraints::Group {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"attribute_constraints\":", &self.attribute_constraints);
        writer.close();
    }
}
impl ReadJson for crate::v1::scheduler::offer_constraints::role_constraints::Group {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "attribute_constraints" => reader.list(&mut self.attribute_constraints),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::Call {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::master::call::Type>("\"type\":", self.r#type);
        writer.optional("\"get_metrics\":", &self.get_metrics);
        writer.optional("\"set_logging_level\":", &self.set_logging_level);
        writer.optional("\"list_files\":", &self.list_files);
        writer.optional("\"read_file\":", &self.read_file);
        writer.optional("\"update_weights\":", &self.update_weights);
        writer.optional("\"reserve_resources\":", &self.reserve_resources);
        writer.optional("\"unreserve_resources\":", &self.unreserve_resources);
        writer.optional("\"create_volumes\":", &self.create_volumes);
        writer.optional("\"destroy_volumes\":", &self.destroy_volumes);
        writer.optional("\"update_maintenance_schedule\":", &self.update_maintenance_schedule);
        writer.optional("\"start_maintenance\":", &self.start_maintenance);
        writer.optional("\"stop_maintenance\":", &self.stop_maintenance);
        writer.optional("\"set_quota\":", &self.set_quota);
        writer.optional("\"remove_quota\":", &self.remove_quota);
        writer.optional("\"teardown\":", &self.teardown);
        writer.optional("\"mark_agent_gone\":", &self.mark_agent_gone);
        writer.optional("\"grow_volume\":", &self.grow_volume);
        writer.optional("\"shrink_volume\":", &self.shrink_volume);
        writer.optional("\"drain_agent\":", &self.drain_agent);
        writer.optional("\"deactivate_agent\":", &self.deactivate_agent);
        writer.optional("\"reactivate_agent\":", &self.reactivate_agent);
        writer.optional("\"update_quota\":", &self.update_quota);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::Call {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::master::call::Type>(&mut self.r#type),
            "get_metrics" => reader.optional(&mut self.get_metrics),
            "set_logging_level" => reader.optional(&mut self.set_logging_level),
            "list_files" => reader.optional(&mut self.list_files),
            "read_file" => reader.optional(&mut self.read_file),
            "update_weights" => reader.optional(&mut self.update_weights),
            "reserve_resources" => reader.optional(&mut self.reserve_resources),
            "unreserve_resources" => reader.optional(&mut self.unreserve_resources),
            "create_volumes" => reader.optional(&mut self.create_volumes),
            "destroy_volumes" => reader.optional(&mut self.destroy_volumes),
            "update_maintenance_schedule" => reader.optional(&mut self.update_maintenance_schedule),
            "start_maintenance" => reader.optional(&mut self.start_maintenance),
            "stop_maintenance" => reader.optional(&mut self.stop_maintenance),
            "set_quota" => reader.optional(&mut self.set_quota),
            "remove_quota" => reader.optional(&mut self.remove_quota),
            "teardown" => reader.optional(&mut self.teardown),
            "mark_agent_gone" => reader.optional(&mut self.mark_agent_gone),
            "grow_volume" => reader.optional(&mut self.grow_volume),
            "shrink_volume" => reader.optional(&mut self.shrink_volume),
            "drain_agent" => reader.optional(&mut self.drain_agent),
            "deactivate_agent" => reader.optional(&mut self.deactivate_agent),
            "reactivate_agent" => reader.optional(&mut self.reactivate_agent),
            "update_quota" => reader.optional(&mut self.update_quota),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::call::GetMetrics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"timeout\":", &self.timeout);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::GetMetrics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "timeout" => reader.optional(&mut self.timeout),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::call::SetLoggingLevel {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"level\":", &self.level);
        writer.member("\"duration\":", &self.duration);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::SetLoggingLevel {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "level" => reader.required(&mut self.level, &mut seen, 1),
            "duration" => reader.required(&mut self.duration, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("level", "level"), ("duration", "duration"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::ListFiles {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"path\":", &self.path);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::ListFiles {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "path" => reader.required(&mut self.path, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::ReadFile {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"path\":", &self.path);
        writer.member("\"offset\":", &self.offset);
        writer.optional("\"length\":", &self.length);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::ReadFile {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "path" => reader.required(&mut self.path, &mut seen, 1),
            "offset" => reader.required(&mut self.offset, &mut seen, 2),
            "length" => reader.optional(&mut self.length),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("path", "path"), ("offset", "offset"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::UpdateWeights {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"weight_infos\":", &self.weight_infos);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::UpdateWeights {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "weight_infos" => reader.list(&mut self.weight_infos),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::call::ReserveResources {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.list("\"resources\":", &self.resources);
        writer.list("\"source\":", &self.source);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::ReserveResources {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "resources" => reader.list(&mut self.resources),
            "source" => reader.list(&mut self.source),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::UnreserveResources {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::UnreserveResources {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::CreateVolumes {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.list("\"volumes\":", &self.volumes);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::CreateVolumes {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "volumes" => reader.list(&mut self.volumes),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::DestroyVolumes {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.list("\"volumes\":", &self.volumes);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::DestroyVolumes {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            "volumes" => reader.list(&mut self.volumes),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::GrowVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"volume\":", &self.volume);
        writer.member("\"addition\":", &self.addition);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::GrowVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "volume" => reader.required(&mut self.volume, &mut seen, 1),
            "addition" => reader.required(&mut self.addition, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume", "volume"), ("addition", "addition"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::ShrinkVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.member("\"volume\":", &self.volume);
        writer.member("\"subtract\":", &self.subtract);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::ShrinkVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.optional(&mut self.agent_id),
            "agent_id" if !(reader.is_v0()) => reader.optional(&mut self.agent_id),
            "volume" => reader.required(&mut self.volume, &mut seen, 1),
            "subtract" => reader.required(&mut self.subtract, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume", "volume"), ("subtract", "subtract"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::UpdateMaintenanceSchedule {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"schedule\":", &self.schedule);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::UpdateMaintenanceSchedule {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "schedule" => reader.required(&mut self.schedule, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("schedule", "schedule"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::StartMaintenance {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::StartMaintenance {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "machines" => reader.list(&mut self.machines),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::call::StopMaintenance {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::StopMaintenance {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "machines" => reader.list(&mut self.machines),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::call::SetQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"quota_request\":", &self.quota_request);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::SetQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "quota_request" => reader.required(&mut self.quota_request, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("quota_request", "quota_request"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::RemoveQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::RemoveQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::Teardown {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::Teardown {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::MarkAgentGone {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::MarkAgentGone {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 1),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::DrainAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.optional("\"max_grace_period\":", &self.max_grace_period);
        writer.member("\"mark_gone\":", &self.mark_gone.unwrap_or(false));
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::DrainAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "max_grace_period" => reader.optional(&mut self.max_grace_period),
            "mark_gone" => reader.optional(&mut self.mark_gone),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::DeactivateAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::DeactivateAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::ReactivateAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::ReactivateAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::call::UpdateQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"force\":", &self.force);
        writer.list("\"quota_configs\":", &self.quota_configs);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::call::UpdateQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "force" => reader.optional(&mut self.force),
            "quota_configs" => reader.list(&mut self.quota_configs),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::Response {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::master::response::Type>("\"type\":", self.r#type);
        writer.optional("\"get_health\":", &self.get_health);
        writer.optional("\"get_flags\":", &self.get_flags);
        writer.optional("\"get_version\":", &self.get_version);
        writer.optional("\"get_metrics\":", &self.get_metrics);
        writer.optional("\"get_logging_level\":", &self.get_logging_level);
        writer.optional("\"list_files\":", &self.list_files);
        writer.optional("\"read_file\":", &self.read_file);
        writer.optional("\"get_state\":", &self.get_state);
        writer.optional("\"get_agents\":", &self.get_agents);
        writer.optional("\"get_frameworks\":", &self.get_frameworks);
        writer.optional("\"get_executors\":", &self.get_executors);
        writer.optional("\"get_tasks\":", &self.get_tasks);
        writer.optional("\"get_roles\":", &self.get_roles);
        writer.optional("\"get_weights\":", &self.get_weights);
        writer.optional("\"get_master\":", &self.get_master);
        writer.optional("\"get_maintenance_status\":", &self.get_maintenance_status);
        writer.optional("\"get_maintenance_schedule\":", &self.get_maintenance_schedule);
        writer.optional("\"get_quota\":", &self.get_quota);
        writer.optional("\"get_operations\":", &self.get_operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::Response {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::master::response::Type>(&mut self.r#type),
            "get_health" => reader.optional(&mut self.get_health),
            "get_flags" => reader.optional(&mut self.get_flags),
            "get_version" => reader.optional(&mut self.get_version),
            "get_metrics" => reader.optional(&mut self.get_metrics),
            "get_logging_level" => reader.optional(&mut self.get_logging_level),
            "list_files" => reader.optional(&mut self.list_files),
            "read_file" => reader.optional(&mut self.read_file),
            "get_state" => reader.optional(&mut self.get_state),
            "get_agents" => reader.optional(&mut self.get_agents),
            "get_frameworks" => reader.optional(&mut self.get_frameworks),
            "get_executors" => reader.optional(&mut self.get_executors),
            "get_tasks" => reader.optional(&mut self.get_tasks),
            "get_roles" => reader.optional(&mut self.get_roles),
            "get_weights" => reader.optional(&mut self.get_weights),
            "get_master" => reader.optional(&mut self.get_master),
            "get_maintenance_status" => reader.optional(&mut self.get_maintenance_status),
            "get_maintenance_schedule" => reader.optional(&mut self.get_maintenance_schedule),
            "get_quota" => reader.optional(&mut self.get_quota),
            "get_operations" => reader.optional(&mut self.get_operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetHealth {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"healthy\":", &self.healthy);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetHealth {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "healthy" => reader.required(&mut self.healthy, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("healthy", "healthy"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetFlags {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"flags\":", &self.flags);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetFlags {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "flags" => reader.list(&mut self.flags),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetVersion {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"version_info\":", &self.version_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetVersion {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "version_info" => reader.required(&mut self.version_info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("version_info", "version_info"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetMetrics {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"metrics\":", &self.metrics);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetMetrics {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "metrics" => reader.list(&mut self.metrics),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetLoggingLevel {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"level\":", &self.level);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetLoggingLevel {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "level" => reader.required(&mut self.level, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("level", "level"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::ListFiles {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"file_infos\":", &self.file_infos);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::ListFiles {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "file_infos" => reader.list(&mut self.file_infos),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::ReadFile {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"size\":", &self.size);
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::ReadFile {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "size" => reader.required(&mut self.size, &mut seen, 1),
            "data" => reader.required(&mut self.data, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("size", "size"), ("data", "data"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetState {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"get_tasks\":", &self.get_tasks);
        writer.optional("\"get_executors\":", &self.get_executors);
        writer.optional("\"get_frameworks\":", &self.get_frameworks);
        writer.optional("\"get_agents\":", &self.get_agents);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetState {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "get_tasks" => reader.optional(&mut self.get_tasks),
            "get_executors" => reader.optional(&mut self.get_executors),
            "get_frameworks" => reader.optional(&mut self.get_frameworks),
            "get_agents" => reader.optional(&mut self.get_agents),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetAgents {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"agents\":", &self.agents);
        writer.list("\"recovered_agents\":", &self.recovered_agents);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetAgents {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "agents" => reader.list(&mut self.agents),
            "recovered_agents" => reader.list(&mut self.recovered_agents),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::get_agents::Agent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_info\":", &self.agent_info);
        writer.member("\"active\":", &self.active);
        writer.member("\"version\":", &self.version);
        writer.optional("\"pid\":", &self.pid);
        writer.optional("\"registered_time\":", &self.registered_time);
        writer.optional("\"reregistered_time\":", &self.reregistered_time);
        writer.list("\"total_resources\":", &self.total_resources);
        writer.list("\"allocated_resources\":", &self.allocated_resources);
        writer.list("\"offered_resources\":", &self.offered_resources);
        writer.list("\"capabilities\":", &self.capabilities);
        writer.list("\"resource_providers\":", &self.resource_providers);
        writer.optional("\"deactivated\":", &self.deactivated);
        writer.optional("\"drain_info\":", &self.drain_info);
        writer.optional("\"estimated_drain_start_time\":", &self.estimated_drain_start_time);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::get_agents::Agent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_info" => reader.required(&mut self.agent_info, &mut seen, 1),
            "active" => reader.required(&mut self.active, &mut seen, 2),
            "version" => reader.required(&mut self.version, &mut seen, 4),
            "pid" => reader.optional(&mut self.pid),
            "registered_time" => reader.optional(&mut self.registered_time),
            "reregistered_time" => reader.optional(&mut self.reregistered_time),
            "total_resources" => reader.list(&mut self.total_resources),
            "allocated_resources" => reader.list(&mut self.allocated_resources),
            "offered_resources" => reader.list(&mut self.offered_resources),
            "capabilities" => reader.list(&mut self.capabilities),
            "resource_providers" => reader.list(&mut self.resource_providers),
            "deactivated" => reader.optional(&mut self.deactivated),
            "drain_info" => reader.optional(&mut self.drain_info),
            "estimated_drain_start_time" => reader.optional(&mut self.estimated_drain_start_time),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("agent_info", "agent_info"), ("active", "active"), ("version", "version"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::get_agents::agent::ResourceProvider {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"resource_provider_info\":", &self.resource_provider_info);
        writer.list("\"total_resources\":", &self.total_resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::get_agents::agent::ResourceProvider {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "resource_provider_info" => reader.required(&mut self.resource_provider_info, &mut seen, 1),
            "total_resources" => reader.list(&mut self.total_resources),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("resource_provider_info", "resource_provider_info"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetFrameworks {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"frameworks\":", &self.frameworks);
        writer.list("\"completed_frameworks\":", &self.completed_frameworks);
        writer.list("\"recovered_frameworks\":", &self.recovered_frameworks);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetFrameworks {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "frameworks" => reader.list(&mut self.frameworks),
            "completed_frameworks" => reader.list(&mut self.completed_frameworks),
            "recovered_frameworks" => reader.list(&mut self.recovered_frameworks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::get_frameworks::Framework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_info\":", &self.framework_info);
        writer.member("\"active\":", &self.active);
        writer.member("\"connected\":", &self.connected);
        writer.member("\"recovered\":", &self.recovered);
        writer.optional("\"registered_time\":", &self.registered_time);
        writer.optional("\"reregistered_time\":", &self.reregistered_time);
        writer.optional("\"unregistered_time\":", &self.unregistered_time);
        writer.list("\"offers\":", &self.offers);
        writer.list("\"inverse_offers\":", &self.inverse_offers);
        writer.list("\"allocated_resources\":", &self.allocated_resources);
        writer.list("\"offered_resources\":", &self.offered_resources);
        writer.optional("\"offer_constraints\":", &self.offer_constraints);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::get_frameworks::Framework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 1),
            "active" => reader.required(&mut self.active, &mut seen, 2),
            "connected" => reader.required(&mut self.connected, &mut seen, 4),
            "recovered" => reader.required(&mut self.recovered, &mut seen, 8),
            "registered_time" => reader.optional(&mut self.registered_time),
            "reregistered_time" => reader.optional(&mut self.reregistered_time),
            "unregistered_time" => reader.optional(&mut self.unregistered_time),
            "offers" => reader.list(&mut self.offers),
            "inverse_offers" => reader.list(&mut self.inverse_offers),
            "allocated_resources" => reader.list(&mut self.allocated_resources),
            "offered_resources" => reader.list(&mut self.offered_resources),
            "offer_constraints" => reader.optional(&mut self.offer_constraints),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("framework_info", "framework_info"), ("active", "active"), ("connected", "connected"), ("recovered", "recovered"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetExecutors {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"executors\":", &self.executors);
        writer.list("\"orphan_executors\":", &self.orphan_executors);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetExecutors {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "executors" => reader.list(&mut self.executors),
            "orphan_executors" => reader.list(&mut self.orphan_executors),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::get_executors::Executor {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_info\":", &self.executor_info);
        writer.member(writer.pick("\"agent_id\":", "\"slave_id\":"), &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::get_executors::Executor {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_info" => reader.required(&mut self.executor_info, &mut seen, 1),
            "slave_id" if reader.is_v0() => reader.required(&mut self.agent_id, &mut seen, 2),
            "agent_id" if !(reader.is_v0()) => reader.required(&mut self.agent_id, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("executor_info", "executor_info"), ("agent_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetTasks {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"pending_tasks\":", &self.pending_tasks);
        writer.list("\"tasks\":", &self.tasks);
        writer.list("\"unreachable_tasks\":", &self.unreachable_tasks);
        writer.list("\"completed_tasks\":", &self.completed_tasks);
        writer.list("\"orphan_tasks\":", &self.orphan_tasks);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetTasks {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "pending_tasks" => reader.list(&mut self.pending_tasks),
            "tasks" => reader.list(&mut self.tasks),
            "unreachable_tasks" => reader.list(&mut self.unreachable_tasks),
            "completed_tasks" => reader.list(&mut self.completed_tasks),
            "orphan_tasks" => reader.list(&mut self.orphan_tasks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetRoles {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetRoles {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "roles" => reader.list(&mut self.roles),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetWeights {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"weight_infos\":", &self.weight_infos);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetWeights {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "weight_infos" => reader.list(&mut self.weight_infos),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetMaster {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"master_info\":", &self.master_info);
        writer.optional("\"start_time\":", &self.start_time);
        writer.optional("\"elected_time\":", &self.elected_time);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetMaster {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "master_info" => reader.optional(&mut self.master_info),
            "start_time" => reader.optional(&mut self.start_time),
            "elected_time" => reader.optional(&mut self.elected_time),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::response::GetMaintenanceStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetMaintenanceStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required(&mut self.status, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetMaintenanceSchedule {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"schedule\":", &self.schedule);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetMaintenanceSchedule {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "schedule" => reader.required(&mut self.schedule, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("schedule", "schedule"), ])) }
    }
}
impl WriteJson for crate::v1::master::response::GetQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::response::GetQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required(&mut self.status, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ])) }
    }
}
impl WriteJson for crate::v1::master::Event {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::master::event::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribed\":", &self.subscribed);
        writer.optional("\"task_added\":", &self.task_added);
        writer.optional("\"task_updated\":", &self.task_updated);
        writer.optional("\"agent_added\":", &self.agent_added);
        writer.optional("\"agent_removed\":", &self.agent_removed);
        writer.optional("\"framework_added\":", &self.framework_added);
        writer.optional("\"framework_updated\":", &self.framework_updated);
        writer.optional("\"framework_removed\":", &self.framework_removed);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::Event {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::master::event::Type>(&mut self.r#type),
            "subscribed" => reader.optional(&mut self.subscribed),
            "task_added" => reader.optional(&mut self.task_added),
            "task_updated" => reader.optional(&mut self.task_updated),
            "agent_added" => reader.optional(&mut self.agent_added),
            "agent_removed" => reader.optional(&mut self.agent_removed),
            "framework_added" => reader.optional(&mut self.framework_added),
            "framework_updated" => reader.optional(&mut self.framework_updated),
            "framework_removed" => reader.optional(&mut self.framework_removed),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::event::Subscribed {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"get_state\":", &self.get_state);
        writer.optional("\"heartbeat_interval_seconds\":", &self.heartbeat_interval_seconds);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::Subscribed {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "get_state" => reader.optional(&mut self.get_state),
            "heartbeat_interval_seconds" => reader.optional(&mut self.heartbeat_interval_seconds),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::master::event::TaskAdded {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task\":", &self.task);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::TaskAdded {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task" => reader.required(&mut self.task, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("task", "task"), ])) }
    }
}
impl WriteJson for crate::v1::master::event::TaskUpdated {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"status\":", &self.status);
        writer.name::<crate::v1::TaskState>("\"state\":", self.state);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::TaskUpdated {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "status" => reader.required(&mut self.status, &mut seen, 2),
            "state" => reader.required_name::<crate::v1::TaskState>(&mut self.state, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("status", "status"), ("state", "state"), ])) }
    }
}
impl WriteJson for crate::v1::master::event::FrameworkAdded {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework\":", &self.framework);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::FrameworkAdded {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework" => reader.required(&mut self.framework, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework", "framework"), ])) }
    }
}
impl WriteJson for crate::v1::master::event::FrameworkUpdated {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework\":", &self.framework);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::FrameworkUpdated {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework" => reader.required(&mut self.framework, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework", "framework"), ])) }
    }
}
impl WriteJson for crate::v1::master::event::FrameworkRemoved {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_info\":", &self.framework_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::FrameworkRemoved {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_info", "framework_info"), ])) }
    }
}
impl WriteJson for crate::v1::master::event::AgentAdded {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent\":", &self.agent);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::AgentAdded {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent" => reader.required(&mut self.agent, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent", "agent"), ])) }
    }
}
impl WriteJson for crate::v1::master::event::AgentRemoved {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::master::event::AgentRemoved {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::Event {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::v1::resource_provider::event::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribed\":", &self.subscribed);
        writer.optional("\"apply_operation\":", &self.apply_operation);
        writer.optional("\"publish_resources\":", &self.publish_resources);
        writer.optional("\"acknowledge_operation_status\":", &self.acknowledge_operation_status);
        writer.optional("\"reconcile_operations\":", &self.reconcile_operations);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::Event {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v1::resource_provider::event::Type>(&mut self.r#type),
            "subscribed" => reader.optional(&mut self.subscribed),
            "apply_operation" => reader.optional(&mut self.apply_operation),
            "publish_resources" => reader.optional(&mut self.publish_resources),
            "acknowledge_operation_status" => reader.optional(&mut self.acknowledge_operation_status),
            "reconcile_operations" => reader.optional(&mut self.reconcile_operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource_provider::event::Subscribed {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"provider_id\":", &self.provider_id);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::event::Subscribed {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "provider_id" => reader.required(&mut self.provider_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("provider_id", "provider_id"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::event::ApplyOperation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.member("\"info\":", &self.info);
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.member("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::event::ApplyOperation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "info" => reader.required(&mut self.info, &mut seen, 1),
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 2),
            "resource_version_uuid" => reader.required(&mut self.resource_version_uuid, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ("operation_uuid", "operation_uuid"), ("resource_version_uuid", "resource_version_uuid"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::event::PublishResources {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"uuid\":", &self.uuid);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::event::PublishResources {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "uuid" => reader.required(&mut self.uuid, &mut seen, 1),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("uuid", "uuid"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::event::AcknowledgeOperationStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status_uuid\":", &self.status_uuid);
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::event::AcknowledgeOperationStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status_uuid" => reader.required(&mut self.status_uuid, &mut seen, 1),
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("status_uuid", "status_uuid"), ("operation_uuid", "operation_uuid"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::event::ReconcileOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operation_uuids\":", &self.operation_uuids);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::event::ReconcileOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operation_uuids" => reader.list(&mut self.operation_uuids),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource_provider::Call {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.optional_name::<crate::v1::resource_provider::call::Type>("\"type\":", self.r#type);
        writer.optional("\"subscribe\":", &self.subscribe);
        writer.optional("\"update_operation_status\":", &self.update_operation_status);
        writer.optional("\"update_state\":", &self.update_state);
        writer.optional("\"update_publish_resources_status\":", &self.update_publish_resources_status);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::Call {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            "type" => reader.optional_name::<crate::v1::resource_provider::call::Type>(&mut self.r#type),
            "subscribe" => reader.optional(&mut self.subscribe),
            "update_operation_status" => reader.optional(&mut self.update_operation_status),
            "update_state" => reader.optional(&mut self.update_state),
            "update_publish_resources_status" => reader.optional(&mut self.update_publish_resources_status),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v1::resource_provider::call::Subscribe {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"resource_provider_info\":", &self.resource_provider_info);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::call::Subscribe {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "resource_provider_info" => reader.required(&mut self.resource_provider_info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("resource_provider_info", "resource_provider_info"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::call::UpdateOperationStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.member("\"status\":", &self.status);
        writer.optional("\"latest_status\":", &self.latest_status);
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::call::UpdateOperationStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "status" => reader.required(&mut self.status, &mut seen, 1),
            "latest_status" => reader.optional(&mut self.latest_status),
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ("operation_uuid", "operation_uuid"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::call::UpdateState {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.list("\"resources\":", &self.resources);
        writer.member("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::call::UpdateState {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            "resources" => reader.list(&mut self.resources),
            "resource_version_uuid" => reader.required(&mut self.resource_version_uuid, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("resource_version_uuid", "resource_version_uuid"), ])) }
    }
}
impl WriteJson for crate::v1::resource_provider::call::UpdatePublishResourcesStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"uuid\":", &self.uuid);
        writer.name::<crate::v1::resource_provider::call::update_publish_resources_status::Status>("\"status\":", self.status);
        writer.close();
    }
}
impl ReadJson for crate::v1::resource_provider::call::UpdatePublishResourcesStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "uuid" => reader.required(&mut self.uuid, &mut seen, 1),
            "status" => reader.required_name::<crate::v1::resource_provider::call::update_publish_resources_status::Status>(&mut self.status, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("uuid", "uuid"), ("status", "status"), ])) }
    }
}
impl WriteJson for crate::csi::v1::GetPluginInfoRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::GetPluginInfoRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::GetPluginInfoResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"name\":", &self.name);
        writer.implicit("\"vendor_version\":", &self.vendor_version);
        writer.map("\"manifest\":", &self.manifest);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::GetPluginInfoResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.implicit(&mut self.name),
            "vendor_version" => reader.implicit(&mut self.vendor_version),
            "manifest" => reader.map(&mut self.manifest),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::GetPluginCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::GetPluginCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::GetPluginCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::GetPluginCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::PluginCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v1::plugin_capability::Type::Service(value)) = &self.r#type { writer.member("\"service\":", value) };
        if let Some(crate::csi::v1::plugin_capability::Type::VolumeExpansion(value)) = &self.r#type { writer.member("\"volume_expansion\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::PluginCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "service" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v1::plugin_capability::Type::Service)) },
            "volume_expansion" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v1::plugin_capability::Type::VolumeExpansion)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::plugin_capability::Service {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v1::plugin_capability::service::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::plugin_capability::Service {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v1::plugin_capability::service::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::plugin_capability::VolumeExpansion {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v1::plugin_capability::volume_expansion::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::plugin_capability::VolumeExpansion {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v1::plugin_capability::volume_expansion::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ProbeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ProbeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ProbeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_bool_value("\"ready\":", &self.ready);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ProbeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "ready" => reader.optional_bool_value(&mut self.ready),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::CreateVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"name\":", &self.name);
        writer.optional("\"capacity_range\":", &self.capacity_range);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.map("\"secrets\":", &self.secrets);
        writer.optional("\"volume_content_source\":", &self.volume_content_source);
        writer.optional("\"accessibility_requirements\":", &self.accessibility_requirements);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::CreateVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.implicit(&mut self.name),
            "capacity_range" => reader.optional(&mut self.capacity_range),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            "secrets" => reader.map(&mut self.secrets),
            "volume_content_source" => reader.optional(&mut self.volume_content_source),
            "accessibility_requirements" => reader.optional(&mut self.accessibility_requirements),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::VolumeContentSource {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v1::volume_content_source::Type::Snapshot(value)) = &self.r#type { writer.member("\"snapshot\":", value) };
        if let Some(crate::csi::v1::volume_content_source::Type::Volume(value)) = &self.r#type { writer.member("\"volume\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::VolumeContentSource {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "snapshot" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v1::volume_content_source::Type::Snapshot)) },
            "volume" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v1::volume_content_source::Type::Volume)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::volume_content_source::SnapshotSource {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"snapshot_id\":", &self.snapshot_id);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::volume_content_source::SnapshotSource {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "snapshot_id" => reader.implicit(&mut self.snapshot_id),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::volume_content_source::VolumeSource {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::volume_content_source::VolumeSource {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::CreateVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume\":", &self.volume);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::CreateVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume" => reader.optional(&mut self.volume),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::VolumeCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v1::volume_capability::AccessType::Block(value)) = &self.access_type { writer.member("\"block\":", value) };
        if let Some(crate::csi::v1::volume_capability::AccessType::Mount(value)) = &self.access_type { writer.member("\"mount\":", value) };
        writer.optional("\"access_mode\":", &self.access_mode);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::VolumeCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "block" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::csi::v1::volume_capability::AccessType::Block)) },
            "mount" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::csi::v1::volume_capability::AccessType::Mount)) },
            "access_mode" => reader.optional(&mut self.access_mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::volume_capability::BlockVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::volume_capability::BlockVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::volume_capability::MountVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"fs_type\":", &self.fs_type);
        writer.list("\"mount_flags\":", &self.mount_flags);
        writer.implicit("\"volume_mount_group\":", &self.volume_mount_group);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::volume_capability::MountVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "fs_type" => reader.implicit(&mut self.fs_type),
            "mount_flags" => reader.list(&mut self.mount_flags),
            "volume_mount_group" => reader.implicit(&mut self.volume_mount_group),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::volume_capability::AccessMode {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v1::volume_capability::access_mode::Mode>("\"mode\":", ((self.mode) != 0).then_some(self.mode));
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::volume_capability::AccessMode {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "mode" => reader.implicit_name::<crate::csi::v1::volume_capability::access_mode::Mode>(&mut self.mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::CapacityRange {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"required_bytes\":", &self.required_bytes);
        writer.implicit("\"limit_bytes\":", &self.limit_bytes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::CapacityRange {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "required_bytes" => reader.implicit(&mut self.required_bytes),
            "limit_bytes" => reader.implicit(&mut self.limit_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::Volume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"capacity_bytes\":", &self.capacity_bytes);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"volume_context\":", &self.volume_context);
        writer.optional("\"content_source\":", &self.content_source);
        writer.list("\"accessible_topology\":", &self.accessible_topology);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::Volume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capacity_bytes" => reader.implicit(&mut self.capacity_bytes),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "volume_context" => reader.map(&mut self.volume_context),
            "content_source" => reader.optional(&mut self.content_source),
            "accessible_topology" => reader.list(&mut self.accessible_topology),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::TopologyRequirement {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"requisite\":", &self.requisite);
        writer.list("\"preferred\":", &self.preferred);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::TopologyRequirement {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "requisite" => reader.list(&mut self.requisite),
            "preferred" => reader.list(&mut self.preferred),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::Topology {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.map("\"segments\":", &self.segments);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::Topology {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "segments" => reader.map(&mut self.segments),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::DeleteVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::DeleteVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "secrets" => reader.map(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::DeleteVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::DeleteVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerPublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"node_id\":", &self.node_id);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.implicit("\"readonly\":", &self.readonly);
        writer.map("\"secrets\":", &self.secrets);
        writer.map("\"volume_context\":", &self.volume_context);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerPublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "node_id" => reader.implicit(&mut self.node_id),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "readonly" => reader.implicit(&mut self.readonly),
            "secrets" => reader.map(&mut self.secrets),
            "volume_context" => reader.map(&mut self.volume_context),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerPublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.map("\"publish_context\":", &self.publish_context);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerPublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "publish_context" => reader.map(&mut self.publish_context),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerUnpublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"node_id\":", &self.node_id);
        writer.map("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerUnpublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "node_id" => reader.implicit(&mut self.node_id),
            "secrets" => reader.map(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerUnpublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerUnpublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ValidateVolumeCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"volume_context\":", &self.volume_context);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.map("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ValidateVolumeCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "volume_context" => reader.map(&mut self.volume_context),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            "secrets" => reader.map(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ValidateVolumeCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"confirmed\":", &self.confirmed);
        writer.implicit("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ValidateVolumeCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "confirmed" => reader.optional(&mut self.confirmed),
            "message" => reader.implicit(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::validate_volume_capabilities_response::Confirmed {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.map("\"volume_context\":", &self.volume_context);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::validate_volume_capabilities_response::Confirmed {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_context" => reader.map(&mut self.volume_context),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ListVolumesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"max_entries\":", &self.max_entries);
        writer.implicit("\"starting_token\":", &self.starting_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ListVolumesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "max_entries" => reader.implicit(&mut self.max_entries),
            "starting_token" => reader.implicit(&mut self.starting_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ListVolumesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"entries\":", &self.entries);
        writer.implicit("\"next_token\":", &self.next_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ListVolumesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "entries" => reader.list(&mut self.entries),
            "next_token" => reader.implicit(&mut self.next_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::list_volumes_response::VolumeStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"published_node_ids\":", &self.published_node_ids);
        writer.optional("\"volume_condition\":", &self.volume_condition);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::list_volumes_response::VolumeStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "published_node_ids" => reader.list(&mut self.published_node_ids),
            "volume_condition" => reader.optional(&mut self.volume_condition),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::list_volumes_response::Entry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume\":", &self.volume);
        writer.optional("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::list_volumes_response::Entry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume" => reader.optional(&mut self.volume),
            "status" => reader.optional(&mut self.status),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::GetCapacityRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.optional("\"accessible_topology\":", &self.accessible_topology);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::GetCapacityRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            "accessible_topology" => reader.optional(&mut self.accessible_topology),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::GetCapacityResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"available_capacity\":", &self.available_capacity);
        writer.optional("\"maximum_volume_size\":", &self.maximum_volume_size);
        writer.optional("\"minimum_volume_size\":", &self.minimum_volume_size);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::GetCapacityResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "available_capacity" => reader.implicit(&mut self.available_capacity),
            "maximum_volume_size" => reader.optional(&mut self.maximum_volume_size),
            "minimum_volume_size" => reader.optional(&mut self.minimum_volume_size),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::VolumeCondition {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"abnormal\":", &self.abnormal);
        writer.implicit("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::VolumeCondition {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "abnormal" => reader.implicit(&mut self.abnormal),
            "message" => reader.implicit(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerGetCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerGetCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerGetCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerGetCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerServiceCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v1::controller_service_capability::Type::Rpc(value)) = &self.r#type { writer.member("\"rpc\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerServiceCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rpc" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v1::controller_service_capability::Type::Rpc)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::controller_service_capability::Rpc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v1::controller_service_capability::rpc::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::controller_service_capability::Rpc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v1::controller_service_capability::rpc::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::CreateSnapshotRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"source_volume_id\":", &self.source_volume_id);
        writer.implicit("\"name\":", &self.name);
        writer.map("\"secrets\":", &self.secrets);
        writer.map("\"parameters\":", &self.parameters);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::CreateSnapshotRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "source_volume_id" => reader.implicit(&mut self.source_volume_id),
            "name" => reader.implicit(&mut self.name),
            "secrets" => reader.map(&mut self.secrets),
            "parameters" => reader.map(&mut self.parameters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::CreateSnapshotResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"snapshot\":", &self.snapshot);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::CreateSnapshotResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "snapshot" => reader.optional(&mut self.snapshot),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::Snapshot {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"size_bytes\":", &self.size_bytes);
        writer.implicit("\"snapshot_id\":", &self.snapshot_id);
        writer.implicit("\"source_volume_id\":", &self.source_volume_id);
        writer.optional("\"creation_time\":", &self.creation_time);
        writer.implicit("\"ready_to_use\":", &self.ready_to_use);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::Snapshot {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "size_bytes" => reader.implicit(&mut self.size_bytes),
            "snapshot_id" => reader.implicit(&mut self.snapshot_id),
            "source_volume_id" => reader.implicit(&mut self.source_volume_id),
            "creation_time" => reader.optional(&mut self.creation_time),
            "ready_to_use" => reader.implicit(&mut self.ready_to_use),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::DeleteSnapshotRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"snapshot_id\":", &self.snapshot_id);
        writer.map("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::DeleteSnapshotRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "snapshot_id" => reader.implicit(&mut self.snapshot_id),
            "secrets" => reader.map(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::DeleteSnapshotResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::DeleteSnapshotResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ListSnapshotsRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"max_entries\":", &self.max_entries);
        writer.implicit("\"starting_token\":", &self.starting_token);
        writer.implicit("\"source_volume_id\":", &self.source_volume_id);
        writer.implicit("\"snapshot_id\":", &self.snapshot_id);
        writer.map("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ListSnapshotsRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "max_entries" => reader.implicit(&mut self.max_entries),
            "starting_token" => reader.implicit(&mut self.starting_token),
            "source_volume_id" => reader.implicit(&mut self.source_volume_id),
            "snapshot_id" => reader.implicit(&mut self.snapshot_id),
            "secrets" => reader.map(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ListSnapshotsResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"entries\":", &self.entries);
        writer.implicit("\"next_token\":", &self.next_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ListSnapshotsResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "entries" => reader.list(&mut self.entries),
            "next_token" => reader.implicit(&mut self.next_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::list_snapshots_response::Entry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"snapshot\":", &self.snapshot);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::list_snapshots_response::Entry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "snapshot" => reader.optional(&mut self.snapshot),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerExpandVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.optional("\"capacity_range\":", &self.capacity_range);
        writer.map("\"secrets\":", &self.secrets);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerExpandVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "capacity_range" => reader.optional(&mut self.capacity_range),
            "secrets" => reader.map(&mut self.secrets),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::ControllerExpandVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"capacity_bytes\":", &self.capacity_bytes);
        writer.implicit("\"node_expansion_required\":", &self.node_expansion_required);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::ControllerExpandVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capacity_bytes" => reader.implicit(&mut self.capacity_bytes),
            "node_expansion_required" => reader.implicit(&mut self.node_expansion_required),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeStageVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"publish_context\":", &self.publish_context);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.map("\"secrets\":", &self.secrets);
        writer.map("\"volume_context\":", &self.volume_context);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeStageVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "publish_context" => reader.map(&mut self.publish_context),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "secrets" => reader.map(&mut self.secrets),
            "volume_context" => reader.map(&mut self.volume_context),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeStageVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeStageVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeUnstageVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeUnstageVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeUnstageVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeUnstageVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodePublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"publish_context\":", &self.publish_context);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.implicit("\"target_path\":", &self.target_path);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.implicit("\"readonly\":", &self.readonly);
        writer.map("\"secrets\":", &self.secrets);
        writer.map("\"volume_context\":", &self.volume_context);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodePublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "publish_context" => reader.map(&mut self.publish_context),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            "target_path" => reader.implicit(&mut self.target_path),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "readonly" => reader.implicit(&mut self.readonly),
            "secrets" => reader.map(&mut self.secrets),
            "volume_context" => reader.map(&mut self.volume_context),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodePublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodePublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeUnpublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"target_path\":", &self.target_path);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeUnpublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "target_path" => reader.implicit(&mut self.target_path),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeUnpublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeUnpublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeGetVolumeStatsRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"volume_path\":", &self.volume_path);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeGetVolumeStatsRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "volume_path" => reader.implicit(&mut self.volume_path),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeGetVolumeStatsResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"usage\":", &self.usage);
        writer.optional("\"volume_condition\":", &self.volume_condition);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeGetVolumeStatsResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "usage" => reader.list(&mut self.usage),
            "volume_condition" => reader.optional(&mut self.volume_condition),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::VolumeUsage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"available\":", &self.available);
        writer.implicit("\"total\":", &self.total);
        writer.implicit("\"used\":", &self.used);
        writer.optional_name::<crate::csi::v1::volume_usage::Unit>("\"unit\":", ((self.unit) != 0).then_some(self.unit));
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::VolumeUsage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "available" => reader.implicit(&mut self.available),
            "total" => reader.implicit(&mut self.total),
            "used" => reader.implicit(&mut self.used),
            "unit" => reader.implicit_name::<crate::csi::v1::volume_usage::Unit>(&mut self.unit),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeGetCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeGetCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeGetCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeGetCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeServiceCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v1::node_service_capability::Type::Rpc(value)) = &self.r#type { writer.member("\"rpc\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeServiceCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rpc" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v1::node_service_capability::Type::Rpc)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::node_service_capability::Rpc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v1::node_service_capability::rpc::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::node_service_capability::Rpc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v1::node_service_capability::rpc::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeGetInfoRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeGetInfoRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeGetInfoResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"node_id\":", &self.node_id);
        writer.implicit("\"max_volumes_per_node\":", &self.max_volumes_per_node);
        writer.optional("\"accessible_topology\":", &self.accessible_topology);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeGetInfoResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "node_id" => reader.implicit(&mut self.node_id),
            "max_volumes_per_node" => reader.implicit(&mut self.max_volumes_per_node),
            "accessible_topology" => reader.optional(&mut self.accessible_topology),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeExpandVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"volume_path\":", &self.volume_path);
        writer.optional("\"capacity_range\":", &self.capacity_range);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.map("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeExpandVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "volume_path" => reader.implicit(&mut self.volume_path),
            "capacity_range" => reader.optional(&mut self.capacity_range),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "secrets" => reader.map(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v1::NodeExpandVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"capacity_bytes\":", &self.capacity_bytes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v1::NodeExpandVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capacity_bytes" => reader.implicit(&mut self.capacity_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetSupportedVersionsRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetSupportedVersionsRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetSupportedVersionsResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"supported_versions\":", &self.supported_versions);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetSupportedVersionsResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "supported_versions" => reader.list(&mut self.supported_versions),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::Version {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"major\":", &self.major);
        writer.implicit("\"minor\":", &self.minor);
        writer.implicit("\"patch\":", &self.patch);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::Version {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "major" => reader.implicit(&mut self.major),
            "minor" => reader.implicit(&mut self.minor),
            "patch" => reader.implicit(&mut self.patch),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetPluginInfoRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetPluginInfoRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetPluginInfoResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"name\":", &self.name);
        writer.implicit("\"vendor_version\":", &self.vendor_version);
        writer.map("\"manifest\":", &self.manifest);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetPluginInfoResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.implicit(&mut self.name),
            "vendor_version" => reader.implicit(&mut self.vendor_version),
            "manifest" => reader.map(&mut self.manifest),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::CreateVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"name\":", &self.name);
        writer.optional("\"capacity_range\":", &self.capacity_range);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.map("\"user_credentials\":", &self.user_credentials);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::CreateVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "name" => reader.implicit(&mut self.name),
            "capacity_range" => reader.optional(&mut self.capacity_range),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            "user_credentials" => reader.map(&mut self.user_credentials),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::CreateVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume_info\":", &self.volume_info);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::CreateVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_info" => reader.optional(&mut self.volume_info),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::VolumeCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_1::volume_capability::AccessType::Block(value)) = &self.access_type { writer.member("\"block\":", value) };
        if let Some(crate::csi::v0_1::volume_capability::AccessType::Mount(value)) = &self.access_type { writer.member("\"mount\":", value) };
        writer.optional("\"access_mode\":", &self.access_mode);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::VolumeCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "block" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::csi::v0_1::volume_capability::AccessType::Block)) },
            "mount" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::csi::v0_1::volume_capability::AccessType::Mount)) },
            "access_mode" => reader.optional(&mut self.access_mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::volume_capability::BlockVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::volume_capability::BlockVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::volume_capability::MountVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"fs_type\":", &self.fs_type);
        writer.list("\"mount_flags\":", &self.mount_flags);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::volume_capability::MountVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "fs_type" => reader.implicit(&mut self.fs_type),
            "mount_flags" => reader.list(&mut self.mount_flags),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::volume_capability::AccessMode {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_1::volume_capability::access_mode::Mode>("\"mode\":", ((self.mode) != 0).then_some(self.mode));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::volume_capability::AccessMode {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "mode" => reader.implicit_name::<crate::csi::v0_1::volume_capability::access_mode::Mode>(&mut self.mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::CapacityRange {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"required_bytes\":", &self.required_bytes);
        writer.implicit("\"limit_bytes\":", &self.limit_bytes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::CapacityRange {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "required_bytes" => reader.implicit(&mut self.required_bytes),
            "limit_bytes" => reader.implicit(&mut self.limit_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::VolumeInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"capacity_bytes\":", &self.capacity_bytes);
        writer.implicit("\"id\":", &self.id);
        writer.map("\"attributes\":", &self.attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::VolumeInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capacity_bytes" => reader.implicit(&mut self.capacity_bytes),
            "id" => reader.implicit(&mut self.id),
            "attributes" => reader.map(&mut self.attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::DeleteVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"user_credentials\":", &self.user_credentials);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::DeleteVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "user_credentials" => reader.map(&mut self.user_credentials),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::DeleteVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::DeleteVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerPublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"node_id\":", &self.node_id);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.implicit("\"readonly\":", &self.readonly);
        writer.map("\"user_credentials\":", &self.user_credentials);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerPublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "node_id" => reader.implicit(&mut self.node_id),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "readonly" => reader.implicit(&mut self.readonly),
            "user_credentials" => reader.map(&mut self.user_credentials),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerPublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.map("\"publish_volume_info\":", &self.publish_volume_info);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerPublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "publish_volume_info" => reader.map(&mut self.publish_volume_info),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerUnpublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"node_id\":", &self.node_id);
        writer.map("\"user_credentials\":", &self.user_credentials);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerUnpublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "node_id" => reader.implicit(&mut self.node_id),
            "user_credentials" => reader.map(&mut self.user_credentials),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerUnpublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerUnpublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ValidateVolumeCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ValidateVolumeCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ValidateVolumeCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"supported\":", &self.supported);
        writer.implicit("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ValidateVolumeCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "supported" => reader.implicit(&mut self.supported),
            "message" => reader.implicit(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ListVolumesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"max_entries\":", &self.max_entries);
        writer.implicit("\"starting_token\":", &self.starting_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ListVolumesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "max_entries" => reader.implicit(&mut self.max_entries),
            "starting_token" => reader.implicit(&mut self.starting_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ListVolumesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"entries\":", &self.entries);
        writer.implicit("\"next_token\":", &self.next_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ListVolumesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "entries" => reader.list(&mut self.entries),
            "next_token" => reader.implicit(&mut self.next_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::list_volumes_response::Entry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume_info\":", &self.volume_info);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::list_volumes_response::Entry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_info" => reader.optional(&mut self.volume_info),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetCapacityRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetCapacityRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetCapacityResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"available_capacity\":", &self.available_capacity);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetCapacityResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "available_capacity" => reader.implicit(&mut self.available_capacity),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerProbeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerProbeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerProbeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerProbeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerGetCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerGetCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerGetCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerGetCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::ControllerServiceCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_1::controller_service_capability::Type::Rpc(value)) = &self.r#type { writer.member("\"rpc\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::ControllerServiceCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rpc" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v0_1::controller_service_capability::Type::Rpc)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::controller_service_capability::Rpc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_1::controller_service_capability::rpc::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::controller_service_capability::Rpc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v0_1::controller_service_capability::rpc::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodePublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"publish_volume_info\":", &self.publish_volume_info);
        writer.implicit("\"target_path\":", &self.target_path);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.implicit("\"readonly\":", &self.readonly);
        writer.map("\"user_credentials\":", &self.user_credentials);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodePublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "publish_volume_info" => reader.map(&mut self.publish_volume_info),
            "target_path" => reader.implicit(&mut self.target_path),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "readonly" => reader.implicit(&mut self.readonly),
            "user_credentials" => reader.map(&mut self.user_credentials),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodePublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodePublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeUnpublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"target_path\":", &self.target_path);
        writer.map("\"user_credentials\":", &self.user_credentials);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeUnpublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            "volume_id" => reader.implicit(&mut self.volume_id),
            "target_path" => reader.implicit(&mut self.target_path),
            "user_credentials" => reader.map(&mut self.user_credentials),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeUnpublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeUnpublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetNodeIdRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetNodeIdRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::GetNodeIdResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"node_id\":", &self.node_id);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::GetNodeIdResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "node_id" => reader.implicit(&mut self.node_id),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeProbeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeProbeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeProbeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeProbeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeGetCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"version\":", &self.version);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeGetCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "version" => reader.optional(&mut self.version),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeGetCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeGetCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::NodeServiceCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_1::node_service_capability::Type::Rpc(value)) = &self.r#type { writer.member("\"rpc\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::NodeServiceCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rpc" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v0_1::node_service_capability::Type::Rpc)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_1::node_service_capability::Rpc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_1::node_service_capability::rpc::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_1::node_service_capability::Rpc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v0_1::node_service_capability::rpc::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::GetPluginInfoRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::GetPluginInfoRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::GetPluginInfoResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"name\":", &self.name);
        writer.implicit("\"vendor_version\":", &self.vendor_version);
        writer.map("\"manifest\":", &self.manifest);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::GetPluginInfoResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.implicit(&mut self.name),
            "vendor_version" => reader.implicit(&mut self.vendor_version),
            "manifest" => reader.map(&mut self.manifest),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::GetPluginCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::GetPluginCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::GetPluginCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::GetPluginCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::PluginCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_2::plugin_capability::Type::Service(value)) = &self.r#type { writer.member("\"service\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::PluginCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "service" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v0_2::plugin_capability::Type::Service)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::plugin_capability::Service {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_2::plugin_capability::service::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::plugin_capability::Service {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v0_2::plugin_capability::service::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ProbeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ProbeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::CreateVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"name\":", &self.name);
        writer.optional("\"capacity_range\":", &self.capacity_range);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.map("\"controller_create_secrets\":", &self.controller_create_secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::CreateVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.implicit(&mut self.name),
            "capacity_range" => reader.optional(&mut self.capacity_range),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            "controller_create_secrets" => reader.map(&mut self.controller_create_secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::CreateVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume\":", &self.volume);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::CreateVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume" => reader.optional(&mut self.volume),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::VolumeCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_2::volume_capability::AccessType::Block(value)) = &self.access_type { writer.member("\"block\":", value) };
        if let Some(crate::csi::v0_2::volume_capability::AccessType::Mount(value)) = &self.access_type { writer.member("\"mount\":", value) };
        writer.optional("\"access_mode\":", &self.access_mode);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::VolumeCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "block" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::csi::v0_2::volume_capability::AccessType::Block)) },
            "mount" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.access_type, value.map(crate::csi::v0_2::volume_capability::AccessType::Mount)) },
            "access_mode" => reader.optional(&mut self.access_mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::volume_capability::BlockVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::volume_capability::BlockVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::volume_capability::MountVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"fs_type\":", &self.fs_type);
        writer.list("\"mount_flags\":", &self.mount_flags);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::volume_capability::MountVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "fs_type" => reader.implicit(&mut self.fs_type),
            "mount_flags" => reader.list(&mut self.mount_flags),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::volume_capability::AccessMode {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_2::volume_capability::access_mode::Mode>("\"mode\":", ((self.mode) != 0).then_some(self.mode));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::volume_capability::AccessMode {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "mode" => reader.implicit_name::<crate::csi::v0_2::volume_capability::access_mode::Mode>(&mut self.mode),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::CapacityRange {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"required_bytes\":", &self.required_bytes);
        writer.implicit("\"limit_bytes\":", &self.limit_bytes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::CapacityRange {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "required_bytes" => reader.implicit(&mut self.required_bytes),
            "limit_bytes" => reader.implicit(&mut self.limit_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::Volume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"capacity_bytes\":", &self.capacity_bytes);
        writer.implicit("\"id\":", &self.id);
        writer.map("\"attributes\":", &self.attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::Volume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capacity_bytes" => reader.implicit(&mut self.capacity_bytes),
            "id" => reader.implicit(&mut self.id),
            "attributes" => reader.map(&mut self.attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::DeleteVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"controller_delete_secrets\":", &self.controller_delete_secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::DeleteVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "controller_delete_secrets" => reader.map(&mut self.controller_delete_secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::DeleteVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::DeleteVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerPublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"node_id\":", &self.node_id);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.implicit("\"readonly\":", &self.readonly);
        writer.map("\"controller_publish_secrets\":", &self.controller_publish_secrets);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerPublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "node_id" => reader.implicit(&mut self.node_id),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "readonly" => reader.implicit(&mut self.readonly),
            "controller_publish_secrets" => reader.map(&mut self.controller_publish_secrets),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerPublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.map("\"publish_info\":", &self.publish_info);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerPublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "publish_info" => reader.map(&mut self.publish_info),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerUnpublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"node_id\":", &self.node_id);
        writer.map("\"controller_unpublish_secrets\":", &self.controller_unpublish_secrets);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerUnpublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "node_id" => reader.implicit(&mut self.node_id),
            "controller_unpublish_secrets" => reader.map(&mut self.controller_unpublish_secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerUnpublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerUnpublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ValidateVolumeCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ValidateVolumeCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ListVolumesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"max_entries\":", &self.max_entries);
        writer.implicit("\"starting_token\":", &self.starting_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ListVolumesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "max_entries" => reader.implicit(&mut self.max_entries),
            "starting_token" => reader.implicit(&mut self.starting_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ListVolumesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"entries\":", &self.entries);
        writer.implicit("\"next_token\":", &self.next_token);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ListVolumesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "entries" => reader.list(&mut self.entries),
            "next_token" => reader.implicit(&mut self.next_token),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::list_volumes_response::Entry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume\":", &self.volume);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::list_volumes_response::Entry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume" => reader.optional(&mut self.volume),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::GetCapacityRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"parameters\":", &self.parameters);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::GetCapacityRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_capabilities" => reader.list(&mut self.volume_capabilities),
            "parameters" => reader.map(&mut self.parameters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::GetCapacityResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"available_capacity\":", &self.available_capacity);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::GetCapacityResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "available_capacity" => reader.implicit(&mut self.available_capacity),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerGetCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerGetCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerGetCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerGetCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ControllerServiceCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_2::controller_service_capability::Type::Rpc(value)) = &self.r#type { writer.member("\"rpc\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ControllerServiceCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rpc" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v0_2::controller_service_capability::Type::Rpc)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::controller_service_capability::Rpc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_2::controller_service_capability::rpc::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::controller_service_capability::Rpc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v0_2::controller_service_capability::rpc::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeStageVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"publish_info\":", &self.publish_info);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.map("\"node_stage_secrets\":", &self.node_stage_secrets);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeStageVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "publish_info" => reader.map(&mut self.publish_info),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "node_stage_secrets" => reader.map(&mut self.node_stage_secrets),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeStageVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeStageVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeUnstageVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeUnstageVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeUnstageVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeUnstageVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodePublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.map("\"publish_info\":", &self.publish_info);
        writer.implicit("\"staging_target_path\":", &self.staging_target_path);
        writer.implicit("\"target_path\":", &self.target_path);
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.implicit("\"readonly\":", &self.readonly);
        writer.map("\"node_publish_secrets\":", &self.node_publish_secrets);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodePublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "publish_info" => reader.map(&mut self.publish_info),
            "staging_target_path" => reader.implicit(&mut self.staging_target_path),
            "target_path" => reader.implicit(&mut self.target_path),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "readonly" => reader.implicit(&mut self.readonly),
            "node_publish_secrets" => reader.map(&mut self.node_publish_secrets),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodePublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodePublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeUnpublishVolumeRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"volume_id\":", &self.volume_id);
        writer.implicit("\"target_path\":", &self.target_path);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeUnpublishVolumeRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.implicit(&mut self.volume_id),
            "target_path" => reader.implicit(&mut self.target_path),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeUnpublishVolumeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeUnpublishVolumeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeGetCapabilitiesRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeGetCapabilitiesRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeGetCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeGetCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeServiceCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        if let Some(crate::csi::v0_2::node_service_capability::Type::Rpc(value)) = &self.r#type { writer.member("\"rpc\":", value) };
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeServiceCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "rpc" => { let mut value = None; reader.optional(&mut value)?; super::read::set_oneof(&mut self.r#type, value.map(crate::csi::v0_2::node_service_capability::Type::Rpc)) },
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::node_service_capability::Rpc {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::v0_2::node_service_capability::rpc::Type>("\"type\":", ((self.r#type) != 0).then_some(self.r#type));
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::node_service_capability::Rpc {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.implicit_name::<crate::csi::v0_2::node_service_capability::rpc::Type>(&mut self.r#type),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeGetIdRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeGetIdRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::NodeGetIdResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"node_id\":", &self.node_id);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::NodeGetIdResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "node_id" => reader.implicit(&mut self.node_id),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ProbeResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ProbeResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::v0_2::ValidateVolumeCapabilitiesResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.implicit("\"supported\":", &self.supported);
        writer.implicit("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::csi::v0_2::ValidateVolumeCapabilitiesResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "supported" => reader.implicit(&mut self.supported),
            "message" => reader.implicit(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::docker::spec::ImageReference {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"registry\":", &self.registry);
        writer.member("\"repository\":", &self.repository);
        writer.optional("\"tag\":", &self.tag);
        writer.optional("\"digest\":", &self.digest);
        writer.close();
    }
}
impl ReadJson for crate::docker::spec::ImageReference {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "registry" => reader.optional(&mut self.registry),
            "repository" => reader.required(&mut self.repository, &mut seen, 1),
            "tag" => reader.optional(&mut self.tag),
            "digest" => reader.optional(&mut self.digest),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("repository", "repository"), ])) }
    }
}
impl WriteJson for crate::docker::spec::Config {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::docker::spec::Config {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::docker::spec::config::Auth {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"auth\":", &self.auth);
        writer.optional("\"email\":", &self.email);
        writer.close();
    }
}
impl ReadJson for crate::docker::spec::config::Auth {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "auth" => reader.optional(&mut self.auth),
            "email" => reader.optional(&mut self.email),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::Acl {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::v0::Acl {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::acl::Entity {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v0::acl::entity::Type>("\"type\":", self.r#type.unwrap_or_else(|| crate::v0::acl::entity::Type::from_str_name("SOME").map_or(0, i32::from)));
        writer.list("\"values\":", &self.values);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::Entity {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::v0::acl::entity::Type>(&mut self.r#type),
            "values" => reader.list(&mut self.values),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::acl::RegisterFramework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::RegisterFramework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::RunTask {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::RunTask {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::TeardownFramework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"framework_principals\":", &self.framework_principals);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::TeardownFramework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "framework_principals" => reader.required(&mut self.framework_principals, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("framework_principals", "framework_principals"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ReserveResources {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ReserveResources {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::UnreserveResources {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"reserver_principals\":", &self.reserver_principals);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::UnreserveResources {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "reserver_principals" => reader.required(&mut self.reserver_principals, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("reserver_principals", "reserver_principals"), ])) }
    }
}
impl WriteJson for crate::v0::acl::CreateVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::CreateVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::DestroyVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"creator_principals\":", &self.creator_principals);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::DestroyVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "creator_principals" => reader.required(&mut self.creator_principals, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("creator_principals", "creator_principals"), ])) }
    }
}
impl WriteJson for crate::v0::acl::GetQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::GetQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::UpdateQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::UpdateQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewRole {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewRole {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::UpdateWeight {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::UpdateWeight {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::GetEndpoint {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"paths\":", &self.paths);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::GetEndpoint {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "paths" => reader.required(&mut self.paths, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("paths", "paths"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewFramework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewFramework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewTask {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewTask {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewExecutor {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewExecutor {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::AccessSandbox {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::AccessSandbox {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::AccessMesosLog {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"logs\":", &self.logs);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::AccessMesosLog {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "logs" => reader.required(&mut self.logs, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("logs", "logs"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewFlags {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"flags\":", &self.flags);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewFlags {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "flags" => reader.required(&mut self.flags, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("flags", "flags"), ])) }
    }
}
impl WriteJson for crate::v0::acl::LaunchNestedContainerAsUser {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::LaunchNestedContainerAsUser {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::LaunchNestedContainerUnderParentWithUser {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::LaunchNestedContainerUnderParentWithUser {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::LaunchNestedContainerSessionAsUser {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::LaunchNestedContainerSessionAsUser {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::LaunchNestedContainerSessionUnderParentWithUser {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::LaunchNestedContainerSessionUnderParentWithUser {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::AttachContainerInput {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::AttachContainerInput {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::AttachContainerOutput {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::AttachContainerOutput {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::KillNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::KillNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::WaitNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::WaitNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::RemoveNestedContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::RemoveNestedContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::SetLogLevel {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"level\":", &self.level);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::SetLogLevel {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "level" => reader.required(&mut self.level, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("level", "level"), ])) }
    }
}
impl WriteJson for crate::v0::acl::RegisterAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::RegisterAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "agents" => reader.required(&mut self.agents, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("agents", "agents"), ])) }
    }
}
impl WriteJson for crate::v0::acl::UpdateMaintenanceSchedule {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::UpdateMaintenanceSchedule {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "machines" => reader.required(&mut self.machines, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("machines", "machines"), ])) }
    }
}
impl WriteJson for crate::v0::acl::GetMaintenanceSchedule {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::GetMaintenanceSchedule {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "machines" => reader.required(&mut self.machines, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("machines", "machines"), ])) }
    }
}
impl WriteJson for crate::v0::acl::StartMaintenance {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::StartMaintenance {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "machines" => reader.required(&mut self.machines, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("machines", "machines"), ])) }
    }
}
impl WriteJson for crate::v0::acl::StopMaintenance {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::StopMaintenance {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "machines" => reader.required(&mut self.machines, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("machines", "machines"), ])) }
    }
}
impl WriteJson for crate::v0::acl::GetMaintenanceStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::GetMaintenanceStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "machines" => reader.required(&mut self.machines, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("machines", "machines"), ])) }
    }
}
impl WriteJson for crate::v0::acl::MarkAgentGone {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::MarkAgentGone {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "agents" => reader.required(&mut self.agents, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("agents", "agents"), ])) }
    }
}
impl WriteJson for crate::v0::acl::LaunchStandaloneContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::LaunchStandaloneContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::KillStandaloneContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::KillStandaloneContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::WaitStandaloneContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::WaitStandaloneContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::RemoveStandaloneContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::RemoveStandaloneContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewStandaloneContainer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"users\":", &self.users);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewStandaloneContainer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "users" => reader.required(&mut self.users, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("users", "users"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ModifyResourceProviderConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"resource_providers\":", &self.resource_providers);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ModifyResourceProviderConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "resource_providers" => reader.required(&mut self.resource_providers, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("resource_providers", "resource_providers"), ])) }
    }
}
impl WriteJson for crate::v0::acl::PruneImages {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"images\":", &self.images);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::PruneImages {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "images" => reader.required(&mut self.images, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("images", "images"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ResizeVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ResizeVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::DestroyRawDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::DestroyRawDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::DrainAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::DrainAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "agents" => reader.required(&mut self.agents, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("agents", "agents"), ])) }
    }
}
impl WriteJson for crate::v0::acl::DeactivateAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::DeactivateAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "agents" => reader.required(&mut self.agents, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("agents", "agents"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ReactivateAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ReactivateAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "agents" => reader.required(&mut self.agents, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("agents", "agents"), ])) }
    }
}
impl WriteJson for crate::v0::acl::CreateBlockDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::CreateBlockDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::DestroyBlockDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::DestroyBlockDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::CreateMountDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::CreateMountDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::DestroyMountDisk {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::DestroyMountDisk {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "roles" => reader.required(&mut self.roles, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("roles", "roles"), ])) }
    }
}
impl WriteJson for crate::v0::acl::ViewResourceProvider {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"resource_providers\":", &self.resource_providers);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::ViewResourceProvider {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "resource_providers" => reader.required(&mut self.resource_providers, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("resource_providers", "resource_providers"), ])) }
    }
}
impl WriteJson for crate::v0::acl::MarkResourceProvidersGone {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"principals\":", &self.principals);
        writer.member("\"resource_providers\":", &self.resource_providers);
        writer.close();
    }
}
impl ReadJson for crate::v0::acl::MarkResourceProvidersGone {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "principals" => reader.required(&mut self.principals, &mut seen, 1),
            "resource_providers" => reader.required(&mut self.resource_providers, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("principals", "principals"), ("resource_providers", "resource_providers"), ])) }
    }
}
impl WriteJson for crate::v0::AcLs {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"permissive\":", &self.permissive.unwrap_or(true));
        writer.list("\"register_frameworks\":", &self.register_frameworks);
        writer.list("\"run_tasks\":", &self.run_tasks);
        writer.list("\"reserve_resources\":", &self.reserve_resources);
        writer.list("\"unreserve_resources\":", &self.unreserve_resources);
        writer.list("\"create_volumes\":", &self.create_volumes);
        writer.list("\"destroy_volumes\":", &self.destroy_volumes);
        writer.list("\"teardown_frameworks\":", &self.teardown_frameworks);
        writer.list("\"update_weights\":", &self.update_weights);
        writer.list("\"get_endpoints\":", &self.get_endpoints);
        writer.list("\"get_quotas\":", &self.get_quotas);
        writer.list("\"update_quotas\":", &self.update_quotas);
        writer.list("\"view_frameworks\":", &self.view_frameworks);
        writer.list("\"view_tasks\":", &self.view_tasks);
        writer.list("\"view_executors\":", &self.view_executors);
        writer.list("\"access_sandboxes\":", &self.access_sandboxes);
        writer.list("\"access_mesos_logs\":", &self.access_mesos_logs);
        writer.list("\"view_roles\":", &self.view_roles);
        writer.list("\"view_flags\":", &self.view_flags);
        writer.list("\"launch_nested_containers_as_user\":", &self.launch_nested_containers_as_user);
        writer.list("\"launch_nested_containers_under_parent_with_user\":", &self.launch_nested_containers_under_parent_with_user);
        writer.list("\"kill_nested_containers\":", &self.kill_nested_containers);
        writer.list("\"wait_nested_containers\":", &self.wait_nested_containers);
        writer.list("\"launch_nested_container_sessions_as_user\":", &self.launch_nested_container_sessions_as_user);
        writer.list("\"launch_nested_container_sessions_under_parent_with_user\":", &self.launch_nested_container_sessions_under_parent_with_user);
        writer.list("\"attach_containers_input\":", &self.attach_containers_input);
        writer.list("\"attach_containers_output\":", &self.attach_containers_output);
        writer.list("\"view_containers\":", &self.view_containers);
        writer.list("\"set_log_level\":", &self.set_log_level);
        writer.list("\"remove_nested_containers\":", &self.remove_nested_containers);
        writer.list("\"register_agents\":", &self.register_agents);
        writer.list("\"update_maintenance_schedules\":", &self.update_maintenance_schedules);
        writer.list("\"get_maintenance_schedules\":", &self.get_maintenance_schedules);
        writer.list("\"start_maintenances\":", &self.start_maintenances);
        writer.list("\"stop_maintenances\":", &self.stop_maintenances);
        writer.list("\"get_maintenance_statuses\":", &self.get_maintenance_statuses);
        writer.list("\"mark_agents_gone\":", &self.mark_agents_gone);
        writer.list("\"launch_standalone_containers\":", &self.launch_standalone_containers);
        writer.list("\"kill_standalone_containers\":", &self.kill_standalone_containers);
        writer.list("\"wait_standalone_containers\":", &self.wait_standalone_containers);
        writer.list("\"remove_standalone_containers\":", &self.remove_standalone_containers);
        writer.list("\"view_standalone_containers\":", &self.view_standalone_containers);
        writer.list("\"modify_resource_provider_configs\":", &self.modify_resource_provider_configs);
        writer.list("\"prune_images\":", &self.prune_images);
        writer.list("\"resize_volumes\":", &self.resize_volumes);
        writer.list("\"destroy_raw_disks\":", &self.destroy_raw_disks);
        writer.list("\"drain_agents\":", &self.drain_agents);
        writer.list("\"deactivate_agents\":", &self.deactivate_agents);
        writer.list("\"reactivate_agents\":", &self.reactivate_agents);
        writer.list("\"create_block_disks\":", &self.create_block_disks);
        writer.list("\"destroy_block_disks\":", &self.destroy_block_disks);
        writer.list("\"create_mount_disks\":", &self.create_mount_disks);
        writer.list("\"destroy_mount_disks\":", &self.destroy_mount_disks);
        writer.list("\"view_resource_providers\":", &self.view_resource_providers);
        writer.list("\"mark_resource_providers_gone\":", &self.mark_resource_providers_gone);
        writer.close();
    }
}
impl ReadJson for crate::v0::AcLs {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "permissive" => reader.optional(&mut self.permissive),
            "register_frameworks" => reader.list(&mut self.register_frameworks),
            "run_tasks" => reader.list(&mut self.run_tasks),
            "reserve_resources" => reader.list(&mut self.reserve_resources),
            "unreserve_resources" => reader.list(&mut self.unreserve_resources),
            "create_volumes" => reader.list(&mut self.create_volumes),
            "destroy_volumes" => reader.list(&mut self.destroy_volumes),
            "teardown_frameworks" => reader.list(&mut self.teardown_frameworks),
            "update_weights" => reader.list(&mut self.update_weights),
            "get_endpoints" => reader.list(&mut self.get_endpoints),
            "get_quotas" => reader.list(&mut self.get_quotas),
            "update_quotas" => reader.list(&mut self.update_quotas),
            "view_frameworks" => reader.list(&mut self.view_frameworks),
            "view_tasks" => reader.list(&mut self.view_tasks),
            "view_executors" => reader.list(&mut self.view_executors),
            "access_sandboxes" => reader.list(&mut self.access_sandboxes),
            "access_mesos_logs" => reader.list(&mut self.access_mesos_logs),
            "view_roles" => reader.list(&mut self.view_roles),
            "view_flags" => reader.list(&mut self.view_flags),
            "launch_nested_containers_as_user" => reader.list(&mut self.launch_nested_containers_as_user),
            "launch_nested_containers_under_parent_with_user" => reader.list(&mut self.launch_nested_containers_under_parent_with_user),
            "kill_nested_containers" => reader.list(&mut self.kill_nested_containers),
            "wait_nested_containers" => reader.list(&mut self.wait_nested_containers),
            "launch_nested_container_sessions_as_user" => reader.list(&mut self.launch_nested_container_sessions_as_user),
            "launch_nested_container_sessions_under_parent_with_user" => reader.list(&mut self.launch_nested_container_sessions_under_parent_with_user),
            "attach_containers_input" => reader.list(&mut self.attach_containers_input),
            "attach_containers_output" => reader.list(&mut self.attach_containers_output),
            "view_containers" => reader.list(&mut self.view_containers),
            "set_log_level" => reader.list(&mut self.set_log_level),
            "remove_nested_containers" => reader.list(&mut self.remove_nested_containers),
            "register_agents" => reader.list(&mut self.register_agents),
            "update_maintenance_schedules" => reader.list(&mut self.update_maintenance_schedules),
            "get_maintenance_schedules" => reader.list(&mut self.get_maintenance_schedules),
            "start_maintenances" => reader.list(&mut self.start_maintenances),
            "stop_maintenances" => reader.list(&mut self.stop_maintenances),
            "get_maintenance_statuses" => reader.list(&mut self.get_maintenance_statuses),
            "mark_agents_gone" => reader.list(&mut self.mark_agents_gone),
            "launch_standalone_containers" => reader.list(&mut self.launch_standalone_containers),
            "kill_standalone_containers" => reader.list(&mut self.kill_standalone_containers),
            "wait_standalone_containers" => reader.list(&mut self.wait_standalone_containers),
            "remove_standalone_containers" => reader.list(&mut self.remove_standalone_containers),
            "view_standalone_containers" => reader.list(&mut self.view_standalone_containers),
            "modify_resource_provider_configs" => reader.list(&mut self.modify_resource_provider_configs),
            "prune_images" => reader.list(&mut self.prune_images),
            "resize_volumes" => reader.list(&mut self.resize_volumes),
            "destroy_raw_disks" => reader.list(&mut self.destroy_raw_disks),
            "drain_agents" => reader.list(&mut self.drain_agents),
            "deactivate_agents" => reader.list(&mut self.deactivate_agents),
            "reactivate_agents" => reader.list(&mut self.reactivate_agents),
            "create_block_disks" => reader.list(&mut self.create_block_disks),
            "destroy_block_disks" => reader.list(&mut self.destroy_block_disks),
            "create_mount_disks" => reader.list(&mut self.create_mount_disks),
            "destroy_mount_disks" => reader.list(&mut self.destroy_mount_disks),
            "view_resource_providers" => reader.list(&mut self.view_resource_providers),
            "mark_resource_providers_gone" => reader.list(&mut self.mark_resource_providers_gone),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::csi::state::VolumeState {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::csi::state::volume_state::State>("\"state\":", ((self.state) != 0).then_some(self.state));
        writer.optional("\"volume_capability\":", &self.volume_capability);
        writer.map("\"volume_attributes\":", &self.volume_attributes);
        writer.map("\"publish_volume_info\":", &self.publish_volume_info);
        writer.implicit("\"boot_id\":", &self.boot_id);
        writer.map("\"parameters\":", &self.parameters);
        writer.implicit("\"node_publish_required\":", &self.node_publish_required);
        writer.close();
    }
}
impl ReadJson for crate::csi::state::VolumeState {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "state" => reader.implicit_name::<crate::csi::state::volume_state::State>(&mut self.state),
            "volume_capability" => reader.optional(&mut self.volume_capability),
            "volume_attributes" => reader.map(&mut self.volume_attributes),
            "publish_volume_info" => reader.map(&mut self.publish_volume_info),
            "boot_id" => reader.implicit(&mut self.boot_id),
            "parameters" => reader.map(&mut self.parameters),
            "node_publish_required" => reader.implicit(&mut self.node_publish_required),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::Amount {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::Amount {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "value" => reader.required(&mut self.value, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("value", "value"), ])) }
    }
}
impl WriteJson for crate::ext::v1::QuotaConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.list("\"guarantees\":", &self.guarantees);
        writer.list("\"limits\":", &self.limits);
        writer.optional("\"principal\":", &self.principal);
        writer.optional("\"guarantee_is_limit\":", &self.guarantee_is_limit);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::QuotaConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "guarantees" => reader.list(&mut self.guarantees),
            "limits" => reader.list(&mut self.limits),
            "principal" => reader.optional(&mut self.principal),
            "guarantee_is_limit" => reader.optional(&mut self.guarantee_is_limit),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::ext::v1::DeactivatedAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.optional("\"drain_info\":", &self.drain_info);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::DeactivatedAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "drain_info" => reader.optional(&mut self.drain_info),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::Registry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"quota_configs\":", &self.quota_configs);
        writer.list("\"deactivated_agents\":", &self.deactivated_agents);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::Registry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "quota_configs" => reader.list(&mut self.quota_configs),
            "deactivated_agents" => reader.list(&mut self.deactivated_agents),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AgentAnnouncement {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"release\":", &self.release);
        writer.list("\"features\":", &self.features);
        writer.optional("\"latest_destroy\":", &self.latest_destroy);
        writer.list("\"conditions\":", &self.conditions);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentAnnouncement {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "release" => reader.optional(&mut self.release),
            "features" => reader.list(&mut self.features),
            "latest_destroy" => reader.optional(&mut self.latest_destroy),
            "conditions" => reader.list(&mut self.conditions),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AgentCondition {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::agent_condition::Kind>("\"kind\":", self.kind);
        writer.optional("\"subject\":", &self.subject);
        writer.optional("\"message\":", &self.message);
        writer.optional("\"since\":", &self.since);
        writer.optional("\"prevents_launches\":", &self.prevents_launches);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentCondition {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "kind" => reader.optional_name::<crate::ext::v1::agent_condition::Kind>(&mut self.kind),
            "subject" => reader.optional(&mut self.subject),
            "message" => reader.optional(&mut self.message),
            "since" => reader.optional(&mut self.since),
            "prevents_launches" => reader.optional(&mut self.prevents_launches),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AgentConditionsMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.list("\"conditions\":", &self.conditions);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentConditionsMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "conditions" => reader.list(&mut self.conditions),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::RegistrationExtension {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"announcement\":", &self.announcement);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::RegistrationExtension {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "announcement" => reader.optional(&mut self.announcement),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::ConfirmationExtension {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"accepts_conditions\":", &self.accepts_conditions);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::ConfirmationExtension {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "accepts_conditions" => reader.optional(&mut self.accepts_conditions),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AgentDirectory {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"agents\":", &self.agents);
        writer.optional("\"may_be_incomplete\":", &self.may_be_incomplete);
        writer.optional("\"quota_usage\":", &self.quota_usage);
        writer.optional("\"drain_locked\":", &self.drain_locked);
        writer.optional("\"time\":", &self.time);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentDirectory {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "agents" => reader.list(&mut self.agents),
            "may_be_incomplete" => reader.optional(&mut self.may_be_incomplete),
            "quota_usage" => reader.optional(&mut self.quota_usage),
            "drain_locked" => reader.optional(&mut self.drain_locked),
            "time" => reader.optional(&mut self.time),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::agent_directory::Agent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.optional_name::<crate::ext::v1::agent_directory::agent::State>("\"state\":", self.state);
        writer.optional("\"hostname\":", &self.hostname);
        writer.optional("\"since\":", &self.since);
        writer.optional("\"release\":", &self.release);
        writer.list("\"features\":", &self.features);
        writer.optional_name::<crate::ext::v1::agent_directory::agent::FeatureSource>("\"feature_source\":", self.feature_source);
        writer.optional("\"deactivated\":", &self.deactivated);
        writer.optional("\"draining\":", &self.draining);
        writer.list("\"conditions\":", &self.conditions);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::agent_directory::Agent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "state" => reader.optional_name::<crate::ext::v1::agent_directory::agent::State>(&mut self.state),
            "hostname" => reader.optional(&mut self.hostname),
            "since" => reader.optional(&mut self.since),
            "release" => reader.optional(&mut self.release),
            "features" => reader.list(&mut self.features),
            "feature_source" => reader.optional_name::<crate::ext::v1::agent_directory::agent::FeatureSource>(&mut self.feature_source),
            "deactivated" => reader.optional(&mut self.deactivated),
            "draining" => reader.optional(&mut self.draining),
            "conditions" => reader.list(&mut self.conditions),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::QuotaUsage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"roles\":", &self.roles);
        writer.list("\"available_headroom\":", &self.available_headroom);
        writer.list("\"required_headroom\":", &self.required_headroom);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::QuotaUsage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "roles" => reader.list(&mut self.roles),
            "available_headroom" => reader.list(&mut self.available_headroom),
            "required_headroom" => reader.list(&mut self.required_headroom),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::quota_usage::Role {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.list("\"remaining_limits\":", &self.remaining_limits);
        writer.list("\"remaining_guarantees\":", &self.remaining_guarantees);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::quota_usage::Role {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "remaining_limits" => reader.list(&mut self.remaining_limits),
            "remaining_guarantees" => reader.list(&mut self.remaining_guarantees),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::ext::v1::AgentCall {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::agent_call::Type>("\"type\":", self.r#type);
        writer.optional("\"prune_images\":", &self.prune_images);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentCall {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::agent_call::Type>(&mut self.r#type),
            "prune_images" => reader.optional(&mut self.prune_images),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::agent_call::PruneImages {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"excluded_images\":", &self.excluded_images);
        writer.optional("\"dry_run\":", &self.dry_run);
        writer.optional("\"wanted_bytes\":", &self.wanted_bytes);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::agent_call::PruneImages {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "excluded_images" => reader.list(&mut self.excluded_images),
            "dry_run" => reader.optional(&mut self.dry_run),
            "wanted_bytes" => reader.optional(&mut self.wanted_bytes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AgentResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::agent_response::Type>("\"type\":", self.r#type);
        writer.optional("\"list_images\":", &self.list_images);
        writer.optional("\"prune_images\":", &self.prune_images);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::agent_response::Type>(&mut self.r#type),
            "list_images" => reader.optional(&mut self.list_images),
            "prune_images" => reader.optional(&mut self.prune_images),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::agent_response::ListImages {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"images\":", &self.images);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::agent_response::ListImages {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "images" => reader.list(&mut self.images),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::agent_response::PruneImages {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"removed\":", &self.removed);
        writer.optional("\"freed_bytes\":", &self.freed_bytes);
        writer.list("\"kept\":", &self.kept);
        writer.list("\"held\":", &self.held);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::agent_response::PruneImages {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "removed" => reader.list(&mut self.removed),
            "freed_bytes" => reader.optional(&mut self.freed_bytes),
            "kept" => reader.list(&mut self.kept),
            "held" => reader.list(&mut self.held),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::StoredImage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"digest\":", &self.digest);
        writer.optional("\"bytes\":", &self.bytes);
        writer.optional("\"layers\":", &self.layers);
        writer.optional("\"pulled_secs\":", &self.pulled_secs);
        writer.optional("\"last_used_secs\":", &self.last_used_secs);
        writer.list("\"containers\":", &self.containers);
        writer.list("\"reasons\":", &self.reasons);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StoredImage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "digest" => reader.optional(&mut self.digest),
            "bytes" => reader.optional(&mut self.bytes),
            "layers" => reader.optional(&mut self.layers),
            "pulled_secs" => reader.optional(&mut self.pulled_secs),
            "last_used_secs" => reader.optional(&mut self.last_used_secs),
            "containers" => reader.list(&mut self.containers),
            "reasons" => reader.list(&mut self.reasons),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::ext::v1::HeldLayer {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"bytes\":", &self.bytes);
        writer.list("\"reasons\":", &self.reasons);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::HeldLayer {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "bytes" => reader.optional(&mut self.bytes),
            "reasons" => reader.list(&mut self.reasons),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::Call {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::call::Type>("\"type\":", self.r#type);
        writer.optional("\"explain_role\":", &self.explain_role);
        writer.optional("\"update_quota\":", &self.update_quota);
        writer.optional("\"plan_maintenance\":", &self.plan_maintenance);
        writer.optional("\"kill_task\":", &self.kill_task);
        writer.optional("\"list_tasks\":", &self.list_tasks);
        writer.optional("\"list_offers\":", &self.list_offers);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::Call {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::call::Type>(&mut self.r#type),
            "explain_role" => reader.optional(&mut self.explain_role),
            "update_quota" => reader.optional(&mut self.update_quota),
            "plan_maintenance" => reader.optional(&mut self.plan_maintenance),
            "kill_task" => reader.optional(&mut self.kill_task),
            "list_tasks" => reader.optional(&mut self.list_tasks),
            "list_offers" => reader.optional(&mut self.list_offers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::call::ExplainRole {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::call::ExplainRole {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::ext::v1::call::UpdateQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"force\":", &self.force);
        writer.list("\"quota_configs\":", &self.quota_configs);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::call::UpdateQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "force" => reader.optional(&mut self.force),
            "quota_configs" => reader.list(&mut self.quota_configs),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::call::PlanMaintenance {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"machine_ids\":", &self.machine_ids);
        writer.optional("\"unavailability\":", &self.unavailability);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::call::PlanMaintenance {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "machine_ids" => reader.list(&mut self.machine_ids),
            "unavailability" => reader.optional(&mut self.unavailability),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::call::KillTask {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"task_id\":", &self.task_id);
        writer.optional("\"kill_policy\":", &self.kill_policy);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::call::KillTask {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "task_id" => reader.required(&mut self.task_id, &mut seen, 2),
            "kill_policy" => reader.optional(&mut self.kill_policy),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("task_id", "task_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::call::ListTasks {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional("\"agent_id\":", &self.agent_id);
        writer.optional("\"task_id\":", &self.task_id);
        writer.names::<crate::v1::TaskState>("\"states\":", &self.states);
        writer.optional("\"search\":", &self.search);
        writer.optional("\"offset\":", &self.offset);
        writer.member("\"limit\":", &self.limit.unwrap_or(100));
        writer.optional("\"oldest_first\":", &self.oldest_first);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::call::ListTasks {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "agent_id" => reader.optional(&mut self.agent_id),
            "task_id" => reader.optional(&mut self.task_id),
            "states" => reader.names::<crate::v1::TaskState>(&mut self.states),
            "search" => reader.optional(&mut self.search),
            "offset" => reader.optional(&mut self.offset),
            "limit" => reader.optional(&mut self.limit),
            "oldest_first" => reader.optional(&mut self.oldest_first),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::call::ListOffers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional("\"agent_id\":", &self.agent_id);
        writer.optional("\"offset\":", &self.offset);
        writer.member("\"limit\":", &self.limit.unwrap_or(100));
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::call::ListOffers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "agent_id" => reader.optional(&mut self.agent_id),
            "offset" => reader.optional(&mut self.offset),
            "limit" => reader.optional(&mut self.limit),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::Response {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::response::Type>("\"type\":", self.r#type);
        writer.optional("\"explain_role\":", &self.explain_role);
        writer.optional("\"get_quota\":", &self.get_quota);
        writer.optional("\"list_tasks\":", &self.list_tasks);
        writer.optional("\"list_offers\":", &self.list_offers);
        writer.optional("\"list_absent_agents\":", &self.list_absent_agents);
        writer.optional("\"get_history\":", &self.get_history);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::Response {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::response::Type>(&mut self.r#type),
            "explain_role" => reader.optional(&mut self.explain_role),
            "get_quota" => reader.optional(&mut self.get_quota),
            "list_tasks" => reader.optional(&mut self.list_tasks),
            "list_offers" => reader.optional(&mut self.list_offers),
            "list_absent_agents" => reader.optional(&mut self.list_absent_agents),
            "get_history" => reader.optional(&mut self.get_history),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::response::GetQuota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"quota_configs\":", &self.quota_configs);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::GetQuota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "quota_configs" => reader.list(&mut self.quota_configs),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::response::Name {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::Name {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::ext::v1::response::ListTasks {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"total\":", &self.total);
        writer.list("\"counts\":", &self.counts);
        writer.list("\"tasks\":", &self.tasks);
        writer.list("\"frameworks\":", &self.frameworks);
        writer.list("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::ListTasks {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "total" => reader.required(&mut self.total, &mut seen, 1),
            "counts" => reader.list(&mut self.counts),
            "tasks" => reader.list(&mut self.tasks),
            "frameworks" => reader.list(&mut self.frameworks),
            "agents" => reader.list(&mut self.agents),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("total", "total"), ])) }
    }
}
impl WriteJson for crate::ext::v1::response::list_tasks::Count {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::TaskState>("\"state\":", self.state);
        writer.member("\"tasks\":", &self.tasks);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::list_tasks::Count {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "state" => reader.required_name::<crate::v1::TaskState>(&mut self.state, &mut seen, 1),
            "tasks" => reader.required(&mut self.tasks, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("state", "state"), ("tasks", "tasks"), ])) }
    }
}
impl WriteJson for crate::ext::v1::response::GetHistory {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"names\":", &self.names);
        writer.list("\"samples\":", &self.samples);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::GetHistory {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "names" => reader.list(&mut self.names),
            "samples" => reader.list(&mut self.samples),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::response::get_history::Sample {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"at\":", &self.at);
        writer.list("\"values\":", &self.values);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::get_history::Sample {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "at" => reader.required(&mut self.at, &mut seen, 1),
            "values" => reader.list(&mut self.values),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("at", "at"), ])) }
    }
}
impl WriteJson for crate::ext::v1::response::ListAbsentAgents {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"agents\":", &self.agents);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::ListAbsentAgents {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "agents" => reader.list(&mut self.agents),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::response::list_absent_agents::Agent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.optional_name::<crate::ext::v1::response::list_absent_agents::agent::State>("\"state\":", self.state);
        writer.optional("\"since\":", &self.since);
        writer.optional("\"hostname\":", &self.hostname);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::list_absent_agents::Agent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "state" => reader.optional_name::<crate::ext::v1::response::list_absent_agents::agent::State>(&mut self.state),
            "since" => reader.optional(&mut self.since),
            "hostname" => reader.optional(&mut self.hostname),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::response::ListOffers {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"total\":", &self.total);
        writer.list("\"offers\":", &self.offers);
        writer.list("\"frameworks\":", &self.frameworks);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::response::ListOffers {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "total" => reader.required(&mut self.total, &mut seen, 1),
            "offers" => reader.list(&mut self.offers),
            "frameworks" => reader.list(&mut self.frameworks),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("total", "total"), ])) }
    }
}
impl WriteJson for crate::ext::v1::RoleExplanation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.optional("\"quota\":", &self.quota);
        writer.optional("\"weight\":", &self.weight);
        writer.optional("\"dominant_share\":", &self.dominant_share);
        writer.list("\"allocated\":", &self.allocated);
        writer.list("\"reserved\":", &self.reserved);
        writer.list("\"charged\":", &self.charged);
        writer.list("\"room\":", &self.room);
        writer.optional("\"agents\":", &self.agents);
        writer.list("\"headroom_required\":", &self.headroom_required);
        writer.list("\"headroom_required_for_role\":", &self.headroom_required_for_role);
        writer.list("\"headroom_available\":", &self.headroom_available);
        writer.list("\"frameworks\":", &self.frameworks);
        writer.list("\"reasons\":", &self.reasons);
        writer.optional("\"framework_count\":", &self.framework_count);
        writer.list("\"above\":", &self.above);
        writer.list("\"below\":", &self.below);
        writer.optional("\"below_count\":", &self.below_count);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::RoleExplanation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "quota" => reader.optional(&mut self.quota),
            "weight" => reader.optional(&mut self.weight),
            "dominant_share" => reader.optional(&mut self.dominant_share),
            "allocated" => reader.list(&mut self.allocated),
            "reserved" => reader.list(&mut self.reserved),
            "charged" => reader.list(&mut self.charged),
            "room" => reader.list(&mut self.room),
            "agents" => reader.optional(&mut self.agents),
            "headroom_required" => reader.list(&mut self.headroom_required),
            "headroom_required_for_role" => reader.list(&mut self.headroom_required_for_role),
            "headroom_available" => reader.list(&mut self.headroom_available),
            "frameworks" => reader.list(&mut self.frameworks),
            "reasons" => reader.list(&mut self.reasons),
            "framework_count" => reader.optional(&mut self.framework_count),
            "above" => reader.list(&mut self.above),
            "below" => reader.list(&mut self.below),
            "below_count" => reader.optional(&mut self.below_count),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::ext::v1::role_explanation::Quota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"guarantee\":", &self.guarantee);
        writer.list("\"limits\":", &self.limits);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::role_explanation::Quota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "guarantee" => reader.list(&mut self.guarantee),
            "limits" => reader.list(&mut self.limits),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::role_explanation::Framework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.optional_name::<crate::ext::v1::role_explanation::framework::State>("\"state\":", self.state);
        writer.list("\"allocated\":", &self.allocated);
        writer.optional("\"dominant_share\":", &self.dominant_share);
        writer.optional("\"filters\":", &self.filters);
        writer.optional("\"next_filter_ends_secs\":", &self.next_filter_ends_secs);
        writer.optional("\"since_last_offer_secs\":", &self.since_last_offer_secs);
        writer.optional("\"offerable_agents\":", &self.offerable_agents);
        writer.list("\"reasons\":", &self.reasons);
        writer.optional("\"name\":", &self.name);
        writer.optional("\"never_offered\":", &self.never_offered);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::role_explanation::Framework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "state" => reader.optional_name::<crate::ext::v1::role_explanation::framework::State>(&mut self.state),
            "allocated" => reader.list(&mut self.allocated),
            "dominant_share" => reader.optional(&mut self.dominant_share),
            "filters" => reader.optional(&mut self.filters),
            "next_filter_ends_secs" => reader.optional(&mut self.next_filter_ends_secs),
            "since_last_offer_secs" => reader.optional(&mut self.since_last_offer_secs),
            "offerable_agents" => reader.optional(&mut self.offerable_agents),
            "reasons" => reader.list(&mut self.reasons),
            "name" => reader.optional(&mut self.name),
            "never_offered" => reader.optional(&mut self.never_offered),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::role_explanation::TreeShare {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.optional("\"weight\":", &self.weight);
        writer.optional("\"dominant_share\":", &self.dominant_share);
        writer.list("\"allocated\":", &self.allocated);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::role_explanation::TreeShare {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "weight" => reader.optional(&mut self.weight),
            "dominant_share" => reader.optional(&mut self.dominant_share),
            "allocated" => reader.list(&mut self.allocated),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ])) }
    }
}
impl WriteJson for crate::ext::v1::SchedulerResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::scheduler_response::Type>("\"type\":", self.r#type);
        writer.optional("\"reconcile_operations\":", &self.reconcile_operations);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::SchedulerResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::scheduler_response::Type>(&mut self.r#type),
            "reconcile_operations" => reader.optional(&mut self.reconcile_operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::scheduler_response::ReconcileOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operation_statuses\":", &self.operation_statuses);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::scheduler_response::ReconcileOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operation_statuses" => reader.list(&mut self.operation_statuses),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::EndedOperations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.list("\"unsettled\":", &self.unsettled);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::EndedOperations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            "unsettled" => reader.list(&mut self.unsettled),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::DrainAgentCall {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::ext::v1::drain_agent_call::Type>("\"type\":", self.r#type);
        writer.member("\"drain_agent\":", &self.drain_agent);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::DrainAgentCall {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::ext::v1::drain_agent_call::Type>(&mut self.r#type, &mut seen, 1),
            "drain_agent" => reader.required(&mut self.drain_agent, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ("drain_agent", "drain_agent"), ])) }
    }
}
impl WriteJson for crate::ext::v1::drain_agent_call::Duration {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"seconds\":", &self.seconds);
        writer.optional("\"nanos\":", &self.nanos);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::drain_agent_call::Duration {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "seconds" => reader.optional(&mut self.seconds),
            "nanos" => reader.optional(&mut self.nanos),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::drain_agent_call::DrainAgent {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.member("\"max_grace_period\":", &self.max_grace_period);
        writer.optional("\"mark_gone\":", &self.mark_gone);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::drain_agent_call::DrainAgent {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "max_grace_period" => reader.required(&mut self.max_grace_period, &mut seen, 2),
            "mark_gone" => reader.optional(&mut self.mark_gone),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ("max_grace_period", "max_grace_period"), ])) }
    }
}
impl WriteJson for crate::ext::v1::VolumeClaim {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume_id\":", &self.volume_id);
        writer.optional_name::<crate::ext::v1::volume_claim::Access>("\"access\":", self.access);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::VolumeClaim {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.required(&mut self.volume_id, &mut seen, 1),
            "access" => reader.optional_name::<crate::ext::v1::volume_claim::Access>(&mut self.access),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("volume_id", "volume_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::VolumeOwner {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.member("\"backend\":", &self.backend);
        writer.optional("\"name\":", &self.name);
        writer.optional("\"agent_id\":", &self.agent_id);
        writer.optional("\"hostname\":", &self.hostname);
        writer.list("\"claims\":", &self.claims);
        writer.optional("\"creating\":", &self.creating);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::VolumeOwner {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "backend" => reader.required(&mut self.backend, &mut seen, 2),
            "name" => reader.optional(&mut self.name),
            "agent_id" => reader.optional(&mut self.agent_id),
            "hostname" => reader.optional(&mut self.hostname),
            "claims" => reader.list(&mut self.claims),
            "creating" => reader.optional(&mut self.creating),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("backend", "backend"), ])) }
    }
}
impl WriteJson for crate::ext::v1::ClaimVolumesMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"request\":", &self.request);
        writer.optional("\"owner\":", &self.owner);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::ClaimVolumesMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "request" => reader.required(&mut self.request, &mut seen, 1),
            "owner" => reader.optional(&mut self.owner),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("request", "request"), ])) }
    }
}
impl WriteJson for crate::ext::v1::VolumesClaimedMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"request\":", &self.request);
        writer.list("\"denials\":", &self.denials);
        writer.optional("\"rejection\":", &self.rejection);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::VolumesClaimedMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "request" => reader.required(&mut self.request, &mut seen, 1),
            "denials" => reader.list(&mut self.denials),
            "rejection" => reader.optional(&mut self.rejection),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("request", "request"), ])) }
    }
}
impl WriteJson for crate::ext::v1::volumes_claimed_message::Denial {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volume_ids\":", &self.volume_ids);
        writer.member("\"reason\":", &self.reason);
        writer.optional("\"temporary\":", &self.temporary);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::volumes_claimed_message::Denial {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume_ids" => reader.list(&mut self.volume_ids),
            "reason" => reader.required(&mut self.reason, &mut seen, 1),
            "temporary" => reader.optional(&mut self.temporary),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("reason", "reason"), ])) }
    }
}
impl WriteJson for crate::ext::v1::RegistryVolumeOwners {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volume_owners\":", &self.volume_owners);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::RegistryVolumeOwners {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_owners" => reader.list(&mut self.volume_owners),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AdmitVolumeMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"request\":", &self.request);
        writer.optional("\"volume\":", &self.volume);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AdmitVolumeMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "request" => reader.required(&mut self.request, &mut seen, 1),
            "volume" => reader.optional(&mut self.volume),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("request", "request"), ])) }
    }
}
impl WriteJson for crate::ext::v1::admit_volume_message::Volume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"name\":", &self.name);
        writer.member("\"role\":", &self.role);
        writer.member("\"bytes\":", &self.bytes);
        writer.optional("\"current_bytes\":", &self.current_bytes);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::admit_volume_message::Volume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.optional(&mut self.name),
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "bytes" => reader.required(&mut self.bytes, &mut seen, 2),
            "current_bytes" => reader.optional(&mut self.current_bytes),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ("bytes", "bytes"), ])) }
    }
}
impl WriteJson for crate::ext::v1::VolumeAdmittedMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"request\":", &self.request);
        writer.optional("\"rejection\":", &self.rejection);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::VolumeAdmittedMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "request" => reader.required(&mut self.request, &mut seen, 1),
            "rejection" => reader.optional(&mut self.rejection),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("request", "request"), ])) }
    }
}
impl WriteJson for crate::ext::v1::UnconfirmedDestroys {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.list("\"sequence\":", &self.sequence);
        writer.list("\"destroys\":", &self.destroys);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::UnconfirmedDestroys {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "sequence" => reader.list(&mut self.sequence),
            "destroys" => reader.list(&mut self.destroys),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::unconfirmed_destroys::Destroy {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"uuid\":", &self.uuid);
        writer.member("\"volume\":", &self.volume);
        writer.optional("\"successor\":", &self.successor);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::unconfirmed_destroys::Destroy {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "uuid" => reader.required(&mut self.uuid, &mut seen, 1),
            "volume" => reader.required(&mut self.volume, &mut seen, 2),
            "successor" => reader.optional(&mut self.successor),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("uuid", "uuid"), ("volume", "volume"), ])) }
    }
}
impl WriteJson for crate::ext::v1::HostnameExemption {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"agent_id\":", &self.agent_id);
        writer.member("\"hostname\":", &self.hostname);
        writer.member("\"ip\":", &self.ip);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::HostnameExemption {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "agent_id" => reader.required(&mut self.agent_id, &mut seen, 1),
            "hostname" => reader.required(&mut self.hostname, &mut seen, 2),
            "ip" => reader.required(&mut self.ip, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("agent_id", "agent_id"), ("hostname", "hostname"), ("ip", "ip"), ])) }
    }
}
impl WriteJson for crate::ext::v1::Handover {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"master_id\":", &self.master_id);
        writer.list("\"unconfirmed_destroys\":", &self.unconfirmed_destroys);
        writer.optional("\"is_restored\":", &self.is_restored);
        writer.list("\"hostname_exemptions\":", &self.hostname_exemptions);
        writer.optional("\"are_hostnames_checked\":", &self.are_hostnames_checked);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::Handover {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "master_id" => reader.optional(&mut self.master_id),
            "unconfirmed_destroys" => reader.list(&mut self.unconfirmed_destroys),
            "is_restored" => reader.optional(&mut self.is_restored),
            "hostname_exemptions" => reader.list(&mut self.hostname_exemptions),
            "are_hostnames_checked" => reader.optional(&mut self.are_hostnames_checked),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::RegistryHandover {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"handover\":", &self.handover);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::RegistryHandover {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "handover" => reader.optional(&mut self.handover),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::StorageCall {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::storage_call::Type>("\"type\":", self.r#type);
        writer.optional("\"provider\":", &self.provider);
        writer.optional("\"create_volume\":", &self.create_volume);
        writer.optional("\"grow_volume\":", &self.grow_volume);
        writer.optional("\"destroy_volume\":", &self.destroy_volume);
        writer.optional("\"create_snapshot\":", &self.create_snapshot);
        writer.optional("\"destroy_snapshot\":", &self.destroy_snapshot);
        writer.optional("\"release_owner\":", &self.release_owner);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StorageCall {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::storage_call::Type>(&mut self.r#type),
            "provider" => reader.optional(&mut self.provider),
            "create_volume" => reader.optional(&mut self.create_volume),
            "grow_volume" => reader.optional(&mut self.grow_volume),
            "destroy_volume" => reader.optional(&mut self.destroy_volume),
            "create_snapshot" => reader.optional(&mut self.create_snapshot),
            "destroy_snapshot" => reader.optional(&mut self.destroy_snapshot),
            "release_owner" => reader.optional(&mut self.release_owner),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::storage_call::CreateVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"profile\":", &self.profile);
        writer.member("\"bytes\":", &self.bytes);
        writer.member("\"role\":", &self.role);
        writer.optional("\"snapshot\":", &self.snapshot);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_call::CreateVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "profile" => reader.required(&mut self.profile, &mut seen, 2),
            "bytes" => reader.required(&mut self.bytes, &mut seen, 4),
            "role" => reader.required(&mut self.role, &mut seen, 8),
            "snapshot" => reader.optional(&mut self.snapshot),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("profile", "profile"), ("bytes", "bytes"), ("role", "role"), ])) }
    }
}
impl WriteJson for crate::ext::v1::storage_call::GrowVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume_id\":", &self.volume_id);
        writer.member("\"bytes\":", &self.bytes);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_call::GrowVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.required(&mut self.volume_id, &mut seen, 1),
            "bytes" => reader.required(&mut self.bytes, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume_id", "volume_id"), ("bytes", "bytes"), ])) }
    }
}
impl WriteJson for crate::ext::v1::storage_call::DestroyVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume_id\":", &self.volume_id);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_call::DestroyVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.required(&mut self.volume_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("volume_id", "volume_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::storage_call::CreateSnapshot {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"volume_id\":", &self.volume_id);
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_call::CreateSnapshot {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "volume_id" => reader.required(&mut self.volume_id, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("volume_id", "volume_id"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::ext::v1::storage_call::DestroySnapshot {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_call::DestroySnapshot {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::ext::v1::storage_call::ReleaseOwner {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"owner_id\":", &self.owner_id);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_call::ReleaseOwner {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "owner_id" => reader.required(&mut self.owner_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("owner_id", "owner_id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::StorageResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"storage\":", &self.storage);
        writer.optional("\"volume\":", &self.volume);
        writer.optional("\"snapshot\":", &self.snapshot);
        writer.list("\"owners\":", &self.owners);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StorageResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "storage" => reader.optional(&mut self.storage),
            "volume" => reader.optional(&mut self.volume),
            "snapshot" => reader.optional(&mut self.snapshot),
            "owners" => reader.list(&mut self.owners),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::AgentStorage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"providers\":", &self.providers);
        writer.list("\"volumes\":", &self.volumes);
        writer.list("\"external_plugins\":", &self.external_plugins);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::AgentStorage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "providers" => reader.list(&mut self.providers),
            "volumes" => reader.list(&mut self.volumes),
            "external_plugins" => reader.list(&mut self.external_plugins),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::StorageProvider {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.optional("\"id\":", &self.id);
        writer.optional("\"ready\":", &self.ready);
        writer.optional("\"plugin\":", &self.plugin);
        writer.optional("\"plugin_version\":", &self.plugin_version);
        writer.optional("\"can_grow\":", &self.can_grow);
        writer.optional("\"can_snapshot\":", &self.can_snapshot);
        writer.list("\"pools\":", &self.pools);
        writer.list("\"volumes\":", &self.volumes);
        writer.list("\"snapshots\":", &self.snapshots);
        writer.optional("\"last_error\":", &self.last_error);
        writer.list("\"notes\":", &self.notes);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StorageProvider {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "id" => reader.optional(&mut self.id),
            "ready" => reader.optional(&mut self.ready),
            "plugin" => reader.optional(&mut self.plugin),
            "plugin_version" => reader.optional(&mut self.plugin_version),
            "can_grow" => reader.optional(&mut self.can_grow),
            "can_snapshot" => reader.optional(&mut self.can_snapshot),
            "pools" => reader.list(&mut self.pools),
            "volumes" => reader.list(&mut self.volumes),
            "snapshots" => reader.list(&mut self.snapshots),
            "last_error" => reader.optional(&mut self.last_error),
            "notes" => reader.list(&mut self.notes),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::ext::v1::StoragePool {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"profile\":", &self.profile);
        writer.optional("\"available_bytes\":", &self.available_bytes);
        writer.optional("\"last_error\":", &self.last_error);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StoragePool {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "profile" => reader.required(&mut self.profile, &mut seen, 1),
            "available_bytes" => reader.optional(&mut self.available_bytes),
            "last_error" => reader.optional(&mut self.last_error),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("profile", "profile"), ])) }
    }
}
impl WriteJson for crate::ext::v1::StorageVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"name\":", &self.name);
        writer.optional("\"id\":", &self.id);
        writer.optional_name::<crate::v1::resource::disk_info::source::Type>("\"type\":", self.r#type);
        writer.optional("\"profile\":", &self.profile);
        writer.optional("\"role\":", &self.role);
        writer.optional("\"bytes\":", &self.bytes);
        writer.optional("\"principal\":", &self.principal);
        writer.list("\"users\":", &self.users);
        writer.optional("\"busy\":", &self.busy);
        writer.optional("\"last_error\":", &self.last_error);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StorageVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.optional(&mut self.name),
            "id" => reader.optional(&mut self.id),
            "type" => reader.optional_name::<crate::v1::resource::disk_info::source::Type>(&mut self.r#type),
            "profile" => reader.optional(&mut self.profile),
            "role" => reader.optional(&mut self.role),
            "bytes" => reader.optional(&mut self.bytes),
            "principal" => reader.optional(&mut self.principal),
            "users" => reader.list(&mut self.users),
            "busy" => reader.optional(&mut self.busy),
            "last_error" => reader.optional(&mut self.last_error),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::storage_volume::User {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional("\"task_id\":", &self.task_id);
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.optional("\"container_id\":", &self.container_id);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_volume::User {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "task_id" => reader.optional(&mut self.task_id),
            "executor_id" => reader.optional(&mut self.executor_id),
            "container_id" => reader.optional(&mut self.container_id),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::VolumeSnapshot {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"id\":", &self.id);
        writer.optional("\"source\":", &self.source);
        writer.optional("\"created_secs\":", &self.created_secs);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::VolumeSnapshot {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "id" => reader.required(&mut self.id, &mut seen, 2),
            "source" => reader.optional(&mut self.source),
            "created_secs" => reader.optional(&mut self.created_secs),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("id", "id"), ])) }
    }
}
impl WriteJson for crate::ext::v1::StorageError {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"message\":", &self.message);
        writer.optional("\"at_secs\":", &self.at_secs);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StorageError {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "message" => reader.required(&mut self.message, &mut seen, 1),
            "at_secs" => reader.optional(&mut self.at_secs),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("message", "message"), ])) }
    }
}
impl WriteJson for crate::ext::v1::StorageProviderExtension {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"requests\":", &self.requests);
        writer.list("\"snapshots\":", &self.snapshots);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StorageProviderExtension {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "requests" => reader.list(&mut self.requests),
            "snapshots" => reader.list(&mut self.snapshots),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::storage_provider_extension::Request {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"uuid\":", &self.uuid);
        writer.member("\"call\":", &self.call);
        writer.optional("\"principal\":", &self.principal);
        writer.list("\"held\":", &self.held);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::storage_provider_extension::Request {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "uuid" => reader.required(&mut self.uuid, &mut seen, 1),
            "call" => reader.required(&mut self.call, &mut seen, 2),
            "principal" => reader.optional(&mut self.principal),
            "held" => reader.list(&mut self.held),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("uuid", "uuid"), ("call", "call"), ])) }
    }
}
impl WriteJson for crate::ext::v1::CsiPluginConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"type\":", &self.r#type);
        writer.member("\"name\":", self.name.as_deref().unwrap_or("default"));
        writer.list("\"containers\":", &self.containers);
        writer.list("\"endpoints\":", &self.endpoints);
        writer.optional("\"target_path_root\":", &self.target_path_root);
        writer.optional("\"target_path_exists\":", &self.target_path_exists);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::CsiPluginConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required(&mut self.r#type, &mut seen, 1),
            "name" => reader.optional(&mut self.name),
            "containers" => reader.list(&mut self.containers),
            "endpoints" => reader.list(&mut self.endpoints),
            "target_path_root" => reader.optional(&mut self.target_path_root),
            "target_path_exists" => reader.optional(&mut self.target_path_exists),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::ext::v1::csi_plugin_config::Endpoint {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::v1::csi_plugin_container_info::Service>("\"csi_service\":", self.csi_service);
        writer.member("\"endpoint\":", &self.endpoint);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::csi_plugin_config::Endpoint {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "csi_service" => reader.required_name::<crate::v1::csi_plugin_container_info::Service>(&mut self.csi_service, &mut seen, 1),
            "endpoint" => reader.required(&mut self.endpoint, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("csi_service", "csi_service"), ("endpoint", "endpoint"), ])) }
    }
}
impl WriteJson for crate::ext::v1::ExternalVolumes {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volumes\":", &self.volumes);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::ExternalVolumes {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volumes" => reader.list(&mut self.volumes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::external_volumes::Volume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"claim\":", &self.claim);
        writer.list("\"containers\":", &self.containers);
        writer.optional("\"read_only\":", &self.read_only);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::external_volumes::Volume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "claim" => reader.required(&mut self.claim, &mut seen, 1),
            "containers" => reader.list(&mut self.containers),
            "read_only" => reader.optional(&mut self.read_only),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("claim", "claim"), ])) }
    }
}
impl WriteJson for crate::ext::v1::FrameworkOwner {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"principal\":", &self.principal);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::FrameworkOwner {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "principal" => reader.required(&mut self.principal, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("principal", "principal"), ])) }
    }
}
impl WriteJson for crate::ext::v1::SecretInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"role\":", &self.role);
        writer.member("\"name\":", &self.name);
        writer.optional("\"updated\":", &self.updated);
        writer.optional("\"principal\":", &self.principal);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::SecretInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "role" => reader.required(&mut self.role, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            "updated" => reader.optional(&mut self.updated),
            "principal" => reader.optional(&mut self.principal),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("role", "role"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::ext::v1::StoredSecret {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.member("\"encrypted\":", &self.encrypted);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::StoredSecret {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            "encrypted" => reader.required(&mut self.encrypted, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ("encrypted", "encrypted"), ])) }
    }
}
impl WriteJson for crate::ext::v1::RegistryTenants {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"framework_owners\":", &self.framework_owners);
        writer.list("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::RegistryTenants {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "framework_owners" => reader.list(&mut self.framework_owners),
            "secrets" => reader.list(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::SecretCall {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::ext::v1::secret_call::Type>("\"type\":", self.r#type);
        writer.optional("\"role\":", &self.role);
        writer.optional("\"name\":", &self.name);
        writer.optional("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::SecretCall {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "type" => reader.optional_name::<crate::ext::v1::secret_call::Type>(&mut self.r#type),
            "role" => reader.optional(&mut self.role),
            "name" => reader.optional(&mut self.name),
            "value" => reader.optional(&mut self.value),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::ext::v1::SecretResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"secrets\":", &self.secrets);
        writer.close();
    }
}
impl ReadJson for crate::ext::v1::SecretResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "secrets" => reader.list(&mut self.secrets),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::DockerTaskExecutorPrepareInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"executorEnvironment\":", &self.executor_environment);
        writer.optional("\"taskEnvironment\":", &self.task_environment);
        writer.close();
    }
}
impl ReadJson for crate::v0::DockerTaskExecutorPrepareInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "executorEnvironment" => reader.optional(&mut self.executor_environment),
            "taskEnvironment" => reader.optional(&mut self.task_environment),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::AuthenticateMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"pid\":", &self.pid);
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticateMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "pid" => reader.required(&mut self.pid, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("pid", "pid"), ])) }
    }
}
impl WriteJson for crate::internal::AuthenticationMechanismsMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"mechanisms\":", &self.mechanisms);
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticationMechanismsMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "mechanisms" => reader.list(&mut self.mechanisms),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::AuthenticationStartMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"mechanism\":", &self.mechanism);
        writer.optional("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticationStartMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "mechanism" => reader.required(&mut self.mechanism, &mut seen, 1),
            "data" => reader.optional(&mut self.data),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("mechanism", "mechanism"), ])) }
    }
}
impl WriteJson for crate::internal::AuthenticationStepMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticationStepMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "data" => reader.required(&mut self.data, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("data", "data"), ])) }
    }
}
impl WriteJson for crate::internal::AuthenticationCompletedMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticationCompletedMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::AuthenticationFailedMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticationFailedMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::AuthenticationErrorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"error\":", &self.error);
        writer.close();
    }
}
impl ReadJson for crate::internal::AuthenticationErrorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "error" => reader.optional(&mut self.error),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::slave::cni::spec::Route {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"dst\":", &self.dst);
        writer.optional("\"gw\":", &self.gw);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::Route {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "dst" => reader.required(&mut self.dst, &mut seen, 1),
            "gw" => reader.optional(&mut self.gw),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("dst", "dst"), ])) }
    }
}
impl WriteJson for crate::internal::slave::cni::spec::Dns {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"nameservers\":", &self.nameservers);
        writer.optional("\"domain\":", &self.domain);
        writer.list("\"search\":", &self.search);
        writer.list("\"options\":", &self.options);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::Dns {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "nameservers" => reader.list(&mut self.nameservers),
            "domain" => reader.optional(&mut self.domain),
            "search" => reader.list(&mut self.search),
            "options" => reader.list(&mut self.options),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::slave::cni::spec::IpConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"ip\":", &self.ip);
        writer.optional("\"gateway\":", &self.gateway);
        writer.list("\"routes\":", &self.routes);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::IpConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "ip" => reader.required(&mut self.ip, &mut seen, 1),
            "gateway" => reader.optional(&mut self.gateway),
            "routes" => reader.list(&mut self.routes),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("ip", "ip"), ])) }
    }
}
impl WriteJson for crate::internal::slave::cni::spec::NetworkConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"type\":", &self.r#type);
        writer.optional("\"ipam\":", &self.ipam);
        writer.optional("\"dns\":", &self.dns);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::NetworkConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "type" => reader.required(&mut self.r#type, &mut seen, 2),
            "ipam" => reader.optional(&mut self.ipam),
            "dns" => reader.optional(&mut self.dns),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::slave::cni::spec::network_config::Ipam {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"type\":", &self.r#type);
        writer.list("\"routes\":", &self.routes);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::network_config::Ipam {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required(&mut self.r#type, &mut seen, 1),
            "routes" => reader.list(&mut self.routes),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::slave::cni::spec::NetworkInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"ip4\":", &self.ip4);
        writer.optional("\"ip6\":", &self.ip6);
        writer.optional("\"dns\":", &self.dns);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::NetworkInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "ip4" => reader.optional(&mut self.ip4),
            "ip6" => reader.optional(&mut self.ip6),
            "dns" => reader.optional(&mut self.dns),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::slave::cni::spec::Error {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"cniVersion\":", &self.cni_version);
        writer.member("\"code\":", &self.code);
        writer.member("\"msg\":", &self.msg);
        writer.optional("\"details\":", &self.details);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::cni::spec::Error {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "cniVersion" => reader.required(&mut self.cni_version, &mut seen, 1),
            "code" => reader.required(&mut self.code, &mut seen, 2),
            "msg" => reader.required(&mut self.msg, &mut seen, 4),
            "details" => reader.optional(&mut self.details),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("cniVersion", "cniVersion"), ("code", "code"), ("msg", "msg"), ])) }
    }
}
impl WriteJson for crate::internal::Firewall {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"disabled_endpoints\":", &self.disabled_endpoints);
        writer.close();
    }
}
impl ReadJson for crate::internal::Firewall {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "disabled_endpoints" => reader.optional(&mut self.disabled_endpoints),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::firewall::DisabledEndpointsRule {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"paths\":", &self.paths);
        writer.close();
    }
}
impl ReadJson for crate::internal::firewall::DisabledEndpointsRule {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "paths" => reader.list(&mut self.paths),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::ContainerDnsInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"mesos\":", &self.mesos);
        writer.list("\"docker\":", &self.docker);
        writer.close();
    }
}
impl ReadJson for crate::internal::ContainerDnsInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "mesos" => reader.list(&mut self.mesos),
            "docker" => reader.list(&mut self.docker),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::container_dns_info::MesosInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::internal::container_dns_info::mesos_info::NetworkMode>("\"network_mode\":", self.network_mode);
        writer.optional("\"network_name\":", &self.network_name);
        writer.member("\"dns\":", &self.dns);
        writer.close();
    }
}
impl ReadJson for crate::internal::container_dns_info::MesosInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "network_mode" => reader.optional_name::<crate::internal::container_dns_info::mesos_info::NetworkMode>(&mut self.network_mode),
            "network_name" => reader.optional(&mut self.network_name),
            "dns" => reader.required(&mut self.dns, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("dns", "dns"), ])) }
    }
}
impl WriteJson for crate::internal::container_dns_info::DockerInfo {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional_name::<crate::internal::container_dns_info::docker_info::NetworkMode>("\"network_mode\":", self.network_mode);
        writer.optional("\"network_name\":", &self.network_name);
        writer.member("\"dns\":", &self.dns);
        writer.close();
    }
}
impl ReadJson for crate::internal::container_dns_info::DockerInfo {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "network_mode" => reader.optional_name::<crate::internal::container_dns_info::docker_info::NetworkMode>(&mut self.network_mode),
            "network_name" => reader.optional(&mut self.network_name),
            "dns" => reader.required(&mut self.dns, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("dns", "dns"), ])) }
    }
}
impl WriteJson for crate::internal::container_dns_info::docker_info::Dns {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"nameservers\":", &self.nameservers);
        writer.list("\"search\":", &self.search);
        writer.list("\"options\":", &self.options);
        writer.close();
    }
}
impl ReadJson for crate::internal::container_dns_info::docker_info::Dns {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "nameservers" => reader.list(&mut self.nameservers),
            "search" => reader.list(&mut self.search),
            "options" => reader.list(&mut self.options),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::SlaveCapabilities {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"capabilities\":", &self.capabilities);
        writer.close();
    }
}
impl ReadJson for crate::internal::SlaveCapabilities {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "capabilities" => reader.list(&mut self.capabilities),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::ImageGcConfig {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"image_disk_headroom\":", &self.image_disk_headroom);
        writer.member("\"image_disk_watch_interval\":", &self.image_disk_watch_interval);
        writer.list("\"excluded_images\":", &self.excluded_images);
        writer.close();
    }
}
impl ReadJson for crate::internal::ImageGcConfig {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "image_disk_headroom" => reader.required(&mut self.image_disk_headroom, &mut seen, 1),
            "image_disk_watch_interval" => reader.required(&mut self.image_disk_watch_interval, &mut seen, 2),
            "excluded_images" => reader.list(&mut self.excluded_images),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("image_disk_headroom", "image_disk_headroom"), ("image_disk_watch_interval", "image_disk_watch_interval"), ])) }
    }
}
impl WriteJson for crate::internal::log::Promise {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"proposal\":", &self.proposal);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::Promise {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "proposal" => reader.required(&mut self.proposal, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("proposal", "proposal"), ])) }
    }
}
impl WriteJson for crate::internal::log::Action {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"position\":", &self.position);
        writer.member("\"promised\":", &self.promised);
        writer.optional("\"performed\":", &self.performed);
        writer.optional("\"learned\":", &self.learned);
        writer.optional_name::<crate::internal::log::action::Type>("\"type\":", self.r#type);
        writer.optional("\"nop\":", &self.nop);
        writer.optional("\"append\":", &self.append);
        writer.optional("\"truncate\":", &self.truncate);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::Action {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "position" => reader.required(&mut self.position, &mut seen, 1),
            "promised" => reader.required(&mut self.promised, &mut seen, 2),
            "performed" => reader.optional(&mut self.performed),
            "learned" => reader.optional(&mut self.learned),
            "type" => reader.optional_name::<crate::internal::log::action::Type>(&mut self.r#type),
            "nop" => reader.optional(&mut self.nop),
            "append" => reader.optional(&mut self.append),
            "truncate" => reader.optional(&mut self.truncate),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("position", "position"), ("promised", "promised"), ])) }
    }
}
impl WriteJson for crate::internal::log::action::Nop {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"tombstone\":", &self.tombstone);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::action::Nop {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "tombstone" => reader.optional(&mut self.tombstone),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::log::action::Append {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"bytes\":", &self.bytes);
        writer.optional("\"cksum\":", &self.cksum);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::action::Append {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "bytes" => reader.required(&mut self.bytes, &mut seen, 1),
            "cksum" => reader.optional(&mut self.cksum),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("bytes", "bytes"), ])) }
    }
}
impl WriteJson for crate::internal::log::action::Truncate {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"to\":", &self.to);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::action::Truncate {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "to" => reader.required(&mut self.to, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("to", "to"), ])) }
    }
}
impl WriteJson for crate::internal::log::Metadata {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::internal::log::metadata::Status>("\"status\":", self.status);
        writer.member("\"promised\":", &self.promised);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::Metadata {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required_name::<crate::internal::log::metadata::Status>(&mut self.status, &mut seen, 1),
            "promised" => reader.required(&mut self.promised, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ("promised", "promised"), ])) }
    }
}
impl WriteJson for crate::internal::log::Record {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::internal::log::record::Type>("\"type\":", self.r#type);
        writer.optional("\"promise\":", &self.promise);
        writer.optional("\"action\":", &self.action);
        writer.optional("\"metadata\":", &self.metadata);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::Record {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::internal::log::record::Type>(&mut self.r#type, &mut seen, 1),
            "promise" => reader.optional(&mut self.promise),
            "action" => reader.optional(&mut self.action),
            "metadata" => reader.optional(&mut self.metadata),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::log::PromiseRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"proposal\":", &self.proposal);
        writer.optional("\"position\":", &self.position);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::PromiseRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "proposal" => reader.required(&mut self.proposal, &mut seen, 1),
            "position" => reader.optional(&mut self.position),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("proposal", "proposal"), ])) }
    }
}
impl WriteJson for crate::internal::log::PromiseResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"okay\":", &self.okay);
        writer.optional_name::<crate::internal::log::promise_response::Type>("\"type\":", self.r#type);
        writer.member("\"proposal\":", &self.proposal);
        writer.optional("\"position\":", &self.position);
        writer.optional("\"action\":", &self.action);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::PromiseResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "okay" => reader.required(&mut self.okay, &mut seen, 1),
            "type" => reader.optional_name::<crate::internal::log::promise_response::Type>(&mut self.r#type),
            "proposal" => reader.required(&mut self.proposal, &mut seen, 2),
            "position" => reader.optional(&mut self.position),
            "action" => reader.optional(&mut self.action),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("okay", "okay"), ("proposal", "proposal"), ])) }
    }
}
impl WriteJson for crate::internal::log::WriteRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"proposal\":", &self.proposal);
        writer.member("\"position\":", &self.position);
        writer.optional("\"learned\":", &self.learned);
        writer.name::<crate::internal::log::action::Type>("\"type\":", self.r#type);
        writer.optional("\"nop\":", &self.nop);
        writer.optional("\"append\":", &self.append);
        writer.optional("\"truncate\":", &self.truncate);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::WriteRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "proposal" => reader.required(&mut self.proposal, &mut seen, 1),
            "position" => reader.required(&mut self.position, &mut seen, 2),
            "learned" => reader.optional(&mut self.learned),
            "type" => reader.required_name::<crate::internal::log::action::Type>(&mut self.r#type, &mut seen, 4),
            "nop" => reader.optional(&mut self.nop),
            "append" => reader.optional(&mut self.append),
            "truncate" => reader.optional(&mut self.truncate),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("proposal", "proposal"), ("position", "position"), ("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::log::WriteResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"okay\":", &self.okay);
        writer.optional_name::<crate::internal::log::write_response::Type>("\"type\":", self.r#type);
        writer.member("\"proposal\":", &self.proposal);
        writer.member("\"position\":", &self.position);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::WriteResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "okay" => reader.required(&mut self.okay, &mut seen, 1),
            "type" => reader.optional_name::<crate::internal::log::write_response::Type>(&mut self.r#type),
            "proposal" => reader.required(&mut self.proposal, &mut seen, 2),
            "position" => reader.required(&mut self.position, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("okay", "okay"), ("proposal", "proposal"), ("position", "position"), ])) }
    }
}
impl WriteJson for crate::internal::log::LearnedMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"action\":", &self.action);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::LearnedMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "action" => reader.required(&mut self.action, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("action", "action"), ])) }
    }
}
impl WriteJson for crate::internal::log::RecoverRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::internal::log::RecoverRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::log::RecoverResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::internal::log::metadata::Status>("\"status\":", self.status);
        writer.optional("\"begin\":", &self.begin);
        writer.optional("\"end\":", &self.end);
        writer.close();
    }
}
impl ReadJson for crate::internal::log::RecoverResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status" => reader.required_name::<crate::internal::log::metadata::Status>(&mut self.status, &mut seen, 1),
            "begin" => reader.optional(&mut self.begin),
            "end" => reader.optional(&mut self.end),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ])) }
    }
}
impl WriteJson for crate::internal::StatusUpdate {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.optional("\"slave_id\":", &self.slave_id);
        writer.member("\"status\":", &self.status);
        writer.member("\"timestamp\":", &self.timestamp);
        writer.optional("\"uuid\":", &self.uuid);
        writer.optional_name::<crate::v1::TaskState>("\"latest_state\":", self.latest_state);
        writer.close();
    }
}
impl ReadJson for crate::internal::StatusUpdate {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "executor_id" => reader.optional(&mut self.executor_id),
            "slave_id" => reader.optional(&mut self.slave_id),
            "status" => reader.required(&mut self.status, &mut seen, 2),
            "timestamp" => reader.required(&mut self.timestamp, &mut seen, 4),
            "uuid" => reader.optional(&mut self.uuid),
            "latest_state" => reader.optional_name::<crate::v1::TaskState>(&mut self.latest_state),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("status", "status"), ("timestamp", "timestamp"), ])) }
    }
}
impl WriteJson for crate::internal::StatusUpdateRecord {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::internal::status_update_record::Type>("\"type\":", self.r#type);
        writer.optional("\"update\":", &self.update);
        writer.optional("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::StatusUpdateRecord {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::internal::status_update_record::Type>(&mut self.r#type, &mut seen, 1),
            "update" => reader.optional(&mut self.update),
            "uuid" => reader.optional(&mut self.uuid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::SubmitSchedulerRequest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::internal::SubmitSchedulerRequest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::internal::SubmitSchedulerResponse {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"okay\":", &self.okay);
        writer.close();
    }
}
impl ReadJson for crate::internal::SubmitSchedulerResponse {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "okay" => reader.required(&mut self.okay, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("okay", "okay"), ])) }
    }
}
impl WriteJson for crate::internal::ExecutorToFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::internal::ExecutorToFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 4),
            "data" => reader.required(&mut self.data, &mut seen, 8),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ("framework_id", "framework_id"), ("executor_id", "executor_id"), ("data", "data"), ])) }
    }
}
impl WriteJson for crate::internal::FrameworkToExecutorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"data\":", &self.data);
        writer.close();
    }
}
impl ReadJson for crate::internal::FrameworkToExecutorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 4),
            "data" => reader.required(&mut self.data, &mut seen, 8),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ("framework_id", "framework_id"), ("executor_id", "executor_id"), ("data", "data"), ])) }
    }
}
impl WriteJson for crate::internal::RegisterFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework\":", &self.framework);
        writer.close();
    }
}
impl ReadJson for crate::internal::RegisterFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework" => reader.required(&mut self.framework, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework", "framework"), ])) }
    }
}
impl WriteJson for crate::internal::ReregisterFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework\":", &self.framework);
        writer.member("\"failover\":", &self.failover);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReregisterFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework" => reader.required(&mut self.framework, &mut seen, 1),
            "failover" => reader.required(&mut self.failover, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework", "framework"), ("failover", "failover"), ])) }
    }
}
impl WriteJson for crate::internal::FrameworkRegisteredMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"master_info\":", &self.master_info);
        writer.close();
    }
}
impl ReadJson for crate::internal::FrameworkRegisteredMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "master_info" => reader.required(&mut self.master_info, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("master_info", "master_info"), ])) }
    }
}
impl WriteJson for crate::internal::FrameworkReregisteredMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"master_info\":", &self.master_info);
        writer.close();
    }
}
impl ReadJson for crate::internal::FrameworkReregisteredMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "master_info" => reader.required(&mut self.master_info, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("master_info", "master_info"), ])) }
    }
}
impl WriteJson for crate::internal::UnregisterFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::UnregisterFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::DeactivateFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::DeactivateFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::ResourceRequestMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.list("\"requests\":", &self.requests);
        writer.close();
    }
}
impl ReadJson for crate::internal::ResourceRequestMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "requests" => reader.list(&mut self.requests),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::ResourceOffersMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"offers\":", &self.offers);
        writer.list("\"pids\":", &self.pids);
        writer.close();
    }
}
impl ReadJson for crate::internal::ResourceOffersMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "offers" => reader.list(&mut self.offers),
            "pids" => reader.list(&mut self.pids),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::InverseOffersMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"inverse_offers\":", &self.inverse_offers);
        writer.list("\"pids\":", &self.pids);
        writer.close();
    }
}
impl ReadJson for crate::internal::InverseOffersMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "inverse_offers" => reader.list(&mut self.inverse_offers),
            "pids" => reader.list(&mut self.pids),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::LaunchTasksMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.list("\"tasks\":", &self.tasks);
        writer.member("\"filters\":", &self.filters);
        writer.list("\"offer_ids\":", &self.offer_ids);
        writer.close();
    }
}
impl ReadJson for crate::internal::LaunchTasksMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "tasks" => reader.list(&mut self.tasks),
            "filters" => reader.required(&mut self.filters, &mut seen, 2),
            "offer_ids" => reader.list(&mut self.offer_ids),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("filters", "filters"), ])) }
    }
}
impl WriteJson for crate::internal::RescindResourceOfferMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"offer_id\":", &self.offer_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::RescindResourceOfferMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "offer_id" => reader.required(&mut self.offer_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("offer_id", "offer_id"), ])) }
    }
}
impl WriteJson for crate::internal::RescindInverseOfferMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"inverse_offer_id\":", &self.inverse_offer_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::RescindInverseOfferMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "inverse_offer_id" => reader.required(&mut self.inverse_offer_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("inverse_offer_id", "inverse_offer_id"), ])) }
    }
}
impl WriteJson for crate::internal::ReviveOffersMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.list("\"roles\":", &self.roles);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReviveOffersMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "roles" => reader.list(&mut self.roles),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::RunTaskMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.member("\"framework\":", &self.framework);
        writer.member("\"task\":", &self.task);
        writer.list("\"resource_version_uuids\":", &self.resource_version_uuids);
        writer.optional("\"pid\":", &self.pid);
        writer.optional("\"launch_executor\":", &self.launch_executor);
        writer.close();
    }
}
impl ReadJson for crate::internal::RunTaskMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "framework" => reader.required(&mut self.framework, &mut seen, 1),
            "task" => reader.required(&mut self.task, &mut seen, 2),
            "resource_version_uuids" => reader.list(&mut self.resource_version_uuids),
            "pid" => reader.optional(&mut self.pid),
            "launch_executor" => reader.optional(&mut self.launch_executor),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework", "framework"), ("task", "task"), ])) }
    }
}
impl WriteJson for crate::internal::RunTaskGroupMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework\":", &self.framework);
        writer.member("\"executor\":", &self.executor);
        writer.member("\"task_group\":", &self.task_group);
        writer.list("\"resource_version_uuids\":", &self.resource_version_uuids);
        writer.optional("\"launch_executor\":", &self.launch_executor);
        writer.close();
    }
}
impl ReadJson for crate::internal::RunTaskGroupMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework" => reader.required(&mut self.framework, &mut seen, 1),
            "executor" => reader.required(&mut self.executor, &mut seen, 2),
            "task_group" => reader.required(&mut self.task_group, &mut seen, 4),
            "resource_version_uuids" => reader.list(&mut self.resource_version_uuids),
            "launch_executor" => reader.optional(&mut self.launch_executor),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("framework", "framework"), ("executor", "executor"), ("task_group", "task_group"), ])) }
    }
}
impl WriteJson for crate::internal::KillTaskMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"task_id\":", &self.task_id);
        writer.optional("\"kill_policy\":", &self.kill_policy);
        writer.close();
    }
}
impl ReadJson for crate::internal::KillTaskMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "task_id" => reader.required(&mut self.task_id, &mut seen, 2),
            "kill_policy" => reader.optional(&mut self.kill_policy),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("task_id", "task_id"), ])) }
    }
}
impl WriteJson for crate::internal::StatusUpdateMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"update\":", &self.update);
        writer.optional("\"pid\":", &self.pid);
        writer.close();
    }
}
impl ReadJson for crate::internal::StatusUpdateMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "update" => reader.required(&mut self.update, &mut seen, 1),
            "pid" => reader.optional(&mut self.pid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("update", "update"), ])) }
    }
}
impl WriteJson for crate::internal::StatusUpdateAcknowledgementMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"task_id\":", &self.task_id);
        writer.member("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::StatusUpdateAcknowledgementMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "task_id" => reader.required(&mut self.task_id, &mut seen, 4),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 8),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ("framework_id", "framework_id"), ("task_id", "task_id"), ("uuid", "uuid"), ])) }
    }
}
impl WriteJson for crate::internal::AcknowledgeOperationStatusMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"status_uuid\":", &self.status_uuid);
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::AcknowledgeOperationStatusMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "status_uuid" => reader.required(&mut self.status_uuid, &mut seen, 1),
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 2),
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("status_uuid", "status_uuid"), ("operation_uuid", "operation_uuid"), ])) }
    }
}
impl WriteJson for crate::internal::LostSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::LostSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::internal::ReconcileTasksMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.list("\"statuses\":", &self.statuses);
        writer.optional("\"framework\":", &self.framework);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReconcileTasksMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "statuses" => reader.list(&mut self.statuses),
            "framework" => reader.optional(&mut self.framework),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::ReconcileOperationsMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReconcileOperationsMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::reconcile_operations_message::Operation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.optional("\"operation_id\":", &self.operation_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::reconcile_operations_message::Operation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 1),
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            "operation_id" => reader.optional(&mut self.operation_id),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("operation_uuid", "operation_uuid"), ])) }
    }
}
impl WriteJson for crate::internal::FrameworkErrorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::internal::FrameworkErrorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "message" => reader.required(&mut self.message, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("message", "message"), ])) }
    }
}
impl WriteJson for crate::internal::RegisterSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave\":", &self.slave);
        writer.list("\"checkpointed_resources\":", &self.checkpointed_resources);
        writer.optional("\"version\":", &self.version);
        writer.list("\"agent_capabilities\":", &self.agent_capabilities);
        writer.optional("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::RegisterSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave" => reader.required(&mut self.slave, &mut seen, 1),
            "checkpointed_resources" => reader.list(&mut self.checkpointed_resources),
            "version" => reader.optional(&mut self.version),
            "agent_capabilities" => reader.list(&mut self.agent_capabilities),
            "resource_version_uuid" => reader.optional(&mut self.resource_version_uuid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave", "slave"), ])) }
    }
}
impl WriteJson for crate::internal::ReregisterSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave\":", &self.slave);
        writer.list("\"checkpointed_resources\":", &self.checkpointed_resources);
        writer.list("\"executor_infos\":", &self.executor_infos);
        writer.list("\"tasks\":", &self.tasks);
        writer.list("\"frameworks\":", &self.frameworks);
        writer.list("\"completed_frameworks\":", &self.completed_frameworks);
        writer.optional("\"version\":", &self.version);
        writer.list("\"agent_capabilities\":", &self.agent_capabilities);
        writer.optional("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReregisterSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave" => reader.required(&mut self.slave, &mut seen, 1),
            "checkpointed_resources" => reader.list(&mut self.checkpointed_resources),
            "executor_infos" => reader.list(&mut self.executor_infos),
            "tasks" => reader.list(&mut self.tasks),
            "frameworks" => reader.list(&mut self.frameworks),
            "completed_frameworks" => reader.list(&mut self.completed_frameworks),
            "version" => reader.optional(&mut self.version),
            "agent_capabilities" => reader.list(&mut self.agent_capabilities),
            "resource_version_uuid" => reader.optional(&mut self.resource_version_uuid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave", "slave"), ])) }
    }
}
impl WriteJson for crate::internal::SlaveRegisteredMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.optional("\"connection\":", &self.connection);
        writer.close();
    }
}
impl ReadJson for crate::internal::SlaveRegisteredMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "connection" => reader.optional(&mut self.connection),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::internal::SlaveReregisteredMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.list("\"reconciliations\":", &self.reconciliations);
        writer.optional("\"connection\":", &self.connection);
        writer.close();
    }
}
impl ReadJson for crate::internal::SlaveReregisteredMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "reconciliations" => reader.list(&mut self.reconciliations),
            "connection" => reader.optional(&mut self.connection),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::internal::UnregisterSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::UnregisterSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::internal::MasterSlaveConnection {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"total_ping_timeout_seconds\":", &self.total_ping_timeout_seconds);
        writer.close();
    }
}
impl ReadJson for crate::internal::MasterSlaveConnection {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "total_ping_timeout_seconds" => reader.optional(&mut self.total_ping_timeout_seconds),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::PingSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"connected\":", &self.connected);
        writer.close();
    }
}
impl ReadJson for crate::internal::PingSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "connected" => reader.required(&mut self.connected, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("connected", "connected"), ])) }
    }
}
impl WriteJson for crate::internal::PongSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.close();
    }
}
impl ReadJson for crate::internal::PongSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::ShutdownFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::ShutdownFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::ShutdownExecutorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"executor_id\":", &self.executor_id);
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::ShutdownExecutorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "executor_id" => reader.optional(&mut self.executor_id),
            "framework_id" => reader.optional(&mut self.framework_id),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::UpdateFrameworkMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.optional("\"pid\":", &self.pid);
        writer.optional("\"framework_info\":", &self.framework_info);
        writer.close();
    }
}
impl ReadJson for crate::internal::UpdateFrameworkMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "pid" => reader.optional(&mut self.pid),
            "framework_info" => reader.optional(&mut self.framework_info),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::CheckpointResourcesMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::internal::CheckpointResourcesMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::ResourceVersionUuid {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"resource_provider_id\":", &self.resource_provider_id);
        writer.member("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::ResourceVersionUuid {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "resource_provider_id" => reader.optional(&mut self.resource_provider_id),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("uuid", "uuid"), ])) }
    }
}
impl WriteJson for crate::internal::UpdateSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.optional("\"update_oversubscribed_resources\":", &self.update_oversubscribed_resources);
        writer.list("\"oversubscribed_resources\":", &self.oversubscribed_resources);
        writer.optional("\"operations\":", &self.operations);
        writer.optional("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.optional("\"resource_providers\":", &self.resource_providers);
        writer.close();
    }
}
impl ReadJson for crate::internal::UpdateSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "update_oversubscribed_resources" => reader.optional(&mut self.update_oversubscribed_resources),
            "oversubscribed_resources" => reader.list(&mut self.oversubscribed_resources),
            "operations" => reader.optional(&mut self.operations),
            "resource_version_uuid" => reader.optional(&mut self.resource_version_uuid),
            "resource_providers" => reader.optional(&mut self.resource_providers),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::internal::update_slave_message::Operations {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.close();
    }
}
impl ReadJson for crate::internal::update_slave_message::Operations {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::update_slave_message::ResourceProvider {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"info\":", &self.info);
        writer.list("\"total_resources\":", &self.total_resources);
        writer.member("\"operations\":", &self.operations);
        writer.member("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::update_slave_message::ResourceProvider {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.optional(&mut self.info),
            "total_resources" => reader.list(&mut self.total_resources),
            "operations" => reader.required(&mut self.operations, &mut seen, 1),
            "resource_version_uuid" => reader.required(&mut self.resource_version_uuid, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("operations", "operations"), ("resource_version_uuid", "resource_version_uuid"), ])) }
    }
}
impl WriteJson for crate::internal::update_slave_message::ResourceProviders {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"providers\":", &self.providers);
        writer.close();
    }
}
impl ReadJson for crate::internal::update_slave_message::ResourceProviders {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "providers" => reader.list(&mut self.providers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::UpdateOperationStatusMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.optional("\"slave_id\":", &self.slave_id);
        writer.member("\"status\":", &self.status);
        writer.optional("\"latest_status\":", &self.latest_status);
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::UpdateOperationStatusMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "slave_id" => reader.optional(&mut self.slave_id),
            "status" => reader.required(&mut self.status, &mut seen, 1),
            "latest_status" => reader.optional(&mut self.latest_status),
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("status", "status"), ("operation_uuid", "operation_uuid"), ])) }
    }
}
impl WriteJson for crate::internal::UpdateOperationStatusRecord {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::internal::update_operation_status_record::Type>("\"type\":", self.r#type);
        writer.optional("\"update\":", &self.update);
        writer.optional("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::UpdateOperationStatusRecord {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::internal::update_operation_status_record::Type>(&mut self.r#type, &mut seen, 1),
            "update" => reader.optional(&mut self.update),
            "uuid" => reader.optional(&mut self.uuid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::ApplyOperationMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"framework_id\":", &self.framework_id);
        writer.member("\"operation_info\":", &self.operation_info);
        writer.member("\"operation_uuid\":", &self.operation_uuid);
        writer.member("\"resource_version_uuid\":", &self.resource_version_uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::ApplyOperationMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.optional(&mut self.framework_id),
            "operation_info" => reader.required(&mut self.operation_info, &mut seen, 1),
            "operation_uuid" => reader.required(&mut self.operation_uuid, &mut seen, 2),
            "resource_version_uuid" => reader.required(&mut self.resource_version_uuid, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("operation_info", "operation_info"), ("operation_uuid", "operation_uuid"), ("resource_version_uuid", "resource_version_uuid"), ])) }
    }
}
impl WriteJson for crate::internal::ResourceProviderCallMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"call\":", &self.call);
        writer.optional("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::ResourceProviderCallMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "call" => reader.required(&mut self.call, &mut seen, 1),
            "uuid" => reader.optional(&mut self.uuid),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("call", "call"), ])) }
    }
}
impl WriteJson for crate::internal::ResourceProviderEventMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"resource_provider_id\":", &self.resource_provider_id);
        writer.member("\"event\":", &self.event);
        writer.optional("\"uuid\":", &self.uuid);
        writer.close();
    }
}
impl ReadJson for crate::internal::ResourceProviderEventMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "resource_provider_id" => reader.required(&mut self.resource_provider_id, &mut seen, 1),
            "event" => reader.required(&mut self.event, &mut seen, 2),
            "uuid" => reader.optional(&mut self.uuid),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("resource_provider_id", "resource_provider_id"), ("event", "event"), ])) }
    }
}
impl WriteJson for crate::internal::RegisterExecutorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::RegisterExecutorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 1),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("framework_id", "framework_id"), ("executor_id", "executor_id"), ])) }
    }
}
impl WriteJson for crate::internal::ExecutorRegisteredMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_info\":", &self.executor_info);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"framework_info\":", &self.framework_info);
        writer.member("\"slave_id\":", &self.slave_id);
        writer.member("\"slave_info\":", &self.slave_info);
        writer.close();
    }
}
impl ReadJson for crate::internal::ExecutorRegisteredMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_info" => reader.required(&mut self.executor_info, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 4),
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 8),
            "slave_info" => reader.required(&mut self.slave_info, &mut seen, 16),
            _ => reader.skip(),
        })?;
        if seen == 31 { Ok(()) } else { Err(reader.missing(seen, &[("executor_info", "executor_info"), ("framework_id", "framework_id"), ("framework_info", "framework_info"), ("slave_id", "slave_id"), ("slave_info", "slave_info"), ])) }
    }
}
impl WriteJson for crate::internal::ExecutorReregisteredMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.member("\"slave_info\":", &self.slave_info);
        writer.close();
    }
}
impl ReadJson for crate::internal::ExecutorReregisteredMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "slave_info" => reader.required(&mut self.slave_info, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ("slave_info", "slave_info"), ])) }
    }
}
impl WriteJson for crate::internal::ExitedExecutorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"status\":", &self.status);
        writer.close();
    }
}
impl ReadJson for crate::internal::ExitedExecutorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 4),
            "status" => reader.required(&mut self.status, &mut seen, 8),
            _ => reader.skip(),
        })?;
        if seen == 15 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ("framework_id", "framework_id"), ("executor_id", "executor_id"), ("status", "status"), ])) }
    }
}
impl WriteJson for crate::internal::ReconnectExecutorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"slave_id\":", &self.slave_id);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReconnectExecutorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "slave_id" => reader.required(&mut self.slave_id, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("slave_id", "slave_id"), ])) }
    }
}
impl WriteJson for crate::internal::ReregisterExecutorMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"executor_id\":", &self.executor_id);
        writer.member("\"framework_id\":", &self.framework_id);
        writer.list("\"tasks\":", &self.tasks);
        writer.list("\"updates\":", &self.updates);
        writer.close();
    }
}
impl ReadJson for crate::internal::ReregisterExecutorMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "executor_id" => reader.required(&mut self.executor_id, &mut seen, 1),
            "framework_id" => reader.required(&mut self.framework_id, &mut seen, 2),
            "tasks" => reader.list(&mut self.tasks),
            "updates" => reader.list(&mut self.updates),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("executor_id", "executor_id"), ("framework_id", "framework_id"), ])) }
    }
}
impl WriteJson for crate::internal::ShutdownMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"message\":", &self.message);
        writer.close();
    }
}
impl ReadJson for crate::internal::ShutdownMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "message" => reader.optional(&mut self.message),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::Archive {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"frameworks\":", &self.frameworks);
        writer.close();
    }
}
impl ReadJson for crate::internal::Archive {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "frameworks" => reader.list(&mut self.frameworks),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::archive::Framework {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"framework_info\":", &self.framework_info);
        writer.optional("\"pid\":", &self.pid);
        writer.list("\"tasks\":", &self.tasks);
        writer.close();
    }
}
impl ReadJson for crate::internal::archive::Framework {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "framework_info" => reader.required(&mut self.framework_info, &mut seen, 1),
            "pid" => reader.optional(&mut self.pid),
            "tasks" => reader.list(&mut self.tasks),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("framework_info", "framework_info"), ])) }
    }
}
impl WriteJson for crate::internal::TaskHealthStatus {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"task_id\":", &self.task_id);
        writer.member("\"healthy\":", &self.healthy);
        writer.member("\"kill_task\":", &self.kill_task.unwrap_or(false));
        writer.optional("\"consecutive_failures\":", &self.consecutive_failures);
        writer.close();
    }
}
impl ReadJson for crate::internal::TaskHealthStatus {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "task_id" => reader.required(&mut self.task_id, &mut seen, 1),
            "healthy" => reader.required(&mut self.healthy, &mut seen, 2),
            "kill_task" => reader.optional(&mut self.kill_task),
            "consecutive_failures" => reader.optional(&mut self.consecutive_failures),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("task_id", "task_id"), ("healthy", "healthy"), ])) }
    }
}
impl WriteJson for crate::internal::HookExecuted {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"module\":", &self.module);
        writer.close();
    }
}
impl ReadJson for crate::internal::HookExecuted {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "module" => reader.optional(&mut self.module),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::DrainSlaveMessage {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"config\":", &self.config);
        writer.close();
    }
}
impl ReadJson for crate::internal::DrainSlaveMessage {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "config" => reader.required(&mut self.config, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("config", "config"), ])) }
    }
}
impl WriteJson for crate::resource_provider::registry::ResourceProvider {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.optional("\"type\":", &self.r#type);
        writer.optional("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::resource_provider::registry::ResourceProvider {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "type" => reader.optional(&mut self.r#type),
            "name" => reader.optional(&mut self.name),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ])) }
    }
}
impl WriteJson for crate::resource_provider::registry::Registry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"resource_providers\":", &self.resource_providers);
        writer.list("\"removed_resource_providers\":", &self.removed_resource_providers);
        writer.close();
    }
}
impl ReadJson for crate::resource_provider::registry::Registry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "resource_providers" => reader.list(&mut self.resource_providers),
            "removed_resource_providers" => reader.list(&mut self.removed_resource_providers),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::Registry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"master\":", &self.master);
        writer.optional("\"slaves\":", &self.slaves);
        writer.optional("\"unreachable\":", &self.unreachable);
        writer.optional("\"gone\":", &self.gone);
        writer.optional("\"machines\":", &self.machines);
        writer.list("\"schedules\":", &self.schedules);
        writer.list("\"quotas\":", &self.quotas);
        writer.list("\"weights\":", &self.weights);
        writer.optional("\"resource_provider_registry\":", &self.resource_provider_registry);
        writer.list("\"minimum_capabilities\":", &self.minimum_capabilities);
        writer.list("\"quota_configs\":", &self.quota_configs);
        writer.close();
    }
}
impl ReadJson for crate::internal::Registry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "master" => reader.optional(&mut self.master),
            "slaves" => reader.optional(&mut self.slaves),
            "unreachable" => reader.optional(&mut self.unreachable),
            "gone" => reader.optional(&mut self.gone),
            "machines" => reader.optional(&mut self.machines),
            "schedules" => reader.list(&mut self.schedules),
            "quotas" => reader.list(&mut self.quotas),
            "weights" => reader.list(&mut self.weights),
            "resource_provider_registry" => reader.optional(&mut self.resource_provider_registry),
            "minimum_capabilities" => reader.list(&mut self.minimum_capabilities),
            "quota_configs" => reader.list(&mut self.quota_configs),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::registry::Master {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Master {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::internal::registry::Slave {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.optional("\"drain_info\":", &self.drain_info);
        writer.member("\"deactivated\":", &self.deactivated.unwrap_or(false));
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Slave {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            "drain_info" => reader.optional(&mut self.drain_info),
            "deactivated" => reader.optional(&mut self.deactivated),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::internal::registry::Slaves {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"slaves\":", &self.slaves);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Slaves {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "slaves" => reader.list(&mut self.slaves),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::registry::UnreachableSlave {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.member("\"timestamp\":", &self.timestamp);
        writer.optional("\"drain_info\":", &self.drain_info);
        writer.member("\"deactivated\":", &self.deactivated.unwrap_or(false));
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::UnreachableSlave {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "timestamp" => reader.required(&mut self.timestamp, &mut seen, 2),
            "drain_info" => reader.optional(&mut self.drain_info),
            "deactivated" => reader.optional(&mut self.deactivated),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("timestamp", "timestamp"), ])) }
    }
}
impl WriteJson for crate::internal::registry::UnreachableSlaves {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"slaves\":", &self.slaves);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::UnreachableSlaves {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "slaves" => reader.list(&mut self.slaves),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::registry::GoneSlave {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"id\":", &self.id);
        writer.member("\"timestamp\":", &self.timestamp);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::GoneSlave {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "id" => reader.required(&mut self.id, &mut seen, 1),
            "timestamp" => reader.required(&mut self.timestamp, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("id", "id"), ("timestamp", "timestamp"), ])) }
    }
}
impl WriteJson for crate::internal::registry::GoneSlaves {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"slaves\":", &self.slaves);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::GoneSlaves {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "slaves" => reader.list(&mut self.slaves),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::registry::Machine {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Machine {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::internal::registry::Machines {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"machines\":", &self.machines);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Machines {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "machines" => reader.list(&mut self.machines),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::registry::Quota {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Quota {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::internal::registry::Weight {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"info\":", &self.info);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::Weight {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "info" => reader.required(&mut self.info, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("info", "info"), ])) }
    }
}
impl WriteJson for crate::internal::registry::MinimumCapability {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"capability\":", &self.capability);
        writer.close();
    }
}
impl ReadJson for crate::internal::registry::MinimumCapability {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "capability" => reader.required(&mut self.capability, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("capability", "capability"), ])) }
    }
}
impl WriteJson for crate::internal::slave::docker::Image {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"reference\":", &self.reference);
        writer.list("\"layer_ids\":", &self.layer_ids);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::docker::Image {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "reference" => reader.required(&mut self.reference, &mut seen, 1),
            "layer_ids" => reader.list(&mut self.layer_ids),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("reference", "reference"), ])) }
    }
}
impl WriteJson for crate::internal::slave::docker::Images {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"images\":", &self.images);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::docker::Images {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "images" => reader.list(&mut self.images),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::slave::DockerVolume {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"driver\":", &self.driver);
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::DockerVolume {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "driver" => reader.required(&mut self.driver, &mut seen, 1),
            "name" => reader.required(&mut self.name, &mut seen, 2),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("driver", "driver"), ("name", "name"), ])) }
    }
}
impl WriteJson for crate::internal::slave::DockerVolumes {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"volumes\":", &self.volumes);
        writer.close();
    }
}
impl ReadJson for crate::internal::slave::DockerVolumes {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volumes" => reader.list(&mut self.volumes),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::internal::state::Entry {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.member("\"uuid\":", &self.uuid);
        writer.member("\"value\":", &self.value);
        writer.close();
    }
}
impl ReadJson for crate::internal::state::Entry {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            "uuid" => reader.required(&mut self.uuid, &mut seen, 2),
            "value" => reader.required(&mut self.value, &mut seen, 4),
            _ => reader.skip(),
        })?;
        if seen == 7 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ("uuid", "uuid"), ("value", "value"), ])) }
    }
}
impl WriteJson for crate::internal::state::Operation {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.name::<crate::internal::state::operation::Type>("\"type\":", self.r#type);
        writer.optional("\"snapshot\":", &self.snapshot);
        writer.optional("\"diff\":", &self.diff);
        writer.optional("\"expunge\":", &self.expunge);
        writer.close();
    }
}
impl ReadJson for crate::internal::state::Operation {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "type" => reader.required_name::<crate::internal::state::operation::Type>(&mut self.r#type, &mut seen, 1),
            "snapshot" => reader.optional(&mut self.snapshot),
            "diff" => reader.optional(&mut self.diff),
            "expunge" => reader.optional(&mut self.expunge),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("type", "type"), ])) }
    }
}
impl WriteJson for crate::internal::state::operation::Snapshot {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"entry\":", &self.entry);
        writer.close();
    }
}
impl ReadJson for crate::internal::state::operation::Snapshot {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "entry" => reader.required(&mut self.entry, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("entry", "entry"), ])) }
    }
}
impl WriteJson for crate::internal::state::operation::Diff {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"entry\":", &self.entry);
        writer.close();
    }
}
impl ReadJson for crate::internal::state::operation::Diff {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "entry" => reader.required(&mut self.entry, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("entry", "entry"), ])) }
    }
}
impl WriteJson for crate::internal::state::operation::Expunge {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"name\":", &self.name);
        writer.close();
    }
}
impl ReadJson for crate::internal::state::operation::Expunge {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "name" => reader.required(&mut self.name, &mut seen, 1),
            _ => reader.skip(),
        })?;
        if seen == 1 { Ok(()) } else { Err(reader.missing(seen, &[("name", "name"), ])) }
    }
}
impl WriteJson for crate::v0::Modules {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"libraries\":", &self.libraries);
        writer.close();
    }
}
impl ReadJson for crate::v0::Modules {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "libraries" => reader.list(&mut self.libraries),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::modules::Library {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"file\":", &self.file);
        writer.optional("\"name\":", &self.name);
        writer.list("\"modules\":", &self.modules);
        writer.close();
    }
}
impl ReadJson for crate::v0::modules::Library {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "file" => reader.optional(&mut self.file),
            "name" => reader.optional(&mut self.name),
            "modules" => reader.list(&mut self.modules),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::modules::library::Module {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"name\":", &self.name);
        writer.list("\"parameters\":", &self.parameters);
        writer.close();
    }
}
impl ReadJson for crate::v0::modules::library::Module {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "name" => reader.optional(&mut self.name),
            "parameters" => reader.list(&mut self.parameters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::resource_provider::DiskProfileMapping {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.map("\"profile_matrix\":", &self.profile_matrix);
        writer.close();
    }
}
impl ReadJson for crate::resource_provider::DiskProfileMapping {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "profile_matrix" => reader.map(&mut self.profile_matrix),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::resource_provider::disk_profile_mapping::CsiManifest {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.optional("\"volume_capabilities\":", &self.volume_capabilities);
        writer.map("\"create_parameters\":", &self.create_parameters);
        writer.close();
    }
}
impl ReadJson for crate::resource_provider::disk_profile_mapping::CsiManifest {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "volume_capabilities" => reader.optional(&mut self.volume_capabilities),
            "create_parameters" => reader.map(&mut self.create_parameters),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::resource_provider::ResourceProviderState {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.list("\"operations\":", &self.operations);
        writer.list("\"resources\":", &self.resources);
        writer.close();
    }
}
impl ReadJson for crate::resource_provider::ResourceProviderState {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        reader.object(&mut |reader, key| match key {
            "operations" => reader.list(&mut self.operations),
            "resources" => reader.list(&mut self.resources),
            _ => reader.skip(),
        })?;
        Ok(())
    }
}
impl WriteJson for crate::v0::Uri {
    fn write(&self, writer: &mut Writer) {
        writer.open();
        writer.member("\"scheme\":", &self.scheme);
        writer.optional("\"user\":", &self.user);
        writer.optional("\"password\":", &self.password);
        writer.optional("\"host\":", &self.host);
        writer.optional("\"port\":", &self.port);
        writer.member("\"path\":", &self.path);
        writer.optional("\"query\":", &self.query);
        writer.optional("\"fragment\":", &self.fragment);
        writer.close();
    }
}
impl ReadJson for crate::v0::Uri {
    fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), Failure> {
        let mut seen = 0;
        reader.object(&mut |reader, key| match key {
            "scheme" => reader.required(&mut self.scheme, &mut seen, 1),
            "user" => reader.optional(&mut self.user),
            "password" => reader.optional(&mut self.password),
            "host" => reader.optional(&mut self.host),
            "port" => reader.optional(&mut self.port),
            "path" => reader.required(&mut self.path, &mut seen, 2),
            "query" => reader.optional(&mut self.query),
            "fragment" => reader.optional(&mut self.fragment),
            _ => reader.skip(),
        })?;
        if seen == 3 { Ok(()) } else { Err(reader.missing(seen, &[("scheme", "scheme"), ("path", "path"), ])) }
    }
}
