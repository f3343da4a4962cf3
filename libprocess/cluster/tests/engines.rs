//! Debian's etcd and ZooKeeper on loopback.

use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

const ZOOKEEPER_CLASSES: &str = "/usr/share/java/zookeeper.jar";

/// Kills the server when its standard input closes, which also happens if the tests are killed.
const WRAPPER: &str = r#""$@" >server.log 2>&1 & read -r _; kill -9 $!; wait"#;

pub(crate) struct Engine {
    scheme: &'static str,
    pub(crate) address: String,
    wrapper: Child,
    _directory: TempDir,
}

/// Returns ports below the range from which the kernel picks those of outgoing connections.
fn free_ports<const N: usize>() -> [u16; N] {
    static NEXT: std::sync::atomic::AtomicU16 = std::sync::atomic::AtomicU16::new(0);
    let candidate = || {
        9000 + (std::process::id() % 50) as u16 * 20 + NEXT.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
    };
    [(); N].map(|()| {
        std::iter::repeat_with(candidate)
            .find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok())
            .unwrap()
    })
}

fn skip<T>(package: &str) -> Option<T> {
    assert!(std::env::var_os("MESOS_TEST_SKIP_FORBIDDEN").is_none(), "install Debian's '{package}'");
    eprintln!("skipped: install Debian's '{package}'");
    None
}

impl Engine {
    /// Uses the program in `MESOS_TEST_ETCD`, or else the one on the `PATH`.
    pub(crate) fn etcd() -> Option<Self> {
        let program = std::env::var("MESOS_TEST_ETCD").unwrap_or_else(|_| "etcd".to_owned());
        if Command::new(&program).arg("--version").output().is_err() {
            return skip("etcd-server");
        }
        let [client, peer] = free_ports();
        let url = format!("http://127.0.0.1:{client}");
        let peers = format!("--listen-peer-urls=http://127.0.0.1:{peer}");
        let command = [&program, "--listen-client-urls", &url, "--advertise-client-urls", &url, &peers];
        Some(Self::start("etcd", client, tempfile::tempdir().unwrap(), &command))
    }

    pub(crate) fn zookeeper() -> Option<Self> {
        if !Path::new(ZOOKEEPER_CLASSES).exists() {
            return skip("zookeeper");
        }
        let ([port], directory) = (free_ports(), tempfile::tempdir().unwrap());
        let settings = format!(
            "tickTime=250\ndataDir=./data\nclientPortAddress=127.0.0.1\nclientPort={port}\nmaxSessionTimeout=60000\n\
             admin.enableServer=false\nforceSync=no\n"
        );
        std::fs::write(directory.path().join("zoo.cfg"), settings).unwrap();
        let main = "org.apache.zookeeper.server.ZooKeeperServerMain";
        let command =
            ["java", "-Xmx192m", "-XX:TieredStopAtLevel=1", "-cp", ZOOKEEPER_CLASSES, main, "./zoo.cfg"];
        Some(Self::start("zk", port, directory, &command))
    }

    fn start(scheme: &'static str, port: u16, directory: TempDir, command: &[&str]) -> Self {
        let mut wrapper = Command::new("sh");
        wrapper.args(["-c", WRAPPER, "sh"]).args(command).current_dir(directory.path()).stdin(Stdio::piped());
        let (address, wrapper) = (format!("127.0.0.1:{port}"), wrapper.spawn().unwrap());
        let deadline = Instant::now() + Duration::from_secs(90);
        while TcpStream::connect(&address).is_err() {
            let log = || std::fs::read_to_string(directory.path().join("server.log"));
            assert!(Instant::now() < deadline, "the server has not started: {:?}", log());
            std::thread::sleep(Duration::from_millis(50));
        }
        Self { scheme, address, wrapper, _directory: directory }
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("{}://{}{path}", self.scheme, self.address)
    }
}

impl Drop for Engine {
    fn drop(&mut self) {
        // This closes its standard input first.
        let _ = self.wrapper.wait();
    }
}
