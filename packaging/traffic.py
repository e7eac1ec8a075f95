#!/usr/bin/env python3
"""Sends a steady stream of datagrams to a VIP, uses long-lived connections to it, and counts the losses.

usage: traffic.py ADDRESS UDP-PORT TCP-PORT FILE

FILE is rewritten twice a second with one line: datagrams whose response is due, lost datagrams, connections, broken connections.
A response echoes its datagram. Each connection requests / once a second. Each loss is also logged to standard output.
"""

import asyncio
import collections
import os
import socket
import sys
import time

RATE = 1000
SOCKETS = 100
TICK_SECONDS = 0.01
# Limits the catch-up burst after this process has been paused.
BURST_MAX = 30
RESPONSE_SECONDS = 3.0
CONNECTIONS = 100
# Only ends a hang.
BROKEN_SECONDS = 120.0


class Datagrams:
    """Numbered datagrams from many ports, and their responses."""

    def __init__(self, target: tuple[str, int]) -> None:
        self.open: collections.OrderedDict[int, float] = collections.OrderedDict()
        self.settled = 0
        self.lost: set[int] = set()
        self.sockets: list[socket.socket] = []
        for _ in range(SOCKETS):
            sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            sock.connect(target)
            sock.setblocking(False)
            self.sockets.append(sock)
            asyncio.get_running_loop().add_reader(sock, self.receive, sock)

    def receive(self, sock: socket.socket) -> None:
        while True:
            try:
                number = int(sock.recv(2048).split(b"#")[1])
            except BlockingIOError:
                return
            except OSError:
                continue  # a port was unreachable: the datagram is lost like any other
            if self.open.pop(number, None) is not None:
                self.settled += 1
            self.lost.discard(number)  # a late response is no loss

    async def send(self) -> None:
        number, due = 0, time.monotonic()
        while True:
            await asyncio.sleep(TICK_SECONDS)
            now = time.monotonic()
            due = max(due, now - BURST_MAX / RATE)
            while due < now:
                due += 1 / RATE
                number += 1
                self.open[number] = now
                try:
                    self.sockets[number % SOCKETS].send(b"#%d#" % number)
                except OSError:
                    pass  # no route, or an earlier one was refused: lost

    def settle(self) -> int:
        """Counts overdue datagrams as lost and returns their number."""
        late = 0
        oldest = time.monotonic() - RESPONSE_SECONDS
        while self.open and next(iter(self.open.values())) < oldest:
            self.lost.add(self.open.popitem(last=False)[0])
            late += 1
        self.settled += late
        return late


class Connections:
    """Long-lived connections that each send a request once a second."""

    def __init__(self, target: tuple[str, int]) -> None:
        self.target = target
        self.opened = self.broken = 0

    async def talk(self, number: int) -> None:
        await asyncio.sleep(number / CONNECTIONS)
        try:
            reader, writer = await asyncio.wait_for(asyncio.open_connection(*self.target), BROKEN_SECONDS)
            self.opened += 1
            while True:
                writer.write(b"GET / HTTP/1.1\r\nHost: vip\r\n\r\n")
                head = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), BROKEN_SECONDS)
                await reader.readexactly(int(head.lower().split(b"content-length:")[1].split()[0]))
                await asyncio.sleep(1)
        except (OSError, EOFError, asyncio.TimeoutError) as failure:
            self.broken += 1
            log("a connection broke: %r" % failure)


def log(message: str) -> None:
    print(time.strftime("%H:%M:%S"), message, flush=True)


async def main(address: str, udp: str, tcp: str, file: str) -> None:
    datagrams, connections = Datagrams((address, int(udp))), Connections((address, int(tcp)))
    tasks = [asyncio.create_task(datagrams.send())] + [asyncio.create_task(connections.talk(number)) for number in range(CONNECTIONS)]
    while not tasks[0].done():
        await asyncio.sleep(0.5)
        late = datagrams.settle()
        if late:
            log("%d datagrams got no response within %.0f s" % (late, RESPONSE_SECONDS))
        with open(file + ".new", "w") as out:
            print(datagrams.settled, len(datagrams.lost), connections.opened, connections.broken, file=out)
        os.replace(file + ".new", file)


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    asyncio.run(main(*sys.argv[1:]))
