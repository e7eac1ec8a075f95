package io.quorumlb.storm.check;

import io.quorumlb.storm.check.NodeFaults.Impairment;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.List;
import java.util.stream.Stream;

/** Reduces the faults that a node works around to the parts in which they can have an effect. */
final class MaskedFaults {
    private static final long FALLBACK = Bounds.PORT_FALLBACK + Bounds.TOLERANCE;

    private MaskedFaults() {}

    /** Returns the script's two restarts of the controller. Between them the node runs on its disk reserve. */
    static Stream<Episode> ofFullDisk(Episode fault) {
        return Stream.of(
                fault.withTimes(fault.begin(), fault.active(), fault.active()),
                fault.withTimes(fault.healing(), fault.healed(), fault.healed()));
    }

    /**
     * Returns the times until two nodes have moved their gossip to the Raft port, and those in which that is blocked too.
     *
     * @param reconnections the impairments after which a node may try the peer port first
     */
    static Stream<Episode> ofCutGossip(Episode cut, List<Impairment> reconnections) {
        Stream<Span> again = reconnections.stream()
                .filter(other -> cut.targets().contains(other.node()))
                .map(other -> other.kind() == Kind.PARTITION_LOG
                        ? other.span()
                        : new Span(other.episode().healing(), other.span().to()));
        Stream<Span> silences = Stream.concat(Stream.of(new Span(cut.begin(), cut.active())), again)
                .map(span -> span.widen(0, FALLBACK).intersect(cut.span()));
        return Span.union(silences).stream()
                .map(span -> cut.withTimes(span.from(), Math.max(span.from(), cut.active()), span.to()));
    }
}
