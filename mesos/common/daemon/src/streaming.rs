//! Content negotiation for the agent's v1 API, where bodies can be streams of records.
//!
//! A request with Content-Type `application/recordio` gives the encoding of its records in
//! Message-Content-Type. A client that accepts `application/recordio` selects the encoding of the response's
//! records with Message-Accept.

use std::collections::VecDeque;

use bytes::Bytes;
use libprocess::http::{BodyReader, Request, Response, accepts_in};
use mesos_api::media::{ContentType, JSON, PROTOBUF, RECORDIO};
use mesos_api::{Message, recordio};
use stout::error::chain;

use crate::media::{ApiCall, check_type};

const MESSAGE_CONTENT_TYPE: &str = "Message-Content-Type";
const MESSAGE_ACCEPT: &str = "Message-Accept";

/// The format of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// A single message.
    Message(ContentType),
    /// An `application/recordio` stream with one message per record.
    Records(ContentType),
}

/// The negotiated formats of a request and its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Media {
    /// The format of the request.
    pub request: Form,
    /// The format of the response. A streaming response always consists of records; this selects only its
    /// headers.
    pub response: Form,
}

impl Media {
    /// Negotiates the formats from the request headers, checking them in the same order as Mesos.
    ///
    /// # Errors
    ///
    /// Returns a 400 or 415 response for an invalid request format, or 406 if no response format is
    /// acceptable.
    pub fn negotiate(request: &Request) -> Result<Media, Response> {
        Ok(Media { request: request_form(request)?, response: response_form(request)? })
    }

    /// Decodes the call from the body or, for a streaming request, from its first record. In that case, also
    /// returns the remaining records.
    ///
    /// # Errors
    ///
    /// Returns a 400 response if the body is malformed or ends before its first record.
    pub async fn read_call<M: ApiCall>(&self, request: &Request) -> Result<(M, Option<Records>), Response> {
        match self.request {
            Form::Message(content_type) => {
                let call = decode(content_type, &request.body)?;
                check_type(&call, content_type, &request.body).map(|()| (call, None))
            }
            Form::Records(content_type) => {
                let mut records = Records::new(request, content_type);
                let first = records.next().await?;
                let none = || Response::bad_request("Received EOF while reading request body");
                Ok((first.ok_or_else(none)?, Some(records)))
            }
        }
    }

    /// Checks that the request is streamed if and only if the call requires it.
    ///
    /// # Errors
    ///
    /// Returns a 415 response that names the call.
    pub fn check_call(&self, call: &str, must_stream: bool) -> Result<(), Response> {
        match self.request {
            Form::Records(_) if !must_stream => Err(Response::unsupported_media_type(format!(
                "Streaming 'Content-Type' {RECORDIO} is not supported for {call} call"
            ))),
            Form::Message(_) if must_stream => Err(Response::unsupported_media_type(format!(
                "Expecting 'Content-Type' to be {RECORDIO} for {call} call"
            ))),
            _ => Ok(()),
        }
    }
}

impl Form {
    /// Returns the encoding of each message.
    #[must_use]
    pub fn message(self) -> ContentType {
        match self {
            Form::Message(content_type) | Form::Records(content_type) => content_type,
        }
    }

    /// Sets the headers for this format on a streaming response.
    pub fn label(self, response: Response) -> Response {
        match self {
            Form::Message(content_type) => response.with_header("Content-Type", content_type.name()),
            Form::Records(content_type) => response
                .with_header("Content-Type", RECORDIO)
                .with_header(MESSAGE_CONTENT_TYPE, content_type.name()),
        }
    }
}

fn request_form(request: &Request) -> Result<Form, Response> {
    let Some(name) = request.headers.get("Content-Type") else {
        return Err(Response::bad_request("Expecting 'Content-Type' to be present"));
    };
    let message = request.headers.get(MESSAGE_CONTENT_TYPE);
    if !name.to_str().is_ok_and(|name| mesos_api::media::is_type(name, RECORDIO)) {
        let content_type = name.to_str().ok().and_then(ContentType::from_name).ok_or_else(|| {
            let text = format!("Expecting 'Content-Type' of {JSON} or {PROTOBUF} or {RECORDIO}");
            Response::unsupported_media_type(text)
        })?;
        if message.is_some() {
            return Err(Response::unsupported_media_type(format!(
                "Expecting '{MESSAGE_CONTENT_TYPE}' to be not set for non-streaming requests"
            )));
        }
        return Ok(Form::Message(content_type));
    }
    let Some(message) = message else {
        return Err(Response::bad_request(format!(
            "Expecting '{MESSAGE_CONTENT_TYPE}' to be set for streaming requests"
        )));
    };
    message.to_str().ok().and_then(ContentType::from_name).map(Form::Records).ok_or_else(|| {
        let text = format!("Expecting '{MESSAGE_CONTENT_TYPE}' of {JSON} or {PROTOBUF}");
        Response::unsupported_media_type(text)
    })
}

fn response_form(request: &Request) -> Result<Form, Response> {
    let accepted = |header: &str| {
        let types = [ContentType::Json, ContentType::Protobuf];
        types.into_iter().find(|content_type| accepts_in(&request.headers, header, content_type.name()))
    };
    if let Some(content_type) = accepted("Accept") {
        if request.headers.contains_key(MESSAGE_ACCEPT) {
            return Err(Response::not_acceptable(format!(
                "Expecting '{MESSAGE_ACCEPT}' to be not set for non-streaming responses"
            )));
        }
        return Ok(Form::Message(content_type));
    }
    if !request.accepts(RECORDIO) {
        return Err(Response::not_acceptable(format!(
            "Expecting 'Accept' to allow {JSON} or {PROTOBUF} or {RECORDIO}"
        )));
    }
    accepted(MESSAGE_ACCEPT).map(Form::Records).ok_or_else(|| {
        Response::not_acceptable(format!("Expecting '{MESSAGE_ACCEPT}' to allow {JSON} or {PROTOBUF}"))
    })
}

fn decode<M: Message>(content_type: ContentType, message: &[u8]) -> Result<M, Response> {
    content_type.decode(message).map_err(|error| {
        let cause = chain(&error);
        Response::bad_request(format!("Failed to parse the body as a call in {content_type}: {cause}"))
    })
}

/// The records of a request. They are decoded as they arrive if the route streams request bodies.
#[derive(Debug)]
pub struct Records {
    content_type: ContentType,
    body: Option<BodyReader>,
    decoder: recordio::Decoder,
    /// Body bytes that arrived with the request head.
    initial: Bytes,
    ready: VecDeque<Vec<u8>>,
}

impl Records {
    /// Maximum size of a record, far above that of any legitimate request.
    const RECORD_BYTES_MAX: usize = 4 << 20;

    fn new(request: &Request, content_type: ContentType) -> Self {
        Self {
            content_type,
            body: request.take_body(),
            decoder: recordio::Decoder::new(Self::RECORD_BYTES_MAX),
            initial: request.body.clone(),
            ready: VecDeque::new(),
        }
    }

    /// Returns the next message, or `None` at the end of the stream.
    ///
    /// # Errors
    ///
    /// Returns a 400 response for a malformed record or message, or 408 if the client is idle for too long.
    ///
    /// # Cancel safety
    ///
    /// No data is lost if the future is dropped.
    pub async fn next<M: Message>(&mut self) -> Result<Option<M>, Response> {
        loop {
            if let Some(record) = self.ready.pop_front() {
                return decode(self.content_type, &record).map(Some);
            }
            let bytes = match &mut self.body {
                _ if !self.initial.is_empty() => std::mem::take(&mut self.initial),
                Some(body) => match body.read().await {
                    Some(bytes) => bytes?,
                    None => return self.end(),
                },
                None => return self.end(),
            };
            let records = self.decoder.push(&bytes);
            self.ready.extend(records.map_err(|error| Response::bad_request(error.to_string()))?);
        }
    }

    fn end<M>(&self) -> Result<Option<M>, Response> {
        let ended = self.decoder.finish();
        ended.map(|()| None).map_err(|error| Response::bad_request(error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ContentType::{Json, Protobuf};
    use Form::{Message, Records};
    use mesos_api::v1::agent::{Call, call};

    fn request(headers: &[(&'static str, &str)]) -> Request {
        let mut request = Request::post("/api/v1", "");
        for (name, value) in headers {
            request.headers.append(*name, value.parse().unwrap());
        }
        request
    }

    #[test]
    fn request_format_follows_content_type_headers() {
        let check = |headers: &[(&'static str, &str)], expected: Result<Form, u16>| {
            let media = Media::negotiate(&request(headers));
            let form = media.map(|media| media.request).map_err(|refused| refused.status.as_u16());
            assert_eq!(form, expected, "{headers:?}");
        };
        check(&[], Err(400));
        check(&[("content-type", "text/plain")], Err(415));
        check(&[("content-type", JSON)], Ok(Message(Json)));
        check(&[("content-type", PROTOBUF)], Ok(Message(Protobuf)));
        check(&[("content-type", JSON), ("message-content-type", JSON)], Err(415));
        check(&[("content-type", RECORDIO)], Err(400));
        check(&[("content-type", RECORDIO), ("message-content-type", RECORDIO)], Err(415));
        check(&[("content-type", RECORDIO), ("message-content-type", PROTOBUF)], Ok(Records(Protobuf)));
    }

    #[test]
    fn response_format_follows_accept_headers() {
        let check = |headers: &[(&'static str, &str)], expected: Result<Form, u16>| {
            let headers = [headers, &[("content-type", JSON)]].concat();
            let media = Media::negotiate(&request(&headers));
            let form = media.map(|media| media.response).map_err(|refused| refused.status.as_u16());
            assert_eq!(form, expected, "{headers:?}");
        };
        check(&[], Ok(Message(Json)));
        check(&[("accept", "*/*")], Ok(Message(Json)));
        check(&[("accept", PROTOBUF)], Ok(Message(Protobuf)));
        check(&[("accept", "text/html")], Err(406));
        check(&[("accept", "*/*"), ("message-accept", JSON)], Err(406));
        check(&[("accept", RECORDIO), ("message-accept", PROTOBUF)], Ok(Records(Protobuf)));
        check(&[("accept", RECORDIO)], Ok(Records(Json)));
        check(&[("accept", RECORDIO), ("message-accept", "text/html")], Err(406));
    }

    #[tokio::test]
    async fn call_is_the_body_or_its_first_record() {
        let text = br#"{"type":"GET_HEALTH"}"#;
        let media = |request| Media { request, response: Message(Json) };
        let read = async |form, body: &[u8]| {
            media(form).read_call::<Call>(&Request::post("/api/v1", body.to_vec())).await
        };
        let (call, records) = read(Message(Json), text).await.unwrap();
        assert!(call.r#type() == call::Type::GetHealth && records.is_none());
        let stream = [recordio::encode(text), recordio::encode(text), b"7\n{".to_vec()].concat();
        let (call, records) = read(Records(Json), &stream).await.unwrap();
        assert_eq!(call.r#type(), call::Type::GetHealth);
        let mut records = records.unwrap();
        assert_eq!(records.next().await.unwrap(), Some(call));
        assert_eq!(records.next::<Call>().await.unwrap_err().status, 400);
        for body in [&b""[..], b"21\n{", b"x", b"1\n{"] {
            assert_eq!(read(Records(Json), body).await.unwrap_err().status, 400);
        }
    }

    #[test]
    fn request_must_stream_exactly_when_the_call_requires_it() {
        let media = |request| Media { request, response: Message(Json) };
        assert!(media(Message(Json)).check_call("GET_HEALTH", false).is_ok());
        assert!(media(Records(Json)).check_call("ATTACH_CONTAINER_INPUT", true).is_ok());
        assert_eq!(media(Records(Json)).check_call("GET_HEALTH", false).unwrap_err().status, 415);
        assert_eq!(media(Message(Json)).check_call("ATTACH_CONTAINER_INPUT", true).unwrap_err().status, 415);
    }

    #[test]
    fn streaming_response_declares_its_record_encoding() {
        let labelled = Records(Protobuf).label(Response::ok());
        assert_eq!(labelled.headers["content-type"], RECORDIO);
        assert_eq!(labelled.headers["message-content-type"], PROTOBUF);
        assert_eq!(Message(Json).label(Response::ok()).headers["content-type"], JSON);
    }
}
