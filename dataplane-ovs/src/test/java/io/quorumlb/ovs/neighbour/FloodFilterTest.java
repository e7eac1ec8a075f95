package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.socket.PacketSocket.Sender;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FloodFilterTest {
    private final FloodFilter filter = new FloodFilter();

    private static Sender sender(int mac, int address) {
        return new Sender(new MacAddress(mac), new Ipv4Address(address));
    }

    private void flood(Sender sender) {
        for (int i = 0; i < FloodFilter.FRAMES_PER_SECOND_MAX; i++) {
            var _ = filter.onFrame(sender, 0);
        }
    }

    @Test
    void slowRepeatsAndBurstsOfManyAddressesPass() {
        for (int i = 0; i < 500; i++) {
            assertFalse(filter.onFrame(sender(1, 1), Duration.ofMillis(100L * i).toNanos()));
        }
        for (int i = 0; i < 2500; i++) {
            assertFalse(filter.onFrame(sender(1, i % 500), 0));
        }
    }

    @Test
    void floodIsIgnoredForALimitedTime() {
        flood(sender(1, 1));
        assertFalse(filter.expire(FloodFilter.IGNORED_FOR.toNanos() - 1));
        assertEquals(List.of(sender(1, 1)), filter.ignored());
        assertTrue(filter.expire(FloodFilter.IGNORED_FOR.toNanos()));
        assertEquals(List.of(), filter.ignored());
    }

    @Test
    void moveOfItsAddressEndsTheFilterOfAHost() {
        flood(sender(1, 1));
        assertTrue(filter.onFrame(sender(2, 1), 0));
        assertEquals(List.of(), filter.ignored());
    }

    @Test
    void numberOfIgnoredHostsIsBounded() {
        for (int i = 0; i <= FloodFilter.IGNORED_MAX; i++) {
            flood(sender(i, i));
        }
        assertEquals(FloodFilter.IGNORED_MAX, filter.ignored().size());
    }
}
