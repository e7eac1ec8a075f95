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
 * Threads for what takes long to compute: one for each role, so that viewers keep no administrator waiting, and each gives way to
 * the rest of the node. Callers of one role take turns: who asks for much waits longest.
 */
final class RoleThreads {
    private static final int TURNS = 64;

    private final Map<Role, ExecutorService> threads = new EnumMap<>(Role.class);
    private final List<Semaphore> turns =
            Stream.generate(() -> new Semaphore(1, true)).limit(TURNS).toList();

    /**
     * Makes the threads; they start when they are needed.
     *
     * @param name what their names begin with
     */
    RoleThreads(String name) {
        for (Role role : Role.values()) {
            threads.put(role, CallThreads.yielding(name + role.word()));
        }
    }

    /** Returns what the work makes, computed on the thread of the caller's role; a caller that has gone by then gets nothing. */
    <T> T compute(Callable<T> work) throws InterruptedException {
        return compute(AskedCall.author().map(Authorship::caller), work);
    }

    /** Returns what the work makes for a caller; an unknown one is served like an administrator. */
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
            throw new IllegalStateException("computing failed", e.getCause());
        } finally {
            turn.release();
        }
    }

    private ExecutorService thread(Optional<Caller> caller) {
        Role role = caller.map(Caller::role).orElse(Role.ADMIN);
        return Objects.requireNonNull(threads.get(role), "every role has one");
    }

    /** Throws if the present call's caller has given up, or its time is over: work in parts asks between them. */
    static void requireCaller() {
        if (Context.current().isCancelled()) {
            throw Refusals.cancelled();
        }
    }
}
