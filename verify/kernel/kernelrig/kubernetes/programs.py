"""What kubeadm and a network plugin would set up: the control plane, kube-proxy, the Nodes and the routes between pods.

A setting that the guide omits takes the default of the real program, so that the omission fails the tests.
"""

import http.client
import json
import re
import shutil
import socket
import ssl
from contextlib import closing

from kernelrig.kubernetes.blocks import KUBEADM, PLUGIN
from kernelrig.network import LAN, NEAR, Host
from kernelrig.nodes import N1, NODES, Json, Node
from kernelrig.system import PATIENCE, RigError, until

API_VIP = LAN.v4(50)
TOKEN = "rig-admin"
DIRECTORY = "etc/kubernetes"
DEFAULT = "/api/v1/namespaces/default"
POD_NETWORKS = ("10.244.0.0/16", "fd00:244::/32")
CONTROLLERS = ("endpointslice", "garbage-collector", "serviceaccount", "serviceaccount-token", "deployment", "replicaset")
CONNTRACK_FLAGS = {"maxPerCore": "max-per-core", "tcpCloseWaitTimeout": "tcp-timeout-close-wait"}
KUBECONFIG = f"--kubeconfig=/{DIRECTORY}/admin.conf"
# Like the network plugins, this lets a pod's connections leave with the address of its host.
MASQUERADE = "\n".join(
    f"table {family} pods {{ chain out {{ type nat hook postrouting priority 110; "
    f"{family} saddr {network} {family} daddr != {network} masquerade; }}; }}" for family, network in zip(("ip", "ip6"), POD_NETWORKS))


def api(method: str, path: str, body: Json | None = None, client: Host = NEAR, server: str = N1.v4) -> Json:
    connection = http.client.HTTPConnection(server)
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    with closing(connection), client.socket(server, socket.SOCK_STREAM) as plain:
        plain.settimeout(PATIENCE)
        plain.connect((server, 6443))
        connection.sock = ssl.create_default_context(cafile=N1.disk / DIRECTORY / "api.crt").wrap_socket(plain, server_hostname=server)
        connection.request(method, path, json.dumps(body) if body else None,
                           {"Authorization": f"Bearer {TOKEN}", "Content-Type": content_type})
        response = connection.getresponse()
        text = response.read().decode()
    if response.status >= 300:
        raise RigError(f"{method} {path}: {response.status} {text}")
    return dict(json.loads(text)) if text.startswith("{") else {"text": text}


def start(node: Node, *command: str) -> None:
    """Starts a program unless it is running. Its log is /var/log/PROGRAM.log."""
    pid = f"/run/{command[0]}.pid"
    node.shell(f"[ -e {pid} ] || {{ cd /{DIRECTORY}; setsid {' '.join(command)} >> /var/log/{command[0]}.log 2>&1 & echo $! > {pid}; }}")


def stop(node: Node, program: str, signal: str = "KILL") -> None:
    pid = node.file(f"/run/{program}.pid")
    if pid.exists():
        number = pid.read_text().strip()
        node.shell(f"kill -{signal} {number} || true")
        until(f"{program} on {node.name} to exit", lambda: not node.file(f"/proc/{number}").exists())
        pid.unlink()


def start_api_server(node: Node) -> None:
    start(node, "kube-apiserver", f"--etcd-servers=http://{N1.v4}:2379", f"--advertise-address={node.v4}", "--tls-cert-file=api.crt",
          "--tls-private-key-file=api.key", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-account-key-file=api.key",
          "--service-account-signing-key-file=api.key", "--service-account-issuer=https://kubernetes.default.svc",
          "--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112", "--shutdown-delay-duration=15s", "--shutdown-watch-termination-grace-period=1s")
    until(f"the API server on {node.name}", lambda: api("GET", "/readyz", server=node.v4), interval=1)


def start_proxy(node: Node, mode: str = "nftables") -> None:
    start(node, "kube-proxy", KUBECONFIG, f"--proxy-mode={mode}", f"--cluster-cidr={','.join(POD_NETWORKS)}",
          *(f"--conntrack-{flag}={value}" for key, flag in CONNTRACK_FLAGS.items() for value in re.findall(rf"\b{key}: (\w+)", KUBEADM)))
    until(f"kube-proxy on {node.name}", lambda: node.shell("curl -sf 127.0.0.1:10256/healthz"), interval=1)


def use_proxy_mode(mode: str) -> None:
    for node in NODES:
        if node.shell("curl -s 127.0.0.1:10249/proxyMode") != mode:
            stop(node, "kube-proxy")
            # It fails for the modes that have left nothing.
            node.shell("kube-proxy --cleanup || true")
            start_proxy(node, mode)


def pod_prefixes(node: Node) -> tuple[str, str]:
    return f"10.244.{node.number}.", f"fd00:244:{node.number}::"


def node_addresses(node: Node) -> list[str]:
    """Returns the addresses that a kubelet reports: those of --node-ip, or else only the IPv4 address."""
    options = node.disk / "etc/default/kubelet"
    given = re.search(r"--node-ip=(\S+)", options.read_text() if options.exists() else "")
    return given[1].split(",") if given else [node.v4]


def plugin_address(node: Node, family: int) -> str:
    """Returns the address through which Calico routes to a host's pods: the Node's if configured, or else the newest interface's."""
    if f"nodeAddressAutodetectionV{family}: {{kubernetes: NodeInternalIP}}" in PLUGIN:
        found = [address for address in node_addresses(node) if (":" in address) == (family == 6)]
    else:
        links = json.loads(node.shell(f"ip -j -{family} address show scope global"))
        found = [address["local"] for link in reversed(links) for address in link["addr_info"] if address]
    if not found:
        raise RigError(f"the network plugin finds no IPv{family} address of {node.name}")
    return found[0]


def boot(node: Node) -> None:
    """Starts what a host's kubelet and network plugin would start."""
    node.forward()
    for other in NODES:
        if other != node:
            v4, v6 = pod_prefixes(other)
            node.ip(f"route replace {v4}0/24 via {plugin_address(other, 4)}", f"route replace {v6}/64 via {plugin_address(other, 6)}")
    node.run("nft", "-f", "-", stdin=MASQUERADE + "\n")
    start_api_server(node)
    start_proxy(node)
    if node == N1:
        start(N1, "kube-controller-manager", KUBECONFIG, "--secure-port=0", "--leader-elect=false", "--service-account-private-key-file=api.key",
              "--controllers=" + ",".join(f"{name}-controller" for name in CONTROLLERS))


def write_credentials() -> None:
    directory = N1.disk / DIRECTORY
    directory.mkdir()
    names = ",".join(f"IP:{address}" for address in (API_VIP, *(node.v4 for node in NODES)))
    N1.shell(f"cd /{DIRECTORY} && openssl ecparam -name prime256v1 -genkey -noout -out api.key && "
             f"openssl req -x509 -key api.key -subj /CN=kube-apiserver -addext subjectAltName={names} -out api.crt")
    (directory / "tokens.csv").write_text(f"{TOKEN},admin,1,system:masters\n")
    (directory / "admin.conf").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "rig",
        "clusters": [{"name": "rig", "cluster": {"server": f"https://{API_VIP}:6443", "certificate-authority": "api.crt"}}],
        "users": [{"name": "admin", "user": {"token": TOKEN}}], "contexts": [{"name": "rig", "context": {"cluster": "rig", "user": "admin"}}]}))
    for node in NODES[1:]:
        shutil.copytree(directory, node.disk / DIRECTORY)


def install() -> None:
    """Stands in for kubeadm. All programs reach the API servers through the VIP."""
    write_credentials()
    etcd = f"http://{N1.v4}:2379"
    start(N1, "etcd", "--data-dir=/run/etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
          "--heartbeat-interval=1000", "--election-timeout=5000")
    for node in NODES:
        start_api_server(node)
        # As in 'kubeadm init', the first host calls itself through the VIP.
        until(f"{node.name} to reach the API endpoint", lambda: api("GET", "/readyz", client=node, server=API_VIP), interval=1)
        api("POST", "/api/v1/nodes", {
            "metadata": {"name": node.name, "labels": {"node.kubernetes.io/exclude-from-external-load-balancers": ""}},
            "spec": {"taints": [{"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]},
            "status": {"addresses": [{"type": "InternalIP", "address": address} for address in node_addresses(node)]}})
        boot(node)
    until("the default service account", lambda: api("GET", f"{DEFAULT}/serviceaccounts/default"), interval=1)
