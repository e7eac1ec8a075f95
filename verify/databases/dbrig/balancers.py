"""The services in quorumlb and in the two HAProxy instances."""

import csv
import socket

from dbrig import manual
from dbrig.databases import DATABASES, Database
from dbrig.network import DB1, DB2, LEADER, OWNER, PROXIES, SERVERS, VIP
from nsrig.cluster import call
from nsrig.hosts import Host
from nsrig.system import WORK, Daemon, run, until

OURS, PEER = NAMES = "quorumlb", "HAProxy"


def create_service(database: Database, name: str, port: int, servers: tuple[Host, ...], *options: str) -> None:
    members = (f"{server.name}={server.v4}:{database.port}" for server in servers)
    run("lbctl", "--timeout", "60s", "service", "create", name, f"{VIP}:{port}", *members, "--wait", "committed", *options)


def start() -> None:
    # The timers are those of Patroni's example. HAProxy uses one server at a time, and ends its sessions when the other takes over.
    lines = ["defaults", "mode tcp", "timeout connect 4s", "timeout check 5s", "timeout client 30m", "timeout server 30m",
             "default-server check inter 3s fall 3 rise 2 on-marked-down shutdown-sessions on-marked-up shutdown-backup-sessions"]
    for database in DATABASES:
        for pool, port, servers in (database.pool, database.port, SERVERS), (database.other_pool, database.other_port, (DB2,)):
            create_service(database, pool, port, servers, "--single-primary", *manual.primary_check(database.name))
            lines += [f"listen {pool}", f"bind :{port}", *database.haproxy_check()]
            lines += [f"server {server.name} {server.v4}:{database.port} {role}" for server, role in zip(servers, ("", "backup"))]
        # The events follow each other so closely that db1 would be held down.
        run("lbctl", "pool", "guards", database.pool, "--flap-limit", "0")
    for proxy in PROXIES:
        (WORK / f"{proxy.name}.cfg").write_text("\n".join(["global", "maxconn 500", f"stats socket /run/{proxy.name}.sock level admin", *lines, ""]))
        Daemon(proxy.name).start(proxy.name, "haproxy", "-db", "-f", f"{proxy.name}.cfg")


def _haproxy(proxy: Host, command: str) -> list[str]:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(f"/run/{proxy.name}.sock")
        connection.sendall(command.encode() + b"\n")
        return connection.makefile().readlines()


def _haproxy_up(proxy: Host, pool: str) -> set[str]:
    rows = csv.DictReader(_haproxy(proxy, f"show stat {pool} 4 -1"))
    return {row["svname"] for row in rows if row["status"] != "DOWN"}


def set_db1_state(proxy: Host, state: str) -> None:
    for database in DATABASES:
        _haproxy(proxy, f"set server {database.pool}/{DB1.name} state {state}")


def serving(pool: str) -> set[str]:
    return {status["member"]["name"] for status in call("ListMembers", {"pool": pool})["members"] if status.get("slots")}


def _up_on_all_nodes(pool: str) -> set[str]:
    return {status["member"]["name"] for status in call("ListMembers", {"pool": pool})["members"]
            if [each.get("health") for each in status["observations"]] == ["HEALTH_UP"] * 3}


def promote(server: Host) -> None:
    for database in DATABASES:
        until(f"the promotion of {server.name}", lambda: call("PromoteMember", {"pool": database.pool, "member": server.name}))


def move_listener(database: Database, pool: str) -> None:
    call("DeleteListener", {"name": database.pool})
    call("CreateListener", {"listener": {"name": database.pool, "vip": VIP, "protocol": "PROTOCOL_TCP", "port": database.port, "pool": pool}})


def await_convergence() -> None:
    until("the cluster to converge", lambda: call("GetClusterStatus").get("converged"))


def reset(writable: list[Host]) -> None:
    """Waits until both load balancers see these servers up and use the first, and the nodes have their usual roles."""
    names = {server.name for server in writable}
    for proxy in PROXIES:
        until("HAProxy", lambda: _haproxy(proxy, "show info"))
        set_db1_state(proxy, "ready")
    for database in DATABASES:
        until(f"HAProxy to see {names} up", lambda: all(_haproxy_up(proxy, database.pool) == names for proxy in PROXIES))
        until(f"the nodes to see {names} up", lambda: _up_on_all_nodes(database.pool) == names, interval=1)
        if not any(each["name"] == each["pool"] == database.pool for each in call("ListListeners")["listeners"]):
            move_listener(database, database.pool)
    until(f"{LEADER.name} to lead", lambda: call("TransferLeadership", {"to": LEADER.name}), interval=1)
    promote(writable[0])
    until("the gateway addresses to return", interval=1,
          probe=lambda: all(each["owner"] == each["node"] for each in call("ListSegments")["segments"][0]["gateways"]))
    until(f"{OWNER.name} to own the VIP", lambda: call("MoveVip", {"address": VIP, "node": OWNER.name}), interval=1)
    until("the primary to serve", lambda: all(serving(database.pool) == {writable[0].name} for database in DATABASES))
    await_convergence()
