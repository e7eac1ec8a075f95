"""The client's connections to pods."""

import socket
import threading
from typing import NamedTuple

from kuberig.network import SOURCES
from nsrig.hosts import Host


class Reply(NamedTuple):
    pod: str
    client: str


def connect(address: str, port: int = 80, kind: int = socket.SOCK_STREAM, source: Host = SOURCES[0], timeout: float = 120) -> socket.socket:
    connection = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
    try:
        connection.settimeout(timeout)
        connection.bind((source.v6 if ":" in address else source.v4, 0))
        connection.connect((address, port))
    except OSError:
        connection.close()
        raise
    return connection


def exchange(connection: socket.socket) -> Reply:
    connection.sendall(b"?")
    line = connection.recv(256).decode()
    if not line:
        raise ConnectionError("the pod closed the connection")
    return Reply(*line.split())


def request(address: str, port: int = 80, kind: int = socket.SOCK_STREAM, source: Host = SOURCES[0], timeout: float = 5) -> Reply:
    with connect(address, port, kind, source, timeout) as connection:
        return exchange(connection)


class Load:
    """Keeps opening connections to a VIP, and keeps using some per pod. Leaving the context fails if any of them failed."""

    HELD_PER_POD = 8

    def __init__(self, vip: str) -> None:
        self.vip = vip
        self.opened = 0
        self.errors: list[str] = []
        self.held: dict[str, list[socket.socket]] = {}
        self.lock = threading.Lock()
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self) -> "Load":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.thread.join()
        for pod in list(self.held):
            self.finish(pod)
        if self.errors or not self.opened:
            raise AssertionError(f"{len(self.errors)} of {self.opened} connections to {self.vip} failed: {self.errors[:10]}")

    def holds(self, pod: str) -> bool:
        return len(self.held.get(pod, [])) == self.HELD_PER_POD

    def finish(self, pod: str) -> None:
        """Uses a pod's connections once more and closes them, as a graceful shutdown does."""
        with self.lock:
            self._use(pod)
            for connection in self.held.pop(pod):
                connection.close()

    def _run(self) -> None:
        while not self.stopping.wait(0.05):
            with self.lock:
                self._open()
                if self.opened % 10 == 0:
                    for pod in self.held:
                        self._use(pod)

    def _open(self) -> None:
        self.opened += 1
        try:
            with connect(self.vip) as connection:
                pod = exchange(connection).pod
                if not self.holds(pod):
                    self.held.setdefault(pod, []).append(connection.dup())
        except OSError as error:
            self.errors.append(f"new connection {self.opened}: {error!r}")

    def _use(self, pod: str) -> None:
        for connection in list(self.held[pod]):
            try:
                exchange(connection)
            except OSError as error:
                self.errors.append(f"established connection to {pod}: {error!r}")
                self.held[pod].remove(connection)
                connection.close()
