"""Commands, daemons, HTTPS requests and waiting. All state is in files, so several runs can use one rig."""

import http.client
import json
import os
import signal
import ssl
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

ROOT = Path(__file__).resolve().parents[3]
WORK = Path(os.environ["QUORUMLB_RIG"])
# Only ends a hang; an idle host needs seconds.
PATIENCE = 240.0

Json = dict[str, Any]
T = TypeVar("T")


class RigError(Exception):
    """A command or request failed."""


def on(host: str) -> list[str]:
    """Returns the prefix that runs a command on a host. The empty name is the client, where the tests run."""
    return ["ip", "netns", "exec", host] if host else []


def run(*command: str, host: str = "", stdin: str = "") -> str:
    done = subprocess.run([*on(host), *command], input=stdin, capture_output=True, text=True, cwd=WORK, timeout=PATIENCE)
    if done.returncode != 0:
        raise RigError(f"{' '.join(command)} exited with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout


def until(subject: str, probe: Callable[[], T | None], seconds: float = PATIENCE, interval: float = 0.3) -> T:
    """Returns the probe's first true result. Errors count as false, and the last one is reported."""
    deadline = time.monotonic() + seconds
    while True:
        last: object
        try:
            last = result = probe()
            if result:
                return result
        except (OSError, RigError) as error:
            last = error
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {seconds:.0f} s for {subject}; last result: {last!r}")
        time.sleep(interval)


def https(address: str, port: int, ca: str, token: str, method: str, path: str, body: Json | None = None) -> Json:
    context = ssl.create_default_context(cafile=WORK / ca)
    connection = http.client.HTTPSConnection(address, port, context=context, timeout=60)
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    try:
        connection.request(method, path, None if body is None else json.dumps(body),
                           {"Authorization": f"Bearer {token}", "Content-Type": content_type})
        response = connection.getresponse()
        text = response.read().decode()
    finally:
        connection.close()
    if response.status >= 300:
        raise RigError(f"{method} {path}: {response.status} {text}")
    return dict(json.loads(text)) if text.startswith("{") else {"text": text}


@dataclass(frozen=True)
class Daemon:
    """A background process that logs to NAME.log."""

    name: str

    def start(self, host: str, *command: str) -> None:
        """Does nothing if the process is running."""
        if not self.running():
            # The shell exits at once, so that PID 1 adopts and reaps the process.
            run("sh", "-c", 'setsid "$@" >> "$0.log" 2>&1 & echo $! > "/run/$0.pid"', self.name, *on(host), *command)

    def pid(self) -> int:
        return int(Path(f"/run/{self.name}.pid").read_text())

    def running(self) -> bool:
        return Path(f"/run/{self.name}.pid").exists() and Path(f"/proc/{self.pid()}").exists()

    def send(self, number: signal.Signals) -> None:
        os.kill(self.pid(), number)

    def stop(self, number: signal.Signals = signal.SIGKILL) -> None:
        if self.running():
            self.send(number)
            until(f"{self.name} to exit", lambda: not self.running(), interval=0.05)
        Path(f"/run/{self.name}.pid").unlink(missing_ok=True)

    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self.pid()}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
