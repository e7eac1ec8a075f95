"""The hosts, which share one link, and its partitions."""

import contextlib
from collections.abc import Iterator

from nsrig.hosts import BALANCERS, GATEWAYS, LAN, Host, add_router, attach
from nsrig.system import WORK, run

VIP = "10.20.0.50"
# It runs etcd, and no partition cuts it off.
ROUTER = Host("router", LAN, 1)
LEADER, _, OWNER = BALANCERS
DB1, DB2 = SERVERS = Host("db1", LAN, 21), Host("db2", LAN, 22)
PROXY, MINORITY_PROXY = PROXIES = Host("h1", LAN, 31), Host("h2", LAN, 32)
CLIENT, MINORITY_CLIENT = CLIENTS = Host("c1", LAN, 41), Host("c2", LAN, 42)
MINORITY = OWNER, DB1, MINORITY_PROXY, MINORITY_CLIENT


def create() -> None:
    add_router(LAN)
    hosts = [Host("", LAN, 2), *BALANCERS, *SERVERS, *PROXIES, *CLIENTS]
    for host in hosts:
        attach(host)
    # MariaDB looks up the name of every client.
    (WORK / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{host.v4} host{host.number}\n" for host in hosts + GATEWAYS))
    run("mount", "--bind", "hosts", "/etc/hosts")


@contextlib.contextmanager
def partition(*hosts: Host) -> Iterator[None]:
    """Separates these hosts from the others."""
    links = "{ %s }" % ", ".join(f'"to-{host.name}"' for host in hosts)
    table = f"table bridge without_{hosts[0].name}"
    rules = f"iifname {links} oifname != {links} drop; iifname != {links} oifname {links} drop"
    run("nft", f"{table} {{ chain forward {{ type filter hook forward priority 0; {rules}; }}; }}", host=ROUTER.name)
    yield
    run("nft", f"delete {table}", host=ROUTER.name)
