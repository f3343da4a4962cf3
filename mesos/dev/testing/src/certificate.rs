//! Certificates for tests.

use std::path::Path;

use crate::registry::run;

/// Creates a self-signed certificate for 127.0.0.1 (`ca.crt`) and its key (`key.pem`) in `directory`.
///
/// # Panics
///
/// Panics when `openssl` fails.
pub fn make_certificate(directory: &Path) {
    make_named_certificate(directory, "test");
}

/// Like [`make_certificate`], for the host `name` as well.
///
/// # Panics
///
/// Panics when `openssl` fails.
pub fn make_named_certificate(directory: &Path, name: &str) {
    let arguments = format!(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -keyout key.pem \
         -out ca.crt -subj /CN={name} -addext subjectAltName=IP:127.0.0.1,DNS:{name}"
    );
    run("openssl", &arguments.split_whitespace().collect::<Vec<_>>(), directory);
}
