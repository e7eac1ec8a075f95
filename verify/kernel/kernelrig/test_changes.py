"""Planned changes keep all connections."""

from kernelrig import cluster
from kernelrig.cluster import VIPS, lbctl
from kernelrig.network import MEMBERS, ROUTER
from kernelrig.nodes import N2, N3
from kernelrig.scenario import Scenario


class Changes(Scenario):
    def test_drain(self) -> None:
        drained, remaining = MEMBERS
        with self.keeping_connections() as connections:
            self.assertIn(drained.name, {connection.first.member for connection in connections})
            lbctl(f"member drain --host {drained.v4} --host {drained.v6}")
            self.assert_served(by=[remaining])

    def test_vip_move(self) -> None:
        cluster.move(N2, *VIPS)
        with self.keeping_connections():
            for vip in VIPS:
                lbctl(f"vip move {vip} n3")
                self.assertEqual(N3, cluster.owner(vip))
                self.await_neighbour(ROUTER, vip, N3)
            self.assert_served()

    def test_drain_then_vip_move(self) -> None:
        drained, remaining = MEMBERS
        cluster.move(N2, *VIPS)
        with self.keeping_connections():
            lbctl(f"member drain --host {drained.v4} --host {drained.v6}")
            cluster.move(N3, *VIPS)
            self.assert_served(by=[remaining])

    def test_maintenance(self) -> None:
        cluster.move(N2, *VIPS)
        with self.keeping_connections():
            output = lbctl("node maintenance on n2")
            self.assertNotIn(N2, [cluster.owner(vip) for vip in VIPS])
            self.assert_served()
            output += lbctl("node maintenance off n2")
            cluster.move(N2, *VIPS)
            self.assert_served()
        self.assertNotRegex(output, r"\b(routes?|BGP|BIRD)\b")
