//! A real ZooKeeper.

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

/// Where Debian's package has it.
const CLASSES: [&str; 2] = ["/usr/share/java/zookeeper.jar", "/usr/share/java/slf4j-simple.jar"];

/// How long the servers may take to serve.
const START_MAX: Duration = Duration::from_secs(90);

/// How long a server may take to say how it is.
const ANSWER_MAX: Duration = Duration::from_secs(3);

/// Starts a program, tells its process id, and kills it when our end of the pipe is closed: also when the tests are
/// killed.
const KEEPER: &str = r#""$@" >server.log 2>&1 & echo $!; read -r _; kill -9 $!; wait"#;

/// Servers of ZooKeeper on free ports of the loopback address, ended when this is dropped. Their ticks last half a
/// second, so that sessions of one second are possible.
#[derive(Debug)]
pub struct ZooKeeper {
    servers: Vec<Server>,
    /// Outlives the servers.
    _directory: TempDir,
}

#[derive(Debug)]
struct Server {
    address: SocketAddrV4,
    pid: Pid,
    keeper: Child,
    /// Open for as long as the server is to run.
    pipe: Option<ChildStdin>,
}

impl ZooKeeper {
    /// Starts so many servers that work together. None where ZooKeeper is not installed, which is said.
    ///
    /// # Panics
    ///
    /// Panics when they do not serve in time.
    pub fn start(count: usize) -> Option<Self> {
        Self::start_at(Ipv4Addr::LOCALHOST, count)
    }

    /// Like [`start`](Self::start), for clients at another address of this machine.
    ///
    /// # Panics
    ///
    /// Panics when they do not serve in time.
    pub fn start_at(ip: Ipv4Addr, count: usize) -> Option<Self> {
        if CLASSES.iter().any(|path| !Path::new(path).exists()) {
            crate::skip("there is no ZooKeeper: it is Debian's package 'zookeeper'");
            return None;
        }
        let directory =
            tempfile::Builder::new().prefix("zookeeper-").tempdir().expect("a temporary directory");
        let ports: Vec<[u16; 3]> = (0..count).map(|_| [(); 3].map(|()| crate::free_port())).collect();
        let servers = (0..count).map(|number| Server::start(directory.path(), ip, &ports, number)).collect();
        let ensemble = Self { servers, _directory: directory };
        ensemble.servers.iter().for_each(Server::until_serving);
        Some(ensemble)
    }

    /// Three servers that several tests use at a time, each below a path of its own. They end with the last of them.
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

    /// `zk://127.0.0.1:PORT,127.0.0.1:PORT/path`.
    pub fn url(&self, path: &str) -> String {
        let servers: Vec<_> = self.servers.iter().map(|server| server.address.to_string()).collect();
        format!("zk://{}{path}", servers.join(","))
    }

    /// Kills the server that leads the others, so that every client loses its connection, and waits until they serve again.
    ///
    /// # Panics
    ///
    /// Panics when none leads, or the others do not serve in time.
    pub fn kill_leader(&mut self) {
        let leader = |servers: &[Server]| servers.iter().position(|server| server.says("Mode: leader"));
        drop(self.servers.remove(leader(&self.servers).expect("a server that leads")));
        let deadline = Instant::now() + START_MAX;
        while leader(&self.servers).is_none() {
            assert!(Instant::now() < deadline, "the other servers of ZooKeeper elect no leader");
            std::thread::sleep(Duration::from_millis(20));
        }
        self.servers.iter().for_each(Server::until_serving);
    }

    /// Sends a signal to all servers, such as the one that stops them.
    ///
    /// # Panics
    ///
    /// Panics when one has ended.
    pub fn signal(&self, signal: Signal) {
        self.servers.iter().for_each(|server| kill(server.pid, signal).expect("a running server"));
    }
}

impl Server {
    fn start(directory: &Path, ip: Ipv4Addr, ports: &[[u16; 3]], number: usize) -> Self {
        let own = directory.join(number.to_string());
        fs::create_dir(&own).expect("a directory");
        let [port, ..] = ports[number];
        let mut config = format!(
            "tickTime=500\ninitLimit=20\nsyncLimit=10\nmaxSessionTimeout=60000\nmaxClientCnxns=0\n\
             dataDir={}\nclientPort={port}\nclientPortAddress={ip}\nadmin.enableServer=false\n\
             4lw.commands.whitelist=*\n",
            own.display(),
        );
        if ports.len() > 1 {
            for (other, [_, quorum, election]) in ports.iter().enumerate() {
                config.push_str(&format!("server.{other}=127.0.0.1:{quorum}:{election}\n"));
            }
        }
        fs::write(own.join("zoo.cfg"), config).expect("a file");
        fs::write(own.join("myid"), number.to_string()).expect("a file");
        let mut keeper = Command::new("sh")
            .args(["-c", KEEPER, "sh", "java", "-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"])
            .args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", &CLASSES.join(":")])
            .args(["org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg"])
            .current_dir(&own)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(own.join("keeper.log")).expect("a file"))
            .spawn()
            .expect("a shell starts");
        let mut pid = String::new();
        let output = keeper.stdout.take().expect("a pipe");
        BufReader::new(output).read_line(&mut pid).expect("the shell tells the process id");
        let pid = Pid::from_raw(pid.trim().parse().expect("a process id"));
        Self { address: SocketAddrV4::new(ip, port), pid, pipe: keeper.stdin.take(), keeper }
    }

    fn until_serving(&self) {
        let deadline = Instant::now() + START_MAX;
        while !self.says("Mode: ") {
            assert!(Instant::now() < deadline, "the ZooKeeper at {} does not serve", self.address);
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    fn says(&self, text: &str) -> bool {
        let ask = || {
            let mut stream = TcpStream::connect(self.address)?;
            // A server that is starting may take the question and never answer it.
            stream.set_read_timeout(Some(ANSWER_MAX))?;
            stream.write_all(b"srvr")?;
            stream.shutdown(Shutdown::Write)?;
            let mut answer = String::new();
            stream.read_to_string(&mut answer).map(|_| answer)
        };
        ask().is_ok_and(|answer| answer.contains(text))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.pipe = None;
        // The shell cannot be waited for only if somebody else has done that.
        let _ = self.keeper.wait();
    }
}
