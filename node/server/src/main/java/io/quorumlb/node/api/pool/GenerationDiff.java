package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.DiffGenerationsRequest;
import io.quorumlb.proto.v1.DiffGenerationsResponse;
import io.quorumlb.proto.v1.MemberDifference;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/** Handles DiffGenerations: compares two generations of a pool. */
public final class GenerationDiff {
    private GenerationDiff() {}

    /**
     * Returns the difference between the requested generations.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND if the pool does not exist or a generation is not retained
     */
    public static DiffGenerationsResponse of(NodeState state, DiffGenerationsRequest request) {
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        List<PoolGeneration> retained = state.cluster().history().getOrDefault(pool.id(), List.of());
        PoolGeneration before = generation(retained, pool, "from", request.getFrom());
        PoolGeneration after = generation(retained, pool, "to", request.getTo());
        SlotTable first = before.build();
        SlotTable second = after.build();
        var response = DiffGenerationsResponse.newBuilder()
                .setFrom(before.number())
                .setTo(after.number())
                .setSlotsBefore(first.slots())
                .setSlotsAfter(second.slots())
                .setMoved(second.slots());
        if (first.slots() == second.slots()) {
            Movement movement = Movement.between(first, second);
            response.setMoved(movement.moved()).setForeignMoved(movement.collateral());
        }
        SortedSet<Integer> ids = new TreeSet<>();
        before.members().forEach(member -> ids.add(member.id()));
        after.members().forEach(member -> ids.add(member.id()));
        SortedMap<Integer, Integer> slotsBefore = first.slotsByMember();
        SortedMap<Integer, Integer> slotsAfter = second.slotsByMember();
        var shown = new ShownObjects(state.cluster().model());
        for (int id : ids) {
            response.addMembers(MemberDifference.newBuilder()
                    .setId(id)
                    .setName(state.cluster()
                            .model()
                            .members()
                            .find(id)
                            .filter(member -> !member.retired())
                            .map(Member::name)
                            .orElse(""))
                    .setAddress(after.member(id)
                            .or(() -> before.member(id))
                            .map(member ->
                                    shown.address(pool.id(), member.key()).toString())
                            .orElse(""))
                    .setWeightBefore(memberValue(before, id, TableMember::weight))
                    .setWeightAfter(memberValue(after, id, TableMember::weight))
                    .setEffectiveBefore(memberValue(before, id, TableMember::effectiveWeight))
                    .setEffectiveAfter(memberValue(after, id, TableMember::effectiveWeight))
                    .setMemberSlotsBefore(slotsBefore.getOrDefault(id, 0))
                    .setMemberSlotsAfter(slotsAfter.getOrDefault(id, 0)));
        }
        return response.build();
    }

    private static int memberValue(PoolGeneration generation, int id, ToIntFunction<TableMember> getter) {
        return generation.member(id).stream().mapToInt(getter).findFirst().orElse(0);
    }

    /**
     * Returns the generation with the given number, or the latest for 0.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND, giving the retained range
     */
    public static PoolGeneration generation(List<PoolGeneration> retained, Pool pool, String field, long number) {
        if (retained.isEmpty()) {
            throw ApiErrors.notFound(field, "pool '%s' has no generation yet".formatted(pool.name()));
        }
        return retained.stream()
                .filter(generation ->
                        generation.number() == (number == 0 ? retained.getLast().number() : number))
                .findFirst()
                .orElseThrow(() -> ApiErrors.notFound(
                        field,
                        "generation %s of pool '%s' is not retained: the available generations are %d to %d%s"
                                .formatted(
                                        Long.toUnsignedString(number),
                                        pool.name(),
                                        retained.getFirst().number(),
                                        retained.getLast().number(),
                                        retained.getLast().number()
                                                                - retained.getFirst()
                                                                        .number()
                                                        < retained.size()
                                                ? ""
                                                : ", except older adjustments to the load")));
    }
}
