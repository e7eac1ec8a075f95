package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.DERIVE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.FOREIGN_SOURCE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.REFRESH;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.SourceAddressId;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.HeaderStack;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.priority.ReplyEntryPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.CopyDestinationPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.CopyReservationPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.CopySourcePriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.CopyTranslatedPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.KnownMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.StoredMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.StoredSourcePriority;
import java.util.List;

/**
 * Tables 93 to 98: rewrite a request from its entry in the connection table, because {@code ct(nat)} cannot take a port
 * from a register. The same flows derive the entry's <em>reply entry</em>.
 *
 * <p>A reply entry is keyed from the member to the source address. Its label is the client's address, and its mark the
 * client's port (bits 0-15) and the listener ID (16-31). It lives in the zone of the member-side NAT entries, so
 * conntrack gives its source port to no new connection, also after a restart.
 */
final class SourceNatCopyFlows {
    private static final Field SOURCE_ID = Field.REG5;

    private final SwitchIntent intent;
    private final FlowList flows;

    SourceNatCopyFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
    }

    /** Returns the action that prepares {@link PipelineTable#COPY_SOURCE}. */
    static Action loadSource() {
        return new Action.Move(LABEL, ConnectionEntry.DETAIL_OFFSET, SOURCE_ID, 0, SourceAddressId.BITS);
    }

    /** Adds the flows for the given source NAT listeners, except those that name a member. */
    void add(List<ServedListener> listeners) {
        for (SegmentPort segment : intent.segments().values()) {
            segment.sources().forEach(source -> addSource(source, PATH.off(FOREIGN_SOURCE)));
            segment.peerSources().forEach(source -> addSource(source, PATH.on(FOREIGN_SOURCE)));
        }
        // The entry's source address, member or listener is gone.
        for (Priority other : List.of(StoredSourcePriority.OTHER, StoredMemberPriority.OTHER)) {
            add(other, Match.of(), new ActionList(call(PipelineTable.UNKNOWN_CONNECTION)));
        }
        flows.add(CopyDestinationPriority.OTHER, Match.of(), COOKIE);
        flows.add(CopySourcePriority.OTHER, Match.of(), COOKIE);
        add(CopyTranslatedPriority.FORWARD, Match.of(), new ActionList(call(PipelineTable.TTL)));

        ActionList forward = new ActionList(call(PipelineTable.COPY_DESTINATION));
        add(KnownMemberPriority.COPIED, PATH.on(COPIED).match(), forward);
        for (IpFamily family : IpFamily.values()) {
            // The replies may pass another node, and nothing else would keep the reply entry alive.
            SourceNatState.midstream(family)
                    .forEach(packets -> add(
                            KnownMemberPriority.COPIED_MIDSTREAM,
                            PATH.on(COPIED).in(packets).with(Field.CT_MARK, 0, ConnectionState.CLOSED),
                            new ActionList(forward.cloned(), PATH.on(REFRESH).set(), call(PipelineTable.REPLY_ENTRY))));
            for (Protocol transport : Protocol.values()) {
                addReplyEntry(family, transport);
            }
        }
        addStore();
        if (intent.replication().isPresent()) {
            // The member-side NAT entry serves as the reply entry.
            flows.add(
                    ReplyEntryPriority.SOURCE_NAT_NATIVE,
                    PATH.on(SourceNatState.NATIVE).match(),
                    COOKIE);
            addAbandonedHandshake();
            listeners.forEach(this::addHook);
        }
    }

    private void addSource(IpAddress source, RegisterFlags origin) {
        Match packets = Headers.ip(source.family());
        flows.add(
                StoredSourcePriority.SOURCE,
                packets.with(Field.CT_LABEL, SourceNatRecordFlows.source(source), SourceNatRecordFlows.SOURCE),
                COOKIE,
                goTo(PipelineTable.STORED_MEMBER));
        flows.add(
                CopySourcePriority.SOURCE,
                packets.with(SOURCE_ID, SourceAddressId.of(source), SourceAddressId.MASK),
                COOKIE,
                new ActionList(Headers.setSource(source), origin.set()).apply(),
                goTo(PipelineTable.COPY_TRANSLATED));
    }

    /** A member-side NAT entry is useless without its client side, so a peer's copy refreshes both. */
    private void addHook(ServedListener listener) {
        listener.traffic().transport().ifPresent(transport -> {
            Match packets =
                    Headers.transport(listener.vip().family(), transport).with(Field.REG3, listener.id());
            addHook(ReplyEntryPriority.SOURCE_NAT, packets, listener, transport, Action.Conntrack.NO_RECIRCULATION);
            if (transport == Protocol.TCP) {
                Match opened = FLAGS.off(ConnectionState.REPEATED | ConnectionState.CLOSED)
                        .in(PATH.off(REFRESH).in(packets));
                addHook(
                        ReplyEntryPriority.SOURCE_NAT_OPEN,
                        opened,
                        listener,
                        transport,
                        PipelineTable.REPLY_ENTRY.id());
            }
        });
    }

    private void addHook(Priority priority, Match match, ServedListener listener, Protocol transport, int afterLookup) {
        flows.add(
                priority,
                match,
                COOKIE,
                new ActionList(
                                PATH.on(DERIVE).set(),
                                new Action.Conntrack(intent.zones().clientSide(), afterLookup),
                                new Action.Push(Headers.source(listener.vip().family())),
                                new Action.Push(Headers.sourcePort(transport)))
                        .apply(),
                goTo(PipelineTable.COPY_DESTINATION));
    }

    /**
     * A retransmitted SYN can complete its handshake at a peer. The translation that the first SYN left here must then
     * yield to the peer's entry, or the client's next packet here would record it.
     */
    private void addAbandonedHandshake() {
        for (IpFamily family : IpFamily.values()) {
            add(
                    ReplyEntryPriority.SOURCE_NAT_ABANDONED,
                    SourceNatState.marked(PATH.on(DERIVE).in(Headers.ip(family)), SourceNatState.UNRECORDED, 0),
                    new ActionList(
                            SourceNatState.changeMark(intent.zones().clientSide(), 0, SourceNatState.UNRECORDED)));
        }
        flows.add(ReplyEntryPriority.SOURCE_NAT_CHECKED, PATH.on(DERIVE).match(), COOKIE);
    }

    private void addReplyEntry(IpFamily family, Protocol transport) {
        Match packets = Headers.transport(family, transport);
        ActionList entry = new ActionList(HeaderStack.reverse(family, transport))
                .then(
                        new Action.Pop(MEMBER),
                        new Action.Pop(LABEL),
                        new Action.Move(Field.REG3, 0, MEMBER, Short.SIZE, Byte.SIZE),
                        new Action.Move(
                                Field.REG3, Byte.SIZE, FLAGS.register(), ConnectionEntry.MEMBER_BITS, Byte.SIZE),
                        ConnectionState.selectZone(intent.zones().memberSide()));
        flows.add(
                CopyTranslatedPriority.DERIVE_WITHOUT_LOOKUP,
                PATH.on(DERIVE | FOREIGN_SOURCE)
                        .off(REFRESH)
                        .in(FLAGS.off(ConnectionState.REPEATED).in(packets)),
                COOKIE,
                entry.apply(),
                goTo(PipelineTable.COPY_RESERVATION));
        add(
                CopyTranslatedPriority.DERIVE,
                PATH.on(DERIVE).in(packets),
                entry.then(ConnectionState.lookUp(PipelineTable.COPY_RESERVATION)));
    }

    /** Only a NAT entry has the member's packets as its replies. It must never be overwritten. */
    private void addStore() {
        flows.add(CopyReservationPriority.NAT_ENTRY, ConntrackState.valid(Match.of(), ConntrackState.REPLY), COOKIE);
        flows.add(CopyReservationPriority.INVALID, ConntrackState.invalid(Match.of()), COOKIE);
        // The entry of an earlier connection from this source port may be closed.
        ActionList store = new ActionList(new Action.ConntrackClear(), call(PipelineTable.STORE));
        ActionList replace = new ActionList(ConnectionState.write(ConnectionState.REPLACE)).then(store.actions());
        add(
                CopyReservationPriority.REFRESH_WITHOUT_ENTRY,
                PATH.on(REFRESH).match().with(Field.CT_MARK, 0),
                replace);
        flows.add(CopyReservationPriority.REFRESH, PATH.on(REFRESH).match(), COOKIE);
        add(CopyReservationPriority.CLOSE, OPERATION.on(ConnectionState.CLOSE).match(), store);
        // The source port of a restored closed entry may belong to a newer connection.
        Match restoredClosed = OPERATION.on(ConnectionState.MARK).match();
        add(CopyReservationPriority.RESTORE_CLOSED_WITHOUT_ENTRY, restoredClosed.with(Field.CT_MARK, 0), store);
        flows.add(CopyReservationPriority.RESTORE_CLOSED, restoredClosed, COOKIE);
        add(CopyReservationPriority.REPLACE, Match.of(), replace);
    }

    private void add(Priority priority, Match match, ActionList actions) {
        flows.add(priority, match, COOKIE, actions.apply());
    }
}
