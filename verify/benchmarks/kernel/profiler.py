"""Samples the instruction pointer with perf_event_open."""

import bisect
import collections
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
DATA_PAGES = 512


class Profiler:
    def __init__(self, pid: int, period_nanos: int, exclusions: int) -> None:
        self.pid = pid
        self.attributes = struct.pack(
            "IIQQQQQ16x", PERF_TYPE_SOFTWARE, 64, PERF_COUNT_SW_CPU_CLOCK, period_nanos, PERF_SAMPLE_IP | PERF_SAMPLE_TID, 0, exclusions)

    @staticmethod
    def of_own_system_calls() -> "Profiler":
        return Profiler(0, 20_011, EXCLUDE_USER)

    @staticmethod
    def of_machine() -> "Profiler":
        return Profiler(-1, 100_003, EXCLUDE_IDLE)

    def __enter__(self) -> "Profiler":
        self.event = checked(LIBC.syscall(SYS_PERF_EVENT_OPEN, self.attributes, self.pid, 0, -1, 0))
        self.ring = mmap.mmap(self.event, (1 + DATA_PAGES) * mmap.PAGESIZE)
        return self

    def __exit__(self, *_: object) -> None:
        length, = struct.unpack_from("Q", self.ring, DATA_HEAD_OFFSET)
        self.records = self.ring[mmap.PAGESIZE:mmap.PAGESIZE + length]
        self.ring.close()
        os.close(self.event)

    def samples(self) -> collections.Counter[str]:
        """Returns the number of samples in each kernel function."""
        symbols = sorted(Path("/proc/kallsyms").read_text().splitlines())
        return collections.Counter(
            " ".join(symbols[bisect.bisect(symbols, f"{address + 1:016x}") - 1].split()[2:]) for address, _, _ in self._samples())

    def kernel_share(self, pids: Collection[int], ignored_threads: Collection[int]) -> float:
        """Returns the part of these processes' instructions that ran in the kernel."""
        in_kernel = [address >= KERNEL_ADDRESSES for address, pid, thread in self._samples() if pid in pids and thread not in ignored_threads]
        return sum(in_kernel) / max(1, len(in_kernel))

    def _samples(self) -> Iterator[tuple[int, int, int]]:
        offset = 0
        while offset < len(self.records):
            kind, size, address, pid, thread = struct.unpack_from("I2xHQII", self.records, offset)
            if kind == PERF_RECORD_SAMPLE:
                yield address, pid, thread
            offset += size
