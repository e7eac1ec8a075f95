package io.quorumlb.node.probe;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.Attempt;
import io.quorumlb.node.core.state.NodeEffect;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Function;

/** Checks that another node's switch forwards packets and that its kernel responds. Thread-safe. */
public final class PathLook {
    /** The discard port, normally closed; a reset is as good a response as a handshake. */
    private static final int CLOSED_PORT = 9;

    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final Function<IpAddress, Attempt<Boolean>> neighbours;

    /**
     * Creates the probe.
     *
     * @param neighbours returns whether the kernel currently has a MAC address for an IP address; may block
     */
    public PathLook(Function<IpAddress, Attempt<Boolean>> neighbours) {
        this.neighbours = neighbours;
    }

    /**
     * Returns true if the other node's kernel accepts or rejects a connection within 300 ms. Blocks for at most that
     * long.
     *
     * <p>Never throws: any other outcome counts as no response.
     */
    public Attempt<Boolean> look(NodeEffect.LookAtPath look) {
        Deadline deadline = Deadline.startingNow(TIMEOUT);
        try (SocketChannel _ = Connection.open(look.source(), new MemberKey(look.target(), CLOSED_PORT), deadline)) {
            return new Attempt.Made<>(true);
        } catch (UnsentException e) {
            return new Attempt.NotMade<>(e.getMessage());
        } catch (ConnectException _) {
            return new Attempt.Made<>(true);
        } catch (SocketTimeoutException _) {
            return new Attempt.Made<>(false);
        } catch (IOException _) {
            // "No route to host" comes either from the remote firewall or from this kernel when neighbour resolution
            // fails.
            return neighbours.apply(look.target());
        }
    }
}
