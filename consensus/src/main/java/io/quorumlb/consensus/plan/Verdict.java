package io.quorumlb.consensus.plan;

/** The cluster's decision on one member's health. */
public sealed interface Verdict {
    /**
     * A majority of all voters sees the member up. Zero votes means that the verdict is a prediction for an unprobed
     * member.
     */
    record Up(int votes) implements Verdict {}

    /** A majority of all voters sees the member down. */
    record Down(int votes) implements Verdict {}

    /** There is no majority, so the committed state stays. */
    record Undecided() implements Verdict {}
}
