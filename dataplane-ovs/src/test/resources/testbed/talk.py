"""
Holds connections and flows open. Orders come by lines, the answer says how many of those asked for were not served:

open tcp|udp VIP COUNT [FIRST-PORT]   connects and talks
try tcp|udp VIP COUNT [FIRST-PORT]    as open, but gives up soon
reset VIP                             each is reset when it talks
talk VIP                              all open ones to the VIP talk
refused tcp|udp VIP PORT              nobody listens there, and the client is told
close VIP fin|rst                     ends them
hangup VIP fin|rst                    has the member end them
listen VIP                            each receives "push" without sending first
unreachable VIP                       sends an ICMP error about a packet from the VIP on each
stray VIP OTHER-VIP                   sends an ACK to the other VIP from the port of each
"""
import collections
import contextlib
import os
import socket
import struct
import sys

# Only ends a hang. SILENCE_SECONDS is for a reply that may never come.
TIMEOUT_SECONDS = 120
SILENCE_SECONDS = 3 * float(os.environ.get("SLOWNESS", "1"))
kept = collections.defaultdict(list)


def talk(sock):
    # A connected socket hears the address alone that it has asked.
    for _ in range(2):
        sock.sendall(b"hello")
        if sock.recv(100) != b"hello":
            raise OSError("another answer")


def connect(transport, vip, port, timeout):
    family = socket.AF_INET6 if ":" in vip else socket.AF_INET
    sock = socket.socket(family, socket.SOCK_STREAM if transport == "tcp" else socket.SOCK_DGRAM)
    sock.settimeout(timeout)
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    if port:
        sock.bind((sys.argv[1 if family == socket.AF_INET else 2], port))
    sock.connect((vip, 80))
    if transport == "udp" and "FIRST_REPLY_MAY_BE_LOST" in os.environ:
        sock.send(b"hello")
        sock.settimeout(SILENCE_SECONDS)
        with contextlib.suppress(TimeoutError):
            sock.recv(100)
        sock.settimeout(timeout)
    talk(sock)
    return sock


def failed(action):
    try:
        action()
        return 0
    except OSError as problem:
        print(problem, file=sys.stderr, flush=True)
        return 1


def refused(transport, vip, port):
    family = socket.AF_INET6 if ":" in vip else socket.AF_INET
    with socket.socket(family, socket.SOCK_STREAM if transport == "tcp" else socket.SOCK_DGRAM) as sock:
        sock.settimeout(TIMEOUT_SECONDS)
        try:
            sock.connect((vip, port))
            sock.send(b"hello")
            sock.recv(100)
        except ConnectionRefusedError:
            return
        raise OSError("not refused")


def reset(sock):
    try:
        talk(sock)
    except ConnectionError:
        return
    raise OSError("not reset")


def listen(sock):
    if sock.recv(100) != b"push":
        raise OSError("no push")


def hang_up(sock, how):
    with sock, contextlib.suppress(ConnectionResetError):
        sock.sendall(how.encode())
        if sock.recv(100):
            raise OSError("still open")


def checksum(data):
    return struct.pack("!H", -sum(struct.unpack(f"!{len(data) // 2}H", data)) % 0xFFFF)


def unreachable(sock):
    (client, client_port), (vip, port) = sock.getsockname()[:2], sock.getpeername()[:2]
    addresses = socket.inet_pton(sock.family, vip) + socket.inet_pton(sock.family, client)
    protocol = socket.IPPROTO_TCP if sock.type == socket.SOCK_STREAM else socket.IPPROTO_UDP
    ports = struct.pack("!HH", port, client_port) + bytes(16)
    if sock.family == socket.AF_INET:
        header = struct.pack("!BBHIBB", 0x45, 0, 40, 0, 64, protocol)
        body = bytes(4) + header + checksum(header + addresses) + addresses + ports
        icmp, error = socket.IPPROTO_ICMP, b"\3\1" + checksum(b"\3\1" + body) + body
    else:
        header = struct.pack("!IHBB", 6 << 28, len(ports), protocol, 64)
        icmp, error = socket.IPPROTO_ICMPV6, b"\1\3" + bytes(6) + header + addresses + ports
    with socket.socket(sock.family, socket.SOCK_RAW, icmp) as raw:
        raw.sendto(error, (vip, 0))


def stray(sock, vip):
    client, port = sock.getsockname()[:2]
    header = struct.pack("!HHIIHH", port, 80, 1, 1, 0x5010, 1024)
    addresses = socket.inet_pton(sock.family, client) + socket.inet_pton(sock.family, vip)
    pseudo_header = addresses + struct.pack("!HH", socket.IPPROTO_TCP, 20)
    with socket.socket(sock.family, socket.SOCK_RAW, socket.IPPROTO_TCP) as raw:
        raw.bind((client, 0))
        raw.sendto(header + checksum(pseudo_header + header) + bytes(2), (vip, 0))


for line in sys.stdin:
    order, *words = line.split()
    if order in ("open", "try"):
        transport, vip, count = words[0], words[1], int(words[2])
        first = int(words[3]) if len(words) > 3 else 0
        timeout = TIMEOUT_SECONDS if order == "open" else SILENCE_SECONDS
        bad = sum(
            failed(lambda n=n: kept[vip].append(connect(transport, vip, first and first + n, timeout))) for n in range(count)
        )
    elif order == "refused":
        bad = failed(lambda: refused(words[0], words[1], int(words[2])))
    elif order == "talk":
        bad = sum(failed(lambda sock=sock: talk(sock)) for sock in kept[words[0]])
    elif order == "reset":
        bad = sum(failed(lambda sock=sock: reset(sock)) for sock in kept[words[0]])
    elif order in ("listen", "unreachable"):
        action = listen if order == "listen" else unreachable
        bad = sum(failed(lambda sock=sock: action(sock)) for sock in kept[words[0]])
    elif order == "stray":
        bad = sum(failed(lambda sock=sock: stray(sock, words[1])) for sock in kept[words[0]])
    elif order == "hangup":
        bad = sum(failed(lambda sock=sock: hang_up(sock, words[1])) for sock in kept.pop(words[0], []))
    else:
        bad = 0
        for sock in kept.pop(words[0], []):
            if words[1] == "rst":
                sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            sock.close()
    print(bad, flush=True)
