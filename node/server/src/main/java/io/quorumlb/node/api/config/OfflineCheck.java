package io.quorumlb.node.api.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest.FieldViolation;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretPaths;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.MonitorSecrets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks a manifest without a cluster, by planning and simulating Apply on a node that has no objects. Whatever only a
 * real cluster knows is assumed to be favourable: the check may pass a manifest that a cluster rejects, but must not
 * reject one that some cluster accepts.
 *
 * <p>The fields of every object are checked. The rules between objects are checked for those that depend on nothing
 * outside the manifest except segments, for which there are {@link AssumedSegments}.
 */
public final class OfflineCheck {
    private static final MonotonicTime NOW = new MonotonicTime(0);
    private static final NodeId SELF = new NodeId("offline");
    private static final String SECRET = "x";
    private static final String ADDRESS = "192.0.2.1";

    private final ApplyRequest request;
    private final Set<String> hostNames;

    /** True if pruning would delete every object that the manifest lacks, so that none can be referred to. */
    private final boolean complete;

    /** The paths of the manifest's objects. */
    private final Set<String> defined = new HashSet<>();

    /** The errors by their text. */
    private final Map<String, FieldViolation> errors = new LinkedHashMap<>();

    private final List<FieldViolation> skipped = new ArrayList<>();

    /**
     * The result of a check.
     *
     * @param errors empty if the manifest is valid
     * @param skipped the references to objects outside the manifest, for which only the referrer's fields were checked
     */
    public record Result(List<FieldViolation> errors, List<FieldViolation> skipped) {}

    private OfflineCheck(ApplyRequest request) {
        this.request = request;
        this.hostNames = Set.copyOf(request.getReplaceableMembersList());
        this.complete = request.getPrune() && request.getLabelSelector().isEmpty();
    }

    /** Checks a request, whose replaceable members may have host names in place of addresses. */
    public static Result of(ApplyRequest request) {
        return new OfflineCheck(request).run();
    }

    private Result run() {
        NodeState empty = node(ClusterState.empty().withFeatureLevel(FeatureLevel.known()));
        Site.Builder site = withoutDuplicates(request.getSite());
        site.getPoolsBuilderList().stream()
                .filter(pool -> MonitorSecrets.hasMask(pool.getMonitor()))
                .forEach(pool -> unmask(pool.getMonitorBuilder()));
        add(ApplyErrors.all(withAssumedAddresses(site.build()), empty, rest -> ManifestCodec.fromWire(rest, empty)));

        removeOutsideReferences(site);
        // Pruning keeps the cluster's segments only if the manifest lists none.
        NodeState state =
                complete && site.getSegmentsCount() > 0 ? empty : node(AssumedSegments.add(empty.cluster(), site));
        add(simulateBothLinks(site.build(), state));
        if (errors.isEmpty() && !request.getLabelSelector().isEmpty()) {
            // This comes last, because the stand-ins for invalid objects have no labels.
            add(ApplyErrors.all(site.build(), state, rest -> plan(rest, request.getLabelSelector(), state)));
        }
        return new Result(List.copyOf(errors.values()), List.copyOf(skipped));
    }

    private void add(List<FieldViolation> found) {
        found.forEach(error -> errors.putIfAbsent(error.getDescription(), error));
    }

    private static NodeState node(ClusterState cluster) {
        var settings = new NodeSettings(
                "offline", SELF, new TreeSet<>(List.of(SELF)), 1, Attachment.NONE, new TreeMap<>(), new TreeMap<>());
        return NodeState.initial(settings, cluster, NOW);
    }

    /** The cluster rejects a duplicate without its path, which would give neither a line nor further errors. */
    private Site.Builder withoutDuplicates(Site site) {
        Site.Builder unique = Site.newBuilder();
        site.getAllFields().forEach((list, value) -> {
            for (Object object : value instanceof List<?> objects ? objects : List.of()) {
                String path = ApplyErrors.path(list, (Message) object);
                if (defined.add(path)) {
                    unique.addRepeatedField(list, object);
                } else {
                    add(List.of(violation(path + ".name", path + " is defined twice: rename or remove one")));
                }
            }
        });
        return unique;
    }

    /** A mask stands for the secret that the cluster has stored. */
    private static void unmask(HealthMonitor.Builder monitor) {
        if (SecretPaths.hasMask(monitor.getPath())) {
            monitor.setPath(monitor.getPath().strip().replace(SecretHeaders.OMITTED, SECRET));
        }
        Map.copyOf(monitor.getHeadersMap())
                .forEach((name, value) -> monitor.putHeaders(name, SecretHeaders.isMask(value) ? SECRET : value));
        for (int index = 0; index < monitor.getStepsCount(); index++) {
            if (SecretSteps.isMask(monitor.getSteps(index))) {
                monitor.setSteps(index, "send " + SECRET);
            }
        }
        monitor.setPayload(unmasked(monitor.getPayload())).setExpect(unmasked(monitor.getExpect()));
    }

    private static ByteString unmasked(ByteString bytes) {
        return SecretHeaders.isMask(bytes.toStringUtf8()) ? ByteString.copyFromUtf8(SECRET) : bytes;
    }

    /** Replaces host names, and the VIPs of outside load balancers, so that the other fields can be checked. */
    private Site withAssumedAddresses(Site site) {
        Site.Builder assumed = site.toBuilder();
        assumed.getMembersBuilderList().stream()
                .filter(member -> hasHostName(member.build()))
                .forEach(member -> member.setAddress(member.getAddress().replaceFirst("^[^:]*", ADDRESS)));
        assumed.getListenersBuilderList().stream()
                .filter(listener ->
                        listener.getVip().isEmpty() && isOutside("load_balancers", listener.getLoadBalancer()))
                .forEach(listener -> listener.setVip(ADDRESS));
        return assumed.build();
    }

    private boolean hasHostName(Member member) {
        return hostNames.contains(member.getPool() + "/" + member.getName());
    }

    private boolean isOutside(String list, String name) {
        return !complete && !name.isEmpty() && !defined.contains("%s[%s]".formatted(list, name));
    }

    private void removeOutsideReferences(Site.Builder site) {
        for (Pool pool : site.getPoolsList()) {
            if (refersOutside("pools[%s]".formatted(pool.getName()), "follow", "pools", pool.getFollow())) {
                defined.remove("pools[%s]".formatted(pool.getName()));
            }
        }
        retain(site, Site.POOLS_FIELD_NUMBER, (Pool pool) -> !isOutside("pools", pool.getName()));
        retain(
                site,
                Site.MEMBERS_FIELD_NUMBER,
                (Member member) -> !refersOutside(
                                "members[%s/%s]".formatted(member.getPool(), member.getName()),
                                "pool",
                                "pools",
                                member.getPool())
                        && !hasHostName(member));
        retain(site, Site.LISTENERS_FIELD_NUMBER, (Listener listener) -> {
            String path = "listeners[%s]".formatted(listener.getName());
            return !(refersOutside(path, "pool", "pools", listener.getPool())
                    || refersOutside(path, "fallback_pool", "pools", listener.getFallbackPool())
                    || refersOutside(path, "load_balancer", "load_balancers", listener.getLoadBalancer())
                    || refersOutside(path, "allow_list", "prefix_lists", listener.getAllowList())
                    || refersOutside(path, "deny_list", "prefix_lists", listener.getDenyList()));
        });
        // Only a cluster knows its nodes, and which VIPs they can own.
        site.getListenersBuilderList().forEach(Listener.Builder::clearPreferredNodes);
    }

    private boolean refersOutside(String path, String field, String list, String name) {
        if (isOutside(list, name)) {
            skipped.add(
                    violation(path + "." + field, "%s depends on the cluster's %s[%s]".formatted(path, list, name)));
        }
        return isOutside(list, name);
    }

    @SuppressWarnings("unchecked") // The caller names the list that has its type.
    private static <T> void retain(Site.Builder site, int number, Predicate<T> kept) {
        FieldDescriptor list = Site.getDescriptor().findFieldByNumber(number);
        site.setField(
                list, ((List<T>) site.getField(list)).stream().filter(kept).toList());
    }

    /**
     * A pool without a forwarding mode gets nat or source_nat, depending on the nodes' links. An object is therefore
     * invalid only if it is so with both.
     */
    private List<FieldViolation> simulateBothLinks(Site site, NodeState state) {
        List<FieldViolation> dedicated = simulate(site, state);
        Site.Builder shared = site.toBuilder();
        shared.getPoolsBuilderList().stream()
                .filter(pool -> pool.getForwarding() == Forwarding.FORWARDING_UNSPECIFIED)
                .forEach(pool -> pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT));
        if (dedicated.isEmpty() || shared.build().equals(site)) {
            return dedicated;
        }
        Set<String> invalid = simulate(shared.build(), state).stream()
                .map(OfflineCheck::object)
                .collect(Collectors.toSet());
        return dedicated.stream()
                .filter(error -> invalid.contains(object(error)))
                .toList();
    }

    private static String object(FieldViolation error) {
        return error.getField().substring(0, error.getField().indexOf(']') + 1);
    }

    private List<FieldViolation> simulate(Site site, NodeState state) {
        var origin = new Origin(
                new RequestId("offline"), "", 0, OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
        var context = new PlanContext(state, origin, true, NOW);
        return ApplyErrors.all(
                site, state, rest -> context.simulate(plan(rest, "", state).batch()));
    }

    private ManifestPlan.Changes plan(Site site, String selector, NodeState state) {
        ApplyRequest completed = ServiceCompletion.complete(
                request.toBuilder()
                        .setSite(site)
                        .setLabelSelector(selector)
                        .clearPrune()
                        .clearExactServices()
                        .build(),
                state);
        return ApplyHandler.diff(
                completed,
                ManifestPlanner.plan(completed, state),
                state.cluster().model());
    }

    private static FieldViolation violation(String field, String description) {
        return FieldViolation.newBuilder()
                .setField(field)
                .setDescription(description)
                .build();
    }
}
