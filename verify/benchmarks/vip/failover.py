"""Injects faults at a VIP's owner under traffic, and reports the outage and the connections that survive."""

import argparse
import concurrent.futures
import contextlib
import itertools
import json
import math
import os
import random
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import IO, Any

from balancers import Balancer, Keepalived, Quorumlb, add_failover_time, failover_time, on, wait_until
from faults import ALL_BALANCERS, CLEAN, EVENTS, KILLED_MEMBER, LASTING, PARTIAL, Event, no_fault

RATE = 100
HELD = 100
BUSY = 20
# Below TCP's first retransmission of a SYN.
LATE_SECONDS = 0.9
# The balancer reacts to the earlier fault meanwhile.
SETTLE_SECONDS = 3
CLIENT = ("docker", "exec", "-i", "quorumlb-client")
STOP_FILE = "/run/bench-vip-stop-"
# Longer than a failed request takes, and than the second in which a failure means no recovery.
RECOVERED_SECONDS = 2
# Below the ephemeral ports. The random start avoids the connections that an earlier run has left open on a balancer.
FIRST_PORTS = itertools.islice(itertools.cycle(range(10000, 32000, HELD)), random.randrange(220), None)
GROUPS = {"clean": list(CLEAN), "lasting": list(LASTING), "partial": list(PARTIAL)}


@dataclass
class BusySessions:
    """`stalled` is the total time of the rounds of requests that were late."""
    stalled: float = 0
    kept: int = 0


@dataclass
class Result:
    outage: float
    failed: int
    requests: int
    kept: int
    held: int
    busy: BusySessions | None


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


def finished_requests(output: IO[str]) -> list[dict[str, Any]]:
    """Reads the complete lines without moving the position at which the client writes."""
    written = os.pread(output.fileno(), os.fstat(output.fileno()).st_size, 0)
    return [json.loads(line) for line in written.split(b"\n")[:-1]]


def serves_again(requests: list[dict[str, Any]], injected: float) -> bool:
    disturbed = max([injected, *(request["time"] for request in requests if "error" in request)])
    served = [request["time"] for request in requests if request["time"] > disturbed]
    return bool(served) and max(served) - min(served) >= RECOVERED_SECONDS


def requests_during(event: Event, target: str, inject: Callable[[], object], quick: bool) -> tuple[list[dict[str, Any]], float]:
    """Returns the requests, and the time at which the fault was in place. A quick observation ends with the recovery."""
    stop_file = STOP_FILE + target
    on("client", "rm", "-f", stop_file)
    # A late request counts as failed.
    connect = [*CLIENT, "/opt/lab/connect", "--json", "--timeout", str(LATE_SECONDS), "--target", target, "--rate", str(RATE),
               "--seconds", "120", "--until", stop_file]
    if event.padding_bytes:
        connect += ["--path", "/?" + "x" * event.padding_bytes]
    # A full pipe would stall the client.
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(connect, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL):
            try:
                time.sleep(1.5 + random.random())  # a random phase of the heartbeats
                inject()
                injected = time.time()
                while time.time() < injected + event.observed_seconds and not (quick and serves_again(finished_requests(output), injected)):
                    time.sleep(0.25)
            finally:
                on("client", "touch", stop_file)
        return finished_requests(output), injected


def hold(target: str, count: int, timeout_seconds: int) -> subprocess.Popen[str]:
    port = next(FIRST_PORTS)
    command = [*CLIENT, "/opt/lab/hold", "--json", "--timeout", str(timeout_seconds), "--target", target,
               "--source-ports", f"{port}-{port + count - 1}"]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


@contextlib.contextmanager
def busy_sessions(target: str) -> Iterator[BusySessions]:
    """Sends a request on each of some open connections five times per second. The result is complete after the context."""
    sessions, ended = BusySessions(), threading.Event()
    with hold(target, BUSY, 60) as held:
        def repeat() -> None:
            assert held.stdin and held.stdout
            while not ended.wait(0.2):
                begun = time.monotonic()
                print(file=held.stdin, flush=True)
                sessions.kept = len(json.loads(held.stdout.readline())["answers"])
                if (seconds := time.monotonic() - begun) > LATE_SECONDS:
                    sessions.stalled += seconds

        assert held.stdout
        if len(json.loads(held.stdout.readline())["answers"]) != BUSY:
            raise SystemExit("not all busy sessions opened before the fault")
        thread = threading.Thread(target=repeat)
        thread.start()
        try:
            yield sessions
        finally:
            ended.set()
            thread.join()


def measure(event: Event, balancer: Balancer, quick: bool) -> Result:
    owner = balancer.prepare(event.on_leader)
    wait_until(f"{balancer.target} serves", lambda: has_recovered(balancer.target))
    with hold(balancer.target, HELD, 3) as held, contextlib.ExitStack() as faults:
        assert held.stdin and held.stdout
        opened = json.loads(held.stdout.readline())["answers"]
        if len(opened) != HELD:
            raise SystemExit(f"only {len(opened)} of {HELD} connections opened before the fault")
        faults.enter_context(event.earlier_fault(balancer, owner))
        if event.earlier_fault is not no_fault and isinstance(balancer, Quorumlb):
            time.sleep(SETTLE_SECONDS)
        if not balancer.owns(owner):
            raise SystemExit(f"the VIP left {owner} before the fault")
        # Entered before the fault and left after it, so that a stalled session can resume.
        busy = faults.enter_context(busy_sessions(balancer.target)) if event in PARTIAL.values() else None
        requests, injected = requests_during(event, balancer.target, lambda: faults.enter_context(event.fault(balancer, owner)), quick)
        held.stdin.write("\n")
        held.stdin.flush()
        kept = json.loads(held.stdout.readline())["answers"]
    failed = sum("error" in request for request in requests)
    exposed = sum("error" in request or request["time"] >= injected for request in requests)
    return Result(outage(requests), failed, exposed, len(kept),
                  sum(member != event.dead_member for member in opened.values()), busy)


def row(case: Case, results: list[Result]) -> str:
    outages = [result.outage for result in results]
    times = [f"{seconds:.2f}" if math.isfinite(seconds) else f"over {case.event.observed_seconds - 1}"
             for seconds in (statistics.median(outages), max(outages))]
    busy = [result.busy for result in results if result.busy]
    sessions = (f"{statistics.median(one.stalled for one in busy):.1f} | {sum(one.kept for one in busy)} of {BUSY * len(busy)}"
                if busy else "- | -")
    return (f"| {case.event.title} | {case.balancer.name} | {' | '.join(times)} | {statistics.median(result.failed for result in results):.0f} "
            f"| {sum(result.failed for result in results) / sum(result.requests for result in results):.1%} "
            f"| {sum(result.kept for result in results)} of {sum(result.held for result in results)} | {sessions} |")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench-vip", description=__doc__)
    parser.add_argument("--rounds", type=int, choices=range(1, 21), default=3, metavar="1..20", help="measurements per row (default: 3)")
    parser.add_argument("--events", nargs="+", choices=[*GROUPS, *EVENTS], default=list(GROUPS), metavar="EVENT",
                        help="; ".join(f"{group}, or some of {', '.join(names)}" for group, names in GROUPS.items()) + " (default: all)")
    parser.add_argument("--balancers", nargs="+", choices=ALL_BALANCERS, metavar="NAME", help="%(choices)s (default: depends on the event)")
    parser.add_argument("--quick", action="store_true",
                        help=f"measure quorumlb and each keepalived at the same time, and end {RECOVERED_SECONDS} s after the recovery; "
                             "has no effect on partial faults and stale-owner")
    add_failover_time(parser)
    return parser.parse_args()


def measure_in_turn(cases: list[Case], quick: bool) -> None:
    for case in cases:
        try:
            case.results.append(measure(case.event, case.balancer, quick))
            print(row(case, case.results[-1:]), file=sys.stderr, flush=True)
        except (SystemExit, subprocess.CalledProcessError) as error:
            print(f"bench-vip: skipped '{case.event.title}' for {case.balancer.name}: {error} {getattr(error, 'stderr', '')}", file=sys.stderr)


def measure_quickly(cases: list[Case]) -> None:
    """Measures the balancers that have different hosts at the same time."""
    lanes = [[case for case in cases if case.balancer.hosts == hosts] for hosts in {case.balancer.hosts for case in cases}]
    with concurrent.futures.ThreadPoolExecutor() as threads:
        try:
            list(threads.map(lambda lane: measure_in_turn(lane, quick=True), lanes))
        finally:
            # After an interruption, each thread only ends its measurement and repairs its fault.
            for lane in lanes:
                lane.clear()


def main() -> int:
    options = arguments()
    balancers: dict[str, Balancer] = {
        "source_nat": Quorumlb("source_nat", "172.30.0.50", 80),
        "direct": Quorumlb("direct", "172.30.0.51", 8081),
        "keepalived": Keepalived("keepalived, default timers", "tracking"),
        "keepalived-fast": Keepalived("keepalived, fast timers", "fast", group=1),
        "keepalived-fastest": Keepalived("keepalived, 10 ms advertisements", "fastest", group=2),
    }
    events = [EVENTS[name] for chosen in options.events for name in GROUPS.get(chosen, [chosen])]
    cases = [Case(event, balancers[name]) for event in events for name in options.balancers or event.balancers]
    with contextlib.ExitStack() as running:
        running.enter_context(failover_time(options.failover_millis))
        for balancer in {case.balancer for case in cases}:
            if isinstance(balancer, Keepalived):
                running.callback(balancer.stop)
                balancer.start()
        quick = [case for case in cases if options.quick and case.event.is_one_outage()]
        measure_quickly(quick * options.rounds)
        measure_in_turn([case for case in cases if case not in quick] * options.rounds, quick=False)
    print("| Event | Load balancer | Median outage, s | Longest, s | Median failed connections | Failed or late | Open connections kept "
          "| Median stall of busy sessions, s | Busy sessions kept |")
    print("|---" * 9 + "|")
    print("\n".join(row(case, case.results) for case in cases if case.results))
    return 0 if all(len(case.results) == options.rounds for case in cases) else 1


if __name__ == "__main__":
    sys.exit(main())
