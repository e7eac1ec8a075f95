package io.quorumlb.node.api.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Context;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RoleThreadsTest {
    private static final Optional<Caller> VIEWER = Optional.of(new Caller("vera", Role.VIEWER, ""));
    private static final Optional<Caller> ADMIN = Optional.of(new Caller("anna", Role.ADMIN, ""));

    private final RoleThreads threads = new RoleThreads("test-");

    @Test
    void viewersWorkDoesNotBlockAnAdministrator() throws Exception {
        var begun = new CountDownLatch(1);
        var over = new CompletableFuture<String>();
        var answer = new CompletableFuture<String>();
        Thread viewer = Thread.ofPlatform().start(() -> {
            try {
                answer.complete(threads.compute(VIEWER, () -> {
                    begun.countDown();
                    return over.get();
                }));
            } catch (InterruptedException e) {
                answer.completeExceptionally(e);
            }
        });
        begun.await();
        assertEquals("served", threads.compute(ADMIN, () -> "served"));
        over.complete("late");
        assertEquals("late", answer.get(Await.HANG.toSeconds(), TimeUnit.SECONDS));
        viewer.join();
    }

    /** The kernel says how nice the computing thread is. */
    @Test
    void computationYieldsToTheRestOfTheNode() throws Exception {
        String stat = threads.compute(VIEWER, () -> Files.readString(Path.of("/proc/thread-self/stat")));
        // The name, in brackets, may have spaces in it; state is the first field behind it, nice the seventeenth.
        String nice = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16];
        assertEquals("10", nice, stat);
    }

    @Test
    void cancelledCallIsNotComputed() {
        Context.CancellableContext call = Context.current().withCancellation();
        call.cancel(null);
        Context before = call.attach();
        try {
            var refused = assertThrows(
                    StatusRuntimeException.class,
                    () -> threads.compute(VIEWER, () -> {
                        throw new AssertionError("computed");
                    }));
            assertEquals(Code.CANCELLED, refused.getStatus().getCode());
        } finally {
            call.detach(before);
        }
    }
}
