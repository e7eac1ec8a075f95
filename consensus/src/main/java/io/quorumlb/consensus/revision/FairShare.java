package io.quorumlb.consensus.revision;

/**
 * A caller's share of a bounded table, as a ratio to the room that is still free. The share shrinks as the table fills,
 * so any number of callers leave room for the next one.
 *
 * @param held the units that a caller may hold for every {@code free} units that remain
 */
public record FairShare(int held, int free) {
    /** Returns true if a caller holds more than its share. */
    public boolean isExceeded(long own, long remaining) {
        return own * free > remaining * held;
    }

    /** Returns a caller's share of the room that the other callers leave. */
    public long of(long room) {
        return room * held / (held + free);
    }
}
