//! Lets `jsonwebtoken` sign and verify with OpenSSL, so that the daemons need no second cryptography library.

use jsonwebtoken::crypto::{CryptoProvider, JwtSigner, JwtVerifier, KeyUtils};
use jsonwebtoken::signature::{self, Signer, Verifier};
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey, DecodingKeyKind, EncodingKey};
use openssl::bn::{BigNum, BigNumContext};
use openssl::ec::{EcGroup, EcKey, EcPoint};
use openssl::ecdsa::EcdsaSig;
use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{Id, PKey, Public};
use openssl::rsa::{Padding, Rsa};
use openssl::sign::{self, RsaPssSaltlen};

use crate::crypto;

/// The minimum that RFC 7518 requires.
const RSA_BITS_MIN: i32 = 2048;

static PROVIDER: CryptoProvider = CryptoProvider {
    signer_factory: |_, key| Ok(Box::new(Hs256(key.clone()))),
    verifier_factory: |algorithm, key| Ok(Box::new(Check { algorithm: *algorithm, key: key.clone() })),
    key_utils: KeyUtils::new_unimplemented(),
};

/// Selects OpenSSL as the provider of `jsonwebtoken`, unless the program has selected another one.
pub fn install_jwt_provider() {
    let _ = PROVIDER.install_default();
}

/// The only signer. `jsonwebtoken` rejects it for a header with another algorithm.
struct Hs256(EncodingKey);

impl Signer<Vec<u8>> for Hs256 {
    fn try_sign(&self, message: &[u8]) -> Result<Vec<u8>, signature::Error> {
        hmac_sha256(self.0.as_bytes(), message).map_err(|_| signature::Error::new())
    }
}

impl JwtSigner for Hs256 {
    fn algorithm(&self) -> Algorithm {
        Algorithm::HS256
    }
}

fn hmac_sha256(key: &[u8], message: &[u8]) -> Result<Vec<u8>, ErrorStack> {
    sign::Signer::new(MessageDigest::sha256(), &*PKey::hmac(key)?)?.sign_oneshot_to_vec(message)
}

struct Check {
    algorithm: Algorithm,
    key: DecodingKey,
}

impl Check {
    fn is_valid(&self, message: &[u8], signature: &[u8]) -> Result<bool, ErrorStack> {
        use Algorithm::{ES256, ES384, EdDSA, HS256, PS256, PS384, PS512, RS256, RS384, RS512};
        let digest = match self.algorithm {
            RS384 | PS384 | ES384 => MessageDigest::sha384(),
            RS512 | PS512 => MessageDigest::sha512(),
            _ => MessageDigest::sha256(),
        };
        match (self.algorithm, self.key.kind()) {
            // A public key must never serve as a secret.
            (HS256, DecodingKeyKind::SecretOrDer(secret)) if self.key.family() == AlgorithmFamily::Hmac => {
                Ok(crypto::equal(hmac_sha256(secret, message)?, signature))
            }
            (RS256 | RS384 | RS512 | PS256 | PS384 | PS512, DecodingKeyKind::RsaModulusExponent { n, e }) => {
                let rsa = Rsa::from_public_components(BigNum::from_slice(n)?, BigNum::from_slice(e)?)?;
                let is_strong = rsa.n().num_bits() >= RSA_BITS_MIN;
                let key = PKey::from_rsa(rsa)?;
                let mut verifier = sign::Verifier::new(digest, &key)?;
                if matches!(self.algorithm, PS256 | PS384 | PS512) {
                    verifier.set_rsa_padding(Padding::PKCS1_PSS)?;
                    verifier.set_rsa_pss_saltlen(RsaPssSaltlen::DIGEST_LENGTH)?;
                }
                Ok(is_strong && verifier.verify_oneshot(signature, message)?)
            }
            // The signature consists of two numbers, each as long as the digest.
            (ES256 | ES384, DecodingKeyKind::SecretOrDer(point)) if signature.len() == 2 * digest.size() => {
                let curve = if self.algorithm == ES256 { Nid::X9_62_PRIME256V1 } else { Nid::SECP384R1 };
                let (r, s) = signature.split_at(digest.size());
                let signature =
                    EcdsaSig::from_private_components(BigNum::from_slice(r)?, BigNum::from_slice(s)?)?;
                signature.verify(&openssl::hash::hash(digest, message)?, &*elliptic_key(curve, point)?)
            }
            (EdDSA, DecodingKeyKind::SecretOrDer(bytes)) => {
                let key = PKey::public_key_from_raw_bytes(bytes, Id::ED25519)?;
                sign::Verifier::new_without_digest(&key)?.verify_oneshot(signature, message)
            }
            _ => Ok(false),
        }
    }
}

fn elliptic_key(curve: Nid, point: &[u8]) -> Result<EcKey<Public>, ErrorStack> {
    let group = EcGroup::from_curve_name(curve)?;
    let point = EcPoint::from_bytes(&group, point, &mut *BigNumContext::new()?)?;
    EcKey::from_public_key(&group, &point)
}

impl Verifier<Vec<u8>> for Check {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> Result<(), signature::Error> {
        match self.is_valid(message, signature) {
            Ok(true) => Ok(()),
            Ok(false) | Err(_) => Err(signature::Error::new()),
        }
    }
}

impl JwtVerifier for Check {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}
