package io.quorumlb.consensus.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdSummaryTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 40, 2000, 100_000})
    void agreesWithAFullScanAfterEveryUpdate(int ids) {
        var sum = new IdSummary<Integer, Integer>(value -> value, Integer::sum);
        var small = new IdFilter<Integer>(value -> value < 10);
        var random = new Random(ids);
        IdMap<Integer> map = IdMap.empty();
        for (int i = 0; i < 500; i++) {
            map = random.nextInt(5) < 2 && !map.isEmpty()
                    ? map.without(map.lastKey())
                    : map.with(random.nextInt(ids), random.nextInt(100));
            List<Integer> expected = map.entrySet().stream()
                    .filter(entry -> entry.getValue() < 10)
                    .map(Map.Entry::getKey)
                    .toList();
            assertEquals(map.values().stream().reduce(Integer::sum), sum.of(map));
            assertEquals(expected, small.ids(map));
            assertEquals(!expected.isEmpty(), small.anyIn(map));
        }
    }

    @Test
    void anUpdateMeasuresOnlyItsPageAgain() {
        var measured = new AtomicInteger();
        var sum = new IdSummary<Integer, Integer>(
                value -> {
                    measured.incrementAndGet();
                    return value;
                },
                Integer::sum);
        IdMap<Integer> map = IdMap.empty();
        for (int id = 0; id < 10_000; id++) {
            map = map.with(id, 1);
        }
        assertEquals(Optional.of(10_000), sum.of(map));
        measured.set(0);
        assertEquals(Optional.of(10_001), sum.of(map.with(5000, 2)));
        assertEquals(32, measured.get());
    }
}
