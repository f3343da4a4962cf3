use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::http::{Reply, Request, Response};
use libprocess::{Context, Node, Process};
use mesos_access::Subject;
use mesos_api::ContentType;
use mesos_api::v1::agent::{Call, Response as AgentResponse, call, response};
use mesos_auth::LocalAuthorizer;
use mesos_daemon::files::Files;
use tempfile::TempDir;

use super::*;
use crate::api::Api;

/// A fake agent that implements only the calls for reading sandboxes.
struct Agent(Files);

impl Process for Agent {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route("v1", "Takes calls.", |agent, _cx, request| agent.handle(&request));
    }
}

impl Agent {
    fn handle(&mut self, request: &Request) -> Reply {
        let call: Call = ContentType::Protobuf.decode(&request.body).unwrap();
        let files = self.0.clone();
        Reply::later(async move {
            let reply = match call.r#type() {
                call::Type::ReadFile => {
                    let call = call.read_file.unwrap();
                    let read = files.read(call.path, call.offset, call.length, Subject::unknown());
                    read.await.unwrap().map(|chunk| AgentResponse {
                        read_file: Some(response::ReadFile { size: chunk.size, data: chunk.data }),
                        ..AgentResponse::default()
                    })
                }
                call::Type::ListFiles => {
                    let listed = files.browse(call.list_files.unwrap().path, Subject::unknown());
                    listed.await.unwrap().map(|file_infos| AgentResponse {
                        list_files: Some(response::ListFiles { file_infos }),
                        ..AgentResponse::default()
                    })
                }
                kind => panic!("{kind:?}"),
            };
            let protobuf = ContentType::Protobuf;
            reply.map_or_else(Response::from, |reply| {
                Response::ok().with_body(protobuf.name(), protobuf.encode(&reply))
            })
        })
    }
}

/// A sandbox with a file that is written and rotated the way an agent does it.
struct Fixture {
    node: Node,
    directory: TempDir,
    follower: Follower,
    over: signal::Sender<bool>,
}

impl Fixture {
    async fn new(files: &[(&str, &str)]) -> Self {
        let node = Node::builder().start().await.unwrap();
        let files_of_node = Files::start(&node, Arc::new(LocalAuthorizer::default())).unwrap();
        let directory = tempfile::tempdir().unwrap();
        files_of_node.attach("/framework/f/executor/e/latest", directory.path(), None);
        node.spawn_as("api", Agent(files_of_node)).unwrap();
        for (name, text) in files {
            fs::write(directory.path().join(name), text).unwrap();
        }
        let address = node.address().to_string().parse().unwrap();
        let api = Api::new("agent", "", address, Duration::from_secs(30));
        let sandbox = Sandbox::new(api, &"f".into(), &"e".into());
        let (over, over_receiver) = signal::channel(false);
        let follower = Follower::start(sandbox, "stdout", true, over_receiver).await.unwrap();
        Self { node, directory, follower, over }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Rotates the file and writes `next` to its replacement.
    fn rename(&self, next: &str) {
        fs::rename(self.path("stdout"), self.path("stdout.1")).unwrap();
        fs::write(self.path("stdout"), next).unwrap();
    }

    async fn data(&mut self) -> String {
        match self.follower.next().await.unwrap() {
            Some(Piece::Data(data)) => String::from_utf8(data).unwrap(),
            other => panic!("{other:?}"),
        }
    }

    async fn completeness(&mut self) -> Completeness {
        self.over.send_replace(true);
        while self.follower.next().await.unwrap().is_some() {}
        self.follower.completeness().await.unwrap()
    }

    /// Reads to the end and returns the text and the reported losses.
    async fn rest(mut self) -> (String, Vec<Loss>) {
        self.over.send_replace(true);
        let (mut text, mut lost) = (String::new(), Vec::new());
        while let Some(piece) = self.follower.next().await.unwrap() {
            match piece {
                Piece::Data(data) => text.push_str(std::str::from_utf8(&data).unwrap()),
                Piece::Lost(loss) => lost.push(loss),
            }
        }
        self.node.shutdown().await;
        (text, lost)
    }
}

/// Returns a text that is unique to `number` and long enough to identify a file.
fn text(number: usize) -> String {
    format!("{number:04} ").repeat(100)
}

#[tokio::test]
async fn growing_file_is_read_to_its_end() {
    let mut fixture = Fixture::new(&[("stdout", "one ")]).await;
    assert_eq!(fixture.data().await, "one ");
    fs::write(fixture.path("stdout"), "one two").unwrap();
    assert_eq!(fixture.data().await, "two");
    assert_eq!(fixture.rest().await, (String::new(), Vec::new()));
}

#[tokio::test]
async fn missing_file_reads_as_empty() {
    assert_eq!(Fixture::new(&[]).await.rest().await, (String::new(), Vec::new()));
}

#[tokio::test]
async fn file_rotated_before_first_poll_is_read_first() {
    let fixture = Fixture::new(&[("stdout.1", "old "), ("stdout", "new")]).await;
    assert_eq!(fixture.rest().await, ("old new".to_owned(), Vec::new()));
}

#[tokio::test]
async fn remainder_of_rotated_file_is_read_under_its_new_name() {
    let mut fixture = Fixture::new(&[("stdout", "one ")]).await;
    assert_eq!(fixture.data().await, "one ");
    fs::write(fixture.path("stdout"), "one two ").unwrap();
    // The new file is longer than the current offset, so its size does not reveal the rotation.
    fixture.rename("three four five");
    assert_eq!(fixture.rest().await, ("two three four five".to_owned(), Vec::new()));
}

#[tokio::test]
async fn files_rotated_away_before_being_read_are_not_lost() {
    let mut fixture = Fixture::new(&[("stdout", &text(0))]).await;
    assert_eq!(fixture.data().await, text(0));
    for number in 1..10 {
        fixture.rename(&text(number));
        fixture.follower.watch.poll().await.unwrap();
    }
    assert_eq!(fixture.rest().await, ((1..10).map(text).collect(), Vec::new()));
}

#[tokio::test]
async fn consecutive_losses_are_reported_once_with_their_size() {
    let fixture = Fixture::new(&[("stdout", &text(0))]).await;
    for number in 1..=watch::COPIES_MAX + 3 {
        fixture.rename(&text(number));
        fixture.follower.watch.poll().await.unwrap();
    }
    let (read, lost) = fixture.rest().await;
    let lost_files = 3;
    let expected: String = (0..watch::COPIES_MAX).chain([watch::COPIES_MAX + lost_files]).map(text).collect();
    assert_eq!(read, expected);
    let bytes = (lost_files * text(0).len()) as u64;
    assert_eq!(lost, [Loss { bytes, more: false }]);
    assert!(lost[0].warning("stdout").contains(&format!("{bytes} bytes of stdout were lost")));
}

#[tokio::test]
async fn rotations_missed_between_polls_are_reported() {
    let mut fixture = Fixture::new(&[("stdout", &text(0))]).await;
    assert_eq!(fixture.data().await, text(0));
    // Only the first bytes of the rotated file reveal that it is not the one that was being read.
    for number in 1..4 {
        let next = fixture.path("next");
        fs::write(&next, text(number)).unwrap();
        fs::rename(fixture.path("stdout"), fixture.path("gone")).unwrap();
        fs::rename(next, fixture.path("stdout")).unwrap();
    }
    fixture.rename("end");
    let (read, lost) = fixture.rest().await;
    assert!(read.ends_with("end") && read.contains(&text(3)), "{read}");
    assert_eq!(lost, [UNKNOWN]);
    assert!(lost[0].warning("stdout").contains("an unknown number of bytes"));
}

#[tokio::test]
async fn rotation_before_the_first_poll_may_hide_a_loss() {
    let mut late = Fixture::new(&[("stdout.1", &text(1)), ("stdout", &text(2))]).await;
    assert_eq!(late.completeness().await, Completeness::Unknown);
    fs::write(late.path(".stdout.rotated"), text(1).len().to_string()).unwrap();
    assert_eq!(late.completeness().await, Completeness::Complete);

    let mut early = Fixture::new(&[("stdout", &text(0))]).await;
    assert_eq!(early.data().await, text(0));
    early.rename(&text(1));
    assert_eq!(early.data().await, text(1));
    assert_eq!(early.completeness().await, Completeness::Complete);
}

#[tokio::test]
async fn count_reveals_the_loss_of_files_that_look_alike() {
    let mut fixture = Fixture::new(&[("stdout", &text(0))]).await;
    assert_eq!(fixture.data().await, text(0));
    // This is all that remains after three rotations.
    fixture.rename(&text(0));
    let size = text(0).len() as u64;
    fs::write(fixture.path(".stdout.rotated"), (3 * size).to_string()).unwrap();
    assert_eq!(fixture.completeness().await, Completeness::Missing(2 * size));
}

#[tokio::test]
async fn removed_file_is_incomplete() {
    let mut fixture = Fixture::new(&[("stdout", "one ")]).await;
    assert_eq!(fixture.data().await, "one ");
    fs::remove_file(fixture.path("stdout")).unwrap();
    assert_eq!(fixture.completeness().await, Completeness::Absent);
}

#[tokio::test]
async fn persistent_follower_outlasts_an_absent_agent_until_the_end() {
    let mut follower = Fixture::new(&[]).await.follower.persistent();
    let absent = anyhow::Error::from(RequestError::Unreachable(String::new()));
    assert!(follower.may_retry(&absent, true));
    follower.failing = Instant::now().checked_sub(follower.sandbox.agent().response_timeout());
    assert!(follower.may_retry(&absent, false));
    assert!(!follower.may_retry(&absent, true));
    assert!(!follower.may_retry(&RequestError::Unauthorized(String::new()).into(), false));
}

#[tokio::test]
async fn truncated_file_is_read_from_its_beginning() {
    let mut fixture = Fixture::new(&[("stdout", "one two ")]).await;
    assert_eq!(fixture.data().await, "one two ");
    fs::write(fixture.path("stdout"), "three").unwrap();
    assert_eq!(fixture.rest().await, ("three".to_owned(), vec![UNKNOWN]));
}
