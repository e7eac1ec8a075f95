package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.AddressRange;
import io.quorumlb.kube.model.KubeNode;
import io.quorumlb.kube.model.KubeService;
import io.quorumlb.kube.model.ServiceId;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.WatchResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The input of the reconcile function: the indexed objects of Kubernetes and quorumlb. An update costs logarithmic time
 * and marks only the keys that it affects. One thread owns an inventory, and calls {@link #takeDirty} between updating
 * and reconciling.
 */
public final class Inventory {
    private static final int AVOIDED_MAX = 64;

    private final Settings settings;
    private final Ownership ownership;
    private final DirtyKeys dirty = new DirtyKeys();
    private final SortedMap<ServiceId, KubeService> services = new TreeMap<>();
    private final SortedMap<String, KubeNode> nodes = new TreeMap<>();
    /** The Services that a released address or port may help. */
    private final SortedSet<ServiceId> incomplete = new TreeSet<>();
    /** The listeners of each Service as the switches last confirmed them. */
    private final SortedMap<ServiceId, List<Listener>> verified = new TreeMap<>();

    private final SortedSet<ServiceId> unbatched = new TreeSet<>();
    private final SortedSet<IpAddress> avoided = new TreeSet<>();

    private UsedAddresses used = new UsedAddresses();
    private BalancerIndex balancer;
    private Topology topology;
    private long revision = -1;
    private Instant leadingSince = Instant.EPOCH;

    /** Creates an empty inventory, for which the reconcile function does nothing. */
    public Inventory(Settings settings) {
        this.settings = settings;
        ownership = new Ownership(settings.clusterId());
        balancer = new BalancerIndex(ownership, used, dirty);
        topology = new Topology(List.of(), balancer, settings.routedSegment());
    }

    /** Replaces the copy of quorumlb's state, and marks every key. */
    public void load(Snapshot snapshot) {
        used = new UsedAddresses();
        avoided.clear();
        topology.reserved().forEach(used::add);
        services.values().forEach(service -> claims(service).forEach(used::add));
        balancer = new BalancerIndex(ownership, used, dirty);
        balancer.load(snapshot);
        revision = snapshot.revision();
        dirty.markTopology();
        markAll();
    }

    /** Records that this process has become the leader, and marks every key. */
    public void beginLeading(Instant now) {
        leadingSince = now;
        markAll();
    }

    /** Services that show an address come first, so that no request takes it before they have restored it. */
    private void markAll() {
        services.values().stream()
                .filter(service -> !service.status().addresses().isEmpty())
                .forEach(service -> dirty.mark(service.id()));
        services.keySet().forEach(dirty::mark);
        balancer.markAll();
    }

    /** Applies a committed change. The watch starts before the snapshot, so older configuration changes are skipped. */
    public void apply(WatchResponse change) {
        change.getEventsList().stream()
                .filter(event -> change.getRevision() >= revision || event.hasGeneration())
                .forEach(balancer::apply);
        revision = Math.max(revision, change.getRevision());
    }

    /** Adds or replaces a Service. */
    public void put(KubeService service) {
        claims(service).forEach(used::add);
        release(services.put(service.id(), service));
        if (service.desired().isPresent() && StatusReport.isIncomplete(service.status())) {
            incomplete.add(service.id());
        } else {
            incomplete.remove(service.id());
        }
        dirty.mark(service.id());
        if (service.id().equals(ServiceId.API_SERVER)) {
            markAll();
        }
    }

    /** Adds or replaces a Node. */
    public void put(KubeNode node) {
        if (!node.equals(nodes.put(node.name(), node))) {
            dirty.markTopology();
        }
    }

    /** Removes a deleted Service. */
    public void removeService(ServiceId id) {
        release(services.remove(id));
        incomplete.remove(id);
        verified.remove(id);
        unbatched.remove(id);
        dirty.mark(id);
    }

    /** Removes a deleted Node. */
    public void removeNode(String name) {
        nodes.remove(name);
        dirty.markTopology();
    }

    /** Records that the switches have installed the step's listeners. */
    public void confirm(Step.Verify step) {
        if (services.containsKey(step.id())) {
            verified.put(step.id(), step.listeners());
            dirty.mark(step.id());
        }
    }

    /**
     * Makes a rejected new VIP the last choice until the next snapshot. It would otherwise remain the first free
     * address and block every new Service.
     *
     * @param field the path of a field that quorumlb rejected
     */
    public void avoidRejectedVip(Step.Upsert step, String field) {
        step.objects().getLoadBalancersList().stream()
                .filter(loadBalancer -> field.startsWith("load_balancers[%s]".formatted(loadBalancer.getName())))
                .flatMap(loadBalancer -> BalancerIndex.vips(loadBalancer).stream())
                .forEach(vip -> {
                    if (avoided.size() < AVOIDED_MAX && !used.contains(vip)) {
                        avoided.add(vip);
                        used.add(vip);
                    }
                });
    }

    /** Gives each Service of a rejected batch a write of its own, so that the error reaches only the one that caused it. */
    public void split(ServiceBatch rejected) {
        unbatched.addAll(rejected.services());
    }

    /** Returns the keys that the updates since the last call have affected; none until both clusters are known. */
    public List<Key> takeDirty() {
        if (!isComplete()) {
            return List.of();
        }
        if (dirty.takeTopology()) {
            updateTopology();
        }
        if (dirty.takeRelease()) {
            incomplete.forEach(dirty::mark);
        }
        return dirty.takeKeys();
    }

    private void updateTopology() {
        Topology previous = topology;
        topology = new Topology(nodes.values(), balancer, settings.routedSegment());
        topology.reserved().forEach(used::add);
        previous.reserved().forEach(used::remove);
        balancer.ownPoolNames().forEach(name -> dirty.mark(new Key.OfPool(name)));
        (topology.hasSameReach(previous) ? incomplete : services.keySet()).forEach(dirty::mark);
    }

    private void release(@Nullable KubeService previous) {
        for (IpAddress address : previous == null ? List.<IpAddress>of() : claims(previous)) {
            used.remove(address);
            if (!used.contains(address)) {
                dirty.markRelease();
            }
        }
    }

    /** Returns the addresses that a Service shows or requests. They are not allocated to others, even after quorumlb has lost its state. */
    private static List<IpAddress> claims(KubeService service) {
        return Stream.concat(
                        service.status().addresses().stream(),
                        service.desired().stream().flatMap(spec -> AddressChoice.validRequests(spec).stream()))
                .toList();
    }

    /** Returns the configuration revision of the copy; -1 before the first snapshot. */
    public long revision() {
        return revision;
    }

    /** Returns the Service as last seen. */
    public Optional<KubeService> service(ServiceId id) {
        return Optional.ofNullable(services.get(id));
    }

    /** Returns the number of Services that are rejected or served only in part. */
    public int incompleteServices() {
        return incomplete.size();
    }

    /** Returns false before the first snapshot, and while the Service that every Kubernetes cluster has is missing. */
    public boolean isComplete() {
        return revision >= 0 && services.containsKey(ServiceId.API_SERVER);
    }

    String installation() {
        return service(ServiceId.API_SERVER).orElseThrow().uid();
    }

    boolean isFromThisInstallation(Map<String, String> labels) {
        return installation().equals(labels.get(Ownership.INSTALLATION));
    }

    /**
     * Returns the time in a label. An earlier leader may have written it by a slower clock, so the period starts again
     * with each leader, which can only delay its end.
     */
    Optional<Instant> deadline(Map<String, String> labels, String label, Duration period) {
        Instant earliest = leadingSince.plus(period);
        return Ownership.time(labels, label).map(time -> time.isBefore(earliest) ? earliest : time);
    }

    Optional<Instant> drainEnd(Map<String, String> labels) {
        return deadline(labels, Ownership.DRAIN_END, settings.drain());
    }

    boolean isVerified(Step.Verify step) {
        return step.listeners().equals(verified.get(step.id()));
    }

    boolean mayBatch(ServiceId id) {
        return !unbatched.contains(id);
    }

    UsedAddresses used() {
        return used;
    }

    Optional<IpAddress> firstFree(AddressRange range) {
        return used.firstFree(range);
    }

    /** Returns an avoided address that nothing else uses, so that a Service shows the real error instead of an exhausted pool. */
    Optional<IpAddress> firstAvoided(AddressRange range) {
        return avoided.stream()
                .filter(vip -> range.contains(vip) && used.count(vip) == 1)
                .findFirst();
    }

    Settings settings() {
        return settings;
    }

    Ownership ownership() {
        return ownership;
    }

    BalancerIndex balancer() {
        return balancer;
    }

    Topology topology() {
        return topology;
    }
}
