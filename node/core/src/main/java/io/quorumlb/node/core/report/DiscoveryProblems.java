package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import java.util.List;
import java.util.Optional;

/** Describes the committed discovery problems for status and the doctor. */
public final class DiscoveryProblems {
    private DiscoveryProblems() {}

    /** Returns one condition for each pool whose members differ from its DNS name. */
    public static List<Condition> all(ClusterState cluster) {
        return cluster.discoveryProblems().keySet().stream()
                .flatMap(id -> cluster.model().pools().find(id).stream())
                .flatMap(pool -> of(cluster, pool.id())
                        .map(text -> Condition.ofCluster(FindingCode.DNS_PROBLEM, text)
                                .about(Condition.Kind.POOL, pool.name()))
                        .stream())
                .toList();
    }

    /** Returns the problem of a pool, or of the pool that it follows. */
    static Optional<String> of(ClusterState cluster, int poolId) {
        return FollowedPool.source(cluster.model(), poolId)
                .flatMap(pool -> cluster.discoveryProblems()
                        .find(pool.id())
                        .map(problem -> "DNS name %s of pool %s: %s"
                                .formatted(pool.dns().map(DnsSource::name).orElse(""), pool.name(), problem)));
    }
}
