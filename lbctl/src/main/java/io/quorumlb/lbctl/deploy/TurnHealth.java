package io.quorumlb.lbctl.deploy;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ClaimPhase;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.Pool;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Waits until the members of a turn are back after the command. Some pools select a role, such as primary or replica,
 * by their check. A <em>standby</em> fails such a check, and is back when it responds as a standby does.
 */
final class TurnHealth {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(5);
    private static final int OTHER_STANDBYS_MAX = 3;

    private final RunClient cluster;
    private final RunTargets targets;
    private final RunOptions options;
    private final Consumer<String> report;
    private final Turn turn;

    /** The state of the turn's members and their copies just before the command. */
    private final Map<MemberPath, ExplainMemberResponse> before = new LinkedHashMap<>();

    /** The standbys, each with the responses that show it to be running; none if they are unknown. */
    private final Map<MemberPath, SortedSet<String>> standbys = new LinkedHashMap<>();

    /** Records the members' roles. Call it just before the command. */
    TurnHealth(RunClient cluster, RunTargets targets, RunOptions options, Consumer<String> report, Turn turn) {
        this.cluster = cluster;
        this.targets = targets;
        this.options = options;
        this.report = report;
        this.turn = turn;
        for (MemberPath member : targets.withCopies(turn.paths())) {
            ExplainMemberResponse now = cluster.explain(member);
            before.put(member, now);
            // The present state of a member that a run left drained may be the work of a failed command.
            if (checksRole(member)
                    && (turn.wasLeftDrained() ? targets.pool(member).getSinglePrimary() : failedBefore(member))) {
                standbys.put(member, standbyResponses(member, now));
            }
        }
    }

    /** The operator has not asked to repair a member that was not selected, so it too may keep failing. */
    private boolean checksRole(MemberPath member) {
        Pool pool = targets.pool(member);
        return pool.getSinglePrimary()
                ? !pool.getHealthyStandbys()
                : pool.getExpectedHealthy() > 0 || (turn.indirect().contains(member) && failedBefore(member));
    }

    private SortedSet<String> standbyResponses(MemberPath member, ExplainMemberResponse own) {
        SortedSet<String> responses = new TreeSet<>();
        if (!turn.wasLeftDrained()) {
            FreshHealth.responses(own).forEach(responses::add);
        }
        targets.membersOf(member.pool()).stream()
                .filter(other -> other.getEffectiveWeight() == 0
                        && other.getMember().getAdmin() == AdminState.ADMIN_STATE_ENABLED)
                .limit(OTHER_STANDBYS_MAX)
                .flatMap(other -> FreshHealth.responses(cluster.explain(Turn.path(other.getMember()))))
                .forEach(responses::add);
        return responses;
    }

    /** A member's state, and the time from the end of the command until it was requested. */
    private record Sample(ExplainMemberResponse member, Duration since) {
        Optional<String> failure() {
            return FreshHealth.obstacle(member, since);
        }
    }

    /** Waits until every member that the run will enable is back, and returns those that pass their check. Call it when the command has ended. */
    List<MemberPath> await() {
        long endedNanos = System.nanoTime();
        Map<MemberPath, Sample> samples = new LinkedHashMap<>();
        cluster.await(timeout(), "--health-timeout", () -> {
            samples.clear();
            for (MemberPath member : before.keySet()) {
                Duration since = Duration.ofNanos(System.nanoTime() - endedNanos);
                ExplainMemberResponse now = cluster.explain(member);
                if (!isDrainedByOperator(now)) {
                    samples.put(member, new Sample(now, since));
                }
            }
            List<MemberPath> passing = passing(samples);
            return RunClient.firstObstacle(
                    List.copyOf(samples.keySet()),
                    member -> obstacle(member, Objects.requireNonNull(samples.get(member)), passing));
        });
        List<MemberPath> passing = passing(samples);
        samples.keySet().stream()
                .filter(member -> !options.coldStandbys && isUnobservable(member) && !serverPasses(member, passing))
                .forEach(member -> report.accept(
                        "warning: cannot tell whether %s is back: no standby of its pool responded to the check before the command"
                                .formatted(member)));
        return passing;
    }

    /** The phase rules out a node that has not applied the run's drain yet. */
    private boolean isDrainedByOperator(ExplainMemberResponse member) {
        return cluster.hasReached(member, ClaimPhase.CLAIM_PHASE_DRAINED)
                && !member.getTimers().getClaim().getDrainedByRun();
    }

    private static List<MemberPath> passing(Map<MemberPath, Sample> samples) {
        return samples.entrySet().stream()
                .filter(entry -> entry.getValue().failure().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    private Optional<String> obstacle(MemberPath member, Sample sample, List<MemberPath> passing) {
        SortedSet<String> expected = standbys.get(member);
        if (passing.contains(member)) {
            boolean secondPrimary = expected != null
                    && !expected.isEmpty()
                    && targets.pool(member).getSinglePrimary()
                    && targets.membersOf(member.pool()).stream().anyMatch(SpareCapacity::serves);
            return secondPrimary ? Optional.of("is back as a second primary: make it a standby") : Optional.empty();
        }
        if (expected == null) {
            return sample.failure().filter(_ -> !hasChangedRole(member, passing));
        }
        boolean back = options.coldStandbys
                || isUnobservable(member)
                || (expected.isEmpty() && serverPasses(member, passing))
                || FreshHealth.responds(
                        sample.member(), sample.since(), response -> expected.isEmpty() || expected.contains(response));
        return sample.failure()
                .filter(_ -> !back)
                .map(failure -> "is not back as a standby (expected %s; see --cold-standbys): it %s"
                        .formatted(expected.isEmpty() ? "a response" : String.join(" or ", expected), failure));
    }

    private boolean isUnobservable(MemberPath member) {
        SortedSet<String> expected = standbys.get(member);
        return expected != null && expected.isEmpty() && !turn.wasLeftDrained();
    }

    /** A pool that accepts every role does not show that a server has another one now. */
    private boolean hasChangedRole(MemberPath member, List<MemberPath> passing) {
        return checksRole(member)
                && serverPasses(
                        member,
                        passing.stream()
                                .filter(other -> turn.wasLeftDrained() ? checksRole(other) : failedBefore(other))
                                .toList());
    }

    private boolean serverPasses(MemberPath member, List<MemberPath> passing) {
        String server = before(member).getMember().getAddress();
        return passing.stream()
                .anyMatch(other -> before(other).getMember().getAddress().equals(server));
    }

    private boolean failedBefore(MemberPath member) {
        return before(member).getVotesDown() >= before(member).getMajority();
    }

    private ExplainMemberResponse before(MemberPath member) {
        return Objects.requireNonNull(before.get(member));
    }

    /** Returns the limit of the wait for health, which also applies to the wait for traffic. */
    Duration timeout() {
        return options.healthTimeout.orElseGet(() -> TIMEOUT_DEFAULT.plus(before.values().stream()
                .map(member -> Duration.ofMillis(member.getMonitor().getIntervalMillis())
                        .multipliedBy(member.getRise() + 1L))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO)));
    }
}
