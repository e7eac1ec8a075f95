"""The entry point inside the rig's namespaces."""

import os
import signal
import sys
from pathlib import Path

import scenarios
from kuberig import bench, kubernetes, network
from nsrig import cluster
from nsrig.system import WORK

SERVING = WORK / "serving"


def main(command: str, *arguments: str) -> None:
    if not Path("/run/kuberig").exists():
        sys.exit("this program reconfigures its network namespace; start it with verify/kubernetes/rig")
    if command == "bench" and not all(size.isdecimal() and int(size) <= 2000 for size in arguments):
        sys.exit(f"sizes {' '.join(arguments)}: expected numbers of Services, 0..2000")
    # The JVMs' files in /tmp are named by PID, which is not unique across namespaces.
    os.environ["JAVA_TOOL_OPTIONS"] = "-XX:-UsePerfData"
    if not SERVING.exists():
        print(f"starting quorumlb and Kubernetes; logs: {WORK}", file=sys.stderr)
        network.create()
        # All hosts share a few CPUs.
        cluster.start(election={"min": "4s", "max": "8s"})
        kubernetes.start()
    if command == "serve":
        SERVING.touch()
        print("ready; Ctrl-C stops the rig", file=sys.stderr)
        signal.pause()
    elif command == "bench":
        bench.main([int(size) for size in arguments] or [1, 100, 1000])
    else:
        sys.exit(scenarios.run(Path(__file__).parent, arguments, Path(os.environ["QUORUMLB_PASSED"])))


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except KeyboardInterrupt:
        sys.exit(130)
