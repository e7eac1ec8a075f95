package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.BOTH_WAYS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.INTERCEPT;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LEARNING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LISTENER_LEARNING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OWNER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.PREVIOUS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.PREVIOUS_MAPPING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REMEMBER;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.MemberPriority;
import io.quorumlb.ovs.pipeline.priority.RoutePriority;
import io.quorumlb.ovs.pipeline.priority.SlotsPriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Table 79: decides whether a packet needs the connection table, once its slot is known. The packets of a listener in a
 * handover find their slot twice: first on the previous mapping, then on the current one.
 */
public final class RouteFlows {
    /** No slot flow matches a slot with this bit, so table 11 drops or rejects the packet. */
    private static final long NO_SLOT = 1L << 31;

    private RouteFlows() {}

    static void addShared(FlowList flows) {
        Match intercepted = FLAGS.on(INTERCEPT).match();
        Action noPrevious = new Action.SetField(PREVIOUS, 0);
        add(flows, MemberPriority.INTERCEPT, intercepted, noPrevious, call(PipelineTable.ROUTE));
        Action[] withoutOwner = {new Action.SetField(MEMBER, 0), noPrevious, call(PipelineTable.ROUTE)};
        add(flows, SlotsPriority.INTERCEPT_REJECTED, FLAGS.on(INTERCEPT).in(SlotSets.rejecting()), withoutOwner);
        add(flows, SlotsPriority.INTERCEPT_UNOWNED, intercepted, withoutOwner);

        Action learningOfListener = new Action.Move(
                FLAGS.register(),
                Long.numberOfTrailingZeros(LISTENER_LEARNING),
                FLAGS.register(),
                Long.numberOfTrailingZeros(LEARNING),
                1);
        track(
                flows,
                RoutePriority.BOTH_WAYS,
                FLAGS.on(BOTH_WAYS).match(),
                new Action.Move(OWNER, PREVIOUS),
                learningOfListener);
        for (IpFamily family : IpFamily.values()) {
            track(
                    flows,
                    RoutePriority.REMEMBERED_UDP,
                    FLAGS.on(REMEMBER).in(Headers.transport(family, Protocol.UDP)),
                    FLAGS.off(LEARNING).set());
        }
        add(
                flows,
                RoutePriority.UNTRACKED_SLOT,
                Match.of().with(PREVIOUS, 0),
                FLAGS.off(INTERCEPT).set(),
                call(PipelineTable.MEMBER));
        track(flows, RoutePriority.TRACKED_SLOT, Match.of());
        add(flows, MemberPriority.NO_MEMBER, Match.of().with(MEMBER, 0), dropOrReject());
    }

    /** Returns the actions that treat a packet without a member as its slot set does: they drop or reject it. */
    static Action[] dropOrReject() {
        return new Action[] {new Action.SetField(Field.REG1, NO_SLOT, NO_SLOT), call(PipelineTable.SLOTS)};
    }

    /**
     * Adds the flows that keep the result of a listener's previous mapping and start the current one.
     *
     * @param set the slot set of the current mapping
     * @param next the first table of the current mapping
     */
    public static void addCurrentMapping(ServedListener listener, int set, PipelineTable next, FlowList flows) {
        Match packets = FLAGS.on(PREVIOUS_MAPPING).match().with(Field.REG3, listener.id());
        BiConsumer<Match, Field> keep = (match, result) -> flows.add(
                result == MEMBER ? RoutePriority.PREVIOUS_WAY_UNTRACKED : RoutePriority.PREVIOUS_WAY_TRACKED,
                match,
                Cookie.of(Cookie.Kind.CONNECTION, listener.poolId(), listener.id()),
                Instruction.ApplyActions.of(
                        new Action.Move(result, OWNER),
                        new Action.SetField(Field.REG0, set),
                        // A group writes only the bits of its slots.
                        new Action.SetField(Field.REG1, 0),
                        FLAGS.off(PREVIOUS_MAPPING | LEARNING).on(BOTH_WAYS).set(),
                        call(next)));
        keep.accept(packets.with(PREVIOUS, 0), MEMBER);
        keep.accept(packets, PREVIOUS);
    }

    /** Adds a flow to table 79 that runs the actions and then looks the packet up in the connection table. */
    public static void track(FlowList flows, Priority priority, Match match, Action... first) {
        List<Action> actions = new ArrayList<>(List.of(first));
        actions.add(FLAGS.off(INTERCEPT).set());
        flows.add(
                priority,
                match,
                ConnectionState.sharedCookie(),
                new Instruction.ApplyActions(actions),
                goTo(PipelineTable.POOL));
    }

    private static void add(FlowList flows, Priority priority, Match match, Action... actions) {
        flows.add(priority, match, ConnectionState.sharedCookie(), Instruction.ApplyActions.of(actions));
    }
}
