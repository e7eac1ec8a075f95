package io.quorumlb.consensus.model;

/**
 * A safety check that holds back a change to a pool's table until the change is safe or an operator overrides the guard
 * once.
 */
public enum Guard {
    /** Most of the pool would go down, and not every voter with a fresh observation agrees. */
    MASS_FAILURE("mass-failure-held"),
    /** A majority sees a member down while another voter sees it up, so more members may be about to fail. */
    DISPUTED("disputed"),
    /** The member's health changed too often in a short time. */
    FLAPPING("held-down-flapping"),
    /** A new leader has not yet received observations from a majority of the voters for long enough. */
    SETTLING("settling"),
    /** A configuration change would move more slots than the pool's limit allows. */
    DISRUPTION("disruption-held");

    private final String code;

    Guard(String code) {
        this.code = code;
    }

    /** Returns the reason code used in events and reports. */
    public String code() {
        return code;
    }
}
