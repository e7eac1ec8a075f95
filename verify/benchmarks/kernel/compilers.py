"""Compares the CPU time of a copied connection with the JIT compilers C1 and C2. Both clusters run at once, under the same host load."""

import contextlib
import time

from kernel import frames
from kernel.measure import Row
from kernel.network import Batch
from kernel.stand_in import HANDSHAKE, StandIn, batches, stand_in
from kernel.system import BenchError, cpu_nanos, print_table

COMPILERS = {"C1": "-XX:TieredStopAtLevel=1", "C2": "-XX:TieredStopAtLevel=4"}
# As in the emulated machine: 500 connections per second in batches of 50, each open for two seconds.
BATCH, BATCH_SECONDS, OPEN_BATCHES = 50, 0.1, 20
# C2 takes a method after 5,000 to 15,000 calls, so its gain comes late.
ROUNDS, CONNECTIONS = 24, 10_000


def _nanos(cluster: StandIn) -> tuple[int, int]:
    """Returns the CPU time of the three controllers so far, without their compilers and of those."""
    compiling = sum(controller.compiling() for controller in cluster.controllers)
    return sum(cpu_nanos(controller.process.pid) for controller in cluster.controllers) - compiling, compiling


def _round(clusters: dict[str, StandIn], first: int) -> Row:
    numbers = [range(start, start + BATCH) for start in range(first, first + CONNECTIONS, BATCH)]
    idle: list[list[Batch]] = [[]] * OPEN_BATCHES
    opens = [batches(batch, HANDSHAKE) for batch in numbers] + idle
    closes = idle + [batches(batch, frames.CONNECTION[len(HANDSHAKE):]) for batch in numbers]
    before, start = {name: _nanos(cluster) for name, cluster in clusters.items()}, time.monotonic()
    for index, (opening, closing) in enumerate(zip(opens, closes)):
        time.sleep(max(0, start + index * BATCH_SECONDS - time.monotonic()))
        for cluster in clusters.values():
            cluster.send(opening + closing)
    time.sleep(1)
    row: Row = {}
    for name, cluster in clusters.items():
        running, compiling = _nanos(cluster)
        if (entries := min(cluster.entries())) < 2 * CONNECTIONS:
            raise BenchError(f"{name}: a node has {entries:,} conntrack entries; expected {2 * CONNECTIONS:,}")
        cluster.flush()
        row |= {f"{name}, µs per connection": (running - before[name][0]) / CONNECTIONS / 1e3,
                f"{name}, compilers so far, s": compiling / 1e9,
                f"{name}, private MB": max(controller.private_megabytes() for controller in cluster.controllers)}
    return row


def report() -> None:
    with contextlib.ExitStack() as running:
        clusters = {name: running.enter_context(stand_in(option)) for name, option in COMPILERS.items()}
        rows = {f"After {first:,}": _round(clusters, first) for first in range(0, ROUNDS * CONNECTIONS, CONNECTIONS)}
    print_table("CPU time of three controllers, and the most memory of one", rows, ",.1f")


if __name__ == "__main__":
    report()
