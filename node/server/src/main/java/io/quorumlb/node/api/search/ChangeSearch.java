package io.quorumlb.node.api.search;

import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.event.ListChangesHandler;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.ChangeMatch;
import io.quorumlb.proto.v1.SearchChangesRequest;
import io.quorumlb.proto.v1.SearchChangesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles SearchChanges. */
public final class ChangeSearch {
    private static final int EVENTS_MAX = 3;

    private record Row(ChangeJournal.Entry entry, List<PortMerge.Event> events) {}

    private ChangeSearch() {}

    /**
     * Returns the newest matching changes.
     *
     * @throws io.grpc.StatusRuntimeException if the request is invalid or names an unknown service or node
     */
    public static SearchChangesResponse of(NodeState state, ChangeJournal journal, SearchChangesRequest request)
            throws InterruptedException {
        int limit = ResultOrder.limit("limit", request.getLimit());
        Predicate<ClusterChange> filter = filter(state, request);
        // A client that is ahead of the journal learns that from the index.
        long end = journal.index();
        long after = Long.compareUnsigned(request.getAfterIndex(), end) < 0 ? request.getAfterIndex() : end;
        ChangeJournal.Page page = journal.after(after, Duration.ZERO);
        var response = SearchChangesResponse.newBuilder().setIndex(page.index());
        var ports = new PortMerge(state.cluster().model());
        List<Row> rows = new ArrayList<>();
        for (ChangeJournal.Entry entry : page.entries().reversed()) {
            // The other ports of the last row may follow.
            if (rows.size() >= limit
                    && rows.get(limit - 1).entry().appliedMillis() - entry.appliedMillis() > PortMerge.WINDOW_MILLIS) {
                break;
            }
            List<ClusterChange> matching =
                    entry.changes().stream().filter(filter).toList();
            var events = request.getMergePorts() ? ports.merge(entry, matching) : ports.separate(entry, matching);
            if (!events.isEmpty()) {
                rows.add(new Row(entry, events));
            }
        }
        rows.stream().limit(limit).map(ChangeSearch::toWire).forEach(response::addChanges);
        return response.build();
    }

    private static ChangeMatch toWire(Row row) {
        ChangeJournal.Entry entry = row.entry();
        List<PortMerge.Event> first = row.events().stream().limit(EVENTS_MAX).toList();
        return ChangeMatch.newBuilder()
                .setEntry(ListChangesHandler.toWire(new ChangeJournal.Entry(
                        entry.index(),
                        entry.revision(),
                        first.stream().map(PortMerge.Event::change).toList(),
                        entry.appliedMillis(),
                        entry.write())))
                .addAllSubjects(first.stream().map(PortMerge.Event::subject).toList())
                .setEventsOmitted(row.events().size() - first.size())
                .build();
    }

    private static Predicate<ClusterChange> filter(NodeState state, SearchChangesRequest request) {
        if (!request.getNode().isEmpty()) {
            if (!request.getService().isEmpty()) {
                throw ApiErrors.invalid("node", "node and service exclude each other: set only one of them");
            }
            NodeId node =
                    NodeNames.find("node", request.getNode(), state.settings().nodes());
            return change -> concerns(change, node);
        }
        Model model = state.cluster().model();
        List<Listener> listeners = ServiceSearch.named(model, request.getService());
        if (listeners.isEmpty()) {
            return _ -> true;
        }
        Set<String> pools = listeners.stream()
                .flatMap(listener -> model.pools().find(listener.poolId()).stream())
                .flatMap(pool -> Stream.of(pool.name(), pool.configuredName()))
                .collect(Collectors.toSet());
        return change -> concerns(change, listeners, pools);
    }

    private static boolean concerns(ClusterChange change, List<Listener> listeners, Set<String> pools) {
        return switch (change) {
            case ClusterChange.ListenerChanged changed ->
                listeners.stream()
                        .map(Listener::name)
                        .anyMatch(changed.listener().name()::equals);
            case ClusterChange.LoadBalancerChanged changed ->
                listeners.stream()
                        .flatMap(listener -> listener.loadBalancer().stream())
                        .anyMatch(changed.loadBalancer().name()::equals);
            case ClusterChange.PrefixListChanged changed ->
                listeners.stream()
                        .flatMap(Listener::prefixLists)
                        .anyMatch(changed.list().name()::equals);
            case ClusterChange.VipChanged changed ->
                listeners.stream().map(Listener::vip).anyMatch(changed.vip()::equals);
            case ClusterChange.PoolChanged changed ->
                pools.contains(changed.pool().name());
            case ClusterChange.MemberChanged changed -> pools.contains(changed.pool());
            case ClusterChange.GenerationChanged changed -> pools.contains(changed.pool());
            case ClusterChange.EmptinessChanged changed -> pools.contains(changed.pool());
            case ClusterChange.TimersChanged changed -> pools.contains(changed.pool());
            default -> false;
        };
    }

    private static boolean concerns(ClusterChange change, NodeId node) {
        return switch (change) {
            case ClusterChange.NodeChanged changed -> changed.node().id().equals(node);
            case ClusterChange.ServiceChanged changed -> changed.node().equals(node);
            case ClusterChange.MaintenanceChanged changed -> changed.node().equals(node);
            case ClusterChange.GatewayChanged changed ->
                changed.owner().equals(node) || changed.gateway().home().equals(node);
            case ClusterChange.VipChanged changed ->
                changed.owner().filter(owner -> owner.node().equals(node)).isPresent();
            default -> false;
        };
    }
}
