package io.quorumlb.node.main;

import io.quorumlb.consensus.raft.LogDisk;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.Pages;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node that cannot start yet and reports the reason in the log (once), to systemd and on the readiness
 * endpoint. Exiting and restarting every second instead would take CPU time from the switch.
 */
final class StartWait implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final int LOOK_AGAIN_SECONDS = 2;

    private final NodeConfiguration configuration;
    private final SystemdNotifier service = SystemdNotifier.of(System.getenv());
    private Optional<HttpEndpoint> pages = Optional.empty();
    private volatile String reason = "";

    StartWait(NodeConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Waits until the Raft log directory is writable. */
    void forDisk() throws InterruptedException {
        for (Optional<String> trouble = trouble(); trouble.isPresent(); trouble = trouble()) {
            pause("for its disk: " + trouble.get());
        }
    }

    private Optional<String> trouble() {
        return LogDisk.trouble(configuration.log());
    }

    /**
     * Reports the reason and sleeps for one retry interval.
     *
     * @param why continues the word "waiting"
     */
    void pause(String why) throws InterruptedException {
        if (!why.equals(reason)) {
            reason = why;
            LOG.warn("node {} is waiting {}", configuration.self(), why);
        }
        if (pages.isEmpty()) {
            pages = open();
        }
        service.waits(why);
        TimeUnit.SECONDS.sleep(LOOK_AGAIN_SECONDS);
    }

    private Optional<HttpEndpoint> open() {
        var addresses = new TreeSet<>(List.of(HttpPorts.LOOPBACK, configuration.address()));
        try {
            return Optional.of(HttpEndpoint.start(
                    addresses,
                    configuration.ports().http(),
                    new Pages(
                            () -> "",
                            Optional.of("metrics are unavailable until the node has started"),
                            () -> Optional.of("waiting " + reason))));
        } catch (IOException e) {
            LOG.debug("cannot open the readiness endpoint", e);
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        pages.ifPresent(HttpEndpoint::close);
        service.close();
    }
}
