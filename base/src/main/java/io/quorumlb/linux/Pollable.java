package io.quorumlb.linux;

/** A socket that {@link Poller} can poll. */
public interface Pollable {
    /** Returns the file descriptor. */
    int descriptor();
}
