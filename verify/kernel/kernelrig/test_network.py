"""Networks that differ from the one in the installation guide."""

from kernelrig import cluster
from kernelrig.cluster import lbctl
from kernelrig.members import PORT
from kernelrig.network import LAN, MEMBERS, Subnet
from kernelrig.nodes import NODES
from kernelrig.scenario import Scenario
from kernelrig.system import until

BRANCH = Subnet("branch", "203.0.113.128/25", "2001:db8:2::/64")


class Network(Scenario):
    def test_rejects_the_address_of_a_silent_host(self) -> None:
        printer = self.host("printer", LAN, 60)
        for vip, member in (printer.v4, MEMBERS[0].v4), (printer.v6, MEMBERS[0].v6):
            output = lbctl(f"service create taken {cluster.endpoint(vip, 80)} {cluster.endpoint(member, PORT)}", exit_code=1)
            self.assertIn(printer.mac, output)

    def test_reports_a_host_that_takes_a_source_address(self) -> None:
        printer = self.host("printer", LAN, 60)
        printer.ip(f"address add {LAN.v4(15)}/32 dev eth0", f"address add {LAN.v6(16)}/128 dev eth0 nodad")
        for address in LAN.v4(15), LAN.v6(16):
            until(f"a finding for {address}", lambda: [
                finding for finding in cluster.findings() if address in finding["problem"] and printer.mac in finding["problem"]], interval=2)

    def test_priority_tagged_frames(self) -> None:
        blade = self.host("blade", LAN, 61)
        blade.run("tc", "-batch", "-", stdin="qdisc add dev eth0 clsact\nfilter add dev eth0 egress matchall action vlan push id 0 priority 5\n")
        self.assert_served(clients=[blade])

    def test_client_behind_a_second_router(self) -> None:
        BRANCH.create()
        gateway = self.host("vpn", LAN, 2)
        gateway.connect("eth1", BRANCH, 1)
        gateway.forward()
        client = self.host("branch", BRANCH, 62)
        for node in NODES:
            node.ip(f"route replace {BRANCH.prefix4} via {gateway.v4}", f"route replace {BRANCH.prefix6} via {gateway.v6}")
        self.await_served(clients=[client])
        self.assert_served(clients=[client])
