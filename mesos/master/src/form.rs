//! URL-encoded form bodies.

use std::collections::BTreeMap;

use libprocess::http::{Request, Response};

use crate::gate::Rejection;

/// The fields of a form, which the pre-v1 endpoints accept in the body of a `POST`.
#[derive(Debug)]
pub(crate) struct Form(BTreeMap<String, String>);

/// Decodes a form.
///
/// # Errors
///
/// Returns a `400 Bad Request` response if the body is not valid UTF-8.
pub(crate) fn decode(body: &[u8]) -> Result<Form, Rejection> {
    let text = std::str::from_utf8(body)
        .map_err(|_| Response::bad_request("Unable to decode the form in the body: invalid UTF-8"))?;
    // A form has the same syntax as a query string.
    let request = Request::get(&format!("/?{}", text.trim_end()));
    Ok(Form(request.query.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()))
}

impl Form {
    /// Removes and returns a required field.
    ///
    /// # Errors
    ///
    /// Returns a `400 Bad Request` response that names the missing field.
    pub(crate) fn take(&mut self, name: &str) -> Result<String, Rejection> {
        let missing =
            || Response::bad_request(format!("Missing '{name}' query parameter in the request body"));
        self.0.remove(name).ok_or_else(missing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_decoded_and_missing_fields_are_reported() {
        let mut form = decode(b"frameworkId=a%2Fb&resources=%5B%5D").unwrap();
        assert_eq!(form.take("frameworkId").unwrap(), "a/b");
        assert_eq!(form.take("resources").unwrap(), "[]");
        let missing = form.take("slaveId").unwrap_err();
        assert_eq!(missing.status, 400);
        assert_eq!(missing.body.full(), Some(&b"Missing 'slaveId' query parameter in the request body"[..]));
        assert!(decode(&[0xff]).is_err());
    }
}
