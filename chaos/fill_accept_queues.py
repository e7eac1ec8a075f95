"""Fills the accept queues of a member's stopped server over loopback. Runs in the directory of member.py."""
import socket
import struct

from member import BACKLOG, PORTS

FULL_AFTER_SECONDS = 0.2
RESET_ON_CLOSE = struct.pack("ii", 1, 0)


def fill(family: socket.AddressFamily, address: str, port: int) -> None:
    """A connection keeps its place in the queue after a reset. Linux queues one more than the backlog."""
    for _ in range(BACKLOG + 1):
        with socket.socket(family) as sock:
            sock.settimeout(FULL_AFTER_SECONDS)
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
            try:
                sock.connect((address, port))
            except TimeoutError:
                return


def main() -> None:
    for port in PORTS:
        fill(socket.AF_INET, "127.0.0.1", port)
        fill(socket.AF_INET6, "::1", port)


main()
