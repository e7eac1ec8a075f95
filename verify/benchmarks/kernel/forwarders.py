"""The forwarders under test. Each configures the current network namespace."""

import contextlib
import enum
import os
import socket
import struct
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import NamedTuple

from kernel.network import MEMBER_PORT, MEMBERS, ROUTER_MAC, SEGMENT_MAC, SOURCE_ADDRESS, UPLINK_MAC, VIP, VIP_PORT
from kernel.switch import SEGMENT_PORT, UPLINK_PORT, Switch, running_switch
from kernel.system import BenchError, run

PIPELINES = Path(__file__).parents[1] / "target/kernel-pipelines"
NETLINK_NETFILTER = 12
# With the default of 4,096 buckets, lookups would walk chains.
LOAD_IPVS = "modprobe ip_vs conn_tab_bits=18"

# linux/ip_vs.h
IP_VS_SO_SET_ADD, IP_VS_SO_SET_ADDDEST = 0x482, 0x487
IP_VS_CONN_F_MASQ, IP_VS_CONN_F_DROUTE = 0, 3
IP_VS_SVC_F_SCHED_MH_PORT = 0x10


class Mode(enum.StrEnum):
    ROUTED = "routed"
    NAT = "nat"
    DIRECT = "direct"
    SOURCE_NAT = "source_nat"


class Forwarder(NamedTuple):
    mode: Mode
    kind: str
    start: Callable[[Mode], contextlib.AbstractContextManager[Switch | None]]

    @property
    def name(self) -> str:
        return f"{self.mode}-{self.kind}"


def _configure_router(mode: Mode) -> None:
    run("ip -batch -", "\n".join([
        "address add 10.10.0.11/24 dev uplink",
        f"address add {SOURCE_ADDRESS}/24 dev segment",
        f"neighbour add 10.10.0.1 lladdr {ROUTER_MAC} dev uplink",
        "route add default via 10.10.0.1",
        *(f"neighbour add {address} lladdr {mac} dev segment" for address, mac in MEMBERS.items())]))
    run("sysctl net.ipv4.ip_forward=1")
    if mode == Mode.SOURCE_NAT:
        run("nft -f -", f"table ip source {{ chain out {{ type nat hook postrouting priority 100; snat to {SOURCE_ADDRESS}; }}; }}")


@contextlib.contextmanager
def routing(mode: Mode) -> Iterator[None]:
    _configure_router(mode)
    run(f"ip route add {VIP} via {min(MEMBERS)}")
    yield


def add_ipvs_service(protocol: int, vip: str, port: int, member_port: int, method: int) -> None:
    """Adds a service with the Maglev scheduler, as by 'ipvsadm -A -s mh -b mh-port'."""
    service = struct.pack("H2x4sHI16sIII", protocol, socket.inet_aton(vip), socket.htons(port), 0, b"mh",
                          IP_VS_SVC_F_SCHED_MH_PORT, 0, 0xffffffff)  # struct ip_vs_service_user
    with socket.socket() as control:
        control.setsockopt(socket.IPPROTO_IP, IP_VS_SO_SET_ADD, service)
        for address in MEMBERS:
            member = struct.pack("4sHIiII", socket.inet_aton(address), socket.htons(member_port), method, 1, 0, 0)  # struct ip_vs_dest_user
            control.setsockopt(socket.IPPROTO_IP, IP_VS_SO_SET_ADDDEST, service + member)


@contextlib.contextmanager
def ipvs(mode: Mode) -> Iterator[None]:
    """IPVS uses conntrack only for source NAT."""
    _configure_router(mode)
    run(LOAD_IPVS)
    run(f"ip address add {VIP}/32 dev lo")
    run(f"sysctl net.ipv4.vs.conntrack={int(mode == Mode.SOURCE_NAT)}")
    port, method = (VIP_PORT, IP_VS_CONN_F_DROUTE) if mode == Mode.DIRECT else (MEMBER_PORT, IP_VS_CONN_F_MASQ)
    add_ipvs_service(socket.IPPROTO_TCP, VIP, VIP_PORT, port, method)
    yield


@contextlib.contextmanager
def nftables(mode: Mode) -> Iterator[None]:
    _configure_router(mode)
    members = ", ".join(f"{index} : {address}" for index, address in enumerate(MEMBERS))
    choice = f"jhash ip saddr . tcp sport mod {len(MEMBERS)} seed 1 map {{ {members} }}"
    run("nft -f -", f"""table ip balance {{ chain in {{ type nat hook prerouting priority -100;
                        ip daddr {VIP} tcp dport {VIP_PORT} dnat to {choice} : {MEMBER_PORT}; }}; }}""")
    yield


@contextlib.contextmanager
def ovn_style(_: Mode) -> Iterator[Switch]:
    """The conntrack lookup and select group of OVN's ct_lb action, without the rest of OVN's pipeline."""
    def send(source: str, destination: str, port: int) -> str:
        return f"dec_ttl,set_field:{source}->eth_src,set_field:{destination}->eth_dst,output:{port}"

    buckets = (f"bucket=actions=ct(commit,table=2,zone=1,nat(dst={address}:{MEMBER_PORT}),exec(set_field:2/2->ct_mark))" for address in MEMBERS)
    with running_switch() as switch:
        switch.ofctl("add-groups", ["group_id=1,type=select,selection_method=dp_hash," + ",".join(buckets)])
        switch.ofctl("add-flows", [
            f"table=0,in_port={UPLINK_PORT},ip,nw_dst={VIP},actions=ct(table=1,zone=1,nat)",
            f"table=0,in_port={SEGMENT_PORT},ip,actions=ct(table=3,zone=1,nat)",
            f"table=1,ct_state=+trk+new,tcp,nw_dst={VIP},tcp_dst={VIP_PORT},actions=group:1",
            "table=1,ct_state=+trk-new+est,ip,actions=goto_table:2",
            *(f"table=2,ip,nw_dst={address},actions={send(SEGMENT_MAC, mac, SEGMENT_PORT)}" for address, mac in MEMBERS.items()),
            f"table=3,ip,actions={send(UPLINK_MAC, ROUTER_MAC, UPLINK_PORT)}"])
        yield switch


def _replay_nftables(transaction: bytes) -> None:
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as netlink, contextlib.suppress(BlockingIOError):
        netlink.send(transaction)
        while True:
            if errno := -struct.unpack_from("16xi", netlink.recv(65536, socket.MSG_DONTWAIT))[0]:  # struct nlmsgerr
                raise BenchError(f"nftables rejects the slot rule: {os.strerror(errno)}")


@contextlib.contextmanager
def quorumlb(slot_function: str, mode: Mode) -> Iterator[Switch]:
    """Replays the messages that ExportPipelines has written."""
    with running_switch() as switch:
        run(f"sysctl -p {PIPELINES}/sysctl.conf")
        switch.replay((PIPELINES / f"{mode}-{slot_function}.openflow").read_bytes())
        if (rule := PIPELINES / f"{mode}-{slot_function}.nftables").exists():
            _replay_nftables(rule.read_bytes())
        yield switch


def _all() -> Iterator[Forwarder]:
    yield Forwarder(Mode.ROUTED, "linux", routing)
    for mode in Mode.NAT, Mode.DIRECT, Mode.SOURCE_NAT:
        yield Forwarder(mode, "ipvs", ipvs)
        for slot_function in "packet_mark", "multipath":
            yield Forwarder(mode, slot_function, partial(quorumlb, slot_function))
        if mode != Mode.DIRECT:
            yield Forwarder(mode, "nftables", nftables)
        if mode == Mode.NAT:
            yield Forwarder(mode, "ovn", ovn_style)


FORWARDERS = {forwarder.name: forwarder for forwarder in _all()}
