"""`lbctl apply --exact` changes a service under traffic."""

import time

from kernelrig import members, traffic
from kernelrig.cluster import VIP4, lbctl
from kernelrig.network import MEMBERS, NEAR
from kernelrig.scenario import Scenario

OLD, NEW = MEMBERS
TARGET = (VIP4, 8072)


def apply(ports: str, address: str, options: str = "") -> None:
    service = f"{{name: shop, vip: '{VIP4}:{ports}', protocol: 'tcp,udp', members: ['a={address}']}}"
    lbctl(f"apply --exact -f - {options}", f"services: [{service}]")


def request() -> None:
    traffic.request(NEAR, TARGET)
    time.sleep(0.05)


class ExactApply(Scenario):
    def test_new_ports_and_a_new_server_break_no_connection_even_after_a_typing_error(self) -> None:
        apply("8072,8073", f"{OLD.v4}:{members.PORT}")
        self.await_serving("shop")
        with self.keeping_connections([TARGET]), traffic.repeating([request]):
            apply("8071,8072", f"{NEW.v4}:{members.PORT + 1}", "--wait committed")
            time.sleep(5)
            self.assert_served([TARGET, (VIP4, 8071)], [OLD])
            apply("8071,8072", f"{NEW.v4}:{members.PORT}")
            self.assert_served([TARGET, (VIP4, 8071)], [NEW])
            self.assertIn("shop/", lbctl("connection list shop"))
