package io.quorumlb.consensus.machine.tenant;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds a member outside a tenant's selector that a write lets one of the tenant's pools reach. A listener would bypass
 * that member's own filters, and a probe could send it any command. Pools may share a host on different ports, and an
 * overlap that existed before the write was an operator's decision.
 */
final class MemberExposure {
    private final Model before;
    private final Model after;

    /** The members that reach new ports, by address. */
    private final SortedMap<IpAddress, List<Reach>> grown = new TreeMap<>();

    /** A member of the tenant that reaches a port of a foreign member. */
    record Overlap(Member own, Member foreign) {}

    /** A member with the ports that its pool uses on every member, after and before the write. */
    private record Reach(Member member, List<PortRange> ports, List<PortRange> earlierPorts) {}

    private MemberExposure(Model before, Model after) {
        this.before = before;
        this.after = after;
    }

    /** Returns the first new overlap. Every object that the write changed must be the tenant's. */
    static Optional<Overlap> find(Model before, Model after, Predicate<Member> isForeign) {
        var exposure = new MemberExposure(before, after);
        after.poolsWithChangedTargets(before).forEach(exposure::collect);
        return exposure.grown.isEmpty()
                ? Optional.empty()
                : after.members().values().stream()
                        .filter(other -> !other.retired()
                                && exposure.grown.containsKey(other.key().address()))
                        .filter(isForeign)
                        .flatMap(exposure::overlaps)
                        .findFirst();
    }

    private void collect(int poolId) {
        List<PortRange> ports = usedPorts(after, poolId);
        List<PortRange> earlier = usedPorts(before, poolId);
        boolean widened = !ports.stream().allMatch(earlier::contains);
        for (Member member :
                after.membersOf(poolId).stream().filter(Member::mayServe).toList()) {
            boolean known = before.members()
                    .find(member.id())
                    .filter(old -> old.mayServe() && old.key().equals(member.key()))
                    .isPresent();
            if (widened || !known) {
                grown.computeIfAbsent(member.key().address(), _ -> new ArrayList<>())
                        .add(new Reach(member, ports, known ? withOwnPort(earlier, member) : List.of()));
            }
        }
    }

    private Stream<Overlap> overlaps(Member foreign) {
        List<PortRange> served =
                withOwnPort(listenerPorts(after, foreign.poolId()).toList(), foreign);
        return grown.getOrDefault(foreign.key().address(), List.of()).stream()
                .filter(reach -> reach.member().poolId() != foreign.poolId())
                .filter(reach -> overlap(withOwnPort(reach.ports(), reach.member()), served))
                .filter(reach -> !overlap(reach.earlierPorts(), served))
                .map(reach -> new Overlap(reach.member(), foreign));
    }

    /** Returns the ports of a pool's listeners and probes that do not depend on the member. */
    private static List<PortRange> usedPorts(Model model, int poolId) {
        Stream<PortRange> probed = model.pools().find(poolId).stream()
                .flatMap(pool -> pool.monitor().port().stream().mapToObj(port -> new PortRange(port, port)));
        return Stream.concat(probed, listenerPorts(model, poolId)).toList();
    }

    private static Stream<PortRange> listenerPorts(Model model, int poolId) {
        // Port 0 stands for the member's own port.
        return model.listenersReaching(poolId).stream()
                .map(listener -> listener.traffic().repliesFrom(0))
                .filter(ports -> ports.last() > 0)
                .distinct();
    }

    private static List<PortRange> withOwnPort(List<PortRange> ports, Member member) {
        int own = member.key().port();
        return Stream.concat(ports.stream(), Stream.of(new PortRange(own, own))).toList();
    }

    private static boolean overlap(List<PortRange> some, List<PortRange> others) {
        return some.stream().anyMatch(ports -> others.stream().anyMatch(ports::overlaps));
    }
}
