"""HAProxy runs on two nodes behind direct return, as in docs/configuration/proxy-pair.md."""

import socket
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from kernelrig import cluster, members, traffic
from kernelrig.cluster import lbctl
from kernelrig.network import CLIENTS, LAN, MEMBERS, NEAR, Host
from kernelrig.nodes import N1, N2, N3, NODES, Node
from kernelrig.scenario import REQUESTS, Scenario
from kernelrig.system import until
from kernelrig.test_floating import FIREWALL, receive
from kernelrig.traffic import PROTECTED_AFTER_SECONDS, UDP, Connection, Kind, Response

VIP4, VIP6 = VIPS = LAN.both(57)
TARGETS = [(vip, port) for vip in VIPS for port in (80, 443)]
PROXIES = (N2, N3)
HAPROXY = f"""
global
  maxconn 400
  log fd@3 format raw daemon
listen edge
  bind {','.join(f'{vip}:{port}' for vip, port in TARGETS)}
  log global
  log-format "%ci %fi %fp"
  option logasap
  timeout connect 5s
  timeout client 1h
  timeout server 1h
  server be1 {MEMBERS[0].v4}:{members.PORT}
"""
HOST_STATE = ("ip -brief address show dev lo; sysctl net.ipv4.conf.all.arp_ignore net.ipv4.conf.all.arp_announce; "
              "ip rule; ip -6 rule; tc filter show dev eth0 ingress | grep -c 'pref 739'; ls /var/lib/quorumlb | grep -c vips; true")


def proxy(response: Response) -> Node:
    """The server behind the proxies reports the address from which they connect."""
    return next(node for node in PROXIES if node.v4 == response.source)


def serving(clients: Iterable[Host] = CLIENTS) -> set[Node]:
    """Returns the proxies that get new connections, all of which must succeed."""
    return {proxy(traffic.request(client, target)) for client in clients for target in TARGETS for _ in range(REQUESTS // 3)}


def await_proxies(*nodes: Node) -> None:
    until(f"exactly {[node.name for node in nodes]} to serve", lambda: serving() == set(nodes), interval=0.5)


@contextmanager
def keeping(*nodes: Node) -> Iterator[None]:
    """Fails unless busy and idle connections through these proxies survive the block."""
    kinds = (Kind.BUSY, Kind.IDLE, Kind.WAITING) * 2
    opened = [Connection(client, target, kind) for client in CLIENTS for target in TARGETS for kind in kinds]
    kept = [each for each in opened if proxy(each.first) in nodes]
    for each in opened:
        if each not in kept:
            each.socket.close()
    with traffic.intact(kept), traffic.repeating([lambda: traffic.exchange([each for each in kept if each.kind == Kind.BUSY])]):
        time.sleep(PROTECTED_AFTER_SECONDS)
        yield


class NodeServers(Scenario):
    """Also requires that the hosts end as they began."""

    def setUp(self) -> None:
        before = [node.shell(HOST_STATE) for node in NODES]
        self.addCleanup(lambda: until("the hosts' former state", lambda: [node.shell(HOST_STATE) for node in NODES] == before))
        super().setUp()

    def start_proxies(self) -> None:
        for node in PROXIES:
            node.shell("cat > /etc/haproxy/haproxy.cfg; : > /var/log/haproxy.log", HAPROXY)
            until(f"HAProxy to bind the VIPs on {node.name}",
                  lambda: node.shell("systemctl start haproxy && systemctl enable haproxy && echo started"))
            self.addCleanup(self.stop_proxy, node)

    @staticmethod
    def stop_proxy(node: Node) -> None:
        (node.disk / "etc/haproxy.enabled").unlink()
        if node.running():
            node.shell("systemctl stop haproxy || true")

    def start_pair(self) -> None:
        for name, vip in ("edge4", VIP4), ("edge6", f"[{VIP6}]"):
            output = lbctl(f"service create {name} '{vip}:80,443' n2 n3 --forwarding direct --label app=edge --wait committed")
            self.assertNotIn("member-setup", output)
        self.start_proxies()
        self.await_pair()

    def await_pair(self) -> None:
        self.await_serving("edge4", "edge6")
        cluster.await_healthy()

    def assert_only_owner_answers(self, owner: Node) -> None:
        """A second response, or an ARP request from the VIP, would reach the neighbour table of the client."""
        with NEAR.capture() as frames:
            for host in NEAR, *PROXIES:
                host.ip("neighbour flush dev eth0")
            self.assertEqual(set(PROXIES), serving([NEAR]))
        claims = [frame for frame in frames if frame[12:14] == b"\x08\x06" and frame[28:32] == socket.inet_aton(VIP4)
                  or frame[20] == socket.IPPROTO_ICMPV6 and socket.inet_pton(socket.AF_INET6, VIP6) == frame[22:38]]
        self.assertEqual({(owner.mac, "0806"), (owner.mac, "86dd")}, {(frame[6:12].hex(":"), frame[12:14].hex()) for frame in claims})

    def test_proxies_log_the_clients_and_keep_them_through_vip_moves_and_dead_switches(self) -> None:
        self.start_pair()
        for node in PROXIES:
            node.shell("nft -f -", FIREWALL + "\n")
            self.addCleanup(node.shell, "nft delete table inet floating")
        with keeping(*PROXIES):
            for owner in N1, N3, N2:
                cluster.move(owner, *VIPS)
                self.assert_only_owner_answers(owner)
                self.assertEqual(set(PROXIES), serving([N1]))
                for target in TARGETS:
                    self.assertTrue(traffic.echo(CLIENTS[1], target, 300_000))
            self.addCleanup(N3.shell, "systemctl start ovs-vswitchd")
            N3.shell("systemctl kill quorumlb-node ovs-vswitchd")
            time.sleep(10)
            self.assert_only_owner_answers(N2)
        for node in PROXIES:
            logged = {line.split()[0] for line in node.log("haproxy").splitlines()} - set(cluster.SOURCES)
            self.assertEqual({address for host in (*CLIENTS, N1) for address in (host.v4, host.v6)}, logged)

    def test_member_run_restarts_each_proxy_after_its_last_connection(self) -> None:
        self.start_pair()
        N1.shell("rm -rf /run/turns; mkdir /run/turns")
        command = "sh -c 'cd /run/turns; touch $LB_MEMBER; while [ -e $LB_MEMBER ]; do sleep 0.1; done'"
        background = self.enterContext(ThreadPoolExecutor(1))
        self.addCleanup(N1.shell, "rm -rf /run/turns")

        def request() -> None:
            for target in TARGETS:
                traffic.request(NEAR, target)
            time.sleep(0.2)

        with traffic.repeating([request]):
            with keeping(N2):
                run = background.submit(lbctl, f"member run -l app=edge --group-by name --idle-time 3s -- {command}")
                await_proxies(N3)
                time.sleep(15)
                self.assertFalse(N1.file("/run/turns/n2").exists())
            for node in PROXIES:
                turn = N1.file(f"/run/turns/{node.name}")
                until(f"the turn of {node.name}", turn.exists)
                node.shell("systemctl restart haproxy")
                turn.unlink()
            run.result()
        self.assertEqual(set(PROXIES), serving())

    def test_proxy_on_the_owner_is_served_after_its_interface_gets_another_mac_address(self) -> None:
        self.start_pair()
        cluster.move(N2, *VIPS)
        self.addCleanup(N2.ip, f"link set eth0 address {N2.mac}")
        # The kernel then announces the host's addresses, as it does in a bond failover.
        notify = "sysctl net.ipv4.conf.eth0.arp_notify={0} net.ipv6.conf.eth0.ndisc_notify={0}"
        N2.shell(notify.format(1))
        self.addCleanup(N2.shell, notify.format(0))
        for mac in "02:00:00:00:b0:0d", N2.mac:
            N2.ip(f"link set eth0 address {mac}")
            changed = time.monotonic()
            await_proxies(*PROXIES)
            print(f"[both proxies serve after {time.monotonic() - changed:.1f} s] ", end="")
            self.assertEqual([N2, N2], [cluster.owner(vip) for vip in VIPS])
            self.await_pair()
        self.assertNotIn("event=flows-outdated", N2.log("quorumlb-node"), "only the audit noticed the change")

    def lose_and_boot_owner(self, lose: Callable[[], None]) -> None:
        self.start_pair()
        cluster.move(N2, *VIPS)
        with keeping(N3):
            lose()
            lost = time.monotonic()
            await_proxies(N3)
            print(f"[all new connections succeed after {time.monotonic() - lost:.1f} s] ", end="")
            N2.power_on()
            self.await_pair()
        self.assertEqual(set(PROXIES), serving())

    def test_proxy_returns_by_itself_after_a_reboot(self) -> None:
        self.lose_and_boot_owner(N2.shut_down)

    def test_proxy_returns_by_itself_after_a_power_loss(self) -> None:
        self.lose_and_boot_owner(N2.power_off)

    def test_standby_serves_only_while_the_active_proxy_does_not(self) -> None:
        vips = (("edge4", VIP4, N3.v4), ("edge6", f"[{VIP6}]", f"[{N3.v6}]"))
        manifest = [
            "services:", *(f"- {{name: {name}, vip: '{vip}:80,443', members: [n2], forwarding: direct, "
                           f"whenEmpty: pool={name}-standby, guards: {{maxMoved: 100%}}}}" for name, vip, _ in vips),
            "pools:", *(f"- {{name: {name}-standby, forwarding: direct, monitor: tcp, onFailure: drain}}" for name, _, _ in vips),
            "members:", *(f"- {{name: n3, pool: {name}-standby, address: '{address}:80'}}" for name, _, address in vips)]
        lbctl("apply -f - --wait committed", "\n".join(manifest))
        self.start_proxies()
        self.await_pair()
        self.assertEqual({N2}, serving())
        N2.shell("systemctl stop haproxy")
        await_proxies(N3)
        with keeping(N3):
            N2.shell("systemctl start haproxy")
            await_proxies(N2)
        with keeping(N2):
            for name, _, _ in vips:
                lbctl(f"member drain {name}/n2")
            await_proxies(N3)

    def test_udp_servers_on_a_node_and_on_another_host(self) -> None:
        server = self.enterContext(N2.socket("::", UDP))
        server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        server.bind(("::", members.PORT))
        threading.Thread(target=receive, args=(N2, server), daemon=True).start()
        other = MEMBERS[1]
        for name, vip, address in ("dns4", VIP4, other.v4), ("dns6", VIP6, other.v6):
            lbctl(f"service create {name} {cluster.endpoint(vip, members.PORT)} n2 {address} "
                  "--forwarding direct --protocol udp --payload who --fragments on --wait committed")
            other.shell(lbctl(f"pool member-setup {name}"))
            self.addCleanup(other.ip, f"address delete {vip} dev lo")
        self.await_serving("dns4", "dns6")
        self.assertIn("lbctl member delete dns", lbctl("node remove n2", exit_code=1))
        for owner in N2, N3:
            cluster.move(owner, *VIPS)
            for vip, client in zip(VIPS, (NEAR.v4, NEAR.v6)):
                responses = [traffic.request(NEAR, (vip, members.PORT), UDP) for _ in range(REQUESTS)]
                self.assertEqual({(N2.name, client), (other.name, client)}, {(each.member, each.source) for each in responses})
                self.assertTrue(all(traffic.echo(NEAR, (vip, members.PORT), 4000, UDP) for _ in range(10)))
