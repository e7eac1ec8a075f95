"""Counts the connections that a node event breaks while a member drains. Half of them are older than the drain."""

import contextlib
import itertools
import json
import subprocess
import time
from collections.abc import Callable, Iterator

from balancers import Balancer, Keepalived, Quorumlb, link_of, on, unplugged, wait_until

GROUP = 500
CLIENT_PORTS = itertools.count(10000, GROUP)
COPY_SECONDS = 1  # a connection counts as established once its copy has had this time to arrive

# An event runs on the VIP's owner. The connections send their requests inside the context.
Event = Callable[[Balancer, str], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def held(target: str) -> Iterator[Callable[[], int]]:
    """Opens a group of connections. The function sends a request on each and returns how many broke."""
    first = next(CLIENT_PORTS)
    command = ["docker", "exec", "-i", "quorumlb-client", "/opt/lab/hold", "--json", "--timeout", "15", "--target", target,
               "--source-ports", f"{first}-{first + GROUP - 1}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as hold:
        def answers() -> dict[str, str]:
            assert hold.stdout
            found: dict[str, str] = json.loads(hold.stdout.readline())["answers"]
            return found

        def broken() -> int:
            assert hold.stdin
            hold.stdin.write("\n")
            hold.stdin.flush()
            return len(opened.items() - answers().items())

        opened = answers()
        if len(opened) != GROUP:
            raise SystemExit(f"bench-connections: {target} accepted only {len(opened)} of {GROUP} connections before the event")
        yield broken


@contextlib.contextmanager
def node_lost(_: Balancer, owner: str) -> Iterator[None]:
    with unplugged(link_of(owner)):
        yield


@contextlib.contextmanager
def switch_restarted(_: Balancer, owner: str) -> Iterator[None]:
    on(owner, "bash", "-c", 'kill -9 "$(< /run/quorumlb/ovs-vswitchd.pid)"')
    yield


def measure(balancer: Balancer, event: Event | None, drain: Callable[[str], None]) -> int:
    """Returns the broken connections. Without an event, a node that was away during the drain returns and takes the VIP."""
    owner = balancer.prepare(on_leader=False)
    with held(balancer.target) as older, contextlib.ExitStack() as absence:
        returning = Quorumlb.other(owner)
        if event is None:
            absence.enter_context(unplugged(link_of(returning)))
            time.sleep(3)  # the other nodes notice, and elect a leader if necessary
        drain(owner)
        with held(balancer.target) as newer:
            time.sleep(COPY_SECONDS)
            absence.close()
            with event(balancer, owner) if event else taken_over(balancer, owner):
                broken = older() + newer()
    return broken


@contextlib.contextmanager
def taken_over(balancer: Balancer, owner: str) -> Iterator[None]:
    def moved() -> bool:
        try:
            balancer.move(owner)
        except subprocess.CalledProcessError:
            return False
        return True

    wait_until("the returning node accepts the VIP", moved)
    yield


def measure_ours(balancer: Quorumlb, pool: str, event: Event | None) -> int:
    try:
        return measure(balancer, event, lambda node: drain_member(node, pool))
    finally:
        wait_until("the cluster has converged", balancer.converged)
        on("n1", "lbctl", "member", "enable", pool + "/be2")


def drain_member(node: str, pool: str) -> None:
    on(node, "lbctl", "member", "drain", pool + "/be2")


def main() -> None:
    ours = [(Quorumlb("source_nat", "172.30.0.50", 80), "web"), (Quorumlb("direct", "172.30.0.51", 8081), "web2")]
    events: list[tuple[str, Event | None]] = [("Node lost", node_lost), ("Node returns", None), ("Switch restarted", switch_restarted)]
    keepalived = Keepalived()
    try:
        keepalived.start()
        peer = measure(keepalived, node_lost, lambda _: None)
    finally:
        keepalived.stop()
    print(f"| Event | Connections | {' | '.join(balancer.name for balancer, _ in ours)} | {keepalived.name} |\n|---|---|---|---|---|")
    for name, event in events:
        broken = [str(measure_ours(balancer, pool, event)) for balancer, pool in ours]
        print(f"| {name} | {2 * GROUP} | {' | '.join(broken)} | {peer if event is node_lost else ''} |", flush=True)


if __name__ == "__main__":
    main()
