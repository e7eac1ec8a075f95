package io.quorumlb.lbctl.deploy;

import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ObserverView;
import io.quorumlb.proto.v1.ProbeOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks a member's health by the probes that began after a given moment. The cluster's verdict is not enough: it stays up through a
 * restart that is shorter than the detection time. Only durations are compared, so the clocks need not agree.
 */
final class FreshHealth {
    /** The number of results that a node keeps. */
    private static final int RESULTS_MAX = 10;

    /** Covers the rounding of a probe's age and duration. */
    private static final long MARGIN_MILLIS = 2;

    private FreshHealth() {}

    /**
     * Returns the reason why the member is not yet known to be healthy; empty once {@code rise} fresh probes in a row
     * have succeeded on a majority of the voters.
     *
     * @param since the time from the moment until the request for the response was sent
     */
    static Optional<String> obstacle(ExplainMemberResponse member, Duration since) {
        List<NodeProbes> voters = voters(member);
        int needed = Math.clamp(member.getRise(), 1, RESULTS_MAX);
        long passing = member.getMonitor().getType() == MonitorType.MONITOR_TYPE_NONE
                ? member.getVotesUp()
                : voters.stream()
                        .filter(probes -> probes.getHealth() == Health.HEALTH_UP)
                        .filter(probes -> probes.getResultsList().stream()
                                        .takeWhile(probe -> probe.getSuccess() && isFresh(probe, since))
                                        .count()
                                >= needed)
                        .count();
        if (passing >= member.getMajority()) {
            return Optional.empty();
        }
        return Optional.of(voters.stream()
                .flatMap(probes -> probes.getResultsList().stream().limit(1))
                .filter(probe -> !probe.getSuccess() && isFresh(probe, since))
                .findFirst()
                .map(probe -> "fails its health check: " + probe.getDetail())
                .orElseGet(() -> "has passed %d new probe%s on %d of the %d nodes needed"
                        .formatted(needed, needed == 1 ? "" : "s", passing, member.getMajority())));
    }

    /** Returns true if {@code rise} fresh probes in a row have failed with an accepted response on a majority of the voters. */
    static boolean responds(ExplainMemberResponse member, Duration since, Predicate<String> accepted) {
        return voters(member).stream()
                        .filter(probes -> probes.getResultsList().stream()
                                        .takeWhile(probe -> isFresh(probe, since)
                                                && !probe.getResponse().isEmpty()
                                                && accepted.test(probe.getResponse()))
                                        .count()
                                >= Math.clamp(member.getRise(), 1, RESULTS_MAX))
                        .count()
                >= member.getMajority();
    }

    /** Returns the responses with which the member has recently failed its check. */
    static Stream<String> responses(ExplainMemberResponse member) {
        return voters(member).stream()
                .flatMap(probes -> probes.getResultsList().stream())
                .map(ProbeOutcome::getResponse)
                .filter(response -> !response.isEmpty());
    }

    private static List<NodeProbes> voters(ExplainMemberResponse member) {
        return member.getObserversList().stream()
                .filter(ObserverView::getCounts)
                .map(ObserverView::getProbes)
                .toList();
    }

    private static boolean isFresh(ProbeOutcome probe, Duration since) {
        return probe.getAgeMillis() + probe.getTookMillis() + MARGIN_MILLIS <= since.toMillis();
    }
}
