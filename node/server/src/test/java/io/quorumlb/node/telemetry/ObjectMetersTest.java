package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectMetersTest {
    private final ObjectMeters meters = new ObjectMeters();

    @ParameterizedTest
    @ValueSource(doubles = {0, -1.5, 1.7e9, 1e-7, Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY})
    void textEqualsThatOfTheRegistry(double value) {
        String awkward = "a \"b\" \\n \n ü %s {}";
        Tags tags = Tags.of("pool_name", awkward, "member", "");
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Gauge.builder("b.age.seconds", () -> value)
                .description(awkward)
                .tags(tags)
                .register(registry);
        Counter.builder("a.packets").description("Packets").register(registry).increment(12_345_678_901.0);

        meters.gauge("b.age.seconds", awkward, tags, value);
        meters.counter("a.packets", "Packets", Tags.empty(), 12_345_678_901L);

        assertEquals(registry.scrape(), meters.text());
    }

    @Test
    void seriesThatIsSetTwiceAppearsOnce() {
        meters.gauge("up", "Up", Tags.of("member", "be1"), 0);
        meters.gauge("up", "Up", Tags.of("member", "be1"), 1);
        assertEquals(
                List.of("up{member=\"be1\"} 1.0"), meters.text().lines().skip(2).toList());
    }
}
