//! The trait for messages sent between actors over the network.

/// A message that is sent between actors under its fully qualified protobuf name.
///
/// The actor library sends and receives these values without knowing their encoding. The crate that defines
/// the messages implements the trait for each of them.
///
/// # Examples
///
/// ```
/// use libprocess_stout::WireMessage;
///
/// #[derive(Debug, PartialEq)]
/// struct Note(String);
///
/// impl WireMessage for Note {
///     fn wire_name() -> &'static str {
///         "example.Note"
///     }
///     fn encode_wire(&self) -> Vec<u8> {
///         self.0.clone().into_bytes()
///     }
///     fn decode_wire(bytes: &[u8]) -> Result<Self, String> {
///         let text = std::str::from_utf8(bytes).map_err(|error| format!("the note is not UTF-8: {error}"))?;
///         Ok(Note(text.to_owned()))
///     }
/// }
///
/// let note = Note("hello".to_owned());
/// assert_eq!(Note::decode_wire(&note.encode_wire()), Ok(note));
/// ```
pub trait WireMessage: Sized + Send + 'static {
    /// Returns the name on the wire, such as `mesos.internal.PingSlaveMessage`.
    fn wire_name() -> &'static str;

    /// Encodes the message.
    fn encode_wire(&self) -> Vec<u8>;

    /// Decodes a message produced by [`encode_wire`](Self::encode_wire).
    ///
    /// # Errors
    ///
    /// Returns a description of the problem, such as the name of a missing required field.
    fn decode_wire(bytes: &[u8]) -> Result<Self, String>;
}
