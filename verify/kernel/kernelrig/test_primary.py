"""A single-primary pool never sends writes to two Redis primaries, whatever flows a switch still applies."""

import socket
import struct
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress

from kernelrig import cluster, servers, traffic
from kernelrig.cluster import VIP4, VIPS
from kernelrig.network import FAR, LAN, NEAR, Host
from kernelrig.nodes import N1, N2, NODES
from kernelrig.scenario import Scenario
from kernelrig.servers import REDIS
from kernelrig.system import namespace, until
from kernelrig.traffic import TCP

NETLINK_NETFILTER, NFT_NEWGEN, NFT_GETGEN = 12, 0xa0f, 0xa10
MONITOR = {"type": "MONITOR_TYPE_TCP", "steps": [r"send INFO replication\r\nQUIT\r\n", "expect role:master"]}


def writes(server: Host) -> int:
    return int(servers.redis_command(NEAR, (server.v4, REDIS), "INCRBY writes 0")[1:])


def retransmissions(connection: socket.socket) -> int:
    """Returns tcpi_total_retrans."""
    return int(struct.unpack("100xI", connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104))[0])


def ruleset_generation(host: Host) -> int:
    """Returns the number that every nftables transaction changes."""
    with namespace(host.name), socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        kernel.send(struct.pack("IHH12x", 20, NFT_GETGEN, 1))
        response = kernel.recv(4096)
    assert struct.unpack_from("4xH", response) == (NFT_NEWGEN,), response
    return int.from_bytes(response[24:28], "big")


@contextmanager
def stopped(*services: str) -> Iterator[None]:
    """Pauses processes of the VIP's owner."""
    pids = " ".join(f"$(cat /run/services/{service}.pid)" for service in services)
    N2.shell(f"kill -STOP {pids}")
    try:
        yield
    finally:
        N2.shell(f"kill -CONT {pids}")


@contextmanager
def killed(*services: str) -> Iterator[None]:
    """Ends processes of the VIP's owner, and keeps them from restarting."""
    for service in services:
        N2.shell(f"touch /run/services/{service}.stopped; kill -KILL $(cat /run/services/{service}.pid)")
    try:
        yield
    finally:
        for service in services:
            N2.file(f"/run/services/{service}.stopped").unlink()


class SinglePrimary(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)
        self.old, self.new = hosts = [self.host(f"server{number}", LAN, 30 + number) for number in (1, 2)]
        self.enterContext(servers.redis(self.old))
        self.enterContext(servers.redis(self.new, primary=self.old))
        self.targets = self.service("redis", REDIS, hosts, REDIS, monitor=MONITOR, singlePrimary=True)
        # A service counts as serving while the nodes still install its latest generation.
        until("the primary in every switch", lambda: N1.call("GetClusterStatus").get("converged"))

    def assert_fenced(self, fault: AbstractContextManager[None], afterwards: str = "true") -> None:
        """Promotes the second server during a fault of the VIP's owner, under a client that keeps sending to that node."""
        NEAR.run("ip", "neighbour", "replace", VIP4, "lladdr", N2.mac, "dev", "eth0")
        self.addCleanup(NEAR.run, "ip", "neighbour", "delete", VIP4, "dev", "eth0")
        servers.redis_command(NEAR, (self.new.v4, REDIS), "REPLICAOF NO ONE")
        servers.redis_command(NEAR, (self.new.v4, REDIS), "SET marker 1")
        connection = self.enterContext(traffic.connect(NEAR, self.targets[0], TCP))

        def write() -> None:
            with suppress(OSError):
                connection.send(b"INCR writes\r\n")
                connection.recv(4096)
            time.sleep(0.05)

        with traffic.repeating([write]):
            until("writes at the old primary", lambda: writes(self.old) > 5)
            self.await_serving("redis4", state="DEGRADED")
            with fault:
                until("the promotion", lambda: N1.call("PromoteMember", {"pool": "redis4", "member": self.new.name}))
                until("the new primary", lambda: servers.redis_command(FAR, self.targets[0], "EXISTS marker").startswith(":1"))
                accepted = writes(self.old)
                N2.shell(afterwards)
                # The open connection may be between two retransmissions.
                with suppress(OSError):
                    servers.redis_command(NEAR, self.targets[0], "INCR writes")
                time.sleep(3)
                self.assertEqual(accepted, writes(self.old))
            until("n2 to serve the new primary", lambda: servers.redis_command(NEAR, self.targets[0], "EXISTS marker").startswith(":1"))
            self.assertEqual(accepted, writes(self.old))

    def test_hung_switch(self) -> None:
        self.assert_fenced(stopped("ovs-vswitchd"))

    def test_paused_controller_and_rare_revalidation(self) -> None:
        N2.shell("ovs-vsctl set Open_vSwitch . other_config:max-revalidator=10000")
        self.addCleanup(N2.shell, "ovs-vsctl remove Open_vSwitch . other_config max-revalidator")
        self.assert_fenced(stopped("quorumlb-node"))

    def test_dead_switch_and_controller(self) -> None:
        self.assert_fenced(killed("quorumlb-node", "ovs-vswitchd"))

    def test_restored_flows_and_firewall(self) -> None:
        # ovs-ofctl 3.1 cannot parse its own dump of some flows with a meter. The switch still has those.
        N2.shell("ovs-ofctl -O OpenFlow15 --no-stats --no-names dump-flows br-lb | grep -v meter: > /run/flows")
        N2.shell("nft list table netdev quorumlb_lease > /run/gate")
        self.assert_fenced(stopped("quorumlb-node"), "ovs-ofctl -O OpenFlow15 --bundle add-flows br-lb /run/flows"
                           " && nft delete table netdev quorumlb_lease && nft -f /run/gate")

    def test_firewall_restored_over_the_running_one(self) -> None:
        N2.shell("nft list table netdev quorumlb_lease > /run/gate")
        self.assert_fenced(stopped("quorumlb-node"), "nft -f /run/gate")

    def test_renewals_change_no_flow_or_ruleset_and_repair_the_gate(self) -> None:
        def changes() -> tuple[str, list[int]]:
            return N2.shell("ovs-appctl coverage/read-counter rev_flow_table"), [ruleset_generation(node) for node in NODES]

        connection = self.enterContext(traffic.connect(NEAR, self.targets[0], TCP))
        time.sleep(10)
        before = changes()
        # A node reads all its settings again every 30 s.
        time.sleep(35)
        self.assertEqual(before, changes())

        connection.settimeout(30)
        for damage in "nft flush ruleset", "ip link delete qlb-lease-tx":
            N2.shell(damage)
            connection.sendall(b"PING\r\n")
            self.assertEqual(b"+PONG\r\n", connection.recv(4096), damage)

        self.doCleanups()
        until("the removal of the gate", lambda: "lease" not in N2.shell("ip link; nft list tables"), interval=1)


class Conversion(Scenario):
    def test_primary_keeps_its_session_through_a_conversion_and_a_new_lease(self) -> None:
        server = self.host("server1", LAN, 31)
        self.enterContext(servers.redis(server))
        target, _ = self.service("redis", REDIS, [server], REDIS, monitor=MONITOR)
        until("a cluster without the gate", lambda: all("lease" not in node.shell("ip link") for node in NODES), interval=1)
        connection = self.enterContext(traffic.connect(NEAR, target, TCP, 1))
        for field, value in ("singlePrimary", True), ("leaseMillis", 10_000), ("leaseMillis", 2_000), ("singlePrimary", False):
            N1.call("UpdatePool", {"pool": {"name": "redis4", field: value}, "updateMask": field})
            for _ in range(300):
                connection.sendall(b"PING\r\n")
                self.assertEqual(b"+PONG\r\n", connection.recv(4096))
                time.sleep(0.02)
            self.assertTrue(N1.call("GetClusterStatus").get("converged"), f"{field} = {value} is not installed yet")
            self.assertEqual(0, retransmissions(connection), f"after {field} = {value}")
