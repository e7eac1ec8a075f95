"""Compares the CPU time of the lab's idle controllers with that of an idle three-member etcd, over the same interval."""

import argparse
import collections
import contextlib
import operator
import os
import re
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path

NODES = ("n1", "n2", "n3")
RATIO_GOAL = 2
MEASURE_SECONDS = 60
CERTIFY = Path(__file__).resolve().parents[3] / "cluster-compose/node/certify"


def output(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def host_pid(node: str, pid_file: str) -> int:
    """Translates a PID file in a node's container to this host's PID namespace."""
    container = f"quorumlb-{node}"
    inner = output("docker", "exec", container, "cat", f"/run/quorumlb/{pid_file}").strip()
    for pid in output("docker", "top", container, "-o", "pid").split()[1:]:
        with contextlib.suppress(OSError):
            if status(int(pid), "NSpid")[-1] == inner:
                return int(pid)
    raise SystemExit(f"bench-node: the process of {pid_file} in {container} is not visible; run this on the Docker engine's host")


def status(pid: int, field: str) -> list[str]:
    return next(line.split()[1:] for line in Path(f"/proc/{pid}/status").read_text().splitlines() if line.startswith(f"{field}:"))


class Usage:
    """The CPU time and the wake-ups of a process since the creation of this object."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.start, self.cpu_before, self.threads_before = time.monotonic(), self.cpu_nanos(), self.read_threads()

    def cpu_nanos(self) -> int:
        """Reads the process's CPU clock (clock_getcpuclockid(3)): the sum of schedstat, including threads that have ended."""
        return time.clock_gettime_ns(~self.pid << 3 | 2)

    def read_threads(self) -> dict[str, tuple[str, int, int]]:
        threads = {}
        for task in Path(f"/proc/{self.pid}/task").iterdir():
            with contextlib.suppress(OSError):
                nanos, _, slices = map(int, (task / "schedstat").read_text().split())
                threads[task.name] = (re.sub(r"[-#\d]+$", "", (task / "comm").read_text().strip()), nanos, slices)
        return threads

    def stop(self) -> None:
        seconds = time.monotonic() - self.start
        self.millis = (self.cpu_nanos() - self.cpu_before) / 1e6 / seconds
        self.thread_millis: dict[str, float] = collections.defaultdict(float)
        self.thread_wakeups: dict[str, float] = collections.defaultdict(float)
        for thread, (name, nanos, slices) in self.read_threads().items():
            _, nanos_before, slices_before = self.threads_before.get(thread, (name, 0, 0))
            self.thread_millis[name] += (nanos - nanos_before) / 1e6 / seconds
            self.thread_wakeups[name] += (slices - slices_before) / seconds
        self.megabytes = int(status(self.pid, "VmRSS")[0]) // 1024

    def __str__(self) -> str:
        return f"{self.millis:.1f} ms/s of CPU, {sum(self.thread_wakeups.values()):.0f} wake-ups/s, {self.megabytes} MB resident"


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]
    return ports


@contextlib.contextmanager
def etcd_cluster(program: str) -> Iterator[dict[str, tuple[int, str]]]:
    """Runs three members on loopback, with mutual TLS between them. Yields each member's PID and client URL."""
    with tempfile.TemporaryDirectory(prefix="quorumlb-etcd-") as work, contextlib.ExitStack() as stack:
        output(str(CERTIFY), work)
        ports = iter(free_ports(2 * len(NODES)))
        peers = {name: f"https://127.0.0.1:{next(ports)}" for name in NODES}
        members = {}
        for name, peer in peers.items():
            client = f"http://127.0.0.1:{next(ports)}"
            process = subprocess.Popen(
                [program, f"--name={name}", f"--data-dir={name}/data", f"--listen-client-urls={client}",
                 f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
                 "--initial-cluster=" + ",".join(map("=".join, peers.items())), "--peer-client-cert-auth",
                 "--peer-trusted-ca-file=ca.crt", f"--peer-cert-file={name}/peer.crt", f"--peer-key-file={name}/peer.key"],
                cwd=work, env={"PATH": os.defpath}, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            stack.callback(process.wait)
            stack.callback(process.kill)
            members[name] = (process.pid, client)
        yield members


def etcd_role(client: str) -> str:
    """Returns a member's role. A member without a leader is not idle, so that ends the benchmark."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{client}/metrics", timeout=10) as response:
            metrics = response.read().decode().splitlines()
    except OSError as error:
        sys.exit(f"bench-node: etcd at {client} does not respond: {error}")
    if "etcd_server_has_leader 1" not in metrics:
        sys.exit(f"bench-node: etcd at {client} has no leader; try a longer SETTLE-SECONDS")
    return "leader" if "etcd_server_is_leader 1" in metrics else "follower"


def node_roles() -> dict[str, str]:
    table = subprocess.run(["docker", "exec", "quorumlb-n1", "lbctl", "cluster", "status"], capture_output=True, text=True, check=False)
    return dict(re.findall(r"^(n\d) +(\S+)", table.stdout, re.M))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", help="the etcd program")
    parser.add_argument("seconds", type=int, help="the time to settle")
    parser.add_argument("--threads", action="store_true", help="also list the controllers' threads")
    arguments = parser.parse_args()
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))

    with etcd_cluster(os.path.abspath(arguments.etcd)) as etcd:
        pids = {node: (host_pid(node, "controller.pid"), host_pid(node, "ovs-vswitchd.pid"), etcd[node][0]) for node in NODES}
        time.sleep(arguments.seconds)
        controllers, switches, members = zip(*([Usage(pid) for pid in pids[node]] for node in NODES), strict=True)
        time.sleep(min(arguments.seconds, MEASURE_SECONDS))
        for usage in controllers + switches + members:
            usage.stop()
        etcd_roles = [etcd_role(client) for _, client in etcd.values()]

    roles = node_roles()
    for node, controller, switch in zip(NODES, controllers, switches, strict=True):
        print(f"{node} ({roles.get(node, 'role unknown')}) idle: controller {controller}; switch {switch.millis:.1f} ms/s")
        for name, millis in sorted(controller.thread_millis.items(), key=operator.itemgetter(1), reverse=True):
            if arguments.threads and millis >= 0.05:
                print(f"    {name:<16} {millis:5.2f} ms/s {controller.thread_wakeups[name]:6.1f} wake-ups/s")
    version = output(arguments.etcd, "--version").split()[2]
    for role, member in zip(etcd_roles, members, strict=True):
        print(f"etcd {version} ({role}) idle: {member}")
    ours, theirs = (statistics.mean(usage.millis for usage in group) for group in (controllers, members))
    print(f"mean idle CPU: controller {ours:.1f} ms/s, etcd member {theirs:.1f} ms/s, ratio {ours / theirs:.2f} (goal: at most {RATIO_GOAL})")


if __name__ == "__main__":
    main()
