package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the changes of a pool's members that are valid but probably a mistake. */
final class MemberWarnings {
    private final ClusterState before;
    private final ClusterState after;
    private final WarningList warnings = new WarningList("");

    private MemberWarnings(ClusterState before, ClusterState after) {
        this.before = before;
        this.after = after;
    }

    static List<String> between(ClusterState before, ClusterState after) {
        var found = new MemberWarnings(before, after);
        for (int id : after.poolsChangedSince(before)) {
            // A linked pool only mirrors its source.
            after.model()
                    .pools()
                    .find(id)
                    .filter(pool -> pool.follow().isEmpty())
                    .ifPresent(found::check);
        }
        return found.warnings.messages();
    }

    private void check(Pool pool) {
        List<Member> members = after.model().presentMembersOf(pool.id());
        members.forEach(
                member -> before.model().members().find(member.id()).ifPresent(old -> compare(pool, old, member)));
        checkShrinking(pool, members);
        if (repeatedHost(before.model(), pool.id()).isEmpty()) {
            repeatedHost(after.model(), pool.id()).ifPresent(message -> warnings.add(message, pool.name()));
        }
    }

    private void compare(Pool pool, Member old, Member member) {
        String path = pool.name() + "/" + member.name();
        if (OutgoingMembers.isDrained(old) && member.acceptsTraffic()) {
            warnings.add(
                    "the drained outgoing member %s returns enabled; drain it again if its server is not ready", path);
        }
        if (old.ceiling() > 0 && member.ceiling() == 0) {
            String field = member.weight() == 0 ? "weight" : "ceiling";
            warnings.add(
                    "%1$s of %%s falls from %2$d to 0, so it gets no new connections; 'lbctl undo' reverts it"
                            .formatted(field, member.weight() == 0 ? old.weight() : old.ceiling()),
                    path);
        }
        if (old.maxConnections() > 0 && member.maxConnections() == 0 && pool.memberMaxConnections() == 0) {
            warnings.add("member %s loses its connection limit; 'lbctl undo' reverts it", path);
        }
    }

    /** The disruption guard does not see this while the deleted members are outgoing. */
    private void checkShrinking(Pool pool, List<Member> members) {
        List<Member> old = before.model().presentMembersOf(pool.id());
        long was = old.stream().filter(Member::acceptsTraffic).count();
        long now = members.stream().filter(Member::acceptsTraffic).count();
        if (now > 0 && now * 2 <= was && old.size() - members.size() > 1) {
            warnings.add(
                    "pool %%s shrinks from %d enabled members to %d, which must carry all its traffic; 'lbctl undo' reverts it"
                            .formatted(was, now),
                    pool.name());
        }
    }

    /** Describes a host that is a member with several ports, if the pool's listeners have several ports on one VIP. */
    private static Optional<String> repeatedHost(Model model, int poolId) {
        SortedMap<IpAddress, SortedSet<Integer>> listenerPorts = new TreeMap<>();
        for (Listener listener : model.listenersOf(poolId)) {
            listenerPorts
                    .computeIfAbsent(listener.vip(), _ -> new TreeSet<>())
                    .add(listener.traffic().ports().first());
        }
        return firstWithSeveral(listenerPorts).flatMap(vip -> {
            SortedMap<IpAddress, SortedSet<Integer>> memberPorts = new TreeMap<>();
            model.presentMembersOf(poolId)
                    .forEach(member -> memberPorts
                            .computeIfAbsent(member.key().address(), _ -> new TreeSet<>())
                            .add(member.key().port()));
            return firstWithSeveral(memberPorts)
                    .map(host ->
                            "pool %%s has %s with several ports, and each gets the clients of every listener port; to give each port its own target, list the host once and use a port map such as %s:%d,%d:%d"
                                    .formatted(
                                            host.getKey(),
                                            new MemberKey(
                                                    vip.getKey(),
                                                    Math.max(1, vip.getValue().first())),
                                            host.getValue().first(),
                                            vip.getValue().last(),
                                            host.getValue().last()));
        });
    }

    private static Optional<Map.Entry<IpAddress, SortedSet<Integer>>> firstWithSeveral(
            SortedMap<IpAddress, SortedSet<Integer>> ports) {
        return ports.entrySet().stream()
                .filter(entry -> entry.getValue().size() > 1)
                .findFirst();
    }
}
