package io.quorumlb.simulation;

/**
 * A temporary fault.
 *
 * @param name its name in the transcript
 * @param on starts it
 * @param off ends it, regardless of other faults that started or ended meanwhile
 */
record Fault(String name, Runnable on, Runnable off) {
    /** Something that happens at one moment. */
    static Fault once(String name, Runnable what) {
        return new Fault(name, what, () -> {});
    }
}
