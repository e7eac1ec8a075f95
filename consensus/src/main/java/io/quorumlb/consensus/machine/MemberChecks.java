package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.Outcome.Rejected;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Validates new and changed members against their segments and each other. */
final class MemberChecks {
    private final Model next;
    private final ConfigTransaction.Touched touched;

    private MemberChecks(ConfigTransaction transaction, Model next) {
        this.next = next;
        this.touched = transaction.touched();
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        var checks = new MemberChecks(transaction, next);
        return checks.checkInSegment().or(checks::checkDuplicates).or(checks::checkStaticMacs);
    }

    private Optional<ValidationError> checkInSegment() {
        for (Map.Entry<Integer, ObjectRef> entry : touched.members.entrySet()) {
            Optional<Rejected> outside = next.members()
                    .find(entry.getKey())
                    .flatMap(member -> next.segments()
                            .find(member.segmentId())
                            .flatMap(segment -> checkInSegment(member, segment)));
            if (outside.isPresent()) {
                return outside.map(rejection -> new ValidationError(entry.getValue(), rejection));
            }
        }
        return Optional.empty();
    }

    private static Optional<Rejected> checkInSegment(Member member, Segment segment) {
        return segment.contains(member.key().address())
                ? Optional.empty()
                : Optional.of(Rejections.invalid(
                        "member.address",
                        "address %s is outside segment '%s' (%s)"
                                .formatted(member.key().address(), segment.name(), segment.prefixes())));
    }

    private Optional<ValidationError> checkDuplicates() {
        SortedMap<MemberKey, Member> added = new TreeMap<>();
        for (int id : touched.members.keySet()) {
            Member member = next.members().get(id);
            Member duplicate = member == null ? null : added.putIfAbsent(member.key(), member);
            if (member != null && duplicate != null) {
                return toError(touched.members, member, exists(duplicate));
            }
        }
        return added.isEmpty()
                ? Optional.empty()
                : next.members().values().stream()
                        .filter(other -> !other.retired())
                        .flatMap(other -> Optional.ofNullable(added.get(other.key()))
                                .filter(member -> member.id() != other.id())
                                .flatMap(member -> toError(touched.members, member, exists(other)))
                                .stream())
                        .findFirst();
    }

    private static Rejected exists(Member duplicate) {
        return Rejections.exists("member.address", "%s as member '%s'".formatted(duplicate.key(), duplicate.name()));
    }

    /** Members that share an IP address must have the same static MAC address. */
    private Optional<ValidationError> checkStaticMacs() {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        touched.macs
                .keySet()
                .forEach(id -> next.members()
                        .find(id)
                        .filter(member -> member.staticMac().isPresent())
                        .ifPresent(member -> addresses.add(member.key().address())));
        if (addresses.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<IpAddress, Member> firstByAddress = new TreeMap<>();
        for (Member member : next.members().values()) {
            if (!member.retired()
                    && member.staticMac().isPresent()
                    && addresses.contains(member.key().address())) {
                Member other = firstByAddress.putIfAbsent(member.key().address(), member);
                if (other != null && !other.staticMac().equals(member.staticMac())) {
                    return touched.macs.containsKey(member.id())
                            ? toError(touched.macs, member, macConflict(member, other))
                            : toError(touched.macs, other, macConflict(other, member));
                }
            }
        }
        return Optional.empty();
    }

    private static Rejected macConflict(Member member, Member other) {
        return Rejections.invalid(
                "member.static_mac",
                "static MAC address %s of member '%s' conflicts with member '%s', which has the same address %s and MAC address %s"
                        .formatted(
                                text(member),
                                member.name(),
                                other.name(),
                                other.key().address(),
                                text(other)));
    }

    private static String text(Member member) {
        return member.staticMac().map(MacAddress::toString).orElse("");
    }

    private static Optional<ValidationError> toError(
            SortedMap<Integer, ObjectRef> subjects, Member member, Rejected rejection) {
        return Optional.ofNullable(subjects.get(member.id())).map(subject -> new ValidationError(subject, rejection));
    }
}
