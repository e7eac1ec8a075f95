package io.quorumlb.node.access;

import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.model.Role;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;

/** Limits concurrent calls per role, so that viewers cannot make an administrator wait. */
public final class RolePermits {
    private final Map<Role, Semaphore> permits = new EnumMap<>(Role.class);

    /** Creates the given number of permits for each role. */
    public RolePermits(int permitsPerRole) {
        for (Role role : Role.values()) {
            permits.put(role, new Semaphore(permitsPerRole, true));
        }
    }

    /**
     * Acquires a permit of the current caller's role, or of admin outside an authenticated call. The caller must
     * release it.
     */
    public Semaphore acquire() throws InterruptedException {
        Role role = CallContext.author()
                .map(AuditInfo::caller)
                .map(caller -> caller.role())
                .orElse(Role.ADMIN);
        Semaphore permit = Objects.requireNonNull(permits.get(role), "every role has a semaphore");
        permit.acquire();
        return permit;
    }
}
