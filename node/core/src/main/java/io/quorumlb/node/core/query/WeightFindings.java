package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Finds the pools in which reported weights cannot have their intended effect. */
final class WeightFindings {
    /** Effective weights are whole numbers up to the configured one. */
    private static final int CONFIGURED_MIN = 10;

    private WeightFindings() {}

    static List<Condition> of(ClusterState cluster) {
        return cluster.model().pools().values().stream()
                .filter(pool -> pool.monitor().readsWeight())
                .flatMap(pool -> cluster
                        .generation(pool.id())
                        .flatMap(generation -> describe(pool, generation))
                        .map(text -> Condition.ofCluster(FindingCode.REPORTED_WEIGHTS, text)
                                .about(Condition.Kind.POOL, pool.name()))
                        .stream())
                .toList();
    }

    private static Optional<String> describe(Pool pool, PoolGeneration generation) {
        ReportedWeights reported = generation.reportedWeights();
        for (TableMember member : generation.eligible()) {
            OptionalInt weight = reported.of(member.id());
            if (weight.isEmpty()) {
                return Optional.of(
                        "pool %s: member %s serves without a reported weight".formatted(pool.name(), member.key()));
            }
            if (member.weight() < CONFIGURED_MIN
                    && member.weight() * weight.getAsInt() % Math.max(1, reported.highest()) != 0) {
                return Optional.of("pool %s: the configured weight %d of member %s is too small to scale by %d/%d"
                        .formatted(pool.name(), member.weight(), member.key(), weight.getAsInt(), reported.highest()));
            }
        }
        return Optional.empty();
    }
}
