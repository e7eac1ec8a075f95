"""The base of the scenarios with Services."""

import socket
import unittest
from typing import Any

from kuberig import controller, quorumlb, traffic
from kuberig.workloads import Pod, Service
from nsrig.hosts import Host
from nsrig.system import until


class Scenario(unittest.TestCase):
    """Starts with a running controller, and removes its Pods and Services afterwards."""

    def setUp(self) -> None:
        controller.start()

    def pod(self, worker: Host, app: str = "web") -> Pod:
        pod = Pod(app, worker)
        self.addCleanup(pod.remove)
        return pod

    def service(self, name: str, annotations: dict[str, str] | None = None, app: str = "web", **spec: Any) -> Service:
        service = Service(name, app, annotations, **spec)
        self.addCleanup(service.remove)
        return service

    def served(self, vip: str, port: int = 80, kind: int = socket.SOCK_STREAM) -> traffic.Reply:
        """Waits until 20 requests in a row succeed, because each kube-proxy learns of a change at its own time."""
        return until(f"responses from {vip} port {port} ({kind!r})", lambda: [traffic.request(vip, port, kind) for _ in range(20)])[0]

    def await_weights(self, service: Service, pods: list[Pod]) -> None:
        """Waits until the installed weights are proportional to these pods per worker."""
        workers = [pod.worker.v4 for pod in pods]
        pool = service.pool()

        def proportional() -> bool:
            weights = quorumlb.weights(pool)
            return set(weights) == set(workers) and all(
                abs(weight / sum(weights.values()) - workers.count(worker) / len(workers)) < 0.01 for worker, weight in weights.items())

        until(f"weights for the pods on {workers}", proportional)
        quorumlb.await_installed(pool)
