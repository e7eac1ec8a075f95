package io.quorumlb.consensus.machine.command;

import java.util.Collections;
import java.util.List;

/** The steps of a run that takes members out of service in turn. Repeating a step changes nothing. */
public sealed interface RunAction {
    /**
     * Claims the members. A run claims all of its members at once, so runs neither deadlock nor overtake each other.
     *
     * @param owner describes the process that performs the run
     * @param resumes the run whose claims are taken over, stopped or not; empty for none
     * @param indirect those of the step's members that only share a server with a selected one
     */
    record Claim(String owner, String resumes, List<String> indirect) implements RunAction {
        /** Sorts the members. */
        public Claim {
            indirect = indirect.stream().sorted().toList();
        }

        /** Creates a claim of selected members only. */
        public Claim(String owner, String resumes) {
            this(owner, resumes, List.of());
        }

        /** Returns true if the member, given as pool/member, only shares a server with a selected one. */
        public boolean isIndirect(String member) {
            return Collections.binarySearch(indirect, member) >= 0;
        }
    }

    /**
     * Drains claimed members if their pools can spare them.
     *
     * @param concurrentMax the number of runs, including this one, that may have members of one pool out
     */
    record Drain(int concurrentMax) implements RunAction {}

    /** Has the leader release the UDP flows and the client affinity of drained members. */
    record MoveClients() implements RunAction {}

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
