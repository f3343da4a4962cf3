//! Downloads from vsftpd, and from a mock for faults that it does not have.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command};

use super::proxies::{fetch_with, socks_proxy, tunneling_proxy};
use super::*;

const VSFTPD: &str = "/usr/sbin/vsftpd";
const TLS: &str = "ssl_enable=YES implicit_ssl=YES allow_anon_ssl=YES require_ssl_reuse=YES \
                   rsa_cert_file=ROOT/ca.crt rsa_private_key_file=ROOT/key.pem";

struct Server {
    process: Child,
    port: u16,
    root: TempDir,
}

impl Server {
    /// Serves `a b/f`. `settings` are separated by spaces.
    fn start(settings: &str) -> Option<Self> {
        if !Path::new(VSFTPD).exists() {
            mesos_testing::skip("needs vsftpd");
            return None;
        }
        let (root, port) = (TempDir::new().unwrap(), mesos_testing::free_port());
        mesos_testing::make_certificate(root.path());
        fs::create_dir(root.path().join("a b")).unwrap();
        fs::write(root.path().join("a b/f"), content()).unwrap();
        let settings = format!(
            "listen=YES listen_address=127.0.0.1 listen_port={port} run_as_launching_user=YES \
             seccomp_sandbox=NO isolate=NO isolate_network=NO anon_root=ROOT {settings}"
        );
        let text = settings.trim().replace(' ', "\n").replace("ROOT", root.path().to_str().unwrap());
        fs::write(root.path().join("conf"), text + "\n").unwrap();
        let mut process = Command::new(VSFTPD).arg(root.path().join("conf")).spawn().unwrap();
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(process.try_wait().unwrap().is_none(), "vsftpd exited");
            thread::sleep(Duration::from_millis(10));
        }
        Some(Self { process, port, root })
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

fn content() -> String {
    "line\r\n\n".repeat(50_000)
}

#[tokio::test]
async fn file_is_retrieved_in_each_mode() {
    let (tunnel, socks) =
        (format!("me:secret@{}", tunneling_proxy()), format!("socks5h://{}", socks_proxy()));
    for (settings, server_url, proxy) in [
        ("", "ftp://127.0.0.1", ""),
        ("cmds_denied=EPSV,SIZE pasv_address=127.0.0.9", "ftp://anonymous:x@127.0.0.1", ""),
        ("", "ftp://files.invalid", &socks),
        (TLS, "ftps://127.0.0.1", ""),
        (TLS, "ftps://127.0.0.1", &tunnel),
    ] {
        let Some(server) = Server::start(settings) else { return };
        let (base, sandbox) = (format!("{server_url}:{}", server.port), Sandbox::new());
        let absolute = format!("{base}/{}/a b/f;type=i", server.root.path().display());
        let absolute = Uri { output_file: Some("g".into()), ..uri(absolute) };
        let mut plan = sandbox.plan(vec![uri(format!("{base}/a%20b/f")), absolute]);
        plan.options.ca_file = Some(server.root.path().join("ca.crt"));
        fetch_with("all_proxy", proxy, plan).await.unwrap_or_else(|error| panic!("{settings}: {error}"));
        assert!(sandbox.read("f") == content() && sandbox.read("g") == content(), "{settings}");
    }
}

#[tokio::test]
async fn refusals_are_reported() {
    for (settings, url, reason) in [
        ("", "ftp://127.0.0.1:PORT/missing", "responded to RETR with: 550"),
        ("", "ftp://127.0.0.1:PORT/missing/f", "responded to CWD with: 550"),
        ("", "ftp://me:secret@127.0.0.1:PORT/f", "denied the login with code 530"),
        ("", "ftp://127.0.0.1:PORT/f%0D%0ADELE%20f", "control characters"),
        (TLS, "ftps://127.0.0.1:PORT/f", "certificate verify failed"),
    ] {
        let Some(server) = Server::start(settings) else { return };
        let error =
            Sandbox::new().fetch(vec![uri(url.replace("PORT", &server.port.to_string()))]).await.unwrap_err();
        assert!(error.contains(reason) && !error.contains("secret"), "{url}: {error}");
    }
}

#[tokio::test]
async fn short_transfer_is_an_error() {
    let [control, data] = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let address = control.local_addr().unwrap();
    thread::spawn(move || {
        let mut stream = control.accept().unwrap().0;
        stream.write_all(b"220-Two\r\n 1 lines\r\n220 Ready\r\n").unwrap();
        for line in BufReader::new(stream.try_clone().unwrap()).lines().map_while(Result::ok) {
            let reply = match &line[..4] {
                "SIZE" => "213 10".to_owned(),
                "EPSV" => format!("229 Passive (|||{}|)", data.local_addr().unwrap().port()),
                "RETR" => {
                    data.accept().unwrap().0.write_all(b"half").map(|()| "150 Go\r\n226 Done".into()).unwrap()
                }
                _ => "200 OK".to_owned(),
            };
            write!(stream, "{reply}\r\n").unwrap();
        }
    });
    let error = Sandbox::new().fetch(vec![uri(format!("ftp://{address}/f"))]).await.unwrap_err();
    assert!(error.ends_with("ended with 6 bytes missing"), "{error}");
}
