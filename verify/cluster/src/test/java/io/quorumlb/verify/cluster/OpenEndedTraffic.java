package io.quorumlb.verify.cluster;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A stream of new connections to pool web that runs until the test stops it. */
final class OpenEndedTraffic {
    private static final Duration TIME_MAX = Duration.ofMinutes(10);

    private final String over = "/run/traffic-over-" + UUID.randomUUID();
    private final Container client;
    private final CompletableFuture<Traffic> traffic;

    /** Starts the given number of connections per second. */
    OpenEndedTraffic(Lab lab, int rate) {
        client = lab.container("client").withTimeout(TIME_MAX.plusMinutes(1));
        traffic = CompletableFuture.supplyAsync(
                () -> Traffic.send(
                        client,
                        LabPool.WEB,
                        "--rate",
                        Integer.toString(rate),
                        "--seconds",
                        Long.toString(TIME_MAX.toSeconds()),
                        "--until",
                        over),
                command -> Thread.ofVirtual().name("traffic").start(command));
    }

    /** Opens no more connections. */
    void end() {
        client.run("touch", over);
    }

    /** Stops after a delay. Returns at once. */
    void endAfter(Duration time) {
        CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                .execute(this::end);
    }

    /** Waits for the last connection and returns the results. */
    Traffic outcome() {
        return traffic.join();
    }
}
