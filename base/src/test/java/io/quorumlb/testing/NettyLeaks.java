package io.quorumlb.testing;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test run in which a Netty buffer became unreachable without being released. JUnit loads this extension in
 * every module. The failure shows where each buffer was allocated; {@code -Dio.netty.leakDetection.level=paranoid} adds
 * the handlers that it passed.
 *
 * <p>Netty's own detector tracks every buffer, and a garbage collection at the end of the run reveals the leaked ones.
 * A buffer that is still in use is therefore never reported. {@code LeakPresenceDetector} would report those of shared
 * fixtures and stopping threads, and Ratis' shaded Netty lacks it. Reflection serves both copies with the same code.
 */
public final class NettyLeaks implements BeforeAllCallback {
    private static final Queue<String> REPORTED = new ConcurrentLinkedQueue<>();

    /** For each copy of Netty on the class path, its weak references to the unreleased buffers. */
    private static final List<Set<?>> UNRELEASED = Stream.of("io.netty", "org.apache.ratis.thirdparty.io.netty")
            .<Set<?>>flatMap(netty -> install(netty).stream())
            .toList();

    @Override
    public void beforeAll(ExtensionContext context) {
        // JUnit closes the values of the root store after the last test.
        var _ = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(NettyLeaks.class, _ ->
                (AutoCloseable) NettyLeaks::check);
    }

    private static Optional<Set<?>> install(String netty) {
        if (NettyLeaks.class.getResource("/" + netty.replace('.', '/') + "/buffer/AbstractByteBuf.class") == null) {
            return Optional.empty();
        }
        System.setProperty(netty + ".leakDetection.samplingInterval", "1");
        // Saves a stack trace per release.
        System.setProperty(netty + ".leakDetection.trackClose", "false");
        try {
            Class<?> detectorType = Class.forName(netty + ".util.ResourceLeakDetector");
            Class<?> listenerType = Class.forName(netty + ".util.ResourceLeakDetector$LeakListener");
            Object detector = field(Class.forName(netty + ".buffer.AbstractByteBuf"), "leakDetector")
                    .get(null);
            if (field(detectorType, "samplingInterval").getInt(detector) != 1) {
                throw new IllegalStateException(netty + " was initialized before leak detection was set up");
            }
            Object listener = Proxy.newProxyInstance(
                    listenerType.getClassLoader(),
                    new Class<?>[] {listenerType},
                    (_, _, arguments) -> REPORTED.add(String.valueOf(arguments[1])));
            detectorType.getMethod("setLeakListener", listenerType).invoke(detector, listener);
            return Optional.of((Set<?>) field(detectorType, "allLeaks").get(detector));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the leak detector of " + netty + " has changed", e);
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Throws an {@link AssertionError} if a buffer has leaked since the last check. */
    public static void check() {
        if (UNRELEASED.stream().anyMatch(trackers -> !trackers.isEmpty())) {
            System.gc();
        }
        List<String> leaks = new ArrayList<>();
        // Netty itself would report these only at a later allocation.
        for (Set<?> trackers : UNRELEASED) {
            for (Object tracker : trackers.toArray()) {
                if (((Reference<?>) tracker).refersTo(null) && trackers.remove(tracker)) {
                    leaks.add(tracker.toString());
                }
            }
        }
        for (String leak = REPORTED.poll(); leak != null; leak = REPORTED.poll()) {
            leaks.add(leak);
        }
        if (!leaks.isEmpty()) {
            throw new AssertionError("%d Netty buffers were not released:%s"
                    .formatted(
                            leaks.size(),
                            String.join("", leaks.stream().distinct().toList())));
        }
    }
}
