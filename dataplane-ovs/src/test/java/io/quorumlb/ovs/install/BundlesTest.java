package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.ArrayList;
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
                Bundles.STANDARD.of(
                        new FlowDelta(List.of(), List.of(), concat(removed, atomic), List.of(7)), FlowSet.EMPTY));
    }

    @Test
    void aSmallPoolIsDeletedInOneBundle() {
        var delta = new FlowDelta(List.of(), concat(slots(1, 1_024), List.of(SlotSets.failCloseKey(1))));

        assertEquals(List.of(delta), Bundles.STANDARD.of(delta, FlowSet.EMPTY));
    }

    @Test
    void theRestOfAnInterruptedRemovalIsSplitToo() {
        List<FlowKey> left = slots(1, MAX + 1);
        FlowSet installed = flows(left, Cookie.ofPool(1));

        assertEquals(
                List.of(
                        new FlowDelta(List.of(), left.subList(0, MAX)),
                        new FlowDelta(List.of(), left.subList(MAX, MAX + 1))),
                Bundles.STANDARD.of(new FlowDelta(List.of(), left), installed));
    }

    @Test
    void newCookiesFollowTheAtomicChangeInSmallBundles() {
        int max = Bundles.RELABELLED_FLOWS_MAX;
        List<FlowKey> keys = IntStream.rangeClosed(0, max + 1)
                .mapToObj(port -> new FlowKey(0, 100, Match.of().with(Field.IN_PORT, port)))
                .toList();
        List<Flow> add = new ArrayList<>(keys.stream()
                .map(key -> new Flow(key, Cookie.OWNER | 1, List.of()))
                .toList());
        add.set(max + 1, new Flow(keys.getLast(), Cookie.OWNER | 1, List.of(new Instruction.GotoTable(8))));

        assertEquals(
                List.of(
                        new FlowDelta(List.of(add.getLast()), List.of()),
                        new FlowDelta(add.subList(0, max), List.of()),
                        new FlowDelta(add.subList(max, max + 1), List.of())),
                Bundles.STANDARD.of(new FlowDelta(add, List.of()), flows(keys, Cookie.OWNER)));
    }

    private static FlowSet flows(List<FlowKey> keys, long cookie) {
        return FlowSet.of(keys.stream()
                .map(key -> new InstalledFlow(new Flow(key, cookie, List.of()), 0, 0))
                .toList());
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
