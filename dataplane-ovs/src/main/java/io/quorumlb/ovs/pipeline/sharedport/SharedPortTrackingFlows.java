package io.quorumlb.ovs.pipeline.sharedport;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CARRIED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COPY_KIND;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.KNOWN;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.SHARED_PORT;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.UDP;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.write;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SharedPorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DecisionPriority;
import io.quorumlb.ovs.pipeline.priority.ReceiveCopyPriority;
import io.quorumlb.ovs.pipeline.priority.RoutePriority;
import io.quorumlb.ovs.pipeline.priority.WritePriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.tracking.ConnectionDecisionFlows;
import io.quorumlb.ovs.pipeline.tracking.RouteFlows;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps an entry in the connection table for every connection to a listener that shares a member port, so that each
 * node can derive its {@linkplain ReplyEntryFlows reply entry}.
 *
 * <p>The member is chosen as for any other listener: an entry counts only in its own epoch, and outside a handover the
 * slot's owner gets every packet. A stale entry therefore misdirects nothing. A connection without a valid entry gets a
 * new one with the client's next packet; until then its old entry keeps the reply entries alive.
 */
public final class SharedPortTrackingFlows {
    private static final RegisterFlags SHARED = FLAGS.on(SHARED_PORT);

    private SharedPortTrackingFlows() {}

    /**
     * Returns true if the connection table tracks all connections of a listener, so that its entries must be kept in every
     * epoch. That is so while it shares a member port in a pool that has connections of it. An unused fallback pool does
     * not count.
     */
    public static boolean alwaysTracked(SwitchIntent intent, ServedListener listener) {
        return intent.replication().isPresent()
                && Stream.concat(
                                Stream.of(SlotSets.poolOf(SlotSets.activeSet(intent, listener))),
                                listener.handover().stream().flatMap(handover -> handover.pools().stream()))
                        .flatMap(id -> intent.pool(id).stream())
                        .filter(pool -> pool.forwarding() == Forwarding.NAT)
                        .anyMatch(pool -> SharedPorts.sharesPort(intent, listener, pool));
    }

    /** Adds the flows that every switch with a connection table has. */
    public static void addShared(FlowList flows) {
        var decision = new ConnectionDecisionFlows(flows);
        RouteFlows.track(flows, RoutePriority.SHARED_PORT, SHARED.match());
        // The client has sent to another listener in between, and now takes the reply entry back.
        decision.add(
                DecisionPriority.SHARED_REOPEN_UDP,
                SHARED.on(KNOWN | UDP | CLOSED).match(),
                FLAGS.off(CLOSED).on(CARRIED).set(),
                write(ConnectionState.ESTABLISH, CopyKind.OPEN));
        for (IpFamily family : IpFamily.values()) {
            // The member may have reset the entry's connection unseen. The next ACK rewrites the reply entries.
            decision.add(
                    DecisionPriority.SHARED_REPEATED_SYN,
                    SHARED.on(KNOWN | ESTABLISHED).in(TcpFlags.syn(family)),
                    FLAGS.off(ESTABLISHED).set(),
                    write(MARK));
            decision.addPrevious(
                    DecisionPriority.SHARED_ADOPT,
                    SHARED.in(TcpFlags.plainAck(family)).with(Field.CT_MARK, 0),
                    OPERATION.on(ConnectionState.ADOPT).set());
            // It answers a reply that had the wrong VIP, and the member would end the connection to the right one.
            flows.add(
                    DecisionPriority.SHARED_UNKNOWN_RESET,
                    SHARED.in(TcpFlags.rst(family)).with(Field.CT_MARK, 0),
                    Cookie.of(Cookie.Kind.NO_CONNECTION, 0, 0));
            for (Match end : TcpFlags.finOrRst(family)) {
                decision.addPrevious(
                        DecisionPriority.SHARED_CLOSE,
                        SHARED.in(end).with(Field.CT_MARK, ESTABLISHED, ESTABLISHED | CLOSED),
                        FLAGS.on(ESTABLISHED | CLOSED).set(),
                        write(CLOSE, CopyKind.CLOSE));
            }
            decision.addPrevious(
                    DecisionPriority.SHARED_RENEW,
                    SHARED.in(TcpFlags.plainAck(family)).with(Field.CT_MARK, 0, CLOSED),
                    ConnectionDecisionFlows.establish());
            // A half-closed connection keeps its entry of an earlier epoch, which stays closed and must be repeated.
            decision.addPrevious(
                    DecisionPriority.SHARED_HALF_CLOSED,
                    SHARED.in(TcpFlags.plainAck(family)).with(Field.CT_MARK, CLOSED, CLOSED),
                    new Action.Conntrack(
                            Action.Conntrack.ZONE_IN_REGISTER,
                            Action.Conntrack.NO_RECIRCULATION,
                            true,
                            List.of(ConntrackMark.set(CARRIED))));
            addSynCopy(TcpFlags.syn(family), flows);
        }
    }

    /** The SYN-ACK may arrive at any node. The copy creates no entry in the peers' connection tables. */
    private static void addSynCopy(Match syn, FlowList flows) {
        RegisterFlags copied = ConnectionState.is(CopyKind.SYN);
        add(
                flows,
                WritePriority.SHARED_SYN,
                OPERATION.off(COPY_KIND).in(SHARED.in(syn)),
                copied.set(),
                new Action.Move(Field.REG3, 0, LABEL, 0, Short.SIZE),
                call(PipelineTable.WRITE));
        Action.Clone replyEntry = new Action.Clone(List.of(call(PipelineTable.REPLY_ENTRY)));
        add(flows, WritePriority.SHARED_SYN_COPY, copied.in(syn), replyEntry, call(PipelineTable.SEND_COPY));
        add(
                flows,
                ReceiveCopyPriority.SHARED_SYN,
                copied.in(syn),
                new Action.Move(LABEL, 0, Field.REG3, 0, Short.SIZE),
                call(PipelineTable.REPLY_ENTRY));
    }

    private static void add(FlowList flows, Priority priority, Match match, Action... actions) {
        flows.add(priority, match, ConnectionState.sharedCookie(), Instruction.ApplyActions.of(actions));
    }
}
