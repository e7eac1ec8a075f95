"""Relays port 8008 to the local Patroni, with a delay. usage: ADDRESS FILE, which holds the delay in seconds and the time at which it ends"""

import contextlib
import select
import socket
import sys
import threading
import time
from pathlib import Path


def relay(client: socket.socket) -> None:
    seconds, end = map(float, Path(sys.argv[2]).read_text().split() or (0, 0))
    time.sleep(max(0, min(seconds, end - time.time())))
    with contextlib.suppress(OSError), client, socket.create_connection(("127.0.0.1", 8008)) as patroni:
        while True:
            source = select.select([client, patroni], [], [])[0][0]
            if not (data := source.recv(65536)):
                return
            (patroni if source is client else client).sendall(data)


if __name__ == "__main__":
    listener = socket.create_server((sys.argv[1], 8008))
    while True:
        threading.Thread(target=relay, args=[listener.accept()[0]]).start()
