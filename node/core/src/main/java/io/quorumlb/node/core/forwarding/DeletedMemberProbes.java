package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.state.StepContext;
import java.util.List;
import java.util.Optional;

/** Selects the deleted members that are still probed: those that are outgoing or keep connections in a handover. */
public final class DeletedMemberProbes {
    private DeletedMemberProbes() {}

    /** Returns them by ID, as retired members. The configuration may no longer have them. */
    public static IdMap<Member> members(StepContext step) {
        IdMap<Member> members = IdMap.empty();
        for (BuiltTable table : BuiltTable.WITH_DELETED.values(step.datapath().built())) {
            for (Member member : members(step.log().cluster().model(), table)) {
                members = members.with(member.id(), member);
            }
        }
        return members;
    }

    /** Returns those of one pool. */
    static List<Member> members(Model model, BuiltTable table) {
        return table.deleted().values().stream()
                .flatMap(deleted -> member(model, table.generation().poolId(), deleted).stream())
                .toList();
    }

    private static Optional<Member> member(Model model, int poolId, TableMember deleted) {
        return ServedPools.segment(model, deleted)
                .map(segment -> new Member(
                        deleted.id(), poolId, segment.id(), "deleted", deleted.key(), 0, AdminState.RETIRED));
    }
}
