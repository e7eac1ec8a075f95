package io.quorumlb.client.manifest;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.SegmentChoice;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.MonitorSecrets;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServiceTemplate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An export reduced to what its authors have chosen. It has no defaults, secrets, administrative states or revision, and
 * applying it changes nothing.
 */
public final class MinimalManifest {
    private final Site objects;

    /**
     * Reduces an export.
     *
     * @param segments all segments of the cluster, also those that a selector has kept out of the export
     */
    public MinimalManifest(Site export, List<Segment> segments) {
        Site.Builder explicit = export.toBuilder();
        // A node of the previous release omits this value, which is not the default.
        explicit.getPoolsBuilderList().stream()
                .filter(pool -> pool.getOnFailureValue() == 0)
                .forEach(pool -> pool.setOnFailure(OnFailure.ON_FAILURE_RESET));
        Site.Builder site = ObjectDefaults.remove(explicit.build()).toBuilder().clearRevision();
        for (Pool.Builder pool : site.getPoolsBuilderList()) {
            if (pool.hasMonitor()) {
                pool.setMonitor(masked(pool.getMonitor()));
            }
            // Without members, nothing else shows that NAT is possible.
            if (pool.hasDns() && pool.getForwardingValue() == 0) {
                pool.setForwarding(Forwarding.FORWARDING_NAT);
            }
        }
        site.getLoadBalancersBuilderList().forEach(LoadBalancer.Builder::clearState);
        SegmentChoice choice = SegmentChoices.of(segments);
        Map<String, List<IpAddress>> vips = export.getListenersList().stream()
                .collect(Collectors.groupingBy(
                        Listener::getPool,
                        Collectors.mapping(listener -> IpAddress.parse(listener.getVip()), Collectors.toList())));
        for (Member.Builder member : site.getMembersBuilderList()) {
            member.clearAdmin();
            IpAddress address = HostAndPort.parse(member.getAddress()).address().orElseThrow();
            if (choice.find(address, vips.getOrDefault(member.getPool(), List.of()))
                    .equals(Optional.of(member.getSegment()))) {
                member.clearSegment();
            }
        }
        this.objects = site.build();
    }

    /** A mask tells the cluster to keep the stored secret. The path's is the one that an older node rejects. */
    private static HealthMonitor masked(HealthMonitor monitor) {
        return MonitorSecrets.omitted(monitor).toBuilder()
                .setPath(MonitorSecrets.masked(monitor).getPath())
                .build();
    }

    /** Returns the objects in the long form. */
    public Site objects() {
        return objects;
    }

    /** Returns the YAML text, in which every pool that a service can describe is a service. */
    public String text() {
        Map<String, List<Member>> members =
                objects.getMembersList().stream().collect(Collectors.groupingBy(Member::getPool));
        Map<String, Listener> listeners = new LinkedHashMap<>();
        objects.getListenersList().forEach(listener -> listeners.put(listener.getName(), listener));
        List<Map<String, Object>> services = new ArrayList<>();
        Set<String> names = Set.copyOf(listeners.keySet());
        Set<String> folded = new HashSet<>();
        Map<String, List<Listener>> byPool =
                objects.getListenersList().stream().collect(Collectors.groupingBy(Listener::getPool));
        for (Pool pool : objects.getPoolsList()) {
            for (List<Listener> own : candidates(pool, byPool.getOrDefault(pool.getName(), List.of()))) {
                Optional<ServiceTemplate> service =
                        ServiceFolding.fold(pool, members.getOrDefault(pool.getName(), List.of()), own);
                if (service.isPresent() && !takesOtherName(service.get(), own, names)) {
                    services.add(ShortTrees.of(service.get()));
                    folded.add(pool.getName());
                    own.forEach(listener -> listeners.remove(listener.getName()));
                    break;
                }
            }
        }
        Map<String, Object> tree = ShortTrees.of(
                Site.newBuilder().addAllSegments(objects.getSegmentsList()).build());
        if (!services.isEmpty()) {
            tree.put(ServiceKeys.SERVICES, services);
        }
        tree.putAll(ShortTrees.of(objects.toBuilder()
                .clearSegments()
                .clearPools()
                .addAllPools(objects.getPoolsList().stream()
                        .filter(pool -> !folded.contains(pool.getName()))
                        .toList())
                .clearMembers()
                .addAllMembers(objects.getMembersList().stream()
                        .filter(member -> !folded.contains(member.getPool()))
                        .toList())
                .clearListeners()
                .addAllListeners(listeners.values())
                .build()));
        return CompactYaml.of(tree);
    }

    /** If the listeners of a service differ in their settings, only those of its first port are folded. */
    private static List<List<Listener>> candidates(Pool pool, List<Listener> ofPool) {
        String name = pool.getName();
        List<Listener> all = ServiceObjects.partsOf(pool, ofPool);
        if (pool.hasService()
                && ofPool.stream()
                        .anyMatch(listener ->
                                ServiceNames.isListenerOf(listener.getName(), name) && !all.contains(listener))) {
            // Beside a service in the short form, a listener with such a name would become one of its ports.
            return List.of();
        }
        return Stream.concat(
                        Stream.of(all),
                        Stream.of(Set.of(name, name + ServiceNames.UDP_SUFFIX), Set.of(name))
                                .map(names -> all.stream()
                                        .filter(listener -> names.contains(listener.getName()))
                                        .toList()))
                .filter(listeners -> !listeners.isEmpty())
                .toList();
    }

    private static boolean takesOtherName(ServiceTemplate service, List<Listener> own, Set<String> names) {
        return service.expand().getListenersList().stream()
                .map(Listener::getName)
                .anyMatch(name -> names.contains(name)
                        && own.stream().noneMatch(one -> one.getName().equals(name)));
    }
}
