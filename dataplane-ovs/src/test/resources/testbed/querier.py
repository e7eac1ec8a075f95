"""Sends an MLD query, as a snooping switch does, and prints the reported groups (RFC 3810).

usage: querier.py DEVICE SOURCE GROUP   (link-local source; ends with the report of that group, or after ten seconds)
"""
import socket
import struct
import sys
import time

QUERY, REPORT, ICMPV6 = 130, 143, 58
ALL_NODES = socket.inet_pton(socket.AF_INET6, "ff02::1")
ROUTER_ALERT = bytes([ICMPV6, 0, 5, 2, 0, 0, 1, 0])

device, source, wanted = sys.argv[1:]
source = socket.inet_pton(socket.AF_INET6, source)


def checksum(message):
    pseudo = source + ALL_NODES + struct.pack("!II", len(message), ICMPV6) + message
    total = sum(struct.unpack(f"!{len(pseudo) // 2}H", pseudo))
    total = (total & 0xFFFF) + (total >> 16)
    return ~((total & 0xFFFF) + (total >> 16)) & 0xFFFF


def query(mac):
    parts = [QUERY, 0, 0, 100, 0, bytes(16), 2, 125, 0]
    parts[2] = checksum(struct.pack("!BBHHH16sBBH", *parts))
    payload = ROUTER_ALERT + struct.pack("!BBHHH16sBBH", *parts)
    header = struct.pack("!IHBB", 6 << 28, len(payload), 0, 1)
    return bytes.fromhex("333300000001") + mac + b"\x86\xdd" + header + source + ALL_NODES + payload


def reported(frame):
    """The groups of the records of a report, which comes after the same header of hop-by-hop options."""
    message = frame[62:]
    if frame[12:14] != b"\x86\xdd" or frame[20] != 0 or frame[54] != ICMPV6 or message[:1] != bytes([REPORT]):
        return
    at = 8
    for _ in range(struct.unpack_from("!H", message, 6)[0]):
        more, sources = struct.unpack_from("!BH", message, at + 1)
        yield socket.inet_ntop(socket.AF_INET6, message[at + 4:at + 20])
        at += 20 + 16 * sources + 4 * more


with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x86DD)) as link:
    link.bind((device, 0x86DD))
    own = link.getsockname()[4]
    found, end, again = set(), time.monotonic() + 10, 0
    while wanted not in found and time.monotonic() < end:
        if time.monotonic() >= again:
            link.send(query(own))
            again = time.monotonic() + 1
        link.settimeout(0.2)
        try:
            frame, place = link.recvfrom(2000)
        except TimeoutError:
            continue
        if place[2] != socket.PACKET_OUTGOING and frame[6:12] != own:
            found.update(reported(frame))
    print("\n".join(sorted(found)))
