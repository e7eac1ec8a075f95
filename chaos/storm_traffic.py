"""Sends short, long, idle, distant and fragmented TCP and UDP connections to listeners, and prints one JSON line for each when it ends.

Arguments: a seed, then NAME,tcp|udp,ADDRESS,PORT for each listener. The servers respond as cluster-compose/peer/member.py does.
When standard input closes, every open connection sends a last request, and the program exits.
Times are nanoseconds of CLOCK_MONOTONIC, which the lab's containers share with the host.
"""
import asyncio
import dataclasses
import errno
import json
import random
import socket
import sys
import time
from typing import Any, Coroutine

SHORT_PER_SECOND = 5
STALL_NANOS = 1_000_000_000
UDP_REPEAT_SECONDS = 1.0
# The time for a handshake and its first response. It covers the SYN retransmissions after 1 s and 3 s.
FIRST_RESPONSE_SECONDS = 5.0
# TCP's backoff can leave 26 s between two retransmissions, so a shorter limit would take a long outage for a broken connection.
LATER_RESPONSE_SECONDS = 60.0


@dataclasses.dataclass(frozen=True)
class Habit:
    """A kind of lasting connection: how many are open per listener, and the ranges of their silences and lifetimes in seconds."""

    pattern: str
    count: int
    silence: tuple[float, float]
    lifetime: tuple[float, float]


SHORT = Habit("SHORT", 0, (0, 0), (0, 0))
FRAGMENTED = Habit("FRAGMENTED", 2, (0.6, 1.0), (20, 180))
FRAGMENTED_BYTES = 3000
DISTANT = Habit("DISTANT", 8, (0.1, 2.0), (0, 8))
# The DSCP values for which storm_distance.py delays the packets of the client or of the members, by 0.3 s and 0.1 s more for each.
DISTANT_CLIENT, DISTANT_MEMBER = range(1, 19), range(21, 39)
# The silences stay below the idle timeouts, which are 60 s in the storm's pools.
HABITS = {
    "tcp": (Habit("LONG", 8, (0.6, 1.0), (20, 180)), Habit("IDLE", 12, (10, 45), (30, 180)), DISTANT),
    "udp": (Habit("LONG", 4, (0.6, 1.0), (20, 180)), Habit("IDLE", 4, (5, 20), (30, 180)), FRAGMENTED),
}


@dataclasses.dataclass(frozen=True)
class Listener:
    name: str
    transport: str
    address: str
    port: int


class Connection:
    """One TCP connection or UDP flow, and its record."""

    def __init__(self, listener: Listener, pattern: str, dscp: int) -> None:
        self.listener = listener
        self.requests = 0
        now = time.monotonic_ns()
        self.record: dict[str, Any] = {
            "at": now, "listener": listener.name, "transport": listener.transport.upper(), "pattern": pattern, "source": "",
            "member": "", "lastRequest": now, "outcome": "OK", "movedTo": "", "stalls": []}
        self.sock = socket.socket(socket.AF_INET6 if ":" in listener.address else socket.AF_INET,
                                  socket.SOCK_STREAM if listener.transport == "tcp" else socket.SOCK_DGRAM)
        self.sock.setblocking(False)
        self.distant = pattern == DISTANT.pattern
        self.delay = 0.3 + 0.1 * DISTANT_CLIENT.index(dscp) if dscp in DISTANT_CLIENT else 0
        option = (socket.IPPROTO_IPV6, socket.IPV6_TCLASS) if ":" in listener.address else (socket.IPPROTO_IP, socket.IP_TOS)
        self.sock.setsockopt(option[0], option[1], dscp << 2)

    async def open(self) -> None:
        try:
            await asyncio.get_running_loop().sock_connect(self.sock, (self.listener.address, self.listener.port))
        finally:
            host, port = self.sock.getsockname()[:2]
            self.record["source"] = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
        if self.listener.transport == "tcp":
            # A distant client's ACK has yet to arrive.
            self.record["established"] = time.monotonic_ns() + int(self.delay * 1e9)

    async def exchange_tcp(self) -> str:
        loop = asyncio.get_running_loop()
        await loop.sock_sendall(self.sock, b"GET / HTTP/1.1\r\nHost: storm\r\n\r\n")
        response = b""
        while not response.endswith(b"}\n"):
            chunk = await loop.sock_recv(self.sock, 4096)
            if not chunk:
                raise EOFError
            response += chunk
        return str(json.loads(response.partition(b"\r\n\r\n")[2])["member"])

    async def exchange_udp(self) -> str:
        loop = asyncio.get_running_loop()
        number = str(self.requests)
        if self.record["pattern"] == FRAGMENTED.pattern and self.requests > 1:
            number = number.zfill(FRAGMENTED_BYTES)
        while True:
            await loop.sock_sendall(self.sock, number.encode())
            try:
                async with asyncio.timeout(UDP_REPEAT_SECONDS):
                    while True:
                        response = json.loads(await loop.sock_recv(self.sock, 4096))
                        if response["said"] == number:  # not a late response to an earlier request
                            return str(response["member"])
            except TimeoutError:
                continue  # bounded by the caller's timeout

    async def request(self) -> None:
        """Sends one request, after opening the connection if it is the first. A failure becomes the outcome."""
        record = self.record
        self.requests += 1
        try:
            async with asyncio.timeout(FIRST_RESPONSE_SECONDS if self.requests == 1 and not self.distant else LATER_RESPONSE_SECONDS):
                if self.requests == 1:
                    await self.open()
                record["lastRequest"] = time.monotonic_ns()
                member = await (self.exchange_tcp() if self.listener.transport == "tcp" else self.exchange_udp())
        except (OSError, EOFError) as failure:
            record["outcome"] = outcome(failure)
            return
        now = time.monotonic_ns()
        record["established"] = min(record.get("established", now), now)
        if now - record["lastRequest"] > STALL_NANOS and not self.distant:
            record["stalls"].append([record["lastRequest"], now])
        if record["member"] in ("", member):
            record.update(member=member, lastResponse=now)
        else:
            record.update(outcome="MOVED", movedTo=member)


def outcome(failure: Exception) -> str:
    if isinstance(failure, EOFError):
        return "CLOSED"
    if isinstance(failure, TimeoutError):
        return "TIMEOUT"
    if isinstance(failure, ConnectionRefusedError):
        return "REFUSED"
    if isinstance(failure, (ConnectionResetError, BrokenPipeError)):
        return "RESET"
    if getattr(failure, "errno", None) in (errno.EHOSTUNREACH, errno.ENETUNREACH, errno.EHOSTDOWN, errno.EACCES):
        return "UNREACHABLE"
    raise failure  # a problem of this host, which must not be blamed on the load balancer


class Traffic:
    """All connections of one run."""

    def __init__(self, seed: str) -> None:
        self.random = random.Random(seed)
        self.stopped = asyncio.Event()
        self.tasks = asyncio.TaskGroup()

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        self.tasks.create_task(work)

    async def pause(self, seconds: float) -> None:
        """Waits, but not beyond the end of the run."""
        try:
            async with asyncio.timeout(seconds):
                await self.stopped.wait()
        except TimeoutError:
            pass

    async def connect(self, listener: Listener, habit: Habit) -> None:
        end = time.monotonic() + self.random.uniform(*habit.lifetime)
        dscp = self.random.choice([*DISTANT_CLIENT, *DISTANT_MEMBER]) if habit == DISTANT else 0
        connection = Connection(listener, habit.pattern, dscp)
        with connection.sock:
            await connection.request()
            while connection.record["outcome"] == "OK" and time.monotonic() < end and not self.stopped.is_set():
                await self.pause(self.random.uniform(*habit.silence))
                await connection.request()
        print(json.dumps({**connection.record, "end": time.monotonic_ns()}), flush=True)

    async def keep_open(self, listener: Listener, habit: Habit) -> None:
        while True:
            await self.pause(self.random.uniform(0, 1))
            if self.stopped.is_set():
                return
            await self.connect(listener, habit)

    async def open_short(self, listener: Listener) -> None:
        due = time.monotonic() + self.random.uniform(0, 1 / SHORT_PER_SECOND)
        while not self.stopped.is_set():
            self.spawn(self.connect(listener, SHORT))
            due = max(due + 1 / SHORT_PER_SECOND, time.monotonic())  # no burst after a stall
            await self.pause(due - time.monotonic())

    async def run(self, listeners: list[Listener]) -> None:
        loop = asyncio.get_running_loop()

        def stop() -> None:
            loop.remove_reader(sys.stdin)
            self.stopped.set()

        loop.add_reader(sys.stdin, stop)
        print(json.dumps({"started": time.monotonic_ns()}), flush=True)
        async with self.tasks:
            for listener in listeners:
                self.spawn(self.open_short(listener))
                for habit in HABITS[listener.transport]:
                    for _ in range(habit.count):
                        self.spawn(self.keep_open(listener, habit))


def main() -> None:
    seed, *arguments = sys.argv[1:]
    fields = [argument.split(",") for argument in arguments]
    asyncio.run(Traffic(seed).run([Listener(name, transport, address, int(port)) for name, transport, address, port in fields]))


main()
