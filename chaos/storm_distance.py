"""Makes a host distant for some TCP connections, without netem: delays their outgoing packets, and repeats some.

Arguments: a seed and a DSCP value. A packet with that value is 0.3 s late, and with each of the next 17 values 0.1 s later.
A server's sockets get the value of the client's SYN if net.ipv4.tcp_reflect_tos is set. The program ends when standard input closes.
"""
import asyncio
import contextlib
import ctypes
import fcntl
import random
import socket
import struct
import subprocess
import sys

DEVICE, FAR_END = "distant", "distant-end"
# The mark of the packets to delay, which is also the number of their routing table, and the mark of the delayed ones.
DIVERTED, RELEASED = 77, 78
DELAYS = [0.3 + 0.1 * step for step in range(18)]
JITTER, REPEATED = 0.15, 0.1
ETH_P_ALL, SIOCETHTOOL, ETHTOOL_STXCSUM = 3, 0x8946, 0x17


def run(command: str, check: bool = True) -> None:
    subprocess.run(command.split(" "), check=check, stderr=None if check else subprocess.DEVNULL)


def divert(first: int) -> None:
    """Routes the selected packets into a veth pair."""
    run(f"ip link add {DEVICE} arp off type veth peer name {FAR_END}")
    for device in FAR_END, DEVICE:
        run(f"ip link set {device} up")
    for version in 4, 6:
        run(f"ip -{version} route add default dev {DEVICE} table {DIVERTED}")
        run(f"ip -{version} rule add fwmark {DIVERTED} table {DIVERTED}")
    rules = [f"meta l4proto tcp {ip} dscp {first}-{first + len(DELAYS) - 1} meta mark 0 meta mark set {DIVERTED};" for ip in ("ip", "ip6")]
    run(f"nft table inet {DEVICE} {{ chain output {{ type route hook output priority 0; {' '.join(rules)} }}; }}")


def restore() -> None:
    for command in f"nft delete table inet {DEVICE}", f"ip link delete {DEVICE}", *(f"ip -{v} rule delete table {DIVERTED}" for v in (4, 6)):
        run(command, check=False)


def release(family: int, destination: str, packet: bytes) -> None:
    # A fault can make the destination unreachable, which loses the packet.
    with socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_RAW) as raw, contextlib.suppress(OSError):
        raw.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, RELEASED)
        raw.sendto(packet, (destination, 0))


def hold(tap: socket.socket, first: int, dice: random.Random) -> None:
    packet = tap.recv(65536)
    if packet[0] >> 4 == 4:
        family, destination, dscp = socket.AF_INET, packet[16:20], packet[1] >> 2
    else:
        family, destination, dscp = socket.AF_INET6, packet[24:40], int.from_bytes(packet[:2], "big") >> 6 & 0x3f
    # The kernel sends IPv6 multicasts on every new device.
    if 0 <= dscp - first < len(DELAYS):
        for _ in range(2 if dice.random() < REPEATED else 1):
            delay = DELAYS[dscp - first] * dice.uniform(1 - JITTER, 1 + JITTER)
            asyncio.get_running_loop().call_later(delay, release, family, socket.inet_ntop(family, destination), packet)


async def delay_until_input_ends(first: int, dice: random.Random) -> None:
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as tap:
        tap.bind((FAR_END, ETH_P_ALL))
        # The captured packets must have their checksums.
        off = (ctypes.c_uint32 * 2)(ETHTOOL_STXCSUM, 0)
        fcntl.ioctl(tap, SIOCETHTOOL, struct.pack("16sP16x", DEVICE.encode(), ctypes.addressof(off)))
        asyncio.get_running_loop().add_reader(tap, hold, tap, first, dice)
        print("started", flush=True)
        await asyncio.to_thread(sys.stdin.read)
        asyncio.get_running_loop().remove_reader(tap)
    # The last packets of the connections are still on their way.
    await asyncio.sleep(DELAYS[-1] * (1 + JITTER))


def main() -> None:
    seed, first = sys.argv[1:]
    restore()  # after a program that was killed
    try:
        divert(int(first))
        asyncio.run(delay_until_input_ends(int(first), random.Random(seed)))
    finally:
        restore()


if __name__ == "__main__":
    main()
