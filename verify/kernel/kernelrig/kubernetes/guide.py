"""Executes the command blocks of the guide."""

import re
import shutil

from kernelrig import cluster
from kernelrig.kubernetes import programs
from kernelrig.kubernetes.blocks import ADMIT, CONTROLLER, CREDENTIALS, ENDPOINT, INIT, KUBELET, SERVICE
from kernelrig.kubernetes.pods import PORT, Kubelets
from kernelrig.network import LAN
from kernelrig.nodes import N1, N2, NODES, Node
from kernelrig.system import STATE

MIGRATED_VIP = LAN.v4(140)
INSTALLED = STATE / "kubernetes-installed"


def execute(block: str, node: Node = N1) -> str:
    return cluster.step(node, f"set -e; export KUBECONFIG=/{programs.DIRECTORY}/admin.conf; cd /root\n{block}")


def for_node(block: str, node: Node) -> str:
    return re.sub(r"\bn2\b", node.name, block)


def add_foreign_service() -> None:
    """Adds a Service as MetalLB or kube-vip leaves it."""
    services = f"{programs.DEFAULT}/services"
    programs.api("POST", services, {"metadata": {"name": "migrated"},
                                    "spec": {"type": "LoadBalancer", "selector": {"app": "web"}, "ports": [{"port": PORT}]}})
    programs.api("PATCH", f"{services}/migrated/status", {"status": {"loadBalancer": {"ingress": [{"ip": MIGRATED_VIP}]}}})


def install() -> None:
    """Does nothing if the guide has been executed. The rig replaces the blocks that need the Internet: PACKAGES, KUBEADM and PLUGIN."""
    if INSTALLED.exists():
        return
    cluster.start(INIT)
    execute(ENDPOINT)
    for node in NODES:
        execute(KUBELET.replace(N1.v4, node.v4).replace(N1.v6, node.v6), node)
    programs.install()
    add_foreign_service()
    execute(ADMIT + CREDENTIALS)
    shutil.copytree(N1.disk / "root/lbkube", N2.disk / "root/lbkube")
    for node in NODES[:2]:
        node.shell("echo lbkube:x:901: >> /etc/group; install -d -g lbkube -m 0750 /etc/lbkube")
        execute(CONTROLLER, node)
    kubelets = Kubelets()
    try:
        execute(SERVICE)
    finally:
        kubelets.close()
    INSTALLED.touch()
