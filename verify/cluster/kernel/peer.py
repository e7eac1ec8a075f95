"""A member that responds with its name (serve NAME:PORT), or a client that checks VIPs (request VIP:PORT...)."""

import socket
import sys
import time
from collections import Counter
from contextlib import suppress

MEMBERS = {"be1", "be2"}


def serve(name: str, port: int) -> None:
    with socket.create_server(("", port)) as server:
        while True:
            # Health checks close without reading.
            with server.accept()[0] as connection, suppress(OSError):
                connection.sendall(name.encode())


def member(vip: str, port: int) -> str:
    with socket.create_connection((vip, port), timeout=5) as connection:
        return connection.recv(16).decode()


def request(vip: str, port: int) -> None:
    """Waits until both members serve, and then requires 50 connections without a failure."""
    seen: set[str] = set()
    deadline = time.monotonic() + 60
    while seen != MEMBERS:
        if time.monotonic() > deadline:
            sys.exit(f"{vip}: only {sorted(seen)} responded within 60 s")
        with suppress(OSError):
            seen.add(member(vip, port))
        time.sleep(0.2)
    responses = Counter(member(vip, port) for _ in range(50))
    if set(responses) != MEMBERS:
        sys.exit(f"{vip}: unexpected responses {dict(responses)}")
    print(vip, dict(responses))


if __name__ == "__main__":
    for argument in sys.argv[2:]:
        host, number = argument.split(":")
        {"serve": serve, "request": request}[sys.argv[1]](host, int(number))
