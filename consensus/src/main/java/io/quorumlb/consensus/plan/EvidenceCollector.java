package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Evidence;
import io.quorumlb.consensus.pool.Observation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/** Collects the evidence for a health change. */
public final class EvidenceCollector {
    private EvidenceCollector() {}

    /**
     * Returns the voters' fresh observations, ordered by member and observer, at most {@value Evidence#COUNT_MAX}.
     *
     * @param members the members whose health changes
     * @param observations returns the observations for a member ID
     * @param since returns how long an observer has reported its current result for a member
     */
    public static List<Evidence> collect(
            SortedSet<Integer> members,
            IntFunction<List<Observation>> observations,
            SortedSet<NodeId> voters,
            HealthMonitor monitor,
            BiFunction<NodeId, Integer, Duration> since) {
        List<Evidence> evidence = new ArrayList<>();
        for (int member : members) {
            Collection<Observation> fresh = Verdicts.fresh(observations.apply(member), voters, monitor);
            for (Observation seen : fresh) {
                if (evidence.size() < Evidence.COUNT_MAX) {
                    evidence.add(new Evidence(
                            member,
                            seen.observer(),
                            seen.health(),
                            since.apply(seen.observer(), member),
                            seen.detail()));
                }
            }
        }
        return evidence;
    }
}
