package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.pool.LoadWeights;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadCodecTest {
    @ParameterizedTest
    @CsvSource({"1, 3", "0, 4"})
    void onlyZeroPercentNeedsAHigherFeatureLevel(int percent, int level) {
        var load = new LoadWeights(new TreeMap<>(Map.of(7, percent)), new TreeSet<>());
        var message = LoadCodec.toWire(load).orElseThrow();
        assertEquals(level, FeatureLevels.required(message));
        assertEquals(load, LoadCodec.fromWire(message));
    }
}
