package io.quorumlb.ovs.pipeline.sourcenat;

/**
 * The mark and the label of a source NAT connection's client-side conntrack entry, which the flows and the controller
 * share. The low 24 bits of the mark hold the member ID. Entries outlive an upgrade, so no field may move.
 */
public final class ClientSideLayout {
    /** The client has sent a FIN. A reset sets both FIN bits. */
    public static final int CLIENT_FIN = 1 << 24;

    /** The member has sent a FIN. */
    public static final int MEMBER_FIN = 1 << 25;

    /** Both FIN bits. */
    public static final int CLOSED = CLIENT_FIN | MEMBER_FIN;

    /** With {@link #COPIED}: this node has opened the connection. Without it: a SYN has followed a complete handshake. */
    public static final int OPENED_HERE = 1 << 26;

    /** The entry translates a connection. The member side's mark has only this bit. */
    public static final int KNOWN = 1 << 27;

    /** Without {@link #CLIENT_FIN}: this switch has counted the connection for its draining member. */
    public static final int COUNTED = 1 << 28;

    /** With both FIN bits: a reset has passed this switch. No drain counts a closed connection, so the bit is free. */
    public static final int RESET = COUNTED;

    /** A packet has passed since the controller last cleared this bit. Setting it reports the connection. */
    public static final int CARRIED = 1 << 29;

    /** A controller has given the connection a stamp, and copies it. */
    public static final int COPIED = 1 << 30;

    /** Linux raises events for the entry. */
    public static final int REPORTING = 1 << 31;

    /** The lowest of the 32 label bits with the OpenFlow port on which the client's packets arrive. */
    public static final int LABEL_PORT = 0;

    /** The lowest of the 32 label bits with the stamp. Until there is one, they hold the slot's low bits. */
    public static final int LABEL_STAMP = 32;

    /** The lowest of the 48 label bits with the MAC address from which the client's packets arrive. */
    public static final int LABEL_MAC = 64;

    /** In the label's high half: the member's next ACK, SYN-ACK or reset goes to the controller, and clears this bit. */
    public static final long LABEL_HIGH_PROBED = 1L << 48;

    /** In the label's high half, on the userspace datapath: this switch has opened the connection, and seen no reply. */
    public static final long LABEL_HIGH_UNANSWERED = 1L << 49;

    /** In the label's high half: the controller may try other members, so the member's SYN-ACK goes to it. */
    public static final long LABEL_HIGH_CONTESTED = 1L << 50;

    /** In the label's high half: the member has refused the handshake, and the controller awaits the client's next SYN. */
    public static final long LABEL_HIGH_PARKED = 1L << 51;

    /** In the label's high half: the client's last packet was a FIN after the member's, so a reset responds to that. */
    public static final long LABEL_HIGH_CLOSING = 1L << 52;

    private ClientSideLayout() {}
}
