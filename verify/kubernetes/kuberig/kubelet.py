"""A worker with a real kubelet, containerd and the controller's image, and the scheduler that assigns pods to it."""

import json
import signal
import tarfile
from pathlib import Path

from kuberig import kubernetes
from kuberig.network import REMOTE_WORKER
from nsrig.system import ROOT, WORK, Daemon, Json, run, until

HOST = REMOTE_WORKER
IMAGE = ROOT / "packaging/target/kubernetes/lbkube.oci.tar"
SOCKET = "/run/containerd/containerd.sock"
SANDBOX = "localhost/sandbox:1"
# The kubelet sets these for the whole host unless they have its values, so the rig shows it files that do.
SYSCTLS = {"vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
           "kernel/keys/root_maxkeys": 1000000, "kernel/keys/root_maxbytes": 25000000}
# 'ip netns exec' would hide the cgroups.
ENTER = ("nsenter", f"--net=/run/netns/{HOST.name}")
DAEMONS = scheduler, containerd, kubelet = Daemon("scheduler"), Daemon("containerd"), Daemon("kubelet")


def write_json(name: str, content: Json) -> Path:
    path = WORK / name
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(content))
    return path


def isolate() -> None:
    """Keeps the kubelet's fixed paths and settings away from the real host. The rig has its own mount namespace."""
    if Path("/run/sysctls").exists():
        return
    Path("/run/sysctls").mkdir()
    for name, value in SYSCTLS.items():
        if Path("/proc/sys", name).exists():
            shown = Path("/run/sysctls", name.replace("/", "."))
            shown.write_text(f"{value}\n")
            run("mount", "--bind", str(shown), f"/proc/sys/{name}")
    for directory in "/var/lib", "/var/log":
        run("mount", "-t", "tmpfs", "rig", directory)
    run("mount", "--make-rshared", "/")


def ctr(*arguments: str) -> str:
    return run("ctr", f"--address={SOCKET}", "--namespace=k8s.io", *arguments)


def import_images() -> str:
    """Imports the controller's image, and a copy that only sleeps for the pod sandboxes. Returns the tag."""
    with tarfile.open(IMAGE) as archive:
        index = archive.extractfile("index.json")
        assert index
        tag = str(json.load(index)["manifests"][0]["annotations"]["org.opencontainers.image.ref.name"])
    ctr("images", "import", str(IMAGE))
    layout = WORK / "sandbox"
    layout.mkdir(exist_ok=True)
    run("tar", "-xf", str(IMAGE), "-C", str(layout))
    run("umoci", "config", f"--image={layout}:{tag}", "--tag=1", "--config.entrypoint=sleep", "--config.entrypoint=infinity")
    [sandbox] = [manifest for manifest in json.loads((layout / "index.json").read_text())["manifests"]
                 if manifest["annotations"]["org.opencontainers.image.ref.name"] == "1"]
    write_json("sandbox/index.json", {"schemaVersion": 2, "manifests": [sandbox | {"annotations": {"io.containerd.image.name": SANDBOX}}]})
    run("tar", "-cf", "sandbox.tar", "-C", str(layout), "oci-layout", "index.json", "blobs")
    ctr("images", "import", "sandbox.tar")
    return tag


def start_containerd() -> None:
    write_json("cni/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [{
        "type": "ptp", "ipam": {"type": "host-local", "subnet": f"10.244.{HOST.number}.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]})
    (WORK / "containerd.toml").write_text(f"""
        version = 2
        [plugins."io.containerd.internal.v1.opt"]
        path = "/run/containerd/opt"
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "{SANDBOX}"
        restrict_oom_score_adj = true
        disable_apparmor = true
        cni = {{bin_dir = "/usr/lib/cni", conf_dir = "{WORK}/cni"}}
        """)
    containerd.start("", *ENTER, "containerd", "--config=containerd.toml")
    until("containerd", lambda: ctr("version"))


def start() -> str:
    """Starts the worker, and returns the tag of its image localhost/lbkube."""
    assert IMAGE.exists(), f"{IMAGE} is missing; run: make image"
    isolate()
    start_containerd()
    tag = import_images()
    configuration = write_json("kubelet.json", {
        "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "containerRuntimeEndpoint": f"unix://{SOCKET}",
        "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False, "makeIPTablesUtilChains": False, "resolvConf": "",
        "oomScoreAdj": 0, "evictionHard": {"memory.available": "1Mi"}, "imageGCHighThresholdPercent": 100,
        "volumePluginDir": "/var/lib/kubelet/volume-plugins", "authentication": {"anonymous": {"enabled": True}},
        "authorization": {"mode": "AlwaysAllow"}})
    kubelet.start("", *ENTER, "kubelet", f"--config={configuration}", "--kubeconfig=admin.kubeconfig", f"--hostname-override={HOST.name}",
                  f"--node-ip={HOST.v4},{HOST.v6}")
    kubernetes.start_proxy(HOST)
    scheduler.start(kubernetes.FIRST.name, "kube-scheduler", "--kubeconfig=admin.kubeconfig", "--secure-port=0", "--leader-elect=false")
    until("the kubelet's Node", lambda: run("kubectl", "wait", "--for=condition=Ready", "--timeout=5s", f"node/{HOST.name}"))
    # The node lifecycle controller would do this, but it would also mark the Nodes without a kubelet as lost.
    kubernetes.api("PATCH", f"/api/v1/nodes/{HOST.name}", {"spec": {"taints": None}})
    return tag


def stop() -> None:
    kubelet.stop(signal.SIGTERM)
    if containerd.running():
        for task in ctr("tasks", "list", "--quiet").split():
            ctr("tasks", "delete", "--force", task)
    for daemon in DAEMONS:
        daemon.stop(signal.SIGTERM)
    kubernetes.remove_node(HOST)
