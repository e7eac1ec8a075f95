package io.quorumlb.ovs.pipeline.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.InstalledMeter;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.tracking.CopyFlows;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.testing.SeededTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FlowCountersTest {
    private static final int LISTENERS = 4;
    private static final FlowCounterKey.Received FIRST = new FlowCounterKey.Received(1);

    private static Flow listener(int id, int port) {
        return new Flow(
                new FlowKey(
                        PipelineTable.LISTENER.id(),
                        8000,
                        Match.of()
                                .with(Field.ETH_TYPE, 0x0800)
                                .with(Field.IP_PROTO, 6)
                                .with(Field.TCP_DST, port)),
                Cookie.of(Cookie.Kind.LISTENER, 1, id),
                List.of());
    }

    @Test
    void droppedCopiesAreTakenFromTheirMeterAcrossItsResets() {
        FlowCounters counters = FlowCounters.none();
        for (long dropped : new long[] {5, 7, 1}) {
            var meters = new TreeMap<>(
                    Map.of(CopyFlows.METER.id(), new InstalledMeter(Optional.of(CopyFlows.METER), dropped, 0)));
            counters = counters.read(
                    new SwitchSnapshot(
                            FlowSet.EMPTY, List.of(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), meters),
                    _ -> true);
        }
        assertEquals(Map.of(new FlowCounterKey.Copies(CopyEvent.DROPPED), new PacketCount(8, 0)), counters.totals());
    }

    private static Flow ofMember(Cookie.Kind kind) {
        return new Flow(
                new FlowKey(PipelineTable.EGRESS.id(), 100, Match.of().with(Field.REG2, 5)),
                Cookie.of(kind, 1, 5),
                List.of());
    }

    private static InstalledFlow counted(Flow flow, long packets) {
        return new InstalledFlow(flow, packets, packets * 100);
    }

    private static FlowMap<InstalledFlow> rows(InstalledFlow... installed) {
        return FlowMap.of(List.of(installed), row -> row.flow().key());
    }

    private static FlowCounters after(List<FlowMap<InstalledFlow>> readings) {
        FlowCounters counters = FlowCounters.none();
        for (FlowMap<InstalledFlow> rows : readings) {
            counters = counters.read(rows, _ -> true);
        }
        return counters;
    }

    private static PacketCount packets(long packets) {
        return new PacketCount(packets, packets * 100);
    }

    @Test
    void totalStartsFromTheSwitchCounterAndSurvivesResets() {
        Flow row = listener(1, 80);
        var readings = List.of(
                rows(counted(row, 1000)),
                rows(counted(row, 1010)),
                rows(counted(row, 4)), // deleted and added
                rows(), // deleted
                rows(counted(row, 5)),
                rows(counted(row, 5000))); // replaced by a row that inherits the count
        assertEquals(packets(1010 + 4 + 5000), after(readings).totals().get(FIRST));
    }

    /** It may be the same row or another one: too little is counted rather than too much. */
    @Test
    void flowWithHigherCountersIsTreatedAsTheSameFlow() {
        Flow row = listener(1, 80);
        var counters = after(List.of(rows(counted(row, 5)), rows(counted(row, 5000))));
        assertEquals(packets(5000), counters.totals().get(FIRST));
    }

    @Test
    void flowsOfOneListenerAreSummed() {
        var counters = after(List.of(rows(counted(listener(1, 80), 3), counted(listener(1, 81), 4))));
        assertEquals(packets(7), counters.totals().get(FIRST));
    }

    /** A switch that replaces a row lets the new one inherit the count. */
    @Test
    void inheritedCountersAreNotCountedAsDrops() {
        var noMac = new FlowCounterKey.Dropped(DropCause.NO_MAC, PipelineTable.EGRESS.id(), 1, 5);
        var counters = after(List.of(
                rows(counted(ofMember(Cookie.Kind.EGRESS), 700)), rows(counted(ofMember(Cookie.Kind.NO_MAC), 702))));
        assertEquals(packets(2), counters.totals().get(noMac));
    }

    @Test
    void totalIsRemovedWithItsObjectAndFlows() {
        var counters = after(List.of(rows(counted(listener(1, 80), 3))));
        assertEquals(packets(3), counters.read(rows(), _ -> true).totals().get(FIRST));
        assertEquals(
                packets(3),
                counters.read(rows(counted(listener(1, 80), 3)), _ -> false)
                        .totals()
                        .get(FIRST));
        assertEquals(new TreeMap<>(), counters.read(rows(), _ -> false).totals());
    }

    @Test
    void slotsAreNotCountedAndFailCloseIs() {
        Flow slot = new Flow(
                new FlowKey(
                        PipelineTable.SLOTS.id(),
                        100,
                        Match.of().with(Field.REG0, 1).with(Field.REG1, 0)),
                Cookie.of(Cookie.Kind.SLOT, 1, 0),
                List.of());
        Flow closed = new Flow(
                new FlowKey(PipelineTable.SLOTS.id(), 50, Match.of().with(Field.REG0, 1)),
                Cookie.of(Cookie.Kind.FAIL_CLOSE, 1, 0),
                List.of());
        SortedMap<FlowCounterKey, PacketCount> expected = new TreeMap<>();
        expected.put(new FlowCounterKey.Dropped(DropCause.NO_MEMBER, PipelineTable.SLOTS.id(), 1, 0), packets(2));
        assertEquals(
                expected,
                after(List.of(rows(counted(slot, 9), counted(closed, 2)))).totals());
    }

    /** Every flow that drops a packet or rejects a client in a segment has a cause, and no other flow has one. */
    @Test
    void everyDropHasACause() {
        for (Flow flow : Pipeline.flows(DualStackFixture.intent())) {
            boolean drops = flow.instructions().isEmpty() || Cookie.isKind(flow.cookie(), Cookie.Kind.NAT_NEIGHBOUR);
            boolean silent = Cookie.isKind(flow.cookie(), Cookie.Kind.INGRESS);
            boolean cause = FlowCounterKey.of(flow).stream().anyMatch(FlowCounterKey.Dropped.class::isInstance);
            assertEquals(drops && !silent, cause, flow::toString);
        }
    }

    /** The words of a site: what is counted for each listener, member and reply. */
    @Test
    void requestsAndRepliesAreCountedForListenerAndMember() {
        var counted = new TreeSet<FlowCounterKey>();
        Pipeline.flows(DualStackFixture.intent()).forEach(flow -> counted.addAll(FlowCounterKey.of(flow)));
        assertTrue(counted.contains(new FlowCounterKey.Received(111)), counted::toString);
        assertTrue(counted.contains(new FlowCounterKey.Forwarded(111, 1)), counted::toString);
        IpAddress vip = DualStackFixture.vip(IpFamily.IPV4, 1);
        for (FlowCounterKey.Reply reply : List.of(
                new FlowCounterKey.Reply(11, vip, 17, 53),
                new FlowCounterKey.Reply(11, vip, 6, 80),
                new FlowCounterKey.Reply(22, DualStackFixture.vip(IpFamily.IPV6, 2), 6, 0))) {
            assertTrue(counted.contains(new FlowCounterKey.Replied(reply)), counted::toString);
            int member = reply.poolId() == 11 ? 2 : 7;
            assertTrue(counted.contains(new FlowCounterKey.Returned(member, reply)), counted::toString);
        }
        assertTrue(counted.contains(new FlowCounterKey.Echoed()), counted::toString);
    }

    /**
     * Random lives of rows against a reference that knows each row's identity: the totals never go back, are never more
     * than what was counted, and exactly what the readings could show.
     */
    @SeededTest(200)
    void totalsAreConsistentWithTheSamples(long seed) {
        var life = new Life(new Random(seed));
        for (int step = 0; step < 300; step++) {
            life.step();
        }
    }

    /** A switch, the reference, and the counters beside them. */
    private static final class Life {
        private final Random random;
        private final Map<Integer, Row> rows = new TreeMap<>();
        private final Map<Integer, Row> lastRead = new HashMap<>();
        private final Map<Integer, Long> lastPackets = new HashMap<>();
        private final Map<Integer, Long> expected = new TreeMap<>();
        private final Map<Integer, Long> hits = new TreeMap<>();
        private FlowCounters counters = FlowCounters.none();

        private static final class Row {
            private long packets;

            Row(long packets) {
                this.packets = packets;
            }
        }

        Life(Random random) {
            this.random = random;
        }

        void step() {
            int id = 1 + random.nextInt(LISTENERS);
            switch (random.nextInt(12)) {
                case 0 -> rows.put(id, new Row(0));
                // Replaced by another row of the same match.
                case 7 -> rows.computeIfPresent(id, (_, row) -> new Row(row.packets));
                case 1 -> rows.remove(id);
                case 2 -> {
                    // The switch restarts and is filled again.
                    var before = new ArrayList<>(rows.keySet());
                    before.forEach(row -> rows.put(row, new Row(0)));
                }
                case 3 -> restartController();
                case 4, 5, 6 -> read();
                default -> hit(id);
            }
        }

        private void hit(int id) {
            Row row = rows.get(id);
            if (row != null) {
                int packets = random.nextInt(20);
                row.packets += packets;
                hits.merge(id, (long) packets, Long::sum);
            }
        }

        /** The next life of the controller knows only what the switch says. */
        private void restartController() {
            counters = FlowCounters.none();
            lastRead.clear();
            lastPackets.clear();
            expected.clear();
            hits.clear();
            rows.forEach((id, row) -> hits.put(id, row.packets));
        }

        private void read() {
            List<InstalledFlow> reading = new ArrayList<>();
            rows.forEach((id, row) -> reading.add(counted(listener(id, id), row.packets)));
            SortedMap<FlowCounterKey, PacketCount> before = counters.totals();
            counters = counters.read(FlowMap.of(reading, row -> row.flow().key()), _ -> true);
            before.forEach((key, count) -> assertTrue(
                    counters.totals().getOrDefault(key, PacketCount.ZERO).packets() >= count.packets(), key::toString));
            expect();
            IntStream.rangeClosed(1, LISTENERS).forEach(this::check);
        }

        private void expect() {
            rows.forEach((id, row) -> {
                long last = lastPackets.getOrDefault(id, 0L);
                Row known = lastRead.get(id);
                // A younger row that is ahead by now cannot be told from one that has inherited the count.
                boolean seemsSame = known != null && row.packets >= last;
                expected.merge(id, seemsSame ? row.packets - last : row.packets, Long::sum);
            });
            lastRead.clear();
            lastPackets.clear();
            rows.forEach((id, row) -> {
                lastRead.put(id, row);
                lastPackets.put(id, row.packets);
            });
        }

        private void check(int id) {
            long total = counters.totals()
                    .getOrDefault(new FlowCounterKey.Received(id), PacketCount.ZERO)
                    .packets();
            assertEquals(expected.getOrDefault(id, 0L), total);
            assertTrue(total <= hits.getOrDefault(id, 0L), () -> "counted more than came: " + total);
        }
    }
}
