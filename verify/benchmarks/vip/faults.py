"""The events of bench-vip, each with its nearest equivalent for keepalived."""

import contextlib
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from balancers import Balancer, Quorumlb, link_of, on, run, succeeds, unplugged, wait_until

CHAOS = Path(__file__).resolve().parents[3] / "chaos"
TABLE = "quorumlb_bench"
ROUTER, UNUSED_ADDRESS = "172.30.0.1", "[fd00:1::99]:8080"
KILLED_MEMBER = "be1"

# Takes the balancer and the VIP's owner. The fault lasts until its context ends.
Fault = Callable[[Balancer, str], contextlib.AbstractContextManager[object]]


@contextlib.contextmanager
def chaos(script: str, *arguments: str) -> Iterator[None]:
    with subprocess.Popen([str(CHAOS / script), *arguments, "10m"], stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        try:
            if not any(line.endswith(" active\n") for line in process.stdout):
                raise SystemExit(f"chaos/{script} failed")
            yield
        finally:
            process.terminate()
            process.communicate()


@contextlib.contextmanager
def filtered(host: str, rules: str) -> Iterator[None]:
    """Applies nftables rules to both directions of a host's link, outside the host. The carrier stays up."""
    link = link_of(host)
    chains = "".join(f'chain on_{hook} {{ type filter hook {hook} device "{link}" priority 0; {rules}; }}; ' for hook in ("ingress", "egress"))
    run("nft", f"table netdev {TABLE}_{host} {{ {chains} }}")
    try:
        yield
    finally:
        run("nft", f"delete table netdev {TABLE}_{host}")


def mac_of(host: str) -> str:
    link = on(host, "ip", "-o", "address", "show", "to", ROUTER + "/24").split()[1]
    return on(host, "cat", f"/sys/class/net/{link}/address").strip()


def standbys(balancer: Balancer, owner: str) -> list[str]:
    return [host for host in balancer.hosts if host != owner]


def no_fault(_: Balancer, __: str) -> contextlib.AbstractContextManager[None]:
    return contextlib.nullcontext()


def only_quorumlb(fault: Fault) -> Fault:
    """Marks a fault of something that keepalived does not depend on."""
    return lambda balancer, owner: (fault if isinstance(balancer, Quorumlb) else no_fault)(balancer, owner)


def unplug_owner(_: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    return unplugged(link_of(owner))


def unplug_standby(balancer: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    return unplugged(link_of(standbys(balancer, owner)[0]))


@contextlib.contextmanager
def move_vip(balancer: Balancer, owner: str) -> Iterator[None]:
    balancer.move(owner)
    yield


def cut_standbys(balancer: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    """Blocks the gossip or the VRRP advertisements between the two standbys."""
    one, other = standbys(balancer, owner)
    if isinstance(balancer, Quorumlb):
        return chaos("cut-gossip", one, other)
    return cut_vrrp(one, other)


@contextlib.contextmanager
def cut_vrrp(one: str, other: str) -> Iterator[None]:
    # Advertisements are multicast, so each receiver needs its own filter.
    with filtered(one, f"ether saddr {mac_of(other)} drop"), filtered(other, f"ether saddr {mac_of(one)} drop"):
        yield


def fill_disk(balancer: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    return chaos("fill-disk", standbys(balancer, owner)[0])


@contextlib.contextmanager
def break_other_pool(_: Balancer, owner: str) -> Iterator[None]:
    """Holds up a member whose address no host has, so that no node can install its pool."""
    on(owner, "lbctl", "member", "create", "absent", UNUSED_ADDRESS, "--pool", "web6", "--weight", "1", "--wait", "committed")
    try:
        on(owner, "lbctl", "member", "hold", "web6/absent", "--up", "--for", "10m", "--wait", "committed")
        yield
    finally:
        wait_until("member web6/absent is deleted", lambda: succeeds("member", "delete", "web6/absent", "--wait", "committed"))


@contextlib.contextmanager
def kill_member_of_stale_owner(balancer: Balancer, owner: str) -> Iterator[None]:
    cut_log = only_quorumlb(lambda _, node: chaos("partition", node, "log"))
    with cut_log(balancer, owner), chaos("kill-member", KILLED_MEMBER):
        yield


@contextlib.contextmanager
def hang_forwarding(balancer: Balancer, owner: str) -> Iterator[None]:
    pid = on(owner, "pidof", "ovs-vswitchd" if isinstance(balancer, Quorumlb) else "haproxy").strip()
    on(owner, "bash", "-c", "kill -STOP " + pid)
    try:
        yield
    finally:
        on(owner, "bash", "-c", "kill -CONT " + pid)


def lose_router(_: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    router = mac_of("router")
    return filtered(owner, f"ether saddr {router} drop; ether daddr {router} drop")


def lose_vlan(_: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    """Passes only Raft and gossip, as if they had a network of their own. VRRP runs in the VIP's network."""
    return filtered(owner, "tcp sport 7401-7402 accept; tcp dport 7401-7402 accept; drop")


@dataclass(frozen=True)
class Event:
    title: str
    fault: Fault
    earlier_fault: Fault = no_fault
    on_leader: bool = True
    dead_member: str | None = None
    balancers: tuple[str, ...] = ("source_nat", "keepalived", "keepalived-fast")


ALL_BALANCERS = ("source_nat", "direct", "keepalived", "keepalived-fast")
CLEAN = {
    "owner-lost": Event("owner lost", unplug_owner, on_leader=False, balancers=ALL_BALANCERS),
    "leader-lost": Event("owner lost, Raft leader", unplug_owner, balancers=("source_nat",)),
    "move": Event("planned move", move_vip, on_leader=False, balancers=ALL_BALANCERS),
}
LASTING = {
    "standbys-cut": Event("standbys cannot exchange heartbeats, then owner lost", unplug_owner, cut_standbys),
    "disk-full": Event("a standby's disk is full, then owner lost", unplug_owner, only_quorumlb(fill_disk)),
    "other-pool": Event("another pool is broken, then owner lost", unplug_owner, only_quorumlb(break_other_pool)),
    "stale-owner": Event("owner gets no Raft log, and a member dies", kill_member_of_stale_owner, dead_member=KILLED_MEMBER),
    "hang": Event("owner's switch or HAProxy hangs", hang_forwarding),
    "router-lost": Event("owner loses its router", lose_router),
    "vlan-lost": Event("owner loses the VLAN, carrier up", lose_vlan),
    "quorum-lost": Event("a standby lost, then owner lost", unplug_owner, unplug_standby),
}
EVENTS = CLEAN | LASTING
