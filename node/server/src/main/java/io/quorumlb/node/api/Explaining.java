package io.quorumlb.node.api;

import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.FlapPenalty;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Ruling;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.wire.GuardCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.MonitorCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.core.leader.GenerationProposals;
import io.quorumlb.node.core.leader.HealthHistory;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.gossip.PeerLinks;
import io.quorumlb.node.gossip.PeerQuestion;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.node.wire.RecordCodec;
import io.quorumlb.node.wire.ReportCodec;
import io.quorumlb.node.wire.RulingText;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.MemberTurn;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.ObserverView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Handles ExplainMember: reports the observations, verdict and generation behind a member's share of the traffic. */
final class Explaining {
    /** An operator is waiting, so a slower node is reported as unresponsive. */
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final NodeState state;
    private final Pool pool;
    private final Member member;
    private final MonotonicTime now;
    private final ExplainMemberResponse.Builder response = ExplainMemberResponse.newBuilder();

    private Explaining(NodeState state, Pool pool, Member member, MonotonicTime now) {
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
    static ExplainMemberResponse of(NodeState state, PeerLinks links, ExplainMemberRequest request, MonotonicTime now) {
        Pool pool = Listings.pool(state, "pool", Commands.named("pool", request.getPool()));
        String name = Commands.named("member", request.getMember());
        Member member = state.cluster().model().presentMembersOf(pool.id()).stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(() -> Refusals.notFound(
                        "member", "member '%s' in pool '%s' does not exist".formatted(name, pool.name())));
        return new Explaining(state, pool, member, now).explain(links);
    }

    private ExplainMemberResponse explain(PeerLinks links) {
        NodeId self = state.settings().self();
        SortedMap<NodeId, CompletableFuture<NodeProbes>> asked = new TreeMap<>();
        for (NodeId node : state.settings().nodes()) {
            asked.put(
                    node,
                    node.equals(self)
                            ? CompletableFuture.completedFuture(ProbesCodec.toWire(state, member.id(), now))
                            : links.ask(node, PeerQuestion.probes(member.id()), LIMIT));
        }
        response.setAnsweredBy(self.value())
                .setMember(ModelCodec.toWire(member, state.cluster().model()));
        decision();
        history();
        // Each future completes by its deadline.
        votes(asked);
        return response.build();
    }

    private void votes(SortedMap<NodeId, CompletableFuture<NodeProbes>> asked) {
        List<Observation> heard = new Observations(state, now).of(member.id());
        List<Observation> fresh = Verdicts.fresh(heard, state.settings().voters(), pool.monitor());
        int up = (int) fresh.stream().filter(vote -> vote.health() == Health.UP).count();
        response.setVotesUp(up)
                .setVotesDown(fresh.size() - up)
                .setVotesStale(state.settings().voters().size() - fresh.size())
                .setMajority(state.settings().majority())
                .setFreshForMillis(RecordCodec.millis(Verdicts.freshFor(pool.monitor())));
        asked.forEach((node, probes) -> {
            var view = ObserverView.newBuilder().setObserver(node.value()).setProbes(probes.join());
            heard.stream()
                    .filter(seen -> seen.observer().equals(node))
                    .findFirst()
                    .ifPresent(seen -> view.setHeard(WireEnums.HEALTH.toWire(seen.health()))
                            .setHeardAgeMillis(Math.max(0, seen.age().toMillis())));
            response.addObservers(view.setCounts(
                    fresh.stream().anyMatch(vote -> vote.observer().equals(node))));
        });
    }

    private void decision() {
        FlapPenalty penalty = state.penalty(member, now);
        Plan plan = GenerationProposals.plan(state, pool, now);
        Ruling ruling = HealthHistory.ruling(state, pool, member, now);
        response.setRuling(RulingText.WORDS.toWire(ruling))
                .setRulingDetail(isHeld(ruling, plan) ? RulingText.held(ruling, pool) : RulingText.of(ruling, pool))
                .addAllHolds(plan.holds().stream().map(ReportCodec::toWire).toList())
                .setPenalty(penalty.points())
                .setHeldDown(penalty.heldDown())
                .setFlapLimit(pool.guards().flapping().limit())
                .setFlapReuse(pool.guards().flapping().reuse())
                .setRise(pool.monitor().rise())
                .setFall(pool.monitor().fall())
                .setTimers(Timings.left(state, member, now))
                .setMonitor(MonitorCodec.toWire(pool.monitor()))
                .setProbedAddress(pool.monitor().asked(member.key()).toString());
        if (plan instanceof Plan.Commit commit) {
            response.setNextEffectiveWeight(commit.command().effectiveWeights().getOrDefault(member.id(), 0));
        }
    }

    /** Returns true if the disruption guard keeps the member in although it should be out, or the reverse. */
    private boolean isHeld(Ruling ruling, Plan plan) {
        boolean serves =
                state.cluster().generation(pool.id()).map(this::effective).orElse(0) > 0;
        boolean differs = switch (ruling) {
            case DRAINED, WEIGHT_ZERO, CEILING_ZERO, HELD_DOWN -> serves;
            case MAJORITY_UP, HELD_UP -> !serves;
            default -> false;
        };
        return differs && plan.holds().stream().anyMatch(hold -> hold.code().equals(Guard.DISRUPTION.code()));
    }

    private void history() {
        List<PoolGeneration> kept = state.cluster().history().getOrDefault(pool.id(), List.of());
        if (kept.isEmpty()) {
            return;
        }
        response.setGeneration(kept.getLast().number()).setEffectiveWeight(effective(kept.getLast()));
        for (int i = kept.size() - 1; i >= 0; i--) {
            // The weight before generation 1 is 0. The weight before any other oldest retained generation is unknown.
            boolean known = i > 0 || kept.getFirst().number() == 1;
            int before = i > 0 ? effective(kept.get(i - 1)) : 0;
            if (known && before != effective(kept.get(i))) {
                response.setLastTurn(turn(kept.get(i), before));
                return;
            }
        }
    }

    private MemberTurn turn(PoolGeneration generation, int before) {
        var turn = MemberTurn.newBuilder()
                .setNumber(generation.number())
                .setRevision(generation.revision())
                .setEffectiveBefore(before)
                .setEffectiveAfter(effective(generation))
                .setCause(WireEnums.GENERATION_CAUSE.toWire(generation.cause()))
                .setReason(generation.reason());
        generation.evidence().stream()
                .filter(evidence -> evidence.memberId() == member.id())
                .forEach(evidence -> turn.addEvidence(GuardCodec.toWire(evidence)));
        Optional<Duration> ago = state.appliedAgo(pool.id(), generation.number(), now);
        ago.ifPresent(time -> turn.setAppliedAgeMillis(Math.max(0, time.toMillis())));
        return turn.build();
    }

    private int effective(PoolGeneration generation) {
        return generation.member(member.id()).map(TableMember::effectiveWeight).orElse(0);
    }
}
