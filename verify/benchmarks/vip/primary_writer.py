"""Appends to Redis streams until standard input closes. usage: STREAM=ADDRESS..."""

import socket
import sys
import threading
import time


def write(stream: str, address: str) -> None:
    while True:
        try:
            with socket.create_connection((address, 6379), timeout=0.2) as connection:
                # A long timeout keeps a connection open for as long as a load balancer lets it.
                connection.settimeout(2)
                while True:
                    connection.sendall(f"XADD {stream} * a 1\r\n".encode())
                    if not connection.recv(100).startswith(b"$"):
                        break
                    time.sleep(0.01)
        except OSError:
            pass
        time.sleep(0.02)


def main() -> None:
    for argument in sys.argv[1:]:
        threading.Thread(target=write, args=argument.split("="), daemon=True).start()
    sys.stdin.read()


if __name__ == "__main__":
    main()
