"""Three quorumlb nodes on a shared link, each with its own userspace Open vSwitch."""

import hashlib
import json
import re
import signal
from pathlib import Path

from nsrig.hosts import BALANCERS, GATEWAYS, Host
from nsrig.system import ROOT, WORK, Daemon, Json, https, run, until

ADMIN_TOKEN = "rig-admin"
CA = "quorumlb-ca/ca.crt"
UNIT = ROOT / "packaging/quorumlb-node/lib/systemd/system/quorumlb-node.service"
# The default of ovs-ctl.
SWITCH_NICE = -10


def call(method: str, request: Json | None = None) -> Json:
    return https(BALANCERS[0].v4, 7403, CA, ADMIN_TOKEN, "POST", f"/quorumlb.v1.ControlService/{method}", request or {})


def nice(priority: int) -> list[str]:
    return ["nice", f"--adjustment={priority}"]


def start_switch(host: Host) -> None:
    command = *nice(SWITCH_NICE), "ovs-vswitchd", "-vsyslog:off", "--pidfile"
    Daemon(f"{host.name}-vswitchd").start(host.name, "env", f"OVS_RUNDIR=/run/{host.name}", *command)


def start_controller(host: Host, lbnode: str = "lbnode") -> None:
    [priority] = re.findall(r"^Nice=(.*)", UNIT.read_text(), re.MULTILINE)
    Daemon(host.name).start(host.name, *nice(int(priority)), lbnode, f"{host.name}.yaml")


def restart_controller(host: Host) -> None:
    """Restarts a controller with the lbnode of this checkout."""
    Daemon(host.name).stop(signal.SIGUSR1)  # the unit's RestartKillSignal
    start_controller(host)


def start_node(host: Host, lbnode: str, settings: Json) -> None:
    sockets = f"/run/{host.name}"
    Path(sockets).mkdir()
    ovs = ["env", f"OVS_RUNDIR={sockets}"]
    run("ovsdb-tool", "create", f"{sockets}/conf.db")
    Daemon(f"{host.name}-ovsdb").start(host.name, *ovs, "ovsdb-server", "-vsyslog:off", f"--remote=punix:{sockets}/db.sock", f"{sockets}/conf.db")
    run(*ovs, "ovs-vsctl", "--retry", "--no-wait", "init")
    start_switch(host)
    run("lbctl", "ca", "issue", host.name, "--for", "node", "--address", host.v4)
    (WORK / f"{host.name}.yaml").write_text(json.dumps({
        "node": host.name,
        "cluster": {"id": "rig", "nodes": [{"id": node.name, "address": node.v4} for node in BALANCERS]},
        "data": f"{WORK}/{host.name}",
        "ovs": {"bridge": "br-lb", "rundir": sockets},
        "uplink": {"link": "lan", "nextHop": "10.20.0.1", "nextHop6": "fd00:20::1"},
        "links": {"lan": {"shared": "eth0"}},
        "socket": f"{sockets}/api.sock",
        "access": {"certificate": f"{WORK}/quorumlb-ca/lb/node.crt", "key": f"{WORK}/quorumlb-ca/lb/node.key",
                   "clientCa": f"{WORK}/{CA}", "tokens": f"{WORK}/tokens"},
        "peers": {"certificate": f"{WORK}/quorumlb-ca/{host.name}/node.crt", "key": f"{WORK}/quorumlb-ca/{host.name}/node.key",
                  "ca": f"{WORK}/{CA}"},
        **settings,
    }, indent=2))
    run(lbnode, "setup", f"{host.name}.yaml", host=host.name)
    start_controller(host, lbnode)


def start(lbnode: str = "lbnode", **settings: object) -> None:
    """Starts the nodes, with further settings for their node.yaml."""
    run("lbctl", "ca", "init")
    run("lbctl", "ca", "issue", "lb", "--for", "node", "--address", ",".join(host.v4 for host in BALANCERS))
    (WORK / "tokens").write_text(f"admin admin {hashlib.sha256(ADMIN_TOKEN.encode()).hexdigest()}\n")
    for host in BALANCERS:
        start_node(host, lbnode, settings)
    # lbctl's default endpoint.
    Path("/run/quorumlb").symlink_to(BALANCERS[0].name)
    segment = {"name": "lan", "prefix": "10.20.0.0/16", "prefix6": "fd00:20::/64", "router": "10.20.0.1", "router6": "fd00:20::1",
               "gateways": [{"node": host.name, "address": address} for host in GATEWAYS for address in (host.v4, host.v6)]}
    until("quorumlb to accept the segment", lambda: call("Apply", {"site": {"segments": [segment]}}), interval=1)
