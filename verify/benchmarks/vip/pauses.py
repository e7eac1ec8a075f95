"""Forces needless failovers under traffic, by pausing the VIP's owner for a little longer than the failover time."""

import argparse
import collections
import contextlib
import json
import random
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from balancers import Quorumlb, add_failover_time, failover_time, on, query, run, succeeds, wait_until
from failover import BUSY, CLIENT, STOP_FILE, busy_sessions, has_recovered

# The second kind is still open, but not yet copied, when its node pauses.
# Each port is used again after 200 s, when no node remembers its previous connection.
TRAFFIC = {"short": ("50", "/", "40000-49999"), "young": ("20", "/slow?seconds=1", "50000-53999")}
TIMEOUT_SECONDS = 20
REST_SECONDS = 1.5


def pause(node: str, seconds: float) -> None:
    """Uses the freezer directly, because `docker pause` takes longer than the shortest pause."""
    pid = run("docker", "inspect", "--format", "{{.State.Pid}}", "quorumlb-" + node).strip()
    groups = dict(line.split(":")[1:] for line in Path(f"/proc/{pid}/cgroup").read_text().splitlines())
    file, frozen, thawed = ((f"freezer{groups['freezer']}/freezer.state", "FROZEN", "THAWED") if "freezer" in groups
                            else (f".{groups['']}/cgroup.freeze", "1", "0"))
    freezer = Path("/sys/fs/cgroup", file)
    freezer.write_text(frozen)
    try:
        time.sleep(seconds)
    finally:
        freezer.write_text(thawed)


def takeovers() -> int:
    logs = (subprocess.run(["docker", "logs", "quorumlb-" + node], capture_output=True, text=True) for node in Quorumlb.hosts)
    return sum((log.stdout + log.stderr).count("event=succession") for log in logs)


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


def owner_of(vip: str) -> str:
    return str(next(listed["owner"] for listed in query("vip", "list")["vips"] if listed["address"] == vip))


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench-vip --pauses", description=__doc__)
    parser.add_argument("--count", type=int, default=100, help="pauses (default: 100)")
    parser.add_argument("--reuse-ports", action="store_true", help="let the client choose its ports, which it then reuses within seconds")
    add_failover_time(parser)
    options = parser.parse_args()
    balancer = Quorumlb("source_nat", "172.30.0.50", 80)
    balancer.prepare(on_leader=False)
    wait_until(f"{balancer.target} serves", lambda: has_recovered(balancer.target))
    failovers = moves = 0
    with contextlib.ExitStack() as running:
        running.enter_context(failover_time(options.failover_millis))
        kinds = {name: running.enter_context(traffic(balancer.target, rate, path, None if options.reuse_ports else ports))
                 for name, (rate, path, ports) in TRAFFIC.items()}
        busy = running.enter_context(busy_sessions(balancer.target))
        time.sleep(3 * REST_SECONDS)
        for _ in range(options.count):
            owner, before = owner_of(balancer.vip), takeovers()
            pause(owner, options.failover_millis / 1000 * random.uniform(1.1, 1.4))
            time.sleep(REST_SECONDS)
            wait_until("the cluster has converged", lambda: succeeds("cluster", "status"))
            moved = owner_of(balancer.vip) != owner
            moves += moved
            failovers += moved or takeovers() > before
    print(f"{options.count} pauses caused {failovers} failovers, of which {moves} were committed. {busy.kept} of {BUSY} busy sessions survived.")
    for name, connections in kinds.items():
        errors = collections.Counter(connection["error"] for connection in connections if "error" in connection)
        slowest = max(connection.get("millis", 0) for connection in connections) / 1000
        print(f"{name}: {len(connections):,} connections, {errors.total()} failed {dict(errors) or ''}; the slowest took {slowest:.2f} s")
    return int(busy.kept < BUSY or any("error" in connection for connections in kinds.values() for connection in connections))


if __name__ == "__main__":
    sys.exit(main())
