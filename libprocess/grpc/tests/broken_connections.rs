//! Tests of the status of a call whose connection breaks, against a server that sends scripted HTTP/2 frames.

use std::error::Error;

use libprocess::Node;
use libprocess_grpc::{CallOptions, Channel, Code, Runtime, Status};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};

const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const SETTINGS: u8 = 4;
const GOAWAY: u8 = 7;
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;

const NO_ERROR: u8 = 0;
const INTERNAL_ERROR: u8 = 2;
const REFUSED_STREAM: u8 = 7;
const ENHANCE_YOUR_CALM: u8 = 11;

fn frame(kind: u8, flags: u8, stream: u8, payload: &[u8]) -> Vec<u8> {
    [&[0, 0, u8::try_from(payload.len()).unwrap(), kind, flags, 0, 0, 0, stream], payload].concat()
}

fn goaway(last_stream: u8, reason: u8) -> Vec<u8> {
    frame(GOAWAY, 0, 0, &[0, 0, 0, last_stream, 0, 0, 0, reason])
}

fn reset(reason: u8) -> Vec<u8> {
    frame(RST_STREAM, 0, 1, &[0, 0, 0, reason])
}

/// Returns the prefixes of a response: nothing, the headers, half of the message, and all but the trailers.
fn partial_responses() -> [Vec<u8>; 4] {
    // `:status: 200` in HPACK's static table.
    let headers = frame(HEADERS, END_HEADERS, 1, &[0x88]);
    let with = |data: &[u8]| [headers.clone(), frame(DATA, 0, 1, data)].concat();
    [Vec::new(), headers.clone(), with(&[0, 0, 0]), with(&[0; 5])]
}

async fn read_request(stream: &mut UnixStream) {
    stream.read_exact(&mut [0; 24]).await.unwrap();
    loop {
        let mut header = [0; 9];
        stream.read_exact(&mut header).await.unwrap();
        stream.read_exact(&mut vec![0; u16::from_be_bytes([header[1], header[2]]).into()]).await.unwrap();
        if header[3] == DATA && header[4] & END_STREAM != 0 {
            return;
        }
    }
}

/// Returns the status of a call to a server that responds with `frames` and then ends the connection. With
/// `abort`, the client's writes fail too.
async fn status_after(frames: &[&[u8]], abort: bool) -> Status {
    let (node, directory) = (Node::builder().start().await.unwrap(), tempfile::tempdir().unwrap());
    let socket = directory.path().join("grpc.sock");
    let (listener, channel) = (UnixListener::bind(&socket).unwrap(), Channel::unix(&socket));
    let options = CallOptions::default().without_deadline();
    let call = Runtime::new(&node).call::<(), ()>(&channel, "/test.Test/Call", (), options);
    let (mut stream, _) = listener.accept().await.unwrap();
    read_request(&mut stream).await;
    stream.write_all(&[frame(SETTINGS, 0, 0, &[]), frames.concat()].concat()).await.unwrap();
    stream.shutdown().await.unwrap();
    let _half_open = (!abort).then_some(stream);
    let status = call.await.unwrap().unwrap_err();
    node.shutdown().await;
    status
}

#[tokio::test]
async fn connection_that_ends_at_any_point_of_the_response_is_unavailable() {
    let endings = [
        Vec::new(),
        vec![0, 0, 5],
        goaway(1, NO_ERROR),
        goaway(1, INTERNAL_ERROR),
        goaway(0, INTERNAL_ERROR),
        goaway(0, ENHANCE_YOUR_CALM),
    ];
    for response in partial_responses() {
        for (ending, abort) in endings.iter().flat_map(|ending| [(ending, false), (ending, true)]) {
            let status = status_after(&[&response, ending], abort).await;
            assert_eq!(status.code(), Code::Unavailable, "{response:?} {ending:?} {abort}: {status:?}");
            assert!(status.source().is_some());
        }
    }
}

#[tokio::test]
async fn call_that_the_server_never_started_is_unavailable() {
    for refusal in [goaway(0, NO_ERROR), reset(REFUSED_STREAM)] {
        let status = status_after(&[&refusal], false).await;
        assert_eq!(status.code(), Code::Unavailable, "{status:?}");
    }
}

#[tokio::test]
async fn stream_reset_keeps_the_code_that_grpc_specifies() {
    for response in partial_responses() {
        let status = status_after(&[&response, &reset(INTERNAL_ERROR)], false).await;
        assert_eq!(status.code(), Code::Internal, "{response:?}: {status:?}");
    }
}
