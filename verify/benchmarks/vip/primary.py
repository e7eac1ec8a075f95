"""Replaces a Redis primary under writes, through a single-primary pool and through two HAProxy instances at the same time.

Counts the writes that the old primary accepts after the new one's first. All hosts share one clock, which Redis puts into a stream's IDs.
"""

import argparse
import contextlib
import random
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from balancers import Quorumlb, link_of, on, run, succeeds, unplugged, wait_until

HERE = Path(__file__).parent
VIP = "172.30.0.52"
ADDRESSES = {"k1": "172.30.0.41", "k2": "172.30.0.42", "r1": "172.30.0.45", "r2": "172.30.0.46"}
OURS, PEER = STREAMS = "quorumlb", "haproxy"
# Each client uses the HAProxy on its side of the partition, as it would with keepalived.
CLIENTS = {"be1": "k2", "be2": "k1"}
MINORITY = ("n3", "r1", "k2", "be1")
REDIS = ("redis-server", "--protected-mode", "no", "--save", "")
HAPROXY = ("haproxy", "-db", "-f", "/opt/lab/haproxy-primary.cfg")
OBSERVED_SECONDS = 14

# An event makes r2 a primary. The writes are observed inside the context, whose value is the time of the event.
Event = Callable[[], contextlib.AbstractContextManager[float]]


@dataclass(frozen=True)
class Result:
    """The seconds from the event to the new primary's first write, if there is one, and the old primary's writes since."""
    failover: float | None
    late_writes: int


def redis(host: str, *command: str) -> str:
    return on(host, "redis-cli", "--raw", *command)


def promote_replica() -> float:
    on("r2", "sh", "-c", f"printf 'REPLICAOF NO ONE\\nDEL {OURS} {PEER}\\n' | redis-cli")
    return time.time()


@contextlib.contextmanager
def filtered(rules: str) -> Iterator[None]:
    run("nft", f"table bridge quorumlb_bench {{ chain forward {{ type filter hook forward priority 0; {rules}; }}; }}")
    try:
        yield
    finally:
        run("nft", "delete table bridge quorumlb_bench")


@contextlib.contextmanager
def primary_lost() -> Iterator[float]:
    with unplugged(link_of("r1")):
        lost = time.time()
        promote_replica()
        yield lost


@contextlib.contextmanager
def primary_and_node_lost() -> Iterator[float]:
    with unplugged(link_of("n3")):
        time.sleep(5)
        with primary_lost() as lost:
            yield lost


@contextlib.contextmanager
def second_primary() -> Iterator[float]:
    yield promote_replica()


@contextlib.contextmanager
def promoted_by_hand() -> Iterator[float]:
    promote_replica()
    time.sleep(4)  # it passes its check
    on("n1", "lbctl", "pool", "promote", "redis", "r2")
    # The outage begins with the old primary's last write, not with the start of lbctl.
    yield int(redis("r1", "XREVRANGE", OURS, "+", "-", "COUNT", "1").split("-")[0]) / 1000


@contextlib.contextmanager
def partition() -> Iterator[float]:
    """Leaves the old primary with the VIP's owner, one HAProxy and one client."""
    links = "{ %s }" % ", ".join(f'"{link_of(host)}"' for host in MINORITY)
    with filtered(f"iifname {links} oifname != {links} drop; iifname != {links} oifname {links} drop"):
        split = time.time()
        promote_replica()
        yield split


@contextlib.contextmanager
def partition_with_paused_controller() -> Iterator[float]:
    with partition() as split:
        on("n3", "bash", "-c", 'kill -STOP "$(< /run/quorumlb/controller.pid)"')
        try:
            yield split
        finally:
            on("n3", "bash", "-c", 'kill -CONT "$(< /run/quorumlb/controller.pid)"')


EVENTS: dict[str, Event] = {
    "The primary's link goes down": primary_lost,
    "The same, while one node is dead": primary_and_node_lost,
    "The replica becomes a second primary": second_primary,
    "The same, then `lbctl pool promote`": promoted_by_hand,
    "A partition with a primary on each side": partition,
    "The same, and the minority's controller is paused": partition_with_paused_controller,
}


@contextlib.contextmanager
def writing() -> Iterator[None]:
    program = (HERE / "primary_writer.py").read_text()
    with contextlib.ExitStack() as writers:
        for client, haproxy in CLIENTS.items():
            writers.enter_context(subprocess.Popen(
                ["docker", "exec", "-i", "quorumlb-" + client, "python3", "-c", program, f"{OURS}={VIP}", f"{PEER}={ADDRESSES[haproxy]}"],
                stdin=subprocess.PIPE))
        yield


def result(stream: str, since: float) -> Result:
    first = redis("r2", "XRANGE", stream, "-", "+", "COUNT", "1").split()
    if not first:
        return Result(None, 0)
    millis = int(first[0].split("-")[0])
    # An entry is printed as its ID, field and value.
    return Result(millis / 1000 - since, len(redis("r1", "XRANGE", stream, str(millis), "+").split()) // 3)


def measure(event: Event) -> dict[str, Result]:
    redis("r2", "REPLICAOF", ADDRESSES["r1"], "6379")
    wait_until("the cluster has converged", Quorumlb.converged)
    wait_until("n3 owns the VIP", lambda: succeeds("vip", "move", VIP, "n3"))
    wait_until("r1 is the primary", lambda: succeeds("pool", "promote", "redis", "r1"))
    wait_until("the service is serving", lambda: succeeds("status"))
    redis("r1", "FLUSHALL")
    with writing():
        wait_until("both load balancers pass writes", lambda: all(int(redis("r1", "XLEN", stream)) > 200 for stream in STREAMS))
        time.sleep(random.random())  # a random phase of the checks
        with event() as since:
            time.sleep(max(0.0, since + OBSERVED_SECONDS - time.time()))
            return {stream: result(stream, since) for stream in STREAMS}


def start() -> None:
    for host, address in ADDRESSES.items():
        program = REDIS if host.startswith("r") else HAPROXY
        run("docker", "run", "--detach", "--init", "--name", "quorumlb-" + host, "--network", "quorumlb_control", "--ip", address,
            "--entrypoint", program[0], "quorumlb/keepalived", *program[1:])
    wait_until("Redis has started", lambda: "PONG" in on("r2", "sh", "-c", "redis-cli PING || true"))
    redis("r2", "REPLICAOF", ADDRESSES["r1"], "6379")
    on("n1", "lbctl", "service", "create", "redis", f"{VIP}:6379", f"r1={ADDRESSES['r1']}", f"r2={ADDRESSES['r2']}", "--single-primary",
       "--monitor", "tcp", "--step", r"send INFO replication\r\n", "--step", "expect role:master",
       "--interval", "1s", "--probe-timeout", "500ms", "--rise", "2", "--fall", "3")
    on("n1", "lbctl", "pool", "guards", "redis", "--flap-limit", "0")


def stop() -> None:
    succeeds("service", "delete", "redis")
    subprocess.run(["docker", "rm", "--force", *("quorumlb-" + host for host in ADDRESSES)], capture_output=True)


def cells(results: list[Result]) -> str:
    times = [each.failover for each in results if each.failover is not None]
    failover = f"{statistics.median(times):.1f} ({max(times):.1f})" if times else "no change"
    return f"{sum(each.late_writes for each in results)} | {failover}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    rounds = parser.parse_args().rounds
    late_writes = 0
    stop()
    try:
        start()
        print("| Event | quorumlb: late writes | Failover, s | HAProxy: late writes | Failover, s |\n|---|---|---|---|---|")
        for name, event in EVENTS.items():
            results = [measure(event) for _ in range(rounds)]
            late_writes += sum(each[OURS].late_writes for each in results)
            print(f"| {name} | {' | '.join(cells([each[stream] for each in results]) for stream in STREAMS)} |", flush=True)
            if any((each[OURS].failover is None) != (event is second_primary) for each in results):
                raise SystemExit("bench-vip: the single-primary pool chose the wrong primary")
    except subprocess.CalledProcessError as failed:
        raise SystemExit(f"bench-vip: {' '.join(failed.cmd)} failed: {failed.stderr}") from failed
    finally:
        stop()
    if late_writes:
        raise SystemExit(f"bench-vip: the old primary accepted {late_writes} writes through quorumlb after the new one's first")


if __name__ == "__main__":
    main()
