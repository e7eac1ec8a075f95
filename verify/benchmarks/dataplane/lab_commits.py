"""Measures how fast the cluster installs a change, if the container lab runs on this host."""

import json
import subprocess
from pathlib import Path

from lab import BenchError
from report import COMMIT_MEDIAN, Row

MEASURE = Path(__file__).resolve().parents[3] / "verify/benchmarks/bench-failover"
VERIFIED = "weight set through the leader -> verified by all three"
HOW = ("for quorumlb's commit latency beside OVN's: make up, then verify/benchmarks/bench-dataplane --measure commits "
       "(the running site slows everything else)")
LABEL = "quorumlb, lab of 3 nodes"


def runs() -> bool:
    """Returns true if the lab's first node is running."""
    try:
        shown = subprocess.run(["docker", "inspect", "-f", "{{.State.Running}}", "quorumlb-n1"], capture_output=True, text=True, timeout=20)
    except (OSError, subprocess.TimeoutExpired):
        return False
    return shown.stdout.strip() == "true"


def commits(count: int) -> list[Row]:
    """Returns the rows for the time from the API call until the third switch has verified the change."""
    try:
        done = subprocess.run([MEASURE, "--detections", "0", "--failovers", "0", "--commits", str(count), "--json"],
                              capture_output=True, text=True, timeout=600)
    except subprocess.TimeoutExpired:
        raise BenchError("verify/benchmarks/bench-failover took more than 600 s") from None
    if done.returncode:
        raise BenchError(f"verify/benchmarks/bench-failover: {' '.join(done.stderr.split())[-400:]}")
    figures = next(sample for sample in json.loads(done.stdout.splitlines()[-1]) if sample["name"] == VERIFIED)
    note = f"{figures['count']} changes, from the API call to the third node's verification"
    return [Row(COMMIT_MEDIAN, "ours-site", LABEL, "ms", [figures["p50Millis"]], note),
            Row("commit to installed p99", "ours-site", LABEL, "ms", [figures["p99Millis"]])]
