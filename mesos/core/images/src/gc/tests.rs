use proptest::prelude::*;
use serde_json::json;

use super::*;

fn name(text: &str) -> ImageName {
    ImageName::parse(text, &Source::default()).unwrap()
}

fn layer(number: u8) -> LayerId {
    format!("{number:064x}").parse().unwrap()
}

fn layers(numbers: &[u8]) -> Vec<LayerId> {
    numbers.iter().map(|number| layer(*number)).collect()
}

/// Builds an inventory from each image's name, layers and last use. Layer `n` has a size of 2^(n-1) bytes.
fn inventory(images: &[(&str, &[u8], u64)], uses: Vec<Use>) -> Inventory {
    let image = |(text, numbers, secs): &(&str, &[u8], u64)| {
        let last_used = Time::EPOCH + Duration::from_secs(*secs);
        (name(text), StoredImage { digest: None, layers: layers(numbers), last_used })
    };
    let sizes = (1..=8).map(|number| (layer(number), 1 << (number - 1)));
    Inventory { images: images.iter().map(image).collect(), layers: sizes.collect(), uses }
}

fn used(by: &str, image: Option<&str>, numbers: &[u8]) -> Use {
    Use {
        by: KeepReason::Container(by.into()),
        image: image.map(name),
        layers: layers(numbers).into_iter().collect(),
    }
}

const ALL: &[(&str, &[u8], u64)] = &[("a", &[1, 2], 30), ("b", &[1, 3], 10), ("c", &[4, 5, 6, 7, 8], 20)];

#[test]
fn unused_images_and_layers_are_removed() {
    let plan = plan(&inventory(ALL, Vec::new()), &BTreeSet::new(), None);
    assert_eq!(
        plan.images.iter().map(|(name, _)| name.clone()).collect::<Vec<_>>(),
        [name("b"), name("c"), name("a")]
    );
    assert_eq!((plan.freed_bytes, plan.layers.len()), (255, 8));
    assert!(plan.kept.is_empty() && plan.held.is_empty());
}

#[test]
fn containers_keep_their_image_and_its_layers() {
    let uses = vec![used("c1", Some("a"), &[1, 2]), used("c2", Some("a"), &[1, 2])];
    let plan = plan(&inventory(ALL, uses), &[name("c")].into(), None);
    assert_eq!(plan.images, [(name("b"), 5)]);
    assert_eq!(plan.layers, layers(&[3]));
    let containers = [KeepReason::Container("c1".into()), KeepReason::Container("c2".into())];
    let kept = [(name("c"), 248, [KeepReason::Excluded].into()), (name("a"), 3, containers.into())];
    assert_eq!(plan.kept, kept);
}

#[test]
fn exclusion_holds_under_the_other_names_of_an_image() {
    let [old, new] = [b"old", b"new"].map(|text| Digest::of(text));
    let names =
        ["a:1".into(), format!("a:1@{old}"), format!("a:1@{new}"), format!("a@{new}"), format!("b:1@{new}")];
    let images: Vec<_> =
        names.iter().zip(0..).map(|(name, secs)| (name.as_str(), &[1u8][..], secs)).collect();
    let mut all = inventory(&images, Vec::new());
    all.images.get_mut(&name("a:1")).unwrap().digest = Some(old.clone());
    for (excluded, expected) in [
        ("a:1".to_owned(), &[0, 2][..]),
        ("a:2".to_owned(), &[]),
        ("b:1".to_owned(), &[4]),
        (format!("a@{old}"), &[0, 1]),
        (format!("a:2@{new}"), &[2, 3]),
    ] {
        let kept = plan(&all, &[name(&excluded)].into(), None).kept.into_iter().map(|(name, ..)| name);
        let expected: Vec<_> = expected.iter().map(|index: &usize| name(&names[*index])).collect();
        assert_eq!(kept.collect::<Vec<_>>(), expected, "{excluded}");
    }
}

#[test]
fn layers_of_a_replaced_image_are_kept_for_its_containers() {
    // The container was created from an earlier version of "a".
    let mut all = inventory(ALL, vec![used("c1", None, &[8])]);
    all.images.remove(&name("c"));
    let plan = plan(&all, &BTreeSet::new(), None);
    assert_eq!(plan.held, [(layer(8), 128, [KeepReason::Container("c1".into())].into())]);
    assert!(!plan.layers.contains(&layer(8)) && plan.layers.contains(&layer(7)));
}

#[test]
fn least_recently_used_images_are_removed_until_enough_is_freed() {
    let removed = |wanted| {
        let plan = plan(&inventory(ALL, Vec::new()), &BTreeSet::new(), Some(wanted));
        (plan.images.len(), plan.freed_bytes, plan.kept.len())
    };
    assert_eq!(removed(0), (0, 0, 3));
    assert_eq!(removed(1), (1, 4, 2));
    assert_eq!(removed(5), (2, 252, 1));
    assert_eq!(removed(1000), (3, 255, 0));
}

#[test]
fn config_is_parsed_and_misspelled_fields_get_a_suggestion() {
    let source = Source::default();
    let config = json!({
        "image_disk_headroom": 0.1,
        "image_disk_watch_interval": {"nanoseconds": 3_600_000_000_000u64},
        "excluded_images": [{"type": "DOCKER", "docker": {"name": "busybox"}}],
    });
    let read = GcConfig::from_json(&config, &source).unwrap();
    assert_eq!(read.watch_interval, Duration::from_secs(3600));
    assert_eq!(read.excluded, [name("busybox")].into());
    let changed = |field: &str, value: Value| {
        let mut config = config.clone();
        config[field] = value;
        GcConfig::from_json(&config, &source).unwrap_err()
    };
    for (field, value, text) in [
        ("image_disk_headrom", json!(1), "did you mean 'image_disk_headroom'?"),
        ("image_disk_watch_interval", json!({"nanosecond": 1}), "did you mean 'nanoseconds'?"),
        ("excluded_images", json!([{"docker": {"nam": "x"}}]), "'excluded_images[0].docker.nam' is unknown"),
        ("excluded_images", json!([{"type": "APPC"}]), "must have type DOCKER"),
        ("image_disk_headroom", json!(1.5), "must be between 0 and 1"),
        ("image_disk_watch_interval", json!({"nanoseconds": -1}), "must be at least one millisecond"),
    ] {
        let error = changed(field, value);
        assert!(error.contains(text), "{error}");
    }
    assert!(GcConfig::from_json(&json!({}), &source).unwrap_err().contains("image_disk_headroom"));
}

proptest! {
    /// For any inventory, a layer is removed if and only if nothing needs it.
    #[test]
    fn exactly_the_unneeded_layers_are_removed(
        images in prop::collection::vec((prop::collection::vec(1u8..9, 1..4), 0u64..9), 0..6),
        uses in prop::collection::vec((prop::option::of(0usize..6), prop::collection::vec(1u8..9, 0..4)), 0..4),
        excluded in prop::collection::btree_set(0usize..6, 0..3),
        wanted in prop::option::of(0u64..300),
    ) {
        let called = |index: usize| format!("i{index}");
        let names: Vec<String> = (0..images.len()).map(called).collect();
        let images: Vec<(&str, &[u8], u64)> =
            names.iter().zip(&images).map(|(name, (layers, secs))| (name.as_str(), layers.as_slice(), *secs)).collect();
        let uses = uses.iter().map(|(image, layers)| {
            let image = image.map(called);
            let own = images.iter().find(|(name, ..)| Some(*name) == image.as_deref()).map_or(&[][..], |found| found.1);
            used("c", image.as_deref(), &[layers, own].concat())
        });
        let inventory = inventory(&images, uses.collect());
        let excluded: BTreeSet<ImageName> = excluded.into_iter().map(|index| name(&called(index))).collect();
        let plan = plan(&inventory, &excluded, wanted);
        let gone: BTreeSet<&LayerId> = plan.layers.iter().collect();
        prop_assert_eq!(gone.len(), plan.layers.len());
        let mut needed: BTreeSet<&LayerId> = inventory.uses.iter().flat_map(|used| &used.layers).collect();
        needed.extend(plan.kept.iter().flat_map(|(name, ..)| &inventory.images[name].layers));
        for layer in inventory.layers.keys() {
            prop_assert_eq!(gone.contains(layer), !needed.contains(layer));
        }
        prop_assert_eq!(plan.freed_bytes, plan.layers.iter().map(|layer| inventory.layers[layer]).sum::<u64>());
        prop_assert_eq!(plan.images.len() + plan.kept.len(), inventory.images.len());
    }
}
