package io.quorumlb.node.probe;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.state.NodeEffect;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Function;

/** Checks that another node's switch forwards packets and that its kernel responds. Thread-safe. */
public final class DatapathProbe {
    /** The discard port, normally closed; a reset is as good a response as a handshake. */
    private static final int CLOSED_PORT = 9;

    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final Function<IpAddress, ProbeAttempt<Boolean>> neighbours;

    /**
     * Creates the probe.
     *
     * @param neighbours returns whether the kernel currently has a MAC address for an IP address; may block
     */
    public DatapathProbe(Function<IpAddress, ProbeAttempt<Boolean>> neighbours) {
        this.neighbours = neighbours;
    }

    /**
     * Returns true if the other node's kernel accepts or rejects a connection within 300 ms. Blocks for at most that
     * long.
     *
     * <p>Never throws: any other outcome counts as no response.
     */
    public ProbeAttempt<Boolean> probe(NodeEffect.ProbePeerPath request) {
        Deadline deadline = Deadline.startingNow(TIMEOUT);
        try (SocketChannel _ =
                TcpConnector.open(request.source(), new MemberKey(request.target(), CLOSED_PORT), deadline)) {
            return new ProbeAttempt.Sent<>(true);
        } catch (LocalSendException e) {
            return new ProbeAttempt.NotSent<>(e.getMessage());
        } catch (ConnectException _) {
            return new ProbeAttempt.Sent<>(true);
        } catch (SocketTimeoutException _) {
            return new ProbeAttempt.Sent<>(false);
        } catch (IOException _) {
            // "No route to host" comes either from the remote firewall or from this kernel when neighbour resolution
            // fails.
            return neighbours.apply(request.target());
        }
    }
}
