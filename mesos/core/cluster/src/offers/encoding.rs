//! Encoding of offers in the format that a framework's role and reservation capabilities require.

use std::fmt::NumBuffer;
use std::sync::Arc;

use bytes::Bytes;
use mesos_api::v1::scheduler::{Event, event};
use mesos_api::{protobuf, v1};
use mesos_resources::encode::{self, Form};
use mesos_resources::format;

use crate::capabilities::FrameworkCapabilities;
use crate::offers::offer::Offer;

/// A resource used internally by one isolator, which must be hidden from frameworks.
const EPHEMERAL_PORTS: &str = "ephemeral_ports";

/// Field numbers in `mesos.v1.Offer`, other than the agent fields.
const ID: u32 = 1;
const FRAMEWORK_ID: u32 = 2;
const RESOURCES: u32 = 5;
const EXECUTOR_IDS: u32 = 6;
const UNAVAILABILITY: u32 = 9;
const ALLOCATION_INFO: u32 = 10;

/// Field numbers of `mesos.v1.scheduler.Event.offers` and of its nested `offers` field.
const EVENT_OFFERS: u32 = 3;
const OFFERS_OFFERS: u32 = 1;

/// A buffer size that fits most offers.
const OFFER_BYTES: usize = 512;
/// The maximum header size: a varint length, a decimal length and four more bytes.
const HEADER_BYTES_MAX: usize = 10 + 20 + 4;

impl Offer {
    /// Converts to the protobuf form for a framework with these capabilities.
    #[must_use]
    pub fn to_proto_for(&self, capabilities: FrameworkCapabilities) -> v1::Offer {
        adapt_offer(self.to_proto(), capabilities)
    }

    /// Appends the fields that describe the offered resources and their recipient.
    fn encode_terms(&self, capabilities: FrameworkCapabilities, bytes: &mut Vec<u8>) {
        protobuf::put(bytes, FRAMEWORK_ID, &*self.framework);
        let mut allocation = Vec::new();
        if capabilities.multi_role {
            encode::encode_allocation(&self.role, &mut allocation);
            let info = v1::resource::AllocationInfo { role: Some(self.role.to_string()) };
            protobuf::put(bytes, ALLOCATION_INFO, &info);
        }
        let form = if capabilities.reservation_refinement { Form::Refined } else { Form::PreRefinement };
        let mut encoded = Vec::with_capacity(64);
        for resource in self.resources.iter() {
            if resource.name().as_str() == EPHEMERAL_PORTS
                || (form == Form::PreRefinement && resource.has_refined_reservations())
            {
                continue;
            }
            encoded.clear();
            resource.encode(form, &mut encoded);
            protobuf::put_message(bytes, RESOURCES, [&encoded[..], &allocation[..]].into_iter());
        }
    }

    /// Appends the fields specific to this offer, which are neither terms nor agent fields.
    fn encode_own(&self, bytes: &mut Vec<u8>) {
        protobuf::put(bytes, ID, &self.id);
        self.executors.iter().for_each(|executor| protobuf::put(bytes, EXECUTOR_IDS, executor));
        self.unavailability.iter().for_each(|planned| protobuf::put(bytes, UNAVAILABILITY, planned));
    }
}

/// Encodes an OFFERS event as a RecordIO record for a framework with these capabilities. The result is
/// equivalent to encoding the output of [`Offer::to_proto_for`], but skips building the messages.
pub(crate) fn record(offers: &[Arc<Offer>], capabilities: FrameworkCapabilities) -> Bytes {
    let mut bytes = Vec::with_capacity(HEADER_BYTES_MAX + offers.len() * OFFER_BYTES);
    bytes.resize(HEADER_BYTES_MAX, 0);
    let (mut terms, mut own) = (Vec::with_capacity(OFFER_BYTES), Vec::with_capacity(64));
    for alike in offers.chunk_by(|one, next| one.role == next.role && one.resources.is_like(&next.resources))
    {
        terms.clear();
        alike.iter().take(1).for_each(|first| first.encode_terms(capabilities, &mut terms));
        for offer in alike {
            own.clear();
            offer.encode_own(&mut own);
            let parts = [&own[..], offer.agent_fields.encoded(), &terms[..]];
            protobuf::put_message(&mut bytes, OFFERS_OFFERS, parts.into_iter());
        }
    }
    let header = header(bytes.len() - HEADER_BYTES_MAX);
    let begin = HEADER_BYTES_MAX - header.len();
    bytes[begin..HEADER_BYTES_MAX].copy_from_slice(&header);
    Bytes::from(bytes).slice(begin..)
}

/// Returns the record header for a list of offers with this encoded length.
fn header(list: usize) -> Vec<u8> {
    let mut event = protobuf::encode(&Event { r#type: Some(event::Type::Offers as i32), ..Event::default() });
    protobuf::put_head(&mut event, EVENT_OFFERS, list);
    [(event.len() + list).format_into(&mut NumBuffer::new()).as_bytes(), b"\n", &event].concat()
}

/// Converts an offer to the format that the framework supports.
fn adapt_offer(mut shown: v1::Offer, capabilities: FrameworkCapabilities) -> v1::Offer {
    shown.resources.retain(|resource| resource.name != EPHEMERAL_PORTS);
    if !capabilities.multi_role {
        shown.allocation_info = None;
    }
    adapt_resources(&mut shown.resources, capabilities);
    shown
}

/// Converts resources to the format that the framework supports.
pub(crate) fn adapt_resources(resources: &mut Vec<v1::Resource>, capabilities: FrameworkCapabilities) {
    if !capabilities.multi_role {
        // MESOS-8237: older schedulers compare entire `Resource` messages.
        format::unallocate_all(resources);
    }
    if !capabilities.reservation_refinement {
        // The allocator offers no refined reservations to such a framework.
        resources.retain(|resource| resource.reservations.len() <= 1);
        resources.iter_mut().for_each(|resource| {
            let _ = format::downgrade(resource);
        });
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::resource::reservation_info::Type;
    use mesos_api::v1::resource::{AllocationInfo, ReservationInfo};
    use mesos_resources::Resources;

    use super::*;
    use crate::frameworks::event::SchedulerEvent;
    use crate::offers::agent_fields::AgentFields;
    use crate::offers::offer::OfferNumber;

    fn offer() -> v1::Offer {
        let mut resources = Resources::parse("cpus:1;ephemeral_ports:[1-2]", "*").unwrap();
        resources += Resources::parse("mem:32", "*").unwrap().push_reservation(&ReservationInfo {
            r#type: Some(Type::Dynamic as i32),
            role: Some("web".into()),
            principal: Some("p".into()),
            labels: None,
        });
        resources.allocate("web");
        v1::Offer {
            resources: resources.to_protos(),
            allocation_info: Some(AllocationInfo { role: Some("web".into()) }),
            ..v1::Offer::default()
        }
    }

    /// MESOS-8237: a framework without MULTI_ROLE sees no allocation info.
    #[test]
    fn mesos_8237() {
        let shown = adapt_offer(offer(), FrameworkCapabilities::default());
        assert_eq!(shown.allocation_info, None);
        assert!(shown.resources.iter().all(|resource| resource.allocation_info.is_none()));
        let capable = FrameworkCapabilities { multi_role: true, ..FrameworkCapabilities::default() };
        let shown = adapt_offer(offer(), capable);
        assert!(shown.resources.iter().all(|resource| resource.allocation_info.is_some()));
    }

    #[test]
    fn framework_without_refinement_sees_the_old_form_of_reservations() {
        let shown = adapt_offer(offer(), FrameworkCapabilities::default());
        let mem = shown.resources.iter().find(|resource| resource.name == "mem").unwrap();
        assert!(mem.reservations.is_empty());
        assert_eq!(mem.role.as_deref(), Some("web"));
        assert_eq!(mem.reservation.as_ref().and_then(|it| it.principal.as_deref()), Some("p"));
    }

    #[test]
    fn ephemeral_ports_are_hidden() {
        let shown = adapt_offer(offer(), FrameworkCapabilities::default());
        assert!(shown.resources.iter().all(|resource| resource.name != EPHEMERAL_PORTS));
    }

    /// The direct encoding matches the message for all tested resources and capabilities.
    #[test]
    fn directly_encoded_event_matches_the_message() {
        let mut agent = crate::testing::agent("s");
        let info = Arc::make_mut(&mut agent.info);
        info.attributes = vec![v1::Attribute { name: "rack".into(), ..Default::default() }];
        info.domain = Some(v1::DomainInfo::default());
        let reservation = |r#type: Type, role: &str| ReservationInfo {
            r#type: Some(r#type as i32),
            role: Some(role.into()),
            ..Default::default()
        };
        let mut resources = Resources::parse("cpus:1.5;ephemeral_ports:[1-2];ports:[1-2,5-6]", "*").unwrap();
        let reserved =
            Resources::parse("mem:32", "*").unwrap().push_reservation(&reservation(Type::Static, "a"));
        let refined =
            Resources::parse("mem:8", "*").unwrap().push_reservation(&reservation(Type::Static, "a"));
        resources += refined.push_reservation(&reservation(Type::Dynamic, "a/b"));
        resources += reserved;
        resources.allocate("a/b");
        let offer = |executors: Vec<v1::ExecutorId>, start: Option<i64>| {
            let start = start.map(|nanoseconds| v1::TimeInfo { nanoseconds });
            Arc::new(Offer {
                id: "m-O1".into(),
                number: OfferNumber(1),
                framework: Arc::new("f".into()),
                agent: "s".into(),
                role: "a/b".into(),
                resources: resources.clone(),
                agent_fields: AgentFields::new(Arc::clone(&agent.info), Arc::clone(&agent.peer)),
                executors,
                unavailability: start.map(|start| v1::Unavailability { start, duration: None }),
            })
        };
        let mut offers = vec![offer(vec![], None); 4];
        offers[1] = offer(vec!["e".into(), "g".into()], Some(7));
        for other in &mut offers[2..] {
            let other = Arc::make_mut(other);
            other.role = "a/b/c".into();
            other.resources.allocate("a/b/c");
        }
        Arc::make_mut(&mut offers[3]).resources.retain(|resource| resource.is_unreserved());
        for bits in 0..4 {
            let capabilities = FrameworkCapabilities {
                multi_role: bits & 1 > 0,
                reservation_refinement: bits & 2 > 0,
                ..FrameworkCapabilities::default()
            };
            let event = SchedulerEvent::Offers { offers: offers.clone(), capabilities };
            let record = event.clone().into_protobuf_record();
            let bytes = record.splitn(2, |byte| *byte == b'\n').last().unwrap();
            assert_eq!(mesos_api::recordio::encode(bytes), record);
            let decoded = protobuf::decode::<Event>(bytes).unwrap();
            assert_eq!(decoded, event.into_event(), "{capabilities:?}");
            assert_eq!(decoded.offers.unwrap().offers.len(), 4);
        }
    }
}
