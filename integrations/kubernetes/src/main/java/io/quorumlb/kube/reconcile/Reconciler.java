package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.Site;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The reconcile function. It is pure: it reads the inventory and returns what to do. */
public final class Reconciler {
    /** The reason in a Service's condition after quorumlb has rejected its write. */
    public static final String REJECTED = "Rejected";

    private Reconciler() {}

    /** Returns the key's next step. It reads only that key's objects, so its cost does not depend on the number of Services. */
    public static Step next(Inventory inventory, Key key, Instant now) {
        if (!inventory.isComplete()) {
            return new Step.Done();
        }
        return switch (key) {
            case Key.OfService(var id) -> ServiceReconciler.next(inventory, id, now);
            case Key.OfPool(var name) ->
                inventory
                        .balancer()
                        .ownPool(name)
                        .map(pool -> PoolReconciler.next(inventory, pool, now))
                        .orElseGet(Step.Done::new);
            case Key.OfAddress(var address) -> releaseIfUnused(inventory, address);
        };
    }

    /** Returns the step that shows a failed write or verification on the Service. */
    public static Step failed(Inventory inventory, ServiceId id, String reason, String message) {
        return inventory
                .service(id)
                .flatMap(service -> service.desired()
                        .map(spec -> new StatusReport(inventory, service, spec).rejected(reason, message)))
                .orElseGet(Step.Done::new);
    }

    private static Step releaseIfUnused(Inventory inventory, IpAddress address) {
        Ownership ownership = inventory.ownership();
        boolean own = inventory
                .balancer()
                .loadBalancer(address)
                .filter(loadBalancer -> ownership.owns(loadBalancer.getLabelsMap()))
                .isPresent();
        return own && inventory.balancer().listenersOn(address).isEmpty()
                ? new Step.Prune(ownership.selector(ownership.name(address)), Site.getDefaultInstance())
                : new Step.Done();
    }

    /** Waits for the first end of a drain in these objects' labels. */
    static Step awaitDrains(Inventory inventory, Stream<Map<String, String>> labels) {
        return labels.map(inventory::drainEnd)
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder())
                .<Step>map(Step.Wait::new)
                .orElseGet(Step.Done::new);
    }
}
