//! The IPv4 flows that netfilter tracks. The constants are those of `linux/netfilter/nfnetlink_conntrack.h`.

use std::io;
use std::net::Ipv4Addr;

use nix::sys::socket::SockProtocol;

use crate::netlink::{NESTED, Netlink, attribute, find};

/// `struct nfgenmsg`.
const HEADER: [u8; 4] = [libc::AF_INET as u8, 0, 0, 0];
const IPCTNL_MSG_CT_GET: u16 = 0x101;
const IPCTNL_MSG_CT_DELETE: u16 = 0x102;
const CTA_TUPLE_ORIG: u16 = 1;
const CTA_STATUS: u16 = 3;
const CTA_ZONE: u16 = 18;
const CTA_TUPLE_IP: u16 = 1;
const CTA_IP_V4_SRC: u16 = 1;
const IPS_SEEN_REPLY: u32 = 1 << 1;
const IPS_SRC_NAT: u32 = 1 << 4;

/// Forgets the flows from the selected addresses that have neither a reply nor a translated source. Only the first packet
/// of a flow passes the NAT rules, so a rule that has been added since applies only after this.
///
/// # Errors
///
/// Fails if the caller is not root, or the kernel lacks `nf_conntrack_netlink`.
pub fn forget_untranslated(is_selected: &dyn Fn(Ipv4Addr) -> bool) -> io::Result<()> {
    let deletion = |message: &[u8]| {
        let attributes = message.get(HEADER.len()..)?;
        let status = u32::from_be_bytes(*find(attributes, CTA_STATUS)?.first_chunk()?);
        let tuple = find(attributes, CTA_TUPLE_ORIG)?;
        let source = Ipv4Addr::from(*find(find(tuple, CTA_TUPLE_IP)?, CTA_IP_V4_SRC)?.first_chunk::<4>()?);
        let zone = find(attributes, CTA_ZONE).map(|zone| attribute(CTA_ZONE, zone)).unwrap_or_default();
        let is_stuck = status & (IPS_SEEN_REPLY | IPS_SRC_NAT) == 0 && is_selected(source);
        is_stuck.then(|| [&HEADER[..], &attribute(CTA_TUPLE_ORIG | NESTED, tuple), &zone].concat())
    };
    let socket = Netlink::open(SockProtocol::NetlinkNetFilter)?;
    let mut deletions = Vec::new();
    socket.dump(IPCTNL_MSG_CT_GET, &HEADER, &mut |message| deletions.extend(deletion(message)))?;
    for deletion in deletions {
        match socket.change(IPCTNL_MSG_CT_DELETE, &deletion) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}
