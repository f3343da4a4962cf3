//! The part of etcd's v3 API that the store uses. The tags are those of etcd's `rpc.proto` and `kv.proto`.
//!
//! Its `int64` fields are never negative in a request, and are declared as `uint64` where that also holds for a
//! response. The encoding is the same.

use prost::Message;

/// A request, with its method and its response.
pub(super) trait Call: Message + Clone + 'static {
    const PATH: &'static str;
    type Response: Message + Default + 'static;
}

#[derive(Clone, Message)]
#[prost(skip_debug)]
pub(super) struct Authenticate {
    #[prost(string, tag = "1")]
    pub(super) name: String,
    #[prost(string, tag = "2")]
    pub(super) password: String,
}

#[derive(Message)]
#[prost(skip_debug)]
pub(super) struct Authenticated {
    #[prost(string, tag = "2")]
    pub(super) token: String,
}

impl Call for Authenticate {
    const PATH: &'static str = "/etcdserverpb.Auth/Authenticate";
    type Response = Authenticated;
}

#[derive(Clone, Message)]
pub(super) struct Grant {
    #[prost(uint64, tag = "1")]
    pub(super) ttl_seconds: u64,
}

/// The response to a grant or a renewal.
#[derive(Message)]
pub(super) struct LeaseState {
    #[prost(uint64, tag = "2")]
    pub(super) id: u64,
    /// It is not positive if the lease is gone.
    #[prost(int64, tag = "3")]
    pub(super) ttl_seconds: i64,
}

impl Call for Grant {
    const PATH: &'static str = "/etcdserverpb.Lease/LeaseGrant";
    type Response = LeaseState;
}

/// The method takes a stream. With one request, it is the same on the wire as a unary call.
#[derive(Clone, Message)]
pub(super) struct KeepAlive {
    #[prost(uint64, tag = "1")]
    pub(super) id: u64,
}

impl Call for KeepAlive {
    const PATH: &'static str = "/etcdserverpb.Lease/LeaseKeepAlive";
    type Response = LeaseState;
}

#[derive(Clone, Message)]
pub(super) struct Revoke {
    #[prost(uint64, tag = "1")]
    pub(super) id: u64,
}

impl Call for Revoke {
    const PATH: &'static str = "/etcdserverpb.Lease/LeaseRevoke";
    type Response = ();
}

/// A linearizable read of the keys from `start` up to, but not including, `end`.
#[derive(Clone, Message)]
pub(super) struct Range {
    #[prost(string, tag = "1")]
    pub(super) start: String,
    #[prost(string, tag = "2")]
    pub(super) end: String,
}

#[derive(Message)]
pub(super) struct Found {
    #[prost(message, repeated, tag = "2")]
    pub(super) pairs: Vec<KeyValue>,
}

#[derive(Message)]
pub(super) struct KeyValue {
    #[prost(bytes, tag = "1")]
    pub(super) key: Vec<u8>,
    #[prost(uint64, tag = "2")]
    pub(super) create_revision: u64,
    #[prost(bytes, tag = "5")]
    pub(super) value: Vec<u8>,
    #[prost(uint64, tag = "6")]
    pub(super) lease: u64,
}

impl Call for Range {
    const PATH: &'static str = "/etcdserverpb.KV/Range";
    type Response = Found;
}

/// A transaction with one condition and one operation.
#[derive(Clone, Message)]
pub(super) struct Txn {
    #[prost(message, required, tag = "1")]
    condition: Compare,
    #[prost(message, required, tag = "2")]
    operation: Operation,
}

impl Txn {
    /// Creates the key unless it exists. With the lease 0, it is permanent.
    pub(super) fn create(key: String, value: &str, lease: u64) -> Self {
        let put = Put { key: key.clone(), value: value.to_owned(), lease };
        Self { condition: Compare::created_at(key, 0), operation: Operation { put: Some(put), delete: None } }
    }

    /// Deletes the key if it was created at this revision.
    pub(super) fn delete(key: String, revision: u64) -> Self {
        let operation = Operation { put: None, delete: Some(Delete { key: key.clone() }) };
        Self { condition: Compare::created_at(key, revision), operation }
    }
}

impl Call for Txn {
    const PATH: &'static str = "/etcdserverpb.KV/Txn";
    type Response = ();
}

/// A test for equality, which is the default.
#[derive(Clone, Message)]
struct Compare {
    #[prost(int32, tag = "2")]
    target: i32,
    #[prost(string, tag = "3")]
    key: String,
    /// It is part of a `oneof`, so 0 is sent too.
    #[prost(uint64, required, tag = "5")]
    create_revision: u64,
}

impl Compare {
    const TARGET_CREATE: i32 = 1;

    /// The revision of a missing key is 0.
    fn created_at(key: String, create_revision: u64) -> Self {
        Self { target: Self::TARGET_CREATE, key, create_revision }
    }
}

/// A `oneof`.
#[derive(Clone, Message)]
struct Operation {
    #[prost(message, optional, tag = "2")]
    put: Option<Put>,
    #[prost(message, optional, tag = "3")]
    delete: Option<Delete>,
}

#[derive(Clone, Message)]
struct Put {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(string, tag = "2")]
    value: String,
    #[prost(uint64, tag = "3")]
    lease: u64,
}

#[derive(Clone, Message)]
struct Delete {
    #[prost(string, tag = "1")]
    key: String,
}
