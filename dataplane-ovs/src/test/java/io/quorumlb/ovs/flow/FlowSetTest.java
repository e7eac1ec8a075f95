package io.quorumlb.ovs.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the incremental operations with plain sorted maps over random changes. */
class FlowSetTest {
    @ParameterizedTest
    @ValueSource(longs = {-1, 0xffffL << 24, 0xffe0L << 24, 0})
    void dumpOfTheTouchedCookiesRestoresTheWholeSet(long mask) {
        var random = new Random(mask);
        SortedMap<FlowKey, Flow> before = new TreeMap<>();
        FlowSet known = FlowSet.EMPTY;
        for (int round = 0; round < 100; round++) {
            SortedMap<FlowKey, Flow> after = RandomFlows.changed(before, random);
            List<InstalledFlow> all = after.values().stream()
                    .map(flow -> new InstalledFlow(flow, 0, 0))
                    .toList();
            FlowDelta delta = FlowDelta.between(known, FlowSet.of(all));
            assertEquals(FlowDelta.between(before, after.values()), delta);

            var selection = new FlowSelection(
                    Set.of(10 + random.nextInt(8)),
                    FlowSelection.ofCookies(known.cookiesTouchedBy(delta), mask).cookies(),
                    mask);
            FlowSet next = known.replace(
                    selection,
                    all.reversed().stream().filter(selection::contains).toList());
            assertEquals(all, List.copyOf(next.values()));
            assertEquals(after.size(), next.size());
            assertEquals(changedPools(before, after), next.changedSince(known));
            assertEquals(next, known.with(next.changedSince(known), next));
            all.forEach(installed ->
                    assertEquals(installed, next.get(installed.flow().key())));
            delta.delete().forEach(key -> assertFalse(next.containsKey(key)));
            before = after;
            known = next;
        }
    }

    private static Set<Integer> changedPools(Map<FlowKey, Flow> before, Map<FlowKey, Flow> after) {
        return Stream.concat(before.values().stream(), after.values().stream())
                .filter(flow -> !Objects.equals(before.get(flow.key()), after.get(flow.key())))
                .map(flow -> PoolFlows.poolOf(flow.cookie()))
                .collect(Collectors.toSet());
    }
}
