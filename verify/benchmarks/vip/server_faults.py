"""Makes one of four servers fail under traffic, and reports the handshakes that fail and the slowest that succeeds."""

import argparse
import contextlib
import json
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field

from balancers import Balancer, Keepalived, Quorumlb, link_of, succeeds, unplugged, wait_until
from failover import CLIENT, has_recovered
from faults import KILLED_MEMBER, Fault, chaos, no_fault, standbys

TRAFFIC_SECONDS = 10
# Covers a client's third repetition of its SYN, after 7 s.
TIMEOUT_SECONDS = 8
# The owner notices meanwhile that it has lost the quorum.
SETTLE_SECONDS = 5


def on_server(script: str, duration: str = "10m") -> Fault:
    return lambda _, __: chaos(script, KILLED_MEMBER, duration=duration)


@contextlib.contextmanager
def unplug_standbys(balancer: Balancer, owner: str) -> Iterator[None]:
    one, other = standbys(balancer, owner)
    with unplugged(link_of(one)), unplugged(link_of(other)):
        time.sleep(SETTLE_SECONDS)
        yield


@dataclass(frozen=True)
class Event:
    title: str
    fault: Fault
    earlier_fault: Fault = no_fault


EVENTS = {
    "healthy": Event("is healthy", no_fault),
    "killed": Event("is killed", on_server("kill-member")),
    "restarted": Event("is restarted", on_server("kill-member", duration="1")),
    "unplugged": Event("is unplugged", on_server("unplug-member")),
    "hung": Event("hangs with a full accept queue", on_server("hang-member")),
    "no-quorum": Event("dies while two nodes are down", on_server("kill-member"), unplug_standbys),
}


@dataclass
class Result:
    """`broken` connections were established and then got no response. No TCP load balancer can repeat those."""
    connections: int
    failed: int
    broken: int
    slowest: float


@dataclass
class Case:
    event: Event
    rate: int
    balancer: Balancer
    results: list[Result] = field(default_factory=list)


def has_all_servers(balancer: Balancer) -> bool:
    """The repeated faults would keep the server out for minutes, as a flapping one."""
    if has_recovered(balancer.target):
        return True
    for pool in ("web", "web6"):
        succeeds("pool", "override", pool, "--guard", "flapping")
    return False


def measure(case: Case) -> Result:
    balancer = case.balancer
    owner = balancer.prepare(on_leader=False)
    wait_until(f"{balancer.target} serves", lambda: has_all_servers(balancer))
    connect = [*CLIENT, "/opt/lab/connect", "--json", "--timeout", str(TIMEOUT_SECONDS), "--target", balancer.target,
               "--rate", str(case.rate), "--seconds", str(TRAFFIC_SECONDS)]
    with tempfile.TemporaryFile("w+") as output, case.event.earlier_fault(balancer, owner):
        with subprocess.Popen(connect, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL) as client:
            time.sleep(1.5 + random.random())  # a random phase of the health checks
            with case.event.fault(balancer, owner):
                client.wait()
        output.seek(0)
        requests = [json.loads(line) for line in output]
    # HAProxy completes the handshake itself, so only the response shows when a server has accepted.
    served = [request["millis"] / 1000 for request in requests if "error" not in request]
    if not served:
        raise SystemExit(f"bench-vip: no connection to {balancer.target} succeeded")
    broken = sum("error" in request and request["connected"] for request in requests)
    return Result(len(requests), len(requests) - len(served) - broken, broken, max(served))


def row(case: Case, results: list[Result]) -> str:
    slowest = [result.slowest for result in results]
    return (f"| {case.event.title} | {case.rate:,} | {case.balancer.name} | {sum(result.connections for result in results):,} "
            f"| {sum(result.failed for result in results)} | {sum(result.broken for result in results)} "
            f"| {statistics.median(slowest):.2f} | {max(slowest):.2f} |")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench-vip --servers", description=__doc__)
    parser.add_argument("--rounds", type=int, choices=range(1, 21), default=3, metavar="1..20", help="measurements per row (default: 3)")
    parser.add_argument("--events", nargs="+", choices=EVENTS, default=list(EVENTS), metavar="EVENT", help="%(choices)s (default: all)")
    parser.add_argument("--rates", nargs="+", type=int, default=[100, 1000], metavar="N", help="connections per second (default: 100 1000)")
    parser.add_argument("--balancers", nargs="+", choices=["source_nat", "source_nat6", "haproxy"], default=["source_nat", "haproxy"],
                        metavar="NAME", help="%(choices)s (default: source_nat haproxy)")
    return parser.parse_args()


def main() -> None:
    options = arguments()
    haproxy = Keepalived()
    balancers: dict[str, Balancer] = {"source_nat": Quorumlb("source_nat", "172.30.0.50", 80),
                                      "source_nat6": Quorumlb("source_nat, IPv6", "fd00:1::50", 80), "haproxy": haproxy}
    cases = [Case(EVENTS[event], rate, balancers[name]) for event in options.events for rate in options.rates for name in options.balancers]
    with contextlib.ExitStack() as running:
        if "haproxy" in options.balancers:
            running.callback(haproxy.stop)
            haproxy.start()
        for case in cases * options.rounds:
            case.results.append(measure(case))
            print(row(case, case.results[-1:]), file=sys.stderr, flush=True)
    print("| One of four servers | Connections/s | Load balancer | Connections | Failed handshakes | Broken after the handshake "
          "| Slowest response, median, s | Longest, s |")
    print("|---" * 8 + "|")
    print("\n".join(row(case, case.results) for case in cases))


if __name__ == "__main__":
    main()
