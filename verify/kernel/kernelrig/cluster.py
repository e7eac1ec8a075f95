"""Installs the cluster as docs/getting-started/install.md describes, and reads its state."""

import re

from kernelrig import members, network
from kernelrig.network import LAN, MEMBERS
from kernelrig.nodes import N1, NODES, Json, Node
from kernelrig.system import LOGS, RigError, until

VIP4, VIP6 = VIPS = LAN.both(50)
TARGETS = tuple((vip, 80) for vip in VIPS)
# The nodes' unused addresses, which source NAT uses.
SOURCES = (*(LAN.v4(number) for number in (14, 15, 16)), *(LAN.v6(number) for number in (14, 15, 16)))
# The commands of the installation and their output.
TRANSCRIPT = LOGS / "install.txt"
# The nodes' logs as they were at the end of the installation.
INSTALL_LOG = LOGS / "install.log"


def lbctl(arguments: str, stdin: str = "", exit_code: int = 0) -> str:
    return N1.shell(f"lbctl {arguments}", stdin, exit_code)


def endpoint(address: str, port: int) -> str:
    """Returns the address and port as a word for the shell."""
    return f"'[{address}]:{port}'" if ":" in address else f"{address}:{port}"


def step(node: Node, command: str) -> str:
    print(f"{node.name}: {command}")
    output = node.shell(command)
    with open(TRANSCRIPT, "a") as transcript:
        print(f"{node.name}# {command}\n{output}", file=transcript)
    return output


def start(init: str) -> None:
    """Boots the hosts, runs this command on the first, and the command that it prints on the others."""
    network.create()
    members.start()
    for node in NODES:
        node.install_packages()
        node.power_on()
    printed = step(N1, init)
    join = re.search(r"lbnode join \S+/\S+", printed)
    if not join:
        raise RigError(f"lbnode init printed no join command:\n{printed}")
    for node in NODES[1:]:
        step(node, join[0])


def install() -> None:
    """Does nothing if the cluster is installed."""
    if INSTALL_LOG.exists():
        return
    start(f"lbnode init --nodes {','.join(node.v4 for node in NODES)} --unused {','.join(SOURCES)}")
    for family, vip, addresses in (4, VIP4, [each.v4 for each in MEMBERS]), (6, VIP6, [each.v6 for each in MEMBERS]):
        servers = " ".join(f"{member.name}={endpoint(address, members.PORT)}" for member, address in zip(MEMBERS, addresses))
        step(N1, f"lbctl service create tcp{family} {endpoint(vip, 80)} {servers}")
        step(N1, f"lbctl service create udp{family} {endpoint(vip, 80)} {servers} --protocol udp --monitor tcp")
    await_healthy()
    INSTALL_LOG.write_text("".join(f"{node.name} {line}\n" for node in NODES for line in node.log().splitlines()))


def vip(address: str) -> Json:
    return next(dict(each) for each in N1.call("ListVips")["vips"] if each["address"] == address)


def owner(address: str) -> Node | None:
    """Returns the node that has verified that it answers for a VIP."""
    state = vip(address)
    return next((node for node in NODES if node.name == state["owner"] and state["state"] == "VIP_STATE_ANSWERED"), None)


def gateway_owner(home: Node) -> Node:
    """Returns the node that holds the gateway and source addresses of a node."""
    name = next(each["owner"] for each in N1.call("GetNodeMaintenance", {"node": home.name})["gateways"] if each["home"] == home.name)
    return next(node for node in NODES if node.name == name)


def recall_gateways(home: Node) -> bool:
    """Returns True if a node holds its addresses. Otherwise ends its hold-down, which grows with the tests' faults."""
    if gateway_owner(home) == home:
        return True
    N1.call("SetNodeMaintenance", {"node": home.name})
    return False


def move(node: Node, *addresses: str) -> None:
    """Makes a node the owner of VIPs, as soon as it is eligible."""
    for address in addresses:
        if owner(address) != node:
            until(f"{address} to move to {node.name}", lambda: N1.call("MoveVip", {"address": address, "node": node.name}), interval=1)
            until(f"{node.name} to answer for {address}", lambda: owner(address) == node)


def findings() -> list[Json]:
    """Returns the findings of `lbctl doctor`. Fails if a node was not examined."""
    diagnosis = N1.call("Diagnose")
    if diagnosis["unexamined"]:
        raise RigError(f"doctor could not examine {diagnosis['unexamined']}")
    return list(diagnosis["findings"])


def await_healthy() -> None:
    def healthy() -> bool:
        status = N1.call("GetClusterStatus")
        if not status["converged"]:
            raise RigError(status["verdict"])
        if problems := findings():
            raise RigError(f"doctor reports {problems}")
        return True

    until("a converged cluster without findings", healthy, interval=1)
