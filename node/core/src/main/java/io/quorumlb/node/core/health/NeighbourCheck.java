package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.StepContext;
import java.util.Optional;

/**
 * The check of the monitor type {@code none}. A switch cannot install a table in which one member lacks a MAC address, so
 * an absent host must not be eligible.
 */
final class NeighbourCheck {
    private NeighbourCheck() {}

    /** Returns a result from the node's neighbour table; empty while the first resolution is running, and on a witness. */
    static Optional<ProbeResult> result(StepContext step, Member member) {
        if (step.settings().isWitness()) {
            return Optional.empty();
        }
        var passed = ProbeResult.weakSuccess("not probed");
        Optional<NeighbourKey> key = NeighbourResolution.key(step, member);
        if (key.isEmpty()) {
            // The member is this host.
            return Optional.of(passed);
        }
        return key.map(step.neighbours().byKey()::get)
                .flatMap(neighbour -> neighbour.isAbsent()
                        ? Optional.of(new ProbeResult(
                                false, "no ARP/ND response from " + key.get().address(), false))
                        : neighbour.mac().map(_ -> passed));
    }
}
