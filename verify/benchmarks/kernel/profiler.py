"""Samples this thread's kernel instruction pointer with perf_event_open."""

import bisect
import collections
import mmap
import os
import struct
from pathlib import Path

from kernel.system import LIBC, checked

SYS_PERF_EVENT_OPEN = 298
PERF_TYPE_SOFTWARE, PERF_COUNT_SW_CPU_CLOCK, PERF_SAMPLE_IP, PERF_RECORD_SAMPLE = 1, 0, 1, 9
EXCLUDE_USER = 1 << 4
DATA_HEAD_OFFSET = 1024
DATA_PAGES = 512
PERIOD_NANOS = 20_011


class Profiler:
    def __enter__(self) -> "Profiler":
        attributes = struct.pack("IIQQQQQ16x", PERF_TYPE_SOFTWARE, 64, PERF_COUNT_SW_CPU_CLOCK, PERIOD_NANOS, PERF_SAMPLE_IP, 0, EXCLUDE_USER)
        self.event = checked(LIBC.syscall(SYS_PERF_EVENT_OPEN, attributes, 0, -1, -1, 0))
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
        functions: collections.Counter[str] = collections.Counter()
        offset = 0
        while offset < len(self.records):
            kind, size, address = struct.unpack_from("I2xHQ", self.records, offset)
            if kind == PERF_RECORD_SAMPLE:
                functions[" ".join(symbols[bisect.bisect(symbols, f"{address + 1:016x}") - 1].split()[2:])] += 1
            offset += size
        return functions
