"""The failure of one node keeps all connections."""

from kernelrig import cluster, traffic
from kernelrig.cluster import VIP4, VIP6, VIPS, lbctl
from kernelrig.network import CLIENTS, NEAR, ROUTER
from kernelrig.nodes import N1, N2, N3
from kernelrig.scenario import Scenario
from kernelrig.system import until


class Failures(Scenario):
    def test_power_loss_and_return_of_the_owner(self) -> None:
        cluster.move(N2, *VIPS)
        lbctl("cluster transfer-leader n2")
        with self.keeping_connections():
            N2.power_off()
            self.await_failover(N2, *VIPS)
            self.assert_served()
            # The node boots with an empty conntrack table, and gets the connections from its peers.
            N2.power_on()
            cluster.move(N2, *VIPS)
            self.assert_served()

    def test_ipv6_failover(self) -> None:
        cluster.move(N1, VIP4)
        cluster.move(N3, VIP6)
        with self.keeping_connections():
            N3.power_off()
            successor, = self.await_failover(N3, VIP6)
            for host in ROUTER, NEAR:
                self.await_neighbour(host, VIP6, successor)
            self.assertEqual(N1, cluster.owner(VIP4))
            self.assert_served()

    def test_switch_restart(self) -> None:
        cluster.move(N2, *VIPS)
        with self.keeping_connections():
            restored = N2.log().count("event=switch-back")
            N2.shell("systemctl restart ovs-vswitchd")
            until("n2 to restore its flows", lambda: N2.log().count("event=switch-back") > restored)
            cluster.await_healthy()
            self.assert_served()

    def test_controller_kill(self) -> None:
        cluster.move(N2, *VIPS)
        with self.keeping_connections():
            N2.shell("systemctl kill quorumlb-node")
            self.assert_served()
            self.await_failover(N2, *VIPS)
            # Only a controller answers the neighbour solicitations for an IPv6 VIP.
            NEAR.run("ip", "neighbour", "flush", "dev", "eth0")
            self.await_served()
            N2.shell("systemctl start quorumlb-node")
            cluster.await_healthy()
            self.assert_served()

    def test_controller_restart_is_announced_and_moves_nothing(self) -> None:
        cluster.move(N2, *VIPS)
        events = "event=restart-announced", "event=stop-requested", "event=vip-moved", "event=vip-failed-over"
        before = [N2.log().count(event) for event in events]
        with self.keeping_connections():
            N2.shell("systemctl restart quorumlb-node")
            cluster.await_healthy()
            self.assert_served()
        self.assertEqual([1, 0, 0, 0], [N2.log().count(event) - count for event, count in zip(events, before)])
        self.assertIn("masks-cache: size:4096", N2.shell("ovs-appctl dpctl/cache-get-size"))

    def test_plain_reboot_of_the_leading_owner(self) -> None:
        cluster.move(N2, *VIPS)
        lbctl("cluster transfer-leader n2")
        handovers = N2.log().count("event=stop-complete")
        with self.keeping_connections():
            with traffic.opening(CLIENTS, cluster.TARGETS):
                N2.shut_down()
            self.assertEqual(handovers + 1, N2.log().count("event=stop-complete"))
            N2.power_on()
            cluster.move(N2, *VIPS)
            self.assert_served()
