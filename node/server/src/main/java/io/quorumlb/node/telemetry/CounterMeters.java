package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Meters for the counters of the node's components. */
final class CounterMeters {
    private final MeterRegistry registry;
    private final NodeCounters counters;
    private final SortedSet<String> reasons = new TreeSet<>();
    private final SortedSet<String> codes = new TreeSet<>();

    CounterMeters(MeterRegistry registry, NodeCounters counters) {
        this.registry = registry;
        this.counters = counters;
        counter("quorumlb.gossip.sent", "Gossip messages sent to peers", counters.gossipSent());
        counter(
                "quorumlb.gossip.sent.bytes",
                "Bytes of gossip messages sent to peers, excluding gRPC and TCP overhead",
                counters.gossipSentBytes());
        counter(
                "quorumlb.gossip.dropped",
                "Gossip messages replaced by a newer one before they were sent",
                counters.gossipDropped());
        counter(
                "quorumlb.events.refused",
                "Peer messages rejected because the node's inbox was full",
                counters.eventsRefused());
        counter("quorumlb.probes.refused", "Probes skipped because too many were in flight", counters.probesRefused());
        counter(
                "quorumlb.rechecks.refused",
                "Out-of-schedule probes skipped because there were too many",
                counters.rechecksRefused());
        counter(
                "quorumlb.gateway.frames.failed",
                "Gateway address announcements that the switch did not accept",
                counters.framesFailed());
        counter(
                "quorumlb.rejected.packets",
                "Packets rejected with a TCP reset or ICMP port unreachable because their pool has no eligible members",
                counters.packetsRejected());
        counter(
                "quorumlb.icmp.errors.forwarded",
                "ICMP errors about VIP traffic that were forwarded to the sender of the original packet",
                counters.errorsForwarded());
    }

    /** Registers a meter for each new rejection reason and event code. */
    void refresh() {
        counters(
                "quorumlb.peers.refused", "Peer calls rejected, by reason", "reason", reasons, counters.peersRefused());
        counters("quorumlb.events", "Operator events logged, by code", "code", codes, counters.events());
    }

    private void counters(
            String name,
            String description,
            String tag,
            SortedSet<String> known,
            Supplier<SortedMap<String, Long>> counts) {
        for (String value : counts.get().keySet()) {
            if (known.add(value)) {
                FunctionCounter.builder(name, counts, source -> source.get().getOrDefault(value, 0L))
                        .description(description)
                        .tag(tag, value)
                        .register(registry);
            }
        }
    }

    private void counter(String name, String description, LongSupplier count) {
        FunctionCounter.builder(name, count, LongSupplier::getAsLong)
                .description(description)
                .register(registry);
    }
}
