"""Runs the same clients against least connections, HAProxy's leastconn and plain hashing while a member restarts."""

import argparse
import contextlib
import itertools
import json
import pathlib
import statistics
import subprocess
import threading
import time
from collections.abc import Iterator
from typing import NamedTuple

from balancers import on, query, run, succeeds, wait_until

MEMBERS = {"be1": "172.30.0.31", "be2": "172.30.0.32", "be3": "172.30.0.33", "be4": "10.30.0.3"}
RESTARTED = "be1"
HAPROXY = "172.30.0.41"
CONNECTIONS = 400
LIFETIME_SECONDS = 20
TOLERANCE = 0.15
DOWN_SECONDS = 5
OBSERVED_SECONDS = 45
STEADY_SECONDS = 60
STEADY_LIMIT = 60
SURGE_LIMIT = 150
SURGE_RATE = 100


class Sample(NamedTuple):
    at: float
    counts: dict[str, int]

    def deviation(self, member: str) -> float:
        return self.counts.get(member, 0) * len(MEMBERS) / max(1, sum(self.counts.values())) - 1

    def is_even(self) -> bool:
        return all(abs(self.deviation(member)) <= TOLERANCE for member in MEMBERS)


class Clients:
    """The clients of one balancer. The pool is empty for HAProxy."""

    def __init__(self, name: str, pool: str, process: subprocess.Popen[str]) -> None:
        self.name, self.pool, self.process = name, pool, process
        self.samples: list[Sample] = []
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        for line in self.process.stdout or ():
            self.samples.append(Sample(**json.loads(line)))

    def add(self, count: int, rate: int) -> None:
        print(count, rate, file=self.process.stdin, flush=True)

    def since(self, start: float) -> list[Sample]:
        return [sample for sample in self.samples if sample.at >= start]

    def generation(self) -> int:
        return int(query("--timeout", "60s", "pool", "history", self.pool)["generations"][0]["number"]) if self.pool else 0


@contextlib.contextmanager
def clients(name: str, pool: str, address: str) -> Iterator[Clients]:
    program = pathlib.Path(__file__).with_name("turnover.py").read_text()
    command = ["docker", "exec", "-i", "quorumlb-client", "python3", "-c", program, address, str(LIFETIME_SECONDS)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        started = Clients(name, pool, process)
        try:
            started.add(CONNECTIONS, 50)
            yield started
        finally:
            if process.stdin:
                process.stdin.close()
            started.reader.join()


@contextlib.contextmanager
def service(pool: str, vip: str, method: str) -> Iterator[Clients]:
    create = ["docker", "exec", "quorumlb-n1", "lbctl", "service", "create", pool, vip + ":80", "--balance", method,
              "--interval", "1s", "--rise", "2", "--fall", "3", *(f"{name}={address}:8080" for name, address in MEMBERS.items())]
    try:
        # The command is idempotent, and can time out while a new lab's controllers warm up.
        wait_until(f"service {pool} is serving", lambda: subprocess.run(create, stdout=subprocess.DEVNULL).returncode == 0)
        with clients("quorumlb, " + method, pool, vip) as started:
            yield started
    finally:
        succeeds("service", "delete", pool)


@contextlib.contextmanager
def haproxy() -> Iterator[Clients]:
    run("docker", "run", "--detach", "--init", "--name", "quorumlb-leastconn", "--network", "quorumlb_control", "--ip", HAPROXY,
        "--cap-add", "NET_ADMIN", "--entrypoint", "sh", "quorumlb/keepalived",
        "-c", "ip route replace default via 172.30.0.1 && exec haproxy -db -f /opt/lab/leastconn.cfg")
    try:
        with clients("HAProxy, leastconn", "", HAPROXY) as started:
            yield started
    finally:
        run("docker", "rm", "--force", "quorumlb-leastconn")


class Refill(NamedTuple):
    seconds: float
    highest: float
    lowest: float
    swings: int
    generations: int


def refill(samples: list[Sample], generations: int) -> Refill:
    """Measures from the restarted member's first connection, so that the health checks' timing does not count."""
    returned = list(itertools.dropwhile(lambda sample: not sample.counts.get(RESTARTED), samples))
    if not returned:
        raise SystemExit(f"bench-balance: {RESTARTED} got no connection within {OBSERVED_SECONDS} s of its restart")
    even = list(itertools.dropwhile(lambda sample: not sample.is_even(), returned))
    later = [sample.deviation(RESTARTED) for sample in even or returned[-1:]]
    sides = [side for side, _ in itertools.groupby(deviation > 0 for deviation in later if abs(deviation) > TOLERANCE)]
    seconds = even[0].at - returned[0].at if even else float("inf")
    return Refill(seconds, max(later), min(later), max(0, len(sides) - 1), generations)


def restart(balancers: list[Clients]) -> list[Refill]:
    before = [balancer.generation() for balancer in balancers]
    try:
        on(RESTARTED, "bash", "-c", 'touch /run/held-down && kill -9 "$(< /run/server.pid)"')
        time.sleep(DOWN_SECONDS)
    finally:
        start = time.time()
        on(RESTARTED, "rm", "-f", "/run/held-down")
    time.sleep(OBSERVED_SECONDS)
    return [refill(balancer.since(start), balancer.generation() - number) for balancer, number in zip(balancers, before, strict=True)]


def steady(balancers: list[Clients]) -> list[tuple[int, float]]:
    """Returns each balancer's generations, and the part of the time in which the load is even."""
    before = [balancer.generation() for balancer in balancers]
    start = time.time()
    time.sleep(STEADY_SECONDS)
    return [(balancer.generation() - number, statistics.fmean(sample.is_even() for sample in balancer.since(start)))
            for balancer, number in zip(balancers, before, strict=True)]


def set_limit(balancer: Clients, member: str, limit: int) -> None:
    on("n1", "lbctl", "--timeout", "60s", "member", "set", f"{balancer.pool}/{member}", "--max-connections", str(limit))


def overshoot(balancer: Clients) -> None:
    set_limit(balancer, "be2", STEADY_LIMIT)
    start = time.time()
    time.sleep(OBSERVED_SECONDS)
    held = list(itertools.dropwhile(lambda count: count >= STEADY_LIMIT, (sample.counts["be2"] for sample in balancer.since(start))))
    print(f"\nLimit {STEADY_LIMIT}, steady turnover: {min(held)} to {max(held)} connections")

    set_limit(balancer, "be2", 0)
    set_limit(balancer, "be3", SURGE_LIMIT)
    time.sleep(3)
    start = time.time()
    balancer.add(8 * SURGE_RATE, SURGE_RATE)
    time.sleep(10)
    peak = max(sample.counts["be3"] for sample in balancer.since(start))
    print(f"Limit {SURGE_LIMIT}, surge of {SURGE_RATE} clients per second: at most {peak} connections")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench-balance")
    parser.add_argument("--rounds", type=int, default=3)
    rounds = parser.parse_args().rounds
    with service("least", "172.30.0.61", "least-connections") as least, haproxy() as peer, service("hash", "172.30.0.62", "hash") as plain:
        balancers = [least, peer, plain]
        time.sleep(LIFETIME_SECONDS)
        rest = steady(balancers)
        refills = list(zip(*(restart(balancers) for _ in range(rounds)), strict=True))
        rows = {
            "": [balancer.name for balancer in balancers],
            "---": ["---"] * len(balancers),
            "Seconds until all are within 15 %": [", ".join(f"{one.seconds:.1f}" for one in each) for each in refills],
            "Restarted member afterwards": [
                f"{min(one.lowest for one in each):+.0%} to {max(one.highest for one in each):+.0%}" for each in refills],
            "Its swings between +15 % and -15 %": [", ".join(str(one.swings) for one in each) for each in refills],
            "Generations per restart": [", ".join(str(one.generations) for one in each) for each in refills],
            f"Generations in {STEADY_SECONDS} s of steady load": [str(generations) for generations, _ in rest],
            "Part of that time within 15 %": [f"{part:.0%}" for _, part in rest],
        }
        for title, cells in rows.items():
            print(f"| {title} | {' | '.join(cells)} |", flush=True)
        overshoot(plain)


if __name__ == "__main__":
    main()
