package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CARRIED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.RECORD;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.SourceAddressId;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.HeaderStack;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.NewEntryPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.NewLabelPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.TranslatedPriority;
import java.util.List;

/**
 * Tables 61 and 92: record a connection that this switch translates in the connection table. The source port is known
 * only after the translation, and the entry needs the packet as it was before.
 */
final class SourceNatRecordFlows {
    /** The label bits that identify the source address. */
    static final long SOURCE = (long) SourceAddressId.MASK << ConnectionEntry.DETAIL_OFFSET;

    /** The label bit of a client that is in the prefix of the segment on which its request arrived. */
    static final long ON_LINK = 1L << (ConnectionEntry.DETAIL_OFFSET + SourceAddressId.BITS);

    private SourceNatRecordFlows() {}

    /** Returns the actions after which the packet's translation is recorded. */
    static List<Action> begin(IpFamily family, Protocol transport) {
        return new ActionList(PATH.on(RECORD).set())
                .then(HeaderStack.push(family, transport))
                .actions();
    }

    /** Returns the action that starts the label of a member's connection. */
    static Action label(int poolId, int listenerId) {
        return Action.SetField.wide(LABEL, 0, (long) poolId << ConnectionEntry.POOL_OFFSET | listenerId);
    }

    /** Returns a source address's part of a label. */
    static long source(IpAddress address) {
        return (long) SourceAddressId.of(address) << ConnectionEntry.DETAIL_OFFSET;
    }

    /** Returns the actions that close the entry that a lookup has found, here and at the peers. */
    static List<Action> close() {
        return new ActionList(ConnectionState.loadEntry())
                .then(
                        new Action.Move(LABEL, 0, Field.REG3, 0, Short.SIZE),
                        FLAGS.on(CLOSED).set())
                .then(ConnectionState.write(ConnectionState.CLOSE, CopyKind.CLOSE))
                .then(new Action.ConntrackClear(), call(PipelineTable.WRITE))
                .actions();
    }

    /** Returns the actions that mark the entry that a lookup has found as carried, and repeat it to the peers. */
    static List<Action> repeat() {
        return new ActionList(ConnectionState.loadEntry())
                .then(
                        new Action.Move(LABEL, 0, Field.REG3, 0, Short.SIZE),
                        FLAGS.on(CARRIED).set())
                .then(ConnectionState.write(ConnectionState.ESTABLISH, CopyKind.RESTORE))
                .then(new Action.ConntrackClear(), call(PipelineTable.WRITE))
                .actions();
    }

    static void add(SwitchIntent intent, FlowList flows) {
        // Linux abandons the remaining actions if it cannot commit an entry, so the packet leaves first.
        flows.add(
                TranslatedPriority.RECORD,
                ConntrackState.valid(
                        PATH.on(RECORD).off(SourceNatState.TRACED).match(), ConntrackState.SOURCE_TRANSLATED),
                COOKIE,
                new ActionList(new ActionList(call(PipelineTable.TTL)).cloned()).apply(),
                goTo(PipelineTable.NEW_LABEL));
        // The source address has been removed from the segment.
        flows.add(NewLabelPriority.OTHER, Match.of(), COOKIE);
        for (IpFamily family : IpFamily.values()) {
            intent.segments().values().forEach(segment -> addLabel(segment, family, flows));
            // Only after the write, so that no later packet finds the entry of an earlier connection.
            Action recorded = SourceNatState.commit(
                    intent.zones().clientSide(), new Action.SetField(Field.CT_MARK, 0, SourceNatState.UNRECORDED));
            ActionList open = write(CARRIED, ConnectionState.REPLACE, CopyKind.OPEN);
            ActionList close = write(CLOSED, ConnectionState.CLOSE, CopyKind.CLOSE);
            flows.add(
                    NewEntryPriority.WRITE,
                    TcpFlags.fin(family),
                    COOKIE,
                    close.then(recorded).apply());
            flows.add(
                    NewEntryPriority.WRITE,
                    TcpFlags.plainAck(family),
                    COOKIE,
                    open.then(recorded).apply());
            flows.add(NewEntryPriority.WRITE, Headers.transport(family, Protocol.UDP), COOKIE, open.apply());
        }
    }

    private static void addLabel(SegmentPort segment, IpFamily family, FlowList flows) {
        for (IpAddress source : SourceNatState.sources(segment, family)) {
            for (Protocol transport : Protocol.values()) {
                flows.add(
                        NewLabelPriority.SOURCE,
                        Headers.from(Headers.transport(family, transport), source),
                        COOKIE,
                        new ActionList(
                                        new Action.SetField(LABEL, 0, source(source), 0, SOURCE),
                                        toLabel(Headers.sourcePort(transport), ConnectionEntry.SOURCE_PORT_OFFSET),
                                        toLabel(Field.ETH_SRC, ConnectionEntry.CLIENT_MAC_OFFSET))
                                .then(HeaderStack.pop(family, transport))
                                .apply(),
                        goTo(PipelineTable.NEW_ENTRY));
            }
        }
        if (segment.prefixes().containsKey(family)) {
            Match neighbours = Headers.fromNetwork(
                            Headers.ip(family), segment.prefixes().get(family))
                    .with(Field.IN_PORT, segment.port().number());
            flows.add(
                    NewEntryPriority.ON_LINK,
                    PATH.on(RECORD).in(neighbours),
                    COOKIE,
                    new ActionList(
                                    new Action.SetField(LABEL, 0, ON_LINK, 0, ON_LINK),
                                    PATH.off(RECORD).set(),
                                    call(PipelineTable.NEW_ENTRY))
                            .apply());
        }
    }

    private static ActionList write(long flags, long operation, CopyKind copy) {
        return new ActionList(
                PATH.on(SourceNatState.NATIVE).set(),
                FLAGS.off(ConnectionState.MARK_FLAGS)
                        .on(ESTABLISHED | ConnectionEntry.NATIVE | flags)
                        .set(),
                ConnectionState.write(operation, copy),
                new Action.ConntrackClear(),
                call(PipelineTable.WRITE));
    }

    private static Action toLabel(Field field, int offset) {
        return new Action.Move(field, 0, LABEL, offset, field.bits());
    }
}
