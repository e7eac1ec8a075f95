"""A host firewall, managed as on Debian: /etc/nftables.conf flushes the ruleset and loads its own."""

from kernelrig import cluster, traffic
from kernelrig.cluster import VIPS, lbctl
from kernelrig.network import NEAR
from kernelrig.nodes import HEALTH_PORT, N3, NODES
from kernelrig.scenario import Scenario

FIREWALL = f"""
table inet filter {{
  chain input {{
    type filter hook input priority filter; policy drop;
    iif lo accept
    ct state established,related accept
    meta l4proto {{ icmp, ipv6-icmp }} accept
    ip saddr {{ {", ".join(node.v4 for node in NODES)} }} tcp dport 7401-7403 accept
  }}
}}
"""


class Firewall(Scenario):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(N3.shell, "rm -f /etc/nftables.conf /etc/nftables.enabled; nft delete table inet filter || true")
        cluster.move(N3, *VIPS)

    def test_reboot_with_a_saved_firewall(self) -> None:
        traffic.connect(NEAR, (N3.v4, HEALTH_PORT), traffic.TCP).close()
        N3.shell("nft -f - && (echo 'flush ruleset' && nft list ruleset) > /etc/nftables.conf && systemctl enable nftables", FIREWALL)
        self.assertIn("firewall-saved-table", [finding["code"] for finding in cluster.findings()])
        with self.keeping_connections():
            lbctl("node maintenance on n3")
            N3.reboot()
            lbctl("node maintenance off n3")
            cluster.move(N3, *VIPS)
            self.assert_served()
        with self.assertRaises(TimeoutError):
            traffic.connect(NEAR, (N3.v4, HEALTH_PORT), traffic.TCP)

    def test_reload_that_flushes_the_ruleset(self) -> None:
        with self.keeping_connections():
            N3.shell("nft -f -", "flush ruleset" + FIREWALL)
            self.await_served()
            self.assert_served()
