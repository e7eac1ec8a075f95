package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.AddressRange;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.PublishedStatus;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Site;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The allow list that enforces a Service's source ranges. It fails closed: ranges that cannot be installed admit no client. */
final class SourceFilter {
    private static final int RANGES_MAX = 10_000;

    private final Inventory inventory;
    private final KubeService service;
    private final String name;
    private final boolean restricted;
    private final SortedSet<String> prefixes;
    private final Optional<String> error;

    SourceFilter(Inventory inventory, KubeService service, List<String> ranges) {
        this.inventory = inventory;
        this.service = service;
        name = inventory.ownership().unit(service.id());
        restricted = !ranges.isEmpty();
        SortedSet<String> parsed = new TreeSet<>();
        Optional<String> invalid = Optional.empty();
        try {
            parsed = canonical(ranges);
        } catch (IllegalArgumentException e) {
            invalid = Optional.of(String.valueOf(e.getMessage()));
        }
        prefixes = parsed;
        error = invalid;
    }

    /** Kubernetes accepts host bits in a range, and quorumlb does not. */
    private static SortedSet<String> canonical(List<String> ranges) {
        if (ranges.size() > RANGES_MAX) {
            throw new IllegalArgumentException("%d ranges exceed the limit of %d".formatted(ranges.size(), RANGES_MAX));
        }
        return ranges.stream()
                .map(InterfacePrefix::parse)
                .map(prefix -> AddressRange.of(prefix).first() + "/" + prefix.length())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    void requireValid() throws Rejection {
        if (error.isPresent()) {
            throw new Rejection(
                    "InvalidSourceRanges",
                    "spec.loadBalancerSourceRanges: %s; no client is admitted until you correct it",
                    error.get());
        }
    }

    /** Returns the write that restricts the existing listeners. It is separate, so that another error in the same edit cannot leave them open. */
    Optional<Site> restrictExisting() {
        Collection<Listener> listeners = inventory.balancer().listenersOf(service.id());
        if (!restricted || listeners.isEmpty()) {
            return Optional.empty();
        }
        Site.Builder site = Site.newBuilder();
        listeners.stream()
                .filter(listener -> !listener.getAllowList().equals(name))
                .map(this::attach)
                .forEach(site::addListeners);
        changed().map(this::narrowedAfterRejection).ifPresent(site::addPrefixLists);
        return Optional.of(site.build()).filter(objects -> !objects.equals(Site.getDefaultInstance()));
    }

    /** The size of all lists together is limited. After a rejection, removals go first, because they always fit. */
    private PrefixList narrowedAfterRejection(PrefixList desired) {
        boolean rejected = service.status()
                .condition(PublishedStatus.PROGRAMMED)
                .filter(condition -> condition.reason().equals(Reconciler.REJECTED))
                .isPresent();
        Optional<SortedSet<String>> current = existing().map(list -> canonical(list.getPrefixesList()));
        if (!rejected || current.filter(prefixes::containsAll).isPresent()) {
            return desired;
        }
        return desired.toBuilder()
                .clearPrefixes()
                .addAllPrefixes(current.stream()
                        .flatMap(SortedSet::stream)
                        .filter(prefixes::contains)
                        .toList())
                .build();
    }

    /** Sets or removes the reference. Without source ranges, an operator's own list stays. */
    Listener attach(Listener listener) {
        return restricted || listener.getAllowList().equals(name)
                ? listener.toBuilder().setAllowList(restricted ? name : "").build()
                : listener;
    }

    /** Returns the list that should exist. */
    Optional<PrefixList> desired() {
        if (!restricted) {
            return Optional.empty();
        }
        PrefixList.Builder list = existing()
                .map(PrefixList::toBuilder)
                .orElseGet(PrefixList::newBuilder)
                .setName(name)
                .putAllLabels(inventory.ownership().labels(service.id()));
        if (!canonical(list.getPrefixesList()).equals(prefixes)) {
            list.clearPrefixes().addAllPrefixes(prefixes);
        }
        return Optional.of(list.build());
    }

    /** Returns the desired list if it is missing or differs. */
    Optional<PrefixList> changed() {
        return desired().filter(list -> !existing().equals(Optional.of(list)));
    }

    boolean isObsolete() {
        return !restricted && existing().isPresent();
    }

    private Optional<PrefixList> existing() {
        return inventory.balancer().ownPrefixList(name);
    }
}
