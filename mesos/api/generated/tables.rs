static TABLE_0: Table = Table {
    size: ::core::mem::size_of::<crate::v1::FrameworkId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::FrameworkId {
    const FULL_NAME: &'static str = "mesos.v1.FrameworkID";
    fn table() -> &'static Table { &TABLE_0 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_1: Table = Table {
    size: ::core::mem::size_of::<crate::v1::OfferId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::OfferId {
    const FULL_NAME: &'static str = "mesos.v1.OfferID";
    fn table() -> &'static Table { &TABLE_1 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_2: Table = Table {
    size: ::core::mem::size_of::<crate::v1::AgentId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::AgentId {
    const FULL_NAME: &'static str = "mesos.v1.AgentID";
    fn table() -> &'static Table { &TABLE_2 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_3: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TaskId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::TaskId {
    const FULL_NAME: &'static str = "mesos.v1.TaskID";
    fn table() -> &'static Table { &TABLE_3 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_4: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ExecutorId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::ExecutorId {
    const FULL_NAME: &'static str = "mesos.v1.ExecutorID";
    fn table() -> &'static Table { &TABLE_4 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_5: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ContainerId>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "parent", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::ContainerId {
    const FULL_NAME: &'static str = "mesos.v1.ContainerID";
    fn table() -> &'static Table { &TABLE_5 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_6: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ResourceProviderId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::ResourceProviderId {
    const FULL_NAME: &'static str = "mesos.v1.ResourceProviderID";
    fn table() -> &'static Table { &TABLE_6 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_7: Table = Table {
    size: ::core::mem::size_of::<crate::v1::OperationId>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::OperationId {
    const FULL_NAME: &'static str = "mesos.v1.OperationID";
    fn table() -> &'static Table { &TABLE_7 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_8: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TimeInfo>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "nanoseconds", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::TimeInfo {
    const FULL_NAME: &'static str = "mesos.v1.TimeInfo";
    fn table() -> &'static Table { &TABLE_8 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_9: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DurationInfo>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "nanoseconds", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::DurationInfo {
    const FULL_NAME: &'static str = "mesos.v1.DurationInfo";
    fn table() -> &'static Table { &TABLE_9 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_10: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Address>(),
    required: 4,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "ip", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::Address {
    const FULL_NAME: &'static str = "mesos.v1.Address";
    fn table() -> &'static Table { &TABLE_10 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_11: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Url>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "scheme", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "address", repeated: false, kind: Kind::Message(&TABLE_10), wire: Wire::Bytes },
    Field { number: 3, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "query", repeated: true, kind: Kind::Message(&TABLE_104), wire: Wire::Bytes },
    Field { number: 5, name: "fragment", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::Url {
    const FULL_NAME: &'static str = "mesos.v1.URL";
    fn table() -> &'static Table { &TABLE_11 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_12: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Unavailability>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "start", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 2, name: "duration", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Unavailability {
    const FULL_NAME: &'static str = "mesos.v1.Unavailability";
    fn table() -> &'static Table { &TABLE_12 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_13: Table = Table {
    size: ::core::mem::size_of::<crate::v1::MachineId>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "ip", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::MachineId {
    const FULL_NAME: &'static str = "mesos.v1.MachineID";
    fn table() -> &'static Table { &TABLE_13 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_14: Table = Table {
    size: ::core::mem::size_of::<crate::v1::MachineInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
    Field { number: 2, name: "mode", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::v1::machine_info::Mode::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "unavailability", repeated: false, kind: Kind::Message(&TABLE_12), wire: Wire::Bytes },
],
};
impl Message for crate::v1::MachineInfo {
    const FULL_NAME: &'static str = "mesos.v1.MachineInfo";
    fn table() -> &'static Table { &TABLE_14 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_15: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DrainConfig>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "max_grace_period", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
    Field { number: 2, name: "mark_gone", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::DrainConfig {
    const FULL_NAME: &'static str = "mesos.v1.DrainConfig";
    fn table() -> &'static Table { &TABLE_15 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_16: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DrainInfo>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::DrainState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "config", repeated: false, kind: Kind::Message(&TABLE_15), wire: Wire::Bytes },
],
};
impl Message for crate::v1::DrainInfo {
    const FULL_NAME: &'static str = "mesos.v1.DrainInfo";
    fn table() -> &'static Table { &TABLE_16 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_17: Table = Table {
    size: ::core::mem::size_of::<crate::v1::FrameworkInfo>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "user", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 4, name: "failover_timeout", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 5, name: "checkpoint", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 8, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 9, name: "webui_url", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 10, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_18), wire: Wire::Bytes },
    Field { number: 11, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 12, name: "roles", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 13, name: "offer_filters", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::OfferFilters)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_168), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::FrameworkInfo {
    const FULL_NAME: &'static str = "mesos.v1.FrameworkInfo";
    fn table() -> &'static Table { &TABLE_17 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_18: Table = Table {
    size: ::core::mem::size_of::<crate::v1::framework_info::Capability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 511, any: |number| crate::v1::framework_info::capability::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::framework_info::Capability {
    const FULL_NAME: &'static str = "mesos.v1.FrameworkInfo.Capability";
    fn table() -> &'static Table { &TABLE_18 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_19: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CheckInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::check_info::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "command", repeated: false, kind: Kind::Message(&TABLE_20), wire: Wire::Bytes },
    Field { number: 3, name: "http", repeated: false, kind: Kind::Message(&TABLE_21), wire: Wire::Bytes },
    Field { number: 4, name: "delay_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 5, name: "interval_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 6, name: "timeout_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 7, name: "tcp", repeated: false, kind: Kind::Message(&TABLE_22), wire: Wire::Bytes },
],
};
impl Message for crate::v1::CheckInfo {
    const FULL_NAME: &'static str = "mesos.v1.CheckInfo";
    fn table() -> &'static Table { &TABLE_19 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_20: Table = Table {
    size: ::core::mem::size_of::<crate::v1::check_info::Command>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
],
};
impl Message for crate::v1::check_info::Command {
    const FULL_NAME: &'static str = "mesos.v1.CheckInfo.Command";
    fn table() -> &'static Table { &TABLE_20 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_21: Table = Table {
    size: ::core::mem::size_of::<crate::v1::check_info::Http>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::check_info::Http {
    const FULL_NAME: &'static str = "mesos.v1.CheckInfo.Http";
    fn table() -> &'static Table { &TABLE_21 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_22: Table = Table {
    size: ::core::mem::size_of::<crate::v1::check_info::Tcp>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::check_info::Tcp {
    const FULL_NAME: &'static str = "mesos.v1.CheckInfo.Tcp";
    fn table() -> &'static Table { &TABLE_22 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_23: Table = Table {
    size: ::core::mem::size_of::<crate::v1::HealthCheck>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "http", repeated: false, kind: Kind::Message(&TABLE_24), wire: Wire::Bytes },
    Field { number: 2, name: "delay_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "interval_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 4, name: "timeout_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 5, name: "consecutive_failures", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "grace_period_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 7, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 8, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::health_check::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 9, name: "tcp", repeated: false, kind: Kind::Message(&TABLE_25), wire: Wire::Bytes },
],
};
impl Message for crate::v1::HealthCheck {
    const FULL_NAME: &'static str = "mesos.v1.HealthCheck";
    fn table() -> &'static Table { &TABLE_23 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_24: Table = Table {
    size: ::core::mem::size_of::<crate::v1::health_check::HttpCheckInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "scheme", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "statuses", repeated: true, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "protocol", repeated: false, kind: Kind::Enum(Numbers { small: 6, any: |number| crate::v1::network_info::Protocol::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::health_check::HttpCheckInfo {
    const FULL_NAME: &'static str = "mesos.v1.HealthCheck.HTTPCheckInfo";
    fn table() -> &'static Table { &TABLE_24 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_25: Table = Table {
    size: ::core::mem::size_of::<crate::v1::health_check::TcpCheckInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "protocol", repeated: false, kind: Kind::Enum(Numbers { small: 6, any: |number| crate::v1::network_info::Protocol::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::health_check::TcpCheckInfo {
    const FULL_NAME: &'static str = "mesos.v1.HealthCheck.TCPCheckInfo";
    fn table() -> &'static Table { &TABLE_25 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_26: Table = Table {
    size: ::core::mem::size_of::<crate::v1::KillPolicy>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "grace_period", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::KillPolicy {
    const FULL_NAME: &'static str = "mesos.v1.KillPolicy";
    fn table() -> &'static Table { &TABLE_26 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_27: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CommandInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "uris", repeated: true, kind: Kind::Message(&TABLE_28), wire: Wire::Bytes },
    Field { number: 2, name: "environment", repeated: false, kind: Kind::Message(&TABLE_102), wire: Wire::Bytes },
    Field { number: 3, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "user", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "shell", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "arguments", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::CommandInfo {
    const FULL_NAME: &'static str = "mesos.v1.CommandInfo";
    fn table() -> &'static Table { &TABLE_27 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_28: Table = Table {
    size: ::core::mem::size_of::<crate::v1::command_info::Uri>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "executable", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "extract", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "cache", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "output_file", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::command_info::Uri {
    const FULL_NAME: &'static str = "mesos.v1.CommandInfo.URI";
    fn table() -> &'static Table { &TABLE_28 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_29: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ExecutorInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 4, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 5, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 7, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 8, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 9, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 10, name: "source", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 11, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
    Field { number: 12, name: "discovery", repeated: false, kind: Kind::Message(&TABLE_155), wire: Wire::Bytes },
    Field { number: 13, name: "shutdown_grace_period", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
    Field { number: 14, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 15, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::executor_info::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::ExecutorInfo {
    const FULL_NAME: &'static str = "mesos.v1.ExecutorInfo";
    fn table() -> &'static Table { &TABLE_29 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_30: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DomainInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "fault_domain", repeated: false, kind: Kind::Message(&TABLE_31), wire: Wire::Bytes },
],
};
impl Message for crate::v1::DomainInfo {
    const FULL_NAME: &'static str = "mesos.v1.DomainInfo";
    fn table() -> &'static Table { &TABLE_30 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_31: Table = Table {
    size: ::core::mem::size_of::<crate::v1::domain_info::FaultDomain>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "region", repeated: false, kind: Kind::Message(&TABLE_32), wire: Wire::Bytes },
    Field { number: 2, name: "zone", repeated: false, kind: Kind::Message(&TABLE_33), wire: Wire::Bytes },
],
};
impl Message for crate::v1::domain_info::FaultDomain {
    const FULL_NAME: &'static str = "mesos.v1.DomainInfo.FaultDomain";
    fn table() -> &'static Table { &TABLE_31 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_32: Table = Table {
    size: ::core::mem::size_of::<crate::v1::domain_info::fault_domain::RegionInfo>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::domain_info::fault_domain::RegionInfo {
    const FULL_NAME: &'static str = "mesos.v1.DomainInfo.FaultDomain.RegionInfo";
    fn table() -> &'static Table { &TABLE_32 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_33: Table = Table {
    size: ::core::mem::size_of::<crate::v1::domain_info::fault_domain::ZoneInfo>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::domain_info::fault_domain::ZoneInfo {
    const FULL_NAME: &'static str = "mesos.v1.DomainInfo.FaultDomain.ZoneInfo";
    fn table() -> &'static Table { &TABLE_33 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_34: Table = Table {
    size: ::core::mem::size_of::<crate::v1::MasterInfo>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "ip", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "address", repeated: false, kind: Kind::Message(&TABLE_10), wire: Wire::Bytes },
    Field { number: 8, name: "domain", repeated: false, kind: Kind::Message(&TABLE_30), wire: Wire::Bytes },
    Field { number: 9, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_35), wire: Wire::Bytes },
],
};
impl Message for crate::v1::MasterInfo {
    const FULL_NAME: &'static str = "mesos.v1.MasterInfo";
    fn table() -> &'static Table { &TABLE_34 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_35: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master_info::Capability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::master_info::capability::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::master_info::Capability {
    const FULL_NAME: &'static str = "mesos.v1.MasterInfo.Capability";
    fn table() -> &'static Table { &TABLE_35 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_36: Table = Table {
    size: ::core::mem::size_of::<crate::v1::AgentInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 5, name: "attributes", repeated: true, kind: Kind::Message(&TABLE_48), wire: Wire::Bytes },
    Field { number: 6, name: "id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 7, name: "checkpoint", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "domain", repeated: false, kind: Kind::Message(&TABLE_30), wire: Wire::Bytes },
],
};
impl Message for crate::v1::AgentInfo {
    const FULL_NAME: &'static str = "mesos.v1.AgentInfo";
    fn table() -> &'static Table { &TABLE_36 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_37: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent_info::Capability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 511, any: |number| crate::v1::agent_info::capability::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::agent_info::Capability {
    const FULL_NAME: &'static str = "mesos.v1.AgentInfo.Capability";
    fn table() -> &'static Table { &TABLE_37 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_38: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CsiPluginContainerInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "services", repeated: true, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::csi_plugin_container_info::Service::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 3, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 4, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
],
};
impl Message for crate::v1::CsiPluginContainerInfo {
    const FULL_NAME: &'static str = "mesos.v1.CSIPluginContainerInfo";
    fn table() -> &'static Table { &TABLE_38 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_39: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CsiPluginInfo>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "containers", repeated: true, kind: Kind::Message(&TABLE_38), wire: Wire::Bytes },
    Field { number: 4, name: "endpoints", repeated: true, kind: Kind::Message(&TABLE_171), wire: Wire::Bytes },
    Field { number: 5, name: "target_path_root", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "target_path_exists", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::CsiPluginInfo {
    const FULL_NAME: &'static str = "mesos.v1.CSIPluginInfo";
    fn table() -> &'static Table { &TABLE_39 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_40: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ResourceProviderInfo>(),
    required: 12,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 2, name: "attributes", repeated: true, kind: Kind::Message(&TABLE_48), wire: Wire::Bytes },
    Field { number: 3, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "default_reservations", repeated: true, kind: Kind::Message(&TABLE_51), wire: Wire::Bytes },
    Field { number: 6, name: "storage", repeated: false, kind: Kind::Message(&TABLE_41), wire: Wire::Bytes },
],
};
impl Message for crate::v1::ResourceProviderInfo {
    const FULL_NAME: &'static str = "mesos.v1.ResourceProviderInfo";
    fn table() -> &'static Table { &TABLE_40 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_41: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider_info::Storage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "plugin", repeated: false, kind: Kind::Message(&TABLE_39), wire: Wire::Bytes },
    Field { number: 2, name: "reconciliation_interval_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::resource_provider_info::Storage {
    const FULL_NAME: &'static str = "mesos.v1.ResourceProviderInfo.Storage";
    fn table() -> &'static Table { &TABLE_41 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_42: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Value>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::value::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "scalar", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
    Field { number: 3, name: "ranges", repeated: false, kind: Kind::Message(&TABLE_45), wire: Wire::Bytes },
    Field { number: 4, name: "set", repeated: false, kind: Kind::Message(&TABLE_46), wire: Wire::Bytes },
    Field { number: 5, name: "text", repeated: false, kind: Kind::Message(&TABLE_47), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Value {
    const FULL_NAME: &'static str = "mesos.v1.Value";
    fn table() -> &'static Table { &TABLE_42 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_43: Table = Table {
    size: ::core::mem::size_of::<crate::v1::value::Scalar>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::value::Scalar {
    const FULL_NAME: &'static str = "mesos.v1.Value.Scalar";
    fn table() -> &'static Table { &TABLE_43 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_44: Table = Table {
    size: ::core::mem::size_of::<crate::v1::value::Range>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "begin", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "end", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::value::Range {
    const FULL_NAME: &'static str = "mesos.v1.Value.Range";
    fn table() -> &'static Table { &TABLE_44 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_45: Table = Table {
    size: ::core::mem::size_of::<crate::v1::value::Ranges>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "range", repeated: true, kind: Kind::Message(&TABLE_44), wire: Wire::Bytes },
],
};
impl Message for crate::v1::value::Ranges {
    const FULL_NAME: &'static str = "mesos.v1.Value.Ranges";
    fn table() -> &'static Table { &TABLE_45 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_46: Table = Table {
    size: ::core::mem::size_of::<crate::v1::value::Set>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "item", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::value::Set {
    const FULL_NAME: &'static str = "mesos.v1.Value.Set";
    fn table() -> &'static Table { &TABLE_46 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_47: Table = Table {
    size: ::core::mem::size_of::<crate::v1::value::Text>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::value::Text {
    const FULL_NAME: &'static str = "mesos.v1.Value.Text";
    fn table() -> &'static Table { &TABLE_47 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_48: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Attribute>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::value::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "scalar", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
    Field { number: 4, name: "ranges", repeated: false, kind: Kind::Message(&TABLE_45), wire: Wire::Bytes },
    Field { number: 5, name: "text", repeated: false, kind: Kind::Message(&TABLE_47), wire: Wire::Bytes },
    Field { number: 6, name: "set", repeated: false, kind: Kind::Message(&TABLE_46), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Attribute {
    const FULL_NAME: &'static str = "mesos.v1.Attribute";
    fn table() -> &'static Table { &TABLE_48 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_49: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Resource>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::value::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "scalar", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
    Field { number: 4, name: "ranges", repeated: false, kind: Kind::Message(&TABLE_45), wire: Wire::Bytes },
    Field { number: 5, name: "set", repeated: false, kind: Kind::Message(&TABLE_46), wire: Wire::Bytes },
    Field { number: 6, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "disk", repeated: false, kind: Kind::Message(&TABLE_52), wire: Wire::Bytes },
    Field { number: 8, name: "reservation", repeated: false, kind: Kind::Message(&TABLE_51), wire: Wire::Bytes },
    Field { number: 9, name: "revocable", repeated: false, kind: Kind::Message(&TABLE_57), wire: Wire::Bytes },
    Field { number: 10, name: "shared", repeated: false, kind: Kind::Message(&TABLE_58), wire: Wire::Bytes },
    Field { number: 11, name: "allocation_info", repeated: false, kind: Kind::Message(&TABLE_50), wire: Wire::Bytes },
    Field { number: 12, name: "provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 13, name: "reservations", repeated: true, kind: Kind::Message(&TABLE_51), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Resource {
    const FULL_NAME: &'static str = "mesos.v1.Resource";
    fn table() -> &'static Table { &TABLE_49 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_50: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::AllocationInfo>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::resource::AllocationInfo {
    const FULL_NAME: &'static str = "mesos.v1.Resource.AllocationInfo";
    fn table() -> &'static Table { &TABLE_50 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_51: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::ReservationInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 3, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::resource::reservation_info::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::resource::ReservationInfo {
    const FULL_NAME: &'static str = "mesos.v1.Resource.ReservationInfo";
    fn table() -> &'static Table { &TABLE_51 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_52: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::DiskInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "persistence", repeated: false, kind: Kind::Message(&TABLE_53), wire: Wire::Bytes },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_117), wire: Wire::Bytes },
    Field { number: 3, name: "source", repeated: false, kind: Kind::Message(&TABLE_54), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource::DiskInfo {
    const FULL_NAME: &'static str = "mesos.v1.Resource.DiskInfo";
    fn table() -> &'static Table { &TABLE_52 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_53: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::disk_info::Persistence>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::resource::disk_info::Persistence {
    const FULL_NAME: &'static str = "mesos.v1.Resource.DiskInfo.Persistence";
    fn table() -> &'static Table { &TABLE_53 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_54: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::disk_info::Source>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::v1::resource::disk_info::source::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "path", repeated: false, kind: Kind::Message(&TABLE_55), wire: Wire::Bytes },
    Field { number: 3, name: "mount", repeated: false, kind: Kind::Message(&TABLE_56), wire: Wire::Bytes },
    Field { number: 4, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "metadata", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 6, name: "profile", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "vendor", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::resource::disk_info::Source {
    const FULL_NAME: &'static str = "mesos.v1.Resource.DiskInfo.Source";
    fn table() -> &'static Table { &TABLE_54 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_55: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::disk_info::source::Path>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "root", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::resource::disk_info::source::Path {
    const FULL_NAME: &'static str = "mesos.v1.Resource.DiskInfo.Source.Path";
    fn table() -> &'static Table { &TABLE_55 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_56: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::disk_info::source::Mount>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "root", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::resource::disk_info::source::Mount {
    const FULL_NAME: &'static str = "mesos.v1.Resource.DiskInfo.Source.Mount";
    fn table() -> &'static Table { &TABLE_56 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_57: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::RevocableInfo>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::resource::RevocableInfo {
    const FULL_NAME: &'static str = "mesos.v1.Resource.RevocableInfo";
    fn table() -> &'static Table { &TABLE_57 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_58: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource::SharedInfo>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::resource::SharedInfo {
    const FULL_NAME: &'static str = "mesos.v1.Resource.SharedInfo";
    fn table() -> &'static Table { &TABLE_58 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_59: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TrafficControlStatistics>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "backlog", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "drops", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "overlimits", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "packets", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "qlen", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "ratebps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "ratepps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "requeues", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::TrafficControlStatistics {
    const FULL_NAME: &'static str = "mesos.v1.TrafficControlStatistics";
    fn table() -> &'static Table { &TABLE_59 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_60: Table = Table {
    size: ::core::mem::size_of::<crate::v1::IpStatistics>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "Forwarding", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "DefaultTTL", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "InReceives", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "InHdrErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "InAddrErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "ForwDatagrams", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "InUnknownProtos", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "InDiscards", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "InDelivers", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "OutRequests", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 11, name: "OutDiscards", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 12, name: "OutNoRoutes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 13, name: "ReasmTimeout", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 14, name: "ReasmReqds", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 15, name: "ReasmOKs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 16, name: "ReasmFails", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 17, name: "FragOKs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 18, name: "FragFails", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 19, name: "FragCreates", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::IpStatistics {
    const FULL_NAME: &'static str = "mesos.v1.IpStatistics";
    fn table() -> &'static Table { &TABLE_60 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_61: Table = Table {
    size: ::core::mem::size_of::<crate::v1::IcmpStatistics>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "InMsgs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "InErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "InCsumErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "InDestUnreachs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "InTimeExcds", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "InParmProbs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "InSrcQuenchs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "InRedirects", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "InEchos", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "InEchoReps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 11, name: "InTimestamps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 12, name: "InTimestampReps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 13, name: "InAddrMasks", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 14, name: "InAddrMaskReps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 15, name: "OutMsgs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 16, name: "OutErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 17, name: "OutDestUnreachs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 18, name: "OutTimeExcds", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 19, name: "OutParmProbs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 20, name: "OutSrcQuenchs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 21, name: "OutRedirects", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 22, name: "OutEchos", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 23, name: "OutEchoReps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 24, name: "OutTimestamps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 25, name: "OutTimestampReps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 26, name: "OutAddrMasks", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 27, name: "OutAddrMaskReps", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::IcmpStatistics {
    const FULL_NAME: &'static str = "mesos.v1.IcmpStatistics";
    fn table() -> &'static Table { &TABLE_61 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_62: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TcpStatistics>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "RtoAlgorithm", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "RtoMin", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "RtoMax", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "MaxConn", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "ActiveOpens", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "PassiveOpens", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "AttemptFails", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "EstabResets", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "CurrEstab", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "InSegs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 11, name: "OutSegs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 12, name: "RetransSegs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 13, name: "InErrs", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 14, name: "OutRsts", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 15, name: "InCsumErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::TcpStatistics {
    const FULL_NAME: &'static str = "mesos.v1.TcpStatistics";
    fn table() -> &'static Table { &TABLE_62 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_63: Table = Table {
    size: ::core::mem::size_of::<crate::v1::UdpStatistics>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "InDatagrams", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "NoPorts", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "InErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "OutDatagrams", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "RcvbufErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "SndbufErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "InCsumErrors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "IgnoredMulti", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::UdpStatistics {
    const FULL_NAME: &'static str = "mesos.v1.UdpStatistics";
    fn table() -> &'static Table { &TABLE_63 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_64: Table = Table {
    size: ::core::mem::size_of::<crate::v1::SnmpStatistics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "ip_stats", repeated: false, kind: Kind::Message(&TABLE_60), wire: Wire::Bytes },
    Field { number: 2, name: "icmp_stats", repeated: false, kind: Kind::Message(&TABLE_61), wire: Wire::Bytes },
    Field { number: 3, name: "tcp_stats", repeated: false, kind: Kind::Message(&TABLE_62), wire: Wire::Bytes },
    Field { number: 4, name: "udp_stats", repeated: false, kind: Kind::Message(&TABLE_63), wire: Wire::Bytes },
],
};
impl Message for crate::v1::SnmpStatistics {
    const FULL_NAME: &'static str = "mesos.v1.SNMPStatistics";
    fn table() -> &'static Table { &TABLE_64 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_65: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DiskStatistics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "source", repeated: false, kind: Kind::Message(&TABLE_54), wire: Wire::Bytes },
    Field { number: 2, name: "persistence", repeated: false, kind: Kind::Message(&TABLE_53), wire: Wire::Bytes },
    Field { number: 3, name: "limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "used_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::DiskStatistics {
    const FULL_NAME: &'static str = "mesos.v1.DiskStatistics";
    fn table() -> &'static Table { &TABLE_65 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_66: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ResourceStatistics>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "timestamp", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 2, name: "cpus_user_time_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "cpus_system_time_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 4, name: "cpus_limit", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 5, name: "mem_rss_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "mem_limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "cpus_nr_periods", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "cpus_nr_throttled", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "cpus_throttled_time_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 10, name: "mem_file_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 11, name: "mem_anon_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 12, name: "mem_mapped_file_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 13, name: "perf", repeated: false, kind: Kind::Message(&TABLE_70), wire: Wire::Bytes },
    Field { number: 14, name: "net_rx_packets", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 15, name: "net_rx_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 16, name: "net_rx_errors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 17, name: "net_rx_dropped", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 18, name: "net_tx_packets", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 19, name: "net_tx_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 20, name: "net_tx_errors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 21, name: "net_tx_dropped", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 22, name: "net_tcp_rtt_microsecs_p50", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 23, name: "net_tcp_rtt_microsecs_p90", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 24, name: "net_tcp_rtt_microsecs_p95", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 25, name: "net_tcp_rtt_microsecs_p99", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 26, name: "disk_limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 27, name: "disk_used_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 28, name: "net_tcp_active_connections", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 29, name: "net_tcp_time_wait_connections", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 30, name: "processes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 31, name: "threads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 32, name: "mem_low_pressure_counter", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 33, name: "mem_medium_pressure_counter", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 34, name: "mem_critical_pressure_counter", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 35, name: "net_traffic_control_statistics", repeated: true, kind: Kind::Message(&TABLE_59), wire: Wire::Bytes },
    Field { number: 36, name: "mem_total_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 37, name: "mem_total_memsw_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 38, name: "mem_soft_limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 39, name: "mem_cache_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 40, name: "mem_swap_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 41, name: "mem_unevictable_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 42, name: "net_snmp_statistics", repeated: false, kind: Kind::Message(&TABLE_64), wire: Wire::Bytes },
    Field { number: 43, name: "disk_statistics", repeated: true, kind: Kind::Message(&TABLE_65), wire: Wire::Bytes },
    Field { number: 44, name: "blkio_statistics", repeated: false, kind: Kind::Message(&TABLE_149), wire: Wire::Bytes },
    Field { number: 45, name: "cpus_soft_limit", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::ResourceStatistics {
    const FULL_NAME: &'static str = "mesos.v1.ResourceStatistics";
    fn table() -> &'static Table { &TABLE_66 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_67: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ResourceUsage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executors", repeated: true, kind: Kind::Message(&TABLE_68), wire: Wire::Bytes },
    Field { number: 2, name: "total", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::ResourceUsage {
    const FULL_NAME: &'static str = "mesos.v1.ResourceUsage";
    fn table() -> &'static Table { &TABLE_67 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_68: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_usage::Executor>(),
    required: 9,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_info", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 2, name: "allocated", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "statistics", repeated: false, kind: Kind::Message(&TABLE_66), wire: Wire::Bytes },
    Field { number: 4, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 5, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_69), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_usage::Executor {
    const FULL_NAME: &'static str = "mesos.v1.ResourceUsage.Executor";
    fn table() -> &'static Table { &TABLE_68 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_69: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_usage::executor::Task>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 4, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_usage::executor::Task {
    const FULL_NAME: &'static str = "mesos.v1.ResourceUsage.Executor.Task";
    fn table() -> &'static Table { &TABLE_69 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_70: Table = Table {
    size: ::core::mem::size_of::<crate::v1::PerfStatistics>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "timestamp", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 2, name: "duration", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "cycles", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "stalled_cycles_frontend", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "stalled_cycles_backend", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "instructions", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "cache_references", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "cache_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "branches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "branch_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 11, name: "bus_cycles", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 12, name: "ref_cycles", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 13, name: "cpu_clock", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 14, name: "task_clock", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 15, name: "page_faults", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 16, name: "minor_faults", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 17, name: "major_faults", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 18, name: "context_switches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 19, name: "cpu_migrations", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 20, name: "alignment_faults", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 21, name: "emulation_faults", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 22, name: "l1_dcache_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 23, name: "l1_dcache_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 24, name: "l1_dcache_stores", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 25, name: "l1_dcache_store_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 26, name: "l1_dcache_prefetches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 27, name: "l1_dcache_prefetch_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 28, name: "l1_icache_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 29, name: "l1_icache_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 30, name: "l1_icache_prefetches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 31, name: "l1_icache_prefetch_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 32, name: "llc_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 33, name: "llc_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 34, name: "llc_stores", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 35, name: "llc_store_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 36, name: "llc_prefetches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 37, name: "llc_prefetch_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 38, name: "dtlb_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 39, name: "dtlb_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 40, name: "dtlb_stores", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 41, name: "dtlb_store_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 42, name: "dtlb_prefetches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 43, name: "dtlb_prefetch_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 44, name: "itlb_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 45, name: "itlb_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 46, name: "branch_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 47, name: "branch_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 48, name: "node_loads", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 49, name: "node_load_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 50, name: "node_stores", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 51, name: "node_store_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 52, name: "node_prefetches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 53, name: "node_prefetch_misses", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::PerfStatistics {
    const FULL_NAME: &'static str = "mesos.v1.PerfStatistics";
    fn table() -> &'static Table { &TABLE_70 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_71: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Request>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Request {
    const FULL_NAME: &'static str = "mesos.v1.Request";
    fn table() -> &'static Table { &TABLE_71 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_72: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Offer>(),
    required: 15,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 4, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 6, name: "executor_ids", repeated: true, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 7, name: "attributes", repeated: true, kind: Kind::Message(&TABLE_48), wire: Wire::Bytes },
    Field { number: 8, name: "url", repeated: false, kind: Kind::Message(&TABLE_11), wire: Wire::Bytes },
    Field { number: 9, name: "unavailability", repeated: false, kind: Kind::Message(&TABLE_12), wire: Wire::Bytes },
    Field { number: 10, name: "allocation_info", repeated: false, kind: Kind::Message(&TABLE_50), wire: Wire::Bytes },
    Field { number: 11, name: "domain", repeated: false, kind: Kind::Message(&TABLE_30), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Offer {
    const FULL_NAME: &'static str = "mesos.v1.Offer";
    fn table() -> &'static Table { &TABLE_72 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_73: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::Operation>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 32767, any: |number| crate::v1::offer::operation::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "launch", repeated: false, kind: Kind::Message(&TABLE_74), wire: Wire::Bytes },
    Field { number: 3, name: "reserve", repeated: false, kind: Kind::Message(&TABLE_76), wire: Wire::Bytes },
    Field { number: 4, name: "unreserve", repeated: false, kind: Kind::Message(&TABLE_77), wire: Wire::Bytes },
    Field { number: 5, name: "create", repeated: false, kind: Kind::Message(&TABLE_78), wire: Wire::Bytes },
    Field { number: 6, name: "destroy", repeated: false, kind: Kind::Message(&TABLE_79), wire: Wire::Bytes },
    Field { number: 7, name: "launch_group", repeated: false, kind: Kind::Message(&TABLE_75), wire: Wire::Bytes },
    Field { number: 8, name: "create_volume", repeated: false, kind: Kind::Message(&TABLE_80), wire: Wire::Bytes },
    Field { number: 9, name: "destroy_volume", repeated: false, kind: Kind::Message(&TABLE_81), wire: Wire::Bytes },
    Field { number: 10, name: "create_block", repeated: false, kind: Kind::Message(&TABLE_82), wire: Wire::Bytes },
    Field { number: 11, name: "destroy_block", repeated: false, kind: Kind::Message(&TABLE_83), wire: Wire::Bytes },
    Field { number: 12, name: "id", repeated: false, kind: Kind::Message(&TABLE_7), wire: Wire::Bytes },
    Field { number: 13, name: "grow_volume", repeated: false, kind: Kind::Message(&TABLE_84), wire: Wire::Bytes },
    Field { number: 14, name: "shrink_volume", repeated: false, kind: Kind::Message(&TABLE_85), wire: Wire::Bytes },
    Field { number: 15, name: "create_disk", repeated: false, kind: Kind::Message(&TABLE_86), wire: Wire::Bytes },
    Field { number: 16, name: "destroy_disk", repeated: false, kind: Kind::Message(&TABLE_87), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::Operation {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation";
    fn table() -> &'static Table { &TABLE_73 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_74: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::Launch>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_infos", repeated: true, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::Launch {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.Launch";
    fn table() -> &'static Table { &TABLE_74 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_75: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::LaunchGroup>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 2, name: "task_group", repeated: false, kind: Kind::Message(&TABLE_90), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::LaunchGroup {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.LaunchGroup";
    fn table() -> &'static Table { &TABLE_75 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_76: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::Reserve>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 2, name: "source", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::Reserve {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.Reserve";
    fn table() -> &'static Table { &TABLE_76 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_77: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::Unreserve>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::Unreserve {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.Unreserve";
    fn table() -> &'static Table { &TABLE_77 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_78: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::Create>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::Create {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.Create";
    fn table() -> &'static Table { &TABLE_78 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_79: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::Destroy>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::Destroy {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.Destroy";
    fn table() -> &'static Table { &TABLE_79 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_80: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::CreateVolume>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "source", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 2, name: "target_type", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::v1::resource::disk_info::source::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::offer::operation::CreateVolume {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.CreateVolume";
    fn table() -> &'static Table { &TABLE_80 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_81: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::DestroyVolume>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::DestroyVolume {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.DestroyVolume";
    fn table() -> &'static Table { &TABLE_81 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_82: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::CreateBlock>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "source", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::CreateBlock {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.CreateBlock";
    fn table() -> &'static Table { &TABLE_82 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_83: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::DestroyBlock>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "block", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::DestroyBlock {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.DestroyBlock";
    fn table() -> &'static Table { &TABLE_83 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_84: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::GrowVolume>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 2, name: "addition", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::GrowVolume {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.GrowVolume";
    fn table() -> &'static Table { &TABLE_84 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_85: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::ShrinkVolume>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 2, name: "subtract", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::ShrinkVolume {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.ShrinkVolume";
    fn table() -> &'static Table { &TABLE_85 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_86: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::CreateDisk>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "source", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 2, name: "target_type", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::v1::resource::disk_info::source::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "target_profile", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::offer::operation::CreateDisk {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.CreateDisk";
    fn table() -> &'static Table { &TABLE_86 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_87: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer::operation::DestroyDisk>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "source", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer::operation::DestroyDisk {
    const FULL_NAME: &'static str = "mesos.v1.Offer.Operation.DestroyDisk";
    fn table() -> &'static Table { &TABLE_87 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_88: Table = Table {
    size: ::core::mem::size_of::<crate::v1::InverseOffer>(),
    required: 21,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
    Field { number: 2, name: "url", repeated: false, kind: Kind::Message(&TABLE_11), wire: Wire::Bytes },
    Field { number: 3, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 4, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 5, name: "unavailability", repeated: false, kind: Kind::Message(&TABLE_12), wire: Wire::Bytes },
    Field { number: 6, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::InverseOffer {
    const FULL_NAME: &'static str = "mesos.v1.InverseOffer";
    fn table() -> &'static Table { &TABLE_88 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_89: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TaskInfo>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 4, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 5, name: "executor", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 6, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 7, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 8, name: "health_check", repeated: false, kind: Kind::Message(&TABLE_23), wire: Wire::Bytes },
    Field { number: 9, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
    Field { number: 10, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 11, name: "discovery", repeated: false, kind: Kind::Message(&TABLE_155), wire: Wire::Bytes },
    Field { number: 12, name: "kill_policy", repeated: false, kind: Kind::Message(&TABLE_26), wire: Wire::Bytes },
    Field { number: 13, name: "check", repeated: false, kind: Kind::Message(&TABLE_19), wire: Wire::Bytes },
    Field { number: 14, name: "max_completion_time", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
    Field { number: 15, name: "limits", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::value::Scalar)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::TaskInfo {
    const FULL_NAME: &'static str = "mesos.v1.TaskInfo";
    fn table() -> &'static Table { &TABLE_89 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_90: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TaskGroupInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
],
};
impl Message for crate::v1::TaskGroupInfo {
    const FULL_NAME: &'static str = "mesos.v1.TaskGroupInfo";
    fn table() -> &'static Table { &TABLE_90 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_91: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Task>(),
    required: 55,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 4, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 5, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 6, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 7, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 8, name: "statuses", repeated: true, kind: Kind::Message(&TABLE_100), wire: Wire::Bytes },
    Field { number: 9, name: "status_update_state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 10, name: "status_update_uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 11, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 12, name: "discovery", repeated: false, kind: Kind::Message(&TABLE_155), wire: Wire::Bytes },
    Field { number: 13, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
    Field { number: 14, name: "user", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 15, name: "health_check", repeated: false, kind: Kind::Message(&TABLE_23), wire: Wire::Bytes },
    Field { number: 16, name: "kill_policy", repeated: false, kind: Kind::Message(&TABLE_26), wire: Wire::Bytes },
    Field { number: 17, name: "limits", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::value::Scalar)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::Task {
    const FULL_NAME: &'static str = "mesos.v1.Task";
    fn table() -> &'static Table { &TABLE_91 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_92: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TaskResourceLimitation>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::TaskResourceLimitation {
    const FULL_NAME: &'static str = "mesos.v1.TaskResourceLimitation";
    fn table() -> &'static Table { &TABLE_92 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_93: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Uuid>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::Uuid {
    const FULL_NAME: &'static str = "mesos.v1.UUID";
    fn table() -> &'static Table { &TABLE_93 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_94: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Operation>(),
    required: 44,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 3, name: "info", repeated: false, kind: Kind::Message(&TABLE_73), wire: Wire::Bytes },
    Field { number: 4, name: "latest_status", repeated: false, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
    Field { number: 5, name: "statuses", repeated: true, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
    Field { number: 6, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Operation {
    const FULL_NAME: &'static str = "mesos.v1.Operation";
    fn table() -> &'static Table { &TABLE_94 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_95: Table = Table {
    size: ::core::mem::size_of::<crate::v1::OperationStatus>(),
    required: 2,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operation_id", repeated: false, kind: Kind::Message(&TABLE_7), wire: Wire::Bytes },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 1023, any: |number| crate::v1::OperationState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "converted_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 5, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 6, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 7, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
],
};
impl Message for crate::v1::OperationStatus {
    const FULL_NAME: &'static str = "mesos.v1.OperationStatus";
    fn table() -> &'static Table { &TABLE_95 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_96: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CheckStatusInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::check_info::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "command", repeated: false, kind: Kind::Message(&TABLE_97), wire: Wire::Bytes },
    Field { number: 3, name: "http", repeated: false, kind: Kind::Message(&TABLE_98), wire: Wire::Bytes },
    Field { number: 4, name: "tcp", repeated: false, kind: Kind::Message(&TABLE_99), wire: Wire::Bytes },
],
};
impl Message for crate::v1::CheckStatusInfo {
    const FULL_NAME: &'static str = "mesos.v1.CheckStatusInfo";
    fn table() -> &'static Table { &TABLE_96 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_97: Table = Table {
    size: ::core::mem::size_of::<crate::v1::check_status_info::Command>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "exit_code", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::check_status_info::Command {
    const FULL_NAME: &'static str = "mesos.v1.CheckStatusInfo.Command";
    fn table() -> &'static Table { &TABLE_97 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_98: Table = Table {
    size: ::core::mem::size_of::<crate::v1::check_status_info::Http>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "status_code", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::check_status_info::Http {
    const FULL_NAME: &'static str = "mesos.v1.CheckStatusInfo.Http";
    fn table() -> &'static Table { &TABLE_98 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_99: Table = Table {
    size: ::core::mem::size_of::<crate::v1::check_status_info::Tcp>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "succeeded", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::check_status_info::Tcp {
    const FULL_NAME: &'static str = "mesos.v1.CheckStatusInfo.Tcp";
    fn table() -> &'static Table { &TABLE_99 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_100: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TaskStatus>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 4, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 6, name: "timestamp", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 7, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 8, name: "healthy", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "source", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::task_status::Source::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 10, name: "reason", repeated: false, kind: Kind::Enum(Numbers { small: 34359738367, any: |number| crate::v1::task_status::Reason::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 11, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 12, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 13, name: "container_status", repeated: false, kind: Kind::Message(&TABLE_141), wire: Wire::Bytes },
    Field { number: 14, name: "unreachable_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 15, name: "check_status", repeated: false, kind: Kind::Message(&TABLE_96), wire: Wire::Bytes },
    Field { number: 16, name: "limitation", repeated: false, kind: Kind::Message(&TABLE_92), wire: Wire::Bytes },
],
};
impl Message for crate::v1::TaskStatus {
    const FULL_NAME: &'static str = "mesos.v1.TaskStatus";
    fn table() -> &'static Table { &TABLE_100 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_101: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Filters>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "refuse_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::Filters {
    const FULL_NAME: &'static str = "mesos.v1.Filters";
    fn table() -> &'static Table { &TABLE_101 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_102: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Environment>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "variables", repeated: true, kind: Kind::Message(&TABLE_103), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Environment {
    const FULL_NAME: &'static str = "mesos.v1.Environment";
    fn table() -> &'static Table { &TABLE_102 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_103: Table = Table {
    size: ::core::mem::size_of::<crate::v1::environment::Variable>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::environment::variable::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 4, name: "secret", repeated: false, kind: Kind::Message(&TABLE_108), wire: Wire::Bytes },
],
};
impl Message for crate::v1::environment::Variable {
    const FULL_NAME: &'static str = "mesos.v1.Environment.Variable";
    fn table() -> &'static Table { &TABLE_103 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_104: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Parameter>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::Parameter {
    const FULL_NAME: &'static str = "mesos.v1.Parameter";
    fn table() -> &'static Table { &TABLE_104 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_105: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Parameters>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "parameter", repeated: true, kind: Kind::Message(&TABLE_104), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Parameters {
    const FULL_NAME: &'static str = "mesos.v1.Parameters";
    fn table() -> &'static Table { &TABLE_105 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_106: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Credential>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "secret", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::Credential {
    const FULL_NAME: &'static str = "mesos.v1.Credential";
    fn table() -> &'static Table { &TABLE_106 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_107: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Credentials>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "credentials", repeated: true, kind: Kind::Message(&TABLE_106), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Credentials {
    const FULL_NAME: &'static str = "mesos.v1.Credentials";
    fn table() -> &'static Table { &TABLE_107 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_108: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Secret>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::secret::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "reference", repeated: false, kind: Kind::Message(&TABLE_109), wire: Wire::Bytes },
    Field { number: 3, name: "value", repeated: false, kind: Kind::Message(&TABLE_110), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Secret {
    const FULL_NAME: &'static str = "mesos.v1.Secret";
    fn table() -> &'static Table { &TABLE_108 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_109: Table = Table {
    size: ::core::mem::size_of::<crate::v1::secret::Reference>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::secret::Reference {
    const FULL_NAME: &'static str = "mesos.v1.Secret.Reference";
    fn table() -> &'static Table { &TABLE_109 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_110: Table = Table {
    size: ::core::mem::size_of::<crate::v1::secret::Value>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::secret::Value {
    const FULL_NAME: &'static str = "mesos.v1.Secret.Value";
    fn table() -> &'static Table { &TABLE_110 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_111: Table = Table {
    size: ::core::mem::size_of::<crate::v1::RateLimit>(),
    required: 2,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "qps", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 2, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "capacity", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::RateLimit {
    const FULL_NAME: &'static str = "mesos.v1.RateLimit";
    fn table() -> &'static Table { &TABLE_111 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_112: Table = Table {
    size: ::core::mem::size_of::<crate::v1::RateLimits>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "limits", repeated: true, kind: Kind::Message(&TABLE_111), wire: Wire::Bytes },
    Field { number: 2, name: "aggregate_default_qps", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "aggregate_default_capacity", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::RateLimits {
    const FULL_NAME: &'static str = "mesos.v1.RateLimits";
    fn table() -> &'static Table { &TABLE_112 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_113: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Image>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 6, any: |number| crate::v1::image::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "appc", repeated: false, kind: Kind::Message(&TABLE_114), wire: Wire::Bytes },
    Field { number: 3, name: "docker", repeated: false, kind: Kind::Message(&TABLE_115), wire: Wire::Bytes },
    Field { number: 4, name: "cached", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::Image {
    const FULL_NAME: &'static str = "mesos.v1.Image";
    fn table() -> &'static Table { &TABLE_113 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_114: Table = Table {
    size: ::core::mem::size_of::<crate::v1::image::Appc>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
],
};
impl Message for crate::v1::image::Appc {
    const FULL_NAME: &'static str = "mesos.v1.Image.Appc";
    fn table() -> &'static Table { &TABLE_114 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_115: Table = Table {
    size: ::core::mem::size_of::<crate::v1::image::Docker>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "credential", repeated: false, kind: Kind::Message(&TABLE_106), wire: Wire::Bytes },
    Field { number: 3, name: "config", repeated: false, kind: Kind::Message(&TABLE_108), wire: Wire::Bytes },
],
};
impl Message for crate::v1::image::Docker {
    const FULL_NAME: &'static str = "mesos.v1.Image.Docker";
    fn table() -> &'static Table { &TABLE_115 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_116: Table = Table {
    size: ::core::mem::size_of::<crate::v1::MountPropagation>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "mode", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::mount_propagation::Mode::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::MountPropagation {
    const FULL_NAME: &'static str = "mesos.v1.MountPropagation";
    fn table() -> &'static Table { &TABLE_116 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_117: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Volume>(),
    required: 5,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "host_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "mode", repeated: false, kind: Kind::Enum(Numbers { small: 6, any: |number| crate::v1::volume::Mode::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 4, name: "image", repeated: false, kind: Kind::Message(&TABLE_113), wire: Wire::Bytes },
    Field { number: 5, name: "source", repeated: false, kind: Kind::Message(&TABLE_118), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Volume {
    const FULL_NAME: &'static str = "mesos.v1.Volume";
    fn table() -> &'static Table { &TABLE_117 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_118: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::Source>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 63, any: |number| crate::v1::volume::source::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "docker_volume", repeated: false, kind: Kind::Message(&TABLE_119), wire: Wire::Bytes },
    Field { number: 3, name: "sandbox_path", repeated: false, kind: Kind::Message(&TABLE_121), wire: Wire::Bytes },
    Field { number: 4, name: "secret", repeated: false, kind: Kind::Message(&TABLE_108), wire: Wire::Bytes },
    Field { number: 5, name: "host_path", repeated: false, kind: Kind::Message(&TABLE_120), wire: Wire::Bytes },
    Field { number: 6, name: "csi_volume", repeated: false, kind: Kind::Message(&TABLE_122), wire: Wire::Bytes },
],
};
impl Message for crate::v1::volume::Source {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source";
    fn table() -> &'static Table { &TABLE_118 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_119: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::DockerVolume>(),
    required: 2,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "driver", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "driver_options", repeated: false, kind: Kind::Message(&TABLE_105), wire: Wire::Bytes },
],
};
impl Message for crate::v1::volume::source::DockerVolume {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.DockerVolume";
    fn table() -> &'static Table { &TABLE_119 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_120: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::HostPath>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "mount_propagation", repeated: false, kind: Kind::Message(&TABLE_116), wire: Wire::Bytes },
],
};
impl Message for crate::v1::volume::source::HostPath {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.HostPath";
    fn table() -> &'static Table { &TABLE_120 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_121: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::SandboxPath>(),
    required: 2,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::volume::source::sandbox_path::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::volume::source::SandboxPath {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.SandboxPath";
    fn table() -> &'static Table { &TABLE_121 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_122: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::CsiVolume>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "plugin_name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "static_provisioning", repeated: false, kind: Kind::Message(&TABLE_127), wire: Wire::Bytes },
],
};
impl Message for crate::v1::volume::source::CsiVolume {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.CSIVolume";
    fn table() -> &'static Table { &TABLE_122 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_123: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::csi_volume::VolumeCapability>(),
    required: 4,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "block", repeated: false, kind: Kind::Message(&TABLE_124), wire: Wire::Bytes },
    Field { number: 2, name: "mount", repeated: false, kind: Kind::Message(&TABLE_125), wire: Wire::Bytes },
    Field { number: 3, name: "access_mode", repeated: false, kind: Kind::Message(&TABLE_126), wire: Wire::Bytes },
],
};
impl Message for crate::v1::volume::source::csi_volume::VolumeCapability {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.CSIVolume.VolumeCapability";
    fn table() -> &'static Table { &TABLE_123 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_124: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::csi_volume::volume_capability::BlockVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::volume::source::csi_volume::volume_capability::BlockVolume {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.CSIVolume.VolumeCapability.BlockVolume";
    fn table() -> &'static Table { &TABLE_124 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_125: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::csi_volume::volume_capability::MountVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "fs_type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "mount_flags", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::volume::source::csi_volume::volume_capability::MountVolume {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.CSIVolume.VolumeCapability.MountVolume";
    fn table() -> &'static Table { &TABLE_125 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_126: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::csi_volume::volume_capability::AccessMode>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "mode", repeated: false, kind: Kind::Enum(Numbers { small: 63, any: |number| crate::v1::volume::source::csi_volume::volume_capability::access_mode::Mode::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::volume::source::csi_volume::volume_capability::AccessMode {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.CSIVolume.VolumeCapability.AccessMode";
    fn table() -> &'static Table { &TABLE_126 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_127: Table = Table {
    size: ::core::mem::size_of::<crate::v1::volume::source::csi_volume::StaticProvisioning>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_123), wire: Wire::Bytes },
    Field { number: 3, name: "node_stage_secrets", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::Secret)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_108), wire: Wire::Bytes },
] }), wire: Wire::Other },
    Field { number: 4, name: "node_publish_secrets", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::Secret)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_108), wire: Wire::Bytes },
] }), wire: Wire::Other },
    Field { number: 5, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::v1::volume::source::csi_volume::StaticProvisioning {
    const FULL_NAME: &'static str = "mesos.v1.Volume.Source.CSIVolume.StaticProvisioning";
    fn table() -> &'static Table { &TABLE_127 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_128: Table = Table {
    size: ::core::mem::size_of::<crate::v1::NetworkInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 3, name: "groups", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
    Field { number: 5, name: "ip_addresses", repeated: true, kind: Kind::Message(&TABLE_129), wire: Wire::Bytes },
    Field { number: 6, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "port_mappings", repeated: true, kind: Kind::Message(&TABLE_130), wire: Wire::Bytes },
],
};
impl Message for crate::v1::NetworkInfo {
    const FULL_NAME: &'static str = "mesos.v1.NetworkInfo";
    fn table() -> &'static Table { &TABLE_128 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_129: Table = Table {
    size: ::core::mem::size_of::<crate::v1::network_info::IpAddress>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "protocol", repeated: false, kind: Kind::Enum(Numbers { small: 6, any: |number| crate::v1::network_info::Protocol::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "ip_address", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::network_info::IpAddress {
    const FULL_NAME: &'static str = "mesos.v1.NetworkInfo.IPAddress";
    fn table() -> &'static Table { &TABLE_129 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_130: Table = Table {
    size: ::core::mem::size_of::<crate::v1::network_info::PortMapping>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "host_port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "container_port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "protocol", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::network_info::PortMapping {
    const FULL_NAME: &'static str = "mesos.v1.NetworkInfo.PortMapping";
    fn table() -> &'static Table { &TABLE_130 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_131: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CapabilityInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Enum(Numbers { small: 1, any: |number| crate::v1::capability_info::Capability::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::CapabilityInfo {
    const FULL_NAME: &'static str = "mesos.v1.CapabilityInfo";
    fn table() -> &'static Table { &TABLE_131 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_132: Table = Table {
    size: ::core::mem::size_of::<crate::v1::LinuxInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capability_info", repeated: false, kind: Kind::Message(&TABLE_131), wire: Wire::Bytes },
    Field { number: 2, name: "bounding_capabilities", repeated: false, kind: Kind::Message(&TABLE_131), wire: Wire::Bytes },
    Field { number: 3, name: "effective_capabilities", repeated: false, kind: Kind::Message(&TABLE_131), wire: Wire::Bytes },
    Field { number: 4, name: "share_pid_namespace", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "seccomp", repeated: false, kind: Kind::Message(&TABLE_167), wire: Wire::Bytes },
    Field { number: 6, name: "ipc_mode", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::linux_info::IpcMode::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 7, name: "shm_size", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "share_cgroups", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::LinuxInfo {
    const FULL_NAME: &'static str = "mesos.v1.LinuxInfo";
    fn table() -> &'static Table { &TABLE_132 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_133: Table = Table {
    size: ::core::mem::size_of::<crate::v1::RLimitInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rlimits", repeated: true, kind: Kind::Message(&TABLE_134), wire: Wire::Bytes },
],
};
impl Message for crate::v1::RLimitInfo {
    const FULL_NAME: &'static str = "mesos.v1.RLimitInfo";
    fn table() -> &'static Table { &TABLE_133 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_134: Table = Table {
    size: ::core::mem::size_of::<crate::v1::r_limit_info::RLimit>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 131071, any: |number| crate::v1::r_limit_info::r_limit::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "hard", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "soft", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::r_limit_info::RLimit {
    const FULL_NAME: &'static str = "mesos.v1.RLimitInfo.RLimit";
    fn table() -> &'static Table { &TABLE_134 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_135: Table = Table {
    size: ::core::mem::size_of::<crate::v1::TtyInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "window_size", repeated: false, kind: Kind::Message(&TABLE_136), wire: Wire::Bytes },
],
};
impl Message for crate::v1::TtyInfo {
    const FULL_NAME: &'static str = "mesos.v1.TTYInfo";
    fn table() -> &'static Table { &TABLE_135 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_136: Table = Table {
    size: ::core::mem::size_of::<crate::v1::tty_info::WindowSize>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "rows", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "columns", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::tty_info::WindowSize {
    const FULL_NAME: &'static str = "mesos.v1.TTYInfo.WindowSize";
    fn table() -> &'static Table { &TABLE_136 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_137: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ContainerInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 6, any: |number| crate::v1::container_info::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_117), wire: Wire::Bytes },
    Field { number: 3, name: "docker", repeated: false, kind: Kind::Message(&TABLE_138), wire: Wire::Bytes },
    Field { number: 4, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "mesos", repeated: false, kind: Kind::Message(&TABLE_140), wire: Wire::Bytes },
    Field { number: 7, name: "network_infos", repeated: true, kind: Kind::Message(&TABLE_128), wire: Wire::Bytes },
    Field { number: 8, name: "linux_info", repeated: false, kind: Kind::Message(&TABLE_132), wire: Wire::Bytes },
    Field { number: 9, name: "rlimit_info", repeated: false, kind: Kind::Message(&TABLE_133), wire: Wire::Bytes },
    Field { number: 10, name: "tty_info", repeated: false, kind: Kind::Message(&TABLE_135), wire: Wire::Bytes },
],
};
impl Message for crate::v1::ContainerInfo {
    const FULL_NAME: &'static str = "mesos.v1.ContainerInfo";
    fn table() -> &'static Table { &TABLE_137 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_138: Table = Table {
    size: ::core::mem::size_of::<crate::v1::container_info::DockerInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "image", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "network", repeated: false, kind: Kind::Enum(Numbers { small: 30, any: |number| crate::v1::container_info::docker_info::Network::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "port_mappings", repeated: true, kind: Kind::Message(&TABLE_139), wire: Wire::Bytes },
    Field { number: 4, name: "privileged", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "parameters", repeated: true, kind: Kind::Message(&TABLE_104), wire: Wire::Bytes },
    Field { number: 6, name: "force_pull_image", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "volume_driver", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::container_info::DockerInfo {
    const FULL_NAME: &'static str = "mesos.v1.ContainerInfo.DockerInfo";
    fn table() -> &'static Table { &TABLE_138 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_139: Table = Table {
    size: ::core::mem::size_of::<crate::v1::container_info::docker_info::PortMapping>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "host_port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "container_port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "protocol", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::container_info::docker_info::PortMapping {
    const FULL_NAME: &'static str = "mesos.v1.ContainerInfo.DockerInfo.PortMapping";
    fn table() -> &'static Table { &TABLE_139 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_140: Table = Table {
    size: ::core::mem::size_of::<crate::v1::container_info::MesosInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "image", repeated: false, kind: Kind::Message(&TABLE_113), wire: Wire::Bytes },
],
};
impl Message for crate::v1::container_info::MesosInfo {
    const FULL_NAME: &'static str = "mesos.v1.ContainerInfo.MesosInfo";
    fn table() -> &'static Table { &TABLE_140 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_141: Table = Table {
    size: ::core::mem::size_of::<crate::v1::ContainerStatus>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "network_infos", repeated: true, kind: Kind::Message(&TABLE_128), wire: Wire::Bytes },
    Field { number: 2, name: "cgroup_info", repeated: false, kind: Kind::Message(&TABLE_142), wire: Wire::Bytes },
    Field { number: 3, name: "executor_pid", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::ContainerStatus {
    const FULL_NAME: &'static str = "mesos.v1.ContainerStatus";
    fn table() -> &'static Table { &TABLE_141 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_142: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CgroupInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "net_cls", repeated: false, kind: Kind::Message(&TABLE_150), wire: Wire::Bytes },
],
};
impl Message for crate::v1::CgroupInfo {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo";
    fn table() -> &'static Table { &TABLE_142 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_143: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::Blkio>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::cgroup_info::Blkio {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio";
    fn table() -> &'static Table { &TABLE_143 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_144: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::blkio::Value>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "op", repeated: false, kind: Kind::Enum(Numbers { small: 127, any: |number| crate::v1::cgroup_info::blkio::Operation::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::cgroup_info::blkio::Value {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio.Value";
    fn table() -> &'static Table { &TABLE_144 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_145: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::blkio::Cfq>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::cgroup_info::blkio::Cfq {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio.CFQ";
    fn table() -> &'static Table { &TABLE_145 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_146: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::blkio::cfq::Statistics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "device", repeated: false, kind: Kind::Message(&TABLE_163), wire: Wire::Bytes },
    Field { number: 2, name: "sectors", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "time", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "io_serviced", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
    Field { number: 5, name: "io_service_bytes", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
    Field { number: 6, name: "io_service_time", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
    Field { number: 7, name: "io_wait_time", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
    Field { number: 8, name: "io_merged", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
    Field { number: 9, name: "io_queued", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
],
};
impl Message for crate::v1::cgroup_info::blkio::cfq::Statistics {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio.CFQ.Statistics";
    fn table() -> &'static Table { &TABLE_146 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_147: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::blkio::Throttling>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::cgroup_info::blkio::Throttling {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio.Throttling";
    fn table() -> &'static Table { &TABLE_147 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_148: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::blkio::throttling::Statistics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "device", repeated: false, kind: Kind::Message(&TABLE_163), wire: Wire::Bytes },
    Field { number: 2, name: "io_serviced", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
    Field { number: 3, name: "io_service_bytes", repeated: true, kind: Kind::Message(&TABLE_144), wire: Wire::Bytes },
],
};
impl Message for crate::v1::cgroup_info::blkio::throttling::Statistics {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio.Throttling.Statistics";
    fn table() -> &'static Table { &TABLE_148 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_149: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::blkio::Statistics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "cfq", repeated: true, kind: Kind::Message(&TABLE_146), wire: Wire::Bytes },
    Field { number: 2, name: "cfq_recursive", repeated: true, kind: Kind::Message(&TABLE_146), wire: Wire::Bytes },
    Field { number: 3, name: "throttling", repeated: true, kind: Kind::Message(&TABLE_148), wire: Wire::Bytes },
],
};
impl Message for crate::v1::cgroup_info::blkio::Statistics {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.Blkio.Statistics";
    fn table() -> &'static Table { &TABLE_149 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_150: Table = Table {
    size: ::core::mem::size_of::<crate::v1::cgroup_info::NetCls>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "classid", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::cgroup_info::NetCls {
    const FULL_NAME: &'static str = "mesos.v1.CgroupInfo.NetCls";
    fn table() -> &'static Table { &TABLE_150 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_151: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Labels>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "labels", repeated: true, kind: Kind::Message(&TABLE_152), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Labels {
    const FULL_NAME: &'static str = "mesos.v1.Labels";
    fn table() -> &'static Table { &TABLE_151 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_152: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Label>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::Label {
    const FULL_NAME: &'static str = "mesos.v1.Label";
    fn table() -> &'static Table { &TABLE_152 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_153: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Port>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "number", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "protocol", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "visibility", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::discovery_info::Visibility::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 5, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Port {
    const FULL_NAME: &'static str = "mesos.v1.Port";
    fn table() -> &'static Table { &TABLE_153 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_154: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Ports>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "ports", repeated: true, kind: Kind::Message(&TABLE_153), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Ports {
    const FULL_NAME: &'static str = "mesos.v1.Ports";
    fn table() -> &'static Table { &TABLE_154 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_155: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DiscoveryInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "visibility", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::discovery_info::Visibility::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "environment", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "location", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "ports", repeated: false, kind: Kind::Message(&TABLE_154), wire: Wire::Bytes },
    Field { number: 7, name: "labels", repeated: false, kind: Kind::Message(&TABLE_151), wire: Wire::Bytes },
],
};
impl Message for crate::v1::DiscoveryInfo {
    const FULL_NAME: &'static str = "mesos.v1.DiscoveryInfo";
    fn table() -> &'static Table { &TABLE_155 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_156: Table = Table {
    size: ::core::mem::size_of::<crate::v1::WeightInfo>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "weight", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 2, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::WeightInfo {
    const FULL_NAME: &'static str = "mesos.v1.WeightInfo";
    fn table() -> &'static Table { &TABLE_156 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_157: Table = Table {
    size: ::core::mem::size_of::<crate::v1::VersionInfo>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "build_date", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "build_time", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 4, name: "build_user", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "git_sha", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "git_branch", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "git_tag", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::VersionInfo {
    const FULL_NAME: &'static str = "mesos.v1.VersionInfo";
    fn table() -> &'static Table { &TABLE_157 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_158: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Flag>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::Flag {
    const FULL_NAME: &'static str = "mesos.v1.Flag";
    fn table() -> &'static Table { &TABLE_158 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_159: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Role>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "weight", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 4, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Role {
    const FULL_NAME: &'static str = "mesos.v1.Role";
    fn table() -> &'static Table { &TABLE_159 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_160: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Metric>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::Metric {
    const FULL_NAME: &'static str = "mesos.v1.Metric";
    fn table() -> &'static Table { &TABLE_160 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_161: Table = Table {
    size: ::core::mem::size_of::<crate::v1::FileInfo>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "nlink", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "size", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "mtime", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 5, name: "mode", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "uid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "gid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::FileInfo {
    const FULL_NAME: &'static str = "mesos.v1.FileInfo";
    fn table() -> &'static Table { &TABLE_161 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_162: Table = Table {
    size: ::core::mem::size_of::<crate::v1::Device>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "number", repeated: false, kind: Kind::Message(&TABLE_163), wire: Wire::Bytes },
],
};
impl Message for crate::v1::Device {
    const FULL_NAME: &'static str = "mesos.v1.Device";
    fn table() -> &'static Table { &TABLE_162 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_163: Table = Table {
    size: ::core::mem::size_of::<crate::v1::device::Number>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "major_number", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "minor_number", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::device::Number {
    const FULL_NAME: &'static str = "mesos.v1.Device.Number";
    fn table() -> &'static Table { &TABLE_163 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_164: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DeviceAccess>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "device", repeated: false, kind: Kind::Message(&TABLE_162), wire: Wire::Bytes },
    Field { number: 2, name: "access", repeated: false, kind: Kind::Message(&TABLE_165), wire: Wire::Bytes },
],
};
impl Message for crate::v1::DeviceAccess {
    const FULL_NAME: &'static str = "mesos.v1.DeviceAccess";
    fn table() -> &'static Table { &TABLE_164 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_165: Table = Table {
    size: ::core::mem::size_of::<crate::v1::device_access::Access>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "read", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "write", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "mknod", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::device_access::Access {
    const FULL_NAME: &'static str = "mesos.v1.DeviceAccess.Access";
    fn table() -> &'static Table { &TABLE_165 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_166: Table = Table {
    size: ::core::mem::size_of::<crate::v1::DeviceWhitelist>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "allowed_devices", repeated: true, kind: Kind::Message(&TABLE_164), wire: Wire::Bytes },
],
};
impl Message for crate::v1::DeviceWhitelist {
    const FULL_NAME: &'static str = "mesos.v1.DeviceWhitelist";
    fn table() -> &'static Table { &TABLE_166 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_167: Table = Table {
    size: ::core::mem::size_of::<crate::v1::SeccompInfo>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "profile_name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "unconfined", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::SeccompInfo {
    const FULL_NAME: &'static str = "mesos.v1.SeccompInfo";
    fn table() -> &'static Table { &TABLE_167 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_168: Table = Table {
    size: ::core::mem::size_of::<crate::v1::OfferFilters>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "min_allocatable_resources", repeated: false, kind: Kind::Message(&TABLE_170), wire: Wire::Bytes },
],
};
impl Message for crate::v1::OfferFilters {
    const FULL_NAME: &'static str = "mesos.v1.OfferFilters";
    fn table() -> &'static Table { &TABLE_168 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_169: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer_filters::ResourceQuantities>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "quantities", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::value::Scalar)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::offer_filters::ResourceQuantities {
    const FULL_NAME: &'static str = "mesos.v1.OfferFilters.ResourceQuantities";
    fn table() -> &'static Table { &TABLE_169 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_170: Table = Table {
    size: ::core::mem::size_of::<crate::v1::offer_filters::MinAllocatableResources>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "quantities", repeated: true, kind: Kind::Message(&TABLE_169), wire: Wire::Bytes },
],
};
impl Message for crate::v1::offer_filters::MinAllocatableResources {
    const FULL_NAME: &'static str = "mesos.v1.OfferFilters.MinAllocatableResources";
    fn table() -> &'static Table { &TABLE_170 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_171: Table = Table {
    size: ::core::mem::size_of::<crate::v1::CsiPluginEndpoint>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "csi_service", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::csi_plugin_container_info::Service::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "endpoint", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::CsiPluginEndpoint {
    const FULL_NAME: &'static str = "mesos.v1.CSIPluginEndpoint";
    fn table() -> &'static Table { &TABLE_171 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_172: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::Call>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 8589934591, any: |number| crate::v1::agent::call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "get_metrics", repeated: false, kind: Kind::Message(&TABLE_173), wire: Wire::Bytes },
    Field { number: 3, name: "set_logging_level", repeated: false, kind: Kind::Message(&TABLE_174), wire: Wire::Bytes },
    Field { number: 4, name: "list_files", repeated: false, kind: Kind::Message(&TABLE_175), wire: Wire::Bytes },
    Field { number: 5, name: "read_file", repeated: false, kind: Kind::Message(&TABLE_176), wire: Wire::Bytes },
    Field { number: 6, name: "launch_nested_container", repeated: false, kind: Kind::Message(&TABLE_178), wire: Wire::Bytes },
    Field { number: 7, name: "wait_nested_container", repeated: false, kind: Kind::Message(&TABLE_179), wire: Wire::Bytes },
    Field { number: 8, name: "kill_nested_container", repeated: false, kind: Kind::Message(&TABLE_180), wire: Wire::Bytes },
    Field { number: 9, name: "launch_nested_container_session", repeated: false, kind: Kind::Message(&TABLE_182), wire: Wire::Bytes },
    Field { number: 10, name: "attach_container_input", repeated: false, kind: Kind::Message(&TABLE_183), wire: Wire::Bytes },
    Field { number: 11, name: "attach_container_output", repeated: false, kind: Kind::Message(&TABLE_184), wire: Wire::Bytes },
    Field { number: 12, name: "remove_nested_container", repeated: false, kind: Kind::Message(&TABLE_181), wire: Wire::Bytes },
    Field { number: 13, name: "launch_container", repeated: false, kind: Kind::Message(&TABLE_185), wire: Wire::Bytes },
    Field { number: 14, name: "wait_container", repeated: false, kind: Kind::Message(&TABLE_186), wire: Wire::Bytes },
    Field { number: 15, name: "kill_container", repeated: false, kind: Kind::Message(&TABLE_187), wire: Wire::Bytes },
    Field { number: 16, name: "remove_container", repeated: false, kind: Kind::Message(&TABLE_188), wire: Wire::Bytes },
    Field { number: 17, name: "add_resource_provider_config", repeated: false, kind: Kind::Message(&TABLE_189), wire: Wire::Bytes },
    Field { number: 18, name: "update_resource_provider_config", repeated: false, kind: Kind::Message(&TABLE_190), wire: Wire::Bytes },
    Field { number: 19, name: "remove_resource_provider_config", repeated: false, kind: Kind::Message(&TABLE_191), wire: Wire::Bytes },
    Field { number: 20, name: "get_containers", repeated: false, kind: Kind::Message(&TABLE_177), wire: Wire::Bytes },
    Field { number: 21, name: "prune_images", repeated: false, kind: Kind::Message(&TABLE_193), wire: Wire::Bytes },
    Field { number: 22, name: "mark_resource_provider_gone", repeated: false, kind: Kind::Message(&TABLE_192), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::Call {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call";
    fn table() -> &'static Table { &TABLE_172 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_173: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::GetMetrics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "timeout", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::GetMetrics {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.GetMetrics";
    fn table() -> &'static Table { &TABLE_173 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_174: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::SetLoggingLevel>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "level", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "duration", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::SetLoggingLevel {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.SetLoggingLevel";
    fn table() -> &'static Table { &TABLE_174 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_175: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::ListFiles>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::agent::call::ListFiles {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.ListFiles";
    fn table() -> &'static Table { &TABLE_175 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_176: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::ReadFile>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "offset", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "length", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::agent::call::ReadFile {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.ReadFile";
    fn table() -> &'static Table { &TABLE_176 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_177: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::GetContainers>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "show_nested", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "show_standalone", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::agent::call::GetContainers {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.GetContainers";
    fn table() -> &'static Table { &TABLE_177 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_178: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::LaunchNestedContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 2, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 3, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::LaunchNestedContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.LaunchNestedContainer";
    fn table() -> &'static Table { &TABLE_178 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_179: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::WaitNestedContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::WaitNestedContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.WaitNestedContainer";
    fn table() -> &'static Table { &TABLE_179 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_180: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::KillNestedContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 2, name: "signal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::agent::call::KillNestedContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.KillNestedContainer";
    fn table() -> &'static Table { &TABLE_180 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_181: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::RemoveNestedContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::RemoveNestedContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.RemoveNestedContainer";
    fn table() -> &'static Table { &TABLE_181 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_182: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::LaunchNestedContainerSession>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 2, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 3, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::LaunchNestedContainerSession {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.LaunchNestedContainerSession";
    fn table() -> &'static Table { &TABLE_182 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_183: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::AttachContainerInput>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::agent::call::attach_container_input::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 3, name: "process_io", repeated: false, kind: Kind::Message(&TABLE_216), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::AttachContainerInput {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.AttachContainerInput";
    fn table() -> &'static Table { &TABLE_183 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_184: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::AttachContainerOutput>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::AttachContainerOutput {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.AttachContainerOutput";
    fn table() -> &'static Table { &TABLE_184 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_185: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::LaunchContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 2, name: "command", repeated: false, kind: Kind::Message(&TABLE_27), wire: Wire::Bytes },
    Field { number: 3, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 4, name: "container", repeated: false, kind: Kind::Message(&TABLE_137), wire: Wire::Bytes },
    Field { number: 5, name: "limits", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::value::Scalar)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::agent::call::LaunchContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.LaunchContainer";
    fn table() -> &'static Table { &TABLE_185 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_186: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::WaitContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::WaitContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.WaitContainer";
    fn table() -> &'static Table { &TABLE_186 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_187: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::KillContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 2, name: "signal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::agent::call::KillContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.KillContainer";
    fn table() -> &'static Table { &TABLE_187 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_188: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::RemoveContainer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::RemoveContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.RemoveContainer";
    fn table() -> &'static Table { &TABLE_188 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_189: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::AddResourceProviderConfig>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_40), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::AddResourceProviderConfig {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.AddResourceProviderConfig";
    fn table() -> &'static Table { &TABLE_189 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_190: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::UpdateResourceProviderConfig>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_40), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::UpdateResourceProviderConfig {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.UpdateResourceProviderConfig";
    fn table() -> &'static Table { &TABLE_190 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_191: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::RemoveResourceProviderConfig>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::agent::call::RemoveResourceProviderConfig {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.RemoveResourceProviderConfig";
    fn table() -> &'static Table { &TABLE_191 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_192: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::MarkResourceProviderGone>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::MarkResourceProviderGone {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.MarkResourceProviderGone";
    fn table() -> &'static Table { &TABLE_192 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_193: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::call::PruneImages>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "excluded_images", repeated: true, kind: Kind::Message(&TABLE_113), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::call::PruneImages {
    const FULL_NAME: &'static str = "mesos.v1.agent.Call.PruneImages";
    fn table() -> &'static Table { &TABLE_193 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_194: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::Response>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 262143, any: |number| crate::v1::agent::response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "get_health", repeated: false, kind: Kind::Message(&TABLE_195), wire: Wire::Bytes },
    Field { number: 3, name: "get_flags", repeated: false, kind: Kind::Message(&TABLE_196), wire: Wire::Bytes },
    Field { number: 4, name: "get_version", repeated: false, kind: Kind::Message(&TABLE_197), wire: Wire::Bytes },
    Field { number: 5, name: "get_metrics", repeated: false, kind: Kind::Message(&TABLE_198), wire: Wire::Bytes },
    Field { number: 6, name: "get_logging_level", repeated: false, kind: Kind::Message(&TABLE_199), wire: Wire::Bytes },
    Field { number: 7, name: "list_files", repeated: false, kind: Kind::Message(&TABLE_200), wire: Wire::Bytes },
    Field { number: 8, name: "read_file", repeated: false, kind: Kind::Message(&TABLE_201), wire: Wire::Bytes },
    Field { number: 9, name: "get_state", repeated: false, kind: Kind::Message(&TABLE_202), wire: Wire::Bytes },
    Field { number: 10, name: "get_containers", repeated: false, kind: Kind::Message(&TABLE_203), wire: Wire::Bytes },
    Field { number: 11, name: "get_frameworks", repeated: false, kind: Kind::Message(&TABLE_205), wire: Wire::Bytes },
    Field { number: 12, name: "get_executors", repeated: false, kind: Kind::Message(&TABLE_207), wire: Wire::Bytes },
    Field { number: 13, name: "get_tasks", repeated: false, kind: Kind::Message(&TABLE_209), wire: Wire::Bytes },
    Field { number: 14, name: "wait_nested_container", repeated: false, kind: Kind::Message(&TABLE_214), wire: Wire::Bytes },
    Field { number: 15, name: "get_agent", repeated: false, kind: Kind::Message(&TABLE_210), wire: Wire::Bytes },
    Field { number: 16, name: "wait_container", repeated: false, kind: Kind::Message(&TABLE_215), wire: Wire::Bytes },
    Field { number: 17, name: "get_resource_providers", repeated: false, kind: Kind::Message(&TABLE_211), wire: Wire::Bytes },
    Field { number: 18, name: "get_operations", repeated: false, kind: Kind::Message(&TABLE_213), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::Response {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response";
    fn table() -> &'static Table { &TABLE_194 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_195: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetHealth>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "healthy", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::agent::response::GetHealth {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetHealth";
    fn table() -> &'static Table { &TABLE_195 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_196: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetFlags>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "flags", repeated: true, kind: Kind::Message(&TABLE_158), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetFlags {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetFlags";
    fn table() -> &'static Table { &TABLE_196 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_197: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetVersion>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version_info", repeated: false, kind: Kind::Message(&TABLE_157), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetVersion {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetVersion";
    fn table() -> &'static Table { &TABLE_197 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_198: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetMetrics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "metrics", repeated: true, kind: Kind::Message(&TABLE_160), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetMetrics {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetMetrics";
    fn table() -> &'static Table { &TABLE_198 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_199: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetLoggingLevel>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "level", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::agent::response::GetLoggingLevel {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetLoggingLevel";
    fn table() -> &'static Table { &TABLE_199 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_200: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::ListFiles>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "file_infos", repeated: true, kind: Kind::Message(&TABLE_161), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::ListFiles {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.ListFiles";
    fn table() -> &'static Table { &TABLE_200 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_201: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::ReadFile>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "size", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::ReadFile {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.ReadFile";
    fn table() -> &'static Table { &TABLE_201 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_202: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetState>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "get_tasks", repeated: false, kind: Kind::Message(&TABLE_209), wire: Wire::Bytes },
    Field { number: 2, name: "get_executors", repeated: false, kind: Kind::Message(&TABLE_207), wire: Wire::Bytes },
    Field { number: 3, name: "get_frameworks", repeated: false, kind: Kind::Message(&TABLE_205), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetState {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetState";
    fn table() -> &'static Table { &TABLE_202 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_203: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetContainers>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "containers", repeated: true, kind: Kind::Message(&TABLE_204), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetContainers {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetContainers";
    fn table() -> &'static Table { &TABLE_203 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_204: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::get_containers::Container>(),
    required: 8,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 3, name: "executor_name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
    Field { number: 5, name: "container_status", repeated: false, kind: Kind::Message(&TABLE_141), wire: Wire::Bytes },
    Field { number: 6, name: "resource_statistics", repeated: false, kind: Kind::Message(&TABLE_66), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::get_containers::Container {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetContainers.Container";
    fn table() -> &'static Table { &TABLE_204 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_205: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetFrameworks>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_206), wire: Wire::Bytes },
    Field { number: 2, name: "completed_frameworks", repeated: true, kind: Kind::Message(&TABLE_206), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetFrameworks {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetFrameworks";
    fn table() -> &'static Table { &TABLE_205 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_206: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::get_frameworks::Framework>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::get_frameworks::Framework {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetFrameworks.Framework";
    fn table() -> &'static Table { &TABLE_206 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_207: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetExecutors>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executors", repeated: true, kind: Kind::Message(&TABLE_208), wire: Wire::Bytes },
    Field { number: 2, name: "completed_executors", repeated: true, kind: Kind::Message(&TABLE_208), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetExecutors {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetExecutors";
    fn table() -> &'static Table { &TABLE_207 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_208: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::get_executors::Executor>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_info", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::get_executors::Executor {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetExecutors.Executor";
    fn table() -> &'static Table { &TABLE_208 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_209: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetTasks>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "pending_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 2, name: "queued_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 3, name: "launched_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 4, name: "terminated_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 5, name: "completed_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetTasks {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetTasks";
    fn table() -> &'static Table { &TABLE_209 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_210: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetAgent>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_info", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
    Field { number: 2, name: "drain_config", repeated: false, kind: Kind::Message(&TABLE_15), wire: Wire::Bytes },
    Field { number: 3, name: "estimated_drain_start_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetAgent {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetAgent";
    fn table() -> &'static Table { &TABLE_210 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_211: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetResourceProviders>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_providers", repeated: true, kind: Kind::Message(&TABLE_212), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetResourceProviders {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetResourceProviders";
    fn table() -> &'static Table { &TABLE_211 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_212: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::get_resource_providers::ResourceProvider>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_info", repeated: false, kind: Kind::Message(&TABLE_40), wire: Wire::Bytes },
    Field { number: 2, name: "total_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::get_resource_providers::ResourceProvider {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetResourceProviders.ResourceProvider";
    fn table() -> &'static Table { &TABLE_212 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_213: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::GetOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::response::GetOperations {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.GetOperations";
    fn table() -> &'static Table { &TABLE_213 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_214: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::WaitNestedContainer>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "exit_status", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "reason", repeated: false, kind: Kind::Enum(Numbers { small: 34359738367, any: |number| crate::v1::task_status::Reason::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 4, name: "limitation", repeated: false, kind: Kind::Message(&TABLE_92), wire: Wire::Bytes },
    Field { number: 5, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::agent::response::WaitNestedContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.WaitNestedContainer";
    fn table() -> &'static Table { &TABLE_214 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_215: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::response::WaitContainer>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "exit_status", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "reason", repeated: false, kind: Kind::Enum(Numbers { small: 34359738367, any: |number| crate::v1::task_status::Reason::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 4, name: "limitation", repeated: false, kind: Kind::Message(&TABLE_92), wire: Wire::Bytes },
    Field { number: 5, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::agent::response::WaitContainer {
    const FULL_NAME: &'static str = "mesos.v1.agent.Response.WaitContainer";
    fn table() -> &'static Table { &TABLE_215 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_216: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::ProcessIo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::agent::process_io::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "data", repeated: false, kind: Kind::Message(&TABLE_217), wire: Wire::Bytes },
    Field { number: 3, name: "control", repeated: false, kind: Kind::Message(&TABLE_218), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::ProcessIo {
    const FULL_NAME: &'static str = "mesos.v1.agent.ProcessIO";
    fn table() -> &'static Table { &TABLE_216 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_217: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::process_io::Data>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::agent::process_io::data::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::process_io::Data {
    const FULL_NAME: &'static str = "mesos.v1.agent.ProcessIO.Data";
    fn table() -> &'static Table { &TABLE_217 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_218: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::process_io::Control>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::agent::process_io::control::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "tty_info", repeated: false, kind: Kind::Message(&TABLE_135), wire: Wire::Bytes },
    Field { number: 3, name: "heartbeat", repeated: false, kind: Kind::Message(&TABLE_219), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::process_io::Control {
    const FULL_NAME: &'static str = "mesos.v1.agent.ProcessIO.Control";
    fn table() -> &'static Table { &TABLE_218 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_219: Table = Table {
    size: ::core::mem::size_of::<crate::v1::agent::process_io::control::Heartbeat>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "interval", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::agent::process_io::control::Heartbeat {
    const FULL_NAME: &'static str = "mesos.v1.agent.ProcessIO.Control.Heartbeat";
    fn table() -> &'static Table { &TABLE_219 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_220: Table = Table {
    size: ::core::mem::size_of::<crate::v1::allocator::InverseOfferStatus>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::v1::allocator::inverse_offer_status::Status::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "timestamp", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
],
};
impl Message for crate::v1::allocator::InverseOfferStatus {
    const FULL_NAME: &'static str = "mesos.v1.allocator.InverseOfferStatus";
    fn table() -> &'static Table { &TABLE_220 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_221: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::Event>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 1023, any: |number| crate::v1::executor::event::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "subscribed", repeated: false, kind: Kind::Message(&TABLE_222), wire: Wire::Bytes },
    Field { number: 3, name: "acknowledged", repeated: false, kind: Kind::Message(&TABLE_226), wire: Wire::Bytes },
    Field { number: 4, name: "launch", repeated: false, kind: Kind::Message(&TABLE_223), wire: Wire::Bytes },
    Field { number: 5, name: "kill", repeated: false, kind: Kind::Message(&TABLE_225), wire: Wire::Bytes },
    Field { number: 6, name: "message", repeated: false, kind: Kind::Message(&TABLE_227), wire: Wire::Bytes },
    Field { number: 7, name: "error", repeated: false, kind: Kind::Message(&TABLE_228), wire: Wire::Bytes },
    Field { number: 8, name: "launch_group", repeated: false, kind: Kind::Message(&TABLE_224), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::Event {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event";
    fn table() -> &'static Table { &TABLE_221 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_222: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::Subscribed>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_info", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 2, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 3, name: "agent_info", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
    Field { number: 4, name: "container_id", repeated: false, kind: Kind::Message(&TABLE_5), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::event::Subscribed {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.Subscribed";
    fn table() -> &'static Table { &TABLE_222 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_223: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::Launch>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task", repeated: false, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::event::Launch {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.Launch";
    fn table() -> &'static Table { &TABLE_223 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_224: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::LaunchGroup>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_group", repeated: false, kind: Kind::Message(&TABLE_90), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::event::LaunchGroup {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.LaunchGroup";
    fn table() -> &'static Table { &TABLE_224 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_225: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::Kill>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 2, name: "kill_policy", repeated: false, kind: Kind::Message(&TABLE_26), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::event::Kill {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.Kill";
    fn table() -> &'static Table { &TABLE_225 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_226: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::Acknowledged>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 2, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::event::Acknowledged {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.Acknowledged";
    fn table() -> &'static Table { &TABLE_226 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_227: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::Message>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::event::Message {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.Message";
    fn table() -> &'static Table { &TABLE_227 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_228: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::event::Error>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::executor::event::Error {
    const FULL_NAME: &'static str = "mesos.v1.executor.Event.Error";
    fn table() -> &'static Table { &TABLE_228 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_229: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::Call>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::v1::executor::call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 4, name: "subscribe", repeated: false, kind: Kind::Message(&TABLE_230), wire: Wire::Bytes },
    Field { number: 5, name: "update", repeated: false, kind: Kind::Message(&TABLE_231), wire: Wire::Bytes },
    Field { number: 6, name: "message", repeated: false, kind: Kind::Message(&TABLE_232), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::Call {
    const FULL_NAME: &'static str = "mesos.v1.executor.Call";
    fn table() -> &'static Table { &TABLE_229 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_230: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::call::Subscribe>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "unacknowledged_tasks", repeated: true, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
    Field { number: 2, name: "unacknowledged_updates", repeated: true, kind: Kind::Message(&TABLE_231), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::call::Subscribe {
    const FULL_NAME: &'static str = "mesos.v1.executor.Call.Subscribe";
    fn table() -> &'static Table { &TABLE_230 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_231: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::call::Update>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Message(&TABLE_100), wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::call::Update {
    const FULL_NAME: &'static str = "mesos.v1.executor.Call.Update";
    fn table() -> &'static Table { &TABLE_231 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_232: Table = Table {
    size: ::core::mem::size_of::<crate::v1::executor::call::Message>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 2, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::executor::call::Message {
    const FULL_NAME: &'static str = "mesos.v1.executor.Call.Message";
    fn table() -> &'static Table { &TABLE_232 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_233: Table = Table {
    size: ::core::mem::size_of::<crate::v1::maintenance::Window>(),
    required: 2,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "machine_ids", repeated: true, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
    Field { number: 2, name: "unavailability", repeated: false, kind: Kind::Message(&TABLE_12), wire: Wire::Bytes },
],
};
impl Message for crate::v1::maintenance::Window {
    const FULL_NAME: &'static str = "mesos.v1.maintenance.Window";
    fn table() -> &'static Table { &TABLE_233 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_234: Table = Table {
    size: ::core::mem::size_of::<crate::v1::maintenance::Schedule>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "windows", repeated: true, kind: Kind::Message(&TABLE_233), wire: Wire::Bytes },
],
};
impl Message for crate::v1::maintenance::Schedule {
    const FULL_NAME: &'static str = "mesos.v1.maintenance.Schedule";
    fn table() -> &'static Table { &TABLE_234 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_235: Table = Table {
    size: ::core::mem::size_of::<crate::v1::maintenance::ClusterStatus>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "draining_machines", repeated: true, kind: Kind::Message(&TABLE_236), wire: Wire::Bytes },
    Field { number: 2, name: "down_machines", repeated: true, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
],
};
impl Message for crate::v1::maintenance::ClusterStatus {
    const FULL_NAME: &'static str = "mesos.v1.maintenance.ClusterStatus";
    fn table() -> &'static Table { &TABLE_235 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_236: Table = Table {
    size: ::core::mem::size_of::<crate::v1::maintenance::cluster_status::DrainingMachine>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
    Field { number: 2, name: "statuses", repeated: true, kind: Kind::Message(&TABLE_220), wire: Wire::Bytes },
],
};
impl Message for crate::v1::maintenance::cluster_status::DrainingMachine {
    const FULL_NAME: &'static str = "mesos.v1.maintenance.ClusterStatus.DrainingMachine";
    fn table() -> &'static Table { &TABLE_236 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_237: Table = Table {
    size: ::core::mem::size_of::<crate::v1::quota::QuotaInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "guarantee", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::quota::QuotaInfo {
    const FULL_NAME: &'static str = "mesos.v1.quota.QuotaInfo";
    fn table() -> &'static Table { &TABLE_237 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_238: Table = Table {
    size: ::core::mem::size_of::<crate::v1::quota::QuotaRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "force", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "guarantee", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::quota::QuotaRequest {
    const FULL_NAME: &'static str = "mesos.v1.quota.QuotaRequest";
    fn table() -> &'static Table { &TABLE_238 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_239: Table = Table {
    size: ::core::mem::size_of::<crate::v1::quota::QuotaStatus>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "infos", repeated: true, kind: Kind::Message(&TABLE_237), wire: Wire::Bytes },
    Field { number: 2, name: "configs", repeated: true, kind: Kind::Message(&TABLE_240), wire: Wire::Bytes },
],
};
impl Message for crate::v1::quota::QuotaStatus {
    const FULL_NAME: &'static str = "mesos.v1.quota.QuotaStatus";
    fn table() -> &'static Table { &TABLE_239 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_240: Table = Table {
    size: ::core::mem::size_of::<crate::v1::quota::QuotaConfig>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "guarantees", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::value::Scalar)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
] }), wire: Wire::Other },
    Field { number: 3, name: "limits", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::value::Scalar)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::quota::QuotaConfig {
    const FULL_NAME: &'static str = "mesos.v1.quota.QuotaConfig";
    fn table() -> &'static Table { &TABLE_240 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_241: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::Event>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 4095, any: |number| crate::v1::scheduler::event::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "subscribed", repeated: false, kind: Kind::Message(&TABLE_242), wire: Wire::Bytes },
    Field { number: 3, name: "offers", repeated: false, kind: Kind::Message(&TABLE_243), wire: Wire::Bytes },
    Field { number: 4, name: "rescind", repeated: false, kind: Kind::Message(&TABLE_245), wire: Wire::Bytes },
    Field { number: 5, name: "update", repeated: false, kind: Kind::Message(&TABLE_247), wire: Wire::Bytes },
    Field { number: 6, name: "message", repeated: false, kind: Kind::Message(&TABLE_249), wire: Wire::Bytes },
    Field { number: 7, name: "failure", repeated: false, kind: Kind::Message(&TABLE_250), wire: Wire::Bytes },
    Field { number: 8, name: "error", repeated: false, kind: Kind::Message(&TABLE_251), wire: Wire::Bytes },
    Field { number: 9, name: "inverse_offers", repeated: false, kind: Kind::Message(&TABLE_244), wire: Wire::Bytes },
    Field { number: 10, name: "rescind_inverse_offer", repeated: false, kind: Kind::Message(&TABLE_246), wire: Wire::Bytes },
    Field { number: 11, name: "update_operation_status", repeated: false, kind: Kind::Message(&TABLE_248), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::Event {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event";
    fn table() -> &'static Table { &TABLE_241 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_242: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Subscribed>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "heartbeat_interval_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "master_info", repeated: false, kind: Kind::Message(&TABLE_34), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::Subscribed {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Subscribed";
    fn table() -> &'static Table { &TABLE_242 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_243: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Offers>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "offers", repeated: true, kind: Kind::Message(&TABLE_72), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::Offers {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Offers";
    fn table() -> &'static Table { &TABLE_243 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_244: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::InverseOffers>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "inverse_offers", repeated: true, kind: Kind::Message(&TABLE_88), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::InverseOffers {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.InverseOffers";
    fn table() -> &'static Table { &TABLE_244 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_245: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Rescind>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "offer_id", repeated: false, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::Rescind {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Rescind";
    fn table() -> &'static Table { &TABLE_245 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_246: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::RescindInverseOffer>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "inverse_offer_id", repeated: false, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::RescindInverseOffer {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.RescindInverseOffer";
    fn table() -> &'static Table { &TABLE_246 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_247: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Update>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Message(&TABLE_100), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::Update {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Update";
    fn table() -> &'static Table { &TABLE_247 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_248: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::UpdateOperationStatus>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::UpdateOperationStatus {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.UpdateOperationStatus";
    fn table() -> &'static Table { &TABLE_248 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_249: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Message>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 3, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::event::Message {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Message";
    fn table() -> &'static Table { &TABLE_249 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_250: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Failure>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 3, name: "status", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::scheduler::event::Failure {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Failure";
    fn table() -> &'static Table { &TABLE_250 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_251: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::event::Error>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::event::Error {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Event.Error";
    fn table() -> &'static Table { &TABLE_251 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_252: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::Response>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "reconcile_operations", repeated: false, kind: Kind::Message(&TABLE_253), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::Response {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Response";
    fn table() -> &'static Table { &TABLE_252 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_253: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::response::ReconcileOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operation_statuses", repeated: true, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::response::ReconcileOperations {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Response.ReconcileOperations";
    fn table() -> &'static Table { &TABLE_253 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_254: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::Call>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 262143, any: |number| crate::v1::scheduler::call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "subscribe", repeated: false, kind: Kind::Message(&TABLE_255), wire: Wire::Bytes },
    Field { number: 4, name: "accept", repeated: false, kind: Kind::Message(&TABLE_256), wire: Wire::Bytes },
    Field { number: 5, name: "decline", repeated: false, kind: Kind::Message(&TABLE_257), wire: Wire::Bytes },
    Field { number: 6, name: "kill", repeated: false, kind: Kind::Message(&TABLE_261), wire: Wire::Bytes },
    Field { number: 7, name: "shutdown", repeated: false, kind: Kind::Message(&TABLE_262), wire: Wire::Bytes },
    Field { number: 8, name: "acknowledge", repeated: false, kind: Kind::Message(&TABLE_263), wire: Wire::Bytes },
    Field { number: 9, name: "reconcile", repeated: false, kind: Kind::Message(&TABLE_265), wire: Wire::Bytes },
    Field { number: 10, name: "message", repeated: false, kind: Kind::Message(&TABLE_269), wire: Wire::Bytes },
    Field { number: 11, name: "request", repeated: false, kind: Kind::Message(&TABLE_270), wire: Wire::Bytes },
    Field { number: 13, name: "accept_inverse_offers", repeated: false, kind: Kind::Message(&TABLE_258), wire: Wire::Bytes },
    Field { number: 14, name: "decline_inverse_offers", repeated: false, kind: Kind::Message(&TABLE_259), wire: Wire::Bytes },
    Field { number: 15, name: "revive", repeated: false, kind: Kind::Message(&TABLE_260), wire: Wire::Bytes },
    Field { number: 16, name: "suppress", repeated: false, kind: Kind::Message(&TABLE_271), wire: Wire::Bytes },
    Field { number: 17, name: "acknowledge_operation_status", repeated: false, kind: Kind::Message(&TABLE_264), wire: Wire::Bytes },
    Field { number: 18, name: "reconcile_operations", repeated: false, kind: Kind::Message(&TABLE_267), wire: Wire::Bytes },
    Field { number: 19, name: "update_framework", repeated: false, kind: Kind::Message(&TABLE_272), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::Call {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call";
    fn table() -> &'static Table { &TABLE_254 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_255: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Subscribe>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 2, name: "suppressed_roles", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "offer_constraints", repeated: false, kind: Kind::Message(&TABLE_282), wire: Wire::Bytes },
    Field { number: 536870911, name: "force", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::scheduler::call::Subscribe {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Subscribe";
    fn table() -> &'static Table { &TABLE_255 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_256: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Accept>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "offer_ids", repeated: true, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
    Field { number: 2, name: "operations", repeated: true, kind: Kind::Message(&TABLE_73), wire: Wire::Bytes },
    Field { number: 3, name: "filters", repeated: false, kind: Kind::Message(&TABLE_101), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Accept {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Accept";
    fn table() -> &'static Table { &TABLE_256 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_257: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Decline>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "offer_ids", repeated: true, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
    Field { number: 2, name: "filters", repeated: false, kind: Kind::Message(&TABLE_101), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Decline {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Decline";
    fn table() -> &'static Table { &TABLE_257 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_258: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::AcceptInverseOffers>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "inverse_offer_ids", repeated: true, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
    Field { number: 2, name: "filters", repeated: false, kind: Kind::Message(&TABLE_101), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::AcceptInverseOffers {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.AcceptInverseOffers";
    fn table() -> &'static Table { &TABLE_258 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_259: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::DeclineInverseOffers>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "inverse_offer_ids", repeated: true, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
    Field { number: 2, name: "filters", repeated: false, kind: Kind::Message(&TABLE_101), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::DeclineInverseOffers {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.DeclineInverseOffers";
    fn table() -> &'static Table { &TABLE_259 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_260: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Revive>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "roles", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::call::Revive {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Revive";
    fn table() -> &'static Table { &TABLE_260 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_261: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Kill>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 3, name: "kill_policy", repeated: false, kind: Kind::Message(&TABLE_26), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Kill {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Kill";
    fn table() -> &'static Table { &TABLE_261 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_262: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Shutdown>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Shutdown {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Shutdown";
    fn table() -> &'static Table { &TABLE_262 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_263: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Acknowledge>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Acknowledge {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Acknowledge";
    fn table() -> &'static Table { &TABLE_263 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_264: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::AcknowledgeOperationStatus>(),
    required: 12,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 3, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 4, name: "operation_id", repeated: false, kind: Kind::Message(&TABLE_7), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::AcknowledgeOperationStatus {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.AcknowledgeOperationStatus";
    fn table() -> &'static Table { &TABLE_264 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_265: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Reconcile>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_266), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Reconcile {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Reconcile";
    fn table() -> &'static Table { &TABLE_265 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_266: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::reconcile::Task>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::reconcile::Task {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Reconcile.Task";
    fn table() -> &'static Table { &TABLE_266 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_267: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::ReconcileOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_268), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::ReconcileOperations {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.ReconcileOperations";
    fn table() -> &'static Table { &TABLE_267 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_268: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::reconcile_operations::Operation>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operation_id", repeated: false, kind: Kind::Message(&TABLE_7), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 3, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::reconcile_operations::Operation {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.ReconcileOperations.Operation";
    fn table() -> &'static Table { &TABLE_268 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_269: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Message>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 3, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Message {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Message";
    fn table() -> &'static Table { &TABLE_269 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_270: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Request>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "requests", repeated: true, kind: Kind::Message(&TABLE_71), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::Request {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Request";
    fn table() -> &'static Table { &TABLE_270 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_271: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::Suppress>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "roles", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::call::Suppress {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.Suppress";
    fn table() -> &'static Table { &TABLE_271 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_272: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::call::UpdateFramework>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 2, name: "suppressed_roles", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "offer_constraints", repeated: false, kind: Kind::Message(&TABLE_282), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::call::UpdateFramework {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.Call.UpdateFramework";
    fn table() -> &'static Table { &TABLE_272 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_273: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::AttributeConstraint>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "selector", repeated: false, kind: Kind::Message(&TABLE_274), wire: Wire::Bytes },
    Field { number: 2, name: "predicate", repeated: false, kind: Kind::Message(&TABLE_275), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::AttributeConstraint {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint";
    fn table() -> &'static Table { &TABLE_273 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_274: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::Selector>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "pseudoattribute_type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::v1::scheduler::attribute_constraint::selector::PseudoattributeType::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "attribute_name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::attribute_constraint::Selector {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Selector";
    fn table() -> &'static Table { &TABLE_274 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_275: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::Predicate>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "exists", repeated: false, kind: Kind::Message(&TABLE_276), wire: Wire::Bytes },
    Field { number: 2, name: "not_exists", repeated: false, kind: Kind::Message(&TABLE_277), wire: Wire::Bytes },
    Field { number: 3, name: "text_equals", repeated: false, kind: Kind::Message(&TABLE_278), wire: Wire::Bytes },
    Field { number: 4, name: "text_not_equals", repeated: false, kind: Kind::Message(&TABLE_279), wire: Wire::Bytes },
    Field { number: 5, name: "text_matches", repeated: false, kind: Kind::Message(&TABLE_280), wire: Wire::Bytes },
    Field { number: 6, name: "text_not_matches", repeated: false, kind: Kind::Message(&TABLE_281), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::attribute_constraint::Predicate {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate";
    fn table() -> &'static Table { &TABLE_275 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_276: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::predicate::Exists>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::scheduler::attribute_constraint::predicate::Exists {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate.Exists";
    fn table() -> &'static Table { &TABLE_276 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_277: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::predicate::NotExists>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v1::scheduler::attribute_constraint::predicate::NotExists {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate.NotExists";
    fn table() -> &'static Table { &TABLE_277 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_278: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::predicate::TextEquals>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::attribute_constraint::predicate::TextEquals {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate.TextEquals";
    fn table() -> &'static Table { &TABLE_278 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_279: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::predicate::TextNotEquals>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::attribute_constraint::predicate::TextNotEquals {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate.TextNotEquals";
    fn table() -> &'static Table { &TABLE_279 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_280: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::predicate::TextMatches>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "regex", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::attribute_constraint::predicate::TextMatches {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate.TextMatches";
    fn table() -> &'static Table { &TABLE_280 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_281: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::attribute_constraint::predicate::TextNotMatches>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "regex", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::scheduler::attribute_constraint::predicate::TextNotMatches {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.AttributeConstraint.Predicate.TextNotMatches";
    fn table() -> &'static Table { &TABLE_281 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_282: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::OfferConstraints>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role_constraints", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::v1::scheduler::offer_constraints::RoleConstraints)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_283), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::v1::scheduler::OfferConstraints {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.OfferConstraints";
    fn table() -> &'static Table { &TABLE_282 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_283: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::offer_constraints::RoleConstraints>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "groups", repeated: true, kind: Kind::Message(&TABLE_284), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::offer_constraints::RoleConstraints {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.OfferConstraints.RoleConstraints";
    fn table() -> &'static Table { &TABLE_283 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_284: Table = Table {
    size: ::core::mem::size_of::<crate::v1::scheduler::offer_constraints::role_constraints::Group>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "attribute_constraints", repeated: true, kind: Kind::Message(&TABLE_273), wire: Wire::Bytes },
],
};
impl Message for crate::v1::scheduler::offer_constraints::role_constraints::Group {
    const FULL_NAME: &'static str = "mesos.v1.scheduler.OfferConstraints.RoleConstraints.Group";
    fn table() -> &'static Table { &TABLE_284 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_285: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::Call>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 1099511627775, any: |number| crate::v1::master::call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "get_metrics", repeated: false, kind: Kind::Message(&TABLE_286), wire: Wire::Bytes },
    Field { number: 3, name: "set_logging_level", repeated: false, kind: Kind::Message(&TABLE_287), wire: Wire::Bytes },
    Field { number: 4, name: "list_files", repeated: false, kind: Kind::Message(&TABLE_288), wire: Wire::Bytes },
    Field { number: 5, name: "read_file", repeated: false, kind: Kind::Message(&TABLE_289), wire: Wire::Bytes },
    Field { number: 6, name: "update_weights", repeated: false, kind: Kind::Message(&TABLE_290), wire: Wire::Bytes },
    Field { number: 7, name: "reserve_resources", repeated: false, kind: Kind::Message(&TABLE_291), wire: Wire::Bytes },
    Field { number: 8, name: "unreserve_resources", repeated: false, kind: Kind::Message(&TABLE_292), wire: Wire::Bytes },
    Field { number: 9, name: "create_volumes", repeated: false, kind: Kind::Message(&TABLE_293), wire: Wire::Bytes },
    Field { number: 10, name: "destroy_volumes", repeated: false, kind: Kind::Message(&TABLE_294), wire: Wire::Bytes },
    Field { number: 11, name: "update_maintenance_schedule", repeated: false, kind: Kind::Message(&TABLE_297), wire: Wire::Bytes },
    Field { number: 12, name: "start_maintenance", repeated: false, kind: Kind::Message(&TABLE_298), wire: Wire::Bytes },
    Field { number: 13, name: "stop_maintenance", repeated: false, kind: Kind::Message(&TABLE_299), wire: Wire::Bytes },
    Field { number: 14, name: "set_quota", repeated: false, kind: Kind::Message(&TABLE_300), wire: Wire::Bytes },
    Field { number: 15, name: "remove_quota", repeated: false, kind: Kind::Message(&TABLE_301), wire: Wire::Bytes },
    Field { number: 16, name: "teardown", repeated: false, kind: Kind::Message(&TABLE_302), wire: Wire::Bytes },
    Field { number: 17, name: "mark_agent_gone", repeated: false, kind: Kind::Message(&TABLE_303), wire: Wire::Bytes },
    Field { number: 18, name: "grow_volume", repeated: false, kind: Kind::Message(&TABLE_295), wire: Wire::Bytes },
    Field { number: 19, name: "shrink_volume", repeated: false, kind: Kind::Message(&TABLE_296), wire: Wire::Bytes },
    Field { number: 20, name: "update_quota", repeated: false, kind: Kind::Message(&TABLE_307), wire: Wire::Bytes },
    Field { number: 21, name: "drain_agent", repeated: false, kind: Kind::Message(&TABLE_304), wire: Wire::Bytes },
    Field { number: 22, name: "deactivate_agent", repeated: false, kind: Kind::Message(&TABLE_305), wire: Wire::Bytes },
    Field { number: 23, name: "reactivate_agent", repeated: false, kind: Kind::Message(&TABLE_306), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::Call {
    const FULL_NAME: &'static str = "mesos.v1.master.Call";
    fn table() -> &'static Table { &TABLE_285 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_286: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::GetMetrics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "timeout", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::GetMetrics {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.GetMetrics";
    fn table() -> &'static Table { &TABLE_286 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_287: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::SetLoggingLevel>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "level", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "duration", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::SetLoggingLevel {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.SetLoggingLevel";
    fn table() -> &'static Table { &TABLE_287 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_288: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::ListFiles>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::master::call::ListFiles {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.ListFiles";
    fn table() -> &'static Table { &TABLE_288 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_289: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::ReadFile>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "offset", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "length", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::master::call::ReadFile {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.ReadFile";
    fn table() -> &'static Table { &TABLE_289 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_290: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::UpdateWeights>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "weight_infos", repeated: true, kind: Kind::Message(&TABLE_156), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::UpdateWeights {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.UpdateWeights";
    fn table() -> &'static Table { &TABLE_290 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_291: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::ReserveResources>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "source", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::ReserveResources {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.ReserveResources";
    fn table() -> &'static Table { &TABLE_291 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_292: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::UnreserveResources>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::UnreserveResources {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.UnreserveResources";
    fn table() -> &'static Table { &TABLE_292 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_293: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::CreateVolumes>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::CreateVolumes {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.CreateVolumes";
    fn table() -> &'static Table { &TABLE_293 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_294: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::DestroyVolumes>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::DestroyVolumes {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.DestroyVolumes";
    fn table() -> &'static Table { &TABLE_294 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_295: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::GrowVolume>(),
    required: 6,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "addition", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::GrowVolume {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.GrowVolume";
    fn table() -> &'static Table { &TABLE_295 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_296: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::ShrinkVolume>(),
    required: 6,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "subtract", repeated: false, kind: Kind::Message(&TABLE_43), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::ShrinkVolume {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.ShrinkVolume";
    fn table() -> &'static Table { &TABLE_296 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_297: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::UpdateMaintenanceSchedule>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "schedule", repeated: false, kind: Kind::Message(&TABLE_234), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::UpdateMaintenanceSchedule {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.UpdateMaintenanceSchedule";
    fn table() -> &'static Table { &TABLE_297 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_298: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::StartMaintenance>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "machines", repeated: true, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::StartMaintenance {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.StartMaintenance";
    fn table() -> &'static Table { &TABLE_298 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_299: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::StopMaintenance>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "machines", repeated: true, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::StopMaintenance {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.StopMaintenance";
    fn table() -> &'static Table { &TABLE_299 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_300: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::SetQuota>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "quota_request", repeated: false, kind: Kind::Message(&TABLE_238), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::SetQuota {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.SetQuota";
    fn table() -> &'static Table { &TABLE_300 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_301: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::RemoveQuota>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v1::master::call::RemoveQuota {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.RemoveQuota";
    fn table() -> &'static Table { &TABLE_301 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_302: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::Teardown>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::Teardown {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.Teardown";
    fn table() -> &'static Table { &TABLE_302 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_303: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::MarkAgentGone>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::MarkAgentGone {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.MarkAgentGone";
    fn table() -> &'static Table { &TABLE_303 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_304: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::DrainAgent>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "max_grace_period", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
    Field { number: 3, name: "mark_gone", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::master::call::DrainAgent {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.DrainAgent";
    fn table() -> &'static Table { &TABLE_304 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_305: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::DeactivateAgent>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::DeactivateAgent {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.DeactivateAgent";
    fn table() -> &'static Table { &TABLE_305 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_306: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::ReactivateAgent>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::ReactivateAgent {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.ReactivateAgent";
    fn table() -> &'static Table { &TABLE_306 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_307: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::call::UpdateQuota>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "force", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "quota_configs", repeated: true, kind: Kind::Message(&TABLE_240), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::call::UpdateQuota {
    const FULL_NAME: &'static str = "mesos.v1.master.Call.UpdateQuota";
    fn table() -> &'static Table { &TABLE_307 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_308: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::Response>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 1048575, any: |number| crate::v1::master::response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "get_health", repeated: false, kind: Kind::Message(&TABLE_309), wire: Wire::Bytes },
    Field { number: 3, name: "get_flags", repeated: false, kind: Kind::Message(&TABLE_310), wire: Wire::Bytes },
    Field { number: 4, name: "get_version", repeated: false, kind: Kind::Message(&TABLE_311), wire: Wire::Bytes },
    Field { number: 5, name: "get_metrics", repeated: false, kind: Kind::Message(&TABLE_312), wire: Wire::Bytes },
    Field { number: 6, name: "get_logging_level", repeated: false, kind: Kind::Message(&TABLE_313), wire: Wire::Bytes },
    Field { number: 7, name: "list_files", repeated: false, kind: Kind::Message(&TABLE_314), wire: Wire::Bytes },
    Field { number: 8, name: "read_file", repeated: false, kind: Kind::Message(&TABLE_315), wire: Wire::Bytes },
    Field { number: 9, name: "get_state", repeated: false, kind: Kind::Message(&TABLE_316), wire: Wire::Bytes },
    Field { number: 10, name: "get_agents", repeated: false, kind: Kind::Message(&TABLE_317), wire: Wire::Bytes },
    Field { number: 11, name: "get_frameworks", repeated: false, kind: Kind::Message(&TABLE_320), wire: Wire::Bytes },
    Field { number: 12, name: "get_executors", repeated: false, kind: Kind::Message(&TABLE_322), wire: Wire::Bytes },
    Field { number: 13, name: "get_tasks", repeated: false, kind: Kind::Message(&TABLE_325), wire: Wire::Bytes },
    Field { number: 14, name: "get_roles", repeated: false, kind: Kind::Message(&TABLE_326), wire: Wire::Bytes },
    Field { number: 15, name: "get_weights", repeated: false, kind: Kind::Message(&TABLE_327), wire: Wire::Bytes },
    Field { number: 16, name: "get_master", repeated: false, kind: Kind::Message(&TABLE_328), wire: Wire::Bytes },
    Field { number: 17, name: "get_maintenance_status", repeated: false, kind: Kind::Message(&TABLE_329), wire: Wire::Bytes },
    Field { number: 18, name: "get_maintenance_schedule", repeated: false, kind: Kind::Message(&TABLE_330), wire: Wire::Bytes },
    Field { number: 19, name: "get_quota", repeated: false, kind: Kind::Message(&TABLE_331), wire: Wire::Bytes },
    Field { number: 20, name: "get_operations", repeated: false, kind: Kind::Message(&TABLE_324), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::Response {
    const FULL_NAME: &'static str = "mesos.v1.master.Response";
    fn table() -> &'static Table { &TABLE_308 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_309: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetHealth>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "healthy", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::master::response::GetHealth {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetHealth";
    fn table() -> &'static Table { &TABLE_309 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_310: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetFlags>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "flags", repeated: true, kind: Kind::Message(&TABLE_158), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetFlags {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetFlags";
    fn table() -> &'static Table { &TABLE_310 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_311: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetVersion>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version_info", repeated: false, kind: Kind::Message(&TABLE_157), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetVersion {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetVersion";
    fn table() -> &'static Table { &TABLE_311 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_312: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetMetrics>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "metrics", repeated: true, kind: Kind::Message(&TABLE_160), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetMetrics {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetMetrics";
    fn table() -> &'static Table { &TABLE_312 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_313: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetLoggingLevel>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "level", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::v1::master::response::GetLoggingLevel {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetLoggingLevel";
    fn table() -> &'static Table { &TABLE_313 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_314: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::ListFiles>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "file_infos", repeated: true, kind: Kind::Message(&TABLE_161), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::ListFiles {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.ListFiles";
    fn table() -> &'static Table { &TABLE_314 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_315: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::ReadFile>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "size", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::ReadFile {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.ReadFile";
    fn table() -> &'static Table { &TABLE_315 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_316: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetState>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "get_tasks", repeated: false, kind: Kind::Message(&TABLE_325), wire: Wire::Bytes },
    Field { number: 2, name: "get_executors", repeated: false, kind: Kind::Message(&TABLE_322), wire: Wire::Bytes },
    Field { number: 3, name: "get_frameworks", repeated: false, kind: Kind::Message(&TABLE_320), wire: Wire::Bytes },
    Field { number: 4, name: "get_agents", repeated: false, kind: Kind::Message(&TABLE_317), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetState {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetState";
    fn table() -> &'static Table { &TABLE_316 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_317: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetAgents>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agents", repeated: true, kind: Kind::Message(&TABLE_318), wire: Wire::Bytes },
    Field { number: 2, name: "recovered_agents", repeated: true, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetAgents {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetAgents";
    fn table() -> &'static Table { &TABLE_317 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_318: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::get_agents::Agent>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_info", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
    Field { number: 2, name: "active", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "registered_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 6, name: "reregistered_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 7, name: "total_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 8, name: "allocated_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 9, name: "offered_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 10, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_37), wire: Wire::Bytes },
    Field { number: 11, name: "resource_providers", repeated: true, kind: Kind::Message(&TABLE_319), wire: Wire::Bytes },
    Field { number: 12, name: "deactivated", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 13, name: "drain_info", repeated: false, kind: Kind::Message(&TABLE_16), wire: Wire::Bytes },
    Field { number: 14, name: "estimated_drain_start_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::get_agents::Agent {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetAgents.Agent";
    fn table() -> &'static Table { &TABLE_318 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_319: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::get_agents::agent::ResourceProvider>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_info", repeated: false, kind: Kind::Message(&TABLE_40), wire: Wire::Bytes },
    Field { number: 2, name: "total_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::get_agents::agent::ResourceProvider {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetAgents.Agent.ResourceProvider";
    fn table() -> &'static Table { &TABLE_319 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_320: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetFrameworks>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_321), wire: Wire::Bytes },
    Field { number: 2, name: "completed_frameworks", repeated: true, kind: Kind::Message(&TABLE_321), wire: Wire::Bytes },
    Field { number: 3, name: "recovered_frameworks", repeated: true, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetFrameworks {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetFrameworks";
    fn table() -> &'static Table { &TABLE_320 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_321: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::get_frameworks::Framework>(),
    required: 1031,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 2, name: "active", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "connected", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "registered_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 5, name: "reregistered_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 6, name: "unregistered_time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 7, name: "offers", repeated: true, kind: Kind::Message(&TABLE_72), wire: Wire::Bytes },
    Field { number: 8, name: "inverse_offers", repeated: true, kind: Kind::Message(&TABLE_88), wire: Wire::Bytes },
    Field { number: 9, name: "allocated_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 10, name: "offered_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 11, name: "recovered", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 12, name: "offer_constraints", repeated: false, kind: Kind::Message(&TABLE_282), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::get_frameworks::Framework {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetFrameworks.Framework";
    fn table() -> &'static Table { &TABLE_321 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_322: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetExecutors>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executors", repeated: true, kind: Kind::Message(&TABLE_323), wire: Wire::Bytes },
    Field { number: 2, name: "orphan_executors", repeated: true, kind: Kind::Message(&TABLE_323), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetExecutors {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetExecutors";
    fn table() -> &'static Table { &TABLE_322 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_323: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::get_executors::Executor>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_info", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::get_executors::Executor {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetExecutors.Executor";
    fn table() -> &'static Table { &TABLE_323 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_324: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetOperations {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetOperations";
    fn table() -> &'static Table { &TABLE_324 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_325: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetTasks>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "pending_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 2, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 3, name: "completed_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 4, name: "orphan_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 5, name: "unreachable_tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetTasks {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetTasks";
    fn table() -> &'static Table { &TABLE_325 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_326: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetRoles>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "roles", repeated: true, kind: Kind::Message(&TABLE_159), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetRoles {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetRoles";
    fn table() -> &'static Table { &TABLE_326 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_327: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetWeights>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "weight_infos", repeated: true, kind: Kind::Message(&TABLE_156), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetWeights {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetWeights";
    fn table() -> &'static Table { &TABLE_327 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_328: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetMaster>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "master_info", repeated: false, kind: Kind::Message(&TABLE_34), wire: Wire::Bytes },
    Field { number: 2, name: "start_time", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "elected_time", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::master::response::GetMaster {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetMaster";
    fn table() -> &'static Table { &TABLE_328 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_329: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetMaintenanceStatus>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Message(&TABLE_235), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetMaintenanceStatus {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetMaintenanceStatus";
    fn table() -> &'static Table { &TABLE_329 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_330: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetMaintenanceSchedule>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "schedule", repeated: false, kind: Kind::Message(&TABLE_234), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetMaintenanceSchedule {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetMaintenanceSchedule";
    fn table() -> &'static Table { &TABLE_330 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_331: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::response::GetQuota>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Message(&TABLE_239), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::response::GetQuota {
    const FULL_NAME: &'static str = "mesos.v1.master.Response.GetQuota";
    fn table() -> &'static Table { &TABLE_331 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_332: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::Event>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 1023, any: |number| crate::v1::master::event::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "subscribed", repeated: false, kind: Kind::Message(&TABLE_333), wire: Wire::Bytes },
    Field { number: 3, name: "task_added", repeated: false, kind: Kind::Message(&TABLE_334), wire: Wire::Bytes },
    Field { number: 4, name: "task_updated", repeated: false, kind: Kind::Message(&TABLE_335), wire: Wire::Bytes },
    Field { number: 5, name: "agent_added", repeated: false, kind: Kind::Message(&TABLE_339), wire: Wire::Bytes },
    Field { number: 6, name: "agent_removed", repeated: false, kind: Kind::Message(&TABLE_340), wire: Wire::Bytes },
    Field { number: 7, name: "framework_added", repeated: false, kind: Kind::Message(&TABLE_336), wire: Wire::Bytes },
    Field { number: 8, name: "framework_updated", repeated: false, kind: Kind::Message(&TABLE_337), wire: Wire::Bytes },
    Field { number: 9, name: "framework_removed", repeated: false, kind: Kind::Message(&TABLE_338), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::Event {
    const FULL_NAME: &'static str = "mesos.v1.master.Event";
    fn table() -> &'static Table { &TABLE_332 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_333: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::Subscribed>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "get_state", repeated: false, kind: Kind::Message(&TABLE_316), wire: Wire::Bytes },
    Field { number: 2, name: "heartbeat_interval_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::v1::master::event::Subscribed {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.Subscribed";
    fn table() -> &'static Table { &TABLE_333 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_334: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::TaskAdded>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task", repeated: false, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::event::TaskAdded {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.TaskAdded";
    fn table() -> &'static Table { &TABLE_334 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_335: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::TaskUpdated>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "status", repeated: false, kind: Kind::Message(&TABLE_100), wire: Wire::Bytes },
    Field { number: 3, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::master::event::TaskUpdated {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.TaskUpdated";
    fn table() -> &'static Table { &TABLE_335 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_336: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::FrameworkAdded>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework", repeated: false, kind: Kind::Message(&TABLE_321), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::event::FrameworkAdded {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.FrameworkAdded";
    fn table() -> &'static Table { &TABLE_336 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_337: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::FrameworkUpdated>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework", repeated: false, kind: Kind::Message(&TABLE_321), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::event::FrameworkUpdated {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.FrameworkUpdated";
    fn table() -> &'static Table { &TABLE_337 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_338: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::FrameworkRemoved>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::event::FrameworkRemoved {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.FrameworkRemoved";
    fn table() -> &'static Table { &TABLE_338 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_339: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::AgentAdded>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent", repeated: false, kind: Kind::Message(&TABLE_318), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::event::AgentAdded {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.AgentAdded";
    fn table() -> &'static Table { &TABLE_339 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_340: Table = Table {
    size: ::core::mem::size_of::<crate::v1::master::event::AgentRemoved>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::v1::master::event::AgentRemoved {
    const FULL_NAME: &'static str = "mesos.v1.master.Event.AgentRemoved";
    fn table() -> &'static Table { &TABLE_340 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_341: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::Event>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 63, any: |number| crate::v1::resource_provider::event::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "subscribed", repeated: false, kind: Kind::Message(&TABLE_342), wire: Wire::Bytes },
    Field { number: 3, name: "apply_operation", repeated: false, kind: Kind::Message(&TABLE_343), wire: Wire::Bytes },
    Field { number: 4, name: "publish_resources", repeated: false, kind: Kind::Message(&TABLE_344), wire: Wire::Bytes },
    Field { number: 5, name: "acknowledge_operation_status", repeated: false, kind: Kind::Message(&TABLE_345), wire: Wire::Bytes },
    Field { number: 6, name: "reconcile_operations", repeated: false, kind: Kind::Message(&TABLE_346), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::Event {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Event";
    fn table() -> &'static Table { &TABLE_341 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_342: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::event::Subscribed>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::event::Subscribed {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Event.Subscribed";
    fn table() -> &'static Table { &TABLE_342 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_343: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::event::ApplyOperation>(),
    required: 14,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "info", repeated: false, kind: Kind::Message(&TABLE_73), wire: Wire::Bytes },
    Field { number: 3, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 4, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::event::ApplyOperation {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Event.ApplyOperation";
    fn table() -> &'static Table { &TABLE_343 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_344: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::event::PublishResources>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 2, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::event::PublishResources {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Event.PublishResources";
    fn table() -> &'static Table { &TABLE_344 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_345: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::event::AcknowledgeOperationStatus>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 2, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::event::AcknowledgeOperationStatus {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Event.AcknowledgeOperationStatus";
    fn table() -> &'static Table { &TABLE_345 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_346: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::event::ReconcileOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operation_uuids", repeated: true, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::event::ReconcileOperations {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Event.ReconcileOperations";
    fn table() -> &'static Table { &TABLE_346 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_347: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::Call>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 2, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::v1::resource_provider::call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "subscribe", repeated: false, kind: Kind::Message(&TABLE_348), wire: Wire::Bytes },
    Field { number: 4, name: "update_operation_status", repeated: false, kind: Kind::Message(&TABLE_349), wire: Wire::Bytes },
    Field { number: 5, name: "update_state", repeated: false, kind: Kind::Message(&TABLE_350), wire: Wire::Bytes },
    Field { number: 6, name: "update_publish_resources_status", repeated: false, kind: Kind::Message(&TABLE_351), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::Call {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Call";
    fn table() -> &'static Table { &TABLE_347 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_348: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::call::Subscribe>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_info", repeated: false, kind: Kind::Message(&TABLE_40), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::call::Subscribe {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Call.Subscribe";
    fn table() -> &'static Table { &TABLE_348 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_349: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::call::UpdateOperationStatus>(),
    required: 10,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "status", repeated: false, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
    Field { number: 3, name: "latest_status", repeated: false, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
    Field { number: 4, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::call::UpdateOperationStatus {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Call.UpdateOperationStatus";
    fn table() -> &'static Table { &TABLE_349 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_350: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::call::UpdateState>(),
    required: 4,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
    Field { number: 2, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::v1::resource_provider::call::UpdateState {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Call.UpdateState";
    fn table() -> &'static Table { &TABLE_350 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_351: Table = Table {
    size: ::core::mem::size_of::<crate::v1::resource_provider::call::UpdatePublishResourcesStatus>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 2, name: "status", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::resource_provider::call::update_publish_resources_status::Status::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::v1::resource_provider::call::UpdatePublishResourcesStatus {
    const FULL_NAME: &'static str = "mesos.v1.resource_provider.Call.UpdatePublishResourcesStatus";
    fn table() -> &'static Table { &TABLE_351 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_352: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::GetPluginInfoRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::GetPluginInfoRequest {
    const FULL_NAME: &'static str = "csi.v1.GetPluginInfoRequest";
    fn table() -> &'static Table { &TABLE_352 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_353: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::GetPluginInfoResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "vendor_version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "manifest", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::GetPluginInfoResponse {
    const FULL_NAME: &'static str = "csi.v1.GetPluginInfoResponse";
    fn table() -> &'static Table { &TABLE_353 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_354: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::GetPluginCapabilitiesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::GetPluginCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v1.GetPluginCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_354 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_355: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::GetPluginCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_356), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::GetPluginCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v1.GetPluginCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_355 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_356: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::PluginCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "service", repeated: false, kind: Kind::Message(&TABLE_357), wire: Wire::Bytes },
    Field { number: 2, name: "volume_expansion", repeated: false, kind: Kind::Message(&TABLE_358), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::PluginCapability {
    const FULL_NAME: &'static str = "csi.v1.PluginCapability";
    fn table() -> &'static Table { &TABLE_356 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_357: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::plugin_capability::Service>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::plugin_capability::Service {
    const FULL_NAME: &'static str = "csi.v1.PluginCapability.Service";
    fn table() -> &'static Table { &TABLE_357 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_358: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::plugin_capability::VolumeExpansion>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::plugin_capability::VolumeExpansion {
    const FULL_NAME: &'static str = "csi.v1.PluginCapability.VolumeExpansion";
    fn table() -> &'static Table { &TABLE_358 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_359: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ProbeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::ProbeRequest {
    const FULL_NAME: &'static str = "csi.v1.ProbeRequest";
    fn table() -> &'static Table { &TABLE_359 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_360: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ProbeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "ready", repeated: false, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::ProbeResponse {
    const FULL_NAME: &'static str = "csi.v1.ProbeResponse";
    fn table() -> &'static Table { &TABLE_360 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_361: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::CreateVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "capacity_range", repeated: false, kind: Kind::Message(&TABLE_370), wire: Wire::Bytes },
    Field { number: 3, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 4, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 5, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 6, name: "volume_content_source", repeated: false, kind: Kind::Message(&TABLE_362), wire: Wire::Bytes },
    Field { number: 7, name: "accessibility_requirements", repeated: false, kind: Kind::Message(&TABLE_372), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::CreateVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.CreateVolumeRequest";
    fn table() -> &'static Table { &TABLE_361 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_362: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::VolumeContentSource>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "snapshot", repeated: false, kind: Kind::Message(&TABLE_363), wire: Wire::Bytes },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_364), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::VolumeContentSource {
    const FULL_NAME: &'static str = "csi.v1.VolumeContentSource";
    fn table() -> &'static Table { &TABLE_362 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_363: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::volume_content_source::SnapshotSource>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "snapshot_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::volume_content_source::SnapshotSource {
    const FULL_NAME: &'static str = "csi.v1.VolumeContentSource.SnapshotSource";
    fn table() -> &'static Table { &TABLE_363 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_364: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::volume_content_source::VolumeSource>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::volume_content_source::VolumeSource {
    const FULL_NAME: &'static str = "csi.v1.VolumeContentSource.VolumeSource";
    fn table() -> &'static Table { &TABLE_364 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_365: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::CreateVolumeResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_371), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::CreateVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.CreateVolumeResponse";
    fn table() -> &'static Table { &TABLE_365 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_366: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::VolumeCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "block", repeated: false, kind: Kind::Message(&TABLE_367), wire: Wire::Bytes },
    Field { number: 2, name: "mount", repeated: false, kind: Kind::Message(&TABLE_368), wire: Wire::Bytes },
    Field { number: 3, name: "access_mode", repeated: false, kind: Kind::Message(&TABLE_369), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::VolumeCapability {
    const FULL_NAME: &'static str = "csi.v1.VolumeCapability";
    fn table() -> &'static Table { &TABLE_366 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_367: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::volume_capability::BlockVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::volume_capability::BlockVolume {
    const FULL_NAME: &'static str = "csi.v1.VolumeCapability.BlockVolume";
    fn table() -> &'static Table { &TABLE_367 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_368: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::volume_capability::MountVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "fs_type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "mount_flags", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "volume_mount_group", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::volume_capability::MountVolume {
    const FULL_NAME: &'static str = "csi.v1.VolumeCapability.MountVolume";
    fn table() -> &'static Table { &TABLE_368 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_369: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::volume_capability::AccessMode>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "mode", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::volume_capability::AccessMode {
    const FULL_NAME: &'static str = "csi.v1.VolumeCapability.AccessMode";
    fn table() -> &'static Table { &TABLE_369 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_370: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::CapacityRange>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "required_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::CapacityRange {
    const FULL_NAME: &'static str = "csi.v1.CapacityRange";
    fn table() -> &'static Table { &TABLE_370 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_371: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::Volume>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capacity_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 4, name: "content_source", repeated: false, kind: Kind::Message(&TABLE_362), wire: Wire::Bytes },
    Field { number: 5, name: "accessible_topology", repeated: true, kind: Kind::Message(&TABLE_373), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::Volume {
    const FULL_NAME: &'static str = "csi.v1.Volume";
    fn table() -> &'static Table { &TABLE_371 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_372: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::TopologyRequirement>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "requisite", repeated: true, kind: Kind::Message(&TABLE_373), wire: Wire::Bytes },
    Field { number: 2, name: "preferred", repeated: true, kind: Kind::Message(&TABLE_373), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::TopologyRequirement {
    const FULL_NAME: &'static str = "csi.v1.TopologyRequirement";
    fn table() -> &'static Table { &TABLE_372 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_373: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::Topology>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "segments", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::Topology {
    const FULL_NAME: &'static str = "csi.v1.Topology";
    fn table() -> &'static Table { &TABLE_373 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_374: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::DeleteVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::DeleteVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.DeleteVolumeRequest";
    fn table() -> &'static Table { &TABLE_374 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_375: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::DeleteVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::DeleteVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.DeleteVolumeResponse";
    fn table() -> &'static Table { &TABLE_375 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_376: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerPublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 4, name: "readonly", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 6, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::ControllerPublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.ControllerPublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_376 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_377: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerPublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "publish_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::ControllerPublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.ControllerPublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_377 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_378: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerUnpublishVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::ControllerUnpublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.ControllerUnpublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_378 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_379: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerUnpublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::ControllerUnpublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.ControllerUnpublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_379 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_380: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ValidateVolumeCapabilitiesRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 4, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 5, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::ValidateVolumeCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v1.ValidateVolumeCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_380 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_381: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ValidateVolumeCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "confirmed", repeated: false, kind: Kind::Message(&TABLE_382), wire: Wire::Bytes },
    Field { number: 2, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::ValidateVolumeCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v1.ValidateVolumeCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_381 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_382: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::validate_volume_capabilities_response::Confirmed>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 3, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::validate_volume_capabilities_response::Confirmed {
    const FULL_NAME: &'static str = "csi.v1.ValidateVolumeCapabilitiesResponse.Confirmed";
    fn table() -> &'static Table { &TABLE_382 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_383: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ListVolumesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "max_entries", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "starting_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::ListVolumesRequest {
    const FULL_NAME: &'static str = "csi.v1.ListVolumesRequest";
    fn table() -> &'static Table { &TABLE_383 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_384: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ListVolumesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "entries", repeated: true, kind: Kind::Message(&TABLE_386), wire: Wire::Bytes },
    Field { number: 2, name: "next_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::ListVolumesResponse {
    const FULL_NAME: &'static str = "csi.v1.ListVolumesResponse";
    fn table() -> &'static Table { &TABLE_384 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_385: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::list_volumes_response::VolumeStatus>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "published_node_ids", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "volume_condition", repeated: false, kind: Kind::Message(&TABLE_389), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::list_volumes_response::VolumeStatus {
    const FULL_NAME: &'static str = "csi.v1.ListVolumesResponse.VolumeStatus";
    fn table() -> &'static Table { &TABLE_385 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_386: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::list_volumes_response::Entry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_371), wire: Wire::Bytes },
    Field { number: 2, name: "status", repeated: false, kind: Kind::Message(&TABLE_385), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::list_volumes_response::Entry {
    const FULL_NAME: &'static str = "csi.v1.ListVolumesResponse.Entry";
    fn table() -> &'static Table { &TABLE_386 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_387: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::GetCapacityRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 2, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "accessible_topology", repeated: false, kind: Kind::Message(&TABLE_373), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::GetCapacityRequest {
    const FULL_NAME: &'static str = "csi.v1.GetCapacityRequest";
    fn table() -> &'static Table { &TABLE_387 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_388: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::GetCapacityResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "available_capacity", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "maximum_volume_size", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "minimum_volume_size", repeated: false, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::GetCapacityResponse {
    const FULL_NAME: &'static str = "csi.v1.GetCapacityResponse";
    fn table() -> &'static Table { &TABLE_388 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_389: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::VolumeCondition>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "abnormal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::VolumeCondition {
    const FULL_NAME: &'static str = "csi.v1.VolumeCondition";
    fn table() -> &'static Table { &TABLE_389 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_390: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerGetCapabilitiesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::ControllerGetCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v1.ControllerGetCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_390 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_391: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerGetCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_392), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::ControllerGetCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v1.ControllerGetCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_391 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_392: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerServiceCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rpc", repeated: false, kind: Kind::Message(&TABLE_393), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::ControllerServiceCapability {
    const FULL_NAME: &'static str = "csi.v1.ControllerServiceCapability";
    fn table() -> &'static Table { &TABLE_392 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_393: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::controller_service_capability::Rpc>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::controller_service_capability::Rpc {
    const FULL_NAME: &'static str = "csi.v1.ControllerServiceCapability.RPC";
    fn table() -> &'static Table { &TABLE_393 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_394: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::CreateSnapshotRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "source_volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 4, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::CreateSnapshotRequest {
    const FULL_NAME: &'static str = "csi.v1.CreateSnapshotRequest";
    fn table() -> &'static Table { &TABLE_394 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_395: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::CreateSnapshotResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "snapshot", repeated: false, kind: Kind::Message(&TABLE_396), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::CreateSnapshotResponse {
    const FULL_NAME: &'static str = "csi.v1.CreateSnapshotResponse";
    fn table() -> &'static Table { &TABLE_395 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_396: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::Snapshot>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "size_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "snapshot_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "source_volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "creation_time", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 5, name: "ready_to_use", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::Snapshot {
    const FULL_NAME: &'static str = "csi.v1.Snapshot";
    fn table() -> &'static Table { &TABLE_396 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_397: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::DeleteSnapshotRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "snapshot_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::DeleteSnapshotRequest {
    const FULL_NAME: &'static str = "csi.v1.DeleteSnapshotRequest";
    fn table() -> &'static Table { &TABLE_397 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_398: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::DeleteSnapshotResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::DeleteSnapshotResponse {
    const FULL_NAME: &'static str = "csi.v1.DeleteSnapshotResponse";
    fn table() -> &'static Table { &TABLE_398 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_399: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ListSnapshotsRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "max_entries", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "starting_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "source_volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "snapshot_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::ListSnapshotsRequest {
    const FULL_NAME: &'static str = "csi.v1.ListSnapshotsRequest";
    fn table() -> &'static Table { &TABLE_399 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_400: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ListSnapshotsResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "entries", repeated: true, kind: Kind::Message(&TABLE_401), wire: Wire::Bytes },
    Field { number: 2, name: "next_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::ListSnapshotsResponse {
    const FULL_NAME: &'static str = "csi.v1.ListSnapshotsResponse";
    fn table() -> &'static Table { &TABLE_400 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_401: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::list_snapshots_response::Entry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "snapshot", repeated: false, kind: Kind::Message(&TABLE_396), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::list_snapshots_response::Entry {
    const FULL_NAME: &'static str = "csi.v1.ListSnapshotsResponse.Entry";
    fn table() -> &'static Table { &TABLE_401 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_402: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerExpandVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "capacity_range", repeated: false, kind: Kind::Message(&TABLE_370), wire: Wire::Bytes },
    Field { number: 3, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 4, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::ControllerExpandVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.ControllerExpandVolumeRequest";
    fn table() -> &'static Table { &TABLE_402 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_403: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::ControllerExpandVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "capacity_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "node_expansion_required", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::ControllerExpandVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.ControllerExpandVolumeResponse";
    fn table() -> &'static Table { &TABLE_403 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_404: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeStageVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "publish_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 5, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 6, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::NodeStageVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeStageVolumeRequest";
    fn table() -> &'static Table { &TABLE_404 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_405: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeStageVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::NodeStageVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeStageVolumeResponse";
    fn table() -> &'static Table { &TABLE_405 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_406: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeUnstageVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::NodeUnstageVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeUnstageVolumeRequest";
    fn table() -> &'static Table { &TABLE_406 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_407: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeUnstageVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::NodeUnstageVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeUnstageVolumeResponse";
    fn table() -> &'static Table { &TABLE_407 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_408: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodePublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "publish_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 6, name: "readonly", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 8, name: "volume_context", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::NodePublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.NodePublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_408 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_409: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodePublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::NodePublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.NodePublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_409 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_410: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeUnpublishVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::NodeUnpublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeUnpublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_410 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_411: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeUnpublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::NodeUnpublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeUnpublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_411 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_412: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeGetVolumeStatsRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "volume_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v1::NodeGetVolumeStatsRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeGetVolumeStatsRequest";
    fn table() -> &'static Table { &TABLE_412 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_413: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeGetVolumeStatsResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "usage", repeated: true, kind: Kind::Message(&TABLE_414), wire: Wire::Bytes },
    Field { number: 2, name: "volume_condition", repeated: false, kind: Kind::Message(&TABLE_389), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::NodeGetVolumeStatsResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeGetVolumeStatsResponse";
    fn table() -> &'static Table { &TABLE_413 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_414: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::VolumeUsage>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "available", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "total", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "used", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "unit", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::VolumeUsage {
    const FULL_NAME: &'static str = "csi.v1.VolumeUsage";
    fn table() -> &'static Table { &TABLE_414 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_415: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeGetCapabilitiesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::NodeGetCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeGetCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_415 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_416: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeGetCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_417), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::NodeGetCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeGetCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_416 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_417: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeServiceCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rpc", repeated: false, kind: Kind::Message(&TABLE_418), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::NodeServiceCapability {
    const FULL_NAME: &'static str = "csi.v1.NodeServiceCapability";
    fn table() -> &'static Table { &TABLE_417 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_418: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::node_service_capability::Rpc>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::node_service_capability::Rpc {
    const FULL_NAME: &'static str = "csi.v1.NodeServiceCapability.RPC";
    fn table() -> &'static Table { &TABLE_418 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_419: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeGetInfoRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v1::NodeGetInfoRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeGetInfoRequest";
    fn table() -> &'static Table { &TABLE_419 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_420: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeGetInfoResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "max_volumes_per_node", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "accessible_topology", repeated: false, kind: Kind::Message(&TABLE_373), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v1::NodeGetInfoResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeGetInfoResponse";
    fn table() -> &'static Table { &TABLE_420 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_421: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeExpandVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "volume_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "capacity_range", repeated: false, kind: Kind::Message(&TABLE_370), wire: Wire::Bytes },
    Field { number: 4, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 6, name: "secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v1::NodeExpandVolumeRequest {
    const FULL_NAME: &'static str = "csi.v1.NodeExpandVolumeRequest";
    fn table() -> &'static Table { &TABLE_421 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_422: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v1::NodeExpandVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "capacity_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v1::NodeExpandVolumeResponse {
    const FULL_NAME: &'static str = "csi.v1.NodeExpandVolumeResponse";
    fn table() -> &'static Table { &TABLE_422 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_423: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetSupportedVersionsRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::GetSupportedVersionsRequest {
    const FULL_NAME: &'static str = "csi.GetSupportedVersionsRequest";
    fn table() -> &'static Table { &TABLE_423 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_424: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetSupportedVersionsResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "supported_versions", repeated: true, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::GetSupportedVersionsResponse {
    const FULL_NAME: &'static str = "csi.GetSupportedVersionsResponse";
    fn table() -> &'static Table { &TABLE_424 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_425: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::Version>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "major", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "minor", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "patch", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_1::Version {
    const FULL_NAME: &'static str = "csi.Version";
    fn table() -> &'static Table { &TABLE_425 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_426: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetPluginInfoRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::GetPluginInfoRequest {
    const FULL_NAME: &'static str = "csi.GetPluginInfoRequest";
    fn table() -> &'static Table { &TABLE_426 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_427: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetPluginInfoResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "vendor_version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "manifest", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::GetPluginInfoResponse {
    const FULL_NAME: &'static str = "csi.GetPluginInfoResponse";
    fn table() -> &'static Table { &TABLE_427 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_428: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::CreateVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "capacity_range", repeated: false, kind: Kind::Message(&TABLE_434), wire: Wire::Bytes },
    Field { number: 4, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_430), wire: Wire::Bytes },
    Field { number: 5, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 6, name: "user_credentials", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::CreateVolumeRequest {
    const FULL_NAME: &'static str = "csi.CreateVolumeRequest";
    fn table() -> &'static Table { &TABLE_428 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_429: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::CreateVolumeResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_info", repeated: false, kind: Kind::Message(&TABLE_435), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::CreateVolumeResponse {
    const FULL_NAME: &'static str = "csi.CreateVolumeResponse";
    fn table() -> &'static Table { &TABLE_429 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_430: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::VolumeCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "block", repeated: false, kind: Kind::Message(&TABLE_431), wire: Wire::Bytes },
    Field { number: 2, name: "mount", repeated: false, kind: Kind::Message(&TABLE_432), wire: Wire::Bytes },
    Field { number: 3, name: "access_mode", repeated: false, kind: Kind::Message(&TABLE_433), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::VolumeCapability {
    const FULL_NAME: &'static str = "csi.VolumeCapability";
    fn table() -> &'static Table { &TABLE_430 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_431: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::volume_capability::BlockVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::volume_capability::BlockVolume {
    const FULL_NAME: &'static str = "csi.VolumeCapability.BlockVolume";
    fn table() -> &'static Table { &TABLE_431 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_432: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::volume_capability::MountVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "fs_type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "mount_flags", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_1::volume_capability::MountVolume {
    const FULL_NAME: &'static str = "csi.VolumeCapability.MountVolume";
    fn table() -> &'static Table { &TABLE_432 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_433: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::volume_capability::AccessMode>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "mode", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_1::volume_capability::AccessMode {
    const FULL_NAME: &'static str = "csi.VolumeCapability.AccessMode";
    fn table() -> &'static Table { &TABLE_433 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_434: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::CapacityRange>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "required_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_1::CapacityRange {
    const FULL_NAME: &'static str = "csi.CapacityRange";
    fn table() -> &'static Table { &TABLE_434 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_435: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::VolumeInfo>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "capacity_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::VolumeInfo {
    const FULL_NAME: &'static str = "csi.VolumeInfo";
    fn table() -> &'static Table { &TABLE_435 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_436: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::DeleteVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "user_credentials", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::DeleteVolumeRequest {
    const FULL_NAME: &'static str = "csi.DeleteVolumeRequest";
    fn table() -> &'static Table { &TABLE_436 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_437: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::DeleteVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::DeleteVolumeResponse {
    const FULL_NAME: &'static str = "csi.DeleteVolumeResponse";
    fn table() -> &'static Table { &TABLE_437 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_438: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerPublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_430), wire: Wire::Bytes },
    Field { number: 5, name: "readonly", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "user_credentials", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 7, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::ControllerPublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.ControllerPublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_438 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_439: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerPublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "publish_volume_info", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::ControllerPublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.ControllerPublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_439 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_440: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerUnpublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "user_credentials", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::ControllerUnpublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.ControllerUnpublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_440 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_441: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerUnpublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::ControllerUnpublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.ControllerUnpublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_441 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_442: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ValidateVolumeCapabilitiesRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_430), wire: Wire::Bytes },
    Field { number: 4, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::ValidateVolumeCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.ValidateVolumeCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_442 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_443: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ValidateVolumeCapabilitiesResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "supported", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_1::ValidateVolumeCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.ValidateVolumeCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_443 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_444: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ListVolumesRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "max_entries", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "starting_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_1::ListVolumesRequest {
    const FULL_NAME: &'static str = "csi.ListVolumesRequest";
    fn table() -> &'static Table { &TABLE_444 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_445: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ListVolumesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "entries", repeated: true, kind: Kind::Message(&TABLE_446), wire: Wire::Bytes },
    Field { number: 2, name: "next_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_1::ListVolumesResponse {
    const FULL_NAME: &'static str = "csi.ListVolumesResponse";
    fn table() -> &'static Table { &TABLE_445 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_446: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::list_volumes_response::Entry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_info", repeated: false, kind: Kind::Message(&TABLE_435), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::list_volumes_response::Entry {
    const FULL_NAME: &'static str = "csi.ListVolumesResponse.Entry";
    fn table() -> &'static Table { &TABLE_446 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_447: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetCapacityRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_430), wire: Wire::Bytes },
    Field { number: 3, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::GetCapacityRequest {
    const FULL_NAME: &'static str = "csi.GetCapacityRequest";
    fn table() -> &'static Table { &TABLE_447 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_448: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetCapacityResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "available_capacity", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_1::GetCapacityResponse {
    const FULL_NAME: &'static str = "csi.GetCapacityResponse";
    fn table() -> &'static Table { &TABLE_448 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_449: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerProbeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::ControllerProbeRequest {
    const FULL_NAME: &'static str = "csi.ControllerProbeRequest";
    fn table() -> &'static Table { &TABLE_449 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_450: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerProbeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::ControllerProbeResponse {
    const FULL_NAME: &'static str = "csi.ControllerProbeResponse";
    fn table() -> &'static Table { &TABLE_450 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_451: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerGetCapabilitiesRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::ControllerGetCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.ControllerGetCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_451 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_452: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerGetCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 2, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_453), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::ControllerGetCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.ControllerGetCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_452 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_453: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::ControllerServiceCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rpc", repeated: false, kind: Kind::Message(&TABLE_454), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::ControllerServiceCapability {
    const FULL_NAME: &'static str = "csi.ControllerServiceCapability";
    fn table() -> &'static Table { &TABLE_453 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_454: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::controller_service_capability::Rpc>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_1::controller_service_capability::Rpc {
    const FULL_NAME: &'static str = "csi.ControllerServiceCapability.RPC";
    fn table() -> &'static Table { &TABLE_454 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_455: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodePublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "publish_volume_info", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 4, name: "target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_430), wire: Wire::Bytes },
    Field { number: 6, name: "readonly", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "user_credentials", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 8, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::NodePublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.NodePublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_455 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_456: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodePublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::NodePublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.NodePublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_456 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_457: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeUnpublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
    Field { number: 2, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "user_credentials", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_1::NodeUnpublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.NodeUnpublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_457 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_458: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeUnpublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::NodeUnpublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.NodeUnpublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_458 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_459: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetNodeIdRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::GetNodeIdRequest {
    const FULL_NAME: &'static str = "csi.GetNodeIDRequest";
    fn table() -> &'static Table { &TABLE_459 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_460: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::GetNodeIdResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_1::GetNodeIdResponse {
    const FULL_NAME: &'static str = "csi.GetNodeIDResponse";
    fn table() -> &'static Table { &TABLE_460 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_461: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeProbeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::NodeProbeRequest {
    const FULL_NAME: &'static str = "csi.NodeProbeRequest";
    fn table() -> &'static Table { &TABLE_461 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_462: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeProbeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_1::NodeProbeResponse {
    const FULL_NAME: &'static str = "csi.NodeProbeResponse";
    fn table() -> &'static Table { &TABLE_462 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_463: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeGetCapabilitiesRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "version", repeated: false, kind: Kind::Message(&TABLE_425), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::NodeGetCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.NodeGetCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_463 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_464: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeGetCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_465), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::NodeGetCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.NodeGetCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_464 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_465: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::NodeServiceCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rpc", repeated: false, kind: Kind::Message(&TABLE_466), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_1::NodeServiceCapability {
    const FULL_NAME: &'static str = "csi.NodeServiceCapability";
    fn table() -> &'static Table { &TABLE_465 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_466: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_1::node_service_capability::Rpc>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_1::node_service_capability::Rpc {
    const FULL_NAME: &'static str = "csi.NodeServiceCapability.RPC";
    fn table() -> &'static Table { &TABLE_466 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_467: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::GetPluginInfoRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::GetPluginInfoRequest {
    const FULL_NAME: &'static str = "csi.v0.GetPluginInfoRequest";
    fn table() -> &'static Table { &TABLE_467 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_468: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::GetPluginInfoResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "vendor_version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "manifest", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::GetPluginInfoResponse {
    const FULL_NAME: &'static str = "csi.v0.GetPluginInfoResponse";
    fn table() -> &'static Table { &TABLE_468 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_469: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::GetPluginCapabilitiesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::GetPluginCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v0.GetPluginCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_469 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_470: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::GetPluginCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 2, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_471), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::GetPluginCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v0.GetPluginCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_470 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_471: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::PluginCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "service", repeated: false, kind: Kind::Message(&TABLE_472), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::PluginCapability {
    const FULL_NAME: &'static str = "csi.v0.PluginCapability";
    fn table() -> &'static Table { &TABLE_471 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_472: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::plugin_capability::Service>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_2::plugin_capability::Service {
    const FULL_NAME: &'static str = "csi.v0.PluginCapability.Service";
    fn table() -> &'static Table { &TABLE_472 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_473: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ProbeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::ProbeRequest {
    const FULL_NAME: &'static str = "csi.v0.ProbeRequest";
    fn table() -> &'static Table { &TABLE_473 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_474: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::CreateVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "capacity_range", repeated: false, kind: Kind::Message(&TABLE_480), wire: Wire::Bytes },
    Field { number: 3, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_476), wire: Wire::Bytes },
    Field { number: 4, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 5, name: "controller_create_secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::CreateVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.CreateVolumeRequest";
    fn table() -> &'static Table { &TABLE_474 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_475: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::CreateVolumeResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_481), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::CreateVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.CreateVolumeResponse";
    fn table() -> &'static Table { &TABLE_475 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_476: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::VolumeCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "block", repeated: false, kind: Kind::Message(&TABLE_477), wire: Wire::Bytes },
    Field { number: 2, name: "mount", repeated: false, kind: Kind::Message(&TABLE_478), wire: Wire::Bytes },
    Field { number: 3, name: "access_mode", repeated: false, kind: Kind::Message(&TABLE_479), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::VolumeCapability {
    const FULL_NAME: &'static str = "csi.v0.VolumeCapability";
    fn table() -> &'static Table { &TABLE_476 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_477: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::volume_capability::BlockVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::volume_capability::BlockVolume {
    const FULL_NAME: &'static str = "csi.v0.VolumeCapability.BlockVolume";
    fn table() -> &'static Table { &TABLE_477 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_478: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::volume_capability::MountVolume>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "fs_type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "mount_flags", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::volume_capability::MountVolume {
    const FULL_NAME: &'static str = "csi.v0.VolumeCapability.MountVolume";
    fn table() -> &'static Table { &TABLE_478 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_479: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::volume_capability::AccessMode>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "mode", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_2::volume_capability::AccessMode {
    const FULL_NAME: &'static str = "csi.v0.VolumeCapability.AccessMode";
    fn table() -> &'static Table { &TABLE_479 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_480: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::CapacityRange>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "required_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "limit_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_2::CapacityRange {
    const FULL_NAME: &'static str = "csi.v0.CapacityRange";
    fn table() -> &'static Table { &TABLE_480 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_481: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::Volume>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "capacity_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::Volume {
    const FULL_NAME: &'static str = "csi.v0.Volume";
    fn table() -> &'static Table { &TABLE_481 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_482: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::DeleteVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "controller_delete_secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::DeleteVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.DeleteVolumeRequest";
    fn table() -> &'static Table { &TABLE_482 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_483: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::DeleteVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::DeleteVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.DeleteVolumeResponse";
    fn table() -> &'static Table { &TABLE_483 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_484: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerPublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_476), wire: Wire::Bytes },
    Field { number: 4, name: "readonly", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "controller_publish_secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 6, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::ControllerPublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.ControllerPublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_484 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_485: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerPublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "publish_info", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::ControllerPublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.ControllerPublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_485 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_486: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerUnpublishVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "controller_unpublish_secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::ControllerUnpublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.ControllerUnpublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_486 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_487: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerUnpublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::ControllerUnpublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.ControllerUnpublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_487 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_488: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ValidateVolumeCapabilitiesRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_476), wire: Wire::Bytes },
    Field { number: 3, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::ValidateVolumeCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v0.ValidateVolumeCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_488 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_489: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ListVolumesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "max_entries", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "starting_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::ListVolumesRequest {
    const FULL_NAME: &'static str = "csi.v0.ListVolumesRequest";
    fn table() -> &'static Table { &TABLE_489 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_490: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ListVolumesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "entries", repeated: true, kind: Kind::Message(&TABLE_491), wire: Wire::Bytes },
    Field { number: 2, name: "next_token", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::ListVolumesResponse {
    const FULL_NAME: &'static str = "csi.v0.ListVolumesResponse";
    fn table() -> &'static Table { &TABLE_490 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_491: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::list_volumes_response::Entry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume", repeated: false, kind: Kind::Message(&TABLE_481), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::list_volumes_response::Entry {
    const FULL_NAME: &'static str = "csi.v0.ListVolumesResponse.Entry";
    fn table() -> &'static Table { &TABLE_491 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_492: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::GetCapacityRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_capabilities", repeated: true, kind: Kind::Message(&TABLE_476), wire: Wire::Bytes },
    Field { number: 2, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::GetCapacityRequest {
    const FULL_NAME: &'static str = "csi.v0.GetCapacityRequest";
    fn table() -> &'static Table { &TABLE_492 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_493: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::GetCapacityResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "available_capacity", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_2::GetCapacityResponse {
    const FULL_NAME: &'static str = "csi.v0.GetCapacityResponse";
    fn table() -> &'static Table { &TABLE_493 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_494: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerGetCapabilitiesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::ControllerGetCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v0.ControllerGetCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_494 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_495: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerGetCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 2, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_496), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::ControllerGetCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v0.ControllerGetCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_495 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_496: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ControllerServiceCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rpc", repeated: false, kind: Kind::Message(&TABLE_497), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::ControllerServiceCapability {
    const FULL_NAME: &'static str = "csi.v0.ControllerServiceCapability";
    fn table() -> &'static Table { &TABLE_496 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_497: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::controller_service_capability::Rpc>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_2::controller_service_capability::Rpc {
    const FULL_NAME: &'static str = "csi.v0.ControllerServiceCapability.RPC";
    fn table() -> &'static Table { &TABLE_497 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_498: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeStageVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "publish_info", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_476), wire: Wire::Bytes },
    Field { number: 5, name: "node_stage_secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 6, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::NodeStageVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.NodeStageVolumeRequest";
    fn table() -> &'static Table { &TABLE_498 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_499: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeStageVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::NodeStageVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.NodeStageVolumeResponse";
    fn table() -> &'static Table { &TABLE_499 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_500: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeUnstageVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::NodeUnstageVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.NodeUnstageVolumeRequest";
    fn table() -> &'static Table { &TABLE_500 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_501: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeUnstageVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::NodeUnstageVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.NodeUnstageVolumeResponse";
    fn table() -> &'static Table { &TABLE_501 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_502: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodePublishVolumeRequest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "publish_info", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 3, name: "staging_target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_476), wire: Wire::Bytes },
    Field { number: 6, name: "readonly", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "node_publish_secrets", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 8, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::csi::v0_2::NodePublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.NodePublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_502 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_503: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodePublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::NodePublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.NodePublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_503 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_504: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeUnpublishVolumeRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "target_path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::NodeUnpublishVolumeRequest {
    const FULL_NAME: &'static str = "csi.v0.NodeUnpublishVolumeRequest";
    fn table() -> &'static Table { &TABLE_504 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_505: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeUnpublishVolumeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::NodeUnpublishVolumeResponse {
    const FULL_NAME: &'static str = "csi.v0.NodeUnpublishVolumeResponse";
    fn table() -> &'static Table { &TABLE_505 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_506: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeGetCapabilitiesRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::NodeGetCapabilitiesRequest {
    const FULL_NAME: &'static str = "csi.v0.NodeGetCapabilitiesRequest";
    fn table() -> &'static Table { &TABLE_506 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_507: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeGetCapabilitiesResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_508), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::NodeGetCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v0.NodeGetCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_507 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_508: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeServiceCapability>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "rpc", repeated: false, kind: Kind::Message(&TABLE_509), wire: Wire::Bytes },
],
};
impl Message for crate::csi::v0_2::NodeServiceCapability {
    const FULL_NAME: &'static str = "csi.v0.NodeServiceCapability";
    fn table() -> &'static Table { &TABLE_508 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_509: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::node_service_capability::Rpc>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::v0_2::node_service_capability::Rpc {
    const FULL_NAME: &'static str = "csi.v0.NodeServiceCapability.RPC";
    fn table() -> &'static Table { &TABLE_509 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_510: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeGetIdRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::NodeGetIdRequest {
    const FULL_NAME: &'static str = "csi.v0.NodeGetIdRequest";
    fn table() -> &'static Table { &TABLE_510 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_511: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::NodeGetIdResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "node_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::NodeGetIdResponse {
    const FULL_NAME: &'static str = "csi.v0.NodeGetIdResponse";
    fn table() -> &'static Table { &TABLE_511 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_512: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ProbeResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::csi::v0_2::ProbeResponse {
    const FULL_NAME: &'static str = "csi.v0.ProbeResponse";
    fn table() -> &'static Table { &TABLE_512 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_513: Table = Table {
    size: ::core::mem::size_of::<crate::csi::v0_2::ValidateVolumeCapabilitiesResponse>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "supported", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::csi::v0_2::ValidateVolumeCapabilitiesResponse {
    const FULL_NAME: &'static str = "csi.v0.ValidateVolumeCapabilitiesResponse";
    fn table() -> &'static Table { &TABLE_513 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_514: Table = Table {
    size: ::core::mem::size_of::<crate::docker::spec::ImageReference>(),
    required: 2,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "registry", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "repository", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "tag", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "digest", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::docker::spec::ImageReference {
    const FULL_NAME: &'static str = "docker.spec.ImageReference";
    fn table() -> &'static Table { &TABLE_514 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_515: Table = Table {
    size: ::core::mem::size_of::<crate::docker::spec::Config>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::docker::spec::Config {
    const FULL_NAME: &'static str = "docker.spec.Config";
    fn table() -> &'static Table { &TABLE_515 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_516: Table = Table {
    size: ::core::mem::size_of::<crate::docker::spec::config::Auth>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "auth", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "email", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::docker::spec::config::Auth {
    const FULL_NAME: &'static str = "docker.spec.Config.Auth";
    fn table() -> &'static Table { &TABLE_516 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_517: Table = Table {
    size: ::core::mem::size_of::<crate::v0::Acl>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::v0::Acl {
    const FULL_NAME: &'static str = "mesos.ACL";
    fn table() -> &'static Table { &TABLE_517 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_518: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::Entity>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v0::acl::entity::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "values", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v0::acl::Entity {
    const FULL_NAME: &'static str = "mesos.ACL.Entity";
    fn table() -> &'static Table { &TABLE_518 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_519: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::RegisterFramework>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::RegisterFramework {
    const FULL_NAME: &'static str = "mesos.ACL.RegisterFramework";
    fn table() -> &'static Table { &TABLE_519 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_520: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::RunTask>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::RunTask {
    const FULL_NAME: &'static str = "mesos.ACL.RunTask";
    fn table() -> &'static Table { &TABLE_520 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_521: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::TeardownFramework>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "framework_principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::TeardownFramework {
    const FULL_NAME: &'static str = "mesos.ACL.TeardownFramework";
    fn table() -> &'static Table { &TABLE_521 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_522: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ReserveResources>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ReserveResources {
    const FULL_NAME: &'static str = "mesos.ACL.ReserveResources";
    fn table() -> &'static Table { &TABLE_522 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_523: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::UnreserveResources>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "reserver_principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::UnreserveResources {
    const FULL_NAME: &'static str = "mesos.ACL.UnreserveResources";
    fn table() -> &'static Table { &TABLE_523 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_524: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::CreateVolume>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::CreateVolume {
    const FULL_NAME: &'static str = "mesos.ACL.CreateVolume";
    fn table() -> &'static Table { &TABLE_524 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_525: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::DestroyVolume>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "creator_principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::DestroyVolume {
    const FULL_NAME: &'static str = "mesos.ACL.DestroyVolume";
    fn table() -> &'static Table { &TABLE_525 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_526: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::GetQuota>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::GetQuota {
    const FULL_NAME: &'static str = "mesos.ACL.GetQuota";
    fn table() -> &'static Table { &TABLE_526 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_527: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::UpdateQuota>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::UpdateQuota {
    const FULL_NAME: &'static str = "mesos.ACL.UpdateQuota";
    fn table() -> &'static Table { &TABLE_527 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_528: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewRole>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewRole {
    const FULL_NAME: &'static str = "mesos.ACL.ViewRole";
    fn table() -> &'static Table { &TABLE_528 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_529: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::UpdateWeight>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::UpdateWeight {
    const FULL_NAME: &'static str = "mesos.ACL.UpdateWeight";
    fn table() -> &'static Table { &TABLE_529 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_530: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::GetEndpoint>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "paths", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::GetEndpoint {
    const FULL_NAME: &'static str = "mesos.ACL.GetEndpoint";
    fn table() -> &'static Table { &TABLE_530 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_531: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewFramework>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewFramework {
    const FULL_NAME: &'static str = "mesos.ACL.ViewFramework";
    fn table() -> &'static Table { &TABLE_531 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_532: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewTask>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewTask {
    const FULL_NAME: &'static str = "mesos.ACL.ViewTask";
    fn table() -> &'static Table { &TABLE_532 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_533: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewExecutor>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewExecutor {
    const FULL_NAME: &'static str = "mesos.ACL.ViewExecutor";
    fn table() -> &'static Table { &TABLE_533 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_534: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::AccessSandbox>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::AccessSandbox {
    const FULL_NAME: &'static str = "mesos.ACL.AccessSandbox";
    fn table() -> &'static Table { &TABLE_534 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_535: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::AccessMesosLog>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "logs", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::AccessMesosLog {
    const FULL_NAME: &'static str = "mesos.ACL.AccessMesosLog";
    fn table() -> &'static Table { &TABLE_535 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_536: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewFlags>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "flags", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewFlags {
    const FULL_NAME: &'static str = "mesos.ACL.ViewFlags";
    fn table() -> &'static Table { &TABLE_536 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_537: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::LaunchNestedContainerAsUser>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::LaunchNestedContainerAsUser {
    const FULL_NAME: &'static str = "mesos.ACL.LaunchNestedContainerAsUser";
    fn table() -> &'static Table { &TABLE_537 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_538: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::LaunchNestedContainerUnderParentWithUser>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::LaunchNestedContainerUnderParentWithUser {
    const FULL_NAME: &'static str = "mesos.ACL.LaunchNestedContainerUnderParentWithUser";
    fn table() -> &'static Table { &TABLE_538 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_539: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::LaunchNestedContainerSessionAsUser>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::LaunchNestedContainerSessionAsUser {
    const FULL_NAME: &'static str = "mesos.ACL.LaunchNestedContainerSessionAsUser";
    fn table() -> &'static Table { &TABLE_539 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_540: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::LaunchNestedContainerSessionUnderParentWithUser>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::LaunchNestedContainerSessionUnderParentWithUser {
    const FULL_NAME: &'static str = "mesos.ACL.LaunchNestedContainerSessionUnderParentWithUser";
    fn table() -> &'static Table { &TABLE_540 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_541: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::AttachContainerInput>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::AttachContainerInput {
    const FULL_NAME: &'static str = "mesos.ACL.AttachContainerInput";
    fn table() -> &'static Table { &TABLE_541 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_542: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::AttachContainerOutput>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::AttachContainerOutput {
    const FULL_NAME: &'static str = "mesos.ACL.AttachContainerOutput";
    fn table() -> &'static Table { &TABLE_542 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_543: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::KillNestedContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::KillNestedContainer {
    const FULL_NAME: &'static str = "mesos.ACL.KillNestedContainer";
    fn table() -> &'static Table { &TABLE_543 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_544: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::WaitNestedContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::WaitNestedContainer {
    const FULL_NAME: &'static str = "mesos.ACL.WaitNestedContainer";
    fn table() -> &'static Table { &TABLE_544 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_545: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewContainer {
    const FULL_NAME: &'static str = "mesos.ACL.ViewContainer";
    fn table() -> &'static Table { &TABLE_545 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_546: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::RemoveNestedContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::RemoveNestedContainer {
    const FULL_NAME: &'static str = "mesos.ACL.RemoveNestedContainer";
    fn table() -> &'static Table { &TABLE_546 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_547: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::SetLogLevel>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "level", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::SetLogLevel {
    const FULL_NAME: &'static str = "mesos.ACL.SetLogLevel";
    fn table() -> &'static Table { &TABLE_547 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_548: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::RegisterAgent>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "agents", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::RegisterAgent {
    const FULL_NAME: &'static str = "mesos.ACL.RegisterAgent";
    fn table() -> &'static Table { &TABLE_548 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_549: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::UpdateMaintenanceSchedule>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "machines", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::UpdateMaintenanceSchedule {
    const FULL_NAME: &'static str = "mesos.ACL.UpdateMaintenanceSchedule";
    fn table() -> &'static Table { &TABLE_549 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_550: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::GetMaintenanceSchedule>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "machines", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::GetMaintenanceSchedule {
    const FULL_NAME: &'static str = "mesos.ACL.GetMaintenanceSchedule";
    fn table() -> &'static Table { &TABLE_550 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_551: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::StartMaintenance>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "machines", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::StartMaintenance {
    const FULL_NAME: &'static str = "mesos.ACL.StartMaintenance";
    fn table() -> &'static Table { &TABLE_551 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_552: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::StopMaintenance>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "machines", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::StopMaintenance {
    const FULL_NAME: &'static str = "mesos.ACL.StopMaintenance";
    fn table() -> &'static Table { &TABLE_552 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_553: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::GetMaintenanceStatus>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "machines", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::GetMaintenanceStatus {
    const FULL_NAME: &'static str = "mesos.ACL.GetMaintenanceStatus";
    fn table() -> &'static Table { &TABLE_553 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_554: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::MarkAgentGone>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "agents", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::MarkAgentGone {
    const FULL_NAME: &'static str = "mesos.ACL.MarkAgentGone";
    fn table() -> &'static Table { &TABLE_554 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_555: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::LaunchStandaloneContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::LaunchStandaloneContainer {
    const FULL_NAME: &'static str = "mesos.ACL.LaunchStandaloneContainer";
    fn table() -> &'static Table { &TABLE_555 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_556: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::KillStandaloneContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::KillStandaloneContainer {
    const FULL_NAME: &'static str = "mesos.ACL.KillStandaloneContainer";
    fn table() -> &'static Table { &TABLE_556 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_557: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::WaitStandaloneContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::WaitStandaloneContainer {
    const FULL_NAME: &'static str = "mesos.ACL.WaitStandaloneContainer";
    fn table() -> &'static Table { &TABLE_557 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_558: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::RemoveStandaloneContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::RemoveStandaloneContainer {
    const FULL_NAME: &'static str = "mesos.ACL.RemoveStandaloneContainer";
    fn table() -> &'static Table { &TABLE_558 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_559: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewStandaloneContainer>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "users", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewStandaloneContainer {
    const FULL_NAME: &'static str = "mesos.ACL.ViewStandaloneContainer";
    fn table() -> &'static Table { &TABLE_559 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_560: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ModifyResourceProviderConfig>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "resource_providers", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ModifyResourceProviderConfig {
    const FULL_NAME: &'static str = "mesos.ACL.ModifyResourceProviderConfig";
    fn table() -> &'static Table { &TABLE_560 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_561: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::PruneImages>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "images", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::PruneImages {
    const FULL_NAME: &'static str = "mesos.ACL.PruneImages";
    fn table() -> &'static Table { &TABLE_561 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_562: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ResizeVolume>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ResizeVolume {
    const FULL_NAME: &'static str = "mesos.ACL.ResizeVolume";
    fn table() -> &'static Table { &TABLE_562 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_563: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::DestroyRawDisk>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::DestroyRawDisk {
    const FULL_NAME: &'static str = "mesos.ACL.DestroyRawDisk";
    fn table() -> &'static Table { &TABLE_563 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_564: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::DrainAgent>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "agents", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::DrainAgent {
    const FULL_NAME: &'static str = "mesos.ACL.DrainAgent";
    fn table() -> &'static Table { &TABLE_564 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_565: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::DeactivateAgent>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "agents", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::DeactivateAgent {
    const FULL_NAME: &'static str = "mesos.ACL.DeactivateAgent";
    fn table() -> &'static Table { &TABLE_565 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_566: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ReactivateAgent>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "agents", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ReactivateAgent {
    const FULL_NAME: &'static str = "mesos.ACL.ReactivateAgent";
    fn table() -> &'static Table { &TABLE_566 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_567: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::CreateBlockDisk>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::CreateBlockDisk {
    const FULL_NAME: &'static str = "mesos.ACL.CreateBlockDisk";
    fn table() -> &'static Table { &TABLE_567 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_568: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::DestroyBlockDisk>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::DestroyBlockDisk {
    const FULL_NAME: &'static str = "mesos.ACL.DestroyBlockDisk";
    fn table() -> &'static Table { &TABLE_568 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_569: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::CreateMountDisk>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::CreateMountDisk {
    const FULL_NAME: &'static str = "mesos.ACL.CreateMountDisk";
    fn table() -> &'static Table { &TABLE_569 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_570: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::DestroyMountDisk>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::DestroyMountDisk {
    const FULL_NAME: &'static str = "mesos.ACL.DestroyMountDisk";
    fn table() -> &'static Table { &TABLE_570 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_571: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::ViewResourceProvider>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "resource_providers", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::ViewResourceProvider {
    const FULL_NAME: &'static str = "mesos.ACL.ViewResourceProvider";
    fn table() -> &'static Table { &TABLE_571 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_572: Table = Table {
    size: ::core::mem::size_of::<crate::v0::acl::MarkResourceProvidersGone>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "principals", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
    Field { number: 2, name: "resource_providers", repeated: false, kind: Kind::Message(&TABLE_518), wire: Wire::Bytes },
],
};
impl Message for crate::v0::acl::MarkResourceProvidersGone {
    const FULL_NAME: &'static str = "mesos.ACL.MarkResourceProvidersGone";
    fn table() -> &'static Table { &TABLE_572 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_573: Table = Table {
    size: ::core::mem::size_of::<crate::v0::AcLs>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "permissive", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "register_frameworks", repeated: true, kind: Kind::Message(&TABLE_519), wire: Wire::Bytes },
    Field { number: 3, name: "run_tasks", repeated: true, kind: Kind::Message(&TABLE_520), wire: Wire::Bytes },
    Field { number: 5, name: "reserve_resources", repeated: true, kind: Kind::Message(&TABLE_522), wire: Wire::Bytes },
    Field { number: 6, name: "unreserve_resources", repeated: true, kind: Kind::Message(&TABLE_523), wire: Wire::Bytes },
    Field { number: 7, name: "create_volumes", repeated: true, kind: Kind::Message(&TABLE_524), wire: Wire::Bytes },
    Field { number: 8, name: "destroy_volumes", repeated: true, kind: Kind::Message(&TABLE_525), wire: Wire::Bytes },
    Field { number: 11, name: "teardown_frameworks", repeated: true, kind: Kind::Message(&TABLE_521), wire: Wire::Bytes },
    Field { number: 12, name: "update_weights", repeated: true, kind: Kind::Message(&TABLE_529), wire: Wire::Bytes },
    Field { number: 13, name: "get_endpoints", repeated: true, kind: Kind::Message(&TABLE_530), wire: Wire::Bytes },
    Field { number: 14, name: "get_quotas", repeated: true, kind: Kind::Message(&TABLE_526), wire: Wire::Bytes },
    Field { number: 15, name: "update_quotas", repeated: true, kind: Kind::Message(&TABLE_527), wire: Wire::Bytes },
    Field { number: 16, name: "view_frameworks", repeated: true, kind: Kind::Message(&TABLE_531), wire: Wire::Bytes },
    Field { number: 17, name: "view_tasks", repeated: true, kind: Kind::Message(&TABLE_532), wire: Wire::Bytes },
    Field { number: 18, name: "view_executors", repeated: true, kind: Kind::Message(&TABLE_533), wire: Wire::Bytes },
    Field { number: 19, name: "access_sandboxes", repeated: true, kind: Kind::Message(&TABLE_534), wire: Wire::Bytes },
    Field { number: 20, name: "access_mesos_logs", repeated: true, kind: Kind::Message(&TABLE_535), wire: Wire::Bytes },
    Field { number: 21, name: "view_roles", repeated: true, kind: Kind::Message(&TABLE_528), wire: Wire::Bytes },
    Field { number: 22, name: "view_flags", repeated: true, kind: Kind::Message(&TABLE_536), wire: Wire::Bytes },
    Field { number: 23, name: "launch_nested_containers_as_user", repeated: true, kind: Kind::Message(&TABLE_537), wire: Wire::Bytes },
    Field { number: 24, name: "launch_nested_containers_under_parent_with_user", repeated: true, kind: Kind::Message(&TABLE_538), wire: Wire::Bytes },
    Field { number: 25, name: "kill_nested_containers", repeated: true, kind: Kind::Message(&TABLE_543), wire: Wire::Bytes },
    Field { number: 26, name: "wait_nested_containers", repeated: true, kind: Kind::Message(&TABLE_544), wire: Wire::Bytes },
    Field { number: 27, name: "launch_nested_container_sessions_as_user", repeated: true, kind: Kind::Message(&TABLE_539), wire: Wire::Bytes },
    Field { number: 28, name: "launch_nested_container_sessions_under_parent_with_user", repeated: true, kind: Kind::Message(&TABLE_540), wire: Wire::Bytes },
    Field { number: 29, name: "attach_containers_input", repeated: true, kind: Kind::Message(&TABLE_541), wire: Wire::Bytes },
    Field { number: 30, name: "attach_containers_output", repeated: true, kind: Kind::Message(&TABLE_542), wire: Wire::Bytes },
    Field { number: 31, name: "view_containers", repeated: true, kind: Kind::Message(&TABLE_545), wire: Wire::Bytes },
    Field { number: 32, name: "set_log_level", repeated: true, kind: Kind::Message(&TABLE_547), wire: Wire::Bytes },
    Field { number: 33, name: "remove_nested_containers", repeated: true, kind: Kind::Message(&TABLE_546), wire: Wire::Bytes },
    Field { number: 34, name: "register_agents", repeated: true, kind: Kind::Message(&TABLE_548), wire: Wire::Bytes },
    Field { number: 35, name: "update_maintenance_schedules", repeated: true, kind: Kind::Message(&TABLE_549), wire: Wire::Bytes },
    Field { number: 36, name: "get_maintenance_schedules", repeated: true, kind: Kind::Message(&TABLE_550), wire: Wire::Bytes },
    Field { number: 37, name: "start_maintenances", repeated: true, kind: Kind::Message(&TABLE_551), wire: Wire::Bytes },
    Field { number: 38, name: "stop_maintenances", repeated: true, kind: Kind::Message(&TABLE_552), wire: Wire::Bytes },
    Field { number: 39, name: "get_maintenance_statuses", repeated: true, kind: Kind::Message(&TABLE_553), wire: Wire::Bytes },
    Field { number: 40, name: "mark_agents_gone", repeated: true, kind: Kind::Message(&TABLE_554), wire: Wire::Bytes },
    Field { number: 41, name: "launch_standalone_containers", repeated: true, kind: Kind::Message(&TABLE_555), wire: Wire::Bytes },
    Field { number: 42, name: "kill_standalone_containers", repeated: true, kind: Kind::Message(&TABLE_556), wire: Wire::Bytes },
    Field { number: 43, name: "wait_standalone_containers", repeated: true, kind: Kind::Message(&TABLE_557), wire: Wire::Bytes },
    Field { number: 44, name: "remove_standalone_containers", repeated: true, kind: Kind::Message(&TABLE_558), wire: Wire::Bytes },
    Field { number: 45, name: "modify_resource_provider_configs", repeated: true, kind: Kind::Message(&TABLE_560), wire: Wire::Bytes },
    Field { number: 46, name: "view_standalone_containers", repeated: true, kind: Kind::Message(&TABLE_559), wire: Wire::Bytes },
    Field { number: 47, name: "prune_images", repeated: true, kind: Kind::Message(&TABLE_561), wire: Wire::Bytes },
    Field { number: 48, name: "resize_volumes", repeated: true, kind: Kind::Message(&TABLE_562), wire: Wire::Bytes },
    Field { number: 49, name: "create_block_disks", repeated: true, kind: Kind::Message(&TABLE_567), wire: Wire::Bytes },
    Field { number: 50, name: "destroy_block_disks", repeated: true, kind: Kind::Message(&TABLE_568), wire: Wire::Bytes },
    Field { number: 51, name: "create_mount_disks", repeated: true, kind: Kind::Message(&TABLE_569), wire: Wire::Bytes },
    Field { number: 52, name: "destroy_mount_disks", repeated: true, kind: Kind::Message(&TABLE_570), wire: Wire::Bytes },
    Field { number: 53, name: "view_resource_providers", repeated: true, kind: Kind::Message(&TABLE_571), wire: Wire::Bytes },
    Field { number: 54, name: "mark_resource_providers_gone", repeated: true, kind: Kind::Message(&TABLE_572), wire: Wire::Bytes },
    Field { number: 55, name: "destroy_raw_disks", repeated: true, kind: Kind::Message(&TABLE_563), wire: Wire::Bytes },
    Field { number: 56, name: "drain_agents", repeated: true, kind: Kind::Message(&TABLE_564), wire: Wire::Bytes },
    Field { number: 57, name: "deactivate_agents", repeated: true, kind: Kind::Message(&TABLE_565), wire: Wire::Bytes },
    Field { number: 58, name: "reactivate_agents", repeated: true, kind: Kind::Message(&TABLE_566), wire: Wire::Bytes },
],
};
impl Message for crate::v0::AcLs {
    const FULL_NAME: &'static str = "mesos.ACLs";
    fn table() -> &'static Table { &TABLE_573 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_574: Table = Table {
    size: ::core::mem::size_of::<crate::csi::state::VolumeState>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "state", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "volume_capability", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 3, name: "volume_attributes", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 4, name: "publish_volume_info", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 5, name: "boot_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 7, name: "node_publish_required", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::csi::state::VolumeState {
    const FULL_NAME: &'static str = "mesos.csi.state.VolumeState";
    fn table() -> &'static Table { &TABLE_574 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_575: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::Amount>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::ext::v1::Amount {
    const FULL_NAME: &'static str = "mesos.ext.v1.Amount";
    fn table() -> &'static Table { &TABLE_575 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_576: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::QuotaConfig>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "guarantees", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 3, name: "limits", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 4, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "guarantee_is_limit", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::QuotaConfig {
    const FULL_NAME: &'static str = "mesos.ext.v1.QuotaConfig";
    fn table() -> &'static Table { &TABLE_576 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_577: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::DeactivatedAgent>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "drain_info", repeated: false, kind: Kind::Message(&TABLE_16), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::DeactivatedAgent {
    const FULL_NAME: &'static str = "mesos.ext.v1.DeactivatedAgent";
    fn table() -> &'static Table { &TABLE_577 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_578: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::Registry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 50001, name: "quota_configs", repeated: true, kind: Kind::Message(&TABLE_576), wire: Wire::Bytes },
    Field { number: 50002, name: "deactivated_agents", repeated: true, kind: Kind::Message(&TABLE_577), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::Registry {
    const FULL_NAME: &'static str = "mesos.ext.v1.Registry";
    fn table() -> &'static Table { &TABLE_578 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_579: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentAnnouncement>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "release", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "features", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "latest_destroy", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 4, name: "conditions", repeated: true, kind: Kind::Message(&TABLE_580), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AgentAnnouncement {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentAnnouncement";
    fn table() -> &'static Table { &TABLE_579 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_580: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentCondition>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "kind", repeated: false, kind: Kind::Enum(Numbers { small: 511, any: |number| crate::ext::v1::agent_condition::Kind::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "subject", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "since", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 5, name: "prevents_launches", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::AgentCondition {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentCondition";
    fn table() -> &'static Table { &TABLE_580 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_581: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentConditionsMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "conditions", repeated: true, kind: Kind::Message(&TABLE_580), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AgentConditionsMessage {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentConditionsMessage";
    fn table() -> &'static Table { &TABLE_581 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::ext::v1::AgentConditionsMessage);
static TABLE_582: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::RegistrationExtension>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 50001, name: "announcement", repeated: false, kind: Kind::Message(&TABLE_579), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::RegistrationExtension {
    const FULL_NAME: &'static str = "mesos.ext.v1.RegistrationExtension";
    fn table() -> &'static Table { &TABLE_582 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_583: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::ConfirmationExtension>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 50001, name: "accepts_conditions", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::ConfirmationExtension {
    const FULL_NAME: &'static str = "mesos.ext.v1.ConfirmationExtension";
    fn table() -> &'static Table { &TABLE_583 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_584: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentDirectory>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agents", repeated: true, kind: Kind::Message(&TABLE_585), wire: Wire::Bytes },
    Field { number: 2, name: "may_be_incomplete", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "quota_usage", repeated: false, kind: Kind::Message(&TABLE_586), wire: Wire::Bytes },
    Field { number: 4, name: "drain_locked", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "time", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AgentDirectory {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentDirectory";
    fn table() -> &'static Table { &TABLE_584 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_585: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::agent_directory::Agent>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::ext::v1::agent_directory::agent::State::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "since", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 5, name: "release", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "features", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "feature_source", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::ext::v1::agent_directory::agent::FeatureSource::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 8, name: "deactivated", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "draining", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "conditions", repeated: true, kind: Kind::Message(&TABLE_580), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::agent_directory::Agent {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentDirectory.Agent";
    fn table() -> &'static Table { &TABLE_585 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_586: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::QuotaUsage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "roles", repeated: true, kind: Kind::Message(&TABLE_587), wire: Wire::Bytes },
    Field { number: 2, name: "available_headroom", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 3, name: "required_headroom", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::QuotaUsage {
    const FULL_NAME: &'static str = "mesos.ext.v1.QuotaUsage";
    fn table() -> &'static Table { &TABLE_586 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_587: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::quota_usage::Role>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "remaining_limits", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 3, name: "remaining_guarantees", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::quota_usage::Role {
    const FULL_NAME: &'static str = "mesos.ext.v1.QuotaUsage.Role";
    fn table() -> &'static Table { &TABLE_587 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_588: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentCall>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::ext::v1::agent_call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "prune_images", repeated: false, kind: Kind::Message(&TABLE_589), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AgentCall {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentCall";
    fn table() -> &'static Table { &TABLE_588 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_589: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::agent_call::PruneImages>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "excluded_images", repeated: true, kind: Kind::Message(&TABLE_113), wire: Wire::Bytes },
    Field { number: 2, name: "dry_run", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "wanted_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::agent_call::PruneImages {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentCall.PruneImages";
    fn table() -> &'static Table { &TABLE_589 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_590: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::ext::v1::agent_response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "list_images", repeated: false, kind: Kind::Message(&TABLE_591), wire: Wire::Bytes },
    Field { number: 3, name: "prune_images", repeated: false, kind: Kind::Message(&TABLE_592), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AgentResponse {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentResponse";
    fn table() -> &'static Table { &TABLE_590 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_591: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::agent_response::ListImages>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "images", repeated: true, kind: Kind::Message(&TABLE_593), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::agent_response::ListImages {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentResponse.ListImages";
    fn table() -> &'static Table { &TABLE_591 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_592: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::agent_response::PruneImages>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "removed", repeated: true, kind: Kind::Message(&TABLE_593), wire: Wire::Bytes },
    Field { number: 2, name: "freed_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "kept", repeated: true, kind: Kind::Message(&TABLE_593), wire: Wire::Bytes },
    Field { number: 4, name: "held", repeated: true, kind: Kind::Message(&TABLE_594), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::agent_response::PruneImages {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentResponse.PruneImages";
    fn table() -> &'static Table { &TABLE_592 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_593: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StoredImage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "digest", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "layers", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "pulled_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 6, name: "last_used_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 7, name: "containers", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 8, name: "reasons", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::StoredImage {
    const FULL_NAME: &'static str = "mesos.ext.v1.StoredImage";
    fn table() -> &'static Table { &TABLE_593 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_594: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::HeldLayer>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "reasons", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::HeldLayer {
    const FULL_NAME: &'static str = "mesos.ext.v1.HeldLayer";
    fn table() -> &'static Table { &TABLE_594 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_595: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::Call>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15423, any: |number| crate::ext::v1::call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "explain_role", repeated: false, kind: Kind::Message(&TABLE_596), wire: Wire::Bytes },
    Field { number: 3, name: "update_quota", repeated: false, kind: Kind::Message(&TABLE_597), wire: Wire::Bytes },
    Field { number: 4, name: "plan_maintenance", repeated: false, kind: Kind::Message(&TABLE_598), wire: Wire::Bytes },
    Field { number: 5, name: "kill_task", repeated: false, kind: Kind::Message(&TABLE_599), wire: Wire::Bytes },
    Field { number: 10, name: "list_tasks", repeated: false, kind: Kind::Message(&TABLE_600), wire: Wire::Bytes },
    Field { number: 11, name: "list_offers", repeated: false, kind: Kind::Message(&TABLE_601), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::Call {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call";
    fn table() -> &'static Table { &TABLE_595 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_596: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::call::ExplainRole>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::call::ExplainRole {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call.ExplainRole";
    fn table() -> &'static Table { &TABLE_596 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_597: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::call::UpdateQuota>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "force", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "quota_configs", repeated: true, kind: Kind::Message(&TABLE_576), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::call::UpdateQuota {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call.UpdateQuota";
    fn table() -> &'static Table { &TABLE_597 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_598: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::call::PlanMaintenance>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "machine_ids", repeated: true, kind: Kind::Message(&TABLE_13), wire: Wire::Bytes },
    Field { number: 2, name: "unavailability", repeated: false, kind: Kind::Message(&TABLE_12), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::call::PlanMaintenance {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call.PlanMaintenance";
    fn table() -> &'static Table { &TABLE_598 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_599: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::call::KillTask>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "kill_policy", repeated: false, kind: Kind::Message(&TABLE_26), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::call::KillTask {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call.KillTask";
    fn table() -> &'static Table { &TABLE_599 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_600: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::call::ListTasks>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 3, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 4, name: "states", repeated: true, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 5, name: "search", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "offset", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "limit", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "oldest_first", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::call::ListTasks {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call.ListTasks";
    fn table() -> &'static Table { &TABLE_600 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_601: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::call::ListOffers>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 3, name: "offset", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "limit", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::call::ListOffers {
    const FULL_NAME: &'static str = "mesos.ext.v1.Call.ListOffers";
    fn table() -> &'static Table { &TABLE_601 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_602: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::Response>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15367, any: |number| crate::ext::v1::response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "explain_role", repeated: false, kind: Kind::Message(&TABLE_612), wire: Wire::Bytes },
    Field { number: 3, name: "get_quota", repeated: false, kind: Kind::Message(&TABLE_603), wire: Wire::Bytes },
    Field { number: 10, name: "list_tasks", repeated: false, kind: Kind::Message(&TABLE_605), wire: Wire::Bytes },
    Field { number: 11, name: "list_offers", repeated: false, kind: Kind::Message(&TABLE_611), wire: Wire::Bytes },
    Field { number: 12, name: "list_absent_agents", repeated: false, kind: Kind::Message(&TABLE_609), wire: Wire::Bytes },
    Field { number: 13, name: "get_history", repeated: false, kind: Kind::Message(&TABLE_607), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::Response {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response";
    fn table() -> &'static Table { &TABLE_602 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_603: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::GetQuota>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "quota_configs", repeated: true, kind: Kind::Message(&TABLE_576), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::response::GetQuota {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.GetQuota";
    fn table() -> &'static Table { &TABLE_603 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_604: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::Name>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::response::Name {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.Name";
    fn table() -> &'static Table { &TABLE_604 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_605: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::ListTasks>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "total", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "counts", repeated: true, kind: Kind::Message(&TABLE_606), wire: Wire::Bytes },
    Field { number: 3, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 4, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_604), wire: Wire::Bytes },
    Field { number: 5, name: "agents", repeated: true, kind: Kind::Message(&TABLE_604), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::response::ListTasks {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.ListTasks";
    fn table() -> &'static Table { &TABLE_605 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_606: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::list_tasks::Count>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "tasks", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::response::list_tasks::Count {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.ListTasks.Count";
    fn table() -> &'static Table { &TABLE_606 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_607: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::GetHistory>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "names", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "samples", repeated: true, kind: Kind::Message(&TABLE_608), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::response::GetHistory {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.GetHistory";
    fn table() -> &'static Table { &TABLE_607 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_608: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::get_history::Sample>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "at", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 2, name: "values", repeated: true, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::ext::v1::response::get_history::Sample {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.GetHistory.Sample";
    fn table() -> &'static Table { &TABLE_608 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_609: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::ListAbsentAgents>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agents", repeated: true, kind: Kind::Message(&TABLE_610), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::response::ListAbsentAgents {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.ListAbsentAgents";
    fn table() -> &'static Table { &TABLE_609 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_610: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::list_absent_agents::Agent>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::ext::v1::response::list_absent_agents::agent::State::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "since", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 4, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::response::list_absent_agents::Agent {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.ListAbsentAgents.Agent";
    fn table() -> &'static Table { &TABLE_610 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_611: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::response::ListOffers>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "total", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "offers", repeated: true, kind: Kind::Message(&TABLE_72), wire: Wire::Bytes },
    Field { number: 3, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_604), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::response::ListOffers {
    const FULL_NAME: &'static str = "mesos.ext.v1.Response.ListOffers";
    fn table() -> &'static Table { &TABLE_611 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_612: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::RoleExplanation>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "quota", repeated: false, kind: Kind::Message(&TABLE_613), wire: Wire::Bytes },
    Field { number: 3, name: "weight", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 4, name: "dominant_share", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 5, name: "allocated", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 6, name: "reserved", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 7, name: "charged", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 8, name: "room", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 9, name: "agents", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "headroom_required", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 11, name: "headroom_required_for_role", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 12, name: "headroom_available", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 13, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_614), wire: Wire::Bytes },
    Field { number: 14, name: "reasons", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 15, name: "framework_count", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 16, name: "above", repeated: true, kind: Kind::Message(&TABLE_615), wire: Wire::Bytes },
    Field { number: 17, name: "below", repeated: true, kind: Kind::Message(&TABLE_615), wire: Wire::Bytes },
    Field { number: 18, name: "below_count", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::RoleExplanation {
    const FULL_NAME: &'static str = "mesos.ext.v1.RoleExplanation";
    fn table() -> &'static Table { &TABLE_612 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_613: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::role_explanation::Quota>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "guarantee", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 2, name: "limits", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::role_explanation::Quota {
    const FULL_NAME: &'static str = "mesos.ext.v1.RoleExplanation.Quota";
    fn table() -> &'static Table { &TABLE_613 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_614: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::role_explanation::Framework>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "state", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::ext::v1::role_explanation::framework::State::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 3, name: "allocated", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
    Field { number: 4, name: "dominant_share", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 5, name: "filters", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "next_filter_ends_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 7, name: "since_last_offer_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 8, name: "offerable_agents", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 9, name: "reasons", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 10, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 11, name: "never_offered", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::role_explanation::Framework {
    const FULL_NAME: &'static str = "mesos.ext.v1.RoleExplanation.Framework";
    fn table() -> &'static Table { &TABLE_614 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_615: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::role_explanation::TreeShare>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "weight", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 3, name: "dominant_share", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 4, name: "allocated", repeated: true, kind: Kind::Message(&TABLE_575), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::role_explanation::TreeShare {
    const FULL_NAME: &'static str = "mesos.ext.v1.RoleExplanation.TreeShare";
    fn table() -> &'static Table { &TABLE_615 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_616: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::SchedulerResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 3, any: |number| crate::ext::v1::scheduler_response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "reconcile_operations", repeated: false, kind: Kind::Message(&TABLE_617), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::SchedulerResponse {
    const FULL_NAME: &'static str = "mesos.ext.v1.SchedulerResponse";
    fn table() -> &'static Table { &TABLE_616 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_617: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::scheduler_response::ReconcileOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operation_statuses", repeated: true, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::scheduler_response::ReconcileOperations {
    const FULL_NAME: &'static str = "mesos.ext.v1.SchedulerResponse.ReconcileOperations";
    fn table() -> &'static Table { &TABLE_617 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_618: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::EndedOperations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
    Field { number: 2, name: "unsettled", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
    Field { number: 3, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::EndedOperations {
    const FULL_NAME: &'static str = "mesos.ext.v1.EndedOperations";
    fn table() -> &'static Table { &TABLE_618 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_619: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::DrainAgentCall>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 137438953472, any: |number| crate::ext::v1::drain_agent_call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 21, name: "drain_agent", repeated: false, kind: Kind::Message(&TABLE_621), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::DrainAgentCall {
    const FULL_NAME: &'static str = "mesos.ext.v1.DrainAgentCall";
    fn table() -> &'static Table { &TABLE_619 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_620: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::drain_agent_call::Duration>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "seconds", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "nanos", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::drain_agent_call::Duration {
    const FULL_NAME: &'static str = "mesos.ext.v1.DrainAgentCall.Duration";
    fn table() -> &'static Table { &TABLE_620 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_621: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::drain_agent_call::DrainAgent>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "max_grace_period", repeated: false, kind: Kind::Message(&TABLE_620), wire: Wire::Bytes },
    Field { number: 3, name: "mark_gone", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::drain_agent_call::DrainAgent {
    const FULL_NAME: &'static str = "mesos.ext.v1.DrainAgentCall.DrainAgent";
    fn table() -> &'static Table { &TABLE_621 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_622: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::VolumeClaim>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "access", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::ext::v1::volume_claim::Access::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::VolumeClaim {
    const FULL_NAME: &'static str = "mesos.ext.v1.VolumeClaim";
    fn table() -> &'static Table { &TABLE_622 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_623: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::VolumeOwner>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "backend", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 5, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "claims", repeated: true, kind: Kind::Message(&TABLE_622), wire: Wire::Bytes },
    Field { number: 7, name: "creating", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::VolumeOwner {
    const FULL_NAME: &'static str = "mesos.ext.v1.VolumeOwner";
    fn table() -> &'static Table { &TABLE_623 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_624: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::ClaimVolumesMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "request", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "owner", repeated: false, kind: Kind::Message(&TABLE_623), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::ClaimVolumesMessage {
    const FULL_NAME: &'static str = "mesos.ext.v1.ClaimVolumesMessage";
    fn table() -> &'static Table { &TABLE_624 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::ext::v1::ClaimVolumesMessage);
static TABLE_625: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::VolumesClaimedMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "request", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "denials", repeated: true, kind: Kind::Message(&TABLE_626), wire: Wire::Bytes },
    Field { number: 3, name: "rejection", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::VolumesClaimedMessage {
    const FULL_NAME: &'static str = "mesos.ext.v1.VolumesClaimedMessage";
    fn table() -> &'static Table { &TABLE_625 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::ext::v1::VolumesClaimedMessage);
static TABLE_626: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::volumes_claimed_message::Denial>(),
    required: 2,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_ids", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "reason", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "temporary", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::volumes_claimed_message::Denial {
    const FULL_NAME: &'static str = "mesos.ext.v1.VolumesClaimedMessage.Denial";
    fn table() -> &'static Table { &TABLE_626 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_627: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::RegistryVolumeOwners>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 50003, name: "volume_owners", repeated: true, kind: Kind::Message(&TABLE_623), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::RegistryVolumeOwners {
    const FULL_NAME: &'static str = "mesos.ext.v1.RegistryVolumeOwners";
    fn table() -> &'static Table { &TABLE_627 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_628: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AdmitVolumeMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "request", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_629), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AdmitVolumeMessage {
    const FULL_NAME: &'static str = "mesos.ext.v1.AdmitVolumeMessage";
    fn table() -> &'static Table { &TABLE_628 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::ext::v1::AdmitVolumeMessage);
static TABLE_629: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::admit_volume_message::Volume>(),
    required: 6,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "current_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::admit_volume_message::Volume {
    const FULL_NAME: &'static str = "mesos.ext.v1.AdmitVolumeMessage.Volume";
    fn table() -> &'static Table { &TABLE_629 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_630: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::VolumeAdmittedMessage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "request", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "rejection", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::VolumeAdmittedMessage {
    const FULL_NAME: &'static str = "mesos.ext.v1.VolumeAdmittedMessage";
    fn table() -> &'static Table { &TABLE_630 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::ext::v1::VolumeAdmittedMessage);
static TABLE_631: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::UnconfirmedDestroys>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "sequence", repeated: true, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 3, name: "destroys", repeated: true, kind: Kind::Message(&TABLE_632), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::UnconfirmedDestroys {
    const FULL_NAME: &'static str = "mesos.ext.v1.UnconfirmedDestroys";
    fn table() -> &'static Table { &TABLE_631 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_632: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::unconfirmed_destroys::Destroy>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "successor", repeated: false, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::unconfirmed_destroys::Destroy {
    const FULL_NAME: &'static str = "mesos.ext.v1.UnconfirmedDestroys.Destroy";
    fn table() -> &'static Table { &TABLE_632 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_633: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::HostnameExemption>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "agent_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "hostname", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "ip", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::HostnameExemption {
    const FULL_NAME: &'static str = "mesos.ext.v1.HostnameExemption";
    fn table() -> &'static Table { &TABLE_633 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_634: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::Handover>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "master_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "unconfirmed_destroys", repeated: true, kind: Kind::Message(&TABLE_631), wire: Wire::Bytes },
    Field { number: 3, name: "is_restored", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "hostname_exemptions", repeated: true, kind: Kind::Message(&TABLE_633), wire: Wire::Bytes },
    Field { number: 5, name: "are_hostnames_checked", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::Handover {
    const FULL_NAME: &'static str = "mesos.ext.v1.Handover";
    fn table() -> &'static Table { &TABLE_634 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_635: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::RegistryHandover>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 50006, name: "handover", repeated: false, kind: Kind::Message(&TABLE_634), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::RegistryHandover {
    const FULL_NAME: &'static str = "mesos.ext.v1.RegistryHandover";
    fn table() -> &'static Table { &TABLE_635 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_636: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StorageCall>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 3199, any: |number| crate::ext::v1::storage_call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "provider", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "create_volume", repeated: false, kind: Kind::Message(&TABLE_637), wire: Wire::Bytes },
    Field { number: 4, name: "grow_volume", repeated: false, kind: Kind::Message(&TABLE_638), wire: Wire::Bytes },
    Field { number: 5, name: "destroy_volume", repeated: false, kind: Kind::Message(&TABLE_639), wire: Wire::Bytes },
    Field { number: 6, name: "create_snapshot", repeated: false, kind: Kind::Message(&TABLE_640), wire: Wire::Bytes },
    Field { number: 7, name: "destroy_snapshot", repeated: false, kind: Kind::Message(&TABLE_641), wire: Wire::Bytes },
    Field { number: 8, name: "release_owner", repeated: false, kind: Kind::Message(&TABLE_642), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::StorageCall {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall";
    fn table() -> &'static Table { &TABLE_636 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_637: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_call::CreateVolume>(),
    required: 15,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "profile", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "snapshot", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::storage_call::CreateVolume {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall.CreateVolume";
    fn table() -> &'static Table { &TABLE_637 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_638: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_call::GrowVolume>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::storage_call::GrowVolume {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall.GrowVolume";
    fn table() -> &'static Table { &TABLE_638 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_639: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_call::DestroyVolume>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::storage_call::DestroyVolume {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall.DestroyVolume";
    fn table() -> &'static Table { &TABLE_639 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_640: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_call::CreateSnapshot>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "volume_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::storage_call::CreateSnapshot {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall.CreateSnapshot";
    fn table() -> &'static Table { &TABLE_640 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_641: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_call::DestroySnapshot>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::storage_call::DestroySnapshot {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall.DestroySnapshot";
    fn table() -> &'static Table { &TABLE_641 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_642: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_call::ReleaseOwner>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "owner_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::storage_call::ReleaseOwner {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageCall.ReleaseOwner";
    fn table() -> &'static Table { &TABLE_642 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_643: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StorageResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "storage", repeated: false, kind: Kind::Message(&TABLE_644), wire: Wire::Bytes },
    Field { number: 2, name: "volume", repeated: false, kind: Kind::Message(&TABLE_647), wire: Wire::Bytes },
    Field { number: 3, name: "snapshot", repeated: false, kind: Kind::Message(&TABLE_649), wire: Wire::Bytes },
    Field { number: 4, name: "owners", repeated: true, kind: Kind::Message(&TABLE_623), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::StorageResponse {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageResponse";
    fn table() -> &'static Table { &TABLE_643 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_644: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::AgentStorage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "providers", repeated: true, kind: Kind::Message(&TABLE_645), wire: Wire::Bytes },
    Field { number: 2, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_647), wire: Wire::Bytes },
    Field { number: 3, name: "external_plugins", repeated: true, kind: Kind::Message(&TABLE_645), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::AgentStorage {
    const FULL_NAME: &'static str = "mesos.ext.v1.AgentStorage";
    fn table() -> &'static Table { &TABLE_644 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_645: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StorageProvider>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 3, name: "ready", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "plugin", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "plugin_version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "can_grow", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "can_snapshot", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 8, name: "pools", repeated: true, kind: Kind::Message(&TABLE_646), wire: Wire::Bytes },
    Field { number: 9, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_647), wire: Wire::Bytes },
    Field { number: 10, name: "snapshots", repeated: true, kind: Kind::Message(&TABLE_649), wire: Wire::Bytes },
    Field { number: 11, name: "last_error", repeated: false, kind: Kind::Message(&TABLE_650), wire: Wire::Bytes },
    Field { number: 12, name: "notes", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::StorageProvider {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageProvider";
    fn table() -> &'static Table { &TABLE_645 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_646: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StoragePool>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "profile", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "available_bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "last_error", repeated: false, kind: Kind::Message(&TABLE_650), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::StoragePool {
    const FULL_NAME: &'static str = "mesos.ext.v1.StoragePool";
    fn table() -> &'static Table { &TABLE_646 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_647: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StorageVolume>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 31, any: |number| crate::v1::resource::disk_info::source::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 4, name: "profile", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 7, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 8, name: "users", repeated: true, kind: Kind::Message(&TABLE_648), wire: Wire::Bytes },
    Field { number: 9, name: "busy", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 10, name: "last_error", repeated: false, kind: Kind::Message(&TABLE_650), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::StorageVolume {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageVolume";
    fn table() -> &'static Table { &TABLE_647 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_648: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_volume::User>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 4, name: "container_id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::storage_volume::User {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageVolume.User";
    fn table() -> &'static Table { &TABLE_648 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_649: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::VolumeSnapshot>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "id", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "source", repeated: false, kind: Kind::Message(&TABLE_647), wire: Wire::Bytes },
    Field { number: 4, name: "created_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::ext::v1::VolumeSnapshot {
    const FULL_NAME: &'static str = "mesos.ext.v1.VolumeSnapshot";
    fn table() -> &'static Table { &TABLE_649 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_650: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StorageError>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "at_secs", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::ext::v1::StorageError {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageError";
    fn table() -> &'static Table { &TABLE_650 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_651: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StorageProviderExtension>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 50001, name: "requests", repeated: true, kind: Kind::Message(&TABLE_652), wire: Wire::Bytes },
    Field { number: 50002, name: "snapshots", repeated: true, kind: Kind::Message(&TABLE_649), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::StorageProviderExtension {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageProviderExtension";
    fn table() -> &'static Table { &TABLE_651 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_652: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::storage_provider_extension::Request>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 2, name: "call", repeated: false, kind: Kind::Message(&TABLE_636), wire: Wire::Bytes },
    Field { number: 3, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "held", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::storage_provider_extension::Request {
    const FULL_NAME: &'static str = "mesos.ext.v1.StorageProviderExtension.Request";
    fn table() -> &'static Table { &TABLE_652 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_653: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::CsiPluginConfig>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "containers", repeated: true, kind: Kind::Message(&TABLE_38), wire: Wire::Bytes },
    Field { number: 4, name: "endpoints", repeated: true, kind: Kind::Message(&TABLE_654), wire: Wire::Bytes },
    Field { number: 5, name: "target_path_root", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 6, name: "target_path_exists", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::CsiPluginConfig {
    const FULL_NAME: &'static str = "mesos.ext.v1.CsiPluginConfig";
    fn table() -> &'static Table { &TABLE_653 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_654: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::csi_plugin_config::Endpoint>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "csi_service", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::v1::csi_plugin_container_info::Service::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "endpoint", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::csi_plugin_config::Endpoint {
    const FULL_NAME: &'static str = "mesos.ext.v1.CsiPluginConfig.Endpoint";
    fn table() -> &'static Table { &TABLE_654 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_655: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::ExternalVolumes>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_656), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::ExternalVolumes {
    const FULL_NAME: &'static str = "mesos.ext.v1.ExternalVolumes";
    fn table() -> &'static Table { &TABLE_655 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_656: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::external_volumes::Volume>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "claim", repeated: false, kind: Kind::Message(&TABLE_622), wire: Wire::Bytes },
    Field { number: 2, name: "containers", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "read_only", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::ext::v1::external_volumes::Volume {
    const FULL_NAME: &'static str = "mesos.ext.v1.ExternalVolumes.Volume";
    fn table() -> &'static Table { &TABLE_656 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_657: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::FrameworkOwner>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::FrameworkOwner {
    const FULL_NAME: &'static str = "mesos.ext.v1.FrameworkOwner";
    fn table() -> &'static Table { &TABLE_657 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_658: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::SecretInfo>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "updated", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 4, name: "principal", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::ext::v1::SecretInfo {
    const FULL_NAME: &'static str = "mesos.ext.v1.SecretInfo";
    fn table() -> &'static Table { &TABLE_658 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_659: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::StoredSecret>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_658), wire: Wire::Bytes },
    Field { number: 2, name: "encrypted", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::StoredSecret {
    const FULL_NAME: &'static str = "mesos.ext.v1.StoredSecret";
    fn table() -> &'static Table { &TABLE_659 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_660: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::RegistryTenants>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 50004, name: "framework_owners", repeated: true, kind: Kind::Message(&TABLE_657), wire: Wire::Bytes },
    Field { number: 50005, name: "secrets", repeated: true, kind: Kind::Message(&TABLE_659), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::RegistryTenants {
    const FULL_NAME: &'static str = "mesos.ext.v1.RegistryTenants";
    fn table() -> &'static Table { &TABLE_660 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_661: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::SecretCall>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::ext::v1::secret_call::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "role", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::SecretCall {
    const FULL_NAME: &'static str = "mesos.ext.v1.SecretCall";
    fn table() -> &'static Table { &TABLE_661 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_662: Table = Table {
    size: ::core::mem::size_of::<crate::ext::v1::SecretResponse>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "secrets", repeated: true, kind: Kind::Message(&TABLE_658), wire: Wire::Bytes },
],
};
impl Message for crate::ext::v1::SecretResponse {
    const FULL_NAME: &'static str = "mesos.ext.v1.SecretResponse";
    fn table() -> &'static Table { &TABLE_662 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_663: Table = Table {
    size: ::core::mem::size_of::<crate::v0::DockerTaskExecutorPrepareInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executorEnvironment", repeated: false, kind: Kind::Message(&TABLE_102), wire: Wire::Bytes },
    Field { number: 2, name: "taskEnvironment", repeated: false, kind: Kind::Message(&TABLE_102), wire: Wire::Bytes },
],
};
impl Message for crate::v0::DockerTaskExecutorPrepareInfo {
    const FULL_NAME: &'static str = "mesos.DockerTaskExecutorPrepareInfo";
    fn table() -> &'static Table { &TABLE_663 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_664: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticateMessage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::AuthenticateMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticateMessage";
    fn table() -> &'static Table { &TABLE_664 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticateMessage);
static TABLE_665: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticationMechanismsMessage>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "mechanisms", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::AuthenticationMechanismsMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticationMechanismsMessage";
    fn table() -> &'static Table { &TABLE_665 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticationMechanismsMessage);
static TABLE_666: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticationStartMessage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "mechanism", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::AuthenticationStartMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticationStartMessage";
    fn table() -> &'static Table { &TABLE_666 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticationStartMessage);
static TABLE_667: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticationStepMessage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::AuthenticationStepMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticationStepMessage";
    fn table() -> &'static Table { &TABLE_667 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticationStepMessage);
static TABLE_668: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticationCompletedMessage>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::internal::AuthenticationCompletedMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticationCompletedMessage";
    fn table() -> &'static Table { &TABLE_668 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticationCompletedMessage);
static TABLE_669: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticationFailedMessage>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::internal::AuthenticationFailedMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticationFailedMessage";
    fn table() -> &'static Table { &TABLE_669 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticationFailedMessage);
static TABLE_670: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AuthenticationErrorMessage>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "error", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::AuthenticationErrorMessage {
    const FULL_NAME: &'static str = "mesos.internal.AuthenticationErrorMessage";
    fn table() -> &'static Table { &TABLE_670 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AuthenticationErrorMessage);
static TABLE_671: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::Route>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "dst", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "gw", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::slave::cni::spec::Route {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.Route";
    fn table() -> &'static Table { &TABLE_671 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_672: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::Dns>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "nameservers", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "domain", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "search", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "options", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::slave::cni::spec::Dns {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.DNS";
    fn table() -> &'static Table { &TABLE_672 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_673: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::IpConfig>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "ip", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "gateway", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "routes", repeated: true, kind: Kind::Message(&TABLE_671), wire: Wire::Bytes },
],
};
impl Message for crate::internal::slave::cni::spec::IpConfig {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.IPConfig";
    fn table() -> &'static Table { &TABLE_673 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_674: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::NetworkConfig>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "ipam", repeated: false, kind: Kind::Message(&TABLE_675), wire: Wire::Bytes },
    Field { number: 4, name: "dns", repeated: false, kind: Kind::Message(&TABLE_672), wire: Wire::Bytes },
],
};
impl Message for crate::internal::slave::cni::spec::NetworkConfig {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.NetworkConfig";
    fn table() -> &'static Table { &TABLE_674 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_675: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::network_config::Ipam>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "routes", repeated: true, kind: Kind::Message(&TABLE_671), wire: Wire::Bytes },
],
};
impl Message for crate::internal::slave::cni::spec::network_config::Ipam {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.NetworkConfig.IPAM";
    fn table() -> &'static Table { &TABLE_675 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_676: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::NetworkInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "ip4", repeated: false, kind: Kind::Message(&TABLE_673), wire: Wire::Bytes },
    Field { number: 2, name: "ip6", repeated: false, kind: Kind::Message(&TABLE_673), wire: Wire::Bytes },
    Field { number: 3, name: "dns", repeated: false, kind: Kind::Message(&TABLE_672), wire: Wire::Bytes },
],
};
impl Message for crate::internal::slave::cni::spec::NetworkInfo {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.NetworkInfo";
    fn table() -> &'static Table { &TABLE_676 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_677: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::cni::spec::Error>(),
    required: 7,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "cniVersion", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "code", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "msg", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "details", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::slave::cni::spec::Error {
    const FULL_NAME: &'static str = "mesos.internal.slave.cni.spec.Error";
    fn table() -> &'static Table { &TABLE_677 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_678: Table = Table {
    size: ::core::mem::size_of::<crate::internal::Firewall>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "disabled_endpoints", repeated: false, kind: Kind::Message(&TABLE_679), wire: Wire::Bytes },
],
};
impl Message for crate::internal::Firewall {
    const FULL_NAME: &'static str = "mesos.internal.Firewall";
    fn table() -> &'static Table { &TABLE_678 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::Firewall);
static TABLE_679: Table = Table {
    size: ::core::mem::size_of::<crate::internal::firewall::DisabledEndpointsRule>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "paths", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::firewall::DisabledEndpointsRule {
    const FULL_NAME: &'static str = "mesos.internal.Firewall.DisabledEndpointsRule";
    fn table() -> &'static Table { &TABLE_679 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_680: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ContainerDnsInfo>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "mesos", repeated: true, kind: Kind::Message(&TABLE_681), wire: Wire::Bytes },
    Field { number: 2, name: "docker", repeated: true, kind: Kind::Message(&TABLE_682), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ContainerDnsInfo {
    const FULL_NAME: &'static str = "mesos.internal.ContainerDNSInfo";
    fn table() -> &'static Table { &TABLE_680 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ContainerDnsInfo);
static TABLE_681: Table = Table {
    size: ::core::mem::size_of::<crate::internal::container_dns_info::MesosInfo>(),
    required: 4,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "network_mode", repeated: false, kind: Kind::Enum(Numbers { small: 7, any: |number| crate::internal::container_dns_info::mesos_info::NetworkMode::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "network_name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "dns", repeated: false, kind: Kind::Message(&TABLE_672), wire: Wire::Bytes },
],
};
impl Message for crate::internal::container_dns_info::MesosInfo {
    const FULL_NAME: &'static str = "mesos.internal.ContainerDNSInfo.MesosInfo";
    fn table() -> &'static Table { &TABLE_681 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_682: Table = Table {
    size: ::core::mem::size_of::<crate::internal::container_dns_info::DockerInfo>(),
    required: 4,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "network_mode", repeated: false, kind: Kind::Enum(Numbers { small: 15, any: |number| crate::internal::container_dns_info::docker_info::NetworkMode::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "network_name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "dns", repeated: false, kind: Kind::Message(&TABLE_683), wire: Wire::Bytes },
],
};
impl Message for crate::internal::container_dns_info::DockerInfo {
    const FULL_NAME: &'static str = "mesos.internal.ContainerDNSInfo.DockerInfo";
    fn table() -> &'static Table { &TABLE_682 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_683: Table = Table {
    size: ::core::mem::size_of::<crate::internal::container_dns_info::docker_info::Dns>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "nameservers", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "search", repeated: true, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "options", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::container_dns_info::docker_info::Dns {
    const FULL_NAME: &'static str = "mesos.internal.ContainerDNSInfo.DockerInfo.DNS";
    fn table() -> &'static Table { &TABLE_683 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_684: Table = Table {
    size: ::core::mem::size_of::<crate::internal::SlaveCapabilities>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "capabilities", repeated: true, kind: Kind::Message(&TABLE_37), wire: Wire::Bytes },
],
};
impl Message for crate::internal::SlaveCapabilities {
    const FULL_NAME: &'static str = "mesos.internal.SlaveCapabilities";
    fn table() -> &'static Table { &TABLE_684 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::SlaveCapabilities);
static TABLE_685: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ImageGcConfig>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "image_disk_headroom", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 2, name: "image_disk_watch_interval", repeated: false, kind: Kind::Message(&TABLE_9), wire: Wire::Bytes },
    Field { number: 3, name: "excluded_images", repeated: true, kind: Kind::Message(&TABLE_113), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ImageGcConfig {
    const FULL_NAME: &'static str = "mesos.internal.ImageGcConfig";
    fn table() -> &'static Table { &TABLE_685 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ImageGcConfig);
static TABLE_686: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::Promise>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "proposal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::log::Promise {
    const FULL_NAME: &'static str = "mesos.internal.log.Promise";
    fn table() -> &'static Table { &TABLE_686 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::Promise);
static TABLE_687: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::Action>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "position", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "promised", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "performed", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "learned", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::internal::log::action::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 6, name: "nop", repeated: false, kind: Kind::Message(&TABLE_688), wire: Wire::Bytes },
    Field { number: 7, name: "append", repeated: false, kind: Kind::Message(&TABLE_689), wire: Wire::Bytes },
    Field { number: 8, name: "truncate", repeated: false, kind: Kind::Message(&TABLE_690), wire: Wire::Bytes },
],
};
impl Message for crate::internal::log::Action {
    const FULL_NAME: &'static str = "mesos.internal.log.Action";
    fn table() -> &'static Table { &TABLE_687 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::Action);
static TABLE_688: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::action::Nop>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "tombstone", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::log::action::Nop {
    const FULL_NAME: &'static str = "mesos.internal.log.Action.Nop";
    fn table() -> &'static Table { &TABLE_688 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_689: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::action::Append>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "bytes", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 2, name: "cksum", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::log::action::Append {
    const FULL_NAME: &'static str = "mesos.internal.log.Action.Append";
    fn table() -> &'static Table { &TABLE_689 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_690: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::action::Truncate>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "to", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::log::action::Truncate {
    const FULL_NAME: &'static str = "mesos.internal.log.Action.Truncate";
    fn table() -> &'static Table { &TABLE_690 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_691: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::Metadata>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Enum(Numbers { small: 30, any: |number| crate::internal::log::metadata::Status::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "promised", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::log::Metadata {
    const FULL_NAME: &'static str = "mesos.internal.log.Metadata";
    fn table() -> &'static Table { &TABLE_691 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::Metadata);
static TABLE_692: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::Record>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::internal::log::record::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "promise", repeated: false, kind: Kind::Message(&TABLE_686), wire: Wire::Bytes },
    Field { number: 3, name: "action", repeated: false, kind: Kind::Message(&TABLE_687), wire: Wire::Bytes },
    Field { number: 4, name: "metadata", repeated: false, kind: Kind::Message(&TABLE_691), wire: Wire::Bytes },
],
};
impl Message for crate::internal::log::Record {
    const FULL_NAME: &'static str = "mesos.internal.log.Record";
    fn table() -> &'static Table { &TABLE_692 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::Record);
static TABLE_693: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::PromiseRequest>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "proposal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "position", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::log::PromiseRequest {
    const FULL_NAME: &'static str = "mesos.internal.log.PromiseRequest";
    fn table() -> &'static Table { &TABLE_693 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::PromiseRequest);
static TABLE_694: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::PromiseResponse>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "okay", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "proposal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "action", repeated: false, kind: Kind::Message(&TABLE_687), wire: Wire::Bytes },
    Field { number: 4, name: "position", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 5, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::internal::log::promise_response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::internal::log::PromiseResponse {
    const FULL_NAME: &'static str = "mesos.internal.log.PromiseResponse";
    fn table() -> &'static Table { &TABLE_694 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::PromiseResponse);
static TABLE_695: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::WriteRequest>(),
    required: 11,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "proposal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "position", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "learned", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::internal::log::action::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 5, name: "nop", repeated: false, kind: Kind::Message(&TABLE_688), wire: Wire::Bytes },
    Field { number: 6, name: "append", repeated: false, kind: Kind::Message(&TABLE_689), wire: Wire::Bytes },
    Field { number: 7, name: "truncate", repeated: false, kind: Kind::Message(&TABLE_690), wire: Wire::Bytes },
],
};
impl Message for crate::internal::log::WriteRequest {
    const FULL_NAME: &'static str = "mesos.internal.log.WriteRequest";
    fn table() -> &'static Table { &TABLE_695 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::WriteRequest);
static TABLE_696: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::WriteResponse>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "okay", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 2, name: "proposal", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "position", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::internal::log::write_response::Type::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::internal::log::WriteResponse {
    const FULL_NAME: &'static str = "mesos.internal.log.WriteResponse";
    fn table() -> &'static Table { &TABLE_696 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::WriteResponse);
static TABLE_697: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::LearnedMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "action", repeated: false, kind: Kind::Message(&TABLE_687), wire: Wire::Bytes },
],
};
impl Message for crate::internal::log::LearnedMessage {
    const FULL_NAME: &'static str = "mesos.internal.log.LearnedMessage";
    fn table() -> &'static Table { &TABLE_697 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::LearnedMessage);
static TABLE_698: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::RecoverRequest>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::internal::log::RecoverRequest {
    const FULL_NAME: &'static str = "mesos.internal.log.RecoverRequest";
    fn table() -> &'static Table { &TABLE_698 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::RecoverRequest);
static TABLE_699: Table = Table {
    size: ::core::mem::size_of::<crate::internal::log::RecoverResponse>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status", repeated: false, kind: Kind::Enum(Numbers { small: 30, any: |number| crate::internal::log::metadata::Status::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "begin", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "end", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::log::RecoverResponse {
    const FULL_NAME: &'static str = "mesos.internal.log.RecoverResponse";
    fn table() -> &'static Table { &TABLE_699 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::log::RecoverResponse);
static TABLE_700: Table = Table {
    size: ::core::mem::size_of::<crate::internal::StatusUpdate>(),
    required: 25,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 3, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 4, name: "status", repeated: false, kind: Kind::Message(&TABLE_100), wire: Wire::Bytes },
    Field { number: 5, name: "timestamp", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
    Field { number: 6, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 7, name: "latest_state", repeated: false, kind: Kind::Enum(Numbers { small: 16383, any: |number| crate::v1::TaskState::try_from(number).is_ok() }), wire: Wire::Varint },
],
};
impl Message for crate::internal::StatusUpdate {
    const FULL_NAME: &'static str = "mesos.internal.StatusUpdate";
    fn table() -> &'static Table { &TABLE_700 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::StatusUpdate);
static TABLE_701: Table = Table {
    size: ::core::mem::size_of::<crate::internal::StatusUpdateRecord>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 3, any: |number| crate::internal::status_update_record::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "update", repeated: false, kind: Kind::Message(&TABLE_700), wire: Wire::Bytes },
    Field { number: 3, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::StatusUpdateRecord {
    const FULL_NAME: &'static str = "mesos.internal.StatusUpdateRecord";
    fn table() -> &'static Table { &TABLE_701 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::StatusUpdateRecord);
static TABLE_702: Table = Table {
    size: ::core::mem::size_of::<crate::internal::SubmitSchedulerRequest>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::SubmitSchedulerRequest {
    const FULL_NAME: &'static str = "mesos.internal.SubmitSchedulerRequest";
    fn table() -> &'static Table { &TABLE_702 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::SubmitSchedulerRequest);
static TABLE_703: Table = Table {
    size: ::core::mem::size_of::<crate::internal::SubmitSchedulerResponse>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "okay", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::SubmitSchedulerResponse {
    const FULL_NAME: &'static str = "mesos.internal.SubmitSchedulerResponse";
    fn table() -> &'static Table { &TABLE_703 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::SubmitSchedulerResponse);
static TABLE_704: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ExecutorToFrameworkMessage>(),
    required: 15,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 4, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::ExecutorToFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.ExecutorToFrameworkMessage";
    fn table() -> &'static Table { &TABLE_704 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ExecutorToFrameworkMessage);
static TABLE_705: Table = Table {
    size: ::core::mem::size_of::<crate::internal::FrameworkToExecutorMessage>(),
    required: 15,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 4, name: "data", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::FrameworkToExecutorMessage {
    const FULL_NAME: &'static str = "mesos.internal.FrameworkToExecutorMessage";
    fn table() -> &'static Table { &TABLE_705 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::FrameworkToExecutorMessage);
static TABLE_706: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RegisterFrameworkMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
],
};
impl Message for crate::internal::RegisterFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.RegisterFrameworkMessage";
    fn table() -> &'static Table { &TABLE_706 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RegisterFrameworkMessage);
static TABLE_707: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReregisterFrameworkMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 2, name: "framework", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 3, name: "failover", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::ReregisterFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReregisterFrameworkMessage";
    fn table() -> &'static Table { &TABLE_707 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReregisterFrameworkMessage);
static TABLE_708: Table = Table {
    size: ::core::mem::size_of::<crate::internal::FrameworkRegisteredMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "master_info", repeated: false, kind: Kind::Message(&TABLE_34), wire: Wire::Bytes },
],
};
impl Message for crate::internal::FrameworkRegisteredMessage {
    const FULL_NAME: &'static str = "mesos.internal.FrameworkRegisteredMessage";
    fn table() -> &'static Table { &TABLE_708 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::FrameworkRegisteredMessage);
static TABLE_709: Table = Table {
    size: ::core::mem::size_of::<crate::internal::FrameworkReregisteredMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "master_info", repeated: false, kind: Kind::Message(&TABLE_34), wire: Wire::Bytes },
],
};
impl Message for crate::internal::FrameworkReregisteredMessage {
    const FULL_NAME: &'static str = "mesos.internal.FrameworkReregisteredMessage";
    fn table() -> &'static Table { &TABLE_709 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::FrameworkReregisteredMessage);
static TABLE_710: Table = Table {
    size: ::core::mem::size_of::<crate::internal::UnregisterFrameworkMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
],
};
impl Message for crate::internal::UnregisterFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.UnregisterFrameworkMessage";
    fn table() -> &'static Table { &TABLE_710 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::UnregisterFrameworkMessage);
static TABLE_711: Table = Table {
    size: ::core::mem::size_of::<crate::internal::DeactivateFrameworkMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
],
};
impl Message for crate::internal::DeactivateFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.DeactivateFrameworkMessage";
    fn table() -> &'static Table { &TABLE_711 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::DeactivateFrameworkMessage);
static TABLE_712: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ResourceRequestMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "requests", repeated: true, kind: Kind::Message(&TABLE_71), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ResourceRequestMessage {
    const FULL_NAME: &'static str = "mesos.internal.ResourceRequestMessage";
    fn table() -> &'static Table { &TABLE_712 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ResourceRequestMessage);
static TABLE_713: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ResourceOffersMessage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "offers", repeated: true, kind: Kind::Message(&TABLE_72), wire: Wire::Bytes },
    Field { number: 2, name: "pids", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::ResourceOffersMessage {
    const FULL_NAME: &'static str = "mesos.internal.ResourceOffersMessage";
    fn table() -> &'static Table { &TABLE_713 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ResourceOffersMessage);
static TABLE_714: Table = Table {
    size: ::core::mem::size_of::<crate::internal::InverseOffersMessage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "inverse_offers", repeated: true, kind: Kind::Message(&TABLE_88), wire: Wire::Bytes },
    Field { number: 2, name: "pids", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::InverseOffersMessage {
    const FULL_NAME: &'static str = "mesos.internal.InverseOffersMessage";
    fn table() -> &'static Table { &TABLE_714 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::InverseOffersMessage);
static TABLE_715: Table = Table {
    size: ::core::mem::size_of::<crate::internal::LaunchTasksMessage>(),
    required: 5,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
    Field { number: 5, name: "filters", repeated: false, kind: Kind::Message(&TABLE_101), wire: Wire::Bytes },
    Field { number: 6, name: "offer_ids", repeated: true, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
],
};
impl Message for crate::internal::LaunchTasksMessage {
    const FULL_NAME: &'static str = "mesos.internal.LaunchTasksMessage";
    fn table() -> &'static Table { &TABLE_715 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::LaunchTasksMessage);
static TABLE_716: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RescindResourceOfferMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "offer_id", repeated: false, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
],
};
impl Message for crate::internal::RescindResourceOfferMessage {
    const FULL_NAME: &'static str = "mesos.internal.RescindResourceOfferMessage";
    fn table() -> &'static Table { &TABLE_716 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RescindResourceOfferMessage);
static TABLE_717: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RescindInverseOfferMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "inverse_offer_id", repeated: false, kind: Kind::Message(&TABLE_1), wire: Wire::Bytes },
],
};
impl Message for crate::internal::RescindInverseOfferMessage {
    const FULL_NAME: &'static str = "mesos.internal.RescindInverseOfferMessage";
    fn table() -> &'static Table { &TABLE_717 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RescindInverseOfferMessage);
static TABLE_718: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReviveOffersMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "roles", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::ReviveOffersMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReviveOffersMessage";
    fn table() -> &'static Table { &TABLE_718 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReviveOffersMessage);
static TABLE_719: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RunTaskMessage>(),
    required: 10,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "framework", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 3, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "task", repeated: false, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
    Field { number: 5, name: "resource_version_uuids", repeated: true, kind: Kind::Message(&TABLE_742), wire: Wire::Bytes },
    Field { number: 6, name: "launch_executor", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::RunTaskMessage {
    const FULL_NAME: &'static str = "mesos.internal.RunTaskMessage";
    fn table() -> &'static Table { &TABLE_719 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RunTaskMessage);
static TABLE_720: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RunTaskGroupMessage>(),
    required: 7,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 2, name: "executor", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 3, name: "task_group", repeated: false, kind: Kind::Message(&TABLE_90), wire: Wire::Bytes },
    Field { number: 4, name: "resource_version_uuids", repeated: true, kind: Kind::Message(&TABLE_742), wire: Wire::Bytes },
    Field { number: 5, name: "launch_executor", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::RunTaskGroupMessage {
    const FULL_NAME: &'static str = "mesos.internal.RunTaskGroupMessage";
    fn table() -> &'static Table { &TABLE_720 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RunTaskGroupMessage);
static TABLE_721: Table = Table {
    size: ::core::mem::size_of::<crate::internal::KillTaskMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 3, name: "kill_policy", repeated: false, kind: Kind::Message(&TABLE_26), wire: Wire::Bytes },
],
};
impl Message for crate::internal::KillTaskMessage {
    const FULL_NAME: &'static str = "mesos.internal.KillTaskMessage";
    fn table() -> &'static Table { &TABLE_721 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::KillTaskMessage);
static TABLE_722: Table = Table {
    size: ::core::mem::size_of::<crate::internal::StatusUpdateMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "update", repeated: false, kind: Kind::Message(&TABLE_700), wire: Wire::Bytes },
    Field { number: 2, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::StatusUpdateMessage {
    const FULL_NAME: &'static str = "mesos.internal.StatusUpdateMessage";
    fn table() -> &'static Table { &TABLE_722 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::StatusUpdateMessage);
static TABLE_723: Table = Table {
    size: ::core::mem::size_of::<crate::internal::StatusUpdateAcknowledgementMessage>(),
    required: 15,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 4, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::StatusUpdateAcknowledgementMessage {
    const FULL_NAME: &'static str = "mesos.internal.StatusUpdateAcknowledgementMessage";
    fn table() -> &'static Table { &TABLE_723 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::StatusUpdateAcknowledgementMessage);
static TABLE_724: Table = Table {
    size: ::core::mem::size_of::<crate::internal::AcknowledgeOperationStatusMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "status_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 2, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 3, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
],
};
impl Message for crate::internal::AcknowledgeOperationStatusMessage {
    const FULL_NAME: &'static str = "mesos.internal.AcknowledgeOperationStatusMessage";
    fn table() -> &'static Table { &TABLE_724 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::AcknowledgeOperationStatusMessage);
static TABLE_725: Table = Table {
    size: ::core::mem::size_of::<crate::internal::LostSlaveMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::internal::LostSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.LostSlaveMessage";
    fn table() -> &'static Table { &TABLE_725 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::LostSlaveMessage);
static TABLE_726: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReconcileTasksMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "statuses", repeated: true, kind: Kind::Message(&TABLE_100), wire: Wire::Bytes },
    Field { number: 3, name: "framework", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ReconcileTasksMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReconcileTasksMessage";
    fn table() -> &'static Table { &TABLE_726 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReconcileTasksMessage);
static TABLE_727: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReconcileOperationsMessage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_728), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ReconcileOperationsMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReconcileOperationsMessage";
    fn table() -> &'static Table { &TABLE_727 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReconcileOperationsMessage);
static TABLE_728: Table = Table {
    size: ::core::mem::size_of::<crate::internal::reconcile_operations_message::Operation>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 2, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 3, name: "operation_id", repeated: false, kind: Kind::Message(&TABLE_7), wire: Wire::Bytes },
],
};
impl Message for crate::internal::reconcile_operations_message::Operation {
    const FULL_NAME: &'static str = "mesos.internal.ReconcileOperationsMessage.Operation";
    fn table() -> &'static Table { &TABLE_728 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_729: Table = Table {
    size: ::core::mem::size_of::<crate::internal::FrameworkErrorMessage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 2, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::FrameworkErrorMessage {
    const FULL_NAME: &'static str = "mesos.internal.FrameworkErrorMessage";
    fn table() -> &'static Table { &TABLE_729 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::FrameworkErrorMessage);
static TABLE_730: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RegisterSlaveMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
    Field { number: 2, name: "version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "checkpointed_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 4, name: "agent_capabilities", repeated: true, kind: Kind::Message(&TABLE_37), wire: Wire::Bytes },
    Field { number: 5, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::RegisterSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.RegisterSlaveMessage";
    fn table() -> &'static Table { &TABLE_730 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RegisterSlaveMessage);
static TABLE_731: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReregisterSlaveMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 2, name: "slave", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
    Field { number: 3, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
    Field { number: 4, name: "executor_infos", repeated: true, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 5, name: "completed_frameworks", repeated: true, kind: Kind::Message(&TABLE_760), wire: Wire::Bytes },
    Field { number: 6, name: "version", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "checkpointed_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 8, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 9, name: "agent_capabilities", repeated: true, kind: Kind::Message(&TABLE_37), wire: Wire::Bytes },
    Field { number: 10, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ReregisterSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReregisterSlaveMessage";
    fn table() -> &'static Table { &TABLE_731 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReregisterSlaveMessage);
static TABLE_732: Table = Table {
    size: ::core::mem::size_of::<crate::internal::SlaveRegisteredMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "connection", repeated: false, kind: Kind::Message(&TABLE_735), wire: Wire::Bytes },
],
};
impl Message for crate::internal::SlaveRegisteredMessage {
    const FULL_NAME: &'static str = "mesos.internal.SlaveRegisteredMessage";
    fn table() -> &'static Table { &TABLE_732 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::SlaveRegisteredMessage);
static TABLE_733: Table = Table {
    size: ::core::mem::size_of::<crate::internal::SlaveReregisteredMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "reconciliations", repeated: true, kind: Kind::Message(&TABLE_726), wire: Wire::Bytes },
    Field { number: 3, name: "connection", repeated: false, kind: Kind::Message(&TABLE_735), wire: Wire::Bytes },
],
};
impl Message for crate::internal::SlaveReregisteredMessage {
    const FULL_NAME: &'static str = "mesos.internal.SlaveReregisteredMessage";
    fn table() -> &'static Table { &TABLE_733 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::SlaveReregisteredMessage);
static TABLE_734: Table = Table {
    size: ::core::mem::size_of::<crate::internal::UnregisterSlaveMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::internal::UnregisterSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.UnregisterSlaveMessage";
    fn table() -> &'static Table { &TABLE_734 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::UnregisterSlaveMessage);
static TABLE_735: Table = Table {
    size: ::core::mem::size_of::<crate::internal::MasterSlaveConnection>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "total_ping_timeout_seconds", repeated: false, kind: Kind::Plain, wire: Wire::Fixed64 },
],
};
impl Message for crate::internal::MasterSlaveConnection {
    const FULL_NAME: &'static str = "mesos.internal.MasterSlaveConnection";
    fn table() -> &'static Table { &TABLE_735 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::MasterSlaveConnection);
static TABLE_736: Table = Table {
    size: ::core::mem::size_of::<crate::internal::PingSlaveMessage>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "connected", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::PingSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.PingSlaveMessage";
    fn table() -> &'static Table { &TABLE_736 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::PingSlaveMessage);
static TABLE_737: Table = Table {
    size: ::core::mem::size_of::<crate::internal::PongSlaveMessage>(),
    required: 0,
    only_plain: true,
    fields: &[
],
};
impl Message for crate::internal::PongSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.PongSlaveMessage";
    fn table() -> &'static Table { &TABLE_737 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::PongSlaveMessage);
static TABLE_738: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ShutdownFrameworkMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ShutdownFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.ShutdownFrameworkMessage";
    fn table() -> &'static Table { &TABLE_738 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ShutdownFrameworkMessage);
static TABLE_739: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ShutdownExecutorMessage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ShutdownExecutorMessage {
    const FULL_NAME: &'static str = "mesos.internal.ShutdownExecutorMessage";
    fn table() -> &'static Table { &TABLE_739 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ShutdownExecutorMessage);
static TABLE_740: Table = Table {
    size: ::core::mem::size_of::<crate::internal::UpdateFrameworkMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
],
};
impl Message for crate::internal::UpdateFrameworkMessage {
    const FULL_NAME: &'static str = "mesos.internal.UpdateFrameworkMessage";
    fn table() -> &'static Table { &TABLE_740 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::UpdateFrameworkMessage);
static TABLE_741: Table = Table {
    size: ::core::mem::size_of::<crate::internal::CheckpointResourcesMessage>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::internal::CheckpointResourcesMessage {
    const FULL_NAME: &'static str = "mesos.internal.CheckpointResourcesMessage";
    fn table() -> &'static Table { &TABLE_741 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::CheckpointResourcesMessage);
static TABLE_742: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ResourceVersionUuid>(),
    required: 2,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 2, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ResourceVersionUuid {
    const FULL_NAME: &'static str = "mesos.internal.ResourceVersionUUID";
    fn table() -> &'static Table { &TABLE_742 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ResourceVersionUuid);
static TABLE_743: Table = Table {
    size: ::core::mem::size_of::<crate::internal::UpdateSlaveMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "oversubscribed_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 5, name: "update_oversubscribed_resources", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "operations", repeated: false, kind: Kind::Message(&TABLE_744), wire: Wire::Bytes },
    Field { number: 7, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 8, name: "resource_providers", repeated: false, kind: Kind::Message(&TABLE_746), wire: Wire::Bytes },
],
};
impl Message for crate::internal::UpdateSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.UpdateSlaveMessage";
    fn table() -> &'static Table { &TABLE_743 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::UpdateSlaveMessage);
static TABLE_744: Table = Table {
    size: ::core::mem::size_of::<crate::internal::update_slave_message::Operations>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
],
};
impl Message for crate::internal::update_slave_message::Operations {
    const FULL_NAME: &'static str = "mesos.internal.UpdateSlaveMessage.Operations";
    fn table() -> &'static Table { &TABLE_744 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_745: Table = Table {
    size: ::core::mem::size_of::<crate::internal::update_slave_message::ResourceProvider>(),
    required: 12,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_40), wire: Wire::Bytes },
    Field { number: 2, name: "total_resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
    Field { number: 3, name: "operations", repeated: false, kind: Kind::Message(&TABLE_744), wire: Wire::Bytes },
    Field { number: 4, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::update_slave_message::ResourceProvider {
    const FULL_NAME: &'static str = "mesos.internal.UpdateSlaveMessage.ResourceProvider";
    fn table() -> &'static Table { &TABLE_745 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_746: Table = Table {
    size: ::core::mem::size_of::<crate::internal::update_slave_message::ResourceProviders>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "providers", repeated: true, kind: Kind::Message(&TABLE_745), wire: Wire::Bytes },
],
};
impl Message for crate::internal::update_slave_message::ResourceProviders {
    const FULL_NAME: &'static str = "mesos.internal.UpdateSlaveMessage.ResourceProviders";
    fn table() -> &'static Table { &TABLE_746 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_747: Table = Table {
    size: ::core::mem::size_of::<crate::internal::UpdateOperationStatusMessage>(),
    required: 20,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 3, name: "status", repeated: false, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
    Field { number: 4, name: "latest_status", repeated: false, kind: Kind::Message(&TABLE_95), wire: Wire::Bytes },
    Field { number: 5, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::UpdateOperationStatusMessage {
    const FULL_NAME: &'static str = "mesos.internal.UpdateOperationStatusMessage";
    fn table() -> &'static Table { &TABLE_747 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::UpdateOperationStatusMessage);
static TABLE_748: Table = Table {
    size: ::core::mem::size_of::<crate::internal::UpdateOperationStatusRecord>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 3, any: |number| crate::internal::update_operation_status_record::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "update", repeated: false, kind: Kind::Message(&TABLE_747), wire: Wire::Bytes },
    Field { number: 3, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::UpdateOperationStatusRecord {
    const FULL_NAME: &'static str = "mesos.internal.UpdateOperationStatusRecord";
    fn table() -> &'static Table { &TABLE_748 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::UpdateOperationStatusRecord);
static TABLE_749: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ApplyOperationMessage>(),
    required: 14,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "operation_info", repeated: false, kind: Kind::Message(&TABLE_73), wire: Wire::Bytes },
    Field { number: 3, name: "operation_uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
    Field { number: 4, name: "resource_version_uuid", repeated: false, kind: Kind::Message(&TABLE_742), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ApplyOperationMessage {
    const FULL_NAME: &'static str = "mesos.internal.ApplyOperationMessage";
    fn table() -> &'static Table { &TABLE_749 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ApplyOperationMessage);
static TABLE_750: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ResourceProviderCallMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "call", repeated: false, kind: Kind::Message(&TABLE_347), wire: Wire::Bytes },
    Field { number: 2, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ResourceProviderCallMessage {
    const FULL_NAME: &'static str = "mesos.internal.ResourceProviderCallMessage";
    fn table() -> &'static Table { &TABLE_750 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ResourceProviderCallMessage);
static TABLE_751: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ResourceProviderEventMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_provider_id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 2, name: "event", repeated: false, kind: Kind::Message(&TABLE_341), wire: Wire::Bytes },
    Field { number: 3, name: "uuid", repeated: false, kind: Kind::Message(&TABLE_93), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ResourceProviderEventMessage {
    const FULL_NAME: &'static str = "mesos.internal.ResourceProviderEventMessage";
    fn table() -> &'static Table { &TABLE_751 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ResourceProviderEventMessage);
static TABLE_752: Table = Table {
    size: ::core::mem::size_of::<crate::internal::RegisterExecutorMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 2, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
],
};
impl Message for crate::internal::RegisterExecutorMessage {
    const FULL_NAME: &'static str = "mesos.internal.RegisterExecutorMessage";
    fn table() -> &'static Table { &TABLE_752 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::RegisterExecutorMessage);
static TABLE_753: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ExecutorRegisteredMessage>(),
    required: 31,
    only_plain: false,
    fields: &[
    Field { number: 2, name: "executor_info", repeated: false, kind: Kind::Message(&TABLE_29), wire: Wire::Bytes },
    Field { number: 3, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 4, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 5, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 6, name: "slave_info", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ExecutorRegisteredMessage {
    const FULL_NAME: &'static str = "mesos.internal.ExecutorRegisteredMessage";
    fn table() -> &'static Table { &TABLE_753 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ExecutorRegisteredMessage);
static TABLE_754: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ExecutorReregisteredMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "slave_info", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ExecutorReregisteredMessage {
    const FULL_NAME: &'static str = "mesos.internal.ExecutorReregisteredMessage";
    fn table() -> &'static Table { &TABLE_754 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ExecutorReregisteredMessage);
static TABLE_755: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ExitedExecutorMessage>(),
    required: 15,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 4, name: "status", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::ExitedExecutorMessage {
    const FULL_NAME: &'static str = "mesos.internal.ExitedExecutorMessage";
    fn table() -> &'static Table { &TABLE_755 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ExitedExecutorMessage);
static TABLE_756: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReconnectExecutorMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slave_id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ReconnectExecutorMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReconnectExecutorMessage";
    fn table() -> &'static Table { &TABLE_756 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReconnectExecutorMessage);
static TABLE_757: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ReregisterExecutorMessage>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "executor_id", repeated: false, kind: Kind::Message(&TABLE_4), wire: Wire::Bytes },
    Field { number: 2, name: "framework_id", repeated: false, kind: Kind::Message(&TABLE_0), wire: Wire::Bytes },
    Field { number: 3, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_89), wire: Wire::Bytes },
    Field { number: 4, name: "updates", repeated: true, kind: Kind::Message(&TABLE_700), wire: Wire::Bytes },
],
};
impl Message for crate::internal::ReregisterExecutorMessage {
    const FULL_NAME: &'static str = "mesos.internal.ReregisterExecutorMessage";
    fn table() -> &'static Table { &TABLE_757 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ReregisterExecutorMessage);
static TABLE_758: Table = Table {
    size: ::core::mem::size_of::<crate::internal::ShutdownMessage>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "message", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::ShutdownMessage {
    const FULL_NAME: &'static str = "mesos.internal.ShutdownMessage";
    fn table() -> &'static Table { &TABLE_758 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::ShutdownMessage);
static TABLE_759: Table = Table {
    size: ::core::mem::size_of::<crate::internal::Archive>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "frameworks", repeated: true, kind: Kind::Message(&TABLE_760), wire: Wire::Bytes },
],
};
impl Message for crate::internal::Archive {
    const FULL_NAME: &'static str = "mesos.internal.Archive";
    fn table() -> &'static Table { &TABLE_759 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::Archive);
static TABLE_760: Table = Table {
    size: ::core::mem::size_of::<crate::internal::archive::Framework>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "framework_info", repeated: false, kind: Kind::Message(&TABLE_17), wire: Wire::Bytes },
    Field { number: 2, name: "pid", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "tasks", repeated: true, kind: Kind::Message(&TABLE_91), wire: Wire::Bytes },
],
};
impl Message for crate::internal::archive::Framework {
    const FULL_NAME: &'static str = "mesos.internal.Archive.Framework";
    fn table() -> &'static Table { &TABLE_760 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_761: Table = Table {
    size: ::core::mem::size_of::<crate::internal::TaskHealthStatus>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "task_id", repeated: false, kind: Kind::Message(&TABLE_3), wire: Wire::Bytes },
    Field { number: 2, name: "healthy", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 3, name: "kill_task", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 4, name: "consecutive_failures", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::TaskHealthStatus {
    const FULL_NAME: &'static str = "mesos.internal.TaskHealthStatus";
    fn table() -> &'static Table { &TABLE_761 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::TaskHealthStatus);
static TABLE_762: Table = Table {
    size: ::core::mem::size_of::<crate::internal::HookExecuted>(),
    required: 0,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "module", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::HookExecuted {
    const FULL_NAME: &'static str = "mesos.internal.HookExecuted";
    fn table() -> &'static Table { &TABLE_762 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::HookExecuted);
static TABLE_763: Table = Table {
    size: ::core::mem::size_of::<crate::internal::DrainSlaveMessage>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "config", repeated: false, kind: Kind::Message(&TABLE_15), wire: Wire::Bytes },
],
};
impl Message for crate::internal::DrainSlaveMessage {
    const FULL_NAME: &'static str = "mesos.internal.DrainSlaveMessage";
    fn table() -> &'static Table { &TABLE_763 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::DrainSlaveMessage);
static TABLE_764: Table = Table {
    size: ::core::mem::size_of::<crate::resource_provider::registry::ResourceProvider>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_6), wire: Wire::Bytes },
    Field { number: 2, name: "type", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::resource_provider::registry::ResourceProvider {
    const FULL_NAME: &'static str = "mesos.resource_provider.registry.ResourceProvider";
    fn table() -> &'static Table { &TABLE_764 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_765: Table = Table {
    size: ::core::mem::size_of::<crate::resource_provider::registry::Registry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "resource_providers", repeated: true, kind: Kind::Message(&TABLE_764), wire: Wire::Bytes },
    Field { number: 2, name: "removed_resource_providers", repeated: true, kind: Kind::Message(&TABLE_764), wire: Wire::Bytes },
],
};
impl Message for crate::resource_provider::registry::Registry {
    const FULL_NAME: &'static str = "mesos.resource_provider.registry.Registry";
    fn table() -> &'static Table { &TABLE_765 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_766: Table = Table {
    size: ::core::mem::size_of::<crate::internal::Registry>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "master", repeated: false, kind: Kind::Message(&TABLE_767), wire: Wire::Bytes },
    Field { number: 2, name: "slaves", repeated: false, kind: Kind::Message(&TABLE_769), wire: Wire::Bytes },
    Field { number: 3, name: "machines", repeated: false, kind: Kind::Message(&TABLE_775), wire: Wire::Bytes },
    Field { number: 4, name: "schedules", repeated: true, kind: Kind::Message(&TABLE_234), wire: Wire::Bytes },
    Field { number: 5, name: "quotas", repeated: true, kind: Kind::Message(&TABLE_776), wire: Wire::Bytes },
    Field { number: 6, name: "weights", repeated: true, kind: Kind::Message(&TABLE_777), wire: Wire::Bytes },
    Field { number: 7, name: "unreachable", repeated: false, kind: Kind::Message(&TABLE_771), wire: Wire::Bytes },
    Field { number: 8, name: "gone", repeated: false, kind: Kind::Message(&TABLE_773), wire: Wire::Bytes },
    Field { number: 9, name: "resource_provider_registry", repeated: false, kind: Kind::Message(&TABLE_765), wire: Wire::Bytes },
    Field { number: 10, name: "minimum_capabilities", repeated: true, kind: Kind::Message(&TABLE_778), wire: Wire::Bytes },
    Field { number: 11, name: "quota_configs", repeated: true, kind: Kind::Message(&TABLE_240), wire: Wire::Bytes },
],
};
impl Message for crate::internal::Registry {
    const FULL_NAME: &'static str = "mesos.internal.Registry";
    fn table() -> &'static Table { &TABLE_766 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
wire_message!(crate::internal::Registry);
static TABLE_767: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Master>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_34), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::Master {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Master";
    fn table() -> &'static Table { &TABLE_767 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_768: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Slave>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_36), wire: Wire::Bytes },
    Field { number: 2, name: "drain_info", repeated: false, kind: Kind::Message(&TABLE_16), wire: Wire::Bytes },
    Field { number: 3, name: "deactivated", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::registry::Slave {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Slave";
    fn table() -> &'static Table { &TABLE_768 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_769: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Slaves>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slaves", repeated: true, kind: Kind::Message(&TABLE_768), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::Slaves {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Slaves";
    fn table() -> &'static Table { &TABLE_769 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_770: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::UnreachableSlave>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "timestamp", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
    Field { number: 3, name: "drain_info", repeated: false, kind: Kind::Message(&TABLE_16), wire: Wire::Bytes },
    Field { number: 4, name: "deactivated", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
],
};
impl Message for crate::internal::registry::UnreachableSlave {
    const FULL_NAME: &'static str = "mesos.internal.Registry.UnreachableSlave";
    fn table() -> &'static Table { &TABLE_770 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_771: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::UnreachableSlaves>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slaves", repeated: true, kind: Kind::Message(&TABLE_770), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::UnreachableSlaves {
    const FULL_NAME: &'static str = "mesos.internal.Registry.UnreachableSlaves";
    fn table() -> &'static Table { &TABLE_771 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_772: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::GoneSlave>(),
    required: 3,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "id", repeated: false, kind: Kind::Message(&TABLE_2), wire: Wire::Bytes },
    Field { number: 2, name: "timestamp", repeated: false, kind: Kind::Message(&TABLE_8), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::GoneSlave {
    const FULL_NAME: &'static str = "mesos.internal.Registry.GoneSlave";
    fn table() -> &'static Table { &TABLE_772 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_773: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::GoneSlaves>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "slaves", repeated: true, kind: Kind::Message(&TABLE_772), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::GoneSlaves {
    const FULL_NAME: &'static str = "mesos.internal.Registry.GoneSlaves";
    fn table() -> &'static Table { &TABLE_773 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_774: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Machine>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_14), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::Machine {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Machine";
    fn table() -> &'static Table { &TABLE_774 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_775: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Machines>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "machines", repeated: true, kind: Kind::Message(&TABLE_774), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::Machines {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Machines";
    fn table() -> &'static Table { &TABLE_775 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_776: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Quota>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_237), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::Quota {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Quota";
    fn table() -> &'static Table { &TABLE_776 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_777: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::Weight>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "info", repeated: false, kind: Kind::Message(&TABLE_156), wire: Wire::Bytes },
],
};
impl Message for crate::internal::registry::Weight {
    const FULL_NAME: &'static str = "mesos.internal.Registry.Weight";
    fn table() -> &'static Table { &TABLE_777 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_778: Table = Table {
    size: ::core::mem::size_of::<crate::internal::registry::MinimumCapability>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "capability", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::registry::MinimumCapability {
    const FULL_NAME: &'static str = "mesos.internal.Registry.MinimumCapability";
    fn table() -> &'static Table { &TABLE_778 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_779: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::docker::Image>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "reference", repeated: false, kind: Kind::Message(&TABLE_514), wire: Wire::Bytes },
    Field { number: 2, name: "layer_ids", repeated: true, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::slave::docker::Image {
    const FULL_NAME: &'static str = "mesos.internal.slave.docker.Image";
    fn table() -> &'static Table { &TABLE_779 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_780: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::docker::Images>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "images", repeated: true, kind: Kind::Message(&TABLE_779), wire: Wire::Bytes },
],
};
impl Message for crate::internal::slave::docker::Images {
    const FULL_NAME: &'static str = "mesos.internal.slave.docker.Images";
    fn table() -> &'static Table { &TABLE_780 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_781: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::DockerVolume>(),
    required: 3,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "driver", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::slave::DockerVolume {
    const FULL_NAME: &'static str = "mesos.internal.slave.DockerVolume";
    fn table() -> &'static Table { &TABLE_781 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_782: Table = Table {
    size: ::core::mem::size_of::<crate::internal::slave::DockerVolumes>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volumes", repeated: true, kind: Kind::Message(&TABLE_781), wire: Wire::Bytes },
],
};
impl Message for crate::internal::slave::DockerVolumes {
    const FULL_NAME: &'static str = "mesos.internal.slave.DockerVolumes";
    fn table() -> &'static Table { &TABLE_782 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_783: Table = Table {
    size: ::core::mem::size_of::<crate::internal::state::Entry>(),
    required: 7,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "uuid", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
    Field { number: 3, name: "value", repeated: false, kind: Kind::Plain, wire: Wire::Bytes },
],
};
impl Message for crate::internal::state::Entry {
    const FULL_NAME: &'static str = "mesos.internal.state.Entry";
    fn table() -> &'static Table { &TABLE_783 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_784: Table = Table {
    size: ::core::mem::size_of::<crate::internal::state::Operation>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "type", repeated: false, kind: Kind::Enum(Numbers { small: 14, any: |number| crate::internal::state::operation::Type::try_from(number).is_ok() }), wire: Wire::Varint },
    Field { number: 2, name: "snapshot", repeated: false, kind: Kind::Message(&TABLE_785), wire: Wire::Bytes },
    Field { number: 3, name: "expunge", repeated: false, kind: Kind::Message(&TABLE_787), wire: Wire::Bytes },
    Field { number: 4, name: "diff", repeated: false, kind: Kind::Message(&TABLE_786), wire: Wire::Bytes },
],
};
impl Message for crate::internal::state::Operation {
    const FULL_NAME: &'static str = "mesos.internal.state.Operation";
    fn table() -> &'static Table { &TABLE_784 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_785: Table = Table {
    size: ::core::mem::size_of::<crate::internal::state::operation::Snapshot>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "entry", repeated: false, kind: Kind::Message(&TABLE_783), wire: Wire::Bytes },
],
};
impl Message for crate::internal::state::operation::Snapshot {
    const FULL_NAME: &'static str = "mesos.internal.state.Operation.Snapshot";
    fn table() -> &'static Table { &TABLE_785 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_786: Table = Table {
    size: ::core::mem::size_of::<crate::internal::state::operation::Diff>(),
    required: 1,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "entry", repeated: false, kind: Kind::Message(&TABLE_783), wire: Wire::Bytes },
],
};
impl Message for crate::internal::state::operation::Diff {
    const FULL_NAME: &'static str = "mesos.internal.state.Operation.Diff";
    fn table() -> &'static Table { &TABLE_786 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_787: Table = Table {
    size: ::core::mem::size_of::<crate::internal::state::operation::Expunge>(),
    required: 1,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::internal::state::operation::Expunge {
    const FULL_NAME: &'static str = "mesos.internal.state.Operation.Expunge";
    fn table() -> &'static Table { &TABLE_787 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_788: Table = Table {
    size: ::core::mem::size_of::<crate::v0::Modules>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "libraries", repeated: true, kind: Kind::Message(&TABLE_789), wire: Wire::Bytes },
],
};
impl Message for crate::v0::Modules {
    const FULL_NAME: &'static str = "mesos.Modules";
    fn table() -> &'static Table { &TABLE_788 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_789: Table = Table {
    size: ::core::mem::size_of::<crate::v0::modules::Library>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "file", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "modules", repeated: true, kind: Kind::Message(&TABLE_790), wire: Wire::Bytes },
],
};
impl Message for crate::v0::modules::Library {
    const FULL_NAME: &'static str = "mesos.Modules.Library";
    fn table() -> &'static Table { &TABLE_789 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_790: Table = Table {
    size: ::core::mem::size_of::<crate::v0::modules::library::Module>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "name", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "parameters", repeated: true, kind: Kind::Message(&TABLE_104), wire: Wire::Bytes },
],
};
impl Message for crate::v0::modules::library::Module {
    const FULL_NAME: &'static str = "mesos.Modules.Library.Module";
    fn table() -> &'static Table { &TABLE_790 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_791: Table = Table {
    size: ::core::mem::size_of::<crate::resource_provider::DiskProfileMapping>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "profile_matrix", repeated: true, kind: Kind::Message(&Table { size: ::core::mem::size_of::<(String, crate::resource_provider::disk_profile_mapping::CsiManifest)>(), required: 0, only_plain: false, fields: &[
    Field { number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other },
    Field { number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_792), wire: Wire::Bytes },
] }), wire: Wire::Other },
],
};
impl Message for crate::resource_provider::DiskProfileMapping {
    const FULL_NAME: &'static str = "mesos.resource_provider.DiskProfileMapping";
    fn table() -> &'static Table { &TABLE_791 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_792: Table = Table {
    size: ::core::mem::size_of::<crate::resource_provider::disk_profile_mapping::CsiManifest>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "volume_capabilities", repeated: false, kind: Kind::Message(&TABLE_366), wire: Wire::Bytes },
    Field { number: 2, name: "create_parameters", repeated: true, kind: Kind::Plain, wire: Wire::Other },
],
};
impl Message for crate::resource_provider::disk_profile_mapping::CsiManifest {
    const FULL_NAME: &'static str = "mesos.resource_provider.DiskProfileMapping.CSIManifest";
    fn table() -> &'static Table { &TABLE_792 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_793: Table = Table {
    size: ::core::mem::size_of::<crate::resource_provider::ResourceProviderState>(),
    required: 0,
    only_plain: false,
    fields: &[
    Field { number: 1, name: "operations", repeated: true, kind: Kind::Message(&TABLE_94), wire: Wire::Bytes },
    Field { number: 2, name: "resources", repeated: true, kind: Kind::Message(&TABLE_49), wire: Wire::Bytes },
],
};
impl Message for crate::resource_provider::ResourceProviderState {
    const FULL_NAME: &'static str = "mesos.resource_provider.ResourceProviderState";
    fn table() -> &'static Table { &TABLE_793 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
static TABLE_794: Table = Table {
    size: ::core::mem::size_of::<crate::v0::Uri>(),
    required: 33,
    only_plain: true,
    fields: &[
    Field { number: 1, name: "scheme", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 2, name: "user", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 3, name: "password", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 4, name: "host", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 5, name: "port", repeated: false, kind: Kind::Plain, wire: Wire::Varint },
    Field { number: 6, name: "path", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 7, name: "query", repeated: false, kind: Kind::Plain, wire: Wire::Text },
    Field { number: 8, name: "fragment", repeated: false, kind: Kind::Plain, wire: Wire::Text },
],
};
impl Message for crate::v0::Uri {
    const FULL_NAME: &'static str = "mesos.URI";
    fn table() -> &'static Table { &TABLE_794 }
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> { prost::Message::merge(self, bytes) }
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) { prost::Message::encode_raw(self, bytes) }
}
/// Calls a macro with the types of all messages.
#[doc(hidden)]
#[macro_export]
macro_rules! for_each_message {
    ($callback:ident) => { $callback! { $crate::v1::FrameworkId, $crate::v1::OfferId, $crate::v1::AgentId, $crate::v1::TaskId, $crate::v1::ExecutorId, $crate::v1::ContainerId, $crate::v1::ResourceProviderId, $crate::v1::OperationId, $crate::v1::TimeInfo, $crate::v1::DurationInfo, $crate::v1::Address, $crate::v1::Url, $crate::v1::Unavailability, $crate::v1::MachineId, $crate::v1::MachineInfo, $crate::v1::DrainConfig, $crate::v1::DrainInfo, $crate::v1::FrameworkInfo, $crate::v1::framework_info::Capability, $crate::v1::CheckInfo, $crate::v1::check_info::Command, $crate::v1::check_info::Http, $crate::v1::check_info::Tcp, $crate::v1::HealthCheck, $crate::v1::health_check::HttpCheckInfo, $crate::v1::health_check::TcpCheckInfo, $crate::v1::KillPolicy, $crate::v1::CommandInfo, $crate::v1::command_info::Uri, $crate::v1::ExecutorInfo, $crate::v1::DomainInfo, $crate::v1::domain_info::FaultDomain, $crate::v1::domain_info::fault_domain::RegionInfo, $crate::v1::domain_info::fault_domain::ZoneInfo, $crate::v1::MasterInfo, $crate::v1::master_info::Capability, $crate::v1::AgentInfo, $crate::v1::agent_info::Capability, $crate::v1::CsiPluginContainerInfo, $crate::v1::CsiPluginInfo, $crate::v1::ResourceProviderInfo, $crate::v1::resource_provider_info::Storage, $crate::v1::Value, $crate::v1::value::Scalar, $crate::v1::value::Range, $crate::v1::value::Ranges, $crate::v1::value::Set, $crate::v1::value::Text, $crate::v1::Attribute, $crate::v1::Resource, $crate::v1::resource::AllocationInfo, $crate::v1::resource::ReservationInfo, $crate::v1::resource::DiskInfo, $crate::v1::resource::disk_info::Persistence, $crate::v1::resource::disk_info::Source, $crate::v1::resource::disk_info::source::Path, $crate::v1::resource::disk_info::source::Mount, $crate::v1::resource::RevocableInfo, $crate::v1::resource::SharedInfo, $crate::v1::TrafficControlStatistics, $crate::v1::IpStatistics, $crate::v1::IcmpStatistics, $crate::v1::TcpStatistics, $crate::v1::UdpStatistics, $crate::v1::SnmpStatistics, $crate::v1::DiskStatistics, $crate::v1::ResourceStatistics, $crate::v1::ResourceUsage, $crate::v1::resource_usage::Executor, $crate::v1::resource_usage::executor::Task, $crate::v1::PerfStatistics, $crate::v1::Request, $crate::v1::Offer, $crate::v1::offer::Operation, $crate::v1::offer::operation::Launch, $crate::v1::offer::operation::LaunchGroup, $crate::v1::offer::operation::Reserve, $crate::v1::offer::operation::Unreserve, $crate::v1::offer::operation::Create, $crate::v1::offer::operation::Destroy, $crate::v1::offer::operation::CreateVolume, $crate::v1::offer::operation::DestroyVolume, $crate::v1::offer::operation::CreateBlock, $crate::v1::offer::operation::DestroyBlock, $crate::v1::offer::operation::GrowVolume, $crate::v1::offer::operation::ShrinkVolume, $crate::v1::offer::operation::CreateDisk, $crate::v1::offer::operation::DestroyDisk, $crate::v1::InverseOffer, $crate::v1::TaskInfo, $crate::v1::TaskGroupInfo, $crate::v1::Task, $crate::v1::TaskResourceLimitation, $crate::v1::Uuid, $crate::v1::Operation, $crate::v1::OperationStatus, $crate::v1::CheckStatusInfo, $crate::v1::check_status_info::Command, $crate::v1::check_status_info::Http, $crate::v1::check_status_info::Tcp, $crate::v1::TaskStatus, $crate::v1::Filters, $crate::v1::Environment, $crate::v1::environment::Variable, $crate::v1::Parameter, $crate::v1::Parameters, $crate::v1::Credential, $crate::v1::Credentials, $crate::v1::Secret, $crate::v1::secret::Reference, $crate::v1::secret::Value, $crate::v1::RateLimit, $crate::v1::RateLimits, $crate::v1::Image, $crate::v1::image::Appc, $crate::v1::image::Docker, $crate::v1::MountPropagation, $crate::v1::Volume, $crate::v1::volume::Source, $crate::v1::volume::source::DockerVolume, $crate::v1::volume::source::HostPath, $crate::v1::volume::source::SandboxPath, $crate::v1::volume::source::CsiVolume, $crate::v1::volume::source::csi_volume::VolumeCapability, $crate::v1::volume::source::csi_volume::volume_capability::BlockVolume, $crate::v1::volume::source::csi_volume::volume_capability::MountVolume, $crate::v1::volume::source::csi_volume::volume_capability::AccessMode, $crate::v1::volume::source::csi_volume::StaticProvisioning, $crate::v1::NetworkInfo, $crate::v1::network_info::IpAddress, $crate::v1::network_info::PortMapping, $crate::v1::CapabilityInfo, $crate::v1::LinuxInfo, $crate::v1::RLimitInfo, $crate::v1::r_limit_info::RLimit, $crate::v1::TtyInfo, $crate::v1::tty_info::WindowSize, $crate::v1::ContainerInfo, $crate::v1::container_info::DockerInfo, $crate::v1::container_info::docker_info::PortMapping, $crate::v1::container_info::MesosInfo, $crate::v1::ContainerStatus, $crate::v1::CgroupInfo, $crate::v1::cgroup_info::Blkio, $crate::v1::cgroup_info::blkio::Value, $crate::v1::cgroup_info::blkio::Cfq, $crate::v1::cgroup_info::blkio::cfq::Statistics, $crate::v1::cgroup_info::blkio::Throttling, $crate::v1::cgroup_info::blkio::throttling::Statistics, $crate::v1::cgroup_info::blkio::Statistics, $crate::v1::cgroup_info::NetCls, $crate::v1::Labels, $crate::v1::Label, $crate::v1::Port, $crate::v1::Ports, $crate::v1::DiscoveryInfo, $crate::v1::WeightInfo, $crate::v1::VersionInfo, $crate::v1::Flag, $crate::v1::Role, $crate::v1::Metric, $crate::v1::FileInfo, $crate::v1::Device, $crate::v1::device::Number, $crate::v1::DeviceAccess, $crate::v1::device_access::Access, $crate::v1::DeviceWhitelist, $crate::v1::SeccompInfo, $crate::v1::OfferFilters, $crate::v1::offer_filters::ResourceQuantities, $crate::v1::offer_filters::MinAllocatableResources, $crate::v1::CsiPluginEndpoint, $crate::v1::agent::Call, $crate::v1::agent::call::GetMetrics, $crate::v1::agent::call::SetLoggingLevel, $crate::v1::agent::call::ListFiles, $crate::v1::agent::call::ReadFile, $crate::v1::agent::call::GetContainers, $crate::v1::agent::call::LaunchNestedContainer, $crate::v1::agent::call::WaitNestedContainer, $crate::v1::agent::call::KillNestedContainer, $crate::v1::agent::call::RemoveNestedContainer, $crate::v1::agent::call::LaunchNestedContainerSession, $crate::v1::agent::call::AttachContainerInput, $crate::v1::agent::call::AttachContainerOutput, $crate::v1::agent::call::LaunchContainer, $crate::v1::agent::call::WaitContainer, $crate::v1::agent::call::KillContainer, $crate::v1::agent::call::RemoveContainer, $crate::v1::agent::call::AddResourceProviderConfig, $crate::v1::agent::call::UpdateResourceProviderConfig, $crate::v1::agent::call::RemoveResourceProviderConfig, $crate::v1::agent::call::MarkResourceProviderGone, $crate::v1::agent::call::PruneImages, $crate::v1::agent::Response, $crate::v1::agent::response::GetHealth, $crate::v1::agent::response::GetFlags, $crate::v1::agent::response::GetVersion, $crate::v1::agent::response::GetMetrics, $crate::v1::agent::response::GetLoggingLevel, $crate::v1::agent::response::ListFiles, $crate::v1::agent::response::ReadFile, $crate::v1::agent::response::GetState, $crate::v1::agent::response::GetContainers, $crate::v1::agent::response::get_containers::Container, $crate::v1::agent::response::GetFrameworks, $crate::v1::agent::response::get_frameworks::Framework, $crate::v1::agent::response::GetExecutors, $crate::v1::agent::response::get_executors::Executor, $crate::v1::agent::response::GetTasks, $crate::v1::agent::response::GetAgent, $crate::v1::agent::response::GetResourceProviders, $crate::v1::agent::response::get_resource_providers::ResourceProvider, $crate::v1::agent::response::GetOperations, $crate::v1::agent::response::WaitNestedContainer, $crate::v1::agent::response::WaitContainer, $crate::v1::agent::ProcessIo, $crate::v1::agent::process_io::Data, $crate::v1::agent::process_io::Control, $crate::v1::agent::process_io::control::Heartbeat, $crate::v1::allocator::InverseOfferStatus, $crate::v1::executor::Event, $crate::v1::executor::event::Subscribed, $crate::v1::executor::event::Launch, $crate::v1::executor::event::LaunchGroup, $crate::v1::executor::event::Kill, $crate::v1::executor::event::Acknowledged, $crate::v1::executor::event::Message, $crate::v1::executor::event::Error, $crate::v1::executor::Call, $crate::v1::executor::call::Subscribe, $crate::v1::executor::call::Update, $crate::v1::executor::call::Message, $crate::v1::maintenance::Window, $crate::v1::maintenance::Schedule, $crate::v1::maintenance::ClusterStatus, $crate::v1::maintenance::cluster_status::DrainingMachine, $crate::v1::quota::QuotaInfo, $crate::v1::quota::QuotaRequest, $crate::v1::quota::QuotaStatus, $crate::v1::quota::QuotaConfig, $crate::v1::scheduler::Event, $crate::v1::scheduler::event::Subscribed, $crate::v1::scheduler::event::Offers, $crate::v1::scheduler::event::InverseOffers, $crate::v1::scheduler::event::Rescind, $crate::v1::scheduler::event::RescindInverseOffer, $crate::v1::scheduler::event::Update, $crate::v1::scheduler::event::UpdateOperationStatus, $crate::v1::scheduler::event::Message, $crate::v1::scheduler::event::Failure, $crate::v1::scheduler::event::Error, $crate::v1::scheduler::Response, $crate::v1::scheduler::response::ReconcileOperations, $crate::v1::scheduler::Call, $crate::v1::scheduler::call::Subscribe, $crate::v1::scheduler::call::Accept, $crate::v1::scheduler::call::Decline, $crate::v1::scheduler::call::AcceptInverseOffers, $crate::v1::scheduler::call::DeclineInverseOffers, $crate::v1::scheduler::call::Revive, $crate::v1::scheduler::call::Kill, $crate::v1::scheduler::call::Shutdown, $crate::v1::scheduler::call::Acknowledge, $crate::v1::scheduler::call::AcknowledgeOperationStatus, $crate::v1::scheduler::call::Reconcile, $crate::v1::scheduler::call::reconcile::Task, $crate::v1::scheduler::call::ReconcileOperations, $crate::v1::scheduler::call::reconcile_operations::Operation, $crate::v1::scheduler::call::Message, $crate::v1::scheduler::call::Request, $crate::v1::scheduler::call::Suppress, $crate::v1::scheduler::call::UpdateFramework, $crate::v1::scheduler::AttributeConstraint, $crate::v1::scheduler::attribute_constraint::Selector, $crate::v1::scheduler::attribute_constraint::Predicate, $crate::v1::scheduler::attribute_constraint::predicate::Exists, $crate::v1::scheduler::attribute_constraint::predicate::NotExists, $crate::v1::scheduler::attribute_constraint::predicate::TextEquals, $crate::v1::scheduler::attribute_constraint::predicate::TextNotEquals, $crate::v1::scheduler::attribute_constraint::predicate::TextMatches, $crate::v1::scheduler::attribute_constraint::predicate::TextNotMatches, $crate::v1::scheduler::OfferConstraints, $crate::v1::scheduler::offer_constraints::RoleConstraints, $crate::v1::scheduler::offer_constraints::role_constraints::Group, $crate::v1::master::Call, $crate::v1::master::call::GetMetrics, $crate::v1::master::call::SetLoggingLevel, $crate::v1::master::call::ListFiles, $crate::v1::master::call::ReadFile, $crate::v1::master::call::UpdateWeights, $crate::v1::master::call::ReserveResources, $crate::v1::master::call::UnreserveResources, $crate::v1::master::call::CreateVolumes, $crate::v1::master::call::DestroyVolumes, $crate::v1::master::call::GrowVolume, $crate::v1::master::call::ShrinkVolume, $crate::v1::master::call::UpdateMaintenanceSchedule, $crate::v1::master::call::StartMaintenance, $crate::v1::master::call::StopMaintenance, $crate::v1::master::call::SetQuota, $crate::v1::master::call::RemoveQuota, $crate::v1::master::call::Teardown, $crate::v1::master::call::MarkAgentGone, $crate::v1::master::call::DrainAgent, $crate::v1::master::call::DeactivateAgent, $crate::v1::master::call::ReactivateAgent, $crate::v1::master::call::UpdateQuota, $crate::v1::master::Response, $crate::v1::master::response::GetHealth, $crate::v1::master::response::GetFlags, $crate::v1::master::response::GetVersion, $crate::v1::master::response::GetMetrics, $crate::v1::master::response::GetLoggingLevel, $crate::v1::master::response::ListFiles, $crate::v1::master::response::ReadFile, $crate::v1::master::response::GetState, $crate::v1::master::response::GetAgents, $crate::v1::master::response::get_agents::Agent, $crate::v1::master::response::get_agents::agent::ResourceProvider, $crate::v1::master::response::GetFrameworks, $crate::v1::master::response::get_frameworks::Framework, $crate::v1::master::response::GetExecutors, $crate::v1::master::response::get_executors::Executor, $crate::v1::master::response::GetOperations, $crate::v1::master::response::GetTasks, $crate::v1::master::response::GetRoles, $crate::v1::master::response::GetWeights, $crate::v1::master::response::GetMaster, $crate::v1::master::response::GetMaintenanceStatus, $crate::v1::master::response::GetMaintenanceSchedule, $crate::v1::master::response::GetQuota, $crate::v1::master::Event, $crate::v1::master::event::Subscribed, $crate::v1::master::event::TaskAdded, $crate::v1::master::event::TaskUpdated, $crate::v1::master::event::FrameworkAdded, $crate::v1::master::event::FrameworkUpdated, $crate::v1::master::event::FrameworkRemoved, $crate::v1::master::event::AgentAdded, $crate::v1::master::event::AgentRemoved, $crate::v1::resource_provider::Event, $crate::v1::resource_provider::event::Subscribed, $crate::v1::resource_provider::event::ApplyOperation, $crate::v1::resource_provider::event::PublishResources, $crate::v1::resource_provider::event::AcknowledgeOperationStatus, $crate::v1::resource_provider::event::ReconcileOperations, $crate::v1::resource_provider::Call, $crate::v1::resource_provider::call::Subscribe, $crate::v1::resource_provider::call::UpdateOperationStatus, $crate::v1::resource_provider::call::UpdateState, $crate::v1::resource_provider::call::UpdatePublishResourcesStatus, $crate::csi::v1::GetPluginInfoRequest, $crate::csi::v1::GetPluginInfoResponse, $crate::csi::v1::GetPluginCapabilitiesRequest, $crate::csi::v1::GetPluginCapabilitiesResponse, $crate::csi::v1::PluginCapability, $crate::csi::v1::plugin_capability::Service, $crate::csi::v1::plugin_capability::VolumeExpansion, $crate::csi::v1::ProbeRequest, $crate::csi::v1::ProbeResponse, $crate::csi::v1::CreateVolumeRequest, $crate::csi::v1::VolumeContentSource, $crate::csi::v1::volume_content_source::SnapshotSource, $crate::csi::v1::volume_content_source::VolumeSource, $crate::csi::v1::CreateVolumeResponse, $crate::csi::v1::VolumeCapability, $crate::csi::v1::volume_capability::BlockVolume, $crate::csi::v1::volume_capability::MountVolume, $crate::csi::v1::volume_capability::AccessMode, $crate::csi::v1::CapacityRange, $crate::csi::v1::Volume, $crate::csi::v1::TopologyRequirement, $crate::csi::v1::Topology, $crate::csi::v1::DeleteVolumeRequest, $crate::csi::v1::DeleteVolumeResponse, $crate::csi::v1::ControllerPublishVolumeRequest, $crate::csi::v1::ControllerPublishVolumeResponse, $crate::csi::v1::ControllerUnpublishVolumeRequest, $crate::csi::v1::ControllerUnpublishVolumeResponse, $crate::csi::v1::ValidateVolumeCapabilitiesRequest, $crate::csi::v1::ValidateVolumeCapabilitiesResponse, $crate::csi::v1::validate_volume_capabilities_response::Confirmed, $crate::csi::v1::ListVolumesRequest, $crate::csi::v1::ListVolumesResponse, $crate::csi::v1::list_volumes_response::VolumeStatus, $crate::csi::v1::list_volumes_response::Entry, $crate::csi::v1::GetCapacityRequest, $crate::csi::v1::GetCapacityResponse, $crate::csi::v1::VolumeCondition, $crate::csi::v1::ControllerGetCapabilitiesRequest, $crate::csi::v1::ControllerGetCapabilitiesResponse, $crate::csi::v1::ControllerServiceCapability, $crate::csi::v1::controller_service_capability::Rpc, $crate::csi::v1::CreateSnapshotRequest, $crate::csi::v1::CreateSnapshotResponse, $crate::csi::v1::Snapshot, $crate::csi::v1::DeleteSnapshotRequest, $crate::csi::v1::DeleteSnapshotResponse, $crate::csi::v1::ListSnapshotsRequest, $crate::csi::v1::ListSnapshotsResponse, $crate::csi::v1::list_snapshots_response::Entry, $crate::csi::v1::ControllerExpandVolumeRequest, $crate::csi::v1::ControllerExpandVolumeResponse, $crate::csi::v1::NodeStageVolumeRequest, $crate::csi::v1::NodeStageVolumeResponse, $crate::csi::v1::NodeUnstageVolumeRequest, $crate::csi::v1::NodeUnstageVolumeResponse, $crate::csi::v1::NodePublishVolumeRequest, $crate::csi::v1::NodePublishVolumeResponse, $crate::csi::v1::NodeUnpublishVolumeRequest, $crate::csi::v1::NodeUnpublishVolumeResponse, $crate::csi::v1::NodeGetVolumeStatsRequest, $crate::csi::v1::NodeGetVolumeStatsResponse, $crate::csi::v1::VolumeUsage, $crate::csi::v1::NodeGetCapabilitiesRequest, $crate::csi::v1::NodeGetCapabilitiesResponse, $crate::csi::v1::NodeServiceCapability, $crate::csi::v1::node_service_capability::Rpc, $crate::csi::v1::NodeGetInfoRequest, $crate::csi::v1::NodeGetInfoResponse, $crate::csi::v1::NodeExpandVolumeRequest, $crate::csi::v1::NodeExpandVolumeResponse, $crate::csi::v0_1::GetSupportedVersionsRequest, $crate::csi::v0_1::GetSupportedVersionsResponse, $crate::csi::v0_1::Version, $crate::csi::v0_1::GetPluginInfoRequest, $crate::csi::v0_1::GetPluginInfoResponse, $crate::csi::v0_1::CreateVolumeRequest, $crate::csi::v0_1::CreateVolumeResponse, $crate::csi::v0_1::VolumeCapability, $crate::csi::v0_1::volume_capability::BlockVolume, $crate::csi::v0_1::volume_capability::MountVolume, $crate::csi::v0_1::volume_capability::AccessMode, $crate::csi::v0_1::CapacityRange, $crate::csi::v0_1::VolumeInfo, $crate::csi::v0_1::DeleteVolumeRequest, $crate::csi::v0_1::DeleteVolumeResponse, $crate::csi::v0_1::ControllerPublishVolumeRequest, $crate::csi::v0_1::ControllerPublishVolumeResponse, $crate::csi::v0_1::ControllerUnpublishVolumeRequest, $crate::csi::v0_1::ControllerUnpublishVolumeResponse, $crate::csi::v0_1::ValidateVolumeCapabilitiesRequest, $crate::csi::v0_1::ValidateVolumeCapabilitiesResponse, $crate::csi::v0_1::ListVolumesRequest, $crate::csi::v0_1::ListVolumesResponse, $crate::csi::v0_1::list_volumes_response::Entry, $crate::csi::v0_1::GetCapacityRequest, $crate::csi::v0_1::GetCapacityResponse, $crate::csi::v0_1::ControllerProbeRequest, $crate::csi::v0_1::ControllerProbeResponse, $crate::csi::v0_1::ControllerGetCapabilitiesRequest, $crate::csi::v0_1::ControllerGetCapabilitiesResponse, $crate::csi::v0_1::ControllerServiceCapability, $crate::csi::v0_1::controller_service_capability::Rpc, $crate::csi::v0_1::NodePublishVolumeRequest, $crate::csi::v0_1::NodePublishVolumeResponse, $crate::csi::v0_1::NodeUnpublishVolumeRequest, $crate::csi::v0_1::NodeUnpublishVolumeResponse, $crate::csi::v0_1::GetNodeIdRequest, $crate::csi::v0_1::GetNodeIdResponse, $crate::csi::v0_1::NodeProbeRequest, $crate::csi::v0_1::NodeProbeResponse, $crate::csi::v0_1::NodeGetCapabilitiesRequest, $crate::csi::v0_1::NodeGetCapabilitiesResponse, $crate::csi::v0_1::NodeServiceCapability, $crate::csi::v0_1::node_service_capability::Rpc, $crate::csi::v0_2::GetPluginInfoRequest, $crate::csi::v0_2::GetPluginInfoResponse, $crate::csi::v0_2::GetPluginCapabilitiesRequest, $crate::csi::v0_2::GetPluginCapabilitiesResponse, $crate::csi::v0_2::PluginCapability, $crate::csi::v0_2::plugin_capability::Service, $crate::csi::v0_2::ProbeRequest, $crate::csi::v0_2::CreateVolumeRequest, $crate::csi::v0_2::CreateVolumeResponse, $crate::csi::v0_2::VolumeCapability, $crate::csi::v0_2::volume_capability::BlockVolume, $crate::csi::v0_2::volume_capability::MountVolume, $crate::csi::v0_2::volume_capability::AccessMode, $crate::csi::v0_2::CapacityRange, $crate::csi::v0_2::Volume, $crate::csi::v0_2::DeleteVolumeRequest, $crate::csi::v0_2::DeleteVolumeResponse, $crate::csi::v0_2::ControllerPublishVolumeRequest, $crate::csi::v0_2::ControllerPublishVolumeResponse, $crate::csi::v0_2::ControllerUnpublishVolumeRequest, $crate::csi::v0_2::ControllerUnpublishVolumeResponse, $crate::csi::v0_2::ValidateVolumeCapabilitiesRequest, $crate::csi::v0_2::ListVolumesRequest, $crate::csi::v0_2::ListVolumesResponse, $crate::csi::v0_2::list_volumes_response::Entry, $crate::csi::v0_2::GetCapacityRequest, $crate::csi::v0_2::GetCapacityResponse, $crate::csi::v0_2::ControllerGetCapabilitiesRequest, $crate::csi::v0_2::ControllerGetCapabilitiesResponse, $crate::csi::v0_2::ControllerServiceCapability, $crate::csi::v0_2::controller_service_capability::Rpc, $crate::csi::v0_2::NodeStageVolumeRequest, $crate::csi::v0_2::NodeStageVolumeResponse, $crate::csi::v0_2::NodeUnstageVolumeRequest, $crate::csi::v0_2::NodeUnstageVolumeResponse, $crate::csi::v0_2::NodePublishVolumeRequest, $crate::csi::v0_2::NodePublishVolumeResponse, $crate::csi::v0_2::NodeUnpublishVolumeRequest, $crate::csi::v0_2::NodeUnpublishVolumeResponse, $crate::csi::v0_2::NodeGetCapabilitiesRequest, $crate::csi::v0_2::NodeGetCapabilitiesResponse, $crate::csi::v0_2::NodeServiceCapability, $crate::csi::v0_2::node_service_capability::Rpc, $crate::csi::v0_2::NodeGetIdRequest, $crate::csi::v0_2::NodeGetIdResponse, $crate::csi::v0_2::ProbeResponse, $crate::csi::v0_2::ValidateVolumeCapabilitiesResponse, $crate::docker::spec::ImageReference, $crate::docker::spec::Config, $crate::docker::spec::config::Auth, $crate::v0::Acl, $crate::v0::acl::Entity, $crate::v0::acl::RegisterFramework, $crate::v0::acl::RunTask, $crate::v0::acl::TeardownFramework, $crate::v0::acl::ReserveResources, $crate::v0::acl::UnreserveResources, $crate::v0::acl::CreateVolume, $crate::v0::acl::DestroyVolume, $crate::v0::acl::GetQuota, $crate::v0::acl::UpdateQuota, $crate::v0::acl::ViewRole, $crate::v0::acl::UpdateWeight, $crate::v0::acl::GetEndpoint, $crate::v0::acl::ViewFramework, $crate::v0::acl::ViewTask, $crate::v0::acl::ViewExecutor, $crate::v0::acl::AccessSandbox, $crate::v0::acl::AccessMesosLog, $crate::v0::acl::ViewFlags, $crate::v0::acl::LaunchNestedContainerAsUser, $crate::v0::acl::LaunchNestedContainerUnderParentWithUser, $crate::v0::acl::LaunchNestedContainerSessionAsUser, $crate::v0::acl::LaunchNestedContainerSessionUnderParentWithUser, $crate::v0::acl::AttachContainerInput, $crate::v0::acl::AttachContainerOutput, $crate::v0::acl::KillNestedContainer, $crate::v0::acl::WaitNestedContainer, $crate::v0::acl::ViewContainer, $crate::v0::acl::RemoveNestedContainer, $crate::v0::acl::SetLogLevel, $crate::v0::acl::RegisterAgent, $crate::v0::acl::UpdateMaintenanceSchedule, $crate::v0::acl::GetMaintenanceSchedule, $crate::v0::acl::StartMaintenance, $crate::v0::acl::StopMaintenance, $crate::v0::acl::GetMaintenanceStatus, $crate::v0::acl::MarkAgentGone, $crate::v0::acl::LaunchStandaloneContainer, $crate::v0::acl::KillStandaloneContainer, $crate::v0::acl::WaitStandaloneContainer, $crate::v0::acl::RemoveStandaloneContainer, $crate::v0::acl::ViewStandaloneContainer, $crate::v0::acl::ModifyResourceProviderConfig, $crate::v0::acl::PruneImages, $crate::v0::acl::ResizeVolume, $crate::v0::acl::DestroyRawDisk, $crate::v0::acl::DrainAgent, $crate::v0::acl::DeactivateAgent, $crate::v0::acl::ReactivateAgent, $crate::v0::acl::CreateBlockDisk, $crate::v0::acl::DestroyBlockDisk, $crate::v0::acl::CreateMountDisk, $crate::v0::acl::DestroyMountDisk, $crate::v0::acl::ViewResourceProvider, $crate::v0::acl::MarkResourceProvidersGone, $crate::v0::AcLs, $crate::csi::state::VolumeState, $crate::ext::v1::Amount, $crate::ext::v1::QuotaConfig, $crate::ext::v1::DeactivatedAgent, $crate::ext::v1::Registry, $crate::ext::v1::AgentAnnouncement, $crate::ext::v1::AgentCondition, $crate::ext::v1::AgentConditionsMessage, $crate::ext::v1::RegistrationExtension, $crate::ext::v1::ConfirmationExtension, $crate::ext::v1::AgentDirectory, $crate::ext::v1::agent_directory::Agent, $crate::ext::v1::QuotaUsage, $crate::ext::v1::quota_usage::Role, $crate::ext::v1::AgentCall, $crate::ext::v1::agent_call::PruneImages, $crate::ext::v1::AgentResponse, $crate::ext::v1::agent_response::ListImages, $crate::ext::v1::agent_response::PruneImages, $crate::ext::v1::StoredImage, $crate::ext::v1::HeldLayer, $crate::ext::v1::Call, $crate::ext::v1::call::ExplainRole, $crate::ext::v1::call::UpdateQuota, $crate::ext::v1::call::PlanMaintenance, $crate::ext::v1::call::KillTask, $crate::ext::v1::call::ListTasks, $crate::ext::v1::call::ListOffers, $crate::ext::v1::Response, $crate::ext::v1::response::GetQuota, $crate::ext::v1::response::Name, $crate::ext::v1::response::ListTasks, $crate::ext::v1::response::list_tasks::Count, $crate::ext::v1::response::GetHistory, $crate::ext::v1::response::get_history::Sample, $crate::ext::v1::response::ListAbsentAgents, $crate::ext::v1::response::list_absent_agents::Agent, $crate::ext::v1::response::ListOffers, $crate::ext::v1::RoleExplanation, $crate::ext::v1::role_explanation::Quota, $crate::ext::v1::role_explanation::Framework, $crate::ext::v1::role_explanation::TreeShare, $crate::ext::v1::SchedulerResponse, $crate::ext::v1::scheduler_response::ReconcileOperations, $crate::ext::v1::EndedOperations, $crate::ext::v1::DrainAgentCall, $crate::ext::v1::drain_agent_call::Duration, $crate::ext::v1::drain_agent_call::DrainAgent, $crate::ext::v1::VolumeClaim, $crate::ext::v1::VolumeOwner, $crate::ext::v1::ClaimVolumesMessage, $crate::ext::v1::VolumesClaimedMessage, $crate::ext::v1::volumes_claimed_message::Denial, $crate::ext::v1::RegistryVolumeOwners, $crate::ext::v1::AdmitVolumeMessage, $crate::ext::v1::admit_volume_message::Volume, $crate::ext::v1::VolumeAdmittedMessage, $crate::ext::v1::UnconfirmedDestroys, $crate::ext::v1::unconfirmed_destroys::Destroy, $crate::ext::v1::HostnameExemption, $crate::ext::v1::Handover, $crate::ext::v1::RegistryHandover, $crate::ext::v1::StorageCall, $crate::ext::v1::storage_call::CreateVolume, $crate::ext::v1::storage_call::GrowVolume, $crate::ext::v1::storage_call::DestroyVolume, $crate::ext::v1::storage_call::CreateSnapshot, $crate::ext::v1::storage_call::DestroySnapshot, $crate::ext::v1::storage_call::ReleaseOwner, $crate::ext::v1::StorageResponse, $crate::ext::v1::AgentStorage, $crate::ext::v1::StorageProvider, $crate::ext::v1::StoragePool, $crate::ext::v1::StorageVolume, $crate::ext::v1::storage_volume::User, $crate::ext::v1::VolumeSnapshot, $crate::ext::v1::StorageError, $crate::ext::v1::StorageProviderExtension, $crate::ext::v1::storage_provider_extension::Request, $crate::ext::v1::CsiPluginConfig, $crate::ext::v1::csi_plugin_config::Endpoint, $crate::ext::v1::ExternalVolumes, $crate::ext::v1::external_volumes::Volume, $crate::ext::v1::FrameworkOwner, $crate::ext::v1::SecretInfo, $crate::ext::v1::StoredSecret, $crate::ext::v1::RegistryTenants, $crate::ext::v1::SecretCall, $crate::ext::v1::SecretResponse, $crate::v0::DockerTaskExecutorPrepareInfo, $crate::internal::AuthenticateMessage, $crate::internal::AuthenticationMechanismsMessage, $crate::internal::AuthenticationStartMessage, $crate::internal::AuthenticationStepMessage, $crate::internal::AuthenticationCompletedMessage, $crate::internal::AuthenticationFailedMessage, $crate::internal::AuthenticationErrorMessage, $crate::internal::slave::cni::spec::Route, $crate::internal::slave::cni::spec::Dns, $crate::internal::slave::cni::spec::IpConfig, $crate::internal::slave::cni::spec::NetworkConfig, $crate::internal::slave::cni::spec::network_config::Ipam, $crate::internal::slave::cni::spec::NetworkInfo, $crate::internal::slave::cni::spec::Error, $crate::internal::Firewall, $crate::internal::firewall::DisabledEndpointsRule, $crate::internal::ContainerDnsInfo, $crate::internal::container_dns_info::MesosInfo, $crate::internal::container_dns_info::DockerInfo, $crate::internal::container_dns_info::docker_info::Dns, $crate::internal::SlaveCapabilities, $crate::internal::ImageGcConfig, $crate::internal::log::Promise, $crate::internal::log::Action, $crate::internal::log::action::Nop, $crate::internal::log::action::Append, $crate::internal::log::action::Truncate, $crate::internal::log::Metadata, $crate::internal::log::Record, $crate::internal::log::PromiseRequest, $crate::internal::log::PromiseResponse, $crate::internal::log::WriteRequest, $crate::internal::log::WriteResponse, $crate::internal::log::LearnedMessage, $crate::internal::log::RecoverRequest, $crate::internal::log::RecoverResponse, $crate::internal::StatusUpdate, $crate::internal::StatusUpdateRecord, $crate::internal::SubmitSchedulerRequest, $crate::internal::SubmitSchedulerResponse, $crate::internal::ExecutorToFrameworkMessage, $crate::internal::FrameworkToExecutorMessage, $crate::internal::RegisterFrameworkMessage, $crate::internal::ReregisterFrameworkMessage, $crate::internal::FrameworkRegisteredMessage, $crate::internal::FrameworkReregisteredMessage, $crate::internal::UnregisterFrameworkMessage, $crate::internal::DeactivateFrameworkMessage, $crate::internal::ResourceRequestMessage, $crate::internal::ResourceOffersMessage, $crate::internal::InverseOffersMessage, $crate::internal::LaunchTasksMessage, $crate::internal::RescindResourceOfferMessage, $crate::internal::RescindInverseOfferMessage, $crate::internal::ReviveOffersMessage, $crate::internal::RunTaskMessage, $crate::internal::RunTaskGroupMessage, $crate::internal::KillTaskMessage, $crate::internal::StatusUpdateMessage, $crate::internal::StatusUpdateAcknowledgementMessage, $crate::internal::AcknowledgeOperationStatusMessage, $crate::internal::LostSlaveMessage, $crate::internal::ReconcileTasksMessage, $crate::internal::ReconcileOperationsMessage, $crate::internal::reconcile_operations_message::Operation, $crate::internal::FrameworkErrorMessage, $crate::internal::RegisterSlaveMessage, $crate::internal::ReregisterSlaveMessage, $crate::internal::SlaveRegisteredMessage, $crate::internal::SlaveReregisteredMessage, $crate::internal::UnregisterSlaveMessage, $crate::internal::MasterSlaveConnection, $crate::internal::PingSlaveMessage, $crate::internal::PongSlaveMessage, $crate::internal::ShutdownFrameworkMessage, $crate::internal::ShutdownExecutorMessage, $crate::internal::UpdateFrameworkMessage, $crate::internal::CheckpointResourcesMessage, $crate::internal::ResourceVersionUuid, $crate::internal::UpdateSlaveMessage, $crate::internal::update_slave_message::Operations, $crate::internal::update_slave_message::ResourceProvider, $crate::internal::update_slave_message::ResourceProviders, $crate::internal::UpdateOperationStatusMessage, $crate::internal::UpdateOperationStatusRecord, $crate::internal::ApplyOperationMessage, $crate::internal::ResourceProviderCallMessage, $crate::internal::ResourceProviderEventMessage, $crate::internal::RegisterExecutorMessage, $crate::internal::ExecutorRegisteredMessage, $crate::internal::ExecutorReregisteredMessage, $crate::internal::ExitedExecutorMessage, $crate::internal::ReconnectExecutorMessage, $crate::internal::ReregisterExecutorMessage, $crate::internal::ShutdownMessage, $crate::internal::Archive, $crate::internal::archive::Framework, $crate::internal::TaskHealthStatus, $crate::internal::HookExecuted, $crate::internal::DrainSlaveMessage, $crate::resource_provider::registry::ResourceProvider, $crate::resource_provider::registry::Registry, $crate::internal::Registry, $crate::internal::registry::Master, $crate::internal::registry::Slave, $crate::internal::registry::Slaves, $crate::internal::registry::UnreachableSlave, $crate::internal::registry::UnreachableSlaves, $crate::internal::registry::GoneSlave, $crate::internal::registry::GoneSlaves, $crate::internal::registry::Machine, $crate::internal::registry::Machines, $crate::internal::registry::Quota, $crate::internal::registry::Weight, $crate::internal::registry::MinimumCapability, $crate::internal::slave::docker::Image, $crate::internal::slave::docker::Images, $crate::internal::slave::DockerVolume, $crate::internal::slave::DockerVolumes, $crate::internal::state::Entry, $crate::internal::state::Operation, $crate::internal::state::operation::Snapshot, $crate::internal::state::operation::Diff, $crate::internal::state::operation::Expunge, $crate::v0::Modules, $crate::v0::modules::Library, $crate::v0::modules::library::Module, $crate::resource_provider::DiskProfileMapping, $crate::resource_provider::disk_profile_mapping::CsiManifest, $crate::resource_provider::ResourceProviderState, $crate::v0::Uri,  } };
}
