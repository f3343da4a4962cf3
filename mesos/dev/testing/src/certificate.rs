//! Certificates for tests.

use std::path::Path;

use crate::registry::run;

/// Makes a certificate for 127.0.0.1 that vouches for itself, `ca.crt`, and its key, `key.pem`, in a directory.
///
/// # Panics
///
/// Panics when `openssl` fails.
pub fn make_certificate(directory: &Path) {
    let arguments = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -keyout key.pem \
                     -out ca.crt -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    run("openssl", &arguments.split_whitespace().collect::<Vec<_>>(), directory);
}
