"""The measurements. Each returns a table row for one forwarder."""

import os
import statistics

from kernel import frames
from kernel.network import back_to_back
from kernel.profiler import Profiler
from kernel.system import BenchError
from kernel.traffic import Traffic, client_batch, in_batches

Row = dict[str, float]

MEASURED = range(0, 500)
WARM_UP = range(500, 700)
PROFILED = range(700, 1200)
# Enough to reach all but about one of 1,024 slots.
SLOT_SYNS = range(2000, 9000)
COLD_BURST, WARM_BURST = range(10_000, 30_000), range(30_000, 50_000)
TTLS = 4


def generator_cost() -> float:
    """Returns the instructions that sending and receiving a frame take without a forwarder."""
    with back_to_back() as network:
        costs = []
        for numbers in in_batches(MEASURED):
            costs.append(network.clients.send(client_batch(numbers, frames.REQUEST)) / len(numbers))
            if len(network.members.receive(len(numbers))) != len(numbers):
                raise BenchError("a link without a forwarder lost frames")
        return statistics.median(costs)


def _connect(traffic: Traffic, numbers: range) -> dict[frames.Segment, float]:
    """Runs concurrent connections. The median batch of each segment leaves out timer interrupts and the few slots that the warm-up missed."""
    return {segment: statistics.median(traffic.exchange(part, segment) for part in in_batches(numbers)) for segment in traffic.segments}


def warm_up(traffic: Traffic) -> None:
    """Creates the megaflows that connections share."""
    traffic.send_first_packets(SLOT_SYNS)
    _connect(traffic, WARM_UP)


def cost(traffic: Traffic, generator: float) -> Row:
    """Returns the instructions per packet and per connection."""
    upcalls = traffic.switch.upcalls() if traffic.switch else 0
    costs = {segment: total - generator for segment, total in _connect(traffic, MEASURED).items()}
    traffic.check_balance()
    columns = {"First packet": frames.FIRST, "Request": frames.REQUEST, "Reply": frames.REPLY}
    row = {column: costs[segment] for column, segment in columns.items() if segment in costs}
    row["Connection"] = sum(costs.values())
    if traffic.switch:
        row[f"Upcalls of {len(MEASURED)} connections"] = traffic.switch.upcalls() - upcalls
    return row


def megaflows(traffic: Traffic, ttls: int) -> Row:
    """Returns the megaflows that SYNs create, as the number of distinct client TTLs grows."""
    switch = traffic.switch
    if not switch:
        return {}
    switch.delete_megaflows()
    row: Row = {}
    for hops in range(ttls):
        # The SYN of a known connection would bypass the slots.
        switch.delete_connections()
        traffic.send_first_packets(SLOT_SYNS, frames.TTL - hops)
        row[f"{hops + 1} TTLs" if hops else "1 TTL"] = switch.megaflows()
    return row


def burst(traffic: Traffic) -> Row:
    """Returns the SYNs lost in a burst that finds no megaflows, and in a second one from other clients."""
    bursts = {column: [client_batch(part, frames.FIRST) for part in in_batches(numbers)]
              for column, numbers in (("First burst", COLD_BURST), ("Second burst", WARM_BURST))}
    if traffic.switch:
        traffic.switch.delete_megaflows()
    return {column: traffic.count_lost(batches) for column, batches in bursts.items()}


def profile(traffic: Traffic) -> Row:
    """Returns the instructions per request of the most expensive kernel functions, including the generator's."""
    for segment in traffic.segments[:traffic.segments.index(frames.REQUEST) + 1]:
        for part in in_batches(PROFILED):
            traffic.exchange(part, segment)
    requests = client_batch(PROFILED, frames.REQUEST)
    with Profiler.of_own_system_calls() as profiler:
        if lost := traffic.count_lost([requests] * 40):
            raise BenchError(f"{lost} requests did not arrive")
    # Sampling adds instructions, so the total comes from another batch.
    total = traffic.network.clients.send(requests) / requests.size
    traffic.network.members.discard()
    samples = profiler.instructions({os.getpid()})
    return {function: total * count / samples.total() for function, count in samples.most_common(40)}
