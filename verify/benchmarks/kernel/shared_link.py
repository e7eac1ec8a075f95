"""Counts what source NAT costs three nodes on a shared link, beside HAProxy, and IPVS with and without its sync daemon."""

import collections
import contextlib
import re
import signal
import socket
import statistics
import struct
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from kernel import forwarders, frames
from kernel.cluster import Controller, Host, flush_conntrack, three_hosts
from kernel.forwarders import PIPELINES, Mode
from kernel.frames import Endpoint, Segment
from kernel.measure import Row
from kernel.network import DNS_PORT, MEMBER_PORT, MEMBERS, QUIC_PORT, ROUTER_MAC, SEGMENT_MAC, SHARED_VIP, SOURCE_ADDRESS, VIP_PORT, Network
from kernel.profiler import Profiler
from kernel.proxy import ProxyTraffic, running_haproxy
from kernel.switch import SEGMENT_PORT, Switch, running_switch
from kernel.system import BenchError, cpu_nanos, print_table, run
from kernel.traffic import BATCH_SIZE, Traffic, client, in_batches

RATE = 1000
WARM_UP, MEASURED = 1000, 2000
COMPILING = range(52_000, 52_400)
# Enough to reach all of 1,024 slots.
SLOT_PACKETS = range(53_000, 65_000)
# The switches keep their megaflows for this long.
IDLE_SECONDS = 4
# A controller that has copied connections lists them once in this time.
LISTING_SECONDS = 11
# Long enough for a controller that shares the emulated CPU with two others to copy every connection before its end.
OPEN_SECONDS = 2
IP_VS_SO_SET_STARTDAEMON, IP_VS_STATE_MASTER, IP_VS_STATE_BACKUP = 0x48b, 1, 2


class Workload(NamedTuple):
    """Connections that send some segments at once, and the others after OPEN_SECONDS."""

    name: str
    port: int
    opening: tuple[Segment, ...]
    closing: tuple[Segment, ...]
    copied: bool


SHORT = Workload("short TCP", VIP_PORT, frames.CONNECTION, (), False)
LONG = Workload("long TCP", VIP_PORT, frames.CONNECTION[:6], frames.CONNECTION[6:], True)
DNS = Workload("UDP to port 53", DNS_PORT, frames.EXCHANGE, (), False)
OTHER_UDP = Workload("UDP to port 443", QUIC_PORT, frames.EXCHANGE, (), True)
WORKLOADS = (SHORT, LONG, DNS, OTHER_UDP)


class Cluster(NamedTuple):
    """A load balancer on three hosts, of which the first has the VIP."""

    hosts: list[Host]
    network: Network
    switches: list[Switch]
    controllers: list[Controller]
    sync_daemons: list[int]
    proxies: list[int]

    def background(self) -> list[int]:
        """Returns the instructions so far of the switches with their revalidators, of the daemons, and of their JIT compilers."""
        compiling = sum(controller.compiling() for controller in self.controllers)
        return [sum(cpu_nanos(switch.pid) for switch in self.switches), sum(map(cpu_nanos, self.daemons())) - compiling, compiling]

    def idle(self) -> tuple[list[float], float]:
        """Returns the background of the quietest second without traffic, and the daemons' instructions beyond it in one listing period."""
        times, samples = [], []
        for _ in range((LISTING_SECONDS if self.controllers else IDLE_SECONDS) + 1):
            times.append(time.monotonic())
            samples.append(self.background())
            time.sleep(1)
        rates = [min((counts[at + 1] - counts[at]) / (times[at + 1] - times[at]) for at in range(IDLE_SECONDS)) for counts in zip(*samples)]
        return rates, samples[-1][1] - samples[0][1] - rates[1] * (times[-1] - times[0])

    def flush(self) -> None:
        for host in reversed(self.hosts):
            host.enter()
            flush_conntrack()

    def settle(self) -> None:
        """Waits for the copies. A controller makes them after half a second, and IPVS collects them for two."""
        time.sleep(3 if self.sync_daemons else 1)

    def daemons(self) -> list[int]:
        return self.sync_daemons + self.proxies + [controller.process.pid for controller in self.controllers]

    def counters(self) -> list[int]:
        return [sum(switch.upcalls() for switch in self.switches), sum(switch.megaflows() for switch in self.switches)]

    def copies(self, numbers: range, workload: Workload) -> int:
        """Returns the number of these connections that both other hosts have. A controller must have stored their end too."""
        copied = {client(number).address for number in numbers}
        for host in self.hosts[1:]:
            host.enter()
            if self.sync_daemons:
                copied &= set(map(bytes.fromhex, re.findall(r"^TCP (\w{8}) ", Path("/proc/net/ip_vs_conn").read_text(), re.M)))
            else:
                # A controller ignores the end of a connection that it lacks, so a closed entry has taken both copies.
                entries = run("conntrack -L" + (" -p tcp --state TIME_WAIT" if workload.closing else ""))
                copied &= set(map(socket.inet_aton, re.findall(rf"src=(\S+) dst={SHARED_VIP} sport=\d+ dport={workload.port} ", entries)))
        self.hosts[0].enter()
        return len(copied)


@contextlib.contextmanager
def quorumlb() -> Iterator[Cluster]:
    with three_hosts() as (hosts, network), contextlib.ExitStack() as running:
        cluster = Cluster(hosts, network, [], [], [], [])
        for host in hosts:
            host.enter()
            run(f"sysctl -p {PIPELINES}/sysctl.conf")
            cluster.controllers.append(running.enter_context(Controller(host.number, "LIVE")))
            cluster.controllers[-1].call("share")
            cluster.switches.append(running.enter_context(running_switch({"segment": SEGMENT_PORT})))
            # The filters change once the port belongs to the kernel datapath.
            cluster.controllers[-1].call("share")
            cluster.switches[-1].replay((PIPELINES / f"shared-n{host.number}.openflow").read_bytes())
        for controller in cluster.controllers:
            controller.call("synchronise")
        hosts[0].enter()
        _compile(cluster, LONG)
        yield cluster


def _compile(cluster: Cluster, workload: Workload) -> None:
    """The JIT compiler takes a method after about 200 calls, and a controller runs most of them once per batch."""
    _connect(_traffic(cluster, workload), workload, [range(number, number + 1) for number in COMPILING])


@contextlib.contextmanager
def ipvs(states: tuple[int, ...]) -> Iterator[Cluster]:
    """Runs a sync daemon in each of these states."""
    run(forwarders.LOAD_IPVS)
    with three_hosts() as (hosts, network):
        for host in hosts:
            host.enter()
            run("sysctl net.ipv4.ip_forward=1 net.ipv4.vs.conntrack=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0")
            for protocol, port in (socket.IPPROTO_TCP, VIP_PORT), (socket.IPPROTO_UDP, DNS_PORT), (socket.IPPROTO_UDP, QUIC_PORT):
                forwarders.add_ipvs_service(protocol, SHARED_VIP, port, MEMBER_PORT, forwarders.IP_VS_CONN_F_MASQ)
        for host, state in zip(hosts, states):
            host.enter()
            with socket.socket() as control:
                control.setsockopt(socket.IPPROTO_IP, IP_VS_SO_SET_STARTDAEMON, struct.pack("i16si", state, b"peers", 1))  # struct ip_vs_daemon_user
        hosts[0].enter()
        _take_addresses()
        run("nft -f -", f"""table ip source {{ chain out {{ type nat hook postrouting priority 100;
                            ip daddr 10.20.0.0/24 snat to {SOURCE_ADDRESS}; }}; }}""")
        yield Cluster(hosts, network, [], [], [int(pid) for pid in run("pgrep ^ipvs-[mb]:").split()] if states else [], [])


@contextlib.contextmanager
def haproxy() -> Iterator[Cluster]:
    """The other two hosts stay idle, as standby hosts of keepalived would."""
    with three_hosts() as (hosts, network):
        hosts[0].enter()
        _take_addresses()
        with running_haproxy() as pid:
            yield Cluster(hosts, network, [], [], [], [pid])


def _take_addresses() -> None:
    run("ip -batch -", "\n".join([
        *(f"address add {address}/32 dev eth0" for address in (SHARED_VIP, SOURCE_ADDRESS)),
        *(f"neighbour add {address} lladdr {mac} dev eth0" for address, mac in {**MEMBERS, "10.20.0.254": ROUTER_MAC}.items()),
        "route add default via 10.20.0.254"]))


def _traffic(cluster: Cluster, workload: Workload) -> Traffic:
    service = Endpoint.parse(SEGMENT_MAC, SHARED_VIP, workload.port)
    return ProxyTraffic(cluster.network, service) if cluster.proxies else Traffic(Mode.SOURCE_NAT, cluster.network, None, service)


def _reach_all_slots(cluster: Cluster, traffic: Traffic, workload: Workload) -> None:
    """Creates the megaflows that connections share, and empties conntrack. The controller is spared the copies."""
    with contextlib.ExitStack() as paused:
        for controller in cluster.controllers[:1]:
            controller.process.send_signal(signal.SIGSTOP)
            paused.callback(controller.process.send_signal, signal.SIGCONT)
            traffic.send_first_packets(SLOT_PACKETS, first=workload.opening[0])
        cluster.flush()
    cluster.settle()


def _connect(traffic: Traffic, workload: Workload, batches: list[range]) -> float:
    """Opens connections at a constant rate. Returns the instructions that sending one's packets takes."""
    per_second = RATE // BATCH_SIZE
    open_ticks = OPEN_SECONDS * per_second if workload.closing else 0
    costs = collections.defaultdict(list)
    start = time.monotonic()
    for tick in range(len(batches) + open_ticks):
        time.sleep(max(0, start + tick / per_second - time.monotonic()))
        for segments, index in (workload.opening, tick), (workload.closing, tick - open_ticks):
            for segment in traffic.in_order(segments) if 0 <= index < len(batches) else ():
                costs[segment].append(traffic.exchange(batches[index], segment))
    # A proxy's cost depends only on the size of the batches.
    if time.monotonic() - start > 1.1 * (tick + 1) / per_second and not isinstance(traffic, ProxyTraffic):
        print(f"{workload.name}: reached only {RATE * tick / per_second / (time.monotonic() - start):,.0f} connections per second", file=sys.stderr)
    return sum(statistics.median(each) for each in costs.values())


def measure(cluster: Cluster, workload: Workload, generator: float) -> tuple[Row, Row]:
    """Returns the instructions per connection, and other figures. The background of an idle cluster is subtracted."""
    first = WORKLOADS.index(workload) * (WARM_UP + MEASURED)
    traffic = _traffic(cluster, workload)
    # The controllers stop their listings once one has found no copy of the previous workload.
    cluster.flush()
    time.sleep(LISTING_SECONDS if cluster.controllers else 0)
    for controller in cluster.controllers:
        # A collection now keeps the periodic one of an idle JVM out of the measurement.
        controller.call("heap")
    time.sleep(2)
    _reach_all_slots(cluster, traffic, workload)
    # Sampling adds instructions, so it runs during the warm-up.
    with Profiler.of_machine() as profiler:
        _connect(traffic, workload, in_batches(range(first, first + WARM_UP)))
        cluster.settle()
    measured = range(first + WARM_UP, first + WARM_UP + MEASURED)
    counters = cluster.counters()
    start, before = time.monotonic(), cluster.background()
    sending = _connect(traffic, workload, in_batches(measured))
    cluster.settle()
    seconds, after = time.monotonic() - start, cluster.background()
    upcalls, megaflows = (now - then for now, then in zip(cluster.counters(), counters))
    copies = cluster.copies(measured, workload)
    if copies != (expected := MEASURED if workload.copied and not cluster.proxies else 0):
        raise BenchError(f"{workload.name}: both peers have {copies:,} of {MEASURED:,} connections; expected {expected:,}")
    idle, periodic = cluster.idle()
    traffic.check_balance()
    forwarding = sending - generator * len(workload.opening + workload.closing)
    switches, daemons, compiling = (max(0, end - begin - rate * seconds) / MEASURED for begin, end, rate in zip(before, after, idle))
    compilers = {int(thread.name) for controller in cluster.controllers for thread in controller.compilers()}
    in_kernel = daemons * profiler.kernel_share(cluster.daemons(), compilers)
    cost = {"Forwarding": forwarding, "Switches": switches, "Daemons, kernel": in_kernel, "Daemons, user space": daemons - in_kernel,
            "Kernel work": forwarding + switches + in_kernel, "Total": forwarding + switches + daemons}
    other: Row = {"Copies on each peer": copies}
    if cluster.switches:
        other |= {"Upcalls": upcalls, "New megaflows": megaflows, "JIT compilers, per connection": compiling,
                  "Periodic work, per connection": periodic / (WARM_UP + MEASURED),
                  "Idle switches, per second": idle[0], "Idle controllers, per second": idle[1]}
    return cost, other


def report_connection_log(generator: float) -> None:
    """Measures short connections without the connection log, and then with it on the same controllers."""
    costs, others = {}, {}
    with quorumlb() as cluster:
        print("measuring short TCP without the log", file=sys.stderr)
        costs["off"], others["off"] = measure(cluster, SHORT, generator)
        opener = cluster.controllers[0]
        if unexpected := opener.call("logged"):
            raise BenchError(f"the log is off, but has {unexpected:,} records")
        print("measuring short TCP with the log", file=sys.stderr)
        for controller in cluster.controllers:
            controller.call("log on")
        cluster.settle()
        _compile(cluster, SHORT)
        cluster.settle()
        before, lost_before = opener.call("logged"), opener.call("log-lost")
        costs["on"], others["on"] = measure(cluster, SHORT, generator)
        logged, lost = opener.call("logged") - before, opener.call("log-lost") - lost_before
        # A connection of the warm-up that lasts has a second record.
        if logged < WARM_UP + MEASURED or lost:
            raise BenchError(f"the log has {logged:,} records and has lost {lost:,}; expected {WARM_UP + MEASURED:,} and 0")
    print_table("Instructions per short connection, by connection log", costs)
    print_table(f"In {MEASURED:,} connections", others)
    added = costs["on"]["Total"] - costs["off"]["Total"]
    print(f"\nThe log adds {added:,.0f} instructions, or {added / costs['off']['Total']:.1%}.")


def report(generator: float) -> None:
    candidates = [
        ("IPVS", ipvs(()), (SHORT, DNS)),
        ("IPVS with sync daemon", ipvs((IP_VS_STATE_MASTER, IP_VS_STATE_BACKUP, IP_VS_STATE_BACKUP)), (LONG,)),
        ("HAProxy", haproxy(), (SHORT, LONG)),
        ("quorumlb", quorumlb(), WORKLOADS)]
    costs, others = {}, {}
    for name, start, workloads in candidates:
        with start as cluster:
            for workload in workloads:
                row = f"{workload.name}, {name}"
                print(f"measuring {row}", file=sys.stderr)
                costs[row], others[row] = measure(cluster, workload, generator)
    print_table("Instructions per connection on a shared link", dict(sorted(costs.items())))
    print_table(f"In {MEASURED:,} connections", dict(sorted(others.items())))
    ratios = {}
    for workload, control in (SHORT, "HAProxy"), (LONG, "HAProxy"), (SHORT, "IPVS"), (LONG, "IPVS with sync daemon"), (DNS, "IPVS"):
        ours, theirs = costs[f"{workload.name}, quorumlb"], costs[f"{workload.name}, {control}"]
        ratios[f"{workload.name}, against {control}"] = {column: ours[column] / theirs["Total"] for column in ("Kernel work", "Total")}
    print_table("Relative to the total of the others", ratios, ".2f")
