//! Responses to DNS queries.
//!
//! | Name in a zone | Type | Records |
//! |---|---|---|
//! | `JOB` | A, AAAA | The addresses of the healthy tasks |
//! | `INDEX.JOB` | A, AAAA | Those of one instance, or of its newest task if none is healthy |
//! | `INDEX-SERIAL.JOB` | A, AAAA | That of one task. SRV records have these names as their targets. |
//! | `_PORT._tcp.JOB`, `_PORT._tcp.INDEX.JOB` | SRV | That port of the same tasks. `_udp` is equivalent. |
//! | Any of these, followed by `.USER._user` | | The same, if the job has that Unix user |

mod lookup;
#[cfg(test)]
mod tests;
mod wire;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use lookup::{Found, Target, lookup};
use simple_dns::rdata::{A, AAAA, OPT, RData, SOA, SRV};
use simple_dns::{
    CLASS, Name, OPCODE, Packet, PacketFlag, QTYPE, RCODE, ResourceRecord, SimpleDnsError, TYPE,
};
pub use wire::{is_failure, question};

use crate::Directory;

/// How long a client may cache records, or their absence, in seconds.
const TTL: u32 = 1;
/// The largest UDP response without EDNS, and with it.
const DATAGRAM_BYTES: usize = 512;
const EDNS_BYTES_MAX: u16 = 8192;
/// The number of records in a response. Clients get a rotating part of a larger set.
const RECORDS_MAX: usize = 256;

/// The directories by the names of their zones, in lower case.
pub type Zones = BTreeMap<String, Directory>;

/// The protocol over which a query has arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// The size of the response is limited.
    Udp,
    /// Any response fits.
    Tcp,
}

/// What the response depends on besides the query.
#[derive(Clone, Copy, Debug)]
pub struct Client {
    /// How it has sent the query.
    pub transport: Transport,
    /// Whether it may resolve names outside the zones.
    pub may_recurse: bool,
    /// The address at which it reaches this host, if its loopback address leads elsewhere.
    pub host: Option<IpAddr>,
    /// Selects the first record, so that clients spread over the tasks.
    pub rotation: usize,
}

/// What to do with a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Send this response.
    Respond(Vec<u8>),
    /// Ask another name server.
    Forward,
    /// Send nothing, because it is no query.
    Ignore,
}

/// Decides about a query.
pub fn respond(query: &[u8], zones: &Zones, client: Client) -> Action {
    if !matches!(simple_dns::header_buffer::has_flags(query, PacketFlag::RESPONSE), Ok(false)) {
        return Action::Ignore;
    }
    let reject = |code| error_response(query, code).map_or(Action::Ignore, Action::Respond);
    let forward_or = |code| if client.may_recurse { Action::Forward } else { reject(code) };
    let packet = match Packet::parse(query) {
        Ok(packet) => packet,
        Err(SimpleDnsError::TooManyQuestions) => return reject(RCODE::FormatError),
        Err(_) => return forward_or(RCODE::FormatError),
    };
    if packet.opcode() != OPCODE::StandardQuery {
        return reject(RCODE::NotImplemented);
    }
    let [question] = &packet.questions[..] else { return reject(RCODE::FormatError) };
    let labels: Vec<_> =
        question.qname.as_bytes().map(|label| String::from_utf8_lossy(label).to_ascii_lowercase()).collect();
    let (within, zone) = labels.split_at(labels.len().saturating_sub(2));
    let zone = zone.join(".");
    let is_parent = zones.keys().any(|own| own.split_once('.').is_some_and(|(_, parent)| parent == zone));
    let own = zones.get_key_value(&zone);
    if own.is_none() && !is_parent {
        return forward_or(RCODE::Refused);
    }
    if packet.opt().is_some_and(|edns| edns.version != 0) {
        return reject(RCODE::BADVERS);
    }
    // A cache may apply the denial of a name to all names below it (RFC 8020).
    let Some((zone, directory)) = own else {
        return error_response(query, RCODE::NoError).map_or(Action::Ignore, Action::Respond);
    };

    let mut response = response_to(&packet);
    response.set_flags(PacketFlag::AUTHORITATIVE_ANSWER);
    let answer = Answer { name: &question.qname, zone, client };
    match lookup(directory, within) {
        None => *response.rcode_mut() = RCODE::NameError,
        Some(Found::Hosts(addresses)) => response.answers = answer.addresses(addresses, question.qtype),
        Some(Found::Services(targets)) if includes(question.qtype, TYPE::SRV) => {
            answer.add_services(targets, &mut response);
        }
        Some(Found::Services(_) | Found::NoRecords) => {}
    }
    if response.answers.is_empty() {
        let is_asked = within.is_empty() && includes(question.qtype, TYPE::SOA);
        let section = if is_asked { &mut response.answers } else { &mut response.name_servers };
        section.push(answer.start_of_authority());
    }
    match encode(response, size_limit(&packet, client.transport)) {
        Some(bytes) => Action::Respond(bytes),
        None => reject(RCODE::ServerFailure),
    }
}

/// Returns the response for a query that no upstream server has answered.
pub fn failure(query: &[u8]) -> Option<Vec<u8>> {
    error_response(query, RCODE::ServerFailure)
}

fn error_response(query: &[u8], code: RCODE) -> Option<Vec<u8>> {
    let mut response = match Packet::parse(query) {
        Ok(packet) => response_to(&packet),
        Err(_) => Packet::new_reply(simple_dns::header_buffer::id(query).ok()?),
    };
    *response.rcode_mut() = code;
    response.build_bytes_vec_compressed().ok()
}

fn response_to<'a>(query: &Packet<'a>) -> Packet<'a> {
    let mut response = Packet::new_reply(query.id());
    *response.opcode_mut() = query.opcode();
    response.questions.extend(query.questions.first().cloned());
    // Stub resolvers distrust an empty response from a server that does not offer recursion.
    response.set_flags(PacketFlag::RECURSION_AVAILABLE);
    if query.has_flags(PacketFlag::RECURSION_DESIRED) {
        response.set_flags(PacketFlag::RECURSION_DESIRED);
    }
    if query.opt().is_some() {
        *response.opt_mut() =
            Some(OPT { opt_codes: Vec::new(), udp_packet_size: EDNS_BYTES_MAX, version: 0, flags: 0 });
    }
    response
}

fn includes(asked: QTYPE, kind: TYPE) -> bool {
    asked == QTYPE::ANY || asked == QTYPE::TYPE(kind)
}

fn size_limit(query: &Packet<'_>, transport: Transport) -> usize {
    match (transport, query.opt()) {
        (Transport::Tcp, _) => u16::MAX.into(),
        (Transport::Udp, Some(edns)) => {
            usize::from(edns.udp_packet_size.min(EDNS_BYTES_MAX)).max(DATAGRAM_BYTES)
        }
        (Transport::Udp, None) => DATAGRAM_BYTES,
    }
}

/// Drops records until the response fits. A truncated one keeps some, for clients that do not retry over TCP.
fn encode(mut response: Packet<'_>, limit: usize) -> Option<Vec<u8>> {
    loop {
        let bytes = response.build_bytes_vec_compressed().ok()?;
        if bytes.len() <= limit {
            return Some(bytes);
        }
        if !response.additional_records.is_empty() {
            response.additional_records.clear();
            continue;
        }
        let kept = response.answers.len().checked_sub(1)?.min(response.answers.len() * limit / bytes.len());
        response.answers.truncate(kept);
        response.set_flags(PacketFlag::TRUNCATION);
    }
}

/// Builds the records for one question.
struct Answer<'a, 'b> {
    name: &'b Name<'a>,
    zone: &'b str,
    client: Client,
}

impl<'a> Answer<'a, '_> {
    fn addresses(&self, addresses: BTreeSet<IpAddr>, asked: QTYPE) -> Vec<ResourceRecord<'a>> {
        let is_asked =
            |address: &IpAddr| includes(asked, if address.is_ipv4() { TYPE::A } else { TYPE::AAAA });
        let reachable: BTreeSet<_> = addresses.into_iter().map(|address| self.reachable(address)).collect();
        let selected = self.select(reachable.into_iter().filter(is_asked).collect());
        selected.into_iter().map(|address| address_record(self.name.clone(), address)).collect()
    }

    fn add_services(&self, targets: Vec<Target<'_>>, response: &mut Packet<'a>) {
        for Target { instance, task, port } in self.select(targets) {
            let job = instance.job.to_ascii_lowercase();
            let name = format!("{}-{}.{job}.{}", instance.index, task.serial, self.zone);
            let name = Name::new_unchecked(&name).into_owned();
            let service = SRV { priority: 0, weight: 1, port, target: name.clone() };
            response.answers.push(ResourceRecord::new(
                self.name.clone(),
                CLASS::IN,
                TTL,
                RData::SRV(service),
            ));
            response.additional_records.push(address_record(name, self.reachable(task.address)));
        }
    }

    fn start_of_authority(&self) -> ResourceRecord<'a> {
        let zone = Name::new_unchecked(self.zone).into_owned();
        let authority = SOA {
            mname: zone.clone(),
            rname: zone.clone(),
            serial: 1,
            refresh: 60,
            retry: 60,
            expire: 60,
            minimum: TTL,
        };
        ResourceRecord::new(zone, CLASS::IN, TTL, RData::SOA(authority))
    }

    fn reachable(&self, address: IpAddr) -> IpAddr {
        self.client.host.filter(|_| address.is_loopback()).unwrap_or(address)
    }

    fn select<T>(&self, mut all: Vec<T>) -> Vec<T> {
        let first = self.client.rotation.checked_rem(all.len()).unwrap_or(0);
        all.rotate_left(first);
        all.truncate(RECORDS_MAX);
        all
    }
}

fn address_record(name: Name<'_>, address: IpAddr) -> ResourceRecord<'_> {
    let data = match address {
        IpAddr::V4(address) => RData::A(A { address: address.into() }),
        IpAddr::V6(address) => RData::AAAA(AAAA { address: address.into() }),
    };
    ResourceRecord::new(name, CLASS::IN, TTL, data)
}
