package io.quorumlb.node.shell;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class NodeLoopTest {
    /** The machine sleeps: the JVM's own clock, and all that waits by it, knows nothing of that time. */
    @Test
    void hostSuspendCountsAsPause() throws InterruptedException {
        var slept = new AtomicLong();
        LongSupplier nanoTime = () -> System.nanoTime() + slept.get();
        BlockingQueue<NodeEffect> effects = new LinkedBlockingQueue<>();
        var watch = new StateWatch(NodeState.initial(settings(), new MonotonicTime(nanoTime.getAsLong())));
        Thread loop = Thread.ofPlatform().start(() -> {
            try {
                new NodeLoop(new Inbox(), watch, effects::add, _ -> {}, nanoTime).run();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            assertNotNull(effects.poll(Await.HANG.toSeconds(), TimeUnit.SECONDS), "it runs");
            slept.set(Duration.ofHours(8).toNanos());
            String logged = logged(effects, "node-paused");
            assertTrue(logged.startsWith("process paused for 288"), logged);
        } finally {
            loop.interrupt();
            loop.join();
        }
    }

    private static String logged(BlockingQueue<NodeEffect> effects, String code) throws InterruptedException {
        while (true) {
            NodeEffect next =
                    Objects.requireNonNull(effects.poll(Await.HANG.toSeconds(), TimeUnit.SECONDS), "nothing was said");
            if (next instanceof NodeEffect.LogEvent report && report.code().equals(code)) {
                return report.message();
            }
        }
    }

    private static NodeSettings settings() {
        var self = new NodeId("n1");
        var nextHops = new TreeMap<IpFamily, IpAddress>();
        nextHops.put(IpFamily.IPV4, IpAddress.parse("198.18.10.1"));
        return new NodeSettings(
                "lone",
                self,
                new TreeSet<>(List.of(self)),
                1,
                new Attachment("port", "own"),
                nextHops,
                new TreeMap<>());
    }
}
