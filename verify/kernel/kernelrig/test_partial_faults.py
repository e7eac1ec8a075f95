"""Faults that no health check sees."""

import time

from kernelrig import cluster, traffic
from kernelrig.cluster import TARGETS, VIPS
from kernelrig.members import PORT
from kernelrig.network import CLIENTS, LAN, MEMBERS, NEAR, REMOTE_MEMBERS, ROUTER
from kernelrig.nodes import N1, N2, N3
from kernelrig.scenario import Scenario
from kernelrig.system import RigError, until
from kernelrig.traffic import TCP

SMALL_MTU = 1400
PATH_CHECK_SECONDS = 70
# More than the rounds that confirm a loss or a size.
ECHO_ROUNDS = 12
# Two peers send six small and six full-size requests each.
REQUESTS_PER_ROUND = 24


class PartialFaults(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)

    def test_members_drop_the_source_addresses_of_the_owner(self) -> None:
        sources = LAN.both(15)
        unaffected = self.service("other", 80, REMOTE_MEMBERS, PORT, vips=LAN.both(52))
        cluster.move(N2, *(vip for vip, _ in unaffected))
        for member in MEMBERS:
            self.filter(member, f"ip saddr {sources[0]} drop", f"ip6 saddr {sources[1]} drop")
        with self.timed("served"):
            # These attempts also bring the path checks forward.
            for target in TARGETS:
                self.assertRaises(RigError, traffic.request, CLIENTS[0], target)
            self.await_served()
        self.assertFalse({response.source for response in self.assert_served()} & set(sources))
        self.assertEqual({"n2"}, {each["node"] for each in self.await_findings("path-blocked", 4)})
        self.assertEqual([N2] * 3, [cluster.gateway_owner(N2), *(cluster.owner(vip) for vip, _ in unaffected)])
        self.assertEqual(sources, tuple(traffic.request(CLIENTS[0], target).source for target in unaffected))

    def test_port_of_the_owner_drops_large_frames(self) -> None:
        with self.keeping_connections():
            self.enterContext(N2.small_mtu(SMALL_MTU))
            for target in TARGETS:
                with traffic.connect(CLIENTS[0], target, TCP) as connection, self.assertRaises(TimeoutError):
                    connection.sendall(b"echo 3000\n" + bytes(3000))
                    connection.recv(1)
            with self.timed("moved"):
                self.await_failover(N2, *VIPS)
            for client in CLIENTS:
                for target in TARGETS:
                    self.assertTrue(traffic.echo(client, target, 100_000))
            self.assert_served()
            finding, = self.await_findings("link-mtu", 1)
            self.assertEqual("n2", finding["node"])
            self.assertIn(f"above {SMALL_MTU} bytes", finding["problem"])

    def test_only_the_owner_lacks_jumbo_frames(self) -> None:
        for node in N1, N3:
            self.enterContext(node.jumbo_frames())
        # A standby learns only from its next path check that the members are back at 1,500.
        self.addCleanup(time.sleep, PATH_CHECK_SECONDS)
        for host in NEAR, *MEMBERS:
            self.enterContext(host.jumbo_frames())
        # These connections also bring the path checks forward.
        self.assert_served()
        with self.timed("moved"):
            self.await_failover(N2, *VIPS)
        self.await_served()
        for client in CLIENTS:
            for target in TARGETS:
                # Segmentation offload carries a longer transfer across a veth of any MTU.
                self.assertTrue(traffic.echo(client, target, 3000))
        finding, = self.await_findings("link-mtu", 1)
        self.assertEqual("n2", finding["node"])
        self.assertIn("MTU of 1500", finding["problem"])

    def test_hosts_that_drop_ping_cause_no_finding(self) -> None:
        counters = "icmp type echo-request counter", "icmpv6 type echo-request counter"
        answered = self.filter(N1, *counters)
        _, at_node, at_member = (self.filter(host, *(f"{rule} drop" for rule in counters)) for host in (ROUTER, N3, MEMBERS[0]))
        for rounds in range(1, ECHO_ROUNDS + 1):
            until(f"echo round {rounds}", lambda: sum(answered()) >= rounds * REQUESTS_PER_ROUND, interval=2)
            self.assertEqual([], cluster.findings())
        until("echo requests to n3 and to the member", lambda: any(at_node()) and all(at_member()), interval=2)
        self.assertEqual([], cluster.findings())
        self.assertEqual([N2, N2], [cluster.owner(vip) for vip in VIPS])
        self.assert_served()
