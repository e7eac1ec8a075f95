package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.forwarding.ProbeObstacles;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.WitnessGaps;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.report.UnobservedMembers;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds, on a witness, the members that only the forwarders can check. No verdict shows such a gap while all forwarders
 * vote, so it is reported before the loss of one makes the witness's vote decisive.
 */
final class WitnessCoverage {
    /** A fault of the witness affects all pools alike, so a few of them are enough. */
    private static final int POOLS_MAX = 8;

    private static final int NAMED = 3;

    private final StepContext step;
    private final NodeState state;
    private final Observations observations;
    private final WitnessGaps before;
    private final SortedMap<Integer, MonotonicTime> since = new TreeMap<>();
    private final SortedMap<String, String> messages = new TreeMap<>();

    private WitnessCoverage(StepContext step) {
        this.step = step;
        this.state = step.state();
        this.observations = new Observations(state, step.now);
        this.before = step.service().witnessGaps();
    }

    /** Updates the gaps, and logs when the first one is reported and when the last one ends. */
    static void check(StepContext step) {
        var coverage = new WitnessCoverage(step);
        step.log().cluster().model().pools().values().forEach(coverage::check);
        coverage.store();
    }

    private void check(Pool pool) {
        Duration grace = UnobservedMembers.grace(pool.monitor());
        List<Member> lasting = new ArrayList<>();
        for (Member member : state.cluster().model().presentMembersOf(pool.id())) {
            if (hasGap(pool, member)) {
                MonotonicTime start = before.since().getOrDefault(member.id(), step.now);
                since.put(member.id(), start);
                if (step.now.reached(start.plus(grace))) {
                    lasting.add(member);
                }
            }
        }
        if (!lasting.isEmpty() && messages.size() < POOLS_MAX) {
            messages.put(pool.name(), describe(pool, lasting));
        }
    }

    private boolean hasGap(Pool pool, Member member) {
        Optional<MemberProbe> own = freshProbe(pool, member);
        if (own.filter(MemberProbe::up).isPresent()) {
            return false;
        }
        List<Observation> others =
                Verdicts.fresh(observations.of(member.id()), state.settings().forwarders(), pool.monitor());
        if (others.isEmpty()) {
            return false;
        }
        return own.isEmpty()
                || others.stream().allMatch(seen -> seen.health() == Health.UP)
                || (!pool.probesVips() && failsDifferently(own.get(), others));
    }

    /**
     * Returns true if several forwarders get one response from a member that is down, and this node gets another. A
     * standby fails its check by design, and the witness must still see it come up.
     */
    private static boolean failsDifferently(MemberProbe own, List<Observation> others) {
        String detail = others.getFirst().detail();
        return others.size() > 1
                && !own.detail().equals(detail)
                && others.stream()
                        .allMatch(seen -> seen.health() == Health.DOWN
                                && !seen.hostUnreachable()
                                && seen.detail().equals(detail));
    }

    private Optional<MemberProbe> freshProbe(Pool pool, Member member) {
        return step.probes()
                .find(member.id())
                .filter(probe ->
                        probe.health().isPresent() && probe.fresh(step.now, Verdicts.freshFor(pool.monitor())));
    }

    private String describe(Pool pool, List<Member> members) {
        Member first = members.getFirst();
        String cause = freshProbe(pool, first)
                .map(MemberProbe::detail)
                .or(() -> ProbeObstacles.of(state, first, step.now))
                .orElse("no result");
        return "witness %s cannot check %s%s of pool %s (%s): without one of the forwarders, their health is unknown"
                .formatted(
                        state.settings().self(),
                        members.stream().limit(NAMED).map(Member::name).collect(Collectors.joining(", ")),
                        members.size() > NAMED ? " and %d more".formatted(members.size() - NAMED) : "",
                        pool.name(),
                        cause);
    }

    private void store() {
        if (before.messages().isEmpty() && !messages.isEmpty()) {
            step.logEvent(
                    Severity.WARNING,
                    "witness-blind",
                    "%s",
                    messages.firstEntry().getValue());
        } else if (!before.messages().isEmpty() && messages.isEmpty()) {
            step.logEvent(Severity.INFO, "witness-sees", "this witness can check all members again");
        }
        step.markDirtyIf(!messages.equals(before.messages()));
        step.setWitnessGaps(new WitnessGaps(since, messages));
    }
}
