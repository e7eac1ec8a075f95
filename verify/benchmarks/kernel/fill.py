"""Fills the empty conntrack table of a returning node from a peer. Needs no switch, so it also runs outside the emulated machine."""

import sys
import time
from collections.abc import Sequence
from pathlib import Path

from kernel.cluster import Controller, count_conntrack, flush_conntrack, three_hosts
from kernel.measure import Row
from kernel.system import BenchError, cpu_nanos, print_table, run

SIZES = (20_000, 200_000)
# Two entries per connection must fit the host's nf_conntrack_max, which is 262,144 by default.
SIZES_ON_HOST = (12_000, 120_000)
WARM_UP = 10_000
# The controllers' own connections.
OWN_ENTRIES_MAX = 100
MEGABYTE = 1e6
# Linux stores labels only while something uses them. On a node that is the switch.
USE_LABELS = "table ip labels { chain unused { ct label set 1; }; }"


def _fill(sender: Controller, receiver: Controller, connections: int) -> Row:
    """Runs in the receiver's namespace."""
    print(f"measuring {connections:,} connections", file=sys.stderr)
    if (limit := int(Path("/proc/sys/net/netfilter/nf_conntrack_max").read_text())) < 2 * connections + OWN_ENTRIES_MAX:
        raise BenchError(f"nf_conntrack_max is {limit:,}, but {connections:,} connections need two entries each")
    flush_conntrack()
    if count_conntrack() > OWN_ENTRIES_MAX:
        raise BenchError("the conntrack table was not flushed")
    sender.call(f"open {connections}")
    for controller in sender, receiver:
        controller.call("heap")
    start, before = time.monotonic(), [cpu_nanos(each.process.pid) for each in (sender, receiver)]
    if (received := receiver.call("fill")) != connections:
        raise BenchError(f"the filled node received {received} of {connections} connections")
    seconds, after = time.monotonic() - start, [cpu_nanos(each.process.pid) for each in (sender, receiver)]
    if (entries := count_conntrack()) < 2 * connections:
        raise BenchError(f"the filled node has {entries} conntrack entries; expected {2 * connections}")
    return {"Time, s": seconds, "Sender's CPU, s": (after[0] - before[0]) / 1e9, "Receiver's CPU, s": (after[1] - before[1]) / 1e9,
            "Peak heap, MB": max(each.call("peak-heap") for each in (sender, receiver)) / MEGABYTE,
            "Heap afterwards, MB": max(each.call("heap") for each in (sender, receiver)) / MEGABYTE}


def report(sizes: Sequence[int]) -> None:
    """Takes ascending numbers of connections."""
    with three_hosts() as (hosts, _, _):
        for host in hosts[:2]:
            host.enter()
            run("nft -f -", USE_LABELS)
        hosts[0].enter()
        with Controller(1, "FILLING") as sender:
            hosts[1].enter()
            with Controller(2, "FILLING") as receiver:
                for controller in sender, receiver:
                    controller.call("watch-heap")
                _fill(sender, receiver, min(WARM_UP, *sizes))
                rows = {f"{size:,}": _fill(sender, receiver, size) for size in sizes}
        print_table("Filling a node with connections", rows, ".2f")
        hosts[0].enter()
        with Controller(1, "FAILED", "NETDEV") as userspace:
            empty = userspace.call("heap")
            userspace.call(f"open {SIZES[-1]}")
            print(f"\nOn the userspace datapath a connection takes {(userspace.call('heap') - empty) / SIZES[-1]:.0f} bytes of heap.")


if __name__ == "__main__":
    report(SIZES_ON_HOST)
