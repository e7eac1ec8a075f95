package io.quorumlb.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a port for peers with a limit of four, two per address. The connection "b1" is from port 1 of host b. */
class ConnectionQuotaTest {
    private final ConnectionQuota<String> quota = new ConnectionQuota<>(new ConnectionLimits(4, 2, true));

    private static InetSocketAddress address(String name) {
        return new InetSocketAddress(InetAddress.ofLiteral("192.0.2." + (int) name.charAt(0)), name.charAt(1));
    }

    private Optional<String> add(String name) {
        return quota.add(address(name), name);
    }

    private void establish(String... names) {
        for (String name : names) {
            assertEquals(Optional.empty(), add(name));
            assertEquals(Optional.of(name), quota.establish(address(name)));
        }
    }

    @Test
    void idleConnectionsFromAPeersAddressDoNotLockItOut() {
        establish("a1");
        assertEquals(Optional.empty(), add("a2"));
        assertEquals(Optional.of("a2"), add("a3"));
        assertEquals(Optional.empty(), quota.establish(address("a2")));
        assertEquals(Optional.of("a3"), quota.establish(address("a3")));
        assertEquals(Optional.of("a4"), add("a4"));
    }

    @Test
    void idleConnectionsFromManyAddressesDisplaceOnlyEachOther() {
        establish("a1", "a2");
        assertEquals(Optional.empty(), add("b1"));
        assertEquals(Optional.empty(), add("c1"));
        assertEquals(Optional.of("b1"), add("d1"));
        assertEquals(Optional.of("c1"), add("e1"));
    }

    @Test
    void addressWithTheMostHandshakesYieldsFirst() {
        for (String name : new String[] {"a1", "b1", "b2", "c1"}) {
            assertEquals(Optional.empty(), add(name));
        }
        assertEquals(Optional.of("b1"), add("d1"));
    }

    @Test
    void establishedConnectionsYieldOnlyToAnAddressWithFewer() {
        establish("a1", "a2", "b1", "c1");
        assertEquals(Optional.of("b2"), add("b2"));
        assertEquals(Optional.of("a1"), add("d1"));
    }

    @Test
    void lateCloseDoesNotFreeTheSuccessorOnTheSamePort() {
        assertEquals(Optional.empty(), quota.add(address("a1"), "earlier"));
        establish("a1", "a2");
        quota.remove(address("a1"), "earlier");
        assertEquals(Optional.of("a3"), add("a3"));
        quota.remove(address("a1"), "a1");
        assertEquals(Optional.empty(), add("a3"));
    }
}
