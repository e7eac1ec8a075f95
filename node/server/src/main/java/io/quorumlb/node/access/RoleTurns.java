package io.quorumlb.node.access;

import io.quorumlb.consensus.machine.Authorship;
import io.quorumlb.consensus.model.Role;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;

/** How many calls of one role are answered at once: however many viewers ask, an administrator waits for none of them. */
public final class RoleTurns {
    private final Map<Role, Semaphore> turns = new EnumMap<>(Role.class);

    /** Makes so many turns for each role. */
    public RoleTurns(int atOnce) {
        for (Role role : Role.values()) {
            turns.put(role, new Semaphore(atOnce, true));
        }
    }

    /** Waits for a turn of the present call's role; who is unknown is served like an administrator. The caller gives it back. */
    public Semaphore acquire() throws InterruptedException {
        Role role = AskedCall.author()
                .map(Authorship::caller)
                .map(caller -> caller.role())
                .orElse(Role.ADMIN);
        Semaphore turn = Objects.requireNonNull(turns.get(role), "every role has one");
        turn.acquire();
        return turn;
    }
}
