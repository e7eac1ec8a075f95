"""A pool member. GET / returns the member's name and the client's address; /health responds at once, /slow?seconds=N later.

Serves every port in PORTS over IPv4 and IPv6. A datagram to a port in UDP_PORTS gets the same response plus its own payload,
unless the payload is QUIET. While the file DEAF exists, the UDP ports are closed.
One event loop serves all connections, so idle ones are cheap. A connection stays open unless the client uses HTTP/1.0, sends
`Connection: close`, or is idle for IDLE_SECONDS.
"""

import asyncio
import json
import os
import resource
import socket
from http import HTTPStatus
from typing import Any
from urllib.parse import SplitResult, parse_qs, urlsplit

PORTS = (8080, 8081, 8090, 8091, 8092, 8093, 8094, 8095, 8096, 8100, 8101, 8102, 8103)
UDP_PORTS = (5353, 5354, 5355)
SO_RCVBUFFORCE = 33
RECEIVE_BUFFER_BYTES = 2 << 20
QUIET = b"quiet"
DEAF = "/run/deaf"
IP_PKTINFO = 8  # the socket module has it from Python 3.12
PKTINFO_BYTES_MAX = 20
BACKLOG = 256
IDLE_SECONDS = 1800
SLOW_SECONDS_MAX = 3600.0
NAME = socket.gethostname()


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Serves the requests of one connection until either side closes it."""
    try:
        while True:
            head = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), IDLE_SECONDS)
            lines = head.decode("latin-1").split("\r\n")
            method, target, version = lines[0].split(" ")
            keep_alive = version == "HTTP/1.1" and "connection: close" not in (line.lower() for line in lines[1:])
            if method == "GET":
                status, body = await respond(urlsplit(target), writer)
            else:
                status, body = 405, {"error": "method is %s, must be GET" % method}
            write(writer, status, body, keep_alive)
            await writer.drain()
            if not keep_alive:
                return
    except (asyncio.IncompleteReadError, asyncio.LimitOverrunError, asyncio.TimeoutError, OSError, ValueError):
        return  # the client disconnected, is idle, or does not speak HTTP
    finally:
        writer.close()


async def respond(url: SplitResult, writer: asyncio.StreamWriter) -> tuple[int, dict[str, Any]]:
    """Returns status and body for a path."""
    if url.path == "/":
        return 200, whoami(writer)
    if url.path == "/health":
        return 200, {"member": NAME, "health": "up"}
    if url.path == "/slow":
        return await slow(parse_qs(url.query).get("seconds", ["1"])[-1], writer)
    return 404, {"error": "no such path: " + url.path + "; use /, /health or /slow?seconds=N"}


async def slow(text: str, writer: asyncio.StreamWriter) -> tuple[int, dict[str, Any]]:
    """Responds after `text` seconds, 0 to SLOW_SECONDS_MAX."""
    try:
        seconds = float(text)
    except ValueError:
        seconds = -1.0
    if not 0 <= seconds <= SLOW_SECONDS_MAX:
        return 400, {"error": "seconds is %r, must be 0 to %d" % (text, SLOW_SECONDS_MAX)}
    await asyncio.sleep(seconds)
    return 200, {**whoami(writer), "seconds": seconds}


def whoami(writer: asyncio.StreamWriter) -> dict[str, Any]:
    return describe(writer.get_extra_info("sockname")[1], writer.get_extra_info("peername"))


def describe(port: int, client: tuple[Any, ...]) -> dict[str, Any]:
    host = "[%s]" % client[0] if ":" in client[0] else client[0]
    return {"member": NAME, "port": port, "client": "%s:%d" % (host, client[1])}


def echo(sock: socket.socket) -> None:
    """Responds to one datagram from the address that it was sent to, which in a direct pool is the VIP."""
    try:
        data, info, _, client = sock.recvmsg(65536, socket.CMSG_SPACE(PKTINFO_BYTES_MAX))
        if data != QUIET:
            answer = {**describe(sock.getsockname()[1], client), "said": data.decode("latin-1")}
            if sock.family == socket.AF_INET:  # without the interface, so that the routing table selects it
                info = [(level, kind, bytes(4) + value[4:]) for level, kind, value in info]
            sock.sendmsg([json.dumps(answer).encode()], info, 0, client)
    except OSError:
        return  # a lost datagram


def datagram_socket(family: socket.AddressFamily, port: int) -> socket.socket:
    sock = socket.socket(family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    # The default buffer overflows if this process waits half a second for a CPU, which would look like a loss in a node.
    try:
        sock.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, RECEIVE_BUFFER_BYTES)
    except PermissionError:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
    if family == socket.AF_INET6:
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
    else:
        sock.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
    sock.bind(("", port))
    return sock


async def listen_for_datagrams() -> None:
    """Keeps the UDP ports open, except while DEAF exists: the kernel then sends ICMP port unreachable."""
    loop = asyncio.get_running_loop()
    sockets: list[socket.socket] = []
    while True:
        if os.path.exists(DEAF):
            while sockets:
                loop.remove_reader(sockets[-1])
                sockets.pop().close()
        elif not sockets:
            sockets = [datagram_socket(family, port) for port in UDP_PORTS for family in (socket.AF_INET, socket.AF_INET6)]
            for sock in sockets:
                loop.add_reader(sock, echo, sock)
        await asyncio.sleep(0.2)


def write(writer: asyncio.StreamWriter, status: int, body: dict[str, Any], keep_alive: bool) -> None:
    data = json.dumps(body).encode() + b"\n"
    writer.write(("HTTP/1.1 %d %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\nConnection: %s\r\n\r\n"
                  % (status, HTTPStatus(status).phrase, len(data), "keep-alive" if keep_alive else "close")).encode() + data)


async def main() -> None:
    servers = [await asyncio.start_server(serve, None, port, backlog=BACKLOG) for port in PORTS]
    await asyncio.gather(listen_for_datagrams(), *(server.serve_forever() for server in servers))


if __name__ == "__main__":
    hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))
    asyncio.run(main())
