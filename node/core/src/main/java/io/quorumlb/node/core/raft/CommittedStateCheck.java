package io.quorumlb.node.core.raft;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.raft.state.StateDigestState;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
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
    private static final Duration RECHECK_PERIOD = Duration.ofMinutes(10);

    private CommittedStateCheck() {}

    public static void tick(StepContext step) {
        if (!step.updatedPeers().isEmpty()) {
            compareWithMajority(step);
        }
        StateDigestState state = step.committed();
        long applied = step.log().appliedIndex();
        if (applied != state.index()) {
            step.setCommitted(state.at(applied, step.now));
            return;
        }
        Optional<CommittedDigest> known = state.known();
        Duration pause = known.isEmpty() ? Duration.ZERO : known.get().index() == applied ? RECHECK_PERIOD : PERIOD;
        boolean quiet = step.now.reached(state.since().plus(QUIET));
        if (applied > 0
                && quiet
                && step.log().caughtUp()
                && step.now.reached(state.requestedAt().plus(pause))) {
            step.setCommitted(state.requested(step.now));
            step.emit(new NodeEffect.ComputeStateDigest(applied, step.log().cluster()));
        }
    }

    public static void onDigestComputed(StepContext step, CommittedDigest digest) {
        step.markDirtyIf(!step.committed().known().equals(Optional.of(digest)));
        step.setCommitted(step.committed().with(digest));
        compareWithMajority(step);
    }

    /**
     * Only digests at the same Raft index are comparable. The last result stands until there are comparable digests
     * again.
     */
    private static void compareWithMajority(StepContext step) {
        step.committed()
                .known()
                .ifPresent(own -> majority(step, own.index())
                        .ifPresent(majorityDigest -> compareWithMajority(step, own, majorityDigest)));
    }

    private static void compareWithMajority(StepContext step, CommittedDigest own, Digest majorityDigest) {
        boolean agrees = majorityDigest.equals(own.digest());
        if (agrees == step.committed().mismatch().isEmpty()) {
            return;
        }
        if (agrees) {
            step.setCommitted(step.committed().withMismatch(""));
            step.logEvent(Severity.INFO, "state-agrees", "committed state matches the majority again");
        } else {
            step.setCommitted(step.committed()
                    .withMismatch(
                            "committed state differs from the majority: at Raft index %d this node has digest %s, the majority has %s"
                                    .formatted(own.index(), own.digest(), majorityDigest)));
            step.logEvent(
                    Severity.WARNING, "state-differs", "%s", step.committed().mismatch());
        }
        step.markDirty();
    }

    /** Returns the digest that a majority of all voters reported for a Raft index. */
    private static Optional<Digest> majority(StepContext step, long index) {
        SortedMap<NodeId, Digest> digests = new TreeMap<>();
        for (NodeId node : step.settings().voters()) {
            Optional<CommittedDigest> known = node.equals(step.settings().self())
                    ? step.committed().known()
                    : Optional.ofNullable(step.gossip().peers().get(node))
                            .flatMap(PeerRecord::report)
                            .filter(report ->
                                    report.featureLevel() == step.settings().featureLevel())
                            .flatMap(report -> report.committed());
            known.filter(digest -> digest.index() == index).ifPresent(digest -> digests.put(node, digest.digest()));
        }
        Collection<Digest> all = digests.values();
        return all.stream()
                .filter(one -> all.stream().filter(one::equals).count()
                        >= step.settings().majority())
                .findFirst();
    }
}
