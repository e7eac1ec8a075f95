package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.Site;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One write that creates the objects of several new Services. It costs the quorumlb nodes little more than a write for one. */
public record ServiceBatch(List<ServiceId> services, Step.Upsert write) {
    private static final int KEYS_MAX = 100;

    /**
     * Combines the first key's write with those of the waiting keys, up to the first that cannot join. The Services thus
     * get the addresses that single writes would give them. The inventory is unchanged afterwards.
     *
     * @return empty unless several Services take part
     */
    public static Optional<ServiceBatch> plan(Inventory inventory, Key first, Collection<Key> waiting, Instant now) {
        List<ServiceId> services = new ArrayList<>();
        SortedSet<IpAddress> reserved = new TreeSet<>();
        Site.Builder site = Site.newBuilder();
        try {
            for (Key key : Stream.concat(Stream.of(first), waiting.stream().limit(KEYS_MAX - 1))
                    .toList()) {
                Step step = Reconciler.next(inventory, key, now);
                if (step instanceof Step.Upsert upsert
                        && key instanceof Key.OfService(var id)
                        && isIndependent(inventory, id)
                        && vips(upsert).noneMatch(reserved::contains)) {
                    services.add(id);
                    site.mergeFrom(upsert.objects());
                    vips(upsert).filter(reserved::add).forEach(inventory.used()::add);
                } else if (step instanceof Step.Write || services.isEmpty()) {
                    break;
                }
            }
        } finally {
            reserved.forEach(inventory.used()::remove);
        }
        return services.size() < 2
                ? Optional.empty()
                : Optional.of(new ServiceBatch(
                        services, new Step.Upsert(inventory.ownership().selector(), withoutDuplicates(site.build()))));
    }

    private static boolean isIndependent(Inventory inventory, ServiceId id) {
        return inventory.mayBatch(id)
                && inventory.balancer().listenersOf(id).isEmpty()
                && inventory
                        .service(id)
                        .flatMap(KubeService::desired)
                        .filter(spec -> spec.shareKey().isEmpty())
                        .isPresent();
    }

    private static Stream<IpAddress> vips(Step.Upsert upsert) {
        return upsert.objects().getListenersList().stream().map(BalancerIndex::vip);
    }

    /** Each Service brings the shared pool, if that is new. */
    private static Site withoutDuplicates(Site site) {
        return site.toBuilder()
                .clearPools()
                .addAllPools(site.getPoolsList().stream().distinct().toList())
                .clearMembers()
                .addAllMembers(site.getMembersList().stream().distinct().toList())
                .build();
    }
}
