//! Large responses.

use bytes::Bytes;
use libprocess::http::{Body, Client, Connection, HeaderMap, Method, Response, header};
use libprocess::{Context, Node, Process};
use tokio::time::timeout;

use super::support::TIMEOUT;

const PART_BYTES: usize = 1 << 20;

struct Responder;

impl Process for Responder {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let part = Bytes::from(vec![b'x'; PART_BYTES]);
        cx.serve("long", "Returns a large response.", move |_request| {
            let mut response = Response::ok().with_body("text/plain", "");
            response.body = Body::Parts([part.clone(), Bytes::from("!"), part.clone()].into_iter().collect());
            response
        });
    }
}

async fn get(connection: &Connection, path: &str) -> (HeaderMap, Bytes) {
    let asked = connection.request(Method::GET, path, HeaderMap::new(), "");
    let response = timeout(TIMEOUT, asked).await.unwrap().unwrap();
    let headers = response.headers.clone();
    (headers, timeout(TIMEOUT, response.bytes(4 * PART_BYTES)).await.unwrap().unwrap())
}

#[tokio::test]
async fn large_responses_in_parts_arrive_whole_on_one_connection() {
    let node = Node::builder().start().await.unwrap();
    let teller = node.spawn_as("teller", Responder).unwrap();
    teller.ask(|_, _| ()).await.unwrap();
    let url = format!("http://{}", node.address());
    let connection = Client::new().connect(&url).await.unwrap();
    for _ in 0..3 {
        let (headers, body) = get(&connection, "/teller/long").await;
        assert_eq!(headers[header::CONTENT_LENGTH], (2 * PART_BYTES + 1).to_string());
        assert!(body.len() == 2 * PART_BYTES + 1 && body[PART_BYTES] == b'!' && body[PART_BYTES + 1] == b'x');
    }
    node.shutdown().await;
    timeout(TIMEOUT, connection.disconnected()).await.unwrap();
}
