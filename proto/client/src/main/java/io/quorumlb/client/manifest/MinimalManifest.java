package io.quorumlb.client.manifest;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.net.SegmentChoice;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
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
        Site.Builder site = ObjectDefaults.remove(export).toBuilder().clearRevision();
        for (Pool.Builder pool : site.getPoolsBuilderList()) {
            if (pool.hasMonitor()) {
                mask(pool.getMonitorBuilder());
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

    /** A mask tells the cluster to keep the stored secret. */
    private static void mask(HealthMonitor.Builder monitor) {
        List.copyOf(monitor.getHeadersMap().keySet()).stream()
                .filter(SecretHeaders::isSecret)
                .forEach(name -> monitor.putHeaders(name, SecretHeaders.MASK.strip()));
        List<String> steps =
                monitor.getStepsList().stream().map(SecretSteps::masked).toList();
        monitor.clearSteps().addAllSteps(steps);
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
        Set<String> folded = new HashSet<>();
        for (Pool pool : objects.getPoolsList()) {
            fold(pool, members.getOrDefault(pool.getName(), List.of()), listeners)
                    .ifPresent(service -> {
                        services.add(ShortTrees.of(service));
                        folded.add(pool.getName());
                        service.expand().getListenersList().forEach(listener -> listeners.remove(listener.getName()));
                    });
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

    private static Optional<ServiceDefinition> fold(Pool pool, List<Member> members, Map<String, Listener> listeners) {
        Listener first = listeners.get(pool.getName());
        if (first == null) {
            return Optional.empty();
        }
        return Stream.ofNullable(listeners.get(pool.getName() + ServiceDefinition.UDP_SUFFIX))
                .flatMap(udp -> ServiceFolding.fold(pool, members, List.of(first, udp)).stream())
                .findFirst()
                .or(() -> ServiceFolding.fold(pool, members, List.of(first)));
    }
}
