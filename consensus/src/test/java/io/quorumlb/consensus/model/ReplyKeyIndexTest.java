package io.quorumlb.consensus.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyKeyIndexTest {
    private static Member member(int id, int port) {
        return new Member(id, 1, 1, "m" + id, MemberKey.parse("10.20.0.1:" + port), 1, AdminState.ENABLED);
    }

    private static Listener listener(int id, Traffic traffic) {
        return TestObjects.listener(id, "l" + id, IpAddress.parse("10.99.0." + id), traffic, 1);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void ambiguousKeysAreFoundInKeyOrder(long seed) {
        var random = new Random(seed);
        List<ReplyKey> keys = new ArrayList<>();
        var replies = new ReplyKeyIndex();
        for (int i = 1; i <= 200; i++) {
            int port = 1 + random.nextInt(300);
            Protocol protocol = random.nextBoolean() ? Protocol.TCP : Protocol.UDP;
            Traffic traffic = random.nextInt(4) == 0
                    ? Traffic.range(protocol, port, port + random.nextInt(40))
                    : Traffic.port(protocol, port);
            var key = new ReplyKey(listener(i, traffic), member(i, 1 + random.nextInt(300)));
            keys.add(key);
            replies.add(key);
        }
        keys.forEach(key -> assertEquals(
                keys.stream()
                        .filter(other -> !other.equals(key) && key.overlaps(other))
                        .toList(),
                replies.overlapping(key)));
    }

    /** Each compared with each other one, this would take minutes. */
    @Test
    void oneHostMayHaveAMemberOnEachPort() {
        SortedMap<Integer, Member> members = new TreeMap<>();
        for (int port = 1; port < 60_000; port++) {
            members.put(port, member(port, port));
        }
        SortedMap<Integer, Listener> listeners = new TreeMap<>(Map.of(1, listener(1, Traffic.port(Protocol.TCP, 80))));
        var model = new Model(new TreeMap<>(), new TreeMap<>(), members, listeners);
        assertEquals(Optional.empty(), ReplyKey.findConflict(model, _ -> true, ReplyKey.SHARING_MAX, () -> {}));
    }
}
