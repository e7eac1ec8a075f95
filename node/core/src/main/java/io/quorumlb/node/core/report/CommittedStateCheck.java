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
 * Compares the digest of this node's committed state with those of the other nodes. Equal slot tables do not imply
 * equal state: faulty memory, a faulty disk or a bug in one version can corrupt an object that no table reflects.
 */
public final class CommittedStateCheck {
    /** Every healthy follower applies the same entry within this time. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private static final Duration PERIOD = Duration.ofMinutes(1);

    /** An unchanged state is checked again, because memory can be corrupted at any time. */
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

    /**
     * Only digests at the same Raft index are comparable. The last result stands until there are comparable digests
     * again.
     */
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
            step.say(Severity.INFO, "state-agrees", "committed state matches the majority again");
        } else {
            step.committed = step.committed.judged(
                    "committed state differs from the majority: at Raft index %d this node has digest %s, the majority has %s"
                            .formatted(own.index(), own.digest(), many));
            step.say(Severity.WARNING, "state-differs", "%s", step.committed.trouble());
        }
        step.news = true;
    }

    /** Returns the digest that a majority of all voters reported for a Raft index. */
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
