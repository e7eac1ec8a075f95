"""The load balancers that bench-vip and bench-connections compare. Each has three hosts on the flat lab's network."""

import argparse
import contextlib
import json
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import Any, Protocol

READY_SECONDS = 90
# If a measurement began this long ago, keepalived has recovered from its fault while another balancer was measured.
RESTED_SECONDS = 30


def run(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def on(host: str, *command: str) -> str:
    return run("docker", "exec", "quorumlb-" + host, *command)


def wait_until(description: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + READY_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"timed out after {READY_SECONDS} s waiting until {description}")
        time.sleep(0.5)


def link_of(host: str) -> str:
    """Returns this host's end of a container's link."""
    index = int(on(host, "cat", "/sys/class/net/eth0/iflink"))
    return str(next(link["ifname"] for link in json.loads(run("ip", "-json", "link")) if link["ifindex"] == index))


@contextlib.contextmanager
def unplugged(link: str) -> Iterator[None]:
    run("ip", "link", "set", link, "down")
    try:
        yield
    finally:
        run("ip", "link", "set", link, "up")


class Balancer(Protocol):
    name: str
    target: str
    hosts: tuple[str, ...]

    def prepare(self, on_leader: bool) -> str:
        """Waits until all three hosts are ready, and returns the VIP's owner."""

    def move(self, owner: str) -> None:
        """Moves the VIP away from a healthy owner, as an operator would."""

    def owns(self, host: str) -> bool:
        """Returns true if the host has the VIP."""


class Quorumlb:
    hosts: tuple[str, ...] = ("n1", "n2", "n3")

    def __init__(self, mode: str, vip: str, port: int) -> None:
        self.name = "quorumlb, " + mode
        self.vip = vip
        self.target = f"[{vip}]:{port}" if ":" in vip else f"{vip}:{port}"

    def prepare(self, on_leader: bool) -> str:
        wait_until("the cluster has converged", self.converged)
        leader = self.leader()
        owner = leader if on_leader else self.other(leader)
        wait_until(f"{owner} owns {self.vip}", lambda: succeeds("vip", "move", self.vip, owner))
        return owner

    def move(self, owner: str) -> None:
        on("n1", "lbctl", "vip", "move", self.vip, self.other(owner))

    def owns(self, host: str) -> bool:
        vips = json.loads(on(host, "lbctl", "-o", "json", "vip", "list"))["vips"]
        return any(vip["address"] == self.vip and vip["owner"] == host for vip in vips)

    @staticmethod
    def other(node: str) -> str:
        return f"n{int(node[1]) % 3 + 1}"

    @staticmethod
    def converged() -> bool:
        # Gateway addresses return last, after their node's hold-down. Each further fault would prolong that.
        with contextlib.suppress(subprocess.CalledProcessError):
            gateways = [gateway for segment in query("segment", "list")["segments"] for gateway in segment["gateways"]]
            away = {gateway["node"] for gateway in gateways if gateway["owner"] != gateway["node"]}
            for node in away:
                succeeds("node", "maintenance", "off", "--no-wait", node)
            return not away and succeeds("cluster", "status")
        return False

    @staticmethod
    def leader() -> str:
        return str(next(node["node"] for node in query("cluster", "status")["nodes"] if node["report"]["role"] == "RAFT_ROLE_LEADER"))


def succeeds(*arguments: str) -> bool:
    return subprocess.run(["docker", "exec", "quorumlb-n1", "lbctl", *arguments], capture_output=True).returncode == 0


def query(*arguments: str) -> Any:
    return json.loads(on("n1", "lbctl", "-o", "json", *arguments))


def add_failover_time(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--failover-millis", type=int, default=600, metavar="100..2000", help="quorumlb's failover time (default: 600)")


@contextlib.contextmanager
def failover_time(millis: int) -> Iterator[None]:
    before = query("cluster", "status")["failoverTimeMillis"]
    on("n1", "lbctl", "cluster", "failover-time", f"{millis}ms")
    try:
        yield
    finally:
        wait_until("the failover time is restored", lambda: succeeds("cluster", "failover-time", f"{before}ms"))


class Keepalived:
    def __init__(self, name: str = "keepalived with HAProxy", variant: str = "plain", group: int = 0) -> None:
        """The variants are those of keepalived.conf. Different groups can run at the same time."""
        self.name = name
        self.variant = variant
        self.group = group
        self.vip = f"172.30.0.6{group}"
        self.target = self.vip + ":80"
        self.hosts = tuple(f"k{3 * group + number}" for number in (1, 2, 3))
        self.prepared = 0.0

    @staticmethod
    def address_of(host: str) -> str:
        return "172.30.0.4" + host[1]

    def start(self) -> None:
        self.stop()
        for host in self.hosts:
            run("docker", "run", "--detach", "--init", "--name", "quorumlb-" + host, "--network", "quorumlb_control",
                "--ip", self.address_of(host), "--cap-add", "NET_ADMIN", "--cap-add", "NET_RAW", "quorumlb/keepalived")
            on(host, "ip", "route", "replace", "default", "via", "172.30.0.1")
            on(host, "sed", "-i", f"1i $GROUP={self.group}", "/opt/lab/keepalived.conf")
        # A running keepalived silently omits the checks that it rejects.
        on(self.hosts[0], "keepalived", "--config-test", "--use-file", "/opt/lab/keepalived.conf", "--config-id", self.variant)

    def stop(self) -> None:
        subprocess.run(["docker", "rm", "--force", *("quorumlb-" + host for host in self.hosts)], capture_output=True)

    def prepare(self, on_leader: bool) -> str:
        stopped = [host for host in self.hosts if not on(host, "find", "/run", "-name", "keepalived.pid")]
        for host in stopped:
            on(host, "keepalived", "--use-file", "/opt/lab/keepalived.conf", "--config-id", self.variant)
        if stopped or time.monotonic() - self.prepared < RESTED_SECONDS or len(self.owners()) != 1:
            wait_until(f"one host has {self.vip}", lambda: len(self.owners()) == 1)
            time.sleep(5)  # a new owner repeats its gratuitous ARP after five seconds
        self.prepared = time.monotonic()
        return self.owners()[0]

    def move(self, owner: str) -> None:
        # A stopping keepalived advertises priority 0, so that a backup takes over without waiting. HAProxy keeps running.
        on(owner, "bash", "-c", 'kill "$(< /run/keepalived.pid)"')

    def owns(self, host: str) -> bool:
        return bool(on(host, "ip", "-o", "address", "show", "to", self.vip))

    def owners(self) -> list[str]:
        return [host for host in self.hosts if self.owns(host)]
