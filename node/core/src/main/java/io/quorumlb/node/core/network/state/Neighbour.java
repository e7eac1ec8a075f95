package io.quorumlb.node.core.network.state;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The resolution state of one neighbour address.
 *
 * @param role the reason for which the node resolves the address
 * @param configured the static MAC address, which overrides any learned one
 * @param learned the learned MAC address; empty before the first
 * @param source the source of the learned address
 * @param since the time at which the learned address came into use
 * @param confirmed the time at which the host last confirmed it; empty if it never did
 * @param polling the polling state
 * @param claim the most recent competing MAC address, if it has not expired
 * @param problem the current inconsistency
 * @param suspect true from a failed probe or a lost ping until a host responds for the address
 * @param ping the state of the pings to the learned MAC address
 */
@RecordBuilder
public record Neighbour(
        Role role,
        Optional<MacAddress> configured,
        Optional<MacAddress> learned,
        Source source,
        MonotonicTime since,
        Optional<MonotonicTime> confirmed,
        Polling polling,
        Optional<Claim> claim,
        Problem problem,
        boolean suspect,
        Ping ping)
        implements NeighbourBuilder.With {
    /** A host that misses this many consecutive requests is down or unreachable. */
    public static final int SILENT_AFTER = 3;

    /** The use of an address. If it has several, the first one counts. */
    public enum Role {
        /** A next hop or a segment's router. */
        ROUTER,
        /** A member whose probes soon fail if its MAC address changes. */
        PROBED,
        /** Any other host: only polling or pings show a change in time. */
        POLLED
    }

    /** The state of a host's pings. */
    public sealed interface Ping {
        /** The result of the latest ping. */
        enum Result implements Ping {
            NONE,
            REPLIED,
            /** The ping before the first lost one got its reply. */
            LOST
        }

        /** The host responds to ARP or ND, but has not replied to a ping. */
        record Paused(MonotonicTime until) implements Ping {}
    }

    /** The priority of a request. */
    public enum Priority {
        /** A first resolution of so many addresses at once that the budget would delay it too long. */
        BULK,
        /** The MAC address is unknown or in doubt. */
        URGENT,
        ROUTINE
    }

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
     * @param priority its priority
     * @param unanswered the number of consecutive requests without a response
     * @param contested the number of consecutive requests with responses from two hosts
     */
    public record Polling(
            Optional<MonotonicTime> requestedAt,
            Optional<MonotonicTime> evaluateAt,
            MonotonicTime next,
            Priority priority,
            int unanswered,
            int contested) {
        public Polling requestSent(MonotonicTime now, Duration timeout, MonotonicTime following) {
            Priority then = priority == Priority.BULK ? priority : Priority.ROUTINE;
            return new Polling(
                    Optional.of(now), Optional.of(now.plus(timeout)), following, then, unanswered, contested);
        }

        public Polling evaluated(int timeouts, int conflicts) {
            boolean endsBulk = priority == Priority.BULK && (timeouts == 0 || timeouts >= SILENT_AFTER);
            return new Polling(
                    requestedAt, Optional.empty(), next, endsBulk ? Priority.ROUTINE : priority, timeouts, conflicts);
        }

        /** Returns a copy whose pending evaluation is no later than the given time. */
        public Polling evaluatedBy(MonotonicTime time) {
            return new Polling(requestedAt, evaluateAt.map(time::min), next, priority, unanswered, contested);
        }

        /** Returns the time of the next evaluation or request. */
        public MonotonicTime due() {
            return evaluateAt.orElse(next);
        }

        /** Returns a copy whose next request is urgent and due. */
        public Polling soon(MonotonicTime now) {
            return dueBy(now).with(priority == Priority.BULK ? priority : Priority.URGENT);
        }

        /** Returns a copy whose next request is due no later than the given time. */
        public Polling dueBy(MonotonicTime time) {
            return new Polling(requestedAt, evaluateAt, next.min(time), priority, unanswered, contested);
        }

        public Polling with(Priority other) {
            return new Polling(requestedAt, evaluateAt, next, other, unanswered, contested);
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

    /** Returns true if the MAC address is unknown, and the budget paces its requests. */
    public boolean awaitsBudget() {
        return mac().isEmpty() && (polling.priority() != Priority.BULK);
    }

    public static Neighbour unknown(Role role, MonotonicTime now) {
        return new Neighbour(
                role,
                Optional.empty(),
                Optional.empty(),
                Source.NOBODY,
                now,
                Optional.empty(),
                new Polling(Optional.empty(), Optional.empty(), now, Priority.URGENT, 0, 0),
                Optional.empty(),
                Problem.NONE,
                false,
                Ping.Result.NONE);
    }

    /** Returns the MAC address to use. */
    public Optional<MacAddress> mac() {
        return configured.or(() -> learned);
    }

    /** Returns a copy with a new MAC address, which ends the urgency of its next request. */
    public Neighbour learned(MacAddress mac, Source from, MonotonicTime now, Optional<MonotonicTime> receivedAt) {
        return with().learned(Optional.of(mac))
                .source(from)
                .since(now)
                .confirmed(receivedAt)
                .polling(polling.with(Priority.ROUTINE))
                .claim(Optional.empty())
                .suspect(false)
                .ping(Ping.Result.NONE)
                .build();
    }

    public Neighbour confirmed(MonotonicTime now) {
        return with().source(Source.NETWORK)
                .confirmed(Optional.of(now))
                .suspect(false)
                .build();
    }

    /** Returns a copy whose next request is urgent, because the address may have moved. */
    public Neighbour suspected(MonotonicTime now) {
        boolean settled = responded() && claim.isEmpty();
        return withSuspect(true).with((settled ? polling.evaluated(0, 0) : polling).soon(now));
    }

    /** Returns true if a probe or a ping would soon show a change of the MAC address. */
    public boolean isWatched() {
        return role == Role.PROBED || (role == Role.POLLED && ping == Ping.Result.REPLIED);
    }

    public Neighbour with(Polling other) {
        return withPolling(other);
    }

    public Neighbour with(Optional<Claim> other) {
        return withClaim(other);
    }

    public Neighbour with(Problem other) {
        return withProblem(other);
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
