package io.quorumlb.consensus.model;

import io.quorumlb.net.Forwarding;
import java.util.List;

/** Finds listeners that lead to the same ports of a member, whose replies the switches can only tell apart by state. */
public final class SharedMemberPorts {
    private SharedMemberPorts() {}

    /** Returns true if a {@code nat} pool has such listeners, counting those that fall back to it. */
    public static boolean exist(Model model, Pool pool) {
        List<Listener> listeners = model.listenersReaching(pool.id());
        return pool.forwarding() == Forwarding.NAT
                && listeners.size() > 1
                && model.membersOf(pool.id()).stream()
                        .map(member -> member.key().port())
                        .distinct()
                        .anyMatch(port -> sharesMemberPort(listeners, port));
    }

    private static boolean sharesMemberPort(List<Listener> listeners, int port) {
        List<Listener> withPorts = listeners.stream()
                .filter(listener -> listener.traffic().transport().isPresent())
                .toList();
        return withPorts.stream()
                        .map(listener -> List.of(
                                listener.traffic().transport(),
                                listener.traffic().repliesFrom(port)))
                        .distinct()
                        .count()
                < withPorts.size();
    }
}
