package io.quorumlb.node.runtime;

import io.quorumlb.consensus.raft.LogDisk;
import io.quorumlb.node.config.NodeConfiguration;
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
final class StartupGate implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final int RETRY_SECONDS = 2;

    private final NodeConfiguration configuration;
    private final SystemdNotifier service = SystemdNotifier.of(System.getenv());
    private Optional<HttpEndpoint> healthEndpoint = Optional.empty();
    private volatile String reason = "";

    StartupGate(NodeConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Waits until the Raft log directory is writable. */
    void awaitWritableDisk() throws InterruptedException {
        for (Optional<String> diskError = diskError(); diskError.isPresent(); diskError = diskError()) {
            pause("for its disk: " + diskError.get());
        }
    }

    private Optional<String> diskError() {
        return LogDisk.checkWritable(configuration.log());
    }

    /**
     * Reports the reason and sleeps for one retry interval.
     *
     * @param cause continues the word "waiting"
     */
    void pause(String cause) throws InterruptedException {
        if (!cause.equals(reason)) {
            reason = cause;
            LOG.warn("node {} is waiting {}", configuration.self(), cause);
        }
        if (healthEndpoint.isEmpty()) {
            healthEndpoint = open();
        }
        service.waiting(cause);
        TimeUnit.SECONDS.sleep(RETRY_SECONDS);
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
        healthEndpoint.ifPresent(HttpEndpoint::close);
        service.close();
    }
}
