"""Real servers learn at once that the cluster has ended a connection, and accept every new one."""

import socket
import time
from collections.abc import Iterable

from kernelrig import cluster, servers, traffic
from kernelrig.cluster import VIPS, lbctl
from kernelrig.network import CLIENTS, FAR, LAN, NEAR
from kernelrig.nodes import N1, N2
from kernelrig.scenario import Scenario
from kernelrig.servers import HTTP, POSTGRESQL, REDIS, Session
from kernelrig.system import PATIENCE, until
from kernelrig.traffic import PROTECTED_AFTER_SECONDS, TCP


class Servers(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)
        self.first, self.second = self.hosts = [self.host(f"server{number}", LAN, 30 + number) for number in (1, 2)]

    def assert_reset(self, connections: Iterable[socket.socket]) -> None:
        """The clients send nothing, so without a reset they would wait forever."""
        started = time.monotonic()
        for connection in connections:
            with self.assertRaises(ConnectionResetError, msg=connection):
                connection.recv(1)
        print(f"[reset after {time.monotonic() - started:.2f} s] ", end="")

    def test_redis_clients_are_reset_when_the_primary_loses_power(self) -> None:
        self.enterContext(servers.redis(self.first))
        self.enterContext(servers.redis(self.second, primary=self.first))
        monitor = {"type": "MONITOR_TYPE_TCP", "steps": [r"send INFO replication\r\n", "expect role:master"]}
        # The replica fails the check.
        targets = self.service("redis", REDIS, self.hosts, REDIS, state="DEGRADED", monitor=monitor, onFailure="ON_FAILURE_RESET")
        until("the primary", lambda: all(servers.redis_command(FAR, target, "PING") for target in targets))
        waiting = [self.enterContext(traffic.connect(client, target, TCP, PATIENCE)) for client in CLIENTS for target in targets * 5]
        for connection in waiting:
            connection.send(b"BLPOP jobs 0\r\n")
        time.sleep(PROTECTED_AFTER_SECONDS)
        self.assertIn(f"blocked_clients:{len(waiting)}\r", servers.redis_command(NEAR, targets[0], "INFO clients"))
        self.first.isolate()
        self.assert_reset(waiting)
        servers.redis_command(NEAR, (self.second.v4, REDIS), "REPLICAOF NO ONE")
        for target in targets:
            until("the new primary", lambda: servers.redis_command(FAR, target, "RPUSH jobs 1").startswith(":"))

    def open_sessions(self) -> list[Session]:
        """Starts PostgreSQL on both hosts, and returns idle sessions through the VIPs."""
        self.monitors = []
        for host in self.hosts:
            self.enterContext(servers.postgresql(host))
            self.monitors.append(until(f"PostgreSQL on {host.name}", lambda: Session(NEAR, (host.v4, POSTGRESQL))))
        # A TCP check would start a process for each probe.
        targets = self.service("db", POSTGRESQL, self.hosts, POSTGRESQL, monitor={"type": "MONITOR_TYPE_ICMP"})
        cluster.await_healthy()
        sessions = [Session(client, target) for client in CLIENTS for target in targets * 6]
        for session in sessions + self.monitors:
            self.enterContext(session.socket)
        time.sleep(PROTECTED_AFTER_SECONDS)
        return sessions

    def backends(self, monitor: Session) -> list[str]:
        return monitor.query("SELECT pid FROM pg_stat_activity WHERE client_addr IS NOT NULL AND pid <> pg_backend_pid()")

    def test_drain_deadline_ends_postgresql_sessions(self) -> None:
        sessions = self.open_sessions()
        backends = self.backends(self.monitors[0])
        drained = [session for session in sessions if session.backend in backends]
        self.assertTrue(0 < len(drained) < len(sessions))
        for pool in "db4", "db6":
            N1.call("DrainMember", {"pool": pool, "member": self.first.name, "deadlineMillis": 3000, "finalAction": "DRAIN_ACTION_DELETE"})
        time.sleep(2)
        self.assertCountEqual(backends, self.backends(self.monitors[0]))
        self.assert_reset(session.socket for session in drained)
        until("the backends to end", lambda: not self.backends(self.monitors[0]))
        for session in sessions:
            if session not in drained:
                self.assertEqual(["1"], session.query("SELECT 1"))

    def test_deleted_service_ends_postgresql_sessions(self) -> None:
        sessions = self.open_sessions()
        self.assertEqual(len(sessions), sum(len(self.backends(monitor)) for monitor in self.monitors))
        lbctl("service delete db4 && lbctl service delete db6")
        self.assert_reset(session.socket for session in sessions)
        until("the backends to end", lambda: not any(self.backends(monitor) for monitor in self.monitors))

    def test_nginx_that_keeps_time_wait_accepts_every_connection(self) -> None:
        """With tcp_rfc1337, a member refuses another client's SYN on a source port for the whole minute of TIME_WAIT."""
        self.first.run("sysctl", "-w", "net.ipv4.tcp_rfc1337=1")
        self.enterContext(servers.nginx(self.first))
        targets = self.service("web", 84, [self.first], HTTP)
        # Source NAT keeps a client's port if it is free, so clients with the same ports compete for source ports.
        for client, pause in (NEAR, 0), (FAR, 35), (NEAR, 0), (FAR, 0):
            time.sleep(pause)
            for port in range(20000, 20500):
                for target in targets:
                    self.assertIn(b"200 OK", servers.get(client, target, port))
