"""Commands, network namespaces and waiting. All state is in the guest's files and processes, so several jobs can use one cluster."""

import ctypes
import os
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TypeVar

STATE = Path("/run/rig")
LOGS = STATE / "share/logs"
# Seconds on the guest's clock. It only ends a hang.
PATIENCE = 60.0
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)

T = TypeVar("T")


class RigError(Exception):
    """A command or request failed."""


def run(*command: str, stdin: str = "", exit_code: int = 0) -> str:
    """Returns the command's standard output and error."""
    done = subprocess.run(command, input=stdin, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=5 * PATIENCE)
    if done.returncode != exit_code:
        raise RigError(f"{' '.join(command)} exited with {done.returncode} instead of {exit_code}:\n{done.stdout}")
    return done.stdout


def until(subject: str, probe: Callable[[], T | None], interval: float = 0.25) -> T:
    """Returns the probe's first true result. Errors count as false, and the last one is reported."""
    deadline = time.monotonic() + PATIENCE
    while True:
        last: object
        try:
            last = result = probe()
            if result:
                return result
        except (OSError, RigError) as error:
            last = error
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {PATIENCE:.0f} s for {subject}; last result: {last}")
        time.sleep(interval)


@contextmanager
def namespace(name: str) -> Iterator[None]:
    """Moves this thread to a network namespace. The sockets and processes that it creates there stay there."""
    with open("/proc/thread-self/ns/net") as previous, open(f"/run/netns/{name}") as target:
        _enter(target.fileno())
        try:
            yield
        finally:
            _enter(previous.fileno())


def _enter(descriptor: int) -> None:
    if LIBC.setns(descriptor, CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
