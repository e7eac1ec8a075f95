package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.edit.ConfigValidator.ValidationError;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The rules for an operator's edits of pools that have a DNS name, and of their discovered members. */
final class DiscoveryEdits {
    private DiscoveryEdits() {}

    /**
     * Converts a pool's members after a change of their source. Without a DNS name they become static, and stay out of
     * traffic if they were. With one, the members that have a discovered member's name are adopted, which reverts that.
     */
    static void convertMembers(ConfigTransaction transaction, Pool pool) {
        if (pool.follow().isPresent()) {
            return;
        }
        for (Member member : transaction.presentMembers(pool.id())) {
            Member converted = convert(transaction.before(), pool, member);
            if (!converted.equals(member)) {
                transaction.putReweighted(converted);
            }
        }
    }

    /** Returns the member as discovered or static, whichever it is in this pool. */
    static Member convert(ClusterState before, Pool pool, Member member) {
        if (pool.dns().isEmpty()) {
            return member.discovery().isEmpty()
                    ? member
                    : member.withAdmin(member.effectiveAdmin()).withDiscovery(Optional.empty());
        }
        if (member.discovery().isPresent() || !member.name().equals(Discovery.memberName(member.key()))) {
            return member;
        }
        boolean leaving = before.timers().of(member.id()).drain().isPresent();
        return member.withDiscovery(
                Optional.of(new Discovery(leaving ? Discovery.State.REMOVED : Discovery.State.ACTIVE, 0)));
    }

    /** Rejects a weight that the next SRV response would overwrite. */
    static Optional<Rejected> checkUpdate(Pool pool, Member member, Patch<Member> patch) {
        return pool.dns()
                .filter(source -> source.usesSrv() && member.discovery().isPresent())
                .filter(_ -> patch.get(MemberFields.WEIGHT).orElse(member.weight()) != member.weight())
                .map(source -> new Rejected(
                        Outcome.Cause.IN_USE,
                        "member.weight",
                        "the weight of member '%s' comes from the SRV records of %s: change it there, or limit it with 'lbctl member ramp %s/%s N'"
                                .formatted(member.name(), source.name(), pool.name(), member.name())));
    }

    /** Rejects the deletion, now or at a deadline, of a member that the next response would create again. */
    static Optional<Rejected> checkDeletable(Model model, Member member) {
        return model.pools()
                .find(member.poolId())
                .filter(_ -> member.discovery().isPresent() && !member.is(Discovery.State.REMOVED))
                .flatMap(pool -> pool.dns()
                        .map(source -> new Rejected(
                                Outcome.Cause.IN_USE,
                                "member.name",
                                "member '%s' comes from DNS name %s and would return: remove its record, or take it out of traffic with 'lbctl member drain %s/%s'"
                                        .formatted(member.name(), source.name(), pool.name(), member.name()))));
    }

    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        ClusterState before = transaction.before();
        for (int id : next.pools().changedSince(before.model().pools())) {
            Optional<ValidationError> error = next.pools()
                    .find(id)
                    .flatMap(pool -> checkSource(before.model(), next, pool)
                            .map(rejection ->
                                    new ValidationError(new ObjectRef(ObjectKind.POOL, pool.name()), rejection)));
            if (error.isPresent()) {
                return error;
            }
        }
        return transaction.firstError(
                transaction.touched().withDeletions, next.pools(), pool -> checkDeletions(before, next, pool));
    }

    private static Optional<Rejected> checkSource(Model before, Model next, Pool pool) {
        if (pool.dns().isPresent() && pool.follow().isPresent()) {
            return Optional.of(Rejections.invalid(
                    "pool.dns",
                    "pool '%s' cannot have both dns and follow: set dns on pool '%s', whose members it mirrors"
                            .formatted(pool.name(), pool.follow().get().name())));
        }
        return pool.dns()
                .filter(_ -> !pool.dns().equals(before.pools().find(pool.id()).flatMap(Pool::dns)))
                .flatMap(DnsSource::segment)
                .filter(name -> next.segment(name).isEmpty())
                .map(name -> Rejections.notFound("pool.dns.segment", ObjectRef.segment(name)));
    }

    /** Rejects the deletion of a segment that a pool's DNS source names, unless another one takes its name. */
    static Optional<Rejected> checkUnused(Model next, String segment) {
        return next.pools().values().stream()
                .filter(pool -> pool.dns().flatMap(DnsSource::segment).equals(Optional.of(segment))
                        && next.segment(segment).isEmpty())
                .findFirst()
                .map(pool -> new Rejected(
                        Outcome.Cause.IN_USE,
                        "segment.name",
                        "segment '%s' is the dns.segment of pool '%s': change or delete that pool first"
                                .formatted(segment, pool.name())));
    }

    /** While discovery has a problem, it may be unable to remove a member itself, so the operator may. */
    private static Optional<Rejected> checkDeletions(ClusterState before, Model next, Pool pool) {
        if (pool.dns().isEmpty() || before.discoveryProblems().containsKey(pool.id())) {
            return Optional.empty();
        }
        SortedSet<MemberKey> remaining = new TreeSet<>();
        next.presentMembersOf(pool.id()).forEach(member -> remaining.add(member.key()));
        return before.model().presentMembersOf(pool.id()).stream()
                .filter(member ->
                        !remaining.contains(member.key()) && next.segments().containsKey(member.segmentId()))
                .flatMap(member -> checkDeletable(next, member).stream())
                .findFirst();
    }
}
