package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * By what a switch tells the replies of one member to one listener from all others: the member's address, the protocol and the ports that
 * they come from. Listeners that share all of that lead to one port of the member; the switches remember then which was asked.
 *
 * @param listener that clients asked
 * @param member that replies
 */
public record ReplyKey(Listener listener, Member member) {
    /** Most listeners that may lead to the same port of a member: the switches tell each other by few bits which was asked. */
    public static final int SHARING_MAX = 8;

    /**
     * Two keys that one packet may have.
     *
     * @param one a key
     * @param other another
     * @param sharingMax how many listeners may lead to one port of a member
     */
    public record Clash(ReplyKey one, ReplyKey other, int sharingMax) {
        /** Returns it for people. */
        public String text() {
            boolean same = one.member.equals(other.member);
            return "replies of %s to listener '%s' (%s) could not be told from %s listener '%s' (%s)"
                            .formatted(
                                    one.member.key(),
                                    one.listener.name(),
                                    one.listener.traffic(),
                                    same ? "those to" : "those of %s to".formatted(other.member.key()),
                                    other.listener.name(),
                                    other.listener.traffic())
                    + (one.shares(other) ? why() : "");
        }

        private String why() {
            return sharingMax > 1
                    ? ": at most %d listeners lead to one port of a member".formatted(sharingMax)
                    : ": they can once every node is of a version that remembers who was asked";
        }
    }

    /** Returns true if one member sends both from the same ports, and nothing else: then the switches remember which listener was asked. */
    public boolean shares(ReplyKey other) {
        return member.equals(other.member)
                && listener.traffic()
                        .repliesAlike(other.listener.traffic(), member.key().port());
    }

    /** Returns true if a packet may have both keys. */
    public boolean overlaps(ReplyKey other) {
        return member.key().address().equals(other.member.key().address())
                && listener.traffic().sharesProtocol(other.listener.traffic())
                && ports().overlaps(other.ports());
    }

    /** Returns the ports that the replies come from. */
    PortRange ports() {
        return listener.traffic().repliesFrom(member.key().port());
    }

    /**
     * Returns a clash of one of the wanted keys with any other, the first by the ids of members and listeners.
     *
     * @param model whose present members and listeners have the keys
     * @param wanted which keys are looked at; every key is compared with them
     * @param sharingMax how many listeners may lead to one port of a member, 1 if a reply must tell which was asked
     * @param checkpoint runs between steps and may throw to abandon the search
     */
    public static Optional<Clash> clash(Model model, Predicate<ReplyKey> wanted, int sharingMax, Runnable checkpoint) {
        SortedMap<Integer, List<Listener>> listeners = new TreeMap<>();
        model.listeners().values().forEach(listener -> {
            listeners.computeIfAbsent(listener.poolId(), _ -> new ArrayList<>()).add(listener);
            model.fallbackOf(listener)
                    .ifPresent(pool -> listeners
                            .computeIfAbsent(pool.id(), _ -> new ArrayList<>())
                            .add(listener));
        });
        SortedMap<IpAddress, RepliesOfAddress> byAddress = new TreeMap<>();
        List<ReplyKey> looked = new ArrayList<>();
        model.members().values().stream()
                .filter(member -> !member.retired())
                .forEach(member -> listeners
                        .getOrDefault(member.poolId(), List.of())
                        .forEach(listener -> {
                            checkpoint.run();
                            var key = new ReplyKey(listener, member);
                            byAddress
                                    .computeIfAbsent(member.key().address(), _ -> new RepliesOfAddress())
                                    .add(key);
                            if (wanted.test(key)) {
                                looked.add(key);
                            }
                        }));
        for (ReplyKey key : looked) {
            checkpoint.run();
            Optional<Clash> clash = Optional.ofNullable(
                            byAddress.get(key.member.key().address()))
                    .flatMap(ofAddress -> clash(key, ofAddress, sharingMax));
            if (clash.isPresent()) {
                return clash;
            }
        }
        return Optional.empty();
    }

    private static Optional<Clash> clash(ReplyKey key, RepliesOfAddress ofAddress, int sharingMax) {
        List<ReplyKey> others = ofAddress.overlapping(key);
        boolean crowded = others.size() >= sharingMax;
        return others.stream()
                .filter(other -> crowded || !key.shares(other))
                .findFirst()
                .map(other -> new Clash(key, other, sharingMax));
    }
}
