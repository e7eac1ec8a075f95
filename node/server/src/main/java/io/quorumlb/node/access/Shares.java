package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Something of which a node has only so much. No caller can take all of it, nor can all callers of one role: viewers together get
 * half, operators and viewers three quarters, so that there is always some left for an administrator. Safe from any thread.
 */
final class Shares {
    private final long all;
    private final Map<String, Long> byCaller = new TreeMap<>();
    private final Map<Role, Long> byRole = new EnumMap<>(Role.class);

    Shares(long all) {
        this.all = all;
    }

    /** Returns how much one caller of the role may have. */
    long most(Role role) {
        return role == Role.VIEWER ? all / 4 : all / 2;
    }

    private long mostTogether(Role role) {
        return switch (role) {
            case VIEWER -> all / 2;
            case OPERATOR -> all / 4 * 3;
            case ADMIN -> all;
        };
    }

    /** Takes an amount for the caller; returns false, and takes nothing, if that is more than its share. */
    synchronized boolean take(Caller caller, long amount) {
        long own = byCaller.getOrDefault(who(caller), 0L);
        // The first may be of any size, else some could never be served.
        boolean tooMuch = own > 0 && own + amount > most(caller.role());
        if (tooMuch || takenUpTo(caller.role()) + amount > mostTogether(caller.role())) {
            return false;
        }
        byCaller.put(who(caller), own + amount);
        byRole.merge(caller.role(), amount, Long::sum);
        return true;
    }

    /** Takes one for the caller as soon as there is one for it; returns false if there was none in time. */
    synchronized boolean awaitOne(Caller caller, Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!take(caller, 1)) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            // A millisecond more, since zero would wait for ever.
            wait(TimeUnit.NANOSECONDS.toMillis(left) + 1);
        }
        return true;
    }

    /** Gives back what the caller had taken. */
    synchronized void give(Caller caller, long amount) {
        byCaller.computeIfPresent(who(caller), (_, own) -> own > amount ? own - amount : null);
        byRole.merge(caller.role(), -amount, Long::sum);
        notifyAll();
    }

    private long takenUpTo(Role role) {
        return byRole.entrySet().stream()
                .filter(taken -> role.covers(taken.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Where access is open all callers have one name: they are told apart by where they are. */
    private static String who(Caller caller) {
        String address = caller.address();
        int port = address.lastIndexOf(':');
        return caller.role() == Role.ADMIN
                ? caller.name() + " " + (port < 0 ? address : address.substring(0, port))
                : caller.name();
    }
}
