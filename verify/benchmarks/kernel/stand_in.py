"""Three controllers without switches. On the first host, nftables makes the conntrack entries and events of the source NAT flows."""

import contextlib
import socket
from collections.abc import Iterator
from typing import NamedTuple

from kernel import frames
from kernel.cluster import Controller, Host, count_conntrack, flush_conntrack, three_hosts
from kernel.fill import USE_LABELS
from kernel.frames import Endpoint
from kernel.network import MEMBER_PORT, MEMBERS, ROUTER_MAC, SEGMENT_MAC, SHARED_VIP, SOURCE_ADDRESS, VIP_PORT, Batch, LinkEnd
from kernel.system import run

HANDSHAKE = frames.CONNECTION[:3]
BATCH_SIZE = 1000
CLIENT_ZONE, MEMBER_ZONE = 65532, 65531
# The bits of ClientSideLayout.
KNOWN, CARRIED, REPORTING = 1 << 27, 1 << 29, 1 << 31
# As the switch does, it asks for the events NEW, RELATED, DESTROY, MARK and LABEL.
EVENTS = 0x487
# A packet passes the host twice, once for each zone, over the veth pair near and far.
RULES = f"""table ip flows {{
  chain zones {{ type filter hook prerouting priority -300; iif peers notrack accept
    ip daddr {SHARED_VIP} ct zone set {CLIENT_ZONE} accept; iif near ct zone set {CLIENT_ZONE} accept; ct zone set {MEMBER_ZONE}; }}
  chain own {{ type filter hook output priority -300; notrack; }}
  chain members {{ type nat hook prerouting priority -100; ct event set {EVENTS}
    {"; ".join(f"ip daddr {SHARED_VIP} ip saddr & 0.0.0.3 == 0.0.0.{index} ct mark set {KNOWN | REPORTING | index + 1} ct label set 0"
               f" ct label set 1 ct label set 105 meta l4proto tcp dnat to {member}:{MEMBER_PORT}" for index, member in enumerate(MEMBERS))}; }}
  chain reports {{ type filter hook forward priority 0; oif near tcp flags & syn == 0 ct mark set ct mark | {CARRIED}; }}
  chain source {{ type nat hook postrouting priority 100; iif far ct mark set {KNOWN} snat to {SOURCE_ADDRESS}; }}; }}"""
LINKS = "\n".join([
    "link add near address 02:00:00:00:00:01 arp off type veth peer name far address 02:00:00:00:00:01",
    "link set far arp off up", "link set near up", "link set eth0 arp off", "route add default dev eth0",
    "rule add iif eth0 table 7", "route add 10.20.0.0/24 dev near table 7", "route add default dev far table 7",
    f"rule add iif eth0 to {SOURCE_ADDRESS} table 8", "route add default dev far table 8"])


def batches(numbers: range, segments: tuple[frames.Segment, ...]) -> list[Batch]:
    """Returns the frames of connections. Each has its own port at its member, so the source port is the client's."""
    members, result = list(MEMBERS.items()), []
    service = Endpoint.parse(SEGMENT_MAC, SHARED_VIP, VIP_PORT)
    for first in range(0, len(numbers), BATCH_SIZE):
        ends = []
        for number in numbers[first:first + BATCH_SIZE]:
            port, (address, mac) = 1024 + number // len(members), members[number % len(members)]
            client = Endpoint.parse(ROUTER_MAC, socket.inet_ntoa((0x64400000 + number).to_bytes(4)), port)
            ends.append(((client, service), (Endpoint.parse(mac, address, MEMBER_PORT), Endpoint.parse(SEGMENT_MAC, SOURCE_ADDRESS, port))))
        result += [Batch([frames.encode(0, *end[not segment.from_client], segment) for end in ends]) for segment in segments]
    return result


class StandIn(NamedTuple):
    hosts: list[Host]
    controllers: list[Controller]
    wire: LinkEnd

    def send(self, prepared: list[Batch]) -> None:
        for batch in prepared:
            self.wire.send(batch)

    def entries(self) -> list[int]:
        counts = []
        for host in self.hosts:
            host.enter()
            counts.append(count_conntrack())
        return counts

    def flush(self) -> None:
        for host in self.hosts:
            host.enter()
            flush_conntrack()


@contextlib.contextmanager
def stand_in(*jvm_options: str) -> Iterator[StandIn]:
    """Yields the running cluster. The options override the launcher's."""
    with three_hosts() as (hosts, _, wire), contextlib.ExitStack() as running:
        cluster = StandIn(hosts, [], wire)
        for host in hosts:
            host.enter()
            run("nft -f -", USE_LABELS)
            cluster.controllers.append(running.enter_context(Controller(host.number, "LIVE", options=jvm_options)))
        hosts[0].enter()
        run("sysctl net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0")
        run("ip -batch -", LINKS)
        run("nft -f -", RULES)
        for controller in cluster.controllers:
            controller.call("synchronise")
        yield cluster
