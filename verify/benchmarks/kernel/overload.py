"""Compares a node's count of unprotected connections with its peers' conntrack tables while copying is overloaded."""

import signal
import sys
import time

from kernel import stall
from kernel.cluster import Controller
from kernel.measure import Row
from kernel.stand_in import HANDSHAKE, StandIn, batches, stand_in
from kernel.system import BenchError, print_table

CONNECTIONS = 60_000
# A smaller backlog is dominated by the copies that are in flight during a sample.
BACKLOG_MIN = 15_000
# A connection is unprotected only after this time.
AGE_SECONDS = 1
RUNNING_SECONDS, STOPPED_SECONDS, SLOW_SECONDS = 0.1, 0.2, 15
TIMEOUT_SECONDS = 300


def _lacking(cluster: StandIn) -> int:
    return CONNECTIONS - min(cluster.entries()[1:]) // 2


def _measure(cluster: StandIn, slow: Controller, misses_burst: bool) -> Row:
    """One controller is at first stopped for two thirds of the time, as on a host that is short of CPU."""
    owner = cluster.controllers[0]
    cluster.flush()
    owner.call("synchronise")
    prepared = batches(range(CONNECTIONS), HANDSHAKE)
    slow.process.send_signal(signal.SIGSTOP if misses_burst else signal.SIGCONT)
    cluster.send(prepared)
    start, percents, unknown = time.monotonic(), [], 0
    if (entries := cluster.entries()[0]) < 2 * CONNECTIONS:
        raise BenchError(f"the first node has {entries} conntrack entries; expected {2 * CONNECTIONS}")
    while (lacking := _lacking(cluster)) > 0 or owner.call("unprotected"):
        if time.monotonic() > start + TIMEOUT_SECONDS:
            raise BenchError(f"{lacking} connections still lack a copy")
        if time.monotonic() < start + SLOW_SECONDS:
            slow.process.send_signal(signal.SIGSTOP)
        time.sleep(STOPPED_SECONDS)
        slow.process.send_signal(signal.SIGCONT)
        time.sleep(RUNNING_SECONDS)
        before, reported, after = _lacking(cluster), owner.call("unprotected"), _lacking(cluster)
        if after >= BACKLOG_MIN and time.monotonic() > start + AGE_SECONDS:
            # The response is negative while the number is unknown.
            if reported < 0:
                unknown += 1
            else:
                percents.append(200 * reported / (before + after))
    if not percents:
        raise BenchError(f"no count was reported while {BACKLOG_MIN:,} connections lacked a copy")
    return {"Samples": len(percents) + unknown, "Unknown": unknown, "Lowest, %": min(percents), "Highest, %": max(percents)}


def report(cluster: StandIn) -> None:
    owner, peer, _ = cluster.controllers
    rows = {}
    for name, slow, misses_burst in ("Slow sender", owner, False), ("Slow sender, lost events", owner, True), ("Slow receiver", peer, True):
        print(f"measuring: {name}", file=sys.stderr)
        rows[name] = _measure(cluster, slow, misses_burst)
    print_table(f"Unprotected count against the truth, after {CONNECTIONS:,} connections at once", rows)


if __name__ == "__main__":
    with stand_in() as running:
        stall.report(running)
        report(running)
