package io.quorumlb.node.main;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.NotificationSocket;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd, if that has started the node, that it is ready, that its loop goes on, and whether it takes traffic. For one
 * thread.
 */
final class SystemdNotifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    /** Beats in the time after which systemd takes the node for hung. */
    private static final int BEATS = 4;

    private final Optional<NotificationSocket> socket;
    private final long beatNanos;
    private long lookedNanos;
    private long beatenNanos;
    private String said = "";
    private boolean refused;

    private SystemdNotifier(Optional<NotificationSocket> socket, long beatNanos) {
        this.socket = socket;
        this.beatNanos = beatNanos;
    }

    /**
     * Finds who started the node.
     *
     * @param environment of the process: NOTIFY_SOCKET, and WATCHDOG_USEC where beats are wanted
     */
    static SystemdNotifier of(Map<String, String> environment) {
        String name = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (name.isEmpty()) {
            return new SystemdNotifier(Optional.empty(), Long.MAX_VALUE);
        }
        try {
            return new SystemdNotifier(Optional.of(NotificationSocket.open(name)), beatNanos(environment));
        } catch (LinuxException | IllegalArgumentException e) {
            LOG.warn("NOTIFY_SOCKET cannot be used, systemd will not hear that this node is ready", e);
            return new SystemdNotifier(Optional.empty(), Long.MAX_VALUE);
        }
    }

    private static long beatNanos(Map<String, String> environment) {
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        return micros.matches("[1-9][0-9]{0,14}") ? Long.parseLong(micros) * 1000 / BEATS : Long.MAX_VALUE;
    }

    /** The node's ports are open and its loop begins. */
    void ready() {
        send("READY=1");
    }

    /** The node lives, and has to wait before it can open its ports. */
    void waits(String why) {
        send("READY=1\nWATCHDOG=1\nSTATUS=waits %s\n".formatted(why.replace('\n', ' ')));
    }

    /** The loop has made a step, which left this state. */
    void stepped(MonotonicTime now, NodeState state) {
        if (socket.isEmpty() || now.nanos() - lookedNanos < LOOK_NANOS) {
            return;
        }
        lookedNanos = now.nanos();
        var message = new StringBuilder();
        if (now.nanos() - beatenNanos >= beatNanos) {
            beatenNanos = now.nanos();
            message.append("WATCHDOG=1\n");
        }
        String status = state.ready() ? "takes traffic" : "takes no traffic: " + state.notReadyReason();
        if (!status.equals(said)) {
            said = status;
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
            refused = false;
        } catch (LinuxException e) {
            if (!refused) {
                LOG.warn("systemd cannot be told how this node is: {}", e.getMessage());
            }
            refused = true;
        }
    }

    @Override
    public void close() {
        socket.ifPresent(open -> {
            try {
                open.close();
            } catch (LinuxException e) {
                LOG.warn("the socket to systemd cannot be closed: {}", e.getMessage());
            }
        });
    }
}
