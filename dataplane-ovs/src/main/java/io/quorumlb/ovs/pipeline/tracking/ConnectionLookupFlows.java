package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.KNOWN;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OWNER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.RELEASED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REMEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.SHARED_PORT;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.UDP;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.tracking.Priorities.EntryPriority;
import io.quorumlb.ovs.pipeline.tracking.Priorities.LookupPriority;
import io.quorumlb.ovs.pipeline.tracking.Priorities.PoolPriority;
import java.util.ArrayList;
import java.util.List;

/** Tables 80 to 82: look a packet up in the connection table, and load its entry if that is valid. */
final class ConnectionLookupFlows {
    private static final long POOL_BITS = 0xffffL << ConnectionEntry.POOL_OFFSET;
    private static final long DETAIL_BITS = 0xffff_ffffL << ConnectionEntry.DETAIL_OFFSET;

    private ConnectionLookupFlows() {}

    static void addShared(SwitchIntent intent, FlowList flows) {
        long cookie = ConnectionState.sharedCookie();
        Instruction untracked = Instruction.ApplyActions.of(call(PipelineTable.MEMBER));
        flows.add(PoolPriority.OTHER, Match.of(), cookie, untracked);
        flows.add(LookupPriority.RELEASED, FLAGS.on(RELEASED).match(), cookie, goTo(PipelineTable.DECISION));
        flows.add(LookupPriority.OTHER, Match.of(), cookie, untracked);
        for (IpFamily family : IpFamily.values()) {
            for (Protocol protocol : Protocol.values()) {
                List<Action> actions = new ArrayList<>(ConnectionState.selectZone(intent, protocol));
                actions.add(new Action.Move(MEMBER, OWNER));
                actions.add((protocol == Protocol.UDP ? FLAGS.on(UDP) : FLAGS.off(UDP)).set());
                actions.add(ConnectionState.lookUp(PipelineTable.ENTRY));
                flows.add(
                        LookupPriority.TCP_OR_UDP,
                        Headers.transport(family, protocol),
                        cookie,
                        new Instruction.ApplyActions(actions));
            }
            // The client has reused the port of a closed connection.
            flows.add(
                    EntryPriority.REUSED_PORT,
                    TcpFlags.syn(family).with(Field.CT_MARK, CLOSED, CLOSED),
                    cookie,
                    goTo(PipelineTable.DECISION));
        }
        flows.add(EntryPriority.OTHER, Match.of(), cookie, goTo(PipelineTable.DECISION));
    }

    /** Adds the flows that label a pool's new entries and accept its existing ones. */
    static void addPool(int poolId, int epoch, FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.CONNECTION, poolId, 0);
        long label = (long) poolId << ConnectionEntry.POOL_OFFSET | (long) epoch << ConnectionEntry.DETAIL_OFFSET;
        flows.add(
                PoolPriority.TRACKED,
                SlotSets.ofPool(poolId),
                cookie,
                Instruction.ApplyActions.of(
                        Action.SetField.wide(LABEL, 0, label), new Action.Move(Field.REG3, 0, LABEL, 0, Short.SIZE)),
                goTo(PipelineTable.LOOKUP));
        // These UDP flows are tracked between handovers too, so their entries are never outdated.
        for (RegisterFlags always :
                List.of(FLAGS.on(UDP | REMEMBER), FLAGS.on(UDP | SHARED_PORT).off(REMEMBER))) {
            accept(always.match().with(Field.CT_LABEL, label, POOL_BITS), cookie, flows);
        }
        if (epoch != 0) {
            Match udp = FLAGS.on(UDP).off(REMEMBER | SHARED_PORT).match();
            accept(udp.with(Field.CT_LABEL, label, POOL_BITS | DETAIL_BITS), cookie, flows);
        }
        Match tcp = epoch != 0
                ? FLAGS.off(UDP).match()
                : FLAGS.off(UDP).on(SHARED_PORT).in(SlotSets.ofPool(poolId));
        accept(tcp.with(Field.CT_LABEL, label, POOL_BITS | DETAIL_BITS), cookie, flows);
    }

    private static void accept(Match entries, long cookie, FlowList flows) {
        List<Action> actions = new ArrayList<>(ConnectionState.loadEntry());
        actions.add(FLAGS.on(KNOWN).set());
        flows.add(
                EntryPriority.VALID,
                entries,
                cookie,
                new Instruction.ApplyActions(actions),
                goTo(PipelineTable.DECISION));
    }
}
