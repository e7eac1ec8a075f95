"""Real clients and members in one thread. They work in batches, so their own instructions are the same behind every load balancer."""

import collections
import contextlib
import itertools
import random
import signal
import socket
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from kernel.cluster import Host
from kernel.network import DNS_PORT, MEMBER_PORT, MEMBERS, QUIC_PORT, VIP_PORT
from kernel.sockets import FIRST_CLIENT, IP_BIND_ADDRESS_NO_PORT, MESSAGE
from kernel.system import BenchError

Address = tuple[str, int]
HANG_SECONDS = 60
# A proxy gets this long for each connection that it opens or closes, and for each byte, before the other end reads.
CONNECTION_SECONDS, BYTE_SECONDS = 100e-6, 2.5e-9
# Long enough for a controller that shares the emulated CPU with two others to copy every connection before its end.
OPEN_SECONDS = 2


class Workload(NamedTuple):
    """Connections that open in batches, and exchange requests and responses."""

    name: str
    connections: int
    batch: int = 50
    rate: int = 500
    requests: int = 1
    response_bytes: int = len(MESSAGE)
    open_seconds: int = 0
    port: int = VIP_PORT
    # The figures are per connection, or else per response.
    per_response: bool = False

    @property
    def udp(self) -> bool:
        return self.port != VIP_PORT

    @property
    def copied(self) -> bool:
        return self.open_seconds > 0 or self.port == QUIC_PORT

    @property
    def units(self) -> int:
        return self.connections * (self.requests if self.per_response else 1)


SHORT = Workload("Short connection", 2000, rate=1000)
LONG = Workload("Copied connection", 2000, open_seconds=OPEN_SECONDS)
REQUESTS = Workload("100 requests of 10 kB", 200, batch=100, requests=100, response_bytes=10_000, open_seconds=OPEN_SECONDS)
BULK = Workload("Bulk, per MB", 4, batch=4, requests=200, response_bytes=1_000_000, open_seconds=OPEN_SECONDS, per_response=True)
DNS = Workload("UDP to port 53", 2000, rate=1000, port=DNS_PORT)
OTHER_UDP = Workload("UDP to port 443", 2000, port=QUIC_PORT)
TCP = (SHORT, LONG, REQUESTS, BULK)


def _fail(*_: object) -> None:
    raise BenchError(f"a batch has not finished after {HANG_SECONDS} s")


class Ends:
    """The clients, and the members with their listening sockets. Each connection has another client address."""

    def __init__(self, clients: Host, members: Host, resources: contextlib.ExitStack, addresses: Sequence[str]) -> None:
        self.clients = clients
        members.enter()
        self.listener = resources.enter_context(socket.create_server(("", MEMBER_PORT), backlog=1024))
        self.datagrams = [resources.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)) for _ in addresses]
        for opened, address in zip(self.datagrams, addresses):
            opened.bind((address, MEMBER_PORT))
        self.numbers = itertools.count()
        self.addresses: list[str] = []

    def run(self, workload: Workload, targets: Sequence[Address]) -> list[str]:
        """Returns the clients' addresses. Fails unless every byte arrives."""
        self.clients.enter()
        self.addresses = []
        response = random.Random(1).randbytes(workload.response_bytes)
        lasting: collections.deque[tuple[float, list[socket.socket], list[socket.socket]]] = collections.deque()
        signal.signal(signal.SIGALRM, _fail)
        start = time.monotonic()
        for first in range(0, workload.connections, workload.batch):
            signal.alarm(HANG_SECONDS)
            time.sleep(max(0, start + first / workload.rate - time.monotonic()))
            clients = [self._request(workload, target) for target in itertools.islice(itertools.cycle(targets), workload.batch)]
            if workload.udp:
                self._echo(clients)
                continue
            lasting.append((time.monotonic() + workload.open_seconds, clients, self._serve(workload, clients, response)))
            while lasting and lasting[0][0] <= time.monotonic():
                _close(*lasting.popleft()[1:])
        for end, clients, accepted in lasting:
            time.sleep(max(0, end - time.monotonic()))
            _close(clients, accepted)
        signal.alarm(0)
        return self.addresses

    def discard_datagrams(self) -> None:
        for member in self.datagrams:
            with contextlib.suppress(BlockingIOError):
                while True:
                    member.recv(1)

    def _request(self, workload: Workload, target: Address) -> socket.socket:
        client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM if workload.udp else socket.SOCK_STREAM)
        client.setsockopt(socket.IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1)
        self.addresses.append(socket.inet_ntoa((FIRST_CLIENT + next(self.numbers)).to_bytes(4)))
        client.bind((self.addresses[-1], 0))
        client.connect(target)
        client.send(MESSAGE)
        return client

    def _serve(self, workload: Workload, clients: list[socket.socket], response: bytes) -> list[socket.socket]:
        time.sleep(len(clients) * CONNECTION_SECONDS)
        accepted = [self.listener.accept()[0] for _ in clients]
        for number in range(workload.requests):
            for client in clients if number else ():
                client.send(MESSAGE)
            _expect(accepted, MESSAGE)
            for member in accepted:
                member.sendall(response)
            time.sleep(len(clients) * len(response) * BYTE_SECONDS)
            _expect(clients, response)
        return accepted

    def _echo(self, clients: list[socket.socket]) -> None:
        missing = len(clients)
        while missing:
            time.sleep(len(clients) * CONNECTION_SECONDS)
            for member in self.datagrams:
                with contextlib.suppress(BlockingIOError):
                    while True:
                        member.sendto(*member.recvfrom(len(MESSAGE)))
                        missing -= 1
        _expect(clients, MESSAGE)
        for client in clients:
            client.close()


def _expect(sockets: list[socket.socket], data: bytes) -> None:
    """Reads the last socket first, so that a proxy handles the whole batch before this thread wakes. No data is the end."""
    buffer = bytearray(max(1, len(data)))
    for opened in reversed(sockets):
        if opened.recv_into(buffer, 0, socket.MSG_WAITALL) != len(data) or (data and buffer != data):
            raise BenchError(f"{opened.getsockname()} has not received the {len(data):,} bytes that were sent")


def _close(clients: list[socket.socket], accepted: list[socket.socket]) -> None:
    for client in clients:
        client.close()
    _expect(accepted, b"")
    for member in accepted:
        member.close()
    time.sleep(len(clients) * CONNECTION_SECONDS)


@contextlib.contextmanager
def ends(clients: Host, members: Host, addresses: Sequence[str] = tuple(MEMBERS)) -> Iterator[Ends]:
    with contextlib.ExitStack() as resources:
        yield Ends(clients, members, resources, addresses)
