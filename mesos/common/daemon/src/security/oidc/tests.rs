use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openssl::bn::BigNumContext;
use openssl::ec::{EcGroup, EcKey, PointConversionForm};
use openssl::ecdsa::EcdsaSig;
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{PKey, Private};
use openssl::rsa::{Padding, Rsa};
use openssl::sign::{RsaPssSaltlen, Signer};
use serde_json::json;

use super::*;

const ISSUER: &str = "https://login.example.com";

fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

fn rsa(bits: u32) -> (PKey<Private>, Value) {
    let key = Rsa::generate(bits).unwrap();
    let jwk = json!({"kty": "RSA", "n": encode(key.n().to_vec()), "e": encode(key.e().to_vec())});
    (PKey::from_rsa(key).unwrap(), jwk)
}

fn elliptic(curve: Nid, name: &str) -> (PKey<Private>, Value) {
    let group = EcGroup::from_curve_name(curve).unwrap();
    let key = EcKey::generate(&group).unwrap();
    let mut context = BigNumContext::new().unwrap();
    let point = key.public_key().to_bytes(&group, PointConversionForm::UNCOMPRESSED, &mut context).unwrap();
    let (x, y) = point[1..].split_at(point.len() / 2);
    (PKey::from_ec_key(key).unwrap(), json!({"kty": "EC", "crv": name, "x": encode(x), "y": encode(y)}))
}

fn edwards() -> (PKey<Private>, Value) {
    let key = PKey::generate_ed25519().unwrap();
    let jwk = json!({"kty": "OKP", "crv": "Ed25519", "x": encode(key.raw_public_key().unwrap())});
    (key, jwk)
}

fn token(algorithm: &str, key: &PKey<Private>, claims: &Value) -> String {
    let signed = format!("{}.{}", encode(json!({"alg": algorithm}).to_string()), encode(claims.to_string()));
    let digest = MessageDigest::from_name(&format!("SHA{}", &algorithm[2..]));
    let mut signer =
        digest.map_or_else(|| Signer::new_without_digest(key), |it| Signer::new(it, key)).unwrap();
    if algorithm.starts_with("PS") {
        signer.set_rsa_padding(Padding::PKCS1_PSS).unwrap();
        signer.set_rsa_pss_saltlen(RsaPssSaltlen::DIGEST_LENGTH).unwrap();
    }
    let mut signature = signer.sign_oneshot_to_vec(signed.as_bytes()).unwrap();
    if algorithm.starts_with("ES") {
        let numbers = EcdsaSig::from_der(&signature).unwrap();
        let size = digest.unwrap().size() as i32;
        signature = [numbers.r(), numbers.s()].map(|it| it.to_vec_padded(size).unwrap()).concat();
    }
    format!("{signed}.{}", encode(signature))
}

fn claims(changes: &Value) -> Value {
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs();
    let mut claims =
        json!({"iss": ISSUER, "aud": ["other", "mesos"], "exp": now + 600, "email": "ann@example.com"});
    let all = claims.as_object_mut().unwrap();
    all.extend(changes.as_object().unwrap().clone());
    all.retain(|_, value| !value.is_null());
    claims
}

/// Returns the principal, or the challenge.
async fn login(keys: &[&Value], token: &str) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, json!({"keys": keys}).to_string()).unwrap();
    let flags = AccessFlags {
        oidc_issuer: Some(ISSUER.to_owned()),
        oidc_audience: Some("mesos".to_owned()),
        oidc_principal_claim: "email".to_owned(),
        oidc_jwks: Some(file.path().to_str().unwrap().to_owned()),
        authenticate_http_readwrite: true,
        ..AccessFlags::default()
    };
    let mut request = Request::get("/state");
    request.headers.insert("authorization", format!("Bearer {token}").parse().unwrap());
    match authenticator(&flags).unwrap().unwrap().authenticate(&request).await.unwrap() {
        Authentication::Authenticated(principal) => principal.value.unwrap(),
        other => format!("{other:?}"),
    }
}

#[tokio::test]
async fn every_public_key_algorithm_is_verified() {
    let (rsa, p256) = (rsa(2048), elliptic(Nid::X9_62_PRIME256V1, "P-256"));
    let (p384, edwards) = (elliptic(Nid::SECP384R1, "P-384"), edwards());
    let unknown = json!({"kty": "future"});
    let keys = [&unknown, &rsa.1, &p256.1, &p384.1, &edwards.1];
    let of_rsa = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"].map(|name| (name, &rsa.0));
    for (algorithm, key) in
        of_rsa.into_iter().chain([("ES256", &p256.0), ("ES384", &p384.0), ("EdDSA", &edwards.0)])
    {
        let valid = token(algorithm, key, &claims(&json!({})));
        assert_eq!(login(&keys, &valid).await, "oidc:ann@example.com", "{algorithm}");
        let mut parts: Vec<_> = valid.split('.').map(str::to_owned).collect();
        parts[1] = encode(claims(&json!({"email": "eve@example.com"})).to_string());
        assert!(login(&keys, &parts.join(".")).await.contains("signature is invalid"), "{algorithm}");
    }
}

#[tokio::test]
async fn invalid_claims_are_rejected_with_a_reason() {
    let (key, jwk) = edwards();
    for (changes, reason) in [
        (json!({"exp": 1000}), "has expired"),
        (json!({"exp": null}), "lacks one of"),
        (json!({"aud": null}), "lacks one of"),
        (json!({"iss": null}), "lacks one of"),
        (json!({"nbf": 99_999_999_999_u64}), "not valid yet"),
        (json!({"aud": "other"}), "another audience"),
        (json!({"iss": "https://other.example.com"}), "another issuer"),
        (json!({"email": null}), "missing or invalid"),
        (json!({"email": "a\nb"}), "missing or invalid"),
        (json!({"email_verified": false}), "not verified"),
        (json!({"events": {"http://schemas.openid.net/event/backchannel-logout": {}}}), "not for a login"),
    ] {
        let outcome = login(&[&jwk], &token("EdDSA", &key, &claims(&changes))).await;
        assert!(outcome.contains(reason), "{changes}: {outcome}");
    }
}

#[tokio::test]
async fn unsigned_tokens_shared_secrets_and_weak_keys_are_rejected() {
    let claims = claims(&json!({}));
    let (weak, secret) = (rsa(1024), json!({"kty": "oct", "k": encode("secret")}));
    for token in [
        format!("{}.{}.", encode(r#"{"alg":"none"}"#), encode(claims.to_string())),
        token("HS256", &PKey::hmac(b"secret").unwrap(), &claims),
        token("RS256", &weak.0, &claims),
        "..".to_owned(),
    ] {
        assert!(login(&[&weak.1, &secret], &token).await.contains("invalid_token"), "{token}");
    }
}

#[test]
fn keys_are_not_fetched_without_tls() {
    assert!(KeyCache::shared("http://login.example.com", None).is_err());
    assert!(KeyCache::shared(ISSUER, Some("http://login.example.com/keys")).is_err());
    assert!(KeyCache::shared("http://127.0.0.1:5556/dex", None).is_ok());
}

#[test]
fn authenticators_of_one_provider_share_its_keys() {
    let [one, other] = [(); 2].map(|()| KeyCache::shared(ISSUER, None).unwrap());
    assert!(Arc::ptr_eq(&one, &other));
}

#[test]
fn providers_need_distinct_plain_names() {
    for (name, issuer) in
        [("oidc", "https://ci.example"), ("oidc-group", "https://ci.example"), ("ci", ISSUER)]
    {
        let flags = AccessFlags {
            oidc_issuer: Some(ISSUER.to_owned()),
            oidc_audience: Some("mesos".to_owned()),
            oidc_providers: Some(json!([{ "name": name, "issuer": issuer, "audience": "mesos" }])),
            ..AccessFlags::default()
        };
        assert!(providers::of_flags(&flags).is_err(), "{name}");
    }
}
