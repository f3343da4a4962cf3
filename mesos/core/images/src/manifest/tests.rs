use proptest::prelude::*;
use serde_json::json;

use super::*;
use crate::name::ImageName;

fn digest(content: &str) -> Digest {
    Digest::of(content.as_bytes())
}

fn descriptor(content: &str, more: Value) -> Value {
    let mut value = json!({
        "mediaType": "application/vnd.docker.image.rootfs.diff.tar.gzip",
        "size": content.len(),
        "digest": digest(content),
    });
    value.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    value
}

fn parse(value: &Value) -> Result<Document, ManifestError> {
    Document::parse(value.to_string().as_bytes())
}

fn blob_of(content: &str) -> Blob {
    Blob { digest: digest(content), size: Some(content.len() as u64) }
}

#[test]
fn manifest_yields_its_configuration_and_layers() {
    let layers = json!([descriptor("1", json!({})), descriptor("22", json!({}))]);
    let image = json!({"schemaVersion": 2, "config": descriptor("config", json!({})), "layers": layers});
    let expected = Manifest { config: blob_of("config"), layers: vec![blob_of("1"), blob_of("22")] };
    assert_eq!(parse(&image), Ok(Document::Image(expected)));
}

#[test]
fn index_entry_for_the_host_platform_is_chosen() {
    let on = |content: &str, os: &str, architecture: &str| {
        descriptor(content, json!({"platform": {"os": os, "architecture": architecture}}))
    };
    let manifests =
        json!([on("a", "unknown", "unknown"), on("b", "linux", "arm64"), on("c", "linux", "amd64")]);
    let Ok(Document::Index(entries)) = parse(&json!({"schemaVersion": 2, "manifests": manifests})) else {
        panic!("expected an index")
    };
    let machine = |architecture: &str| Platform {
        os: "linux".into(),
        architecture: architecture.into(),
        variant: None,
    };
    assert_eq!(for_platform(&entries, &machine("amd64")).unwrap().blob, blob_of("c"));
    let error = for_platform(&entries, &machine("s390x")).unwrap_err().to_string();
    let expected = "no image for platform linux/s390x; available: unknown/unknown, linux/arm64, linux/amd64";
    assert_eq!(error, expected);
}

#[test]
fn ambiguous_document_is_rejected() {
    let both =
        json!({"schemaVersion": 2, "manifests": [], "layers": [], "config": descriptor("c", json!({}))});
    assert_eq!(parse(&both), Err(ManifestError::Ambiguous));
}

#[test]
fn image_with_too_many_layers_is_rejected() {
    let layers = vec![descriptor("1", json!({})); LAYERS_MAX + 1];
    let image = json!({"schemaVersion": 2, "config": descriptor("c", json!({})), "layers": layers});
    assert_eq!(parse(&image), Err(ManifestError::Layers(LAYERS_MAX + 1)));
}

#[test]
fn configuration_yields_runtime_defaults_and_layer_digests() {
    let config = json!({
        "architecture": "amd64",
        "os": "linux",
        "config": {"Env": ["A=b"], "Cmd": ["sh"], "Entrypoint": null, "WorkingDir": "", "User": "u",
                   "Volumes": null, "ExposedPorts": {"80/tcp": {}}, "Labels": null, "OnBuild": null},
        "rootfs": {"type": "layers", "diff_ids": [digest("1")]},
        "history": [{"created": "2026-01-01T00:00:00Z", "empty_layer": true}],
        "docker_version": "1",
    });
    let read =
        |config: &Value| Configuration::parse(config.to_string().as_bytes(), &Platform::of_this_program());
    let runtime = RuntimeConfig {
        cmd: vec!["sh".into()],
        env: vec!["A=b".into()],
        user: Some("u".into()),
        stop_signal: Some(String::new()),
        ..Default::default()
    };
    assert_eq!(read(&config), Ok(Configuration { runtime, contents: vec![digest("1")] }));
    let mut other = config;
    other["os"] = "windows".into();
    assert!(matches!(read(&other), Err(ManifestError::Platform { .. })));
}

fn schema_1() -> Value {
    let top = json!({"id": "b", "parent": "a", "config": {"Cmd": ["run"]}}).to_string();
    let empty = "sha256:a3ed95caeb02ffe68cdd9fd84406680ae93d633cb16422d00e8a7c22955b46d4";
    json!({
        "schemaVersion": 1, "name": "x", "tag": "1", "architecture": "amd64",
        "fsLayers": [{"blobSum": digest("2")}, {"blobSum": empty}, {"blobSum": digest("1")}],
        "history": [{"v1Compatibility": top}, {"v1Compatibility": "{\"id\":\"a\"}"}, {"v1Compatibility": "{}"}],
    })
}

#[test]
fn schema_1_layers_are_reversed_to_base_first() {
    let Ok(Document::Legacy(image)) = parse(&schema_1()) else { panic!("expected schema 1") };
    let blob = |content: &str| Blob { digest: digest(content), size: None };
    assert_eq!(image.layers, [blob("1"), blob("2")]);
    assert_eq!(image.runtime.cmd, ["run"]);
}

#[test]
fn signed_part_excludes_the_signatures() {
    use base64::Engine as _;
    let encode = |text: &str| base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(text);
    let payload = serde_json::to_string_pretty(&schema_1()).unwrap();
    let length = payload.len() - 2;
    let protected = encode(&json!({"formatLength": length, "formatTail": encode("\n}")}).to_string());
    let document =
        format!("{},\n \"signatures\": [{{\"protected\": \"{protected}\"}}]\n}}", &payload[..length]);
    assert!(matches!(Document::parse(document.as_bytes()), Ok(Document::Legacy(_))));
    assert_eq!(LegacyImage::signed_part(document.as_bytes()).unwrap(), payload.as_bytes());
    let too_long =
        document.replace(&protected, &encode("{\"formatLength\": 99999999, \"formatTail\": \"\"}"));
    assert!(LegacyImage::signed_part(too_long.as_bytes()).is_err());
}

#[test]
fn archive_images_are_found_by_name() {
    let name = |text: &str| ImageName::parse(text, &"/images".parse().unwrap()).unwrap();
    let one = json!({"Config": "c.json", "RepoTags": ["a:1"], "Layers": ["l/layer.tar"]});
    let two = json!({"Config": "d.json", "RepoTags": null, "Layers": []});
    let both = json!([two, one]).to_string();
    assert_eq!(archive::image(both.as_bytes(), &name("a:1")).unwrap().config, "c.json");
    let error = archive::image(both.as_bytes(), &name("b")).unwrap_err().to_string();
    assert_eq!(error, "image 'b:latest' not found; available: a:1");
    let single = json!([two]).to_string();
    assert_eq!(archive::image(single.as_bytes(), &name("b")).unwrap().config, "d.json");

    let repositories = json!({"a": {"1": "id1", "2": "../2"}}).to_string();
    assert_eq!(archive::top_layer(repositories.as_bytes(), &name("a:1")).unwrap(), "id1");
    assert!(archive::top_layer(repositories.as_bytes(), &name("a:2")).is_err());
    assert!(archive::layer(b"{\"parent\": \"../x\"}").is_err());
    assert_eq!(archive::layer(b"{\"parent\": \"x\"}").unwrap().0.as_deref(), Some("x"));
}

proptest! {
    /// Parsing never panics, whatever a registry sends.
    #[test]
    fn parsing_never_panics(text in "[\\[\\]{}\":,a-zA-Z0-9]{0,200}", at in 0usize..400, byte: u8) {
        let _ = Document::parse(text.as_bytes());
        let _ = LegacyImage::signed_part(text.as_bytes());
        let mut near = schema_1().to_string().into_bytes();
        if let Some(changed) = near.get_mut(at) {
            *changed = byte;
        }
        let _ = Document::parse(&near);
        let _ = Configuration::parse(&near, &Platform::of_this_program());
    }
}
