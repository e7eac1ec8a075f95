package io.quorumlb.node.api;

import io.grpc.Context;
import io.quorumlb.consensus.machine.Authorship;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.node.access.AskedCall;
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
final class RoleThreads {
    private static final int TURNS = 64;

    private final Map<Role, ExecutorService> threads = new EnumMap<>(Role.class);
    private final List<Semaphore> turns =
            Stream.generate(() -> new Semaphore(1, true)).limit(TURNS).toList();

    /**
     * Creates the executors. Their threads start on demand.
     *
     * @param name prefix of the thread names
     */
    RoleThreads(String name) {
        for (Role role : Role.values()) {
            threads.put(role, CallThreads.yielding(name + role.word()));
        }
    }

    /**
     * Runs the work on the thread of the current caller's role and returns its result. Skips the work if the call is
     * cancelled first.
     */
    <T> T compute(Callable<T> work) throws InterruptedException {
        return compute(AskedCall.author().map(Authorship::caller), work);
    }

    /** Runs the work for the given caller. An unknown caller uses the administrators' thread. */
    <T> T compute(Optional<Caller> caller, Callable<T> work) throws InterruptedException {
        Semaphore turn =
                turns.get(Math.floorMod(caller.map(Caller::name).orElse("").hashCode(), TURNS));
        turn.acquire();
        try {
            Future<T> result = thread(caller).submit(Context.current().wrap(() -> {
                requireCaller();
                return work.call();
            }));
            return result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException("computation failed", e.getCause());
        } finally {
            turn.release();
        }
    }

    private ExecutorService thread(Optional<Caller> caller) {
        Role role = caller.map(Caller::role).orElse(Role.ADMIN);
        return Objects.requireNonNull(threads.get(role), "every role has a thread");
    }

    /**
     * Throws if the current call was cancelled or its deadline has passed. Long computations call this between steps.
     */
    static void requireCaller() {
        if (Context.current().isCancelled()) {
            throw Refusals.cancelled();
        }
    }
}
