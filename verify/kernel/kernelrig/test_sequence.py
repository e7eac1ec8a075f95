"""A seeded sequence of overlapping faults. Only one node, the victim, ever fails, so the guarantees hold without exceptions."""

import random
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from kernelrig import cluster, traffic
from kernelrig.cluster import TARGETS, VIPS, lbctl
from kernelrig.network import CLIENTS, MEMBERS
from kernelrig.nodes import N1, N2, N3, NODES, Node
from kernelrig.scenario import Scenario
from kernelrig.traffic import PROTECTED_AFTER_SECONDS, REQUEST_SECONDS, TCP, UDP, Connection, Kind

# `rig` writes the job's seed here.
SEED = Path(__file__).parent.parent / "seed"
FAULTS = 4
# The guarantee of docs/concepts/health-and-quorum.md. It also exceeds the timers that confirm a fault.
RECOVERY_SECONDS = 10
REQUESTS = 5
RAFT_PORT, PEER_PORT = 7401, 7402


@dataclass(frozen=True)
class Fault:
    name: str
    begin: Callable[[], object]
    end: Callable[[], object]
    # The parts of the victim that it changes. Faults that share one do not overlap.
    parts: tuple[str, ...] = ()


def scripted(node: Node, name: str, begin: str, end: str, *parts: str) -> Fault:
    return Fault(f"{name} on {node.name}", lambda: node.shell(begin), lambda: node.shell(end), parts)


def blocked(node: Node, ports: str, *parts: str) -> Fault:
    rules = " ".join(f"iif != lo tcp {side} {ports} drop;" for side in ("sport", "dport"))
    table = f"table inet blocked {{\nchain input {{ type filter hook input priority filter; {rules} }}\n}}"
    return scripted(node, f"blocked port {ports}", f"echo '{table}' | nft -f -", "nft delete table inet blocked", *parts)


def change_member(verb: str) -> None:
    lbctl(f"member {verb} --host {MEMBERS[0].v4} --host {MEMBERS[0].v6} --wait committed")


# It gives a stale node a change to miss.
DRAIN = Fault(f"drain of {MEMBERS[0].name}", lambda: change_member("drain"), lambda: change_member("enable"))


def catalogue(victim: Node) -> list[Fault]:
    faults = [
        Fault(f"power loss of {victim.name}", victim.power_off, victim.power_on, ("link", "filter", "quorumlb-node", "ovs-vswitchd")),
        Fault(f"silent link of {victim.name}", victim.isolate, victim.rejoin, ("link",)),
        blocked(victim, f"{RAFT_PORT}", "filter"),
        blocked(victim, f"{RAFT_PORT}-{PEER_PORT}", "filter"),
        blocked(N1, f"{PEER_PORT}"),
        DRAIN,
    ]
    for service in "quorumlb-node", "ovs-vswitchd":
        pid = f"$(cat /run/services/{service}.pid)"
        faults += [scripted(victim, f"killed {service}", f"systemctl kill {service}", f"systemctl start {service}", service),
                   scripted(victim, f"paused {service}", f"kill -STOP {pid}", f"kill -CONT {pid}", service)]
    return faults


def draw(dice: random.Random, victim: Node) -> list[Fault]:
    """Returns the steps: a fault begins at its first occurrence and ends at its second, if it has one. At least two overlap."""
    while True:
        steps: list[Fault] = []
        active: list[Fault] = []
        for fault in dice.sample(catalogue(victim), FAULTS):
            ended = [other for other in active if set(other.parts) & set(fault.parts) or dice.random() < 0.4]
            steps += [*ended, fault]
            active = [other for other in active if other not in ended] + [fault]
        if len(active) > 1:
            return steps


class FaultSequence(Scenario):
    def test_seeded_faults(self) -> None:
        seed = int(SEED.read_text())
        dice = random.Random(seed)
        victim, leader = dice.choice((N2, N3)), dice.choice(NODES)
        print(f"[seed {seed}] ", end="")
        self.steps = [f"make {leader.name} the leader"]
        self.active: list[Fault] = []
        self.addCleanup(self.end_faults)
        try:
            lbctl(f"cluster transfer-leader {leader.name}")
            self.run_steps(victim, draw(dice, victim))
        except Exception as error:
            error.add_note("\n  ".join(["steps so far:", *self.steps]))
            error.add_note(f"replay: QUORUMLB_KERNEL_SEED={seed} make test-kernel TESTS=seeded_faults")
            raise

    def run_steps(self, victim: Node, steps: list[Fault]) -> None:
        self.move_vips(victim)
        with self.keeping_connections() as connections:
            for fault in steps:
                if not any(each.parts for each in self.active):
                    self.move_vips(victim)
                self.toggle(fault)
                time.sleep(RECOVERY_SECONDS)
                self.check_traffic(connections)
                connections += [Connection(client, target, Kind.IDLE) for client in CLIENTS for target in TARGETS]
                time.sleep(PROTECTED_AFTER_SECONDS)
            self.end_faults()
            cluster.await_healthy()
            # The victim must now have the connections that opened without it.
            self.move_vips(victim)

    def move_vips(self, node: Node) -> None:
        if any(cluster.owner(vip) != node for vip in VIPS):
            self.steps.append(f"move the VIPs to {node.name}")
            cluster.move(node, *VIPS)

    def toggle(self, fault: Fault) -> None:
        if fault in self.active:
            self.steps.append(f"end: {fault.name}")
            self.active.remove(fault)
            fault.end()
        else:
            self.steps.append(f"begin: {fault.name}")
            fault.begin()
            self.active.append(fault)

    def end_faults(self) -> None:
        while self.active:
            self.toggle(self.active[-1])

    def check_traffic(self, connections: list[Connection]) -> None:
        self.assertEqual([], [f"{each.name}: {each.failure}" for each in connections if each.failure], "these connections broke")
        # Only UDP shows the present state of a path, because TCP backs off.
        now = time.monotonic()
        stalled = [each.name for each in connections if each.kind == Kind.FLOW and now - (each.sent_at or now) > REQUEST_SECONDS]
        self.assertEqual([], stalled, "these flows get no response")
        for client, target in [(client, target) for client in CLIENTS for target in TARGETS] * REQUESTS:
            # A UDP flow from a reused port may keep a drained member.
            traffic.request(client, target, UDP)
            response = traffic.request(client, target, TCP)
            if DRAIN in self.active:
                self.assertNotEqual(MEMBERS[0].name, response.member, "a drained member got a new connection")
