package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout;

/** The ends of a TCP connection that have sent a FIN. A reset counts for both. */
public enum Fins {
    NONE(0),
    CLIENT(ClientSideLayout.CLIENT_FIN),
    MEMBER(ClientSideLayout.MEMBER_FIN),
    BOTH(ClientSideLayout.CLOSED);

    private final int bits;

    Fins(int bits) {
        this.bits = bits;
    }

    /** Returns the FINs in a client side's mark. */
    public static Fins of(int mark) {
        return switch (mark & ClientSideLayout.CLOSED) {
            case 0 -> NONE;
            case ClientSideLayout.CLIENT_FIN -> CLIENT;
            case ClientSideLayout.MEMBER_FIN -> MEMBER;
            default -> BOTH;
        };
    }

    public int bits() {
        return bits;
    }

    public Fins plus(Fins other) {
        return of(bits | other.bits);
    }

    public boolean contains(Fins other) {
        return plus(other) == this;
    }
}
