"""Routes this host's packets to the given peers through a TUN device that delays and drops them.

Arguments: interface, local address, delay in milliseconds, loss in percent, peer addresses. Runs in a lab container, on any
kernel with TUN devices, until its standard input closes. The device and its routes disappear when it exits.
"""
import fcntl
import heapq
import os
import random
import select
import socket
import struct
import subprocess
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN, IFF_NO_PI = 0x0001, 0x1000
DEVICE = "slow-path"
# The jitter, as a fraction of the delay.
JITTER = 0.2


def slow_device(own: str, others: list[str]) -> int:
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
    subprocess.run(["ip", "link", "set", DEVICE, "up"], check=True)
    for other in others:
        subprocess.run(["ip", "route", "add", other + "/32", "dev", DEVICE, "src", own], check=True)
    return device


def main() -> None:
    card, own, millis, lost, *others = sys.argv[1:]
    delay, loss = int(millis) / 1000, float(lost) / 100
    # Bound to the interface, so that its packets bypass the TUN device.
    fast = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
    fast.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, card.encode())
    device = slow_device(own, others)
    waiting: list[tuple[float, bytes]] = []
    while True:
        now = time.monotonic()
        while waiting and waiting[0][0] <= now:
            packet = heapq.heappop(waiting)[1]
            fast.sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))
        readable, _, _ = select.select([device, sys.stdin], [], [], waiting[0][0] - now if waiting else None)
        if sys.stdin in readable:
            return
        if device in readable:
            packet = os.read(device, 65536)
            # Ignore the IPv6 multicasts that the kernel sends on every new device.
            if packet[0] >> 4 == 4 and random.random() >= loss:
                heapq.heappush(waiting, (time.monotonic() + delay * random.uniform(1 - JITTER, 1 + JITTER), packet))


main()
