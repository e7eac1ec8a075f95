"""Offers one member more connections than it has source ports. The ports, the clients' ports and the rate are scaled down together."""

import contextlib
import os
import platform
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from kernel import sockets
from kernel.cluster import Controller, Host, flush_conntrack
from kernel.forwarders import PIPELINES
from kernel.network import DNS_PORT, MEMBERS, ROUTER_MAC, SEGMENT_MAC, SHARED_VIP, SOURCE_ADDRESS, VIP_PORT
from kernel.sockets import Closer, Load, Outcome
from kernel.switch import SEGMENT_PORT, running_switch
from kernel.system import print_table, run

PORTS, FIRST_PORT = 64_512, 1024
CLIENT_PORTS = 32_768, 60_999
MANY = 1_000_000
MEMBER, MEMBER_MAC = next(iter(MEMBERS.items()))
# One member has all slots, and the emulator is slow to revalidate a megaflow for each.
ONE_SLOT = "table netdev one_slot { chain requests { type filter hook ingress device segment priority 600; meta mark set 0x8000; }; }"


class Case(NamedTuple):
    rate: int
    clients: int
    strict: bool = False
    udp: bool = False
    reuse: bool = True
    scale: int = 64
    seconds: int = 40
    closer: Closer = Closer.MEMBER

    def __str__(self) -> str:
        return (f"{self.rate:,} {'DNS' if self.udp else 'TCP'}/s, clients: {'many' if self.clients == MANY else self.clients}"
                f"{f', {self.closer.value} closes' * (not self.udp)}"
                f"{', tcp_rfc1337' * self.strict}{', without reuse' * (not self.reuse)}, 1:{self.scale}")


WITH_EVICTION = [
    Case(5000, MANY, reuse=False),
    # Longer than the holding time, so that ports also return by their timeout.
    Case(5000, MANY, seconds=75),
    *(Case(5000, clients) for clients in (1, 4)),
    *(Case(5000, clients, strict=True) for clients in (4, 12, MANY)),
    *(Case(5000, clients, closer=Closer.CLIENT) for clients in (1, 4, MANY)),
    *(Case(5000, clients, closer=Closer.EITHER) for clients in (1, 4)),
    Case(5000, MANY, udp=True, reuse=False, seconds=25),
    *(Case(5000, clients, udp=True, seconds=25) for clients in (1, 4, MANY))]
WITHOUT_EVICTION = [
    *(Case(950, clients, strict=True, scale=32, seconds=140) for clients in (4, MANY)),
    Case(1200, MANY, scale=32, seconds=75),
    *(Case(5000, 1, strict=True, seconds=25, closer=closer) for closer in (Closer.MEMBER, Closer.CLIENT)),
    Case(5000, MANY, udp=True, seconds=25)]


class PortController(Controller):
    """The program SourcePortBenchNode in the current namespace, with the JVM options of the other controllers."""

    def __init__(self, rundir: Path) -> None:
        self.number = 1
        java = (PIPELINES / "java").read_text().splitlines()[:-2]
        self.process = subprocess.Popen([*java, "io.quorumlb.verify.bench.SourcePortBenchNode", str(rundir)],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def _ip(*lines: str) -> None:
    run("ip -batch -", "\n".join(lines))


@contextlib.contextmanager
def _attached(wire: Host, name: str, mac: str) -> Iterator[Host]:
    """Enters a new host on the link."""
    host = Host(0)
    wire.enter()
    _ip(f"link add name {name} up master hub type veth peer name eth0 address {mac} netns /proc/{os.getpid()}/fd/{host.namespace}")
    host.enter()
    _ip("link set lo up", "link set eth0 up")
    try:
        yield host
    finally:
        wire.enter()
        _ip(f"link delete dev {name}")
        os.close(host.namespace)


def _measure(case: Case, wire: Host, node: Host, controller: Controller) -> dict[str, float]:
    node.enter()
    flush_conntrack()
    controller.call(f"start {PORTS // case.scale}")
    if case.reuse:
        controller.call(f"reuse {PORTS // case.scale}")
    with _attached(wire, "member", MEMBER_MAC) as member:
        _ip(f"address add {MEMBER}/24 dev eth0", f"neighbour add {SOURCE_ADDRESS} lladdr {SEGMENT_MAC} dev eth0")
        run(f"sysctl net.ipv4.tcp_rfc1337={case.strict:d}")
        with _attached(wire, "clients", ROUTER_MAC) as clients:
            _ip("address add 10.20.0.254/24 dev eth0", "route add local 100.64.0.0/10 dev lo",
                f"neighbour add {SHARED_VIP} lladdr {SEGMENT_MAC} dev eth0")
            first, last = (FIRST_PORT + (port - FIRST_PORT) // case.scale for port in CLIENT_PORTS)
            run("sysctl -p -", f"net.ipv4.ip_local_port_range={first} {last}\nnet.ipv4.tcp_tw_reuse=1")
            time.sleep(3)
            kind, port = (socket.SOCK_DGRAM, DNS_PORT) if case.udp else (socket.SOCK_STREAM, VIP_PORT)
            load = Load(kind, (SHARED_VIP, port), case.clients, case.rate / case.scale, case.seconds, case.closer)
            outcomes = sockets.offer(load, clients, member)
    row = {"Connections": outcomes.total(), **{f"{outcome.value}, %": 100 * outcomes[outcome] / outcomes.total() for outcome in list(Outcome)[1:]},
           "Doctor warns": float(controller.call("shortages"))}
    controller.call("stop")
    print(f"{case}: {', '.join(f'{column} {value:.2f}' for column, value in row.items())}", file=sys.stderr)
    return row


def report(cases: list[Case] | None = None) -> None:
    evicts = tuple(map(int, platform.release().split(".")[:2])) >= (6, 5)
    wire = Host(0)
    _ip("link add hub up type bridge mcast_snooping 0")
    with _attached(wire, "node", SEGMENT_MAC) as node, running_switch({}) as switch, PortController(switch.directory) as controller:
        controller.call("share")
        run(f"ovs-vsctl add-port br0 segment -- set interface segment ofport_request={SEGMENT_PORT}")
        # The filters change once the port belongs to the kernel datapath.
        controller.call("share")
        run("nft -f -", ONE_SLOT)
        rows = {str(case): _measure(case, wire, node, controller) for case in cases or (WITH_EVICTION if evicts else WITHOUT_EVICTION)}
    print_table("One member and source address", rows, ".2f")
