package io.quorumlb.node.api.cluster;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.core.report.VipHealthEvaluator;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.VipPlan;
import io.quorumlb.node.state.StateWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;

/** Moves the VIPs of a node that is about to leave the cluster. */
public final class VipEvacuation {
    /** Leaves time for the write that follows within a client's usual deadline. */
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(3);

    /** Neighbours follow a move, and the former owner copies its last connections. Its peers reject it once it has left. */
    private static final Duration LAST_COPIES = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final WriteExecutor writes;
    private final Supplier<MonotonicTime> clock;

    public VipEvacuation(StateWatch watch, WriteExecutor writes, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.writes = writes;
        this.clock = clock;
    }

    /**
     * Moves a node's VIPs away before it is removed or replaced, and waits briefly until the new owners answer and
     * have its connections. The leader fails over whatever remains.
     *
     * @param write the removal or replacement; nothing moves if it would be rejected
     * @return the warnings for the response
     */
    public List<String> evacuate(NodeId node, Command write) throws InterruptedException {
        NodeState state = watch.current();
        if (Vips.involving(state.cluster(), node).findAny().isEmpty()
                || StateMachine.apply(state.cluster(), write).outcome() instanceof Outcome.Rejected) {
            return List.of();
        }
        VipPlan plan = VipPlan.of(state, clock.get());
        List<IpAddress> stuck = new ArrayList<>();
        state.cluster().vipOwners().forEach((vip, owner) -> {
            if (owner.node().equals(node) && !plan.moveAway(vip)) {
                stuck.add(vip);
            }
        });
        SortedMap<IpAddress, NodeId> moves = plan.moves();
        List<String> warnings = new ArrayList<>();
        if (!moves.isEmpty() && writes.isDryRun()) {
            warnings.add("VIP %s would first move to other nodes".formatted(Vips.names(moves.keySet())));
        } else if (!moves.isEmpty()) {
            writes.prepare(Vips.command(moves, "node %s is leaving".formatted(node)));
            MonotonicTime deadline = clock.get().plus(TAKEOVER_TIMEOUT);
            if (watch.await(later -> haveLeft(later, moves.keySet(), node), TAKEOVER_TIMEOUT)) {
                MonotonicTime now = clock.get();
                Thread.sleep(now.plus(LAST_COPIES).min(deadline).since(now));
            } else {
                warnings.add("the new owners have not confirmed VIP %s yet; see 'lbctl vip list'"
                        .formatted(Vips.names(moves.keySet())));
            }
        }
        if (!stuck.isEmpty()) {
            warnings.add("no other node can take over VIP %s now; see 'lbctl vip list'".formatted(Vips.names(stuck)));
        }
        return warnings;
    }

    private boolean haveLeft(NodeState state, Set<IpAddress> vips, NodeId node) {
        var health = new VipHealthEvaluator(state, clock.get());
        return vips.stream()
                .filter(state.cluster().vipOwners()::containsKey)
                .allMatch(vip -> !Vips.owner(state.cluster(), vip).equals(Optional.of(node))
                        && switch (health.of(vip).state()) {
                            case ANSWERED, WITHDRAWN -> true;
                            case UNVERIFIED, UNANSWERED -> false;
                        });
    }
}
