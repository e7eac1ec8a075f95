package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Validates new and changed members against each other. */
final class MemberChecks {
    private final ClusterState before;
    private final Model next;
    private final ConfigTransaction.Touched touched;

    private MemberChecks(ConfigTransaction transaction, Model next) {
        this.before = transaction.before();
        this.next = next;
        this.touched = transaction.touched();
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        var checks = new MemberChecks(transaction, next);
        return checks.checkDuplicates().or(checks::checkStaticMacs);
    }

    /** An address and port may occur once per pool, and in only one NAT pool, whose replies carry nothing else. */
    private Optional<ValidationError> checkDuplicates() {
        SortedMap<Claim, Member> claimed = new TreeMap<>(Claim.ORDER);
        List<Member> changed = Stream.concat(
                        touched.members.keySet().stream().flatMap(id -> next.members().find(id).stream()),
                        touched.modes.keySet().stream().flatMap(pool -> next.presentMembersOf(pool).stream()))
                .toList();
        for (Member member : changed) {
            Member duplicate = claimed.putIfAbsent(claim(member), member);
            if (duplicate != null && duplicate.id() != member.id()) {
                return toDuplicateError(member, duplicate);
            }
        }
        return claimed.isEmpty()
                ? Optional.empty()
                : next.members().values().stream()
                        .filter(other -> !other.retired() || OutgoingMembers.contains(before, other))
                        .flatMap(other -> Optional.ofNullable(claimed.get(claim(other)))
                                .filter(member -> member.id() != other.id())
                                .flatMap(member -> toDuplicateError(member, other))
                                .stream())
                        .findFirst();
    }

    /**
     * An address and port within the scope in which it must be unique.
     *
     * @param scope the pool's ID, or 0 for all NAT pools
     */
    private record Claim(MemberKey key, int scope) {
        static final Comparator<Claim> ORDER = Comparator.comparing(Claim::key).thenComparingInt(Claim::scope);
    }

    private Claim claim(Member member) {
        return new Claim(member.key(), next.forwardingOf(member.poolId()) == Forwarding.NAT ? 0 : member.poolId());
    }

    private Optional<ValidationError> toDuplicateError(Member member, Member duplicate) {
        String pool = next.pools().find(duplicate.poolId()).map(Pool::name).orElse("");
        Rejected exists =
                Rejections.taken("member.address", member.key().toString(), ObjectRef.member(pool, duplicate.name()));
        return toError(touched.members, member, exists)
                .or(() -> Optional.ofNullable(touched.modes.get(member.poolId()))
                        .map(subject -> new ValidationError(
                                subject,
                                Rejections.invalid(
                                        "pool.forwarding",
                                        "%s of member '%s' is also in nat pool '%s', and their replies would be indistinguishable: at most one of the pools may use forwarding nat"
                                                .formatted(member.key(), member.name(), pool)))));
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
