package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.Revision;
import java.util.stream.LongStream;

/**
 * Keeps the cluster's bookkeeping from failing a caller's expected revision. The state machine compares revisions
 * exactly, which the plans of the nodes rely on, so the node advances the caller's number before it proposes the write.
 */
public final class OwnRevisions {
    private OwnRevisions() {}

    /**
     * Returns the origin with the current revision as its expected one, if only the cluster has made the revisions
     * since, and they have changed nothing that a manifest describes. Otherwise returns the same origin.
     */
    public static Origin skip(Origin origin, ClusterState cluster) {
        long expected = origin.expectedRevision().orElse(cluster.revision());
        boolean own = expected < cluster.revision()
                && LongStream.rangeClosed(expected + 1, cluster.revision())
                        .allMatch(number -> cluster.revisions()
                                .revision(number)
                                .filter(revision -> revision.cause() != Revision.Cause.WRITE)
                                .isPresent());
        if (!own) {
            return origin;
        }
        Configuration then = cluster.revisions()
                .configurations(cluster.configuration(), expected)
                .get(expected);
        return then != null && manifest(then.model()).equals(manifest(cluster.model()))
                ? origin.expecting(cluster.revision())
                : origin;
    }

    private static Manifest manifest(Model model) {
        return Manifest.of(model).withoutDiscovered();
    }
}
