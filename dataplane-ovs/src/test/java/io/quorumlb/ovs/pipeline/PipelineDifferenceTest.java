package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.testbed.EmptyPoolFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Comparing only the changed pools and VIPs gives the same result as comparing all flows. */
@Tag("slow")
class PipelineDifferenceTest {
    private static final int WALKS = 20;
    private static final int STEPS = 12;
    private static final int KINDS = 12;
    private static final int RANDOM_INTENTS = 40;

    static Stream<Function<IpFamily, EmptyPolicy>> policies() {
        return Stream.of(
                _ -> new EmptyPolicy.Drop(),
                _ -> new EmptyPolicy.Reject(),
                _ -> new EmptyPolicy.FailOpen(),
                EmptyPoolFixture::fallback,
                _ -> new EmptyPolicy.Withdraw());
    }

    @ParameterizedTest
    @MethodSource("policies")
    void theFlowsOfDifferentPoolsAreTheWholeDifference(Function<IpFamily, EmptyPolicy> policy) {
        int scoped = 0;
        int whole = 0;
        for (int seed = 0; seed < WALKS; seed++) {
            var random = new Random(seed);
            SwitchIntent before = EmptyPoolFixture.serving(policy);
            SwitchIntent after = before;
            for (int step = 0; step < STEPS; step++) {
                after = changed(after, random);
                if (assertScopeIsComplete(before, after, "seed %d, step %d".formatted(seed, step))) {
                    scoped++;
                } else {
                    whole++;
                }
                if (random.nextInt(3) == 0) {
                    before = after;
                }
            }
        }
        assertTrue(scoped > WALKS && whole > WALKS, "%d scoped, %d whole".formatted(scoped, whole));
    }

    @Test
    void addingOrRemovingAPoolOrAMemberChangesOnlyThatPoolAndTheSharedFlows() {
        int scoped = 0;
        for (SwitchIntent intent : PipelineDocumentTest.INTENTS) {
            for (ServedPool pool : intent.pools()) {
                ServedPool smaller = pool.with(pool.members().stream().skip(1).toList());
                for (SwitchIntent other : List.of(
                        with(intent, intent.pools().indexOf(pool), smaller),
                        with(
                                intent,
                                intent.pools().stream()
                                        .filter(kept -> kept.id() != pool.id())
                                        .toList()))) {
                    boolean hasScope = assertScopeIsComplete(intent, other, "pool " + pool.id());
                    assertEquals(hasScope, assertScopeIsComplete(other, intent, "pool " + pool.id()));
                    scoped += hasScope ? 1 : 0;
                }
            }
        }
        assertTrue(scoped > PipelineDocumentTest.INTENTS.size());
    }

    @Test
    void theFlowsOfChangedVipsAreTheWholeDifference() {
        int scoped = 0;
        int pairs = 0;
        for (int seed = 0; seed < RANDOM_INTENTS; seed++) {
            var random = new Random(seed);
            SwitchIntent intent = RandomIntents.of(seed);
            for (int variant = 0; variant < 4; variant++) {
                SwitchIntent one = variant % 2 == 0 ? intent : withChangedVip(intent, random);
                SwitchIntent other = withChangedVip(intent, random);
                if (isValid(one) && isValid(other)) {
                    pairs += 2;
                    scoped += assertScopeIsComplete(one, other, "seed " + seed) ? 1 : 0;
                    scoped += assertScopeIsComplete(other, one, "seed " + seed) ? 1 : 0;
                }
            }
        }
        assertTrue(scoped > pairs * 3 / 4, "%d of %d".formatted(scoped, pairs));
    }

    @ParameterizedTest
    @EnumSource(names = {"SOURCE_NAT", "DIRECT"})
    void aNewVipBuildsAsFewFlowsBesideAThousandAsBesideAHundred(Forwarding mode) {
        List<Integer> built = Stream.of(100, 1_000)
                .map(vips -> {
                    SwitchIntent before = LabIntent.withVips(vips, mode);
                    SwitchIntent after = LabIntent.withVips(vips + 1, mode);
                    var difference = new VipDifference(before, after, PoolDifference.between(before, after));
                    return Pipeline.flowSet(difference.before()).size()
                            + Pipeline.flowSet(difference.after()).size();
                })
                .toList();

        assertEquals(built.getFirst(), built.getLast());
    }

    private static boolean isValid(SwitchIntent intent) {
        try {
            return !Pipeline.flowSet(intent).isEmpty();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static SwitchIntent withChangedVip(SwitchIntent intent, Random random) {
        if (intent.listeners().isEmpty()) {
            return intent;
        }
        List<ServedListener> listeners = new ArrayList<>(intent.listeners());
        int at = random.nextInt(listeners.size());
        ServedListener listener = listeners.get(at);
        ServedPool pool = intent.pools().get(random.nextInt(intent.pools().size()));
        switch (random.nextInt(9)) {
            case 0 -> listeners.remove(at);
            case 1 ->
                listeners.set(
                        at,
                        random.nextBoolean()
                                ? listener.withConnectionRate(listener.connectionRate() == 0 ? 10 : 0)
                                : listener.withClientRate(listener.clientRate() == 0 ? 10 : 0));
            case 2 ->
                listeners.set(
                        at,
                        TestIntents.listener(listener.id(), pool.id(), listener.vip(), listener.traffic())
                                .with(pool.forwarding()));
            case 3 -> {
                listeners.removeIf(other -> other.vip().equals(listener.vip()));
                return withSegments(intent.withListeners(listeners), segment -> {
                    var vips = new TreeMap<>(segment.vips());
                    vips.remove(listener.vip());
                    return segment.withVips(vips);
                });
            }
            case 4 -> {
                return withSegments(intent, segment -> {
                    var vips = new TreeMap<>(segment.vips());
                    vips.computeIfPresent(listener.vip(), (_, old) -> new SegmentVip(!old.owner(), old.revision() + 1));
                    return segment.withVips(vips);
                });
            }
            case 5 -> {
                var fragments = new TreeSet<>(intent.fragments());
                if (!fragments.remove(listener.id())) {
                    fragments.add(listener.id());
                }
                return intent.withFragments(fragments);
            }
            case 6 -> {
                return random.nextBoolean()
                        ? intent.withFilters(SourceFilters.NONE)
                        : withSegments(intent.withProbes(Optional.empty()), it -> it.withYielded(new TreeSet<>()));
            }
            case 7 -> {
                listeners.removeIf(other -> other.reaches(pool.id()));
                return intent.with(
                        listeners,
                        intent.pools().stream()
                                .filter(kept -> kept.id() != pool.id())
                                .toList());
            }
            default -> {
                return with(
                        intent,
                        intent.pools().indexOf(pool),
                        random.nextBoolean()
                                ? pool.with(pool.members().stream().skip(1).toList())
                                : pool.with(
                                        List.of(Forwarding.values()).get(random.nextInt(Forwarding.values().length))));
            }
        }
        return intent.withListeners(listeners);
    }

    private static SwitchIntent withSegments(SwitchIntent intent, UnaryOperator<SegmentPort> change) {
        var segments = new TreeMap<>(intent.segments());
        segments.replaceAll((_, segment) -> change.apply(segment));
        return intent.withSegments(segments);
    }

    /** Returns false if the change has no scope, so that all flows are compared. */
    private static boolean assertScopeIsComplete(SwitchIntent before, SwitchIntent after, String where) {
        Optional<ComparisonScope> found = ComparisonScope.between(before, after);
        found.ifPresent(scope -> {
            FlowSet installed = Pipeline.flowSet(before);
            assertEquals(
                    of(after, scope.pools()),
                    Pipeline.flowSet(after, scope.pools()).sorted().mapped(InstalledFlow::flow),
                    where);
            assertEquals(
                    FlowDelta.between(byKey(Pipeline.flows(before)), Pipeline.flows(after)),
                    FlowDelta.between(scope.select(installed), scope.desired(after)),
                    where);
            assertTrue(scope.appliesTo(installed), where);
            assertTrue(scope.covers(installed, Pipeline.flowSet(after)), where);
            IntPredicate outside = pool -> !scope.touchedPools().contains(pool);
            assertEquals(SlotFunctions.groups(before, outside), SlotFunctions.groups(after, outside), where);
        });
        return found.isPresent();
    }

    private static SortedMap<FlowKey, Flow> of(SwitchIntent intent, SortedSet<Integer> pools) {
        SortedMap<FlowKey, Flow> flows = byKey(Pipeline.flows(intent));
        flows.values().removeIf(flow -> !pools.contains(Cookie.pool(flow.cookie())));
        return flows;
    }

    private static SortedMap<FlowKey, Flow> byKey(List<Flow> flows) {
        SortedMap<FlowKey, Flow> byKey = new TreeMap<>();
        flows.forEach(flow -> byKey.put(flow.key(), flow));
        return byKey;
    }

    private static SwitchIntent changed(SwitchIntent intent, Random random) {
        int at = random.nextInt(intent.pools().size());
        ServedPool pool = intent.pools().get(at);
        int index = random.nextInt(pool.members().size());
        ServedMember member = pool.members().get(index);
        return switch (random.nextInt(KINDS)) {
            case 0 ->
                with(
                        intent,
                        at,
                        with(
                                pool,
                                index,
                                mac(
                                        member,
                                        Optional.of(
                                                MacAddress.parse("02:00:00:00:bb:0%d".formatted(random.nextInt(9)))))));
            case 1 -> with(intent, at, with(pool, index, mac(member, Optional.empty())));
            case 2, 3 ->
                with(
                        intent,
                        at,
                        with(pool, table(pool.table(), index, random.nextInt(2)), pool.failOpen(), pool.status()));
            case 4 -> with(intent, at, with(pool, pool.table(), pool.failOpen(), PoolStatus.EMPTY));
            case 5 -> with(intent, at, with(pool, pool.table(), pool.failOpen(), PoolStatus.SERVING));
            case 6 ->
                with(
                        intent,
                        at,
                        with(
                                pool,
                                pool.table(),
                                pool.failOpen().isPresent() ? Optional.empty() : Optional.of(pool.table()),
                                pool.status()));
            case 7 ->
                with(
                        intent,
                        at,
                        with(
                                pool,
                                index,
                                new ServedMember(
                                        member.id(),
                                        other(member.address()),
                                        member.port(),
                                        member.segment(),
                                        member.mac())));
            case 8 -> {
                SortedMap<IpFamily, MacAddress> hops = new TreeMap<>(intent.nextHops());
                hops.put(IpFamily.IPV4, MacAddress.parse("02:00:00:00:cc:0%d".formatted(random.nextInt(9))));
                yield new SwitchIntent(
                        intent.uplink(),
                        hops,
                        intent.segments(),
                        intent.listeners(),
                        intent.pools(),
                        intent.routers(),
                        intent.slotFunction(),
                        DatapathType.NETDEV);
            }
            case 9 ->
                intent.withSlotFunction(
                        List.of(SlotFunction.values()).get(random.nextInt(SlotFunction.values().length)));
            case 10 -> {
                List<ServedListener> listeners = new ArrayList<>(intent.listeners());
                if (listeners.size() > 1) {
                    listeners.remove(random.nextInt(listeners.size()));
                }
                yield new SwitchIntent(
                        intent.uplink(),
                        intent.nextHops(),
                        intent.segments(),
                        listeners,
                        intent.pools(),
                        intent.routers(),
                        intent.slotFunction(),
                        DatapathType.NETDEV);
            }
            default -> {
                List<ServedPool> pools = new ArrayList<>(intent.pools());
                if (pools.size() > 2) {
                    pools.remove(at);
                }
                yield with(intent, pools);
            }
        };
    }

    private static IpAddress other(IpAddress address) {
        String text = address.toString();
        return IpAddress.parse(text.substring(0, text.length() - 1) + (text.endsWith("9") ? "8" : "9"));
    }

    private static ServedMember mac(ServedMember member, Optional<MacAddress> mac) {
        return new ServedMember(member.id(), member.address(), member.port(), member.segment(), mac);
    }

    private static SlotTable table(SlotTable table, int index, int weight) {
        PoolDefinition all = table.definition();
        List<TableMember> members = new ArrayList<>(all.members());
        members.set(index % members.size(), members.get(index % members.size()).withEffective(weight));
        return SlotTable.build(new PoolDefinition(all.version(), all.poolId(), all.slots(), members));
    }

    private static ServedPool with(
            ServedPool pool, SlotTable table, Optional<SlotTable> failOpen, PoolStatus poolStatus) {
        return new ServedPool(
                pool.id(), pool.generation() + 1, table.digest(), table, pool.members(), failOpen, poolStatus);
    }

    private static ServedPool with(ServedPool pool, int index, ServedMember member) {
        List<ServedMember> members = new ArrayList<>(pool.members());
        members.set(index, member);
        return pool.with(members);
    }

    private static SwitchIntent with(SwitchIntent intent, int at, ServedPool pool) {
        List<ServedPool> pools = new ArrayList<>(intent.pools());
        pools.set(at, pool);
        return with(intent, pools);
    }

    private static SwitchIntent with(SwitchIntent intent, List<ServedPool> pools) {
        return intent.withPools(pools);
    }
}
