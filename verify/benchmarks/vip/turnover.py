"""Keeps connections open with a steady turnover, and prints their number per member ten times per second, as JSON.

usage: turnover.py ADDRESS LIFETIME_SECONDS
Each line on stdin, "COUNT RATE", adds so many clients at that rate per second. A client replaces its connection after an
exponentially distributed time, or at once if it breaks. The end of stdin ends the program.
"""

import asyncio
import collections
import contextlib
import json
import random
import sys
import time

REQUEST = b"GET / HTTP/1.1\r\nHost: bench\r\n\r\n"
RETRY_SECONDS = 0.2
TIMEOUT_SECONDS = 2

counts: collections.Counter[str] = collections.Counter()


async def use_connection(address: str, seconds: float) -> None:
    reader, writer = await asyncio.wait_for(asyncio.open_connection(address, 80), TIMEOUT_SECONDS)
    with contextlib.closing(writer):
        writer.write(REQUEST)
        response = await asyncio.wait_for(reader.readuntil(b"}\n"), TIMEOUT_SECONDS)
        member = json.loads(response.partition(b"\r\n\r\n")[2])["member"]
        counts[member] += 1
        try:
            with contextlib.suppress(TimeoutError):
                await asyncio.wait_for(reader.read(), seconds)
        finally:
            counts[member] -= 1


async def client(address: str, lifetime: float) -> None:
    while True:
        try:
            await use_connection(address, random.expovariate(1 / lifetime))
        except (OSError, EOFError):
            await asyncio.sleep(RETRY_SECONDS)


async def report() -> None:
    while True:
        print(json.dumps({"at": time.time(), "counts": counts}), flush=True)
        await asyncio.sleep(0.1)


async def main(address: str, lifetime: float) -> None:
    tasks = [asyncio.create_task(report())]
    while line := await asyncio.to_thread(sys.stdin.readline):
        count, rate = map(int, line.split())
        start = time.monotonic()
        for i in range(count):
            await asyncio.sleep(start + i / rate - time.monotonic())
            tasks.append(asyncio.create_task(client(address, lifetime)))


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], float(sys.argv[2])))
