"""Connections follow changes of their path, and one client's path does not harm another client."""

import time
from collections.abc import Iterable

from kernelrig import cluster, servers, traffic
from kernelrig.cluster import TARGETS, VIPS
from kernelrig.members import PORT
from kernelrig.network import FAR, LAN, MEMBERS, NEAR, ROUTER, SENDER, Host
from kernelrig.nodes import N2, N3
from kernelrig.scenario import Scenario
from kernelrig.traffic import CLIENT_SENDS_NEXT, MEMBER_SENDS_NEXT, PROTECTED_AFTER_SECONDS, UDP, Kind

# Longer than conntrack's default timeout for a half-closed connection.
HALF_CLOSED_SECONDS = 65


class Paths(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)

    def test_small_mtu_of_one_client(self) -> None:
        member = MEMBERS[0]
        self.enterContext(servers.dnsmasq(member, ",".join(["x" * 226] * 6)))
        names = self.service("dns", servers.DNS, [member], servers.DNS, "UDP")
        downloads = self.service("download", 82, [member], PORT)
        for address in FAR.v4, FAR.v6:
            ROUTER.ip(f"route add {address} dev eth1 mtu lock 1300")
            self.addCleanup(ROUTER.ip, f"route delete {address}")
        self.addCleanup(member.shell, "ip route flush cache; ip -6 route flush cache")
        for target, source in zip(downloads, LAN.both(15)):
            self.assertTrue(traffic.echo(FAR, target, 100_000))
            # The member now fragments for every client of this source address.
            self.assertIn("mtu 1300", member.run("ip", "route", "get", source))
        for client in (NEAR, SENDER) * 10:
            for name, target in zip(names, TARGETS):
                self.assertGreaterEqual(len(servers.query_text(client, name)), 1400)
                self.assertTrue(traffic.echo(client, target, 1400, UDP))

    def change_mac(self, host: Host, mac: str) -> None:
        """Announces the new address once, as a bond does after a failover."""
        host.run("sysctl", "-w", "net.ipv4.conf.eth0.arp_notify=1", "net.ipv6.conf.eth0.ndisc_notify=1")
        host.ip(f"link set eth0 address {mac}")

    def check_mac_change(self, host: Host, client: Host, kinds: Iterable[Kind]) -> None:
        self.addCleanup(self.change_mac, host, host.mac)
        with traffic.kept([client], TARGETS, kinds=kinds):
            self.change_mac(host, "02:00:00:00:01:01")
        # The copies follow too.
        with traffic.kept([client], TARGETS, kinds=kinds):
            self.change_mac(host, "02:00:00:00:01:02")
            time.sleep(PROTECTED_AFTER_SECONDS)
            cluster.move(N3, *VIPS)

    def test_new_mac_address_of_a_client_that_sends_next(self) -> None:
        self.check_mac_change(NEAR, NEAR, CLIENT_SENDS_NEXT)

    def test_new_mac_address_of_a_client_that_waits(self) -> None:
        self.check_mac_change(NEAR, NEAR, MEMBER_SENDS_NEXT)

    def test_new_mac_address_of_the_router(self) -> None:
        self.check_mac_change(ROUTER, FAR, Kind)

    def half_closed_targets(self) -> list[traffic.Target]:
        """Returns a source NAT and a direct return service in each family, all on VIPs of n2."""
        direct = self.member_vip_service(52, MEMBERS, "forwarding: direct")
        cluster.move(N2, *(vip for vip, _ in direct))
        return [*TARGETS, *direct]

    def test_half_closed_connections_outlast_a_drain(self) -> None:
        with traffic.kept([FAR], self.half_closed_targets(), 10, [Kind.HALF_CLOSED]):
            cluster.lbctl(f"member drain --host {MEMBERS[0].v4} --host {MEMBERS[0].v6}")
            time.sleep(HALF_CLOSED_SECONDS)

    def test_half_closed_connections_outlast_a_vip_move(self) -> None:
        targets = self.half_closed_targets()
        with traffic.kept([FAR], targets, 10, [Kind.HALF_CLOSED]):
            cluster.move(N3, *(vip for vip, _ in targets))
            time.sleep(HALF_CLOSED_SECONDS)
