package io.quorumlb.simulation;

import io.quorumlb.node.core.path.PathConditions;
import io.quorumlb.node.core.report.state.FindingCode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Jumbo frames on some interfaces, for written plans. The clients have none, so expectations state the result. */
final class JumboSteps {
    private static final String NONE = "none";
    private static final Parameter FINDING =
            Parameter.of("finding", List.of(NONE, FindingCode.LINK_MTU, FindingCode.MTU_MISMATCH));

    static final List<StepKind> ALL = Stream.of(
                    StepKind.Type.FAULT.of("jumbo-nodes", JumboSteps::enableOnNodes, Parameter.NODES),
                    StepKind.Type.STATE.of("jumbo-servers", JumboSteps::enableOnServers),
                    StepKind.Type.STATE.of("expect-only-jumbo-nodes", JumboSteps::forbidSmallNodes),
                    StepKind.Type.EVENT.of("expect-finding", JumboSteps::requireFinding, Parameter.FORWARDER, FINDING))
            .map(kind -> kind.times(0))
            .toList();

    private JumboSteps() {}

    private static void enableOnNodes(RunningStep step) {
        step.ids(0).forEach(node -> step.atEnd(step.world.ports.enableJumboFrames(SimPorts.of(node))));
    }

    private static void enableOnServers(RunningStep step) {
        IntStream.rangeClosed(1, WorldSettings.HOSTS_MAX)
                .forEach(host -> step.atEnd(step.world.ports.enableJumboFrames(new SimPorts.Port.OfHost(host))));
    }

    private static void forbidSmallNodes(RunningStep step) {
        World world = step.world;
        step.every(PathExpectations.PERIOD, () -> {
            List<SimNode> nodes = List.copyOf(new SimRoutes(world).towards(world.topology.vip()));
            if (nodes.isEmpty()
                    || nodes.stream()
                            .anyMatch(node -> world.ports.interfaceMtu(SimPorts.of(node.id)) == SimPorts.MTU)) {
                throw new InvariantViolation(Invariant.TRAFFIC_AVOIDS_BAD_PATHS, "the VIP is at " + nodes);
            }
        });
    }

    private static void requireFinding(RunningStep step) {
        List<String> found = PathConditions.of(step.node().state()).stream()
                .map(condition -> Names.of(condition.code()))
                .distinct()
                .toList();
        if (!found.equals(step.word(1).equals(NONE) ? List.of() : List.of(step.word(1)))) {
            throw new InvariantViolation(
                    Invariant.PATH_FAULTS_ARE_REPORTED, "%s reports %s".formatted(step.node().id, found));
        }
    }
}
