package io.quorumlb.node.core;

import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs a cluster, and records the ARP and ND frames that each node's controller sends into its switch port. */
final class ArpPort {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration SECOND = Duration.ofSeconds(1);

    record Sent(MonotonicTime at, NodeDriver node, AddressFrame frame) {}

    final List<Sent> sent = new ArrayList<>();
    private final SimCluster sim;

    ArpPort(SimCluster sim) {
        this.sim = sim;
        sim.forget();
    }

    ArpPort run(Duration time) {
        MonotonicTime end = sim.now().plus(time);
        return until(() -> sim.now().reached(end), time.plus(TICK));
    }

    /** Fails unless the condition holds within the limit. */
    ArpPort until(BooleanSupplier condition, Duration limit) {
        sim.until(
                () -> {
                    sim.nodes()
                            .forEach(node -> frames(node).forEach(frame -> sent.add(new Sent(sim.now(), node, frame))));
                    sim.forget();
                    return condition.getAsBoolean();
                },
                limit);
        return this;
    }

    private static Stream<AddressFrame> frames(NodeDriver node) {
        return Stream.concat(
                node.wanted(NodeEffect.ResolveNeighbours.class).stream()
                        .flatMap(effect -> effect.requests().stream())
                        .map(request -> AddressFrame.request(request.mac(), request.source(), request.target())),
                node.wanted(NodeEffect.SendFrames.class).stream().flatMap(effect -> effect.frames().stream()));
    }

    /** Returns the most frames of an address family that one node has sent in any second. */
    long peak(IpFamily family) {
        List<Sent> all =
                sent.stream().filter(each -> each.frame().family() == family).toList();
        return all.stream()
                .mapToLong(first -> all.stream()
                        .filter(other -> other.node().equals(first.node())
                                && other.at().reached(first.at())
                                && first.at().plus(SECOND).reached(other.at()))
                        .count())
                .max()
                .orElse(0);
    }
}
