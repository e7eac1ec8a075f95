package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BundlesTest {
    private static final int MAX = Bundles.CLEANUP_FLOWS_MAX;

    @Test
    void onlyTheSlotsOfARemovedSetAreDeletedAfterTheAtomicChange() {
        int removedSet = SlotSets.failOpen(1);
        List<FlowKey> atomic = concat(slots(1, 2 * MAX), List.of(SlotSets.failCloseKey(removedSet)));
        List<FlowKey> removed = slots(removedSet, MAX + 1);

        assertEquals(
                List.of(
                        new FlowDelta(List.of(), List.of(), atomic, List.of(7)),
                        new FlowDelta(List.of(), removed.subList(0, MAX)),
                        new FlowDelta(List.of(), removed.subList(MAX, MAX + 1))),
                Bundles.of(new FlowDelta(List.of(), List.of(), concat(removed, atomic), List.of(7))));
    }

    @Test
    void aSmallPoolIsDeletedInOneBundle() {
        var delta = new FlowDelta(List.of(), concat(slots(1, 1_024), List.of(SlotSets.failCloseKey(1))));

        assertEquals(List.of(delta), Bundles.of(delta));
    }

    private static List<FlowKey> slots(int set, int count) {
        return IntStream.range(0, count)
                .mapToObj(slot -> new FlowKey(
                        SlotFlows.TABLE, 100, Match.of().with(Field.REG0, set).with(Field.REG1, slot)))
                .toList();
    }

    private static List<FlowKey> concat(List<FlowKey> first, List<FlowKey> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
