"""Fails on a late write through quorumlb, or if it loses more sessions than HAProxy."""

import argparse
import statistics
import sys
import time

from dbrig import balancers, events, manual, network
from dbrig.balancers import OURS, PEER
from dbrig.databases import DATABASES, MARIADB
from dbrig.network import DB1, SERVERS
from dbrig.trial import Result, Trial
from nsrig import cluster
from nsrig.hosts import BALANCERS
from nsrig.system import WORK, run, until

EVENTS = {event.__name__: event for event in (*events.WITH_REPLICA, *events.WITH_TWO_PRIMARIES)}
RECIPES = "mariadb_recipes"


def log(message: str) -> None:
    print(time.strftime("%T"), message, file=sys.stderr)


def check_mariadb_recipes() -> list[str]:
    """Runs the default check and both recipes against both servers, and returns the failures. Only aborted connects can block a host."""
    def counter(name: str) -> list[int]:
        return [int(MARIADB.sql(server, f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1]) for server in SERVERS]

    def warnings() -> set[str]:
        return {line for server in SERVERS for line in (WORK / f"mariadb-{server.name}.log").read_text().splitlines() if "[Note]" not in line}

    earlier = warnings()
    balancers.create_service(MARIADB, "plain", MARIADB.port, SERVERS, "--monitor", "tcp")
    until("the default check to pass", lambda: balancers.serving("plain") == {server.name for server in SERVERS})
    run("lbctl", "service", "delete", "plain")
    for check, healthy in (manual.mariadb_check(), SERVERS), (manual.primary_check(MARIADB.name), (DB1,)):
        balancers.create_service(MARIADB, "recipe", MARIADB.port, SERVERS, *check)
        enough = max(counter("Connections")) + 15
        until("probes from all nodes", lambda: min(counter("Connections")) > enough, interval=2)
        until("the expected servers to pass", lambda: balancers.serving("recipe") == {server.name for server in healthy})
        run("lbctl", "service", "delete", "recipe")
    return [*sorted(warnings() - earlier), *(f"MariaDB counts {name}" for name in ("Aborted_connects", "Aborted_clients") if any(counter(name)))]


def cells(results: list[Result]) -> str:
    outage = statistics.median(each.outage for each in results)
    return f"{sum(each.late_writes for each in results)} | {sum(each.lost_sessions for each in results)} | {outage:.1f}"


def compare(names: list[str], rounds: int) -> list[str]:
    """Prints the table, and returns the failures."""
    balancers.start()
    failures = []
    writable = [DB1]
    print("| Event | Database |" + "".join(f" {name}: late writes | Lost sessions | Outage, s |" for name in balancers.NAMES))
    print("|---" * 8 + "|")
    for name in names:
        event = EVENTS[name]
        if event in events.WITH_TWO_PRIMARIES and len(writable) == 1:
            for database in DATABASES:
                database.detach(next(server for server in SERVERS if server not in writable))
            writable = list(SERVERS)
        results = []
        for _ in range(rounds):
            log(name)
            trial = Trial(writable)
            results.append(trial.run(event))
            if len(writable) == 1:
                writable = [trial.primary]
        for database in DATABASES:
            ours, peer = ([each[database, balancer] for each in results] for balancer in (OURS, PEER))
            print(f"| {event.__doc__} | {database.name} | {cells(ours)} | {cells(peer)} |")
            if any(each.late_writes for each in ours):
                failures.append(f"{name}: {database.name} accepted late writes through quorumlb")
            if any(our.lost_sessions > their.lost_sessions for our, their in zip(ours, peer)):
                failures.append(f"{name}: quorumlb lost {database.name} sessions that HAProxy kept")
    return failures


def main() -> None:
    known = [RECIPES, *EVENTS]
    parser = argparse.ArgumentParser(prog="rig", description=__doc__)
    parser.add_argument("--rounds", type=int, default=1, choices=range(1, 21), metavar="1..20", help="repetitions of each event; default: 1")
    parser.add_argument("--lbnode", nargs=2, metavar=("NODE", "PATH"), help="start with an earlier release, and upgrade all other nodes")
    parser.add_argument("events", nargs="*", default=known, metavar="EVENT", help=f"{', '.join(known)}; default: all")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.events if name not in known]:
        parser.error(f"unknown event {unknown[0]}; choose from {', '.join(known)}")
    log(f"starting the databases and quorumlb; logs: {WORK}")
    network.create()
    for database in DATABASES:
        database.start()
    old_node, lbnode = arguments.lbnode or ("", "lbnode")
    cluster.start(lbnode)
    for node in BALANCERS:
        if old_node not in ("", node.name):
            cluster.restart_controller(node)
    balancers.await_convergence()
    failures = []
    if RECIPES in arguments.events:
        log(RECIPES)
        failures += check_mariadb_recipes()
    if names := [name for name in EVENTS if name in arguments.events]:
        failures += compare(names, arguments.rounds)
    log("\n  ".join(["FAILED", *failures]) if failures else "passed")
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main()
