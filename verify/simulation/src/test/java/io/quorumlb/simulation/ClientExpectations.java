package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static io.quorumlb.simulation.StepKind.Type.EVENT;
import static io.quorumlb.simulation.StepKind.Type.STATE;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.util.List;

/** The steps with which a written plan requires more for its clients than the invariants do, whose excuses it ignores. */
final class ClientExpectations {
    static final List<StepKind> ALL = List.of(
            STATE.of("expect-no-break", ClientExpectations::forbidBreaks).times(0),
            EVENT.of("expect-service", ClientExpectations::requireService).times(0),
            EVENT.of("expect-no-clients", ClientExpectations::requireNoClients, Parameter.FORWARDER)
                    .times(0));

    private static final int CLIENTS = 24;

    private ClientExpectations() {}

    private static void forbidBreaks(RunningStep step) {
        step.world.timeline.set(Condition.OfCluster.NO_BREAK_EXPECTED, true);
        step.atEnd(() -> step.world.timeline.set(Condition.OfCluster.NO_BREAK_EXPECTED, false));
    }

    private static void requireNoClients(RunningStep step) {
        if (new SimRoutes(step.world).towards(step.world.topology.vip()).contains(step.node())) {
            throw new InvariantViolation(Invariant.BEST_NODE_SERVES, step.node() + " gets clients");
        }
    }

    /** Requires that new connections succeed with their first SYN. */
    private static void requireService(RunningStep step) {
        World world = step.world;
        var routes = new SimRoutes(world);
        int port = 1_024 + step.dice.below(60_000);
        for (int client = 0; client < CLIENTS; client++) {
            var tuple = new ClientConnection.Tuple(
                    Protocol.TCP, new Ipv4Address(0x0a35_0001 + client), port, world.topology.vip());
            var connection = new ClientConnection(world, tuple);
            Fate fate = connection.send(routes.towards(tuple.vip(), client), SYN);
            fate = fate instanceof Fate.Delivered ? connection.respond(SYN | ACK) : fate;
            if (!(fate instanceof Fate.Delivered)) {
                throw new InvariantViolation(
                        Invariant.BEST_NODE_SERVES,
                        "%s fails through %s: %s".formatted(tuple, connection.path(), fate));
            }
            var _ = connection.send(routes.towards(tuple.vip(), client), RST | ACK);
        }
    }
}
