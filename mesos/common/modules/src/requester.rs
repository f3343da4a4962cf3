//! The identity on whose behalf a secret is resolved.

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use tonic::Request;
use tonic::metadata::AsciiMetadataValue;

/// The characters, besides those outside ASCII, that are percent-encoded in metadata.
const ENCODED: &AsciiSet = &CONTROLS.add(b' ').add(b'%');

const PRINCIPAL: &str = "mesos-principal";
const ROLE: &str = "mesos-role";
const USER: &str = "mesos-user";
const FRAMEWORK_ID: &str = "mesos-framework-id";

/// Encodes any text for a call's metadata.
pub(crate) fn metadata_value(text: &str) -> Option<AsciiMetadataValue> {
    utf8_percent_encode(text, ENCODED).to_string().parse().ok()
}

/// The container for which the agent resolves a secret. It travels in the call's gRPC metadata.
///
/// ```
/// use mesos_modules::{Request, Requester};
///
/// let mut request = Request::new(());
/// request.metadata_mut().insert("mesos-role", "web".parse().unwrap());
/// assert_eq!(Requester::of(&request).role.as_deref(), Some("web"));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Requester {
    /// `mesos-principal`: the framework's principal, or the operator's who launches a container on the agent.
    pub principal: Option<String>,
    /// `mesos-role`: the role of the container's resources. A standalone container has none.
    pub role: Option<String>,
    /// `mesos-user`: the Unix user that the container runs as.
    pub user: Option<String>,
    /// `mesos-framework-id`: the container's framework.
    pub framework_id: Option<String>,
}

impl Requester {
    /// Reads the metadata of a `ResolveSecret` call.
    pub fn of<T>(request: &Request<T>) -> Self {
        let get = |key| {
            let text = request.metadata().get(key)?.to_str().ok()?;
            Some(percent_decode_str(text).decode_utf8().ok()?.into_owned())
        };
        Self { principal: get(PRINCIPAL), role: get(ROLE), user: get(USER), framework_id: get(FRAMEWORK_ID) }
    }

    pub(crate) fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        let all = [
            (PRINCIPAL, &self.principal),
            (ROLE, &self.role),
            (USER, &self.user),
            (FRAMEWORK_ID, &self.framework_id),
        ];
        for (key, text) in all {
            if let Some(value) = text.as_deref().and_then(metadata_value) {
                request.metadata_mut().insert(key, value);
            }
        }
        request
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_survives_the_metadata() {
        let requester = Requester {
            principal: Some(" zoë\r\n%41".to_owned()),
            role: Some("a/b".to_owned()),
            ..Requester::default()
        };
        let request = requester.request(());
        assert_eq!(request.metadata().get(ROLE).unwrap(), "a/b");
        assert_eq!(Requester::of(&request), requester);
    }
}
