"""A member (serve NAME:PORT), or a client that checks VIPs (request|upload|datagram VIP:PORT...)."""

import socket
import sys
import threading
import time
from collections import Counter
from contextlib import suppress

MEMBERS = {"be1", "be2"}
NAME_BYTES = 3
UPLOAD = bytes(range(256)) * 80
DATAGRAM_SIZES = (100, 3000)


def serve(name: str, port: int) -> None:
    """Sends its name on each connection, and echoes connections and datagrams."""
    threading.Thread(target=echo_datagrams, args=(port,)).start()
    with socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True) as server:
        while True:
            threading.Thread(target=echo, args=(name, server.accept()[0])).start()


def echo(name: str, connection: socket.socket) -> None:
    # Health checks close without reading.
    with connection, suppress(OSError):
        connection.sendall(name.encode())
        while data := connection.recv(len(UPLOAD)):
            connection.sendall(data)


def echo_datagrams(port: int) -> None:
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as server:
        server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        server.bind(("", port))
        while True:
            data, [(level, kind, called)], _, client = server.recvmsg(65536, 64)
            # From the VIP, but not through the tunnel's interface.
            server.sendmsg([data], [(level, kind, called[:16] + bytes(4))], 0, client)


def member(vip: str, port: int) -> str:
    with socket.create_connection((vip, port), timeout=5) as connection:
        return connection.recv(NAME_BYTES).decode()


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


def upload(vip: str, port: int) -> None:
    with socket.create_connection((vip, port), timeout=10) as connection:
        connection.sendall(UPLOAD)
        if connection.makefile("rb").read(NAME_BYTES + len(UPLOAD))[NAME_BYTES:] != UPLOAD:
            sys.exit(f"{vip}: the echo of an upload differs")


def datagram(vip: str, port: int) -> None:
    with socket.socket(socket.AF_INET6 if ":" in vip else socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(10)
        client.connect((vip, port))
        for size in DATAGRAM_SIZES:
            client.send(UPLOAD[:size])
            if client.recv(65536) != UPLOAD[:size]:
                sys.exit(f"{vip}: the echo of {size} bytes differs")


if __name__ == "__main__":
    for argument in sys.argv[2:]:
        host, _, number = argument.rpartition(":")
        {"serve": serve, "request": request, "upload": upload, "datagram": datagram}[sys.argv[1]](host, int(number))
