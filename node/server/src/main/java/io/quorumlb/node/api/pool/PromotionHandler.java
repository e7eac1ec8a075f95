package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.PrimaryChoice;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.PromoteMemberRequest;
import io.quorumlb.proto.v1.PromoteMemberResponse;
import java.util.Optional;

/** Plans an operator's change of a primary. */
public final class PromotionHandler {
    private PromotionHandler() {}

    /** Rejects a member that would not be admitted, because the fence would end the primary's connections in vain. */
    public static WritePlan plan(PromoteMemberRequest request, NodeState state, MonotonicTime now) {
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        String name = Commands.requireName("member", request.getMember());
        long generation = state.cluster().generationNumber(pool.id());
        Optional<Integer> primary = state.cluster().generation(pool.id()).flatMap(PoolGeneration::primary);
        Optional<Member> standby = state.cluster().model().presentMembersOf(pool.id()).stream()
                .filter(member -> member.name().equals(name) && !primary.equals(Optional.of(member.id())))
                .findFirst();
        if (pool.singlePrimary()) {
            standby.flatMap(member -> obstacle(state, pool, member, now)).ifPresent(reason -> {
                throw ApiErrors.rejected(new Outcome.Rejected(
                        Outcome.Cause.LIMIT,
                        "member",
                        "member %1$s/%2$s cannot become the primary, because %3$s: see 'lbctl member explain %1$s/%2$s'"
                                .formatted(pool.name(), name, reason)));
            });
        }
        return WritePlan.of(
                new Command.PromoteMember(pool.name(), name, generation),
                PromoteMemberResponse.newBuilder()
                        .setGeneration(standby.isPresent() ? generation + 1 : generation)
                        .build());
    }

    private static Optional<String> obstacle(NodeState state, Pool pool, Member member, MonotonicTime now) {
        if (!PrimaryChoice.isCandidate(state.cluster(), member)) {
            return Optional.of("it is drained, held down or has weight 0");
        }
        boolean up = state.cluster().heldHealth(member.id()).equals(Optional.of(Health.UP))
                || Verdicts.decide(
                                new Observations(state, now).of(member.id()),
                                state.settings().voters(),
                                pool.monitor())
                        instanceof Verdict.Up;
        if (state.penalty(member, now).heldDown()) {
            return Optional.of("it is held down for flapping");
        }
        return up ? Optional.empty() : Optional.of("it does not pass its health check");
    }
}
