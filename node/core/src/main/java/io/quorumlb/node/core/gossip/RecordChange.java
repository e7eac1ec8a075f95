package io.quorumlb.node.core.gossip;

import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.OwnRecord;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.VersionedRecord;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import java.util.Optional;

/** The importance to the peers of a change of this node's record. */
enum RecordChange {
    /** No entry has changed. */
    NONE,
    /** The node has applied a write or has begun to install it. The verification follows within moments. */
    PROGRESS,
    /** Any other change. */
    RESULT;

    /** Compares the next record with the last one that was published. */
    static RecordChange between(OwnRecord last, OwnRecord next) {
        VersionedRecord before = last.content();
        VersionedRecord after = next.content();
        if (last.heartbeat().isEmpty() || before.incarnation() != after.incarnation()) {
            return RESULT;
        }
        if (before.version() == after.version()) {
            return NONE;
        }
        for (RecordEntry entry : after.entries().after(before.version())) {
            if (before.entries()
                    .get(entry.key())
                    .filter(old -> isProgress(old.content(), entry.content()))
                    .isEmpty()) {
                return RESULT;
            }
        }
        return PROGRESS;
    }

    private static boolean isProgress(EntryContent before, EntryContent after) {
        if (before instanceof EntryContent.OfNode(NodeReport old)
                && after instanceof EntryContent.OfNode(NodeReport next)) {
            return isProgress(old, next);
        }
        return before instanceof EntryContent.OfPool(PoolReport old)
                && after instanceof EntryContent.OfPool(PoolReport next)
                && isProgress(old, next);
    }

    private static boolean isProgress(NodeReport old, NodeReport next) {
        Optional<VerifiedRevision> revision = next.datapath().revision();
        boolean advances = old.datapath()
                .revision()
                .flatMap(last -> revision.filter(now ->
                        now.revision() >= last.revision() && now.lagging().equals(last.lagging())))
                .isPresent();
        // A switch reports no gateway address from the start of a change until its verification.
        GatewayReport gateways =
                next.gateways().servedGateways().isEmpty() && next.datapath().connected()
                        ? old.gateways().withServedGateways(next.gateways().servedGateways())
                        : old.gateways();
        return advances
                && next.equals(old.with()
                        .appliedIndex(next.appliedIndex())
                        .datapath(old.datapath().withRevision(revision))
                        .gateways(gateways)
                        .build());
    }

    private static boolean isProgress(PoolReport old, PoolReport next) {
        return (old.state() == InstallState.CONVERGED || old.state() == InstallState.INSTALLING)
                && (next.built().isEmpty() || next.built().equals(next.expected()))
                && next.equals(new PoolReport(
                        old.poolId(),
                        next.generation(),
                        next.expected(),
                        next.built(),
                        old.installed(),
                        InstallState.INSTALLING,
                        old.detail(),
                        old.holds(),
                        old.failOpen(),
                        old.upgradeDigest(),
                        old.hasOlderConnections(),
                        old.handoverRevision()));
    }
}
