//! Builds OpenSSL contexts from the settings.

use std::cmp::Ordering;
use std::path::Path;

use openssl::error::ErrorStack;
use openssl::nid::Nid;
use openssl::pkey::PKey;
use openssl::ssl::{
    SslAcceptor, SslContext, SslContextBuilder, SslMethod, SslMode, SslOptions, SslSessionCacheMode,
    SslVerifyMode, SslVersion,
};
use openssl::x509::X509;
use openssl::x509::verify::X509VerifyFlags;

use super::{Revoked, Settings, TlsError, curves};

/// The cipher list that OpenSSL requires for protocol versions that it considers too weak by default.
const WEAK_CIPHERS: &str = "DEFAULT@SECLEVEL=0";

const CLIENT_CIPHERS: &str = "DEFAULT:!aNULL:!eNULL:!MD5:!3DES:!DES:!RC4:!IDEA:!SEED:!aDSS:!SRP:!PSK";

pub(super) fn acceptor(settings: &Settings, revoked: Revoked) -> Result<SslAcceptor, TlsError> {
    let mut builder = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server()).map_err(openssl_error)?;
    common(&mut builder, settings)?;
    let verify = match (settings.verify_cert, settings.require_cert) {
        (_, true) => SslVerifyMode::PEER | SslVerifyMode::FAIL_IF_NO_PEER_CERT,
        (true, false) => SslVerifyMode::PEER,
        (false, false) => SslVerifyMode::NONE,
    };
    builder.set_verify_callback(verify, revoked.verifier());
    // OpenSSL requires a session id context when client certificates are used.
    builder.set_session_id_context(b"libprocess").map_err(openssl_error)?;
    if !settings.session_resumption {
        builder.set_session_cache_mode(SslSessionCacheMode::OFF);
        builder.set_options(SslOptions::NO_TICKET);
        builder.set_num_tickets(0).map_err(openssl_error)?;
    }
    Ok(builder.build())
}

pub(super) fn connector(settings: &Settings, revoked: Revoked) -> Result<SslContext, TlsError> {
    let mut builder = client_defaults().map_err(openssl_error)?;
    common(&mut builder, settings)?;
    let verify = if settings.verify_cert { SslVerifyMode::PEER } else { SslVerifyMode::NONE };
    builder.set_verify_callback(verify, revoked.verifier());
    let context = builder.build();
    if let Some(file) = &settings.cert_file
        && context.security_level() > 0
    {
        reject_weak_signatures(file)?;
    }
    Ok(context)
}

/// OpenSSL 3 refuses to load such a chain, and OpenSSL 4 does not. A reload must not replace a working one with it.
fn reject_weak_signatures(file: &Path) -> Result<(), TlsError> {
    let is_weak = |certificate: &X509| {
        let algorithms = certificate.signature_algorithm().object().nid().signature_algorithms();
        let is_root =
            certificate.issuer_name().try_cmp(certificate.subject_name()).is_ok_and(Ordering::is_eq);
        !is_root && algorithms.is_some_and(|it| [Nid::MD5, Nid::SHA1].contains(&it.digest))
    };
    let pem = std::fs::read(file).map_err(|error| file_error("certificate", file, &error.to_string()))?;
    // OpenSSL has already accepted the file's format.
    if X509::stack_from_pem(&pem).unwrap_or_default().iter().any(is_weak) {
        return Err(file_error("certificate", file, "it has a signature with MD5 or SHA-1; use SHA-256"));
    }
    Ok(())
}

/// Returns the defaults of `SslConnector` without its system trust store. Parsing that takes longer than all the rest of
/// a short program's start, and [`common`] loads it only if the settings name no authorities.
fn client_defaults() -> Result<SslContextBuilder, ErrorStack> {
    let mut builder = SslContextBuilder::new(SslMethod::tls_client())?;
    builder.set_options(SslOptions::ALL - SslOptions::DONT_INSERT_EMPTY_FRAGMENTS);
    builder.set_options(SslOptions::NO_COMPRESSION | SslOptions::NO_SSLV2 | SslOptions::NO_SSLV3);
    builder.set_options(SslOptions::SINGLE_DH_USE | SslOptions::SINGLE_ECDH_USE);
    builder.set_mode(SslMode::AUTO_RETRY | SslMode::RELEASE_BUFFERS);
    builder.set_mode(SslMode::ACCEPT_MOVING_WRITE_BUFFER | SslMode::ENABLE_PARTIAL_WRITE);
    builder.set_cipher_list(CLIENT_CIPHERS)?;
    Ok(builder)
}

fn common(builder: &mut SslContextBuilder, settings: &Settings) -> Result<(), TlsError> {
    versions(builder, settings)?;
    let weak = settings.tls_1_0 || settings.tls_1_1;
    if let Some(ciphers) = settings.ciphers.as_deref().or(weak.then_some(WEAK_CIPHERS)) {
        builder.set_cipher_list(ciphers).map_err(|error| setting("CIPHERS", ciphers, &error))?;
    }
    if let Some(curves) = &settings.ecdh_curves {
        curves::select(builder, curves).map_err(|error| setting("ECDH_CURVES", curves, &error))?;
    }
    builder.set_verify_depth(settings.verification_depth);
    if settings.partial_chain {
        builder.verify_param_mut().set_flags(X509VerifyFlags::PARTIAL_CHAIN).map_err(openssl_error)?;
    }
    if !settings.auto_chain {
        builder.set_mode(SslMode::NO_AUTO_CHAIN);
    }
    match (&settings.ca_file, &settings.ca_dir) {
        (None, None) => {
            builder.set_default_verify_paths().map_err(openssl_error)?;
            crate::os::add_root_certificates(builder);
        }
        (file, directory) => {
            // The system trust store stays out, because its CAs issue certificates to any domain owner.
            if let Some(file) = file {
                trust(builder, file)?;
            }
            if let Some(directory) = directory {
                let loaded = builder.load_verify_locations(None, Some(directory));
                loaded.map_err(|error| file_error("authorities", directory, &error.to_string()))?;
            }
        }
    }
    if let Some(file) = &settings.cert_file {
        let read = builder.set_certificate_chain_file(file);
        read.map_err(|error| file_error("certificate", file, &reason(file, &error)))?;
    }
    if let Some(file) = &settings.key_file {
        let pem = std::fs::read(file).map_err(|error| file_error("key", file, &error.to_string()))?;
        let key = PKey::private_key_from_pem(&pem);
        let key = key.map_err(|error| file_error("key", file, &error.to_string()))?;
        let foreign = |_| file_error("key", file, "it does not match the certificate");
        builder.set_private_key(&key).map_err(foreign)?;
        // So far, OpenSSL has only checked the key against a certificate of the same key type.
        if settings.cert_file.is_some() {
            builder.check_private_key().map_err(foreign)?;
        }
    }
    Ok(())
}

fn versions(builder: &mut SslContextBuilder, settings: &Settings) -> Result<(), TlsError> {
    let all = [
        (settings.tls_1_0, SslVersion::TLS1, SslOptions::NO_TLSV1),
        (settings.tls_1_1, SslVersion::TLS1_1, SslOptions::NO_TLSV1_1),
        (settings.tls_1_2, SslVersion::TLS1_2, SslOptions::NO_TLSV1_2),
        (settings.tls_1_3, SslVersion::TLS1_3, SslOptions::NO_TLSV1_3),
    ];
    let mut enabled = all.iter().filter(|(on, ..)| *on).map(|(_, version, _)| *version);
    let first = enabled.next();
    let last = enabled.next_back().or(first);
    builder.set_min_proto_version(first).map_err(openssl_error)?;
    builder.set_max_proto_version(last).map_err(openssl_error)?;
    for (on, _, option) in all {
        match on {
            true => drop(builder.clear_options(option)),
            false => drop(builder.set_options(option)),
        }
    }
    Ok(())
}

fn trust(builder: &mut SslContextBuilder, file: &Path) -> Result<(), TlsError> {
    let pem = std::fs::read(file).map_err(|error| file_error("authorities", file, &error.to_string()))?;
    let read = X509::stack_from_pem(&pem);
    let certificates = read.map_err(|error| file_error("authorities", file, &error.to_string()))?;
    if certificates.is_empty() {
        return Err(file_error("authorities", file, "the file contains no certificates"));
    }
    for certificate in certificates {
        builder.cert_store_mut().add_cert(certificate).map_err(openssl_error)?;
    }
    Ok(())
}

/// Returns the OS error if the file cannot be opened, since that is more informative than OpenSSL's error.
fn reason(file: &Path, error: &ErrorStack) -> String {
    std::fs::File::open(file).map_or_else(|cause| cause.to_string(), |_| error.to_string())
}

pub(super) fn file_error(what: &'static str, path: &Path, reason: &str) -> TlsError {
    TlsError::File { what, path: path.display().to_string(), reason: reason.to_owned() }
}

fn setting(name: &str, value: &str, error: &ErrorStack) -> TlsError {
    TlsError::Setting { name: format!("LIBPROCESS_SSL_{name}"), reason: format!("'{value}': {error}") }
}

fn openssl_error(error: ErrorStack) -> TlsError {
    TlsError::OpenSsl(error.to_string())
}

#[cfg(test)]
mod tests {
    use std::io::{self, Read, Write};

    use openssl::ssl::{Ssl, SslConnector, SslStream};

    use super::*;

    /// A connection to a server that never responds.
    struct Recorder(Vec<u8>);

    impl Read for Recorder {
        fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
            Err(io::ErrorKind::WouldBlock.into())
        }
    }

    impl Write for Recorder {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.write(bytes)
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    /// Returns the cipher suites of the ClientHello.
    fn offered_ciphers(context: &SslContext) -> Vec<u8> {
        let mut stream = SslStream::new(Ssl::new(context).unwrap(), Recorder(Vec::new())).unwrap();
        stream.connect().unwrap_err();
        // The session ID follows the record header, the message header, the version and the random bytes.
        let session = &stream.get_ref().0[5 + 4 + 2 + 32..];
        let ciphers = &session[1 + usize::from(session[0])..];
        ciphers[2..][..usize::from(u16::from_be_bytes([ciphers[0], ciphers[1]]))].to_vec()
    }

    #[test]
    fn client_defaults_are_those_of_the_openssl_crate() {
        let mut own = client_defaults().unwrap();
        let mut reference = SslConnector::builder(SslMethod::tls_client()).unwrap();
        assert_eq!(own.options(), reference.options());
        assert_eq!(own.set_mode(SslMode::empty()), reference.set_mode(SslMode::empty()));
        assert_eq!(offered_ciphers(&own.build()), offered_ciphers(&reference.build().into_context()));
    }
}
