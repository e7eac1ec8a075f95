package io.quorumlb.node.core.install.state;

/** The state of a node's exchange with its switch. At most one call to the switch is in flight. */
public enum SwitchPhase {
    /** The flows are unknown, because the node has just started or a call has failed. A full dump is due. */
    UNAVAILABLE,

    /** The flows are known, and no call is in flight. Only this phase compares flows and sends a change. */
    IDLE,

    /** A change is in flight. A dump follows even if the switch confirms it. */
    CHANGING,

    /** A dump of flows that are not verified is in flight, such as the read-back of a change. */
    READING,

    /** A dump of verified flows is in flight. They stay verified meanwhile, and a change may interrupt the dump. */
    AUDITING,

    /** The connection was lost or the process paused during the dump in flight, so its result will be discarded. */
    READING_OUTDATED;

    /** Returns true if the phase may follow this one. */
    boolean leadsTo(SwitchPhase next) {
        return switch (next) {
            // Any call can fail, and anything can cast doubt on the known flows.
            case UNAVAILABLE, READING -> true;
            case IDLE -> isReading();
            case CHANGING -> this == IDLE;
            case AUDITING -> this == IDLE || this == CHANGING;
            case READING_OUTDATED -> this == READING;
        };
    }

    public boolean hasCallInFlight() {
        return this == CHANGING || isReading();
    }

    private boolean isReading() {
        return this == READING || this == AUDITING || this == READING_OUTDATED;
    }
}
