package io.quorumlb.node.api.config;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteCascadeResponse;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Plans DeleteCascade: deletes an object and the objects that depend on it. */
final class DeleteCascadeHandler {
    private DeleteCascadeHandler() {}

    static WritePlan plan(DeleteCascadeRequest request, PlanContext context) {
        String name = Commands.requireName("name", request.getName());
        Model model = context.model();
        List<Command.Edit> edits = switch (request.getKind()) {
            case OBJECT_KIND_SEGMENT ->
                segment(model, model.segment(name).orElseThrow(() -> missing(ObjectRef.segment(name))));
            case OBJECT_KIND_POOL -> pool(model, model.pool(name).orElseThrow(() -> missing(ObjectRef.pool(name))));
            case OBJECT_KIND_LOAD_BALANCER ->
                loadBalancer(model, model.loadBalancer(name).orElseThrow(() -> missing(ObjectRef.loadBalancer(name))));
            default ->
                throw ApiErrors.invalid(
                        "kind", "kind must be OBJECT_KIND_SEGMENT, OBJECT_KIND_POOL or OBJECT_KIND_LOAD_BALANCER");
        };
        ConfigChange change = context.simulate(new Command.Batch(edits));
        List<ObjectChange> objects = change.objects();
        return change.plan(DeleteCascadeResponse.newBuilder()
                .addAllChanges(objects)
                .addAllPools(change.pools(objects))
                .addAllWarnings(change.warnings()));
    }

    private static StatusRuntimeException missing(ObjectRef object) {
        return ApiErrors.notFound("name", object);
    }

    private static List<Command.Edit> segment(Model model, Segment segment) {
        List<Command.Edit> edits = new ArrayList<>();
        for (Pool pool : model.pools().values()) {
            edits.addAll(members(model, pool, member -> member.segmentId() == segment.id()));
        }
        model.listeners().values().stream()
                .filter(listener -> segment.contains(listener.vip()))
                .forEach(listener -> edits.add(new Command.DeleteListener(listener.name())));
        // A load balancer with another VIP elsewhere is not deleted, so the state machine rejects the change and names
        // it.
        model.loadBalancers().values().stream()
                .filter(loadBalancer -> loadBalancer.vips().stream().allMatch(segment::contains))
                .forEach(loadBalancer -> edits.add(new Command.DeleteLoadBalancer(loadBalancer.name())));
        edits.add(new Command.DeleteSegment(segment.name()));
        return edits;
    }

    static List<Command.Edit> pool(Model model, Pool target) {
        List<Pool> pools = new ArrayList<>(FollowedPool.linkedPools(model, target.name()));
        pools.add(target);
        Set<Integer> ids = pools.stream().map(Pool::id).collect(Collectors.toSet());
        List<Command.Edit> edits = new ArrayList<>();
        for (Pool pool : pools) {
            model.listenersOf(pool.id()).forEach(listener -> edits.add(new Command.DeleteListener(listener.name())));
            model.listenersFallingBackTo(pool.name()).stream()
                    .filter(listener -> !ids.contains(listener.poolId()))
                    .forEach(listener -> edits.add(new Command.SetWhenEmpty(listener.name(), new EmptyPolicy.Drop())));
            edits.addAll(members(model, pool, _ -> true));
            if (!pool.portPool() || pool.equals(target)) {
                edits.add(new Command.DeletePool(pool.name()));
            }
        }
        target.service().stream()
                .flatMap(parts -> parts.prefixLists().stream())
                .filter(list -> model.listeners().values().stream()
                        .noneMatch(listener -> !ids.contains(listener.poolId())
                                && listener.prefixLists().anyMatch(list::equals)))
                .forEach(list -> edits.add(new Command.DeletePrefixList(list)));
        return edits;
    }

    private static List<Command.Edit> loadBalancer(Model model, LoadBalancer loadBalancer) {
        List<Command.Edit> edits = new ArrayList<>();
        model.listenersOfLoadBalancer(loadBalancer.name())
                .forEach(listener -> edits.add(new Command.DeleteListener(listener.name())));
        edits.add(new Command.DeleteLoadBalancer(loadBalancer.name()));
        return edits;
    }

    /** Returns the deletions of a pool's members; none for a linked pool, whose members are only mirrored. */
    private static List<Command.DeleteMember> members(Model model, Pool pool, Predicate<Member> filter) {
        return model.presentMembersOf(pool.id()).stream()
                .filter(member -> pool.follow().isEmpty() && filter.test(member))
                .map(member -> new Command.DeleteMember(pool.name(), member.name()))
                .toList();
    }
}
