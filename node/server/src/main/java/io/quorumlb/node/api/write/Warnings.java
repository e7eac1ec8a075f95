package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Traffic;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Finds the consequences of a write that its caller may not intend. They are reported in the response and reject nothing. */
public final class Warnings {
    private static final int LISTED_MAX = 20;

    private Warnings() {}

    /** The address and ports at which clients reach a listener. A renamed listener keeps its frontend. */
    private record Frontend(IpAddress vip, Traffic traffic) {
        static Frontend of(Listener listener) {
            return new Frontend(listener.vip(), listener.traffic());
        }
    }

    /** Returns a message for each serving listener that a command deletes or disables. */
    public static List<String> lostServices(ClusterState before, Command command) {
        return lostServices(before, StateMachine.apply(before, command).state());
    }

    /** Returns a message for each serving listener whose address is not served in the later state. */
    public static List<String> lostServices(ClusterState before, ClusterState result) {
        Model after = result.model();
        Set<Frontend> remaining = after.listeners().values().stream()
                .filter(listener -> isEnabled(after, listener))
                .map(Frontend::of)
                .collect(Collectors.toSet());
        Set<IpAddress> vips = remaining.stream().map(Frontend::vip).collect(Collectors.toSet());
        List<Listener> lost = before.model().listeners().values().stream()
                .filter(listener -> !remaining.contains(Frontend.of(listener)) && isServing(before, listener))
                .toList();
        if (lost.size() > LISTED_MAX) {
            return List.of(
                    "this change takes %d serving listeners out of service, among them %s; 'lbctl undo' reverts it"
                            .formatted(lost.size(), lost.getFirst().name()));
        }
        return lost.stream()
                .map(listener ->
                        "this change takes the serving listener %s on %s out of service%s; 'lbctl undo' reverts it"
                                .formatted(
                                        listener.name(),
                                        listener.vip(),
                                        vips.contains(listener.vip()) ? "" : " and withdraws the VIP"))
                .toList();
    }

    private static boolean isEnabled(Model model, Listener listener) {
        return listener.loadBalancer()
                .flatMap(model::loadBalancer)
                .filter(loadBalancer -> loadBalancer.state() == LoadBalancer.State.DISABLED)
                .isEmpty();
    }

    private static boolean isServing(ClusterState cluster, Listener listener) {
        Optional<Integer> fallback =
                listener.fallback().flatMap(cluster.model()::pool).map(Pool::id);
        return isEnabled(cluster.model(), listener)
                && (hasEligibleMembers(cluster, listener.poolId())
                        || fallback.filter(pool -> hasEligibleMembers(cluster, pool))
                                .isPresent());
    }

    private static boolean hasEligibleMembers(ClusterState cluster, int pool) {
        return cluster.generation(pool)
                .filter(generation -> !generation.eligible().isEmpty())
                .isPresent();
    }

    /**
     * Returns a message if a field of a member falls to 0. The API cannot tell that from a request that omits the field.
     *
     * @param path pool and member, for example {@code web/be1}
     * @param value reads the field
     */
    static List<String> zeroed(Model before, String path, String field, int requested, ToIntFunction<Member> value) {
        return requested == 0
                        && before.object(ObjectKind.MEMBER, path).orElse(null) instanceof Member member
                        && value.applyAsInt(member) > 0
                ? List.of(
                        "%s of %s falls from %d to 0, so it gets no new connections (a request without '%s' means 0); 'lbctl undo' reverts it"
                                .formatted(field, path, value.applyAsInt(member), field))
                : List.of();
    }
}
