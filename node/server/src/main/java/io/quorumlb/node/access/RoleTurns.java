package io.quorumlb.node.access;

import io.quorumlb.consensus.machine.Authorship;
import io.quorumlb.consensus.model.Role;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;

/** Limits concurrent calls per role, so that viewers cannot make an administrator wait. */
public final class RoleTurns {
    private final Map<Role, Semaphore> turns = new EnumMap<>(Role.class);

    /** Creates the given number of permits for each role. */
    public RoleTurns(int atOnce) {
        for (Role role : Role.values()) {
            turns.put(role, new Semaphore(atOnce, true));
        }
    }

    /**
     * Acquires a permit of the current caller's role, or of admin outside an authenticated call. The caller must
     * release it.
     */
    public Semaphore acquire() throws InterruptedException {
        Role role = AskedCall.author()
                .map(Authorship::caller)
                .map(caller -> caller.role())
                .orElse(Role.ADMIN);
        Semaphore turn = Objects.requireNonNull(turns.get(role), "every role has a semaphore");
        turn.acquire();
        return turn;
    }
}
