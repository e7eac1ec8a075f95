package io.quorumlb.linux.neighbour;

/** The state of an entry in the kernel's neighbour table (linux/neighbour.h). */
public enum NeighbourState {
    NONE(0x00),
    INCOMPLETE(0x01),
    REACHABLE(0x02),
    STALE(0x04),
    DELAY(0x08),
    PROBE(0x10),
    FAILED(0x20),
    NOARP(0x40),
    PERMANENT(0x80);

    private final int bits;

    NeighbourState(int bits) {
        this.bits = bits;
    }

    /** Returns the state for a {@code NUD_*} value; unknown values give {@link #NONE}. */
    static NeighbourState of(int bits) {
        for (NeighbourState state : values()) {
            if (state.bits == bits) {
                return state;
            }
        }
        return NONE;
    }

    /** Returns the {@code NUD_*} value. */
    int bits() {
        return bits;
    }

    /** Returns whether the kernel sends packets to the entry's MAC address, confirmed or not. */
    public boolean isUsable() {
        return switch (this) {
            case REACHABLE, STALE, DELAY, PROBE, NOARP, PERMANENT -> true;
            case NONE, INCOMPLETE, FAILED -> false;
        };
    }
}
