"""Two veth links between a forwarder and the packet sockets that play its clients and members. KernelBenchIntent has the same addresses."""

import array
import contextlib
import ctypes
import os
import select
import socket
import struct
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from kernel.frames import ETH_P_IP
from kernel.system import LIBC, BenchError, checked, run

VIP, VIP_PORT, MEMBER_PORT = "10.99.0.10", 80, 8080
SHARED_VIP, DNS_PORT, QUIC_PORT = "10.20.0.100", 53, 443
SOURCE_ADDRESS = "10.20.0.251"
UPLINK_MAC, SEGMENT_MAC, ROUTER_MAC = "02:00:00:00:0a:01", "02:00:00:00:14:01", "02:00:00:00:aa:01"
MEMBERS = {f"10.20.0.{number}": f"02:00:00:00:be:0{number}" for number in range(1, 5)}

CLONE_NEWNET = 0x40000000
SOL_PACKET, PACKET_STATISTICS, PACKET_QDISC_BYPASS = 263, 6, 20


class Batch:
    """Frames of equal length, laid out for one sendmmsg call so that Python adds no cost per frame."""

    def __init__(self, frames: Sequence[bytes]) -> None:
        self.size, length = len(frames), len(frames[0])
        self.data = array.array("B", b"".join(frames))
        self.vectors = array.array("Q", [0, length] * self.size)  # struct iovec
        self.vectors[0::2] = self._pointers(self.data, length)
        self.messages = array.array("Q", [0, 0, 0, 1, 0, 0, 0, 0] * self.size)  # struct mmsghdr
        self.messages[2::8] = self._pointers(self.vectors, 16)
        self.address = ctypes.c_void_p(self.messages.buffer_info()[0])

    def _pointers(self, target: "array.array[int]", stride: int) -> "array.array[int]":
        first = target.buffer_info()[0]
        return array.array("Q", range(first, first + stride * self.size, stride))


class LinkEnd:
    """A packet socket for IPv4. The interface's own MAC address is in no frame, so its IP stack ignores them."""

    def __init__(self, interface: str) -> None:
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        self.socket.setsockopt(SOL_PACKET, PACKET_QDISC_BYPASS, 1)
        self.socket.bind((interface, ETH_P_IP))

    def send(self, batch: Batch) -> int:
        """Returns the instructions of the call, which include all forwarding except upcalls."""
        start = time.thread_time_ns()
        sent = LIBC.sendmmsg(self.socket.fileno(), batch.address, batch.size, 0)
        instructions = time.thread_time_ns() - start
        if checked(sent) != batch.size:
            raise BenchError(f"sendmmsg took {sent} of {batch.size} frames")
        return instructions

    def receive(self, count: int) -> list[bytes]:
        """Returns that many frames, or fewer after a second of silence."""
        frames: list[bytes] = []
        while len(frames) < count:
            try:
                frames.append(self.socket.recv(256, socket.MSG_DONTWAIT))
            except BlockingIOError:
                if not select.select([self.socket], [], [], 1)[0]:
                    break
        return frames

    def take_count(self) -> int:
        """Returns the number of frames since the last call, including those for which the socket had no room."""
        return int(struct.unpack("II", self.socket.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))[0])

    def discard(self) -> None:
        with contextlib.suppress(BlockingIOError):
            while True:
                self.socket.recv(1, socket.MSG_DONTWAIT)


class Network(NamedTuple):
    clients: LinkEnd
    members: LinkEnd


def enter_new_namespace() -> None:
    checked(LIBC.unshare(CLONE_NEWNET))
    for name, value in ("ipv6/conf/default/disable_ipv6", 1), ("ipv4/conf/default/rp_filter", 0), ("ipv4/conf/all/rp_filter", 0):
        Path("/proc/sys/net", name).write_text(str(value))


def _open_ends(links: str) -> Network:
    enter_new_namespace()
    run("ip -batch -", f"{links}\nlink set clients up\nlink set members up\n")
    return Network(LinkEnd("clients"), LinkEnd("members"))


@contextlib.contextmanager
def back_to_back() -> Iterator[Network]:
    """Joins clients and members by one link, without a forwarder."""
    network = _open_ends("link add clients type veth peer name members")
    with network.clients.socket, network.members.socket:
        yield network


@contextlib.contextmanager
def through_forwarder() -> Iterator[Network]:
    """Moves this process to a new namespace for a forwarder, with the interfaces 'uplink' and 'segment'."""
    enter_new_namespace()
    with open("/proc/self/ns/net") as namespace:
        path = f"/proc/{os.getpid()}/fd/{namespace.fileno()}"
        network = _open_ends(f"""link add clients type veth peer name uplink address {UPLINK_MAC} netns {path}
                                 link add members type veth peer name segment address {SEGMENT_MAC} netns {path}""")
        checked(LIBC.setns(namespace.fileno(), CLONE_NEWNET))
    run("ip -batch -", "link set lo up\nlink set uplink up\nlink set segment up\n")
    with network.clients.socket, network.members.socket:
        yield network
