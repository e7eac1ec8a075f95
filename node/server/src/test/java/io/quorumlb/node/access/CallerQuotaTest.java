package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import org.junit.jupiter.api.Test;

/** Tests the quotas on a resource of 100 units. */
class CallerQuotaTest {
    private final CallerQuota shares = new CallerQuota(100);

    private static Caller caller(String name, Role role) {
        return new Caller(name, role, "127.0.0.1:4000");
    }

    @Test
    void capacityIsReservedForAdministrators() {
        assertTrue(shares.tryAcquire(caller("v1", Role.VIEWER), 25));
        assertFalse(shares.tryAcquire(caller("v1", Role.VIEWER), 1));
        assertTrue(shares.tryAcquire(caller("v2", Role.VIEWER), 25));
        assertFalse(shares.tryAcquire(caller("v3", Role.VIEWER), 1));
        assertTrue(shares.tryAcquire(caller("o1", Role.OPERATOR), 25));
        assertFalse(shares.tryAcquire(caller("o2", Role.OPERATOR), 1));
        assertTrue(shares.tryAcquire(caller("a1", Role.ADMIN), 25));
        assertFalse(shares.tryAcquire(caller("a2", Role.ADMIN), 1));
        shares.release(caller("v1", Role.VIEWER), 25);
        assertTrue(shares.tryAcquire(caller("v3", Role.VIEWER), 25));
    }

    @Test
    void anonymousCallersGetAQuotaPerAddress() {
        assertTrue(shares.tryAcquire(new Caller("anyone", Role.ADMIN, "10.0.0.1:1000"), 50));
        assertFalse(shares.tryAcquire(new Caller("anyone", Role.ADMIN, "10.0.0.1:1001"), 1));
        assertTrue(shares.tryAcquire(new Caller("anyone", Role.ADMIN, "10.0.0.2:1000"), 50));
    }
}
