//! Pruning of unused images.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use mesos_api::v1::ContainerId;
use mesos_images::gc::{GcConfig, KeepReason};
use mesos_images::{ImageName, Source};
use mesos_provisioner::Prune;

use crate::fixture::{self, check, is_empty, run, shared};

fixture::tests![
    prune_removes_only_unused_images,
    full_disk_removes_images,
    containers_without_records_keep_their_layers,
    prune_fails_before_recovery,
    id_of_a_terminated_container_is_reusable_after_recovery,
];

fn name(text: &str) -> ImageName {
    ImageName::parse(text, &Source::default()).unwrap()
}

fn prune_removes_only_unused_images() {
    let Some(shared) = shared() else { return };
    let host = shared.registry.host();
    let names = ["used", "excluded", "free"].map(|name| format!("{host}/prune/{name}:1"));
    shared.registry.push(&shared.image, "prune/used:1", "v2s2");
    // Schema 1 gives these images layers that the used image does not share.
    for name in ["excluded", "free"] {
        shared.registry.push(&shared.image, &format!("prune/{name}:1"), "v2s1");
    }
    run(
        |_| (),
        |f| async {
            let nested = ContainerId { value: "child".into(), parent: Some(Box::new("root".into())) };
            let used = f.provisioner.provision(&nested, fixture::docker(&names[0])).await.unwrap();
            for other in &names[1..] {
                f.provision("gone", other).await.unwrap();
            }
            f.provisioner.destroy(&"gone".into()).await.unwrap();
            assert_eq!((f.layers(), f.images().await.len()), (4, 3));

            let prune = Prune { excluded: [name(&names[1])].into(), ..Prune::default() };
            let dry = f.provisioner.prune(Prune { dry_run: true, ..prune.clone() }).await.unwrap();
            assert_eq!((f.layers(), f.images().await.len()), (4, 3));
            let report = f.provisioner.prune(prune).await.unwrap();
            assert_eq!(report, dry);
            assert_eq!(
                report.removed.iter().map(|(name, _)| name.to_string()).collect::<Vec<_>>(),
                [names[2].clone()]
            );
            // The removed image shares all its layers with the excluded one.
            assert_eq!(report.freed_bytes, 0);
            let kept: BTreeSet<_> =
                report.kept.iter().map(|(name, _, reasons)| (name.to_string(), reasons.clone())).collect();
            let expected = [
                (names[0].clone(), [KeepReason::Container("root.child".into())].into()),
                (names[1].clone(), [KeepReason::Excluded].into()),
            ];
            assert_eq!(kept, expected.into());

            let report = f.provisioner.prune(Prune::default()).await.unwrap();
            assert!(report.freed_bytes > 100_000);
            assert_eq!(f.images().await, [names[0].clone()]);
            assert_eq!(f.layers(), 2);
            check(&used);
            f.provisioner.destroy(&"root".into()).await.unwrap();
            f.provisioner.prune(Prune::default()).await.unwrap();
            assert_eq!((f.layers(), f.images().await.len()), (0, 0));
            while !is_empty(&f.options.store_dir.join("gc")) {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            f
        },
    );
}

fn full_disk_removes_images() {
    let Some(shared) = shared() else { return };
    let [image, other] =
        ["test/image:1", "full/other:1"].map(|name| format!("{}/{name}", shared.registry.host()));
    shared.registry.push(&shared.image, "full/other:1", "v2s1");
    // A headroom of 1.0 can never be met, so every check prunes.
    let gc = GcConfig { headroom: 1.0, watch_interval: Duration::from_millis(20), excluded: BTreeSet::new() };
    run(
        |options| options.gc = Some(gc),
        |f| async {
            let made = f.provision("a", &image).await.unwrap();
            f.provision("b", &other).await.unwrap();
            f.provisioner.destroy(&"b".into()).await.unwrap();
            while f.images().await.len() > 1 {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            // The prune that removed the unused image kept the one in use.
            check(&made);
            assert_eq!(f.images().await, std::slice::from_ref(&image));
            f.provisioner.destroy(&"a".into()).await.unwrap();
            while f.layers() > 0 || !f.images().await.is_empty() {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            f
        },
    );
}

fn containers_without_records_keep_their_layers() {
    let Some(shared) = shared() else { return };
    let image = format!("{}/test/image:1", shared.registry.host());
    run(
        |_| (),
        |f| async {
            f.provision("old", &image).await.unwrap();
            let directory = f.options.provisioner_dir.join("containers/old");
            let f = f.restarted().await;
            let files = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
            let records: Vec<_> = files.filter(|path| path.is_file()).collect();
            assert_eq!(records.len(), 1);
            fs::remove_file(&records[0]).unwrap();
            f.provisioner.recover(vec!["old".into()]).await.unwrap();
            let report = f.provisioner.prune(Prune::default()).await.unwrap();
            assert_eq!((f.layers(), report.freed_bytes), (2, 0));
            assert!(
                report
                    .held
                    .iter()
                    .all(|(_, keepers)| *keepers == [KeepReason::Container("old".into())].into())
            );
            f.provisioner.destroy(&"old".into()).await.unwrap();
            f.provisioner.prune(Prune::default()).await.unwrap();
            assert_eq!(f.layers(), 0);
            f
        },
    );
}

fn prune_fails_before_recovery() {
    run(
        |_| (),
        |f| async {
            let f = f.restarted().await;
            let error = f.provisioner.prune(Prune::default()).await.unwrap_err().to_string();
            assert!(error.contains("container recovery has not finished yet"), "{error}");
            f
        },
    );
}

fn id_of_a_terminated_container_is_reusable_after_recovery() {
    let Some(shared) = shared() else { return };
    let image = format!("{}/test/image:1", shared.registry.host());
    run(
        |_| (),
        |f| async {
            let before = f.provision("c", &image).await.unwrap();
            let f = f.restarted().await;
            f.provisioner.recover(Vec::new()).await.unwrap();
            assert!(!before.rootfs.exists());
            check(&f.provision("c", &image).await.unwrap());
            f
        },
    );
}
