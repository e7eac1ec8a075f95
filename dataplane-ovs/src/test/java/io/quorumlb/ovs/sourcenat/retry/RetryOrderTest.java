package io.quorumlb.ovs.sourcenat.retry;

import static io.quorumlb.net.IpFamily.IPV4;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatNatController;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryOrderTest {
    private static ServedPool pool(int... members) {
        return FlatFixture.pool(7, Forwarding.SOURCE_NAT, IPV4, 8080, members).withConnectAttempts(3);
    }

    private static RetryOrder order(ServedPool pool) {
        var listener = TestIntents.listener(1, 7, FlatFixture.vip(IPV4), Traffic.port(Protocol.TCP, 80));
        return new RetryOrder(new NatScope(new SourceNatRules(
                FlatFixture.intent(1, List.of(listener), List.of(pool)),
                FlatNatController.TIMEOUTS,
                new TreeMap<>(),
                true)));
    }

    private static List<Integer> remaining(RetryOrder order, int clientPort, Integer... tried) {
        var request = new Tuple(FlatFixture.client(IPV4), FlatFixture.vip(IPV4), Tuple.TCP, clientPort, 80);
        return order.remaining(request, List.of(tried)).stream()
                .map(Route::member)
                .toList();
    }

    @Test
    void failedMembersClientsSpreadOverTheOthers() {
        RetryOrder order = order(pool(1, 2, 3));

        Map<List<Integer>, Long> orders = IntStream.range(20_000, 21_000)
                .mapToObj(port -> remaining(order, port, 71))
                .collect(Collectors.groupingBy(members -> members, Collectors.counting()));

        assertEquals(Set.of(List.of(72, 73), List.of(73, 72)), orders.keySet());
        assertTrue(orders.values().stream().allMatch(count -> count > 350), orders.toString());
    }

    @Test
    void attemptsIncludeTheFirstMemberEvenIfItHasLeftTheTable() {
        assertEquals(2, remaining(order(pool(1, 2, 3)), 20_000, 79).size());
        assertEquals(List.of(), remaining(order(pool(1, 2, 3).withConnectAttempts(2)), 20_000, 71, 72));
    }

    @Test
    void memberWithoutSlotsIsNotTried() {
        assertEquals(List.of(72), remaining(order(pool(1, 2).with(pool(1, 2, 3).members())), 20_000, 71));
    }

    @Test
    void poolThatPromisesOneMemberRetriesNothing() {
        var affinity = new ClientAffinity(Duration.ofMinutes(5), new TreeSet<>(List.of(71, 72)));
        for (ServedPool pool :
                List.of(pool(1), pool(1, 2).asSinglePrimary(), pool(1, 2).with(PoolTracking.IDLE.with(affinity)))) {
            assertFalse(order(pool).isInUse());
            assertEquals(List.of(), remaining(order(pool), 20_000, 71));
        }
    }
}
