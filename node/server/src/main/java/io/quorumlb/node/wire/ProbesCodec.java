package io.quorumlb.node.wire;

import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.core.forwarding.ProbeObstacles;
import io.quorumlb.node.core.health.state.ProbeView;
import io.quorumlb.node.core.path.PathConditions;
import io.quorumlb.node.core.sourcenat.SourceNatProtection;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.proto.v1.MemberRetries;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ProbeOutcome;

/** Converts a node's own probe results and retry counters for a member to their wire form. */
public final class ProbesCodec {
    private ProbesCodec() {}

    /** Returns the node's probe results; none if it does not probe the member. */
    public static NodeProbes toWire(NodeState state, int memberId, MonotonicTime now) {
        var message =
                NodeProbes.newBuilder().setNode(state.settings().self().value()).setAnswered(true);
        state.probeView(memberId, now).ifPresent(view -> fill(message, view));
        state.cluster().model().members().find(memberId).ifPresent(member -> {
            ProbeObstacles.of(state, member, now).ifPresent(message::setObstacle);
            message.setPathCheck(PathConditions.describe(state, member, now));
        });
        SourceNatProtection.status(state)
                .map(status -> status.totals().retries().get(memberId))
                .ifPresent(counts -> message.setRetries(toWire(counts)));
        return message.build();
    }

    private static MemberRetries toWire(RetryCounts counts) {
        return MemberRetries.newBuilder()
                .setRefused(counts.refused())
                .setUnanswered(counts.unanswered())
                .setAccepted(counts.accepted())
                .setFailed(counts.failed())
                .build();
    }

    private static void fill(NodeProbes.Builder message, ProbeView view) {
        view.health().ifPresent(health -> message.setHealth(WireEnums.HEALTH.toWire(health)));
        view.since().ifPresent(since -> message.setSinceMillis(Math.max(0, since.toMillis())));
        message.setSuspicion(ObservationCodec.SUSPICION.toWire(view.suspicion()))
                .setStreak(view.streak())
                .setStreakSuccess(view.streakSuccess());
        view.results()
                .forEach(result -> message.addResults(ProbeOutcome.newBuilder()
                        .setAgeMillis(Math.max(0, result.age().toMillis()))
                        .setSuccess(result.success())
                        .setTookMillis(ObservationCodec.millis(result.took()))
                        .setDetail(result.detail())
                        .setResponse(result.response())
                        .setWeak(result.weak())));
    }
}
