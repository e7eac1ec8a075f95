"""The events of bench-vip, each with its nearest equivalent for keepalived."""

import contextlib
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from balancers import Balancer, Keepalived, Quorumlb, link_of, on, run, succeeds, unplugged, wait_until

CHAOS = Path(__file__).resolve().parents[3] / "chaos"
TABLE = "quorumlb_bench"
ROUTER, UNUSED_ADDRESS = "172.30.0.1", "[fd00:1::99]:8080"
KILLED_MEMBER = "be1"
KEEPALIVED = ("keepalived", "keepalived-fast", "keepalived-fastest")
FLAP_DOWN_SECONDS, FLAP_PERIOD_SECONDS = 3, 25
REBOOT_SECONDS, LATE_PORT_SECONDS = 15, 6

# Takes the balancer and the VIP's owner. The fault lasts until its context ends.
Fault = Callable[[Balancer, str], contextlib.AbstractContextManager[object]]


@contextlib.contextmanager
def chaos(script: str, *arguments: str, duration: str = "10m") -> Iterator[None]:
    with subprocess.Popen([str(CHAOS / script), *arguments, duration], stdout=subprocess.PIPE, text=True) as process:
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


def ban_owner(balancer: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    """HAProxy has no separate source address, so the ban also hits its health checks.

    Only the service's port is banned. Otherwise the checks of the lab's direct pool would reveal the ban.
    """
    return chaos("ban-address", balancer.address_of(owner) if isinstance(balancer, Keepalived) else owner, "port=8080")


def shrink_mtu(_: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    return chaos("small-mtu", owner, "1400")


def lose_frames(_: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    return chaos("lossy-port", owner, "5")


def flap_owner(_: Balancer, owner: str) -> contextlib.AbstractContextManager[None]:
    return chaos("flap-link", owner, str(FLAP_DOWN_SECONDS), str(FLAP_PERIOD_SECONDS))


def reboot_switch(_: Balancer, __: str) -> contextlib.AbstractContextManager[None]:
    return chaos("reboot-switch", f"servers={LATE_PORT_SECONDS}", duration=str(REBOOT_SECONDS))


def freeze_server(_: Balancer, __: str) -> contextlib.AbstractContextManager[None]:
    """Like a virtual machine during a snapshot, the server sends nothing but keeps its carrier. A paused container's kernel would respond."""
    return chaos("lossy-port", KILLED_MEMBER, "100", duration="6")


@dataclass(frozen=True)
class Event:
    title: str
    fault: Fault
    earlier_fault: Fault = no_fault
    on_leader: bool = True
    dead_member: str | None = None
    balancers: tuple[str, ...] = ("source_nat", *KEEPALIVED)
    # Traffic continues for this long after the fault begins. A failure in its last second means that the service has not recovered.
    observed_seconds: int = 11
    padding_bytes: int = 0

    def is_one_outage(self) -> bool:
        """Returns true if all requests fail until the recovery, and the other balancers are not affected."""
        return self.dead_member is None and self not in PARTIAL.values()


ALL_BALANCERS = ("source_nat", "direct", *KEEPALIVED)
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
PARTIAL = {
    "ban": Event("members ban the owner's source address", ban_owner, observed_seconds=30),
    "mtu": Event("owner's port has an MTU of 1,400, requests of 3 kB", shrink_mtu, observed_seconds=30, padding_bytes=3000),
    "loss": Event("owner's port loses 5 %", lose_frames, observed_seconds=60),
    "flap": Event(f"owner loses its link for {FLAP_DOWN_SECONDS} s in every {FLAP_PERIOD_SECONDS} s", flap_owner,
                  observed_seconds=3 * FLAP_PERIOD_SECONDS - 5),
    "switch-reboot": Event(f"switch reboots for {REBOOT_SECONDS} s, servers' ports {LATE_PORT_SECONDS} s later", reboot_switch,
                           observed_seconds=REBOOT_SECONDS + LATE_PORT_SECONDS + 20),
    "server-frozen": Event("a server is frozen for 6 s", freeze_server, observed_seconds=15),
}
EVENTS = CLEAN | LASTING | PARTIAL
