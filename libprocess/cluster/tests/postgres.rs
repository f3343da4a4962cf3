//! Debian's PostgreSQL on loopback. The benchmark shares this file, so it depends on no other.

use std::fs::Permissions;
use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use tempfile::TempDir;

/// The server refuses to run as root.
const NOBODY: u32 = 65534;

/// Stops the server without a checkpoint, like a crash, when its standard input closes. That also happens if the tests
/// are killed.
const WRAPPER: &str = r#""$@" >>server.log 2>&1 & read -r _; kill -QUIT $!; wait"#;

/// A server whose superuser `postgres` needs no password.
pub(crate) struct Postgres {
    programs: PathBuf,
    port: u16,
    wrapper: Option<Child>,
    directory: TempDir,
}

impl Postgres {
    /// Starts a server that does not wait for the disk. Returns `None` if PostgreSQL is not installed.
    pub(crate) fn start() -> Option<Self> {
        Self::start_with("fsync = off")
    }

    /// Starts a server with more lines for `postgresql.conf`.
    pub(crate) fn start_with(settings: &str) -> Option<Self> {
        let Some(programs) = newest_programs() else {
            assert!(std::env::var_os("MESOS_TEST_SKIP_FORBIDDEN").is_none(), "install Debian's 'postgresql'");
            eprintln!("skipped: install Debian's 'postgresql'");
            return None;
        };
        let directory = tempfile::tempdir().unwrap();
        if directory.path().metadata().unwrap().uid() == 0 {
            chown(directory.path(), Some(NOBODY), Some(NOBODY)).unwrap();
        }
        let mut server = Self { programs, port: free_port(), wrapper: None, directory };
        let mut initdb = server.command(server.programs.join("initdb"));
        initdb.args([
            "--no-sync",
            "--auth=trust",
            "--username=postgres",
            "--locale=C",
            "--encoding=UTF8",
            "data",
        ]);
        let output = initdb.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let common = format!(
            "listen_addresses = '127.0.0.1'\nport = {}\nunix_socket_directories = '{}'\n",
            server.port,
            server.directory().display()
        );
        server.write("postgresql.conf", format!("{common}{settings}\n"));
        server.start_again();
        Some(server)
    }

    pub(crate) fn url(&self) -> String {
        format!("postgres://postgres@127.0.0.1:{}/postgres", self.port())
    }

    pub(crate) fn port(&self) -> u16 {
        self.port
    }

    /// Returns the directory of the Unix socket.
    pub(crate) fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Replaces a file in the data directory.
    pub(crate) fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        let path = self.directory().join("data").join(name);
        std::fs::write(&path, content).unwrap();
        std::fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
        chown(&path, Some(self.directory().metadata().unwrap().uid()), None).unwrap();
    }

    /// Stops the server as a crash does, and keeps its data.
    pub(crate) fn stop(&mut self) {
        if let Some(mut wrapper) = self.wrapper.take() {
            // This closes its standard input first.
            let _ = wrapper.wait();
        }
    }

    /// Starts the server on the same port, after stopping it if it runs, and waits until it accepts connections.
    pub(crate) fn start_again(&mut self) {
        self.stop();
        let mut wrapper = self.command("sh");
        wrapper.args(["-c", WRAPPER, "sh"]).arg(self.programs.join("postgres")).args(["-D", "data"]);
        self.wrapper = Some(wrapper.stdin(Stdio::piped()).spawn().unwrap());
        let deadline = Instant::now() + Duration::from_secs(90);
        let read = |name| std::fs::read_to_string(self.directory().join(name)).unwrap_or_default();
        while !read("data/postmaster.pid").lines().any(|line| line.trim() == "ready") {
            assert!(Instant::now() < deadline, "the server has not started: {}", read("server.log"));
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// Returns a command that runs in the server's directory, as its owner.
    fn command(&self, program: impl AsRef<Path>) -> Command {
        let mut command = Command::new(program.as_ref());
        if self.directory().metadata().unwrap().uid() == NOBODY {
            command.uid(NOBODY).gid(NOBODY);
        }
        command.current_dir(self.directory());
        command
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.stop();
    }
}

fn newest_programs() -> Option<PathBuf> {
    let versions = std::fs::read_dir("/usr/lib/postgresql").ok()?.flatten();
    versions
        .map(|version| version.path().join("bin"))
        .filter(|programs| programs.join("initdb").exists())
        .max()
}

/// Returns a port below the range from which the kernel picks those of outgoing connections.
fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let candidate = || 12000 + (std::process::id() % 200) as u16 * 20 + NEXT.fetch_add(1, Ordering::Relaxed);
    std::iter::repeat_with(candidate).find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()).unwrap()
}
