"""Real clients and a real member in one event loop. The clients open connections at a fixed rate, whatever happens to them."""

import collections
import enum
import random
import select
import socket
import struct
import time
from typing import NamedTuple

from kernel.cluster import Host
from kernel.network import MEMBER_PORT

FIRST_CLIENT = 100 << 24 | 64 << 16 | 1
IP_BIND_ADDRESS_NO_PORT = 24
TOTAL_RETRANSMISSIONS_AT = 100  # in struct tcp_info
# Linux repeats a lost SYN after a second.
SLOW_SECONDS, TCP_LIMIT_SECONDS, UDP_LIMIT_SECONDS = 0.9, 5, 1
MESSAGE, KEEP_OPEN = b"bench\n", b"keep\n"


class Outcome(enum.Enum):
    AT_ONCE = "At once"
    RETRIED = "Quick retry"
    SLOW = "1 to 5 s"
    FAILED = "Failed"


class Closer(enum.Enum):
    """The end that closes first, and so keeps the ports in TIME_WAIT."""
    MEMBER = "member"
    CLIENT = "client"
    EITHER = "either"


class Load(NamedTuple):
    kind: socket.SocketKind
    target: tuple[str, int]
    clients: int
    rate: float
    seconds: int
    closer: Closer


class Member:
    """Responds to one request per connection, and then closes it, unless the request is KEEP_OPEN."""

    def __init__(self, poller: select.epoll) -> None:
        self.poller = poller
        self.listener = socket.create_server(("", MEMBER_PORT), backlog=1024)
        self.datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.datagrams.bind(("", MEMBER_PORT))
        self.sockets: dict[int, socket.socket] = {}
        self._watch(self.listener)
        self._watch(self.datagrams)

    def _watch(self, opened: socket.socket) -> None:
        self.sockets[opened.fileno()] = opened
        self.poller.register(opened, select.EPOLLIN)

    def handle(self, descriptor: int) -> None:
        ready = self.sockets[descriptor]
        if ready is self.listener:
            self._watch(ready.accept()[0])
        elif ready is self.datagrams:
            ready.sendto(*ready.recvfrom(64))
        else:
            try:
                request = ready.recv(64)
                ready.send(request)
            except ConnectionError:
                request = b""  # the client has given up, and counts that
            if request != KEEP_OPEN:
                self.sockets.pop(descriptor).close()

    def close(self) -> None:
        for opened in self.sockets.values():
            opened.close()


class Clients:
    def __init__(self, poller: select.epoll, load: Load) -> None:
        self.poller, self.load = poller, load
        self.random = random.Random(1)
        self.open: dict[int, tuple[socket.socket, float]] = {}
        self.outcomes: collections.Counter[Outcome] = collections.Counter()

    def connect(self) -> None:
        client = socket.socket(socket.AF_INET, self.load.kind | socket.SOCK_NONBLOCK)
        client.setsockopt(socket.IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1)
        client.bind((socket.inet_ntoa(struct.pack("!I", FIRST_CLIENT + self.random.randrange(self.load.clients))), 0))
        self.open[client.fileno()] = client, time.monotonic()
        client.connect_ex(self.load.target)
        self.poller.register(client, select.EPOLLOUT)

    def handle(self, descriptor: int, events: int) -> None:
        client, start = self.open[descriptor]
        try:
            if events & select.EPOLLOUT:
                closer = self.random.choice((Closer.MEMBER, Closer.CLIENT)) if self.load.closer is Closer.EITHER else self.load.closer
                client.send(KEEP_OPEN if closer is Closer.CLIENT else MESSAGE)
                self.poller.modify(client, select.EPOLLIN)
            elif self.load.kind == socket.SOCK_DGRAM:
                self._end(descriptor, Outcome.AT_ONCE if client.recv(64) == MESSAGE else Outcome.FAILED)
            elif client.recv(64) != MESSAGE:
                info = client.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TOTAL_RETRANSMISSIONS_AT + 4)
                retried = struct.unpack_from("I", info, TOTAL_RETRANSMISSIONS_AT)[0]
                self._end(descriptor, Outcome.SLOW if time.monotonic() - start > SLOW_SECONDS else Outcome.RETRIED if retried else Outcome.AT_ONCE)
        except OSError:
            self._end(descriptor, Outcome.FAILED)

    def expire(self) -> None:
        oldest = time.monotonic() - (TCP_LIMIT_SECONDS if self.load.kind == socket.SOCK_STREAM else UDP_LIMIT_SECONDS)
        while self.open and next(iter(self.open.values()))[1] < oldest:
            self._end(next(iter(self.open)), Outcome.FAILED)

    def _end(self, descriptor: int, outcome: Outcome) -> None:
        self.open.pop(descriptor)[0].close()
        self.outcomes[outcome] += 1


def offer(load: Load, client_host: Host, member_host: Host) -> collections.Counter[Outcome]:
    """Runs a load, and returns the outcomes of all its connections."""
    with select.epoll() as poller:
        member_host.enter()
        member = Member(poller)
        client_host.enter()
        clients = Clients(poller, load)
        start, opened, total = time.monotonic(), 0, int(load.rate * load.seconds)
        while opened < total or clients.open:
            due = start + opened / load.rate - time.monotonic() if opened < total else 0.1
            if due <= 0:
                clients.connect()
                opened += 1
            for descriptor, events in poller.poll(max(0, due)):
                if descriptor in member.sockets:
                    member.handle(descriptor)
                else:
                    clients.handle(descriptor, events)
            clients.expire()
        member.close()
    return clients.outcomes
