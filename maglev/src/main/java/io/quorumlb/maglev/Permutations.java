package io.quorumlb.maglev;

/**
 * Each member's preference order over the slots: a keyed permutation of 0..M-1. It has three rounds of an affine step
 * and an xorshift, all modulo M = 2^k.
 */
final class Permutations {
    /** Number of positions that {@link #fourSlots} computes together. */
    static final int GROUP_SIZE = 4;

    /** Words per member: the addend and odd factor of each round. */
    private static final int WORDS = 6;

    /** The sign bits of both halves. */
    private static final long FLIP = 0x8000_0000_8000_0000L;

    private static final int NEWTON_STEPS = 4;

    private final int mask;
    private final int shift;
    private final int[] words;
    /** The words of the inverse rounds, last round first. Computed on first use. */
    private int[] inverseWords = new int[0];

    /**
     * Reduces the members' hash words a0, m0, a1, m1, a2, m2 modulo M.
     *
     * @param slots number of slots M
     */
    Permutations(int slots, HashedKeys keys) {
        this.mask = slots - 1;
        // At least half of k, so that the xorshift is its own inverse.
        this.shift = (Integer.numberOfTrailingZeros(slots) + 1) / 2;
        this.words = new int[WORDS * keys.size()];
        for (int i = 0; i < keys.size(); i++) {
            for (int word = 0; word < WORDS; word += 2) {
                words[WORDS * i + word] = keys.word(i, word) & mask;
                words[WORDS * i + word + 1] = (keys.word(i, word + 1) | 1) & mask;
            }
        }
    }

    /** Returns the number of members. */
    int members() {
        return words.length / WORDS;
    }

    /** Returns the number of slots M. */
    int slots() {
        return mask + 1;
    }

    /** Returns the slots at four consecutive positions, 16 bits each, the first in the lowest bits. */
    long fourSlots(int member, int position) {
        // Two values per long: with 16-bit factors neither half carries into the other.
        long pair = 0x1_0000_0001L;
        long masks = pair * mask;
        int at = WORDS * member;
        long even = (position * pair) + (2L << Integer.SIZE);
        long odd = even + pair;
        long summand = pair * words[at];
        long factor = words[at + 1];
        even = (even * factor + summand) & masks;
        odd = (odd * factor + summand) & masks;
        summand = pair * words[at + 2];
        factor = words[at + 3];
        even = ((even ^ ((even >>> shift) & masks)) * factor + summand) & masks;
        odd = ((odd ^ ((odd >>> shift) & masks)) * factor + summand) & masks;
        summand = pair * words[at + 4];
        factor = words[at + 5];
        even = ((even ^ ((even >>> shift) & masks)) * factor + summand) & masks;
        odd = ((odd ^ ((odd >>> shift) & masks)) * factor + summand) & masks;
        return (even ^ ((even >>> shift) & masks)) | ((odd ^ ((odd >>> shift) & masks)) << 16);
    }

    /** Returns the {@link #WORDS} words per member that invert the rounds: addend and factor, last round first. */
    private int[] inverseWords() {
        if (inverseWords.length == 0) {
            inverseWords = new int[words.length];
            for (int at = 0; at < words.length; at += WORDS) {
                for (int word = 0; word < WORDS; word += 2) {
                    int inverse = inverse(words[at + WORDS - 1 - word]) & mask;
                    inverseWords[at + word] = (-words[at + WORDS - 2 - word] * inverse) & mask;
                    inverseWords[at + word + 1] = inverse;
                }
            }
        }
        return inverseWords;
    }

    /** Returns the position of a slot in a member's permutation, by inverting the rounds. */
    int position(int member, int slot) {
        int[] steps = inverseWords();
        int x = slot;
        for (int at = WORDS * member; at < WORDS * (member + 1); at += 2) {
            x = ((x ^ (x >>> shift)) * steps[at + 1] + steps[at]) & mask;
        }
        return x;
    }

    /**
     * Returns the index of the slot that comes first in a member's permutation.
     *
     * @param slots the slots, followed by one element that is overwritten
     * @param count number of slots, 1..512
     */
    int first(int member, int[] slots, int count) {
        int[] steps = inverseWords();
        int at = WORDS * member;
        // Two slots per long, as in fourSlots.
        long pair = 0x1_0000_0001L;
        long masks = pair * mask;
        long add2 = pair * steps[at];
        long f2 = steps[at + 1];
        long add1 = pair * steps[at + 2];
        long f1 = steps[at + 3];
        long add0 = pair * steps[at + 4];
        long f0 = steps[at + 5];
        // Pad an odd count with the first slot, whose lower index wins the tie.
        slots[count] = slots[0];
        long index = (1L << Integer.SIZE) ^ FLIP;
        int least = Integer.MAX_VALUE;
        for (int i = 0; i < count; i += 2) {
            long x = slots[i] | ((long) slots[i + 1] << Integer.SIZE);
            x = ((x ^ ((x >>> shift) & masks)) * f2 + add2) & masks;
            x = ((x ^ ((x >>> shift) & masks)) * f1 + add1) & masks;
            x = ((x ^ ((x >>> shift) & masks)) * f0 + add0) & masks;
            // Packs position and index into one signed number, so that the minimum has the lowest position.
            x = (x << 16) ^ index;
            least = Math.min(least, Math.min((int) x, (int) (x >>> Integer.SIZE)));
            index += 2 * pair;
        }
        return least & 0xffff;
    }

    /** Inverts an odd number modulo 2^32 by Newton's iteration; each step doubles the number of correct bits. */
    private static int inverse(int factor) {
        int inverse = factor;
        for (int step = 0; step < NEWTON_STEPS; step++) {
            inverse *= 2 - factor * inverse;
        }
        return inverse;
    }
}
