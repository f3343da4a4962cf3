//! The usual kinds of operations in the route tables, from which the OpenAPI files are generated.

use libprocess::http::Operation;
use mesos_api::media::JSON;

/// A `GET` request whose response has no body.
pub const GET: Operation = Operation::new("GET");

/// A `POST` request without a body, whose response has none either.
pub const POST: Operation = Operation::new("POST");

/// A `GET` request for JSON with the named schema.
pub const fn get_json(schema: &'static str) -> Operation {
    GET.returns(JSON, schema)
}

/// A `POST` request with JSON of the named schema.
pub const fn post_json(schema: &'static str) -> Operation {
    POST.accepts(JSON, schema)
}

/// A `POST` request with a form of the named schema.
pub const fn post_form(schema: &'static str) -> Operation {
    POST.accepts("application/x-www-form-urlencoded", schema)
}
