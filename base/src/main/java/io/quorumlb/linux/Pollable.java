package io.quorumlb.linux;

/** A socket that {@link Poller} can poll. */
public sealed interface Pollable permits ChangeSubscription, NeighbourSubscription, PacketSocket {
    /** Returns the file descriptor. */
    int descriptor();
}
