//! A real registry of container images, and images for it.

use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::net::TcpStream;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::make_certificate;

/// What is needed beside the registry, and the packages of Debian that have it.
const PROGRAMS: [&str; 4] = ["docker-registry", "skopeo", "umoci", "busybox"];

/// How long the registry may take to serve.
const START_MAX: Duration = Duration::from_secs(60);

/// Starts a program, and kills it when our end of the pipe is closed: also when the tests are killed.
const KEEPER: &str = r#""$@" >registry.log 2>&1 & echo $!; read -r _; kill -9 $!; wait"#;

/// Whom a registry with a password lets in: `mesos`, with the password `secret`.
const PASSWORDS: &str = "mesos:$2y$04$5dadP.akpP08npO6h8nvuOcdyzzDpP2qFs0Ce3TmPdlvmhBX/GXgW\n";

/// How one speaks to a registry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Access {
    /// By HTTPS, with a certificate that only [`Registry::ca_file`] vouches for.
    pub tls: bool,
    /// As the user `mesos` with the password `secret`.
    pub password: bool,
}

/// A registry on a free port of the loopback address, ended when this is dropped.
#[derive(Debug)]
pub struct Registry {
    port: u16,
    access: Access,
    keeper: Child,
    /// Open for as long as the registry is to run.
    pipe: Option<ChildStdin>,
    directory: TempDir,
}

pub(crate) fn run(program: &str, arguments: &[&str], directory: &Path) {
    let output = Command::new(program).args(arguments).current_dir(directory).output();
    let output = output.unwrap_or_else(|error| panic!("{program} cannot be started: {error}"));
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{program} {arguments:?}: {said}");
}

/// Whether everything is there to make images; if not, that is said.
fn is_installed() -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let found =
        |program: &&str| std::env::split_paths(&path).any(|directory| directory.join(program).exists());
    if !nix::unistd::geteuid().is_root() {
        crate::skip("images are made by root");
        return false;
    }
    let missing: Vec<_> = PROGRAMS.iter().filter(|program| !found(program)).collect();
    if !missing.is_empty() {
        crate::skip(&format!(
            "{missing:?} are missing: Debian has packages of these names, and busybox-static"
        ));
    }
    missing.is_empty()
}

impl Registry {
    /// Starts a registry. None where it is not installed, which is said.
    ///
    /// # Panics
    ///
    /// Panics when it does not serve in time.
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
            make_certificate(own);
            config += &format!("  tls: {{certificate: {0}/ca.crt, key: {0}/key.pem}}\n", own.display());
        }
        fs::write(own.join("config.yml"), config).expect("a file");
        let mut keeper = Command::new("sh")
            .args(["-c", KEEPER, "sh", "docker-registry", "serve", "config.yml"])
            .current_dir(own)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(own.join("keeper.log")).expect("a file"))
            .spawn()
            .expect("a shell starts");
        let output = keeper.stdout.take().expect("a pipe");
        BufReader::new(output).read_line(&mut String::new()).expect("the shell tells the process id");
        let deadline = Instant::now() + START_MAX;
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(Instant::now() < deadline, "the registry does not serve");
            std::thread::sleep(Duration::from_millis(10));
        }
        Some(Self { port, access, pipe: keeper.stdin.take(), keeper, directory })
    }

    /// `127.0.0.1:PORT`.
    pub fn host(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    /// The certificate that vouches for the registry, if it has one.
    pub fn ca_file(&self) -> PathBuf {
        self.directory.path().join("ca.crt")
    }

    /// Puts an image into the registry as `name`, in a format that skopeo knows: `oci`, `v2s2`, `v2s1`.
    ///
    /// # Panics
    ///
    /// Panics when the registry refuses it.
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
        // The shell cannot be waited for only if somebody else has done that.
        let _ = self.keeper.wait();
    }
}

/// An image of two layers, with a shell and a few commands, made by `umoci`.
///
/// The first layer has `/gone`, which the second one removes, and `/etc/os-release` with `ID=mesos-test`; the second
/// one adds `/second`. The image runs `/bin/echo hello` in `/tmp`, and has `GREETING=hi` in its environment.
#[derive(Debug)]
pub struct TestImage {
    directory: TempDir,
    source: String,
}

impl TestImage {
    /// Makes the image. None where the tools for it are not installed, which is said.
    ///
    /// # Panics
    ///
    /// Panics when one of them fails.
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
        fs::remove_file(root.join("gone")).expect("it is there");
        fs::write(root.join("second"), "two\n").expect("a file");
        umoci("repack --image oci:test bundle");
        umoci(
            "config --image oci:test --config.entrypoint /bin/echo --config.cmd hello --config.env GREETING=hi \
             --config.workingdir /tmp",
        );
        fs::remove_dir_all(own.join("bundle")).expect("it is there");
        Some(Self { directory, source: "oci:oci:test".to_owned() })
    }

    /// Puts another layer on the image, with what is in a directory at `path`.
    ///
    /// # Panics
    ///
    /// Panics when `umoci` fails.
    pub fn add_layer(&self, directory: &Path, path: &str) {
        let own = self.directory.path();
        let (directory, moved) = (directory.display().to_string(), format!("s,^\\.,.{path},"));
        run("tar", &["-cf", "layer.tar", "-C", &directory, "--transform", &moved, "."], own);
        run("umoci", &["raw", "add-layer", "--image", "oci:test", "layer.tar"], own);
        fs::remove_file(own.join("layer.tar")).expect("it is there");
    }

    /// Writes the image to a file, as `docker save` does.
    ///
    /// # Panics
    ///
    /// Panics when it cannot be written.
    pub fn save(&self, path: &Path, name: &str) {
        // skopeo takes a colon in the name of the file for the end of it.
        let own = self.directory.path();
        run("skopeo", &["copy", "-q", &self.source, &format!("docker-archive:saved.tar:{name}")], own);
        fs::copy(own.join("saved.tar"), path).expect("there is room for a copy");
        fs::remove_file(own.join("saved.tar")).expect("it is there");
    }

    /// A directory in the layout of OCI, in which the image has the tag `test`.
    pub fn layout(&self) -> PathBuf {
        self.directory.path().join("oci")
    }
}
