//! Reads the identity in a certificate.

use std::net::IpAddr;
use std::path::Path;

use openssl::nid::Nid;
use openssl::x509::{X509, X509Ref};

use super::TlsError;
use super::context::file_error;
use crate::http::Certificate;

impl Certificate {
    /// Reads the first certificate of a PEM file, without verifying it.
    ///
    /// # Errors
    ///
    /// Returns an error if the file is unreadable or invalid.
    pub fn read(path: &Path) -> Result<Self, TlsError> {
        let read = std::fs::read(path).and_then(|pem| Ok(X509::from_pem(&pem)?));
        read.map(|it| Self::of(&it)).map_err(|error| file_error("certificate", path, &error.to_string()))
    }

    pub(crate) fn of(certificate: &X509Ref) -> Self {
        let field = |nid| certificate.subject_name().entries_by_nid(nid).next()?.data().to_string().ok();
        let serial = certificate.serial_number().to_bn().and_then(|number| number.to_hex_str());
        let names = certificate.subject_alt_names();
        Self {
            common_name: field(Nid::COMMONNAME),
            organizational_unit: field(Nid::ORGANIZATIONALUNITNAME),
            subject_serial: field(Nid::SERIALNUMBER),
            serial: serial.map(|it| it.to_string()).unwrap_or_default(),
            hostnames: names.iter().flatten().filter_map(|it| it.dnsname()).map(str::to_owned).collect(),
            addresses: names.iter().flatten().filter_map(|it| address(it.ipaddress()?)).collect(),
        }
    }
}

fn address(octets: &[u8]) -> Option<IpAddr> {
    <[u8; 4]>::try_from(octets)
        .map(IpAddr::from)
        .or_else(|_| <[u8; 16]>::try_from(octets).map(IpAddr::from))
        .ok()
}
