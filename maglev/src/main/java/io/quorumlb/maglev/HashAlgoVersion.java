package io.quorumlb.maglev;

/**
 * The algorithm that assigns slots to members. A released algorithm never changes; different output needs a new
 * version.
 */
public enum HashAlgoVersion {
    /** FNV-1a offsets and odd skips, one slot per turn, quota by effective weight. */
    V1(1),
    /**
     * A base table over the configured weights, second choices and exact shares. One member's failure moves no other
     * member's slot.
     */
    V2(2);

    private final int number;

    HashAlgoVersion(int number) {
        this.number = number;
    }

    /** Returns the number used in logs, flows and on the wire. */
    public int number() {
        return number;
    }
}
