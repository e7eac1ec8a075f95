"""The load balancers on a shared link. Each runs on three hosts, of which the first has the VIP. KernelBenchIntent has the same addresses."""

import contextlib
import os
import signal
import socket
import struct
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from kernel import forwarders, frames
from kernel.cluster import Controller, Host, flush_conntrack, three_hosts
from kernel.forwarders import PIPELINES
from kernel.frames import Endpoint
from kernel.network import DNS_PORT, MEMBER_PORT, MEMBERS, QUIC_PORT, ROUTER_MAC, SEGMENT_MAC, SHARED_VIP, SOURCE_ADDRESS, VIP_PORT, LinkEnd
from kernel.switch import SEGMENT_PORT, Switch, running_switch
from kernel.system import BenchError, run
from kernel.traffic import client_batch, in_batches
from kernel.workloads import LONG, Address, Ends, Workload, ends

ROUTER, NODE_ADDRESS, DIRECT_VIP, PROXY_VIP = "10.20.0.254", "10.20.0.11", "10.20.0.101", "10.20.0.102"
IP_VS_SO_SET_STARTDAEMON, IP_VS_STATE_MASTER, IP_VS_STATE_BACKUP = 0x48b, 1, 2
START_SECONDS = 30
SLOTS = 1024
# Enough to reach all but a few of them.
SLOT_PACKETS = range(6000)
# With these buffers, neither end waits for the other during a response.
BUFFERS = "net.ipv4.tcp_rmem=4096 4194304 4194304\nnet.ipv4.tcp_wmem=4096 4194304 4194304"


class Balancer(NamedTuple):
    hosts: list[Host]
    wire: LinkEnd
    ends: Ends
    # Without a port, the workload's applies.
    targets: Sequence[tuple[str, int | None]] = ((SHARED_VIP, None),)
    switches: Sequence[Switch] = ()
    controllers: Sequence[Controller] = ()
    sync_daemons: Sequence[int] = ()
    proxies: Sequence[int] = ()

    def run(self, workload: Workload) -> list[str]:
        return self.ends.run(workload, [self._address(workload, index) for index in range(len(self.targets))])

    def _address(self, workload: Workload, index: int) -> Address:
        address, port = self.targets[index]
        return address, port or workload.port

    def daemons(self) -> list[int]:
        return [*self.sync_daemons, *self.proxies, *(controller.process.pid for controller in self.controllers)]

    def copies(self, workload: Workload) -> bool:
        replicates = self.controllers or self.sync_daemons
        return workload.copied and bool(replicates) and self.targets[0][0] == SHARED_VIP

    def flush(self) -> None:
        for host in reversed(self.hosts):
            host.enter()
            flush_conntrack()

    def reach_all_slots(self, workload: Workload) -> None:
        """Creates the megaflows that many connections share, with first packets from clients that do not exist."""
        if not self.switches or workload.connections < SLOTS:
            self.flush()
            return
        service = Endpoint.parse(SEGMENT_MAC, *self._address(workload, 0))
        first = frames.EXCHANGE[0] if workload.udp else frames.FIRST
        controller = self.controllers[0].process
        # The controller is spared the copies.
        controller.send_signal(signal.SIGSTOP)
        try:
            for numbers in in_batches(SLOT_PACKETS):
                self.wire.send(client_batch(numbers, first, frames.TTL, service))
                time.sleep(0.005)
            self.ends.discard_datagrams()
            self.flush()
        finally:
            controller.send_signal(signal.SIGCONT)


def _ip(*lines: str) -> None:
    run("ip -batch -", "\n".join(lines))


def _neighbours(device: str, addresses: dict[str, str]) -> list[str]:
    return [f"neighbour add {address} lladdr {mac} dev {device}" for address, mac in addresses.items()]


def _add_end(parent: Host, link: str, addresses: dict[str, str], *commands: str) -> Host:
    """Returns a new host with a macvlan for each address. Unlike a bridge, a macvlan adds nothing to a second crossing of the link."""
    host = Host(0)
    parent.enter()
    _ip(*(f"link add link {link} name end{index} address {mac} netns /proc/{os.getpid()}/fd/{host.namespace} type macvlan mode bridge"
          for index, mac in enumerate(addresses.values())))
    host.enter()
    _ip("link set lo up", *(line for index, address in enumerate(addresses)
                            for line in (f"address add {address}/{32 if index else 24} dev end{index}", f"link set end{index} up")), *commands)
    run("sysctl -p -", BUFFERS)
    return host


@contextlib.contextmanager
def _link(balanced: bool = True) -> Iterator[Balancer]:
    """The clients are behind the router. Without a load balancer, the members are at the first host's end of the link."""
    with three_hosts() as (hosts, wire_host, wire), contextlib.ExitStack() as resources:
        node = dict.fromkeys((SHARED_VIP, DIRECT_VIP, PROXY_VIP, SOURCE_ADDRESS, NODE_ADDRESS), SEGMENT_MAC)
        clients = _add_end(wire_host, "wire1", {ROUTER: ROUTER_MAC}, "route add local 100.64.0.0/16 dev lo", *_neighbours("end0", node | MEMBERS))
        members = _add_end(*((wire_host, "wire1") if balanced else (hosts[0], "eth0")), MEMBERS, f"address add {DIRECT_VIP}/32 dev lo",
                           f"route add default via {ROUTER}", *_neighbours("end0", node | {ROUTER: ROUTER_MAC}))
        # The SYNs of reach_all_slots must have no effect later.
        run("sysctl net.ipv4.tcp_synack_retries=0")
        for end in clients, members:
            resources.callback(os.close, end.namespace)
        opened = resources.enter_context(ends(clients, members))
        hosts[0].enter()
        _ip(*_neighbours("eth0", MEMBERS | {ROUTER: ROUTER_MAC}), f"route add default via {ROUTER}")
        yield Balancer(hosts, wire, opened)


@contextlib.contextmanager
def none() -> Iterator[Balancer]:
    with _link(balanced=False) as link:
        yield link._replace(targets=[(address, MEMBER_PORT) for address in MEMBERS])


@contextlib.contextmanager
def own_server(balancer: Balancer) -> Iterator[Balancer]:
    """Runs a server on the first host, which the clients reach at the host's own address."""
    balancer.hosts[0].enter()
    run("sysctl -p -", BUFFERS)
    with ends(balancer.ends.clients, balancer.hosts[0], ()) as opened:
        yield Balancer(balancer.hosts, balancer.wire, opened, [(NODE_ADDRESS, MEMBER_PORT)])


@contextlib.contextmanager
def ipvs(sync: bool = False, direct: bool = False) -> Iterator[Balancer]:
    run(forwarders.LOAD_IPVS)
    with _link() as link:
        states = (IP_VS_STATE_MASTER, IP_VS_STATE_BACKUP, IP_VS_STATE_BACKUP)
        for host, state in zip(link.hosts, states):
            host.enter()
            run(f"sysctl net.ipv4.ip_forward=1 net.ipv4.vs.conntrack={not direct:d}")
            run("sysctl net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0")
            forwarders.add_ipvs_service(socket.IPPROTO_TCP, DIRECT_VIP, MEMBER_PORT, MEMBER_PORT, forwarders.IP_VS_CONN_F_DROUTE)
            for protocol, port in (socket.IPPROTO_TCP, VIP_PORT), (socket.IPPROTO_UDP, DNS_PORT), (socket.IPPROTO_UDP, QUIC_PORT):
                forwarders.add_ipvs_service(protocol, SHARED_VIP, port, MEMBER_PORT, forwarders.IP_VS_CONN_F_MASQ)
            if sync:
                with socket.socket() as control:
                    daemon = struct.pack("i16si", state, b"peers", 1)  # struct ip_vs_daemon_user
                    control.setsockopt(socket.IPPROTO_IP, IP_VS_SO_SET_STARTDAEMON, daemon)
        link.hosts[0].enter()
        _ip(*(f"address add {address}/32 dev eth0" for address in (SHARED_VIP, DIRECT_VIP, SOURCE_ADDRESS)))
        if direct:
            yield link._replace(targets=[(DIRECT_VIP, MEMBER_PORT)])
            return
        run("nft -f -", f"""table ip source {{ chain out {{ type nat hook postrouting priority 100;
                            ip daddr 10.20.0.0/24 snat to {SOURCE_ADDRESS}; }}; }}""")
        yield link._replace(sync_daemons=[int(pid) for pid in run("pgrep ^ipvs-[mb]:").split()] if sync else [])


@contextlib.contextmanager
def _running_haproxy(vip: str, splice: bool) -> Iterator[int]:
    """Yields the ID of a process in the current namespace."""
    lines = ["global", "nbthread 1", "maxconn 4000", "listen web", "mode tcp", f"bind {vip}:{VIP_PORT}", "balance roundrobin",
             *(f"timeout {side} 60s" for side in ("connect", "client", "server")), *(["option splice-response"] if splice else []),
             *(f"server {address} {address}:{MEMBER_PORT}" for address in MEMBERS)]
    with tempfile.NamedTemporaryFile("w") as file:
        print("\n".join(lines), file=file, flush=True)
        with subprocess.Popen(["haproxy", "-db", "-f", file.name]) as process:
            try:
                deadline = time.monotonic() + START_SECONDS
                while f":{VIP_PORT:04X} 00000000:0000 0A" not in Path("/proc/self/net/tcp").read_text():
                    if process.poll() is not None or time.monotonic() > deadline:
                        raise BenchError("HAProxy did not start to listen")
                    time.sleep(0.1)
                # It then runs only after a whole batch has arrived, which is its cheapest case.
                os.sched_setscheduler(process.pid, os.SCHED_IDLE, os.sched_param(0))
                yield process.pid
            finally:
                process.kill()


@contextlib.contextmanager
def haproxy(splice: bool = False) -> Iterator[Balancer]:
    """The other two hosts stay idle, as standby hosts of keepalived would."""
    with _link() as link:
        _ip(f"address add {SHARED_VIP}/32 dev eth0")
        with _running_haproxy(SHARED_VIP, splice) as pid:
            yield link._replace(proxies=[pid])


@contextlib.contextmanager
def quorumlb() -> Iterator[Balancer]:
    """Yields the source NAT service."""
    with _link() as link, contextlib.ExitStack() as running:
        controllers, switches = [], []
        for host in link.hosts:
            host.enter()
            run(f"sysctl -p {PIPELINES}/sysctl.conf")
            controllers.append(running.enter_context(Controller(host.number, "LIVE")))
            controllers[-1].call("share")
            switches.append(running.enter_context(running_switch({"segment": SEGMENT_PORT})))
            # The filters change once the port belongs to the kernel datapath.
            controllers[-1].call("share")
            switches[-1].replay((PIPELINES / f"shared-n{host.number}.openflow").read_bytes())
        for controller in controllers:
            controller.call("synchronise")
        balancer = link._replace(switches=switches, controllers=controllers)
        compile_controllers(balancer, LONG)
        yield balancer


def compile_controllers(balancer: Balancer, workload: Workload) -> None:
    """The JIT compiler takes a method after about 200 calls, and a controller runs most of them once per batch."""
    balancer.run(workload._replace(connections=400, batch=1, rate=20))


def direct_return(cluster: Balancer) -> Balancer:
    return cluster._replace(targets=[(DIRECT_VIP, MEMBER_PORT)])


@contextlib.contextmanager
def proxy_pair(cluster: Balancer) -> Iterator[Balancer]:
    """Runs HAProxy on the first node, as the member of a direct pool. The host keeps its filters and routing rules afterwards."""
    cluster.hosts[0].enter()
    cluster.controllers[0].call("hold-vip")
    with _running_haproxy(PROXY_VIP, splice=False) as pid:
        yield cluster._replace(targets=[(PROXY_VIP, None)], proxies=[pid])
