"""Finds the longest system call of a controller's periodic conntrack listings, during which Linux forwards no packet on that CPU."""

import ctypes
import os
import signal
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
LISTINGS = 3
# Shorter than the timeout of the entries. A slow listing lengthens the period.
TRACE_SECONDS_MAX = 90
# The numbers of the system calls on x86-64 with which a listing starts, reads and ends.
SOCKET, RECVFROM, CLOSE = 41, 45, 3
PTRACE_DETACH, PTRACE_SYSCALL, PTRACE_SEIZE, PTRACE_INTERRUPT, PTRACE_O_TRACESYSGOOD = 17, 24, 0x4206, 0x4207, 1
WAIT_FOR_THREADS = 0x40000000
SYSTEM_CALL_STOP = signal.SIGTRAP | 0x80


def _ptrace(request: int, thread: int, data: int = 0) -> None:
    checked(LIBC.ptrace(request, thread, None, ctypes.c_void_p(data)))


def _longest_calls(controller: Controller) -> list[float]:
    """Returns the longest system call of each listing, in milliseconds of CPU time. Waiting for a CPU does not count."""
    task = next(task for task in Path(f"/proc/{controller.process.pid}/task").iterdir() if (task / "comm").read_text() == "source-nat\n")
    thread, end = int(task.name), time.monotonic() + TRACE_SECONDS_MAX
    longest: list[float] = []
    entered: int | None = None
    listing: list[int] = []
    dump_socket = -1
    _ptrace(PTRACE_SEIZE, thread, PTRACE_O_TRACESYSGOOD)
    _ptrace(PTRACE_INTERRUPT, thread)
    while True:
        received = os.WSTOPSIG(os.waitpid(thread, WAIT_FOR_THREADS)[1])
        if received == SYSTEM_CALL_STOP:
            # The first file waits until the thread has left its CPU, which makes the second exact.
            number, argument = (int(field, 0) for field in (task / "syscall").read_text().split()[:2])
            nanos = int((task / "schedstat").read_text().split()[0])
            if entered is not None and (listing or number == SOCKET):
                listing.append(nanos - entered)
                if number == RECVFROM:
                    dump_socket = argument
                elif number == CLOSE and argument == dump_socket:
                    longest.append(max(listing) / 1e6)
                    listing, dump_socket = [], -1
            entered = nanos if entered is None else None
        # The JVM needs its signals.
        forwarded = 0 if received & ~0x80 == signal.SIGTRAP else received
        if len(longest) == LISTINGS or time.monotonic() > end:
            _ptrace(PTRACE_DETACH, thread, forwarded)
            return longest
        _ptrace(PTRACE_SYSCALL, thread, forwarded)


def _measure(cluster: StandIn, entries: int) -> Row:
    print(f"measuring the stall with {entries:,} entries", file=sys.stderr)
    cluster.flush()
    cluster.send(batches(range(COPIED), HANDSHAKE))
    # A SYN alone raises no event, and its entries last for two minutes.
    cluster.send(batches(range(COPIED, entries // 2), (frames.FIRST,)))
    if len(longest := _longest_calls(cluster.controllers[0])) < LISTINGS:
        raise BenchError(f"the controller made {len(longest)} listings in {TRACE_SECONDS_MAX} s")
    if (counts := cluster.entries())[0] < entries or min(counts) < 2 * COPIED:
        raise BenchError(f"the nodes have {counts} conntrack entries; expected {entries} on the first and {2 * COPIED} on the others")
    return {"Lowest, ms": min(longest), "Highest, ms": max(longest)}


def report(cluster: StandIn) -> None:
    buckets = int(Path("/proc/sys/net/netfilter/nf_conntrack_buckets").read_text())
    rows = {f"{entries:,} entries": _measure(cluster, entries) for entries in (2 * COPIED, ENTRIES)}
    print_table(f"Longest system call of {LISTINGS} listings; {buckets:,} buckets, {COPIED} copied connections", rows, ".1f")
