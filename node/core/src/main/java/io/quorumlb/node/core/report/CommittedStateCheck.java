package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.state.CommittedState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.record.CommittedDigest;
import io.quorumlb.node.core.state.record.PeerRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares this node's copy of all that is committed with those of the others. Equal tables do not prove that it is the same: a
 * bad memory or disk, or a defect of one version, may change an object that no table shows.
 */
public final class CommittedStateCheck {
    /** Whoever follows the log has applied the same entry by then. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private static final Duration PERIOD = Duration.ofMinutes(1);

    /** What was right once may change by itself. */
    private static final Duration AGAIN = Duration.ofMinutes(10);

    private CommittedStateCheck() {}

    public static void due(StepContext step) {
        if (!step.heardOf.isEmpty()) {
            judge(step);
        }
        CommittedState state = step.committed;
        long applied = step.log.appliedIndex();
        if (applied != state.index()) {
            step.committed = state.at(applied, step.now);
            return;
        }
        Optional<CommittedDigest> known = state.known();
        Duration pause = known.isEmpty() ? Duration.ZERO : known.get().index() == applied ? AGAIN : PERIOD;
        boolean quiet = step.now.reached(state.since().plus(QUIET));
        if (applied > 0
                && quiet
                && step.log.caughtUp()
                && step.now.reached(state.askedAt().plus(pause))) {
            step.committed = state.asked(step.now);
            step.want(new NodeEffect.DigestCommitted(applied, step.log.cluster()));
        }
    }

    public static void digested(StepContext step, CommittedDigest digest) {
        step.news |= !step.committed.known().equals(Optional.of(digest));
        step.committed = step.committed.with(digest);
        judge(step);
    }

    /** Only digests after the same entry can be compared; what was found stays so until there are such again. */
    private static void judge(StepContext step) {
        step.committed.known().ifPresent(own -> majority(step, own.index()).ifPresent(many -> judge(step, own, many)));
    }

    private static void judge(StepContext step, CommittedDigest own, Digest many) {
        boolean agrees = many.equals(own.digest());
        if (agrees == step.committed.trouble().isEmpty()) {
            return;
        }
        if (agrees) {
            step.committed = step.committed.judged("");
            step.say(Severity.INFO, "state-agrees", "what is committed is the same here as on most nodes");
        } else {
            step.committed = step.committed.judged(
                    "what is committed differs: after log entry %d this node holds %s, most nodes %s"
                            .formatted(own.index(), own.digest(), many));
            step.say(Severity.WARNING, "state-differs", "%s", step.committed.trouble());
        }
        step.news = true;
    }

    /** Returns what a majority of all voters held after a log entry, as far as was heard. */
    private static Optional<Digest> majority(StepContext step, long index) {
        SortedMap<NodeId, Digest> digests = new TreeMap<>();
        for (NodeId node : step.settings.voters()) {
            Optional<CommittedDigest> known = node.equals(step.settings.self())
                    ? step.committed.known()
                    : Optional.ofNullable(step.gossip.held().get(node))
                            .flatMap(PeerRecord::report)
                            .filter(report -> report.featureLevel() == step.settings.featureLevel())
                            .flatMap(report -> report.committed());
            known.filter(digest -> digest.index() == index).ifPresent(digest -> digests.put(node, digest.digest()));
        }
        Collection<Digest> all = digests.values();
        return all.stream()
                .filter(one -> all.stream().filter(one::equals).count() >= step.settings.majority())
                .findFirst();
    }
}
