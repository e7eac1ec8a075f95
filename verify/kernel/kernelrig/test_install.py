"""The cluster that the installation guide produces."""

import re

from kernelrig import cluster, traffic
from kernelrig.cluster import lbctl
from kernelrig.network import CLIENTS
from kernelrig.nodes import NODES
from kernelrig.scenario import Scenario


class Install(Scenario):
    def test_uses_the_kernel_datapath_and_the_packet_mark(self) -> None:
        self.assertIn("slot function packet-mark", lbctl("cluster status"))
        for node in NODES:
            self.assertIn("system@ovs-system", node.shell("ovs-appctl dpctl/dump-dps"))

    def test_serves_tcp_and_udp_with_source_nat(self) -> None:
        sources = {response.source for response in self.assert_served()}
        self.assertLessEqual(sources, set(cluster.SOURCES))

    def test_transfers_data_intact(self) -> None:
        for client in CLIENTS:
            for target in cluster.TARGETS:
                self.assertTrue(traffic.echo(client, target, 5_000_000), (client.name, target))

    def test_logs_no_warning(self) -> None:
        log = cluster.INSTALL_LOG.read_text() + cluster.TRANSCRIPT.read_text()
        self.assertIn(" INFO ", log)
        self.assertEqual([], re.findall(r"(?m)^.*(?:\bWARN|\bERROR\b|[Ww]arning:).*$", log))

    def test_prints_nothing_about_routes(self) -> None:
        commands = ("status", "cluster status", "cluster status -o wide", "node list", "vip list", "doctor")
        text = "".join(lbctl(command) for command in commands) + cluster.TRANSCRIPT.read_text() + cluster.INSTALL_LOG.read_text()
        self.assertEqual([], re.findall(r"(?im)^.*\b(?:routes?|BGP|BIRD)\b.*$", text))
