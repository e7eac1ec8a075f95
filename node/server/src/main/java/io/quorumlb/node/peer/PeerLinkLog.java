package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.NodeId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs each state change of one link. Nodes start one after another, so a peer that has not responded yet causes a
 * warning only once it is overdue. Only the link's thread uses this class.
 */
final class PeerLinkLog {
    /** The time for a peer to start, for example after a power failure of all hosts. */
    private static final Duration START_GRACE = Duration.ofSeconds(30);

    /** The time for an operator to install the other nodes of a new cluster: the lifetime of a join token. */
    private static final Duration INSTALL_GRACE = Duration.ofMinutes(15);

    private final Logger logger;
    private final NodeId peer;
    private InetSocketAddress address;
    private final BooleanSupplier installing;
    private final LongSupplier nanoTime;
    private final long openedNanos;
    private long expectedNanos;
    private boolean waitLogged;
    private LinkState logged = new LinkState.Unknown();

    /**
     * Creates the log of a link that has just been opened.
     *
     * @param installing returns true while the cluster has never had all its nodes
     */
    PeerLinkLog(
            Logger logger, NodeId peer, InetSocketAddress address, BooleanSupplier installing, LongSupplier nanoTime) {
        this.logger = logger;
        this.peer = peer;
        this.address = address;
        this.installing = installing;
        this.nanoTime = nanoTime;
        this.openedNanos = nanoTime.getAsLong();
        this.expectedNanos = openedNanos;
    }

    /** Sets the address of a new connection. */
    void onConnection(InetSocketAddress used) {
        if (logged instanceof LinkState.Connected) {
            logger.info("peer port restored peer={} address={}", peer, used);
        }
        address = used;
    }

    /** Takes the result of every connection attempt and ping. */
    void record(LinkState state) {
        if (logged instanceof LinkState.Unknown && state instanceof LinkState.Lost && !isOverdue()) {
            if (!waitLogged) {
                waitLogged = true;
                logger.info("waiting for peer to start peer={} address={}", peer, address);
            }
            return;
        }
        if (state.sameAs(logged)) {
            return;
        }
        logged = state;
        switch (state) {
            case LinkState.Connected _ -> logger.info("peer connected peer={} address={}", peer, address);
            case LinkState.Lost(String reason) ->
                logger.warn("peer lost peer={} address={} reason={}", peer, address, reason);
            case LinkState.Rejected(String reason) ->
                logger.warn("peer rejects this node peer={} address={} reason={}", peer, address, reason);
            case LinkState.Unknown _ -> {
                // Only the initial state.
            }
        }
    }

    private boolean isOverdue() {
        long now = nanoTime.getAsLong();
        if (now - openedNanos < INSTALL_GRACE.toNanos() && installing.getAsBoolean()) {
            expectedNanos = now;
        }
        return now - expectedNanos > START_GRACE.toNanos();
    }
}
