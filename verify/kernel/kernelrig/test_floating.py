"""The nodes are the servers behind a floating address, as in docs/configuration/floating-address.md."""

import socket
import threading
from collections.abc import Iterable
from contextlib import suppress

from kernelrig import cluster, members, traffic
from kernelrig.cluster import endpoint, lbctl
from kernelrig.network import CLIENTS, LAN, Host
from kernelrig.nodes import N2, N3, NODES
from kernelrig.scenario import Scenario
from kernelrig.system import until
from kernelrig.traffic import TCP, UDP

VIPS = LAN.both(51)
SERVICES = ("float4", "float6")
CHECKED_PORT, OTHER_PORT = 8080, 5432
TARGETS = [(vip, OTHER_PORT) for vip in VIPS]
# Drops what conntrack takes for invalid, as most firewalls do.
FIREWALL = "table inet floating { chain input { type filter hook input priority filter; ct state invalid drop; }; }"


def converse(host: Host, connection: socket.socket) -> None:
    """Responds to the requests `who` and `echo` of members.py."""
    with suppress(OSError), connection, connection.makefile("rb") as reader:
        while request := reader.readline().split():
            connection.sendall(reader.read(int(request[1])) if request[0] == b"echo" else members.response(host, connection.getpeername()))


def accept(host: Host, server: socket.socket) -> None:
    with suppress(OSError):
        while True:
            threading.Thread(target=converse, args=(host, server.accept()[0]), daemon=True).start()


def receive(host: Host, server: socket.socket) -> None:
    """Ends soon after the socket is closed."""
    server.settimeout(1)
    with suppress(OSError):
        while True:
            with suppress(TimeoutError):
                members.serve_datagram(host, server)


class FloatingAddress(Scenario):
    def setUp(self) -> None:
        super().setUp()
        for node in N2, N3:
            self.serve(node)
            node.shell("nft -f -", FIREWALL + "\n")
            self.addCleanup(lambda host=node: host.running() and host.shell("nft delete table inet floating"))
        for name, vip, addresses in zip(SERVICES, VIPS, ((N2.v4, N3.v4), (N2.v6, N3.v6))):
            servers = " ".join(f"{member}={endpoint(address, CHECKED_PORT)}" for member, address in zip("ab", addresses))
            lbctl(f"service create {name} {vip} {servers} --port all --single-primary --healthy-standbys")
            lbctl(f"listener create {name}-udp {vip} --port all --protocol udp --pool {name}")
        self.await_serving(*SERVICES, *(f"{name}-udp" for name in SERVICES))
        self.promote("a")

    def serve(self, host: Host) -> None:
        for port in CHECKED_PORT, OTHER_PORT:
            tcp, udp = host.socket("::", TCP), host.socket("::", UDP)
            tcp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            udp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
            for server, work in (tcp, accept), (udp, receive):
                self.enterContext(server).bind(("::", port))
                if server is tcp:
                    tcp.listen(128)
                    # Only a shutdown ends a blocked accept.
                    self.addCleanup(tcp.shutdown, socket.SHUT_RDWR)
                threading.Thread(target=work, args=(host, server), daemon=True).start()

    @staticmethod
    def promote(member: str) -> None:
        for name in SERVICES:
            lbctl(f"pool promote {name} {member}")

    @staticmethod
    def await_active(server: Host, clients: Iterable[Host] = CLIENTS) -> None:
        def serves() -> bool:
            return all(traffic.request(client, target, protocol).member == server.name
                       for client in clients for target in TARGETS for protocol in (TCP, UDP))

        until(f"{server.name} to serve", serves)

    def test_active_node_serves_every_client_through_every_switch(self) -> None:
        clients = (*CLIENTS, *NODES)
        for owner in NODES:
            cluster.move(owner, *VIPS)
            self.await_active(N2, clients)
            for client in clients:
                for target in TARGETS:
                    self.assertIn(traffic.request(client, target).source, cluster.SOURCES)
                    self.assertTrue(traffic.echo(client, target, 100_000), (owner.name, client.name, target))
        self.promote("b")
        self.await_active(N3, clients)

    def test_cluster_ports_of_the_active_node_are_not_forwarded(self) -> None:
        for owner in N2, N3:
            cluster.move(owner, *VIPS)
            self.await_active(N2)
            for vip in VIPS:
                for port in 7400, 7401, 7402, 7403, 7480:
                    # A port without a server would refuse the connection instead.
                    self.assertRaises(TimeoutError, traffic.connect, CLIENTS[0], (vip, port), TCP, 0.5)

    def test_standby_takes_over_from_a_node_that_loses_power(self) -> None:
        cluster.move(N2, *VIPS)
        self.await_active(N2)
        N2.power_off()
        self.await_active(N3, (*CLIENTS, N3))
