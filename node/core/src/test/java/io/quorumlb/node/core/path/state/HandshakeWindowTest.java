package io.quorumlb.node.core.path.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.path.state.HandshakeWindow.Counted;
import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeWindowTest {
    private MonotonicTime now = new MonotonicTime(0);
    private HandshakeWindow window = HandshakeWindow.empty(now);

    private void dump(long millis, Counted counted) {
        now = now.plus(Duration.ofMillis(millis));
        window = window.plus(counted, now);
    }

    private void dumps(int count, long opened, long accepted, long retried) {
        for (int i = 0; i < count; i++) {
            dump(2_000, new Counted(opened, accepted, retried, Duration.ZERO));
        }
    }

    private HandshakeCounts counts() {
        return window.report().counts();
    }

    /** Members are up to 2.4 s away, counters lag, and dumps follow each other unevenly. */
    private boolean everFails(long seed, int rateChangesPerMinute) {
        var random = new SplittableRandom(seed);
        window = HandshakeWindow.empty(now);
        int roundTrip = random.nextBoolean() ? 0 : random.nextInt(25);
        int delay = roundTrip + random.nextInt(6);
        long[] opened = new long[1_000];
        for (int tenth = 0, rate = 0; tenth < 900; tenth++) {
            if (tenth == 0 || random.nextInt(600) < rateChangesPerMinute) {
                rate = random.nextInt(1 << random.nextInt(10));
            }
            opened[tenth] = random.nextInt(rate, rate * 3 / 2 + 2);
        }
        Counted sum = Counted.NONE;
        for (int tenth = 0, waited = 1; tenth < opened.length; tenth++, waited++) {
            long accepted = tenth < delay ? 0 : opened[tenth - delay];
            sum = sum.plus(new Counted(opened[tenth], accepted, 0, Duration.ofMillis(100L * roundTrip)));
            if (waited == 20 || random.nextInt(40) == 0) {
                dump(100L * waited, sum);
                if (counts().areFailing()) {
                    return true;
                }
                sum = Counted.NONE;
                waited = 0;
            }
        }
        return false;
    }

    @Test
    void healthyServiceIsNotFailingWhileItsRateJumpsTwiceAMinute() {
        assertEquals(
                List.of(),
                LongStream.range(0, 500)
                        .filter(seed -> everFails(seed, 2))
                        .boxed()
                        .toList());
    }

    /** The counters cannot tell a series of bursts, each just before a flow dump, from failures. */
    @Test
    void healthyServiceIsRarelyFailingWhileItsRateJumpsEveryThreeSeconds() {
        List<Long> seeds = LongStream.range(0, 500)
                .filter(seed -> everFails(seed, 20))
                .boxed()
                .toList();
        assertTrue(seeds.size() <= 10, seeds::toString);
    }

    @ParameterizedTest
    @CsvSource({"100, 2", "55, 3", "25, 4", "10, 7", "6, 11"})
    void lastingFailuresShowSoonAndWithTheirShare(int percent, int dumps) {
        dumps(10, 200, 200, 0);
        dumps(dumps, 200, 200 - 2L * percent, 0);
        assertTrue(counts().areFailing(), counts()::toString);

        dumps(10, 200, 200 - 2L * percent, 0);
        assertEquals(new HandshakeCounts(600 - 6L * percent, 0, 6L * percent), counts());

        dumps(5, 200, 200, 0);
        assertEquals(new HandshakeCounts(600, 0, 0), counts());
    }

    @Test
    void oldFailuresDoNotShowWhenTheClientsStop() {
        dumps(5, 200, 100, 0);
        dumps(8, 200, 200, 0);
        for (int silent = 0; silent < 20; silent++) {
            dumps(1, 0, 0, 0);
            assertFalse(counts().areFailing(), counts()::toString);
        }
    }

    @Test
    void failuresOfABusyListenerEndSoonAfterItsClientsHaveMoved() {
        dumps(5, 200, 0, 0);
        dumps(3, 0, 0, 0);
        assertTrue(window.isEmpty());
    }

    @Test
    void fivePercentAreNotYetFailing() {
        dumps(20, 200, 190, 0);
        assertEquals(new HandshakeCounts(570, 0, 30), counts());
        assertFalse(counts().areFailing());
    }

    @Test
    void retryThatEndsInTheNextPeriodIsNoFailure() {
        dumps(1, 200, 140, 0);
        dumps(2, 200, 200, 60);
        assertEquals(new HandshakeCounts(420, 120, 0), counts());
    }

    @Test
    void repeatedSynAcksAreNoHandshakes() {
        dumps(3, 100, 300, 0);
        assertEquals(new HandshakeCounts(300, 0, 0), counts());
    }

    @Test
    void threeFailuresAreEnoughWithoutAnySuccess() {
        dumps(3, 1, 0, 0);
        assertTrue(counts().areTooFew());
        dumps(1, 0, 0, 0);
        assertTrue(counts().areFailing());
    }

    @Test
    void windowEmptiesHalfAMinuteAfterTheLastClient() {
        dumps(1, 10, 10, 0);
        dumps(14, 0, 0, 0);
        assertEquals(10, counts().atOnce());
        dumps(1, 0, 0, 0);
        assertTrue(window.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"200, 0", "10, 1"})
    void acceptingOutlastsOnlyASilenceThatIsUsualForTheRate(int perDump, int silentDumps) {
        dumps(2, perDump, perDump, 0);
        dumps(silentDumps, 0, 0, 0);
        assertTrue(window.report().accepting());
        dumps(1, 0, 0, 0);
        assertFalse(window.report().accepting());
    }

    @Test
    void failureEndsAccepting() {
        dumps(1, 20, 20, 0);
        assertTrue(window.report().accepting());
        dumps(2, 1, 0, 0);
        assertFalse(window.report().accepting());
    }
}
