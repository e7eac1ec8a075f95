package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.Optional;

/**
 * Drains and enables outgoing members, which commands name by {@link DepartingMembers#reference}. A copy in a linked
 * pool is edited directly, because it may outlast its original. A generation can end an outgoing member while a write
 * is in flight; the write then succeeds without effect.
 */
final class OutgoingEdits {
    private OutgoingEdits() {}

    /** Returns the retired member that a reference names, whether or not it is still outgoing. */
    static Optional<Member> find(ClusterState state, String pool, String reference) {
        return isReference(state, reference)
                ? state.model().pool(pool).flatMap(found -> find(state.model().membersOf(found.id()), reference))
                : Optional.empty();
    }

    private static Optional<Member> find(List<Member> members, String reference) {
        return members.stream()
                .filter(member ->
                        member.retired() && DepartingMembers.reference(member).equals(reference))
                .findFirst();
    }

    /** No name contains a colon. */
    private static boolean isReference(ClusterState state, String name) {
        return name.contains(":") && state.supports(Feature.OUTGOING_MEMBER_CONTROL);
    }

    /** Applies the edit if it sets the administrative state of a retired member; empty for any other edit. */
    static Optional<Outcome> apply(ConfigTransaction transaction, Command.Edit edit) {
        if (!(edit instanceof Command.UpdateMember(String pool, String reference, var patch))
                || !isReference(transaction.before(), reference)
                || patch.assignments().size() != 1) {
            return Optional.empty();
        }
        return patch.get(MemberFields.ADMIN)
                .flatMap(admin -> transaction
                        .pool(pool)
                        .flatMap(found -> find(transaction.retiredMembers(found.id()), reference))
                        .map(member -> setAdmin(transaction, member, admin)));
    }

    private static Outcome setAdmin(ConfigTransaction transaction, Member member, AdminState admin) {
        if (OutgoingMembers.contains(transaction.before(), member)) {
            transaction.putReweighted(member.withCeiling(admin == AdminState.ENABLED ? member.weight() : 0));
        }
        return Edits.success(member.id());
    }
}
