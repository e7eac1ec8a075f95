package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.api.write.WarningList;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Extends a drain, an enable, a hold or a release to {@link DepartingMembers}. */
final class DepartingChanges {
    private final ClusterState cluster;
    private final Command action;
    private final List<Command.Edit> edits = new ArrayList<>();
    private final List<Command.Timed> timers = new ArrayList<>();
    private final SortedSet<String> paths = new TreeSet<>();
    private final WarningList warnings = new WarningList("");

    /**
     * Plans the changes.
     *
     * @param action the command for a configured member; its target is ignored
     */
    DepartingChanges(ClusterState cluster, Command action, List<Member> members) {
        this.cluster = cluster;
        this.action = action;
        members.stream()
                .filter(member -> !MemberLabels.lacksTenantLabels(member))
                .forEach(this::add);
    }

    /** Returns the pools in which an action on a pool's members takes effect. Linked pools share drains, but not holds. */
    static List<Pool> reach(ClusterState cluster, Command action, Pool pool) {
        return action instanceof Command.HoldMember || action instanceof Command.ReleaseMember
                ? List.of(pool)
                : Stream.concat(Stream.of(pool), FollowedPool.linkedPools(cluster.model(), pool.name()).stream())
                        .toList();
    }

    private void add(Member member) {
        String pool =
                cluster.model().pools().find(member.poolId()).orElseThrow().name();
        String reference = DepartingMembers.reference(member);
        String path = pool + "/" + reference;
        if (action instanceof Command.DrainMember drain) {
            paths.add(path);
            if (drain.deleteAfterMillis().isPresent()) {
                warnings.add("the deadline does not apply to the deleted member %s, whose connections continue", path);
            }
        }
        if (!OutgoingMembers.contains(cluster, member)) {
            if (action instanceof Command.HoldMember hold && hold.health() == Health.DOWN) {
                paths.add(path);
                warnings.add(
                        "the deleted member %s gets no new connections, but a hold cannot end its established ones; see 'lbctl connection reset'",
                        path);
            }
            return;
        }
        paths.add(path);
        switch (action) {
            case Command.DrainMember _ -> edits.add(Command.setMemberAdmin(pool, reference, AdminState.DRAINED));
            case Command.HoldMember hold ->
                timers.add(
                        new Command.HoldMember(pool, reference, hold.health(), hold.durationMillis(), hold.reason()));
            case Command.ReleaseMember _ -> timers.add(new Command.ReleaseMember(pool, reference));
            default -> edits.add(Command.setMemberAdmin(pool, reference, AdminState.ENABLED));
        }
    }

    /** Returns these changes together with those of configured members. */
    Command.Batch with(List<Command.Edit> otherEdits, List<Command.Timed> otherTimers) {
        return new Command.Batch(
                Stream.concat(otherEdits.stream(), edits.stream()).toList(),
                Stream.concat(otherTimers.stream(), timers.stream()).toList());
    }

    /** Returns the members that the action concerns, changed or not, as {@code pool/address:port}. */
    List<String> paths() {
        return List.copyOf(paths);
    }

    List<String> warnings() {
        return warnings.messages();
    }
}
