package io.quorumlb.node.api.call;

import io.grpc.Context;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.connection.CallThreads;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Runs expensive computations on one low-priority thread per role, so that viewers cannot delay administrators. Each
 * caller has at most one task queued, so a caller with many requests delays mainly itself.
 */
public final class RoleThreads {
    private static final int LOCK_STRIPES = 64;

    private final Map<Role, ExecutorService> threads = new EnumMap<>(Role.class);
    private final List<Semaphore> callerLocks =
            Stream.generate(() -> new Semaphore(1, true)).limit(LOCK_STRIPES).toList();

    /**
     * Creates the executors. Their threads start on demand.
     *
     * @param name prefix of the thread names
     */
    public RoleThreads(String name) {
        for (Role role : Role.values()) {
            threads.put(role, CallThreads.lowPriority(name + role.displayName()));
        }
    }

    /**
     * Runs the work on the thread of the current caller's role and returns its result. Skips the work if the call is
     * cancelled first.
     */
    public <T> T compute(Callable<T> work) throws InterruptedException {
        return compute(CallContext.author().map(AuditInfo::caller), work);
    }

    /** Runs the work for the given caller. An unknown caller uses the administrators' thread. */
    public <T> T compute(Optional<Caller> caller, Callable<T> work) throws InterruptedException {
        Semaphore lock = callerLocks.get(
                Math.floorMod(caller.map(Caller::name).orElse("").hashCode(), LOCK_STRIPES));
        lock.acquire();
        try {
            Future<T> result = thread(caller).submit(Context.current().wrap(() -> {
                throwIfCancelled();
                return work.call();
            }));
            return result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException("computation failed", e.getCause());
        } finally {
            lock.release();
        }
    }

    private ExecutorService thread(Optional<Caller> caller) {
        Role role = caller.map(Caller::role).orElse(Role.ADMIN);
        return Objects.requireNonNull(threads.get(role), "every role has a thread");
    }

    /**
     * Throws if the current call was cancelled or its deadline has passed. Long computations call this between steps.
     */
    public static void throwIfCancelled() {
        if (Context.current().isCancelled()) {
            throw ApiErrors.cancelled();
        }
    }
}
