package io.quorumlb.simulation;

import java.time.Duration;
import java.util.Optional;

/** The way between the nodes and one client or member. Only worlds with {@link Trait#DISTANT} have long ones. */
final class Distance {
    private static final int JITTER_PERCENT = 15;
    private static final int REPEATED_PERCENT = 10;
    private static final int REPEAT_MILLIS_MAX = 150;

    private final boolean inDistantWorld;
    private final SeededRandom dice;
    private final Duration roundTrip;

    private Distance(World world, SeededRandom dice) {
        this.dice = dice;
        inDistantWorld = world.settings.has(Trait.DISTANT);
        roundTrip = inDistantWorld && dice.percent(50) ? dice.millis(300, 2_000) : Duration.ZERO;
    }

    static Distance ofClient(World world, SeededRandom connection) {
        return new Distance(world, connection.fork("distance"));
    }

    /** Returns the way to a member's traffic port. Its health checks stay quick, so they give no hint. */
    static Distance ofMember(World world, int host) {
        return new Distance(world, new SeededRandom(world.settings.seed()).fork("distance of " + host));
    }

    /** Returns the time after which all packets that are on their way have arrived, with their repetitions. */
    static Duration longest(World world) {
        return world.settings.has(Trait.DISTANT) ? Duration.ofMillis(2_500) : Duration.ZERO;
    }

    /** Returns what the distance adds to the next round trip. */
    Duration roundTrip(SeededRandom jitter) {
        return roundTrip.isZero()
                ? roundTrip
                : roundTrip
                        .multipliedBy(jitter.between(100 - JITTER_PERCENT, 100 + JITTER_PERCENT))
                        .dividedBy(100);
    }

    /** Returns the time after which the next frame arrives again; empty if it does not. */
    Optional<Duration> repetition() {
        return inDistantWorld && dice.percent(REPEATED_PERCENT)
                ? Optional.of(dice.millis(0, REPEAT_MILLIS_MAX))
                : Optional.empty();
    }
}
