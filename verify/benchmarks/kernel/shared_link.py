"""Counts what real connections cost three nodes on a shared link, beside HAProxy and IPVS."""

import collections
import contextlib
import functools
import os
import re
import socket
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from kernel import balancers
from kernel.balancers import Balancer
from kernel.measure import Row
from kernel.network import SHARED_VIP
from kernel.profiler import Profiler
from kernel.system import BenchError, cpu_nanos, print_table, run
from kernel.workloads import BULK, DNS, LONG, OTHER_UDP, REQUESTS, SHORT, TCP, Workload

# The switches keep their megaflows for this long.
IDLE_SECONDS = 4
# A controller that has copied connections lists them once in this time.
LISTING_SECONDS = 10
PROFILE_ROWS = 60
Rows = dict[str, dict[Workload, Row]]


@functools.cache
def _softirq_thread() -> int:
    return int(run("pgrep ksoftirqd"))


def _instructions(balancer: Balancer) -> Row:
    """Returns the instructions so far. Linux forwards a packet within the system call that sends it."""
    compiling = sum(controller.compiling() for controller in balancer.controllers)
    return {"Switches": sum(cpu_nanos(switch.pid) for switch in balancer.switches),
            "Daemons": sum(map(cpu_nanos, balancer.daemons())) - compiling, "JIT compilers": compiling}


def _idle_rates(balancer: Balancer) -> Row:
    """Returns the instructions of the quietest second without traffic."""
    times, samples = [], []
    for _ in range(IDLE_SECONDS + 1):
        times.append(time.monotonic())
        samples.append(_instructions(balancer))
        time.sleep(1)
    return {part: min((samples[at + 1][part] - samples[at][part]) / (times[at + 1] - times[at]) for at in range(IDLE_SECONDS))
            for part in samples[0]}


def _counters(balancer: Balancer) -> Row:
    balancer.hosts[0].enter()
    received = re.findall(r"eth0: *\d+ +(\d+)", Path("/proc/self/net/dev").read_text())[0]
    return {"Packets": int(received), "Upcalls": sum(switch.upcalls() for switch in balancer.switches)}


def _check_copies(balancer: Balancer, workload: Workload, clients: list[str]) -> None:
    """Fails unless both other hosts have every connection that lasts, and no other. A controller must have stored its end too."""
    copied = set(clients)
    for host in balancer.hosts[1:]:
        host.enter()
        if balancer.sync_daemons:
            addresses = re.findall(r"^TCP (\w{8}) ", Path("/proc/net/ip_vs_conn").read_text(), re.M)
            copied &= {socket.inet_ntoa(bytes.fromhex(address)) for address in addresses}
        else:
            # A controller ignores the end of a connection that it lacks, so a closed entry has taken both copies.
            entries = run("conntrack -L" + (" -p tcp --state TIME_WAIT" if workload.open_seconds else ""))
            copied &= set(re.findall(rf"src=(\S+) dst={SHARED_VIP} sport=\d+ dport={workload.port} ", entries))
    if len(copied) != (expected := len(clients) if balancer.copies(workload) else 0):
        raise BenchError(f"{workload.name}: both peers have {len(copied):,} of {len(clients):,} connections; expected {expected:,}")


def _prepare(balancer: Balancer, workload: Workload) -> bool:
    """Warms the caches. Returns true if the controllers list their connections, which they have then just done."""
    lists = balancer.copies(workload) and bool(balancer.controllers)
    for switch in balancer.switches:
        # Those of the previous workload would expire during this one.
        switch.delete_megaflows()
    balancer.run(workload._replace(connections=max(workload.batch, workload.connections // 4), requests=min(workload.requests, 10)))
    if lists:
        balancer.controllers[0].call("await-listing")
    elif balancer.controllers:
        # The listings stop once one has found no copy.
        balancer.flush()
        time.sleep(2 * LISTING_SECONDS)
    time.sleep(0.5)
    balancer.reach_all_slots(workload)
    time.sleep(0.5)
    return lists


def measure(balancer: Balancer, workload: Workload, profiler: contextlib.AbstractContextManager[object] | None = None) -> Row:
    """Returns the instructions per unit with the ends' own, and other figures. Those of an idle cluster are subtracted."""
    lists = _prepare(balancer, workload)
    counters, before, start = _counters(balancer), _instructions(balancer), time.monotonic()
    with profiler or contextlib.nullcontext():
        sending = cpu_nanos(os.getpid()) + cpu_nanos(_softirq_thread())
        clients = balancer.run(workload)
        sending = cpu_nanos(os.getpid()) + cpu_nanos(_softirq_thread()) - sending
        if lists and (took := time.monotonic() - start) > LISTING_SECONDS - 2.5:
            raise BenchError(f"{workload.name}: the connections took {took:.1f} s, and must end before the next listing")
        # A controller makes the copies after half a second, and IPVS collects them for two.
        time.sleep(start + LISTING_SECONDS - 1 - time.monotonic() if lists else 3 if balancer.sync_daemons else 0.6)
        seconds, after = time.monotonic() - start, _instructions(balancer)
    other = {name: count - counters[name] for name, count in _counters(balancer).items()}
    if balancer.controllers or balancer.sync_daemons:
        _check_copies(balancer, workload, clients)
    idle = _idle_rates(balancer)
    background = {part: max(0, after[part] - before[part] - idle[part] * seconds) for part in idle}
    return ({name: count / workload.units for name, count in ({"Forwarding": sending} | background | other).items()}
            | {"Idle, per second": idle["Switches"] + idle["Daemons"]})


def _measure_all(name: str, balancer: Balancer, workloads: tuple[Workload, ...], baseline: dict[Workload, Row] | None) -> dict[Workload, Row]:
    rows = {}
    for workload in workloads:
        row = measure(balancer, workload)
        row["Forwarding"] -= baseline[workload]["Forwarding"] if baseline else 0
        rows[workload] = {"Total": row["Forwarding"] + row["Switches"] + row["Daemons"]} | row
        print(f"{workload.name}, {name}: {', '.join(f'{part} {count:,.0f}' for part, count in rows[workload].items())}", file=sys.stderr)
    return rows


def _baselines(workloads: tuple[Workload, ...]) -> Iterator[dict[Workload, Row]]:
    """Yields the ends' own instructions with the members, and then with a server on the first host."""
    with balancers.none() as link:
        yield _measure_all("no load balancer", link, workloads, None)
        with balancers.own_server(link) as server:
            yield _measure_all("a stock host's own server", server, (SHORT, BULK), None)


def report() -> None:
    baseline, stock_host = _baselines((*TCP, DNS, OTHER_UDP))
    rows: Rows = {}
    with balancers.quorumlb() as cluster:
        rows["quorumlb"] = _measure_all("quorumlb", cluster, (*TCP, DNS, OTHER_UDP), baseline)
        name = "quorumlb, direct return"
        rows[name] = _measure_all(name, balancers.direct_return(cluster), (SHORT, REQUESTS, BULK), baseline)
        with balancers.proxy_pair(cluster) as pair:
            name = "quorumlb and HAProxy, proxy pair"
            rows[name] = _measure_all(name, pair, (SHORT, REQUESTS, BULK), baseline)
        with balancers.own_server(cluster) as server:
            name = "quorumlb, the host's own traffic"
            rows[name] = _measure_all(name, server, (SHORT, BULK), stock_host)
    for name, start, workloads in (
            ("HAProxy", balancers.haproxy(), TCP),
            ("HAProxy with splicing", balancers.haproxy(splice=True), TCP),
            ("IPVS with SNAT", balancers.ipvs(), (SHORT, REQUESTS, BULK, DNS)),
            ("IPVS with SNAT and sync daemon", balancers.ipvs(sync=True), (LONG,)),
            ("IPVS, direct return", balancers.ipvs(direct=True), (SHORT, REQUESTS, BULK))):
        with start as balancer:
            rows[name] = _measure_all(name, balancer, workloads, baseline)
    _print(rows)


def _print(rows: Rows) -> None:
    totals = {name: {workload.name: row["Total"] for workload, row in results.items()} for name, results in rows.items()}
    print_table("Instructions on a shared link", totals)
    cheapest = {workload.name: min(rows[name][workload]["Total"] for name in ("HAProxy", "HAProxy with splicing")) for workload in TCP}
    print_table("Relative to the cheaper HAProxy", {name: {column: total / cheapest[column] for column, total in row.items() if column in cheapest}
                                                    for name, row in totals.items()}, ".2f")
    print_table("Parts", {f"{workload.name}, {name}": row for name, results in rows.items() for workload, row in results.items()}, ",.1f")


def report_connection_log() -> None:
    """Measures short connections without the connection log, and then with it on the same controllers."""
    baseline, _ = _baselines((SHORT,))
    with balancers.quorumlb() as cluster:
        rows = {"off": _measure_all("log off", cluster, (SHORT,), baseline)[SHORT]}
        opener = cluster.controllers[0]
        if unexpected := opener.call("logged"):
            raise BenchError(f"the log is off, but has {unexpected:,} records")
        for controller in cluster.controllers:
            controller.call("log on")
        balancers.compile_controllers(cluster, SHORT)
        before, lost_before = opener.call("logged"), opener.call("log-lost")
        rows["on"] = _measure_all("log on", cluster, (SHORT,), baseline)[SHORT]
        logged, lost = opener.call("logged") - before, opener.call("log-lost") - lost_before
        if logged < SHORT.connections or lost:
            raise BenchError(f"the log has {logged:,} records and has lost {lost:,}; expected at least {SHORT.connections:,}, and 0")
    print_table("Instructions per short connection, by connection log", rows)
    added = rows["on"]["Total"] - rows["off"]["Total"]
    print(f"\nThe log adds {added:,.0f} instructions, or {added / rows['off']['Total']:.1%}.")


def report_profile() -> None:
    """Splits the instructions of the default mode by function. The samples include the idle cost, and inflate the counts."""
    workloads = SHORT, LONG, REQUESTS, BULK
    ends = {}
    with balancers.none() as link:
        for workload in workloads:
            ends[workload] = measure(link, workload, profiler := Profiler.of_machine()), profiler.instructions({os.getpid()})
    with balancers.quorumlb() as cluster:
        for workload in workloads:
            row = measure(cluster, workload, profiler := Profiler.of_machine())
            row["Forwarding"] -= ends[workload][0]["Forwarding"]
            print_table("With sampling", {workload.name: row})
            for controller in cluster.controllers:
                controller.call("perf-map")
            forwarding = profiler.instructions({os.getpid()})
            forwarding.subtract(ends[workload][1])
            _print_profile(f"{workload.name}: forwarding", forwarding, workload)
            if workload in (SHORT, LONG):
                _print_profile(f"{workload.name}: controllers", profiler.instructions(set(cluster.daemons())), workload)


def _print_profile(title: str, counts: collections.Counter[str], workload: Workload) -> None:
    by_part: collections.Counter[str] = collections.Counter()
    for function, count in counts.items():
        by_part[f"**{function.partition(':')[0]}**"] += count
    rows = by_part.most_common(12) + counts.most_common(PROFILE_ROWS)
    print_table(title, {function: {"Instructions": count / workload.units} for function, count in rows})
