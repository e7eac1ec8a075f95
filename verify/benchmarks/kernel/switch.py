"""A private Open vSwitch with a bridge on the kernel datapath."""

import contextlib
import functools
import os
import re
import signal
import socket
import struct
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from kernel.system import BenchError, run

UPLINK_PORT, SEGMENT_PORT = 1, 3
DEDICATED_PORTS = {"uplink": UPLINK_PORT, "segment": SEGMENT_PORT}
OFPT_ERROR, OFPT_BARRIER_REPLY = 1, 21


class Switch:
    def __init__(self, directory: Path, pid: int) -> None:
        self.directory, self.pid = directory, pid
        self.threads = Path(f"/proc/{pid}/task")

    @functools.cached_property
    def _handlers(self) -> list[Path]:
        handlers = [thread / "schedstat" for thread in self.threads.iterdir() if (thread / "comm").read_text().startswith("handler")]
        if not handlers:
            raise BenchError("ovs-vswitchd has no upcall handler thread")
        return handlers

    def upcall_instructions(self) -> int:
        """Returns the instructions of the upcall handlers so far, including their system calls."""
        return sum(int(handler.read_bytes().split()[0]) for handler in self._handlers)

    def replay(self, session: bytes) -> None:
        """Sends OpenFlow messages that end with a barrier, and fails if the switch rejects one. Like the controller, it enlarges the mask cache."""
        self._run("ovs-appctl dpctl/cache-set-size system@ovs-system masks-cache 4096")
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as responses:
            connection.connect(str(self.directory / "br0.mgmt"))
            connection.sendall(session)
            kind = None
            while kind != OFPT_BARRIER_REPLY:
                header = responses.read(8)
                kind, length = struct.unpack("!xBH4x", header)
                message = header + responses.read(length - len(header))
                if kind == OFPT_ERROR:
                    raise BenchError(run(f"ovs-ofctl ofp-print {message.hex()}"))

    def ofctl(self, verb: str, lines: list[str]) -> None:
        self._run(f"ovs-ofctl -O OpenFlow15 {verb} br0 -", "\n".join(lines))

    def delete_connections(self) -> None:
        run("conntrack -F")

    def delete_megaflows(self) -> None:
        self._run("ovs-appctl revalidator/purge")

    def megaflows(self) -> int:
        return self._counter("flows")

    def upcalls(self) -> int:
        return self._counter("missed")

    def _counter(self, name: str) -> int:
        return int(re.findall(rf"{name}: ?(\d+)", self._run("ovs-appctl dpctl/show"))[0])

    def _run(self, command: str, stdin: str = "") -> str:
        return run(f"env OVS_RUNDIR={self.directory} {command}", stdin)


@contextlib.contextmanager
def running_switch(ports: Mapping[str, int] = DEDICATED_PORTS) -> Iterator[Switch]:
    """Runs a switch without flows on these interfaces, with the settings of 'lbnode setup'."""
    with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as daemons:
        os.environ.update(OVS_RUNDIR=directory, OVS_DBDIR=directory)
        run("ovsdb-tool create")
        for daemon, options in ("ovsdb-server", f"--remote=punix:{directory}/db.sock"), ("ovs-vswitchd", ""):
            run(f"{daemon} {options} --pidfile --detach -vsyslog:off")
            pid = int(Path(directory, f"{daemon}.pid").read_text())
            daemons.callback(os.kill, pid, signal.SIGKILL)
        additions = " ".join(f"-- add-port br0 {name} -- set interface {name} ofport_request={number}" for name, number in ports.items())
        run(f"""ovs-vsctl set Open_vSwitch . other_config:n-handler-threads=1 other_config:n-revalidator-threads=1
                -- add-br br0 -- set bridge br0 datapath_type=system fail_mode=secure other_config:disable-in-band=true
                {additions}""")
        yield Switch(Path(directory), pid)
