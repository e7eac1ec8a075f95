"""The Helm chart, and the controller's image as a pod."""

import json
import unittest

from kuberig import controller, kubelet, kubernetes
from kuberig.network import WORKERS
from kuberig.scenario import Scenario
from nsrig.hosts import BALANCERS
from nsrig.system import ROOT, Json, RigError, run, until

CHART = str(ROOT / "integrations/kubernetes/chart")
EXAMPLE = str(ROOT / "integrations/kubernetes/example-values.yaml")
# Not the namespace of the plain manifests, whose permissions would hide a mistake in the chart's.
NAMESPACE = "charted"


def kubectl(*arguments: str, stdin: str = "") -> str:
    return run("kubectl", f"--namespace={NAMESPACE}", *arguments, stdin=stdin)


def helm(*arguments: str, values: Json | None = None) -> str:
    return run("helm", f"--namespace={NAMESPACE}", *arguments, *(["--values=-"] if values else []), stdin=json.dumps(values))


class ChartValues(unittest.TestCase):
    def test_schema_names_the_invalid_value(self) -> None:
        mistakes: list[tuple[Json, str]] = [
            ({"clusterId": "Prod"}, "clusterId"), ({"clusterID": "prod"}, "clusterID"), ({"endpoints": ["192.0.2.11"]}, "endpoints"),
            ({"addressPools": []}, "addressPools"), ({"forwarding": "nat"}, "forwarding"), ({"nodeDrain": "5"}, "nodeDrain"),
            ({"loadBalancerClass": "a\n--default-class"}, "loadBalancerClass"), ({"image": {"repository": "lbkube:1"}}, "repository")]
        for values, name in mistakes:
            with self.subTest(name), self.assertRaisesRegex(RigError, f"(?s)schema.*{name}"):
                helm("template", "edge", CHART, f"--values={EXAMPLE}", values=values)

    def test_lbkube_accepts_every_option(self) -> None:
        rendered = helm("template", "edge", CHART, f"--values={EXAMPLE}", "--show-only=templates/controller.yaml", values={
            "addressPools": [{"name": "a", "ranges": ["192.0.2.1 - 192.0.2.9", "2001:db8::/120"]},
                             {"name": "b", "ranges": ["192.0.2.20"], "manual": True}],
            "credentials": {"type": "token", "serverName": "lb"}, "loadBalancerClass": "example.com/lb", "defaultClass": True,
            "forwarding": "source-nat", "routedSegment": "lan", "trafficNodeSelector": {"edge": "true", "example.com/zone": "a"},
            "nodeDrain": "90s", "proxyHealthPort": 10256, "probeInterval": "2s", "probeTimeout": "500ms", "leaseDuration": "1m",
            "javaOptions": "-Xmx1g", "nodeSelector": {"a": "b"}, "tolerations": [{"operator": "Exists"}], "priorityClassName": "high",
            "podAnnotations": {"a": "b"}, "image": {"pullSecrets": ["registry"]}})
        deployment = json.loads(kubectl("create", "--dry-run=client", "--validate=strict", "--output=json", "--filename=-", stdin=rendered))
        pod = deployment["spec"]["template"]["spec"]
        self.assertEqual([{"operator": "Exists"}], pod["tolerations"])
        arguments = pod["containers"][0]["args"]
        self.assertEqual(21, len(arguments), arguments)
        # lbkube opens its credentials after it has validated its options.
        with self.assertRaisesRegex(RigError, "lbkube: token file /etc/lbkube/token: no such file"):
            run("lbkube", *arguments)


class ChartInstallation(Scenario):
    def setUp(self) -> None:
        controller.start()
        controller.stop()
        self.addCleanup(kubelet.stop)
        tag = kubelet.start()
        kubectl("create", "namespace", NAMESPACE)
        kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")
        self.addCleanup(kubectl, "delete", "namespace", NAMESPACE)
        kubectl("create", "secret", "generic", "lbkube", f"--from-file={controller.CREDENTIALS}")
        self.addCleanup(helm, "uninstall", "edge", "--ignore-not-found")
        helm("install", "edge", CHART, "--wait", "--timeout=3m", values={
            "image": {"repository": "localhost/lbkube", "tag": tag, "pullPolicy": "Never"}, "clusterId": controller.CLUSTER,
            "addressPools": [{"name": "default", "ranges": ["10.20.16.0/20"]}], "endpoints": [f"{node.v4}:7403" for node in BALANCERS],
            "probeInterval": "2s"})

    def pods(self) -> dict[str, Json]:
        return {pod["metadata"]["name"]: pod for pod in kubernetes.api("GET", f"/api/v1/namespaces/{NAMESPACE}/pods")["items"]}

    def leader(self) -> str:
        holder = controller.lease_holder(NAMESPACE)
        return next((name for name in self.pods() if holder.startswith(name)), "")

    def test_pods_serve_services_through_a_lost_leader_and_an_upgrade(self) -> None:
        self.pod(WORKERS[0])
        first = self.service("first").vip()
        self.served(first)

        leader = until("a pod to hold the Lease", self.leader)
        kubectl("delete", "pod", leader)
        self.served(self.service("second").vip())
        self.assertNotIn(self.leader(), ["", leader])

        before = set(self.pods())
        helm("upgrade", "edge", CHART, "--reuse-values", "--wait", "--timeout=3m", values={"defaultClass": True})
        until("the old pods to end", lambda: before.isdisjoint(self.pods()))
        self.served(self.service("classless", loadBalancerClass=None).vip())
        self.served(first)
        self.assertEqual([0, 0], [pod["status"]["containerStatuses"][0]["restartCount"] for pod in self.pods().values()])
