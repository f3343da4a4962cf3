//! Certificates for tests.

use std::path::Path;

use crate::registry::run;

/// Creates a self-signed certificate for 127.0.0.1 (`ca.crt`) and its key (`key.pem`) in `directory`.
///
/// # Panics
///
/// Panics when `openssl` fails.
pub fn make_certificate(directory: &Path) {
    let arguments = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -keyout key.pem \
                     -out ca.crt -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    run("openssl", &arguments.split_whitespace().collect::<Vec<_>>(), directory);
}
