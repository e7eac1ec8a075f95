"""Keeps connections open and sends requests on them. Reads one command per line on stdin and prints one line of JSON for each.

usage: holder.py ADDRESS PORT
  open COUNT       opens so many; answers how many connections there are
  go RATE SECONDS  opens RATE new ones a second for so long, while all talk; answers how many there are, and how many broke since the last answer
"""

import errno
import heapq
import itertools
import json
import selectors
import socket
import sys
import time

REQUEST = b"GET / HTTP/1.1\r\nHost: bench\r\n\r\n"
TALK_SECONDS = 4.0
ANSWER_SECONDS = 6.0


class Connection:
    """A connection that sends a request every few seconds. `asked` is the time of the pending request, or None."""

    def __init__(self, target: tuple[str, int]) -> None:
        self.asked: float | None = None
        self.socket = socket.socket()
        self.socket.setblocking(False)
        if self.socket.connect_ex(target) not in (0, errno.EINPROGRESS):
            raise OSError(f"cannot connect to {target}")


class Holder:
    def __init__(self, target: tuple[str, int]) -> None:
        self.target = target
        self.selector = selectors.DefaultSelector()
        self.due: list[tuple[float, int, Connection]] = []
        self.numbers = itertools.count()
        self.open = 0
        self.broken = 0

    def add(self) -> None:
        connection = Connection(self.target)
        connection.asked = time.monotonic()
        self.open += 1
        self.selector.register(connection.socket, selectors.EVENT_WRITE, connection)
        self.later(connection, ANSWER_SECONDS)

    def later(self, connection: Connection, seconds: float) -> None:
        heapq.heappush(self.due, (time.monotonic() + seconds, next(self.numbers), connection))

    def end(self, connection: Connection) -> None:
        self.selector.unregister(connection.socket)
        connection.socket.close()
        self.open -= 1
        self.broken += 1

    def ask(self, connection: Connection) -> None:
        connection.asked = time.monotonic()
        try:
            connection.socket.send(REQUEST)
        except OSError:
            self.end(connection)
            return
        self.selector.modify(connection.socket, selectors.EVENT_READ, connection)

    def ready(self, connection: Connection, writable: bool) -> None:
        if writable:
            self.ask(connection)
            return
        try:
            answer = connection.socket.recv(4096)
        except OSError:
            answer = b""
        if not answer:
            self.end(connection)
        elif answer.endswith(b"\r\n\r\n"):
            connection.asked = None

    def step(self) -> None:
        """Processes received data and timers. Each open connection has one timer: its next request or its response deadline."""
        for key, events in self.selector.select(0.005):
            self.ready(key.data, bool(events & selectors.EVENT_WRITE))
        now = time.monotonic()
        while self.due and self.due[0][0] <= now:
            _, _, connection = heapq.heappop(self.due)
            if connection.socket.fileno() < 0:
                continue
            if connection.asked is None:
                self.ask(connection)
            elif now - connection.asked > ANSWER_SECONDS:
                self.end(connection)
                continue
            self.later(connection, TALK_SECONDS)

    def go(self, rate: float, seconds: float) -> None:
        start = time.monotonic()
        made = 0
        while (passed := time.monotonic() - start) < seconds:
            while made < passed * rate:
                self.add()
                made += 1
            self.step()

    def settle(self) -> None:
        """Returns when every connection has received a response or has broken."""
        while any(key.data.asked is not None for key in self.selector.get_map().values()):
            self.step()


def main() -> None:
    holder = Holder((sys.argv[1], int(sys.argv[2])))
    for line in sys.stdin:
        words = line.split()
        if words[0] == "open":
            for _ in range(int(words[1])):
                holder.add()
                holder.step()
            holder.settle()
        else:
            holder.go(float(words[1]), float(words[2]))
        print(json.dumps({"open": holder.open, "broken": holder.broken}), flush=True)
        holder.broken = 0


main()
