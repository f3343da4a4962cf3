//! Request types and their encodings.

#[cfg(feature = "serde")]
mod declare;
#[cfg(feature = "serde")]
mod exact;

/// A request that can be sent to an actor on another node, with the type of its reply.
///
/// The guide's chapter on [remote calls](crate::guide::remote#remote-calls) has an example.
pub trait Request: Sized + Send + 'static {
    /// The name that selects the handler, such as `shop.GetPrice`. Both nodes must agree on it.
    const NAME: &'static str;
    /// Whether a handler that has started is interrupted when its caller goes away. An async handler is then
    /// dropped at its current `await`, and a future that a handler has returned is
    /// [discarded](crate::Future::discard). Set it for a search or a long poll, whose handler leaves the actor's
    /// state consistent at every `await`. Only the value on the handler's node counts.
    const CANCEL_ON_DROP: bool = false;
    /// The type of the reply.
    type Reply: Send + 'static;
    /// The encoding: `Json` with the `serde` feature, `Protobuf` with the `prost` feature, or a custom one.
    type Codec: Codec<Self> + Codec<Self::Reply>;
}

/// An encoding of values of type `T`.
pub trait Codec<T> {
    /// Encodes a value.
    ///
    /// # Errors
    ///
    /// Returns a description of the problem.
    fn encode(value: &T) -> Result<Vec<u8>, String>;

    /// Decodes untrusted bytes.
    ///
    /// # Errors
    ///
    /// Returns a description of the problem.
    fn decode(bytes: &[u8]) -> Result<T, String>;
}

/// The JSON encoding of serde types.
///
/// Numbers arrive exactly as they were sent. JSON has no NaN or infinity, so a value that contains one cannot be
/// encoded.
#[cfg(feature = "serde")]
#[cfg_attr(docsrs, doc(cfg(feature = "serde")))]
#[derive(Debug, Clone, Copy)]
pub struct Json;

#[cfg(feature = "serde")]
impl<T: serde::Serialize + serde::de::DeserializeOwned> Codec<T> for Json {
    fn encode(value: &T) -> Result<Vec<u8>, String> {
        serde_json::to_vec(&exact::Exact(value)).map_err(|error| error.to_string())
    }

    fn decode(bytes: &[u8]) -> Result<T, String> {
        serde_json::from_slice(bytes).map_err(|error| error.to_string())
    }
}

/// The protobuf encoding of prost messages.
#[cfg(feature = "prost")]
#[cfg_attr(docsrs, doc(cfg(feature = "prost")))]
#[derive(Debug, Clone, Copy)]
pub struct Protobuf;

#[cfg(feature = "prost")]
impl<T: prost::Message + Default> Codec<T> for Protobuf {
    fn encode(value: &T) -> Result<Vec<u8>, String> {
        Ok(value.encode_to_vec())
    }

    fn decode(bytes: &[u8]) -> Result<T, String> {
        T::decode(bytes).map_err(|error| error.to_string())
    }
}
