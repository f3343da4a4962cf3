//! A certificate authority for one test.

use openssl::asn1::Asn1Time;
use openssl::ec::{EcGroup, EcKey};
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{PKey, Private};
use openssl::x509::extension::{BasicConstraints, ExtendedKeyUsage, SubjectAlternativeName};
use openssl::x509::{X509, X509Builder, X509Name};
use tempfile::TempDir;

/// Keeps its certificate in `ca.pem`, and those that it issues in `NAME.pem` and `NAME.key`.
pub(crate) struct Authority {
    key: PKey<Private>,
    directory: TempDir,
}

fn new_key() -> PKey<Private> {
    let curve = EcGroup::from_curve_name(Nid::X9_62_PRIME256V1).unwrap();
    PKey::from_ec_key(EcKey::generate(&curve).unwrap()).unwrap()
}

fn common_name(name: &str) -> X509Name {
    let mut builder = X509Name::builder().unwrap();
    builder.append_entry_by_text("CN", name).unwrap();
    builder.build()
}

impl Authority {
    pub(crate) fn new() -> Self {
        let authority = Self { key: new_key(), directory: tempfile::tempdir().unwrap() };
        authority.sign("ca", &authority.key, |builder| {
            builder.append_extension(BasicConstraints::new().critical().ca().build().unwrap()).unwrap();
        });
        authority
    }

    pub(crate) fn file(&self, name: &str) -> String {
        self.directory.path().join(name).display().to_string()
    }

    /// The certificate is for 127.0.0.1, and is not valid for a client.
    pub(crate) fn issue_for_server(&self, name: &str) {
        self.sign(name, &new_key(), |builder| {
            let names =
                SubjectAlternativeName::new().ip("127.0.0.1").build(&builder.x509v3_context(None, None));
            builder.append_extension(names.unwrap()).unwrap();
            builder.append_extension(ExtendedKeyUsage::new().server_auth().build().unwrap()).unwrap();
        });
    }

    pub(crate) fn issue_for_client(&self, name: &str) {
        self.sign(name, &new_key(), |builder| {
            builder.append_extension(ExtendedKeyUsage::new().client_auth().build().unwrap()).unwrap();
        });
    }

    fn sign(&self, name: &str, key: &PKey<Private>, extend: impl FnOnce(&mut X509Builder)) {
        let mut builder = X509::builder().unwrap();
        builder.set_version(2).unwrap();
        builder.set_subject_name(&common_name(name)).unwrap();
        builder.set_issuer_name(&common_name("ca")).unwrap();
        builder.set_pubkey(key).unwrap();
        builder.set_not_before(&Asn1Time::from_unix(0).unwrap()).unwrap();
        builder.set_not_after(&Asn1Time::days_from_now(1).unwrap()).unwrap();
        extend(&mut builder);
        builder.sign(&self.key, MessageDigest::sha256()).unwrap();
        std::fs::write(self.file(&format!("{name}.pem")), builder.build().to_pem().unwrap()).unwrap();
        std::fs::write(self.file(&format!("{name}.key")), key.private_key_to_pem_pkcs8().unwrap()).unwrap();
    }
}
