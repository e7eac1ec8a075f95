package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.HOST;
import static io.quorumlb.simulation.Parameter.NODES;
import static io.quorumlb.simulation.StepKind.Type.FAULT;
import static io.quorumlb.simulation.StepKind.Type.STATE;

import io.quorumlb.net.Forwarding;
import io.quorumlb.simulation.SimPorts.Direction;
import io.quorumlb.simulation.SimPorts.Port;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The faults of the clients' path that health checks miss, and the loads that resemble them. */
final class PathSteps {
    private static final Parameter BANNED = with(Parameter.FORWARDERS, "forwarders", Parameter.STANDBYS);
    private static final Parameter HOSTS = with(HOST, "hosts", Parameter.ALL);
    private static final Parameter RULE = Parameter.of("rule", List.of(SimBans.Rule.values()));
    private static final Parameter DIRECTION = Parameter.of("direction", List.of(Direction.values()));
    private static final Parameter LOSS = Parameter.of("percent", List.of(1, 4, 10, 30));
    private static final Parameter MTU = Parameter.of("mtu", List.of(576, 1400, 1496));
    private static final Duration FLOOD_PERIOD = Duration.ofMillis(100);

    /** The clients send each member about five SYNs in 4 s, and each node's probes four. */
    static final StepKind SERVER_LIMITED = STATE.of(
                    "server-limited",
                    PathSteps::limitSyns,
                    HOST,
                    Parameter.of("syns", List.of(1, 2, 5)),
                    Parameter.of("seconds", List.of(1, 4)),
                    Parameter.of("rule", List.of(SimBans.Rule.DROP_NEW, SimBans.Rule.REJECT_NEW)))
            .where(world -> world.network().modes().contains(Forwarding.SOURCE_NAT))
            .times(0);

    static final List<StepKind> ALL = List.of(
            FAULT.of("ban", PathSteps::ban, BANNED, HOSTS, RULE)
                    .where(world ->
                            world.network().modes().contains(Forwarding.SOURCE_NAT) && !world.has(Trait.DISTANT))
                    .times(6),
            FAULT.of("port-lossy", step -> lose(step, nodePorts(step)), NODES, DIRECTION, LOSS)
                    .times(2),
            FAULT.of("port-mtu", step -> limit(step, nodePorts(step)), NODES, DIRECTION, MTU)
                    .times(2),
            STATE.of("server-port-lossy", step -> lose(step, serverPort(step)), HOST, DIRECTION, LOSS)
                    .without(Trait.NODE_MEMBERS),
            STATE.of("server-port-mtu", step -> limit(step, serverPort(step)), HOST, DIRECTION, MTU)
                    .without(Trait.NODE_MEMBERS),
            FAULT.of("flood", PathSteps::flood, LOSS),
            STATE.of(
                    "saturated",
                    step -> step.ids(0).forEach(node -> step.atEnd(step.world.nodeLoad.saturate(node))),
                    NODES),
            SERVER_LIMITED);

    private PathSteps() {}

    private static Parameter with(Parameter parameter, String name, String choice) {
        return new Parameter(
                name,
                world -> Stream.concat(parameter.choices().apply(world).stream(), Stream.of(choice))
                        .toList());
    }

    private static void ban(RunningStep step) {
        IntPredicate hosts = step.word(1).equals(Parameter.ALL) ? _ -> true : host -> host == step.host(1);
        step.atEnd(step.world.bans.add(new SimBans.Ban(step.ids(0), hosts, step.constant(2, SimBans.Rule.class))));
    }

    private static void limitSyns(RunningStep step) {
        Duration period = Duration.ofSeconds(step.number(2));
        step.atEnd(
                step.world.synLimits.add(step.host(0), step.number(1), period, step.constant(3, SimBans.Rule.class)));
    }

    private static List<Port> nodePorts(RunningStep step) {
        return step.ids(0).stream().map(SimPorts::of).toList();
    }

    private static List<Port> serverPort(RunningStep step) {
        return List.of(step.world.ports.of(step.host(0)));
    }

    private static void lose(RunningStep step, List<Port> ports) {
        add(
                step,
                new SimPorts.Fault(
                        ports::contains, step.constant(1, Direction.class), step.number(2), SimPorts.JUMBO_MTU));
    }

    private static void limit(RunningStep step, List<Port> ports) {
        add(step, new SimPorts.Fault(ports::contains, step.constant(1, Direction.class), 0, step.number(2)));
    }

    private static void add(RunningStep step, SimPorts.Fault fault) {
        step.atEnd(step.world.ports.add(fault));
    }

    private static void flood(RunningStep step) {
        World world = step.world;
        step.atEnd(world.ports.flood(step.number(0)));
        step.every(
                FLOOD_PERIOD,
                () -> new SimRoutes(world)
                        .towards(world.topology.vip())
                        .forEach(node -> world.nodeLoad.flood(node.id, FLOOD_PERIOD)));
    }
}
