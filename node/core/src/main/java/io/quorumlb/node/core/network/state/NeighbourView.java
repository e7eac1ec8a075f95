package io.quorumlb.node.core.network.state;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * A neighbour entry as the API shows it.
 *
 * @param key the address and its network
 * @param mac the MAC address in use; empty while unresolved
 * @param source the source of the MAC address
 * @param state the resolution state
 * @param other a different MAC address that was recently received for the address
 * @param since the time for which the MAC address has been in use
 * @param confirmed the time since the host last confirmed it; empty if it never did
 */
public record NeighbourView(
        NeighbourKey key,
        Optional<MacAddress> mac,
        Source source,
        State state,
        Optional<MacAddress> other,
        Duration since,
        Optional<Duration> confirmed) {
    /** The source of a MAC address. */
    public enum Source {
        /** Not resolved yet. */
        NOBODY,
        /** Configured by an operator. */
        STATIC,
        /** An ARP or ND packet from the host. */
        NETWORK,
        /** The kernel's neighbour table. The host has not responded to this node directly. */
        KERNEL
    }

    /** The resolution state. */
    public enum State {
        /** The host responds. */
        REACHABLE,
        /** The host does not respond. */
        SILENT,
        /** No MAC address is known. */
        WAITING,
        /** Two hosts respond. */
        CONFLICT,
        /** The responding host's MAC address differs from the static one. */
        DIFFERS
    }

    public static NeighbourView of(NeighbourKey key, Neighbour known, MonotonicTime now) {
        return new NeighbourView(
                key,
                known.mac(),
                known.configured().isPresent()
                        ? Source.STATIC
                        : Source.valueOf(known.source().name()),
                state(known),
                known.problem() == Neighbour.Problem.CONFIGURED_DIFFERS
                        ? known.learned()
                        : known.claim().map(Neighbour.Claim::mac),
                now.since(known.since()),
                known.confirmed().map(now::since));
    }

    private static State state(Neighbour known) {
        if (known.mac().isEmpty()) {
            return State.WAITING;
        }
        return switch (known.problem()) {
            case CONFLICT -> State.CONFLICT;
            case CONFIGURED_DIFFERS -> State.DIFFERS;
            case NONE -> known.polling().unanswered() >= Neighbour.SILENT_AFTER ? State.SILENT : State.REACHABLE;
        };
    }
}
