"""Clients: single requests, transfers, and connections that stay open through a fault."""

import random
import select
import socket
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from enum import Enum

from kernelrig import members
from kernelrig.network import Host
from kernelrig.system import PATIENCE, RigError

TCP, UDP = socket.SOCK_STREAM, socket.SOCK_DGRAM
# Shorter than TCP's first retransmission, so that a lost packet fails a request.
REQUEST_SECONDS = 0.9
BUSY_INTERVAL_SECONDS = 0.25
# The cluster guarantees to keep connections that are older than a second.
PROTECTED_AFTER_SECONDS = 1.5

Target = tuple[str, int]


@dataclass(frozen=True)
class Response:
    member: str
    source: str
    source_port: int

    @staticmethod
    def parse(data: bytes) -> "Response":
        if not data:
            raise ConnectionAbortedError("closed by the other end")
        member, source, port = data.partition(b"\n")[0].decode().split()
        return Response(member, source, int(port))


def connect(client: Host, target: Target, protocol: int, seconds: float = REQUEST_SECONDS) -> socket.socket:
    connection = client.socket(target[0], protocol)
    connection.settimeout(seconds)
    try:
        connection.connect(target)
    except OSError:
        connection.close()
        raise
    return connection


def request(client: Host, target: Target, protocol: int = TCP) -> Response:
    """Makes one request on a new connection."""
    try:
        with connect(client, target, protocol) as connection:
            connection.send(b"who\n")
            return Response.parse(connection.recv(200))
    except OSError as error:
        raise RigError(f"{client.name} to {target}, {socket.SocketKind(protocol).name}: {error!r}") from error


def echo(client: Host, target: Target, size: int, protocol: int = TCP) -> bool:
    """Sends this many bytes to a member, and returns true if the same bytes come back."""
    data = random.Random(size).randbytes(size)
    with connect(client, target, protocol, PATIENCE) as connection:
        if protocol == UDP:
            connection.send(data)
            return connection.recv(65536).partition(b"\n")[2] == data
        connection.sendall(b"echo %d\n" % size + data)
        with connection.makefile("rb") as reader:
            return reader.read(size) == data


class Kind(Enum):
    BUSY = "busy TCP"
    IDLE = "idle TCP, on which the client sends next"
    WAITING = "idle TCP, on which the member sends next"
    FLOW = "busy UDP"


class Connection:
    """An open connection. It is intact while every response equals the first one."""

    def __init__(self, client: Host, target: Target, kind: Kind) -> None:
        self.kind = kind
        self.socket = connect(client, target, UDP if kind == Kind.FLOW else TCP, PATIENCE)
        self.name = f"{kind.value}, {client.name} port {self.socket.getsockname()[1]} to {target}"
        self.socket.send(b"who\n")
        self.first = Response.parse(self.socket.recv(200))
        self.failure = ""
        # The time of the oldest request without a response.
        self.sent_at: float | None = None
        self.longest_wait = 0.0
        if kind == Kind.WAITING:
            self.socket.send(b"wait\n")

    def fileno(self) -> int:
        return self.socket.fileno()

    def send(self) -> None:
        """UDP repeats a request that has no response yet; TCP leaves that to the kernel."""
        try:
            if self.kind == Kind.FLOW or (self.sent_at is None and self.kind != Kind.WAITING):
                self.socket.send(b"who\n")
            self.sent_at = self.sent_at or time.monotonic()
        except OSError as error:
            self.failure = repr(error)

    def receive(self) -> None:
        try:
            response = Response.parse(self.socket.recv(200))
            if response != self.first:
                self.failure = f"the response is now {response}"
        except OSError as error:
            self.failure = repr(error)
        if self.sent_at is not None:
            self.longest_wait = max(self.longest_wait, time.monotonic() - self.sent_at)
        self.sent_at = None


def exchange(connections: list[Connection]) -> None:
    """Sends a request on each intact connection, and receives responses for one interval."""
    deadline = time.monotonic() + BUSY_INTERVAL_SECONDS
    for connection in connections:
        if not connection.failure:
            connection.send()
    while (left := deadline - time.monotonic()) > 0:
        for connection in select.select([each for each in connections if not each.failure], [], [], left)[0]:
            connection.receive()


def await_responses(connections: list[Connection]) -> None:
    """Gets one more response on every connection."""
    members.release_waiting()
    deadline = time.monotonic() + PATIENCE
    while connections and time.monotonic() < deadline:
        exchange(connections)
        connections = [each for each in connections if each.sent_at is not None and not each.failure]
    for connection in connections:
        connection.failure = f"no response within {PATIENCE:.0f} s"


@contextmanager
def kept(clients: Iterable[Host], targets: Iterable[Target], count: int = 3) -> Iterator[list[Connection]]:
    """Opens connections of every kind from each client to each target, and fails unless all survive the block."""
    connections = [Connection(client, target, kind) for target in targets for client in clients for kind in Kind for _ in range(count)]
    busy = [connection for connection in connections if connection.kind in (Kind.BUSY, Kind.FLOW)]
    done = threading.Event()

    def keep_busy() -> None:
        while not done.is_set():
            exchange(busy)

    thread = threading.Thread(target=keep_busy)
    thread.start()
    try:
        time.sleep(PROTECTED_AFTER_SECONDS)
        try:
            yield connections
        finally:
            done.set()
            thread.join()
        await_responses(connections)
    finally:
        for connection in connections:
            connection.socket.close()
    broken = [f"{each.name}, first {each.first}: {each.failure}" for each in connections if each.failure]
    if broken:
        raise AssertionError(f"{len(broken)} of {len(connections)} connections broke:\n" + "\n".join(broken))
    print(f"[{len(connections)} connections kept, longest wait {max(each.longest_wait for each in connections):.2f} s] ", end="")
