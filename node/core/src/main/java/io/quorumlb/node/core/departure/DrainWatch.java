package io.quorumlb.node.core.departure;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.RoundTrip;
import io.quorumlb.node.core.departure.state.DrainState;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.sourcenat.SourceNatProtection;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.time.Duration;
import java.util.Optional;

/** Confirms, on a leaving node, that routers and neighbours have followed the move, and that its last connections are copied. */
public final class DrainWatch {
    /** Equal counts prove nothing over less time: the switch's counters and the status of the copies lag by 500 ms. */
    private static final Duration SAMPLE_MIN = Duration.ofSeconds(1);

    /** No other switch has a source NAT handshake, whose next packet can take a round trip to arrive and be counted. */
    private static final Duration SOURCE_NAT_SAMPLE_MIN = RoundTrip.MAX.plusMillis(500);

    private DrainWatch() {}

    public static void tick(StepContext step) {
        Optional<DrainState> before = step.service().drain();
        Optional<DrainState> after = step.counters()
                .readAt()
                .filter(_ -> attractsNothing(step))
                .map(at -> before.filter(last -> last.readAt().equals(at)).orElseGet(() -> sample(step, at)));
        if (!after.equals(before)) {
            step.setDrain(after);
            step.markDirtyIf(!after.map(DrainState::drained).equals(before.map(DrainState::drained)));
        }
    }

    private static boolean attractsNothing(StepContext step) {
        ClusterState cluster = step.log().cluster();
        NodeId self = step.settings().self();
        return !cluster.nodes().isForwarding(self)
                && ClusterViews.isLeaving(step.state(), self)
                && !step.announcement().announced()
                && cluster.gateways().stream().map(cluster::ownerOf).noneMatch(self::equals);
    }

    private static DrainState sample(StepContext step, MonotonicTime readAt) {
        long packets = step.counters().counters().totals().entrySet().stream()
                .filter(total -> total.getKey() instanceof FlowCounterKey.Received
                        || total.getKey() instanceof FlowCounterKey.Replied)
                .mapToLong(total -> total.getValue().packets())
                .sum();
        MonotonicTime since = step.service()
                .drain()
                .filter(last -> last.packets() == packets)
                .map(DrainState::unchangedSince)
                .orElse(step.now);
        Optional<NatStatus> sourceNat = SourceNatProtection.status(step.state());
        Duration quiet = sourceNat.isPresent() ? SOURCE_NAT_SAMPLE_MIN : SAMPLE_MIN;
        boolean copying = sourceNat.stream()
                .flatMap(status -> status.peers().entrySet().stream())
                .anyMatch(peer -> peer.getValue().pending()
                        && step.log().cluster().nodes().isForwarding(new NodeId(peer.getKey())));
        return new DrainState(packets, readAt, since, readAt.reached(since.plus(quiet)) && !copying);
    }
}
