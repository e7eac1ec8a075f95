"""Injects faults at a VIP's owner under traffic, and reports the outage and the connections that survive."""

import argparse
import contextlib
import itertools
import json
import math
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from balancers import Balancer, Keepalived, Quorumlb, on, wait_until
from faults import ALL_BALANCERS, CLEAN, EVENTS, KILLED_MEMBER, LASTING, Event, no_fault

RATE = 100
HELD = 100
# Traffic continues for this long after the fault. A failure in its last second means that the service has not recovered.
OBSERVED_SECONDS = 11
# The balancer reacts to the earlier fault meanwhile.
SETTLE_SECONDS = 3
CLIENT = ("docker", "exec", "-i", "quorumlb-client")
STOP_FILE = "/run/bench-vip-stop"
# Below the ephemeral ports. The random start avoids the connections that an earlier run has left open on a balancer.
FIRST_PORTS = itertools.islice(itertools.cycle(range(10000, 32000, HELD)), random.randrange(220), None)
GROUPS = {"clean": list(CLEAN), "lasting": list(LASTING)}


@dataclass
class Result:
    outage: float
    failed: int
    kept: int
    held: int


@dataclass
class Case:
    event: Event
    balancer: Balancer
    results: list[Result] = field(default_factory=list)


def outage(requests: list[dict[str, Any]]) -> float:
    """Returns the longest time without a response, or from the first failed request to the last; infinity without a recovery."""
    failed = [request["time"] for request in requests if "error" in request]
    completed = sorted(request["time"] + request["millis"] / 1000 for request in requests if "error" not in request)
    if len(completed) < 2:
        raise SystemExit("no request succeeded, even before the fault")
    if failed and max(failed) > max(request["time"] for request in requests) - 1:
        return math.inf
    gap = max(after - before for before, after in itertools.pairwise(completed))
    return float(max(gap, max(failed, default=0) - min(failed, default=0)))


def has_recovered(target: str) -> bool:
    check = subprocess.run([*CLIENT, "/opt/lab/connect", "--target", target, "--count", "40", "--timeout", "1"],
                           stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return check.returncode == 0 and KILLED_MEMBER in check.stdout


def requests_during(target: str, inject: Callable[[], object]) -> list[dict[str, Any]]:
    on("client", "rm", "-f", STOP_FILE)
    # The timeout is below TCP's first retransmission, so a request cannot succeed late.
    connect = [*CLIENT, "/opt/lab/connect", "--json", "--timeout", "0.9", "--target", target, "--rate", str(RATE),
               "--seconds", "120", "--until", STOP_FILE]
    # A full pipe would stall the client.
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(connect, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL):
            try:
                time.sleep(1.5 + random.random())  # a random phase of the heartbeats
                inject()
                time.sleep(OBSERVED_SECONDS)
            finally:
                on("client", "touch", STOP_FILE)
        output.seek(0)
        return [json.loads(line) for line in output]


def measure(event: Event, balancer: Balancer) -> Result:
    owner = balancer.prepare(event.on_leader)
    wait_until(f"{balancer.target} serves", lambda: has_recovered(balancer.target))
    port = next(FIRST_PORTS)
    hold = [*CLIENT, "/opt/lab/hold", "--json", "--timeout", "3", "--target", balancer.target, "--source-ports", f"{port}-{port + HELD - 1}"]
    with subprocess.Popen(hold, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as held, contextlib.ExitStack() as faults:
        assert held.stdin and held.stdout
        opened = json.loads(held.stdout.readline())["answers"]
        if len(opened) != HELD:
            raise SystemExit(f"only {len(opened)} of {HELD} connections opened before the fault")
        faults.enter_context(event.earlier_fault(balancer, owner))
        if event.earlier_fault is not no_fault and isinstance(balancer, Quorumlb):
            time.sleep(SETTLE_SECONDS)
        if not balancer.owns(owner):
            raise SystemExit(f"the VIP left {owner} before the fault")
        requests = requests_during(balancer.target, lambda: faults.enter_context(event.fault(balancer, owner)))
        held.stdin.write("\n")
        held.stdin.flush()
        kept = json.loads(held.stdout.readline())["answers"]
    return Result(outage(requests), sum("error" in request for request in requests), len(kept),
                  sum(member != event.dead_member for member in opened.values()))


def row(case: Case, results: list[Result]) -> str:
    outages = [result.outage for result in results]
    times = [f"{seconds:.2f}" if math.isfinite(seconds) else f"over {OBSERVED_SECONDS - 1}"
             for seconds in (statistics.median(outages), max(outages))]
    return (f"| {case.event.title} | {case.balancer.name} | {' | '.join(times)} | {statistics.median(result.failed for result in results):.0f} "
            f"| {sum(result.kept for result in results)} of {sum(result.held for result in results)} |")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench-vip", description=__doc__)
    parser.add_argument("--rounds", type=int, choices=range(1, 21), default=3, metavar="1..20", help="measurements per row (default: 3)")
    parser.add_argument("--events", nargs="+", choices=[*GROUPS, *EVENTS], default=list(GROUPS), metavar="EVENT",
                        help="; ".join(f"{group}, or some of {', '.join(names)}" for group, names in GROUPS.items()) + " (default: all)")
    parser.add_argument("--balancers", nargs="+", choices=ALL_BALANCERS, metavar="NAME", help="%(choices)s (default: depends on the event)")
    return parser.parse_args()


def main() -> int:
    options = arguments()
    balancers: dict[str, Balancer] = {
        "source_nat": Quorumlb("source_nat", "172.30.0.50", 80),
        "direct": Quorumlb("direct", "172.30.0.51", 8081),
        "keepalived": Keepalived("keepalived, default timers", "tracking"),
        "keepalived-fast": Keepalived("keepalived, fast timers", "fast", group=1),
    }
    events = [EVENTS[name] for chosen in options.events for name in GROUPS.get(chosen, [chosen])]
    cases = [Case(event, balancers[name]) for event in events for name in options.balancers or event.balancers]
    with contextlib.ExitStack() as running:
        for balancer in {case.balancer for case in cases}:
            if isinstance(balancer, Keepalived):
                running.callback(balancer.stop)
                balancer.start()
        for case in cases * options.rounds:
            try:
                case.results.append(measure(case.event, case.balancer))
                print(row(case, case.results[-1:]), file=sys.stderr, flush=True)
            except (SystemExit, subprocess.CalledProcessError) as error:
                print(f"bench-vip: skipped '{case.event.title}' for {case.balancer.name}: {error} {getattr(error, 'stderr', '')}", file=sys.stderr)
    print("| Event | Load balancer | Median outage, s | Longest, s | Median failed connections | Open connections kept |")
    print("|---" * 6 + "|")
    print("\n".join(row(case, case.results) for case in cases if case.results))
    return 0 if all(len(case.results) == options.rounds for case in cases) else 1


if __name__ == "__main__":
    sys.exit(main())
