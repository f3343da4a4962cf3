//! The selection of elliptic curves.

use openssl::error::ErrorStack;
use openssl::ssl::SslContextBuilder;

/// The lowercase prefixes of the curves that RFC 8422 deprecates. OpenSSL 4 omits them by default.
const DEPRECATED: [&str; 10] =
    ["b-", "k-", "p-192", "p-224", "prime192v1", "secp160", "secp192", "secp224", "secp256k1", "sect"];

/// Sets a colon-separated list of curves. If OpenSSL lacks the deprecated ones, the others are used.
pub(super) fn select(builder: &mut SslContextBuilder, list: &str) -> Result<(), ErrorStack> {
    let Err(error) = builder.set_groups_list(list) else { return Ok(()) };
    let (deprecated, others): (Vec<&str>, Vec<&str>) = list.split(':').partition(|name| is_deprecated(name));
    if deprecated.is_empty() || others.is_empty() {
        return Err(error);
    }
    builder.set_groups_list(&others.join(":"))?;
    tracing::warn!(
        "Not using the deprecated curves {} of LIBPROCESS_SSL_ECDH_CURVES, because this build of OpenSSL rejects the list with them",
        deprecated.join(", ")
    );
    Ok(())
}

fn is_deprecated(name: &str) -> bool {
    let name = name.trim().trim_start_matches('*').to_ascii_lowercase();
    DEPRECATED.iter().any(|prefix| name.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use openssl::ssl::SslMethod;

    use super::*;

    #[test]
    fn missing_curves_are_skipped_only_if_they_are_deprecated_and_another_remains() {
        // No version of OpenSSL has a TLS group for sect113r1.
        for (list, is_accepted) in [
            ("sect113r1:prime256v1", true),
            ("P-384:secp256k1:SECT113R1:P-224", true),
            ("sect113r1", false),
            ("oval:prime256v1", false),
            ("oval:sect113r1:prime256v1", false),
        ] {
            let mut builder = SslContextBuilder::new(SslMethod::tls_server()).unwrap();
            assert_eq!(select(&mut builder, list).is_ok(), is_accepted, "{list}");
        }
    }
}
