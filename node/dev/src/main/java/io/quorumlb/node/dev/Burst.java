package io.quorumlb.node.dev;

/** The number and size of the packets that one simulated packet stands for. */
record Burst(int packets, int packetBytes) {
    /** A single packet without payload. */
    static final Burst SINGLE = new Burst(1, 66);
}
