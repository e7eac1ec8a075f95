"""A member with sshd and fail2ban: the nodes' checks cause no ban, and the cluster routes around a ban that a client causes."""

from kernelrig import cluster, servers, ssh, traffic
from kernelrig.cluster import SOURCES, VIPS, lbctl
from kernelrig.network import FAR, LAN, NEAR
from kernelrig.nodes import N2, NODES
from kernelrig.scenario import REQUESTS, Scenario
from kernelrig.ssh import MAXRETRY, SSH
from kernelrig.system import until
from kernelrig.traffic import Target

ICMP = {"type": "MONITOR_TYPE_ICMP"}
GREETING = {"type": "MONITOR_TYPE_TCP", "steps": ["expect SSH-2.0"]}
MODES = ("normal", "aggressive")
OWN_ADDRESSES = tuple(address for node in NODES for address in (node.v4, node.v6))
OWNER_SOURCES = LAN.both(15)


class Bans(Scenario):
    def setUp(self) -> None:
        super().setUp()
        cluster.move(N2, *VIPS)
        self.member = self.host("bastion", LAN, 33)

    def ssh_service(self, name: str = "ssh", port: int = SSH) -> list[Target]:
        return self.service(name, port, [self.member], SSH)

    def await_logs(self, server: ssh.Server) -> None:
        """Returns when both jails have read all earlier lines: they have counted a later failure of `far`."""
        server.fail_login(FAR, (self.member.v4, SSH))
        until("fail2ban to count the failed login", lambda: all(FAR.v4 in server.events(mode, "Found") for mode in MODES))

    def test_path_checks_and_default_monitor_leave_no_trace(self) -> None:
        server = self.enterContext(ssh.server(self.member, MODES))
        syns = self.filter(self.member, *(f"{'ip6' if ':' in each else 'ip'} saddr {each} tcp flags syn counter" for each in SOURCES))
        # Each pool has checks of its own, so this many arrive without a wait of minutes.
        for number in range(MAXRETRY + 1):
            self.ssh_service(f"ssh{number}-", SSH + number)
        until("enough path checks for a ban", lambda: min(syns()) > MAXRETRY, interval=1)
        self.await_logs(server)
        self.assertEqual([], [line for line in server.log() if FAR.v4 not in line])
        for mode in MODES:
            self.assertEqual({FAR.v4}, set(server.events(mode, "Found")))
            self.assertEqual([], server.events(mode, "Ban"))
        cluster.await_healthy()

    def test_exempt_nodes_are_not_banned_for_a_monitor_with_steps(self) -> None:
        server = self.enterContext(ssh.server(self.member, ["aggressive"], exempt=OWN_ADDRESSES + SOURCES))
        targets = self.service("ssh", SSH, [self.member], SSH, monitor=GREETING)
        until("enough probes for a ban", lambda: min(map(server.events("aggressive", "Ignore").count, OWN_ADDRESSES)) > MAXRETRY)
        self.assertEqual([], server.events("aggressive", "Ban"))
        self.assertEqual(OWNER_SOURCES, tuple(server.log_in(NEAR, target) for target in targets))

    def test_clients_avoid_a_stopped_sshd_behind_an_icmp_monitor(self) -> None:
        self.enterContext(ssh.server(self.member, []))
        stopped = self.host("stopped", LAN, 34)
        with servers.running(stopped, SSH, "exec /usr/sbin/sshd -D"):
            targets = self.service("ssh", SSH, [self.member, stopped], SSH, monitor=ICMP)

        def connect_all() -> bool:
            for target in targets * REQUESTS:
                traffic.connect(NEAR, target, traffic.TCP).close()
            return True

        self.assertRaises(ConnectionRefusedError, connect_all)
        with self.timed("avoided"):
            until("all connections to reach the other member", connect_all, interval=1)
        for finding in self.await_findings("path-blocked", len(NODES) * len(targets)):
            self.assertIn(stopped.name, finding["problem"])

    def test_ban_that_a_client_causes_is_reported_and_moves_the_vips(self) -> None:
        server = self.enterContext(ssh.server(self.member, ["normal"]))
        targets = self.ssh_service()
        self.assertEqual(OWNER_SOURCES, tuple(server.log_in(NEAR, target) for target in targets))
        for target in targets * MAXRETRY:
            server.fail_login(FAR, target)
        until("the bans", lambda: set(server.events("normal", "Ban")) == set(OWNER_SOURCES))
        with self.timed("moved"):
            self.await_failover(N2, *VIPS)
        for target in targets:
            self.assertIn(server.log_in(NEAR, target), set(SOURCES) - set(OWNER_SOURCES))
        for command in "status", "doctor":
            output = lbctl(f"{command} || true")
            for source in OWNER_SOURCES:
                self.assertRegex(output, rf"{self.member.name}.*{source}\b")

    def test_exempt_source_addresses_are_not_banned(self) -> None:
        server = self.enterContext(ssh.server(self.member, MODES, exempt=OWN_ADDRESSES + SOURCES))
        targets = self.ssh_service()
        for target in targets * (MAXRETRY + 1):
            server.fail_login(FAR, target)
        self.await_logs(server)
        for mode in MODES:
            self.assertGreater(min(server.events(mode, "Ignore").count(source) for source in OWNER_SOURCES), MAXRETRY)
            self.assertEqual([], server.events(mode, "Ban"))
        self.assertEqual(OWNER_SOURCES, tuple(server.log_in(NEAR, target) for target in targets))
        cluster.await_healthy()
