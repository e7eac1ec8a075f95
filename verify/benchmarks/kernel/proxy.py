"""HAProxy, and the clients and members of the two TCP connections that it terminates."""

import contextlib
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from kernel import frames
from kernel.forwarders import Mode
from kernel.frames import DATA, FIN, RST, SYN, Endpoint, Segment
from kernel.network import MEMBER_PORT, MEMBERS, SHARED_VIP, VIP_PORT, Batch, Network
from kernel.system import BenchError
from kernel.traffic import Traffic, client

CONFIGURATION = f"""
global
  nbthread 1
  maxconn 4000
listen web
  mode tcp
  bind {SHARED_VIP}:{VIP_PORT}
  balance roundrobin
  timeout connect 60s
  timeout client 60s
  timeout server 60s
""" + "".join(f"  server {address} {address}:{MEMBER_PORT}\n" for address in MEMBERS)
START_SECONDS = 30
# HAProxy needs about 2 ms for a batch. Waiting in select would interrupt it at every frame.
BATCH_SECONDS = 0.003

SYN_ACK, HANDSHAKE_ACK = frames.CONNECTION[1:3]
CLIENT_FIN, MEMBER_FIN = frames.CONNECTION[6], frames.CONNECTION[8]
# The segment that each connection must get from HAProxy after a segment was sent to it: (to the client, flag, payload).
EFFECTS = {
    frames.FIRST: (True, SYN, b""),
    HANDSHAKE_ACK: (False, SYN, b""),
    SYN_ACK: (False, 0, DATA),
    frames.REPLY: (True, 0, DATA),
    CLIENT_FIN: (False, FIN, b""),
    MEMBER_FIN: (True, FIN, b""),
}


@contextlib.contextmanager
def running_haproxy() -> Iterator[int]:
    """Yields the ID of a process that listens on the VIP of the current namespace."""
    with tempfile.NamedTemporaryFile("w") as file:
        print(CONFIGURATION, file=file, flush=True)
        with subprocess.Popen(["haproxy", "-db", "-f", file.name]) as process:
            try:
                deadline = time.monotonic() + START_SECONDS
                while f":{VIP_PORT:04X} " not in Path("/proc/self/net/tcp").read_text():
                    if process.poll() is not None or time.monotonic() > deadline:
                        raise BenchError("HAProxy did not start to listen")
                    time.sleep(0.1)
                # It then runs only after a whole batch has arrived, which is its cheapest case.
                os.sched_setscheduler(process.pid, os.SCHED_IDLE, os.sched_param(0))
                yield process.pid
            finally:
                process.kill()


class ProxyTraffic(Traffic):
    """Sends the same segments as to a forwarder, but acknowledges the sequence numbers of the proxy."""

    def __init__(self, network: Network, service: Endpoint) -> None:
        super().__init__(Mode.SOURCE_NAT, network, None, service)
        # The next sequence number of the proxy, by its own endpoint and that of the client or member.
        self.next_seq: dict[tuple[Endpoint, Endpoint], int] = {}

    def in_order(self, segments: Sequence[Segment]) -> Sequence[Segment]:
        """A member gets its SYN only after the client's handshake. By then the request has arrived."""
        return sorted(segments, key=lambda segment: segment not in (frames.FIRST, HANDSHAKE_ACK, frames.REQUEST))

    def exchange(self, numbers: range, segment: Segment) -> float:
        """Sends one segment of each connection, checks its effect, and returns the instructions per packet of the sending call."""
        pairs = [(self.service, client(number)) if segment.from_client else self.accepted[number] for number in numbers]
        instructions = self.network.clients.send(Batch([
            frames.encode(number, sender, proxy, segment._replace(ack=self.next_seq.get((proxy, sender), 0)))
            for number, (proxy, sender) in zip(numbers, pairs)]))
        time.sleep(BATCH_SECONDS)
        if segment in EFFECTS:
            affected = self._receive(len(numbers), segment)
            if segment == HANDSHAKE_ACK:
                self.accepted.update(zip(numbers, affected))
        return instructions / len(numbers)

    def _receive(self, count: int, cause: Segment) -> list[tuple[Endpoint, Endpoint]]:
        """Reads frames until so many connections show a segment's effect, and returns their endpoints."""
        to_client, flag, payload = EFFECTS[cause]
        affected: dict[tuple[Endpoint, Endpoint], None] = {}
        while len(affected) < count:
            if not (arrived := self.network.clients.receive(1)):
                raise BenchError(f"HAProxy passed on the {cause.name} of {len(affected)} of {count} connections")
            proxy, receiver, segment = frames.decode(arrived[0])
            if segment.flags & RST:
                raise BenchError(f"HAProxy reset a connection after the {cause.name}")
            self.next_seq[proxy, receiver] = (segment.seq + len(segment.payload) + bool(segment.flags & (SYN | FIN))) % (1 << 32)
            if (proxy == self.service, segment.flags & flag, segment.payload) == (to_client, flag, payload):
                affected[proxy, receiver] = None
        return list(affected)
