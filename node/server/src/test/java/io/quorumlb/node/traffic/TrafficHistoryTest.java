package io.quorumlb.node.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private static final double GAP = -1;

    private final TrafficHistory history = new TrafficHistory();

    private static TrafficSum bits(double bits) {
        var sum = new TrafficSum();
        sum.add(Figure.RECEIVED_BITS, bits);
        return sum;
    }

    private List<Double> newest(long fromTick, int count, Integer... listeners) {
        return history.samples(fromTick, List.of(listeners)).stream()
                .limit(count)
                .map(sample -> sample.hasReceivedBitsPerSecond() ? sample.getReceivedBitsPerSecond() : GAP)
                .toList();
    }

    @Test
    void sampleWithUnknownConnectionsKeepsItsRates() {
        history.record(1, Map.of(7, bits(10)), false);
        history.record(2, Map.of(7, bits(10)), true);

        var samples = history.samples(2, List.of());
        assertEquals(
                List.of(true, false),
                List.of(samples.get(0).hasOpenConnections(), samples.get(1).hasOpenConnections()));
        assertEquals(10, samples.get(1).getReceivedBitsPerSecond());
    }

    @Test
    void idleTicksAreZeroAndMissedTicksAreGaps() {
        history.record(1, Map.of(7, bits(10), 8, bits(5)), true);
        history.record(2, Map.of(8, bits(6)), true);
        history.record(4, Map.of(7, bits(40)), true);

        assertEquals(List.of(GAP, 40.0, GAP, 0.0, 10.0, GAP), newest(5, 6, 7));
        assertEquals(List.of(40.0, GAP, 6.0, 15.0), newest(4, 4));
        assertEquals(newest(4, 4), newest(4, 4, 7, 8, 8));
        assertEquals(List.of(0.0, GAP, 0.0, 0.0), newest(4, 4, 9));
    }

    @Test
    void samplesOfAnEarlierLapNeverReappear() {
        for (int tick = 1; tick <= TrafficHistory.LENGTH; tick++) {
            history.record(tick, Map.of(7, bits(tick)), true);
        }
        assertEquals(List.of(GAP, GAP, (double) TrafficHistory.LENGTH), newest(TrafficHistory.LENGTH + 2, 3, 7));

        history.record(TrafficHistory.LENGTH + 3, Map.of(), true);
        assertEquals(List.of(0.0, GAP, GAP, (double) TrafficHistory.LENGTH), newest(TrafficHistory.LENGTH + 3, 4, 7));

        history.record(1_000_000, Map.of(), true);
        assertEquals(
                1,
                newest(1_000_000, TrafficHistory.LENGTH).stream()
                        .filter(bits -> bits != GAP)
                        .count());
    }

    @Test
    void ringIsReleasedWhenItsLastTrafficExpires() {
        history.record(1, Map.of(7, bits(1)), true);
        history.record(TrafficHistory.LENGTH, Map.of(), true);
        assertEquals(1, history.rings());
        history.record(TrafficHistory.LENGTH + 1, Map.of(), true);
        assertEquals(0, history.rings());
    }

    @Test
    void listenerBeyondTheLimitHasGapsButCountsInTheTotal() {
        Map<Integer, TrafficSum> active = new HashMap<>();
        for (int listener = 1; listener <= TrafficHistory.RINGS_MAX; listener++) {
            active.put(listener, bits(1));
        }
        history.record(1, active, true);
        history.record(2, Map.of(1, bits(2), 9_999, bits(3)), true);

        assertEquals(TrafficHistory.RINGS_MAX, history.rings());
        assertEquals(List.of(GAP, 0.0), newest(2, 2, 9_999));
        assertEquals(List.of(2.0, 1.0), newest(2, 2, 1));
        assertEquals(List.of(5.0), newest(2, 1));
    }
}
