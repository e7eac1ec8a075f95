package io.quorumlb.consensus.machine.command;

/** The steps of a run that takes members out of service in turn. Repeating a step changes nothing. */
public sealed interface RunAction {
    /**
     * Claims the members. A run claims all of its members at once, so runs neither deadlock nor overtake each other.
     *
     * @param owner describes the process that performs the run
     * @param resumes the run whose claims are taken over, stopped or not; empty for none
     */
    record Claim(String owner, String resumes) implements RunAction {}

    /**
     * Drains claimed members if their pools can spare them.
     *
     * @param concurrentMax the number of runs, including this one, that may have members of one pool out
     */
    record Drain(int concurrentMax) implements RunAction {}

    /**
     * Enables the members that a run drained.
     *
     * @param rampMillis the duration of a slow start; 0 for none
     */
    record Enable(long rampMillis) implements RunAction {}

    /** Removes the run's claims. */
    record Release() implements RunAction {}

    /** Marks the run's claims as stopped. */
    record Stop() implements RunAction {}
}
