package io.quorumlb.node.core.time;

/** A deterministic, evenly distributed choice: the same name and count always give the same result. */
public final class EvenChoice {
    private EvenChoice() {}

    /** Returns a number 0..bound-1. */
    public static int pick(String name, long count, int bound) {
        return (int) Math.floorMod(hash(name + "/" + count), (long) bound);
    }

    /** FNV-1a, 64 bits, and a final mix. */
    static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        return hash ^ (hash >>> 33);
    }
}
