package io.quorumlb.ovs.sourcenat.count;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.count.ConnectionLedger.Group;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionLedgerTest {
    private static final IpAddress SOURCE = IpAddress.parse("192.0.2.14");

    /** The rounds alternate between large and small, so that the table grows and shrinks. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void countsEqualThoseOfAMap(long seed) {
        var random = new SplittableRandom(seed);
        var ledger = new ConnectionLedger(seed);
        Map<Tuple, Group> expected = new HashMap<>();
        for (int round = 0; round < 12; round++) {
            Set<Tuple> confirmed = new HashSet<>();
            ledger.startListing();
            for (int step = round % 3 == 2 ? 40 : 6000; step > 0; step--) {
                Tuple request = request(random.nextInt(4000));
                assertEquals(Optional.ofNullable(expected.get(request)), ledger.groupOf(request));
                if (random.nextInt(4) == 0) {
                    ledger.remove(request);
                    expected.remove(request);
                } else {
                    var group = new Group(1 + random.nextInt(2), round % 2 == 0 ? 1 : 1 + random.nextInt(50), SOURCE);
                    ledger.put(request, group);
                    expected.put(request, group);
                    confirmed.add(request);
                }
            }
            assertCounts(expected, ledger);
            ledger.finishListing();
            expected.keySet().retainAll(confirmed);
            assertCounts(expected, ledger);
        }
    }

    private static void assertCounts(Map<Tuple, Group> connections, ConnectionLedger ledger) {
        Map<Group, Integer> expected = new HashMap<>();
        connections.values().forEach(group -> expected.merge(group, 1, Integer::sum));
        Map<Group, Integer> actual = new HashMap<>();
        ledger.forEach(actual::put);
        assertEquals(expected, actual);
    }

    private static Tuple request(int number) {
        int host = number / 40;
        return number % 2 == 0
                ? new Tuple(new Ipv4Address(host), new Ipv4Address(1), Tuple.TCP, number % 40, 80)
                : new Tuple(new Ipv6Address(1L << 61, host), new Ipv6Address(1L << 61, 1), Tuple.UDP, number % 40, 80);
    }
}
