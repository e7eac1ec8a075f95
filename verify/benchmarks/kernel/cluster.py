"""Three hosts with a network namespace each, and the controllers that run on them."""

import contextlib
import os
import socket
import struct
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from kernel.forwarders import NETLINK_NETFILTER, PIPELINES
from kernel.network import CLONE_NEWNET, LinkEnd, enter_new_namespace
from kernel.system import LIBC, BenchError, checked, run

NODES = (1, 2, 3)
IPCTNL_MSG_CT_DELETE, NLM_F_REQUEST = 0x102, 1


def count_conntrack() -> int:
    """Returns the entries of the current namespace."""
    return int(Path("/proc/sys/net/netfilter/nf_conntrack_count").read_text())


def flush_conntrack() -> None:
    """Deletes the entries of the current namespace."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as netlink:
        netlink.send(struct.pack("IHH12x", 20, IPCTNL_MSG_CT_DELETE, NLM_F_REQUEST))


class Host:
    """A namespace with the shared link 'eth0', and the link 'peers' to the other hosts."""

    def __init__(self, number: int) -> None:
        self.number = number
        enter_new_namespace()
        self.namespace = os.open("/proc/self/ns/net", os.O_RDONLY)

    def enter(self) -> None:
        checked(LIBC.setns(self.namespace, CLONE_NEWNET))


@contextlib.contextmanager
def three_hosts() -> Iterator[tuple[list[Host], Host, LinkEnd]]:
    """Yields the hosts, the namespace with the other ends of their links, and a packet socket on the first one's."""
    hosts = [Host(number) for number in NODES]
    wires = Host(0)
    links = ["link add hub up type bridge mcast_snooping 0"]
    for host in hosts:
        there = f"netns /proc/{os.getpid()}/fd/{host.namespace}"
        links += [f"link add wire{host.number} up type veth peer name eth0 address 02:00:00:00:14:0{host.number} {there}",
                  f"link add hub{host.number} up master hub type veth peer name peers {there}"]
    run("ip -batch -", "\n".join(links))
    end = LinkEnd("wire1")
    with end.socket, contextlib.ExitStack() as namespaces:
        namespaces.callback(os.close, wires.namespace)
        for host in hosts:
            namespaces.callback(os.close, host.namespace)
            host.enter()
            run("ip -batch -", f"""address add 10.20.0.1{host.number}/24 dev eth0
                                   address add 10.30.0.{host.number}/24 dev peers
                                   link set lo up
                                   link set eth0 up
                                   link set peers up""")
        yield hosts, wires, end


def _is_compiler(thread: Path) -> bool:
    try:
        return "Compiler" in (thread / "comm").read_text()
    except OSError:  # the thread has ended
        return False


class Controller:
    """The program SourceNatBenchNode in the current namespace."""

    def __init__(self, number: int, peers: str, datapath: str = "SYSTEM", options: Sequence[str] = ()) -> None:
        self.number = number
        *jvm, program, directory = (PIPELINES / "java").read_text().splitlines()
        command = [*jvm, *options, program, directory, str(number), datapath, peers]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self) -> "Controller":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.communicate()

    def compilers(self) -> list[Path]:
        return [thread for thread in Path(f"/proc/{self.process.pid}/task").iterdir() if _is_compiler(thread)]

    def compiling(self) -> int:
        """Returns the instructions of the JIT compiler so far."""
        return sum(int((thread / "schedstat").read_text().split()[0]) for thread in self.compilers())

    def private_megabytes(self) -> float:
        return int(Path(f"/proc/{self.process.pid}/status").read_text().partition("RssAnon:")[2].split()[0]) / 1024

    def call(self, command: str) -> int:
        assert self.process.stdin and self.process.stdout
        print(command, file=self.process.stdin, flush=True)
        log = ""
        for line in self.process.stdout:
            if line.startswith("result "):
                return int(line.split()[1])
            log += line
        raise BenchError(f"the controller of node {self.number} ended during '{command}'\n{log}")
