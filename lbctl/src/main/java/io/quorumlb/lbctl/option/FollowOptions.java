package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.Pool;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that link a pool to another pool's members. Omitted options leave their fields unchanged. */
public final class FollowOptions {
    @Option(
            names = "--follow",
            paramLabel = "POOL",
            description =
                    "Use the members of another pool, on --port. Gives a second port of the same servers its own health check.")
    private Optional<String> pool = Optional.empty();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = CountConverter.Port.class,
            description = "Port of all members, 1..65535. Requires --follow.")
    private Optional<Integer> port = Optional.empty();

    /**
     * Applies the options to a pool.
     *
     * @throws CommandFailure if a linked pool has no port, or an unlinked pool has one
     */
    public void applyTo(Pool.Builder desired) {
        pool.ifPresent(name -> desired.setFollow(name.strip()));
        port.ifPresent(desired::setPort);
        if (desired.getFollow().isEmpty() && pool.isPresent()) {
            desired.clearPort();
        }
        if (!desired.getFollow().isEmpty() && desired.getPort() == 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--follow %s requires --port, the port on which the members serve this pool, for example --port 443"
                            .formatted(desired.getFollow()));
        }
        if (desired.getFollow().isEmpty() && desired.getPort() != 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--port %d requires --follow POOL; otherwise give the port with each member, or use --probe-port for the health check port"
                            .formatted(desired.getPort()));
        }
    }
}
