"""A VIP outlives the quorum."""

from collections.abc import Iterator
from contextlib import contextmanager

from kernelrig import cluster
from kernelrig.cluster import VIPS
from kernelrig.network import FAR, MEMBERS, NEAR, ROUTER, SWITCHES
from kernelrig.nodes import N1, N2, N3, Node
from kernelrig.scenario import Scenario
from kernelrig.system import namespace, run, until


def holders(observer: Node) -> set[str]:
    return {each["provisionalHolder"] for each in observer.call("ListVips")["vips"] if each["address"] in VIPS}


def obstacle(node: Node) -> str:
    report = next(each for each in node.call("GetClusterStatus")["nodes"] if each["node"] == node.name)["report"]
    return str(report.get("takeover", {}).get("obstacle", ""))


@contextmanager
def cut_from_peers(node: Node) -> Iterator[None]:
    """During the block, the switch passes no frame between the node and the other nodes."""
    peers = "{ " + ", ".join(f"{peer.name}-eth0" for peer in (N1, N2, N3) if peer != node) + " }"
    rules = f"iifname {node.name}-eth0 oifname {peers} drop; oifname {node.name}-eth0 iifname {peers} drop"
    with namespace(SWITCHES):
        run("nft", f"table bridge cut {{ chain frames {{ type filter hook forward priority 0; {rules}; }}; }}")
    try:
        yield
    finally:
        with namespace(SWITCHES):
            run("nft", "delete table bridge cut")


@contextmanager
def router_rule(chain: str, rule: str) -> Iterator[None]:
    """During the block, the router applies an nftables rule."""
    ROUTER.run("nft", f"table inet pings {{ chain packets {{ {chain}; {rule}; }}; }}")
    try:
        yield
    finally:
        ROUTER.run("nft", "delete table inet pings")


class Takeover(Scenario):
    def test_survivor_answers_for_a_dead_owner(self) -> None:
        cluster.move(N2, *VIPS)
        with self.keeping_connections():
            N3.power_off()
            until("the gateways of n3 to move", lambda: cluster.gateway_owner(N3) != N3)
            with self.timed("served"):
                N2.power_off()
                self.await_served()
            self.assertEqual({"n1"}, holders(N1))
            # Without a cached MAC address, every host needs the controller's response.
            for host in ROUTER, NEAR, *MEMBERS:
                host.run("ip", "neighbour", "flush", "dev", "eth0")
            self.assert_served()
            for vip in VIPS:
                FAR.run("ping", "-c", "1", "-W", "3", vip)
                self.assert_unicast_request_is_answered(vip)
            N3.power_on()
            until("n1 to own the VIPs", lambda: holders(N1) == {""} and all(cluster.owner(vip) == N1 for vip in VIPS))
            self.assert_served()

    def assert_unicast_request_is_answered(self, vip: str) -> None:
        NEAR.run("ip", "neighbour", "replace", vip, "dev", "eth0", "lladdr", N1.mac, "nud", "probe")
        until(f"a response for {vip}", lambda: "REACHABLE" in NEAR.run("ip", "neighbour", "show", vip), interval=0.2)

    def test_cut_that_spares_the_router_takes_nothing_over(self) -> None:
        cluster.move(N2, *VIPS)
        takeovers = N3.log().count("event=takeover-began")
        with cut_from_peers(N3):
            until("n3 to notice the cut", lambda: "only through the router" in obstacle(N3), interval=0.5)
            for _ in range(3):
                self.assert_served()
        self.assertEqual(takeovers, N3.log().count("event=takeover-began"))

    def test_cut_behind_a_ping_limit_takes_nothing_over(self) -> None:
        cluster.move(N2, *VIPS)
        takeovers = N3.log().count("event=takeover-began")
        limit = "icmp type echo-request limit rate over 2/second burst 1 packets drop"
        with router_rule("type filter hook forward priority 0", limit), cut_from_peers(N3):
            for _ in range(5):
                until("n3 to notice the cut", lambda: "only through the router" in obstacle(N3), interval=0.5)
                self.assert_served()
        self.assertEqual(takeovers, N3.log().count("event=takeover-began"))

    def test_holder_behind_hairpin_nat_keeps_its_addresses(self) -> None:
        cluster.move(N2, *VIPS)
        hairpin = "iifname eth0 oifname eth0 meta l4proto { icmp, ipv6-icmp } masquerade"
        with router_rule("type nat hook postrouting priority srcnat", hairpin):
            N3.power_off()
            until("the gateways of n3 to move", lambda: cluster.gateway_owner(N3) != N3)
            releases = N1.log().count("event=takeover-ended")
            N2.power_off()
            self.await_served()
            for _ in range(5):
                self.assert_served()
            self.assertEqual(releases, N1.log().count("event=takeover-ended"))

    def test_node_that_boots_alone_serves_its_recent_state(self) -> None:
        cluster.move(N2, *VIPS)
        N3.power_off()
        N1.isolate()
        self.addCleanup(N1.rejoin)
        N2.power_off()
        with self.timed("served"):
            N2.power_on()
            until("n2 to serve alone", lambda: holders(N2) == {"n2"}, interval=1)
        self.await_served()
        with self.keeping_connections():
            self.assert_served()
            N3.power_on()
            until("a leader to confirm the owner", lambda: holders(N2) == {""}, interval=1)
            self.assert_served()
