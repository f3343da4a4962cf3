//! Descriptions of what a route accepts and returns, for tools that generate API documents.

use serde_json::{Value, json};

/// One method of a [`Route`](super::Route). It only describes the route: `/help?format=json` lists it, and the
/// server does not enforce it.
///
/// ```
/// use libprocess::http::{Operation, Route};
///
/// let list = Operation::new("GET").query(&["limit"]).returns("application/json", "TaskList");
/// let create = Operation::new("POST").accepts("application/json", "Task").status(202);
/// let route = Route::new("tasks").operations(&[list, create]);
/// ```
#[derive(Clone, Copy, Debug)]
#[must_use]
pub struct Operation {
    method: &'static str,
    query: &'static [&'static str],
    required_query: &'static [&'static str],
    request: Option<Payload>,
    status: u16,
    response: Option<Payload>,
}

#[derive(Clone, Copy, Debug)]
struct Payload {
    media_type: &'static str,
    schema: &'static str,
}

impl Operation {
    /// Describes a method that has no parameters, and responds with 200 and no body.
    pub const fn new(method: &'static str) -> Self {
        Self { method, query: &[], required_query: &[], request: None, status: 200, response: None }
    }

    /// Sets the names of the optional query parameters.
    pub const fn query(self, query: &'static [&'static str]) -> Self {
        Self { query, ..self }
    }

    /// Sets the names of the required query parameters.
    pub const fn required_query(self, required_query: &'static [&'static str]) -> Self {
        Self { required_query, ..self }
    }

    /// Sets the media type of the request body, and the name of its schema.
    pub const fn accepts(self, media_type: &'static str, schema: &'static str) -> Self {
        Self { request: Some(Payload { media_type, schema }), ..self }
    }

    /// Sets the status of a successful response.
    pub const fn status(self, status: u16) -> Self {
        Self { status, ..self }
    }

    /// Sets the media type of a successful response's body, and the name of its schema.
    pub const fn returns(self, media_type: &'static str, schema: &'static str) -> Self {
        Self { response: Some(Payload { media_type, schema }), ..self }
    }

    /// Returns the method, such as `GET`.
    #[must_use]
    pub fn method(&self) -> &'static str {
        self.method
    }

    /// Returns whether the operation has a query parameter.
    #[must_use]
    pub fn has_query_parameter(&self, name: &str) -> bool {
        self.query.contains(&name) || self.required_query.contains(&name)
    }

    pub(crate) fn to_json(self) -> Value {
        let payload = |it: Payload| json!({ "media_type": it.media_type, "schema": it.schema });
        json!({
            "method": self.method,
            "query": self.query,
            "required_query": self.required_query,
            "request": self.request.map(payload),
            "status": self.status,
            "response": self.response.map(payload),
        })
    }
}
