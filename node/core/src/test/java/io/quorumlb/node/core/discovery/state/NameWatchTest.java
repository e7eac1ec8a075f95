package io.quorumlb.node.core.discovery.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameWatchTest {
    private static final MemberKey A = MemberKey.parse("10.20.0.2:80");
    private static final MemberKey B = MemberKey.parse("10.20.0.3:80");

    private NameWatch watch = NameWatch.initial(DnsSource.withDefaults("web.test", 80), at(0));

    private static MonotonicTime at(int seconds) {
        return new MonotonicTime(0).plus(Duration.ofSeconds(seconds));
    }

    /** Delivers a result for a pool with both members, and returns those that are gone. */
    private Set<MemberKey> deliver(int second, DnsResult result) {
        watch = watch.after(result, new TreeSet<>(List.of(A, B)), at(second));
        return watch.listing().orElseThrow().gone();
    }

    private static DnsResult response(int ttl, MemberKey... keys) {
        SortedMap<MemberKey, DnsTarget> targets = new TreeMap<>();
        Stream.of(keys).forEach(key -> targets.put(key, DnsTarget.PLAIN));
        return new DnsResult.Resolved(targets, Duration.ofSeconds(ttl), "");
    }

    @ParameterizedTest
    @CsvSource({"0, 5", "20, 20", "86400, 60"})
    void nextQueryFollowsTheTtlWithinItsBounds(int ttl, int next) {
        deliver(0, response(ttl, A, B));
        assertEquals(at(next), watch.queryAt());
    }

    @Test
    void addressIsGoneOnlyAfterTheHoldTime() {
        assertEquals(Set.of(), deliver(100, response(60, A)));
        assertEquals(at(105), watch.queryAt());
        assertEquals(Set.of(), deliver(129, response(60, A)));
        assertEquals(Set.of(B), deliver(130, response(60, A)));
    }

    @Test
    void rotatingSubsetsRemoveNothing() {
        for (int i = 0; i < 20; i++) {
            assertEquals(Set.of(), deliver(5 * i, response(0, i % 4 == 0 ? A : B)));
        }
        assertEquals(Set.of(A, B), watch.listing().orElseThrow().listed().keySet());
    }

    @Test
    void partialResultAddsAddressesButRemovesNone() {
        var partial = new DnsResult.Partial(new TreeMap<>(Map.of(A, DnsTarget.PLAIN)), "the response was full");
        assertEquals(Set.of(), deliver(0, partial));
        assertEquals(Set.of(), deliver(1000, partial));
        assertEquals(Set.of(A), watch.listing().orElseThrow().listed().keySet());
        assertEquals(Set.of(), deliver(1005, response(0, A)));
    }

    @Test
    void failureRestartsTheHoldTime() {
        deliver(0, response(0, A));
        assertEquals(Set.of(), deliver(40, new DnsResult.Failed("no response")));
        assertEquals(Set.of(), deliver(45, response(0, A)));
    }
}
