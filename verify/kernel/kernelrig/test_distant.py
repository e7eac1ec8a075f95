"""Clients and members with round trips of 0.3 to 2 s, jitter and repeated frames."""

import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

from kernelrig import cluster, traffic
from kernelrig.cluster import TARGETS, VIPS
from kernelrig.members import PORT
from kernelrig.network import FAR, LAN, NEAR, REMOTE_MEMBERS, ROUTER, Host
from kernelrig.nodes import N1, N2, N3
from kernelrig.scenario import Scenario
from kernelrig.system import PATIENCE, until
from kernelrig.traffic import TCP, Response, Target

# The arguments of netem. Each frame and each repetition draws its own delay, so they overtake one another.
DISTANT = "delay 1150ms 850ms duplicate 10%"
REPEATING = "delay 3ms 3ms duplicate 10%"
CONNECTIONS = 100
OPENING_INTERVAL_SECONDS = 0.05


def request(client: Host, target: Target) -> Response:
    with traffic.connect(client, target, TCP, PATIENCE) as connection:
        connection.send(b"who\n")
        return Response.parse(connection.recv(200))


def request_all(client: Host, targets: Iterable[Target]) -> list[Response]:
    """Fails unless many overlapping connections to each target get their response."""
    with ThreadPoolExecutor(CONNECTIONS) as threads:
        results = []
        for target in list(targets) * CONNECTIONS:
            results.append(threads.submit(request, client, target))
            time.sleep(OPENING_INTERVAL_SECONDS)
        return [result.result() for result in results]


def counted() -> list[int]:
    members = N1.call("ListMembers", {"includeTraffic": True})["members"]
    return [int(each["traffic"].get("openConnections", -1)) for each in members if each["member"]["pool"].startswith("tcp")]


class Distant(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)

    def impair(self, host: Host, netem: str) -> None:
        """Applies netem to the frames of a host behind the router. Neighbour discovery would not bear the delay."""
        for address, router in zip((host.v4, host.v6), host.subnet.both(1)):
            for each, neighbour in (ROUTER, f"{address} dev eth1 lladdr {host.mac}"), (host, f"{router} dev eth0 lladdr {ROUTER.mac}"):
                each.ip(f"neighbour replace {neighbour}")
                self.addCleanup(each.ip, f"neighbour delete {neighbour}")
        host.run("tc", "qdisc", "add", "dev", "eth0", "root", "netem", *netem.split())
        self.addCleanup(host.run, "tc", "qdisc", "delete", "dev", "eth0", "root")

    def test_distant_clients_while_a_peer_holds_the_source_address(self) -> None:
        # The owner keeps the VIPs, and loses its source addresses because it misses the server of another service.
        server = REMOTE_MEMBERS[1]
        self.service("other", 82, [server], PORT, vips=LAN.both(51))
        self.filter(server, f"ip saddr {N2.v4} drop", f"ip6 saddr {N2.v6} drop")
        until("a peer to hold the source addresses", lambda: cluster.gateway_owner(N2) != N2)
        self.impair(FAR, DISTANT)
        self.assertEqual(set(LAN.both(15)), {each.source for each in request_all(FAR, TARGETS)})

    def test_vips_move_between_a_syn_and_its_repetition(self) -> None:
        self.impair(FAR, "delay 1600ms 400ms")
        with ThreadPoolExecutor(1) as thread:
            responses = thread.submit(request_all, FAR, TARGETS)
            for owner in N3, N2:
                time.sleep(3)
                cluster.move(owner, *VIPS)
            self.assertLessEqual({*LAN.both(15), *LAN.both(16)}, {each.source for each in responses.result()})

    def test_closed_connections_leave_the_counts_despite_repeated_frames(self) -> None:
        self.impair(FAR, REPEATING)
        request_all(FAR, TARGETS)
        until("no counted connection", lambda: set(counted()) == {0}, interval=1)

    def test_distant_member_keeps_serving(self) -> None:
        member = REMOTE_MEMBERS[0]
        monitor = {"type": "MONITOR_TYPE_TCP", "intervalMillis": 3000, "timeoutMillis": 3000}
        targets = self.service("distant", 83, [member], PORT, monitor=monitor)
        self.impair(member, DISTANT)
        request_all(NEAR, targets)
        self.assertEqual([], [each for each in cluster.findings() if each["code"] == "path-blocked"])
        self.await_serving("distant4", "distant6")
