"""Counts the connections that pool changes break, among 2,000 open ones and 100 new ones per second, all sending requests."""

import json
import subprocess
import time
from pathlib import Path

from forwarders import Forwarder
from lab import CLIENT, PEER_CORE, Lab
from plan import Plan

HELD, HELD_QUICK, NEW_RATE = 2000, 200, 100
SECONDS, SECONDS_QUICK = 10, 6  # each connection sends two requests in that time

# The member weights after each change. None means that the member is absent.
BEFORE: list[int | None] = [1, 1, 1, None]
CHANGES: list[tuple[str, list[int | None]]] = [
    ("member added", [1, 1, 1, 1]),
    ("member drained", [0, 1, 1, 1]),
    ("member enabled", [1, 1, 1, 1]),
    ("weight raised to 3", [1, 3, 1, 1]),
]


def changes(lab: Lab, forwarder: Forwarder, plan: Plan) -> dict[str, dict[str, float | int | None]]:
    """Returns, per change, the broken and total connections and the switch's CPU microseconds per packet."""
    forwarder.change(BEFORE)
    client = lab.start(CLIENT, PEER_CORE, "holder", "python3", Path(__file__).with_name("holder.py"), forwarder.target, forwarder.port,
                       stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    seconds = SECONDS_QUICK if plan.quick else SECONDS

    def ask(order: str) -> dict[str, int]:
        told: dict[str, int] = json.loads(lab.ask(client, order))
        return told

    found: dict[str, dict[str, float | int | None]] = {}
    try:
        ask(f"open {HELD_QUICK if plan.quick else HELD}")
        for name, weights in [("nothing changes", BEFORE), *CHANGES]:
            if not forwarder.has_weights and len({weight for weight in weights if weight}) > 1:
                continue
            if weights is not BEFORE:
                forwarder.change(weights)
            time.sleep(0.5)
            processor, packets = forwarder.cpu_seconds(), lab.frames_received()
            told = ask(f"go {NEW_RATE} {seconds}")
            packets = lab.frames_received() - packets
            spent = forwarder.cpu_seconds_since(processor)
            found[name] = {"broken": told["broken"], "of": told["open"] + told["broken"],
                           "processor": None if spent is None else spent / max(packets, 1) * 1e6}
    finally:
        lab.end(client)
    return found
