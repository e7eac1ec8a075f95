"""Listing and resetting source NAT connections."""

import json
import time

from kernelrig import cluster, traffic
from kernelrig.cluster import VIPS
from kernelrig.members import PORT
from kernelrig.network import CLIENTS, FAR, MEMBERS
from kernelrig.nodes import N2, N3, NODES, Json, Node
from kernelrig.scenario import Scenario
from kernelrig.system import until
from kernelrig.traffic import PROTECTED_AFTER_SECONDS, Connection, Kind, Response

LISTENER_PORT = 82


def listed(options: str) -> list[Json]:
    connections: list[Json] = json.loads(cluster.lbctl(f"connection list {options} -o json")).get("connections", [])
    return connections


def by_source(response: Response) -> list[Json]:
    return listed(f"--source {cluster.endpoint(response.source, response.source_port)}")


def established(node: Node) -> int:
    return node.run("conntrack", "-L", "-p", "tcp", "--dport", str(LISTENER_PORT), "--state", "ESTABLISHED").count("zone=")


class Connections(Scenario):
    def test_operator_finds_and_resets_connections(self) -> None:
        cluster.move(N2, *VIPS)
        targets = self.service("ops", LISTENER_PORT, MEMBERS, PORT)
        for target in targets:
            short = traffic.request(FAR, target)
            until("the closed connection", lambda: [row["state"] for row in by_source(short)] == ["CONNECTION_STATE_CLOSED"])
        idle = [Connection(client, target, Kind.IDLE) for target in targets for client in CLIENTS]
        for connection in idle:
            self.addCleanup(connection.socket.close)
            self.assertEqual([(connection.socket.getsockname()[1], connection.first.member, "n2")],
                             [(row["clientPort"], row["member"], row["node"]) for row in by_source(connection.first)])
        time.sleep(PROTECTED_AFTER_SECONDS)
        self.assertEqual([len(CLIENTS)] * 2, [len(listed(f"--service {name}")) for name in ("ops4", "ops6")])

        with self.keeping_connections():
            N3.shell("systemctl kill quorumlb-node")
            for name in "ops4", "ops6":
                self.assertIn(f"would reset {len(CLIENTS)} connections", cluster.lbctl(f"connection reset --service {name} --dry-run"))
                cluster.lbctl(f"connection reset --service {name} --yes")
            for connection in idle:
                self.assertRaises(ConnectionResetError, connection.socket.recv, 1)
                member = next(host for host in MEMBERS if host.name == connection.first.member)
                until("the member's reset", lambda: not member.run("ss", "-Htn", f"dport = :{connection.first.source_port}").strip())
            with traffic.kept([FAR], targets[:1], 1, [Kind.IDLE]):
                N3.shell("systemctl start quorumlb-node")
                cluster.await_healthy()
                until("only the later connection on every node", lambda: [established(node) for node in NODES] == [1, 1, 1])
