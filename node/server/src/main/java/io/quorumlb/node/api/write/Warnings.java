package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.state.NodeState;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the consequences of a write that its caller may not intend, by comparing the states before and after it. Every
 * write and dry run reports them in its response. They reject nothing.
 */
public final class Warnings {
    private Warnings() {}

    /** Returns the warnings for a change from the node's state to the given one, the gravest first. */
    public static List<String> between(NodeState state, ClusterState after) {
        ClusterState before = state.cluster();
        return Stream.of(
                        OutageWarnings.between(before, after),
                        ConnectionWarnings.between(before, after),
                        ForwardingWarnings.between(state, after),
                        FormerPoolWarnings.between(before, after),
                        ProtectionWarnings.between(before.model(), after.model()),
                        SharedAddressWarnings.between(before.model(), after.model()),
                        MemberWarnings.between(before, after),
                        PortWarnings.between(before.model(), after.model()),
                        MonitorWarnings.between(before.model(), after.model()))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the plan with its warnings in the response. A simulated plan has them already. */
    static WritePlan addTo(WritePlan plan, WriteMethod<?, ?> method, NodeState state) {
        if (plan.simulated() || !method.hasWarnings() || !changesServices(plan.command())) {
            return plan;
        }
        // A command that this state rejects changes nothing, and so has no warning.
        List<String> warnings = between(
                state,
                StateMachine.applyCommitted(state.cluster(), plan.command()).state());
        return warnings.isEmpty() ? plan : plan.withResponse(method.withWarnings(plan.response(), warnings));
    }

    /** Changes of the cluster's membership have their own guards and warnings. */
    private static boolean changesServices(Command command) {
        return command instanceof Command.Edit
                || command instanceof Command.Batch
                || command instanceof Command.Timed
                || command instanceof Command.PromoteMember
                || command instanceof Command.CompactPool;
    }
}
