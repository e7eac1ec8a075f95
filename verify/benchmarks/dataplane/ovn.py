"""OVN's load balancer on an Open vSwitch of its own: one client switch, one router, a switch per member.

The balancer sits on the client's switch.
"""

import time

from lab import (
    BALANCER, BALANCER_ADDRESS, BALANCER_MAC, BULK, CLIENT_ADDRESS, CLIENT_MAC, DIRECTORY, FRAME_SOURCES, MEMBER_WEB, PEER_CORE, SEGMENTS,
    UPLINK, VIP, WEB, Lab, Segment, run, wait_until,
)
from switch import Switch, SwitchForwarder


class Ovn(SwitchForwarder):
    has_weights = False

    def __init__(self, port_type: str) -> None:
        self.port_type = port_type
        self.name = "ovn" + ("-xdp" if port_type == "AF_XDP" else "")
        self.label = f"OVN LB {port_type}"

    def start(self, lab: Lab) -> None:
        self.switch = Switch(lab)
        self.env = self.switch.env | {f"OVN_{kind}": str(DIRECTORY) for kind in ("RUNDIR", "DBDIR", "LOGDIR", "SYSCONFDIR")}
        for database in ("nb", "sb"):
            run("ovsdb-tool", "create", DIRECTORY / f"{database}.db", f"/usr/share/ovn/ovn-{database}.ovsschema")
            lab.start(BALANCER, PEER_CORE, f"ovsdb-{database}", "ovsdb-server", f"--remote=punix:{DIRECTORY}/{database}.sock",
                      f"--unixctl={DIRECTORY}/{database}.ctl", "-vconsole:off", DIRECTORY / f"{database}.db", env=self.env)
            wait_until(f"OVN's {database} database", (DIRECTORY / f"{database}.sock").exists)
        north, south = (f"unix:{DIRECTORY}/{database}.sock" for database in ("nb", "sb"))
        lab.start(BALANCER, PEER_CORE, "ovn-northd", "ovn-northd", f"--ovnnb-db={north}", f"--ovnsb-db={south}", "-vconsole:off", env=self.env)
        self.switch.vsctl("add-br", "br-int", "--", "set", "bridge", "br-int", "datapath_type=netdev", "fail_mode=secure",
                          "--", "set", "Open_vSwitch", ".", f"external_ids:ovn-remote={south}", "external_ids:ovn-encap-type=geneve",
                          "external_ids:ovn-encap-ip=127.0.0.1", "external_ids:system-id=bench", "external_ids:ovn-bridge-datapath-type=netdev")
        self.switch.add_ports("br-int", self.port_type, iface_ids=True)
        lab.start(BALANCER, PEER_CORE, "ovn-controller", "ovn-controller", self.switch.database, "-vconsole:off", env=self.env)
        self._network()
        self.nbctl("--wait=hv", "--timeout=60", "sync")

    def nbctl(self, *arguments: object) -> str:
        return run("ovn-nbctl", f"--db=unix:{DIRECTORY}/nb.sock", *arguments, namespace=BALANCER, env=self.env, timeout=90)

    def _network(self) -> None:
        words = ["lr-add", "r"]

        def attach(switch: str, own_mac: str, own_address: str, port: str, addresses: str) -> None:
            words.extend(f"""-- ls-add {switch} -- lsp-add {switch} {port} -- lrp-add r r-{switch} {own_mac} {own_address}/24
                -- lsp-add {switch} {switch}-r -- lsp-set-type {switch}-r router -- lsp-set-addresses {switch}-r router
                -- lsp-set-options {switch}-r router-port=r-{switch} -- lsp-set-addresses {port}""".split())
            words.append(addresses)

        attach("clients", BALANCER_MAC, BALANCER_ADDRESS, UPLINK, f"{CLIENT_MAC} {CLIENT_ADDRESS}")
        for at in SEGMENTS:
            attach(f"s-{at.port}", at.own_mac, at.own_address, at.port, f"{at.mac} {at.address}")
        words.extend(["--", "lr-route-add", "r", FRAME_SOURCES, CLIENT_ADDRESS])
        self.nbctl(*words)
        self.set_members(SEGMENTS, wait=False)
        self.nbctl("lb-add", "bulk", f"{VIP}:{BULK}", f"{SEGMENTS[0].address}:{BULK}", "tcp",
                   "--", "ls-lb-add", "clients", "web", "--", "ls-lb-add", "clients", "bulk")

    def set_members(self, members: list[Segment], wait: bool = True) -> None:
        """Sets the load balancer's members, and optionally waits until the chassis has installed them."""
        self.nbctl(*(["--wait=hv"] if wait else []), "--may-exist", "lb-add", "web", f"{VIP}:{WEB}",
                   ",".join(f"{at.address}:{MEMBER_WEB}" for at in members), "tcp")

    def change(self, weights: list[int | None]) -> None:
        self.set_members([at for at, weight in zip(SEGMENTS, weights) if weight])

    def commits(self, count: int) -> list[float]:
        """Returns the milliseconds of changes from three members to four and back, each until the chassis has it."""
        times = []
        for i in range(count):
            start = time.monotonic()
            self.set_members(SEGMENTS[: 3 + i % 2])
            times.append((time.monotonic() - start) * 1000)
        self.set_members(SEGMENTS)
        return times
