package io.quorumlb.ovs.pipeline.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.DualStackFixture;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how the flows of prefix lists are stored, compared and retained. */
public class SourceFilterFlowsTest {
    /** Gives all listeners the same lists: 1 allows and 2 denies. */
    public static SwitchIntent filtered(SwitchIntent intent, Optional<PrefixSet> allow, Optional<PrefixSet> deny) {
        SortedMap<Integer, SourceFilters.Filter> listeners = new TreeMap<>();
        intent.listeners()
                .forEach(listener ->
                        listeners.put(listener.id(), new SourceFilters.Filter(allow.map(_ -> 1), deny.map(_ -> 2))));
        SortedMap<Integer, PrefixSet> lists = new TreeMap<>();
        allow.ifPresent(prefixes -> lists.put(1, prefixes));
        deny.ifPresent(prefixes -> lists.put(2, prefixes));
        return intent.withFilters(new SourceFilters(listeners, lists));
    }

    public static Optional<PrefixSet> list(Object... prefixes) {
        return Optional.of(
                PrefixSet.parse(Stream.of(prefixes).map(Object::toString).toList()));
    }

    /** Returns prefixes of both families and of many lengths, which contain no test host. */
    public static PrefixSet many(int count) {
        return PrefixSet.of(IntStream.range(0, count)
                .mapToObj(n -> n % 2 == 0
                        ? Cidr.around(new Ipv4Address(0xc600_00ff + (n << 8)), 24 + n % 9)
                        : Cidr.around(new Ipv6Address(0x2001_0db8_0000_ffffL + ((long) n << 16), -1), 48 + n % 81))
                .toList());
    }

    private static SwitchIntent denying(PrefixSet prefixes) {
        return filtered(DualStackFixture.intent(), Optional.empty(), Optional.of(prefixes));
    }

    private static FlowSet dumped(SwitchIntent intent) {
        return FlowSet.of(Pipeline.flows(intent), new TreeMap<>());
    }

    @Test
    void listenersShareOneFlowPerPrefixThatOtherWorkNeverVisits() {
        FlowSet without = dumped(denying(PrefixSet.EMPTY));
        FlowSet with = dumped(denying(many(10_000)));
        assertEquals(without.size() + 10_000, with.size());
        assertEquals(without.withoutSlots(), with.withoutSlots());
        assertEquals(with, Pipeline.flowSet(denying(many(10_000))));
    }

    @Test
    void changeSendsOnlyTheDifferenceAndReadsItsListBack() {
        FlowSet installed = dumped(denying(many(100)));
        assertEquals(
                1,
                FlowDelta.between(installed, Pipeline.flowSet(denying(many(101))))
                        .size());
        FlowDelta removal = FlowDelta.between(installed, Pipeline.flowSet(denying(many(99))));
        assertEquals(1, removal.delete().size());
        assertEquals(Set.of(Cookie.of(Cookie.Kind.PREFIX, 0, 2)), installed.cookiesTouchedBy(removal));
    }

    @Test
    void newFilterAppliesToARetainedPool() {
        SwitchIntent after = filtered(DualStackFixture.intent(), list("192.0.2.0/24"), Optional.of(many(4)));
        var retained = new RetainedFlows(
                new TreeSet<>(after.pools().stream().map(ServedPool::id).toList()), List.of());
        for (SwitchIntent before : List.of(DualStackFixture.intent(), denying(many(4)))) {
            FlowSet merged = retained.merge(Pipeline.flowSet(after), dumped(before));
            assertEquals(0, FlowDelta.between(merged, Pipeline.flowSet(after)).size());
        }
    }
}
