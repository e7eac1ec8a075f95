"""Sends connections and SYNs through a forwarder, and checks what arrives."""

import functools
import random
import time
from collections.abc import Iterable

from kernel import frames
from kernel.forwarders import Mode
from kernel.frames import Endpoint, Segment
from kernel.network import MEMBER_PORT, MEMBERS, ROUTER_MAC, SEGMENT_MAC, SOURCE_ADDRESS, UPLINK_MAC, VIP, VIP_PORT, Batch, Network
from kernel.switch import Switch
from kernel.system import BenchError

BATCH_SIZE = 50
SERVICE = Endpoint.parse(UPLINK_MAC, VIP, VIP_PORT)
GATEWAY = Endpoint.parse(SEGMENT_MAC, SOURCE_ADDRESS, 0)
FIRST_CLIENT = Endpoint.parse(ROUTER_MAC, "100.64.0.0", 32768)
PORT_OFFSETS = memoryview(random.Random(1).randbytes(2 * 65536)).cast("H")


@functools.cache
def client(number: int) -> Endpoint:
    """Returns a distinct address in 100.64.0.0/10 and a random ephemeral port for each 16-bit connection number."""
    address = int.from_bytes(FIRST_CLIENT.address) + number * 40503 % (1 << 22)
    return Endpoint(FIRST_CLIENT.mac, address.to_bytes(4), FIRST_CLIENT.port + PORT_OFFSETS[number] % 28232)


def in_batches(numbers: range) -> list[range]:
    return [numbers[first:first + BATCH_SIZE] for first in range(0, len(numbers), BATCH_SIZE)]


@functools.cache
def client_batch(numbers: range, segment: Segment, ttl: int = frames.TTL, service: Endpoint = SERVICE) -> Batch:
    return Batch([frames.encode(number, client(number), service, segment, ttl) for number in numbers])


class Traffic:
    """The clients and members of one running forwarder."""

    def __init__(self, mode: Mode, network: Network, switch: Switch | None) -> None:
        self.mode, self.network, self.switch = mode, network, switch
        self.segments = [segment for segment in frames.CONNECTION if segment.from_client or self.mode != Mode.DIRECT]
        translated = self.mode in (Mode.NAT, Mode.SOURCE_NAT)
        members = (Endpoint.parse(mac, *((address, MEMBER_PORT) if translated else (VIP, VIP_PORT))) for address, mac in MEMBERS.items())
        self.members = {member.mac: member for member in members}
        # The client and the member of each connection, as the member sees them.
        self.accepted: dict[int, tuple[Endpoint, Endpoint]] = {}

    def exchange(self, numbers: range, segment: Segment) -> float:
        """Sends one segment of each connection, compares every byte that arrives, and returns the instructions per packet."""
        if segment.from_client:
            sender, receiver = self.network.clients, self.network.members
            batch = client_batch(numbers, segment)
        else:
            sender, receiver = self.network.members, self.network.clients
            batch = Batch([frames.encode(number, self.accepted[number][1], self.accepted[number][0], segment) for number in numbers])
        before = self._upcall_instructions()
        instructions = sender.send(batch)
        if self.switch:
            # Lets ovs-vswitchd finish its upcalls without waking this process for each packet.
            time.sleep(0.02)
        arrived = {frames.number_of(frame): frame for frame in receiver.receive(len(numbers))}
        instructions += self._upcall_instructions() - before
        for number in numbers:
            if number not in arrived:
                raise BenchError(f"the {segment.name} of connection {number} did not arrive")
            self._check(number, segment, arrived[number])
        return instructions / len(numbers)

    def _upcall_instructions(self) -> int:
        return self.switch.upcall_instructions() if self.switch else 0

    def _check(self, number: int, segment: Segment, frame: bytes) -> None:
        if segment.opens:
            if frame[:6] not in self.members:
                raise BenchError(f"the {segment.name} of connection {number} went to {frame[:6].hex(':')}, which is not a member")
            source = GATEWAY._replace(port=frames.source_port_of(frame)) if self.mode == Mode.SOURCE_NAT else client(number)
            self.accepted[number] = source._replace(mac=GATEWAY.mac), self.members[frame[:6]]
        source, destination = self.accepted[number] if segment.from_client else (SERVICE, client(number))
        expected = frames.encode(number, source, destination, segment, frames.TTL - 1)
        if frame != expected:
            raise BenchError(f"the {segment.name} of connection {number} arrived as {frame.hex()}; expected {expected.hex()}")

    def check_balance(self) -> None:
        """Fails if a member has less than half of its share of the connections."""
        chosen = [member.mac for _, member in self.accepted.values()]
        shares = [chosen.count(mac) for mac in self.members]
        if self.mode != Mode.ROUTED and min(shares) < len(chosen) / len(shares) / 2:
            raise BenchError(f"the members received {shares} connections; expected equal shares")

    def send_first_packets(self, numbers: range, ttl: int = frames.TTL) -> None:
        """Sends first packets no faster than the forwarder delivers them, and fails if one is lost."""
        for part in in_batches(numbers):
            if lost := self.count_lost([client_batch(part, frames.FIRST, ttl)]):
                raise BenchError(f"{lost} first packets of connections {part[0]} to {part[-1]} did not arrive")
        self.network.members.discard()

    def count_lost(self, batches: Iterable[Batch]) -> int:
        """Sends the batches back to back. Returns the number of frames that have not reached the members after a second of silence."""
        self.network.members.take_count()
        missing = 0
        for batch in batches:
            self.network.clients.send(batch)
            missing += batch.size
        last_arrival = time.monotonic()
        while missing > 0 and time.monotonic() < last_arrival + 1:
            time.sleep(0.001)
            if arrived := self.network.members.take_count():
                missing, last_arrival = missing - arrived, time.monotonic()
        return missing
