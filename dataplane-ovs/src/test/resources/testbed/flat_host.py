"""A client and server on one host. Reads one command per line and prints one line for each.

usage: flat_host.py NAME

serve PORT                                  serves TCP and UDP on all addresses of both families
open ADDRESS PORT SECONDS [SOURCE_PORT]     opens a TCP connection; prints its ID and the server's greeting
from SOURCE ADDRESS PORT SECONDS            the same from a source address
visit SOURCE COUNT RATE ADDRESS PORT SECONDS  opens and closes a connection from each of COUNT consecutive addresses,
                                            RATE per second; prints the servers' names
echo ID BYTES SECONDS                       sends bytes on a connection and reads them back
speak PORT                                  sends one byte on the served connection from a client port
abort PORT                                  resets the served connection from a client port
hangup PORT                                 sends a FIN on the served connection from a client port
linger PORT                                 keeps the served connection from a client port open after the client's FIN
respond PORT BYTES                          sends bytes and a FIN on the served connection from a client port
shut ID                                     sends a FIN
drain ID SECONDS                            reads until the server's FIN; prints the number of bytes
hear ID SECONDS                             reads one byte from a connection
close ID                                    resets a connection
finish ID                                   sends a FIN and waits for the server's
listen PORT                                 greets TCP clients, and leaves their connections to the commands with an ID
accepted ADDRESS PORT                       prints the ID of the connection that "listen" has accepted from a peer
write ID BYTES                              sends bytes in the background
read ID BYTES SECONDS                       reads bytes
release ID                                  closes a connection in order, without waiting
vanish ID                                   deletes a socket without a packet
deafen ID                                   discards the packets that a socket receives
undeafen ID                                 ends that
drops ID                                    prints the number of packets that the socket has discarded
stray ID FLAGS SEQUENCE                     sends a segment with the addresses and ports of a connection
acked ID SECONDS                            waits until all sent bytes are acknowledged
options ID                                  prints the negotiated TCP options, and the number of retransmissions
forget                                      empties the host's conntrack table
udp ADDRESS PORT BYTES SECONDS [SOURCE_PORT]  sends a datagram; prints 0 and the server's greeting
ping ADDRESS SECONDS                        sends an echo request
resolve ADDRESS COUNT SECONDS               sends one ARP request or solicitation; prints the MAC addresses that respond
send HEX [COUNT]                            sends a frame
mtu ADDRESS                                 prints the path MTU

A greeting is: server name, server address, client address and client port, as the server sees them.
A command that fails prints "error" and the name of the exception.
"""
import contextlib
import ctypes
import fcntl
import ipaddress
import os
import socket
import struct
import sys
import termios
import threading
import time

NAME = sys.argv[1]
DEVICE = "eth0"
IP_PKTINFO = 8
IP_MTU = 14
IP_FREEBIND = 15
IPV6_MTU = 24
SO_ATTACH_FILTER = 26
SO_DETACH_FILTER = 27
SO_MEMINFO = 55
TCP_REPAIR = 19
NETLINK_NETFILTER = 12
CONNTRACK_DELETE = 0x102
REQUEST_WITH_ACK = 5
# How long "resolve" listens for further responses after the expected ones.
SETTLE_SECONDS = 0.3 * float(os.environ.get("SLOWNESS", "1"))
connections = []
served = {}
listened = {}


def family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def background(work, *arguments):
    threading.Thread(target=work, args=arguments, daemon=True).start()


def greeting(own, peer):
    return f"{NAME} {own} {peer[0]} {peer[1]}\n".encode()


def serve_connection(connection, peer):
    served[peer[1]] = connection
    with contextlib.suppress(OSError), connection:
        connection.sendall(greeting(connection.getsockname()[0], peer))
        while data := connection.recv(65536):
            connection.sendall(data)


def accept(listener):
    while True:
        background(serve_connection, *listener.accept())


def serve_datagrams(sock):
    while True:
        with contextlib.suppress(OSError):
            data, [(level, kind, info)], _, peer = sock.recvmsg(65536, 64)
            own = info[8:12] if sock.family == socket.AF_INET else info[:16]
            # The response must come from the address that the client called.
            source = bytes(4) + own + bytes(4) if sock.family == socket.AF_INET else own + bytes(4)
            response = greeting(socket.inet_ntop(sock.family, own), peer).ljust(len(data))
            sock.sendmsg([response], [(level, kind, source)], 0, peer)


def serve(port):
    for version in socket.AF_INET, socket.AF_INET6:
        background(accept, socket.create_server(("", int(port)), family=version, backlog=1024))
        sock = socket.socket(version, socket.SOCK_DGRAM)
        if version == socket.AF_INET:
            sock.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
        else:
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        sock.bind(("", int(port)))
        background(serve_datagrams, sock)


def connected(kind, address, port, seconds, source_port, source=""):
    sock = socket.socket(family(address), kind)
    try:
        sock.settimeout(float(seconds))
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if source:
            sock.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
        if source or int(source_port):
            sock.bind((source, int(source_port)))
        sock.connect((address, int(port)))
        return sock
    except OSError:
        sock.close()
        raise


def receive(sock, size):
    data = sock.recv(size)
    if not data:
        raise EOFError
    return data


def open_connection(address, port, seconds, source_port=0, source=""):
    sock = connected(socket.SOCK_STREAM, address, port, seconds, source_port, source)
    connections.append(sock)
    return f"{len(connections)} {receive(sock, 200).decode().strip()}"


def open_from(source, address, port, seconds):
    return open_connection(address, port, seconds, 0, source)


def visit(source, count, rate, address, port, seconds):
    start, names = time.monotonic(), []
    for index in range(int(count)):
        time.sleep(max(0, start + index / int(rate) - time.monotonic()))
        with connected(socket.SOCK_STREAM, address, port, seconds, 0, str(ipaddress.ip_address(source) + index)) as sock:
            names.append(receive(sock, 200).decode().split()[0])
    return " ".join(names)


def echo(number, size, seconds):
    sock, left = connections[int(number) - 1], int(size)
    sock.settimeout(float(seconds))
    failures = []

    def send():
        try:
            sock.sendall(bytes(int(size)))
        except OSError as failure:
            failures.append(failure)

    sender = threading.Thread(target=send, daemon=True)
    sender.start()
    try:
        while left:
            left -= len(receive(sock, min(left, 65536)))
    except EOFError:
        # The sending thread may have consumed the connection's error.
        sender.join(float(seconds))
        raise (failures[0] if failures else EOFError()) from None


def speak(port):
    served[int(port)].sendall(b"!")


def abort(port):
    served[int(port)].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    # Wakes the serving thread, which closes the socket.
    served[int(port)].shutdown(socket.SHUT_RD)


def hangup(port):
    served[int(port)].shutdown(socket.SHUT_WR)


def linger(port):
    served[int(port)] = served[int(port)].dup()


def respond(port, size):
    def send():
        with contextlib.suppress(OSError), served[int(port)] as sock:
            sock.sendall(bytes(int(size)))
            # The FIN must not join a full segment, whose copy would exceed the MTU.
            while any(fcntl.ioctl(sock, termios.TIOCOUTQ, bytes(4))):
                time.sleep(0.01)

    background(send)


def shut(number):
    connections[int(number) - 1].shutdown(socket.SHUT_WR)


def drain(number, seconds):
    sock, size = connections[int(number) - 1], 0
    sock.settimeout(float(seconds))
    while data := sock.recv(65536):
        size += len(data)
    return size


def hear(number, seconds):
    connections[int(number) - 1].settimeout(float(seconds))
    receive(connections[int(number) - 1], 1)


def close(number):
    connections[int(number) - 1].close()


def finish(number):
    sock = connections[int(number) - 1]
    sock.shutdown(socket.SHUT_WR)
    while sock.recv(65536):
        pass


def listen(port):
    def greet(listener):
        while True:
            connection, peer = listener.accept()
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            listened[ipaddress.ip_address(peer[0]), peer[1]] = connection
            with contextlib.suppress(OSError):
                connection.sendall(greeting(connection.getsockname()[0], peer))

    for version in socket.AF_INET, socket.AF_INET6:
        background(greet, socket.create_server(("", int(port)), family=version, backlog=1024))


def accepted(address, port):
    connections.append(listened.pop((ipaddress.ip_address(address), int(port))))
    return len(connections)


def write(number, size):
    def send(sock):
        with contextlib.suppress(OSError):
            sock.sendall(bytes(int(size)))

    background(send, connections[int(number) - 1])


def read(number, size, seconds):
    sock, left = connections[int(number) - 1], int(size)
    sock.settimeout(float(seconds))
    while left:
        left -= len(receive(sock, min(left, 65536)))


def release(number):
    connections[int(number) - 1].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 0, 0))
    close(number)


def vanish(number):
    connections[int(number) - 1].setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
    close(number)


def deafen(number):
    return_zero = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
    program = struct.pack("HP", 1, ctypes.addressof(return_zero))
    connections[int(number) - 1].setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)


def drops(number):
    return str(struct.unpack("9I", connections[int(number) - 1].getsockopt(socket.SOL_SOCKET, SO_MEMINFO, 36))[8])


def undeafen(number):
    connections[int(number) - 1].setsockopt(socket.SOL_SOCKET, SO_DETACH_FILTER, 0)


def stray(number, flags, sequence):
    sock = connections[int(number) - 1]
    own, peer = sock.getsockname(), sock.getpeername()
    header = struct.pack("!HHiiBBH", own[1], peer[1], int(sequence), 0, 0x50, int(flags), 1024)
    pseudo = socket.inet_pton(sock.family, own[0]) + socket.inet_pton(sock.family, peer[0]) + struct.pack("!HH", 6, 20)
    with socket.socket(sock.family, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw:
        raw.bind((own[0], 0))
        raw.sendto(header + checksum(pseudo + header) + bytes(2), (peer[0], 0))


def acked(number, seconds):
    end = time.monotonic() + float(seconds)
    while any(fcntl.ioctl(connections[int(number) - 1], termios.TIOCOUTQ, bytes(4))):
        if time.monotonic() > end:
            raise TimeoutError
        time.sleep(0.01)


def options(number):
    return "%d %d" % struct.unpack("5xB94xI", connections[int(number) - 1].getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104))


def forget():
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as sock:
        sock.send(struct.pack("IHH12x", 20, CONNTRACK_DELETE, REQUEST_WITH_ACK))
        if error := struct.unpack_from("16xi", sock.recv(4096))[0]:
            raise OSError(-error, "cannot flush conntrack")


def udp(address, port, size, seconds, source_port=0):
    with connected(socket.SOCK_DGRAM, address, port, seconds, source_port) as sock:
        sock.send(bytes(int(size)))
        response = sock.recv(65536)
        return f"0 {response.decode().strip()}" if len(response) >= int(size) else "error truncated"


def checksum(data):
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    return struct.pack("!H", 0xFFFF - total % 0xFFFF)


def ping(address, seconds):
    v4 = family(address) == socket.AF_INET
    with socket.socket(family(address), socket.SOCK_RAW, 1 if v4 else 58) as sock:
        sock.settimeout(float(seconds))
        sock.connect((address, 0))
        kind, body = bytes([8 if v4 else 128, 0]), os.urandom(12)
        sock.send(kind + checksum(kind + body) + body)
        while not sock.recv(200).endswith(body):
            pass


def packet_socket(ether_type):
    sock = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    sock.bind((DEVICE, ether_type))
    return sock


def neighbour_request(address, mac):
    """Returns a request and a test for its responses."""
    target = socket.inet_pton(family(address), address)
    with connected(socket.SOCK_DGRAM, address, 9, 1, 0) as route:
        source = socket.inet_pton(family(address), route.getsockname()[0])
    if family(address) == socket.AF_INET:
        request = b"\xff" * 6 + mac + bytes.fromhex("08060001080006040001") + mac + source + bytes(6) + target
        return request, lambda frame: frame[21] == 2 and frame[28:32] == target
    group = socket.inet_pton(socket.AF_INET6, "ff02::1:ff00:0")[:13] + target[13:]
    body = bytes(4) + target + b"\1\1" + mac
    message = b"\x87\0" + checksum(source + group + bytes.fromhex("0020003a8700") + body) + body
    request = b"\x33\x33" + group[12:] + mac + bytes.fromhex("86dd6000000000203aff") + source + group + message
    return request, lambda frame: frame[20] == 58 and frame[54] == 136 and frame[62:78] == target


def resolve(address, count, seconds):
    with packet_socket(0x0806 if family(address) == socket.AF_INET else 0x86DD) as sock:
        request, responds = neighbour_request(address, sock.getsockname()[4])
        sock.send(request)
        macs = set()
        end = time.monotonic() + (float(seconds) if int(count) else SETTLE_SECONDS)
        with contextlib.suppress(TimeoutError):
            while (left := end - time.monotonic()) > 0:
                sock.settimeout(left)
                frame = sock.recv(2048)
                if responds(frame):
                    macs.add(frame[6:12].hex(":"))
                    if len(macs) == int(count):
                        end = time.monotonic() + SETTLE_SECONDS
        return " ".join(sorted(macs))


def send(frame, count=1):
    with packet_socket(0) as sock:
        for _ in range(int(count)):
            sock.send(bytes.fromhex(frame))


def mtu(address):
    with connected(socket.SOCK_DGRAM, address, 9, 1, 0) as sock:
        if family(address) == socket.AF_INET:
            return sock.getsockopt(socket.IPPROTO_IP, IP_MTU)
        return sock.getsockopt(socket.IPPROTO_IPV6, IPV6_MTU)


COMMANDS = {"serve": serve, "open": open_connection, "echo": echo, "close": close, "udp": udp, "ping": ping,
            "finish": finish, "speak": speak, "abort": abort, "hangup": hangup, "hear": hear, "resolve": resolve,
            "linger": linger, "respond": respond, "shut": shut, "drain": drain, "send": send, "mtu": mtu, "from": open_from, "visit": visit,
            "listen": listen, "accepted": accepted, "write": write, "read": read, "release": release, "vanish": vanish,
            "deafen": deafen, "undeafen": undeafen, "drops": drops, "stray": stray, "acked": acked, "options": options, "forget": forget}
for line in sys.stdin:
    command, *words = line.split()
    try:
        result = COMMANDS[command](*words)
        print("ok" if result is None else result, flush=True)
    except (OSError, EOFError) as error:
        print("error", type(error).__name__, flush=True)
