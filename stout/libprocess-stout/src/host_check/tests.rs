use std::net::{TcpListener, TcpStream};

use openssl::asn1::{Asn1Object, Asn1OctetString, Asn1Time};
use openssl::ec::{EcGroup, EcKey};
use openssl::hash::MessageDigest;
use openssl::pkey::{PKey, Private};
use openssl::ssl::{HandshakeError, SslAcceptor, SslConnector, SslMethod};
use openssl::x509::extension::{BasicConstraints, SubjectAlternativeName};
use openssl::x509::{X509Builder, X509Extension, X509Name};

use super::*;

struct Identity {
    key: PKey<Private>,
    /// The identity's own certificate, and then those of its issuers.
    chain: Vec<X509>,
}

impl Identity {
    fn new(name: &str, issuer: Option<&Self>, customize: impl FnOnce(&mut X509Builder)) -> Self {
        let curve = EcGroup::from_curve_name(Nid::X9_62_PRIME256V1).unwrap();
        let key = PKey::from_ec_key(EcKey::generate(&curve).unwrap()).unwrap();
        let mut subject = X509Name::builder().unwrap();
        subject.append_entry_by_nid(Nid::COMMONNAME, name).unwrap();
        let subject = subject.build();
        let mut builder = X509::builder().unwrap();
        builder.set_version(2).unwrap();
        builder.set_subject_name(&subject).unwrap();
        builder.set_issuer_name(issuer.map_or(&subject, |issuer| issuer.chain[0].subject_name())).unwrap();
        builder.set_pubkey(&key).unwrap();
        builder.set_not_before(&Asn1Time::from_unix(1_500_000_000).unwrap()).unwrap();
        builder.set_not_after(&Asn1Time::days_from_now(1).unwrap()).unwrap();
        customize(&mut builder);
        builder.sign(issuer.map_or(&key, |issuer| &issuer.key), MessageDigest::sha256()).unwrap();
        let mut chain = vec![builder.build()];
        chain.extend(issuer.iter().flat_map(|issuer| issuer.chain.clone()));
        Self { key, chain }
    }

    fn root() -> Self {
        Self::new("Root", None, mark_as_authority)
    }

    /// Issues a certificate. Each alternative name is a DNS name or an IP address.
    fn issue(&self, common_name: &str, alternative_names: &[&str]) -> Self {
        Self::new(common_name, Some(self), |builder| {
            if alternative_names.is_empty() {
                return;
            }
            let mut names = SubjectAlternativeName::new();
            for name in alternative_names {
                match name.parse::<IpAddr>() {
                    Ok(_) => names.ip(name),
                    Err(_) => names.dns(name),
                };
            }
            let names = names.build(&builder.x509v3_context(None, None)).unwrap();
            builder.append_extension(names).unwrap();
        })
    }
}

fn mark_as_authority(builder: &mut X509Builder) {
    builder.append_extension(BasicConstraints::new().critical().ca().build().unwrap()).unwrap();
}

/// Returns OpenSSL's reason if a client that trusts `anchor` rejects the server. Without an anchor, the client
/// does not verify certificates.
fn handshake(anchor: Option<&Identity>, server: &Identity, host: &str) -> Result<(), &'static str> {
    let mut acceptor = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server()).unwrap();
    acceptor.set_private_key(&server.key).unwrap();
    acceptor.set_certificate(&server.chain[0]).unwrap();
    for issuer in &server.chain[1..] {
        acceptor.add_extra_chain_cert(issuer.clone()).unwrap();
    }
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let stream = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let accepting = std::thread::spawn(move || acceptor.build().accept(listener.accept().unwrap().0).ok());

    let mut connector = SslConnector::builder(SslMethod::tls_client()).unwrap();
    match anchor {
        Some(anchor) => connector.cert_store_mut().add_cert(anchor.chain[0].clone()).unwrap(),
        None => connector.set_verify(SslVerifyMode::NONE),
    }
    let mut session = connector.build().configure().unwrap();
    configure(&mut session, host).unwrap();
    let connected = session.connect(host, stream);
    accepting.join().unwrap();
    match connected {
        Ok(_) => Ok(()),
        Err(HandshakeError::Failure(failed)) => Err(failed.ssl().verify_result().error_string()),
        Err(error) => panic!("the handshake did not start: {error}"),
    }
}

#[test]
fn common_name_counts_only_without_dns_names() {
    let root = Identity::root();
    for (common_name, alternative_names, host, is_accepted) in [
        ("db.example.com", &[][..], "db.example.com", true),
        ("DB.example.com", &[], "db.EXAMPLE.com", true),
        ("*.example.com", &[], "db.example.com", true),
        ("db.example.com", &["192.0.2.1"], "db.example.com", true),
        ("other", &["db.example.com"], "db.example.com", true),
        ("db.example.com", &[], "web.example.com", false),
        ("d*.example.com", &[], "db.example.com", false),
        ("*.example.com", &[], "a.db.example.com", false),
        ("db.example.com", &["web.example.com"], "db.example.com", false),
    ] {
        let expected = if is_accepted { Ok(()) } else { Err("hostname mismatch") };
        let result = handshake(Some(&root), &root.issue(common_name, alternative_names), host);
        assert_eq!(result, expected, "{common_name} with {alternative_names:?} for {host}");
    }
}

#[test]
fn address_must_be_an_alternative_name() {
    let root = Identity::root();
    let server = root.issue("192.0.2.2", &["192.0.2.1", "::1"]);
    for host in ["192.0.2.1", "::1", "[::1]"] {
        assert_eq!(handshake(Some(&root), &server, host), Ok(()), "{host}");
    }
    assert_eq!(handshake(Some(&root), &server, "192.0.2.2"), Err("IP address mismatch"));
}

#[test]
fn self_signed_certificate_can_have_only_a_common_name() {
    let server = Identity::new("localhost", None, |_| ());
    assert_eq!(handshake(Some(&server), &server, "localhost"), Ok(()));
    assert_eq!(handshake(Some(&server), &server, "elsewhere"), Err("hostname mismatch"));
}

#[test]
fn matching_name_does_not_excuse_other_faults() {
    let root = Identity::root();
    let foreign = Identity::new("Foreign", None, mark_as_authority);
    for host in ["localhost", "a"] {
        let expired = Identity::new(host, Some(&root), |builder| {
            builder.set_not_after(&Asn1Time::from_unix(1_600_000_000).unwrap()).unwrap();
        });
        assert_eq!(handshake(Some(&root), &expired, host), Err("certificate has expired"));
        let untrusted = handshake(Some(&root), &foreign.issue(host, &[]), host);
        assert_eq!(untrusted, Err("self-signed certificate in certificate chain"));
    }
}

#[test]
fn name_constraints_apply_to_the_common_name() {
    let root = Identity::root();
    let constrained = Identity::new("Constrained", Some(&root), |builder| {
        mark_as_authority(builder);
        let name_constraints = Asn1Object::from_str("2.5.29.30").unwrap();
        let permitted =
            Asn1OctetString::new_from_bytes(b"\x30\x11\xa0\x0f\x30\x0d\x82\x0bexample.com").unwrap();
        let extension = X509Extension::new_from_der(&name_constraints, true, &permitted).unwrap();
        builder.append_extension(extension).unwrap();
    });
    for (host, is_accepted) in [("db.example.com", true), ("db.example.org", false)] {
        let result = handshake(Some(&root), &constrained.issue(host, &[]), host);
        assert_eq!(result.is_ok(), is_accepted, "{host}: {result:?}");
    }
}

#[test]
fn names_that_openssl_4_rejects_are_still_checked() {
    let root = Identity::root();
    let stranger = root.issue("stranger", &["stranger"]);
    for host in ["a", "db.example.com.", "db-.example.com"] {
        assert_eq!(handshake(Some(&root), &root.issue("other", &[host]), host), Ok(()), "{host}");
        assert_eq!(handshake(Some(&root), &root.issue(host, &[]), host), Ok(()), "{host}");
        assert!(handshake(Some(&root), &stranger, host).is_err(), "{host}");
        assert!(handshake(Some(&root), &root.issue(host, &["stranger"]), host).is_err(), "{host}");
        assert_eq!(handshake(None, &stranger, host), Ok(()), "{host}");
    }
}

#[test]
fn wildcards_for_such_names_follow_the_rules_of_openssl_3() {
    let root = Identity::root();
    for (wildcard, host, is_accepted) in [
        ("*.example.com", "db-.example.com", true),
        ("*.com", "db-.com", false),
        ("*.com.", "example.com.", false),
    ] {
        let result = handshake(Some(&root), &root.issue("other", &[wildcard]), host);
        assert_eq!(result.is_ok(), is_accepted, "{wildcard} for {host}");
    }
}
