package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.node.api.write.WarningList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the side effects of a manifest: ended drains, holds and ramps, replaced members and enabled load balancers. */
final class OverrideWarnings {
    private OverrideWarnings() {}

    /** Returns at most one message for each kind of setting. */
    static List<String> between(ClusterState before, ClusterState after) {
        Model model = before.model();
        List<String> drains = new ArrayList<>();
        List<String> renamed = new ArrayList<>();
        List<String> holds = new ArrayList<>();
        List<String> ramps = new ArrayList<>();
        List<String> replaced = new ArrayList<>();
        for (int id : after.model().members().changedSince(model.members())) {
            Member old = model.members().get(id);
            Optional<Pool> pool =
                    Optional.ofNullable(old).flatMap(member -> model.pools().find(member.poolId()));
            if (old == null || pool.isEmpty()) {
                continue;
            }
            String name = pool.get().name() + "/" + old.name();
            Optional<AdminState> admin = after.model().members().find(id).map(Member::admin);
            boolean enabled = admin.equals(Optional.of(AdminState.ENABLED));
            MemberTimers timers = before.timers().of(id);
            MemberTimers remaining = after.timers().of(id);
            // A linked pool's members only mirror the drain.
            if (old.admin() == AdminState.DRAINED
                    && enabled
                    && pool.get().follow().isEmpty()) {
                drains.add(name);
            }
            if (old.admin() == AdminState.DRAINED
                    && admin.orElse(AdminState.RETIRED) == AdminState.RETIRED
                    && pool.get().follow().isEmpty()
                    && after.model().presentMembersOf(old.poolId()).stream()
                            .anyMatch(next ->
                                    next.key().address().equals(old.key().address())
                                            && next.acceptsTraffic()
                                            && !model.members().containsKey(next.id()))) {
                renamed.add(name);
            }
            if (!old.retired()
                    && after.model()
                            .members()
                            .find(id)
                            .filter(after::acceptsTraffic)
                            .isEmpty()
                    && pool.get().follow().isEmpty()
                    && after.model()
                            .member(old.poolId(), old.name())
                            .filter(next -> next.id() != id)
                            .isPresent()) {
                replaced.add(name);
            }
            if (timers.hold().isPresent() && remaining.hold().isEmpty()) {
                holds.add(name);
            }
            if (timers.ramp().isPresent() && remaining.ramp().isEmpty() && enabled) {
                ramps.add(name);
            }
        }
        List<String> warnings = new ArrayList<>();
        add(warnings, "ends the drain of %s; omit admin to keep drains, as 'lbctl export --minimal' does", drains);
        add(
                warnings,
                "ends the drain of %s by adding its host as a new member; give that one 'admin: drained'",
                renamed);
        add(warnings, "replaces %s because of a new address; the old address gets no new connections", replaced);
        add(warnings, "ends the hold on %s by deleting the member; a new member at that address is not held", holds);
        add(warnings, "ends the ramp of %s; omit weight to let a ramp finish", ramps);
        add(
                warnings,
                "enables the disabled load balancer %s; omit state to keep it disabled",
                enabled(model, after.model()));
        return warnings;
    }

    private static List<String> enabled(Model before, Model after) {
        return after.loadBalancers().changedSince(before.loadBalancers()).stream()
                .filter(id -> before.loadBalancers()
                        .find(id)
                        .filter(old -> old.state() == LoadBalancer.State.DISABLED)
                        .isPresent())
                .flatMap(id -> after.loadBalancers().find(id).stream())
                .filter(loadBalancer -> loadBalancer.state() == LoadBalancer.State.ENABLED)
                .map(LoadBalancer::name)
                .toList();
    }

    static void add(List<String> warnings, String message, List<String> names) {
        var list = new WarningList("this manifest ");
        names.forEach(name -> list.add(message, name));
        warnings.addAll(list.messages());
    }
}
