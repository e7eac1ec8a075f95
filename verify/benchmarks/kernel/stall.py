"""Finds the longest system call of a controller's periodic conntrack listings, during which Linux forwards no packet on that CPU."""

import ctypes
import os
import signal
import statistics
import sys
import time
from pathlib import Path

from kernel import frames
from kernel.cluster import Controller
from kernel.measure import Row
from kernel.stand_in import HANDSHAKE, StandIn, batches
from kernel.system import LIBC, BenchError, checked, print_table

COPIED = 20
ENTRIES = 240_000
# A node with 64 GiB sets this many.
BUCKETS_MAX = 1 << 22
# The period of the listings, with a margin.
PERIOD_SECONDS = 11
PERIODS = 3
PTRACE_DETACH, PTRACE_SYSCALL, PTRACE_SEIZE, PTRACE_INTERRUPT, PTRACE_O_TRACESYSGOOD = 17, 24, 0x4206, 0x4207, 1
WAIT_FOR_THREADS = 0x40000000
SYSTEM_CALL_STOP = signal.SIGTRAP | 0x80


def _ptrace(request: int, thread: int, data: int = 0) -> None:
    checked(LIBC.ptrace(request, thread, None, ctypes.c_void_p(data)))


def _system_calls(controller: Controller, seconds: float) -> list[int]:
    """Returns the CPU time of each system call of the source NAT thread, in nanoseconds. Waiting for a CPU does not count."""
    task = next(task for task in Path(f"/proc/{controller.process.pid}/task").iterdir() if (task / "comm").read_text() == "source-nat\n")
    thread, stops, end = int(task.name), [], time.monotonic() + seconds
    _ptrace(PTRACE_SEIZE, thread, PTRACE_O_TRACESYSGOOD)
    _ptrace(PTRACE_INTERRUPT, thread)
    while True:
        status = os.waitpid(thread, WAIT_FOR_THREADS)[1]
        received = os.WSTOPSIG(status)
        if received == SYSTEM_CALL_STOP:
            # The first file waits until the thread has left its CPU, which makes the second exact.
            (task / "syscall").read_text()
            stops.append(int((task / "schedstat").read_text().split()[0]))
        # The JVM needs its signals.
        forwarded = 0 if received & ~0x80 == signal.SIGTRAP else received
        if time.monotonic() > end:
            _ptrace(PTRACE_DETACH, thread, forwarded)
            return [leaving - entering for entering, leaving in zip(stops[::2], stops[1::2])]
        _ptrace(PTRACE_SYSCALL, thread, forwarded)


def _measure(cluster: StandIn, entries: int) -> Row:
    print(f"measuring the stall with {entries:,} entries", file=sys.stderr)
    cluster.flush()
    cluster.send(batches(range(COPIED), HANDSHAKE))
    # A SYN alone raises no event, and its entries last for two minutes.
    cluster.send(batches(range(COPIED, entries // 2), (frames.FIRST,)))
    longest = [max(_system_calls(cluster.controllers[0], PERIOD_SECONDS)) / 1e6 for _ in range(PERIODS)]
    if (counts := cluster.entries())[0] < entries or min(counts) < 2 * COPIED:
        raise BenchError(f"the nodes have {counts} conntrack entries; expected {entries} on the first and {2 * COPIED} on the others")
    return {"Median": statistics.median(longest), "Maximum": max(longest)}


def report(cluster: StandIn, unit: str) -> None:
    buckets = int(Path("/proc/sys/net/netfilter/nf_conntrack_buckets").read_text())
    rows = {f"{entries:,} entries": _measure(cluster, entries) for entries in (2 * COPIED, ENTRIES)}
    print_table(f"Longest system call of {PERIODS} periods, {unit}; {buckets:,} buckets, {COPIED} copied connections", rows, ".1f")
