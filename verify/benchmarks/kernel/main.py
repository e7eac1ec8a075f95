"""Counts instructions per packet, megaflows and lost SYNs in an emulated machine, and prints Markdown tables."""

import argparse
import gc
import platform
import resource
import sys
import time

from kernel import fill, measure, ports, shared_link
from kernel.forwarders import FORWARDERS, Forwarder, Mode
from kernel.measure import Row
from kernel.network import through_forwarder
from kernel.system import BenchError, check_clock, print_table, run
from kernel.traffic import Traffic

CLUSTER_MEASUREMENTS = ("shared-link", "shared-link-profile", "connection-log", "fill", "ports")
TITLES = {
    "cost": "Instructions",
    "profile": "Instructions per request by kernel function",
    "megaflows": f"Megaflows after the SYNs of {len(measure.SLOT_SYNS):,} connections",
    "burst": f"SYNs lost of {len(measure.COLD_BURST):,}",
}


def default_measurements(forwarder: Forwarder) -> list[str]:
    """Upcalls are slow to emulate, so only packet_mark is put under load in every mode."""
    return ["cost", "megaflows", "burst"] if forwarder.mode == Mode.NAT or forwarder.kind == "packet_mark" else ["cost"]


def measure_forwarder(forwarder: Forwarder, selected: list[str], generator: float) -> dict[str, Row]:
    # multipath shares no slot's megaflow between connections, so neither a warm-up nor the TTL matters.
    shares_megaflows = forwarder.kind != "multipath"
    with through_forwarder() as network, forwarder.start(forwarder.mode) as switch:
        # Linux activates links and removes the previous namespaces in the background. The emulator skips the idle time.
        time.sleep(2)
        traffic = Traffic(forwarder.mode, network, switch)
        if switch and shares_megaflows:
            measure.warm_up(traffic)
        rows = {}
        if "cost" in selected:
            rows["cost"] = measure.cost(traffic, generator)
        if "profile" in selected:
            rows["profile"] = measure.profile(traffic)
        if "megaflows" in selected:
            rows["megaflows"] = measure.megaflows(traffic, measure.TTLS if shares_megaflows else 1)
        if "burst" in selected:
            rows["burst"] = measure.burst(traffic)
        return rows


def relative_to_ipvs(costs: dict[str, Row]) -> dict[str, Row]:
    return {name: {column: row[column] / ipvs[column] for column in ipvs}
            for name, row in costs.items() if (ipvs := costs.get(f"{FORWARDERS[name].mode}-ipvs")) and ipvs is not row}


def report(results: dict[str, dict[str, Row]]) -> None:
    for measurement, title in TITLES.items():
        rows = {name: result[measurement] for name, result in results.items() if result.get(measurement)}
        if measurement == "profile":
            for name, row in rows.items():
                print_table(title, {function: {name: count} for function, count in row.items()})
        else:
            print_table(title, rows)
        if measurement == "cost":
            print_table("Relative to IPVS in the same mode", relative_to_ipvs(rows), ".2f")


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench-kernel", description=__doc__)
    parser.add_argument("--only", action="append", choices=FORWARDERS, metavar="FORWARDER", help="one of %(choices)s; repeatable")
    parser.add_argument("--measure", action="append", choices=[*TITLES, *CLUSTER_MEASUREMENTS],
                        help="repeatable; default: cost; for nat and packet_mark also megaflows and burst")
    parser.add_argument("--check-arguments", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.check_arguments:
        return 0
    gc.disable()
    check_clock()
    resource.setrlimit(resource.RLIMIT_NOFILE, (1 << 14, 1 << 14))
    # Linux's defaults on a host with more than 4 GB.
    run("sysctl net.netfilter.nf_conntrack_buckets=262144 net.netfilter.nf_conntrack_max=262144")
    if "fill" in (arguments.measure or []):
        # As 'lbnode setup' does. The limit is writable only in the initial network namespace, which the next step leaves.
        run(f"sysctl net.netfilter.nf_conntrack_max={1 << 20}")
    generator = measure.generator_cost()
    print(f"Linux {platform.release()}, {run('ovs-vswitchd --version').splitlines()[0]}")
    print(run("haproxy -v").split(" - ")[0])
    print(f"The generator's {generator:,.0f} instructions per packet are subtracted.")
    results, status = {}, 0
    selected = [each for each in arguments.measure or [] if each in TITLES]
    for name in arguments.only or (FORWARDERS if selected or not arguments.measure else []):
        print(f"measuring {name}", file=sys.stderr)
        try:
            results[name] = measure_forwarder(FORWARDERS[name], selected or default_measurements(FORWARDERS[name]), generator)
        except BenchError as error:
            print(f"bench-kernel: {name}: {error}", file=sys.stderr)
            status = 1
    report(results)
    of_cluster = arguments.measure or []
    if "shared-link" in of_cluster:
        shared_link.report()
    if "shared-link-profile" in of_cluster:
        shared_link.report_profile()
    if "connection-log" in of_cluster:
        shared_link.report_connection_log()
    if "fill" in of_cluster:
        fill.report(fill.SIZES)
    if "ports" in of_cluster:
        ports.report()
    return status


if __name__ == "__main__":
    try:
        sys.exit(main())
    except BenchError as failure:
        sys.exit(f"bench-kernel: {failure}")
