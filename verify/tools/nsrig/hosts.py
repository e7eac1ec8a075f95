"""Hosts on dual-stack networks around one router."""

from dataclasses import dataclass

from nsrig.system import run

LAN = 20


@dataclass(frozen=True)
class Host:
    name: str
    network: int
    number: int

    @property
    def v4(self) -> str:
        return f"10.{self.network}.0.{self.number}"

    @property
    def v6(self) -> str:
        return f"fd00:{self.network}::{self.number}"


BALANCERS = [Host(f"n{i}", LAN, 10 + i) for i in (1, 2, 3)]
GATEWAYS = [Host(f"n{i}", LAN, 13 + i) for i in (1, 2, 3)]


def ip(host: str, *commands: str) -> None:
    run("ip", "-batch", "-", host=host, stdin="\n".join(commands) + "\n")


def add_namespace(name: str) -> None:
    if name:
        run("ip", "netns", "add", name)
    run("sysctl", "-w", "net.ipv6.conf.default.accept_dad=0", host=name)
    ip(name, "link set lo up")


def enable_routing(host: str) -> None:
    run("sysctl", "-w", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1", host=host)


def addresses(host: Host, interface: str) -> list[str]:
    return [f"address add {host.v4}/16 dev {interface}", f"address add {host.v6}/64 dev {interface} nodad"]


def attach(host: Host) -> None:
    router = Host("router", host.network, 1)
    port = f"to-{host.name or 'client'}"
    add_namespace(host.name)
    ip(host.name, f"link add eth0 type veth peer name {port} netns router", "link set eth0 up", *addresses(host, "eth0"),
       f"route add default via {router.v4}", f"route add ::/0 via {router.v6}")
    ip("router", f"link set {port} master net{host.network} up")


def add_router(*networks: int) -> None:
    add_namespace("router")
    enable_routing("router")
    for network in networks:
        ip("router", f"link add net{network} address 02:00:00:00:00:{network} type bridge", f"link set net{network} up",
           *addresses(Host("router", network, 1), f"net{network}"))
