//! Retrieval of one file by passive FTP (RFC 959 and 2428), with the commands that curl sends. `ftps` is FTP
//! with implicit TLS.

use std::io;

use bytes::{Bytes, BytesMut};
use percent_encoding::percent_decode_str;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use url::Url;

use super::connector::{Connector, Stream, host};
use super::proxy::Proxy;
use super::{DownloadError, Login};

const FTPS_PORT: u16 = 990;
const REPLY_SIZE_MAX: usize = 64 * 1024;
const CHUNK_SIZE: usize = 64 * 1024;

/// An error in the FTP protocol.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FtpError {
    #[error("the FTP connection failed")]
    Control(#[source] io::Error),
    #[error("an FTP URI cannot contain control characters")]
    ControlCharacter,
    #[error("a reply of the FTP server exceeds {REPLY_SIZE_MAX} bytes")]
    ReplyTooLong,
    #[error("the FTP server responded to {command} with: {code} {text}")]
    Reply { command: &'static str, code: u16, text: String },
    #[error("the FTP server denied the login with code {0}")]
    Login(u16),
    #[error("the FTP server named no port for the transfer")]
    NoPort,
    #[error("the FTP transfer failed")]
    Transfer(#[source] io::Error),
    #[error("the FTP transfer ended with {0} bytes missing")]
    Incomplete(u64),
}

/// A transfer in progress.
pub(super) struct Retrieval {
    control: Control,
    /// `None` once it has ended.
    data: Option<Stream>,
    /// The number of bytes still expected, if the server reported the size.
    pub(super) remaining: Option<u64>,
}

impl Retrieval {
    pub(super) async fn start(
        connector: &Connector<'_>,
        url: &Url,
        login: Option<Login>,
        proxy: Option<&Proxy>,
    ) -> Result<Self, DownloadError> {
        let port = url.port_or_known_default().unwrap_or(FTPS_PORT);
        let (stream, address) = connector.connect(host(url), port, proxy).await?;
        let is_secure = url.scheme() == "ftps";
        let mut control =
            Control(if is_secure { connector.secure(stream, host(url)).await? } else { stream });
        control.log_in(login).await?;
        if is_secure {
            control.command("PBSZ", b"0").await?;
            control.command("PROT", b"P").await?.expect(2)?;
        }
        let file = control.enter_directory(url).await?;
        control.command("TYPE", b"I").await?.expect(2)?;
        let size = control.command("SIZE", &file).await?;
        let remaining = size.expect(2).ok().and_then(|text| text.trim().parse().ok());
        // As in curl, data comes from the same server, whatever address it names.
        let server = match address {
            Some(address) if address.is_ipv6() => format!("[{address}]"),
            Some(address) => address.to_string(),
            None => host(url).to_owned(),
        };
        let (mut data, _) = connector.connect(&server, control.passive_port().await?, proxy).await?;
        control.command("RETR", &file).await?.expect(1)?;
        if is_secure {
            data = connector.secure(data, host(url)).await?;
        }
        Ok(Self { control, data: Some(data), remaining })
    }

    /// Returns the next part of the file, or `None` once the server has confirmed that it is complete.
    pub(super) async fn chunk(&mut self) -> Result<Option<Bytes>, FtpError> {
        let Some(data) = &mut self.data else { return Ok(None) };
        let mut chunk = BytesMut::with_capacity(CHUNK_SIZE);
        match data.read_buf(&mut chunk).await {
            Ok(1..) => {
                self.remaining = self.remaining.map(|bytes| bytes.saturating_sub(chunk.len() as u64));
                return Ok(Some(chunk.freeze()));
            }
            // Some servers close a complete transfer without a TLS shutdown.
            Err(error) if self.remaining != Some(0) => return Err(FtpError::Transfer(error)),
            Ok(0) | Err(_) => drop(data.shutdown().await),
        }
        self.data = None;
        self.control.reply("RETR").await?.expect(2)?;
        match self.remaining {
            Some(bytes @ 1..) => Err(FtpError::Incomplete(bytes)),
            _ => Ok(None),
        }
    }
}

/// The control connection.
struct Control(Stream);

/// The last line of a reply.
struct Reply {
    command: &'static str,
    code: u16,
    text: String,
}

impl Reply {
    /// Returns the text if the code starts with the digit `class`.
    fn expect(&self, class: u16) -> Result<&str, FtpError> {
        let Self { command, code, ref text } = *self;
        match code / 100 == class {
            true => Ok(text),
            false => Err(FtpError::Reply { command, code, text: text.clone() }),
        }
    }
}

impl Control {
    async fn log_in(&mut self, login: Option<Login>) -> Result<(), FtpError> {
        let anonymous = || Login { user: b"anonymous".into(), password: b"ftp@example.com".into() };
        let Login { user, password } = login.unwrap_or_else(anonymous);
        self.reply("the connection").await?.expect(2)?;
        let mut reply = self.command("USER", &user).await?;
        if reply.code == 331 {
            reply = self.command("PASS", &password).await?;
        }
        // The text is omitted, because servers repeat the user name in it.
        reply.expect(2).map_err(|_| FtpError::Login(reply.code))?;
        Ok(())
    }

    /// Changes to the directory of the URL and returns the file name. The path is relative to the login
    /// directory unless it starts with two slashes.
    async fn enter_directory(&mut self, url: &Url) -> Result<Vec<u8>, FtpError> {
        let path = url.path().strip_prefix('/').unwrap_or_default();
        // Every transfer is binary.
        let path = path.strip_suffix(";type=i").or(path.strip_suffix(";type=I")).unwrap_or(path);
        if path.starts_with('/') {
            self.command("CWD", b"/").await?.expect(2)?;
        }
        let (directories, file) = path.rsplit_once('/').unwrap_or(("", path));
        for directory in directories.split('/').filter(|directory| !directory.is_empty()) {
            self.command("CWD", &percent_decode_str(directory).collect::<Vec<_>>()).await?.expect(2)?;
        }
        Ok(percent_decode_str(file).collect())
    }

    async fn passive_port(&mut self) -> Result<u16, FtpError> {
        let port = match self.command("EPSV", b"").await?.expect(2) {
            Ok(text) => extended_passive_port(text),
            Err(_) => passive_port(self.command("PASV", b"").await?.expect(2)?),
        };
        port.ok_or(FtpError::NoPort)
    }

    async fn command(&mut self, command: &'static str, argument: &[u8]) -> Result<Reply, FtpError> {
        if argument.iter().any(u8::is_ascii_control) {
            return Err(FtpError::ControlCharacter);
        }
        let separator: &[u8] = if argument.is_empty() { b"" } else { b" " };
        let line = [command.as_bytes(), separator, argument, b"\r\n"].concat();
        self.0.write_all(&line).await.map_err(FtpError::Control)?;
        self.reply(command).await
    }

    /// Reads lines up to the one that starts with a code and a space.
    async fn reply(&mut self, command: &'static str) -> Result<Reply, FtpError> {
        let mut line = String::new();
        for _ in 0..REPLY_SIZE_MAX {
            match self.0.read_u8().await.map_err(FtpError::Control)? {
                b'\n' => {
                    let (code, text) = line.split_once(' ').unwrap_or((&line, ""));
                    if let Ok(code @ 100..600) = code.parse() {
                        return Ok(Reply { command, code, text: text.to_owned() });
                    }
                    line.clear();
                }
                byte if byte.is_ascii_control() || !byte.is_ascii() => {}
                byte => line.push(byte.into()),
            }
        }
        Err(FtpError::ReplyTooLong)
    }
}

/// Parses `... (|||PORT|)`.
fn extended_passive_port(text: &str) -> Option<u16> {
    text.split_once('(')?
        .1
        .split(|c: char| !c.is_ascii_digit())
        .find(|digits| !digits.is_empty())?
        .parse()
        .ok()
}

/// Parses `... A,B,C,D,HIGH,LOW ...`.
fn passive_port(text: &str) -> Option<u16> {
    let mut lists = text.split(|c: char| !c.is_ascii_digit() && c != ',');
    lists.find_map(|list| match list.split(',').collect::<Vec<_>>()[..] {
        [_, _, _, _, high, low] => Some(u16::from_be_bytes([high.parse().ok()?, low.parse().ok()?])),
        _ => None,
    })
}
