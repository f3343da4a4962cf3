//! What tonic's `Endpoint` and `Server` offer, through this crate.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::Node;
use libprocess::trace::{self, TraceContext};
use libprocess_grpc::{CallOptions, Channel, Code, Runtime, Server, ServerBuilder, Status};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tonic::service::InterceptorLayer;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::Endpoint;
use tonic_reflection::pb::v1::ServerReflectionRequest;
use tonic_reflection::pb::v1::server_reflection_client::ServerReflectionClient;
use tonic_reflection::pb::v1::server_reflection_request::MessageRequest;

use crate::echo::{Echo, GATE, REQUEST_BYTES_MAX, chat, check_all_kinds, say};
use crate::support::{Seen, World};

const MINUTE: Duration = Duration::from_secs(60);
const CONTEXT: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

pub(crate) fn patient() -> CallOptions {
    CallOptions::default().deadline(MINUTE)
}

pub(crate) struct Served {
    node: Node,
    pub(crate) server: Server,
    runtime: Runtime,
    channel: Channel,
}

pub(crate) async fn serve(builder: ServerBuilder) -> Served {
    let node = Node::builder().local_only().start().await.unwrap();
    let server = builder.bind("127.0.0.1:0".parse().unwrap(), &node).await.unwrap();
    let channel = Channel::new(&server.address().unwrap().to_string()).unwrap();
    Served { runtime: Runtime::new(&node), node, server, channel }
}

fn echo() -> ServerBuilder {
    Server::builder().add_service(Echo)
}

#[tokio::test]
async fn all_kinds_of_call_work_on_every_kind_of_channel() {
    let Served { node, server, runtime, channel } = serve(echo()).await;
    let endpoint = Endpoint::from_shared(format!("http://{}", server.address().unwrap())).unwrap();
    let balanced = tonic::transport::Channel::balance_list([endpoint].into_iter());
    for channel in [channel, balanced.into(), echo().in_memory(&node)] {
        check_all_kinds(&runtime, &channel).await;
    }
}

#[tokio::test]
async fn layers_run_in_order_around_an_intercepted_service() {
    let append = |text: &'static str| {
        move |mut request: tonic::Request<()>| {
            let before = request.metadata().get("path").ok_or_else(|| Status::unauthenticated("no path"))?;
            let after = format!("{} {text}", before.to_str().unwrap());
            request.metadata_mut().insert("path", after.parse().unwrap());
            Ok(request)
        }
    };
    let builder = Server::builder()
        .layer(InterceptorLayer::new(append("first")))
        .add_service(InterceptedService::new(Echo, append("service")))
        .layer(InterceptorLayer::new(append("second")));
    let Served { runtime, channel, .. } = serve(builder).await;
    assert_eq!(say(&runtime, &channel, "", patient()).await, Err(Code::Unauthenticated));
    let channel = channel.with_interceptor(|metadata| {
        metadata.insert("path", "client".parse().unwrap());
        Ok(())
    });
    let path = say(&runtime, &channel, "header:path", patient()).await;
    assert_eq!(path.as_deref(), Ok("client first second service"));
}

#[tokio::test]
async fn size_limits_apply_on_both_sides() {
    let Served { runtime, channel, .. } = serve(echo()).await;
    let large = "x".repeat(5 << 20);
    assert_eq!(say(&runtime, &channel, &large, patient()).await.map(drop), Err(Code::OutOfRange));
    let generous = || patient().max_decoding_message_size(usize::MAX);
    assert_eq!(say(&runtime, &channel, &large, generous()).await.map(|text| text.len()), Ok(large.len()));
    let too_large = "x".repeat(REQUEST_BYTES_MAX);
    assert_eq!(say(&runtime, &channel, &too_large, generous()).await.map(drop), Err(Code::OutOfRange));
}

#[tokio::test]
async fn settings_of_the_endpoint_and_the_server_apply() {
    let mut world = World::new().await;
    let limited = world
        .server()
        .add_service(Echo)
        .configure(|it| it.concurrency_limit_per_connection(1).load_shed(true));
    let Served { runtime, channel, .. } = serve(limited).await;
    let channel = channel.configure(|endpoint| endpoint.user_agent("probe").unwrap());
    assert!(say(&runtime, &channel, "header:user-agent", patient()).await.unwrap().starts_with("probe "));
    let _hanging = runtime.healthy(&channel, "hang", patient());
    while !matches!(world.next().await, Seen::Called { .. }) {}
    assert_eq!(say(&runtime, &channel, "", patient()).await, Err(Code::ResourceExhausted));
}

#[tokio::test]
async fn reflection_lists_the_services() {
    let reflection = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET);
    let Served { runtime, channel, .. } =
        serve(Server::builder().add_service(reflection.build_v1().unwrap())).await;
    let listed = runtime.run(&channel, patient(), |transport| async {
        let message_request = Some(MessageRequest::ListServices(String::new()));
        let request = tokio_stream::once(ServerReflectionRequest { message_request, ..Default::default() });
        ServerReflectionClient::new(transport)
            .server_reflection_info(request)
            .await?
            .into_inner()
            .message()
            .await
    });
    assert!(format!("{:?}", listed.await.unwrap().unwrap()).contains("grpc.health.v1.Health"));
}

#[tokio::test]
async fn streams_end_when_the_server_or_its_node_shuts_down() {
    let client = Runtime::new(&Node::builder().local_only().start().await.unwrap());
    for stops_node in [false, true] {
        let Served { node, server, channel, .. } = serve(echo()).await;
        let (_sender, mut replies) = chat(&client, &channel).await;
        if stops_node {
            node.shutdown().await;
        } else {
            server.shutdown_within(Duration::ZERO).await;
        }
        let status = replies.message().await.unwrap_err();
        assert_eq!((status.code(), status.message()), (Code::Unavailable, "the server has shut down"));
    }
}

#[tokio::test]
async fn unary_call_in_flight_outlasts_the_node() {
    let client = Runtime::new(&Node::builder().local_only().start().await.unwrap());
    let Served { node, server, channel, .. } = serve(echo()).await;
    let shutdown = async {
        GATE.wait().await;
        assert!(node.shutdown_gracefully(MINUTE).await);
        drop(server);
        GATE.wait().await;
    };
    let (reply, ()) = tokio::join!(say(&client, &channel, "gated", patient()), shutdown);
    assert_eq!(reply.as_deref(), Ok("gated"));
}

#[tokio::test]
async fn pings_end_the_streams_of_a_silent_connection() {
    let Served { server, runtime, .. } = serve(echo()).await;
    let relay = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let channel = Channel::new(&relay.local_addr().unwrap().to_string()).unwrap().configure(|endpoint| {
        endpoint
            .http2_keep_alive_interval(Duration::from_millis(100))
            .keep_alive_timeout(Duration::from_secs(3))
    });
    let (silence, target) = (Arc::new(Notify::new()), server.address().unwrap());
    let silenced = Arc::clone(&silence);
    tokio::spawn(async move {
        let mut silent = Vec::new();
        while let Ok((mut client, _)) = relay.accept().await {
            let mut server = TcpStream::connect(target).await.unwrap();
            tokio::select! {
                _ = tokio::io::copy_bidirectional(&mut client, &mut server) => {}
                () = silenced.notified() => silent.push((client, server)),
            }
        }
    });
    let (_sender, mut replies) = chat(&runtime, &channel).await;
    silence.notify_one();
    assert_eq!(replies.message().await.unwrap_err().code(), Code::Unavailable);
    assert_eq!(say(&runtime, &channel, "again", patient()).await.as_deref(), Ok("again"));
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn both_ends_have_tcp_keepalive_unless_it_is_turned_off() {
    for (idle, expected) in [(true, 2), (false, 0)] {
        let builder = if idle { echo() } else { echo().tcp_keepalive(None) };
        let Served { server, runtime, channel, .. } = serve(builder).await;
        let channel = if idle { channel } else { channel.configure(|endpoint| endpoint.tcp_keepalive(None)) };
        say(&runtime, &channel, "", patient()).await.unwrap();
        let port = format!(":{:04X} ", server.address().unwrap().port());
        // The sixth column names the pending timer: none (00), retransmission (01) or keepalive (02).
        let timers = || {
            let sockets = std::fs::read_to_string("/proc/net/tcp").unwrap();
            let rows = sockets
                .lines()
                .filter(|row| row.contains(&port))
                .map(|row| Vec::from_iter(row.split_whitespace()));
            rows.filter(|row| row[3] == "01").map(|row| row[5][..2].to_owned()).collect::<Vec<_>>()
        };
        let timer = format!("{expected:02}");
        let settled = async {
            while timers() != [timer.as_str(); 2] {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        tokio::time::timeout(MINUTE, settled).await.unwrap_or_else(|_| panic!("{:?}", timers()));
    }
}

#[tokio::test]
async fn deadline_and_trace_context_pass_through_a_server() {
    let seen = Arc::new(Mutex::new(None));
    let record = {
        let seen = Arc::clone(&seen);
        move |request: tonic::Request<()>| {
            seen.lock().unwrap().get_or_insert((CallOptions::from_request(&request), trace::current()));
            Ok(request)
        }
    };
    let Served { runtime, channel, .. } = serve(echo().layer(InterceptorLayer::new(record))).await;
    let context: TraceContext = CONTEXT.parse().unwrap();
    let call =
        context.scope(|| runtime.call::<_, String>(&channel, "/test.Echo/Unary", String::new(), patient()));
    call.await.unwrap().unwrap();

    let (options, current) = seen.lock().unwrap().clone().unwrap();
    assert_eq!(current, Some(context));
    assert_eq!(say(&runtime, &channel, "header:traceparent", options.clone()).await.as_deref(), Ok(CONTEXT));
    let timeout = say(&runtime, &channel, "header:grpc-timeout", options).await.unwrap();
    let micros: u64 = timeout.strip_suffix('u').unwrap().parse().unwrap();
    assert!((6_000_000..=60_500_000).contains(&micros), "{timeout}");
}
