"""The network of the installation guide. A host has the same last number in both address families.

    far .10, be3 .23, be4 .24, sender .30        198.51.100.0/24, 2001:db8:1::/64
                     |
                  router .1
                     |
    n1 .11, n2 .12, n3 .13, be1 .21, be2 .22, near .100        192.0.2.0/24, 2001:db8::/64
"""

import ipaddress
import json
import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from kernelrig.system import STATE, namespace, run

# The namespace of the bridges.
SWITCHES = "switches"
LINK_DELAY = "100us"
ETH_P_ALL, SO_RCVBUFFORCE = 3, 33
# Holds another IPv4 prefix for the nodes' subnet, if a job needs more addresses.
LAN_PREFIX = STATE / "lan-prefix"


@dataclass(frozen=True)
class Subnet:
    bridge: str
    prefix4: str
    prefix6: str

    def v4(self, number: int) -> str:
        return str(ipaddress.ip_network(self.prefix4)[number])

    def v6(self, number: int) -> str:
        return f"{self.prefix6.partition('/')[0]}{number}"

    def both(self, number: int) -> tuple[str, str]:
        return self.v4(number), self.v6(number)

    def create(self) -> None:
        with namespace(SWITCHES):
            run("ip", "link", "add", self.bridge, "up", "type", "bridge")


LAN = Subnet("lan", LAN_PREFIX.read_text() if LAN_PREFIX.exists() else "192.0.2.0/24", "2001:db8::/64")
REMOTE = Subnet("remote", "198.51.100.0/24", "2001:db8:1::/64")


@dataclass(frozen=True)
class Host:
    """A network namespace with one interface, eth0, and Linux's default settings."""

    name: str
    subnet: Subnet
    number: int

    @property
    def v4(self) -> str:
        return self.subnet.v4(self.number)

    @property
    def v6(self) -> str:
        return self.subnet.v6(self.number)

    @property
    def mac(self) -> str:
        return f"02:00:00:00:00:{self.number:02x}"

    def run(self, *command: str, stdin: str = "", exit_code: int = 0) -> str:
        with namespace(self.name):
            return run(*command, stdin=stdin, exit_code=exit_code)

    def shell(self, command: str, stdin: str = "", exit_code: int = 0) -> str:
        """Runs a shell command, which also sees this host's interfaces in /sys."""
        return run(*self.entry(), "sh", "-c", command, stdin=stdin, exit_code=exit_code)

    def entry(self) -> list[str]:
        """Returns the prefix that runs a command on this host."""
        return ["ip", "netns", "exec", self.name]

    def ip(self, *commands: str) -> None:
        self.run("ip", "-batch", "-", stdin="\n".join(commands) + "\n")

    def socket(self, address: str, kind: int) -> socket.socket:
        """Returns a socket of this host, in the family of the address."""
        with namespace(self.name):
            return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)

    @contextmanager
    def capture(self) -> Iterator[list[bytes]]:
        """After the block, the list has the headers of the frames that eth0 has sent and received in it."""
        frames: list[bytes] = []
        with namespace(self.name):
            tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK)
        with tap:
            tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
            tap.bind(("eth0", ETH_P_ALL))
            yield frames
            with suppress(BlockingIOError):
                while True:
                    frames.append(tap.recv(128))

    def neighbour(self, address: str) -> str:
        """Returns the MAC address that this host has cached for an address, or an empty string."""
        entries = json.loads(self.run("ip", "-json", "neighbour", "show", address))
        return str(entries[0].get("lladdr", "")) if entries else ""

    def plug(self) -> None:
        """Connects eth0. The first router of the subnet is the default route, unless this host is that router."""
        self.connect("eth0", self.subnet, self.number)
        self.ip("link set lo up", *(f"route add default via {router}" for router in self.subnet.both(1) if self.number != 1))

    def connect(self, interface: str, subnet: Subnet, number: int) -> None:
        """Adds an interface. Its link delays frames by 100 microseconds, and its offloads are on."""
        if not Path("/run/netns", self.name).exists():
            run("ip", "netns", "add", self.name)
        port = f"{self.name}-{interface}"
        with namespace(SWITCHES):
            run("ip", "link", "add", port, "master", subnet.bridge, "up", "type", "veth", "peer", "name", interface, "netns", self.name)
            run("tc", "qdisc", "add", "dev", port, "root", "netem", "delay", LINK_DELAY, "limit", "100000")
        self.ip(f"link set {interface} address {self.mac} up",
                f"address add {subnet.v4(number)}/{subnet.prefix4.partition('/')[2]} dev {interface}",
                f"address add {subnet.v6(number)}/64 dev {interface} nodad")

    def delay(self, time: str) -> None:
        """Sets the delay of the frames to eth0."""
        with namespace(SWITCHES):
            run("tc", "qdisc", "change", "dev", f"{self.name}-eth0", "root", "netem", "delay", time, "limit", "100000")

    @contextmanager
    def small_mtu(self, size: int) -> Iterator[None]:
        """During the block, the switch's port drops larger IP packets in both directions, and sends no ICMP error."""
        rules = "; ".join(f"{direction} {self.name}-eth0 meta length > {size} drop" for direction in ("iifname", "oifname"))
        with namespace(SWITCHES):
            run("nft", f"table bridge mtu {{ chain frames {{ type filter hook forward priority 0; {rules}; }}; }}")
        try:
            yield
        finally:
            with namespace(SWITCHES):
                run("nft", "delete table bridge mtu")

    @contextmanager
    def jumbo_frames(self) -> Iterator[None]:
        """During the block, eth0 and its port on the switch have an MTU of 9,000."""
        def set_mtu(size: int) -> None:
            self.ip(f"link set eth0 mtu {size}")
            with namespace(SWITCHES):
                run("ip", "link", "set", f"{self.name}-eth0", "mtu", str(size))

        set_mtu(9000)
        try:
            yield
        finally:
            set_mtu(1500)

    def isolate(self) -> None:
        """Makes the host as silent as a power loss does."""
        with namespace(SWITCHES):
            run("ip", "link", "set", f"{self.name}-eth0", "nomaster")

    def rejoin(self) -> None:
        """Reverts `isolate`."""
        with namespace(SWITCHES):
            run("ip", "link", "set", f"{self.name}-eth0", "master", self.subnet.bridge)

    def unplug(self) -> None:
        with namespace(SWITCHES):
            run("ip", "link", "delete", f"{self.name}-eth0")

    def remove(self) -> None:
        self.unplug()
        run("ip", "netns", "delete", self.name)

    def write_sysctl(self, path: str, value: str) -> None:
        with namespace(self.name):
            Path("/proc/sys", path).write_text(value)

    def forward(self) -> None:
        self.run("sysctl", "-w", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")


ROUTER = Host("router", LAN, 1)
NEAR = Host("near", LAN, 100)
FAR = Host("far", REMOTE, 10)
CLIENTS = (NEAR, FAR)
MEMBERS = (Host("be1", LAN, 21), Host("be2", LAN, 22))
REMOTE_MEMBERS = (Host("be3", REMOTE, 23), Host("be4", REMOTE, 24))
# Stands in for another cluster that sends its overflow.
SENDER = Host("sender", REMOTE, 30)
HOSTS = (ROUTER, *CLIENTS, *MEMBERS, *REMOTE_MEMBERS, SENDER)


def create() -> None:
    """Creates everything but the nodes."""
    # New namespaces would otherwise inherit the IPv4 settings of n1, which has the initial one.
    Path("/proc/sys/net/core/devconf_inherit_init_net").write_text("2")
    run("ip", "netns", "add", SWITCHES)
    with namespace(SWITCHES):
        Path("/proc/sys/net/ipv6/conf/default/disable_ipv6").write_text("1")
    LAN.create()
    REMOTE.create()
    for host in HOSTS:
        host.plug()
    ROUTER.connect("eth1", REMOTE, 1)
    ROUTER.forward()
