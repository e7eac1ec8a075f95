package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import java.util.List;

/** The registers with which a packet passes the flows of the connection table. */
public final class ConnectionState {
    /** The chosen member. It starts as the slot's owner, and is 0 if the slot has none. */
    public static final Field MEMBER = Field.REG2;

    /** The member for a connection without an entry; 0 if that is the slot's owner. */
    public static final Field PREVIOUS = Field.REG5;

    /** The slot's owner, from the lookup on. */
    public static final Field OWNER = Field.REG15;

    /** The label of the entry. */
    public static final Field LABEL = Field.XXREG2;

    /** The packet's state flags. The highest byte holds the flags of the entry's mark. */
    public static final RegisterFlags FLAGS = RegisterFlags.of(Field.REG14);

    /** After the slot lookup the packet goes to {@link PipelineTable#ROUTE}, even if its slot is not tracked. */
    public static final long INTERCEPT = 1 << 13;

    /** The packet uses the listener's previous slot mapping. */
    public static final long PREVIOUS_MAPPING = 1 << 2;

    /** The packet has passed the previous mapping, whose result is in {@link #OWNER}. */
    public static final long BOTH_WAYS = 1 << 3;

    /** The listener tracks its UDP flows in all slots. */
    public static final long REMEMBER = 1 << 4;

    /** The connection has a valid entry. */
    public static final long KNOWN = 1 << 5;

    /** The connection's member is lost, so its entry does not count. */
    public static final long RELEASED = 1 << 6;

    /** The chosen member is not the slot's owner. */
    public static final long DIVERTED = 1 << 7;

    public static final long UDP = 1 << 8;

    /** A UDP flow without an entry is older than the change. */
    public static final long LEARNING = 1 << 9;

    /** The same for the listener's handover, which takes precedence over the slot's. */
    public static final long LISTENER_LEARNING = 1 << 10;

    /** The switch has tried to create the entry of this SYN. */
    public static final long OPENED = 1 << 11;

    /** The packet has no entry, and conntrack could create an established one from it. */
    public static final long ADOPTABLE = 1 << 12;

    /** The listener shares a member port, so all its connections need an entry. */
    public static final long SHARED_PORT = 1 << 19;

    /** The received copy repeats an earlier state of its connection. */
    public static final long REPEATED = 1 << 20;

    public static final long ESTABLISHED = Integer.toUnsignedLong(ConnectionEntry.ESTABLISHED);
    public static final long CLOSED = ConnectionEntry.CLOSED;
    public static final long CARRIED = ConnectionEntry.CARRIED;
    public static final long COUNTED = ConnectionEntry.COUNTED;
    public static final long FINISHED = ConnectionEntry.FINISHED;
    public static final long HELD = ConnectionEntry.HELD;
    public static final long MARK_FLAGS = 0xffL << ConnectionEntry.MEMBER_BITS;

    /** The operation of {@link PipelineTable#WRITE}, with the zone (low half) and the copy kind (high byte). */
    public static final RegisterFlags OPERATION = RegisterFlags.of(Action.Conntrack.ZONE_REGISTER);

    /** Accompanies each of the operations below. If several are set, the first one runs. */
    public static final long WRITE = 1 << 16;

    /** Creates the entry of a SYN, which expires soon unless it is established. */
    public static final long OPEN = 1 << 17;

    /** As {@link #ESTABLISH}, and first deletes an entry that may be closed. */
    public static final long REPLACE = 1 << 18;

    /** Makes an absent, half-open or established entry established. The packet must be UDP or a plain ACK. */
    public static final long ESTABLISH = 1 << 19;

    /** Lets the entry expire soon. The packet must be a FIN or RST. */
    public static final long CLOSE = 1 << 20;

    /** Only writes the mark and the label. */
    public static final long MARK = 1 << 21;

    /** Without {@link #WRITE}: establishes and copies the entry if {@link PipelineTable#ADOPTION} allows it. */
    public static final long ADOPT = 1 << 22;

    public static final int COPY_OFFSET = 24;
    public static final long COPY_KIND = 0xffL << COPY_OFFSET;

    /** All operations and the kind of copy. */
    public static final long ANY_OPERATION = 0xffff_0000L;

    private static final long ZONE = 0xffff;

    private ConnectionState() {}

    /** Returns the action that selects an operation without a copy. */
    public static Action write(long operation) {
        return OPERATION.off(ANY_OPERATION).on(WRITE | operation).set();
    }

    /** Returns the action that selects an operation and a copy to the peers. */
    public static Action write(long operation, CopyKind copy) {
        return OPERATION.off(ANY_OPERATION).on(WRITE | operation | bits(copy)).set();
    }

    /** Returns the condition that a received copy, or the copy to send, has this kind. */
    public static RegisterFlags is(CopyKind copy) {
        return OPERATION.off(COPY_KIND).on(bits(copy));
    }

    private static long bits(CopyKind copy) {
        return (long) copy.code() << COPY_OFFSET;
    }

    /** Returns the action that selects a zone. */
    public static Action selectZone(int zone) {
        return new Action.SetField(Action.Conntrack.ZONE_REGISTER, zone, ZONE);
    }

    /** Returns the actions that select the table's zone for a packet from a client. */
    public static List<Action> selectZone(SwitchIntent intent, Protocol protocol) {
        return selectZone(intent, Headers.sourcePort(protocol));
    }

    /** Returns the actions that select the table's zone by the field that holds the client's port. */
    public static List<Action> selectZone(SwitchIntent intent, Field clientPort) {
        List<Integer> zones = intent.zones().table(intent.datapath());
        int bits = Integer.numberOfTrailingZeros(zones.size());
        Action first = selectZone(zones.getFirst());
        // Bit 0 is left out because Linux clients use only even ports.
        return bits == 0
                ? List.of(first)
                : List.of(first, new Action.Move(clientPort, 1, Action.Conntrack.ZONE_REGISTER, 0, bits));
    }

    /** Returns the action that looks the packet up in the selected zone and continues in a table. */
    public static Action lookUp(PipelineTable next) {
        return new Action.Conntrack(Action.Conntrack.ZONE_IN_REGISTER, next.id());
    }

    /** Returns the actions that load the member, the flags and the label from the entry that a lookup found. */
    public static List<Action> loadEntry() {
        return List.of(
                new Action.Move(Field.CT_MARK, 0, MEMBER, 0, ConnectionEntry.MEMBER_BITS),
                moveMarkFlags(Field.CT_MARK, FLAGS.register()),
                new Action.Move(Field.CT_LABEL, LABEL));
    }

    /**
     * Returns the action that commits the member, the flags and the label in the selected zone.
     *
     * @param next the table to recirculate to, or {@link Action.Conntrack#NO_RECIRCULATION}
     * @param force whether to first delete an entry of the opposite direction
     */
    public static Action commit(int next, boolean force) {
        return new Action.Conntrack(
                Action.Conntrack.ZONE_IN_REGISTER,
                next,
                true,
                force,
                List.of(
                        new Action.Move(MEMBER, 0, Field.CT_MARK, 0, ConnectionEntry.MEMBER_BITS),
                        moveMarkFlags(FLAGS.register(), Field.CT_MARK),
                        new Action.Move(LABEL, Field.CT_LABEL)));
    }

    private static Action moveMarkFlags(Field from, Field to) {
        return new Action.Move(from, ConnectionEntry.MEMBER_BITS, to, ConnectionEntry.MEMBER_BITS, Byte.SIZE);
    }

    /** Returns the cookie of a flow that all pools share. */
    public static long sharedCookie() {
        return Cookie.of(Cookie.Kind.CONNECTION, 0, 0);
    }
}
