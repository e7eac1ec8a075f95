"""A pod's program. On port 8080 it responds to each TCP byte and UDP datagram with its name and the client's address."""

import selectors
import socket
import sys


def main(name: str) -> None:
    tcp = socket.create_server(("::", 8080), family=socket.AF_INET6, dualstack_ipv6=True)
    udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    udp.bind(("::", 8080))
    selector = selectors.DefaultSelector()
    for server in tcp, udp:
        selector.register(server, selectors.EVENT_READ, server)

    def response(client: str) -> bytes:
        return f"{name} {client.removeprefix('::ffff:')}\n".encode()

    while True:
        for key, _ in selector.select():
            ready: socket.socket = key.data
            if ready is tcp:
                accepted = tcp.accept()[0]
                selector.register(accepted, selectors.EVENT_READ, accepted)
            elif ready is udp:
                peer = udp.recvfrom(1)[1]
                udp.sendto(response(peer[0]), peer)
            else:
                try:
                    if not ready.recv(1):
                        raise EOFError
                    ready.sendall(response(ready.getpeername()[0]))
                except (OSError, EOFError):
                    selector.unregister(ready)
                    ready.close()


if __name__ == "__main__":
    main(sys.argv[1])
