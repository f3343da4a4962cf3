//! Debian's etcd and ZooKeeper on loopback.

use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

const ZOOKEEPER_CLASSES: &str = "/usr/share/java/zookeeper.jar";

/// Kills the server when its standard input closes, which also happens if the tests are killed.
const WRAPPER: &str = r#""$@" >server.log 2>&1 & echo $! >pid; read -r _; kill -9 $!; wait"#;

pub(crate) struct Engine {
    scheme: &'static str,
    pub(crate) address: String,
    command: Vec<String>,
    wrapper: Option<Child>,
    directory: TempDir,
}

/// Returns ports below the range from which the kernel picks those of outgoing connections.
fn free_ports<const N: usize>() -> [u16; N] {
    static NEXT: std::sync::atomic::AtomicU16 = std::sync::atomic::AtomicU16::new(0);
    let candidate = || {
        9000 + (std::process::id() % 25) as u16 * 40 + NEXT.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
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

/// Returns the program in `MESOS_TEST_ETCD`, or else the one on the `PATH`. `etcdctl` is beside it.
fn etcd_program() -> String {
    std::env::var("MESOS_TEST_ETCD").unwrap_or_else(|_| "etcd".to_owned())
}

impl Engine {
    pub(crate) fn etcd() -> Option<Self> {
        Self::etcd_with("http", &[])
    }

    pub(crate) fn etcd_with(protocol: &str, flags: &[&str]) -> Option<Self> {
        let mut etcd = Self::prepare_etcd()?;
        etcd.command.extend([
            format!("--listen-client-urls={protocol}://{}", etcd.address),
            format!("--advertise-client-urls={protocol}://{}", etcd.address),
        ]);
        let common = ["--listen-peer-urls=http://127.0.0.1:0", "--data-dir=data", "--bcrypt-cost=4"];
        etcd.command.extend(common.iter().chain(flags).map(|flag| (*flag).to_owned()));
        etcd.start();
        Some(etcd)
    }

    /// Starts an etcd cluster of three servers.
    pub(crate) fn etcd_trio() -> Option<[Self; 3]> {
        let peers = free_ports::<3>().map(|port| format!("http://127.0.0.1:{port}"));
        let all = format!("--initial-cluster=0={},1={},2={}", peers[0], peers[1], peers[2]);
        let start = |index: usize| {
            let name = format!("--name={index}");
            let listened = format!("--listen-peer-urls={}", peers[index]);
            let advertised = format!("--initial-advertise-peer-urls={}", peers[index]);
            Self::etcd_with("http", &[&name, &listened, &advertised, &all])
        };
        Some([start(0)?, start(1)?, start(2)?])
    }

    pub(crate) fn etcd_with_config_file() -> Option<Self> {
        let mut etcd = Self::prepare_etcd()?;
        let settings = format!(
            "listen-client-urls: http://{0}\nadvertise-client-urls: http://{0}\n\
             listen-peer-urls: http://127.0.0.1:0\ndata-dir: data\nbcrypt-cost: 4\n",
            etcd.address
        );
        std::fs::write(etcd.file("etcd.yml"), settings).unwrap();
        etcd.command.push("--config-file=etcd.yml".to_owned());
        etcd.start();
        Some(etcd)
    }

    fn prepare_etcd() -> Option<Self> {
        if Command::new(etcd_program()).arg("--version").output().is_err() {
            return skip("etcd-server");
        }
        let [port] = free_ports();
        Some(Self::prepare("etcd", port, &[&etcd_program()]))
    }

    pub(crate) fn zookeeper() -> Option<Self> {
        if !Path::new(ZOOKEEPER_CLASSES).exists() {
            return skip("zookeeper");
        }
        let main = "org.apache.zookeeper.server.ZooKeeperServerMain";
        let command =
            ["java", "-Xmx192m", "-XX:TieredStopAtLevel=1", "-cp", ZOOKEEPER_CLASSES, main, "./zoo.cfg"];
        let [port] = free_ports();
        let mut zookeeper = Self::prepare("zk", port, &command);
        let settings = format!(
            "tickTime=250\ndataDir=./data\nclientPortAddress=127.0.0.1\nclientPort={port}\nmaxSessionTimeout=60000\n\
             admin.enableServer=false\nforceSync=no\n"
        );
        std::fs::write(zookeeper.file("zoo.cfg"), settings).unwrap();
        zookeeper.start();
        Some(zookeeper)
    }

    fn prepare(scheme: &'static str, port: u16, command: &[&str]) -> Self {
        Self {
            scheme,
            address: format!("127.0.0.1:{port}"),
            command: command.iter().map(|word| (*word).to_owned()).collect(),
            wrapper: None,
            directory: tempfile::tempdir().unwrap(),
        }
    }

    /// Returns once the server listens, which is before it serves.
    pub(crate) fn start(&mut self) {
        let mut wrapper = Command::new("sh");
        wrapper.args(["-c", WRAPPER, "sh"]).args(&self.command).current_dir(&self.directory);
        self.wrapper = Some(wrapper.stdin(Stdio::piped()).spawn().unwrap());
        let deadline = Instant::now() + Duration::from_secs(90);
        while TcpStream::connect(&self.address).is_err() {
            assert!(Instant::now() < deadline, "the server has not started: {}", self.log());
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    pub(crate) fn kill(&mut self) {
        if let Some(mut wrapper) = self.wrapper.take() {
            // This closes its standard input first.
            let _ = wrapper.wait();
        }
    }

    pub(crate) fn signal(&self, name: &str) {
        let mut kill = Command::new("sh");
        kill.args(["-c", &format!("kill -{name} $(cat pid)")]).current_dir(&self.directory);
        assert!(kill.status().unwrap().success());
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("{}://{}{path}", self.scheme, self.address)
    }

    pub(crate) fn log(&self) -> String {
        std::fs::read_to_string(self.file("server.log")).unwrap_or_default()
    }

    fn file(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Runs `etcdctl` in the server's directory, and returns its output. Spaces separate the arguments.
    pub(crate) async fn etcdctl(&self, arguments: &str) -> String {
        let mut command = tokio::process::Command::new(format!("{}ctl", etcd_program()));
        command.args(["--endpoints", &self.address, "--dial-timeout=60s", "--command-timeout=60s"]);
        command.args(arguments.split_whitespace()).env("ETCDCTL_API", "3").current_dir(&self.directory);
        let output = command.output().await.expect("install Debian's 'etcd-client'");
        assert!(output.status.success(), "{arguments}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    /// Restarts etcd from a snapshot that `etcdctl` has saved.
    pub(crate) async fn restore(&mut self, snapshot: &str) {
        self.kill();
        std::fs::remove_dir_all(self.file("data")).unwrap();
        self.etcdctl(&format!("snapshot restore {snapshot} --data-dir data")).await;
        self.start();
    }
}

impl Drop for Engine {
    fn drop(&mut self) {
        self.kill();
    }
}
