package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PoolGuards.Flapping;
import io.quorumlb.consensus.plan.FlapPenalty;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The verdict history of one member.
 *
 * @param decided the last verdict that was up or down
 * @param decidedAt the time of that verdict, or at which a verdict of down regained its majority
 * @param penalty the flap penalty as of {@code penaltyAt}
 * @param penaltyAt the time of the last verdict change
 * @param seen the fresh observation of each voter
 * @param enabledAt the time since which operators want it to receive traffic; empty while they do not
 * @param undecidedSince the time since which neither up nor down has a majority; empty while one has
 */
public record MemberHistory(
        Optional<Health> decided,
        MonotonicTime decidedAt,
        FlapPenalty penalty,
        MonotonicTime penaltyAt,
        SortedMap<NodeId, Seen> seen,
        Optional<MonotonicTime> enabledAt,
        Optional<MonotonicTime> undecidedSince) {
    /**
     * One voter's observation.
     *
     * @param health the observed health
     * @param since the time at which this node first received it
     */
    record Seen(Health health, MonotonicTime since) {}

    public MemberHistory {
        seen = Collections.unmodifiableSortedMap(new TreeMap<>(seen));
    }

    static MemberHistory first(MonotonicTime now) {
        return new MemberHistory(
                Optional.empty(), now, FlapPenalty.NONE, now, new TreeMap<>(), Optional.empty(), Optional.empty());
    }

    public FlapPenalty penalty(MonotonicTime now, Flapping settings) {
        return penalty.after(now.since(penaltyAt), settings);
    }

    /** Returns true if the member is flapping, or has been penalised within the last half-life. */
    public boolean isUnstable(MonotonicTime now, Flapping settings) {
        return penalty.points() > 0
                && (now.since(penaltyAt).compareTo(settings.halfLife()) < 0
                        || penalty(now, settings).heldDown());
    }

    public MemberHistory withoutPenalty(MonotonicTime now) {
        return new MemberHistory(decided, decidedAt, FlapPenalty.NONE, now, seen, enabledAt, undecidedSince);
    }

    /** Returns the time for which the voter's observation has been unchanged. */
    public Duration since(NodeId observer, MonotonicTime now) {
        return Optional.ofNullable(seen.get(observer))
                .map(entry -> now.since(entry.since()))
                .orElse(Duration.ZERO);
    }

    /** Returns true if an operator enabled the member after the given time, when it was already up. */
    public boolean admittedSince(MonotonicTime time) {
        return decided.equals(Optional.of(Health.UP))
                && enabledAt
                        .filter(at -> at.reached(decidedAt) && !time.reached(at))
                        .isPresent();
    }

    /** Returns true if no voter's observation changed, which is the common case. */
    private boolean isUnchanged(List<Observation> fresh) {
        if (fresh.size() != seen.size()) {
            return false;
        }
        for (Observation observation : fresh) {
            Seen before = seen.get(observation.observer());
            if (before == null || before.health() != observation.health()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the history after a scan of the member.
     *
     * @param counted the flap settings; empty if operators do not want the member to receive traffic
     */
    public MemberHistory after(
            List<Observation> fresh, Verdict verdict, Optional<Flapping> counted, MonotonicTime now) {
        Optional<Health> health = switch (verdict) {
            case Verdict.Up _ -> Optional.of(Health.UP);
            case Verdict.Down _ -> Optional.of(Health.DOWN);
            case Verdict.Undecided _ -> decided;
        };
        Optional<MonotonicTime> enabled = counted.isEmpty() ? Optional.empty() : enabledAt.or(() -> Optional.of(now));
        Optional<MonotonicTime> undecided =
                verdict instanceof Verdict.Undecided ? undecidedSince.or(() -> Optional.of(now)) : Optional.empty();
        if (health.equals(decided)
                && isUnchanged(fresh)
                && enabled.equals(enabledAt)
                && undecided.equals(undecidedSince)) {
            return this;
        }
        SortedMap<NodeId, Seen> next = new TreeMap<>();
        fresh.forEach(observation -> {
            Seen before = seen.get(observation.observer());
            next.put(
                    observation.observer(),
                    before != null && before.health() == observation.health()
                            ? before
                            : new Seen(observation.health(), now));
        });
        if (health.equals(decided)) {
            // A returning voter reports its members one by one, so a dispute has to wait for the others again.
            boolean regained = verdict instanceof Verdict.Down && undecidedSince.isPresent();
            return new MemberHistory(decided, regained ? now : decidedAt, penalty, penaltyAt, next, enabled, undecided);
        }
        boolean flip = decided.isPresent() && counted.isPresent();
        return flip
                ? new MemberHistory(
                        health, now, penalty(now, counted.get()).flipped(counted.get()), now, next, enabled, undecided)
                : new MemberHistory(health, now, penalty, penaltyAt, next, enabled, undecided);
    }
}
