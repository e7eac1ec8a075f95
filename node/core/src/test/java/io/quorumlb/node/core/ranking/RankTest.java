package io.quorumlb.node.core.ranking;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RankTest {
    private static final Kind SOME_OF_A = new Kind(Fitness.PARTIAL, Scope.POOL, 1);
    private static final Kind ALL_OF_A = new Kind(Fitness.BLOCKED, Scope.POOL, 1);
    private static final Kind SOME_OF_B = new Kind(Fitness.PARTIAL, Scope.POOL, 2);
    private static final Kind ROUTER = Kind.ofRouter(IpFamily.IPV4);
    private static final Kind NO_LOG = Kind.ofNode(Fitness.STALE);
    private static final Kind DEAD = Kind.ofNode(Fitness.GONE);

    private static Rank rank(Kind... kinds) {
        SortedMap<Kind, String> faults = new TreeMap<>();
        Stream.of(kinds).forEach(kind -> faults.put(kind, "test"));
        return new Rank(faults);
    }

    @Test
    void sharedFaultHidesNoOther() {
        assertFalse(rank(ROUTER).isBetterThan(rank(ROUTER)));
        assertTrue(rank(ROUTER).isBetterThan(rank(ROUTER, NO_LOG)));
        assertTrue(rank(ROUTER).isBetterThan(rank(ROUTER, SOME_OF_B)));
    }

    @Test
    void onePoolIsNotSacrificedForAnother() {
        assertFalse(rank(SOME_OF_B).isBetterThan(rank(SOME_OF_A, ALL_OF_A)));
        assertTrue(rank(SOME_OF_A).isBetterThan(rank(SOME_OF_A, ALL_OF_A)));
    }

    private static Rank banned(int percentOfA, int percentOfB) {
        var a = new Kind(Fitness.PARTIAL, Scope.PATH, 1);
        var b = new Kind(Fitness.PARTIAL, Scope.PATH, 2);
        return new Rank(rank(a, b).faults(), new TreeMap<>(Map.of(a, percentOfA, b, percentOfB)));
    }

    @Test
    void smallerBanWinsUnlessAnotherPoolLoses() {
        assertTrue(banned(25, 50).isBetterThan(banned(75, 50)));
        assertTrue(Rank.BEST_FIRST.compare(banned(25, 50), banned(75, 50)) < 0);
        assertFalse(banned(25, 50).isBetterThan(banned(25, 50)));
        assertFalse(banned(25, 60).isBetterThan(banned(75, 50)));
    }

    @Test
    void nodeWithoutMembersRelievesADeadNodeButNotAStaleOne() {
        assertTrue(rank(SOME_OF_A, ALL_OF_A).isBetterThan(rank(DEAD)));
        assertFalse(rank(SOME_OF_A, ALL_OF_A).isBetterThan(rank(NO_LOG)));
    }

    @Test
    void everyMoveAdvancesInTheTotalOrderSoNoneCanBeUndone() {
        List<Rank> ranks = new ArrayList<>(List.of(rank()));
        for (Kind kind : List.of(SOME_OF_A, ALL_OF_A, SOME_OF_B, ROUTER, NO_LOG, DEAD)) {
            List.copyOf(ranks).forEach(rank -> ranks.add(rank.with(kind, "test")));
        }
        for (Rank from : ranks) {
            ranks.stream()
                    .filter(to -> to.isBetterThan(from))
                    .forEach(to -> assertTrue(Rank.BEST_FIRST.compare(to, from) < 0, () -> from + " to " + to));
        }
    }
}
