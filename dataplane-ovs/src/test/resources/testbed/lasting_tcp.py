"""Keeps TCP connections open and tests them all. Prints the number that broke, the members of new ones, and each failure.

usage: lasting_tcp.py VIP PORT SOURCE; each line of input is how many more to open, or "anew": forgets all without a word to the
other side, as after a loss of power, and opens as many from the same ports
"""
import concurrent.futures
import os
import socket
import struct
import sys
import time

# Ends connections at once: what is said of an end again and again would reach the switch of the next test.
ABORTIVE_CLOSE = struct.pack("ii", 1, 0)


# Of linux/tcp.h: who closes a socket in this mode sends nothing.
TCP_REPAIR = 19
# An overloaded host delays responses. A connection that reaches another member is reset at once.
LONG_SECONDS = 20 * float(os.environ.get("SLOWNESS", "1"))


def ask(connection):
    connection.sendall(b"who")
    return connection.recv(100).decode().strip()


def fault(connection, name):
    start = time.monotonic()
    try:
        heard = ask(connection)
        said = "" if heard == name else f"{heard or 'an end'} instead of {name}"
    except OSError as error:
        said = repr(error)
    port = connection.getsockname()[1]
    return said and f"; port {port} after {time.monotonic() - start:.1f} s: {said}"


def connect(port=0):
    connection = socket.create_connection((sys.argv[1], int(sys.argv[2])), LONG_SECONDS, (sys.argv[3], port))
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, ABORTIVE_CLOSE)
    return connection, ask(connection)


def forget(connection):
    port = connection.getsockname()[1]
    connection.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
    connection.close()
    return port


open_ones = []
for line in sys.stdin:
    if line.strip() == "anew":
        broken = []
        ports = [forget(connection) for connection, _ in open_ones]
        with concurrent.futures.ThreadPoolExecutor(len(ports)) as threads:
            opened = open_ones = list(threads.map(connect, ports))
    else:
        broken = [said for connection, name in open_ones if (said := fault(connection, name))]
        opened = [connect() for _ in range(int(line))]
        open_ones += opened
    print(len(broken), " ".join(sorted({name for _, name in opened})) + "".join(broken), flush=True)
