"""Serves long-lived connections and responds to every request with the server address. Exits at the end of input.

usage: named_members.py PORT ADDRESS...
"""
import socket
import sys
import threading


def answer(connection, name):
    try:
        while connection.recv(100):
            connection.sendall(name + b"\n")
    except OSError:
        pass
    connection.close()


def accept(listener, name):
    while True:
        threading.Thread(target=answer, args=(listener.accept()[0], name), daemon=True).start()


for address in sys.argv[2:]:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    listener = socket.create_server((address, int(sys.argv[1])), family=family, backlog=200)
    threading.Thread(target=accept, args=(listener, address.encode()), daemon=True).start()
print("ready", flush=True)
sys.stdin.read()
