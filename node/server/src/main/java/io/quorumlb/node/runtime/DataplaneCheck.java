package io.quorumlb.node.runtime;

import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.ovs.install.BridgeTypes;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the switch's datapath and port types with the configuration at startup and logs each difference. A
 * difference does not stop the node: it still forwards, though more slowly or with another hash, which other checks
 * detect.
 */
final class DataplaneCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataplaneCheck.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final Thread thread;

    private DataplaneCheck(Thread thread) {
        this.thread = thread;
    }

    /** Starts the check, which retries until the switch responds. */
    static DataplaneCheck start(NodeConfiguration configuration, OvsBridge bridge) {
        return new DataplaneCheck(Thread.ofVirtual().name("dataplane-check").start(() -> run(configuration, bridge)));
    }

    private static void run(NodeConfiguration configuration, OvsBridge bridge) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                logDifferences(differences(configuration, BridgeTypes.read(bridge)), configuration, bridge);
                return;
            } catch (DatapathException unreachable) {
                // The node loop reports an unreachable switch. It may still come up.
                LOG.debug("{}", unreachable.getMessage());
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    /** Returns one message per difference. */
    static List<String> differences(NodeConfiguration configuration, BridgeTypes found) {
        return found.differences(
                configuration.dataplane().datapathType(),
                configuration.dataplane().portType(),
                configuration.networkPorts());
    }

    private static void logDifferences(List<String> differences, NodeConfiguration configuration, OvsBridge bridge) {
        differences.forEach(difference -> LOG.warn("event=dataplane-differs bridge {}: {}", bridge.name(), difference));
        if (differences.isEmpty()) {
            LOG.info(
                    "bridge {}: datapath {}, ports {}",
                    bridge.name(),
                    configuration.dataplane().datapathType(),
                    configuration.dataplane().portType());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
