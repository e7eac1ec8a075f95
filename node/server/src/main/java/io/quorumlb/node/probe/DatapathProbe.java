package io.quorumlb.node.probe;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.neighbour.EchoProbe;
import io.quorumlb.ovs.packet.EchoRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Checks that another node's switch handles packets, by an echo request to the switch or a TCP connection through it. Thread-safe. */
public final class DatapathProbe {
    /** The discard port, normally closed; a reset is as good a response as a handshake. */
    private static final int CLOSED_PORT = 9;

    private final AtomicInteger tokens = new AtomicInteger();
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
     * Returns true if the other node responds in time: its switch with an echo reply, or its kernel by accepting
     * or rejecting a connection. Blocks for at most that long.
     *
     * <p>Never throws: any other outcome counts as no response.
     */
    public ProbeAttempt<Boolean> probe(NodeEffect.ProbePeerPath request) {
        return request.echo().map(echo -> echo(request, echo)).orElseGet(() -> connect(request));
    }

    /** Uses a platform thread, because the native calls would block a virtual thread's carrier. */
    private ProbeAttempt<Boolean> echo(NodeEffect.ProbePeerPath probe, NodeEffect.ProbePeerPath.Echo echo) {
        var request = new EchoRequest(echo.to(), echo.from(), probe.source(), probe.target(), tokens.incrementAndGet());
        var result = new CompletableFuture<ProbeAttempt<Boolean>>();
        Thread.ofPlatform().name("datapath-probe").daemon().start(() -> {
            try {
                EchoProbe.send(
                        echo.interfaceName(),
                        request,
                        probe.timeout(),
                        replied -> result.complete(new ProbeAttempt.Sent<>(replied)));
            } catch (LinuxException e) {
                result.complete(new ProbeAttempt.NotSent<>("cannot probe node %s on %s: %s"
                        .formatted(probe.node(), echo.interfaceName(), e.getMessage())));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        return result.join();
    }

    private ProbeAttempt<Boolean> connect(NodeEffect.ProbePeerPath request) {
        Deadline deadline = Deadline.startingNow(request.timeout());
        try {
            TcpConnector.probeHalfOpen(request.source(), new MemberKey(request.target(), CLOSED_PORT), deadline);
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
