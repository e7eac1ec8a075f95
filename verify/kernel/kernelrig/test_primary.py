"""A single-primary pool never sends writes to two Redis primaries, although cached flows outlive a hung switch."""

import time
from contextlib import suppress

from kernelrig import cluster, servers, traffic
from kernelrig.cluster import VIP4, VIPS
from kernelrig.network import FAR, LAN, NEAR, Host
from kernelrig.nodes import N1, N2
from kernelrig.scenario import Scenario
from kernelrig.servers import REDIS
from kernelrig.system import until
from kernelrig.traffic import TCP

MONITOR = {"type": "MONITOR_TYPE_TCP", "steps": [r"send INFO replication\r\n", "expect role:master"]}


def writes(server: Host) -> int:
    return int(servers.redis_command(NEAR, (server.v4, REDIS), "INCRBY writes 0")[1:])


class SinglePrimary(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)
        self.old, self.new = hosts = [self.host(f"server{number}", LAN, 30 + number) for number in (1, 2)]
        self.enterContext(servers.redis(self.old))
        self.enterContext(servers.redis(self.new, primary=self.old))
        self.targets = self.service("redis", REDIS, hosts, REDIS, monitor=MONITOR, singlePrimary=True)

    def assert_fenced_while_stopped(self, service: str) -> None:
        """Stops a process of the VIP's owner under a client that keeps sending to that node."""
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
            N2.shell(f"kill -STOP $(cat /run/services/{service}.pid)")
            try:
                until("the promotion", lambda: N1.call("PromoteMember", {"pool": "redis4", "member": self.new.name}))
                until("the new primary", lambda: servers.redis_command(FAR, self.targets[0], "EXISTS marker").startswith(":1"))
                accepted = writes(self.old)
                time.sleep(3)
                self.assertEqual(accepted, writes(self.old))
                if service == "ovs-vswitchd":
                    self.assertIn("quorumlb_lease", N2.shell("nft list tables"))
            finally:
                N2.shell(f"kill -CONT $(cat /run/services/{service}.pid)")
            until("n2 to remove its table", lambda: "quorumlb_lease" not in N2.shell("nft list tables"))
            until("n2 to serve the new primary", lambda: servers.redis_command(NEAR, self.targets[0], "EXISTS marker").startswith(":1"))
            self.assertEqual(accepted, writes(self.old))

    def test_hung_switch(self) -> None:
        self.assert_fenced_while_stopped("ovs-vswitchd")

    def test_paused_controller(self) -> None:
        self.assert_fenced_while_stopped("quorumlb-node")
