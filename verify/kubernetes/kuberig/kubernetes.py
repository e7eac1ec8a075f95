"""The control plane and kube-proxy. The rig itself registers the Nodes that have no kubelet."""

import json

from kuberig.network import API_VIP, CONTROL_PLANE, WORKERS
from nsrig.hosts import Host
from nsrig.system import WORK, Daemon, Json, https, run, until

ADMIN_TOKEN = "rig-admin"
CA = "apiserver.crt"
FIRST = CONTROL_PLANE[0]
ETCD = f"http://{FIRST.v4}:2379"
DEFAULT = "/api/v1/namespaces/default"
CONTROLLERS = ("endpointslice", "garbage-collector", "serviceaccount", "root-ca-certificate-publisher", "deployment", "replicaset", "namespace")


def api(method: str, path: str, body: Json | None = None, server: str = FIRST.v4) -> Json:
    return https(server, 6443, CA, ADMIN_TOKEN, method, path, body)


def write_kubeconfig(name: str, token: str) -> None:
    (WORK / f"{name}.kubeconfig").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "rig",
        "clusters": [{"name": "rig", "cluster": {"server": f"https://{FIRST.v4}:6443", "certificate-authority": str(WORK / CA)}}],
        "users": [{"name": name, "user": {"token": token}}],
        "contexts": [{"name": "rig", "context": {"cluster": "rig", "user": name}}],
    }))


def api_server(host: Host = FIRST) -> Daemon:
    return Daemon(f"{host.name}-apiserver")


def start_api_server(host: Host = FIRST, *options: str) -> None:
    api_server(host).start(
        host.name, "kube-apiserver", f"--etcd-servers={ETCD}", f"--advertise-address={host.v4}",
        f"--tls-cert-file={CA}", "--tls-private-key-file=apiserver.key", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
        "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
        "--service-account-issuer=https://kubernetes.default.svc", "--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112", *options)
    until(f"the API server on {host.name}", lambda: api("GET", "/readyz", server=host.v4), interval=1)


def add_node(host: Host) -> None:
    api("POST", "/api/v1/nodes", {"metadata": {"name": host.name}, "status": {
        "addresses": [{"type": "InternalIP", "address": address} for address in (host.v4, host.v6)],
        "conditions": [{"type": "Ready", "status": "True"}]}})
    start_proxy(host)


def start_proxy(host: Host) -> None:
    # Without the last two options, kube-proxy would change settings that all namespaces share.
    Daemon(f"{host.name}-proxy").start(
        host.name, "kube-proxy", "--kubeconfig=admin.kubeconfig", f"--hostname-override={host.name}", "--proxy-mode=nftables",
        "--cluster-cidr=10.244.0.0/16,fd00:244::/32", "--conntrack-max-per-core=0", "--oom-score-adj=0")


def remove_node(host: Host) -> None:
    api("DELETE", f"/api/v1/nodes/{host.name}")
    Daemon(f"{host.name}-proxy").stop()


def start() -> None:
    for key in "apiserver.key", "accounts.key":
        run("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key)
    names = ",".join(f"IP:{address}" for address in [API_VIP, "10.96.0.1", *(host.v4 for host in CONTROL_PLANE)])
    run("openssl", "req", "-x509", "-key", "apiserver.key", "-subj", "/CN=kube-apiserver", "-addext", f"subjectAltName={names}", "-out", CA)
    (WORK / "tokens.csv").write_text(f"{ADMIN_TOKEN},admin,1,system:masters\n")
    write_kubeconfig("admin", ADMIN_TOKEN)
    Daemon("etcd").start(FIRST.name, "etcd", "--data-dir=etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}",
                         "--listen-peer-urls=http://127.0.0.1:2380")
    start_api_server()
    Daemon("controller-manager").start(
        FIRST.name, "kube-controller-manager", "--kubeconfig=admin.kubeconfig", "--secure-port=0", "--leader-elect=false",
        f"--root-ca-file={CA}", "--controllers=" + ",".join(f"{name}-controller" for name in CONTROLLERS))
    until("the default service account", lambda: api("GET", f"{DEFAULT}/serviceaccounts/default"))
    for host in WORKERS:
        add_node(host)
