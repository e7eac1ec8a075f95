"""Takes a VIP from its owner under traffic, and reports the outage and the connections that survive."""

import argparse
import contextlib
import json
import random
import statistics
import subprocess
import sys
import time
from dataclasses import dataclass, field

from balancers import Balancer, Keepalived, Quorumlb, link_of, unplugged

RATE = 100
TRAFFIC_SECONDS = 9
HELD = 100
CLIENT = ("docker", "exec", "-i", "quorumlb-client")
FOLLOWER_LOST, LEADER_LOST, MOVED = "owner lost", "owner lost, Raft leader", "planned move"


@dataclass
class Case:
    event: str
    balancer: Balancer
    outages: list[float] = field(default_factory=list)
    kept: int = 0


def longest_gap(output: str, end: float) -> float:
    """Returns the longest time without a completed request."""
    results = [json.loads(line) for line in output.splitlines()]
    completed = sorted([result["time"] + result["millis"] / 1000 for result in results if "error" not in result] + [end])
    if len(completed) < 2:
        raise SystemExit("bench-vip: no request succeeded, even before the fault")
    return float(max(after - before for before, after in zip(completed, completed[1:])))


def measure(case: Case, first_port: int) -> None:
    target = case.balancer.target
    owner = case.balancer.prepare(on_leader=case.event == LEADER_LOST)
    link = link_of(owner)
    hold = [*CLIENT, "/opt/lab/hold", "--json", "--timeout", "5", "--target", target, "--source-ports", f"{first_port}-{first_port + HELD - 1}"]
    # The timeout is below TCP's first retransmission, so a request cannot succeed late.
    connect = [*CLIENT, "/opt/lab/connect", "--json", "--timeout", "0.9", "--target", target, "--rate", str(RATE), "--seconds", str(TRAFFIC_SECONDS)]
    with subprocess.Popen(hold, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as held, contextlib.ExitStack() as fault:
        assert held.stdin and held.stdout
        opened = json.loads(held.stdout.readline())["answers"]
        if len(opened) != HELD:
            raise SystemExit(f"bench-vip: {case.balancer.name} accepted only {len(opened)} of {HELD} connections before the fault")
        with subprocess.Popen(connect, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as traffic:
            end = time.time() + TRAFFIC_SECONDS
            time.sleep(1.5 + random.random())  # a random phase of the heartbeats
            if case.event == MOVED:
                case.balancer.move(owner)
            else:
                fault.enter_context(unplugged(link))
            case.outages.append(longest_gap(traffic.communicate()[0], end))
        held.stdin.write("\n")
        held.stdin.flush()
        case.kept += len(json.loads(held.stdout.readline())["answers"])


def report(cases: list[Case]) -> None:
    print("| Event | Load balancer | Median outage, s | Longest, s | Connections kept |\n|---|---|---|---|---|")
    for case in cases:
        print(f"| {case.event} | {case.balancer.name} | {statistics.median(case.outages):.2f} | {max(case.outages):.2f} "
              f"| {case.kept} of {HELD * len(case.outages)} |")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench-vip", description=__doc__)
    parser.add_argument("--rounds", type=int, choices=range(1, 21), default=7, metavar="1..20", help="measurements per row (default: 7)")
    rounds = parser.parse_args().rounds
    source_nat, direct, keepalived = Quorumlb("source_nat", "172.30.0.50", 80), Quorumlb("direct", "172.30.0.51", 8081), Keepalived()
    cases = [
        Case(FOLLOWER_LOST, source_nat), Case(FOLLOWER_LOST, direct), Case(FOLLOWER_LOST, keepalived), Case(LEADER_LOST, source_nat),
        Case(MOVED, source_nat), Case(MOVED, direct), Case(MOVED, keepalived),
    ]
    try:
        keepalived.start()
        for number, case in enumerate(cases * rounds):
            measure(case, 10000 + number * HELD)
            print(f"{case.event}, {case.balancer.name}: {case.outages[-1]:.2f} s", file=sys.stderr, flush=True)
    finally:
        keepalived.stop()
    report(cases)


if __name__ == "__main__":
    main()
