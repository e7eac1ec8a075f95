"""The forwarders that use the kernel's network stack: plain routing, nftables, nginx and HAProxy."""

import os
import signal
import socket
import time

from lab import (
    BALANCER, BALANCER_ADDRESS, BULK, CLIENT_ADDRESS, CLIENT_MAC, DIRECTORY, FORWARDER_CORE, FRAME_SOURCES, MEMBER_WEB, SEGMENTS, UPLINK,
    VIP, WEB, BenchError, Lab, nginx_files, run,
)


class Forwarder:
    """A contender. `name` is for the command line, `label` for the table."""

    name: str
    label: str
    kernel = False  # uses the kernel's network stack, so offloads may be on
    frames = True  # forwards individual packets, so raw frames can be counted
    target, port = VIP, WEB
    bulk_target, bulk_port = VIP, BULK
    has_weights = True  # supports member weights

    def start(self, lab: Lab) -> None:
        """Starts forwarding. The lab stops the processes."""
        raise NotImplementedError

    def change(self, weights: list[int | None]) -> None:
        """Sets the member weights, in member order. None removes the member."""
        raise NotImplementedError

    def cpu_seconds(self) -> float | None:
        """Returns the CPU time of its processes so far, or None if it has none."""
        return None

    def cpu_seconds_since(self, before: float | None) -> float | None:
        """Returns the CPU time used since cpu_seconds() returned `before`."""
        now = self.cpu_seconds()
        return None if before is None or now is None else now - before


def addresses(vip_local: bool) -> None:
    """Configures the addresses and neighbours in the balancer's namespace."""
    for port, own in [(UPLINK, BALANCER_ADDRESS), *((at.port, at.own_address) for at in SEGMENTS)]:
        run("ip", "address", "add", f"{own}/24", "dev", port, namespace=BALANCER)
    run("ip", "neigh", "add", CLIENT_ADDRESS, "lladdr", CLIENT_MAC, "nud", "permanent", "dev", UPLINK, namespace=BALANCER)
    run("ip", "route", "add", FRAME_SOURCES, "via", CLIENT_ADDRESS, namespace=BALANCER)
    for at in SEGMENTS:
        run("ip", "neigh", "add", at.address, "lladdr", at.mac, "nud", "permanent", "dev", at.port, namespace=BALANCER)
    if vip_local:
        run("ip", "address", "add", f"{VIP}/32", "dev", "lo", namespace=BALANCER)
    else:
        run("sysctl", "-qw", "net.ipv4.ip_forward=1", namespace=BALANCER)


class Routing(Forwarder):
    """No load balancer: the client connects to one member. This is the upper bound for client and members."""

    name, label, kernel = "route", "none (routed to one member)", True
    target, port = SEGMENTS[0].address, MEMBER_WEB
    bulk_target = SEGMENTS[0].address

    def start(self, lab: Lab) -> None:
        addresses(vip_local=False)


class Nft(Forwarder):
    name, label, kernel = "nft", "nft DNAT", True

    def start(self, lab: Lab) -> None:
        addresses(vip_local=False)
        members = ", ".join(f"{i} : {at.address}" for i, at in enumerate(SEGMENTS))
        rule = f"iifname {UPLINK} ip daddr {VIP} tcp dport"
        run("nft", "-f", "-", namespace=BALANCER, stdin=f"""
            table ip bench {{ chain pre {{ type nat hook prerouting priority dstnat;
              {rule} {WEB} dnat to jhash ip saddr . tcp sport mod {len(SEGMENTS)} map {{ {members} }} : {MEMBER_WEB};
              {rule} {BULK} dnat to {SEGMENTS[0].address} : {BULK}; }}
            }}""")


class Nginx(Forwarder):
    name, label, kernel, frames = "nginx", "nginx stream", True, False

    def start(self, lab: Lab) -> None:
        addresses(vip_local=True)
        self.process = lab.start(BALANCER, FORWARDER_CORE, "nginx", *self._configure([1] * len(SEGMENTS)))

    def _configure(self, weights: list[int | None]) -> list[str]:
        servers = " ".join(f"server {at.address}:{MEMBER_WEB} weight={weight};" for at, weight in zip(SEGMENTS, weights) if weight)
        stream = f"""stream {{ upstream web {{ {servers} }} upstream bulk {{ server {SEGMENTS[0].address}:{BULK}; }}
            server {{ listen {VIP}:{WEB} backlog=8192; proxy_pass web; }} server {{ listen {VIP}:{BULK}; proxy_pass bulk; }} }}"""
        return nginx_files("nginx", stream, modules="load_module /usr/lib/nginx/modules/ngx_stream_module.so;")

    def change(self, weights: list[int | None]) -> None:
        self._configure(weights)
        os.kill(int((DIRECTORY / "nginx.pid").read_text()), signal.SIGHUP)
        time.sleep(0.5)


class Haproxy(Forwarder):
    name, label, kernel, frames = "haproxy", "haproxy TCP", True, False

    def start(self, lab: Lab) -> None:
        addresses(vip_local=True)
        servers = "\n".join(f"  server {at.port} {at.address}:{MEMBER_WEB}" for at in SEGMENTS)
        (DIRECTORY / "haproxy.cfg").write_text(f"""global
  nbthread 1
  maxconn 9000
  stats socket {DIRECTORY}/haproxy.sock level admin
defaults
  mode tcp
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen web
  bind {VIP}:{WEB} backlog 8192
  balance roundrobin
{servers}
listen bulk
  bind {VIP}:{BULK}
  server m1 {SEGMENTS[0].address}:{BULK}
""")
        lab.start(BALANCER, FORWARDER_CORE, "haproxy", "haproxy", "-db", "-f", DIRECTORY / "haproxy.cfg")

    def change(self, weights: list[int | None]) -> None:
        for at, weight in zip(SEGMENTS, weights):
            state = "maint" if weight is None else "ready" if weight else "drain"
            for order in [f"set server web/{at.port} state {state}", *([f"set server web/{at.port} weight {weight}"] if weight else [])]:
                self._order(order)

    def _order(self, order: str) -> None:
        with socket.socket(socket.AF_UNIX) as admin:
            admin.connect(str(DIRECTORY / "haproxy.sock"))
            admin.sendall(order.encode() + b"\n")
            refusal = admin.recv(4096).decode().strip()
        if refusal:
            raise BenchError(f"haproxy: {order}: {refusal}")
