package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.forwarding.state.RouteState.Desired;
import io.quorumlb.node.core.forwarding.state.SegmentRoutes;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.AttachmentCheck;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.network.SharedLinkCheck;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.RouteReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether this node announces its VIP routes. It announces once its flows are verified and withdraws when it
 * cannot forward as committed. Owned VIPs are never exported; the same conditions decide whether the node can forward
 * them, with or without BIRD.
 *
 * <p>After a start the node makes no request until the first verification. The routes of the previous controller
 * process stay, and the watchdog demotes them if the verification never comes.
 */
public final class RouteAnnouncement {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** The time after a renewal at which a controller that is still changing its switch extends the lease, once. */
    private static final Duration EXTENSION = Duration.ofMillis(3500);

    private RouteAnnouncement() {}

    public static void onAnnouncerResult(StepContext step, boolean accepted, String problem) {
        RouteState before = step.announcement();
        step.setAnnouncement(before.withAnnouncerResult(accepted, problem));
        logChange(step, before);
        boolean changed = before.desired() != Desired.UNDECIDED
                && problem.isEmpty()
                && before.exports()
                        .filter(seen -> !seen.offered().equals(before.vips()))
                        .isPresent();
        if (changed) {
            // Observe the new routes now instead of at the next poll.
            NetworkPolling.pollNow(step);
        }
        if (!before.problem().equals(problem) && !problem.isEmpty()) {
            step.logEvent(Severity.WARNING, "announcer-problem", "route announcer failed: %s", problem);
            step.markDirty();
        }
    }

    /** Takes BIRD's exports from the latest network poll and compares them with the committed configuration. */
    private static void observe(StepContext step) {
        RouteState before = step.announcement();
        Optional<RouteExports> exports = step.network()
                .view()
                .flatMap(NetworkView::routes)
                .map(seen -> seen.without(SegmentRouting.sources(step.log().cluster())));
        RouteReport report = RouteGaps.report(
                step.settings(),
                step.log().cluster(),
                exports.orElseGet(() -> RouteExports.all(before.vips())),
                before.owned(),
                before.segment().demoted());
        step.setAnnouncement(before.with().exports(exports).report(report).build());
        step.markDirtyIf(!report.equals(before.report()));
        logSessions(step, before.report().sessions(), report.sessions());
        logChange(step, before);
    }

    private static void logChange(StepContext step, RouteState before) {
        boolean announced = step.announcement().exportsRoutes();
        if (before.exportsRoutes() != announced) {
            step.logEvent(
                    Severity.INFO,
                    "routes-changed",
                    "routes %s vips=%s",
                    announced ? "announced" : "withdrawn",
                    before.vips());
            step.markDirty();
        }
    }

    private static void logSessions(StepContext step, List<BgpSession> before, List<BgpSession> sessions) {
        for (BgpSession session : sessions) {
            boolean changed = before.stream()
                    .anyMatch(old -> old.name().equals(session.name()) && old.established() != session.established());
            if (changed) {
                step.logEvent(
                        session.established() ? Severity.INFO : Severity.WARNING,
                        "bgp-session-changed",
                        "BGP session %s session=%s state=\"%s\"",
                        session.established() ? "up" : "down",
                        session.name(),
                        session.state());
            }
        }
    }

    public static void tick(StepContext step) {
        RouteState before = step.announcement();
        decide(step);
        if (!step.settings().bgp()) {
            return;
        }
        boolean announces = step.announcement().desired() == Desired.ANNOUNCE
                || !step.announcement().segment().sources().isEmpty();
        if ((announces || step.announcement().desired() == Desired.UNDECIDED)
                && step.now.reached(step.announcement().nextRenewal())
                && RoutePreference.yields(step)
                && before.vips().equals(step.announcement().vips())
                && before.segment().equals(step.announcement().segment())) {
            return;
        }
        // The watchdog acts if the route lease is not renewed. A node that has just resumed from a pause, or is
        // changing its switch, does not renew it until its tables are verified again.
        boolean verified = (step.log().caughtUp() || isForced(step))
                && step.datapath().verified().isPresent();
        Optional<NodeEffect> leaseEffect =
                step.announcement().desired() == Desired.UNDECIDED ? startupLeaseEffect(step) : Optional.empty();
        if (leaseEffect.isPresent() && step.now.reached(step.announcement().nextRenewal())) {
            step.setAnnouncement(step.announcement().renewed(step.now.plus(PERIOD)));
            step.emit(leaseEffect.get());
            return;
        }
        if (step.announcement().extendAt().filter(step.now::reached).isPresent()) {
            step.setAnnouncement(step.announcement().withExtendAt(Optional.empty()));
            if (step.log().caughtUp()) {
                step.emit(new NodeEffect.KeepAnnounced());
            }
        }
        boolean silent = announces ? !verified : step.announcement().desired() == Desired.UNDECIDED;
        if (silent || !step.now.reached(step.announcement().nextRenewal())) {
            return;
        }
        step.setAnnouncement(
                step.announcement().renewed(step.now.plus(PERIOD)).withExtendAt(Optional.of(step.now.plus(EXTENSION))));
        step.emit(
                announces
                        ? new NodeEffect.Announce(
                                step.announcement().addresses(),
                                step.announcement().backups())
                        : new NodeEffect.Withdraw(step.announcement().reason()));
    }

    /**
     * Returns the effect that keeps the routes of a controller that found its switch forwarding at startup but cannot
     * verify it yet. There are two such cases:
     *
     * <ul>
     *   <li>There is no leader, so no newer state is available. Without this rule, restarting all controllers would
     *       take every node out of traffic. Routes lost during a start that outlasted the watchdog are restored too.
     *   <li>The hash fingerprint is still being taken. The previous controller verified it for this switch, and a
     *       loaded host would otherwise lose its routes.
     * </ul>
     */
    private static Optional<NodeEffect> startupLeaseEffect(StepContext step) {
        boolean leaderless = !step.log().caughtUp() && step.log().frozen(step.now);
        boolean awaitsFingerprint = step.log().caughtUp()
                && !step.fingerprint().accepted()
                && step.fingerprint().problem().isEmpty();
        boolean forwards = step.datapath().snapshot().filter(ReadBack::hasPools).isPresent();
        if (!forwards || inMaintenance(step)) {
            return Optional.empty();
        }
        return leaderless
                ? Optional.of(new NodeEffect.RestoreAnnounced())
                : awaitsFingerprint ? Optional.of(new NodeEffect.KeepAnnounced()) : Optional.empty();
    }

    private static void decide(StepContext step) {
        step.setAnnouncement(SegmentRouting.withPaths(step));
        SegmentRoutes segment = step.announcement().segment();
        if (SegmentRouting.isDemoted(step) != segment.demoted()) {
            setSegmentRoutes(step, new SegmentRoutes(segment.sources(), segment.backups(), !segment.demoted()));
            step.logEvent(
                    segment.demoted() ? Severity.INFO : Severity.WARNING,
                    "routes-demoted",
                    "the VIPs are %s routes",
                    segment.demoted() ? "normal" : "backup");
        }
        List<Object> all = new ArrayList<>(RoutePreference.inputs(step));
        Collections.addAll(
                all,
                step.settings(),
                step.log().cluster(),
                step.log().caughtUp(),
                isForced(step),
                step.network().view(),
                step.datapath().snapshot(),
                step.datapath().dump().failure(),
                step.datapath().setup(),
                step.datapath().verified(),
                step.datapath().quarantine(),
                step.announcement().desired(),
                step.announcement().segment().demoted(),
                step.datapath().lease().lapsed(),
                step.datapath().table().filling());
        var inputs = new DecisionInputs(all);
        if (!inputs.isSameAs(step.announcement().decisionInputs())) {
            decideRoutes(step);
            observe(step);
            step.setAnnouncement(step.announcement().withDecisionInputs(inputs));
        }
    }

    private static void decideRoutes(StepContext step) {
        Optional<String> withdrawReason = withdrawReason(step);
        if (withdrawReason.isPresent()) {
            setOwned(step, stillAnswered(step));
            setSegmentRoutes(step, step.announcement().segment().withoutSources());
            setDesired(step, Desired.WITHDRAW, new TreeSet<>(), withdrawReason.get());
            return;
        }
        if (step.datapath().snapshot().isEmpty()) {
            setOwned(step, new TreeSet<>());
        }
        boolean filling = isFilling(step);
        if (filling) {
            setSegmentRoutes(step, step.announcement().segment().withoutSources());
            setDesired(step, Desired.WITHDRAW, new TreeSet<>(), "filling its connection table");
        }
        step.datapath().verified().ifPresent(verified -> {
            SortedSet<IpAddress> disabled = step.log().cluster().model().disabledVips();
            SortedSet<IpAddress> vips = verifiedVips(verified);
            vips.addAll(step.datapath().quarantine().vips());
            vips.removeAll(disabled);
            Optional<String> obstacle = withhold(new VipObstacles(step.state(), verified)::of, vips);
            Model model = step.log().cluster().model();
            SortedSet<IpAddress> owned = new TreeSet<>(vips);
            owned.removeIf(model::needsRoute);
            vips.removeAll(owned);
            if (filling) {
                // It takes no more VIPs. The leader moves the ones that it has if the transfer takes long.
                owned.removeIf(vip -> !answers(verified, vip));
                setOwned(step, owned);
                return;
            }
            setOwned(step, owned);
            NodeRanking ranking = NodeRanking.of(step);
            Optional<String> fault = withhold(
                    vip -> RoutePreference.betterElsewhere(
                            ranking, step.settings().self(), vip),
                    vips);
            Optional<String> withheld =
                    withholdFamilies(step, verified, vips).or(() -> obstacle).or(() -> fault);
            if (!vips.isEmpty()) {
                setDesired(step, Desired.ANNOUNCE, vips, "");
            } else if (withheld.isPresent()) {
                setDesired(step, Desired.WITHDRAW, vips, withheld.get());
            } else if (verified.listeners().stream().anyMatch(listener -> disabled.contains(listener.vip()))) {
                setDesired(step, Desired.WITHDRAW, vips, "all VIPs belong to disabled load balancers");
            } else if (verified.listeners().stream().anyMatch(listener -> withdraws(verified, listener))) {
                setDesired(step, Desired.WITHDRAW, vips, "no listener has an eligible member");
            } else if (verified.listeners().isEmpty()) {
                setDesired(step, Desired.WITHDRAW, vips, "no listener is configured");
            } else if (!owned.isEmpty()
                    && verified.listeners().stream().noneMatch(listener -> model.needsRoute(listener.vip()))) {
                // The reason is shown only if the node is not ready although it can forward, so in maintenance.
                setDesired(
                        step,
                        Desired.WITHDRAW,
                        vips,
                        step.log()
                                .cluster()
                                .nodes()
                                .maintenance(step.settings().self())
                                .map(Maintenance::describe)
                                .orElse("every VIP is inside a segment"));
            } else if (step.announcement().desired() != Desired.UNDECIDED || needsSourceRoutes(step)) {
                // After a start, the previous process's routes stay while a pool is still waiting, for example for a
                // MAC address.
                setDesired(step, Desired.WITHDRAW, vips, "no listener's pool could be installed");
            }
            if (step.announcement().desired() != Desired.UNDECIDED) {
                setSegmentRoutes(step, SegmentRouting.desired(step, verified));
            }
        });
    }

    /**
     * Returns the VIPs of the listeners whose pool is installed, except listeners that withdraw because their pool is
     * empty.
     */
    private static SortedSet<IpAddress> verifiedVips(SwitchIntent verified) {
        var pools = new BitSet();
        verified.pools().forEach(pool -> pools.set(pool.id()));
        SortedSet<IpAddress> vips = new TreeSet<>();
        verified.listeners().stream()
                .filter(listener -> pools.get(listener.poolId()) && !withdraws(verified, listener))
                .forEach(listener -> vips.add(listener.vip()));
        return vips;
    }

    private static boolean withdraws(SwitchIntent verified, ServedListener listener) {
        return listener.whenEmpty() instanceof EmptyPolicy.Withdraw
                && verified.pool(listener.poolId())
                        .filter(pool -> pool.status() == PoolStatus.EMPTY)
                        .isPresent();
    }

    /** A node that is stopping or in maintenance takes traffic until its VIPs have moved to other nodes. */
    private static SortedSet<IpAddress> stillAnswered(StepContext step) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        if ((inMaintenance(step) || step.service().stop().isPresent())
                && forwardingFault(step).isEmpty()) {
            step.announcement().owned().stream()
                    .filter(vip -> step.datapath()
                            .verified()
                            .map(verified -> answers(verified, vip))
                            .orElse(true))
                    .forEach(vips::add);
        }
        return vips;
    }

    private static boolean answers(SwitchIntent verified, IpAddress vip) {
        return verified.segments().values().stream().anyMatch(port -> port.answers(vip));
    }

    /** Stays true after the transfer until the switch no longer drops the packets of unknown connections. */
    private static boolean isFilling(StepContext step) {
        return step.datapath().table().filling()
                || step.datapath()
                        .verified()
                        .flatMap(SwitchIntent::replication)
                        .filter(Replication::filling)
                        .isPresent();
    }

    /** A tunnel pool waits for the replies to its probes, which need the routes of the source addresses. */
    private static boolean needsSourceRoutes(StepContext step) {
        return step.log().cluster().model().routedSegment().isPresent()
                && step.announcement().exports().filter(RouteExports::announced).isEmpty();
    }

    private static void setSegmentRoutes(StepContext step, SegmentRoutes routes) {
        if (!routes.equals(step.announcement().segment())) {
            step.setAnnouncement(step.announcement()
                    .with()
                    .segment(routes)
                    .nextRenewal(step.now)
                    .build());
        }
    }

    private static void setOwned(StepContext step, SortedSet<IpAddress> owned) {
        if (!owned.equals(step.announcement().owned())) {
            step.setAnnouncement(step.announcement().withOwned(owned));
            step.markDirty();
        }
    }

    /** Removes the VIPs that have an obstacle, and returns the first one. */
    private static Optional<String> withhold(
            Function<IpAddress, Optional<String>> obstacles, SortedSet<IpAddress> vips) {
        Optional<String> first = Optional.empty();
        for (IpAddress vip : List.copyOf(vips)) {
            Optional<String> reason = obstacles.apply(vip);
            if (reason.isPresent()) {
                vips.remove(vip);
                first = first.or(() -> reason);
            }
        }
        return first;
    }

    /** Removes the VIPs of each address family that this node cannot forward, and returns the first reason. */
    private static Optional<String> withholdFamilies(
            StepContext step, SwitchIntent verified, SortedSet<IpAddress> vips) {
        Optional<String> first = Optional.empty();
        for (IpFamily family : IpFamily.values()) {
            Optional<String> reason = vips.stream().anyMatch(vip -> vip.family() == family)
                    ? withdrawReason(step.state(), verified, family)
                    : Optional.empty();
            if (reason.isPresent()) {
                vips.removeIf(vip -> vip.family() == family);
                first = first.or(() -> reason);
            }
        }
        return first;
    }

    /** Returns one message for each address family that a listener needs and this node cannot forward. */
    public static List<String> problems(NodeState state) {
        return state.datapath().verified().stream()
                .flatMap(verified -> Stream.of(IpFamily.values())
                        .flatMap(family ->
                                withdrawReason(state, verified, family)
                                        .filter(_ -> needsNextHop(state, verified, family))
                                        .stream()))
                .toList();
    }

    private static boolean needsNextHop(NodeState state, SwitchIntent verified, IpFamily family) {
        return verifiedVips(verified).stream()
                .anyMatch(vip -> vip.family() == family
                        && !state.cluster().model().disabledVips().contains(vip)
                        && needsNextHop(state, vip));
    }

    /** An owned VIP needs the next hop only for the replies of a {@code nat} pool. */
    private static boolean needsNextHop(NodeState state, IpAddress vip) {
        Model model = state.cluster().model();
        return !model.needsRoute(vip)
                ? VipObstacles.hasNatReplies(state.cluster(), vip)
                : state.settings().bgp();
    }

    private static Optional<String> withdrawReason(NodeState state, SwitchIntent verified, IpFamily family) {
        return AttachmentCheck.familyProblem(
                        state.settings(),
                        state.cluster().model(),
                        state.network().view(),
                        family)
                .or(() -> verified.nextHop(family).isPresent()
                        ? Optional.empty()
                        : Optional.of("the MAC address of next hop %s is unresolved"
                                .formatted(AttachmentCheck.nextHops(
                                                state.settings(),
                                                state.cluster().model())
                                        .get(family))));
    }

    /** Returns true if an operator has told the node to serve without a leader. */
    private static boolean isForced(StepContext step) {
        return step.takeover().standalone().forced();
    }

    private static boolean inMaintenance(StepContext step) {
        return step.log().cluster().nodes().maintenance(step.settings().self()).isPresent();
    }

    /** Returns the reason why this node must not receive traffic; empty if there is none. */
    private static Optional<String> withdrawReason(StepContext step) {
        if (step.log().caughtUp()
                && !step.settings().nodes().contains(step.settings().self())) {
            return Optional.of("this node was removed from the cluster");
        }
        ClusterNode member =
                step.log().cluster().nodes().members().get(step.settings().self());
        if (step.log().caughtUp()
                && member != null
                && member.isAwaited()
                && !member.accepts(step.settings().disk())) {
            return Optional.of("this node was replaced");
        }
        Optional<String> out = Optional.ofNullable(
                step.log().cluster().outOfService().get(step.settings().self()));
        if (isForced(step)) {
            return forwardingFault(step);
        }
        if (out.isPresent() && step.log().caughtUp()) {
            return out.map(reason -> "out of service: " + reason);
        }
        Optional<Maintenance> maintenance =
                step.log().cluster().nodes().maintenance(step.settings().self());
        if (maintenance.isPresent() && step.log().caughtUp() && !RoutePreference.awaitsStandIn(step)) {
            return maintenance.map(Maintenance::describe);
        }
        return forwardingFault(step);
    }

    private static Optional<String> forwardingFault(StepContext step) {
        if (step.datapath().snapshot().isEmpty() && step.announcement().desired() != Desired.UNDECIDED) {
            return Optional.of(step.datapath().dump().failure());
        }
        List<String> missing = AttachmentCheck.missing(
                step.settings(),
                step.log().cluster().model(),
                step.network().view(),
                step.datapath().snapshot());
        boolean started =
                step.datapath().verified().isPresent() || step.announcement().desired() != Desired.UNDECIDED;
        return missing.stream()
                .findFirst()
                .or(() -> SharedLinkCheck.outage(
                        step.settings(),
                        step.log().cluster().model(),
                        step.network().view()))
                .filter(_ -> started);
    }

    private static void setDesired(StepContext step, Desired desired, SortedSet<IpAddress> vips, String reason) {
        RouteState before = step.announcement();
        if (before.desired() != desired
                || !before.vips().equals(vips)
                || !before.reason().equals(reason)) {
            step.setAnnouncement(before.withDesiredRoutes(desired, vips, reason, step.now));
            step.markDirty();
        }
    }
}
