"""Samples the instruction pointer with perf_event_open."""

import bisect
import collections
import contextlib
import mmap
import os
import struct
from collections.abc import Collection, Iterator
from pathlib import Path

from kernel.system import LIBC, checked

SYS_PERF_EVENT_OPEN = 298
PERF_TYPE_SOFTWARE, PERF_COUNT_SW_CPU_CLOCK, PERF_SAMPLE_IP, PERF_SAMPLE_TID, PERF_RECORD_SAMPLE = 1, 0, 1, 2, 9
EXCLUDE_USER, EXCLUDE_IDLE = 1 << 4, 1 << 7
KERNEL_ADDRESSES = 1 << 63
DATA_HEAD_OFFSET = 1024
DATA_PAGES = 2048


def _kernel_function(symbols: list[str], address: int) -> str:
    """Returns the module and the function."""
    function, *module = symbols[bisect.bisect(symbols, f"{address + 1:016x}") - 1].split()[2:]
    return f"{module[0].strip('[]') if module else 'kernel'}: {function}"


class _UserSpace:
    """Names the methods that a JVM has written to its perf map, and else the mapped files."""

    def __init__(self, pid: int) -> None:
        self.methods, self.files = [], []
        with contextlib.suppress(FileNotFoundError):
            for line in Path(f"/tmp/perf-{pid}.map").read_text().splitlines():
                start, size, signature = line.split(" ", 2)
                package, _, name = signature.partition("(")[0].split()[-1].rpartition(".")
                part = ".".join(package.split(".")[:-1][:3]) or "JVM stubs"
                self.methods.append((int(start, 16), int(start, 16) + int(size, 16), f"{part}: {package.rpartition('.')[2]}.{name}"))
        for line in Path(f"/proc/{pid}/maps").read_text().splitlines():
            first, end = (int(address, 16) for address in line.split()[0].split("-"))
            self.files.append((first, end, Path(line.split()[-1]).name))
        self.methods.sort()

    def function(self, address: int) -> str:
        for ranges in self.methods, self.files:
            if (index := bisect.bisect(ranges, (address + 1,))) and address < ranges[index - 1][1]:
                return ranges[index - 1][2]
        return "unknown"


class Profiler:
    def __init__(self, pid: int, period_nanos: int, exclusions: int) -> None:
        self.pid, self.period = pid, period_nanos
        self.attributes = struct.pack(
            "IIQQQQQ16x", PERF_TYPE_SOFTWARE, 64, PERF_COUNT_SW_CPU_CLOCK, period_nanos, PERF_SAMPLE_IP | PERF_SAMPLE_TID, 0, exclusions)

    @staticmethod
    def of_own_system_calls() -> "Profiler":
        return Profiler(0, 20_011, EXCLUDE_USER)

    @staticmethod
    def of_machine() -> "Profiler":
        return Profiler(-1, 50_021, EXCLUDE_IDLE)

    def __enter__(self) -> "Profiler":
        self.event = checked(LIBC.syscall(SYS_PERF_EVENT_OPEN, self.attributes, self.pid, 0, -1, 0))
        self.ring = mmap.mmap(self.event, (1 + DATA_PAGES) * mmap.PAGESIZE)
        return self

    def __exit__(self, *_: object) -> None:
        length, = struct.unpack_from("Q", self.ring, DATA_HEAD_OFFSET)
        self.records = self.ring[mmap.PAGESIZE:mmap.PAGESIZE + length]
        self.ring.close()
        os.close(self.event)

    def instructions(self, pids: Collection[int]) -> collections.Counter[str]:
        """Returns the instructions of running processes by function."""
        symbols = sorted(Path("/proc/kallsyms").read_text().splitlines())
        spaces = {pid: _UserSpace(pid) for pid in pids}
        counts: collections.Counter[str] = collections.Counter()
        for (address, pid), count in collections.Counter(self._samples()).items():
            if pid in spaces:
                function = _kernel_function(symbols, address) if address >= KERNEL_ADDRESSES else spaces[pid].function(address)
                counts[function] += count * self.period
        return counts

    def _samples(self) -> Iterator[tuple[int, int]]:
        offset = 0
        while offset < len(self.records):
            kind, size, address, pid = struct.unpack_from("I2xHQI", self.records, offset)
            if kind == PERF_RECORD_SAMPLE:
                yield address, pid
            offset += size
