//! A real container image registry, and test images.

use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::net::TcpStream;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::make_named_certificate;

/// The required programs, named like their Debian packages.
const PROGRAMS: [&str; 4] = ["docker-registry", "skopeo", "umoci", "busybox"];

/// Timeout for the registry to start serving.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// A wrapper script that starts a program and kills it when standard input closes, which also happens if the
/// tests are killed.
const WRAPPER: &str = r#""$@" >registry.log 2>&1 & echo $!; read -r _; kill -9 $!; wait"#;

/// The htpasswd file for the user `mesos` with the password `secret`.
const PASSWORDS: &str = "mesos:$2y$04$5dadP.akpP08npO6h8nvuOcdyzzDpP2qFs0Ce3TmPdlvmhBX/GXgW\n";

/// A registry's transport and authentication settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Access {
    /// Whether to use HTTPS, with the self-signed certificate [`Registry::ca_file`].
    pub tls: bool,
    /// Whether to require the user `mesos` with the password `secret`.
    pub password: bool,
}

/// A registry on a free loopback port, stopped on drop.
#[derive(Debug)]
pub struct Registry {
    port: u16,
    access: Access,
    wrapper: Child,
    /// Closing this stops the registry.
    pipe: Option<ChildStdin>,
    directory: TempDir,
}

pub(crate) fn run(program: &str, arguments: &[&str], directory: &Path) {
    let output = Command::new(program).args(arguments).current_dir(directory).output();
    let output = output.unwrap_or_else(|error| panic!("failed to start {program}: {error}"));
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{program} {arguments:?}: {stderr}");
}

/// Returns whether the prerequisites for building images are met, and reports a skip if not.
fn is_installed() -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let found =
        |program: &&str| std::env::split_paths(&path).any(|directory| directory.join(program).exists());
    if !nix::unistd::geteuid().is_root() {
        crate::skip("building images requires root");
        return false;
    }
    let missing: Vec<_> = PROGRAMS.iter().filter(|program| !found(program)).collect();
    if !missing.is_empty() {
        crate::skip(&format!(
            "{missing:?} are missing; install the Debian packages of these names, and busybox-static"
        ));
    }
    missing.is_empty()
}

impl Registry {
    /// Starts a registry, or reports a skip and returns `None` if it is not installed.
    ///
    /// # Panics
    ///
    /// Panics if it does not start serving in time.
    pub fn start(access: Access) -> Option<Self> {
        if !is_installed() {
            return None;
        }
        let directory =
            tempfile::Builder::new().prefix("registry-").tempdir().expect("a temporary directory");
        let own = directory.path();
        let port = crate::free_port();
        let mut config = format!(
            "version: 0.1\nlog: {{level: error, accesslog: {{disabled: true}}}}\n\
             storage: {{filesystem: {{rootdirectory: {}/data}}}}\n\
             compatibility: {{schema1: {{enabled: true}}}}\n",
            own.display()
        );
        if access.password {
            fs::write(own.join("passwords"), PASSWORDS).expect("a file");
            config += &format!("auth: {{htpasswd: {{realm: tests, path: {}/passwords}}}}\n", own.display());
        }
        config += &format!("http:\n  addr: 127.0.0.1:{port}\n");
        if access.tls {
            make_named_certificate(own, "localhost");
            config += &format!("  tls: {{certificate: {0}/ca.crt, key: {0}/key.pem}}\n", own.display());
        }
        fs::write(own.join("config.yml"), config).expect("a file");
        let mut wrapper = Command::new("sh")
            .args(["-c", WRAPPER, "sh", "docker-registry", "serve", "config.yml"])
            .current_dir(own)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(own.join("keeper.log")).expect("a file"))
            .spawn()
            .expect("failed to start the shell");
        let output = wrapper.stdout.take().expect("a pipe");
        BufReader::new(output).read_line(&mut String::new()).expect("failed to read the process ID");
        let deadline = Instant::now() + START_TIMEOUT;
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(Instant::now() < deadline, "timed out waiting for the registry to start");
            std::thread::sleep(Duration::from_millis(10));
        }
        Some(Self { port, access, pipe: wrapper.stdin.take(), wrapper, directory })
    }

    /// Returns the registry's address, `127.0.0.1:PORT`.
    pub fn host(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    /// Returns the path of the registry's certificate, which exists only with TLS.
    pub fn ca_file(&self) -> PathBuf {
        self.directory.path().join("ca.crt")
    }

    /// Pushes an image as `name`, in a skopeo format: `oci`, `v2s2` or `v2s1`.
    ///
    /// # Panics
    ///
    /// Panics if the push fails.
    pub fn push(&self, image: &TestImage, name: &str, format: &str) {
        let target = format!("docker://{}/{name}", self.host());
        let certificates = format!("--dest-cert-dir={}", self.directory.path().display());
        let mut arguments = vec!["copy", "-q", "--format", format, image.source.as_str(), &target];
        arguments.push(if self.access.tls { &certificates } else { "--dest-tls-verify=false" });
        if self.access.password {
            arguments.push("--dest-creds=mesos:secret");
        }
        run("skopeo", &arguments, image.directory.path());
    }
}

impl Drop for Registry {
    fn drop(&mut self) {
        self.pipe = None;
        // This fails only if the shell was already reaped.
        let _ = self.wrapper.wait();
    }
}

/// A two-layer image with a shell and a few commands, built with `umoci`.
///
/// The first layer has `/gone`, which the second one removes, and `/etc/os-release` with `ID=mesos-test`; the second
/// one adds `/second`. The image runs `/bin/echo hello` in `/tmp`, and has `GREETING=hi` in its environment.
#[derive(Debug)]
pub struct TestImage {
    directory: TempDir,
    source: String,
}

impl TestImage {
    /// Builds the image, or reports a skip and returns `None` if the tools are not installed.
    ///
    /// # Panics
    ///
    /// Panics if a tool fails.
    pub fn new() -> Option<Self> {
        if !is_installed() {
            return None;
        }
        let directory = tempfile::Builder::new().prefix("image-").tempdir().expect("a temporary directory");
        let own = directory.path();
        let umoci = |arguments: &str| run("umoci", &arguments.split_whitespace().collect::<Vec<_>>(), own);
        umoci("init --layout oci");
        umoci("new --image oci:test");
        umoci("unpack --image oci:test bundle");
        let root = own.join("bundle/rootfs");
        for name in ["bin", "etc", "tmp", "proc", "dev"] {
            fs::create_dir_all(root.join(name)).expect("a directory");
        }
        let busybox = ["/bin/busybox", "/usr/bin/busybox"].into_iter().find(|path| Path::new(path).exists());
        fs::copy(busybox.expect("busybox is installed"), root.join("bin/busybox")).expect("a copy");
        for name in ["sh", "cat", "ls", "echo", "id", "pwd", "env", "sleep", "test", "touch", "true"] {
            symlink("busybox", root.join("bin").join(name)).expect("a link");
        }
        fs::write(root.join("etc/os-release"), "ID=mesos-test\n").expect("a file");
        fs::write(root.join("gone"), "x").expect("a file");
        umoci("repack --refresh-bundle --image oci:test bundle");
        fs::remove_file(root.join("gone")).expect("failed to remove the file");
        fs::write(root.join("second"), "two\n").expect("a file");
        umoci("repack --image oci:test bundle");
        umoci(
            "config --image oci:test --config.entrypoint /bin/echo --config.cmd hello --config.env GREETING=hi \
             --config.workingdir /tmp",
        );
        fs::remove_dir_all(own.join("bundle")).expect("failed to remove the bundle");
        Some(Self { directory, source: "oci:oci:test".to_owned() })
    }

    /// Sets the image's `USER`.
    pub fn set_user(&self, user: &str) {
        run("umoci", &["config", "--image", "oci:test", "--config.user", user], self.directory.path());
    }

    /// Adds a layer that places the contents of `directory` at `path`.
    ///
    /// # Panics
    ///
    /// Panics when `umoci` fails.
    pub fn add_layer(&self, directory: &Path, path: &str) {
        let own = self.directory.path();
        let (directory, moved) = (directory.display().to_string(), format!("s,^\\.,.{path},"));
        run("tar", &["-cf", "layer.tar", "-C", &directory, "--transform", &moved, "."], own);
        run("umoci", &["raw", "add-layer", "--image", "oci:test", "layer.tar"], own);
        fs::remove_file(own.join("layer.tar")).expect("failed to remove the layer archive");
    }

    /// Writes the image to a file, as `docker save` does.
    ///
    /// # Panics
    ///
    /// Panics when it cannot be written.
    pub fn save(&self, path: &Path, name: &str) {
        // skopeo treats a colon as the end of the file name, so save under a fixed name first.
        let own = self.directory.path();
        run("skopeo", &["copy", "-q", &self.source, &format!("docker-archive:saved.tar:{name}")], own);
        fs::copy(own.join("saved.tar"), path).expect("failed to copy the archive");
        fs::remove_file(own.join("saved.tar")).expect("failed to remove the archive");
    }

    /// Returns the OCI layout directory, in which the image has the tag `test`.
    pub fn layout(&self) -> PathBuf {
        self.directory.path().join("oci")
    }
}
