package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Site;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Orders the steps of a Service's life: finalizer, objects, verification, status, and the reverse at its end. */
final class ServiceReconciler {
    private ServiceReconciler() {}

    static Step next(Inventory inventory, ServiceId id, Instant now) {
        Optional<KubeService> found = inventory.service(id);
        Optional<ServiceSpec> spec = found.flatMap(KubeService::desired);
        if (spec.isEmpty()) {
            return release(inventory, id, found.filter(KubeService::finalizer));
        }
        KubeService service = found.orElseThrow();
        if (!service.finalizer()) {
            return new Step.AddFinalizer(service);
        }
        var filter = new SourceFilter(inventory, service, spec.get().sourceRanges());
        Optional<Site> restriction = filter.restrictExisting();
        if (restriction.isPresent()) {
            return new Step.Upsert(inventory.ownership().selector(), restriction.get());
        }
        var report = new StatusReport(inventory, service, spec.get());
        try {
            return serve(inventory, service, ServiceLayout.of(inventory, service, spec.get(), filter, now), report);
        } catch (Rejection e) {
            return report.rejected(e.reason(), e.message());
        }
    }

    private static Step serve(Inventory inventory, KubeService service, ServiceLayout layout, StatusReport report) {
        Ownership ownership = inventory.ownership();
        ServiceId id = service.id();
        Site changes = layout.changes(inventory);
        List<Listener> listeners = layout.listeners();
        SortedSet<String> names =
                listeners.stream().map(Listener::getName).collect(Collectors.toCollection(TreeSet::new));
        List<Listener> obsolete = inventory.balancer().listenersOf(id).stream()
                .filter(listener -> !names.contains(listener.getName()))
                .map(listener -> listener.toBuilder()
                        .putLabels(Ownership.OBSOLETE, "true")
                        .build())
                .toList();
        if (!changes.equals(Site.getDefaultInstance())) {
            return new Step.Upsert(
                    ownership.selector(),
                    changes.toBuilder().addAllListeners(obsolete).build());
        }
        if (!obsolete.isEmpty() || layout.filter().isObsolete()) {
            return new Step.Prune(
                    ownership.selector(ownership.unit(id)),
                    Site.newBuilder()
                            .addAllListeners(listeners)
                            .addAllPrefixLists(
                                    layout.filter().desired().stream().toList())
                            .build());
        }
        Step step = report.programmed(layout);
        if (step instanceof Step.Publish publish) {
            var verify = new Step.Verify(id, listeners);
            return promisesMore(publish.status(), service.status()) && !inventory.isVerified(verify) ? verify : publish;
        }
        return Reconciler.awaitDrains(inventory, listeners.stream().map(Listener::getLabelsMap));
    }

    private static boolean promisesMore(PublishedStatus next, PublishedStatus current) {
        return !current.ports().equals(next.ports())
                || !current.condition(PublishedStatus.PROGRAMMED).equals(next.condition(PublishedStatus.PROGRAMMED));
    }

    /** The Service is empty unless it exists with the finalizer, which shows that the objects are its own. */
    private static Step release(Inventory inventory, ServiceId id, Optional<KubeService> service) {
        Collection<Listener> listeners = inventory.balancer().listenersOf(id);
        String unit = inventory.ownership().unit(id);
        String selector = inventory.ownership().selector(unit);
        if (service.isEmpty()
                && !listeners.stream()
                        .allMatch(listener -> inventory.isFromThisInstallation(listener.getLabelsMap()))) {
            return new Step.Keep(
                    ("another Kubernetes installation created its listeners: give each cluster its own --cluster-id,"
                                    + " or delete those that 'lbctl listener list -l %s' shows")
                            .formatted(selector));
        }
        if (service.isPresent()
                && service.get().status().condition(PublishedStatus.PROGRAMMED).isPresent()) {
            return StatusReport.withdrawn(service.get(), listeners);
        }
        if (!listeners.isEmpty() || inventory.balancer().ownPrefixList(unit).isPresent()) {
            return new Step.Prune(selector, Site.getDefaultInstance());
        }
        return service.<Step>map(Step.RemoveFinalizer::new).orElseGet(Step.Done::new);
    }
}
