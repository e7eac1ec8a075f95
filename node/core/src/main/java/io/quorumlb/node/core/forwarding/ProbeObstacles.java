package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Explains why this node has no fresh observation of a member. */
public final class ProbeObstacles {
    private static final int NAMED = 3;

    private ProbeObstacles() {}

    /** Returns the cause; empty if the node has a fresh observation, or its first probes are simply under way. */
    public static Optional<String> of(NodeState state, Member member, MonotonicTime now) {
        HealthMonitor monitor = state.monitor(member.id()).orElse(null);
        MemberProbe probe = state.probes().find(member.id()).orElseGet(() -> MemberProbe.first(now));
        if (monitor == null) {
            return Optional.empty();
        }
        if (state.settings().isWitness() && !monitor.sendsProbes()) {
            return Optional.of("the check type none relies on ARP and ND, which a witness does not use");
        }
        if (probe.slow()) {
            return Optional.of("this node does not vote, and probes healthy members only rarely");
        }
        if (probe.health().isPresent() && probe.fresh(now, Verdicts.freshFor(monitor))) {
            return Optional.empty();
        }
        // A scratch step: its changes and effects are discarded.
        var step = new StepContext(state, now);
        return switch (ProbeSource.of(step, member)) {
            case ProbeSource.Unattached(String reason) -> Optional.of(reason);
            case ProbeSource.Unavailable(String reason) -> Optional.of(reason);
            case ProbeSource.Found(IpAddress source) ->
                checkRoute(step, member, source).or(() -> checkProbes(state, member, probe, monitor, now));
        };
    }

    private static Optional<String> checkRoute(StepContext step, Member member, IpAddress source) {
        NetworkPolling.clearSendFailure(step);
        if (ProbeRoute.to(step, member, source).isEmpty()) {
            return step.network()
                    .sendFailure()
                    .map(failure -> failure.error())
                    .or(() -> Optional.of("the switch has no path yet for probes of the VIPs at this member"));
        }
        return ProbeRoute.lacksMac(step, member.id())
                ? Optional.of("no ARP/ND response from %s, so the VIPs cannot be probed at its MAC address"
                        .formatted(step.log()
                                .cluster()
                                .model()
                                .nextHop(member, step.settings().nextHops())))
                : Optional.empty();
    }

    private static Optional<String> checkProbes(
            NodeState state, Member member, MemberProbe probe, HealthMonitor monitor, MonotonicTime now) {
        boolean running = probe.fresh(now, Verdicts.freshFor(monitor));
        if (running) {
            // A member that has settled would have a health by now.
            return probe.history().results().size() >= monitor.rise() + monitor.fall()
                    ? Optional.of("the results alternate, without %d successes or %d failures in a row"
                            .formatted(monitor.rise(), monitor.fall()))
                    : Optional.empty();
        }
        return NetworkPolling.sendFailure(state)
                .or(() -> state.probeSchedule().backlog().contains(member.id())
                        ? Optional.of("the probe is queued, because this node is at its limit of concurrent probes")
                        : Optional.empty());
    }

    /** Returns one message for each network in which this node cannot reach the members because of its setup. */
    public static List<String> unattachedNetworks(NodeState state, MonotonicTime now) {
        Model model = state.cluster().model();
        var step = new StepContext(state, now);
        SortedMap<String, List<Member>> byNetwork = new TreeMap<>();
        model.members().values().stream()
                .filter(member -> !member.retired())
                .forEach(member -> byNetwork
                        .computeIfAbsent(
                                member.segmentId() + "/"
                                        + member.key().address().family(),
                                _ -> new ArrayList<>())
                        .add(member));
        List<String> messages = new ArrayList<>();
        for (List<Member> members : byNetwork.values()) {
            if (ProbeSource.of(step, members.getFirst()) instanceof ProbeSource.Unattached(String reason)) {
                messages.add("%s, so this node cannot probe or forward to %s".formatted(reason, names(model, members)));
            }
        }
        return messages;
    }

    private static String names(Model model, List<Member> members) {
        String named = members.stream()
                .limit(NAMED)
                .map(member ->
                        model.pools().find(member.poolId()).map(Pool::name).orElse("") + "/" + member.name())
                .collect(Collectors.joining(", "));
        return members.size() > NAMED ? "%s and %d more".formatted(named, members.size() - NAMED) : named;
    }
}
