package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.Registers.OUT_PORT;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_MAC;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_PORT;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_STAMP;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The registers of source NAT, and the matches and actions on its conntrack entries. */
final class SourceNatState {
    /** The table at which a packet of a new connection continues. */
    static final Field NEXT_TABLE = Field.REG13;

    /** In {@link Registers#PATH}: the member side may lack an entry, so table 60 checks the translation. */
    static final long CHECK = 1 << 8;

    /** In {@link Registers#PATH}, on the userspace datapath: table 60 reports the member side. */
    static final long REPORT = 1 << 9;

    /** In {@link Registers#PATH}: the request comes from another MAC address or port than the label has. */
    static final long MOVED = 1 << 10;

    /** In {@link Registers#PATH}: a UDP flow of this listener is reported only from its second exchange. */
    static final long SINGLE_EXCHANGE = 1 << 11;

    /** In {@link Registers#PATH}: a client's port below 1024 gets a source port below 1024. */
    static final long KEEP_LOW_PORT = 1 << 16;

    /** In {@link Registers#PATH}: the packet uses the zones with the short timeout; see {@link ShortZoneFlows}. */
    static final long SHORT_LIVED = 1 << 17;

    /** In {@link Registers#PATH}: table 62 looks up a packet to a source address. */
    static final long TO_SOURCE = 1 << 18;

    /** In {@link Registers#PATH}: the SYN needs an {@linkplain PortReuse#ANCHORS anchor}. */
    static final long ANCHOR = 1 << 19;

    /** In {@link Registers#PATH}: the SYN-ACK is for a peer's source address, and has been relayed. */
    static final long RELAYED = 1 << 20;

    /** The number of low slot bits that select a source address. */
    static final int BUCKET_BITS = 6;

    /** DNS and NTP. */
    private static final List<Integer> SINGLE_EXCHANGE_PORTS = List.of(53, 123);

    /** Identifies the pass of a packet through a table that it visits twice. It is the lowest byte of {@link Registers#PATH}. */
    enum Stage {
        /** The first pass. */
        NONE(0),
        /** An ICMP error or a reply for another node's address, after its lookup. */
        LOOKED_UP(1),
        /** The first packet of a connection, before its member's flow. */
        FIRST(2),
        /** Kernel datapath: the copy of a first datagram, while it waits behind the original. */
        COPY_QUEUED(3),
        /** Kernel datapath: a first datagram, and its copy after the client-side lookup. */
        FORKED(4),
        /** Kernel datapath: the copy, after the member-side lookup. */
        COPY_CHECKED(5),
        /** Kernel datapath: a retransmitted SYN. */
        RETRY(6),
        /** Kernel datapath: a retransmitted SYN, after the member-side lookup. */
        RETRY_CHECKED(7),
        /** The first packet of a connection since its member began to drain. */
        FIRST_IN_DRAIN(8),
        /** A request that the lookup has left untranslated, after the second attempt. */
        RETRANSLATED(9),
        /** Userspace datapath: the first packet from a port below 1024. */
        LOW_PORT(16);

        private static final long BITS = 0xff;

        private final int value;

        Stage(int value) {
            this.value = value;
        }

        RegisterFlags flags() {
            return PATH.off(BITS).on(value);
        }

        Match of(Match packets) {
            return flags().in(packets);
        }

        Action set() {
            return flags().set();
        }
    }

    /** Ends the wait for the response to a probe, within a commit. */
    static final Action CLEAR_PROBED = new Action.SetField(Field.CT_LABEL, 0, 0, ClientSideLayout.LABEL_HIGH_PROBED, 0);

    /** Passes the member's next responses to the client again, within a commit. */
    static final Action STOP_WITHHOLDING = new Action.SetField(
            Field.CT_LABEL, 0, 0, ClientSideLayout.LABEL_HIGH_PROBED | ClientSideLayout.LABEL_HIGH_CONTESTED, 0);

    /** Matches a connection whose member has not replied. Linux knows that by itself, and takes its ACKs for invalid. */
    static final Match.Term UNANSWERED = new Match.Term(
            Field.CT_LABEL, ClientSideLayout.LABEL_HIGH_UNANSWERED, 0, ClientSideLayout.LABEL_HIGH_UNANSWERED, 0);

    private SourceNatState() {}

    /** Returns the action that sets or clears {@link #UNANSWERED} within a commit. */
    static Action setUnanswered(boolean value) {
        long bit = ClientSideLayout.LABEL_HIGH_UNANSWERED;
        return new Action.SetField(Field.CT_LABEL, value ? bit : 0, 0, bit, 0);
    }

    /** Matches the entries with or without {@link ClientSideLayout#LABEL_HIGH_CLOSING}. */
    static Match.Term closing(boolean value) {
        long bit = ClientSideLayout.LABEL_HIGH_CLOSING;
        return new Match.Term(Field.CT_LABEL, value ? bit : 0, 0, bit, 0);
    }

    /** Returns the action that sets or clears that bit within a commit. */
    static Action setClosing(boolean value) {
        long bit = ClientSideLayout.LABEL_HIGH_CLOSING;
        return new Action.SetField(Field.CT_LABEL, value ? bit : 0, 0, bit, 0);
    }

    /** Returns true if most flows of a listener are one request and one response, which no copy would help. */
    static boolean isSingleExchange(ServedListener listener) {
        return listener.matchesUdp() && isSingleExchange(listener.singlePort().orElse(0));
    }

    static boolean isSingleExchange(int port) {
        return SINGLE_EXCHANGE_PORTS.contains(port);
    }

    /** Restricts a match to the packets of a connection whose mark has some bits set and others clear. */
    static Match marked(Match packets, int set, int clear) {
        int ones = ClientSideLayout.KNOWN | set;
        return packets.with(Field.CT_MARK, Integer.toUnsignedLong(ones), Integer.toUnsignedLong(ones | clear));
    }

    /** Matches data after both FINs of a copied connection, one of which may have been stray. */
    static Match lateData(IpFamily family) {
        return marked(TcpFlags.data(family), ClientSideLayout.COPIED | ClientSideLayout.CLOSED, ClientSideLayout.RESET);
    }

    /** Restricts a match to valid packets with some conntrack state bits set and others clear. */
    static Match inState(Match packets, int set, int clear) {
        int ones = ConntrackState.TRACKED | set;
        return packets.with(Field.CT_STATE, ones, ones | ConntrackState.INVALID | clear);
    }

    /** Returns the action that sets and clears bits of the mark within a commit. */
    static Action mark(int set, int clear) {
        return new Action.SetField(Field.CT_MARK, Integer.toUnsignedLong(set), Integer.toUnsignedLong(set | clear));
    }

    /** Returns a {@code ct} action that commits and continues with the next action. */
    static Action.Conntrack commit(int zone, Action... onCommit) {
        return new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(onCommit));
    }

    /**
     * Returns the action that changes the client side's mark and tells the controller. Linux raises an event for the
     * change; the userspace datapath needs a packet-in.
     */
    static Action report(SwitchIntent intent, int set, int clear, Action... labels) {
        int zone = intent.zones().clientSide();
        List<Action> onCommit = new ActionList(mark(set, clear)).then(labels).actions();
        return intent.datapath() == DatapathType.SYSTEM
                ? new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, onCommit)
                : new ActionList(new Action.Conntrack(zone, PipelineTable.REPORT.id(), true, onCommit)).cloned();
    }

    /** Returns the actions that store the sender's MAC address and the ingress port. */
    static List<Action> saveSender() {
        return List.of(save(Field.ETH_SRC, LABEL_MAC), save(Field.IN_PORT, LABEL_PORT));
    }

    /** Returns the actions that address a reply to the sender of the connection's requests. */
    static List<Action> toClient() {
        return List.of(load(LABEL_MAC, Field.ETH_DST), load(LABEL_PORT, OUT_PORT));
    }

    /** Returns the action that stores the slot's bucket, which selects the source address. */
    static Action saveBucket() {
        return new Action.Move(Field.REG1, 0, Field.CT_LABEL, LABEL_STAMP, BUCKET_BITS);
    }

    static Action loadBucket() {
        return new Action.Move(Field.CT_LABEL, LABEL_STAMP, Field.REG1, 0, BUCKET_BITS);
    }

    /** Reduces the slot in {@code reg1} to its bucket, so that the datapath needs no further flow per slot. */
    static Action slotToBucket(boolean severalSources) {
        return new Action.SetField(Field.REG1, 0, Field.REG1.fullMask() & (-1L << (severalSources ? BUCKET_BITS : 0)));
    }

    /** Returns a segment's own source addresses of one family. */
    static List<IpAddress> sources(SegmentPort segment, IpFamily family) {
        return segment.sources().stream()
                .filter(source -> source.family() == family)
                .toList();
    }

    /** Returns the ports on which clients can arrive. */
    static Collection<Port> ports(SwitchIntent intent) {
        SortedMap<Integer, Port> ports = new TreeMap<>();
        intent.segments().values().forEach(segment -> ports.put(segment.port().number(), segment.port()));
        ports.put(intent.uplink().number(), intent.uplink());
        return ports.values();
    }

    private static Action save(Field field, int offset) {
        return new Action.Move(field, 0, Field.CT_LABEL, offset, field.bits());
    }

    private static Action load(int offset, Field field) {
        return new Action.Move(Field.CT_LABEL, offset, field, 0, field.bits());
    }
}
