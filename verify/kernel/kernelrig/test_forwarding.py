"""The forwarding modes in which members see the client's address."""

import time
from string import Template

from kernelrig import cluster, servers, traffic
from kernelrig.cluster import lbctl
from kernelrig.network import CLIENTS, LAN, MEMBERS, NEAR, REMOTE_MEMBERS, SENDER, Host
from kernelrig.nodes import N2, N3
from kernelrig.scenario import REQUESTS, Scenario
from kernelrig.system import until
from kernelrig.traffic import UDP, Response, Target

# Longer than the MTU.
FRAGMENTED_BYTES = 3000
TRANSFER_BYTES = 1_000_000
# All members share one server process, so a member refuses connections by passing them to an unused port.
CLOSED_PORT = Template("""
table inet closed {
  chain input { type filter hook input priority 0; ip daddr $vip tcp dport $port tcp dport set 9; }
  chain output { type filter hook output priority 0; tcp sport 9 tcp sport set $port; }
}
""")


class Forwarding(Scenario):
    def assert_members_see_clients(self, targets: list[Target], members: tuple[Host, ...]) -> None:
        for client in CLIENTS:
            sources = {response.source for response in self.assert_served(targets, members, [client])}
            self.assertEqual({client.v4, client.v6}, sources)
            for target in targets:
                self.assertTrue(traffic.echo(client, target, TRANSFER_BYTES), (client.name, target))
                self.assertTrue(traffic.echo(client, target, FRAGMENTED_BYTES, UDP), (client.name, target))

    def test_direct_return(self) -> None:
        targets = self.member_vip_service(52, MEMBERS, "forwarding: direct")
        self.assert_members_see_clients(targets, MEMBERS)
        vips = [vip for vip, _ in targets]
        cluster.move(N2, *vips)
        with self.keeping_connections(targets):
            lbctl(f"member drain --host {MEMBERS[0].v4} --host {MEMBERS[0].v6}")
            cluster.move(N3, *vips)
            N3.power_off()
            self.await_failover(N3, *vips)
            # UDP has no handshake, so new flows count as old for the first ten seconds of a handover.
            until("new UDP flows to avoid the drained member", lambda: all(
                traffic.request(NEAR, target, UDP).member == MEMBERS[1].name for target in targets for _ in range(REQUESTS)), interval=1)
            self.assert_served(targets, MEMBERS[1:])

    def check_tunnel(self, vip_number: int, kind: str, inner_mtu: int) -> None:
        for member in REMOTE_MEMBERS:
            member.run("sysctl", "-w", "net.ipv4.conf.all.rp_filter=1")
        targets = self.member_vip_service(vip_number, REMOTE_MEMBERS, f"forwarding: tunnel, tunnel: {{type: {kind}}}")
        self.assert_members_see_clients(targets, REMOTE_MEMBERS)
        for vip, _ in targets:
            self.assertIn(f"mtu {inner_mtu}", NEAR.run("ip", "route", "get", vip))

    def test_gre_tunnel(self) -> None:
        self.check_tunnel(53, "gre", 1472)

    def test_vxlan_tunnel(self) -> None:
        self.check_tunnel(54, "vxlan", 1450)

    def check_deleted_member(self, vip_number: int, members: tuple[Host, ...], mode: str) -> None:
        """Its UDP flows stay until its check fails at the VIP. Its own address keeps accepting connections."""
        deleted, remaining = members
        target, _ = self.member_vip_service(vip_number, members, f"forwarding: {mode}")
        self.assert_served([target], members, [NEAR])
        flows = [self.enterContext(traffic.connect(NEAR, target, UDP)) for _ in range(REQUESTS)]

        def responders() -> list[str]:
            for flow in flows:
                flow.send(b"who\n")
            return [Response.parse(flow.recv(200)).member for flow in flows]

        first = responders()
        self.assertIn(deleted.name, first)
        lbctl(f"member delete p0/{deleted.name}")
        for _ in range(8):
            self.assertEqual(first, responders())
            time.sleep(1)

        deleted.shell("nft -f -", CLOSED_PORT.substitute(vip=target[0], port=target[1]))
        self.addCleanup(deleted.shell, "nft delete table inet closed")
        until("the flows to leave the deleted member", lambda: set(responders()) == {remaining.name}, interval=1)

    def test_deleted_direct_member(self) -> None:
        self.check_deleted_member(81, MEMBERS, "direct")

    def test_deleted_tunnel_member(self) -> None:
        self.check_deleted_member(82, REMOTE_MEMBERS, "tunnel")

    def test_node_without_its_gateway_checks_a_server_directly_and_through_a_tunnel(self) -> None:
        server = self.host("server1", LAN, 31)
        self.enterContext(servers.nginx(server))
        vip, _ = LAN.both(71)
        lbctl("apply -f - --wait committed", f"""
            pools:
            - {{name: direct, forwarding: direct, slots: 256, monitor: tcp}}
            - {{name: tunnel, forwarding: tunnel, slots: 256, monitor: tcp}}
            members:
            - {{name: server, pool: direct, address: '{server.v4}:{servers.HTTP}'}}
            - {{name: server, pool: tunnel, address: '{server.v4}:{servers.HTTP}'}}
            listeners:
            - {{name: both, vip: {vip}, port: {servers.HTTP}, pool: direct, whenEmpty: pool=tunnel}}
            """)
        server.shell(lbctl("pool member-setup tunnel"))

        def health() -> list[str]:
            views = [view for pool in ("direct", "tunnel") for view in N2.call("ExplainMember", {"pool": pool, "member": "server"})["observers"]]
            return [view.get("heard", "") for view in views if view["observer"] == N2.name]

        until("both checks to pass", lambda: health() == ["HEALTH_UP"] * 2)
        lbctl("node maintenance on n2")
        self.addCleanup(lbctl, "node maintenance off n2")
        self.assertNotEqual(N2, cluster.gateway_owner(N2))
        time.sleep(5)
        self.assertEqual(["HEALTH_UP"] * 2, health())

    def check_overflow(self, vip: str, kind: str, link: str) -> None:
        """A Linux tunnel takes the place of the other cluster."""
        lbctl("apply -f -", f"""
            loadBalancers:
            - {{name: overflow, vip: {vip}, overflow: {{senders: [{SENDER.v4}], type: {kind}, only: true}}}}
            listeners:
            - {{name: overflow-tcp, vip: {vip}, loadBalancer: overflow, protocol: tcp, port: 80, pool: tcp4, fragments: true}}
            - {{name: overflow-udp, vip: {vip}, loadBalancer: overflow, protocol: udp, port: 80, pool: udp4, fragments: true}}
            """)
        SENDER.ip(f"link add overflow up arp off {link} remote {cluster.SOURCES[0]}", f"route add {vip} dev overflow src {SENDER.v4}")
        self.addCleanup(SENDER.ip, "link delete overflow")
        self.await_served([(vip, 80)], [SENDER])
        self.assert_served([(vip, 80)], clients=[SENDER])
        self.assertTrue(traffic.echo(SENDER, (vip, 80), TRANSFER_BYTES))
        self.assertTrue(traffic.echo(SENDER, (vip, 80), FRAGMENTED_BYTES, UDP))

    def test_overflow_from_gre(self) -> None:
        self.check_overflow("203.0.113.1", "gre", "type gre key 7")

    def test_overflow_from_vxlan(self) -> None:
        self.check_overflow("203.0.113.2", "vxlan", "mtu 1450 type vxlan id 7 dstport 4789")
