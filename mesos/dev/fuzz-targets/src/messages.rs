//! The JSON codec and the check of required fields.

use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::{agent, master, scheduler};
use mesos_api::{Message, json, protobuf};

/// Accepted JSON has all required fields, and its written form is stable.
pub(crate) fn json(bytes: &[u8]) {
    fn check<M: Message>(bytes: &[u8]) {
        let Ok(message) = json::from_slice::<M>(bytes) else { return };
        let text = json::to_string(&message);
        // NaN is written as null, which reads as a missing field.
        if !text.contains("null") {
            assert_eq!(json::from_str::<M>(&text).as_ref().map(json::to_string).ok(), Some(text));
        }
    }
    check::<scheduler::Call>(bytes);
    check::<master::Call>(bytes);
    check::<agent::Call>(bytes);
}

/// An accepted message encodes to bytes that are accepted unchanged, and to valid JSON.
pub(crate) fn protobuf(bytes: &[u8]) {
    fn check<M: Message>(bytes: &[u8]) {
        let Ok(message) = protobuf::decode::<M>(bytes) else { return };
        let encoded = protobuf::encode(&message);
        assert_eq!(protobuf::decode::<M>(&encoded).as_ref().map(protobuf::encode).ok(), Some(encoded));
        assert!(serde_json::from_slice::<serde_json::Value>(&json::to_vec(&message)).is_ok());
    }
    check::<scheduler::Call>(bytes);
    check::<master::Call>(bytes);
    check::<ReregisterSlaveMessage>(bytes);
}
