"""Commands, system calls, the instruction clock and the output format."""

import ctypes
import mmap
import os
import struct
import subprocess
import time

LIBC = ctypes.CDLL(None, use_errno=True)


class BenchError(Exception):
    """A failure that invalidates the figures."""


def run(command: str, stdin: str = "") -> str:
    """Runs a command whose arguments are separated by white space, and returns its output."""
    result = subprocess.run(command.split(), input=stdin, capture_output=True, text=True)
    if result.returncode:
        raise BenchError(f"'{command}' failed: {result.stderr.strip()}")
    return result.stdout


def checked(result: int) -> int:
    """Returns the result of a libc call, or raises its error."""
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def cpu_nanos(pid: int) -> int:
    """Returns the CPU time of a process with all its threads, as by clock_getcpuclockid(3)."""
    return time.clock_gettime_ns(~pid << 3 | 2)


def check_clock() -> None:
    """Times a loop of known length, to confirm that a nanosecond of CPU time is one instruction."""
    instructions = 20_000_000
    code = mmap.mmap(-1, mmap.PAGESIZE, flags=mmap.MAP_PRIVATE, prot=mmap.PROT_READ | mmap.PROT_WRITE | mmap.PROT_EXEC)
    code.write(b"\xb9" + struct.pack("<I", instructions // 2) + b"\xff\xc9\x75\xfc\xc3")  # mov ecx, N; again: dec ecx; jnz again; ret
    loop = ctypes.CFUNCTYPE(None)(ctypes.addressof(ctypes.c_char.from_buffer(code)))
    start = time.thread_time_ns()
    loop()
    counted = time.thread_time_ns() - start
    if abs(counted / instructions - 1) > 0.01:
        raise BenchError(f"{instructions:,} instructions took {counted:,} ns; run the benchmark under 'verify/tools/vm --count'")


def print_table(title: str, rows: dict[str, dict[str, float]], number_format: str = ",.0f") -> None:
    columns = list(dict.fromkeys(column for row in rows.values() for column in row))
    if columns:
        print(f"\n| {title} | {' | '.join(columns)} |\n{'|---' * (1 + len(columns))}|")
        for name, row in rows.items():
            print(f"| {name} | {' | '.join(format(row[column], number_format) if column in row else '' for column in columns)} |")
