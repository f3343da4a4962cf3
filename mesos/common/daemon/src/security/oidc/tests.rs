use std::time::SystemTime;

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
    let mut claims = json!({"iss": ISSUER, "aud": ["other", "mesos"], "exp": now + 600, "email": "ann@example.com", "email_verified": true});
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
        (json!({"email_verified": null}), "does not say"),
        (json!({"email_verified": null, "xms_edov": false}), "not verified"),
        (json!({"xms_edov": false}), "not verified"),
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

/// An authenticator with one key, whose principal is the email address.
struct Fixture {
    key: PKey<Private>,
    oidc: Arc<dyn Authenticator>,
    _keys: tempfile::NamedTempFile,
}

impl Fixture {
    fn new(change: impl FnOnce(&mut AccessFlags)) -> Self {
        let (key, jwk) = edwards();
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, json!({"keys": [jwk]}).to_string()).unwrap();
        let mut flags = AccessFlags {
            oidc_issuer: Some(ISSUER.to_owned()),
            oidc_audience: Some("web, mesos".to_owned()),
            oidc_principal_claim: "email".to_owned(),
            oidc_groups_claim: Some("groups".to_owned()),
            oidc_jwks: Some(file.path().to_str().unwrap().to_owned()),
            authenticate_http_readwrite: true,
            ..AccessFlags::default()
        };
        change(&mut flags);
        Self { key, oidc: authenticator(&flags).unwrap().unwrap(), _keys: file }
    }

    fn request(&self, changes: &Value) -> Request {
        let mut request = Request::get("/state");
        let token = token("EdDSA", &self.key, &claims(changes));
        request.headers.insert("authorization", format!("Bearer {token}").parse().unwrap());
        request
    }

    async fn subject(&self, changes: &Value) -> Option<mesos_access::Subject> {
        match self.oidc.authenticate(&self.request(changes)).await.unwrap() {
            Authentication::Authenticated(principal) => Some(mesos_auth::subject_of(Some(&principal))),
            _ => None,
        }
    }

    async fn check(&self, table: &[(Value, bool)]) {
        for (changes, is_admitted) in table {
            assert_eq!(self.subject(changes).await.is_some(), *is_admitted, "{changes}");
        }
    }
}

fn acls(permissive: bool) -> Value {
    let entry = |name: &str, kind: &str| json!({"principals": {"values": [name]}, "flags": {"type": kind}});
    json!({
        "permissive": permissive,
        "view_flags": [
            entry("oidc-group:guests", "NONE"),
            entry("oidc-group:dev", "ANY"),
            entry("oidc:bob@example.com", "ANY"),
        ],
        "view_tasks": [{"principals": {"type": "ANY"}, "users": {"type": "ANY"}}],
    })
}

#[tokio::test]
async fn only_a_grant_by_name_or_group_admits_a_user() {
    let strict = Fixture::new(|flags| flags.acls = Some(acls(false).into()));
    let closed = Fixture::new(|flags| {
        flags.acls = Some(acls(true).into());
        flags.authenticate_http_readwrite = false;
    });
    for fixture in [strict, closed] {
        let table = [
            (json!({}), false),
            (json!({"groups": ["guests"]}), false),
            (json!({"groups": ["other", "dev"]}), true),
            (json!({"email": "bob@example.com"}), true),
        ];
        fixture.check(&table).await;
    }
    Fixture::new(|flags| flags.authenticate_http_readwrite = false).check(&[(json!({}), false)]).await;
    Fixture::new(|flags| flags.oidc_admit_all = Some(false)).check(&[(json!({}), false)]).await;
    let open = Fixture::new(|flags| {
        flags.acls = Some(acls(false).into());
        flags.oidc_admit_all = Some(true);
    });
    open.check(&[(json!({}), true)]).await;
}

#[tokio::test]
async fn further_provider_admits_no_stranger_under_permissive_acls() {
    let fixture = Fixture::new(|flags| {
        let provider = json!({"name": "ci", "issuer": "https://ci.example", "audience": ["mesos"], "jwks": flags.oidc_jwks});
        flags.oidc_providers = Some(json!([provider]));
    });
    fixture.check(&[(json!({}), true), (json!({"iss": "https://ci.example", "sub": "other"}), false)]).await;
}

#[tokio::test]
async fn token_needs_one_audience_and_every_required_claim() {
    let required = json!({"hd": ["example.com", "example.org"], "app.roles": "use"});
    let fixture = Fixture::new(|flags| flags.oidc_required_claims = Some(required));
    let table = [
        (json!({"hd": "example.org", "app": {"roles": ["read", "use"]}, "aud": "web"}), true),
        (json!({"hd": "example.org", "app": {"roles": "use"}, "aud": "other"}), false),
        (json!({"hd": "example.net", "app": {"roles": "use"}}), false),
        (json!({"hd": "example.com"}), false),
    ];
    fixture.check(&table).await;
}

#[tokio::test]
async fn trust_in_addresses_does_not_cover_one_that_is_known_to_be_unverified() {
    Fixture::new(|_| ()).check(&[(json!({"email_verified": null, "xms_edov": true}), true)]).await;
    let table = [(json!({"email_verified": null}), true), (json!({"email_verified": false}), false)];
    Fixture::new(|flags| flags.oidc_trust_email = true).check(&table).await;
}

#[tokio::test]
async fn omitted_groups_are_refused_and_missing_ones_pass_no_denial() {
    let fixture = Fixture::new(|_| ());
    let table = [
        (json!({"_claim_names": {"groups": "src1"}}), false),
        (json!({"hasgroups": true}), false),
        (json!({"_claim_names": {"address": "src1"}}), true),
    ];
    fixture.check(&table).await;
    let acls = mesos_access::Acls::from_json(&deny_unknown_groups(&acls(true))).unwrap();
    for (groups, is_allowed) in [
        (json!([]), true),
        (json!(["guests"]), false),
        (Value::Null, false),
        (json!([{"id": "guests"}]), false),
    ] {
        let subject = fixture.subject(&json!({"groups": groups})).await.unwrap();
        let approver = acls.approver(&subject, mesos_access::Action::ViewFlags);
        assert_eq!(approver.approved(&mesos_access::Object::any()), is_allowed, "{groups}");
    }
}

#[test]
fn lease_is_renewed_only_by_its_user_with_all_of_its_groups() {
    let login = |name: &str, groups: &[&str], expires| Login {
        name: name.to_owned(),
        groups: groups.iter().map(ToString::to_string).collect(),
        expires,
    };
    let lease = Lease::of(ISSUER, &login("oidc:lessee", &["dev"], 0));
    Lease::renew(ISSUER, &login("oidc:other", &["dev"], u64::MAX));
    Lease::renew("https://ci.example", &login("oidc:lessee", &["dev"], u64::MAX));
    Lease::renew(ISSUER, &login("oidc:lessee", &["ops"], u64::MAX));
    assert!(!lease.is_current());
    Lease::renew(ISSUER, &login("oidc:lessee", &["dev", "ops"], u64::MAX));
    assert!(lease.is_current());
    drop(lease);
    assert!(!Lease::of(ISSUER, &login("oidc:lessee", &["dev"], 0)).is_current());
}
