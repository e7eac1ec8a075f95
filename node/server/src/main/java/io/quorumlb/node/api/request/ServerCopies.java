package io.quorumlb.node.api.request;

import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Relates the members of port pools to the configured members that they mirror, so that a server counts once. */
public final class ServerCopies {
    private ServerCopies() {}

    /** Returns the pool that a port pool mirrors, or else the pool itself. */
    public static Pool configured(Model model, Pool pool) {
        return model.pool(pool.configuredName()).orElse(pool);
    }

    /** Returns a pool and its port pools. */
    public static List<Pool> withPortPools(Model model, Pool pool) {
        return Stream.concat(Stream.of(pool), portPools(model, pool.name()).stream())
                .toList();
    }

    /** Returns the port pools of a pool. */
    public static List<Pool> portPools(Model model, String pool) {
        return FollowedPool.linkedPools(model, pool).stream()
                .filter(Pool::portPool)
                .toList();
    }

    /** Returns the configured member for the ID of each member of a port pool among the pools. */
    public static Map<Integer, Member> originals(Model model, Collection<Pool> pools) {
        Map<Integer, Member> originals = new HashMap<>();
        for (Pool pool : pools.stream().filter(Pool::portPool).toList()) {
            Map<String, Member> byName = new HashMap<>();
            model.presentMembersOf(configured(model, pool).id()).forEach(member -> byName.put(member.name(), member));
            model.presentMembersOf(pool.id())
                    .forEach(copy -> originals.put(copy.id(), byName.getOrDefault(copy.name(), copy)));
        }
        return originals;
    }
}
