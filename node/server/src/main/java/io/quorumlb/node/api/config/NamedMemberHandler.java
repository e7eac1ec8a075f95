package io.quorumlb.node.api.config;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.api.write.WritePlan;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Plans DrainMember, EnableMember, HoldMember and ReleaseMember, whose name also covers {@link DepartingMembers}. */
public final class NamedMemberHandler {
    private NamedMemberHandler() {}

    /**
     * Plans one of these writes.
     *
     * @param command the command for a configured member
     * @param response builds the response from the paths of the deleted members and the warnings
     */
    public static WritePlan plan(
            ClusterState cluster,
            String poolName,
            String name,
            Command command,
            BiFunction<List<String>, List<String>, Message> response) {
        Optional<Pool> pool = cluster.model().pool(poolName);
        boolean configured =
                pool.flatMap(found -> cluster.model().member(found.id(), name)).isPresent();
        // A hold of a failing replacement must not reset the connections of the member that it replaces.
        if (pool.isEmpty() || (configured && command instanceof Command.HoldMember)) {
            return WritePlan.of(command);
        }
        var departing = new DepartingChanges(cluster, command, departing(cluster, command, pool.get(), name));
        if (departing.paths().isEmpty()) {
            return WritePlan.of(command);
        }
        Command.Batch batch = departing.with(
                configured && command instanceof Command.Edit edit ? List.of(edit) : List.of(),
                configured && command instanceof Command.Timed timed ? List.of(timed) : List.of());
        Message message = response.apply(departing.paths(), departing.warnings());
        return configured && batch.parts().size() + batch.timers().size() == 1
                ? WritePlan.of(command, message)
                : WritePlan.of(batch, message).validAt(cluster.revision());
    }

    /** Returns the members of that name. An address also covers the copies of its member, which have other ports. */
    private static List<Member> departing(ClusterState cluster, Command command, Pool pool, String name) {
        List<Member> originals = DepartingMembers.named(cluster, pool.id(), name);
        return DepartingChanges.reach(cluster, command, pool).stream()
                .flatMap(reached -> DepartingMembers.of(cluster, reached.id()).stream())
                .filter(member -> member.name().equals(name)
                        || originals.contains(member)
                        || (member.poolId() != pool.id()
                                && originals.stream().anyMatch(original -> isCopy(member, original))))
                .toList();
    }

    private static boolean isCopy(Member member, Member original) {
        return member.name().equals(original.name())
                && member.key().address().equals(original.key().address());
    }
}
