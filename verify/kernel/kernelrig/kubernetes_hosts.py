"""Kubernetes on the three nodes, with pods placed 1, 1 and 4. `rig kubernetes` runs these scenarios in a guest of their own."""

import ipaddress
import itertools
import time
import unittest
from collections import Counter
from collections.abc import Iterable
from functools import partial

from kernelrig import cluster, traffic
from kernelrig.kubernetes import blocks, guide, programs
from kernelrig.kubernetes.pods import PLACEMENT, PORT, Kubelets
from kernelrig.kubernetes.programs import API_VIP, DEFAULT, api
from kernelrig.network import CLIENTS, FAR, LAN, NEAR, Host
from kernelrig.nodes import N1, N2, N3, NODES, Json, Node
from kernelrig.system import until
from kernelrig.traffic import TCP, UDP, Connection, Kind

# The Service of the guide.
VIPS = LAN.both(110)
TARGETS = [(vip, PORT) for vip in VIPS]
SOURCE_NAT = {"quorumlb.io/forwarding": "source-nat"}
# The standard deviation of a pod's share is then 2 %.
CONNECTIONS = 12_000


def addresses(service: str) -> list[str]:
    return [each["ip"] for each in api("GET", f"{DEFAULT}/services/{service}")["status"]["loadBalancer"].get("ingress", [])]


class KubernetesHosts(unittest.TestCase):
    def setUp(self) -> None:
        # The scenarios restart kube-proxy more often than the flapping guard accepts.
        for pool in N1.call("ListPools")["pools"]:
            N1.call("SetPoolGuards", {"pool": pool["name"], "guards": {"flapLimit": 0}})
        self.kubelets = Kubelets()
        self.addCleanup(self.kubelets.close)
        self.addCleanup(self.recover)
        until("pods placed 1, 1 and 4", lambda: Counter(pod.node for pod in self.kubelets.running()) == PLACEMENT, interval=1)
        self.await_all_pods(VIPS)
        cluster.await_healthy()

    @staticmethod
    def recover() -> None:
        for node in NODES:
            if not node.running():
                node.power_on()
            programs.boot(node)
            api("PATCH", f"/api/v1/nodes/{node.name}", {"spec": {"unschedulable": None}})

    def await_all_pods(self, vips: Iterable[str], protocol: int = TCP) -> None:
        pods = {pod.host.name for pod in self.kubelets.running()}
        for vip in vips:
            until(f"all pods to respond at {vip}", lambda: {traffic.request(FAR, (vip, PORT), protocol).member for _ in range(60)} == pods, 1)

    def service(self, name: str, policy: str, annotations: Json) -> list[str]:
        """Creates a Service for the guide's pods, with TCP and UDP in both families. Returns its VIPs once it serves."""
        api("POST", f"{DEFAULT}/services", {"metadata": {"name": name, "annotations": annotations}, "spec": {
            "type": "LoadBalancer", "externalTrafficPolicy": policy, "ipFamilyPolicy": "RequireDualStack", "selector": {"app": "web"},
            "ports": [{"name": protocol.lower(), "protocol": protocol, "port": PORT} for protocol in ("TCP", "UDP")]}})
        self.addCleanup(self.delete, name)
        until(f"two addresses for {name}", lambda: len(addresses(name)) == 2, interval=1)
        for protocol in TCP, UDP:
            self.await_all_pods(addresses(name), protocol)
        return addresses(name)

    @staticmethod
    def delete(service: str) -> None:
        api("DELETE", f"{DEFAULT}/services/{service}")
        until(f"{service} to vanish", lambda: not api("GET", f"{DEFAULT}/services?fieldSelector=metadata.name={service}")["items"], interval=1)

    def test_each_pod_gets_an_equal_share_and_sees_the_client(self) -> None:
        def proportional() -> bool:
            pools = [each["pool"] for each in N1.call("Export")["site"]["listeners"] if each["vip"] in VIPS]
            weights = [sorted(each["effectiveWeight"] for each in N1.call("ListMembers", {"pool": pool})["members"]) for pool in pools]
            return all(4 * first == 4 * second == third for first, second, third in weights)

        until("weights of 1, 1 and 4", proportional, interval=1)
        cluster.await_healthy()
        shares: Counter[str] = Counter()
        for client, (vip, port) in itertools.islice(itertools.cycle(itertools.product(CLIENTS, TARGETS)), CONNECTIONS):
            response = traffic.request(client, (vip, port))
            self.assertEqual(client.v6 if ":" in vip else client.v4, response.source)
            shares[response.member] += 1
        relative = sorted(round(count * 6 / CONNECTIONS, 3) for count in shares.values())
        print(f"[shares {relative}] ", end="")
        self.assertTrue(len(relative) == 6 and 0.9 <= relative[0] and relative[-1] <= 1.1, relative)

    def test_kube_proxy_in_iptables_mode(self) -> None:
        self.assert_every_client_reaches_every_vip("iptables")

    def test_kube_proxy_in_ipvs_mode(self) -> None:
        self.assert_every_client_reaches_every_vip("ipvs")

    def test_kube_proxy_in_nftables_mode(self) -> None:
        self.assert_every_client_reaches_every_vip("nftables")

    def assert_every_client_reaches_every_vip(self, mode: str) -> None:
        programs.use_proxy_mode(mode)
        local = self.service("local", "Local", {})
        others = self.service("cluster", "Cluster", {}) + self.service("translated", "Local", SOURCE_NAT)
        cluster.await_healthy()
        pods = {pod.node: pod.host for pod in self.kubelets.running()}.values()
        for client in *CLIENTS, *NODES, *pods:
            api("GET", "/version", client=client, server=API_VIP)
            for vip, protocol, _ in itertools.product(local + others, (TCP, UDP), range(12)):
                source = traffic.request(client, (vip, PORT), protocol).source
                if client in CLIENTS and vip in local:
                    self.assertIn(source, (client.v4, client.v6))
        for vip in local:
            self.assert_only_the_owner_answers(vip)

    def test_connections_survive_an_update_of_kube_proxys_rules(self) -> None:
        programs.use_proxy_mode("nftables")
        direct, translated = self.service("local", "Local", {}), self.service("translated", "Local", SOURCE_NAT)
        with (traffic.kept(CLIENTS, [(vip, PORT) for vip in direct], kinds=traffic.CLIENT_SENDS_NEXT),
              traffic.kept(CLIENTS, [(vip, PORT) for vip in translated], kinds=traffic.CLIENT_SENDS_NEXT)):
            self.service("cluster", "Cluster", {})

    def assert_only_the_owner_answers(self, vip: str) -> None:
        NEAR.run("ip", "neighbour", "flush", "to", vip)
        with NEAR.capture() as frames:
            traffic.request(NEAR, (vip, PORT))
            time.sleep(0.5)
        # The EtherType, the type and the address of an ARP reply, or of a neighbour advertisement.
        packed = ipaddress.ip_address(vip).packed
        replies = [frame for frame in frames if frame[12:14] + frame[20:22] + frame[28:32] == b"\x08\x06\x00\x02" + packed
                   or frame[12:14] + frame[54:55] + frame[62:78] == b"\x86\xdd\x88" + packed]
        owner = cluster.owner(vip)
        self.assertEqual({owner and owner.mac}, {frame[6:12].hex(":") for frame in replies}, vip)

    def test_owner_with_one_pod_fails_without_api_servers(self) -> None:
        self.fail_without_api_servers(N2)

    def test_owner_with_four_pods_fails_without_api_servers(self) -> None:
        self.fail_without_api_servers(N3)

    def fail_without_api_servers(self, owner: Node) -> None:
        cluster.move(owner, *VIPS)
        survivors = {pod.host.name for pod in self.kubelets.running() if pod.node != owner}
        for node in NODES:
            programs.stop(node, "kube-apiserver")
            # Their watches would back off for up to a minute, so the recovery starts them again.
            for program in ("kube-proxy", "kube-controller-manager") if node != owner else ():
                self.addCleanup(programs.stop, node, program)
        opened = [Connection(client, target, kind) for client in CLIENTS for target in TARGETS for kind in (Kind.BUSY, Kind.IDLE) * 10]
        kept = [each for each in opened if each.first.member in survivors]
        busy = [each for each in kept if each.kind == Kind.BUSY]
        passed: dict[tuple[Host, traffic.Target], list[float]] = {each: [] for each in itertools.product(CLIENTS, TARGETS)}
        failed: list[float] = []

        def attempt(client: Host, target: traffic.Target) -> None:
            started = time.monotonic()
            try:
                with traffic.connect(client, target, TCP, seconds=0.05) as connection:
                    connection.send(b"who\n")
                    traffic.Response.parse(connection.recv(200))
                passed[client, target].append(started)
                time.sleep(0.05)
            except OSError:
                failed.append(started)

        with traffic.intact(kept), traffic.repeating([lambda: traffic.exchange(busy)]):
            time.sleep(5)
            with traffic.repeating([partial(attempt, client, target) for client, target in passed]):
                lost = time.monotonic()
                owner.isolate()
                isolated = time.monotonic()
                owner.power_off()
                self.kubelets.lose(owner)
                time.sleep(10)
        for each in opened:
            each.socket.close()
        first = max(min(started for started in times if started > isolated) for times in passed.values()) - lost
        last = max(failed) - lost
        print(f"[first response after {first:.2f} s, last failure after {last:.2f} s] ", end="")
        self.assertLess(first, 1.5)
        self.assertLess(last, 3)

    def test_rolling_reboot_fails_no_new_connection(self) -> None:
        requests = 0

        def request(client: Host, target: traffic.Target) -> None:
            nonlocal requests
            traffic.request(client, target)
            requests += 1
            time.sleep(0.1)

        with traffic.repeating([partial(request, client, target) for client in CLIENTS for target in TARGETS]):
            for node in N3, N2, N1:
                guide.execute(guide.for_node(blocks.DRAIN, node))
                self.reboot(node)
                until("a converged cluster", lambda: bool(N1.call("GetClusterStatus")["converged"]), interval=1)
                guide.execute(guide.for_node(blocks.UNCORDON, node))
        print(f"[{requests} connections] ", end="")

    @staticmethod
    def reboot(node: Node) -> None:
        programs.stop(node, "kube-proxy")
        programs.stop(node, "kube-apiserver", "TERM")
        if node == N1:
            # The rig cannot power it off, and it has the only etcd.
            node.shell("systemctl stop quorumlb-node ovs-vswitchd")
            node.isolate()
            time.sleep(10)
            node.rejoin()
            node.shell("systemctl start ovs-vswitchd quorumlb-node")
        else:
            node.reboot()
        programs.boot(node)

    def test_service_of_another_implementation_keeps_its_address(self) -> None:
        self.assertEqual([guide.MIGRATED_VIP], addresses("migrated"))
        self.await_all_pods([guide.MIGRATED_VIP])
