package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.plan.EligibilityReason;
import io.quorumlb.consensus.plan.FlapPenalty;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.wire.GuardCodec;
import io.quorumlb.consensus.wire.MonitorCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.core.leader.HealthHistory;
import io.quorumlb.node.core.leader.PoolPlans;
import io.quorumlb.node.core.report.MissingObservations;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.wire.EligibilityText;
import io.quorumlb.node.wire.ObservationCodec;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.node.wire.ReportCodec;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.MemberTurn;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ObserverView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Handles ExplainMember: reports the observations, verdict and generation behind a member's share of the traffic. */
public final class ExplainHandler {
    /** An operator is waiting, so a slower node is reported as unresponsive. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);

    private final NodeState state;
    private final Pool pool;
    private final Member member;
    private final MonotonicTime now;
    private final SortedMap<NodeId, CompletableFuture<NodeProbes>> pending = new TreeMap<>();
    private final ExplainMemberResponse.Builder response = ExplainMemberResponse.newBuilder();

    private ExplainHandler(NodeState state, Pool pool, Member member, MonotonicTime now) {
        this.state = state;
        this.pool = pool;
        this.member = member;
        this.now = now;
    }

    /**
     * Returns every node's probe results for the member and the responding node's decision. A node that does not
     * respond within 1 s is listed with the reason.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND if there is no such pool or member
     */
    public static ExplainMemberResponse of(
            NodeState state, PeerLinks links, ExplainMemberRequest request, MonotonicTime now) {
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        String name = Commands.requireName("member", request.getMember());
        Member member = state.cluster()
                .model()
                .member(pool.id(), name)
                .or(() -> DepartingMembers.named(state.cluster(), pool.id(), name).reversed().stream()
                        .filter(deleted -> !MemberLabels.lacksTenantLabels(deleted))
                        .findFirst())
                .orElseThrow(() -> ApiErrors.notFound("member", ObjectRef.member(pool.name(), name)));
        Model model = state.cluster().model();
        // All requests start at once, so that a slow node costs one timeout.
        ExplainHandler first = new ExplainHandler(state, pool, member, now).askNodes(links);
        List<ExplainHandler> otherPorts = member.retired()
                ? List.of()
                : model.portPoolsOf(pool.name()).stream()
                        .flatMap(port -> model.member(port.id(), name).stream()
                                .map(copy -> new ExplainHandler(state, port, copy, now).askNodes(links)))
                        .toList();
        ExplainMemberResponse.Builder response = first.explain();
        otherPorts.forEach(port -> response.addOtherPorts(port.explain()));
        return response.build();
    }

    private ExplainHandler askNodes(PeerLinks links) {
        NodeId self = state.settings().self();
        for (NodeId node : state.settings().nodes()) {
            pending.put(
                    node,
                    node.equals(self)
                            ? CompletableFuture.completedFuture(ProbesCodec.toWire(state, member.id(), now))
                            : links.call(node, PeerRequest.probes(member.id()), PEER_TIMEOUT));
        }
        return this;
    }

    private ExplainMemberResponse.Builder explain() {
        response.setAnsweredBy(state.settings().self().value())
                .setMember(new ShownObjects(state.cluster().model()).member(member));
        addForwarding();
        addDecision();
        addHistory();
        // Each future completes by its deadline.
        addVotes();
        return response;
    }

    private void addForwarding() {
        Model model = state.cluster().model();
        response.setForwarding(WireEnums.FORWARDING.toWire(pool.forwarding()));
        IpAddress nextHop = model.nextHop(member, state.settings().nextHops());
        if (!nextHop.equals(member.key().address())) {
            response.setRouter(nextHop.toString());
        }
        if (pool.probesVips()) {

            model.listenersReaching(pool.id()).stream()
                    .map(Listener::vip)
                    .distinct()
                    .sorted()
                    .forEach(vip -> response.addProbedVips(probed(vip)));
        }
    }

    private String probed(IpAddress address) {
        return pool.monitor().check() instanceof MonitorCheck.Icmp
                ? address.toString()
                : pool.monitor()
                        .probeTarget(new MemberKey(address, member.key().port()))
                        .toString();
    }

    private void addVotes() {
        List<Observation> observations = new Observations(state, now).of(member.id());
        List<Observation> fresh = Verdicts.fresh(observations, state.settings().voters(), pool.monitor());
        int up = (int) fresh.stream().filter(vote -> vote.health() == Health.UP).count();
        response.setVotesUp(up)
                .setVotesDown(fresh.size() - up)
                .setVotesStale(state.settings().voters().size() - fresh.size())
                .setMajority(state.settings().majority())
                .setFreshForMillis(ObservationCodec.millis(Verdicts.freshFor(pool.monitor())));
        pending.forEach((node, probes) -> {
            var view = ObserverView.newBuilder().setObserver(node.value()).setProbes(probes.join());
            observations.stream()
                    .filter(observation -> observation.observer().equals(node))
                    .findFirst()
                    .ifPresent(observation -> view.setHeard(WireEnums.HEALTH.toWire(observation.health()))
                            .setHeardAgeMillis(Math.max(0, observation.age().toMillis())));
            response.addObservers(view.setCounts(
                    fresh.stream().anyMatch(vote -> vote.observer().equals(node))));
        });
    }

    private void addDecision() {
        FlapPenalty penalty = state.penalty(member, now);
        Plan plan = PoolPlans.plan(state, pool, now);
        EligibilityReason ruling = HealthHistory.eligibility(state, pool, member, now);
        response.setRuling(EligibilityText.WIRE.toWire(ruling))
                .setRulingDetail((isHeld(ruling, plan)
                                ? EligibilityText.held(ruling, pool)
                                : EligibilityText.of(ruling, pool)
                                        + share(ruling)
                                        + connections(ruling)
                                        + missingVotes(ruling))
                        + deletion())
                .addAllHolds(plan.holds().stream().map(ReportCodec::toWire).toList())
                .setPenalty(penalty.points())
                .setHeldDown(penalty.heldDown())
                .setFlapLimit(pool.guards().flapping().limit())
                .setFlapReuse(pool.guards().flapping().reuse())
                .setKeepsClients(ConnectionRetention.keepsClients(state.cluster(), pool, member))
                .setDisruptionAllowed(state.cluster().overriddenGuards(pool).contains(Guard.DISRUPTION))
                .setRise(pool.monitor().rise())
                .setFall(pool.monitor().fall())
                .setTimers(MemberCommands.remainingTimers(state, member, now))
                .setMonitor(MonitorCodec.toWire(pool.monitor()))
                .setProbedAddress(probed(member.key().address()));
        state.cluster().reportedWeights(pool.id()).of(member.id()).ifPresent(response::setReportedWeight);
        MemberBalances.of(state, member, now).ifPresent(response::setBalance);
        if (plan instanceof Plan.Commit commit) {
            response.setNextEffectiveWeight(commit.command().effectiveWeights().getOrDefault(member.id(), 0));
        }
    }

    /** Describes the traffic of a deleted member, or the outgoing member whose name a configured one has taken. */
    private String deletion() {
        if (member.retired()) {
            return OutgoingMembers.contains(state.cluster(), member)
                    ? "; it is deleted, but outgoing until its replacement serves"
                    : "; it keeps its established connections";
        }
        return OutgoingMembers.of(state.cluster(), pool.id()).stream()
                .filter(old -> old.name().equals(member.name()) && !MemberLabels.lacksTenantLabels(old))
                .map(old -> "; it replaces the outgoing member %s/%s"
                        .formatted(pool.name(), DepartingMembers.reference(old)))
                .collect(Collectors.joining());
    }

    private String missingVotes(EligibilityReason ruling) {
        return ruling == EligibilityReason.NO_MAJORITY || ruling == EligibilityReason.SETTLING
                ? MissingObservations.of(state, member, now).map("; "::concat).orElse("")
                : "";
    }

    /** Describes how the reported weight scales a healthy member's share; empty if the monitor reads none. */
    private String share(EligibilityReason ruling) {
        if (ruling != EligibilityReason.MAJORITY_UP || !pool.monitor().readsWeight()) {
            return "";
        }
        ReportedWeights reported = state.cluster().reportedWeights(pool.id());
        OptionalInt weight = reported.of(member.id());
        return weight.isEmpty()
                ? "; reports no weight, so its configured weight applies"
                : "; reports weight %d, and the highest in the pool is %d"
                        .formatted(weight.getAsInt(), reported.highest());
    }

    /** Describes the established connections of a failed member; empty if the pool simply resets them. */
    private String connections(EligibilityReason ruling) {
        if (ConnectionRetention.keepsAfterFailure(state.cluster(), member)) {
            return "; keeps its established connections until a majority finds its host unreachable";
        }
        boolean resetDespiteOption = ruling == EligibilityReason.MAJORITY_DOWN
                && pool.onFailure() == OnFailure.DRAIN
                && !pool.singlePrimary()
                && !ConnectionRetention.drainsOnFailure(state.cluster(), pool);
        return resetDespiteOption ? "; on-failure drain has no effect, because a listener sends UDP to the pool" : "";
    }

    /** Returns true if the disruption guard keeps the member in although it should be out, or the reverse. */
    private boolean isHeld(EligibilityReason ruling, Plan plan) {
        boolean serves =
                state.cluster().generation(pool.id()).map(this::effectiveWeight).orElse(0) > 0;
        boolean differs = switch (ruling) {
            case DRAINED, WEIGHT_ZERO, CEILING_ZERO, HELD_DOWN -> serves;
            case MAJORITY_UP, HELD_UP -> !serves;
            default -> false;
        };
        return differs && plan.holds().stream().anyMatch(hold -> hold.code().equals(Guard.DISRUPTION.code()));
    }

    private void addHistory() {
        List<PoolGeneration> retained = state.cluster().history().getOrDefault(pool.id(), List.of());
        if (retained.isEmpty()) {
            return;
        }
        response.setGeneration(retained.getLast().number()).setEffectiveWeight(effectiveWeight(retained.getLast()));
        for (int i = retained.size() - 1; i >= 0; i--) {
            // The weight before generation 1 is 0. The weight before any other oldest retained generation is unknown.
            boolean known = i > 0 || retained.getFirst().number() == 1;
            int before = i > 0 ? effectiveWeight(retained.get(i - 1)) : 0;
            if (known && before != effectiveWeight(retained.get(i))) {
                response.setLastTurn(toTurn(retained.get(i), before));
                return;
            }
        }
    }

    private MemberTurn toTurn(PoolGeneration generation, int before) {
        var turn = MemberTurn.newBuilder()
                .setNumber(generation.number())
                .setRevision(generation.revision())
                .setEffectiveBefore(before)
                .setEffectiveAfter(effectiveWeight(generation))
                .setCause(WireEnums.GENERATION_CAUSE.toWire(generation.cause()))
                .setReason(generation.reason());
        generation.evidence().stream()
                .filter(evidence -> evidence.memberId() == member.id())
                .forEach(evidence -> turn.addEvidence(GuardCodec.toWire(evidence)));
        Optional<Duration> ago = state.appliedAgo(pool.id(), generation.number(), now);
        ago.ifPresent(time -> turn.setAppliedAgeMillis(Math.max(0, time.toMillis())));
        return turn.build();
    }

    private int effectiveWeight(PoolGeneration generation) {
        return generation.member(member.id()).map(TableMember::effectiveWeight).orElse(0);
    }
}
