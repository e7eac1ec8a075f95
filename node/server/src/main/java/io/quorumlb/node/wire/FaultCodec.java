package io.quorumlb.node.wire;

import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.proto.v1.ForwardingFault;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts a node's faults to messages and back. */
final class FaultCodec {
    private FaultCodec() {}

    static ForwardingFault toWire(NodeFault fault) {
        return ForwardingFault.newBuilder()
                .setFitness(name(fault.kind().fitness()))
                .setScope(name(fault.kind().scope()))
                .setId(fault.kind().id())
                .setConfirmed(fault.confirmed())
                .setReason(fault.reason())
                .setBlockedPercent(fault.share().least())
                .setReachedPercent(100 - fault.share().most())
                .build();
    }

    /** Reads a kind of a later release as a partial fault of the whole node. */
    static NodeFault fromWire(ForwardingFault message) {
        NodeFault.Kind kind = find(Fitness.values(), message.getFitness())
                .flatMap(fitness -> find(NodeFault.Scope.values(), message.getScope())
                        .map(scope -> new NodeFault.Kind(fitness, scope, message.getId())))
                .orElse(NodeFault.Kind.ofNode(Fitness.PARTIAL));
        int least = Math.clamp(message.getBlockedPercent(), 0, 100);
        int most = Math.clamp(100L - message.getReachedPercent(), least, 100);
        return new NodeFault(kind, message.getConfirmed(), message.getReason(), new NodeFault.Share(least, most));
    }

    private static <E extends Enum<E>> Optional<E> find(E[] values, String name) {
        return Stream.of(values).filter(value -> name(value).equals(name)).findFirst();
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
