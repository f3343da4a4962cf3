//! The certificate stores of Windows.

use schannel::cert_context::{CertContext, ValidUses};
use schannel::cert_store::CertStore;

/// The extended key usage `serverAuth`.
const SERVER_AUTH: &str = "1.3.6.1.5.5.7.3.1";

/// Returns, in DER format, the root certificates that Windows trusts for TLS servers.
#[must_use]
pub fn trusted_roots() -> Vec<Vec<u8>> {
    let disallowed = read_store("Disallowed");
    let roots = read_store("ROOT").into_iter().filter(|it| is_for_servers(it) && !disallowed.contains(it));
    roots.map(|it| it.to_der().to_vec()).collect()
}

/// Reads a store of the current user, which includes that of the machine.
fn read_store(name: &str) -> Vec<CertContext> {
    CertStore::open_current_user(name).map(|store| store.certs().collect()).unwrap_or_default()
}

fn is_for_servers(certificate: &CertContext) -> bool {
    match certificate.valid_uses() {
        Ok(ValidUses::Oids(uses)) => uses.iter().any(|oid| oid == SERVER_AUTH),
        uses => uses.is_ok(),
    }
}
