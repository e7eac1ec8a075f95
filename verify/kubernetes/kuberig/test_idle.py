"""Idle connections to a NodePort, whose worker resets every packet that its conntrack finds invalid."""

import time

from kuberig import traffic
from kuberig.network import WORKERS
from kuberig.scenario import Scenario
from nsrig.hosts import BALANCERS
from nsrig.system import run

# Longer than the timers of a half-closed or restored connection, and than a firewall's timeouts for closing ones.
SILENT_SECONDS = 200


class IdleConnections(Scenario):
    def test_node_port_keeps_them_through_silence_and_maintenance(self) -> None:
        self.pod(WORKERS[0])
        connections = []
        for policy in "Cluster", "Local":
            vip = self.service(policy.lower(), {"forwarding": "source-nat"}, externalTrafficPolicy=policy).vip()
            self.served(vip)
            connections += [self.enterContext(traffic.connect(vip)) for _ in range(20)]
        before = [traffic.exchange(connection) for connection in connections]

        time.sleep(SILENT_SECONDS)
        for node in BALANCERS:
            for state in "on", "off":
                run("lbctl", "node", "maintenance", state, node.name)

        self.assertEqual(before, [traffic.exchange(connection) for connection in connections])
