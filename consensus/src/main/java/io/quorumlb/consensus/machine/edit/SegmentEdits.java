package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.IpFamily;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Applies and validates segment edits. */
final class SegmentEdits {
    private SegmentEdits() {}

    static Outcome create(ConfigTransaction transaction, Segment segment) {
        if (transaction.segment(segment.name()).isPresent()) {
            return Rejections.exists("segment.name", ObjectRef.segment(segment.name()));
        }
        return transaction.nextId(ObjectKind.SEGMENT).isEmpty()
                ? Rejections.idsExhausted("segment")
                : Edits.success(transaction.add(segment));
    }

    /** Replaces the gateways, routers and source addresses, and adds or removes the network of an address family. A prefix cannot be changed. */
    static Outcome setNetworks(ConfigTransaction transaction, Segment desired) {
        Optional<Segment> found = transaction.segment(desired.name());
        if (found.isEmpty()) {
            return Rejections.notFound("segment.name", ObjectRef.segment(desired.name()));
        }
        Segment present = found.get();
        Segment next = desired.withId(present.id()).withMeta(present.meta());
        if (present.routed() != desired.routed()) {
            return Rejections.invalid("segment.routed", present.describeFixedKind());
        } else if (prefixes(present).equals(prefixes(desired))) {
            transaction.put(next);
        } else if (present.isRenumberedBy(desired)) {
            return prefixChangeRejected(present, desired, "create another segment");
        } else if (!transaction.before().supports(Feature.SEGMENT_FAMILY_CHANGES)) {
            return prefixChangeRejected(
                    present,
                    desired,
                    "adding or removing an address family needs feature level %d, the cluster is at %d: upgrade all nodes first"
                            .formatted(
                                    Feature.SEGMENT_FAMILY_CHANGES.level(),
                                    transaction.before().featureLevel()));
        } else {
            transaction.putWithOtherNetworks(next);
        }
        return Edits.success(present.id());
    }

    private static Rejected prefixChangeRejected(Segment present, Segment desired, String reason) {
        return Rejections.invalid(
                "segment.prefix",
                "segment '%s' cannot change from %s to %s: %s"
                        .formatted(desired.name(), present.prefixes(), desired.prefixes(), reason));
    }

    private static List<IpPrefix> prefixes(Segment segment) {
        return segment.networks().stream().map(Segment.Network::prefix).toList();
    }

    static Outcome delete(ConfigTransaction transaction, String name) {
        Optional<Segment> segment = transaction.segment(name);
        segment.ifPresent(transaction::remove);
        return segment.map(it -> Edits.success(it.id()))
                .orElseGet(() -> Rejections.notFound("segment.name", ObjectRef.segment(name)));
    }

    /**
     * Returns the first new segment, or segment with other networks, that conflicts with a segment or its own
     * members.
     */
    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        if (transaction.touched().segments.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<Integer, List<Member>> members = membersBySegment(next);
        return transaction.firstError(
                transaction.touched().segments,
                next.segments(),
                segment -> checkRoutable(segment)
                        .or(() -> checkOverlap(next, segment))
                        .or(() -> transaction
                                .before()
                                .model()
                                .segments()
                                .find(segment.id())
                                .flatMap(before -> checkMembersCovered(
                                        next, before, segment, members.getOrDefault(segment.id(), List.of())))));
    }

    /** Returns the members of each segment by ID, retired ones included. */
    static SortedMap<Integer, List<Member>> membersBySegment(Model model) {
        return model.members().values().stream()
                .collect(Collectors.groupingBy(Member::segmentId, TreeMap::new, Collectors.toList()));
    }

    /** A retired member may still have connections, whose replies need the gateways of its network. */
    private static Optional<Rejected> checkMembersCovered(
            Model next, Segment before, Segment after, List<Member> members) {
        return members.stream()
                .filter(member -> before.contains(member.key().address())
                        && !after.contains(member.key().address()))
                .findFirst()
                .map(member -> {
                    String pool =
                            next.pools().find(member.poolId()).map(Pool::name).orElse("");
                    return new Rejected(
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

    private static Optional<Rejected> checkRoutable(Segment segment) {
        return prefixes(segment).stream()
                .filter(prefix -> !prefix.network().routable())
                .findFirst()
                .map(unroutable -> Rejections.invalid(
                        "segment.prefix",
                        "network %s is loopback, link-local, multicast or reserved: a routable network expected"
                                .formatted(unroutable)));
    }

    private static Optional<Rejected> checkOverlap(Model next, Segment segment) {
        return next.segmentOverlapping(segment)
                .map(other -> Rejections.invalid(
                        "segment.prefix",
                        "network %s overlaps segment '%s' (%s)"
                                .formatted(segment.prefixes(), other.name(), other.prefixes())));
    }

    /** Rejects the deletion of a segment that still contains a member. */
    static Optional<Rejected> checkUnused(List<Member> members, Segment deleted) {
        Optional<Member> user = members.stream().findFirst();
        return user.map(member -> Rejections.inUse(
                "segment '%s'".formatted(deleted.name()),
                "%smember '%s'".formatted(member.retired() ? "retired " : "", member.name())));
    }
}
