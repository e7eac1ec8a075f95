package io.quorumlb.node.core.state.network;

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
 * @param asking the polling state
 * @param rival the most recent competing MAC address, if it has not expired
 * @param trouble the current inconsistency
 */
public record Neighbour(
        Optional<MacAddress> configured,
        Optional<MacAddress> learned,
        Source source,
        MonotonicTime since,
        Optional<MonotonicTime> confirmed,
        Asking asking,
        Optional<Rival> rival,
        Trouble trouble) {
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
    public enum Trouble {
        NONE,
        /** Two hosts respond for the address. */
        CONFLICT,
        /** The responding host's MAC address differs from the static one. */
        CONFIGURED_DIFFERS
    }

    /**
     * The state of the periodic ARP or ND requests.
     *
     * @param asked the time of the last request
     * @param judgedAt the time at which its responses are evaluated; empty afterwards
     * @param next the time of the next request
     * @param unanswered the number of consecutive requests without a response
     * @param contested the number of consecutive requests with responses from two hosts
     */
    public record Asking(
            Optional<MonotonicTime> asked,
            Optional<MonotonicTime> judgedAt,
            MonotonicTime next,
            int unanswered,
            int contested) {
        public Asking question(MonotonicTime now, Duration patience, MonotonicTime following) {
            return new Asking(Optional.of(now), Optional.of(now.plus(patience)), following, unanswered, contested);
        }

        public Asking judged(int nobody, int two) {
            return new Asking(asked, Optional.empty(), next, nobody, two);
        }

        public Asking soon(MonotonicTime now) {
            return next.reached(now) ? new Asking(asked, judgedAt, now, unanswered, contested) : this;
        }
    }

    /**
     * A competing MAC address for the same IP address.
     *
     * @param mac the MAC address
     * @param heard the time at which it was last received
     */
    public record Rival(MacAddress mac, MonotonicTime heard) {}

    /** Returns true if a host that responded before has stopped responding. */
    public boolean fellSilent() {
        return confirmed.isPresent() && asking.unanswered() >= SILENT_AFTER;
    }

    public static Neighbour unknown(Optional<MacAddress> configured, MonotonicTime now) {
        return new Neighbour(
                configured,
                Optional.empty(),
                Source.NOBODY,
                now,
                Optional.empty(),
                new Asking(Optional.empty(), Optional.empty(), now, 0, 0),
                Optional.empty(),
                Trouble.NONE);
    }

    /** Returns the MAC address to use. */
    public Optional<MacAddress> mac() {
        return configured.or(() -> learned);
    }

    public Neighbour configuredAs(Optional<MacAddress> mac) {
        return new Neighbour(mac, learned, source, since, confirmed, asking, rival, trouble);
    }

    public Neighbour learned(MacAddress mac, Source from, MonotonicTime now, Optional<MonotonicTime> heard) {
        return new Neighbour(configured, Optional.of(mac), from, now, heard, asking, Optional.empty(), trouble);
    }

    public Neighbour confirmed(MonotonicTime now) {
        return new Neighbour(configured, learned, Source.NETWORK, since, Optional.of(now), asking, rival, trouble);
    }

    public Neighbour with(Asking other) {
        return new Neighbour(configured, learned, source, since, confirmed, other, rival, trouble);
    }

    public Neighbour with(Optional<Rival> other) {
        return new Neighbour(configured, learned, source, since, confirmed, asking, other, trouble);
    }

    public Neighbour with(Trouble other) {
        return new Neighbour(configured, learned, source, since, confirmed, asking, rival, other);
    }

    /** Returns true if the host has confirmed the learned MAC address since the last request. */
    public boolean answered() {
        return asking.asked().isPresent()
                && confirmed.filter(at -> at.reached(asking.asked().get())).isPresent();
    }

    /** Returns true if the competing host has responded since the last request. */
    public boolean rivalAnswered() {
        return asking.asked().isPresent()
                && rival.filter(other -> other.heard().reached(asking.asked().get()))
                        .isPresent();
    }
}
