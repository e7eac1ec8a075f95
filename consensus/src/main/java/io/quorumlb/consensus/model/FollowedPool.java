package io.quorumlb.consensus.model;

import io.quorumlb.maglev.MemberKey;
import java.util.List;
import java.util.Optional;

/**
 * The pool whose members another one has, on a port of its own: the same servers, where two of their ports differ in health.
 *
 * @param name of the pool that is followed
 * @param port of the members of the pool that follows, 1..65535
 */
public record FollowedPool(String name, int port) {
    private static final int PORT_MAX = 65_535;

    /** Checks both. */
    public FollowedPool {
        ObjectName.require("pool follow", name);
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    "pool.port %d is outside 1..%d: the port that the members of '%s' serve this pool on expected"
                            .formatted(port, PORT_MAX, name));
        }
    }

    /** Returns where the pool that follows finds a member of the followed one. */
    public MemberKey key(Member member) {
        return new MemberKey(member.key().address(), port);
    }

    /** Returns the pools that follow the one with the name, by id. */
    public static List<Pool> followers(Model model, String pool) {
        return model.followersOf(pool);
    }

    /** Returns the member of a followed pool that another one is on its own port; empty if its pool follows none. */
    public static Optional<Member> original(Model model, Member member) {
        return model.pools()
                .find(member.poolId())
                .flatMap(Pool::follow)
                .flatMap(followed -> model.pool(followed.name()))
                .flatMap(followed -> model.member(followed.id(), member.name()));
    }

    /** Returns the members of other pools that are the given one on their own ports. */
    public static List<Member> copies(Model model, Member member) {
        return model.pools().find(member.poolId()).stream()
                .flatMap(pool -> followers(model, pool.name()).stream())
                .flatMap(follower -> model.member(follower.id(), member.name()).stream())
                .toList();
    }
}
