"""lbkube, with the shipped RBAC rules and a certificate that is confined to its label."""

import signal
import urllib.request

from kuberig import kubernetes
from kuberig.network import CONTROL_PLANE
from nsrig.hosts import BALANCERS, Host
from nsrig.system import ROOT, WORK, Daemon, run, until

CLUSTER = "rig"
FIRST, SECOND = CONTROL_PLANE[:2]
CREDENTIALS = "quorumlb-ca/lbkube"
# All hosts share a few CPUs.
PATIENT_PROBES = ("--probe-interval=2s",)


def daemon(host: Host = FIRST) -> Daemon:
    return Daemon(f"{host.name}-lbkube")


def install() -> None:
    run("kubectl", "apply", "--filename", str(ROOT / "integrations/kubernetes/deploy/rbac.yaml"))
    kubernetes.write_kubeconfig("lbkube", run("kubectl", "--namespace=quorumlb-system", "create", "token", "lbkube", "--duration=24h").strip())
    run("lbctl", "ca", "issue", "lbkube", "--for", "tenant", "--selector", f"quorumlb.io/cluster={CLUSTER}")


def launch(host: Host = FIRST, options: tuple[str, ...] = PATIENT_PROBES) -> None:
    if not (WORK / CREDENTIALS).exists():
        install()
    daemon(host).start(
        host.name, "env", "--unset=KUBECONFIG", "lbkube", f"--cluster-id={CLUSTER}", "--kubeconfig=lbkube.kubeconfig",
        "--address-pool=default=10.20.16.0/20,fd00:20::1:0/112", f"--http={host.v4}:7410", "--lease-duration=30s",
        "--endpoints=" + ",".join(f"{node.v4}:7403" for node in BALANCERS),
        f"--tls-ca={CREDENTIALS}/ca.crt", f"--tls-cert={CREDENTIALS}/client.crt", f"--tls-key={CREDENTIALS}/client.key", *options)


def page(path: str, host: Host = FIRST) -> str:
    with urllib.request.urlopen(f"http://{host.v4}:7410{path}", timeout=20) as response:
        return str(response.read().decode())


def start(host: Host = FIRST, options: tuple[str, ...] = PATIENT_PROBES) -> None:
    launch(host, options)
    until(f"lbkube on {host.name}", lambda: page("/readyz", host))


def stop(host: Host = FIRST) -> None:
    daemon(host).stop(signal.SIGTERM)


def lease_holder(namespace: str = "quorumlb-system") -> str:
    lease = kubernetes.api("GET", f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/lbkube-{CLUSTER}")
    return str(lease["spec"].get("holderIdentity", ""))
