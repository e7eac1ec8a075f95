package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives a declared service the form in which the cluster stores it, so that an edit of the ports replaces no server. The
 * members keep their stored ports, and the listeners and the check name theirs instead. The targets and the checked
 * port remain those of the declaration. This is the inverse of the view in {@link PoolPorts}.
 */
public final class ServiceContinuity {
    private final PoolPorts declared;
    private final PoolPorts stored;
    private final Map<String, Integer> keysByHost = new HashMap<>();
    private final boolean keepsKeys;

    /** True if all members, also the outgoing ones, will have the declared port. */
    private final boolean keysAreDeclared;

    private ServiceContinuity(PoolPorts declared, PoolPorts stored, List<Member> members, boolean keepsKeys) {
        this.declared = declared;
        this.stored = stored;
        this.keepsKeys = keepsKeys && declared.hasOneKey() && stored.key() != 0;
        members.stream()
                .filter(member -> member.getAdmin() != AdminState.ADMIN_STATE_RETIRED)
                .forEach(member -> keysByHost.merge(
                        host(member), PoolPorts.port(member), (one, other) -> other == stored.key() ? other : one));
        keysAreDeclared =
                !this.keepsKeys || members.stream().allMatch(member -> PoolPorts.port(member) == declared.key());
    }

    /**
     * Compares a declaration that lists the members with the stored service.
     *
     * @param members the stored members, with the outgoing ones
     */
    public static ServiceContinuity of(PoolPorts declared, PoolPorts stored, List<Member> members) {
        return new ServiceContinuity(
                declared, stored, members, declared.isUniform() && !onlyServersChange(declared, stored));
    }

    /** Does the same for an edit that leaves the members alone. */
    public static ServiceContinuity ofSameMembers(PoolPorts declared, PoolPorts stored, List<Member> members) {
        return new ServiceContinuity(declared, stored, members, true);
    }

    /**
     * Returns true if the edit gives the servers another port and leaves the listeners alone. They are then replaced, so
     * that the old port serves until the new one does.
     */
    private static boolean onlyServersChange(PoolPorts declared, PoolPorts stored) {
        return stored.keys().keySet().stream().anyMatch(key -> key != declared.key())
                && declared.own().stream().anyMatch(PoolPorts::usesOwnPort)
                && declared.own().stream()
                        .allMatch(listener -> existing(stored, listener)
                                .filter(old -> old.getMemberPort() == listener.getMemberPort())
                                .isPresent());
    }

    public Member store(Member member) {
        return keepsKeys ? PoolPorts.withPort(member, keysByHost.getOrDefault(host(member), stored.key())) : member;
    }

    /** A listener that keeps its target keeps its form if it names the target, or if users see it so. */
    public Listener store(Listener listener) {
        if (!keepsKeys || !PoolPorts.isSinglePort(listener)) {
            return listener;
        }
        int target = declared.target(listener);
        int port = existing(stored, listener)
                .filter(old -> old.getMemberPort() != 0
                        ? old.getMemberPort() == target
                        : stored.show(old).getMemberPort() == target)
                .map(Listener::getMemberPort)
                .orElse(keysAreDeclared ? listener.getMemberPort() : target);
        return listener.toBuilder().setMemberPort(port).build();
    }

    /** Returns the declared pool with the port of its check as stored. */
    public Pool storePool() {
        Pool pool = declared.pool();
        if (!keepsKeys || !PoolPorts.hasPort(pool.getMonitor())) {
            return pool;
        }
        HealthMonitor before = stored.pool().getMonitor();
        boolean stays = PoolPorts.hasPort(before)
                && (before.getPort() != 0 || (stored.hasOneKey() && declared.isTarget(stored.key())))
                && declared.checksAlike(declared.checked(), stored.checked())
                && (before.getPort() != 0
                        || pool.getMonitor().getPort() == 0
                        || !keysAreDeclared
                        || declared.checked() != stored.checked());
        if (stays) {
            return PoolPorts.withCheckedPort(pool, before.getPort());
        }
        return keysAreDeclared ? pool : PoolPorts.withCheckedPort(pool, declared.checked());
    }

    private static Optional<Listener> existing(PoolPorts stored, Listener listener) {
        return Stream.concat(stored.own().stream(), stored.others().stream())
                .filter(old -> old.getName().equals(listener.getName())
                        && ServiceObjects.suffix(old).equals(ServiceObjects.suffix(listener)))
                .findFirst();
    }

    private static String host(Member member) {
        return HostAndPort.parse(member.getAddress()).host();
    }

    /** Gives the listeners the names of the existing ones with the same ports and protocol. */
    public static void keepNames(List<Listener.Builder> desired, List<Listener> existing) {
        Map<String, String> names = new HashMap<>();
        existing.forEach(
                listener -> names.put(listener.getVip() + ServiceObjects.suffix(listener), listener.getName()));
        existing.forEach(listener -> names.putIfAbsent(ServiceObjects.suffix(listener), listener.getName()));
        // A service has one VIP, which may move. Listeners with several were named by their author.
        if (desired.stream().map(Listener.Builder::getVip).distinct().count() > 1) {
            return;
        }
        List<String> derived = desired.stream().map(Listener.Builder::getName).toList();
        Set<String> taken = new HashSet<>();
        List<Listener.Builder> added = new ArrayList<>();
        for (Listener.Builder listener : desired) {
            String suffix = ServiceObjects.suffix(listener.build());
            String name = names.getOrDefault(listener.getVip() + suffix, names.getOrDefault(suffix, ""));
            if (!name.isEmpty() && taken.add(name)) {
                listener.setName(name);
            } else {
                added.add(listener);
            }
        }
        for (Listener.Builder listener : added) {
            Stream.concat(
                            Stream.of(listener.getName(), listener.getPool() + ServiceObjects.suffix(listener.build())),
                            derived.stream())
                    .filter(name -> !taken.contains(name))
                    .findFirst()
                    .ifPresent(listener::setName);
            taken.add(listener.getName());
        }
    }
}
