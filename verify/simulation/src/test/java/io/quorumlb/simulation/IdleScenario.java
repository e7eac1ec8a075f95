package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Forwarding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Ends all traffic of a converged cluster, and checks {@link Invariant#HANDOVERS_END}. */
record IdleScenario(World world, ConnectionTraffic traffic) {
    /** The idle timeout, the longest timeout of a closed or UDP entry, and a margin for reports and sweeps. */
    private static final Duration CLEAN_UP_MAX = Duration.ofMinutes(2);

    void run() {
        if (world.pool(SimTopology.POOL).forwarding() == Forwarding.SOURCE_NAT) {
            // Some of these connections lose their listener.
            traffic.openIdleConnections();
        }
        changeAndIdle(quiesce());
        if (!world.latest().empty(world.pool(SimTopology.POOL).id())) {
            // The next handover must ignore the entries that the first one has left for the same ports.
            traffic.reuseAllPorts();
            changeAndIdle(List.of(MemberSteps.setAll(world, SimTopology.POOL, AdminState.DRAINED)));
        }
        world.await(
                Invariant.HANDOVERS_END,
                CLEAN_UP_MAX,
                () -> world.nodes().stream()
                        .flatMap(node ->
                                node.ovs.entries().stream().map(entry -> "%s still holds %s".formatted(node, entry)))
                        .findFirst());
    }

    private void changeAndIdle(List<Command> commands) {
        world.run(Duration.ofSeconds(2));
        world.operators.commitAll(commands);
        var _ = new ConvergenceCheck(world).awaitStable();
        world.run(SourceNatConnection.RESET_MAX);
        traffic.finish();
        world.await(
                Invariant.HANDOVERS_END,
                CLEAN_UP_MAX,
                () -> Optional.of(world.latest().handovers())
                        .filter(open -> open.pools()
                                        .containsKey(
                                                world.pool(SimTopology.POOL).id())
                                || !open.listeners().isEmpty())
                        .map(open -> "handovers are still open: " + open));
    }

    /** Returns the commands after which nothing is tracked for long. */
    private List<Command> quiesce() {
        List<Command> commands = new ArrayList<>(world.topology.shortenTimeouts());
        commands.add(new Command.UpdatePool(SimTopology.POOL, PoolFields.AFFINITY_TIMEOUT.to(Optional.empty())));
        world.latest().model().listeners().values().stream()
                .map(Listener::name)
                .filter(name -> !name.equals(SimTopology.LISTENER))
                .forEach(name -> commands.add(new Command.DeleteListener(name)));
        return commands;
    }
}
