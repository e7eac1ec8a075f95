"""Measures the time from creating a Service to its first response, beside a growing number of other Services."""

import statistics
import time
from contextlib import ExitStack
from typing import NamedTuple

from kuberig import controller, traffic
from kuberig.kubernetes import DEFAULT, api
from kuberig.network import WORKERS
from kuberig.workloads import Pod, Service
from nsrig.hosts import BALANCERS
from nsrig.system import Daemon, until

ROUNDS = 7
POLL_SECONDS = 0.05
# kube-proxy delays a change that follows others within a second.
PAUSE_SECONDS = 2


class Sample(NamedTuple):
    """Seconds since the request to create the Service."""

    address: float
    response: float
    controller_cpu: float
    node_cpu: float


def node_cpu() -> float:
    return statistics.mean(Daemon(node.name).cpu_seconds() for node in BALANCERS)


def measure(policy: str, number: int) -> Sample:
    time.sleep(PAUSE_SECONDS)
    controller_before, node_before = controller.daemon().cpu_seconds(), node_cpu()
    start = time.monotonic()
    # An address of its own, so that no neighbour entry or rule of an earlier round can serve it.
    service = Service(f"measured-{number}", "web", {"addresses": f"10.20.31.{number % 250 + 1}"}, externalTrafficPolicy=policy)
    try:
        vip = until("an address", service.addresses, interval=POLL_SECONDS)[0]
        address = time.monotonic() - start
        until("a response", lambda: traffic.request(vip, timeout=2 * POLL_SECONDS), interval=0.01)
        return Sample(address, time.monotonic() - start, controller.daemon().cpu_seconds() - controller_before, node_cpu() - node_before)
    finally:
        service.remove()


def await_served(services: list[Service]) -> None:
    def assigned() -> int:
        return sum(bool(item["status"]["loadBalancer"]) for item in api("GET", f"{DEFAULT}/services")["items"])

    until(f"{len(services)} addresses", lambda: assigned() == len(services), seconds=1800, interval=5)
    until("the last Service to respond", lambda: traffic.request(services[-1].vip()))


def main(sizes: list[int]) -> None:
    backlogs = []
    print("| Other Services | Policy | Address in status | First response | Slowest | CPU, lbkube | CPU, one node |")
    print("|---|---|---|---|---|---|---|")
    with ExitStack() as cleanup:
        for worker in WORKERS:
            cleanup.callback(Pod("web", worker).remove)
        others: list[Service] = []
        measured = 0
        for size in sorted(sizes):
            controller.stop()
            new = size - len(others)
            while len(others) < size:
                others.append(Service(f"other-{len(others)}", "web"))
                cleanup.callback(others[-1].delete)
            controller.start(options=())
            start = time.monotonic()
            if new:
                await_served(others)
                backlogs.append(f"{new:,} waiting Services were served after {time.monotonic() - start:.0f} s")
            for policy in "Cluster", "Local":
                # The first round warms up.
                samples = [measure(policy, measured + i) for i in range(ROUNDS + 1)][1:]
                measured += ROUNDS + 1
                median = Sample(*(statistics.median(column) for column in zip(*samples)))
                print(f"| {size:,} | {policy} | {median.address:.2f} s | {median.response:.2f} s | {max(s.response for s in samples):.2f} s"
                      f" | {median.controller_cpu * 1000:.0f} ms | {median.node_cpu * 1000:.0f} ms |")
        print(*backlogs, sep="\n")
