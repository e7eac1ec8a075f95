"""Measures new connections per second through quorumlb and through keepalived with HAProxy, in alternating rounds."""

import statistics
import sys
from pathlib import Path

from balancers import Balancer, Keepalived, Quorumlb, on

# All rounds together must stay below the 258,048 source ports that one node has for four members.
ROUNDS, SECONDS = 5, 4
CLIENT = Path(__file__).with_name("rate_client.py").read_text()


def measure(balancer: Balancer) -> tuple[float, int]:
    """Returns the rate and the number of failed connections."""
    succeeded, failed = map(int, on("client", "python3", "-c", CLIENT, balancer.target, str(SECONDS)).split())
    if not succeeded:
        raise SystemExit(f"bench-vip: no connection to {balancer.target} succeeded")
    print(f"{balancer.name}: {succeeded / SECONDS:,.0f} connections per second, {failed} failed", file=sys.stderr, flush=True)
    return succeeded / SECONDS, failed


def main() -> None:
    keepalived = Keepalived()
    balancers: list[Balancer] = [Quorumlb("source_nat", "172.30.0.50", 80), keepalived]
    try:
        keepalived.start()
        for balancer in balancers:
            balancer.prepare(on_leader=False)
            measure(balancer)  # warms up
        rounds = [[measure(balancer) for balancer in balancers] for _ in range(ROUNDS)]
    finally:
        keepalived.stop()
    print("| Load balancer | New connections/s, median | Slowest round | Fastest round | Failed |\n|---|---|---|---|---|")
    for balancer, results in zip(balancers, zip(*rounds)):
        rates, failures = zip(*results)
        print(f"| {balancer.name} | {statistics.median(rates):,.0f} | {min(rates):,.0f} | {max(rates):,.0f} | {sum(failures)} |")


if __name__ == "__main__":
    main()
