package io.quorumlb.node.probe;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.neighbour.NeighbourUsage;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.state.NodeEffect;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Turns the silence that a full neighbour table causes into a local error. The kernel drops such a probe without
 * telling its socket, so the target would look dead. A probe counts as not sent if the table has overflowed since it
 * started and has no entry for its next hop; a dead host has an unresolved one. Thread-safe.
 */
public final class NeighbourOverflow {
    private final Function<IpFamily, Optional<NeighbourUsage>> tables;

    /** The overflow counters at their last reading, by family. Only a silent probe reads one. */
    private final AtomicLongArray overflows = new AtomicLongArray(IpFamily.values().length);

    /**
     * Creates the filter.
     *
     * @param tables returns the current usage of a neighbour table; empty if it is unknown
     */
    public NeighbourOverflow(Function<IpFamily, Optional<NeighbourUsage>> tables) {
        this.tables = tables;
        for (IpFamily family : IpFamily.values()) {
            var _ = read(family);
        }
    }

    /** Runs a member's probe. */
    public ProbeAttempt<ProbeResult> probeMember(
            ProbeTarget target, Function<ProbeTarget, ProbeAttempt<ProbeResult>> prober) {
        return filter(
                () -> prober.apply(target),
                result -> !result.hostResponded(),
                () -> target.vips().isEmpty()
                        ? lacksNextHop(target.source(), target.socketAddress().address())
                        : target.vips().stream()
                                .map(target::at)
                                .anyMatch(one -> lacksNextHop(
                                        one.source(), one.socketAddress().address())),
                target.source().family());
    }

    /** Runs the probe of another node's switch. An echo request bypasses the neighbour table. */
    public ProbeAttempt<Boolean> probePeer(
            NodeEffect.ProbePeerPath request, Function<NodeEffect.ProbePeerPath, ProbeAttempt<Boolean>> prober) {
        return filter(
                () -> prober.apply(request),
                responded -> !responded && request.echo().isEmpty(),
                () -> lacksNextHop(request.source(), request.target()),
                request.source().family());
    }

    private <T> ProbeAttempt<T> filter(
            Supplier<ProbeAttempt<T>> probe, Predicate<T> silent, BooleanSupplier lacksNextHop, IpFamily family) {
        long before = overflows.get(slot(family));
        ProbeAttempt<T> attempt = probe.get();
        if (attempt instanceof ProbeAttempt.Sent<T>(T result)
                && silent.test(result)
                && read(family) > before
                && lacksNextHop.getAsBoolean()) {
            return new ProbeAttempt.NotSent<>(
                    "the kernel's neighbour table is full; raise net.%s.neigh.default.gc_thresh3 on the host"
                            .formatted(family == IpFamily.IPV4 ? "ipv4" : "ipv6"));
        }
        return attempt;
    }

    private long read(IpFamily family) {
        return overflows.accumulateAndGet(
                slot(family),
                tables.apply(family).map(NeighbourUsage::overflows).orElse(0L),
                Math::max);
    }

    private static int slot(IpFamily family) {
        return family == IpFamily.IPV4 ? 0 : 1;
    }

    private static boolean lacksNextHop(IpAddress source, IpAddress destination) {
        try {
            return !NeighbourUsage.hasNextHop(source, destination);
        } catch (LinuxException _) {
            return false;
        }
    }
}
