package io.quorumlb.verify.cluster;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** New connections to the VIP of pool web, until the test has seen what it waits for. */
final class OpenEndedTraffic {
    private static final Duration TIME_MAX = Duration.ofMinutes(10);

    private final String over = "/run/traffic-over-" + UUID.randomUUID();
    private final Container client;
    private final CompletableFuture<Traffic> traffic;

    /** Begins with so many connections a second. */
    OpenEndedTraffic(Site site, int rate) {
        client = site.container("client").within(TIME_MAX.plusMinutes(1));
        traffic = CompletableFuture.supplyAsync(
                () -> Traffic.send(
                        client,
                        SitePool.WEB,
                        "--rate",
                        Integer.toString(rate),
                        "--seconds",
                        Long.toString(TIME_MAX.toSeconds()),
                        "--timeout",
                        "10",
                        "--until",
                        over),
                command -> Thread.ofVirtual().name("traffic").start(command));
    }

    /** Opens no more connections. */
    void end() {
        client.run("touch", over);
    }

    /** Goes on for so long; returns at once. */
    void endAfter(Duration time) {
        CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                .execute(this::end);
    }

    /** Waits for the end of the last connection, and returns what became of all. */
    Traffic outcome() {
        return traffic.join();
    }
}
