package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Draws the operators' changes of the forwarding mode, the source addresses, the connection rate and {@link OnFailure}. */
final class ForwardingChanges {
    private final World world;
    private final SeededRandom dice;
    private final SeededRandom failures;
    private final SeededRandom clientRates;

    ForwardingChanges(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
        this.failures = new SeededRandom(world.settings.seed()).fork("on failure changes");
        this.clientRates = new SeededRandom(world.settings.seed()).fork("client rate changes");
    }

    /** Returns a change, or empty if the operator writes something else this time. */
    Optional<Command> next() {
        if (failures.percent(5)) {
            return Optional.of(new Command.UpdatePool(
                    SimTopology.POOL, PoolFields.ON_FAILURE.to(failures.pick(List.of(OnFailure.values())))));
        }
        NetworkPlan plan = world.settings.network();
        if (plan.equals(NetworkPlan.DEDICATED_NAT) || dice.percent(55)) {
            return Optional.empty();
        }
        Model model = world.checks.canon.latest().model();
        return switch (dice.below(4)) {
            case 0 -> model.segment(dice.pick(world.topology.segments())).map(this::otherSources);
            case 1 ->
                model.listener(SimTopology.LISTENER)
                        .map(listener -> new Command.SetListener(
                                SimTopology.POOL,
                                listener.withConnectionRate(dice.below(3) * 1_000)
                                        .withClientConnectionRate(
                                                listener.fragments() ? 0 : clientRates.below(3) * 50)));
            default ->
                Optional.of(
                        new Command.UpdatePool(SimTopology.POOL, PoolFields.FORWARDING.to(dice.pick(plan.modes()))));
        };
    }

    /** Gives each of the first nodes up to two additional source addresses. An address may move to another node. */
    Command otherSources(Segment segment) {
        SortedMap<NodeId, SortedSet<IpAddress>> sources = new TreeMap<>();
        int host = 200;
        for (SimNode node : world.forwarders().stream().limit(15).toList()) {
            for (int count = dice.below(3); count > 0; count--) {
                sources.computeIfAbsent(node.id, _ -> new TreeSet<>()).add(SimTopology.address(segment.name(), host++));
            }
        }
        return new Command.SetSegmentGateways(
                segment.withNetworks(List.of(segment.networks().getFirst().withSourceAddresses(sources))));
    }
}
