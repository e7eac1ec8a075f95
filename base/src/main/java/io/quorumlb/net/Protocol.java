package io.quorumlb.net;

/** A transport protocol with ports. */
public enum Protocol {
    TCP(6),
    UDP(17);

    private final int number;

    Protocol(int number) {
        this.number = number;
    }

    /** Returns the protocol's number in IP headers. */
    public int number() {
        return number;
    }
}
