"""TCP and UDP echo server: echo.py PORT ADDRESS..."""
import socket
import sys
import threading


def answer(connection):
    try:
        while data := connection.recv(100):
            connection.sendall(data)
    except OSError:
        pass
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
sys.stdin.read()
