"""The packets of a short TCP connection and of a UDP exchange, and their Ethernet frames."""

import socket
import struct
from typing import NamedTuple

FIN, SYN, RST, PSH, ACK = 0x01, 0x02, 0x04, 0x08, 0x10
HEADERS = struct.Struct("!6s6sH HHHHBBH4s4s HHIIBBHHH")
UDP_HEADERS = struct.Struct("!6s6sH HHHHBBH4s4s HHHH")
ETH_P_IP = 0x0800
TTL = 64
WINDOW = 60_000
DATA = b"bench\n"


class Endpoint(NamedTuple):
    mac: bytes
    address: bytes
    port: int

    @staticmethod
    def parse(mac: str, address: str, port: int) -> "Endpoint":
        return Endpoint(bytes.fromhex(mac.replace(":", "")), socket.inet_aton(address), port)


class Segment(NamedTuple):
    """A TCP segment; without flags, a UDP datagram."""

    name: str
    from_client: bool
    flags: int
    seq: int
    ack: int
    payload: bytes = b""

    @property
    def opens(self) -> bool:
        return self.from_client and self.flags in (SYN, 0)


FIRST = Segment("SYN", True, SYN, 1000, 0)
REQUEST = Segment("request", True, PSH | ACK, 1001, 5001, DATA)
REPLY = Segment("reply", False, PSH | ACK, 5001, 1007, DATA)
CONNECTION = (
    FIRST,
    Segment("SYN-ACK", False, SYN | ACK, 5000, 1001),
    Segment("ACK of the SYN-ACK", True, ACK, 1001, 5001),
    REQUEST,
    Segment("ACK of the request", False, ACK, 5001, 1007),
    REPLY,
    Segment("client's FIN", True, FIN | ACK, 1007, 5007),
    Segment("ACK of the client's FIN", False, ACK, 5007, 1008),
    Segment("member's FIN", False, FIN | ACK, 5007, 1008),
    Segment("ACK of the member's FIN", True, ACK, 1008, 5008),
)
EXCHANGE = (Segment("request", True, 0, 0, 0, DATA), Segment("response", False, 0, 0, 0, DATA))


def encode(number: int, source: Endpoint, destination: Endpoint, segment: Segment, ttl: int = TTL) -> bytes:
    """Returns a frame whose IP identification is the connection's number, which no forwarder rewrites."""
    _, _, flags, seq, ack, payload = segment
    protocol, length = (socket.IPPROTO_TCP, 20 + len(payload)) if flags else (socket.IPPROTO_UDP, 8 + len(payload))
    # The Internet checksum is the negated sum modulo 0xffff, also of fields that span several 16-bit words.
    common = int.from_bytes(source.address + destination.address) + protocol + length
    ip_sum = common + 0x4500 + 20 + number + (ttl << 8)
    if not flags:
        udp_sum = common + source.port + destination.port + length + int.from_bytes(payload)
        return UDP_HEADERS.pack(
            destination.mac, source.mac, ETH_P_IP,
            0x4500, 20 + length, number, 0, ttl, protocol, -ip_sum % 0xffff, source.address, destination.address,
            source.port, destination.port, length, -udp_sum % 0xffff or 0xffff) + payload
    tcp_sum = common + source.port + destination.port + seq + ack + 0x5000 + flags + WINDOW + int.from_bytes(payload)
    return HEADERS.pack(
        destination.mac, source.mac, ETH_P_IP,
        0x4500, 20 + length, number, 0, ttl, protocol, -ip_sum % 0xffff, source.address, destination.address,
        source.port, destination.port, seq, ack, 0x50, flags, WINDOW, -tcp_sum % 0xffff, 0) + payload


def number_of(frame: bytes) -> int:
    return int.from_bytes(frame[18:20])


def source_port_of(frame: bytes) -> int:
    return int.from_bytes(frame[34:36])
