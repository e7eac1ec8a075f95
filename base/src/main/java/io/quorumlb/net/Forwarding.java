package io.quorumlb.net;

import java.util.Locale;

/** The way in which packets reach a pool's members and replies reach the clients. */
public enum Forwarding {
    /** Rewrites the destination. Members route their replies through the nodes. */
    NAT,
    /** Rewrites source and destination, so members reply to an address of the node. */
    SOURCE_NAT,
    /** Direct server return: changes only MAC addresses and the TTL. Members have the VIP and reply to the client. */
    DIRECT,
    /** Direct server return through a {@link Tunnel}, so members may be behind a router. */
    TUNNEL;

    /** Returns true if members have the VIP and reply to the client themselves. */
    public boolean returnsDirectly() {
        return this == DIRECT || this == TUNNEL;
    }

    /** Returns true if a listener's handover can span pools of both modes, so that it keeps its connections. */
    public boolean handsOverTo(Forwarding other) {
        return this == other || ((this == TUNNEL || other == TUNNEL) && this != SOURCE_NAT && other != SOURCE_NAT);
    }

    /** Returns the name used in manifests and messages, for example {@code source_nat}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
