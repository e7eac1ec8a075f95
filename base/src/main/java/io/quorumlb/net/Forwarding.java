package io.quorumlb.net;

import java.util.Locale;

/** The way in which packets reach a pool's members and replies reach the clients. */
public enum Forwarding {
    /** Rewrites the destination. Members route their replies through the nodes. */
    NAT,
    /** Rewrites source and destination, so members reply to an address of the node. */
    SOURCE_NAT,
    /** Direct server return: changes only MAC addresses and the TTL. Members have the VIP and reply to the client. */
    DIRECT;

    /** Returns the name used in manifests and messages, for example {@code source_nat}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
