"""Commands, system calls and the instruction clock."""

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
