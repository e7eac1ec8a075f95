package io.quorumlb.consensus.model;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The fields by which a switch matches one member's replies to one listener: the member's address, the protocol and the
 * source ports. Listeners with equal keys share a member port, and the switches then track which listener each
 * connection used. Only NAT pools have reply keys: in the other modes a reply is matched by its connection or bypasses
 * the switch.
 *
 * @param listener the listener that the clients connected to
 * @param member the member that replies
 */
public record ReplyKey(Listener listener, Member member) {
    /** The maximum number of listeners per member port. The switches exchange the listener's index in a few bits. */
    public static final int SHARING_MAX = 8;

    /**
     * Two keys that the same packet could match.
     *
     * @param sharingMax the maximum number of listeners per member port
     */
    public record Conflict(ReplyKey one, ReplyKey other, int sharingMax) {
        /** Returns a readable description. */
        public String describe() {
            boolean same = one.member.equals(other.member);
            return "replies from %s to listener '%s' (%s) would be indistinguishable from %s listener '%s' (%s)"
                            .formatted(
                                    one.member.key(),
                                    one.listener.name(),
                                    one.listener.traffic(),
                                    same ? "those to" : "those from %s to".formatted(other.member.key()),
                                    other.listener.name(),
                                    other.listener.traffic())
                    + (one.shares(other) ? sharingLimit() : "");
        }

        private String sharingLimit() {
            return sharingMax > 1
                    ? ": at most %d listeners may share a member port".formatted(sharingMax)
                    : ": sharing a member port needs feature level 1, upgrade all nodes first";
        }
    }

    /**
     * Returns true if both keys have the same member and exactly the same source ports. The switches then track which
     * listener each connection used.
     */
    public boolean shares(ReplyKey other) {
        return member.equals(other.member) && hasSamePorts(other);
    }

    /** Returns true if both keys have the same server and exactly the same source ports, in whichever pools. */
    public boolean hasSamePorts(ReplyKey other) {
        return member.key().equals(other.member.key())
                && listener.traffic()
                        .sharesMemberPorts(
                                other.listener.traffic(), member.key().port());
    }

    /**
     * Returns true if both keys belong to one listener. If they overlap, their replies get the same translation, so a
     * handover need not tell their members apart.
     */
    public boolean hasSameListener(ReplyKey other) {
        return listener.id() == other.listener.id();
    }

    /** Returns true if a packet could match both keys. */
    public boolean overlaps(ReplyKey other) {
        return member.key().address().equals(other.member.key().address())
                && listener.traffic().sharesProtocol(other.listener.traffic())
                && ports().overlaps(other.ports());
    }

    /** Returns the source ports of the replies. */
    PortRange ports() {
        return listener.traffic().repliesFrom(member.key().port());
    }

    /**
     * Returns the first conflict between a selected key and any other key, ordered by member ID and listener ID.
     *
     * @param model supplies the keys of all listeners and the non-retired members of NAT pools
     * @param filter selects the keys to check; they are compared with all keys
     * @param sharingMax the maximum number of listeners per member port; 1 if the reply alone must identify the
     *     listener
     * @param checkpoint runs between steps and may throw to abandon the search
     */
    public static Optional<Conflict> findConflict(
            Model model, Predicate<ReplyKey> filter, int sharingMax, Runnable checkpoint) {
        SortedMap<Integer, List<Listener>> listeners = new TreeMap<>();
        model.listeners().values().forEach(listener -> {
            listeners.computeIfAbsent(listener.poolId(), _ -> new ArrayList<>()).add(listener);
            model.fallbackOf(listener)
                    .ifPresent(pool -> listeners
                            .computeIfAbsent(pool.id(), _ -> new ArrayList<>())
                            .add(listener));
        });
        SortedMap<IpAddress, ReplyKeyIndex> byAddress = new TreeMap<>();
        List<ReplyKey> candidates = new ArrayList<>();
        model.members().values().stream()
                .filter(member -> !member.retired() && model.forwardingOf(member.poolId()) == Forwarding.NAT)
                .forEach(member -> listeners
                        .getOrDefault(member.poolId(), List.of())
                        .forEach(listener -> {
                            checkpoint.run();
                            var key = new ReplyKey(listener, member);
                            byAddress
                                    .computeIfAbsent(member.key().address(), _ -> new ReplyKeyIndex())
                                    .add(key);
                            if (filter.test(key)) {
                                candidates.add(key);
                            }
                        }));
        for (ReplyKey key : candidates) {
            checkpoint.run();
            Optional<Conflict> conflict = Optional.ofNullable(
                            byAddress.get(key.member.key().address()))
                    .flatMap(index -> findConflict(key, index, sharingMax));
            if (conflict.isPresent()) {
                return conflict;
            }
        }
        return Optional.empty();
    }

    private static Optional<Conflict> findConflict(ReplyKey key, ReplyKeyIndex index, int sharingMax) {
        List<ReplyKey> others = index.overlapping(key);
        boolean limitReached = others.size() >= sharingMax;
        return others.stream()
                .filter(other -> limitReached || !key.shares(other))
                .findFirst()
                .map(other -> new Conflict(key, other, sharingMax));
    }
}
