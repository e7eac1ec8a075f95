"""The fields of a Service, checked by packets from the client to the pods."""

import socket
from collections import Counter

from kuberig import kubernetes, quorumlb, traffic
from kuberig.network import REMOTE_WORKER, SOURCES, WORKERS
from kuberig.scenario import Scenario
from kuberig.workloads import TCP, UDP, Pod
from nsrig import cluster
from nsrig.hosts import GATEWAYS
from nsrig.system import Daemon, run, until

W1, W2, W3 = WORKERS
DIRECT: dict[str, str] = {}
SOURCE_NAT = {"forwarding": "source-nat"}
HIDE_KUBE_PROXY = "table inet hide { chain input { type filter hook input priority 0; tcp dport 10256 reject with tcp reset; }; }\n"


class Forwarding(Scenario):
    def test_both_policies_modes_families_and_protocols(self) -> None:
        pods = {self.pod(worker).name for worker in (W1, W2)}
        # The last column has the addresses that the pods may see.
        cases = [("Cluster", DIRECT, None), ("Cluster", SOURCE_NAT, None), ("Local", DIRECT, SOURCES[:1]), ("Local", SOURCE_NAT, GATEWAYS)]
        services = [self.service(f"case{i}", mode, externalTrafficPolicy=policy, ports=[TCP, UDP], ipFamilyPolicy="RequireDualStack")
                    for i, (policy, mode, _) in enumerate(cases)]
        for service, (policy, mode, clients) in zip(services, cases):
            until(f"two addresses for {service.name}", lambda: len(service.addresses()) == 2)
            pool = service.pool()
            self.assertEqual(["FORWARDING_SOURCE_NAT" if mode else "FORWARDING_DIRECT"],
                             [found["forwarding"] for found in quorumlb.objects("pools") if found["name"] == pool])
            self.assertEqual({"Proxy" if mode else "VIP"}, {ingress["ipMode"] for ingress in service.get()["status"]["loadBalancer"]["ingress"]})
            for vip in service.addresses():
                for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
                    with self.subTest(policy=policy, mode=mode, vip=vip, kind=kind):
                        reply = self.served(vip, kind=kind)
                        until("both pods to respond", lambda: {traffic.request(vip, kind=kind).pod for _ in range(20)} == pods)
                        if clients:
                            self.assertIn(reply.client, [address for host in clients for address in (host.v4, host.v6)])
            until("the conditions", lambda: service.condition("Programmed") == service.condition("Serving") == "True")
        self.assertIn(services[0].vip(), run("kubectl", "get", "svc"))

    def test_policy_change_keeps_the_address(self) -> None:
        self.pod(W1)
        service = self.service("web", allocateLoadBalancerNodePorts=False)
        vip, pool = service.vip(), service.pool()
        self.assertNotEqual(SOURCES[0].v4, self.served(vip).client)
        service.patch(externalTrafficPolicy="Local")
        until("the listener to move", lambda: service.pool() != pool)
        self.assertEqual(SOURCES[0].v4, self.served(vip).client)

    def test_worker_behind_the_router_gets_source_nat(self) -> None:
        kubernetes.add_node(REMOTE_WORKER)
        self.addCleanup(kubernetes.remove_node, REMOTE_WORKER)
        self.pod(REMOTE_WORKER)
        # Shows that the controller knows the new Node before it chooses a mode.
        self.served(self.service("explicit", SOURCE_NAT, externalTrafficPolicy="Local").vip())
        reply = self.served(self.service("remote", externalTrafficPolicy="Local").vip())
        self.assertIn(reply.client, [gateway.v4 for gateway in GATEWAYS])

    def test_kubelet_is_checked_if_no_node_exposes_kube_proxy(self) -> None:
        self.pod(W1)
        for worker in WORKERS:
            run("nft", "-f", "-", host=worker.name, stdin=HIDE_KUBE_PROXY)
            self.addCleanup(run, "nft", "delete table inet hide", host=worker.name)
        # W3 stands for a dead Node.
        for worker in W1, W2:
            kubelet = Daemon(f"{worker.name}-kubelet")
            kubelet.start(worker.name, "openssl", "s_server", "-quiet", "-www", "-accept", "10250", "-cert", kubernetes.CA, "-key", "apiserver.key")
            self.addCleanup(kubelet.stop)
        service = self.service("web")
        until("the kubelets to pass", lambda: set(quorumlb.weights(service.pool())) == {W1.v4, W2.v4})
        self.served(service.vip())

    def test_affinity_keeps_each_client_on_one_pod(self) -> None:
        pods = [self.pod(worker) for worker in (W1, W1, W2, W3)]
        for name, mode in ("direct", DIRECT), ("translated", SOURCE_NAT):
            service = self.service(name, mode, sessionAffinity="ClientIP", externalTrafficPolicy="Local")
            vip = service.vip()
            self.await_weights(service, pods)
            until("all clients to be served", lambda: [traffic.request(vip, source=source) for source in SOURCES])
            chosen = [frozenset(traffic.request(vip, source=source, timeout=120).pod for _ in range(8)) for source in SOURCES]
            self.assertEqual({1}, {len(names) for names in chosen}, chosen)
            self.assertGreater(len(set(chosen)), 1)

    def test_source_ranges(self) -> None:
        self.pod(W1)
        allowed, other = SOURCES[:2]
        # kube-proxy does not filter at a NodePort, so with source NAT only quorumlb can drop the packets.
        for name, mode in ("direct", DIRECT), ("translated", SOURCE_NAT):
            service = self.service(name, mode, loadBalancerSourceRanges=[f"{allowed.v4}/32"])
            vip = service.vip()
            self.served(vip)
            self.assertRaises(TimeoutError, traffic.request, vip, source=other, timeout=3)
            service.patch(loadBalancerSourceRanges=[f"{other.v4}/32"])
            until("the new range", lambda: [traffic.request(vip, source=other) for _ in range(20)])
            self.assertRaises(TimeoutError, traffic.request, vip, source=allowed, timeout=3)


class Addresses(Scenario):
    def test_requested_and_shared_address(self) -> None:
        web, mail = self.pod(W1), self.pod(W2, "mail")
        vip = "10.20.17.7"
        first = self.service("web", {"addresses": vip, "share-key": "front"})
        self.assertEqual(vip, first.vip())
        second = self.service("mail", {"share-key": "front"}, "mail", ports=[{**TCP, "port": 25}])
        self.assertEqual(vip, second.vip())
        self.assertEqual((web.name, mail.name), (self.served(vip).pod, self.served(vip, 25).pod))
        second.remove()
        self.assertEqual([80], [listener["port"] for listener in quorumlb.listeners(vip)])
        self.served(vip)

    def test_rejected_service_gets_an_event_and_blocks_no_other(self) -> None:
        self.pod(W1)
        vip = "10.20.17.8"
        cluster.call("CreateLoadBalancer", {"loadBalancer": {"name": "by-hand", "vip": vip, "labels": {"by": "hand"}}})
        release = {"prune": True, "labelSelector": "by=hand"}
        self.addCleanup(cluster.call, "Apply", release)
        taken = self.service("taken", {"addresses": vip})
        foreign = self.service("other-class", loadBalancerClass="example.org/lb")
        self.served(self.service("web").vip())
        self.assertIn(vip, until("a warning", taken.warnings))
        until("the condition", lambda: taken.condition("Programmed") == "False")
        self.assertEqual([], taken.addresses())
        self.assertEqual(foreign.created, foreign.get())
        cluster.call("Apply", release)
        self.assertEqual(vip, taken.vip())
        self.served(vip)

    def test_change_of_type_releases_everything(self) -> None:
        self.pod(W1)
        service = self.service("web", externalTrafficPolicy="Local")
        vip, pool = service.vip(), service.pool()
        service.patch(type="ClusterIP")
        until("the finalizer to go", lambda: not service.get()["metadata"].get("finalizers"))
        self.assertNotIn(vip, [found.get("vip") for found in quorumlb.objects("loadBalancers")])
        self.assertNotIn(pool, [found["name"] for found in quorumlb.objects("pools")])


class RollingReplacement(Scenario):
    def test_direct(self) -> None:
        self.replace_all_pods(DIRECT)

    def test_source_nat(self) -> None:
        self.replace_all_pods(SOURCE_NAT)

    def replace_all_pods(self, mode: dict[str, str]) -> None:
        pods = [self.pod(worker) for worker in (W1, W2, W2, W2)]
        service = self.service("web", mode, externalTrafficPolicy="Local")
        vip = service.vip()
        self.await_weights(service, pods)
        self.served(vip)
        self.assert_even_load(vip, pods)
        with traffic.Load(vip) as load:
            # w1 and w2 each lose their last pod, w3 gets its first, and w1 returns.
            for old, worker in zip(list(pods), (W3, W3, W3, W1)):
                pods.append(self.pod(worker))
                until("connections to the old and the new pod", lambda: load.holds(old.name) and load.holds(pods[-1].name))
                old.terminate()
                pods.remove(old)
                self.await_weights(service, pods)
                until(f"{old.name} to get no new connections", lambda: all(traffic.request(vip).pod != old.name for _ in range(60)))
                load.finish(old.name)
                old.remove()
        self.assert_even_load(vip, pods)

    def assert_even_load(self, vip: str, pods: list[Pod]) -> None:
        """With equal weights, the pod that is alone on its worker would get half. The tolerance is five standard deviations."""
        counts = Counter(traffic.request(vip, timeout=120).pod for _ in range(600))
        for pod in pods:
            self.assertAlmostEqual(0.25, counts[pod.name] / 600, delta=0.09, msg=counts)
