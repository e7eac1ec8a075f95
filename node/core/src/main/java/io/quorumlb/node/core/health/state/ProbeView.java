package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * This node's observation of one member and the probes behind it.
 *
 * @param health the observed health; empty until enough probes have finished
 * @param since the time for which the health has been unchanged; empty without a health
 * @param suspicion whether a member that is up has begun to fail
 * @param streak the number of consecutive equal results, up to one million
 * @param streakSuccess true if these results are successes
 * @param results the latest results, newest first, at most 10
 */
public record ProbeView(
        Optional<Health> health,
        Optional<Duration> since,
        Suspicion suspicion,
        int streak,
        boolean streakSuccess,
        List<Result> results) {
    /**
     * One probe result.
     *
     * @param age the time since it finished
     * @param took its duration
     * @param success true if the member responded as its monitor requires
     * @param weak true if it succeeded only because no rejection arrived
     * @param detail a human-readable result
     * @param response as in {@link ProbeResult}
     */
    public record Result(Duration age, Duration took, boolean success, boolean weak, String detail, String response) {}

    public ProbeView {
        results = List.copyOf(results);
    }

    public static ProbeView of(MemberProbe probe, MonotonicTime now) {
        return new ProbeView(
                probe.health(),
                probe.history().healthSince().map(now::since),
                probe.suspicion(),
                probe.riseFall().streak(),
                probe.riseFall().lastSuccess(),
                probe.history().results().stream()
                        .map(end -> new Result(
                                now.since(end.at()),
                                end.took(),
                                end.result().success(),
                                end.result().weak(),
                                end.result().detail(),
                                end.result().response()))
                        .toList());
    }
}
