package io.quorumlb.node.core.network.state;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * The resolution state of one neighbour address.
 *
 * @param configured the static MAC address, which overrides any learned one
 * @param learned the learned MAC address; empty before the first
 * @param source the source of the learned address
 * @param since the time at which the learned address came into use
 * @param confirmed the time at which the host last confirmed it; empty if it never did
 * @param polling the polling state
 * @param claim the most recent competing MAC address, if it has not expired
 * @param problem the current inconsistency
 */
public record Neighbour(
        Optional<MacAddress> configured,
        Optional<MacAddress> learned,
        Source source,
        MonotonicTime since,
        Optional<MonotonicTime> confirmed,
        Polling polling,
        Optional<Claim> claim,
        Problem problem) {
    /** A host that misses this many consecutive requests is down or unreachable. */
    static final int SILENT_AFTER = 3;

    /** The source of a learned MAC address. */
    public enum Source {
        /** Not learned yet. */
        NOBODY,
        /** The kernel's neighbour table. The host has not responded to this node directly. */
        KERNEL,
        /** An ARP or ND packet from the host. */
        NETWORK
    }

    /** An inconsistency in a neighbour's MAC address. */
    public enum Problem {
        NONE,
        /** Two hosts respond for the address. */
        CONFLICT,
        /** The responding host's MAC address differs from the static one. */
        CONFIGURED_DIFFERS
    }

    /**
     * The state of the periodic ARP or ND requests.
     *
     * @param requestedAt the time of the last request
     * @param evaluateAt the time at which its responses are evaluated; empty afterwards
     * @param next the time of the next request
     * @param unanswered the number of consecutive requests without a response
     * @param contested the number of consecutive requests with responses from two hosts
     */
    public record Polling(
            Optional<MonotonicTime> requestedAt,
            Optional<MonotonicTime> evaluateAt,
            MonotonicTime next,
            int unanswered,
            int contested) {
        public Polling requestSent(MonotonicTime now, Duration timeout, MonotonicTime following) {
            return new Polling(Optional.of(now), Optional.of(now.plus(timeout)), following, unanswered, contested);
        }

        public Polling evaluated(int timeouts, int conflicts) {
            return new Polling(requestedAt, Optional.empty(), next, timeouts, conflicts);
        }

        /** Returns the time of the next evaluation or request. */
        public MonotonicTime due() {
            return evaluateAt.orElse(next);
        }

        public Polling soon(MonotonicTime now) {
            return next.reached(now) ? new Polling(requestedAt, evaluateAt, now, unanswered, contested) : this;
        }
    }

    /**
     * A competing MAC address for the same IP address.
     *
     * @param mac the MAC address
     * @param receivedAt the time at which it was last received
     */
    public record Claim(MacAddress mac, MonotonicTime receivedAt) {}

    /** Returns true if the address needs resolution and its host does not respond. */
    public boolean isAbsent() {
        return configured.isEmpty() && polling.unanswered() >= SILENT_AFTER;
    }

    public static Neighbour unknown(Optional<MacAddress> configured, MonotonicTime now) {
        return new Neighbour(
                configured,
                Optional.empty(),
                Source.NOBODY,
                now,
                Optional.empty(),
                new Polling(Optional.empty(), Optional.empty(), now, 0, 0),
                Optional.empty(),
                Problem.NONE);
    }

    /** Returns the MAC address to use. */
    public Optional<MacAddress> mac() {
        return configured.or(() -> learned);
    }

    public Neighbour configuredAs(Optional<MacAddress> mac) {
        return new Neighbour(mac, learned, source, since, confirmed, polling, claim, problem);
    }

    public Neighbour learned(MacAddress mac, Source from, MonotonicTime now, Optional<MonotonicTime> receivedAt) {
        return new Neighbour(configured, Optional.of(mac), from, now, receivedAt, polling, Optional.empty(), problem);
    }

    public Neighbour confirmed(MonotonicTime now) {
        return new Neighbour(configured, learned, Source.NETWORK, since, Optional.of(now), polling, claim, problem);
    }

    public Neighbour with(Polling other) {
        return new Neighbour(configured, learned, source, since, confirmed, other, claim, problem);
    }

    public Neighbour with(Optional<Claim> other) {
        return new Neighbour(configured, learned, source, since, confirmed, polling, other, problem);
    }

    public Neighbour with(Problem other) {
        return new Neighbour(configured, learned, source, since, confirmed, polling, claim, other);
    }

    /** Returns true if the host has confirmed the learned MAC address since the last request. */
    public boolean responded() {
        return polling.requestedAt().isPresent()
                && confirmed
                        .filter(at -> at.reached(polling.requestedAt().get()))
                        .isPresent();
    }

    /** Returns true if the competing host has responded since the last request. */
    public boolean claimantResponded() {
        return polling.requestedAt().isPresent()
                && claim.filter(other ->
                                other.receivedAt().reached(polling.requestedAt().get()))
                        .isPresent();
    }
}
