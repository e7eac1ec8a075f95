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

/** Looks whether another node's switch forwards and its kernel answers; safe for any number of threads. */
public final class PathLook {
    /** Discard: nobody listens there, and a refusal says as much as an answer. */
    private static final int CLOSED_PORT = 9;

    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final Function<IpAddress, Attempt<Boolean>> neighbours;

    /**
     * Makes one.
     *
     * @param neighbours says whether the kernel has a MAC address for an address now, blocking
     */
    public PathLook(Function<IpAddress, Attempt<Boolean>> neighbours) {
        this.neighbours = neighbours;
    }

    /**
     * Returns true if the other node's kernel took the connection or refused it in any way within 300 ms; blocks for so long
     * at most.
     *
     * <p>Never throws: whatever else comes of it is no answer.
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
            // "No route to host" is what a firewall over there says, or what this kernel says when it finds no such
            // neighbour.
            return neighbours.apply(look.target());
        }
    }
}
