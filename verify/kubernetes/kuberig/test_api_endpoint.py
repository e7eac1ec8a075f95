"""Runs the recipe of docs/configuration/kube-apiserver.md."""

import signal
import sys
import unittest

from kuberig import kubernetes, quorumlb
from kuberig.network import API_VIP, CONTROL_PLANE
from nsrig import cluster
from nsrig.hosts import Host
from nsrig.system import ROOT, run, until

POOL = "kube-api"
# Opens enough connections to reach every server, the host's own included.
REQUESTS = f"from kuberig.kubernetes import api\nfor _ in range(20): api('GET', '/version', server='{API_VIP}')"


class ApiEndpoint(unittest.TestCase):
    def test_control_plane_hosts_reach_the_vip_while_servers_come_and_go(self) -> None:
        create, check = (ROOT / "docs/configuration/kube-apiserver.md").read_text().split("```")[1::2]
        first, second, third = CONTROL_PLANE
        self.addCleanup(cluster.call, "DeleteCascade", {"kind": "OBJECT_KIND_POOL", "name": POOL})
        run("sh", "-ec", create.replace("lbctl", "lbctl --timeout=120s"))

        # As during 'kubeadm init', the only member calls itself through the VIP.
        self.assert_served_by(first)
        for host in second, third:
            self.addCleanup(kubernetes.api_server(host).stop)
            kubernetes.start_api_server(host, "--shutdown-delay-duration=1h")
        self.assert_served_by(first, second, third)
        for host in CONTROL_PLANE:
            self.assertEqual("ok", run("sh", "-ec", check, host=host.name))

        kubernetes.api_server(second).send(signal.SIGTERM)
        self.assert_served_by(first, third)
        self.assertTrue(kubernetes.api("GET", "/livez", server=second.v4), "the server left the pool while it still served")
        kubernetes.api_server(second).stop()
        kubernetes.api_server(third).stop()
        self.assert_served_by(first)
        until("the VIP to move to another node", lambda: cluster.call("MoveVip", {"address": API_VIP}))
        self.assert_served_by(first)

    def assert_served_by(self, *servers: Host) -> None:
        until(f"the members {servers}", lambda: set(quorumlb.weights(POOL)) == {server.v4 for server in servers})
        quorumlb.await_installed(POOL)
        until("the VIP to respond", lambda: kubernetes.api("GET", "/version", server=API_VIP))
        for host in CONTROL_PLANE:
            run(sys.executable, "-B", "-c", REQUESTS, host=host.name)
