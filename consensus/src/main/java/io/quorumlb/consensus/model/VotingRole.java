package io.quorumlb.consensus.model;

/** Whether a node counts towards the majority, both for Raft log entries and for health verdicts. */
public enum VotingRole {
    /** The node votes. */
    VOTER,
    /** The node becomes a voter once it has the whole Raft log and has verified every table. */
    JOINING,
    /** The node forwards, probes and reports, but does not vote. */
    NON_VOTER
}
