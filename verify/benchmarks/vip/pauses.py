"""Forces needless failovers under traffic, by pausing the VIP's owner for a little longer than the failover time."""

import argparse
import collections
import contextlib
import json
import random
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from balancers import Quorumlb, add_failover_time, failover_time, on, query, run, wait_until
from failover import BUSY, CLIENT, STOP_FILE, busy_sessions, has_recovered

# The second kind is still open, but not yet copied, when its node pauses.
# Each port is used again after 200 s, when no node remembers its previous connection.
TRAFFIC = {"short": ("50", "/", "40000-49999"), "young": ("20", "/slow?seconds=1", "50000-53999")}
TIMEOUT_SECONDS = 20
REST_SECONDS = 4


def pid_of(host: str) -> str:
    return run("docker", "inspect", "--format", "{{.State.Pid}}", "quorumlb-" + host).strip()


def pause(node: str, seconds: float) -> None:
    """Uses the freezer directly, because `docker pause` takes longer than the shortest pause."""
    groups = dict(line.split(":")[1:] for line in Path(f"/proc/{pid_of(node)}/cgroup").read_text().splitlines())
    file, frozen, thawed = ((f"freezer{groups['freezer']}/freezer.state", "FROZEN", "THAWED") if "freezer" in groups
                            else (f".{groups['']}/cgroup.freeze", "1", "0"))
    freezer = Path("/sys/fs/cgroup", file)
    freezer.write_text(frozen)
    try:
        time.sleep(seconds)
    finally:
        freezer.write_text(thawed)


@contextlib.contextmanager
def owners_of(vip: str, first: str) -> Iterator[list[str]]:
    """Follows the nodes to which the router sends the VIP's packets. Polling with lbctl would starve the lab."""
    nodes = {link["mac"]: node["node"] for node in query("cluster", "status")["nodes"] for link in node["report"]["segmentLinks"]}
    owners = [first]

    def follow(lines: Iterable[str]) -> None:
        for address, *words in map(str.split, lines):
            if address == vip and "lladdr" in words and (node := nodes[words[words.index("lladdr") + 1]]) != owners[-1]:
                owners.append(node)

    command = ["nsenter", "--target", pid_of("router"), "--net", "ip", "monitor", "neigh"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as monitor:
        follower = threading.Thread(target=follow, args=[monitor.stdout])
        follower.start()
        try:
            yield owners
        finally:
            monitor.terminate()
            follower.join()


@contextlib.contextmanager
def traffic(target: str, rate: str, path: str, ports: str | None) -> Iterator[list[dict[str, Any]]]:
    """The list of the connections is complete after the context."""
    stop_file = STOP_FILE + rate
    on("client", "rm", "-f", stop_file)
    connections: list[dict[str, Any]] = []
    command = [*CLIENT, "/opt/lab/connect", "--json", "--timeout", str(TIMEOUT_SECONDS), "--target", target, "--rate", rate,
               "--path", path, "--seconds", "7200", "--until", stop_file, *(["--source-ports", ports] if ports else [])]
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL):
            try:
                yield connections
            finally:
                on("client", "touch", stop_file)
        output.seek(0)
        connections.extend(json.loads(line) for line in output)


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench-vip --pauses", description=__doc__)
    parser.add_argument("--count", type=int, default=100, help="failovers (default: 100)")
    parser.add_argument("--reuse-ports", action="store_true", help="let the client choose its ports, which it then reuses within seconds")
    add_failover_time(parser)
    options = parser.parse_args()
    balancer = Quorumlb("source_nat", "172.30.0.50", 80)
    first = balancer.prepare(on_leader=False)
    wait_until(f"{balancer.target} serves", lambda: has_recovered(balancer.target))
    pauses = failovers = 0
    with contextlib.ExitStack() as running:
        running.enter_context(failover_time(options.failover_millis))
        kinds = {name: running.enter_context(traffic(balancer.target, rate, path, None if options.reuse_ports else ports))
                 for name, (rate, path, ports) in TRAFFIC.items()}
        busy = running.enter_context(busy_sessions(balancer.target))
        owners = running.enter_context(owners_of(balancer.vip, first))
        time.sleep(REST_SECONDS)
        while failovers < options.count and pauses < 2 * options.count:
            before = len(owners)
            pause(owners[-1], options.failover_millis / 1000 * random.uniform(1.1, 1.4))
            time.sleep(REST_SECONDS)
            pauses += 1
            failovers += len(owners) > before
    print(f"{pauses} pauses caused {failovers} failovers. {busy.kept} of {BUSY} busy sessions survived.")
    for name, connections in kinds.items():
        errors = collections.Counter(connection["error"] for connection in connections if "error" in connection)
        slowest = max(connection.get("millis", 0) for connection in connections) / 1000
        print(f"{name}: {len(connections):,} connections, {errors.total()} failed {dict(errors) or ''}; the slowest took {slowest:.2f} s")
    failed = any("error" in connection for connections in kinds.values() for connection in connections)
    return int(failed or busy.kept < BUSY or failovers < options.count)


if __name__ == "__main__":
    sys.exit(main())
