package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A bounded resource with quotas per caller and per role. All viewers together get half, with tenants five
 * eighths, with operators three quarters, and with deployers seven eighths, so that some is always left for an
 * administrator. Thread-safe.
 */
final class CallerQuota {
    private final long capacity;
    private final Map<String, Long> byCaller = new TreeMap<>();
    private final Map<Role, Long> byRole = new EnumMap<>(Role.class);

    CallerQuota(long capacity) {
        this.capacity = capacity;
    }

    /** Returns the quota of one caller with the role. */
    long callerLimit(Role role) {
        return role.covers(Role.OPERATOR) ? capacity / 2 : capacity / 4;
    }

    private long roleLimit(Role role) {
        return switch (role) {
            case VIEWER -> capacity / 2;
            case TENANT -> capacity / 8 * 5;
            case OPERATOR -> capacity / 4 * 3;
            case DEPLOYER -> capacity / 8 * 7;
            case ADMIN -> capacity;
        };
    }

    /** Acquires an amount for the caller. Returns false and acquires nothing if that would exceed a quota. */
    synchronized boolean tryAcquire(Caller caller, long amount) {
        long held = byCaller.getOrDefault(caller.quotaKey(), 0L);
        // A caller's first acquisition is exempt from its quota, or large requests could never be served.
        boolean tooMuch = held > 0 && held + amount > callerLimit(caller.role());
        if (tooMuch || heldUpTo(caller.role()) + amount > roleLimit(caller.role())) {
            return false;
        }
        byCaller.put(caller.quotaKey(), held + amount);
        byRole.merge(caller.role(), amount, Long::sum);
        return true;
    }

    /** Waits for one unit. Returns false on timeout. */
    synchronized boolean acquireOne(Caller caller, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!tryAcquire(caller, 1)) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            // One more millisecond, because wait(0) never times out.
            wait(TimeUnit.NANOSECONDS.toMillis(left) + 1);
        }
        return true;
    }

    /** Releases an amount that the caller acquired. */
    synchronized void release(Caller caller, long amount) {
        byCaller.computeIfPresent(caller.quotaKey(), (_, held) -> held > amount ? held - amount : null);
        byRole.merge(caller.role(), -amount, Long::sum);
        notifyAll();
    }

    private long heldUpTo(Role role) {
        return byRole.entrySet().stream()
                .filter(taken -> role.covers(taken.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
