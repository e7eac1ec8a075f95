package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import io.quorumlb.ovs.pipeline.sourcenat.RetryFlows;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses the members that a handshake may try: the owners of its slot and of the following ones. The order therefore
 * respects the weights, and has only members that take new connections.
 */
final class RetryOrder {
    /** A listener's current table, with those of its owners that this switch reaches. */
    private record Choice(ServedPool pool, SlotTable table, Map<Integer, ServedMember> owners) {}

    private final NatScope scope;
    private final SwitchIntent intent;
    private final Map<Integer, Optional<Choice>> byListener = new HashMap<>();
    private final boolean inUse;

    RetryOrder(NatScope scope) {
        this.scope = scope;
        intent = scope.rules().intent();
        // A node that is filling its table could give a trial the port of a connection that is not restored yet.
        inUse = intent.replication().filter(Replication::filling).isEmpty()
                && scope.listeners().stream()
                        .anyMatch(listener -> poolOf(listener).isPresent());
    }

    /** Returns true if any listener retries its handshakes. */
    boolean isInUse() {
        return inUse;
    }

    /** Returns the routes that remain for a request after some members have had their attempt, in their order. */
    List<Route> remaining(Tuple request, List<Integer> tried) {
        ServedListener listener = scope.listener(request).orElse(null);
        Choice choice = listener == null || !inUse ? null : choiceOf(listener).orElse(null);
        if (listener == null || choice == null) {
            return List.of();
        }
        Set<Integer> seen = new HashSet<>(tried);
        long untried = choice.owners().size()
                - seen.stream().filter(choice.owners()::containsKey).count();
        long wanted = Math.min(untried, choice.pool().connectAttempts() - tried.size());
        int slots = choice.table().slots();
        int first = SlotFormula.slot(
                intent.slotFunctionOf(listener),
                listener.hash(),
                request,
                choice.pool().id(),
                slots);
        List<Route> routes = new ArrayList<>();
        for (int slot = first; routes.size() < wanted; slot = (slot + 1) % slots) {
            ServedMember member = choice.owners().get(choice.table().owner(slot));
            if (member != null && seen.add(member.id())) {
                routes.add(route(listener, member, request, first));
            }
        }
        return List.copyOf(routes);
    }

    /** Returns the route that a request has taken to a member; empty if the listener no longer has that member. */
    Optional<Route> taken(Tuple request, int memberId) {
        return scope.listener(request)
                .flatMap(listener -> scope.member(memberId)
                        .filter(member -> intent.segments().containsKey(member.segment()))
                        .map(member -> route(listener, member, request, 0)));
    }

    /** Returns true if the flows would still pass a connection on a route that was chosen earlier. */
    boolean isKept(Tuple request, Route route) {
        return scope.listener(request)
                .filter(listener -> scope.keeps(
                        listener,
                        route.member(),
                        route.asked().destination(),
                        route.asked().destinationPort()))
                .isPresent();
    }

    private Route route(ServedListener listener, ServedMember member, Tuple request, int slot) {
        int port = listener.memberPort(member);
        var asked = new Tuple(
                request.source(),
                member.address(),
                Tuple.TCP,
                request.sourcePort(),
                port == 0 ? request.destinationPort() : port);
        SegmentPort segment = Objects.requireNonNull(intent.segments().get(member.segment()));
        return new Route(member.id(), asked, segment.port().number(), slot);
    }

    private Optional<ServedPool> poolOf(ServedListener listener) {
        return intent.pool(SlotSets.poolOf(SlotSets.activeSet(intent, listener)))
                .filter(pool -> RetryFlows.retries(listener, pool));
    }

    private Optional<Choice> choiceOf(ServedListener listener) {
        return byListener.computeIfAbsent(
                listener.id(),
                _ -> poolOf(listener)
                        .flatMap(pool -> SlotSets.table(pool, SlotSets.activeSet(intent, listener))
                                .map(table -> new Choice(pool, table, owners(pool, table)))));
    }

    private Map<Integer, ServedMember> owners(ServedPool pool, SlotTable table) {
        Set<Integer> ids =
                IntStream.range(0, table.slots()).mapToObj(table::owner).collect(Collectors.toSet());
        return pool.members().stream()
                .filter(member -> ids.contains(member.id())
                        && member.mac().isPresent()
                        && intent.segments().containsKey(member.segment()))
                .collect(Collectors.toMap(ServedMember::id, member -> member));
    }
}
