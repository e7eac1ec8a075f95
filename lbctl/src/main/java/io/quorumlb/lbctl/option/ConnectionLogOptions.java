package io.quorumlb.lbctl.option;

import io.quorumlb.proto.v1.Pool;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The switch of a pool's connection log. Without the option, the field stays unchanged. */
public final class ConnectionLogOptions {
    @Option(
            names = "--log-connections",
            negatable = true,
            description = "Write the client, source port and member of each connection to the nodes' connection logs."
                    + " Needs source NAT. Default: off.")
    private Optional<Boolean> logConnections = Optional.empty();

    /** Applies the option to a pool. */
    public void applyTo(Pool.Builder pool) {
        logConnections.ifPresent(pool::setLogConnections);
    }
}
