package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.Registers.OUT_PORT;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import java.util.List;

/** The layout of source NAT's conntrack marks, labels and registers, with the matches and actions that use them. */
final class SourceNatState {
    /** The table at which a packet of a new connection continues. */
    static final Field NEXT_TABLE = Field.REG13;

    /** In {@link Registers#PATH}: this switch has a client-side entry for the packet. */
    static final long HAS_CLIENT_SIDE = 1 << 8;

    /** In {@link Registers#PATH}: the connection table confirms this switch's NAT entries. */
    static final long NATIVE = 1 << 9;

    /** In {@link Registers#PATH}: flows rewrite the packet from its entry in the connection table. */
    static final long COPIED = 1 << 10;

    /** In {@link Registers#PATH}: a SYN that opens a connection. */
    static final long OPENING = 1 << 11;

    /** In {@link Registers#PATH}: the untranslated headers are on the stack, and the translation goes into the table. */
    static final long RECORD = 1 << 12;

    /** In {@link Registers#PATH}: the packet is a clone from which the reply entry is derived. */
    static final long DERIVE = 1 << 13;

    /** In {@link Registers#PATH}: the reply entry is written only if it is missing. */
    static final long REFRESH = 1 << 14;

    /** In {@link Registers#PATH}: the reply entry is written without a lookup, because no NAT entry can have its addresses. */
    static final long FOREIGN_SOURCE = 1 << 15;

    /** In {@link Registers#PATH}: a traced packet, whose output must not be confused with its copies. */
    static final long TRACED = 1 << 16;

    /** In {@link Registers#PATH}: a SYN that has found the client-side entry of a recorded connection. */
    static final long REUSING = 1 << 17;

    /** In the mark of a NAT entry: it translates a connection. On the client side the low 24 bits hold the member ID. */
    static final long KNOWN = 1L << 27;

    /** In the client side's mark: the connection table has no entry for the latest SYN yet. */
    static final long UNRECORDED = 1L << 26;

    /** In the member side's mark: a SYN has passed NAT entries that an earlier SYN created. */
    static final long REUSED = 1L << 25;

    /** In the mark of an entry of the connection table: the client's last packet at this switch was a SYN. */
    static final long SYN_SEEN = 1L << 26;

    static final long KNOWN_MEMBER = KNOWN | ConntrackMark.MEMBER;

    /** The number of low slot bits that select a source address. */
    static final int BUCKET_BITS = 6;

    /** The client side's label has the client's MAC address where an entry of the connection table has it. */
    private static final int LABEL_MAC = ConnectionEntry.CLIENT_MAC_OFFSET;

    private static final int LABEL_PORT = 0;
    private static final int LABEL_BUCKET = 32;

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
        FIRST_IN_DRAIN(8);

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

    private SourceNatState() {}

    /** Restricts a match to valid packets whose entry has some mark bits set and others clear. */
    static Match marked(Match packets, long set, long clear) {
        return ConntrackState.valid(packets, 0).with(Field.CT_MARK, set, set | clear);
    }

    /** Restricts a match to valid packets of a translated connection. */
    static Match known(Match packets) {
        return marked(packets, KNOWN, 0);
    }

    /** Returns the matches for the packets that neither open nor close a connection. */
    static List<Match> midstream(IpFamily family) {
        return List.of(TcpFlags.plainAck(family), Headers.transport(family, Protocol.UDP));
    }

    /** Returns a {@code ct} action that commits and continues with the next action. */
    static Action.Conntrack commit(int zone, Action... onCommit) {
        return new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(onCommit));
    }

    /** Returns the action that changes mark bits of an existing entry. The following flows still see the old mark. */
    static Action changeMark(int zone, long value, long mask) {
        return new Action.Clone(List.of(commit(zone, new Action.SetField(Field.CT_MARK, value, mask))));
    }

    /** Returns the actions that store the sender's MAC address, the ingress port and the slot's bucket. */
    static List<Action> saveClient() {
        return List.of(
                save(Field.ETH_SRC, LABEL_MAC),
                save(Field.IN_PORT, LABEL_PORT),
                new Action.Move(Field.REG1, 0, Field.CT_LABEL, LABEL_BUCKET, BUCKET_BITS),
                new Action.Move(
                        PATH.register(),
                        Long.numberOfTrailingZeros(OPENING),
                        Field.CT_MARK,
                        Long.numberOfTrailingZeros(UNRECORDED),
                        1));
    }

    /** Returns the actions that address a reply to the sender of the connection's first packet. */
    static List<Action> toClient() {
        return List.of(toClientMac(), load(LABEL_PORT, OUT_PORT));
    }

    /** Returns the action that loads the Ethernet destination from a client-side entry or one of the table. */
    static Action toClientMac() {
        return load(LABEL_MAC, Field.ETH_DST);
    }

    /** Returns the actions that load a known connection's member and bucket into {@code reg2} and {@code reg1}. */
    static List<Action> loadMember(boolean severalSources) {
        return severalSources
                ? List.of(
                        ConntrackMark.loadMember(),
                        new Action.Move(Field.CT_LABEL, LABEL_BUCKET, Field.REG1, 0, BUCKET_BITS))
                : List.of(ConntrackMark.loadMember());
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

    private static Action save(Field field, int offset) {
        return new Action.Move(field, 0, Field.CT_LABEL, offset, field.bits());
    }

    private static Action load(int offset, Field field) {
        return new Action.Move(Field.CT_LABEL, offset, field, 0, field.bits());
    }
}
