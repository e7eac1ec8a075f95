package io.quorumlb.node.runtime;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.system.NotificationSocket;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends readiness, watchdog heartbeats and status to systemd, if systemd started the node. Not thread-safe. */
final class SystemdNotifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /** Heartbeats per systemd watchdog timeout. */
    private static final int HEARTBEATS_PER_TIMEOUT = 4;

    private final Optional<NotificationSocket> socket;
    private final long heartbeatNanos;
    private long lastCheckNanos;
    private long lastHeartbeatNanos;
    private String lastStatus = "";
    private boolean sendFailed;

    private SystemdNotifier(Optional<NotificationSocket> socket, long heartbeatNanos) {
        this.socket = socket;
        this.heartbeatNanos = heartbeatNanos;
    }

    /**
     * Creates a notifier, which does nothing outside systemd.
     *
     * @param environment the process environment: NOTIFY_SOCKET, and WATCHDOG_USEC if heartbeats are required
     */
    static SystemdNotifier of(Map<String, String> environment) {
        String name = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (name.isEmpty()) {
            return new SystemdNotifier(Optional.empty(), Long.MAX_VALUE);
        }
        try {
            return new SystemdNotifier(Optional.of(NotificationSocket.open(name)), heartbeatNanos(environment));
        } catch (LinuxException | IllegalArgumentException e) {
            LOG.warn("cannot open NOTIFY_SOCKET; systemd will not be notified that this node is ready", e);
            return new SystemdNotifier(Optional.empty(), Long.MAX_VALUE);
        }
    }

    private static long heartbeatNanos(Map<String, String> environment) {
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        return micros.matches("[1-9][0-9]{0,14}")
                ? Long.parseLong(micros) * 1000 / HEARTBEATS_PER_TIMEOUT
                : Long.MAX_VALUE;
    }

    /** Reports that the node's ports are open and its loop is starting. */
    void ready() {
        send("READY=1");
    }

    /** Reports that the node is alive but cannot open its ports yet. */
    void waiting(String reason) {
        send("READY=1\nWATCHDOG=1\nSTATUS=waiting %s\n".formatted(reason.replace('\n', ' ')));
    }

    /** Sends a heartbeat and the status, if due, after a step of the loop. */
    void onStep(MonotonicTime now, NodeState state) {
        if (socket.isEmpty() || now.nanos() - lastCheckNanos < CHECK_INTERVAL_NANOS) {
            return;
        }
        lastCheckNanos = now.nanos();
        var message = new StringBuilder();
        if (now.nanos() - lastHeartbeatNanos >= heartbeatNanos) {
            lastHeartbeatNanos = now.nanos();
            message.append("WATCHDOG=1\n");
        }
        String task = state.settings().isWitness() ? "voting" : "forwarding";
        String status = state.ready() ? task : "not %s: %s".formatted(task, state.notReadyReason());
        if (!status.equals(lastStatus)) {
            lastStatus = status;
            message.append("STATUS=").append(status.replace('\n', ' ')).append('\n');
        }
        if (!message.isEmpty()) {
            send(message.toString());
        }
    }

    private void send(String message) {
        if (socket.isEmpty()) {
            return;
        }
        try {
            socket.get().send(message);
            sendFailed = false;
        } catch (LinuxException e) {
            if (!sendFailed) {
                LOG.warn("cannot notify systemd: {}", e.getMessage());
            }
            sendFailed = true;
        }
    }

    @Override
    public void close() {
        socket.ifPresent(open -> {
            try {
                open.close();
            } catch (LinuxException e) {
                LOG.warn("cannot close the systemd notification socket: {}", e.getMessage());
            }
        });
    }
}
