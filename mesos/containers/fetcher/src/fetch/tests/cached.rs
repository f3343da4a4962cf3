//! Fetching with a cache.

use super::*;
use crate::Cache;
use crate::os::Channel;

/// A cache and a directory of files to fetch.
struct Fixture {
    cache: Cache,
    directory: TempDir,
}

impl Fixture {
    fn new(size_max: u64) -> Self {
        let directory = TempDir::new().unwrap();
        Self { cache: Cache { directory: directory.path().join("cache"), size_max }, directory }
    }

    fn publish(&self, name: &str, content: impl AsRef<[u8]>) -> Uri {
        let path = self.directory.path().join(name);
        fs::write(&path, content).unwrap();
        mesos_os::set_mode(&path, 0o750).unwrap();
        Uri { cache: Some(true), ..uri(path.display()) }
    }

    async fn fetch(&self, user: &'static str, uris: &[&Uri]) -> Result<Sandbox, FetchError> {
        let (near, far) = Channel::pair().unwrap();
        let (cache, sandbox) = (self.cache.clone(), Sandbox::new());
        let served = thread::spawn(move || drop(cache.serve(far, user)));
        let plan = sandbox.plan(uris.iter().copied().cloned().collect());
        let fetched = fetch(&plan, Some(CacheLink::new(near)), |_| {}).await;
        served.join().unwrap();
        fetched.map(|()| sandbox)
    }
}

#[cfg(unix)]
#[tokio::test]
async fn cached_uri_is_fetched_once_per_user() {
    let fixture = Fixture::new(100);
    let file = fixture.publish("f", "old");
    fixture.fetch("ann", &[&Uri { executable: Some(true), ..file.clone() }]).await.unwrap();
    fixture.publish("f", "new");
    let fresh = Uri { cache: None, output_file: Some("fresh".into()), ..file.clone() };
    let again = fixture.fetch("ann", &[&fresh, &file]).await.unwrap();
    assert_eq!((again.read("f"), again.mode("f"), again.read("fresh")), ("old".into(), 0o750, "new".into()));
    assert_eq!(fixture.fetch("bob", &[&file]).await.unwrap().read("f"), "new");
}

#[cfg(unix)]
#[tokio::test]
async fn cached_archive_leaves_only_its_content() {
    let fixture = Fixture::new(10_000);
    let archive = fixture.publish("a.tar", tarball("inside", "text"));
    let namesake = fixture.publish("b.tar", tarball("b.tar", "inner"));
    for _ in 0..2 {
        let sandbox = fixture.fetch("ann", &[&archive, &namesake]).await.unwrap();
        assert_eq!([sandbox.read("inside"), sandbox.read("b.tar")], ["text", "inner"]);
        assert!(!sandbox.0.path().join("a.tar").exists());
    }
}

#[tokio::test]
async fn fetch_succeeds_if_the_cache_is_too_small_or_broken() {
    let (small, broken) = (Fixture::new(2), Fixture::new(100));
    broken.publish("cache", "no directory");
    for fixture in [&small, &broken] {
        let sandbox = fixture
            .fetch("ann", &[&fixture.publish("f", "large"), &fixture.publish("g", "s")])
            .await
            .unwrap();
        assert_eq!([sandbox.read("f"), sandbox.read("g")], ["large", "s"]);
    }
    assert_eq!(small.cache.size().unwrap(), 1);
}

#[tokio::test]
async fn file_with_a_checksum_mismatch_is_neither_cached_nor_served_from_the_cache() {
    let fixture = Fixture::new(100);
    let mut file = fixture.publish("f", "bad");
    file.value += &format!("#sha256={SHA256_OF_ABC}");
    assert!(matches!(
        fixture.fetch("ann", &[&file]).await,
        Err(FetchError { source: ItemError::ChecksumMismatch { .. }, .. })
    ));
    assert_eq!(fixture.cache.size().unwrap(), 0);
    fixture.publish("f", "abc");
    fixture.fetch("ann", &[&file]).await.unwrap();
    let entry = fs::read_dir(fixture.cache.directory.join("cached")).unwrap().next().unwrap();
    fs::write(entry.unwrap().path(), "rot").unwrap();
    assert_eq!(fixture.fetch("ann", &[&file]).await.unwrap().read("f"), "abc");
}
