"""`lbctl member run` waits for real connections, and a rolling restart breaks none."""

import socket
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack

from kernelrig import members, servers, traffic
from kernelrig.cluster import lbctl
from kernelrig.network import CLIENTS, LAN, MEMBERS, NEAR
from kernelrig.nodes import N1
from kernelrig.scenario import REQUESTS, Scenario
from kernelrig.servers import HTTP
from kernelrig.system import PATIENCE, until
from kernelrig.traffic import PROTECTED_AFTER_SECONDS, TCP, UDP, Connection, Kind, Response, Target

PORT = 8061
DIRECTORY = "/run/deploy"
# Announces its turn, and ends when the scenario has dealt with it.
COMMAND = f"sh -c 'cd {DIRECTORY}; touch started.$LB_MEMBER; until [ -e done.$LB_MEMBER ]; do sleep 0.1; done'"
# Longer than a run needs to see a count of 0.
IDLE_SECONDS = 6


class Deploys(Scenario):
    def setUp(self) -> None:
        super().setUp()
        N1.shell(f"rm -rf {DIRECTORY}; mkdir {DIRECTORY}")
        self.background = self.enterContext(ThreadPoolExecutor(1))

    def start(self, selection: str, names: list[str]) -> Future[str]:
        """Starts a run, whose commands end with the scenario at the latest."""
        for name in names:
            self.addCleanup(self.finish, name)
        return self.background.submit(lbctl, f"member run {selection} --group-by name -- {COMMAND}")

    @staticmethod
    def started(name: str) -> bool:
        return N1.file(f"{DIRECTORY}/started.{name}").exists()

    @staticmethod
    def finish(name: str) -> None:
        N1.file(f"{DIRECTORY}/done.{name}").touch()

    def idle_connections(self, targets: list[Target], member: str) -> list[Connection]:
        """Opens connections to all members, and returns those of one."""
        connections = [Connection(client, target, Kind.IDLE) for client in CLIENTS for target in targets for _ in range(REQUESTS // 2)]
        for connection in connections:
            self.enterContext(connection.socket)
        time.sleep(PROTECTED_AFTER_SECONDS)
        own = [connection for connection in connections if connection.first.member == member]
        self.assertTrue(0 < len(own) < len(connections))
        return own

    @staticmethod
    def await_drained(pool: str, member: str) -> None:
        until(f"{pool}/{member} to leave the table", lambda: not N1.call("ExplainMember", {"pool": pool, "member": member}).get("effectiveWeight"))

    def test_command_waits_for_idle_connections_and_starts_when_the_last_one_closes(self) -> None:
        name = MEMBERS[0].name
        connections = self.idle_connections(self.service("app", PORT, MEMBERS, members.PORT)[:1], name)
        run = self.start(f"app4/{name} --selected-only", [name])
        self.await_drained("app4", name)
        time.sleep(IDLE_SECONDS)
        self.assertFalse(self.started(name))
        for connection in connections:
            connection.send()
            connection.receive()
            self.assertEqual("", connection.failure, connection.name)
            connection.socket.close()
        closed = time.monotonic()
        until("the command", lambda: self.started(name))
        seconds = time.monotonic() - closed
        print(f"[command started after {seconds:.2f} s] ", end="")
        self.assertLess(seconds, 25, "the run has waited for 30 s of silence instead of the count")
        self.finish(name)
        self.assertIn(f"app4/{name} has {len(connections)} open connection", run.result())

    def test_strict_deadline_stops_the_run_and_keeps_the_connections(self) -> None:
        name = MEMBERS[0].name
        connections = self.idle_connections(self.service("app", PORT, MEMBERS, members.PORT)[:1], name)
        output = lbctl(f"member run app4/{name} --deadline 5s --on-deadline stop -- touch {DIRECTORY}/started.{name}", exit_code=1)
        self.assertIn(f"app4/{name} stays drained", output)
        self.assertFalse(self.started(name))
        for connection in connections:
            connection.send()
            connection.receive()
            self.assertEqual("", connection.failure, connection.name)

    def test_client_with_affinity_has_moved_when_the_command_starts(self) -> None:
        target, _ = self.service("app", PORT, MEMBERS, members.PORT, affinityTimeoutMillis=600_000)
        name = traffic.request(NEAR, target).member
        time.sleep(PROTECTED_AFTER_SECONDS)
        # The server's other pools may still count the UDP flows of earlier scenarios.
        run = self.start(f"app4/{name} --selected-only", [name])
        self.await_drained("app4", name)
        self.assertEqual(name, traffic.request(NEAR, target).member)
        until("the command", lambda: self.started(name))
        self.assertNotEqual(name, traffic.request(NEAR, target).member)
        self.finish(name)
        self.assertIn("moved the remaining clients", run.result())

    def test_udp_flow_has_moved_when_the_command_starts(self) -> None:
        target, _ = self.service("app", PORT, MEMBERS, members.PORT, "UDP")
        flow = self.enterContext(traffic.connect(NEAR, target, UDP, PATIENCE))

        def responder() -> str:
            flow.send(b"who\n")
            return Response.parse(flow.recv(200)).member

        name = responder()
        run = self.start(f"app4/{name} --deadline 5s", [name])
        self.await_drained("app4", name)
        self.assertEqual(name, responder())
        until("the command", lambda: self.started(name))
        self.assertNotEqual(name, responder())
        self.finish(name)
        self.assertIn("moved the remaining clients", run.result())

    def test_rolling_restart_of_nginx_fails_no_request(self) -> None:
        hosts = [self.host(f"server{number}", LAN, 30 + number) for number in (1, 2)]
        running = {host.name: self.enterContext(ExitStack()) for host in hosts}
        for host in hosts:
            running[host.name].enter_context(servers.nginx(host))
        targets = self.service("site", HTTP + 8000, hosts, HTTP)
        run = self.start(" ".join(f"--host {host.v4} --host {host.v6}" for host in hosts), list(running))

        def get_all() -> None:
            for target in targets * 5:
                with traffic.connect(NEAR, target, TCP, PATIENCE) as connection:
                    connection.send(b"GET / HTTP/1.0\r\n\r\n")
                    self.assertIn(b" 200 ", connection.recv(1000, socket.MSG_WAITALL))

        waiting = list(hosts)
        while not run.done():
            get_all()
            if waiting and self.started(waiting[0].name):
                host = waiting.pop(0)
                running[host.name].close()
                get_all()
                running[host.name].enter_context(servers.nginx(host))
                self.finish(host.name)
            time.sleep(0.1)
        self.assertIn("turn 2 of 2: site4/server2, site6/server2", run.result())
        self.assertEqual([], waiting)
