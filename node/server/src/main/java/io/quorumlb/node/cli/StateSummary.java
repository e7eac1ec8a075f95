package io.quorumlb.node.cli;

import io.quorumlb.consensus.machine.state.ClusterState;

/** Summarises a cluster state so that an operator can recognise it. */
final class StateSummary {
    private StateSummary() {}

    static String of(ClusterState state) {
        return "%d pools, %d members, %d listeners, revision %d"
                .formatted(
                        state.model().pools().size(),
                        state.model().members().size(),
                        state.model().listeners().size(),
                        state.revision());
    }
}
