"""Pods and Services. A pod is a namespace behind its worker, and the rig reports its status as a kubelet would."""

import itertools
import sys
from typing import Any

from kuberig import quorumlb, traffic
from kuberig.kubernetes import DEFAULT, api
from nsrig.hosts import Host, add_namespace, ip
from nsrig.system import Daemon, Json, run, until

TCP = {"name": "tcp", "protocol": "TCP", "port": 80, "targetPort": 8080}
UDP = {"name": "udp", "protocol": "UDP", "port": 80, "targetPort": 8080}


class Pod:
    numbers = itertools.cycle(range(2, 250))

    def __init__(self, app: str, worker: Host) -> None:
        number = next(self.numbers)
        self.name = f"{app}-{worker.name}-{number}"
        self.worker = worker
        self.path = f"{DEFAULT}/pods/{self.name}"
        self.link = f"pod{number}"
        self.removed = False
        v4, v6 = f"10.244.{worker.number}.", f"fd00:244:{worker.number}::"
        add_namespace(self.name)
        ip(worker.name, f"link add {self.link} type veth peer name eth0 netns {self.name}", f"link set {self.link} up",
           f"address add {v4}1/32 dev {self.link}", f"address add {v6}1/128 dev {self.link} nodad",
           f"route add {v4}{number} dev {self.link}", f"route add {v6}{number} dev {self.link}")
        ip(self.name, "link set eth0 up", f"address add {v4}{number}/32 dev eth0", f"address add {v6}{number}/128 dev eth0 nodad",
           f"route add default via {v4}1 dev eth0 onlink", f"route add ::/0 via {v6}1 dev eth0 onlink")
        Daemon(self.name).start(self.name, sys.executable, "-B", "-m", "kuberig.pod_server", self.name)
        for prefix in v4, v6:
            until(f"pod {self.name}", lambda: traffic.request(f"{prefix}{number}", 8080))
        api("POST", f"{DEFAULT}/pods", {"metadata": {"name": self.name, "labels": {"app": app}},
                                        "spec": {"nodeName": worker.name, "containers": [{"name": "server", "image": "none"}]}})
        api("PATCH", f"{self.path}/status", {"status": {
            "phase": "Running", "podIP": f"{v4}{number}", "podIPs": [{"ip": f"{prefix}{number}"} for prefix in (v4, v6)],
            "conditions": [{"type": "Ready", "status": "True"}]}})

    def terminate(self) -> None:
        """Starts the grace period: the endpoint is no longer ready, and the program still serves."""
        api("DELETE", self.path)

    def remove(self) -> None:
        if not self.removed:
            self.removed = True
            Daemon(self.name).stop()
            ip(self.worker.name, f"link delete {self.link}")
            run("ip", "netns", "delete", self.name)
            api("DELETE", f"{self.path}?gracePeriodSeconds=0")


class Service:
    def __init__(self, name: str, app: str, annotations: dict[str, str] | None = None, **spec: Any) -> None:
        """Creates a Service of our class. Annotations are given without the prefix quorumlb.io/."""
        self.name = name
        self.path = f"{DEFAULT}/services/{name}"
        self.created = api("POST", f"{DEFAULT}/services", {
            "metadata": {"name": name, "annotations": {f"quorumlb.io/{key}": value for key, value in (annotations or {}).items()}},
            "spec": {"type": "LoadBalancer", "loadBalancerClass": "quorumlb.io/lb", "selector": {"app": app}, "ports": [TCP], **spec}})

    def get(self) -> Json:
        return api("GET", self.path)

    def patch(self, **spec: Any) -> None:
        api("PATCH", self.path, {"spec": spec})

    def exists(self) -> bool:
        return bool(api("GET", f"{DEFAULT}/services?fieldSelector=metadata.name={self.name}")["items"])

    def addresses(self) -> list[str]:
        return [ingress["ip"] for ingress in self.get()["status"]["loadBalancer"].get("ingress", [])]

    def vip(self) -> str:
        return until(f"an address for Service {self.name}", self.addresses)[0]

    def pool(self) -> str:
        return str(quorumlb.listeners(self.vip())[0]["pool"])

    def condition(self, name: str) -> str:
        conditions = self.get()["status"].get("conditions", [])
        return next((str(condition["status"]) for condition in conditions if condition["type"] == f"quorumlb.io/{name}"), "")

    def warnings(self) -> str:
        events = api("GET", f"{DEFAULT}/events?fieldSelector=type=Warning,involvedObject.uid={self.created['metadata']['uid']}")
        return "\n".join(event["message"] for event in events["items"])

    def delete(self) -> None:
        api("DELETE", self.path)

    def remove(self) -> None:
        """Deletes the Service and waits for its finalizer."""
        if self.exists():
            self.delete()
        until(f"Service {self.name} to disappear", lambda: not self.exists())
