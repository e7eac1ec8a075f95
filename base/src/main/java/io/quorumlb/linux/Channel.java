package io.quorumlb.linux;

/** A socket that {@link Channels} can poll. */
public sealed interface Channel permits NeighbourChanges, PacketSocket {
    /** Returns the file descriptor. */
    int descriptor();
}
