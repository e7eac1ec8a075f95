package io.quorumlb.node.probe;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import io.quorumlb.node.worker.Workers;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Closes probe connections in the background without a reset. Thread-safe.
 *
 * <p>The side that sends the first FIN keeps its port in TIME_WAIT for a minute, and Linux has 28,000 ephemeral ports
 * for all connections of the host. The member therefore gets a moment to close first, and the node's own first FINs are
 * rate-limited. Beyond the limit, and after a timeout, the connection is reset.
 */
final class GracefulCloser {
    /** With the rate of 100 per second: at most 8,000 ports in TIME_WAIT. */
    static final int FIN_BURST = 2000;

    private static final Duration FIN_PERIOD = Duration.ofMillis(10);
    private static final Duration SHUTDOWN_WAIT = Duration.ofMillis(200);
    private static final Duration FIN_WAIT = Duration.ofSeconds(1);
    private static final int CLOSING_MAX = 2000;

    private static final Executor THREADS = new Workers("probe-close-");

    private final Semaphore closing = new Semaphore(CLOSING_MAX);
    private final LongSupplier nanoTime;
    private TokenBucket fins;

    GracefulCloser(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.fins = new TokenBucket(new MonotonicTime(nanoTime.getAsLong()));
    }

    /**
     * Takes ownership of a channel whose close would send a reset, and returns immediately.
     *
     * @param shutdowns the shutdown steps of the connection's protocols, innermost first
     */
    void close(SocketChannel channel, PlainStream wire, List<ProtocolShutdown> shutdowns) throws IOException {
        if (wire.isExhausted() || !closing.tryAcquire()) {
            channel.close();
            return;
        }
        THREADS.execute(() -> {
            try (channel) {
                shutdowns.forEach(shutdown -> attempt(wire, shutdown));
                finish(channel, wire);
            } catch (IOException _) {
                // The result is already reported, and the channel is closed either way.
            } finally {
                closing.release();
            }
        });
    }

    private static void attempt(PlainStream wire, ProtocolShutdown shutdown) {
        wire.extend(Deadline.startingNow(SHUTDOWN_WAIT));
        try {
            shutdown.run();
        } catch (IOException _) {
            // The member keeps the connection open or is gone. The next layer still shuts down.
        }
    }

    private void finish(SocketChannel channel, PlainStream wire) throws IOException {
        if (wire.hasEnded() || takeFin()) {
            channel.setOption(StandardSocketOptions.SO_LINGER, -1);
            channel.shutdownOutput();
            wire.extend(Deadline.startingNow(FIN_WAIT));
            wire.drain();
        }
    }

    /** Takes a token and returns true if the node may send the first FIN now. */
    synchronized boolean takeFin() {
        var now = new MonotonicTime(nanoTime.getAsLong());
        if (!fins.permits(now, FIN_PERIOD, FIN_BURST)) {
            return false;
        }
        fins = fins.spent(now, FIN_PERIOD);
        return true;
    }
}
