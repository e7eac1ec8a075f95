package io.quorumlb.node.core.sourcenat;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.install.state.Quarantine;
import io.quorumlb.node.core.install.state.SourceNatState;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Derives the rules of the source NAT controller. Copies need no quorum, so the last verified intent stays until the next
 * one is verified or the switch is lost. The rules are {@linkplain SourceNatRules#current current} only while that intent
 * is known to be the cluster's.
 */
public final class NodeSourceNatRules {
    private NodeSourceNatRules() {}

    /** Returns the rules, which keep their identity while they are unchanged; empty while the switch has no known flows. */
    public static Optional<SourceNatRules> of(NodeState state) {
        return state.datapath().sourceNat().rules();
    }

    /** Returns true if a listener uses source NAT: in the rules, or in the committed state while there are none. */
    public static boolean isInUse(NodeState state) {
        return isInUse(state.datapath().sourceNat(), state.cluster());
    }

    static boolean isInUse(SourceNatState known, ClusterState cluster) {
        return known.rules().isPresent() ? known.inUse() : cluster.model().hasSourceNatListener();
    }

    public static void tick(StepContext step) {
        SwitchState datapath = step.datapath();
        SourceNatState known = datapath.sourceNat();
        if (known.switchLosses() != datapath.outage().losses()) {
            known = known.withRules(Optional.empty())
                    .withSwitchLosses(datapath.outage().losses());
        }
        Optional<SourceNatRules> before = known.rules();
        boolean frozen = before.isEmpty()
                && !step.log().caughtUp()
                && step.log().frozen(step.now)
                && step.log().cluster().meetsFloor();
        var inputs = frozen
                ? DecisionInputs.of(step.log().cluster(), step.network().view(), datapath.snapshot())
                : DecisionInputs.of(step.log().cluster(), datapath.verified());
        Optional<SwitchIntent> intent = before.map(SourceNatRules::intent);
        Optional<ConntrackTimeouts> timeouts = before.map(SourceNatRules::timeouts);
        if (!inputs.isSameAs(known.inputs())) {
            Optional<SwitchIntent> found =
                    frozen ? datapath.snapshot().flatMap(snapshot -> presume(step, snapshot)) : datapath.verified();
            intent = found.isEmpty() || found.equals(intent) ? intent : found;
            timeouts = Optional.of(timeouts(step, timeouts.orElse(ConntrackTimeouts.NONE)));
            known = known.withInputs(inputs);
        }
        if (intent.isPresent()) {
            var rules = new SourceNatRules(
                    intent.get(),
                    timeouts.orElseThrow(),
                    SourceNatPeers.of(step),
                    isCurrent(step, before.filter(SourceNatRules::current).isPresent()),
                    step.log().cluster().resets());
            if (before.filter(rules::isSameAs).isEmpty()) {
                known = known.withRules(Optional.of(rules)).withInUse(rules.isInUse());
            }
        }
        step.setSourceNat(known);
    }

    /**
     * Returns the intent of the local Raft log, for a controller that has started without a quorum and may therefore
     * verify nothing. Its switch forwards with the flows of the previous controller.
     */
    private static Optional<SwitchIntent> presume(StepContext step, SwitchSnapshot snapshot) {
        if (!ReadBack.hasSourceNat(snapshot)) {
            return Optional.empty();
        }
        StepContext.Checkpoint checkpoint = step.checkpoint();
        SwitchIntents.updateServedPools(
                step, new TreeSet<>(step.log().cluster().model().pools().keySet()));
        Optional<SwitchIntent> intent = SwitchIntents.intent(step, snapshot);
        step.rollBack(checkpoint);
        return intent.filter(SwitchIntent::hasSourceNatPool);
    }

    /** The timeout of a protocol outlasts its last listener, whose connections have yet to be ended. */
    private static ConntrackTimeouts timeouts(StepContext step, ConntrackTimeouts before) {
        ConntrackTimeouts now = RequiredTimeouts.ofPools(step.log().cluster());
        return new ConntrackTimeouts(
                now.tcp().isZero() ? before.tcp() : now.tcp(),
                now.udp().isZero() ? before.udp() : now.udp(),
                now.closedTcp());
    }

    /** Current rules stay so during a change, or a steady stream of changes would let no connection be ended. */
    private static boolean isCurrent(StepContext step, boolean before) {
        if (!step.log().caughtUp() || step.log().isLeaderless()) {
            return false;
        }
        if (step.datapath().verified().isEmpty()) {
            return before;
        }
        return isComplete(step) && (before || hasCaughtUp(step));
    }

    /** A node can know a new leader before it has that leader's entries. */
    private static boolean hasCaughtUp(StepContext step) {
        return step.datapath()
                        .reconciledInputs()
                        .filter(inputs -> inputs.cluster().revision()
                                == step.log().cluster().revision())
                        .isPresent()
                && SourceNatPeers.reports(step)
                        .allMatch(report -> report.appliedIndex() <= step.log().appliedIndex());
    }

    /** Returns true if the intent has every source NAT listener, and the committed generation of every such pool. */
    private static boolean isComplete(StepContext step) {
        Model model = step.log().cluster().model();
        Quarantine quarantine = step.datapath().quarantine();
        return Stream.concat(
                        step.datapath().parts().outdatedPools().stream(),
                        quarantine.defects().stream()
                                .flatMap(defect -> defect.scope() == Defect.Scope.LISTENER
                                        ? model.listeners().find(defect.id()).map(Listener::poolId).stream()
                                        : Stream.of(defect.id())))
                .flatMap(pool -> model.pools().find(pool).stream())
                .noneMatch(pool -> pool.forwarding() == Forwarding.SOURCE_NAT);
    }
}
