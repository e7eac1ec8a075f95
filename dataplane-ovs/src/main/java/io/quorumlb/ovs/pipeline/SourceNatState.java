package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.List;

/** The layout of source NAT's conntrack marks, labels and registers, with the matches and actions that use them. */
final class SourceNatState {
    /** The OpenFlow port towards the member, or in a reply towards the client. */
    static final Field OUT_PORT = Field.REG7;

    /** The table at which a packet of a new connection continues. */
    static final Field NEXT_TABLE = Field.REG13;

    static final int NEW = 0x01;
    static final int RELATED = 0x04;
    static final int REPLY = 0x08;
    static final int INVALID = 0x10;
    static final int TRACKED = 0x20;
    static final int SOURCE_TRANSLATED = 0x40;
    static final int DESTINATION_TRANSLATED = 0x80;

    /** Mark bit: the entry translates a connection. On the client side the low 24 bits hold the member ID. */
    static final long KNOWN = 1L << 27;

    /** Mark bit: the entry records a packet that this node has passed to a peer. */
    static final long PASSED_ON = 1L << 26;

    static final long KNOWN_MEMBER = KNOWN | ConntrackFlows.MEMBER;

    /** The number of low slot bits that select a source address. */
    static final int BUCKET_BITS = 6;

    private static final int LABEL_MAC = 0;
    private static final int LABEL_TTL = 48;
    private static final int LABEL_PORT = 64;
    private static final int LABEL_BUCKET = 96;

    /** Tells the flows of a table that a packet passes twice which pass it is. */
    enum Stage {
        /** A packet from a client. */
        NONE(0),
        /** A packet that a peer has passed on. */
        FROM_PEER(1),
        /** A packet that must not enter conntrack again or go to a peer: an unrelated ICMP error, or a trace. */
        LOCAL(2),
        /** Kernel datapath: a new UDP flow, before a copy of the packet is made to check the port allocation. */
        FORK(3),
        /** Kernel datapath: the packet and its copy. */
        FORKED(4),
        /** Kernel datapath: the copy, after the member-side lookup. */
        COPY_CHECKED(5),
        /** Kernel datapath: a retransmitted SYN. */
        RETRY(6),
        /** Kernel datapath: a retransmitted SYN, after the member-side lookup. */
        RETRY_CHECKED(7),
        /** The first packet of a connection since its member began to drain. */
        HEARD(8),
        /** The packet that ends such a connection. */
        ENDED(9);

        static final Field REGISTER = Field.REG12;

        final int value;

        Stage(int value) {
            this.value = value;
        }

        Match of(Match packets) {
            return packets.with(REGISTER, value);
        }

        Action set() {
            return new Action.SetField(REGISTER, value);
        }
    }

    private SourceNatState() {}

    /** Restricts a match to valid packets that have all the given conntrack state bits. */
    static Match valid(Match packets, int state) {
        return packets.with(Field.CT_STATE, TRACKED | state, TRACKED | INVALID | state);
    }

    static Match invalid(Match packets) {
        return packets.with(Field.CT_STATE, TRACKED | INVALID, TRACKED | INVALID);
    }

    /** Restricts a match to valid packets of a translated connection. */
    static Match known(Match packets) {
        return valid(packets, 0).with(Field.CT_MARK, KNOWN, KNOWN);
    }

    /** Returns a {@code ct} action that commits and continues with the next action. */
    static Action.Conntrack commit(int zone, Action... onCommit) {
        return new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(onCommit));
    }

    /** Returns the actions that store the sender's MAC address, the ingress port and the slot's bucket. */
    static List<Action> saveClient() {
        return List.of(
                save(Field.ETH_SRC, LABEL_MAC),
                save(Field.IN_PORT, LABEL_PORT),
                new Action.Move(Field.REG1, 0, Field.CT_LABEL, LABEL_BUCKET, BUCKET_BITS));
    }

    /** Returns the actions that address a reply to the sender of the connection's first packet. */
    static List<Action> toClient() {
        return List.of(load(LABEL_MAC, Field.ETH_DST), load(LABEL_PORT, OUT_PORT));
    }

    /** Returns the actions that store the fields which change when a packet goes to a peer. */
    static Action[] saveSender() {
        return new Action[] {
            ConntrackFlows.mark(PASSED_ON), save(Field.ETH_SRC, LABEL_MAC), save(Field.IP_TTL, LABEL_TTL)
        };
    }

    /** Undoes the changes to a packet that a peer has returned. */
    static List<Action> restoreSender() {
        return List.of(load(LABEL_MAC, Field.ETH_SRC), load(LABEL_TTL, Field.IP_TTL));
    }

    /** Returns the actions that load a known connection's member and bucket into {@code reg2} and {@code reg1}. */
    static List<Action> loadMember(boolean severalSources) {
        return severalSources
                ? List.of(
                        ConntrackFlows.toRemembered(),
                        new Action.Move(Field.CT_LABEL, LABEL_BUCKET, Field.REG1, 0, BUCKET_BITS))
                : List.of(ConntrackFlows.toRemembered());
    }

    /** Reduces the slot in {@code reg1} to its bucket, so that the datapath needs no further flow per slot. */
    static Action slotToBucket(boolean severalSources) {
        return new Action.SetField(Field.REG1, 0, Field.REG1.fullMask() & (-1L << (severalSources ? BUCKET_BITS : 0)));
    }

    private static Action save(Field field, int offset) {
        return new Action.Move(field, 0, Field.CT_LABEL, offset, field.bits());
    }

    private static Action load(int offset, Field field) {
        return new Action.Move(Field.CT_LABEL, offset, field, 0, field.bits());
    }
}
