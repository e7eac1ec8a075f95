package io.quorumlb.ovs.install;

import io.quorumlb.ovs.unixctl.ControlSocket;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The location of a bridge and the timeouts for talking to it.
 *
 * @param runDirectory directory of the ovs-vswitchd sockets, such as {@code /run/openvswitch}
 * @param name bridge name
 * @param timeout timeout of one call
 * @param echoTimeout time without an echo reply after which the switch counts as dead
 */
public record OvsBridge(Path runDirectory, String name, Duration timeout, Duration echoTimeout) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFAULT_ECHO_TIMEOUT = Duration.ofSeconds(2);

    /** Checks that the timeouts are positive. */
    public OvsBridge {
        if (!timeout.isPositive() || !echoTimeout.isPositive()) {
            throw new IllegalArgumentException("bridge " + name + ": call and echo timeouts must be positive, got "
                    + timeout + " and " + echoTimeout);
        }
    }

    /** Uses a call timeout of 5 s and an echo timeout of 2 s. */
    public OvsBridge(Path runDirectory, String name) {
        this(runDirectory, name, DEFAULT_TIMEOUT, DEFAULT_ECHO_TIMEOUT);
    }

    Path managementSocket() {
        return runDirectory.resolve(name + ".mgmt");
    }

    /** Returns the control socket of the running ovs-vswitchd. */
    Path controlSocket() throws UnixControlException {
        return ControlSocket.of(runDirectory, "ovs-vswitchd");
    }
}
