package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.Checks.Finding;
import io.quorumlb.consensus.machine.Outcome.Refused;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Applies and validates segment edits. */
final class Segments {
    /** The first feature level at which a segment can gain or lose an address family. */
    private static final int FAMILIES_CHANGE_SINCE = 2;

    private Segments() {}

    static Outcome create(Draft draft, Segment segment) {
        if (draft.segment(segment.name()).isPresent()) {
            return Refusal.exists("segment.name", "segment '%s'".formatted(segment.name()));
        }
        return draft.nextId(ObjectKind.SEGMENT).isEmpty()
                ? Refusal.idsUsedUp("segment")
                : Edits.made(draft.add(segment));
    }

    /** Replaces the gateways, and adds or removes the network of an address family. A prefix cannot be changed. */
    static Outcome setNetworks(Draft draft, Segment wanted) {
        Optional<Segment> found = draft.segment(wanted.name());
        if (found.isEmpty()) {
            return Refusal.notFound("segment.name", "segment '%s'".formatted(wanted.name()));
        }
        Segment present = found.get();
        Segment next = wanted.withId(present.id()).withMeta(present.meta());
        if (prefixes(present).equals(prefixes(wanted))) {
            draft.put(next);
        } else if (present.isRenumberedBy(wanted)) {
            return cannotBecome(present, wanted, "create another segment");
        } else if (draft.before().featureLevel() < FAMILIES_CHANGE_SINCE) {
            return cannotBecome(
                    present,
                    wanted,
                    "adding or removing an address family needs feature level %d, the cluster is at %d: upgrade all nodes first"
                            .formatted(FAMILIES_CHANGE_SINCE, draft.before().featureLevel()));
        } else {
            draft.putWithOtherNetworks(next);
        }
        return Edits.made(present.id());
    }

    private static Refused cannotBecome(Segment present, Segment wanted, String reason) {
        return Refusal.invalid(
                "segment.prefix",
                "segment '%s' cannot change from %s to %s: %s"
                        .formatted(wanted.name(), present.prefixes(), wanted.prefixes(), reason));
    }

    private static List<IpPrefix> prefixes(Segment segment) {
        return segment.networks().stream().map(Segment.Network::prefix).toList();
    }

    static Outcome delete(Draft draft, String name) {
        Optional<Segment> segment = draft.segment(name);
        segment.ifPresent(draft::remove);
        return segment.map(it -> Edits.made(it.id()))
                .orElseGet(() -> Refusal.notFound("segment.name", "segment '%s'".formatted(name)));
    }

    /** Returns the first new segment, or segment with other networks, that conflicts with a segment, a VIP or its own members. */
    static Optional<Finding> first(Draft draft, Model next, SegmentIndex index) {
        if (draft.touched().segments.isEmpty()) {
            return Optional.empty();
        }
        NavigableSet<IpAddress> vips = new TreeSet<>();
        next.listeners().values().forEach(listener -> vips.add(listener.vip()));
        next.loadBalancers().values().forEach(owner -> vips.addAll(owner.vips()));
        SortedMap<Integer, List<Member>> members = membersBySegment(next);
        return draft.firstFinding(
                draft.touched().segments,
                next.segments(),
                segment -> odd(segment)
                        .or(() -> overlap(index, segment))
                        .or(() -> containsAny(segment, vips) ? inside(next, segment) : Optional.empty())
                        .or(() -> draft.before()
                                .model()
                                .segments()
                                .find(segment.id())
                                .flatMap(before -> stranded(
                                        next, before, segment, members.getOrDefault(segment.id(), List.of())))));
    }

    /** Returns the members of each segment by ID, retired ones included. */
    static SortedMap<Integer, List<Member>> membersBySegment(Model model) {
        return model.members().values().stream()
                .collect(Collectors.groupingBy(Member::segmentId, TreeMap::new, Collectors.toList()));
    }

    private static boolean containsAny(Segment segment, NavigableSet<IpAddress> addresses) {
        return prefixes(segment).stream()
                .anyMatch(prefix -> Optional.ofNullable(addresses.ceiling(prefix.network()))
                        .filter(prefix::contains)
                        .isPresent());
    }

    /** A retired member may still have connections, whose replies need the gateways of its network. */
    private static Optional<Refused> stranded(Model next, Segment before, Segment after, List<Member> members) {
        return members.stream()
                .filter(member -> before.contains(member.key().address())
                        && !after.contains(member.key().address()))
                .findFirst()
                .map(member -> {
                    String pool =
                            next.pools().find(member.poolId()).map(Pool::name).orElse("");
                    return new Refused(
                            Outcome.Cause.IN_USE,
                            member.key().address().family() == IpFamily.IPV4 ? "segment.prefix" : "segment.prefix6",
                            "the %s network of segment '%s' cannot be removed because it contains %smember '%s/%s' (%s): %s first"
                                    .formatted(
                                            member.key().address().family(),
                                            after.name(),
                                            member.retired() ? "retired " : "",
                                            pool,
                                            member.name(),
                                            member.key(),
                                            member.retired()
                                                    ? "run 'lbctl pool compact %s'".formatted(pool)
                                                    : "delete the member"));
                });
    }

    private static Optional<Refused> odd(Segment segment) {
        return prefixes(segment).stream()
                .filter(prefix -> !prefix.network().routable())
                .findFirst()
                .map(odd -> Refusal.invalid(
                        "segment.prefix",
                        "network %s is loopback, link-local, multicast or reserved: a routable network expected"
                                .formatted(odd)));
    }

    private static Optional<Refused> overlap(SegmentIndex index, Segment segment) {
        return index.overlapping(segment)
                .map(other -> Refusal.invalid(
                        "segment.prefix",
                        "network %s overlaps segment '%s' (%s)"
                                .formatted(segment.prefixes(), other.name(), other.prefixes())));
    }

    private static Optional<Refused> inside(Model next, Segment segment) {
        Optional<Refused> owned = next.loadBalancers().values().stream()
                .filter(owner -> owner.vips().stream().anyMatch(segment::contains))
                .findFirst()
                .map(owner -> Refusal.invalid(
                        "segment.prefix",
                        "network %s contains VIP %s of load balancer '%s': a VIP must be outside every segment"
                                .formatted(segment.prefixes(), owner.addresses(), owner.name())));
        return owned.or(() -> standingAlone(next, segment));
    }

    private static Optional<Refused> standingAlone(Model next, Segment segment) {
        return next.listeners().values().stream()
                .filter(listener -> segment.contains(listener.vip()))
                .findFirst()
                .map(listener -> Refusal.invalid(
                        "segment.prefix",
                        "network %s contains VIP %s of listener '%s': a VIP must be outside every segment"
                                .formatted(segment.prefixes(), listener.vip(), listener.name())));
    }

    /** Rejects the deletion of a segment that still contains a member. */
    static Optional<Refused> used(List<Member> members, Segment gone) {
        Optional<Member> user = members.stream().findFirst();
        return user.map(member -> Refusal.inUse(
                "segment '%s'".formatted(gone.name()),
                "%smember '%s'".formatted(member.retired() ? "retired " : "", member.name())));
    }
}
