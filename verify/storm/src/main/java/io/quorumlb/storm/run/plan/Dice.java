package io.quorumlb.storm.run.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A sequence of random choices that depends only on a seed and a purpose. Not thread-safe. */
public final class Dice {
    private final SplittableRandom random;

    /** Creates the sequence. Different purposes get independent sequences from one seed. */
    public Dice(long seed, String purpose) {
        random = new SplittableRandom(new SplittableRandom(seed).nextLong() ^ purpose.hashCode());
    }

    /** Returns a number in a range that includes both ends. */
    public int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    /** Returns a time in a range of milliseconds that includes both ends. */
    public Duration millis(int least, int most) {
        return Duration.ofMillis(between(least, most));
    }

    /** Returns true with the given probability. */
    public boolean percent(int chance) {
        return between(1, 100) <= chance;
    }

    public <T> T pick(List<T> choices) {
        return choices.get(between(0, choices.size() - 1));
    }

    /** Returns a modifiable copy in random order. */
    public <T> List<T> shuffle(List<T> items) {
        List<T> shuffled = new ArrayList<>();
        items.forEach(item -> shuffled.add(between(0, shuffled.size()), item));
        return shuffled;
    }
}
