//! A real ZooKeeper ensemble.

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddrV4, TcpStream};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;

/// The class path of Debian's package. Its manifest omits the Netty archives that TLS requires.
const CLASSES: [&str; 5] = [
    "/usr/share/java/zookeeper.jar",
    "/usr/share/java/slf4j-simple.jar",
    "/usr/share/java/netty-codec.jar",
    "/usr/share/java/netty-resolver.jar",
    "/usr/share/java/netty-transport-native-unix-common.jar",
];

/// Timeout for the servers to start serving.
const START_TIMEOUT: Duration = Duration::from_secs(90);

/// Timeout for a server to respond to a status request.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(3);

/// A wrapper script that starts a program, prints its PID and kills it when standard input closes, which also
/// happens if the tests are killed.
const WRAPPER: &str = r#""$@" >server.log 2>&1 & echo $!; read -r _; kill -9 $!; wait"#;

/// ZooKeeper servers on free loopback ports, stopped on drop. The tick is half a second, which allows
/// one-second sessions.
#[derive(Debug)]
pub struct ZooKeeper {
    servers: Vec<Server>,
    /// Outlives the servers.
    directory: TempDir,
}

#[derive(Debug)]
struct Server {
    number: usize,
    address: SocketAddrV4,
    pid: Pid,
    wrapper: Child,
    /// Closing this stops the server.
    pipe: Option<ChildStdin>,
}

impl ZooKeeper {
    /// Starts an ensemble of `count` servers, or reports a skip and returns `None` if ZooKeeper is not
    /// installed.
    ///
    /// # Panics
    ///
    /// Panics if the servers do not start serving in time.
    pub fn start(count: usize) -> Option<Self> {
        Self::start_at(Ipv4Addr::LOCALHOST, count)
    }

    /// Like [`start`](Self::start), but accepts clients on another local address.
    ///
    /// # Panics
    ///
    /// Panics if the servers do not start serving in time.
    pub fn start_at(ip: Ipv4Addr, count: usize) -> Option<Self> {
        Self::start_with(ip, count, "")
    }

    /// Like [`start_at`](Self::start_at), with further lines in each server's configuration. If they mention SASL, the
    /// user `mesos` has the password `sesame`.
    ///
    /// # Panics
    ///
    /// Panics if the servers do not start serving in time.
    pub fn start_with(ip: Ipv4Addr, count: usize, settings: &str) -> Option<Self> {
        if CLASSES.iter().any(|path| !Path::new(path).exists()) {
            crate::skip("ZooKeeper is missing; install Debian's 'zookeeper'");
            return None;
        }
        let directory =
            tempfile::Builder::new().prefix("zookeeper-").tempdir().expect("a temporary directory");
        let ports: Vec<[u16; 3]> = (0..count).map(|_| [(); 3].map(|()| crate::free_port())).collect();
        let servers =
            (0..count).map(|number| Server::start(directory.path(), ip, &ports, number, settings)).collect();
        let ensemble = Self { servers, directory };
        ensemble.servers.iter().for_each(Server::until_serving);
        Some(ensemble)
    }

    /// Returns a three-server ensemble shared by concurrent tests, each under its own path. It stops when the
    /// last test releases it.
    pub fn shared() -> Option<Arc<Self>> {
        static SHARED: Mutex<Weak<ZooKeeper>> = Mutex::new(Weak::new());
        let mut shared = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(running) = shared.upgrade() {
            return Some(running);
        }
        let started = Arc::new(Self::start(3)?);
        *shared = Arc::downgrade(&started);
        Some(started)
    }

    /// Returns a URL of the form `zk://127.0.0.1:PORT,127.0.0.1:PORT/path`.
    pub fn url(&self, path: &str) -> String {
        let servers: Vec<_> = self.servers.iter().map(|server| server.address.to_string()).collect();
        format!("zk://{}{path}", servers.join(","))
    }

    /// Kills the ensemble's leader, which disconnects every client, and waits until the other servers are
    /// serving again.
    ///
    /// # Panics
    ///
    /// Panics if there is no leader, or if the others do not recover in time.
    pub fn kill_leader(&mut self) {
        let leader =
            |servers: &[Server]| servers.iter().position(|server| server.status_contains("Mode: leader"));
        drop(self.servers.remove(leader(&self.servers).expect("the ensemble has no leader")));
        let deadline = Instant::now() + START_TIMEOUT;
        while leader(&self.servers).is_none() {
            assert!(Instant::now() < deadline, "timed out waiting for ZooKeeper to elect a new leader");
            std::thread::sleep(Duration::from_millis(20));
        }
        self.servers.iter().for_each(Server::until_serving);
    }

    /// Kills and restarts one server after another, waiting each time until all are serving again.
    ///
    /// # Panics
    ///
    /// Panics if the servers do not start serving in time.
    pub fn restart_each(&mut self) {
        for _ in 0..self.servers.len() {
            let Server { number, address, .. } = self.servers[0];
            drop(self.servers.remove(0));
            self.servers.push(Server::launch(self.directory.path(), number, address));
            self.servers.iter().for_each(Server::until_serving);
        }
    }

    /// Sends a signal, such as SIGSTOP, to all servers.
    ///
    /// # Panics
    ///
    /// Panics if a server has exited.
    pub fn signal(&self, signal: Signal) {
        self.servers.iter().for_each(|server| kill(server.pid, signal).expect("a running server"));
    }
}

impl Server {
    fn start(directory: &Path, ip: Ipv4Addr, ports: &[[u16; 3]], number: usize, settings: &str) -> Self {
        let own = directory.join(number.to_string());
        fs::create_dir(&own).expect("a directory");
        let [port, ..] = ports[number];
        let mut config = format!(
            "tickTime=500\ninitLimit=20\nsyncLimit=10\nmaxSessionTimeout=60000\nmaxClientCnxns=0\n\
             dataDir={}\nclientPort={port}\nclientPortAddress={ip}\nadmin.enableServer=false\n\
             4lw.commands.whitelist=*\n{settings}",
            own.display(),
        );
        if ports.len() > 1 {
            for (other, [_, quorum, election]) in ports.iter().enumerate() {
                config.push_str(&format!("server.{other}=127.0.0.1:{quorum}:{election}\n"));
            }
        }
        fs::write(own.join("zoo.cfg"), config).expect("a file");
        let logins =
            r#"Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_mesos="sesame"; };"#;
        if settings.contains("SASL") {
            fs::write(own.join("jaas.conf"), logins).expect("a file");
        }
        fs::write(own.join("myid"), number.to_string()).expect("a file");
        Self::launch(directory, number, SocketAddrV4::new(ip, port))
    }

    fn launch(directory: &Path, number: usize, address: SocketAddrV4) -> Self {
        let own = directory.join(number.to_string());
        let mut wrapper = Command::new("sh")
            .args(["-c", WRAPPER, "sh", "java", "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"])
            .args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", &CLASSES.join(":")])
            .args(own.join("jaas.conf").exists().then_some("-Djava.security.auth.login.config=jaas.conf"))
            .args(["org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg"])
            .current_dir(&own)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(own.join("keeper.log")).expect("a file"))
            .spawn()
            .expect("failed to start the shell");
        let mut pid = String::new();
        let output = wrapper.stdout.take().expect("a pipe");
        BufReader::new(output).read_line(&mut pid).expect("failed to read the process ID");
        let pid = Pid::from_raw(pid.trim().parse().expect("a process id"));
        Self { number, address, pid, pipe: wrapper.stdin.take(), wrapper }
    }

    fn until_serving(&self) {
        let deadline = Instant::now() + START_TIMEOUT;
        while !self.status_contains("Mode: ") {
            assert!(
                Instant::now() < deadline,
                "timed out waiting for ZooKeeper at {} to start serving",
                self.address
            );
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    fn status_contains(&self, text: &str) -> bool {
        let ask = || {
            let mut stream = TcpStream::connect(self.address)?;
            // A server that is starting may accept the request and never respond.
            stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
            stream.write_all(b"srvr")?;
            stream.shutdown(Shutdown::Write)?;
            let mut response = String::new();
            stream.read_to_string(&mut response).map(|_| response)
        };
        ask().is_ok_and(|response| response.contains(text))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.pipe = None;
        // This fails only if the shell was already reaped.
        let _ = self.wrapper.wait();
    }
}
