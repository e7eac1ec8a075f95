package io.quorumlb.testing;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;

/** A network namespace that is deleted on close. Packets leave it only through links that a test adds. */
public final class Namespace implements AutoCloseable {
    /** Test classes run concurrently in one process, and may use the same role. */
    private static final AtomicInteger CREATED = new AtomicInteger();

    private final String name;

    /**
     * Creates the namespace, which needs root.
     *
     * @param role a short word for error messages
     */
    public Namespace(String role) {
        Prerequisites.program("ip");
        Prerequisites.root();
        name = "qlb-" + ProcessHandle.current().pid() + "-" + CREATED.incrementAndGet() + "-" + role;
        OvsTools.run(List.of("ip", "netns", "add", name));
        ip("link", "set", "lo", "up");
        // Inherited from a machine that runs containers, it would make the kernel forward what the switch should.
        run("sysctl", "-qw", "net.ipv4.ip_forward=0", "net.ipv4.conf.all.rp_filter=0");
    }

    /** Returns a command as it must be started to run inside. */
    public List<String> inside(String... command) {
        var whole = new ArrayList<>(List.of("ip", "netns", "exec", name));
        whole.addAll(List.of(command));
        return whole;
    }

    /** Runs a command inside to its end and returns what it wrote; it must succeed. */
    public String run(String... command) {
        return OvsTools.run(inside(command));
    }

    /** Runs code of this process inside, on a thread of its own. Sockets that it opens belong to the namespace. */
    public <T> T call(Callable<T> work) {
        var task = new FutureTask<T>(() -> {
            enter();
            return work.call();
        });
        Thread.ofPlatform().name(name).start(task);
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new AssertionError("in " + name + ": " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Moves the calling thread into the namespace. */
    private void enter() {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) function("open", ValueLayout.ADDRESS, ValueLayout.JAVA_INT)
                    .invokeExact(arena.allocateFrom("/run/netns/" + name), 0);
            int result = (int) function("setns", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT)
                    .invokeExact(descriptor, 0);
            var _ = (int) function("close", ValueLayout.JAVA_INT).invokeExact(descriptor);
            Assertions.assertEquals(0, result, "setns");
        } catch (Throwable e) {
            throw new AssertionError("cannot enter " + name, e);
        }
    }

    private static MethodHandle function(String name, ValueLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
    }

    /** Runs {@code ip} inside. */
    public String ip(String... arguments) {
        var command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        return run(command.toArray(String[]::new));
    }

    /** Connects an interface of this namespace with one of another; both are down and speak no IPv6 of their own accord. */
    public void connect(String here, Namespace other, String there) {
        ip("link", "add", here, "type", "veth", "peer", "name", there, "netns", other.name);
        ip("link", "set", here, "addrgenmode", "none");
        other.ip("link", "set", there, "addrgenmode", "none");
    }

    @Override
    public void close() {
        OvsTools.run(List.of("ip", "netns", "del", name));
    }
}
