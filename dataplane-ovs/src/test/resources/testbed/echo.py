"""TCP and UDP echo server: echo.py PORT ADDRESS...

The requests "fin" and "rst" make it close the connection first. Each line on stdin makes it send "push" on all
connections.
"""
import contextlib
import socket
import struct
import sys
import threading

connections = set()


def answer(connection):
    connections.add(connection)
    with contextlib.suppress(OSError):
        while (data := connection.recv(100)) not in (b"", b"fin"):
            if data == b"rst":
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                break
            connection.sendall(data)
    connections.discard(connection)
    connection.close()


def accept(listener):
    while True:
        threading.Thread(target=answer, args=(listener.accept()[0],), daemon=True).start()


def datagrams(sock):
    while True:
        data, client = sock.recvfrom(100)
        sock.sendto(data, client)


port = int(sys.argv[1])
for address in sys.argv[2:]:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    listener = socket.create_server((address, port), family=family, backlog=500)
    threading.Thread(target=accept, args=(listener,), daemon=True).start()
    sock = socket.socket(family, socket.SOCK_DGRAM)
    sock.bind((address, port))
    threading.Thread(target=datagrams, args=(sock,), daemon=True).start()
print("ready", flush=True)
for _ in sys.stdin:
    for connection in list(connections):
        with contextlib.suppress(OSError):
            connection.sendall(b"push")
