package io.quorumlb.node.core.ranking;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.ranking.state.HoldDown;
import io.quorumlb.node.core.ranking.state.NodeStability;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Keeps a {@link HoldDown} for each node and kind of fault. Every node does, so a new leader has them. */
public final class HoldDowns {
    private HoldDowns() {}

    /** Returns a node's hold-downs after a check of its faults. */
    static SortedMap<Kind, HoldDown> next(StepContext step, NodeRanking ranking, NodeId node) {
        NodeEvidence evidence = ranking.evidence(node);
        SortedMap<Kind, HoldDown> next = new TreeMap<>();
        // A planned departure is no failure, and the operator may repair the node meanwhile.
        boolean planned = step.log().cluster().nodes().maintenance(node).isPresent()
                || StopState.REASON.equals(step.log().cluster().outOfService().get(node));
        evidence.history.holdDowns().forEach((kind, holdDown) -> {
            if (!holdDown.isForgotten(step.now) && (!planned || kind.scope() == Scope.PATH)) {
                next.put(kind, holdDown.ended(step.now));
            }
        });
        if (!planned && evidence.report.isPresent() && (!PeerPathProbe.silent(step, node) || ranking.hearsMajority())) {
            evidence.faults(ranking::hearsMajority, Duration.ZERO).stream()
                    .filter(fault -> fault.confirmed() && isHeldDown(fault.kind()))
                    .forEach(fault -> confirm(next, fault, step.now));
        }
        return next;
    }

    /** Leaving service and filling the connection table follow other faults, whose hold-down must not be extended. */
    private static boolean isHeldDown(Kind kind) {
        return kind.scope() != Scope.NODE
                || List.of(Fitness.GONE, Fitness.ISOLATED, Fitness.STALE).contains(kind.fitness());
    }

    private static void confirm(SortedMap<Kind, HoldDown> holdDowns, NodeFault fault, MonotonicTime now) {
        holdDowns.merge(fault.kind(), HoldDown.first(fault), (known, _) -> known.confirmed(fault, now));
    }

    /** Records a fault that only the leader sees, such as an unanswered VIP. It ends at the next check. */
    public static void record(StepContext step, NodeId node, NodeFault fault) {
        change(step, node, holdDowns -> confirm(holdDowns, fault, step.now));
    }

    /** Ends the hold-downs of a node that has got its gateways back, by an operator's command or for lack of a better one. */
    public static void skip(StepContext step, NodeId node) {
        change(
                step,
                node,
                holdDowns -> holdDowns.replaceAll(
                        (kind, holdDown) -> kind.scope() == Scope.PATH ? holdDown : holdDown.skipped(step.now)));
    }

    private static void change(StepContext step, NodeId node, Consumer<SortedMap<Kind, HoldDown>> change) {
        SortedMap<NodeId, NodeStability> histories =
                new TreeMap<>(step.gateways().stability());
        histories.computeIfPresent(node, (_, history) -> {
            SortedMap<Kind, HoldDown> holdDowns = new TreeMap<>(history.holdDowns());
            change.accept(holdDowns);
            return history.withHoldDowns(holdDowns);
        });
        step.setStability(histories);
    }
}
