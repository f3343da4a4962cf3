//! Decoding of operator calls, including both forms of `DRAIN_AGENT`'s grace period.

use libprocess::http::{Request, Response};
use mesos_api::ContentType;
use mesos_api::ext::v1::DrainAgentCall;
use mesos_api::v1::DurationInfo;
use mesos_api::v1::master::{Call, call};

/// In protobuf, Mesos' `seconds` and our `nanoseconds` are the same field. A smaller value means seconds.
const NANOSECONDS_MIN: i64 = 1_000_000;

pub(super) fn call(request: &Request) -> Result<Call, Response> {
    match mesos_daemon::media::decode_call::<Call>(request) {
        Ok(call) if call.r#type() != call::Type::DrainAgent => Ok(call),
        decoded => drain_in_seconds(request).map_or(decoded, Ok),
    }
}

fn drain_in_seconds(request: &Request) -> Option<Call> {
    let content_type = ContentType::from_name(request.header("Content-Type")?)?;
    let drain = content_type.decode::<DrainAgentCall>(&request.body).ok()?.drain_agent;
    let period = drain.max_grace_period;
    let is_in_seconds = match content_type {
        ContentType::Json => period.seconds.is_some() || period.nanos.is_some(),
        ContentType::Protobuf => period.seconds() < NANOSECONDS_MIN,
    };
    let nanoseconds = period.seconds().saturating_mul(1_000_000_000).saturating_add(period.nanos().into());
    let drain_agent = call::DrainAgent {
        agent_id: drain.agent_id,
        max_grace_period: Some(DurationInfo { nanoseconds }),
        mark_gone: drain.mark_gone,
    };
    is_in_seconds.then(|| Call::drain_agent(drain_agent))
}
