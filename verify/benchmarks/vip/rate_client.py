"""Runs on the lab's client: opens one connection after the other on each of 32 threads. Arguments: ADDRESS:PORT SECONDS."""

import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

THREADS = 32
TIMEOUT_SECONDS = 3


def request(address: str, port: int) -> bool:
    try:
        with socket.socket() as connection:
            connection.settimeout(TIMEOUT_SECONDS)
            connection.connect((address, port))
            connection.sendall(b"GET /health HTTP/1.0\r\n\r\n")
            return b" 200 " in b"".join(iter(lambda: connection.recv(4096), b""))
    except OSError:
        return False


def main() -> None:
    """Prints the connections that succeeded within the time, and those that failed."""
    address, port = sys.argv[1].split(":")
    end = time.monotonic() + float(sys.argv[2])

    def repeat(_: int) -> tuple[int, int]:
        succeeded = failed = 0
        while time.monotonic() < end:
            if not request(address, int(port)):
                failed += 1
            elif time.monotonic() < end:
                succeeded += 1
        return succeeded, failed

    with ThreadPoolExecutor(THREADS) as threads:
        print(*map(sum, zip(*threads.map(repeat, range(THREADS)))))


if __name__ == "__main__":
    main()
