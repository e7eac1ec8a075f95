package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ServicePorts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Builds the readable reason of a generation. */
final class GenerationReasons {
    private GenerationReasons() {}

    static String of(
            ClusterState state,
            Optional<PoolGeneration> current,
            List<TableMember> next,
            PoolView view,
            RetentionRules.Decision decision) {
        List<String> changes = new ArrayList<>();
        for (TableMember member : next) {
            Optional<TableMember> before = current.flatMap(generation -> generation.member(member.id()));
            Member configured = state.model().members().get(member.id());
            if (configured == null) {
                continue;
            }
            ReportedWeights old = state.reportedWeights(configured.poolId());
            OptionalInt reported = view.reportedWeights().of(member.id());
            if (!reported.equals(old.of(member.id()))
                    && (reported.isPresent() || view.verdict(member.id()) instanceof Verdict.Up)) {
                changes.add(configured.name()
                        + (reported.isPresent()
                                ? " reports weight " + reported.getAsInt()
                                : " takes its configured weight"));
            }
            boolean byReports = before.equals(Optional.of(scaled(configured, old)))
                    && member.equals(scaled(configured, view.reportedWeights()));
            if (!byReports && !before.equals(Optional.of(member))) {
                boolean kept = decision.retention().kept().contains(member.id())
                        && !ConnectionRetention.isDrained(configured, view.reportedWeights());
                changes.add(
                        change(state, configured, before, member, view) + (kept ? " with its connections kept" : ""));
            }
        }
        current.stream()
                .flatMap(generation -> generation.members().stream())
                .filter(before -> next.stream().noneMatch(member -> member.id() == before.id()))
                .forEach(before ->
                        changes.add(address(state, current.orElseThrow().poolId(), before.key()) + " removed"));
        changes.addAll(decision.reasons());
        if (changes.isEmpty()
                && current.filter(last -> !last.load().equals(LoadWeights.NONE)).isPresent()) {
            return "balancing by connection counts changed";
        }
        return changes.isEmpty() ? "pool changed" : NameLists.join(changes);
    }

    /** Omits a port that a service's member has only as its key: no listener leads to it. */
    private static String address(ClusterState state, int poolId, MemberKey key) {
        Model model = state.model();
        boolean onlyKey = model.configuredPool(poolId)
                .filter(pool ->
                        pool.service().isPresent() && !model.listenersOf(poolId).isEmpty())
                .filter(pool -> !new ServicePorts(pool.monitor(), key.port())
                        .isTarget(key.port(), model.configuredListenersOf(pool)))
                .isPresent();
        return onlyKey ? key.address().toString() : key.toString();
    }

    private static TableMember scaled(Member member, ReportedWeights reported) {
        return new TableMember(
                member.id(), member.key(), member.weight(), reported.scale(member.id(), member.ceiling()));
    }

    private static String change(
            ClusterState state, Member configured, Optional<TableMember> before, TableMember after, PoolView view) {
        String name = configured.name();
        int effectiveBefore = before.map(TableMember::effectiveWeight).orElse(0);
        if (after.effectiveWeight() > 0 && effectiveBefore == 0) {
            if (state.generation(configured.poolId())
                    .flatMap(PoolGeneration::primacy)
                    .isPresent()) {
                return name + " is the new primary" + votes(view, after.id());
            }
            if (state.heldHealth(after.id()).equals(Optional.of(Health.UP))) {
                return name + " held up by an operator";
            }
            if (!(view.verdict(after.id()) instanceof Verdict.Up)) {
                return name + " eligible by panic mode";
            }
            return name
                    + (view.admitted().contains(after.id())
                            ? admissionReason(state, configured)
                            : " up" + votes(view, after.id()));
        }
        if (after.effectiveWeight() == 0 && effectiveBefore > 0) {
            return name + removalReason(state, configured, view);
        }
        if (before.filter(old -> old.weight() == after.weight()).isPresent() && after.effectiveWeight() > 0) {
            return "%s ramps %d -> %d of %d".formatted(name, effectiveBefore, after.effectiveWeight(), after.weight());
        }
        return before.map(old -> "%s weight %d -> %d".formatted(name, old.weight(), after.weight()))
                .orElse(name + " added");
    }

    /** Describes the operator action that admitted a member that was already up. */
    private static String admissionReason(ClusterState state, Member configured) {
        PoolSettings.MemberSettings previous = state.generation(configured.poolId())
                .map(current -> current.settings().members().get(configured.id()))
                .orElse(null);
        if (previous != null && previous.admin() != AdminState.ENABLED) {
            return " enabled";
        }
        if (previous != null && previous.weight() == 0) {
            return " weight 0 -> " + configured.weight();
        }
        return previous != null && previous.ceiling() == 0
                ? " ramps 0 -> %d of %d".formatted(configured.ceiling(), configured.weight())
                : " no longer held down";
    }

    private static String removalReason(ClusterState state, Member configured, PoolView view) {
        if (configured.replacedAfter() > 0) {
            return " at " + address(state, configured.poolId(), configured.key())
                    + (view.verdict(configured.id()) instanceof Verdict.Down
                            ? " down" + votes(view, configured.id())
                            : " replaced");
        }
        if (configured.admin() != AdminState.ENABLED) {
            return configured.retired() ? " deleted" : " drained";
        }
        if (configured.effectiveAdmin() != AdminState.ENABLED) {
            return configured.is(Discovery.State.REMOVED) ? " removed from DNS" : " on standby";
        }
        if (configured.weight() == 0) {
            return " has weight 0";
        }
        if (configured.ceiling() == 0) {
            return " ramped to 0";
        }
        if (view.reportedWeights().drains(configured.id())) {
            return " drains";
        }
        if (state.heldHealth(configured.id()).equals(Optional.of(Health.DOWN))) {
            return " held down by an operator";
        }
        if (!(view.verdict(configured.id()) instanceof Verdict.Up)) {
            return " down" + votes(view, configured.id());
        }
        return view.blocked().contains(configured.id()) ? " accepts no source address" : " held down: flapping";
    }

    private static String votes(PoolView view, int member) {
        return switch (view.verdict(member)) {
            case Verdict.Up(int votes) -> votes == 0 ? " once it passes its probes" : seenBy(votes);
            case Verdict.Down(int votes) -> seenBy(votes);
            case Verdict.Undecided _ -> "";
        };
    }

    private static String seenBy(int nodes) {
        return " (seen by %d %s)".formatted(nodes, nodes == 1 ? "node" : "nodes");
    }
}
