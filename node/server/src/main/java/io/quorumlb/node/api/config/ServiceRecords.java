package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ServiceParts;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Records the parts of the services that a request defines, in their pools. */
final class ServiceRecords {
    private final ClusterState cluster;
    private final Set<String> inlineLists;

    ServiceRecords(ClusterState cluster, ApplyRequest request) {
        this.cluster = cluster;
        inlineLists = Set.copyOf(request.getServiceDefaults().getPrefixListsList());
    }

    /**
     * Returns the pool of a service with its record. A service of an earlier release gets one only with a new part, so
     * that its unchanged file still changes nothing. The state machine drops the names of deleted objects.
     *
     * @param desired the service's objects; a record in its pool only sets {@code check_ports}
     * @param current the existing objects
     */
    Pool complete(Site desired, Optional<Site> current) {
        Pool pool = desired.getPools(0);
        List<Listener> existing = current.map(Site::getListenersList).orElse(List.of());
        ServiceParts stored =
                current.map(site -> site.getPools(0).getService()).orElse(ServiceParts.getDefaultInstance());
        SortedSet<String> listeners = new TreeSet<>(stored.getListenersList());
        existing.forEach(listener -> listeners.add(listener.getName()));
        boolean grows = listeners.addAll(
                desired.getListenersList().stream().map(Listener::getName).toList());
        SortedSet<String> lists = new TreeSet<>(stored.getPrefixListsList());
        grows |= lists.addAll(listsOf(desired.getListenersList())
                .filter(list -> inlineLists.contains(list)
                        && !lists.contains(list)
                        && takesList(pool.getName(), list, existing))
                .toList());
        boolean recorded = current.map(site -> site.getPools(0).hasService()).orElse(true);
        if (!pool.hasService() && !recorded && !grows) {
            return pool;
        }
        return pool.toBuilder()
                .setService(ServiceParts.newBuilder()
                        .addAllListeners(listeners)
                        .addAllPrefixLists(lists)
                        .setCheckPorts(
                                pool.hasService()
                                        ? pool.getService().getCheckPorts()
                                        : current.isEmpty() || stored.getCheckPorts()))
                .build();
    }

    private static Stream<String> listsOf(List<Listener> listeners) {
        return listeners.stream()
                .flatMap(listener -> Stream.of(listener.getAllowList(), listener.getDenyList()))
                .distinct();
    }

    /**
     * Returns true if an inline list becomes part of the service. One that the service used before it had a record stays
     * independent, because deleting the service has never deleted it.
     */
    private boolean takesList(String service, String list, List<Listener> existing) {
        Model model = cluster.model();
        if (model.prefixList(list).isEmpty()) {
            return true;
        }
        if (listsOf(existing).anyMatch(list::equals)) {
            return false;
        }
        Optional<String> user = model.listeners().values().stream()
                .filter(listener -> listener.prefixLists().anyMatch(list::equals))
                .map(listener -> listener.name())
                .findFirst();
        if (user.isPresent()) {
            throw ApiErrors.rejected(new Outcome.Rejected(
                    Outcome.Cause.ALREADY_EXISTS,
                    "prefix_lists[%s].name".formatted(list),
                    "service '%s' would overwrite the prefix list '%s', which listener '%s' uses: define a list with another name under prefixLists, or refer to this one by its name"
                            .formatted(service, list, user.get())));
        }
        return true;
    }
}
