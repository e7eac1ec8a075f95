package io.quorumlb.lbctl.option;

import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.proto.v1.Pool;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The number of members that a pool's handshakes may try. Without the option, the field stays unchanged. */
public final class RetryOptions {
    @Option(
            names = "--connect-attempts",
            paramLabel = "N",
            converter = CountConverter.Attempts.class,
            description =
                    "Members that a refused or unanswered TCP handshake may try with source NAT, 1..8; 1 turns retries off. Default: 3.")
    private Optional<Integer> attempts = Optional.empty();

    /** Applies the option to a pool. The default is left unset, as the cluster returns it. */
    public void applyTo(Pool.Builder pool) {
        attempts.map(ConnectAttempts::toWire).ifPresent(pool::setConnectAttempts);
    }
}
