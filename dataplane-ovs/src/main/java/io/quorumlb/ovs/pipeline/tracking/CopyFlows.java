package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CARRIED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COPY_KIND;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COPY_OFFSET;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COUNTED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISH;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FINISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.HELD;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK_FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPLACE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.write;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.Ports;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.priority.ReceiveCopyPriority;
import io.quorumlb.ovs.pipeline.priority.SendCopyPriority;
import io.quorumlb.ovs.pipeline.tracking.Priorities.ApplyCopyPriority;
import java.util.ArrayList;
import java.util.List;

/**
 * Tables 89 to 91: send the copies of connections to the other nodes, and apply theirs. A copy is the client's packet
 * inside a network service header (NSH), which carries the entry's member and label and the cluster's tag.
 */
public final class CopyFlows {
    /** Limits the connections that a node copies per second. The sweep repeats the others. */
    public static final Meter METER = new Meter(0x5161, 50_000, 10_000);

    /** Limits the copies of SYNs separately, so that a flood does not displace those of established connections. */
    public static final Meter SYN_METER = new Meter(0x5163, 50_000, 10_000);

    private static final int ETH_TYPE_NSH = 0x894f;

    /** Where the frame carries the parts of the label. The MAC addresses are those of the inner Ethernet header. */
    private static final List<Action.Move> LABEL_TO_NSH = List.of(
            new Action.Move(LABEL, 0, Field.NSH_C3, 0, Integer.SIZE),
            new Action.Move(LABEL, ConnectionEntry.DETAIL_OFFSET, Field.NSH_C4, 0, Integer.SIZE));

    private static final List<Action.Move> LABEL_TO_ETHERNET = List.of(
            new Action.Move(LABEL, ConnectionEntry.INNER_SOURCE_OFFSET, Field.ETH_SRC, 0, Field.ETH_SRC.bits()),
            new Action.Move(LABEL, ConnectionEntry.INNER_DESTINATION_OFFSET, Field.ETH_DST, 0, Short.SIZE));

    private static final List<Action.Move> MEMBER_AND_KIND_TO_NSH = List.of(
            new Action.Move(MEMBER, 0, Field.NSH_SPI, 0, ConnectionEntry.MEMBER_BITS),
            new Action.Move(OPERATION.register(), COPY_OFFSET, Field.NSH_SI, 0, Byte.SIZE));

    private CopyFlows() {}

    static void addShared(SwitchIntent intent, Replication replication, FlowList flows) {
        addSender(replication, flows);
        addReceiver(replication, flows);
        for (IpFamily family : IpFamily.values()) {
            for (Protocol protocol : Protocol.values()) {
                List<Action> actions = new ArrayList<>(reversed(LABEL_TO_ETHERNET));
                actions.add(new Action.Move(LABEL, 0, Field.REG3, 0, Short.SIZE));
                actions.addAll(ConnectionState.selectZone(intent, protocol));
                actions.add(ConnectionState.lookUp(PipelineTable.APPLY_COPY));
                flows.add(
                        ReceiveCopyPriority.LOOKUP,
                        Headers.transport(family, protocol),
                        ConnectionState.sharedCookie(),
                        new Instruction.ApplyActions(actions));
            }
        }
        addApplication(flows);
    }

    private static void addSender(Replication replication, FlowList flows) {
        flows.add(SendCopyPriority.NO_PEERS, Match.of(), ConnectionState.sharedCookie());
        if (replication.receivers().isEmpty()) {
            return;
        }
        List<Action> actions = new ArrayList<>(LABEL_TO_ETHERNET);
        actions.add(new Action.Encap(Action.Header.NSH));
        actions.addAll(MEMBER_AND_KIND_TO_NSH);
        actions.addAll(LABEL_TO_NSH);
        actions.add(new Action.SetField(Field.NSH_C1, replication.tag() >>> Integer.SIZE));
        actions.add(new Action.SetField(Field.NSH_C2, replication.tag() & Field.NSH_C2.fullMask()));
        actions.add(new Action.Encap(Action.Header.ETHERNET));
        // OpenFlow drops a plain output to the ingress port.
        actions.add(new Action.SetField(Field.IN_PORT, 0));
        replication.receivers().forEach(peer -> actions.addAll(peer.send()));
        flows.add(SendCopyPriority.NO_COPY, OPERATION.off(COPY_KIND).match(), ConnectionState.sharedCookie());
        send(SendCopyPriority.SYN, ConnectionState.is(CopyKind.SYN).match(), SYN_METER, actions, flows);
        send(SendCopyPriority.COPY, Match.of(), METER, actions, flows);
    }

    private static void send(Priority priority, Match match, Meter meter, List<Action> actions, FlowList flows) {
        Action metered =
                new ActionList(new Action.ToMeter(meter.id())).then(actions).cloned();
        flows.add(priority, match, Cookie.of(Cookie.Kind.COPY, 0, 0), Instruction.ApplyActions.of(metered));
    }

    private static void addReceiver(Replication replication, FlowList flows) {
        Match nsh = Match.of().with(Field.ETH_TYPE, ETH_TYPE_NSH);
        Match tagged = nsh.with(Field.NSH_C1, replication.tag() >>> Integer.SIZE)
                .with(Field.NSH_C2, replication.tag() & Field.NSH_C2.fullMask());
        Instruction receive = goTo(PipelineTable.RECEIVE_COPY);
        for (Replication.Peer peer : replication.senders()) {
            flows.add(
                    IngressPriority.COPY,
                    tagged.with(Field.IN_PORT, peer.port())
                            .with(Field.ETH_SRC, peer.remote().value())
                            .with(Field.ETH_DST, peer.local().value()),
                    Cookie.of(Cookie.Kind.COPY, 0, 0),
                    receive);
        }
        flows.add(
                IngressPriority.COPY,
                tagged.with(Field.IN_PORT, Integer.toUnsignedLong(Ports.controller())),
                ConnectionState.sharedCookie(),
                receive);
        List<Action> actions = new ArrayList<>(reversed(MEMBER_AND_KIND_TO_NSH));
        actions.addAll(reversed(LABEL_TO_NSH));
        actions.addAll(List.of(new Action.Decap(), new Action.Decap(), call(PipelineTable.RECEIVE_COPY)));
        flows.add(
                ReceiveCopyPriority.UNPACK, nsh, ConnectionState.sharedCookie(), new Instruction.ApplyActions(actions));
    }

    private static void addApplication(FlowList flows) {
        RegisterFlags established = FLAGS.off(MARK_FLAGS).on(ESTABLISHED);
        Match open = ConnectionState.is(CopyKind.OPEN).match();
        apply(
                ApplyCopyPriority.OPEN_OVER_CLOSED,
                open.with(Field.CT_MARK, CLOSED, CLOSED),
                List.of(established.set(), write(REPLACE)),
                flows);
        apply(ApplyCopyPriority.OPEN, open, List.of(established.set(), write(ESTABLISH)), flows);

        Match close = ConnectionState.is(CopyKind.CLOSE).match();
        ignore(ApplyCopyPriority.CLOSE_WITHOUT_ENTRY, close.with(Field.CT_MARK, 0), flows);
        Action repeated = FLAGS.on(ConnectionState.REPEATED).set();
        apply(
                ApplyCopyPriority.CLOSE_OVER_CLOSED,
                close.with(Field.CT_MARK, CLOSED, CLOSED),
                List.of(established.on(CLOSED).set(), keep(FINISHED), keep(HELD), repeated, write(CLOSE)),
                flows);
        for (IpFamily family : IpFamily.values()) {
            apply(
                    ApplyCopyPriority.CLOSE_BY_RESET,
                    ConnectionState.is(CopyKind.CLOSE).in(TcpFlags.rst(family)),
                    List.of(established.on(CLOSED | FINISHED).set(), write(CLOSE)),
                    flows);
        }
        apply(
                ApplyCopyPriority.CLOSE,
                close,
                List.of(established.on(CLOSED).set(), keep(FINISHED), write(CLOSE)),
                flows);

        Match restoreClosed = ConnectionState.is(CopyKind.RESTORE_CLOSED).match();
        apply(
                ApplyCopyPriority.RESTORE_CLOSED_WITHOUT_ENTRY,
                restoreClosed.with(Field.CT_MARK, 0),
                List.of(established.on(CLOSED).set(), repeated, write(MARK)),
                flows);
        List<Action> asItIs = new ArrayList<>(ConnectionState.loadEntry());
        asItIs.addAll(List.of(FLAGS.off(CARRIED).set(), repeated, write(MARK)));
        apply(
                ApplyCopyPriority.RESTORE_CLOSED_OVER_CLOSED,
                restoreClosed.with(Field.CT_MARK, CLOSED, CLOSED),
                asItIs,
                flows);
        ignore(ApplyCopyPriority.RESTORE_CLOSED_OVER_OPEN, restoreClosed, flows);

        Match restore = ConnectionState.is(CopyKind.RESTORE).match();
        ignore(ApplyCopyPriority.RESTORE_OVER_CLOSED, restore.with(Field.CT_MARK, CLOSED, CLOSED), flows);
        List<Action> keep = new ArrayList<>(ConnectionState.loadEntry());
        keep.addAll(List.of(FLAGS.off(CARRIED).set(), repeated, write(ESTABLISH)));
        apply(ApplyCopyPriority.RESTORE_OVER_CARRIED, restore.with(Field.CT_MARK, CARRIED, CARRIED), keep, flows);
        apply(
                ApplyCopyPriority.RESTORE,
                restore,
                List.of(established.set(), keep(COUNTED), keep(FINISHED), repeated, write(ESTABLISH)),
                flows);
    }

    /** Returns the action that takes a flag over from the existing entry. */
    private static Action keep(long flag) {
        int bit = Long.numberOfTrailingZeros(flag);
        return new Action.Move(Field.CT_MARK, bit, FLAGS.register(), bit, 1);
    }

    /** Adds a flow of table 91 that prepares an operation and performs it. */
    static void apply(Priority priority, Match match, List<Action> prepare, FlowList flows) {
        List<Action> actions = new ArrayList<>(prepare);
        actions.addAll(List.of(new Action.ConntrackClear(), call(PipelineTable.WRITE)));
        flows.add(priority, match, ConnectionState.sharedCookie(), new Instruction.ApplyActions(actions));
    }

    private static void ignore(Priority priority, Match match, FlowList flows) {
        flows.add(priority, match, ConnectionState.sharedCookie());
    }

    private static List<Action> reversed(List<Action.Move> moves) {
        return moves.stream()
                .<Action>map(move -> new Action.Move(
                        move.destination(), move.destinationOffset(), move.source(), move.sourceOffset(), move.bits()))
                .toList();
    }
}
