//! Content negotiation for API calls and their responses.
//!
//! These are the checks of the master's and agent's v1 APIs. Each returns the response that rejects the
//! request. The agent's streaming formats (`application/recordio`) are handled separately.

use libprocess::http::{Request, Response};
use mesos_api::media::{ContentType, JSON, PROTOBUF};
use mesos_api::protobuf::{self, Value};
use mesos_api::{Message, ext, v1};
use stout::error::chain;

/// A call of one of the APIs.
pub trait ApiCall: Message {
    /// Returns whether the call has a known type. Decoding drops an unknown one.
    fn has_type(&self) -> bool;
}

macro_rules! api_calls {
    ($($call:ty),*) => {$(
        impl ApiCall for $call {
            fn has_type(&self) -> bool {
                self.r#type.is_some()
            }
        }
    )*};
}

api_calls!(
    v1::master::Call,
    v1::agent::Call,
    v1::scheduler::Call,
    v1::executor::Call,
    v1::resource_provider::Call,
    ext::v1::Call,
    ext::v1::AgentCall,
    ext::v1::StorageCall,
    ext::v1::SecretCall
);

/// Rejects a call whose type was dropped when it was decoded from `body`.
///
/// # Errors
///
/// Returns a 400 response that names the type.
pub fn check_type(call: &impl ApiCall, content_type: ContentType, body: &[u8]) -> Result<(), Response> {
    match (!call.has_type()).then(|| sent_type(content_type, body)).flatten() {
        Some(name) => Err(Response::bad_request(format!("Unknown call type {name:.100}"))),
        None => Ok(()),
    }
}

fn sent_type(content_type: ContentType, body: &[u8]) -> Option<String> {
    #[derive(serde::Deserialize)]
    struct Typed {
        r#type: String,
    }
    match content_type {
        ContentType::Json => {
            serde_json::from_slice(body).ok().map(|call: Typed| format!("{:?}", call.r#type))
        }
        // The type is the only number at the top level of a call.
        ContentType::Protobuf => protobuf::fields(body).find_map(|field| match field.value {
            Value::Varint(number) => Some(number.to_string()),
            _ => None,
        }),
    }
}

/// Decodes the call in a request body.
///
/// # Errors
///
/// Returns a 400 response if Content-Type is missing, 415 if it is neither JSON nor protobuf, and 400 if the
/// body is malformed, has an unknown type or lacks a required field, which the response names.
pub fn decode_call<M: ApiCall>(request: &Request) -> Result<M, Response> {
    let Some(name) = request.headers.get("Content-Type") else {
        return Err(Response::bad_request("Expecting 'Content-Type' to be present"));
    };
    let content_type = name.to_str().ok().and_then(ContentType::from_name).ok_or_else(|| {
        Response::unsupported_media_type(format!("Expecting 'Content-Type' of {JSON} or {PROTOBUF}"))
    })?;
    let call = content_type.decode(&request.body).map_err(|error| {
        let form = match content_type {
            ContentType::Json => "JSON",
            ContentType::Protobuf => "protobuf",
        };
        Response::bad_request(format!("Failed to parse the body as a call in {form}: {}", chain(&error)))
    })?;
    check_type(&call, content_type, &request.body).map(|()| call)
}

/// Returns the response media type that the client accepts, preferring JSON.
///
/// # Errors
///
/// Returns a 406 response if the client accepts neither JSON nor protobuf.
pub fn acceptable(request: &Request) -> Result<ContentType, Response> {
    [ContentType::Json, ContentType::Protobuf]
        .into_iter()
        .find(|content_type| request.accepts(content_type.name()))
        .ok_or_else(|| {
            Response::not_acceptable(format!("Expecting 'Accept' to allow '{PROTOBUF}' or '{JSON}'"))
        })
}

/// Builds a 200 response that contains a message.
pub fn respond<M: Message>(content_type: ContentType, message: &M) -> Response {
    Response::ok().with_body(content_type.name(), content_type.encode(message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use mesos_api::v1::scheduler::{Call, call};

    fn request(content_type: Option<&str>, body: &str) -> Request {
        let mut request = Request::post("/api/v1", body.to_owned());
        if let Some(content_type) = content_type {
            request.headers.insert("content-type", content_type.parse().unwrap());
        }
        request
    }

    fn text(response: &Response) -> &str {
        std::str::from_utf8(response.body.full().unwrap_or_default()).unwrap()
    }

    #[test]
    fn content_type_selects_the_decoder() {
        let check = |content_type, body, expected: Result<call::Type, u16>| {
            let decoded = decode_call::<Call>(&request(content_type, body));
            assert_eq!(
                decoded.map(|call| call.r#type()).map_err(|refused| refused.status.as_u16()),
                expected
            );
        };
        check(None, "{}", Err(400));
        check(Some("text/plain"), "{}", Err(415));
        check(Some("Application/JSON; charset=utf-8"), "{", Err(400));
        check(Some("application/json"), "{", Err(400));
        check(Some("application/json"), r#"{"type":"REVIVE"}"#, Ok(call::Type::Revive));
        check(Some("application/x-protobuf"), "\x10\x05", Ok(call::Type::Revive));
        check(Some("application/x-protobuf"), "garbage", Err(400));
    }

    #[test]
    fn unknown_type_is_named() {
        for (content_type, body, name) in
            [(JSON, r#"{"type":"REVIVEE"}"#, r#""REVIVEE""#), (PROTOBUF, "\x10\x63", "99")]
        {
            let refused = decode_call::<Call>(&request(Some(content_type), body)).unwrap_err();
            assert_eq!(
                (refused.status.as_u16(), text(&refused)),
                (400, &*format!("Unknown call type {name}"))
            );
        }
    }

    #[test]
    fn missing_field_is_named() {
        let refused = decode_call::<Call>(&request(Some(JSON), r#"{"type":"KILL","kill":{}}"#)).unwrap_err();
        assert!(text(&refused).contains("kill.task_id"), "{}", text(&refused));
    }

    #[test]
    fn malformed_protobuf_is_rejected_with_the_cause() {
        // The framework's ID is a number instead of a message.
        let refused = decode_call::<Call>(&request(Some(PROTOBUF), "\x08\x01")).unwrap_err();
        assert!(text(&refused).contains("invalid wire type"), "{}", text(&refused));
    }

    #[test]
    fn json_is_preferred() {
        let check = |accept: Option<&str>, expected: Result<ContentType, u16>| {
            let mut request = Request::get("/api/v1");
            if let Some(accept) = accept {
                request.headers.insert("accept", accept.parse().unwrap());
            }
            assert_eq!(acceptable(&request).map_err(|refused| refused.status.as_u16()), expected);
        };
        check(None, Ok(ContentType::Json));
        check(Some("*/*"), Ok(ContentType::Json));
        check(Some("application/x-protobuf"), Ok(ContentType::Protobuf));
        check(Some("text/html"), Err(406));
    }
}
