"""A large configuration on hosts with default sysctls. `rig scale` runs it in a guest of its own, with a larger subnet."""

import json
import unittest
from collections import Counter
from pathlib import Path

from kernelrig import cluster, traffic
from kernelrig.members import PORT
from kernelrig.network import CLIENTS, LAN, MEMBERS, ROUTER
from kernelrig.nodes import N1, N2, NODES, Json
from kernelrig.system import RigError, until

POOLS = 15
MEMBER_NUMBERS = range(1000, 2500)
VIP_NUMBERS = range(3000, 3500)
VIPS = [vip for number in VIP_NUMBERS for vip in LAN.both(number)]
LIMITS = ("net/ipv4/neigh/default/gc_thresh3", "net/ipv6/neigh/default/gc_thresh3", "net/core/optmem_max", "net/netfilter/nf_conntrack_max")


def manifest() -> Json:
    pools, members, listeners = [], [], []
    for family, address in ("4", LAN.v4), ("6", LAN.v6):
        monitor = {"type": "tcp", "interval": "10s", "timeout": "2s", "rise": 1}
        pools += [{"name": f"p{family}-{pool}", "forwarding": "source_nat", "monitor": monitor} for pool in range(POOLS)]
        members += [{"name": f"m{number}", "pool": f"p{family}-{number % POOLS}", "segment": "lan",
                     "address": cluster.endpoint(address(number), PORT).strip("'")} for number in MEMBER_NUMBERS]
        listeners += [{"name": f"l{family}-{number}", "vip": address(number), "port": 80, "pool": f"p{family}-{number % POOLS}"}
                      for number in VIP_NUMBERS]
    return {"pools": pools, "members": members, "listeners": listeners}


def all_nodes_see_all_members_up() -> bool:
    seen: Counter[str] = Counter()
    token = None
    while token != "":
        page = N1.call("ListMembers", {"pageToken": token or ""})
        seen.update(observation["health"] for member in page["members"] for observation in member["observations"])
        token = page["nextPageToken"]
    if set(seen) != {"HEALTH_UP"} or seen.total() < 2 * len(MEMBER_NUMBERS) * len(NODES):
        raise RigError(f"observations: {seen}")
    return True


def limits() -> dict[str, int]:
    return {name: int(Path("/proc/sys", name).read_text()) for name in LIMITS}


class Scale(unittest.TestCase):
    def assert_every_vip_served(self) -> None:
        for index, vip in enumerate(VIPS):
            traffic.request(CLIENTS[index // 2 % len(CLIENTS)], (vip, 80))

    def test_1500_members_and_500_vips_per_family(self) -> None:
        # One host has all the members' addresses.
        MEMBERS[0].ip(*(f"address add {LAN.v4(number)}/32 dev eth0\naddress add {LAN.v6(number)}/64 dev eth0 nodad" for number in MEMBER_NUMBERS))
        print(f"\nlimits before: {limits()}")
        cluster.lbctl("--timeout 5m apply -f - --wait committed", json.dumps(manifest()))
        until("every node to see every member up", all_nodes_see_all_members_up, interval=5)
        cluster.await_healthy()
        self.assert_every_vip_served()
        print(f"limits after: {limits()}")

        # A single node must be able to answer for all VIPs.
        cluster.lbctl("--timeout 5m node maintenance on n3")
        N2.shell("systemctl stop ovs-vswitchd")
        until("n1 to answer for every VIP", lambda: all(
            (vip["owner"], vip["state"]) == (N1.name, "VIP_STATE_ANSWERED") for vip in N1.call("ListVips")["vips"]), interval=2)
        for client in *CLIENTS, ROUTER:
            client.ip("neighbour flush all")
        self.assert_every_vip_served()
