//! Checks that a TLS server's certificate is for its host, with the same result in OpenSSL 3 and 4.
//!
//! OpenSSL 4.0 rejects some host names, such as those of one letter. OpenSSL 4.1 ignores the common name of a
//! certificate without DNS names, which many private authorities still issue.

use std::net::IpAddr;

use openssl::error::ErrorStack;
use openssl::nid::Nid;
use openssl::ssl::{ConnectConfiguration, SslRef, SslVerifyMode};
use openssl::stack::{Stack, StackRef};
use openssl::x509::store::X509StoreBuilder;
use openssl::x509::verify::{X509CheckFlags, X509VerifyFlags, X509VerifyParam};
use openssl::x509::{X509, X509Ref, X509StoreContext, X509StoreContextRef, X509VerifyResult};

/// OpenSSL's `X509_V_ERR_HOSTNAME_MISMATCH`.
const HOSTNAME_MISMATCH: i32 = 62;

/// Replaces the host check of a connector's session with that of [`require`].
///
/// # Errors
///
/// Fails if OpenSSL cannot store the expected address.
pub fn configure(session: &mut ConnectConfiguration, host: &str) -> Result<(), ErrorStack> {
    session.set_verify_hostname(false);
    require(session, host, |is_valid, _| is_valid)
}

/// Makes the handshake fail unless the certificate is for `host`, which is a name or an IP address. Does nothing
/// if the session does not verify certificates.
///
/// This replaces the verification callback of the session's context, so pass that as `next`.
///
/// # Errors
///
/// Fails if OpenSSL cannot store the expected address.
pub fn require(
    session: &mut SslRef,
    host: &str,
    next: impl Fn(bool, &mut X509StoreContextRef) -> bool + Send + Sync + 'static,
) -> Result<(), ErrorStack> {
    let mode = session.verify_mode();
    if mode == SslVerifyMode::NONE {
        return Ok(());
    }
    let expected = session.param_mut();
    if let Ok(address) = host.trim_matches(['[', ']']).parse::<IpAddr>() {
        expected.set_ip(address)?;
        session.set_verify_callback(mode, next);
        return Ok(());
    }
    // With this flag, the common name takes the same path in all versions.
    expected.set_hostflags(X509CheckFlags::NO_PARTIAL_WILDCARDS | X509CheckFlags::NEVER_CHECK_SUBJECT);
    let verify = match expected.set_host(host) {
        Ok(()) => allow_common_name,
        Err(_) => verify_rejected_name,
    };
    let host = host.to_owned();
    session.set_verify_callback(mode, move |is_valid, context| {
        let is_valid = verify(is_valid, context, &host);
        next(is_valid, context)
    });
    Ok(())
}

/// Returns whether a certificate matches a host name, exactly or by a wildcard for its first label.
#[must_use]
pub fn is_for_name(certificate: &X509Ref, host: &str) -> bool {
    host_names(certificate).iter().any(|pattern| match pattern.strip_prefix("*.") {
        Some(domain) => host.split_once('.').is_some_and(|(_, rest)| rest.eq_ignore_ascii_case(domain)),
        None => host.eq_ignore_ascii_case(pattern),
    })
}

fn host_names(certificate: &X509Ref) -> Vec<String> {
    let names = dns_names(certificate);
    if !names.is_empty() {
        return names;
    }
    // Legacy certificates have their only name in the common name field.
    let names = certificate.subject_name().entries_by_nid(Nid::COMMONNAME);
    names.filter_map(|name| name.data().to_string().ok()).collect()
}

fn dns_names(certificate: &X509Ref) -> Vec<String> {
    let names = certificate.subject_alt_names();
    names.iter().flatten().filter_map(|name| name.dnsname()).map(str::to_owned).collect()
}

/// Overrides a mismatch if the certificate has no DNS names and its common name is `host`.
fn allow_common_name(is_valid: bool, context: &mut X509StoreContextRef, host: &str) -> bool {
    if is_valid || context.error().as_raw() != HOSTNAME_MISMATCH {
        return is_valid;
    }
    let Some(chain) = context.chain() else { return false };
    if !has_common_name(chain, host).unwrap_or(false) {
        return false;
    }
    context.set_error(X509VerifyResult::OK);
    true
}

/// Verifies a trusted chain again, so that OpenSSL also applies name constraints to the common name.
fn has_common_name(chain: &StackRef<X509>, host: &str) -> Result<bool, ErrorStack> {
    let (Some(server), Some(anchor)) = (chain.iter().next(), chain.iter().next_back()) else {
        return Ok(false);
    };
    if !dns_names(server).is_empty() {
        return Ok(false);
    }
    let mut expected = X509VerifyParam::new()?;
    expected.set_hostflags(X509CheckFlags::NO_PARTIAL_WILDCARDS | X509CheckFlags::ALWAYS_CHECK_SUBJECT);
    expected.set_host(host)?;
    // The handshake's own verification continues, and reports an expired certificate as such.
    expected.set_flags(X509VerifyFlags::PARTIAL_CHAIN | X509VerifyFlags::NO_CHECK_TIME)?;
    let mut store = X509StoreBuilder::new()?;
    store.set_param(&expected)?;
    store.add_cert(anchor.to_owned())?;
    let mut issuers = Stack::new()?;
    for issuer in chain.iter().skip(1) {
        issuers.push(issuer.to_owned())?;
    }
    X509StoreContext::new()?.init(&store.build(), server, &issuers, X509StoreContextRef::verify_cert)
}

/// Checks a host name that OpenSSL does not accept, and therefore does not check.
fn verify_rejected_name(is_valid: bool, context: &mut X509StoreContextRef, host: &str) -> bool {
    if !is_valid || context.error_depth() > 0 {
        return is_valid;
    }
    let Some(server) = context.current_cert() else { return false };
    // OpenSSL ignores a wildcard that ends in a dot, or that fewer than two labels follow.
    let allows_wildcard = host.split('.').count() > 2 && !host.ends_with('.');
    let is_named = host_names(server).iter().any(|name| name.eq_ignore_ascii_case(host));
    if is_named || allows_wildcard && is_for_name(server, host) {
        return true;
    }
    context.set_error(X509VerifyResult::APPLICATION_VERIFICATION);
    false
}

#[cfg(test)]
mod tests;
