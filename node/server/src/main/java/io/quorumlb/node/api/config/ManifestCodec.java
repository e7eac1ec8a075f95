package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Command.CreateListener;
import io.quorumlb.consensus.machine.command.Command.CreateMember;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.LoadBalancerCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.PrefixListCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.LoadBalancerCommands;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.api.request.RequestDefaults;
import io.quorumlb.node.core.query.AddedNetworkCheck;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.LoadBalancerState;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Converts manifests from and to their wire form. Fields that a manifest leaves unset keep their current values. */
public final class ManifestCodec {
    private final NodeState state;
    private final SortedMap<String, HashAlgoVersion> algorithms = new TreeMap<>();
    private final SortedMap<String, Integer> slots = new TreeMap<>();
    private final SortedMap<String, AdminState> admins = new TreeMap<>();
    private final SortedMap<String, Integer> weights = new TreeMap<>();
    private final SortedMap<String, LoadBalancerState> states = new TreeMap<>();
    private final SortedMap<String, SortedSet<IpAddress>> vips = new TreeMap<>();

    private ManifestCodec(NodeState state) {
        this.state = state;
        Manifest current = Manifest.withCopies(state.cluster().model());
        current.pools().forEach(pool -> algorithms.put(pool.name(), pool.algorithm()));
        current.pools().forEach(pool -> slots.put(pool.name(), pool.slots()));
        current.loadBalancers()
                .forEach(loadBalancer ->
                        states.put(loadBalancer.name(), WireEnums.LOAD_BALANCER_STATE.toWire(loadBalancer.state())));
        vips.putAll(LoadBalancerCommands.vips(state.cluster().model()));
        current.members().forEach(desired -> {
            String name = desired.pool() + "/" + desired.member().name();
            admins.put(name, WireEnums.ADMIN_STATE.toWire(desired.member().admin()));
            weights.put(name, desired.member().weight());
        });
    }

    /**
     * Converts a manifest message to the desired objects. A member's segment may remain empty.
     *
     * @param state the responding node's state
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT, naming the object and its field
     */
    public static Manifest fromWire(io.quorumlb.proto.v1.Site message, NodeState state) {
        var sites = new ManifestCodec(state);
        try {
            List<LoadBalancer> loadBalancers = message.getLoadBalancersList().stream()
                    .map(sites::loadBalancer)
                    .toList();
            loadBalancers.forEach(loadBalancer -> sites.vips.put(loadBalancer.name(), loadBalancer.vips()));
            return new Manifest(
                    message.getSegmentsList().stream().map(sites::segment).toList(),
                    message.getPoolsList().stream().map(sites::pool).toList(),
                    message.getMembersList().stream().map(sites::member).toList(),
                    message.getListenersList().stream().map(sites::listener).toList(),
                    loadBalancers,
                    message.getPrefixListsList().stream()
                            .map(ManifestCodec::prefixList)
                            .toList());
        } catch (IllegalArgumentException e) {
            throw ApiErrors.invalid("site", String.valueOf(e.getMessage()));
        }
    }

    private Segment segment(io.quorumlb.proto.v1.Segment message) {
        var cleared = message.toBuilder().clearId().clearRevision().build();
        Segment segment = validated("segments[%s]".formatted(message.getName()), () -> ModelCodec.fromWire(cleared));
        AddedNetworkCheck.withoutLocalAddress(state, segment).ifPresent(prefix -> {
            String path = "segments[%s]".formatted(segment.name());
            throw ApiErrors.invalid(
                    path + (prefix.family() == IpFamily.IPV4 ? ".prefix" : ".prefix6"),
                    state.settings().isWitness()
                            ? "%s: witness '%s' cannot check that the nodes have an address in %s: send this change to one of %s"
                                    .formatted(
                                            path,
                                            state.settings().self(),
                                            prefix,
                                            state.settings().forwarders())
                            : "%s: node '%s' has no address in %s and would withdraw all its %s VIPs: give every node an address there first (links in node.yaml)"
                                    .formatted(
                                            path,
                                            state.settings().self(),
                                            prefix,
                                            prefix.family().label()));
        });
        return segment;
    }

    private Pool pool(io.quorumlb.proto.v1.Pool message) {
        var cleared = message.toBuilder().clearId().clearRevision().clearOverride();
        if (message.getAlgorithm() == HashAlgorithm.HASH_ALGORITHM_UNSPECIFIED) {
            cleared.setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(
                    algorithms.getOrDefault(message.getName(), Commands.ALGORITHM_DEFAULT)));
        }
        if (!message.hasService()) {
            state.cluster()
                    .model()
                    .pool(message.getName())
                    .map(ModelCodec::toWire)
                    .filter(stored -> stored.hasService())
                    .ifPresent(stored -> cleared.setService(stored.getService()));
        }
        RequestDefaults.fillOnFailure(cleared, state.cluster());
        if (message.getSlots() == 0) {
            cleared.setSlots(slots.getOrDefault(message.getName(), RequestDefaults.SLOTS));
        }
        return validated(
                "pools[%s]".formatted(message.getName()),
                () -> ModelCodec.fromWire(RequestDefaults.fill(cleared.build())));
    }

    private CreateMember member(io.quorumlb.proto.v1.Member message) {
        String name = message.getPool() + "/" + message.getName();
        String path = "members[%s]".formatted(name);
        var cleared =
                message.toBuilder().clearId().clearRevision().clearCeiling().clearDiscovery();
        if (!message.hasWeight()) {
            cleared.setWeight(weights.getOrDefault(name, Commands.WEIGHT_DEFAULT));
        }
        switch (message.getAdmin()) {
            case ADMIN_STATE_UNSPECIFIED -> cleared.setAdmin(admins.getOrDefault(name, AdminState.ADMIN_STATE_ENABLED));
            case ADMIN_STATE_RETIRED ->
                throw ApiErrors.invalid(
                        path + ".admin",
                        path
                                + ": admin must be enabled or drained, not ADMIN_STATE_RETIRED; to retire a member, delete it");
            case ADMIN_STATE_ENABLED, ADMIN_STATE_DRAINED, UNRECOGNIZED -> {
                // Unchanged; the codec rejects an unknown value.
            }
        }
        return new CreateMember(
                requireName(path + ".pool", message.getPool()),
                message.getSegment(),
                validated(path, () -> ModelCodec.fromWire(cleared.build())));
    }

    private static PrefixList prefixList(io.quorumlb.proto.v1.PrefixList message) {
        var cleared = message.toBuilder().clearId().clearRevision().build();
        return validated("prefix_lists[%s]".formatted(message.getName()), () -> PrefixListCodec.fromWire(cleared));
    }

    private LoadBalancer loadBalancer(io.quorumlb.proto.v1.LoadBalancer message) {
        String path = "load_balancers[%s]".formatted(message.getName());
        var cleared = message.toBuilder().clearId().clearRevision();
        if (message.getState() == LoadBalancerState.LOAD_BALANCER_STATE_UNSPECIFIED) {
            cleared.setState(states.getOrDefault(message.getName(), LoadBalancerState.LOAD_BALANCER_STATE_ENABLED));
        }
        LoadBalancer loadBalancer = validated(path, () -> LoadBalancerCodec.fromWire(cleared.build()));
        LoadBalancerCommands.vipConflict(loadBalancer, state).ifPresent(conflict -> {
            throw ApiErrors.invalidInState(path + ".vip", path + ": " + conflict);
        });
        return loadBalancer;
    }

    private CreateListener listener(io.quorumlb.proto.v1.Listener message) {
        String path = "listeners[%s]".formatted(message.getName());
        var cleared = LoadBalancerCommands.withVip(
                path,
                message.toBuilder().clearId().clearRevision().clearPortPool().build(),
                vips);
        Listener listener = validated(path, () -> ModelCodec.fromWire(RequestDefaults.fill(cleared)));
        VipCheck.conflict(state, listener.vip()).ifPresent(conflict -> {
            throw ApiErrors.invalidInState(path + ".vip", path + ": " + conflict);
        });
        return new CreateListener(requireName(path + ".pool", message.getPool()), listener);
    }

    private static String requireName(String field, String name) {
        return Commands.requireName(field, name);
    }

    private static <T> T validated(String path, Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            String field = Commands.fieldOf("", e);
            throw ApiErrors.invalid(
                    path + field.substring(Math.max(0, field.indexOf('.'))), "%s: %s".formatted(path, message));
        }
    }

    static io.quorumlb.proto.v1.Site toWire(Manifest site) {
        var message = io.quorumlb.proto.v1.Site.newBuilder();
        site.segments().forEach(segment -> message.addSegments(ModelCodec.toWire(segment)));
        site.pools().forEach(pool -> message.addPools(ModelCodec.toResponse(pool)));
        site.members()
                .forEach(desired ->
                        message.addMembers(ModelCodec.toWire(desired.member(), desired.pool(), desired.segment())));
        site.listeners()
                .forEach(desired -> message.addListeners(ModelCodec.toWire(desired.listener(), desired.pool())));
        site.loadBalancers().forEach(loadBalancer -> message.addLoadBalancers(LoadBalancerCodec.toWire(loadBalancer)));
        site.prefixLists().forEach(list -> message.addPrefixLists(PrefixListCodec.toWire(list)));
        return message.build();
    }

    /** Returns the selected objects and the configuration revision. */
    public static ExportResponse export(ClusterState cluster, ExportRequest request) {
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        return ExportResponse.newBuilder()
                .setSite(toWire(select(
                        new ShownObjects(cluster.model())
                                .show(cluster.model().pools().keySet()),
                        selector)))
                .setRevision(cluster.revision())
                .build();
    }

    /** A member also matches by the labels of its pool, so that the export has a whole service. */
    private static Manifest select(Model model, LabelSelector selector) {
        Manifest all = Manifest.of(model).withoutDiscovered();
        return all.select(selector)
                .withMembers(all.members().stream()
                        .filter(entry ->
                                selector.matches(MemberLabels.selectable(entry.member(), model.pool(entry.pool()))))
                        .toList());
    }
}
