package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.DECISION;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/**
 * The priorities of table 83, {@link PipelineTable#DECISION}. A range of two has the flow that chooses the previous
 * owner, and above it the flow for a slot without one.
 */
public final class DecisionPriority {
    /** Shared ports: a SYN for an established entry. */
    public static final Priority SHARED_REPEATED_SYN = Priority.of(DECISION, 160);

    /** A repeated SYN follows the first one. */
    public static final Priority KNOWN_SYN = Priority.of(DECISION, 150);

    /** A SYN whose slot has no owner. */
    public static final Priority SYN_WITHOUT_MEMBER = Priority.of(DECISION, 140);

    /** Userspace datapath: a SYN for which the zone has no room. */
    public static final Priority UNRECORDED_SYN = Priority.range(DECISION, 130, 2);

    /** Creates the entry of a SYN. */
    public static final Priority NEW_SYN = Priority.of(DECISION, 120);

    /** The client resets a connection that it has closed. */
    public static final Priority RESET_AFTER_CLOSE = Priority.of(DECISION, 112);

    /** The client resets a known connection. */
    public static final Priority RESET = Priority.of(DECISION, 111);

    /** The FIN of a known connection. */
    public static final Priority CLOSE = Priority.of(DECISION, 110);

    /** Shared ports: a UDP flow takes its reply entry back. */
    public static final Priority SHARED_REOPEN_UDP = Priority.of(DECISION, 105);

    /** The first ACK of a known connection. */
    public static final Priority ESTABLISH = Priority.of(DECISION, 100);

    /** The first packet of a copied connection at this switch. */
    public static final Priority MARK_CARRIED = Priority.of(DECISION, 90);

    /** Any other packet with an entry. */
    public static final Priority KNOWN = Priority.of(DECISION, 80);

    /** Drops packets without an entry while the table is being filled. */
    public static final Priority FILLING = Priority.of(DECISION, 70);

    /** A UDP flow that counts as older than the change. */
    public static final Priority OLDER_UDP = Priority.range(DECISION, 60, 2);

    /** A new UDP flow. */
    public static final Priority NEW_UDP = Priority.of(DECISION, 50);

    /** Shared ports: drops a reset without any entry. */
    public static final Priority SHARED_UNKNOWN_RESET = Priority.of(DECISION, 49);

    /** Shared ports: an ACK without any entry. */
    public static final Priority SHARED_ADOPT = Priority.range(DECISION, 47, 2);

    /** Shared ports: closes an entry of an earlier epoch. */
    public static final Priority SHARED_CLOSE = Priority.range(DECISION, 45, 2);

    /** Shared ports: an ACK for a closed entry of an earlier epoch. */
    public static final Priority SHARED_HALF_CLOSED = Priority.range(DECISION, 42, 2);

    /** Shared ports: renews an open entry of an earlier epoch. */
    public static final Priority SHARED_RENEW = Priority.range(DECISION, 40, 2);

    /** An ACK without an entry. */
    public static final Priority ADOPTABLE_ACK = Priority.range(DECISION, 30, 2);

    /** Any other packet without an entry. */
    public static final Priority OTHER = Priority.range(DECISION, 10, 2);

    private DecisionPriority() {}
}
