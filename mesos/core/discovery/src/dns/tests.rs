use std::net::{Ipv4Addr, Ipv6Addr};

use simple_dns::{QCLASS, Question};

use super::*;
use crate::{Instance, Task};

const CLIENT: Client = Client { transport: Transport::Udp, may_recurse: true, host: None, rotation: 0 };

fn task(serial: u64, address: &str, is_healthy: bool) -> Task {
    let ports = [("HTTP".to_owned(), 31000 + serial as u16)].into();
    Task { serial, address: address.parse().unwrap(), ports, is_healthy }
}

fn zones() -> Zones {
    let instance = |job: &str, index, tasks| Instance {
        job: job.to_owned(),
        index,
        user: Some("Ann".to_owned()),
        tasks,
    };
    let mut instances = vec![
        instance("Web", 0, vec![task(1, "10.0.0.1", true), task(4, "10.0.0.4", false)]),
        instance("Web", 1, vec![task(2, "10.0.0.2", true)]),
        instance("Web", 2, vec![task(3, "10.0.0.3", false)]),
        instance("down", 0, vec![task(5, "10.0.0.1", false)]),
        instance("local", 0, vec![task(6, "127.0.0.1", true)]),
        instance("six", 0, vec![task(7, "fd00::1", true)]),
    ];
    instances
        .extend((0..1000).map(|index| instance("large", index, vec![task(index.into(), "10.0.0.1", true)])));
    [("jobs.mesos".to_owned(), instances.into_iter().collect())].into()
}

fn query(name: &str, kind: TYPE) -> Vec<u8> {
    let mut packet = Packet::new_query(7);
    packet.questions.push(Question::new(
        Name::new_unchecked(name),
        kind.into(),
        QCLASS::CLASS(CLASS::IN),
        false,
    ));
    packet.build_bytes_vec().unwrap()
}

fn response(name: &str, kind: TYPE, client: Client) -> Vec<u8> {
    match respond(&query(name, kind), &zones(), client) {
        Action::Respond(bytes) => bytes,
        other => panic!("{other:?}"),
    }
}

fn resolve(name: &str, kind: TYPE, client: Client) -> (RCODE, String) {
    let bytes = response(name, kind, client);
    let packet = Packet::parse(&bytes).unwrap();
    let records = packet.answers.iter().chain(&packet.additional_records).map(|record| match &record.rdata {
        RData::A(record) => Ipv4Addr::from(record.address).to_string(),
        RData::AAAA(record) => Ipv6Addr::from(record.address).to_string(),
        RData::SRV(record) => format!("{}:{}", record.target, record.port),
        other => format!("{other:?}"),
    });
    (packet.rcode(), records.collect::<Vec<_>>().join(" "))
}

#[test]
fn names_resolve_to_healthy_tasks() {
    for (name, kind, expected) in [
        ("WEB.Jobs.Mesos", TYPE::A, "10.0.0.1 10.0.0.2"),
        ("web.jobs.mesos", TYPE::AAAA, ""),
        ("six.jobs.mesos", TYPE::AAAA, "fd00::1"),
        ("down.jobs.mesos", TYPE::A, ""),
        ("0.web.jobs.mesos", TYPE::A, "10.0.0.1"),
        ("2.web.jobs.mesos", TYPE::A, "10.0.0.3"),
        ("0-4.web.jobs.mesos", TYPE::A, "10.0.0.4"),
        ("_http._tcp.1.web.jobs.mesos", TYPE::SRV, "1-2.web.jobs.mesos:31002 10.0.0.2"),
        (
            "_http._tcp.web.jobs.mesos",
            TYPE::SRV,
            "0-1.web.jobs.mesos:31001 1-2.web.jobs.mesos:31002 10.0.0.1 10.0.0.2",
        ),
        ("_other._tcp.web.jobs.mesos", TYPE::SRV, ""),
        ("_tcp.web.jobs.mesos", TYPE::A, ""),
    ] {
        assert_eq!(resolve(name, kind, CLIENT), (RCODE::NoError, expected.to_owned()), "{name}");
    }
    for name in ["none", "9.web", "0-9.web", "x.web", "a.0.web", "_http._tcp", "http._tcp.web"] {
        let name = format!("{name}.jobs.mesos");
        assert_eq!(resolve(&name, TYPE::A, CLIENT).0, RCODE::NameError, "{name}");
    }
}

#[test]
fn order_rotates_and_loopback_becomes_the_address_of_the_host() {
    assert_eq!(resolve("web.jobs.mesos", TYPE::A, Client { rotation: 1, ..CLIENT }).1, "10.0.0.2 10.0.0.1");
    let in_container = Client { host: Some([172, 16, 0, 1].into()), ..CLIENT };
    assert_eq!(resolve("local.jobs.mesos", TYPE::A, in_container).1, "172.16.0.1");
}

#[test]
fn other_names_are_forwarded_only_for_local_clients() {
    for name in ["example.org", "web.marathon.mesos", ""] {
        assert_eq!(respond(&query(name, TYPE::A), &zones(), CLIENT), Action::Forward, "{name}");
        assert_eq!(resolve(name, TYPE::A, Client { may_recurse: false, ..CLIENT }).0, RCODE::Refused);
    }
}

#[test]
fn domain_of_a_user_has_only_that_users_jobs() {
    assert_eq!(resolve("1.web.ann._user.jobs.mesos", TYPE::A, CLIENT).1, "10.0.0.2");
    for name in ["web.bob._user.jobs.mesos", "_http._tcp.web.bob._user.jobs.mesos"] {
        assert_eq!(resolve(name, TYPE::A, CLIENT).0, RCODE::NameError, "{name}");
    }
}

#[test]
fn name_that_exists_is_never_denied() {
    for name in ["mesos", "_user.jobs.mesos", "ann._user.jobs.mesos"] {
        assert_eq!(resolve(name, TYPE::A, CLIENT), (RCODE::NoError, String::new()), "{name}");
    }
    const UNASSIGNED: u8 = 120;
    let mut unknown = query("web.jobs.mesos", TYPE::A);
    let kind = unknown.len() - 3;
    unknown[kind] = UNASSIGNED;
    let Action::Respond(response) = respond(&unknown, &zones(), CLIENT) else { panic!("no response") };
    assert_eq!((response[3] & 0xf, response[7], response[kind]), (0, 0, UNASSIGNED));
}

#[test]
fn query_with_two_questions_is_a_format_error() {
    let mut bytes = query("example.org", TYPE::A);
    bytes.extend_from_within(12..);
    bytes[5] = 2;
    let Action::Respond(response) = respond(&bytes, &zones(), CLIENT) else { panic!("no response") };
    assert_eq!(Packet::parse(&response).unwrap().rcode(), RCODE::FormatError);
}

#[test]
fn later_version_of_edns_is_refused() {
    let bytes = query("web.jobs.mesos", TYPE::A);
    let mut packet = Packet::parse(&bytes).unwrap();
    *packet.opt_mut() = Some(OPT { opt_codes: Vec::new(), udp_packet_size: 512, version: 0, flags: 0 });
    let mut bytes = packet.build_bytes_vec().unwrap();
    let version = bytes.len() - 5;
    bytes[version] = 1;
    let Action::Respond(response) = respond(&bytes, &zones(), CLIENT) else { panic!("no response") };
    // The upper bits of the code precede the version, and BADVERS is 16.
    assert_eq!((response[3] & 0xf, &response[version - 1..=version]), (0, &[1, 0][..]));
}

#[test]
fn large_response_is_truncated_over_udp_and_limited_over_tcp() {
    let name = "_http._tcp.large.jobs.mesos";
    let datagram = response(name, TYPE::SRV, CLIENT);
    let packet = Packet::parse(&datagram).unwrap();
    assert!(datagram.len() <= 512);
    assert!(packet.has_flags(PacketFlag::TRUNCATION));
    assert!(!packet.answers.is_empty());

    let stream = response(name, TYPE::SRV, Client { transport: Transport::Tcp, ..CLIENT });
    let packet = Packet::parse(&stream).unwrap();
    assert!(!packet.has_flags(PacketFlag::TRUNCATION));
    assert_eq!(packet.answers.len(), RECORDS_MAX);
}

#[test]
fn corrupt_queries_get_at_most_one_datagram_and_responses_get_nothing() {
    let zones = zones();
    let valid = query("_http._tcp.web.jobs.mesos", TYPE::SRV);
    let cut = (0..valid.len()).map(|length| valid[..length].to_vec());
    let changed = (0..valid.len()).flat_map(|position| {
        [0, 1, 0x3f, 0xc0, 0xff].map(|byte| [&valid[..position], &[byte], &valid[position + 1..]].concat())
    });
    for bytes in cut.chain(changed) {
        if let Action::Respond(response) = respond(&bytes, &zones, Client { may_recurse: false, ..CLIENT }) {
            assert!(response.len() <= 512);
            assert_eq!(respond(&response, &zones, CLIENT), Action::Ignore);
        }
    }
}
