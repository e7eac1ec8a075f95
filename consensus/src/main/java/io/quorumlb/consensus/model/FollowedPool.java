package io.quorumlb.consensus.model;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.InvalidFieldException;
import java.util.List;
import java.util.Optional;

/**
 * The source of a linked pool's members. A linked pool has the same hosts as the pool that it follows, on another port
 * with independent health.
 *
 * @param name the followed pool
 * @param port the port of the linked pool's members, 1..65535
 */
public record FollowedPool(String name, int port) {
    private static final int PORT_MAX = 65_535;

    /** Validates the name and the port. */
    public FollowedPool {
        ObjectName.require("pool follow", name);
        if (port < 1 || port > PORT_MAX) {
            throw new InvalidFieldException(
                    "pool.port",
                    "pool.port %d is outside 1..%d: set the port on which the members of '%s' serve this pool"
                            .formatted(port, PORT_MAX, name));
        }
    }

    /** Returns the address and port that a member of the followed pool has in the linked pool. */
    public MemberKey key(Member member) {
        return new MemberKey(member.key().address(), port);
    }

    /** Returns the pools that follow the named pool, in ID order. */
    public static List<Pool> linkedPools(Model model, String pool) {
        return model.linkedPoolsOf(pool);
    }

    /** Returns the member that the given member is a copy of, or empty if its pool is not linked. */
    public static Optional<Member> original(Model model, Member member) {
        return model.pools()
                .find(member.poolId())
                .flatMap(Pool::follow)
                .flatMap(followed -> model.pool(followed.name()))
                .flatMap(followed -> model.member(followed.id(), member.name()));
    }

    /** Returns the copies of a member in linked pools. */
    public static List<Member> copies(Model model, Member member) {
        return model.pools().find(member.poolId()).stream()
                .flatMap(pool -> linkedPools(model, pool.name()).stream())
                .flatMap(follower -> model.member(follower.id(), member.name()).stream())
                .toList();
    }

    /** Returns the copies of a member in the port pools of its service. */
    public static List<Member> portCopies(Model model, Member member) {
        return model.pools().find(member.poolId()).stream()
                .flatMap(pool -> model.portPoolsOf(pool.name()).stream())
                .flatMap(pool -> member.retired()
                        // A replacement may have its name.
                        ? model.membersOf(pool.id()).stream()
                                .filter(copy -> copy.retired()
                                        && copy.key()
                                                .address()
                                                .equals(member.key().address()))
                        : model.member(pool.id(), member.name()).stream())
                .toList();
    }

    /** Returns the pool that defines a pool's members: the one that it follows, or else itself. */
    public static Optional<Pool> source(Model model, int poolId) {
        return model.pools()
                .find(poolId)
                .map(pool -> pool.follow()
                        .flatMap(followed -> model.pool(followed.name()))
                        .orElse(pool));
    }
}
