package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import org.junit.jupiter.api.Test;

/** Tests the quotas on a resource of 100 units. */
class SharesTest {
    private final Shares shares = new Shares(100);

    private static Caller caller(String name, Role role) {
        return new Caller(name, role, "127.0.0.1:4000");
    }

    @Test
    void thereIsAlwaysSomeLeftForAnAdministrator() {
        assertTrue(shares.take(caller("v1", Role.VIEWER), 25));
        assertFalse(shares.take(caller("v1", Role.VIEWER), 1));
        assertTrue(shares.take(caller("v2", Role.VIEWER), 25));
        assertFalse(shares.take(caller("v3", Role.VIEWER), 1));
        assertTrue(shares.take(caller("o1", Role.OPERATOR), 25));
        assertFalse(shares.take(caller("o2", Role.OPERATOR), 1));
        assertTrue(shares.take(caller("a1", Role.ADMIN), 25));
        assertFalse(shares.take(caller("a2", Role.ADMIN), 1));
        shares.give(caller("v1", Role.VIEWER), 25);
        assertTrue(shares.take(caller("v3", Role.VIEWER), 25));
    }

    @Test
    void whereAllHaveOneNameAnAddressGetsAShare() {
        assertTrue(shares.take(new Caller("anyone", Role.ADMIN, "10.0.0.1:1000"), 50));
        assertFalse(shares.take(new Caller("anyone", Role.ADMIN, "10.0.0.1:1001"), 1));
        assertTrue(shares.take(new Caller("anyone", Role.ADMIN, "10.0.0.2:1000"), 50));
    }
}
